/** Performs serial runs, compares their answers with those of a concurrent run, and learns which differences say nothing about races. */
import { isThrottled } from '../answers.ts';
import { inconclusive, passed, type Verdict } from '../verdict.ts';
import { type Call, type ConcurrentRun, finishesLater, wasTurnedDown, withSources } from './calls.ts';
import { Comparison, type Mismatch, type SerialAnswer } from './comparison.ts';
import { disagreementText, type SerialFit } from './explain.ts';
import { keyOf, leavesOf, scalarsIn } from './fields.ts';
import { differsInStatusOnly, pathOf } from './harmless.ts';
import { type Demand, type Obligation, Obligations } from './obligations.ts';
import { distinctOmissions, type Omission } from './omissions.ts';
import type { Order, OrderAttempt } from './orders.ts';
import { pageSizesIn } from './pages.ts';
import { type Performed, probingCalls, type Roles, rolesAfterShift, rolesInProbe } from './roles.ts';
import { hasTime, lookRandom, lookVolatile, numberedOf } from './shapes.ts';

/**
 * Serial runs differ in what must not matter.
 * - `usual` always gives the same answers.
 * - `hurried` has the random choices of the concurrent run, and no pauses.
 * - `late` is like that, but each operation begins when it has ended in the concurrent run, and none waits for work in the background.
 * - `shifted` has other random choices and times.
 * - `slow` is like `usual`, with much more time between operations.
 * - `renumbered` is like `usual`, except that the sequences of databases are advanced by `sequenceShift` after the set-up.
 * - `probing` performs the calls without waiting for their times. They may be repeated and may include final reads, and none follow.
 */
export type SerialVariant = 'usual' | 'hurried' | 'late' | 'shifted' | 'slow' | 'renumbered' | 'probing';

/** Performs the calls one at a time on a new system, and then the final reads. Returns the answers to all of them. */
export type RunSerially = (
  calls: readonly Call[],
  variant: SerialVariant,
  finalReads: readonly Call[],
) => Promise<readonly SerialAnswer[]>;

/** A pass has the `omissions` on which it rests. */
export type SerialVerdict = Verdict & { readonly omissions?: readonly Omission[] };

export type Attempt = OrderAttempt<SerialFit>;

/** A field in which two serial runs of the same order differ. */
interface Disagreement {
  readonly call: Call;
  readonly mismatch: Mismatch;
}

/** So many mismatches of one answer count towards the distance of an order. */
const distanceMax = 20;
/** Experiments repeat an order of up to this length as a whole, and of a longer one only as much as they need. */
const shortOrderMax = 16;
/** Smaller numbers that a write draws at random repeat too often to be ids. */
const randomIdMin = 100;
/** So many final reads are repeated after each write of that experiment. */
const probingReadsMax = 24;

export class Experiments {
  readonly run: ConcurrentRun;
  /** What orders consist of. The list can grow, but its entries keep their places. */
  obligations: readonly Obligation[];
  /** Increases whenever something is learnt that may make a refuted order fit. */
  revision = 0;
  readonly #runSerially: RunSerially;
  readonly #given: ReadonlySet<string>;
  readonly #pageSizes: ReadonlyMap<string, number>;
  readonly #all: Obligations;
  /** Why the answers of some reads are not compared, by their ids. What clients send on from them is compared all the same. */
  readonly #waivedReads: ReadonlyMap<string | undefined, Demand['waiver']>;
  /** What serial runs have shown about fields. Any role can become `unstable` later. */
  readonly #roles: Roles = new Map();
  /** The first unstable field that may hold data. Such a field cannot be compared, and must not be left out either. */
  #disagreement: Disagreement | undefined;
  #isCalibrated = false;
  /** The `pathOf` the operations whose status may differ. */
  readonly #harmless = new Set<string>();

  constructor(run: ConcurrentRun, runSerially: RunSerially) {
    this.run = run;
    this.#runSerially = runSerially;
    this.#pageSizes = pageSizesIn([...run.calls.filter(({ isRead }) => isRead), ...run.finalReads]);
    this.#all = new Obligations(run);
    this.obligations = this.#all.ofCalls.filter(({ isIdle }) => !isIdle);
    this.#waivedReads = new Map(
      this.obligations
        .filter(
          ({ source, demands, waiver }) =>
            waiver === 'overlap' || waiver === 'background' || (source.isRead && demands !== 'answer'),
        )
        .map(({ source, waiver }) => [source.id, waiver]),
    );
    this.#given = new Set(
      run.calls.flatMap(({ operation: { client, key, value } }) => scalarsIn([client, key, value], 'string')),
    );
  }

  /** New experiments with the same system, which have learnt nothing yet. */
  withRun(run: ConcurrentRun): Experiments {
    return new Experiments(run, this.#runSerially);
  }

  /** The verdict for an order that fits. If it only does so up to an answer that depends on timing, the verdict says that. */
  accept({ order, fit }: Attempt): SerialVerdict {
    if (this.#disagreement !== undefined) return disagreeing(this.#disagreement);
    const compared = new Set(
      this.#demandsOf(order).flatMap(({ source, demands }) => (demands === 'answer' ? [source] : [])),
    );
    const waivers = new Map(
      [...this.#all.ofCalls, ...this.#all.ofFinalReads].map(({ source, waiver }) => [source, waiver]),
    );
    const waived = [...this.run.calls, ...this.run.finalReads]
      .filter((call) => (call.operation.type === 'ok' || isError(call)) && !compared.has(call))
      .map(
        (call): Omission => ({
          reason: isError(call) ? 'error' : (waivers.get(call) ?? 'refusal'),
          path: [call.operation.f],
        }),
      );
    if (fit.wrong !== undefined) waived.push({ reason: 'timing', path: [fit.wrong.call.operation.f] });
    return {
      ...passed,
      omissions: distinctOmissions([...fit.omissions, ...waived, ...(this.run.omissions ?? [])]),
    };
  }

  /** From now on, lets operations like this one differ in their status only. Returns false if they already may. */
  tolerate(call: Call): boolean {
    if (this.#harmless.has(pathOf(call))) return false;
    this.#harmless.add(pathOf(call));
    this.revision += 1;
    return true;
  }

  /** @param length how many answers are needed. Default: all, and those to the final reads */
  async attempt(order: Order, variant: SerialVariant = 'usual', length?: number): Promise<Attempt> {
    const attempt = { order, fit: this.#fit(order, await this.#answers(order, variant, length)) };
    if (this.#isCalibrated || attempt.fit.wrong?.mismatches.some(isVolatile) !== true) return attempt;
    this.#isCalibrated = true;
    await this.findRandomFields(attempt);
    return this.refit(attempt);
  }

  /** An attempt in the light of what has been learnt since. */
  refit({ order, fit }: Attempt): Attempt {
    return fit.revision === this.revision ? { order, fit } : { order, fit: this.#fit(order, fit.answers) };
  }

  #fit(order: Order, answers: readonly SerialAnswer[]): SerialFit {
    const comparison = this.#comparison();
    const demanded = this.#demandsOf(order).slice(0, answers.length);
    // In a long order, what follows a wrong answer says little, and lists that differ take long to compare.
    let hasParted = false;
    const wrongs = demanded.flatMap(({ source: call, demands }, at) => {
      if (demands === 'nothing' || hasParted) return [];
      const [answer, { operation }] = [answers[at]!, call];
      // The answer from which an id comes may not have been compared, as that to a retry is not.
      for (const [index, { from, value }] of (call.copies ?? []).entries())
        if (!this.#waivedReads.has(from)) comparison.pair(value, answer.copies?.[index]?.value);
      const isHarmless =
        this.#harmless.size > 0 &&
        this.#harmless.has(pathOf(call)) &&
        differsInStatusOnly(call, answer, this.run.calls);
      const isMet = wasTurnedDown(answer) ? isHarmless : demands === 'success' && answer.type === 'ok';
      const serial = isHarmless ? { ...answer, answer: operation.answer! } : answer;
      const mismatches = isMet ? [] : this.#compare(comparison, call, operation, serial);
      const copied = (call.copies ?? []).flatMap(({ from, path, value }, index) =>
        this.#waivedReads.has(from) ? comparison.copies(path, value, answer.copies?.[index]?.value) : [],
      );
      if (mismatches.length + copied.length === 0) return [];
      hasParted = order.length > shortOrderMax && at < order.length;
      return [{ at, call, answer, mismatches: [...mismatches, ...copied] }];
    });
    const [wrong] = wrongs;
    return {
      answers,
      wrong,
      wrongAt: wrong && Math.min(wrong.at, order.length),
      distance: wrongs.reduce((sum, { mismatches }) => sum + Math.min(mismatches.length, distanceMax), 0),
      omissions: comparison.omissions,
      revision: this.revision,
    };
  }

  /** Whether the runs have parted because a client has sent on what it was allowed to read late. No serial run would send that. */
  hasSentOutdated({ fit }: Attempt): boolean {
    const { call, mismatches } = fit.wrong!;
    const sent = mismatches.filter(({ kind }) => kind === 'sent').map(({ path }) => keyOf(path));
    return (call.copies ?? []).some(
      ({ from, path }) =>
        sent.includes(keyOf(path)) && (this.#waivedReads.get(from) ?? 'overlap') !== 'overlap',
    );
  }

  /** Whether the wrong answer is of a kind that depends on how much time passes between operations, as that of a rate limiter does. */
  async dependsOnTime(attempt: Attempt): Promise<boolean> {
    const { call, answer, at } = attempt.fit.wrong!;
    const earlier = this.callsOf(attempt.order).slice(0, at);
    if (isThrottled(answer)) return true;
    if (at < attempt.order.length && earlier.some((other) => finishesLater(other, this.run)))
      return this.differs(attempt, 'late');
    const differences = await this.#repeat(attempt, 'slow');
    return differences().some(
      (other) =>
        other.call.operation.f === call.operation.f &&
        concerns(other, attempt) &&
        !isVolatile(other.mismatch),
    );
  }

  /** Whether another variant of the same order has something else in place of the wrong part of the wrong answer. */
  async differs(attempt: Attempt, variant: SerialVariant): Promise<boolean> {
    const differences = await this.#repeat(attempt, variant);
    return differences().some((other) => other.call === attempt.fit.wrong!.call && concerns(other, attempt));
  }

  /** No longer compares the first wrong field. Returns false if more than a field is wrong, so that the runs have parted for good. */
  leaveOutWrongField({ fit }: Attempt): boolean {
    const mismatch = fit.wrong!.mismatches[0]!;
    if (mismatch.kind === 'value') this.#leaveOut(mismatch);
    return mismatch.kind === 'value';
  }

  /** Repeats an order with other random choices and times. Returns a verdict if that leaves nothing to compare. */
  async calibrate(attempt: Attempt): Promise<Verdict | undefined> {
    for (const variant of ['hurried', 'shifted'] as const) {
      const fatal = await this.#calibrate(attempt, variant);
      if (fatal !== undefined) return disagreeing(fatal);
    }
    return undefined;
  }

  /** Performs another variant of an order, and learns which fields are times. Returns a function that tells what else differs. */
  async #repeat(
    { order, fit }: Attempt,
    variant: SerialVariant,
    length = fit.wrong!.at + 1,
  ): Promise<() => Disagreement[]> {
    const other = await this.#answers(order, variant, length);
    const differences = () => this.#differences(this.#demandsOf(order), fit.answers, other);
    const times = differences().filter(
      ({ mismatch: { kind, observed, serial } }) =>
        kind === 'value' && [observed, serial].every((value) => hasTime(String(value))),
    );
    this.#learn(new Map(times.map(({ mismatch }) => [keyOf(mismatch.path), 'time'])));
    return differences;
  }

  /** Repeats an order, and learns which fields differ. Returns a disagreement that leaves nothing to compare. */
  async #calibrate(attempt: Attempt, variant: SerialVariant): Promise<Disagreement | undefined> {
    const differences = await this.#repeat(attempt, variant);
    const fatal = differences().find(({ mismatch }) => mismatch.kind === 'outcome');
    // After a rate limit has struck, the two runs have different operations.
    if (fatal !== undefined) return isThrottled(fatal.mismatch.serial as SerialAnswer) ? undefined : fatal;
    await this.#findNoise(differences);
    for (const disagreement of differences()) {
      if (this.#roles.get(keyOf(disagreement.mismatch.path)) === 'unstable') continue;
      if (this.#disagreement === undefined && !(await this.#variesByItself(disagreement)))
        this.#disagreement = disagreement;
      this.#leaveOut(disagreement.mismatch);
    }
    return undefined;
  }

  /** Learns of the ids and tokens that each run draws anew, if the wrong answer looks as if it had one. */
  async findRandomFields(attempt: Attempt): Promise<void> {
    if (!attempt.fit.wrong!.mismatches.some(isVolatile)) return;
    await this.#findNoise(await this.#repeat(attempt, 'shifted', generousLength(attempt.fit)));
  }

  async #findNoise(differences: () => Disagreement[]): Promise<void> {
    // From an answer of another kind on, the two runs have different data.
    const comparable = () => {
      const all = differences();
      const end = all.findIndex(({ mismatch }) => mismatch.kind === 'outcome');
      return end < 0 ? all : all.slice(0, end);
    };
    await this.#findRandomIds(comparable());
    // What still differs does not even correspond one to one.
    for (const { mismatch } of comparable()) if (isVolatile(mismatch)) this.#leaveOut(mismatch);
  }

  #leaveOut({ path }: Mismatch): void {
    this.#roles.set(keyOf(path), 'unstable');
    this.revision += 1;
  }

  /** Gives the role `random` to the fields that hold an id which each run draws anew. */
  async #findRandomIds(disagreements: readonly Disagreement[]): Promise<void> {
    const values = disagreements.filter(({ mismatch }) => mismatch.kind === 'value');
    const ids = new Set<unknown>();
    /** By field: each answer of a long run would take the experiment again. */
    const varies = new Map<string, boolean>();
    for (const disagreement of values) {
      const { observed, serial, path } = disagreement.mismatch;
      const mayBeId =
        !disagreement.call.isRead &&
        [observed, serial].every((value) => Number.isInteger(value) && Number(value) >= randomIdMin);
      const isRandom = lookRandom(observed, serial);
      if (!isRandom && mayBeId && !varies.has(keyOf(path)))
        varies.set(keyOf(path), await this.#variesByItself(disagreement));
      if (isRandom || (mayBeId && varies.get(keyOf(path)))) ids.add(observed);
    }
    const fields = values.filter(({ mismatch }) => ids.has(mismatch.observed));
    this.#learn(new Map(fields.map(({ mismatch }) => [keyOf(mismatch.path), 'random'])));
  }

  /** Whether a field even differs between runs in which no write comes before it, as a duration does. It then holds no data of clients. */
  async #variesByItself({ call, mismatch }: Disagreement): Promise<boolean> {
    const alone = Array<Call>(call.isRead ? 3 : 1).fill(call);
    const usual = await this.#runSerially(alone, 'usual', []);
    const demanded = alone.map((source): Demand => ({ source, demands: 'answer' }));
    for (const variant of ['shifted', 'slow', 'hurried'] as const) {
      const differences = this.#differences(demanded, usual, await this.#runSerially(alone, variant, []));
      if (
        differences.some(
          (other) => other.mismatch.kind === 'value' && keyOf(other.mismatch.path) === keyOf(mismatch.path),
        )
      )
        return true;
    }
    return false;
  }

  /** The first experiment of `roles.ts`, if the wrong answer has a wrong value. */
  async renumber({ order, fit }: Attempt): Promise<void> {
    if (!this.run.hasSequences || !hasWrongValue(fit)) return;
    const answers = await this.#answers(order, 'renumbered', generousLength(fit));
    const calls = this.#demandsOf(order)
      .slice(0, Math.min(answers.length, fit.answers.length))
      .map(({ source }) => source);
    const shifted = this.#performed(calls, answers).map(({ answer }) => answer);
    this.#learn(rolesAfterShift(this.#performed(calls, fit.answers), shifted, this.#given));
  }

  /** The second experiment of `roles.ts`. From a long order, it only takes the first writes and those leading up to the wrong answer. */
  async probe({ order, fit }: Attempt): Promise<void> {
    if (!hasWrongValue(fit)) return;
    const { calls, finalReads } = this.run;
    const hasNumbers = ({ operation }: Call) =>
      leavesOf(operation.output, [], this.#given).some(({ value }) => numberedOf(value));
    const isWrong = ({ operation }: Call) => Number(operation.f === fit.wrong!.call.operation.f);
    const reads = finalReads
      .filter(hasNumbers)
      .sort((left, right) => isWrong(right) - isWrong(left))
      .slice(0, probingReadsMax);
    const ordered = this.callsOf(order);
    const writesIn = (some: readonly Call[]) =>
      some.filter(({ isRead, operation }) => !isRead && !wasTurnedDown(operation));
    const latest = writesIn(ordered.slice(0, fit.wrong!.at + 1)).slice(-shortOrderMax / 2);
    const sample = [...writesIn(ordered).slice(0, shortOrderMax / 2), ...latest, ...reads];
    const probing = probingCalls(
      order.length > shortOrderMax ? withSources(sample, ordered) : ordered,
      reads,
    );
    // Only reads that were repeated all along can show that a number is never replaced.
    const probe = this.#performed(probing, await this.#runSerially(probing, 'probing', [])).filter(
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
      this.revision += 1;
    }
  }

  /** Adds the reads without demands to the search if they change something, as those do that count visits. */
  async admitsIdleReads(order: Order): Promise<boolean> {
    const idle = this.#all.ofCalls.filter(({ isIdle }) => isIdle);
    if (idle.length === 0 || this.obligations.some(({ isIdle }) => isIdle)) return false;
    const calls = this.callsOf(order);
    const withReads = [...calls];
    for (const { source, call } of idle) {
      const isEarlier = ({ operation }: Call) => (operation.return ?? operation.call) < call;
      withReads.splice(withReads.findLastIndex(isEarlier) + 1, 0, source);
    }
    const all = await this.#runSerially(withReads, 'usual', this.run.finalReads);
    const others = all.filter((_, at) => at >= withReads.length || calls.includes(withReads[at]!));
    const usual = await this.#answers(order, 'usual');
    if (this.#differences(this.#demandsOf(order), usual, others).length === 0) return false;
    this.obligations = [...this.obligations, ...idle];
    return true;
  }

  #differences(
    demanded: readonly Demand[],
    first: readonly SerialAnswer[],
    second: readonly SerialAnswer[],
  ): Disagreement[] {
    const comparison = this.#comparison();
    return demanded.flatMap(({ source: call, demands }, at) =>
      demands === 'nothing' || at >= Math.min(first.length, second.length)
        ? []
        : this.#compare(comparison, call, first[at]!, second[at]!).map((mismatch) => ({ call, mismatch })),
    );
  }

  callsOf(order: Order): Call[] {
    return order.map((index) => this.obligations[index]!.source);
  }

  #demandsOf(order: Order): Demand[] {
    return [...order.map((index) => this.obligations[index]!), ...this.#all.ofFinalReads];
  }

  #answers(order: Order, variant: SerialVariant, length = Number.POSITIVE_INFINITY) {
    const calls = this.callsOf(order);
    return order.length <= shortOrderMax || length > order.length
      ? this.#runSerially(calls, variant, this.run.finalReads)
      : this.#runSerially(calls.slice(0, length), variant, []);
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
    const { comparedPart } = this.run;
    return comparedPart === undefined
      ? answer
      : { ...answer, output: comparedPart(operation.f, answer.output) };
  }

  #comparison(): Comparison {
    return new Comparison({
      roleOf: (path) => (this.#roles.size === 0 ? undefined : this.#roles.get(keyOf(path))),
      isOrdered: this.run.consistency === 'strict',
      pageSizes: this.#pageSizes,
      given: this.#given,
      clockRange: this.run.clockRange,
    });
  }
}

/** Well past the wrong answer, so that one experiment also covers the fields that would be wrong next. */
const generousLength = ({ wrong }: SerialFit): number =>
  [2, 6].map((factor) => factor * shortOrderMax).find((length) => length > wrong!.at) ??
  Number.POSITIVE_INFINITY;

const isError = ({ operation }: Call): boolean => operation.answer?.kind === 'error';

const isVolatile = ({ kind, observed, serial }: Mismatch): boolean =>
  kind === 'value' && lookVolatile(observed, serial);

export const hasWrongValue = ({ wrong }: SerialFit): boolean =>
  wrong?.mismatches.some(({ kind }) => kind === 'value' || kind === 'sent') === true;

/** Whether a disagreement is about the whole answer, or about the field that is wrong in an attempt. */
const concerns = ({ mismatch }: Disagreement, { fit }: Attempt): boolean =>
  [mismatch, fit.wrong!.mismatches[0]!].some(({ kind }) => kind === 'outcome') ||
  keyOf(mismatch.path) === keyOf(fit.wrong!.mismatches[0]!.path);

export const disagreeing = ({ call, mismatch }: Disagreement): Verdict =>
  inconclusive(disagreementText(call, mismatch));
