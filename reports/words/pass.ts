/** A pass in a few plain sentences: what held, what was tried, and what it must not be taken for. `shown.ts` has the long account. */
import type { FaultKind } from '../../sim/engine/index.ts';
import { singleFaultProgress } from '../../sim/engine/search/single-fault-phase.ts';
import { counted, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { spoken } from '../style.ts';
import { checkWords } from './anomalies/checks.ts';
import { assumedTexts } from './assumptions.ts';
import { checksOf, unjudgedTexts } from './checked.ts';
import { listed } from './faults.ts';
import { leaseCaveats } from './leases.ts';
import { missingFeaturesByEffect } from './missing-features.ts';
import { capitalized } from './sentences.ts';
import {
  faultsIn,
  guessedPaceText,
  missedLeaderText,
  serversText,
  sparedSideTexts,
  undirectedText,
  usualKinds,
} from './shown.ts';
import { singleFaultsText } from './single-faults.ts';
import { replicasText } from './treatment.ts';

/** Further checks are only counted. */
const namedMax = 3;

/** `Linearizable, one leader per term and no lasting stalls; 6 more checks held`. It leaves out every check that some run has violated. */
export function heldText({ scenario, sweep }: Result): string {
  const held = checksOf(sweep)
    .filter(([name, { seeds }]) => seeds.held && !seeds.violated && !(name in sweep.sometimes))
    .map(([name]) => name);
  const own = held.flatMap((name) => {
    if (name === 'invariants') return Object.keys(scenario.invariants ?? {});
    return checkWords.has(name) ? [] : name;
  });
  const level = scenario.checks.find(({ name }) => name === 'transactions-isolated')?.options.level;
  const known = [...checkWords].filter(([name]) => held.includes(name) && name !== 'invariants');
  const phrases = [
    ...own.map((name) => `${JSON.stringify(name)} held`),
    ...known.flatMap(([name, words]) =>
      name === 'transactions-isolated' && level
        ? `${spoken(String(level))} for all transactions`
        : (words.held ?? []),
    ),
  ];
  // The last phrase is about liveness if any is, and a reader wants to hear of both kinds.
  const distinct = [...new Set(phrases)];
  const named =
    distinct.length > namedMax ? [...distinct.slice(0, namedMax - 1), distinct.at(-1)!] : distinct;
  const rest = own.length + known.length - named.length;
  if (named.length === 0)
    return rest === 0
      ? 'No uncaught errors'
      : `Passed ${listed(known.map(([name]) => JSON.stringify(name)))}`;
  return `${capitalized(listed(named))}${rest > 0 ? `; ${counted(rest, 'more check')} held` : ''}`;
}

const faultNames: Readonly<Record<FaultKind, string>> = {
  kill: 'crashes',
  restart: 'restarts',
  pause: 'pauses',
  slow: 'slow machines',
  partition: 'partitions',
  packet: 'unreliable links',
  hold: 'held-back messages',
  bandwidth: 'congested links',
  dns: 'DNS failures',
  clock: 'clock errors',
  disk: 'disk faults',
  members: 'membership changes',
  byzantine: 'Byzantine servers',
};

/** `Tried crashes and partitions on 3 servers, and 212 of 240 single faults; no pauses or disk faults.` Only faults that had an effect count. */
export function triedText({ sweep: { outcomes } }: Result): string {
  const faults = faultsIn(outcomes);
  const namesOf = (isWanted: (kind: FaultKind) => boolean) =>
    Object.entries(faultNames).flatMap(([kind, name]) => (isWanted(kind as FaultKind) ? name : []));
  const tried = namesOf((kind) => (faults.get(kind)?.count ?? 0) > 0);
  const servers = serversText(outcomes);
  const where = servers === '' ? '' : ` on ${servers}`;
  if (tried.length === 0) return `Ran${where} without injected faults.`;
  const absent = namesOf((kind) => usualKinds.includes(kind) && !faults.get(kind)?.count);
  const single = singleFaultProgress(outcomes);
  const systematic =
    single === undefined
      ? ''
      : `, including ${grouped(single.tried)} of ${grouped(single.total)} single faults at chosen steps`;
  return `Tried ${listed(tried)}${where}${systematic}${absent.length > 0 ? `; no ${listed(absent, 'or')}` : ''}.`;
}

/** What limits every pass of this scenario, the most important first. */
export function caveatTexts(result: Result): string[] {
  const { scenario, sweep } = result;
  const { outcomes, notGuaranteed = {}, unsentOperations = [], unusedChecks = [] } = sweep;
  const offered = unusedChecks.filter(({ needs }) => needs.length > 0);
  const contracts = [...new Set(offered.map(({ needs }) => needs[0]!.contract))];
  const replicas = replicasText(scenario, outcomes);
  const hasFaults = faultsIn(outcomes).size > 0;
  return [
    ...Object.keys(notGuaranteed).map((what) => `By design, it does not guarantee ${what}`),
    ...(unsentOperations.length > 0 ? [`No client called ${listed(unsentOperations, 'or')}`] : []),
    ...(contracts.length === 1
      ? [
          `Not checked: ${listed(offered.map(({ check }) => check))}, for which machines must report facts (see skerry list ${contracts[0]})`,
        ]
      : []),
    ...leaseCaveats(result).unchecked.map((what) => `Not checked: ${what}`),
    ...(replicas === '' ? [] : [`Replicas: ${replicas}`]),
    ...assumedTexts(scenario, outcomes).map((what) => `Only tested on the assumption that ${what}`),
    ...(hasFaults ? sparedSideTexts(result) : []).map((what) => `No run had ${what}`),
    ...missingFeaturesByEffect(outcomes).blindSpots.map((line) => capitalized(line)),
    ...(contracts.length > 1 ? ['More checks would apply if machines reported facts'] : []),
    ...[missedLeaderText(outcomes)].filter((text) => text !== '').map((text) => capitalized(text)),
  ];
}

/** What this sweep has left unjudged or accepted, and why its search was weaker than usual. None of these may be hidden. */
export function warningTexts(result: Result): string[] {
  const { scenario, sweep } = result;
  const unjudged = unjudgedTexts(sweep);
  const single = singleFaultProgress(sweep.outcomes) === undefined ? singleFaultsText(result) : '';
  return [
    ...(unjudged.length > 0 ? [`Not judged: ${unjudged.join('; ')}`] : []),
    ...leaseCaveats(result).accepted.map((text) => `Accepted ${text}`),
    ...(single === '' ? [] : [`Single faults: ${single}`]),
    ...[undirectedText(scenario, sweep.outcomes), guessedPaceText(sweep.outcomes)]
      .filter((text) => text !== '')
      .map((text) => capitalized(text, ['skerry'])),
  ].map((text) => `${text}.`);
}
