/** What a passing sweep has shown, and what it has not: its checks, faults and clusters, and what was assumed or never happened. */
import { distinctBy } from '../../sim/check/collections.ts';
import type { Assumptions, FaultKind, Outcome, Scenario, Sweep } from '../../sim/engine/index.ts';
import { counted, duration, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { listed } from './faults.ts';

/** What happens in production, whether or not a scenario asks for it. */
const usualKinds: readonly FaultKind[] = ['kill', 'pause', 'partition', 'packet', 'clock', 'disk'];
const ofMachines = { kill: 'crashes', pause: 'pauses', clock: 'clock errors' } as const;

interface FaultTotals {
  readonly count: number;
  readonly longestUs: number;
}

/** Up to five lines, each of which begins with a label. */
export function shownLines({ scenario, sweep }: Result): string[] {
  const { outcomes, assumes = {} } = sweep;
  const faults = faultsIn(outcomes);
  const tried = distinctBy([...faults.keys(), ...(scenario.nemesis?.faults ?? []).map(({ kind }) => kind)]);
  const lines = {
    checked: checkedText(scenario, sweep),
    faults: faultsText(faults, tried),
    cluster: clusterText(outcomes),
    assumed: assumedText(scenario, assumes),
    'never injected': absentText(scenario, outcomes, tried),
  };
  return Object.entries(lines).flatMap(([label, text]) => (text === '' ? [] : `${label}: ${text}`));
}

/** A seed only passes if each of its checks had something to judge. Coverage points that were never true are left out. */
function checkedText({ checks, invariants = {}, nemesis }: Scenario, { outcomes, sometimes }: Sweep): string {
  const names = [...checks.map(({ name }) => name), ...Object.keys(invariants)].filter(
    (name) => sometimes[name] !== 0,
  );
  const unjudged = outcomes.filter(({ verdict }) => verdict === 'inconclusive').length;
  const rest = unjudged === 0 ? '' : ` (too little happened in ${counted(unjudged, 'seed')})`;
  const waived = nemesis?.damage === 'any' ? '; damage: any waives the checks of progress' : '';
  return `${names.length === 0 ? 'only uncaught errors and assertions' : names.join(', ')}${rest}${waived}`;
}

/** The faults that had an effect, the commonest kind first. */
function faultsIn(outcomes: readonly Outcome[]): Map<FaultKind, FaultTotals> {
  const kinds = new Map<FaultKind, FaultTotals>();
  for (const { faults, longestFaultsUs = {} } of outcomes) {
    for (const [kind, added] of Object.entries(faults) as [FaultKind, number][]) {
      const { count = 0, longestUs = 0 } = kinds.get(kind) ?? {};
      kinds.set(kind, { count: count + added, longestUs: Math.max(longestUs, longestFaultsUs[kind] ?? 0) });
    }
  }
  return new Map([...kinds].sort(([, left], [, right]) => right.count - left.count));
}

function faultsText(faults: ReadonlyMap<FaultKind, FaultTotals>, tried: readonly FaultKind[]): string {
  const struck = [...faults].map(
    ([kind, { count, longestUs }]) =>
      `${kind}×${grouped(count)}${longestUs > 0 ? ` (up to ${duration(longestUs / 1000)})` : ''}`,
  );
  const idle = tried.filter((kind) => !faults.has(kind));
  return [struck.join(', '), idle.length > 0 && `${listed(idle)} had no effect`].filter(Boolean).join('; ');
}

function clusterText(outcomes: readonly Outcome[]): string {
  const sizes = [...new Set(outcomes.flatMap(({ servers }) => servers ?? []))].sort(
    (left, right) => left - right,
  );
  if (sizes.length === 0) return '';
  return sizes.length === 1 ? counted(sizes[0]!, 'server') : `${listed(sizes.map(String), 'or')} servers`;
}

/** A protocol's assumptions only limit the default faults, so those that the scenario breaks on purpose are left out. */
function assumedText({ core, nemesis, faults }: Scenario, { synchrony, steadyClocks }: Assumptions): string {
  const possible = [...(nemesis?.faults ?? []), ...faults.map(({ fault }) => fault)];
  if (possible.length === 0) return '';
  const mayDrift = possible.some(
    (fault) =>
      fault.kind === 'clock' && !('variants' in fault && fault.variants?.includes('drift') === false),
  );
  return [
    core === 'all' && 'all servers recover from their faults',
    steadyClocks && !mayDrift && 'clocks do not drift',
    synchrony && possible.every(({ kind }) => kind === 'kill') && 'the only faults are crashes',
  ]
    .filter(Boolean)
    .join('; ');
}

function absentText(
  { workload }: Scenario,
  outcomes: readonly Outcome[],
  tried: readonly FaultKind[],
): string {
  if (tried.length === 0) return 'any fault';
  const untried = usualKinds.filter((kind) => !tried.includes(kind));
  const struck = (side: 'clientFaults' | 'serverFaults', kind: string) =>
    outcomes.some((outcome) => outcome[side]?.includes(kind as FaultKind));
  const kinds = Object.entries(ofMachines);
  const ofClients = kinds.flatMap(([kind, text]) => (struck('clientFaults', kind) ? [] : text));
  const ofServers = kinds.flatMap(([kind, text]) =>
    struck('clientFaults', kind) && !struck('serverFaults', kind) ? text : [],
  );
  return [
    untried.length > 0 && `${listed(untried, 'or')} faults`,
    ofServers.length > 0 && `server ${listed(ofServers, 'or')}`,
    ofClients.length > 0 && workload.clients > 0 && `client ${listed(ofClients, 'or')}`,
  ]
    .filter(Boolean)
    .join('; ');
}
