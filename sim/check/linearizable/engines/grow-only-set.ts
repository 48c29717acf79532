/**
 * Sets that only grow. Sorted by size, each read must contain the one before, and elements that are new in a read
 * were first added between the two. Linear in the size of the reads.
 *
 * If an element was added several times, the addition that was called first is placed between the two reads: it
 * contradicts later operations least, and must not come earlier than the others may. The others may come at any time
 * from then on. Additions of unknown outcome need not come at all.
 */
import type { Operation } from '../../history.ts';
import { show } from '../../plain.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { OperationLevels, type Reversed } from './levels.ts';
import { ValueNumbers } from './values.ts';

export const growOnlySetEngine: LinearizabilityEngine = {
  name: 'growing reads',
  models: ['grow-only-set'],
  judge(history, model) {
    if ((model.initial as readonly unknown[]).length > 0) {
      return { verdict: 'undecided', reason: 'the set is not empty at the start' };
    }
    const values = new ValueNumbers();
    /** By the number of the element. */
    const additions: Operation[][] = [];
    const reads: Operation[] = [];
    for (const operation of history) {
      const { f, type, value, output } = operation;
      if (f === 'read') {
        if (type === 'ok') reads.push(operation);
        continue;
      }
      if (type === 'ok' && typeof output === 'boolean') {
        return { verdict: 'undecided', reason: 'additions returned whether the element was new' };
      }
      const others = additions[values.number(value)];
      if (others === undefined) additions.push([operation]);
      else others.push(operation);
    }
    for (const some of additions) some.sort((left, right) => left.call - right.call);
    return contradiction(additions, reads, values) ?? { verdict: 'linearizable' };
  },
};

const listOf = ({ output }: Operation): readonly unknown[] => output as readonly unknown[];

function contradiction(
  additions: readonly (readonly Operation[])[],
  reads: readonly Operation[],
  values: ValueNumbers,
): Illegal | undefined {
  const bySize = reads.toSorted((left, right) => listOf(left).length - listOf(right).length);
  // By element: the first and the last read so far that contain it, as places in `bySize`.
  const firstReadOf = new Int32Array(additions.length).fill(-1);
  const lastReadOf = new Int32Array(additions.length).fill(-1);
  const levels = new OperationLevels();
  /** Two additions contradict each other only because of a read that contains one element without the other. */
  const readBetween = ({ later, earlier }: Reversed): Operation | undefined =>
    later.f === 'add' && earlier.f === 'add' ? bySize[firstReadOf[values.find(earlier.value)]!] : undefined;
  let seen = 0;
  for (const [place, read] of bySize.entries()) {
    const fresh: number[] = [];
    for (const value of listOf(read)) {
      const element = values.find(value);
      if (element === -1)
        return wrongRead(read, 'read-of-unwritten', `${show(value)}, which was never added`);
      if (lastReadOf[element] === place) return wrongRead(read, 'listed-twice', `${show(value)} twice`);
      lastReadOf[element] = place;
      if (firstReadOf[element] !== -1) continue;
      firstReadOf[element] = place;
      fresh.push(element);
    }
    seen += fresh.length;
    const previous = bySize[place - 1];
    if (seen > listOf(read).length && previous !== undefined) {
      const missing = firstReadOf.findIndex(
        (first, element) => first !== -1 && lastReadOf[element] !== place,
      );
      return crossingReads(previous, read, values.value(missing), values.value(fresh[0] ?? -1));
    }
    if (fresh.length > 0) levels.next();
    let conflict: Reversed | undefined;
    for (const element of fresh) {
      for (const [at, addition] of additions[element]!.entries()) {
        conflict ??= at === 0 ? levels.add(addition) : levels.conflict(addition);
      }
    }
    if (fresh.length > 0) levels.next();
    conflict ??= levels.add(read);
    if (conflict === undefined) continue;
    return outOfOrder(conflict, readBetween(conflict));
  }
  levels.next();
  for (const [element, some] of additions.entries()) {
    if (firstReadOf[element] !== -1) continue;
    for (const addition of some) {
      const conflict = levels.conflict(addition);
      if (conflict !== undefined) return outOfOrder(conflict, readBetween(conflict));
    }
  }
  return undefined;
}

const wrongRead = (read: Operation, rule: string, what: string): Illegal =>
  illegalBecause(rule, `${named(read)}, which returned at ${returnedAt(read)}, contains ${what}`, [read]);

/** Each of two reads found an element that the other did not. */
function crossingReads(left: Operation, right: Operation, missing: unknown, fresh: unknown): Illegal {
  const found = (read: Operation, present: unknown, absent: unknown): string =>
    `${named(read)}, which returned at ${returnedAt(read)}, contains ${show(present)} but not ${show(absent)}`;
  const why = `${found(left, missing, fresh)}; ${found(right, fresh, missing)}`;
  return illegalBecause('reads-disagree', why, [left, right]);
}

/**
 * @param read shows the order of two additions: it contains the element of the earlier one, but not that of the later
 * one
 */
function outOfOrder({ later, earlier }: Reversed, read: Operation | undefined): Illegal {
  const times =
    `${named(later)} had returned at ${returnedAt(later)}, before ${named(earlier)} was called at ` +
    `${calledAt(earlier)}`;
  if (later.f === 'add') {
    const missing = show(later.value);
    const why =
      read === undefined
        ? `${times}; but that does not contain ${missing}`
        : `${times}; but ${named(read)} contains ${show(earlier.value)} without ${missing}`;
    return illegalBecause(
      'missing-element',
      why,
      read === undefined ? [later, earlier] : [later, earlier, read],
    );
  }
  const contents = earlier.f === 'add' ? show(earlier.value) : 'elements that the other lacks';
  return illegalBecause('sets-reversed', `${times}; but it contains ${contents}`, [later, earlier]);
}
