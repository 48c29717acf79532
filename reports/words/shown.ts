/** What a passing sweep has shown, and what it has not: its checks, faults and clusters, and what was assumed or never happened. */

import { distinctBy } from '../../sim/check/collections.ts';
import type { FaultKind, Outcome, Scenario } from '../../sim/engine/index.ts';
import { systemKindOf } from '../../sim/engine/scenario/kind.ts';
import { isBranch, nearMissOf } from '../../sim/engine/search/seed.ts';
import { counted, duration, grouped } from '../numbers.ts';
import { pluginsIn } from '../plugin.ts';
import type { Result } from '../result.ts';
import { assumedTexts } from './assumptions.ts';
import { attackTexts } from './attacks.ts';
import { checkedText } from './checked.ts';
import { offerLines } from './facts.ts';
import { listed } from './faults.ts';
import { singleFaultsText, uncancelledText } from './single-faults.ts';
import { applicationReasons, replicasText } from './treatment.ts';

/** What happens in production, whether or not a scenario asks for it. */
export const usualKinds: readonly FaultKind[] = ['kill', 'pause', 'partition', 'packet', 'clock', 'disk'];
const ofMachines = { kill: 'crashes', pause: 'pauses', clock: 'clock errors' } as const;

interface FaultTotals {
  readonly count: number;
  readonly longestUs: number;
}

export const guessedPaceText = (outcomes: readonly Outcome[]): string =>
  outcomes.some(({ isPaceGuessed }) => isPaceGuessed)
    ? "a run without faults did not show the system's timeouts, so faults may have been too short or too rare"
    : '';

/** The kinds of fault that had an effect, and those that the scenario asks for. */
const kindsTried = ({ scenario, sweep }: Result): FaultKind[] =>
  distinctBy([
    ...faultsIn(sweep.outcomes).keys(),
    ...(scenario.nemesis?.faults ?? []).map(({ kind }) => kind),
  ]);

/** Whether a pass has an account of its own, as regression tests, explorations and search methods have, or needs none, like a replay. */
export const hasOwnAccount = (result: Result): boolean =>
  (result.replay ?? result.scenario.regression ?? result.sweep.explored) !== undefined ||
  pluginsIn(result).some((plugin) => plugin.hasAccountOf(result));

/** The long account of a pass: lines that each begin with a label, and then the checks that are on offer. Empty if it has its own. */
export function shownLines(result: Result): string[] {
  if (hasOwnAccount(result)) return [];
  const { scenario, sweep } = result;
  const { outcomes } = sweep;
  const faults = faultsIn(outcomes);
  const tried = kindsTried(result);
  const lines = {
    checked: checkedText(scenario, sweep),
    faults: faultsText(faults, tried),
    'single faults': singleFaultsText(result),
    ...treatmentOf(scenario, outcomes),
    replicas: replicasText(scenario, outcomes),
    ...attackTexts(outcomes),
    'not cancelled': uncancelledText(outcomes),
    'no leader': missedLeaderText(outcomes),
    'near misses': nearMissesText(outcomes),
    'weaker search': undirectedText(scenario, outcomes),
    timeouts: guessedPaceText(outcomes),
    assumed: assumedTexts(scenario, outcomes).join('; '),
    'never injected': absentText(result),
    'never sent': (sweep.unsentOperations ?? []).join(', '),
  };
  const labelled = Object.entries(lines).flatMap(([label, text]) => (text === '' ? [] : `${label}: ${text}`));
  return [...labelled, ...offerLines(sweep)];
}

export function missedLeaderText(outcomes: readonly Outcome[]): string {
  const { length } = outcomes.filter(({ hasMissedLeader }) => hasMissedLeader);
  return length === 0
    ? ''
    : `in ${counted(length, 'seed')}, a fault that was meant for the leader hit a random server`;
}

export function undirectedText(scenario: Scenario, outcomes: readonly Outcome[]): string {
  const all = outcomes.flatMap(({ undirected }) => undirected ?? []);
  const [first] = all;
  if (first === undefined || outcomes.length === 1) return '';
  const lost = systemKindOf(scenario).isClusterOfPrograms
    ? 'try single faults or choose when clients act'
    : 'choose when clients act';
  return first.fixed.length > 0
    ? `skerry could not ${lost}, which many bugs need. To allow it, remove ${listed(first.fixed)} from the scenario`
    : `skerry could not choose when clients act in ${counted(all.length, 'seed')}, because their workload did not call think in time`;
}

const largest = (outcomes: readonly Outcome[], field: 'callsInFlight' | 'skewUs' | 'driftPpm'): number =>
  outcomes.reduce((most, outcome) => Math.max(most, outcome[field] ?? 0), 0);

function nearMissesText(outcomes: readonly Outcome[]): string {
  const branches = outcomes.map(({ seed }) => seed).filter(isBranch);
  const followed = new Set(branches.map(nearMissOf)).size;
  return followed === 0
    ? ''
    : `${grouped(followed)} repeated with a fault at the critical moment, in ${counted(branches.length, 'seed')}`;
}

/** The faults that had an effect, the commonest kind first. */
export function faultsIn(outcomes: readonly Outcome[]): Map<FaultKind, FaultTotals> {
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
  const injected = [...faults].map(
    ([kind, { count, longestUs }]) =>
      `${kind}×${grouped(count)}${longestUs >= 1000 ? ` (up to ${duration(longestUs / 1000)})` : ''}`,
  );
  const idle = tried.filter((kind) => !faults.has(kind));
  return [injected.join(', '), idle.length > 0 && `${listed(idle)} had no effect`].filter(Boolean).join('; ');
}

/** A line that is labelled `cluster` or `application`, since the two are searched in different ways. */
function treatmentOf(scenario: Scenario, outcomes: readonly Outcome[]): Record<string, string> {
  const reason = systemKindOf(scenario).whyApplication;
  const text = clusterText(outcomes);
  if (reason === undefined || text === '') return { cluster: text };
  return { application: `${text}; not searched as a cluster, because ${applicationReasons[reason]}` };
}

/** `3 servers`, `3 or 5 servers`; empty if the runs do not say. */
export function serversText(outcomes: readonly Outcome[]): string {
  const sizes = [...new Set(outcomes.flatMap(({ servers }) => servers ?? []))].sort(
    (left, right) => left - right,
  );
  if (sizes.length <= 1) return sizes.map((size) => counted(size, 'server')).join('');
  return `${listed(sizes.map(String), 'or')} servers`;
}

function clusterText(outcomes: readonly Outcome[]): string {
  const servers = serversText(outcomes);
  if (servers === '') return '';
  const calls = largest(outcomes, 'callsInFlight');
  const [skewUs, driftPpm] = [largest(outcomes, 'skewUs'), largest(outcomes, 'driftPpm')];
  return [
    servers,
    calls > 0 && `up to ${calls} calls in flight per client`,
    skewUs > 0 && `clocks off by up to ${duration(skewUs / 1000)}`,
    driftPpm > 0 && `a lasting drift of up to ${driftPpm / 10_000}%`,
  ]
    .filter(Boolean)
    .join('; ');
}

function absentText(result: Result): string {
  const tried = kindsTried(result);
  if (tried.length === 0) return 'any fault';
  const untried = usualKinds.filter((kind) => !tried.includes(kind));
  return [
    ...(untried.length > 0 ? [`${listed(untried, 'or')} faults`] : []),
    ...sparedSideTexts(result),
  ].join('; ');
}

/** The faults of machines that have never hit a client, and those that have only hit clients: `client crashes or pauses`. */
export function sparedSideTexts({ scenario: { workload }, sweep: { outcomes } }: Result): string[] {
  const injected = (side: 'clientFaults' | 'serverFaults', kind: string) =>
    outcomes.some((outcome) => outcome[side]?.includes(kind as FaultKind));
  const kinds = Object.entries(ofMachines);
  // A standing error is on all clocks.
  const isSkewed = (kind: string) => kind === 'clock' && largest(outcomes, 'skewUs') > 0;
  const ofClients = kinds.flatMap(([kind, text]) =>
    injected('clientFaults', kind) || isSkewed(kind) ? [] : text,
  );
  const ofServers = kinds.flatMap(([kind, text]) =>
    injected('clientFaults', kind) && !injected('serverFaults', kind) ? text : [],
  );
  return [
    ofServers.length > 0 && `server ${listed(ofServers, 'or')}`,
    ofClients.length > 0 && workload.clients > 0 && `client ${listed(ofClients, 'or')}`,
  ].filter((text) => typeof text === 'string');
}
