/** From reads and writes without a linearization to a few of them that have none. */

import { ascending } from './order.ts';
import { Kind, type RegisterHistory, selected } from './register-history.ts';

/**
 * Leaves out more and more operations as long as `hasNone` says that the rest has no linearization. A read is left
 * out together with the last write of its value, so that the rest does not contradict itself only because that is
 * missing.
 * @param stuck the operation whose return shows the contradiction: later calls are not needed
 * @param operationsMax how many operations `hasNone` may be asked about, in total
 */
export function shrunk(
  register: RegisterHistory,
  stuck: number,
  hasNone: (register: RegisterHistory) => boolean,
  operationsMax: number,
): number[] {
  const end = register.returned[stuck]!;
  const before = [...ascending(register.call)].filter((operation) => register.call[operation]! <= end);
  let left = operationsMax;
  const isEnough = (operations: readonly number[]): boolean => {
    left -= operations.length;
    return hasNone(selected(register, operations));
  };
  let core = before;
  for (let size = 8; size < before.length; size *= 2) {
    const recent = before.slice(-size);
    if (!recent.includes(stuck)) recent.unshift(stuck);
    const window = withWriters(register, recent);
    if (!isEnough(window)) continue;
    core = window;
    break;
  }
  for (let size = core.length >> 1; size >= 1; size = size === 1 ? 0 : (size + 1) >> 1) {
    for (let at = 0; at < core.length && left > 0;) {
      const candidate = withWriters(register, core.toSpliced(at, size));
      if (candidate.length > 0 && isEnough(candidate)) core = candidate;
      else at += size;
    }
  }
  return core;
}

/** Leaves out reads of values that none of the other operations can have written in time. */
function withWriters(
  { kind, from, to, call, returned, initial }: RegisterHistory,
  operations: readonly number[],
): number[] {
  const firstCall = new Map<number, number>([[initial, Number.NEGATIVE_INFINITY]]);
  for (const operation of operations) {
    const [value, called] = [to[operation]!, call[operation]!];
    if (value !== -1) firstCall.set(value, Math.min(firstCall.get(value) ?? called, called));
  }
  return operations.filter(
    (operation) =>
      kind[operation] !== Kind.read ||
      (firstCall.get(from[operation]!) ?? Number.POSITIVE_INFINITY) <= returned[operation]!,
  );
}
