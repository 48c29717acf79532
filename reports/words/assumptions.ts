/** What a scenario assumes, and what it could assume to rule out a failure. */
import type { Assumptions, Finding, Outcome, Scenario } from '../../sim/engine/index.ts';
import { duration } from '../numbers.ts';

/** What an assumption rules out. */
const ruledOut: Readonly<Partial<Record<keyof Assumptions, string>>> = {
  allServers: 'a server that stays down',
  clientsStayUp: 'crashes of clients',
  sequentialClients: 'a client with several calls in flight',
  majorityUp: 'outages of half or more of the servers at once',
  maxDrift: 'a clock that runs fast or slow',
  maxSkew: 'wall clocks that jump or disagree',
  maxOutage: 'a long outage',
};

/** What is no longer tested under an assumption. */
const untested: typeof ruledOut = {
  allServers: 'that',
  clientsStayUp: 'them',
  sequentialClients: 'overlapping calls',
  majorityUp: 'them',
  maxDrift: 'more drift',
  maxSkew: 'more skew',
  maxOutage: 'longer outages',
};

/** For each fault that a failure needs and that a system may fairly rule out, the line that does so, and its price. */
export const exclusionTexts = ({ excludedBy = {} }: Pick<Finding, 'excludedBy'>): string[] =>
  (Object.entries(excludedBy) as [keyof Assumptions, string | boolean][]).map(([key, value]) => {
    const cure = value === true ? 'write' : 'state a bound, as in';
    return `If you can rule out ${ruledOut[key]}, ${cure} assumes: { ${key}: ${value} }. That fixes nothing, but skerry stops testing ${untested[key]}.`;
  });

/** What has limited the faults. Assumptions that the scenario breaks on purpose are left out. */
export function assumedTexts(scenario: Scenario, outcomes: readonly Pick<Outcome, 'drawn'>[] = []): string[] {
  const { core, nemesis, faults, workload, assumes = {} } = scenario;
  const kinds = [...(nemesis?.faults ?? []), ...faults.map(({ fault }) => fault)].map(({ kind }) => kind);
  if (kinds.length === 0) return [];
  // Timed faults and stated targets are not limited by any assumption.
  const isAllRandom = faults.length === 0;
  const choosesTargets = scenario.varied?.some(
    ({ path, isRequested }) => path === 'nemesis.targets' && !isRequested,
  );
  const { outageUsMax, keepsMajority } = nemesis ?? {};
  return [
    core === 'all' &&
      !outcomes.some(({ drawn }) => drawn?.['recovery core'] !== undefined) &&
      'all servers recover from their faults',
    isAllRandom && keepsMajority && 'a majority of the servers stays up',
    isAllRandom && assumes.clientsStayUp && choosesTargets && 'clients do not crash',
    assumes.sequentialClients &&
      Number(workload.options.concurrency ?? 1) === 1 &&
      'a client makes one call at a time',
    ...assumedOfClocks(scenario),
    isAllRandom && outageUsMax !== undefined && `no fault lasts longer than ${duration(outageUsMax / 1000)}`,
    assumes.synchrony && kinds.every((kind) => kind === 'kill') && 'the only faults are crashes',
  ].filter((text) => typeof text === 'string');
}

function assumedOfClocks({ nemesis, faults, clocks, assumes = {} }: Scenario): string[] {
  const limits = nemesis?.faults.find(({ kind }) => kind === 'clock');
  if (limits === undefined || faults.some(({ fault }) => fault.kind === 'clock')) return [];
  const has = (variant: string) => limits.variants?.includes(variant) ?? true;
  const driftPpm = (clocks.driftPpm ?? 0) + (has('drift') ? (limits.driftPpmMax ?? Infinity) : 0);
  const errorUs =
    clocks.skewUs + (has('freeze') ? Infinity : has('offset') ? (limits.offsetUsMax ?? Infinity) : 0);
  const { driftPpmMax = 0, skewUsMax } = assumes;
  return [
    ...(driftPpm > driftPpmMax
      ? []
      : [driftPpm === 0 ? 'clocks do not drift' : `clocks drift by at most ${driftPpmMax} ppm`]),
    ...(skewUsMax !== undefined && errorUs <= Math.ceil(skewUsMax / 2)
      ? [`wall clocks differ by at most ${duration(skewUsMax / 1000)}`]
      : []),
  ];
}
