/** Crosses the steps of a system with the single faults, and divides the pairs among seeds. */

import { maxBy } from '../../../../check/collections.ts';
import { type Census, type DistinctStep, isOfOperator } from '../../../run/profile/census.ts';
import { serverCount } from '../../../scenario/hosts.ts';
import { systemKindOf } from '../../../scenario/kind.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import { allowsFault } from '../../../world/faults/permissions.ts';
import { mayCrashSeveral, withSlowDisks } from '../../nemesis/settings.ts';
import { isOfLocks } from './session.ts';
import { isClientRole, operatorRoles } from './step-names.ts';
import {
  allSingleFaults,
  failedSync,
  lastFaults,
  longWait,
  type SingleFault,
  staggeredStop,
} from './table.ts';

/** A fault, and the step at which it hits. */
export interface Pair {
  readonly fault: SingleFault;
  readonly step: DistinctStep;
}

/** Starting a system costs as much as several rounds, but a run with many rounds is slow to shrink. */
export const pairsPerPart = 10;

const faultsDuringTasks = ['reboot', 'isolation', 'late message'];

export const nameOf = ({ fault, step }: Pair): string => `${fault.name} at ${step.activity}: ${step.name}`;

/** The role that a fault hits, or the two ends of its link. */
function victimsOf({ fault: { target }, step: { actor, receiver = '' } }: Pair): string[] {
  return { actor: [actor], receiver: [receiver], link: [actor, receiver], all: [], caller: [] }[target];
}

/** What the clients of a scenario may do besides their operations. */
export function clientActionsIn(given: Scenario): string[] {
  const { assumes = {}, without = [] } = given;
  // A client that calls functions inside the servers has nothing of its own to close.
  const mayClose =
    !assumes.clientsStayUp && (systemKindOf(given).runsClientCode || !systemKindOf(given).callsFunctions);
  const actions = [...(assumes.sequentialClients ? [] : ['cancel']), ...(mayClose ? ['close'] : [])];
  const isListed = allowsFault(given.nemesis!, 'client');
  if (without.includes('client')) return [];
  return actions.filter((action) => !isListed || allowsFault(given.nemesis!, 'client', action));
}

function isAllowed(pair: Pair, given: Scenario): boolean {
  const { needs, target } = pair.fault;
  if (needs === undefined) return true;
  if (needs[0] === 'client') return clientActionsIn(given).includes(needs[1]!);
  if (given.without?.includes(needs[0]) || victimsOf(pair).includes(operatorRoles.operator)) return false;
  const isAdded = needs[0] === 'disk' && withSlowDisks(given).length > 0;
  // If no server is left to reach both of its ends, a cut link splits the whole system.
  const isSplit =
    needs[1] === 'bridge' &&
    victimsOf(pair).filter((role) => !isClientRole(role)).length === serverCount(given);
  if (!isAdded && !allowsFault(given.nemesis!, needs[0], isSplit ? 'halves' : needs[1])) return false;
  if (pair.fault === staggeredStop && (!systemKindOf(given).hasMajority || isOfLocks(given))) return false;
  if (target === 'all') return serverCount(given) > 1 && mayCrashSeveral(given);
  if (!victimsOf(pair).some(isClientRole)) return true;
  // A client may exit after a failed sync, which would end the sweep.
  if (pair.fault === failedSync) return false;
  // A client that runs no code of the system only stands for a user.
  return systemKindOf(given).runsClientCode && !(needs[0] === 'kill' && given.assumes?.clientsStayUp);
}

/** All pairs that the scenario allows, except those that end a run. */
function pairsOf({ steps }: Census, given: Scenario): Pair[] {
  const firstIdle = steps.find(({ type }) => type === 'idle');
  // If a fault has no victim of its own, it makes no difference which machine is idle.
  const isRedundant = ({ fault, step }: Pair) =>
    fault.target === 'all' && step.type === 'idle' && step !== firstIdle;
  // A task of the operator takes many steps, so only the faults that differ most are tried at each.
  const isMinor = ({ fault, step }: Pair) =>
    isOfOperator(step.activity) && !faultsDuringTasks.includes(fault.name);
  const faults = allSingleFaults();
  return steps
    .flatMap((step) => faults.map((fault) => ({ fault, step })))
    .filter((pair) => pair.fault.lasts !== 'for good' && pair.fault.suits(pair.step))
    .filter((pair) => isAllowed(pair, given) && !isRedundant(pair) && !isMinor(pair));
}

/**
 * Orders pairs so that any number of first ones is as varied as it can be. The long wait and the faults of idle machines come first. After
 * those, the next pair is always the one whose fault, victim and step have been used least. The operator gets at most every other turn.
 */
function mostVariedFirst(pairs: readonly Pair[]): Pair[] {
  const uses = new Map<string, number>();
  const left = pairs.map((pair) => {
    const { fault, step } = pair;
    const traits = [
      { name: fault.name, weight: 1 },
      { name: isOfOperator(step.activity) ? 'the operator' : 'the clients', weight: 4 },
      { name: `${step.activity}: ${step.name}`, weight: 2 },
      { name: `${fault.name} of ${victimsOf(pair).join(' and ')} at ${step.activity}`, weight: 4 },
    ];
    return { pair, traits };
  });
  const noveltyOf = ({ pair, traits }: (typeof left)[number]) =>
    (pair.fault === longWait ? 2000 : pair.step.type === 'idle' ? 1000 : 0) -
    traits.reduce((sum, { name, weight }) => sum + weight * (uses.get(name) ?? 0), 0);
  const ordered: Pair[] = [];
  while (left.length > 0) {
    const next = maxBy(left, noveltyOf)!;
    left.splice(left.indexOf(next), 1);
    for (const { name } of next.traits) uses.set(name, (uses.get(name) ?? 0) + 1);
    ordered.push(next.pair);
  }
  return ordered;
}

/** The pairs that end a run. Only the first seeds are sure to be played, so each fault comes once before any comes twice. */
function lastPairsOf(
  { steps, dispensable }: Census,
  given: Scenario,
  isReplica: (role: string) => boolean,
): Pair[] {
  const { lossForGood, lossAfterCatchUp, removalForGood } = lastFaults;
  const idle = steps.filter(({ type, actor }) => type === 'idle' && isReplica(actor));
  const pairsWith = (fault: SingleFault, some = idle) =>
    some.map((step) => ({ fault, step })).filter((pair) => fault.suits(pair.step) && isAllowed(pair, given));
  const losses = dispensable > 0 ? pairsWith(lossForGood) : [];
  const hasLog =
    dispensable > 0 &&
    !isOfLocks(given) &&
    steps.some(({ actor, receiver }) => isReplica(actor) && isReplica(receiver ?? ''));
  // The leader is listed first.
  const removals = pairsWith(removalForGood, idle.slice(0, 2).reverse());
  return [
    ...losses.slice(0, 1),
    ...removals.slice(0, 1),
    ...(hasLog ? pairsWith(lossAfterCatchUp, idle.slice(-1)) : []),
    ...losses.slice(1),
    ...removals.slice(1),
  ];
}

/**
 * The pairs of the whole phase, with one list for each seed. Nothing can follow a fault that lasts for good, so each of those ends a list.
 * @param isReplica whether the machines with a role belong to the group that `census.dispensable` is about
 */
export function partsOf(census: Census, given: Scenario, isReplica: (role: string) => boolean): Pair[][] {
  const pairs = mostVariedFirst(pairsOf(census, given));
  const losses = lastPairsOf(census, given, isReplica);
  const length = Math.max(losses.length, Math.ceil(pairs.length / pairsPerPart));
  return Array.from({ length }, (_, at) => [
    ...pairs.slice(at * pairsPerPart, (at + 1) * pairsPerPart),
    ...losses.slice(at, at + 1),
  ]);
}
