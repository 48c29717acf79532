/** What the runs of a sweep must have shown, all together, before it can pass. */

import { distinctBy } from '../../check/collections.ts';
import type { KindCounts, Outcome } from '../run/outcome.ts';
import { hasRandomFaults, type Scenario, type ScriptedOperation } from '../scenario/scenario.ts';
import type { Searchable } from './method.ts';
import { methodOf } from './method.ts';
import { unobserved } from './offers.ts';
import type { SweepReason } from './sweep-result.ts';
import { isFaultless, isOtherTiming } from './timings.ts';
import { neverDelivered } from './undelivered.ts';

/**
 * Why the runs do not show that the system works: a machine is missing, a message went astray, nothing happened, a kind of operation never succeeded or not after the faults,
 * nothing that was written was read back, a role took no part, or no fault met a system that was working.
 * The search method may ask for more. Scripts and scenarios that require no operations need not show that.
 */
export function unproven(searched: Searchable, outcomes: readonly Outcome[]): SweepReason[] {
  const { scenario } = searched;
  const method = methodOf(searched);
  const { workload, regression, atLeast } = scenario;
  if (regression !== undefined) {
    const stopped = noLongerSucceeding(scenario, outcomes);
    const gone = [
      ...unobserved(searched, regression, outcomes),
      ...(stopped.length > 0 ? stopped : outdated(searched, outcomes)),
      ...idleScript(searched, outcomes),
    ];
    return gone.length > 0 ? gone : method.unproven(outcomes);
  }
  const omitted = omittedIn(scenario);
  if (omitted.length > 0) return omitted;
  if (workload.script !== undefined || atLeast.operations === 0) return [];
  const reasons =
    unexercised(outcomes) ??
    unreached(outcomes) ??
    idleRoles(searched, outcomes) ??
    earlyFaults(searched, outcomes) ??
    method.unproven(outcomes);
  // If everything else works, a one-way message without a handler may be a notification that nobody needs.
  const undelivered = neverDelivered(outcomes).filter(
    ({ why, isCall }) => why === 'no-machine' || isCall || reasons.length > 0,
  );
  return undelivered.length > 0
    ? undelivered.map((message) => ({ type: 'undelivered', ...message }))
    : reasons;
}

const omittedIn = ({ omitted = {} }: Scenario): SweepReason[] =>
  Object.entries(omitted).map(([name, why]) => ({ type: 'omitted', name, why }));

/** Undefined if something has happened, each kind of operation has succeeded, and what was written has been read. */
export function unexercised(outcomes: readonly Outcome[]): SweepReason[] | undefined {
  const kinds = new Map<string, KindCounts>();
  const readsBack = new Set<boolean | undefined>();
  let isIdle = true;
  for (const { exercised } of outcomes) {
    isIdle &&= exercised?.isIdle === true;
    readsBack.add(exercised?.readsBack);
    for (const [f, counts] of Object.entries(exercised?.kinds ?? {}))
      kinds.set(f, sumOfCounts(counts, kinds.get(f)));
  }
  if (isIdle) return [{ type: 'nothing-happened' }];
  const unsuccessful = [...kinds].flatMap(([f, counts]) => withoutSuccess(f, counts));
  if (unsuccessful.length > 0) return unsuccessful;
  return readsBack.has(false) && !readsBack.has(true) ? [{ type: 'never-read' }] : undefined;
}

function idleRoles({ scenario }: Searchable, outcomes: readonly Outcome[]): SweepReason[] | undefined {
  const required = scenario.atLeast.roles ?? Object.keys(scenario.nodes);
  const idle = required.filter((role) =>
    outcomes.every(({ exercised }) => exercised?.idleRoles?.includes(role)),
  );
  return idle.length === 0
    ? undefined
    : [{ type: 'idle-roles', idle, others: required.filter((role) => !idle.includes(role)) }];
}

/** One seed with random faults asks for one particular run. */
function earlyFaults({ scenario }: Searchable, outcomes: readonly Outcome[]): SweepReason[] | undefined {
  const injected = outcomes.length === 1 && hasRandomFaults(scenario) ? [] : outcomes.filter(hadFaults);
  const areEarly = injected.length > 0 && injected.every(({ exercised }) => exercised?.hasOnlyEarlyFaults);
  return areEarly ? [{ type: 'early-faults' }] : undefined;
}

/** Whether a fault had an effect in a run. */
export const hadFaults = ({ faults }: Outcome): boolean => Object.values(faults).some((count) => count > 0);

/** In fewer runs, a server may have been down whenever a client tried it. */
const refusedRunsMin = 3;

/** A single server is trivially consistent with itself, so the others must have taken part. */
function unreached(outcomes: readonly Outcome[]): SweepReason[] | undefined {
  const contacts = outcomes.flatMap(({ exercised }) => exercised?.contacts ?? []);
  const reached = new Set(contacts.flatMap((run) => run.reached));
  const refused = contacts.flatMap((run) => run.refused).filter((address) => !reached.has(address));
  const addresses = [...Map.groupBy(refused, String)].flatMap(([address, runs]) =>
    runs.length < refusedRunsMin ? [] : address,
  );
  if (addresses.length > 0) return [{ type: 'never-reached', addresses: addresses.sort() }];
  const [address, other] = reached;
  const isAlone = other === undefined && !contacts.some(({ arePeersConnected }) => arePeersConnected);
  return address !== undefined && isAlone ? [{ type: 'lone-server', address }] : undefined;
}

/** The kinds of operation that succeeded in a saved failure, and now never do, even without its faults. */
function noLongerSucceeding({ saved }: Scenario, outcomes: readonly Outcome[]): SweepReason[] {
  const calm = outcomes.filter(isFaultless);
  if (saved === undefined || calm.length === 0) return [];
  return saved.succeeded
    .filter((f) => !calm.some(({ exercised }) => exercised?.kinds[f]?.succeeded))
    .map((f) => ({ type: 'no-longer-succeeds', f }));
}

/** A regression test has not met its bug if no timing lets any of its faults take effect, as when the message that it drops was renamed. */
function idleScript(searched: Searchable, outcomes: readonly Outcome[]): SweepReason[] {
  const { faults, without = [] } = searched.scenario;
  const kinds = distinctBy(faults.map(({ fault }) => fault.kind)).filter((kind) => !without.includes(kind));
  // A clock is wrong whether or not anybody reads it, and not to read it is the usual fix.
  if (kinds.length === 0 || kinds.includes('clock') || methodOf(searched).isMinimal) return [];
  const hasInjected = (outcome: Outcome) => kinds.some((kind) => outcome.faults[kind]);
  return outcomes.some(isOtherTiming) && !outcomes.some(hasInjected) ? [{ type: 'idle-script', kinds }] : [];
}

/** A regression test without faults tests nothing once an operation that its bug needs can no longer succeed, as when it was renamed. */
function outdated({ scenario, catalogue }: Searchable, outcomes: readonly Outcome[]): SweepReason[] {
  const { script = [] } = scenario.workload;
  if (scenario.faults.length > 0 || outcomes.length < 2) return [];
  const isNeeded = (operation: ScriptedOperation, at: number) =>
    operation.interrupt !== undefined ||
    script[at + 1]?.overlaps ||
    catalogue.plugins.some((plugin) => plugin.mustSucceed?.(operation));
  const needed = script.filter(isNeeded).map(({ f }) => f);
  return [...new Set(needed)].flatMap((f) => {
    const counts = outcomes.flatMap(({ exercised }) => exercised?.kinds[f] ?? []);
    return counts.length === 0
      ? []
      : withoutSuccess(
          f,
          counts.reduce((all, added) => sumOfCounts(added, all)),
        );
  });
}

export const sumOfCounts = (added: KindCounts, other: KindCounts | undefined): KindCounts =>
  other === undefined
    ? added
    : {
        ...other,
        ...added,
        ended: added.ended + other.ended,
        succeeded: added.succeeded + other.succeeded,
        afterFaults: added.afterFaults + other.afterFaults,
        succeededAfterFaults: added.succeededAfterFaults + other.succeededAfterFaults,
      };

function withoutSuccess(f: string, counts: KindCounts): SweepReason[] {
  const { ended, succeeded, afterFaults, succeededAfterFaults, lastAnswer, lastOutput } = counts;
  const reason = { type: 'never-succeeded', f, ...(lastAnswer !== undefined && { lastAnswer }) } as const;
  if (succeeded === 0)
    return [{ ...reason, attempts: ended, isAfterFaults: false, ...(lastOutput && { lastOutput }) }];
  // A workload may stop asking for one kind, such as writes.
  if (afterFaults === 0 || succeededAfterFaults > 0) return [];
  return [{ ...reason, attempts: afterFaults, isAfterFaults: true }];
}
