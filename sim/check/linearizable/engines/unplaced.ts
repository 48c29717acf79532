/**
 * Places for refused cas in a linearization of all other operations. They change nothing, so a history that has no
 * linearization without them has none with them. They only need a moment at which another value was stored.
 */
import type { Blocks } from './blocks.ts';
import { type Chains, none } from './chains.ts';
import { ascending, firstAtLeast } from './order.ts';
import { Kind, type RegisterHistory } from './register-history.ts';

/** A refused cas that has no place in an order of blocks. */
export interface UnplacedCas {
  readonly operation: number;
  /** The write of the value that is stored wherever the cas could come; `none` for the initial value. */
  readonly writer: number;
  /** The place of the writer's block in the order. */
  readonly place: number;
}

/**
 * The refused cas that have no place in the given order of blocks; another order may have one.
 *
 * Let a refused cas come after the first k operations. Then it must not return before one of them was called, nor be
 * called after one of the others returned. The latest call before k and the earliest return from k on both grow with
 * k, so the possible k form a range. The cas are placed by call, each at the first k of its range where its value is
 * not stored, and not before the place of a refused cas that precedes it. So no place is later than necessary, and
 * none is missed in this order.
 */
export function findUnplaced(
  register: RegisterHistory,
  chains: Chains,
  blocks: Blocks,
  order: Int32Array,
): UnplacedCas[] {
  const { count, kind, from, to, call, returned, initial } = register;
  const refused: number[] = [];
  for (let operation = 0; operation < count; operation++) {
    if (kind[operation] === Kind.refused) refused.push(operation);
  }
  if (refused.length === 0) return [];
  const { sequence, placeOf } = sequenceOf(register, chains, blocks, order);
  const length = sequence.length;
  // After k operations: the latest call before, the earliest return from there on, the stored value, the number of
  // operations up to the last write, and the next k at which another value is stored.
  const latestCall = new Float64Array(length + 1).fill(Number.NEGATIVE_INFINITY);
  const earliestReturn = new Float64Array(length + 1).fill(Number.POSITIVE_INFINITY);
  const stored = new Int32Array(length + 1).fill(initial);
  const writtenAt = new Int32Array(length + 1);
  const nextChange = new Int32Array(length + 1).fill(length + 1);
  for (let k = 0; k < length; k++) {
    const operation = sequence[k]!;
    const isWrite = to[operation] !== none;
    latestCall[k + 1] = Math.max(latestCall[k]!, call[operation]!);
    stored[k + 1] = isWrite ? to[operation]! : stored[k]!;
    writtenAt[k + 1] = isWrite ? k + 1 : writtenAt[k]!;
  }
  for (let k = length - 1; k >= 0; k--) {
    earliestReturn[k] = Math.min(earliestReturn[k + 1]!, returned[sequence[k]!]!);
    nextChange[k] = stored[k] === stored[k + 1] ? nextChange[k + 1]! : k + 1;
  }
  const byCall = ascending(Float64Array.from(refused, (operation) => call[operation]!));
  const byReturn = ascending(Float64Array.from(refused, (operation) => returned[operation]!));
  const place = new Int32Array(refused.length);
  const unplaced: UnplacedCas[] = [];
  let returnedBefore = 0;
  let floor = 0;
  for (const at of byCall) {
    const operation = refused[at]!;
    const called = call[operation]!;
    for (; returned[refused[byReturn[returnedBefore]!]!]! < called; returnedBefore++) {
      floor = Math.max(floor, place[byReturn[returnedBefore]!]!);
    }
    const lowest = Math.max(floor, firstAtLeast(earliestReturn, called));
    const next = stored[lowest] === from[operation] ? nextChange[lowest]! : lowest;
    if (next <= length && latestCall[next]! <= returned[operation]!) {
      place[at] = next;
      continue;
    }
    const written = writtenAt[lowest]! - 1;
    unplaced.push({ operation, writer: sequence[written] ?? none, place: placeOf[written] ?? none });
  }
  return unplaced;
}

/** All operations except refused cas, block by block; and for each the place of its block. */
function sequenceOf(
  register: RegisterHistory,
  { isObserved, replacement, happened }: Chains,
  blocks: Blocks,
  order: Int32Array,
): { readonly sequence: Int32Array; readonly placeOf: Int32Array } {
  const { count, kind, from, to, call } = register;
  // The reads of each value as a linked list, by call.
  const head = new Int32Array(register.values.count).fill(none);
  const next = new Int32Array(count).fill(none);
  for (const operation of ascending(call).reverse()) {
    if (kind[operation] !== Kind.read) continue;
    const value = from[operation]!;
    next[operation] = head[value]!;
    head[value] = operation;
  }
  const sequence = new Int32Array(count);
  const placeOf = new Int32Array(count);
  let length = 0;
  for (let place = 0; place < order.length; place++) {
    const root = blocks.root[order[place]!]!;
    const begin = length;
    if (root !== none && happened[root] === 1) sequence[length++] = root;
    let value = root === none ? register.initial : to[root]!;
    while (isObserved[value] === 1) {
      for (let read = head[value]!; read !== none; read = next[read]!) sequence[length++] = read;
      const cas = replacement[value]!;
      if (cas === none) break;
      sequence[length++] = cas;
      value = to[cas]!;
    }
    placeOf.fill(place, begin, length);
  }
  return { sequence: sequence.subarray(0, length), placeOf: placeOf.subarray(0, length) };
}
