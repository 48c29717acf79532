/**
 * Judges a run with too many collisions to try all of their orders. The log proposes one order, and one serial run checks it. Where an
 * answer is wrong, either the proposal is, and another order of one group repairs it; or there is a race, and that group fails again
 * when it is cut out and run by itself. Only that short run, all of whose orders are tried, can make a long one fail.
 */
import type { SerialEvidence } from '../evidence.ts';
import { failed, inconclusive, type Violation } from '../verdict.ts';
import { type Call, groupsOf, isUnknown, overlaps, wasCrashed, wasTurnedDown, withSources } from './calls.ts';
import type { Mismatch } from './comparison.ts';
import { changedBy, hasCycle } from './conflicts.ts';
import type { Attempt, Experiments, SerialVerdict } from './experiments.ts';
import { titleOf, violationOf } from './explain.ts';
import { keyOf, scalarsIn } from './fields.ts';
import { differsInStatusOnly } from './harmless.ts';
import { isOpaque, mayDependOn } from './obligations.ts';
import { findOrder, likeliestOrder, type Order } from './orders.ts';

/** Operations that overlap, or a single one. */
type Group = readonly Call[];

/** A part of a run, to be run by itself. */
export interface Excerpt {
  /** They come one at a time, except that those of the suspect overlap as they did. */
  readonly calls: readonly Call[];
  readonly suspect: Group;
  /** Decides the latencies, from 1. */
  readonly seed: number;
}

export interface CutOuts {
  /** Runs an excerpt without the faults of its run, and tries all of its orders. Undefined unless it fails. */
  violationOf(excerpt: Excerpt): Promise<Violation | undefined>;
  /** Whether the run had faults that no excerpt repeats, so that one which passes does not clear its group. */
  readonly lacksFaults?: boolean;
}

/** How often the proposal is repaired, how many groups are suspected of one wrong answer, and how many orders each of them gets. */
const [repairsMax, suspectsMax, groupOrdersMax] = [40, 8, 6];
/** How many of the latest writes a cut-out gets at its second try, and how many seeds the likeliest suspect gets. */
const [latestWrites, seedsMax] = [2, 8];

const isDisturbed = (call: Call): boolean => isUnknown(call) || call.wasRepeated === true || wasCrashed(call);

/** The groups that no serial run repeats as they were. */
export const suspectsIn = (calls: readonly Call[]): Group[] =>
  groupsOf(calls).filter((group) => group.length > 1 || group.some(isDisturbed));

/** Groups of one kind have taken the same course, as far as one can tell from the outside. */
const kindOf = (group: Group): string =>
  JSON.stringify(
    group.map(({ operation: { f, answer, client }, interruption, wasRepeated, footprint }) => [
      [f, answer?.label, client === group[0]!.operation.client],
      [interruption, wasRepeated, footprint?.length],
    ]),
  );

const fieldOf = ({ fit }: Attempt): string => keyOf(fit.wrong!.mismatches[0]!.path);

const looksWrong = (group: Group): boolean =>
  group.some(isDisturbed) || group.every(isOpaque) || hasCycle(group.map(({ footprint = [] }) => footprint));

/** Whether one operation has sent the value that was seen, and another that of the serial run. Their order then decides which remains. */
function hasSentBoth(group: Group, { observed, serial }: Mismatch): boolean {
  const [first, second] = [observed, serial].map((value) =>
    group.find(({ operation }) =>
      scalarsIn(operation.value).some((sent) => scalarsIn(value)[0]?.endsWith(sent)),
    ),
  );
  return first !== undefined && second !== undefined && first !== second;
}

/** Whether two operations are about something that the same earlier one has returned. */
const areRelated = ({ id, uses = [] }: Call, other: Call): boolean =>
  other.uses?.some((used) => used === id || uses.includes(used)) === true;

/**
 * Operations that only add things read nothing of each other, and the log does not show which has drawn its id first. Their answers
 * mostly begin with it. Undefined for all other groups.
 */
function byFirstNumber(group: Group): Order | undefined {
  const areIndependent = group.every((call) =>
    group.every((other) => call === other || (overlaps(call, other) && !mayDependOn(call, other))),
  );
  const numbers = group.map(({ operation }) =>
    Number(scalarsIn(operation.output).find((text) => /^\d+$/.test(text))),
  );
  if (
    group.length < 2 ||
    !areIndependent ||
    numbers.some(Number.isNaN) ||
    new Set(numbers).size < group.length
  )
    return undefined;
  return [...group.keys()].sort((left, right) => numbers[left]! - numbers[right]!);
}

/** The groups that may have caused the wrong answer, the likeliest first, and at most two of each kind. */
export function suspectsOf({ order, fit }: Attempt, groups: readonly Group[]): Group[] {
  const { call: wrong, at, mismatches } = fit.wrong!;
  const scoreOf = (group: Group) =>
    24 * Number(group.includes(wrong)) +
    12 * Number(hasSentBoth(group, mismatches[0]!)) +
    8 * Number(group.some((call) => mayDependOn(wrong, call))) +
    4 * Number(looksWrong(group)) +
    Number(group.some(isUnknown)) +
    2 * Number(group.some((call) => areRelated(call, wrong)));
  const earlier = groups.filter(
    ([first]) => at >= order.length || first!.operation.call <= wrong.operation.call,
  );
  // Clients read back after a collision, so a read that is wrong has most often found the damage of the last one.
  const last = at < order.length ? earlier.at(-1) : undefined;
  const ranked = earlier
    .map((group) => ({ group, kind: kindOf(group), score: scoreOf(group) + 5 * Number(group === last) }))
    .reverse()
    .sort((left, right) => right.score - left.score);
  return ranked
    .filter(({ kind }, place) => ranked.slice(0, place).filter((other) => other.kind === kind).length < 2)
    .slice(0, suspectsMax)
    .map(({ group }) => group);
}

export class LongRun {
  readonly #experiments: Experiments;
  readonly #cutOuts: CutOuts;
  readonly #suspects: readonly Group[];
  /** The groups that have passed by themselves. */
  readonly #cleared = new Set<Group>();
  /** The field that was wrong before each repair. */
  readonly #repaired: string[] = [];
  /** How many orders were tried for the present wrong answer. */
  #orders = 1;
  /** The harmless races so far, by their names. The two runs still have the same state after them. */
  readonly #warnings = new Map<string, Violation>();

  constructor(experiments: Experiments, cutOuts: CutOuts) {
    this.#experiments = experiments;
    this.#cutOuts = cutOuts;
    this.#suspects = suspectsIn(experiments.run.calls);
  }

  async verdict(): Promise<SerialVerdict> {
    const verdict = await this.#judge();
    if (verdict.verdict === 'inconclusive' || this.#warnings.size === 0) return verdict;
    const violations = verdict.verdict === 'failed' ? verdict.violations : [];
    return { ...verdict, ...failed(...violations, ...this.#warnings.values()) };
  }

  /** For a short run that has failed: the same failure, with the group that causes it by itself. Undefined if none does. */
  async isolate(attempt: Attempt): Promise<SerialVerdict | undefined> {
    const isRepeatable = (group: Group) =>
      group.length > 1 || group.some((call) => call.wasRepeated || wasCrashed(call));
    for (const suspect of suspectsOf(attempt, this.#suspects).filter(isRepeatable)) {
      const result = await this.#confirm(attempt, suspect);
      if (result !== undefined && 'verdict' in result) return result;
    }
    return undefined;
  }

  async #judge(): Promise<SerialVerdict> {
    let attempt = await this.#propose();
    for (let repairs = 0; attempt.fit.wrong !== undefined; repairs += 1) {
      const next = repairs < repairsMax ? await this.#explain(attempt) : undefined;
      if (next === undefined) {
        const { call } = attempt.fit.wrong;
        const text = `no order that was tried explains the answer to ${titleOf(call)}, but no round fails by itself: use fewer rounds`;
        // A sweep may pass despite a few such runs, and must then say so.
        return {
          ...inconclusive(text, 'steps'),
          omissions: [{ reason: 'unexplained', path: [call.operation.f] }],
        };
      }
      if ('verdict' in next) return next;
      attempt = next;
    }
    return this.#experiments.accept(attempt);
  }

  #propose(): Promise<Attempt> {
    const { obligations } = this.#experiments;
    let order = likeliestOrder(obligations);
    for (const group of this.#suspects) {
      const members = this.#membersOf(group).filter((index) => order.includes(index));
      const places = byFirstNumber(members.map((index) => obligations[index]!.source));
      if (places !== undefined) order = this.#arranged(order, members, places);
    }
    return this.#experiments.attempt(order);
  }

  /** Finds out why an answer is wrong, the cheapest explanations first. Returns an attempt that gets further, or the verdict. */
  async #explain(attempt: Attempt): Promise<Attempt | SerialVerdict | undefined> {
    const experiments = this.#experiments;
    const { revision } = experiments;
    const suspects = suspectsOf(attempt, this.#suspects);
    const repeats = this.#repaired.filter((field) => field === fieldOf(attempt)).length;
    const steps = [
      () => repeats === 0 && experiments.findRandomFields(attempt),
      () => repeats === 0 && experiments.renumber(attempt),
      // A field that needs one repair after another may be an id from some other sequence.
      () => repeats === 1 && experiments.probe(attempt),
      () => this.#examine(attempt, suspects.slice(0, 1)),
      () => experiments.renumber(attempt),
      () => experiments.probe(attempt),
      () => experiments.hasSentOutdated(attempt) && experiments.accept(attempt),
      async () => (await experiments.admitsIdleReads(attempt.order)) && this.#propose(),
      async () => (await experiments.dependsOnTime(attempt)) && this.#allowForTiming(attempt, suspects),
      () => experiments.calibrate(attempt),
      () => this.#confirmByChance(attempt, suspects[0]),
      () => this.#examine(attempt, suspects.slice(1)),
    ];
    this.#orders = 1;
    for (const step of steps) {
      const result = await step();
      if (result) return result;
      if (experiments.revision > revision) return experiments.refit(attempt);
    }
    return undefined;
  }

  async #examine(attempt: Attempt, suspects: readonly Group[]): Promise<Attempt | SerialVerdict | undefined> {
    for (const suspect of suspects) {
      const result = (await this.#reorder(attempt, suspect)) ?? (await this.#confirm(attempt, suspect));
      if (result !== undefined) return result;
    }
    return undefined;
  }

  /** A serial run cannot keep the exact times for long. Cut-outs are short enough to do so, and have the last word. */
  async #allowForTiming(attempt: Attempt, suspects: readonly Group[]): Promise<Attempt | SerialVerdict> {
    const experiments = this.#experiments;
    for (const suspect of suspects.filter(looksWrong)) {
      const failure = await this.#confirm(attempt, suspect);
      if (failure !== undefined) return failure;
    }
    // Waiting for work in the background makes a serial run longer, so that something may expire in it alone.
    const punctual = await experiments.attempt(attempt.order, 'late');
    if (punctual.fit.wrong === undefined) return punctual;
    return experiments.leaveOutWrongField(attempt) ? experiments.refit(attempt) : experiments.accept(attempt);
  }

  /** Looks for an order of one group that gets past the wrong answer. Later groups of its kind then get the same order. */
  async #reorder({ order, fit }: Attempt, suspect: Group): Promise<Attempt | undefined> {
    const experiments = this.#experiments;
    const members = this.#membersOf(suspect);
    const isFinal = fit.wrong!.at >= order.length;
    const search = await findOrder(
      members.map((index) => experiments.obligations[index]!),
      async (places) => {
        const changed = this.#arranged(order, members, places);
        const refuted = { wrongAt: places.length, distance: 1 };
        if (changed.join() === order.join()) return refuted;
        const calls = experiments.callsOf(changed);
        const length = 1 + calls.findLastIndex((call) => call === fit.wrong!.call || suspect.includes(call));
        this.#orders += 1;
        const other = (await experiments.attempt(changed, 'usual', isFinal ? undefined : length)).fit;
        const isBetter =
          other.wrong === undefined ||
          (isFinal
            ? other.wrong.at >= changed.length && other.distance < fit.distance
            : other.wrong.at >= length);
        return isBetter ? { wrongAt: undefined, distance: 0 } : refuted;
      },
      groupOrdersMax,
    );
    if (search.result !== 'found') return undefined;
    this.#repaired.push(fieldOf({ order, fit }));
    const courseOf = (group: Group) => {
      const intervals = this.#membersOf(group).map((index) => experiments.obligations[index]!);
      const relations = intervals.map(({ end, isOptional }) => [
        isOptional,
        intervals.map(({ call }) => end < call),
      ]);
      return JSON.stringify([kindOf(group), likeliestOrder(intervals), relations]);
    };
    const alike = this.#suspects.filter(
      (group) =>
        !isFinal &&
        group[0]!.operation.call > fit.wrong!.call.operation.call &&
        courseOf(group) === courseOf(suspect),
    );
    return experiments.attempt(
      [suspect, ...alike].reduce(
        (all, group) => this.#arranged(all, this.#membersOf(group), search.order),
        order,
      ),
    );
  }

  #membersOf(group: Group): number[] {
    return this.#experiments.obligations.flatMap(({ source }, index) =>
      group.includes(source) ? index : [],
    );
  }

  /** @param places which of the members of a group the order gets, as indexes into them */
  #arranged(order: Order, members: readonly number[], places: Order): Order {
    const { obligations } = this.#experiments;
    const first = Math.min(...members.map((index) => obligations[index]!.call));
    const others = order.filter((index) => !members.includes(index));
    const at = others.findLastIndex((index) => obligations[index]!.end < first) + 1;
    return others.toSpliced(at, 0, ...places.map((place) => members[place]!));
  }

  async #confirm(attempt: Attempt, suspect: Group): Promise<Attempt | SerialVerdict | undefined> {
    for (const calls of this.#cleared.has(suspect) ? [] : this.#excerptsOf(attempt, suspect)) {
      const result = await this.#cutOut(attempt, { calls, suspect, seed: 1 });
      if (result !== undefined) return result;
    }
    this.#cleared.add(suspect);
    return undefined;
  }

  /** Latencies may decide whether a race shows, above all one in memory, so the same operations get further tries. */
  async #confirmByChance(
    attempt: Attempt,
    suspect: Group | undefined,
  ): Promise<Attempt | SerialVerdict | undefined> {
    if (suspect === undefined || !looksWrong(suspect) || suspect.some(wasCrashed)) return undefined;
    const excerpts = this.#excerptsOf(attempt, suspect);
    for (let seed = 2; seed <= seedsMax; seed += 1) {
      const failure = await this.#cutOut(attempt, { calls: excerpts[1] ?? excerpts[0]!, suspect, seed });
      if (failure !== undefined) return failure;
    }
    return undefined;
  }

  /** The failure of the whole run if an excerpt fails, or an attempt that gets further if its race is harmless. */
  async #cutOut(attempt: Attempt, whole: Excerpt): Promise<Attempt | SerialVerdict | undefined> {
    const experiments = this.#experiments;
    const { run, obligations } = experiments;
    const { call: wrong, answer } = attempt.fit.wrong!;
    const [proof, suspect] = await this.#prove(whole);
    if (proof === undefined) return undefined;
    const calls = withSources([...suspect, wrong], run.calls);
    const seen = violationOf({ ...run, calls, suspect }, obligations, attempt, this.#orders);
    // The wrong answer may have had another cause, such as timing. Then only the excerpt says what the race is.
    const { message } = symptomOf(proof) === symptomOf(seen) ? seen : proof;
    const violation = { ...seen, message, cause: proof.cause! };
    if (violation.cause.severity !== 'warning') return failed(violation);
    if (!whole.suspect.includes(wrong) || !differsInStatusOnly(wrong, answer, run.calls)) return undefined;
    if (!this.#warnings.has(violation.cause.name)) this.#warnings.set(violation.cause.name, violation);
    return experiments.tolerate(wrong) ? experiments.refit(attempt) : undefined;
  }

  /** Runs an excerpt. One of three operations is mostly a bystander, which must not become part of the name of the bug. */
  async #prove(excerpt: Excerpt): Promise<[Violation | undefined, Group]> {
    const proof = await this.#cutOuts.violationOf(excerpt);
    for (const bystander of proof !== undefined && excerpt.suspect.length === 3 ? excerpt.suspect : []) {
      const [calls, suspect] = [excerpt.calls, excerpt.suspect].map((all) =>
        all.filter((call) => call !== bystander),
      );
      // The third may have to come first, as the write that the other two then compete for.
      const before = calls!.toSpliced(calls!.indexOf(suspect![0]!), 0, bystander);
      for (const others of bystander.isRead ? [calls!] : [calls!, before]) {
        const smaller = await this.#cutOuts.violationOf({ ...excerpt, calls: others, suspect: suspect! });
        if (smaller?.cause?.severity === proof!.cause!.severity) return [smaller, suspect!];
      }
    }
    return [proof, excerpt.suspect];
  }

  /** A group with only what it refers to, then with the latest writes and those to the same things, and then with all earlier writes. */
  #excerptsOf(attempt: Attempt, suspect: Group): Call[][] {
    const { run } = this.#experiments;
    const { call: wrong } = attempt.fit.wrong!;
    const ordered = this.#experiments.callsOf(attempt.order).filter((call) => !suspect.includes(call));
    const isEarlier = ({ operation }: Call) => operation.call < suspect[0]!.operation.call;
    const all = [...ordered.filter(isEarlier), ...suspect, ...ordered.filter((call) => !isEarlier(call))];
    const isBeforeWrong = (call: Call) =>
      run.finalReads.includes(wrong) ? isEarlier(call) : call.operation.call < wrong.operation.call;
    const writes = ordered
      .filter(isBeforeWrong)
      .filter(
        (call) => changedBy(call.footprint).length > 0 || !(call.isRead || wasTurnedDown(call.operation)),
      );
    const related = writes.filter((call) => suspect.some((other) => areRelated(call, other)));
    return [[], [...related, ...writes.slice(-latestWrites)], writes]
      .map((past) => withSources([...past, ...suspect, wrong], all))
      .filter((calls, at, excerpts) => calls.length !== excerpts[at - 1]?.length);
  }
}

/** The wrong field of a violation, and the kind of answer that the serial run has given. */
function symptomOf({ evidence }: Violation): string {
  const { rows, finalRead, wrongPlace, field } = evidence as SerialEvidence;
  return JSON.stringify([
    field,
    (finalRead ?? rows.find(({ place }) => place === wrongPlace))?.serial?.answer,
  ]);
}
