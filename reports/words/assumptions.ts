/** What a scenario assumes, and what it could assume to rule out a failure. */
import type { Assumptions, Finding, Scenario } from '../../sim/engine/index.ts';
import { duration } from '../numbers.ts';

const needs: Readonly<Partial<Record<keyof Assumptions, string>>> = {
  clientsStayUp: 'a client to crash',
  sequentialClients: 'a client with several calls in flight',
  majorityUp: 'half or more of the servers to be down at once',
  maxDrift: 'a clock that runs fast or slow',
  maxSkew: 'wall clocks that disagree',
  maxOutage: 'a long outage',
};

/** For each fault that a failure needs and that a system may fairly rule out, the line that does so. */
export const exclusionTexts = ({ excludedBy = {} }: Pick<Finding, 'excludedBy'>): string[] =>
  (Object.entries(excludedBy) as [keyof Assumptions, string | boolean][]).map(([key, value]) => {
    const cure =
      value === true ? 'if you can rule that out, write' : 'if you can count on a bound, state it, as in';
    return `this needs ${needs[key]}; ${cure} assumes: { ${key}: ${value} }`;
  });

/** What has limited the faults. Assumptions that the scenario breaks on purpose are left out. */
export function assumedText({ core, nemesis, faults, assumes = {} }: Scenario): string {
  const kinds = [...(nemesis?.faults ?? []), ...faults.map(({ fault }) => fault)].map(({ kind }) => kind);
  if (kinds.length === 0) return '';
  const hasTimedClocks = faults.some(({ fault }) => fault.kind === 'clock');
  const clock = hasTimedClocks ? undefined : nemesis?.faults.find(({ kind }) => kind === 'clock');
  const { driftPpmMax, skewUsMax } = assumes;
  const mayDrift = clock?.variants?.includes('drift') ?? true;
  return [
    core === 'all' && 'all servers recover from their faults',
    nemesis?.keepsMajority && 'a majority of the servers stays up',
    nemesis?.keepsClients && 'clients do not crash',
    assumes.sequentialClients && 'a client makes one call at a time',
    !mayDrift && 'clocks do not drift',
    mayDrift &&
      driftPpmMax !== undefined &&
      clock?.driftPpmMax === driftPpmMax &&
      `clocks drift by at most ${driftPpmMax} ppm`,
    skewUsMax !== undefined &&
      2 * (clock?.offsetUsMax ?? Infinity) <= skewUsMax + 1 &&
      `clocks differ by at most ${duration(skewUsMax / 1000)}`,
    nemesis?.outageUsMax !== undefined &&
      `no fault lasts longer than ${duration(nemesis.outageUsMax / 1000)}`,
    assumes.synchrony && kinds.every((kind) => kind === 'kill') && 'the only faults are crashes',
  ]
    .filter(Boolean)
    .join('; ');
}
