/**
 * Serial equivalence: a concurrent history is correct if the same system, given the same operations one at a time in some order that
 * respects real time, gives the same answers and ends in the same observable state (Burckhardt, Dern, Musuvathi and Tan, *Line-Up: A
 * Complete and Automatic Linearizability Checker*, PLDI 2010, §2).
 */
import { failed, inconclusive, type Violation } from '../verdict.ts';
import { type ConcurrentRun, followsFault, routeOf } from './calls.ts';
import {
  type Attempt,
  disagreeing,
  Experiments,
  hasWrongValue,
  type RunSerially,
  type SerialVariant,
  type SerialVerdict,
} from './experiments.ts';
import { titleOf, violationOf } from './explain.ts';
import { differsInStatusOnly } from './harmless.ts';
import { type CutOuts, LongRun, suspectsIn, suspectsOf } from './long-runs.ts';
import { findOrder } from './orders.ts';

/** Looking for sequences takes serial runs, too, so this many orders are tried first. */
const quickOrders = 3;
const excusedOrdersMax = 12;
/** With up to so many groups of overlapping operations, trying all orders is cheaper than cutting a group out. */
const shortRunSuspectsMax = 2;

/**
 * @param ordersMax the verdict is inconclusive if more orders would have to be tried
 * @param cutOuts lets a long run be judged part by part. Without it, a run only fails if all of its orders are refuted
 */
export async function serialEquivalence(
  run: ConcurrentRun,
  runSerially: RunSerially,
  ordersMax: number,
  cutOuts?: CutOuts,
): Promise<SerialVerdict> {
  const experiments = new Experiments(run, runSerially);
  if (cutOuts !== undefined && !cutOuts.lacksFaults && suspectsIn(run.calls).length > shortRunSuspectsMax)
    return new LongRun(experiments, cutOuts).verdict();
  const strict = await judgeShortRun(experiments, ordersMax);
  if ('verdict' in strict) return strict;

  const mayBeHarmless = strict.attempts.some(({ fit }) =>
    differsInStatusOnly(fit.wrong!.call, fit.wrong!.answer, run.calls),
  );
  if (!mayBeHarmless || run.storedData === undefined) return failureOf(strict, experiments, cutOuts);
  const lenient = experiments.withRun({ ...run, finalReads: [...run.finalReads, ...run.storedData] });
  for (const call of run.calls) lenient.tolerate(call);
  const rest = await judgeShortRun(lenient, ordersMax);
  if (!('verdict' in rest)) return failureOf(rest, lenient, cutOuts);
  if (rest.verdict !== 'passed') return failureOf(strict, experiments, cutOuts);
  return { ...rest, ...failed(warningOf(strict, experiments)) };
}

/** All orders of a run, none of which fits. */
interface Refutation {
  readonly attempts: readonly Attempt[];
}

async function judgeShortRun(
  experiments: Experiments,
  ordersMax: number,
): Promise<SerialVerdict | Refutation> {
  const quick = await search(experiments, Math.min(quickOrders, ordersMax));
  if (quick.result === 'found') return experiments.accept(quick);
  await findSequences(experiments, quick.attempts);
  for (;;) {
    const result = await tryAllOrders(experiments, ordersMax);
    if (result !== undefined) return result;
  }
}

async function failureOf(
  { attempts }: Refutation,
  experiments: Experiments,
  cutOuts?: CutOuts,
): Promise<SerialVerdict> {
  const closest = closestOf(attempts);
  const isolated = cutOuts && (await new LongRun(experiments, cutOuts).isolate(closest));
  if (isolated !== undefined) return isolated;
  const violation = violationIn(closest, experiments, attempts.length);
  if (violation.cause!.severity !== 'error') return failed(violation);
  // The server error is the first wrong answer, but it may not be the worst.
  const excusing = experiments.withRun({ ...experiments.run, isUnreliable: true });
  const rest = await judgeShortRun(excusing, excusedOrdersMax);
  if ('verdict' in rest) return failed(violation);
  const message = `${violation.message}. It also leaves wrong data: ${violationIn(closestOf(rest.attempts), excusing, 0).message}`;
  const name = `${violation.cause!.name}, that leaves wrong data`;
  return failed({ ...violation, message, cause: { ...violation.cause!, name, severity: 'data' } });
}

function violationIn(attempt: Attempt, { run, obligations }: Experiments, orders: number): Violation {
  const [suspect] = suspectsOf(attempt, suspectsIn(run.calls));
  return violationOf({ ...run, suspect }, obligations, attempt, orders);
}

function warningOf({ attempts }: Refutation, experiments: Experiments): Violation {
  const closest = closestOf(
    attempts.filter(({ fit }) =>
      differsInStatusOnly(fit.wrong!.call, fit.wrong!.answer, experiments.run.calls),
    ),
  );
  const name = `harmless race condition in ${routeOf(closest.fit.wrong!.call)}`;
  const cause = { name, severity: 'warning', kind: 'race condition' } as const;
  return { ...violationIn(closest, experiments, attempts.length), cause };
}

const search = (experiments: Experiments, ordersMax: number, variant?: SerialVariant) =>
  findOrder(
    experiments.obligations,
    async (order) => (await experiments.attempt(order, variant)).fit,
    ordersMax,
  );

/** Undefined if something was learnt on the way, so that the orders deserve another try. */
async function tryAllOrders(
  experiments: Experiments,
  ordersMax: number,
): Promise<SerialVerdict | Refutation | undefined> {
  const { run, revision } = experiments;
  const all = await search(experiments, ordersMax);
  if (all.result === 'found') return experiments.accept(all);

  // Before anything is reported, rule out every explanation other than a race.
  const closest = closestOf(all.attempts);
  const { call, mismatches, answer } = closest.fit.wrong!;
  const dependsOnTime = await experiments.dependsOnTime(closest);
  const fatal = dependsOnTime ? undefined : await experiments.calibrate(closest);
  if (fatal !== undefined) return fatal;
  await findSequences(experiments, all.attempts);
  if (experiments.revision > revision || (await experiments.admitsIdleReads(closest.order))) return undefined;
  const parted = all.attempts.find((attempt) => experiments.hasSentOutdated(attempt));
  if (parted !== undefined) return experiments.accept(parted);
  for (const variant of dependsOnTime ? (['hurried', 'late'] as const) : []) {
    const retimed = await search(experiments, quickOrders, variant);
    if (retimed.result === 'found') return experiments.accept(retimed);
    // After a fault, nobody knows when operations have reached the system.
    if (
      followsFault(call.operation, run.faults) ||
      isSerial(run) ||
      (await experiments.differs(closest, variant))
    )
      return experiments.leaveOutWrongField(closest) ? undefined : experiments.accept(closest);
  }
  if (all.result === 'too many') {
    const advice = 'use fewer rounds or clients';
    return inconclusive(
      `none of ${ordersMax} orders explains the answers, and there are more: ${advice}`,
      'steps',
    );
  }
  if (answer.type !== 'ok' && answer.answer?.label === undefined)
    return inconclusive(`when operations come one at a time, ${titleOf(call)} gets no answer`);
  if (isSerial(run)) return disagreeing({ call, mismatch: mismatches[0]! });
  return all;
}

/** Performs the experiments of `roles.ts`, as long as there are orders whose first wrong answer has a wrong value. */
async function findSequences(experiments: Experiments, attempts: readonly Attempt[]): Promise<void> {
  for (const experiment of ['renumber', 'probe'] as const) {
    const all = attempts.map((attempt) => experiments.refit(attempt));
    const suspects = all.filter(({ fit }) => hasWrongValue(fit));
    if (suspects.length === 0 || all.some(({ fit }) => fit.wrong === undefined)) return;
    await experiments[experiment](closestOf(suspects));
  }
}

/** Whether the run was itself a serial one. */
const isSerial = ({ calls, faults, hasHarshConditions, background = [] }: ConcurrentRun): boolean =>
  !hasHarshConditions && faults.length + background.length + suspectsIn(calls).length === 0;

/** The order that explains the most before it goes wrong. One in which a client sends something else explains little. */
function closestOf(attempts: readonly Attempt[]): Attempt {
  const sendsOther = ({ fit }: Attempt) => Number(fit.wrong!.mismatches.some(({ kind }) => kind === 'sent'));
  const unexplained = ({ order, fit }: Attempt) => order.length - fit.wrong!.at;
  const rank = (left: Attempt, right: Attempt) =>
    sendsOther(left) - sendsOther(right) ||
    unexplained(left) - unexplained(right) ||
    left.fit.distance - right.fit.distance;
  return attempts.toSorted(rank)[0]!;
}
