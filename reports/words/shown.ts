/** What a passing sweep has shown, and what it has not: its checks, faults and clusters, and what was assumed or never happened. */
import type { Assumptions, FaultKind, Outcome, Scenario } from '../../sim/engine/index.ts';
import { counted, duration, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { listed } from './faults.ts';

const assumptionTexts: Readonly<Record<keyof Assumptions, string>> = {
  allServers: 'progress needs all servers',
  steadyClocks: 'clocks do not drift',
  synchrony: 'machines only crash, and messages are neither lost nor slow',
};

/** What happens in production, whether or not a scenario asks for it. */
const usualKinds: readonly FaultKind[] = ['kill', 'pause', 'partition', 'packet', 'clock', 'disk'];
const ofClients = { kill: 'crash', pause: 'pause', clock: 'wrong clock' } as const;

/** Up to five lines, each of which begins with a label. */
export function shownLines({ scenario, sweep: { outcomes, assumes = {} } }: Result): string[] {
  const assumed = Object.entries(assumptionTexts).flatMap(([key, text]) =>
    assumes[key as keyof Assumptions] ? text : [],
  );
  const faults = faultsIn(outcomes);
  const lines = {
    checked: checkedText(scenario, outcomes),
    faults: [...faults].map(([kind, { count, longestUs }]) => faultText(kind, count, longestUs)).join(', '),
    cluster: clusterText(outcomes),
    assumed: assumed.join('; '),
    'never happened': absentText(scenario, outcomes, [...faults.keys()]),
  };
  return Object.entries(lines).flatMap(([label, text]) => (text === '' ? [] : `${label}: ${text}`));
}

/** Every check has had something to judge in a seed that has passed. */
function checkedText({ checks, invariants = {}, nemesis }: Scenario, outcomes: readonly Outcome[]): string {
  const names = [...checks.map(({ name }) => name), ...Object.keys(invariants)];
  const unjudged = outcomes.filter(({ verdict }) => verdict === 'inconclusive').length;
  const rest = unjudged === 0 ? '' : ` (too little happened in ${counted(unjudged, 'seed')})`;
  const waived = nemesis?.damage === 'any' ? '; damage: any waives the checks of progress' : '';
  return `${names.length === 0 ? 'only for crashes and assertions' : names.join(', ')}${rest}${waived}`;
}

/** The faults that had an effect, the commonest kind first. */
function faultsIn(outcomes: readonly Outcome[]): Map<FaultKind, { count: number; longestUs: number }> {
  const kinds = new Map<FaultKind, { count: number; longestUs: number }>();
  for (const { faults, longestFaultsUs = {} } of outcomes) {
    for (const [kind, added] of Object.entries(faults) as [FaultKind, number][]) {
      const { count = 0, longestUs = 0 } = kinds.get(kind) ?? {};
      kinds.set(kind, { count: count + added, longestUs: Math.max(longestUs, longestFaultsUs[kind] ?? 0) });
    }
  }
  return new Map([...kinds].sort(([, left], [, right]) => right.count - left.count));
}

const faultText = (kind: FaultKind, count: number, longestUs: number): string =>
  `${kind}×${grouped(count)}${longestUs > 0 ? ` (up to ${duration(longestUs / 1000)})` : ''}`;

function clusterText(outcomes: readonly Outcome[]): string {
  const sizes = [...new Set(outcomes.flatMap(({ servers }) => servers ?? []))].sort(
    (left, right) => left - right,
  );
  if (sizes.length === 0) return '';
  return sizes.length === 1 ? counted(sizes[0]!, 'server') : `${listed(sizes.map(String), 'or')} servers`;
}

function absentText(
  { nemesis, workload }: Scenario,
  outcomes: readonly Outcome[],
  struck: readonly FaultKind[],
): string {
  if (struck.length === 0) return 'any fault';
  const tried = (nemesis?.faults ?? []).map(({ kind }) => kind);
  const absent = [...new Set([...usualKinds, ...tried])].filter((kind) => !struck.includes(kind));
  const idle = absent.filter((kind) => tried.includes(kind));
  const untried = absent.filter((kind) => !tried.includes(kind));
  const spared = Object.entries(ofClients).flatMap(([kind, text]) =>
    outcomes.some(({ clientFaults }) => clientFaults?.includes(kind as FaultKind)) ? [] : text,
  );
  return [
    idle.length > 0 && `${listed(idle, 'or')} faults that had an effect`,
    untried.length > 0 && `${listed(untried, 'or')} faults`,
    spared.length > 0 && workload.clients > 0 && `a ${listed(spared, 'or')} of a client`,
  ]
    .filter(Boolean)
    .join('; ');
}
