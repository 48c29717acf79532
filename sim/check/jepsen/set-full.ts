/**
 * What became of every element that was added to a set, as in Jepsen's `set-full` workload. An element is *known*
 * once its add was acknowledged or a read returned it. Known elements must not be lost; if the set is to be
 * linearizable, no later read may miss them, not even for a while.
 */
import { getOrCreate } from '../collections.ts';
import type { ElementEvidence } from '../evidence.ts';
import { assertWellFormed, endOf, type History, HistoryError, type Operation } from '../history.ts';
import { canonical, counted, idOf, show } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { calledAt, formatCaller, returnedAt } from '../wording.ts';

export interface SetFullOptions {
  /**
   * Whether a read that misses a known element is a violation even if later reads return it again. Default: false.
   */
  readonly linearizable?: boolean;
}

export type SetFullVerdict = Verdict & {
  readonly operations: number;
  /** The number of elements that clients tried to add. */
  readonly attempted: number;
  /** Elements that the last reads return, and those among them that some read missed after they were known. */
  readonly stable: number;
  readonly stale: number;
  readonly lost: number;
  /** Elements that no read began late enough to judge, acknowledged or not. */
  readonly neverRead: number;
  /** Elements that were read although they were never added, or their add had failed. */
  readonly unexpected: number;
  /** Elements that one read returned twice. */
  readonly duplicated: number;
};

interface Element {
  readonly value: unknown;
  readonly add?: Operation;
  knownBy?: Operation;
  lastPresent?: Operation;
  lastAbsent?: Operation;
}

interface Read {
  readonly operation: Operation;
  readonly names: ReadonlySet<string>;
}

const violationsMax = 20;

/**
 * Judges `add`, whose value is the element, and `read`, whose output is the list of all elements. Inconclusive if no
 * element proved stable.
 * @throws HistoryError if there are other functions, an element is added twice, or the output of a read is not a list
 */
export function setFull(history: History, options: SetFullOptions = {}): SetFullVerdict {
  assertWellFormed(history);
  const elements = new Map<string, Element>();
  for (const [at, operation] of history.entries()) {
    if (operation.f !== 'read') registerAdd(operation, at, elements);
  }
  const attempted = elements.size;
  const reads: Read[] = [];
  const duplicates: { element: Element; read: Operation }[] = [];
  for (const [at, operation] of history.entries()) {
    if (operation.f !== 'read' || operation.type !== 'ok') continue;
    const names = new Set<string>();
    for (const value of listOf(operation, at)) {
      const name = canonical(value);
      const element = getOrCreate(elements, name, () => ({ value }));
      if (names.has(name)) duplicates.push({ element, read: operation });
      names.add(name);
    }
    reads.push({ operation, names });
  }
  follow(elements, reads);

  const violations = duplicates.map(({ element, read }) => buildViolation('duplicated', element, read));
  const count = { stable: 0, stale: 0, lost: 0, neverRead: 0, unexpected: 0 };
  for (const element of elements.values()) {
    const { fate, shownBy } = fateOf(element);
    count[fate]++;
    if (fate === 'stale') count.stable++;
    if (fate === 'stable' || fate === 'neverRead' || shownBy === undefined) continue;
    if (fate !== 'stale' || options.linearizable === true)
      violations.push(buildViolation(fate, element, shownBy));
  }
  const counts = { operations: history.length, attempted, ...count, duplicated: duplicates.length };
  if (violations.length > 0) return { ...failed(...violations.slice(0, violationsMax)), ...counts };
  if (count.stable === 0) {
    const reason = `no read that began after an element was known returned any of the ${counted(attempted, 'element')}`;
    return { ...inconclusive(reason), ...counts };
  }
  return { ...passed, ...counts };
}

/**
 * For each element that the last reads return: the virtual microseconds from when it was known until the call of the last read
 * that missed it, or 0. Sorted. These are Jepsen's *stable latencies*. Reads that returned no list are ignored.
 */
export function stableLatenciesUs(history: History): number[] {
  const elements = new Map<string, Element>();
  const reads: Read[] = [];
  for (const [at, operation] of history.entries()) {
    const { f, output } = operation;
    if (f === 'add') registerAdd(operation, at, elements);
    else if (Array.isArray(output))
      reads.push({ operation, names: new Set(output.map((element) => canonical(element))) });
  }
  follow(elements, reads);
  return [...elements.values()]
    .filter((element) => ['stable', 'stale'].includes(fateOf(element).fate))
    .map(({ knownBy, lastAbsent }) => Math.max(0, (lastAbsent?.callUs ?? 0) - (knownBy?.returnUs ?? 0)))
    .sort((left, right) => left - right);
}

function registerAdd(operation: Operation, at: number, elements: Map<string, Element>): void {
  const { f, value, type } = operation;
  if (f !== 'add') throw new HistoryError('set-full supports only add and read', { at, f });
  const name = canonical(value);
  if (elements.has(name)) {
    throw new HistoryError(`${show(value)} was added before; add every element only once`, { at, f });
  }
  elements.set(name, { value, add: operation, ...(type === 'ok' && { knownBy: operation }) });
}

function listOf({ f, output }: Operation, at: number): readonly unknown[] {
  if (output === null || output === undefined) return [];
  if (Array.isArray(output)) return output;
  throw new HistoryError(`its output ${show(output)} should be a list`, { at, f });
}

/**
 * Finds what made each element known, and the last reads with and without it. Going backwards, only elements that all
 * later reads returned are still looked for, so the work is proportional to what was read.
 */
function follow(elements: ReadonlyMap<string, Element>, reads: readonly Read[]): void {
  for (const { operation, names } of reads) {
    for (const name of names) {
      const element = elements.get(name);
      if (element === undefined) continue;
      const { knownBy, lastPresent } = element;
      if (knownBy === undefined || endOf(operation) < endOf(knownBy)) element.knownBy = operation;
      // Concurrent reads may take effect in either order, so the one that returned last counts.
      if (lastPresent === undefined || endOf(operation) > endOf(lastPresent)) element.lastPresent = operation;
    }
  }
  let present = [...elements];
  for (const { operation, names } of reads.toSorted(
    (left, right) => right.operation.call - left.operation.call,
  )) {
    present = present.filter(([name, element]) => {
      if (names.has(name)) return true;
      element.lastAbsent = operation;
      return false;
    });
  }
}

type Fate = 'stable' | 'stale' | 'lost' | 'neverRead' | 'unexpected';

/** What became of an element, and the read that shows it if it is wrong. */
function fateOf(element: Element): { fate: Fate; shownBy?: Operation } {
  const { add, knownBy, lastPresent, lastAbsent } = element;
  if (lastPresent !== undefined) {
    if (add === undefined || add.type === 'fail')
      return { fate: 'unexpected', shownBy: knownBy ?? lastPresent };
    if (knownBy !== undefined && endOf(knownBy) < add.call) return { fate: 'unexpected', shownBy: knownBy };
  }
  const wasMissed = knownBy !== undefined && lastAbsent !== undefined && endOf(knownBy) < lastAbsent.call;
  if (wasMissed && (lastPresent === undefined || endOf(lastPresent) < lastAbsent.call)) {
    return { fate: 'lost', shownBy: lastAbsent };
  }
  if (lastPresent === undefined) return { fate: 'neverRead' };
  return wasMissed ? { fate: 'stale', shownBy: lastAbsent } : { fate: 'stable' };
}

function buildViolation(fate: ElementEvidence['fate'], element: Element, read: Operation): Violation {
  const { value, add = null, knownBy = null, lastPresent = null, lastAbsent = null } = element;
  const operations = [add, knownBy, lastPresent, lastAbsent, read].filter((operation) => operation !== null);
  return {
    ...shownByOperations([read]),
    check: 'set-full',
    message: formatMessage(fate, element, read),
    about: { ...shownByOperations(operations).about, ids: [idOf(value)] },
    evidence: { type: 'element', element: value, fate, add, knownBy, lastPresent, lastAbsent },
  };
}

function formatMessage(
  fate: ElementEvidence['fate'],
  { value, add, knownBy }: Element,
  read: Operation,
): string {
  const element = show(value);
  const reader = `a read by ${formatCaller(read)} that returned at ${returnedAt(read)}`;
  if (fate === 'duplicated') return `${reader} returned ${element} twice`;
  if (fate === 'unexpected') {
    const why =
      add === undefined
        ? 'it was never added'
        : add.type === 'fail'
          ? 'its add had failed'
          : `it was not added until ${calledAt(add)}`;
    return `${reader} returned ${element}, although ${why}`;
  }
  const known = knownBy === undefined ? '' : ` at ${returnedAt(knownBy)}`;
  const how =
    knownBy === add ? `its add had been acknowledged${known}` : `an earlier read had returned it${known}`;
  if (fate === 'stale') return `${reader} missed ${element}, although ${how}; later reads return it again`;
  return `${element} was lost: ${how}, but ${reader} did not return it, and neither did any later one`;
}
