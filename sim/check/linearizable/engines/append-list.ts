/**
 * Lists to which each element is appended once. The longest read fixes the order of its elements, every other read
 * must be a prefix of it, and all other elements were appended later. Linear in the size of the reads.
 */
import { maxBy } from '../../collections.ts';
import type { Operation } from '../../history.ts';
import { show } from '../../plain.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { OperationLevels, type Reversed } from './levels.ts';
import { ValueNumbers } from './values.ts';

export const appendListEngine: LinearizabilityEngine = {
  name: 'longest read',
  models: ['append-list'],
  judge(history, model) {
    if ((model.initial as readonly unknown[]).length > 0) {
      return { verdict: 'undecided', reason: 'the list is not empty at the start' };
    }
    const values = new ValueNumbers();
    // By the number of the element.
    const appends: Operation[] = [];
    const reads: Operation[] = [];
    let repeated: Operation | undefined;
    for (const operation of history) {
      if (operation.f === 'append') {
        if (values.number(operation.value) < appends.length) repeated = operation;
        else appends.push(operation);
      } else if (operation.type === 'ok') reads.push(operation);
    }
    const longest = maxBy(reads, (read) => listOf(read).length);
    const order = longest === undefined ? [] : listOf(longest).map((element) => values.find(element));
    const wrong = longest && wrongRead(reads, longest, values, order);
    if (wrong !== undefined) return wrong;
    if (repeated !== undefined) {
      return { verdict: 'undecided', reason: `${show(repeated.value)} is appended more than once` };
    }
    return wrongOrder(appends, reads, longest, order) ?? { verdict: 'linearizable' };
  },
};

const listOf = ({ output }: Operation): readonly unknown[] => (output ?? []) as readonly unknown[];

/** A read that contains an element which was never appended, or that is not a prefix of the longest one. */
function wrongRead(
  reads: readonly Operation[],
  longest: Operation,
  values: ValueNumbers,
  order: readonly number[],
): Illegal | undefined {
  for (const read of reads) {
    const list = listOf(read);
    for (let place = 0; place < list.length; place++) {
      const number = values.find(list[place]);
      if (number === -1) {
        const why = `${named(read)} contains ${show(list[place])}, which was never appended`;
        return illegalBecause('read-of-unwritten', why, [read]);
      }
      if (number === order[place]) continue;
      const why =
        `${named(read)}, which returned at ${returnedAt(read)}, has ${show(list[place])} as its element ` +
        `${place + 1}, but in ${named(longest)}, which returned at ${returnedAt(longest)}, that is ` +
        `${show(listOf(longest)[place])}`;
      return illegalBecause('no-prefix', why, [read, longest]);
    }
  }
  return undefined;
}

function wrongOrder(
  appends: readonly Operation[],
  reads: readonly Operation[],
  longest: Operation | undefined,
  order: readonly number[],
): Illegal | undefined {
  const isListed = new Uint8Array(appends.length);
  for (const number of order) {
    if (isListed[number] === 0) {
      isListed[number] = 1;
      continue;
    }
    const [append, read] = [appends[number]!, longest!];
    const why = `${named(read)} contains ${show(append.value)} twice, but it was appended only once: ${named(append)}`;
    return illegalBecause('appended-once-read-twice', why, [read, append]);
  }
  const levels = new OperationLevels();
  const reversed = ({ later, earlier }: Reversed): Illegal => {
    const rule = later.f === 'read' ? 'stale-or-early-read' : 'appended-too-late';
    const why =
      `${named(later)} had returned at ${returnedAt(later)}, before ${named(earlier)} was called at ` +
      `${calledAt(earlier)}; but the longest read${longest === undefined ? '' : `, ${named(longest)},`} ` +
      `shows that it came later`;
    return illegalBecause(rule, why, longest === undefined ? [later, earlier] : [later, earlier, longest]);
  };
  const byLength = reads.toSorted((left, right) => listOf(left).length - listOf(right).length);
  let next = 0;
  for (let length = 0; length <= order.length; length++) {
    levels.next();
    let conflict = length === 0 ? undefined : levels.add(appends[order[length - 1]!]!);
    levels.next();
    for (; next < byLength.length && listOf(byLength[next]!).length === length; next++) {
      conflict ??= levels.add(byLength[next]!);
    }
    if (conflict !== undefined) return reversed(conflict);
  }
  levels.next();
  for (const [number, append] of appends.entries()) {
    const conflict = isListed[number] === 1 ? undefined : levels.conflict(append);
    if (conflict !== undefined) return reversed(conflict);
  }
  return undefined;
}
