/**
 * Chooses the faults for the steps of a run: first for each step of the work, and then for those that a fault has added or repeated (after
 * Gunawi et al., *FATE and DESTINI*, NSDI 2011, §5, and Meiklejohn et al., *Service-Level Fault Injection Testing*, SoCC 2021, §4).
 */

import { distinctBy, maxBy } from '../../../sim/check/collections.ts';
import type { Interruption } from '../../../sim/engine/scenario/interruption.ts';
import type { Machines } from '../../../sim/engine/scenario/machines/spec.ts';
import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { calleeFaults, type StepFault } from '../../end-states.ts';
import type { WorkStep } from './steps.ts';
import { changedIn, isActivity, isInBackground, isVisible, nameKeyOf, stepNameOf } from './steps.ts';
import type { FollowedWork } from './work.ts';

/** When a step occurs many times under the same name, as in a loop, faults are injected into only this many occurrences. */
export const alikeMax = 8;

export interface FaultScope {
  /** The faults that may hit a machine. */
  allowed(host: string): readonly string[];
  readonly machines: Machines;
  /** The `label` of the faults at a step. Undefined unless the step belongs to a library. */
  labelOf?(step: WorkStep): string | undefined;
}

type Way = readonly [by: StepFault['by'], when: 'before' | 'after'];

/** Whether a service performs this step on behalf of a call that it has already answered. */
const followsAnswer = ({ host, access }: WorkStep, earlier: readonly WorkStep[]): boolean =>
  earlier.some(
    ({ kind, server, step }) => kind === 'call' && server === host && step === stepNameOf(access!.task.name),
  );

/** @param earlier the steps of the work that have come before it */
function waysFor(step: WorkStep, earlier: readonly WorkStep[], { allowed, machines }: FaultScope): Way[] {
  const { kind, host, server, changes } = step;
  const before = earlier.findLast(isVisible);
  const onCaller = (by: Interruption['by']) => allowed(host).includes(by);
  const onCallee = (by: Interruption['by']) => allowed(server).includes(by);
  const [mayReset, mayDelay] = (['disconnect', 'delay'] as const).map((by) => onCaller(by) || onCallee(by));
  const isDatabase = machines[step.callee]?.kind === 'service';
  const only = (isFit: boolean | undefined, ...ways: Way[]) => (isFit ? ways : []);
  if (kind === 'connection')
    return [
      ...only(mayReset, ['reset', 'before']),
      ...only(mayReset && isDatabase, ['reset', 'after']),
      ...only(mayDelay && isDatabase, ['delay', 'after']),
    ];
  // A crash has the same result anywhere inside a transaction, so only crash after a response or after a change that others can see.
  const crashes = only(onCaller('kill') && (kind === 'response' || isVisible(step)), [
    'caller-crash',
    'after',
  ]);
  if (kind === 'response' || kind === 'local') return crashes;
  const isLasting = kind === 'call' || isVisible(step);
  return [
    ...only(mayDelay && isLasting, ['delay', 'after']),
    ...crashes,
    // Also crash a worker before its first change. We cannot target the step that takes the job, as it may look like any other poll.
    ...only(
      onCaller('kill') &&
        changes &&
        isInBackground(step) &&
        before?.host !== host &&
        before?.server !== host &&
        step.access!.task.name === 'background',
      ['caller-crash', 'before'],
    ),
    // Also crash before a change that follows the response: the pending work may exist only in the service's memory.
    ...only(onCaller('kill') && changes && followsAnswer(step, earlier), ['caller-crash', 'before']),
    ...only(mayReset, ['reset', 'after']),
    ...only(mayReset && isLasting && changes, ['reset', 'before']),
    ...only(mayReset && mayDelay && isLasting && changes, ['loss', 'after']),
    ...only(mayDelay && kind === 'call' && changes, ['delay', 'before']),
    ...only(onCallee('kill') && isLasting, ['callee-crash', 'before']),
    ...only(onCallee('kill') && isLasting && changes, ['callee-crash', 'after']),
    ...calleeFaults().flatMap(({ name }) =>
      only(isLasting && allowed(server).includes(name), [name, 'before']),
    ),
    ...(['error', 'timeout'] as const).flatMap((by) => only(onCallee(by), [by, 'before'])),
  ];
}

/** The tables that the transaction of a `COMMIT` has changed. Empty for any other step. */
function tablesCommittedBy(commit: WorkStep, steps: readonly WorkStep[]): string[] {
  const { access, host, server, atUs } = commit;
  if (!access?.isCommit || !isSql(access) || access.writes.length > 0) return [];
  const earlier = steps
    .slice(0, steps.indexOf(commit))
    .filter((step) => step.host === host && step.server === server);
  // Statements to SQLite take no time, so several transactions may end at the same moment.
  const previous = earlier.findLastIndex((step) => step.access?.isCommit && step.atUs === atUs);
  const places = earlier
    .slice(previous + 1)
    .flatMap((step) => (step.access?.committedUs === atUs ? changedIn(step.access) : []));
  return distinctBy(places.map((place) => place.split('/').at(-1)!)).filter((table) => table !== '*');
}

/**
 * Lists the faults to try at each of the `chosen` steps.
 * @param steps all steps since the last fault, needed to work out which occurrence (`nth`) a chosen step is
 */
export function faultsFor(
  chosen: readonly WorkStep[],
  steps: readonly WorkStep[],
  permissions: FaultScope,
): StepFault[] {
  const byName = Map.groupBy(steps, nameKeyOf);
  const faults = chosen.flatMap((step, at) => {
    const { caller, callee, access, changes } = step;
    const isRead = access !== undefined && !changes;
    const alike = byName.get(nameKeyOf(step))!;
    const numbers = {
      before: isRead ? 1 : alike.indexOf(step) + 1,
      after: isRead ? 1 : alike.filter((other) => other.changes === changes).indexOf(step) + 1,
    };
    if (numbers.after > alikeMax) return [];
    const commits = tablesCommittedBy(step, steps);
    const label = permissions.labelOf?.(step);
    return waysFor(step, chosen.slice(0, at), permissions).map(
      ([by, when]): StepFault => ({
        by,
        when,
        caller,
        callee,
        step: step.step,
        nth: numbers[when],
        ...(isRead && when === 'after' && { isRead }),
        ...(commits.length > 0 && { commits }),
        ...(label && { label }),
      }),
    );
  });
  return distinctBy(faults);
}

/**
 * Sorts faults by how likely they are to show a bug, and how easy it is to understand, since a report explains each state by the first fault
 * that led to it. Crashes come first, those of callers before those of callees, since a search may be stopped long before its end. Within each
 * group, faults between services come first, then crashes at the application's statements, then all other faults at databases, and last
 * starts and connections.
 */
export function likeliestFirst(
  faults: readonly StepFault[],
  { machines }: Pick<FaultScope, 'machines'>,
): StepFault[] {
  const latenessOf = ({ by, when, step, callee, label }: StepFault) => {
    if (step === 'connect' || step === 'start') return 3;
    if (machines[callee]?.kind !== 'service') return 0;
    return by === 'caller-crash' && when === 'after' && label === undefined ? 1 : 2;
  };
  // A start is no fault in itself. It only leads to faults of connections.
  const groupOf = ({ by, step }: StepFault) =>
    by === 'caller-crash' && step !== 'start' ? 0 : by === 'callee-crash' ? 1 : 2;
  return faults.toSorted(
    (left, right) => groupOf(left) - groupOf(right) || latenessOf(left) - latenessOf(right),
  );
}

/** The faults that come before any work: each open connection is reset, and each program starts again so that its attempts to connect can fail. */
export function idleFaultsFor({ connections, steps }: FollowedWork, { allowed }: FaultScope): StepFault[] {
  const mayReset = ({ host, server }: WorkStep) =>
    [host, server].some((end) => allowed(end).includes('disconnect'));
  const resets = [...Map.groupBy(connections.filter(mayReset), nameKeyOf).values()].flatMap((alike) =>
    alike.map(
      ({ caller, callee, step }, at): StepFault => ({
        by: 'reset',
        when: 'idle',
        caller,
        callee,
        step,
        nth: at + 1,
      }),
    ),
  );
  const starters = [...connections, ...steps].filter(
    (step) => step.kind === 'connection' && (mayReset(step) || allowed(step.host).includes('delay')),
  );
  const starts = distinctBy(starters.map(({ caller }) => caller)).map(
    (caller): StepFault => ({
      by: 'caller-crash',
      when: 'idle',
      caller,
      callee: caller,
      step: 'start',
      nth: 1,
    }),
  );
  return [...resets, ...starts];
}

/** A recovery may run the same statement once for each status that it sets. Faults are injected into at most this many of those. */
const statusesMax = 4;

/**
 * Finds the steps that recover from a run's last fault: those that occur more often than without the fault, and all writes before them. The
 * writes are included because an ordinary statement may now store different values, such as the status `cancelled`.
 */
export function addedSteps(
  work: readonly WorkStep[],
  usual: readonly WorkStep[],
  later: readonly WorkStep[],
): WorkStep[] {
  const [now, before] = [work, usual].map((steps) => Map.groupBy(steps, ({ signature }) => signature));
  const surplusOf = (signature: string) =>
    (now!.get(signature)?.length ?? 0) - (before!.get(signature)?.length ?? 0);
  const ofWork = later.filter(({ signature }) => now!.has(signature));
  const lastAdded = ofWork.findLastIndex((step) => isActivity(step) && surplusOf(step.signature) > 0);
  const added = [...Map.groupBy(ofWork, ({ signature }) => signature)].flatMap(([signature, alike]) => {
    const { kind, changes } = alike[0]!;
    return changes
      ? alike.slice(0, statusesMax).filter((step) => ofWork.indexOf(step) <= lastAdded)
      : alike.slice(0, Math.max(0, Math.min(surplusOf(signature), kind === 'connection' ? alikeMax : 1)));
  });
  return ofWork.filter((step) => added.includes(step));
}

/**
 * Picks a varied subset of the plans whose last fault hits a recovery. Plans in which a retry fails like the first attempt come first,
 * since they exhaust retry limits; the rest differ as much as possible in step, fault and recovery. The result exceeds `count` if that is
 * needed to give every step one fault and to try every caller crash once.
 */
export function mostVaried(
  plans: readonly (readonly StepFault[])[],
  count: number,
): (readonly StepFault[])[] {
  const wayOf = (fault: StepFault) => `${nameKeyOf(fault)} ${fault.by} ${fault.when}`;
  const uses = new Map<string, number>();
  const usesOf = (trait: string) => uses.get(trait) ?? 0;
  let rest = plans.map((plan) => {
    const [first, last] = plan.slice(-2) as [StepFault, StepFault];
    const traits = [
      nameKeyOf(last),
      `${wayOf(last)} ${last.step === 'connect' || last.nth}`,
      JSON.stringify(plan.slice(0, -1)),
    ];
    const required = traits[last.by === 'caller-crash' ? 1 : 0]!;
    return { plan, traits, required, isRepetition: wayOf(first) === wayOf(last) && last.step !== 'connect' };
  });
  const chosen: (readonly StepFault[])[] = [];
  for (;;) {
    if (chosen.length >= count) rest = rest.filter(({ required }) => usesOf(required) === 0);
    const next =
      (2 * chosen.length < count && rest.find(({ isRepetition }) => isRepetition)) ||
      maxBy(
        rest,
        ({ traits: [step, way, recovery] }) => -usesOf(step!) - 3 * usesOf(way!) - usesOf(recovery!),
      );
    if (next === undefined) return chosen;
    chosen.push(next.plan);
    for (const trait of next.traits) uses.set(trait, usesOf(trait) + 1);
    rest = rest.filter((other) => other !== next);
  }
}
