import type { Operation } from '../../history.ts';
import { none } from './chains.ts';
import type { RegisterHistory } from './register-history.ts';

const operationsMax = 6;

/**
 * Completes a few contradicting operations of a register, so that they have no linearization on their own. Adds a
 * read of the value of each write of unknown outcome, which shows that it took effect; and, while there is room, the
 * writers of the values that were read. Without its writer a value seems to come from nowhere, which is illegal too.
 * @param happened by operation: 1 if it certainly took effect
 */
export function withLineage(
  { operations, count, from, to, returned }: RegisterHistory,
  happened: Uint8Array,
  conflict: readonly number[],
): Operation[] {
  const chosen = new Set(conflict.filter((operation) => operation !== none));
  // By value: the operation that found it and returned first, and one that wrote it.
  const finder = new Map<number, number>();
  const writer = new Map<number, number>();
  for (let operation = 0; operation < count; operation++) {
    if (to[operation] !== none) writer.set(to[operation]!, operation);
    const value = from[operation]!;
    if (value === none || happened[operation] === 0) continue;
    const known = finder.get(value);
    if (known === undefined || returned[operation]! < returned[known]!) finder.set(value, operation);
  }
  // The set grows while it is walked.
  for (const operation of chosen) {
    if (Number.isFinite(returned[operation])) continue;
    const witness = finder.get(to[operation]!);
    if (witness !== undefined) chosen.add(witness);
  }
  for (const operation of chosen) {
    const source = writer.get(from[operation]!);
    if (source !== undefined && chosen.size < operationsMax) chosen.add(source);
  }
  return [...chosen].map((operation) => operations[operation]!);
}
