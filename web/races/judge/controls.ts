/**
 * Control runs test an exemption, that is, a harmless explanation for why a concurrent run differs from a serial one. Each needs a fresh start
 * or a long wait, so they only run on demand.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import type { ListedRequest } from '../../../sim/http/serial-support.ts';
import type { Experiment, Round } from '../experiment.ts';
import { sequenceOf, unscheduled } from '../experiment.ts';
import type { Lab } from '../lab/lab.ts';
import type { Observed } from '../observation.ts';
import { callsOf, statusOf } from '../observation.ts';
import { patternOf } from '../survey/routine.ts';
import type { DataDifference, SerialDifference } from './difference.ts';
import { changeOf, changesOf } from './difference.ts';
import type { SerialRuns } from './serial-runs.ts';

export interface Control {
  /** The cache key for the result of this control. Differences with the same key are decided by a single run. */
  subjectOf(difference: SerialDifference, compared: Omit<ComparedRuns, 'played' | 'requests'>): string;
  holds(difference: SerialDifference, compared: ComparedRuns, lab: Lab): Promise<boolean>;
}

export interface ComparedRuns {
  /** The experiment with its schedule. */
  readonly played: Experiment;
  /** The same requests in the order of the calls of `seen`. */
  readonly experiment: Experiment;
  readonly seen: Observed;
  readonly serial: SerialRuns;
  /** The requests that the scenario lists. */
  readonly requests: readonly ListedRequest[];
}

/** Checks that a leftover key really expires: replays the run that left it (concurrent or serial), waits out its TTL, and looks again. */
export const goneAfterWaiting: Control = {
  // Include the faults in the cache key: a lease that expires after a crash may be renewed forever after a mere disconnect.
  subjectOf: (difference, { seen }) =>
    `${patternOf(changeOf(difference as DataDifference).place)} ${callsOf(seen).flatMap(({ fault }) => fault?.by ?? [])}`,
  async holds(difference, { played, experiment, serial: { order } }, lab) {
    const { observed, serial } = difference as DataDifference;
    const changes = changesOf(difference as DataDifference);
    const waitUs = 1000 * (Math.max(...changes.map(({ lifetimeMs }) => lifetimeMs!)) + 1000);
    const isInCollision = observed ? observed.after !== undefined : serial!.after === undefined;
    const waited = {
      ...(isInCollision ? played : experiment),
      probes: [],
      settleUs: played.settleUs + Math.ceil(waitUs),
    };
    const later = await lab.observe(waited, isInCollision ? undefined : { order });
    // Sessions may have expired, too.
    lab.noteLastingEffects();
    const patterns = changes.map(({ place }) => patternOf(place));
    return later.changes.every(
      ({ place, after }) => after === undefined || !patterns.includes(patternOf(place)),
    );
  },
};

/** The requests that were rejected in only one of the two runs (concurrent or serial), as when a session expires. Sorted by time. */
export function rejectionsIn(seen: Observed, { samples: [sample] }: SerialRuns) {
  const rejections = (['calls', 'probes'] as const).flatMap((part) =>
    [
      [seen, sample!],
      [sample!, seen],
    ].flatMap(([side, other]) =>
      side![part].flatMap((call, index) => {
        const opposite = other![part][index];
        const isRejected =
          call &&
          opposite &&
          answerOf(call.operation) === 'rejected' &&
          statusOf(call) !== statusOf(opposite);
        return isRejected ? { part, index, call, afterUs: call.operation.callUs! - side!.periodUs[0] } : [];
      }),
    ),
  );
  return rejections.sort((left, right) => left.afterUs - right.afterUs);
}

/**
 * Checks that a rejection is caused by the passage of time alone. Serial and concurrent runs differ in length, so a session may expire in
 * only one of them. If so, the request is also rejected when sent by itself after the same delay.
 */
export const rejectedByTime: Control = {
  subjectOf(_, { experiment: { state, round, probes }, seen, serial }) {
    const { part, index, afterUs } = rejectionsIn(seen, serial).at(-1)!;
    return JSON.stringify([
      state,
      unscheduled((part === 'calls' ? round : probes)[index]!),
      Math.round(afterUs / 1e6),
    ]);
  },
  async holds(_, { experiment, seen, serial }, lab) {
    const { part, index, call, afterUs } = rejectionsIn(seen, serial).at(-1)!;
    const move = unscheduled(experiment[part === 'calls' ? 'round' : 'probes'][index]!);
    const isRejectedIn = async (round: Round, settleUs: number, probes: Round) => {
      const alone = await lab.observe(
        sequenceOf([...experiment.state, round], settleUs, probes),
        undefined,
        'cold',
      );
      return statusOf(alone.calls[0] ?? alone.probes[0]!) === statusOf(call);
    };
    // Also check without the delay: if the request is rejected then too, it depends on an earlier request, and time is not the cause.
    return (await isRejectedIn([], afterUs, [move])) && !(await isRejectedIn([move], 0, []));
  },
};
