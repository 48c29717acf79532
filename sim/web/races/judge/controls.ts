/** The control runs that some excuses need. Each takes a fresh start or a long wait, so they are only played on demand. */

import { answerOf } from '../../../check/index.ts';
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
  /** Is equal for the differences that one run decides. */
  subjectOf(difference: SerialDifference, compared: Omit<ComparedRuns, 'played'>): string;
  holds(difference: SerialDifference, compared: ComparedRuns, lab: Lab): Promise<boolean>;
}

export interface ComparedRuns {
  /** The experiment with its schedule. */
  readonly played: Experiment;
  /** The same requests in the order of the calls of `seen`. */
  readonly experiment: Experiment;
  readonly seen: Observed;
  readonly serial: SerialRuns;
}

/** Plays the side that has the key again, waits for as long as that has to live, and looks whether it is gone. */
export const goneAfterWaiting: Control = {
  // A lease that expires after a crash may be renewed for ever by a program that has only lost its connection.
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

/** The requests that only one side has rejected, as happens once a session has ended, in the order of time. */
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
 * Serial runs take another time than a collision does, so a session may end in only one of them. The request must then also be rejected at
 * that time if nothing else is sent.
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
    // A request that is rejected from the beginning needs another one before it.
    return (await isRejectedIn([], afterUs, [move])) && !(await isRejectedIn([move], 0, []));
  },
};
