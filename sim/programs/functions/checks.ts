/** The check of the workload `mutex`. */
import { isGoingOn, leasesKept, lostLeases, lostToFigure } from '../../check/index.ts';
import { throughout } from '../../engine/scenario/catalogue/check-timing.ts';
import type { Check } from '../../engine/scenario/catalogue/content.ts';

export const keepsLeases: Check = {
  name: 'lease',
  about:
    'A lock only has two holders if a fault has cost one of them its lease. That holder is told in time and leaves its successor alone, and fencing tokens rise.',
  kind: 'history',
  timing: throughout,
  fits: ({ name }) => name === 'mutex',
  judge: ({ locks, history, faultTimeline }) => leasesKept(locks!, history, faultTimeline.endUs!),
  figures({ locks, history, faultTimeline }) {
    const { holds } = locks!;
    const lost = lostLeases(locks!, history, faultTimeline.endUs!);
    const machines = [...Map.groupBy(history, ({ answer }) => answer?.by).entries()];
    return {
      'lost leases': lost.length,
      'leases lost to a breakdown': lost.filter(({ isBreakdown }) => isBreakdown).length,
      'leases lost with a session': lost.filter(({ isOfSession }) => isOfSession).length,
      ...Object.fromEntries(
        [...Map.groupBy(lost, ({ fault }) => fault)].map(([fault, { length }]) => [
          lostToFigure + fault,
          length,
        ]),
      ),
      'holds that can be told': holds.filter(({ canBeTold }) => canBeTold).length,
      'holds with a token': holds.filter(({ token }) => token !== undefined).length,
      'holders still waiting to be told': holds.filter(isGoingOn).length,
      'processes with several clients': machines.filter(
        ([by, operations]) => by !== undefined && new Set(operations.map(({ client }) => client)).size > 1,
      ).length,
    };
  },
};
