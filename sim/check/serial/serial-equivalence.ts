/**
 * Serial equivalence: a concurrent history is correct if the same system, given the same operations one at a time in some order that
 * respects real time, gives the same answers and ends in the same observable state (Burckhardt, Dern, Musuvathi and Tan, *Line-Up: A
 * Complete and Automatic Linearizability Checker*, PLDI 2010, §2).
 */
import { isThrottled } from '../answers.ts';
import { failed, inconclusive, passed, type Verdict } from '../verdict.ts';
import {
  type Call,
  type Circumstances,
  isRefusal,
  type Obligation,
  obligationsOf,
  overlaps,
} from './calls.ts';
import { Comparison, type Mismatch, type SerialAnswer } from './comparison.ts';
import { disagreementText, type SerialFit, titleOf, violationOf } from './explain.ts';
import { keyOf, leavesOf, scalarsIn } from './fields.ts';
import { distinctOmissions, type Omission } from './omissions.ts';
import { findOrder, type Order, type OrderAttempt } from './orders.ts';
import { type Performed, probingCalls, type Roles, rolesAfterShift, rolesInProbe } from './roles.ts';
import { type ClockRange, hasTime, lookRandom, lookVolatile, numberedOf } from './shapes.ts';

export interface ConcurrentRun extends Circumstances {
  readonly calls: readonly Call[];
  /** The reads of the final state, after everything has settled. */
  readonly finalReads: readonly Call[];
  /** The part of an output that is compared. Default: all of it. */
  readonly comparedPart?: (f: string, output: unknown) => unknown;
  /** What the run has left out before any comparison. */
  readonly omissions?: readonly Omission[];
  /** Whether the system has databases whose sequences the variant `renumbered` advances. */
  readonly hasSequences?: boolean;
  /** Whether anything but the `faults` made the run harder, such as a network that duplicates messages. */
  readonly hasHarshConditions: boolean;
  readonly endUs: number;
  /** Absent if clocks were wrong, so that they may have shown any time. */
  readonly clockRange?: ClockRange;
}

/**
 * Serial runs differ in what must not matter.
 * - `usual` always gives the same answers.
 * - `hurried` has the random choices of the concurrent run, and no pauses.
 * - `shifted` and `slow` have other random choices and times.
 * - `renumbered` is like `usual`, except that the sequences of databases are advanced by `sequenceShift` after the set-up.
 * - `probing` performs the calls without waiting for their times. They may be repeated and may include final reads, and none follow.
 */
export type SerialVariant = 'usual' | 'hurried' | 'shifted' | 'slow' | 'renumbered' | 'probing';

/** Performs the calls one at a time on a new system, and then the final reads. Returns the answers to all of them. */
export type RunSerially = (
  calls: readonly Call[],
  variant: SerialVariant,
) => Promise<readonly SerialAnswer[]>;

/** A pass has the `omissions` on which it rests. */
export type SerialVerdict = Verdict & { readonly omissions?: readonly Omission[] };

/** @param ordersMax the verdict is inconclusive if more orders would have to be tried */
export function serialEquivalence(
  run: ConcurrentRun,
  runSerially: RunSerially,
  ordersMax: number,
): Promise<SerialVerdict> {
  return new Judge(run, runSerially, ordersMax).verdict();
}

/** A field in which two serial runs of the same order differ. */
interface Disagreement {
  readonly call: Call;
  readonly mismatch: Mismatch;
}

type Demand = Pick<Obligation, 'source' | 'demands'>;

/** So many mismatches of one answer count towards the distance of an order. */
const distanceMax = 20;
/** Looking for sequences takes serial runs, too, so this many orders are tried first. */
const quickOrders = 3;
/** Smaller numbers that a write draws at random repeat too often to be ids. */
const randomIdMin = 100;
/** So many final reads are repeated after each write of that experiment. */
const probingReadsMax = 24;

class Judge {
  readonly #run: ConcurrentRun;
  readonly #runSerially: RunSerially;
  readonly #ordersMax: number;
  readonly #given: ReadonlySet<string>;
  readonly #allObligations: readonly Obligation[];
  #obligations: readonly Obligation[];
  /** What serial runs have shown about fields. Any role can become `unstable` later. */
  readonly #roles: Roles = new Map();
  /** How often a role was assigned. */
  #lessons = 0;
  /** The first unstable field that may hold data. Such a field cannot be compared, and must not be left out either. */
  #disagreement: Disagreement | undefined;
  #isCalibrated = false;

  constructor(run: ConcurrentRun, runSerially: RunSerially, ordersMax: number) {
    this.#run = run;
    this.#runSerially = runSerially;
    this.#ordersMax = ordersMax;
    this.#allObligations = obligationsOf(run.calls, run);
    this.#obligations = this.#allObligations.filter(({ isIdle }) => !isIdle);
    this.#given = new Set(
      run.calls.flatMap(({ operation: { client, key, value } }) => scalarsIn([client, key, value], 'string')),
    );
  }

  async verdict(): Promise<SerialVerdict> {
    const quick = await this.#search(Math.min(quickOrders, this.#ordersMax));
    if (quick.result === 'found') return this.#accept(quick);
    await this.#findSequences(quick.attempts);
    return this.#decide();
  }

  async #decide(): Promise<SerialVerdict> {
    const known = this.#lessons;
    const search = await this.#search(this.#ordersMax);
    if (search.result === 'found') return this.#accept(search);

    // Before anything is reported, rule out every explanation other than a race.
    const closest = closestOf(search.attempts);
    for (const variant of ['hurried', 'shifted', 'slow'] as const) {
      const fatal = await this.#calibrate(closest.order, variant);
      if (fatal !== undefined) return disagreeing(fatal);
    }
    await this.#findSequences(search.attempts);
    if (this.#lessons > known || (await this.#admitsIdleReads(closest.order))) return this.#decide();
    const { call, mismatches, answer } = closest.fit.wrong!;
    if (search.result === 'too many') {
      const advice = 'use fewer rounds or clients';
      return inconclusive(
        `none of ${this.#ordersMax} orders explains the answers, and there are more: ${advice}`,
        'steps',
      );
    }
    if (answer.type !== 'ok' && answer.answer?.label === undefined)
      return inconclusive(`when operations come one at a time, ${titleOf(call)} gets no answer`);
    if (this.#isSerial()) return disagreeing({ call, mismatch: mismatches[0]! });
    return failed(violationOf(this.#run, this.#obligations, closest, search.attempts.length));
  }

  #search(ordersMax: number) {
    return findOrder(this.#obligations, (order) => this.#attempt(order), ordersMax);
  }

  #accept({ order, fit }: OrderAttempt<SerialFit>): SerialVerdict {
    if (this.#disagreement !== undefined) return disagreeing(this.#disagreement);
    const compared = new Set(
      this.#demandsOf(order).flatMap(({ source, demands }) => (demands === 'answer' ? [source] : [])),
    );
    const waived = this.#run.calls
      .filter((call) => call.operation.type === 'ok' && !compared.has(call))
      .map((call): Omission => {
        const reason = this.#allObligations.find(({ source }) => source === call)?.waiver ?? 'refusal';
        return { reason, path: [call.operation.f] };
      });
    return {
      ...passed,
      omissions: distinctOmissions([...fit.omissions, ...waived, ...(this.#run.omissions ?? [])]),
    };
  }

  async #attempt(order: Order): Promise<SerialFit> {
    const fit = this.#fit(order, await this.#answers(order, 'usual'));
    if (this.#isCalibrated || fit.wrong?.mismatches.some(isVolatile) !== true) return fit;
    this.#isCalibrated = true;
    await this.#calibrate(order, 'shifted');
    return this.#fit(order, fit.answers);
  }

  #fit(order: Order, answers: readonly SerialAnswer[]): SerialFit {
    const comparison = this.#comparison();
    const wrongs = this.#demandsOf(order).flatMap(({ source: call, demands }, at) => {
      const [answer, { operation }] = [answers[at]!, call];
      const isMet =
        demands === 'nothing' || (demands === 'success' && answer.type === 'ok' && !isRefusal(answer));
      const mismatches = isMet ? [] : this.#compare(comparison, call, operation, answer);
      return mismatches.length === 0 ? [] : [{ at, call, answer, mismatches }];
    });
    const [wrong] = wrongs;
    return {
      answers,
      wrong,
      wrongAt: wrong && Math.min(wrong.at, order.length),
      distance: wrongs.reduce((sum, { mismatches }) => sum + Math.min(mismatches.length, distanceMax), 0),
      omissions: comparison.omissions,
    };
  }

  /** Repeats an order, and learns which fields differ. Returns a disagreement that leaves nothing to compare. */
  async #calibrate(order: Order, variant: SerialVariant): Promise<Disagreement | undefined> {
    const [usual, other] = [await this.#answers(order, 'usual'), await this.#answers(order, variant)];
    // After a rate limit has struck, the two runs have different operations.
    if (other.some(isThrottled)) return undefined;
    const differences = () => this.#differences(this.#demandsOf(order), usual, other);
    const found = differences();
    const fatal = found.find(({ mismatch }) => mismatch.kind === 'outcome');
    if (fatal !== undefined) return fatal;
    const times = found.filter(
      ({ mismatch: { kind, observed, serial } }) =>
        kind === 'value' && [observed, serial].every((value) => hasTime(String(value))),
    );
    this.#learn(new Map(times.map(({ mismatch }) => [keyOf(mismatch.path), 'time'])));
    await this.#findRandomIds(differences());
    // What still differs does not even correspond one to one.
    const unstable = differences();
    for (const disagreement of unstable) {
      const key = keyOf(disagreement.mismatch.path);
      if (this.#roles.get(key) === 'unstable') continue;
      const isNoise = unstable.some(({ mismatch }) => keyOf(mismatch.path) === key && isVolatile(mismatch));
      if (this.#disagreement === undefined && !isNoise && !(await this.#variesByItself(disagreement)))
        this.#disagreement = disagreement;
      this.#roles.set(key, 'unstable');
      this.#lessons += 1;
    }
    return undefined;
  }

  /** Gives the role `random` to the fields that hold an id which each run draws anew. */
  async #findRandomIds(disagreements: readonly Disagreement[]): Promise<void> {
    const values = disagreements.filter(({ mismatch }) => mismatch.kind === 'value');
    const ids = new Set<unknown>();
    for (const disagreement of values) {
      const { observed, serial } = disagreement.mismatch;
      const mayBeId =
        !disagreement.call.isRead &&
        [observed, serial].every((value) => Number.isInteger(value) && Number(value) >= randomIdMin);
      if (lookRandom(observed, serial) || (mayBeId && (await this.#variesByItself(disagreement))))
        ids.add(observed);
    }
    const fields = values.filter(({ mismatch }) => ids.has(mismatch.observed));
    this.#learn(new Map(fields.map(({ mismatch }) => [keyOf(mismatch.path), 'random'])));
  }

  /** Whether a field even differs between runs in which no write comes before it, as a duration does. It then holds no data of clients. */
  async #variesByItself({ call, mismatch }: Disagreement): Promise<boolean> {
    const alone = Array<Call>(call.isRead ? 3 : 1).fill(call);
    const usual = await this.#runSerially(alone, 'usual');
    const demanded = alone.map((source): Demand => ({ source, demands: 'answer' }));
    for (const variant of ['shifted', 'slow', 'hurried'] as const) {
      const differences = this.#differences(demanded, usual, await this.#runSerially(alone, variant));
      if (
        differences.some(
          (other) => other.mismatch.kind === 'value' && keyOf(other.mismatch.path) === keyOf(mismatch.path),
        )
      )
        return true;
    }
    return false;
  }

  /** Performs the experiments of `roles.ts`, as long as there are orders whose first wrong answer has a wrong value. */
  async #findSequences(attempts: readonly OrderAttempt<SerialFit>[]): Promise<void> {
    const suspects = () =>
      attempts
        .map(({ order, fit }) => ({ order, fit: this.#fit(order, fit.answers) }))
        .filter(
          ({ fit }) => fit.wrong === undefined || fit.wrong.mismatches.some(({ kind }) => kind === 'value'),
        );
    const next = () => {
      const all = suspects();
      return all.length === 0 || all.some(({ fit }) => fit.wrong === undefined) ? undefined : closestOf(all);
    };
    let suspect = next();
    if (suspect !== undefined && this.#run.hasSequences) {
      const calls = this.#demandsOf(suspect.order).map(({ source }) => source);
      const shifted = this.#performed(calls, await this.#answers(suspect.order, 'renumbered')).map(
        ({ answer }) => answer,
      );
      this.#learn(rolesAfterShift(this.#performed(calls, suspect.fit.answers), shifted, this.#given));
      suspect = next();
    }
    if (suspect !== undefined) await this.#probe(suspect);
  }

  async #probe({ order, fit }: OrderAttempt<SerialFit>): Promise<void> {
    const { calls, finalReads } = this.#run;
    const hasNumbers = ({ operation }: Call) =>
      leavesOf(operation.output, [], this.#given).some(({ value }) => numberedOf(value));
    const isWrong = ({ operation }: Call) => Number(operation.f === fit.wrong!.call.operation.f);
    const reads = finalReads
      .filter(hasNumbers)
      .sort((left, right) => isWrong(right) - isWrong(left))
      .slice(0, probingReadsMax);
    const probing = probingCalls(this.#callsOf(order), reads);
    // Only reads that were repeated all along can show that a number is never replaced.
    const probe = this.#performed(probing, await this.#runSerially(probing, 'probing')).filter(
      ({ call }) => !call.isRead || reads.includes(call),
    );
    const all = [...calls, ...finalReads];
    const observed = this.#performed(
      all,
      all.map(({ operation }) => operation),
    );
    this.#learn(rolesInProbe(probe, { calls: observed, given: this.#given }));
  }

  #learn(roles: Roles): void {
    for (const [key, role] of roles) {
      // Some random ids contain a time.
      if (this.#roles.has(key) && (this.#roles.get(key) !== 'time' || role === 'time')) continue;
      this.#roles.set(key, role);
      this.#lessons += 1;
    }
  }

  /** Adds the reads without demands to the search if they change something, as those do that count visits. */
  async #admitsIdleReads(order: Order): Promise<boolean> {
    const idle = this.#allObligations.filter(({ isIdle }) => isIdle);
    if (idle.length === 0 || this.#obligations.some(({ isIdle }) => isIdle)) return false;
    const calls = this.#callsOf(order);
    const withReads = [...calls];
    for (const { source, call } of idle) {
      const isEarlier = ({ operation }: Call) => (operation.return ?? operation.call) < call;
      withReads.splice(withReads.findLastIndex(isEarlier) + 1, 0, source);
    }
    const all = await this.#runSerially(withReads, 'usual');
    const others = all.filter((_, at) => at >= withReads.length || calls.includes(withReads[at]!));
    const usual = await this.#answers(order, 'usual');
    if (this.#differences(this.#demandsOf(order), usual, others).length === 0) return false;
    this.#obligations = [...this.#obligations, ...idle];
    return true;
  }

  #differences(
    demanded: readonly Demand[],
    first: readonly SerialAnswer[],
    second: readonly SerialAnswer[],
  ): Disagreement[] {
    const comparison = this.#comparison();
    return demanded.flatMap(({ source: call, demands }, at) =>
      demands === 'nothing'
        ? []
        : this.#compare(comparison, call, first[at]!, second[at]!).map((mismatch) => ({ call, mismatch })),
    );
  }

  /** Whether the run was itself a serial one. */
  #isSerial(): boolean {
    const { calls, faults, hasHarshConditions } = this.#run;
    const isAlone = (call: Call) =>
      call.operation.type !== 'info' && !call.wasRepeated && !calls.some((other) => overlaps(call, other));
    return !hasHarshConditions && faults.length === 0 && calls.every(isAlone);
  }

  #callsOf(order: Order): Call[] {
    return order.map((index) => this.#obligations[index]!.source);
  }

  #demandsOf(order: Order): Demand[] {
    return [
      ...order.map((index) => this.#obligations[index]!),
      ...this.#run.finalReads.map((source): Demand => ({ source, demands: 'answer' })),
    ];
  }

  #answers(order: Order, variant: SerialVariant): Promise<readonly SerialAnswer[]> {
    return this.#runSerially(this.#callsOf(order), variant);
  }

  #performed(calls: readonly Call[], answers: readonly SerialAnswer[]): Performed[] {
    return calls.map((call, at) => ({ call, answer: this.#comparedPart(call, answers[at]!) }));
  }

  #compare(comparison: Comparison, call: Call, first: SerialAnswer, second: SerialAnswer): Mismatch[] {
    return comparison.answers(
      call.operation.f,
      this.#comparedPart(call, first),
      this.#comparedPart(call, second),
    );
  }

  #comparedPart({ operation }: Call, answer: SerialAnswer): SerialAnswer {
    const { comparedPart } = this.#run;
    return comparedPart === undefined
      ? answer
      : { ...answer, output: comparedPart(operation.f, answer.output) };
  }

  #comparison(): Comparison {
    return new Comparison({
      roleOf: (path) => (this.#roles.size === 0 ? undefined : this.#roles.get(keyOf(path))),
      isOrdered: this.#run.consistency === 'strict',
      given: this.#given,
      clockRange: this.#run.clockRange,
    });
  }
}

const isVolatile = ({ kind, observed, serial }: Mismatch): boolean =>
  kind === 'value' && lookVolatile(observed, serial);

const disagreeing = ({ call, mismatch }: Disagreement): Verdict =>
  inconclusive(disagreementText(call, mismatch));

/** The order that explains the most before it goes wrong. */
function closestOf(attempts: readonly OrderAttempt<SerialFit>[]): OrderAttempt<SerialFit> {
  const unexplained = ({ order, fit }: OrderAttempt<SerialFit>) => order.length - fit.wrong!.at;
  const rank = (left: OrderAttempt<SerialFit>, right: OrderAttempt<SerialFit>) =>
    unexplained(left) - unexplained(right) || left.fit.distance - right.fit.distance;
  return attempts.toSorted(rank)[0]!;
}
