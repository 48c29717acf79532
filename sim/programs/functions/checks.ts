/** The checks of the workload `mutex`. */
import { groupBy } from '../../check/collections.ts';
import {
  answerOf,
  countLostLeases,
  failed,
  inconclusive,
  isGoingOn,
  leasesKept,
  passed,
  shownByOperations,
} from '../../check/index.ts';
import { showUs } from '../../check/plain.ts';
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

export const grantsLocks: Check = {
  name: 'lock-granted',
  about: 'Once faults are over, every lock that clients ask for is granted to one of them.',
  kind: 'eventually',
  options: { grace },
  fits: ({ name }) => name === 'mutex',
  judge({ history, recoveryUs }, { grace: graceMs }) {
    if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
    const { from, to } = recoveryUs;
    const recent = history.filter(({ returnUs }) => (returnUs ?? from) >= from);
    const refused = [...groupBy(recent, ({ key }) => key).values()].filter((attempts) =>
      attempts.every((attempt) => answerOf(attempt) !== 'success'),
    );
    if (refused.length === 0) return passed;
    const lateUs = from + Math.max(1000 * Number(graceMs) - lastPartUs, (to - from) / 2);
    for (const attempts of refused) {
      const [first, last] = [attempts[0]!, attempts.at(-1)!];
      if (first.callUs! > lateUs || attempts.every(({ returnUs }) => (returnUs ?? to) < lateUs)) continue;
      const although = attempts.every(({ returnUs }) => returnUs === undefined)
        ? `and the acquire that ${first.client} called at ${showUs(first.callUs!)} has never returned. If it waits for a reply, give that a timeout`
        : `although clients asked for it until ${showUs(last.returnUs ?? to)}`;
      const message = `nobody has been granted the lock "${first.key}" since the faults were over at ${showUs(from)}, ${although}`;
      const { about } = shownByOperations(first === last ? [first] : [first, last]);
      return failed({ check: 'lock-granted', message, about: { key: first.key, ...about }, atUs: to });
    }
    return inconclusive(
      `clients have not asked for the lock "${refused[0]![0]!.key}" for long enough to tell whether it is stuck`,
    );
  },
};
