/** A pass in a few plain sentences: what held, what was tried, and what it must not be taken for. `shown.ts` has the long account. */

import { distinctBy } from '../../sim/check/collections.ts';
import type { CheckTotals, FaultKind, FaultVariant } from '../../sim/engine/index.ts';
import { systemKindOf } from '../../sim/engine/scenario/kind.ts';
import { singleFaultProgress } from '../../sim/engine/search/single-fault-phase.ts';
import { counted, grouped } from '../numbers.ts';
import type { Result } from '../result.ts';
import { spoken } from '../style.ts';
import { checkWords } from './anomalies/checks.ts';
import { assumedTexts } from './assumptions.ts';
import { idleAttacksIn } from './attacks.ts';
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
import { singleFaultsText, uncancelledText } from './single-faults.ts';
import { applicationReasons, replicasText } from './treatment.ts';

/** Further checks are only counted. */
const namedMax = 3;

/**
 * `Linearizable, one leader per term and no lasting stalls; 6 more checks held`. It leaves out a check that some run has violated, even
 * if that was waived, and one that was mostly undecided. The warnings tell of those.
 */
export function heldText({ scenario, sweep }: Result): string {
  if (scenario.checks.length === 0 && checksOf(sweep).length === 0)
    return 'Nothing was checked, since the list of checks is empty';
  const checks = checksOf(sweep).filter(([name]) => !(name in sweep.sometimes));
  const held = checks.flatMap(([name, totals]) => (hasHeld(totals) ? name : []));
  const doubtful = checks.flatMap(([name, { seeds }]) => (seeds.violated ? checkWords.get(name)?.held : []));
  const level = scenario.checks.find(({ name }) => name === 'transactions-isolated')?.options.level;
  const phrases = distinctBy(
    [...checkWords].flatMap(([name, { held: phrase }]) => {
      if (!held.includes(name) || phrase === undefined || doubtful.includes(phrase)) return [];
      return name === 'transactions-isolated' && level
        ? `${spoken(String(level))} for all transactions`
        : phrase;
    }),
  );
  const ownChecks = held.filter((name) => name === 'invariants' || !checkWords.has(name));
  const ownNames = ownChecks.flatMap((name) =>
    name === 'invariants' ? Object.keys(scenario.invariants ?? {}) : name,
  );
  const quoted = ownNames.map((name) => `"${name}"`);
  const subject = quoted.length > namedMax ? `your ${quoted.length} checks` : listed(quoted, 'or');
  const ofOwn = ownChecks.length === 0 ? [] : [`no violation of ${subject}`];
  const all = [...phrases.slice(0, 1), ...ofOwn, ...phrases.slice(1)];
  // The last phrase is about liveness if any is, and a reader wants to hear of both kinds.
  const named = all.length > namedMax ? [...all.slice(0, namedMax - 1), all.at(-1)!] : all;
  if (named.length === 0)
    return held.length === 0 ? 'Nothing new failed' : `No violation of ${listed(held, 'or')}`;
  const rest = held.length - ownChecks.length - (named.length - ofOwn.length);
  return `${capitalized(listed(named))}${rest > 0 ? `; ${counted(rest, 'more check')} held` : ''}`;
}

/** The words for the check `lease` allow for a lease that a fault has taken. */
const hasHeld = ({ seeds: { held = 0, violated, undecided = 0 }, exemptions = {} }: CheckTotals): boolean =>
  held > 0 && held >= undecided && !violated && Object.keys(exemptions).every((by) => by === 'lost lease');

export const faultNames: Readonly<Record<FaultKind, string>> = {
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
  chore: "the operator's chores",
  client: 'clients that cancel or close',
  byzantine: 'Byzantine servers',
};

/** The disk faults that a scenario gets without asking for any. They say nothing about full, corrupt or unwritable disks. */
const mildDiskFaults: Partial<Record<FaultVariant, string>> = {
  slow: 'slow disks',
  'failed-sync': 'failed syncs',
};

/** Names the variants of a kind, if the name of the whole kind would claim too much. */
export function namesOfKind(kind: FaultKind, variants: ReadonlySet<FaultVariant>): string[] {
  const actions = (['cancel', 'close'] as const).filter((action) => variants.has(action));
  if (kind === 'client' && actions.length === 1) return [`clients that ${actions[0]}`];
  const ofDisk = [...variants].filter((variant) => variant !== 'cancel' && variant !== 'close').sort();
  if (kind === 'disk' && ofDisk.length > 0 && ofDisk.every((variant) => variant in mildDiskFaults))
    return ofDisk.map((variant) => mildDiskFaults[variant]!);
  return [faultNames[kind]];
}

/** `Tried crashes and partitions, with 3 servers. Not tried: pauses and disk faults.` Only faults that had an effect count. */
export function triedText({ scenario, sweep: { outcomes } }: Result): string {
  const faults = faultsIn(outcomes);
  const hasHit = (side: 'clientFaults' | 'serverFaults', kind: FaultKind) =>
    outcomes.some((outcome) => outcome[side]?.includes(kind));
  const sideOf = (kind: FaultKind) =>
    hasHit('clientFaults', kind) && !hasHit('serverFaults', kind) ? ' of clients' : '';
  const variants = new Set(outcomes.flatMap(({ faultVariants = [] }) => faultVariants));
  const namesOf = (isWanted: (kind: FaultKind) => boolean) =>
    (Object.keys(faultNames) as FaultKind[])
      .filter(isWanted)
      .flatMap((kind) => namesOfKind(kind, variants).map((name) => name + sideOf(kind)));
  const tried = namesOf((kind) => (faults.get(kind)?.count ?? 0) > 0);
  const servers = serversText(outcomes);
  const where = servers === '' ? '' : `, with ${servers}`;
  const asksForFaults = scenario.nemesis !== undefined || scenario.faults.length > 0;
  if (tried.length === 0) return asksForFaults ? 'No fault had an effect.' : `Tried no faults${where}.`;
  const absent = namesOf((kind) => usualKinds.includes(kind) && !faults.get(kind)?.count);
  if (String(namesOfKind('disk', variants)) === mildDiskFaults.slow) absent.push('failing disks');
  const single = singleFaultProgress(outcomes);
  const systematic =
    single === undefined
      ? ''
      : `, and ${grouped(single.tried)} of ${grouped(single.total)} single faults at chosen steps`;
  return `Tried ${listed(tried)}${where}${systematic}${absent.length > 0 ? `. Not tried: ${listed(absent)}` : ''}.`;
}

/** What limits every pass of this scenario, the most important first. */
export function caveatTexts(result: Result): string[] {
  const { scenario, sweep } = result;
  const { outcomes, notGuaranteed = {}, unsentOperations = [], unusedChecks = [] } = sweep;
  const offered = unusedChecks.filter(({ needs }) => needs.length > 0);
  const contracts = [...new Set(offered.map(({ needs }) => needs[0]!.contract))];
  const replicas = replicasText(scenario, outcomes);
  const reason = systemKindOf(scenario).whyApplication;
  const idle = idleAttacksIn(outcomes);
  const hasFaults = faultsIn(outcomes).size > 0;
  return [
    ...Object.keys(notGuaranteed).map((what) => `The protocol does not guarantee ${what}`),
    ...(unsentOperations.length > 0 ? [`No client called ${listed(unsentOperations, 'or')}`] : []),
    ...(contracts.length === 1
      ? [
          `Not checked: ${listed(offered.map(({ check }) => check))}, which only ${offered.length === 1 ? 'applies' : 'apply'} if your code reports what it does (see skerry list ${contracts[0]})`,
        ]
      : []),
    ...leaseCaveats(result).unchecked.map((what) => `Not checked: ${what}`),
    ...missingFeaturesByEffect(outcomes).blindSpots.map((line) => capitalized(line)),
    ...(replicas === '' ? [] : [`Replicas: ${replicas}`]),
    ...assumedTexts(scenario, outcomes).map((what) => `Only tested on the assumption that ${what}`),
    ...(hasFaults ? sparedSideTexts(result) : []).map((what) => `No run had ${what}`),
    ...[uncancelledText(outcomes)].filter((text) => text !== '').map((text) => capitalized(text)),
    ...(reason === undefined || serversText(outcomes) === ''
      ? []
      : [`It was not searched as a cluster, because ${applicationReasons[reason]}`]),
    ...(idle.length > 0 ? [`These attacks had no effect, or were not reached: ${idle.join(', ')}`] : []),
    ...(contracts.length > 1 ? ['More checks would apply if your code reported what it does'] : []),
    ...[missedLeaderText(outcomes)].filter((text) => text !== '').map((text) => capitalized(text)),
  ];
}

/** What this sweep has left unjudged or accepted, and why its search was weaker than usual. None of these may be hidden. */
export function warningTexts(result: Result): string[] {
  const { scenario, sweep } = result;
  const unjudged = unjudgedTexts(sweep);
  const isWeakened = singleFaultProgress(sweep.outcomes)?.skipped !== 0;
  const single = isWeakened ? singleFaultsText(result) : '';
  const tolerated = checksOf(sweep).flatMap(([name, { seeds }]) =>
    seeds.violated ? `${name} was violated in ${counted(seeds.violated, 'run')}` : [],
  );
  return [
    ...(unjudged.length > 0 ? [`Not judged: ${unjudged.join('; ')}`] : []),
    ...(tolerated.length > 0 ? [`Accepted, or only a warning: ${listed(tolerated)}`] : []),
    ...leaseCaveats(result).accepted.map((text) => `Accepted ${text}`),
    ...(single === '' ? [] : [`Single faults: ${single}`]),
    ...[undirectedText(scenario, sweep.outcomes), guessedPaceText(sweep.outcomes)]
      .filter((text) => text !== '')
      .map((text) => capitalized(text, ['skerry'])),
  ].map((text) => `${text}.`);
}
