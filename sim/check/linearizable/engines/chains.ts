/**
 * Who wrote what was read, and what replaced it, in a register whose observed values were each written only once.
 *
 * The operations fall into *chains*: a write, the reads of its value, the cas that expected it, the reads of what
 * that cas wrote, and so on. Since no value returns, every linearization keeps the operations of a chain together in
 * this order: no other write can come between two of them. One chain starts with the initial value.
 */
import { Kind, type RegisterHistory } from './register-history.ts';

/** Marks the writer of the initial value. */
const initially = -2;
export const none = -1;

export interface Chains {
  /** By value: 1 if a read or a successful cas found it. */
  readonly isObserved: Uint8Array;
  /** By value: the cas that replaced it, or `none`. */
  readonly replacement: Int32Array;
  /** By operation: 1 if it certainly took effect, because it succeeded or its value was observed. */
  readonly happened: Uint8Array;
}

export type Shape = { readonly happened: Uint8Array } & (
  | { readonly kind: 'chains'; readonly chains: Chains }
  /** An observed value was written several times. */
  | { readonly kind: 'repeated'; readonly value: number }
  /** An operation found a value that was never written. */
  | { readonly kind: 'unwritten'; readonly operation: number }
  /** Two cas replaced the same value, although it was written once. */
  | { readonly kind: 'replaced twice'; readonly operations: readonly [number, number] }
  /** Each of some cas expected what another of them wrote, so none can have been the first. */
  | { readonly kind: 'ring'; readonly operation: number }
);

export function shapeOf(register: RegisterHistory): Shape {
  const { count, kind, from, to, returned } = register;
  const valueCount = register.values.count;
  const isObserved = new Uint8Array(valueCount);
  const writer = new Int32Array(valueCount).fill(none);
  const isRepeated = new Uint8Array(valueCount);
  const happened = new Uint8Array(count);
  const observed: number[] = [];
  const observe = (value: number): void => {
    if (value === none || isObserved[value] === 1) return;
    isObserved[value] = 1;
    observed.push(value);
  };
  writer[register.initial] = initially;
  for (let operation = 0; operation < count; operation++) {
    const written = to[operation]!;
    if (written !== none) {
      if (writer[written] === none) writer[written] = operation;
      else isRepeated[written] = 1;
    }
    if (kind[operation] === Kind.refused || returned[operation] === Number.POSITIVE_INFINITY) continue;
    happened[operation] = 1;
    observe(from[operation]!);
  }
  // The only writer of an observed value took effect, so it observed the value that it expected.
  for (let value = observed.pop(); value !== undefined; value = observed.pop()) {
    const source = writer[value]!;
    if (isRepeated[value] === 1 || source < 0 || happened[source] === 1) continue;
    happened[source] = 1;
    observe(from[source]!);
  }
  const replacement = new Int32Array(valueCount).fill(none);
  let repeated = none;
  let rival = none;
  let hasCas = false;
  for (let operation = 0; operation < count; operation++) {
    const found = from[operation]!;
    if (happened[operation] === 0 || found === none) continue;
    if (writer[found] === none) return { happened, kind: 'unwritten', operation };
    if (isRepeated[found] === 1) repeated = found;
    if (kind[operation] !== Kind.cas) continue;
    hasCas = true;
    if (replacement[found] === none) replacement[found] = operation;
    else rival = operation;
  }
  if (repeated !== none) return { happened, kind: 'repeated', value: repeated };
  if (rival !== none) {
    return { happened, kind: 'replaced twice', operations: [replacement[from[rival]!]!, rival] };
  }
  const chains = { isObserved, replacement, happened };
  const operation = hasCas ? unreachedCas(register, chains) : none;
  return operation === none ? { happened, kind: 'chains', chains } : { happened, kind: 'ring', operation };
}

/** A cas that is in no chain with a beginning, or `none`. */
function unreachedCas(
  { count, kind, to, initial }: RegisterHistory,
  { replacement, happened, isObserved }: Chains,
): number {
  const isReached = new Uint8Array(count);
  const follow = (start: number): void => {
    for (let value = start; isObserved[value] === 1;) {
      const cas = replacement[value]!;
      if (cas === none) return;
      isReached[cas] = 1;
      value = to[cas]!;
    }
  };
  follow(initial);
  for (let operation = 0; operation < count; operation++) {
    if (kind[operation] === Kind.write && happened[operation] === 1) follow(to[operation]!);
  }
  for (let operation = 0; operation < count; operation++) {
    if (kind[operation] === Kind.cas && happened[operation] === 1 && isReached[operation] === 0)
      return operation;
  }
  return none;
}
