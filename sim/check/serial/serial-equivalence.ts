/**
 * The system as its own model: a concurrent history is correct if the same system, given the same operations one at a time in
 * some order that respects real time, gives the same answers and ends in the same observable state (Burckhardt, Dern, Musuvathi
 * and Tan, *Line-Up: A Complete and Automatic Linearizability Checker*, PLDI 2010, §2).
 */
import { failed, inconclusive, passed, type Verdict } from '../verdict.ts';
import {
  type Call,
  type Circumstances,
  isRefusal,
  type Obligation,
  obligationsOf,
  overlaps,
} from './calls.ts';
import { type Answer, Comparison, type FieldPath, type Mismatch, matchesPattern } from './comparison.ts';
import { disagreementText, type SerialFit, titleOf, violationOf } from './explain.ts';
import { type Attempt, findOrder, type Order } from './orders.ts';
import { looksVolatile } from './volatile.ts';

export interface ConcurrentRun extends Circumstances {
  readonly calls: readonly Call[];
  /** The reads of the final state, after everything has settled. */
  readonly finalReads: readonly Call[];
  /** Patterns of fields that are not compared; see `matchesPattern`. */
  readonly ignore: readonly string[];
  /** Whether anything but the `faults` was adverse, such as a network that duplicates messages. */
  readonly isAdverse: boolean;
  readonly endUs: number;
}

/**
 * Serial runs differ in what must not matter. `usual` always gives the same answers. `hurried` has the random choices of the
 * concurrent run and no pauses; `shifted` and `slow` have other random choices and times.
 */
export type SerialVariant = 'usual' | 'hurried' | 'shifted' | 'slow';

/** Performs the calls one at a time on a new system, and then the final reads. Returns the answers to all of them. */
export type RunSerially = (calls: readonly Call[], variant: SerialVariant) => Promise<readonly Answer[]>;

/** @param ordersMax the verdict is inconclusive if more orders would have to be tried */
export function serialEquivalence(
  run: ConcurrentRun,
  runSerially: RunSerially,
  ordersMax: number,
): Promise<Verdict> {
  return new Judge(run, runSerially, ordersMax).verdict();
}

/** A field in which two serial runs of the same order differ. */
interface Disagreement {
  readonly call: Call;
  readonly mismatch: Mismatch;
}

/** So many mismatches of one answer count towards the distance of an order. */
const distanceMax = 20;

class Judge {
  readonly #run: ConcurrentRun;
  readonly #runSerially: RunSerially;
  readonly #ordersMax: number;
  readonly #given: ReadonlySet<string>;
  #obligations: readonly Obligation[];
  /** The fields that differ between serial runs, as JSON. */
  readonly #unstable = new Set<string>();
  /** Those of them that do not look like ids, timestamps or tokens. */
  readonly #disagreements = new Map<string, Disagreement>();
  #isCalibrated = false;

  constructor(run: ConcurrentRun, runSerially: RunSerially, ordersMax: number) {
    this.#run = run;
    this.#runSerially = runSerially;
    this.#ordersMax = ordersMax;
    this.#obligations = obligationsOf(run.calls, run).filter(({ isIdle }) => !isIdle);
    this.#given = new Set(
      run.calls.flatMap(({ operation: { client, key, value } }) => textsIn([client, key, value])),
    );
  }

  async verdict(): Promise<Verdict> {
    const search = await findOrder(this.#obligations, (order) => this.#attempt(order), this.#ordersMax);
    const [disagreement] = this.#disagreements.values();
    if (search.result === 'found') return disagreement === undefined ? passed : disagreeing(disagreement);

    // Before anything is reported, rule out every explanation other than a race.
    const closest = closestOf(search.attempts);
    const known = this.#unstable.size;
    for (const variant of ['hurried', 'shifted', 'slow'] as const) {
      const fatal = await this.#calibrate(closest.order, variant);
      if (fatal !== undefined) return disagreeing(fatal);
    }
    if (this.#unstable.size > known || (await this.#admitsIdleReads(closest.order))) return this.verdict();
    const { call, mismatches, answer } = closest.fit.wrong!;
    if (search.result === 'too many') {
      const advice = 'use fewer rounds or clients';
      return inconclusive(
        `none of ${this.#ordersMax} orders explains the answers, and there are more: ${advice}`,
        'steps',
      );
    }
    if (answer.type !== 'ok' && answer.status === undefined) {
      return inconclusive(`when operations come one at a time, ${titleOf(call)} gets no answer`);
    }
    if (this.#isSerial()) return disagreeing({ call, mismatch: mismatches[0]! });
    return failed(violationOf(this.#run, this.#obligations, closest, search.attempts.length));
  }

  async #attempt(order: Order): Promise<SerialFit> {
    const fit = this.#fit(order, await this.#answers(order, 'usual'));
    const mayBeNoise = fit.wrong?.mismatches.some(isVolatile) === true;
    if (this.#isCalibrated || !mayBeNoise) return fit;
    this.#isCalibrated = true;
    await this.#calibrate(order, 'shifted');
    return this.#fit(order, fit.answers);
  }

  #fit(order: Order, answers: readonly Answer[]): SerialFit {
    const comparison = this.#comparison();
    const wrongs = this.#demandsOf(order).flatMap(({ source: call, demands }, at) => {
      const [answer, { operation }] = [answers[at]!, call];
      const isMet =
        demands === 'nothing' || (demands === 'success' && answer.type === 'ok' && !isRefusal(answer));
      const mismatches = isMet ? [] : comparison.answers(operation.f, operation, answer);
      return mismatches.length === 0 ? [] : [{ at, call, answer, mismatches }];
    });
    const [wrong] = wrongs;
    return {
      answers,
      wrong,
      wrongAt: wrong && Math.min(wrong.at, order.length),
      distance: wrongs.reduce((sum, { mismatches }) => sum + Math.min(mismatches.length, distanceMax), 0),
    };
  }

  /** Repeats an order, and learns which fields differ. Returns a disagreement that leaves nothing to compare. */
  async #calibrate(order: Order, variant: SerialVariant): Promise<Disagreement | undefined> {
    const [usual, other] = [await this.#answers(order, 'usual'), await this.#answers(order, variant)];
    // After a rate limit has struck, the two runs have different operations.
    if (other.some(({ status }) => status === 429)) return undefined;
    const found = this.#differences(this.#demandsOf(order), usual, other);
    const fatal = found.find(({ mismatch }) => mismatch.kind === 'outcome');
    if (fatal !== undefined) return fatal;
    for (const disagreement of found) {
      const field = JSON.stringify(disagreement.mismatch.path);
      if (!this.#unstable.has(field)) this.#disagreements.set(field, disagreement);
      if (isVolatile(disagreement.mismatch)) this.#disagreements.delete(field);
      this.#unstable.add(field);
    }
    return undefined;
  }

  /** Adds the reads without demands to the search if they change something, as those do that count visits. */
  async #admitsIdleReads(order: Order): Promise<boolean> {
    const idle = obligationsOf(this.#run.calls, this.#run).filter(({ isIdle }) => isIdle);
    if (idle.length === 0 || this.#obligations.some(({ isIdle }) => isIdle)) return false;
    const calls = order.map((index) => this.#obligations[index]!.source);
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
    one: readonly Answer[],
    other: readonly Answer[],
  ): Disagreement[] {
    const comparison = this.#comparison();
    return demanded.flatMap(({ source: call, demands }, at) =>
      demands === 'nothing'
        ? []
        : comparison.answers(call.operation.f, one[at]!, other[at]!).map((mismatch) => ({ call, mismatch })),
    );
  }

  /** Whether the run was itself a serial one. */
  #isSerial(): boolean {
    const { calls, faults, isAdverse } = this.#run;
    const isAlone = (call: Call) =>
      call.operation.type !== 'info' && !call.wasRepeated && !calls.some((other) => overlaps(call, other));
    return !isAdverse && faults.length === 0 && calls.every(isAlone);
  }

  #demandsOf(order: Order): Demand[] {
    return [
      ...order.map((index) => this.#obligations[index]!),
      ...this.#run.finalReads.map((source): Demand => ({ source, demands: 'answer' })),
    ];
  }

  #answers(order: Order, variant: SerialVariant): Promise<readonly Answer[]> {
    return this.#runSerially(
      order.map((index) => this.#obligations[index]!.source),
      variant,
    );
  }

  #comparison(): Comparison {
    const { ignore, consistency } = this.#run;
    return new Comparison({
      isIgnored: (path: FieldPath) =>
        (this.#unstable.size > 0 && this.#unstable.has(JSON.stringify(path))) ||
        ignore.some((pattern) => matchesPattern(path, pattern)),
      isOrdered: consistency === 'strict',
      given: this.#given,
    });
  }
}

type Demand = Pick<Obligation, 'source' | 'demands'>;

const isVolatile = ({ kind, path, observed, serial }: Mismatch): boolean =>
  kind === 'value' && looksVolatile(path.findLast((step) => step !== '*')!, observed, serial);

const disagreeing = ({ call, mismatch }: Disagreement): Verdict =>
  inconclusive(disagreementText(call, mismatch));

/** The order that explains the most before it goes wrong. */
function closestOf(attempts: readonly Attempt<SerialFit>[]): Attempt<SerialFit> {
  const unexplained = ({ order, fit }: Attempt<SerialFit>) => order.length - fit.wrong!.at;
  const rank = (one: Attempt<SerialFit>, other: Attempt<SerialFit>) =>
    unexplained(one) - unexplained(other) || one.fit.distance - other.fit.distance;
  return attempts.toSorted(rank)[0]!;
}

function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
