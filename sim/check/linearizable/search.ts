/**
 * The general search for a linearization: Wing & Gong (*Testing and Verifying Concurrent Objects*, JPDC 1993), with
 * Lowe's memory of explored configurations (*Testing for Linearizability*, CCPE 2017).
 *
 * The search places one operation after another, and goes back when none can come next. The *frontier* is the first
 * return whose operation has no place yet; an operation may come next only if it was called before that. Certain
 * operations need a place; *optional* ones, whose outcome is unknown, may get one. These rules save work, and keep at
 * least one linearization if there is one:
 *
 *  1. No configuration (frontier, operations placed beyond it, state) is explored twice, nor one that differs only in
 *     having used more optional operations.
 *  2. Reads are placed as soon as they are legal, without trying alternatives.
 *  3. Of identical operations, the one that returns first goes first; of optional ones, the one that was called
 *     first.
 *  4. An optional operation is placed only if it changes the state, if that makes a difference to an operation that
 *     could come next, and if it does make one to the operation that does.
 *  5. If an operation can never become legal again (`Model.isLost`), the search goes back. It also looks at the next
 *     operations to be called.
 *  6. If some operations that could come next can be exchanged with the frontier's, and with all others that cannot
 *     (`Model.commute`), they wait until it has its place. In a linearization they can be moved behind it, since none
 *     of them returned before another was called.
 */
import type { Operation } from '../history.ts';
import type { Model } from '../models/index.ts';
import type { Budget } from '../verdict.ts';
import { Configurations, mix } from './configurations.ts';
import { type HistoryLayout, layOut } from './layout.ts';
import { lost, Transitions } from './transitions.ts';

export interface SearchBudget {
  /** Questions to the model, repeated ones included, and comparisons of configurations. */
  readonly steps: number;
  /** 32-bit words of memory for configurations and states. */
  readonly words: number;
  /** Called now and then; the search ends if it returns true. */
  isOver?(): boolean;
}

export interface SearchResult {
  readonly outcome: 'linearizable' | 'illegal' | 'undecided';
  /** The budget that ran out, if it is undecided. */
  readonly budget?: Budget;
  /**
   * The linearization, or else the longest partial one: the one with the furthest frontier, then with the most certain
   * operations.
   */
  readonly order: readonly Operation[];
  /** The state after `order`. */
  readonly state: unknown;
  /** The operation that returns first among those without a place in `order`. */
  readonly frontier: Operation | undefined;
  readonly steps: number;
}

/** The number of later operations that rule 5 looks at. */
const foresight = 8;
/** The choices between two calls of `isOver`. */
const choicesPerLook = 256;

/** Deterministic, including its cost in steps. */
export function search(history: readonly Operation[], model: Model, budget: SearchBudget): SearchResult {
  return new Search(layOut(history, model), model, budget).run();
}

/** A configuration that is being explored: the search returns to it when what it tried next has failed. */
interface Choice {
  readonly depth: number;
  readonly frontier: number;
  readonly state: number;
  /** The operations to try next. */
  readonly candidates: Iterator<number, void>;
}

class Search {
  readonly #layout: HistoryLayout;
  readonly #model: Model;
  readonly #budget: SearchBudget;
  readonly #transitions: Transitions;
  readonly #seen: Configurations;
  readonly #choices: Choice[] = [];

  /** The order so far, and the state after it. */
  readonly #order: Int32Array;
  #depth = 0;
  /** The number of certain operations in it. */
  #certainDepth = 0;
  #state: number;
  /** An index into `HistoryLayout.byReturn`. */
  #frontier = 0;
  readonly #isPlaced: Uint8Array;
  /** The certain operations without a place, by call: a circular list with the sentinel `HistoryLayout.certain`. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** The bits of the operations that are placed beyond the frontier, and a hash of the certain ones. */
  readonly #window: Int32Array;
  #hash = 0;

  /** The longest order so far. Its first `#shared` operations are those of the current one. */
  readonly #longest: Int32Array;
  #longestDepth = 0;
  #longestCertainDepth = -1;
  #longestFrontier = -1;
  #longestState = 0;
  #shared = 0;

  constructor(layout: HistoryLayout, model: Model, budget: SearchBudget) {
    const { operations, certain, identity, certainWords, optionalWords } = layout;
    this.#layout = layout;
    this.#model = model;
    this.#budget = budget;
    this.#transitions = new Transitions(model, operations, identity);
    this.#state = this.#transitions.initial;
    this.#order = new Int32Array(operations.length);
    this.#longest = new Int32Array(operations.length);
    this.#isPlaced = new Uint8Array(operations.length);
    this.#next = new Int32Array(certain + 1);
    this.#previous = new Int32Array(certain + 1);
    for (let at = 0; at <= certain; at++) {
      this.#next[at] = at === certain ? 0 : at + 1;
      this.#previous[at] = at === 0 ? certain : at - 1;
    }
    this.#window = new Int32Array(certainWords + optionalWords);
    this.#seen = new Configurations(this.#window, certainWords, budget.words);
  }

  run(): SearchResult {
    const { certain } = this.#layout;
    this.#enter();
    for (let turn = 1; this.#frontier < certain; turn++) {
      const choice = this.#choices.at(-1);
      if (choice === undefined) return this.#result('illegal');
      this.#returnTo(choice);
      const { value: operation } = choice.candidates.next();
      if (operation === undefined) {
        this.#choices.pop();
        continue;
      }
      if (turn % choicesPerLook === 0 && this.#budget.isOver?.()) return this.#result('undecided', 'time');
      if (this.#steps >= this.#budget.steps) return this.#result('undecided', 'steps');
      if (this.#seen.isFull(this.#transitions.states.words)) return this.#result('undecided', 'memory');
      const state = this.#transitions.after(this.#state, operation);
      if (state < 0 || this.#isPointless(operation, state)) continue;
      this.#place(operation, state);
      this.#enter();
    }
    return this.#result('linearizable');
  }

  get #steps(): number {
    return this.#transitions.questions + this.#seen.comparisons + this.#transitions.states.compared;
  }

  /** Begins to explore the current configuration, unless that is futile. */
  #enter(): void {
    this.#placeReads();
    if (this.#isHopeless() || !this.#seen.add(this.#hash, this.#frontier, this.#state)) return;
    this.#choices.push({
      depth: this.#depth,
      frontier: this.#frontier,
      state: this.#state,
      candidates: this.#candidates(),
    });
  }

  /** The operations that may come next: the frontier's own, other certain ones, then optional ones. */
  *#candidates(): Generator<number, void> {
    const { isReadOnly, byReturn } = this.#layout;
    const first = byReturn[this.#frontier]!;
    if (!isReadOnly[first]) yield first;
    for (const candidate of this.#bound(first) ?? this.#called()) {
      if (candidate !== first && !isReadOnly[candidate] && !this.#hasEarlierTwin(candidate)) yield candidate;
    }
  }

  /** The operations without a place that were called before the frontier returned. */
  *#called(): Generator<number, void> {
    const { operations, certain, call } = this.#layout;
    const deadline = this.#deadline;
    for (
      let candidate = this.#next[certain]!;
      candidate !== certain && call[candidate]! <= deadline;
      candidate = this.#next[candidate]!
    ) {
      yield candidate;
    }
    for (
      let candidate = certain;
      candidate < operations.length && call[candidate]! <= deadline;
      candidate++
    ) {
      if (this.#isPlaced[candidate] === 0) yield candidate;
    }
  }

  /** Rule 6: the frontier's operation, and those that cannot be exchanged with it, or with one of these, and so on. */
  #bound(first: number): readonly number[] | undefined {
    const { operations } = this.#layout;
    const { commute } = this.#model;
    if (commute === undefined) return undefined;
    const bound = [first];
    let others = [...this.#called()].filter((candidate) => candidate !== first);
    // The list grows while it is walked.
    for (const candidate of bound) {
      const canWait = (other: number): boolean => commute(operations[candidate]!, operations[other]!);
      bound.push(...others.filter((other) => !canWait(other)));
      others = others.filter(canWait);
    }
    return bound;
  }

  /** The time of the frontier: an operation may come next only if it was called by then. */
  get #deadline(): number {
    const { byReturn, returned } = this.#layout;
    return returned[byReturn[this.#frontier] ?? -1] ?? Number.NEGATIVE_INFINITY;
  }

  /** Rule 2. A read that is illegal stays so, since reads do not change the state: one pass is enough. */
  #placeReads(): void {
    const { certain, call, isReadOnly } = this.#layout;
    for (
      let candidate = this.#next[certain]!;
      candidate !== certain && call[candidate]! <= this.#deadline;
      candidate = this.#next[candidate]!
    ) {
      if (isReadOnly[candidate] && this.#transitions.after(this.#state, candidate) === this.#state)
        this.#place(candidate, this.#state);
    }
  }

  /** Rule 3. */
  #hasEarlierTwin(operation: number): boolean {
    const { twin, call } = this.#layout;
    const earlier = twin[operation]!;
    return earlier !== -1 && this.#isPlaced[earlier] === 0 && call[earlier]! <= this.#deadline;
  }

  /** Rule 4, for an operation that leads to another state. */
  #isPointless(operation: number, state: number): boolean {
    const { certain, isOverwrite } = this.#layout;
    if (operation >= certain && (state === this.#state || !this.#matters(state))) return true;
    const last = this.#order[this.#depth - 1] ?? 0;
    const before = this.#choices.at(-2);
    if (last < certain || before === undefined) return false;
    return isOverwrite[operation] === 1 || this.#transitions.after(before.state, operation) === state;
  }

  /**
   * Whether an operation could come next in another state, and lead to a different result than in the current one.
   */
  #matters(state: number): boolean {
    const { operations, certain, call, isOverwrite } = this.#layout;
    const deadline = this.#deadline;
    const isDifferent = (candidate: number): boolean => {
      if (isOverwrite[candidate]) return false;
      const to = this.#transitions.after(state, candidate);
      return to >= 0 && to !== this.#transitions.after(this.#state, candidate);
    };
    for (
      let candidate = this.#next[certain]!;
      candidate !== certain && call[candidate]! <= deadline;
      candidate = this.#next[candidate]!
    ) {
      if (isDifferent(candidate)) return true;
    }
    for (
      let candidate = certain;
      candidate < operations.length && call[candidate]! <= deadline;
      candidate++
    ) {
      if (this.#isPlaced[candidate] === 0 && isDifferent(candidate)) return true;
    }
    return false;
  }

  /** Rule 5. */
  #isHopeless(): boolean {
    if (this.#model.isLost === undefined || this.#frontier === this.#layout.certain) return false;
    const { certain, call } = this.#layout;
    const deadline = this.#deadline;
    let later = 0;
    for (
      let candidate = this.#next[certain]!;
      candidate !== certain && later < foresight;
      candidate = this.#next[candidate]!
    ) {
      if (call[candidate]! > deadline) later++;
      if (this.#transitions.after(this.#state, candidate) === lost && !this.#mayFollowOverwrite(candidate))
        return true;
    }
    return false;
  }

  /** Whether an overwrite without a place was called before an operation returned. */
  #mayFollowOverwrite(operation: number): boolean {
    const { operations, certain, call, returned, isOverwrite } = this.#layout;
    const end = returned[operation]!;
    for (
      let candidate = this.#next[certain]!;
      candidate !== certain && call[candidate]! <= end;
      candidate = this.#next[candidate]!
    ) {
      if (isOverwrite[candidate]) return true;
    }
    for (let candidate = certain; candidate < operations.length && call[candidate]! <= end; candidate++) {
      if (isOverwrite[candidate] && this.#isPlaced[candidate] === 0) return true;
    }
    return false;
  }

  #place(operation: number, state: number): void {
    const { certain, byReturn } = this.#layout;
    this.#order[this.#depth++] = operation;
    this.#isPlaced[operation] = 1;
    this.#toggle(operation);
    if (operation < certain) {
      this.#certainDepth++;
      // The operation keeps its own links, so that it can be put back.
      this.#next[this.#previous[operation]!] = this.#next[operation]!;
      this.#previous[this.#next[operation]!] = this.#previous[operation]!;
    }
    this.#state = state;
    // Operations behind the frontier need no bit: another one may have it now.
    while (this.#isPlaced[byReturn[this.#frontier]!]) this.#toggle(byReturn[this.#frontier++]!);
  }

  /** Takes back everything that was placed since. */
  #returnTo({ depth, frontier, state }: Choice): void {
    if (this.#depth === depth) return;
    this.#remember();
    const { certain, byReturn } = this.#layout;
    while (this.#frontier > frontier) this.#toggle(byReturn[--this.#frontier]!);
    while (this.#depth > depth) {
      const operation = this.#order[--this.#depth]!;
      this.#isPlaced[operation] = 0;
      this.#toggle(operation);
      if (operation >= certain) continue;
      this.#certainDepth--;
      this.#next[this.#previous[operation]!] = operation;
      this.#previous[this.#next[operation]!] = operation;
    }
    this.#state = state;
    this.#shared = Math.min(this.#shared, depth);
  }

  #toggle(operation: number): void {
    const bit = this.#layout.bit[operation]!;
    this.#window[bit >> 5]! ^= 1 << (bit & 31);
    if (operation < this.#layout.certain) this.#hash ^= mix(operation + 1);
  }

  /** Keeps the current order if it is the longest so far. */
  #remember(): void {
    if ((this.#frontier - this.#longestFrontier || this.#certainDepth - this.#longestCertainDepth) <= 0)
      return;
    this.#longest.set(this.#order.subarray(this.#shared, this.#depth), this.#shared);
    this.#shared = this.#longestDepth = this.#depth;
    this.#longestFrontier = this.#frontier;
    this.#longestCertainDepth = this.#certainDepth;
    this.#longestState = this.#state;
  }

  #stateAfter(order: readonly Operation[]): unknown {
    // The model may have simplified the state that was reached.
    if (this.#model.simplify === undefined) return this.#transitions.states.value(this.#longestState);
    return order.reduce((state, operation) => this.#model.step(state, operation), this.#model.initial);
  }

  #result(outcome: SearchResult['outcome'], budget?: Budget): SearchResult {
    this.#remember();
    const { operations, byReturn } = this.#layout;
    const order = Array.from(this.#longest.subarray(0, this.#longestDepth), (index) => operations[index]!);
    return {
      outcome,
      ...(budget !== undefined && { budget }),
      order,
      state: this.#stateAfter(order),
      frontier: operations[byReturn[this.#longestFrontier]!],
      steps: this.#steps,
    };
  }
}
