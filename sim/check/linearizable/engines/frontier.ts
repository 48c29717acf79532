/**
 * Registers with reads and writes only, whose values may be written repeatedly: a sweep over calls and returns in the
 * order of time. It keeps a *frontier* of configurations, each a possible state of affairs, and drops those that are
 * worse than another one.
 *
 * A configuration consists of the value `stored`; the time `since` when it was written; which pending writes have
 * been used; and which pending reads have not been satisfied. Nothing takes effect before it must, which is when an
 * operation returns:
 *
 * - A read is satisfied if its value is stored when it is called, or becomes stored while it is pending.
 * - If a write returns unused, there are two choices. *Hide* it, if it was called before `since`: just before the
 *   write at `since` it was stored for a moment, and satisfied the pending reads of its value that had been called
 *   before `since`. Or *show* it: it is stored now, `since` is now, and all pending reads of its value are satisfied.
 * - If a read returns unsatisfied, hide or show an unused pending write of its value: of those called in time, the
 *   one that returns first. A write of unknown outcome never returns and comes last.
 *
 * Soundness: every configuration is a linearization of the operations that returned or were used, so an accepted
 * history has one.
 *
 * Completeness: follow any linearization L. Invariant: there is always a configuration c such that what L has done and c
 * has not consists of pending operations, each of which either was called before `since` and could be hidden there (a
 * read together with a write of its value), or comes in L after everything that c has done. Calls preserve the invariant.
 * When x returns, L has done it. If c has not, either it can be hidden, and c hides it; or c shows it, or the write
 * that x read from. What L has done before that write is pending, so it was called before now, which is the new
 * `since`, and can be hidden there from now on; reads of the old value were satisfied when they were called. If c
 * uses another write w' of the value than the w of L, exchange the two in L: w' returns no later than w, so w can
 * take its place, and w' was called in time.
 *
 * Configuration a is no worse than b if it stores the same value (or that of b is *dead*: no read of it is still to
 * return), its `since` is no earlier, and every write used and every read unsatisfied in a is so in b as well: what
 * is used in b and pending in a was called before the `since` of b, so it can be hidden in a. It follows that a write
 * of a dead value need not be shown while something better is stored, and that over a dead value everything is shown.
 */

import { ascending } from './order.ts';
import { Kind, type RegisterHistory } from './register-history.ts';
import type { EventSweep } from './sweep.ts';

export interface FrontierBudget {
  /** The most configurations to create and compare. */
  readonly steps: number;
  /**
   * A frontier with more configurations is cut to half of this: those that used the fewest writes of unknown outcome.
   */
  readonly width: number;
  isOver?(): boolean;
}

/** The returns between two calls of `isOver`. */
const returnsPerLook = 1024;

export interface FrontierResult {
  /** `stuck`: no configuration can satisfy the read `operation`. */
  readonly outcome: 'ordered' | 'stuck' | 'out of steps';
  /** Whether the frontier was cut: then `stuck` proves nothing. */
  readonly isCut: boolean;
  /** The operation at which the sweep ended, or -1 if it reached the end. */
  readonly operation: number;
  readonly steps: number;
  /** The most configurations at any time. */
  readonly width: number;
}

const dead = -1;
/** Instead of a write: one of unknown outcome, or none at all. */
const unknownWrite = -1;
const noWrite = -2;

// A configuration is a row of integers: the stored value, `since`, a bit for each slot, and for each tally the number
// of writes used. Each pending operation has a *slot*, and each value that writes of unknown outcome store has a *tally*.
const storedField = 0;
const sinceField = 1;
const bitsField = 2;

export function sweepFrontier(
  register: RegisterHistory,
  sweep: EventSweep,
  budget: FrontierBudget,
): FrontierResult {
  const { kind, from, to, returned } = register;
  const { events, calledAt, slot, slots, tally, lastRead, unknownStart, unknownCalls } = sweep;
  const tallyField = bitsField + ((slots + 31) >>> 5);
  const size = tallyField + sweep.tallies;
  let frontier = new Int32Array(size * 16);
  let next = new Int32Array(size * 16);
  let width = 1;
  let nextWidth = 0;
  let steps = 0;
  let widthMax = 1;
  let isCut = false;
  const pendingReads = new Pending(register.values.count, register.count);
  const pendingWrites = new Pending(register.values.count, register.count);

  // The bit of an operation: its field, and its place in it.
  const fieldOf = (operation: number): number => bitsField + (slot[operation]! >> 5);
  const bitOf = (operation: number): number => 1 << (slot[operation]! & 31);
  const isSet = (configuration: number, operation: number): boolean =>
    (frontier[configuration + fieldOf(operation)]! & bitOf(operation)) !== 0;

  /** Copies a configuration to the end of the next frontier, where it can be changed and then offered. */
  function copy(source: number): number {
    const target = nextWidth * size;
    if (target + size > next.length) {
      const larger = new Int32Array(next.length * 2);
      larger.set(next);
      next = larger;
    }
    for (let field = 0; field < size; field++) next[target + field] = frontier[source + field]!;
    steps++;
    return target;
  }

  function isNoWorse(left: number, right: number): boolean {
    const stored = next[right + storedField]!;
    if (stored !== dead && stored !== next[left + storedField]) return false;
    if (next[left + sinceField]! < next[right + sinceField]!) return false;
    for (let field = bitsField; field < tallyField; field++) {
      if ((next[left + field]! & ~next[right + field]!) !== 0) return false;
    }
    for (let field = tallyField; field < size; field++) {
      if (next[left + field]! > next[right + field]!) return false;
    }
    return true;
  }

  /** Keeps the copy at the end of the next frontier unless another one is no worse, and drops those that are worse. */
  function offer(): void {
    const last = nextWidth * size;
    steps += nextWidth;
    for (let at = 0; at < last; at += size) if (isNoWorse(at, last)) return;
    let kept = 0;
    for (let at = 0; at < last; at += size) {
      if (isNoWorse(last, at)) continue;
      if (at !== kept) next.copyWithin(kept, at, at + size);
      kept += size;
    }
    if (kept !== last) next.copyWithin(kept, last, last + size);
    nextWidth = kept / size + 1;
  }

  /** Satisfies the pending reads of a value that were called before an event. */
  function satisfy(target: number, value: number, before: number): void {
    for (let read = pendingReads.first(value); read !== -1; read = pendingReads.after(read)) {
      if (calledAt[read]! < before) next[target + fieldOf(read)]! &= ~bitOf(read);
    }
  }

  /** The unused write of a value, called before an event, that returns first. */
  function writeFor(configuration: number, value: number, before: number): number {
    let best = noWrite;
    for (let write = pendingWrites.first(value); write !== -1; write = pendingWrites.after(write)) {
      if (calledAt[write]! >= before || isSet(configuration, write)) continue;
      if (best === noWrite || returned[write]! < returned[best]!) best = write;
    }
    const count = tally[value]!;
    if (best !== noWrite || count === -1) return best;
    const unknown = unknownStart[value]! + frontier[configuration + tallyField + count]!;
    const isCalled = unknown < unknownStart[value + 1]! && unknownCalls[unknown]! < before;
    return isCalled ? unknownWrite : noWrite;
  }

  function use(target: number, write: number, value: number): void {
    if (write === unknownWrite) next[target + tallyField + tally[value]!]!++;
    else next[target + fieldOf(write)]! |= bitOf(write);
  }

  /** Frees the slot of an operation that returns, and the value if this was its last read. */
  function finish(target: number, operation: number, at: number): void {
    next[target + fieldOf(operation)]! &= ~bitOf(operation);
    const value = from[operation]!;
    if (value === -1 || lastRead[value] !== at) return;
    if (next[target + storedField] === value) next[target + storedField] = dead;
    if (tally[value] !== -1) next[target + tallyField + tally[value]!] = 0;
  }

  /** Adds the configurations that can follow when an operation returns. */
  function advance(configuration: number, operation: number, at: number): void {
    const isRead = kind[operation] === Kind.read;
    // For a write, the bit says that it was used; for a read, that it is not satisfied yet.
    const isDone = isSet(configuration, operation) !== isRead;
    if (isDone) {
      finish(copy(configuration), operation, at);
      offer();
      return;
    }
    const value = isRead ? from[operation]! : to[operation]!;
    const since = frontier[configuration + sinceField]!;
    const isUseful = lastRead[value]! > at;
    const isHideable = calledAt[operation]! < since && frontier[configuration + storedField] !== dead;
    const hidden = !isHideable ? noWrite : isRead ? writeFor(configuration, value, since) : operation;
    if (hidden !== noWrite) {
      const target = copy(configuration);
      use(target, hidden, value);
      satisfy(target, value, since);
      finish(target, operation, at);
      offer();
      if (!isUseful) return;
    }
    const shown = isRead ? writeFor(configuration, value, at) : operation;
    if (shown === noWrite) return;
    const target = copy(configuration);
    use(target, shown, value);
    next[target + storedField] = isUseful ? value : dead;
    next[target + sinceField] = at;
    satisfy(target, value, at);
    finish(target, operation, at);
    offer();
  }

  /** Whether an operation is done in every configuration, so that its return only frees its slot. */
  function isDoneEverywhere(operation: number, at: number): boolean {
    const isRead = kind[operation] === Kind.read;
    if (isRead && lastRead[from[operation]!] === at) return false;
    for (let offset = 0; offset < width * size; offset += size)
      if (isSet(offset, operation) === isRead) return false;
    return true;
  }

  function cut(): void {
    isCut = true;
    const used = new Float64Array(nextWidth);
    for (let at = 0; at < nextWidth; at++) {
      for (let field = tallyField; field < size; field++) used[at]! += next[at * size + field]!;
    }
    const kept = ascending(used)
      .subarray(0, Math.max(1, budget.width >> 1))
      .sort();
    for (let at = 0; at < kept.length; at++) {
      next.copyWithin(at * size, kept[at]! * size, (kept[at]! + 1) * size);
    }
    nextWidth = kept.length;
  }

  const result = (outcome: FrontierResult['outcome'], operation: number): FrontierResult => {
    return { outcome, isCut, operation, steps, width: widthMax };
  };

  frontier[storedField] = lastRead[register.initial] === -1 ? dead : register.initial;
  frontier[sinceField] = -1;
  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    if (event >= 0) {
      if (kind[event] === Kind.read) {
        pendingReads.add(event, from[event]!);
        for (let offset = 0; offset < width * size; offset += size) {
          if (frontier[offset + storedField] !== from[event])
            frontier[offset + fieldOf(event)]! |= bitOf(event);
        }
      } else if (slot[event] !== -1) pendingWrites.add(event, to[event]!);
      continue;
    }
    // A negative event is the return of the operation `~event`.
    const operation = ~event;
    const isRead = kind[operation] === Kind.read;
    const isDone = isDoneEverywhere(operation, at);
    nextWidth = 0;
    for (let offset = 0; offset < width * size; offset += size) {
      if (isDone) frontier[offset + fieldOf(operation)]! &= ~bitOf(operation);
      else advance(offset, operation, at);
    }
    if (isRead) pendingReads.remove(operation, from[operation]!);
    else pendingWrites.remove(operation, to[operation]!);
    if (isDone) continue;
    if (nextWidth === 0) return result('stuck', operation);
    if (steps > budget.steps || (at % returnsPerLook === 0 && budget.isOver?.())) {
      return result('out of steps', operation);
    }
    if (nextWidth > budget.width) cut();
    [frontier, next] = [next, frontier];
    width = nextWidth;
    if (width > widthMax) widthMax = width;
  }
  return result('ordered', -1);
}

/** Pending operations by value, as doubly linked lists; -1 marks an end. */
class Pending {
  readonly #first: Int32Array;
  readonly #next: Int32Array;
  readonly #previous: Int32Array;

  constructor(values: number, operations: number) {
    this.#first = new Int32Array(values).fill(-1);
    this.#next = new Int32Array(operations).fill(-1);
    this.#previous = new Int32Array(operations).fill(-1);
  }

  first(value: number): number {
    return this.#first[value]!;
  }

  after(operation: number): number {
    return this.#next[operation]!;
  }

  add(operation: number, value: number): void {
    const next = this.#first[value]!;
    this.#next[operation] = next;
    this.#previous[operation] = -1;
    if (next !== -1) this.#previous[next] = operation;
    this.#first[value] = operation;
  }

  remove(operation: number, value: number): void {
    const [next, previous] = [this.#next[operation]!, this.#previous[operation]!];
    if (previous === -1) this.#first[value] = next;
    else this.#next[previous] = next;
    if (next !== -1) this.#previous[next] = previous;
  }
}
