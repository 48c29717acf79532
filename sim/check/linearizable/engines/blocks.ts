/**
 * The chains of a register as blocks of time. A block is a chain that every linearization keeps together; `first` is
 * the earliest return in it, `last` the latest call. Block i comes before block j if some operation of i precedes one
 * of j, that is, if first(i) < last(j).
 *
 * A history is linearizable exactly if no two blocks must each come before the other. No longer cycle need be looked
 * for: in a cycle, take the block with the smallest `first`. It comes before whatever its predecessor comes after, so
 * these two already contradict each other (Gibbons & Korach, *Testing Shared Memories*, SIAM J. Comput. 1997, §4, who
 * call blocks with first < last forward zones, and the others backward zones).
 */

import { type Chains, none } from './chains.ts';
import { ascending, firstAtLeast } from './order.ts';
import { Kind, type RegisterHistory } from './register-history.ts';

/** Arrays are indexed by block. */
export interface Blocks {
  readonly count: number;
  /** The write that begins the block; `none` for the block of the initial value. */
  readonly root: Int32Array;
  readonly first: Float64Array;
  readonly last: Float64Array;
  /** The operations that return first and are called last; `none` for the initial value itself. */
  readonly firstOperation: Int32Array;
  readonly lastOperation: Int32Array;
}

/** An operation returned before one was called that its chain puts earlier. */
export interface Reversal {
  readonly later: number;
  readonly earlier: number;
}

/** Walks every chain from its root. Each operation comes after all of the levels before it. */
export function blocksOf(register: RegisterHistory, chains: Chains): Blocks | Reversal {
  const { count, kind, from, to, call, returned } = register;
  const { isObserved, replacement, happened } = chains;
  const valueCount = register.values.count;
  // By value: the read that returned first, and the one that was called last.
  const firstRead = new Int32Array(valueCount).fill(none);
  const lastRead = new Int32Array(valueCount).fill(none);
  const roots = [none];
  for (let operation = 0; operation < count; operation++) {
    if (kind[operation] === Kind.write && happened[operation] === 1) roots.push(operation);
    if (kind[operation] !== Kind.read) continue;
    const value = from[operation]!;
    const early = firstRead[value]!;
    if (early === none || returned[operation]! < returned[early]!) firstRead[value] = operation;
    const late = lastRead[value]!;
    if (late === none || call[operation]! > call[late]!) lastRead[value] = operation;
  }
  const first = new Float64Array(roots.length);
  const last = new Float64Array(roots.length);
  const firstOperation = new Int32Array(roots.length);
  const lastOperation = new Int32Array(roots.length);
  // Without temporary lists, since histories have millions of blocks.
  for (let block = 0; block < roots.length; block++) {
    const root = roots[block]!;
    let early = root;
    let late = root;
    let firstReturn = root === none ? Number.NEGATIVE_INFINITY : returned[root]!;
    let lastCall = root === none ? Number.NEGATIVE_INFINITY : call[root]!;
    let value = root === none ? register.initial : to[root]!;
    while (isObserved[value] === 1) {
      const reader = firstRead[value]!;
      if (reader !== none) {
        if (returned[reader]! < lastCall) return { later: reader, earlier: late };
        if (returned[reader]! < firstReturn) {
          firstReturn = returned[reader]!;
          early = reader;
        }
        const lastReader = lastRead[value]!;
        if (call[lastReader]! > lastCall) {
          lastCall = call[lastReader]!;
          late = lastReader;
        }
      }
      const cas = replacement[value]!;
      if (cas === none) break;
      if (returned[cas]! < lastCall) return { later: cas, earlier: late };
      if (returned[cas]! < firstReturn) {
        firstReturn = returned[cas]!;
        early = cas;
      }
      if (call[cas]! > lastCall) {
        lastCall = call[cas]!;
        late = cas;
      }
      value = to[cas]!;
    }
    first[block] = firstReturn;
    last[block] = lastCall;
    firstOperation[block] = early;
    lastOperation[block] = late;
  }
  return { count: roots.length, root: Int32Array.from(roots), first, last, firstOperation, lastOperation };
}

/** Two blocks that must each come before the other. */
export interface Crossing {
  readonly forward: number;
  readonly other: number;
}

/** A linear order of the blocks, or two that contradict each other. */
export function orderOf({ count, first, last }: Blocks): Int32Array | Crossing {
  const forward: number[] = [];
  const backward: number[] = [];
  for (let block = 0; block < count; block++) {
    if (first[block]! < last[block]!) forward.push(block);
    // The initial value is not a block if it was never observed.
    else if (last[block] !== Number.NEGATIVE_INFINITY) backward.push(block);
  }
  const begins = new Float64Array(forward.length);
  for (let at = 0; at < forward.length; at++) begins[at] = first[forward[at]!]!;
  const sorted = ascending(begins).map((at) => forward[at]!);
  begins.sort();
  for (let at = 1; at < sorted.length; at++) {
    const before = sorted[at - 1]!;
    const after = sorted[at]!;
    // Forward blocks that do not cross follow each other, so it is enough to compare neighbours.
    if (first[after]! < last[before]!) return { forward: before, other: after };
  }
  for (const block of backward) {
    const covering = sorted[firstAtLeast(begins, last[block]!) - 1];
    if (covering !== undefined && first[block]! < last[covering]!) return { forward: covering, other: block };
  }
  // A forward block takes the place of its first return, a backward one that of its last call. So if first(i) <
  // last(j), i comes first:
  // - A backward i is at last(i) ≤ first(i), which is before last(j); and no later than first(j) if j is forward,
  //   since they do not cross.
  // - A forward i is at first(i), which is before last(j); and a forward j that does not cross it comes after it. At
  //   equal places backward blocks come first, since none of them has to come after a forward block that begins
  //   there.
  const placed = backward.concat(forward);
  const places = new Float64Array(placed.length);
  for (let at = 0; at < placed.length; at++) {
    places[at] = at < backward.length ? last[placed[at]!]! : first[placed[at]!]!;
  }
  return ascending(places).map((at) => placed[at]!);
}
