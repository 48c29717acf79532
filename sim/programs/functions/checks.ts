/** The checks of the workload `mutex`. */
import { groupBy } from '../../check/collections.ts';
import {
  answerOf,
  countLostLeases,
  failed,
  type History,
  inconclusive,
  isGoingOn,
  type LockLog,
  leasesKept,
  passed,
  shownByOperations,
} from '../../check/index.ts';
import { showUs } from '../../check/plain.ts';
import { endOfFaults } from '../../check/wording.ts';
import { asOverdue } from '../../engine/run/judging/overdue.ts';
import type { Check } from '../../engine/scenario/catalogue/content.ts';
import { grace } from '../../engine/scenario/catalogue/grace.ts';

export const keepsLeases: Check = {
  name: 'lease',
  about:
    'A lock only has two holders if a fault has cost one of them its lease. That holder is told in time and leaves its successor alone, and fencing tokens rise.',
  kind: 'history',
  fits: ({ name }) => name === 'mutex',
  judge: ({ locks, history, faultTimeline }) => leasesKept(locks!, history, faultTimeline.endUs!),
  figures({ locks, history, faultTimeline }) {
    const { holds } = locks!;
    const lost = countLostLeases(locks!, history, faultTimeline.endUs!);
    const machines = [...groupBy(history, ({ answer }) => answer?.by).entries()];
    return {
      'lost leases': lost.all,
      'leases lost to a breakdown': lost.toBreakdowns,
      'holds that can be told': holds.filter(({ canBeTold }) => canBeTold).length,
      'holds with a token': holds.filter(({ token }) => token !== undefined).length,
      'holders still waiting to be told': holds.filter(isGoingOn).length,
      'processes with several clients': machines.filter(
        ([by, operations]) => by !== undefined && new Set(operations.map(({ client }) => client)).size > 1,
      ).length,
    };
  },
};

/** Only an attempt within this last part of the grace shows that a lock is stuck: an earlier one may have met a lease that later ran out. */
const lastPartUs = 10_000_000;

/**
 * Whether a lock has been seen to stay taken after its release, and has never changed hands before the end of its lease. A wall clock
 * that is behind delays that end.
 */
function isFreedOnlyByExpiry({ holds, terms: { leaseUs, marginUs } }: LockLog, history: History): boolean {
  if (leaseUs === undefined) return false;
  const handovers = [...groupBy(holds, ({ key }) => key).values()].flatMap((turns) =>
    turns.slice(1).map((next, at) => ({ previous: turns[at]!, next })),
  );
  return (
    handovers.every(({ previous, next }) => next.fromUs >= previous.askedUs + leaseUs - marginUs) &&
    handovers.some(({ previous, next }) => {
      const releasedUs = previous.release?.toUs ?? Number.POSITIVE_INFINITY;
      return history.some(
        ({ key, callUs, returnUs }) =>
          key === next.key &&
          returnUs! > releasedUs &&
          Math.max(callUs!, releasedUs) + marginUs < next.fromUs,
      );
    })
  );
}

export const grantsLocks: Check = {
  name: 'lock-granted',
  about: 'Once faults are over, every lock that clients ask for is granted to one of them.',
  kind: 'eventually',
  options: { grace },
  fits: ({ name }) => name === 'mutex',
  judge({ history, recoveryUs, wallClocks, locks }, { grace: graceMs }) {
    if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
    const { from, to } = recoveryUs;
    const recent = history.filter(({ returnUs }) => (returnUs ?? from) >= from);
    const refused = [...groupBy(recent, ({ key }) => key).values()].filter((attempts) =>
      attempts.every((attempt) => answerOf(attempt) !== 'success'),
    );
    if (refused.length === 0) return passed;
    const lateUs = from + Math.max(1000 * Number(graceMs) - lastPartUs, (to - from) / 2);
    const mayBeLate =
      wallClocks !== undefined &&
      refused.every(([first]) => locks!.holds.some(({ key }) => key === first!.key)) &&
      isFreedOnlyByExpiry(locks!, history);
    for (const attempts of refused) {
      const [first, last] = [attempts[0]!, attempts.at(-1)!];
      if (first.callUs! > lateUs || attempts.every(({ returnUs }) => (returnUs ?? to) < lateUs)) continue;
      const although = attempts.every(({ returnUs }) => returnUs === undefined)
        ? `and the acquire that ${first.client} called at ${showUs(first.callUs!)} has never returned. If it waits for a reply, give that a timeout`
        : `although clients asked for it until ${showUs(last.returnUs ?? to)}`;
      const message = `nobody has been granted the lock "${first.key}" since ${endOfFaults(from, wallClocks !== undefined)}, ${although}`;
      const { about } = shownByOperations(first === last ? [first] : [first, last]);
      const violation = { check: 'lock-granted', message, about: { key: first.key, ...about }, atUs: to };
      return failed(mayBeLate ? asOverdue(violation, 'untried') : violation);
    }
    return inconclusive(
      `clients have not asked for the lock "${refused[0]![0]!.key}" for long enough to tell whether it is stuck`,
    );
  },
};
