/**
 * The *premise* of a regression test is what its requests do when they are sent one at a time. This file records and checks it, since a
 * test whose premise has changed may no longer be able to show its bug.
 */

import { answerOf } from '../../sim/check/answers.ts';
import { isWarning, type Violation } from '../../sim/check/verdict.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import { entriesOf } from '../../sim/engine/scenario/machines/spec.ts';
import { changedBy } from '../../sim/engine/world/programs/read-write-sets.ts';
import { serialEvidenceOf } from '../violations.ts';
import { dataIn } from './judge/diagnosis.ts';
import { kindOf } from './kinds/index.ts';
import { roundMax } from './kinds/serial.ts';
import type { InTurn } from './lab/bench.ts';
import { Lab, unlessAbandoned } from './lab/lab.ts';
import type { Call } from './observation.ts';
import { hasSucceeded, statusOf } from './observation.ts';
import type { PremiseStep } from './premise-notation.ts';
import { experimentsOf } from './replay.ts';
import type { OneAtATime } from './results.ts';
import type { WebScenario } from './scenario.ts';
import { roundsOf } from './script.ts';
import { isExperiment } from './sweep.ts';
import type { TestedSystem } from './system.ts';

const canHavePremise = ({ regression, workload, machines }: WebScenario): boolean =>
  regression !== undefined &&
  workload.model === 'self' &&
  workload.script !== undefined &&
  entriesOf(machines, 'program').length > 0;

/** Whether a run that passes also needs its premise to be checked, with `sendInTurn`. */
export const needsPremise = (scenario: WebScenario, { seed, violations }: Outcome): boolean =>
  canHavePremise(scenario) &&
  (scenario.premise !== undefined || isExperiment(scenario)) &&
  !seed.includes('+timing') &&
  violations.every(isWarning);

/**
 * Adds a premise to a regression test, taken from its violation: the responses in the closest serial order. The premise is empty if there
 * is no such order, or if it leaves a request out.
 */
export function withPremiseOf(scenario: WebScenario, violation: Violation): WebScenario {
  if (!canHavePremise(scenario)) return scenario;
  const all = serialEvidenceOf(violation)?.rows ?? [];
  const { experiment, script = [] } = scenario.workload;
  const group =
    (experiment ? [experiment.round] : roundsOf(script, () => false)).findLast((round) => round.length > 1) ??
    [];
  const rows = group.length === 0 ? [] : all.slice(-group.length);
  const isWhole =
    rows.length === group.length &&
    rows.every(({ operation, serial }, at) => serial && operation.f === group[at]!.f);
  const premise = (isWhole ? rows : [])
    .toSorted((left, right) => left.place! - right.place!)
    .map((row) => ({
      request: rows.indexOf(row) + 1,
      succeeds: hasSucceeded({ operation: { ...row.operation, ...row.serial } }),
      gets: row.serial!.answer?.label ?? answerOf({ ...row.operation, ...row.serial }),
    }));
  return { ...scenario, premise };
}

/**
 * A regression test with the premise that `sendInTurn` has seen, if that has shown one.
 * @param stillFails if false, a recorded premise that no longer holds is kept
 */
export function withSeenPremise(
  scenario: WebScenario,
  oneAtATime: OneAtATime | undefined,
  stillFails: boolean,
): WebScenario {
  if (!oneAtATime?.steps.length || (!stillFails && lostPremise(scenario.premise ?? [], oneAtATime)))
    return scenario;
  const premise = oneAtATime.steps.map(({ f: _, addsAgain: __, changes, ...step }) => ({
    ...step,
    ...(step.succeeds && oneAtATime.steps.some((other) => other.changes.length > 0) && { changes }),
  }));
  return { ...scenario, premise };
}

/**
 * Sends the last group of a script in the order of its premise, from a fresh start.
 * @throws WorldEnded the system cannot be simulated
 */
export async function sendInTurn(
  system: TestedSystem,
  seed: string,
  premise: readonly PremiseStep[],
): Promise<OneAtATime> {
  const experiment = experimentsOf(system).at(-1)!;
  const { round } = experiment;
  const { sendsCopies, holdBoot } = kindOf(experiment);
  const isBurst = sendsCopies || round.length > roundMax;
  const { recoveryUs, machines } = system.scenario;
  const stated = premise.map(({ request }) => request - 1).filter((at) => at < round.length);
  // A burst without a recorded order only tests load, so it is enough to send its first request.
  const order = stated.length > 0 ? stated : isBurst ? [0] : [...round.keys()];
  const lab = new Lab(system, seed);
  // There is nothing to send if the round is empty, or if it starts programs instead of sending requests (`holdBoot`).
  if (round.length === 0 || holdBoot) return { steps: [], isRace: false };
  const sent = (inTurn: InTurn, settleUs: number) =>
    unlessAbandoned(lab.during(() => lab.observe({ ...experiment, probes: [], settleUs }, inTurn)));
  const seen = await sent({ order }, recoveryUs);
  if (seen === undefined) return { steps: [], isRace: false, hasFailed: true };
  const calls = order.map((at) => seen.calls[at]!);
  const added = seen.changes.flatMap(({ place, before }) =>
    before === undefined ? dataIn([place], lab.entries) : [],
  );
  // If a request is refused with a different status than recorded, send it alone, to see whether it is refused regardless of the others.
  const alwaysRefused: number[] = [];
  for (const [at, call] of calls.entries()) {
    const then = premise.find(({ request }) => request === order[at]! + 1);
    if (at === 0 || hasSucceeded(call) || then?.succeeds || then?.gets === statusOf(call)) continue;
    const alone = await sent({ order: [order[at]!] }, 0);
    if (alone === undefined || !hasSucceeded(alone.calls[order[at]!]!)) alwaysRefused.push(at);
    // The other requests of a burst are just like this one.
    if (isBurst) break;
  }
  const steps = calls.map((call, at) => {
    const changes = dataIn(changedBy(call.readWriteSet), lab.entries);
    const twin = calls[at - 1];
    const differs =
      twin?.operation.f === call.operation.f &&
      hasSucceeded(twin) &&
      hasSucceeded(call) &&
      gistOf(twin) !== gistOf(call);
    return {
      request: order[at]! + 1,
      f: call.operation.f,
      succeeds: hasSucceeded(call),
      gets: statusOf(call),
      changes,
      ...(differs && { differs }),
      ...(alwaysRefused.includes(at) && { isAlwaysRefused: true }),
      addsAgain: changes.filter((place) => added.indexOf(place) !== added.lastIndexOf(place)),
    };
  });
  return {
    steps,
    isRace: round.length > 1,
    ...(changedBy(seen.background).length > 0 && { worksInBackground: true }),
    ...(round.length > 1 && areKeptApart(calls, machines) && { areKeptApart: true }),
  };
}

/** Whether some of the calls begin a transaction, during which an embedded Postgres would serve no other. */
export const areKeptApart = (
  calls: readonly Pick<Call, 'readWriteSet'>[],
  machines: WebScenario['machines'],
): boolean =>
  entriesOf(machines, 'service').some(
    ([, { service, engine }]) => service === 'postgres' && engine === 'embedded',
  ) &&
  calls.some(({ readWriteSet }) =>
    readWriteSet.some(({ store, syntax }) => store === 'postgres' && syntax?.command === 'begin'),
  );

/** What an answer says apart from its numbers, ids and lists: `{ "booked": false }`, or `already done`. */
function gistOf({ operation: { answer, output } }: Call): string {
  const gist = (value: unknown, depth: number): unknown => {
    if (typeof value === 'string') return /^[a-z _.!-]{1,60}$/i.test(value) ? value : 'text';
    if (typeof value === 'number' || Array.isArray(value)) return typeof value;
    if (typeof value !== 'object' || value === null) return value;
    return depth === 0
      ? 'object'
      : Object.entries(value).map(([name, field]) => [name, gist(field, depth - 1)]);
  };
  return JSON.stringify([answer?.label, gist(output, 3)]);
}

/** The first request that no longer does what the premise says. */
export interface LostPremise {
  readonly f: string;
  /** The request's place in the order, from 1. */
  readonly position: number;
  readonly change:
    | 'is refused'
    | 'is always refused'
    | 'succeeds'
    | 'changes nothing'
    | 'adds data'
    | 'answers alike';
  /** The status that the premise recorded (`got`), and the one that the request gets now (`gets`). */
  readonly got?: string | undefined;
  readonly gets: string;
}

/**
 * Finds the first request that no longer behaves as the premise says. Taking locks, writing to more tables or refusing with a different
 * status does not count, since a fix may do those things.
 */
export function lostPremise(
  premise: readonly PremiseStep[],
  { steps, worksInBackground }: OneAtATime,
): LostPremise | undefined {
  const atStake = premise.flatMap(({ changes = [] }) => changes);
  const changeIn = (
    then: PremiseStep,
    now: OneAtATime['steps'][number],
  ): LostPremise['change'] | undefined => {
    if (then.succeeds !== now.succeeds) return now.succeeds ? 'succeeds' : 'is refused';
    if (!now.succeeds) return now.isAlwaysRefused ? 'is always refused' : undefined;
    if (then.changes?.length && now.changes.length === 0 && !worksInBackground) return 'changes nothing';
    if (then.changes?.length === 0 && now.addsAgain.some((place) => atStake.includes(place)))
      return 'adds data';
    return then.differs && !now.differs ? 'answers alike' : undefined;
  };
  for (const [at, now] of steps.entries()) {
    const then = premise.find(({ request }) => request === now.request) ?? { ...now, changes: undefined };
    const change = changeIn(then, now);
    if (change !== undefined) return { f: now.f, position: at + 1, change, got: then.gets, gets: now.gets };
  }
  return undefined;
}
