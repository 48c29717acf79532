/** Finds the sides of a deadlock in a database, however many other transactions are queued behind them. */
import type { TraceEventOf } from '../world/events.ts';
import { intersect } from '../world/programs/read-write-sets.ts';
import { type Candidate, type ContestedLock, eventStep } from './candidates.ts';
import type { Scene } from './scene.ts';

type Statement = TraceEventOf<'statement'>;

/** The SQLSTATE of a deadlock. */
export const deadlockCode = '40P01';
const sidesMax = 4;
/** So many of the statements before its wait are shown for each side, besides the one that takes the lock. */
const statementsMax = 4;
const valuesMax = 3;

/** A transaction that was waiting when the database noticed the deadlock. */
interface Waiter {
  readonly before: readonly Statement[];
  readonly wait: Statement;
  /** The end of the statement that has waited, and what has followed it on its connection. */
  readonly after: readonly Statement[];
}

/** A waiter, and its statement that has locked what the one before it in a cycle needs. */
interface Side extends Waiter {
  readonly locking: Statement;
}

/**
 * The statements of the transactions that have waited for each other, and their operations. Undefined if there was no deadlock, or
 * if the statements do not show its cycle.
 * @param victim the operation whose deadlock is wanted, if there were several
 */
export function deadlockIn(
  sent: readonly Statement[],
  victim: string | undefined,
): { readonly steps: Candidate[]; readonly operations: (string | undefined)[] } | undefined {
  const errors = sent.filter(({ errorCode }) => errorCode === deadlockCode);
  const error = errors.find(({ task }) => victim === undefined || task.operation === victim);
  if (error === undefined) return undefined;
  const waiters = waitersAt(error, sent);
  const aborted = waiters.find(({ wait }) => wait.connection === error.connection);
  const sides = aborted && cycleFrom(aborted, waiters);
  if (sides === undefined) return undefined;
  const steps = sides.flatMap(({ before, locking, wait, after }, at) => [
    ...before
      .filter((event, index) => event !== locking && (index === 0 || index >= before.length - statementsMax))
      .map((event) => eventStep(event)),
    ...(locking === wait
      ? []
      : [eventStep(locking, 'takes the lock', lockBetween(locking, neededBy(sides.at(at - 1)!)))]),
    eventStep(wait, 'waits', lockBetween(sides[(at + 1) % sides.length]!.locking, neededBy(sides[at]!))),
    ...[after[0] ?? [], after.find(({ syntax }) => syntax?.command === 'end') ?? []]
      .flat()
      .filter(
        (event, index, all) => all.indexOf(event) === index && event.task.operation === wait.task.operation,
      )
      .map((event) => eventStep(event)),
  ]);
  return { steps, operations: sides.map(({ wait }) => wait.task.operation) };
}

/** Replaces the statements of a crowd of requests, some of which wait for a lock, by the sides of the deadlock that has held them up. */
export function withSidesOfDeadlock(chosen: Candidate[], { trace }: Pick<Scene, 'trace'>): Candidate[] {
  const shown = chosen.flatMap(({ step }) =>
    step.type === 'event' && step.event.type === 'statement' ? step.event : [],
  );
  const isCrowd = new Set(shown.map(({ task }) => task.operation)).size > sidesMax;
  if (!isCrowd || !shown.some(({ stage, errorCode }) => stage === 'wait' || errorCode === deadlockCode))
    return chosen;
  return (
    deadlockIn(
      trace.filter((event) => event.type === 'statement'),
      undefined,
    )?.steps ?? chosen
  );
}

function waitersAt(error: Statement, sent: readonly Statement[]): Waiter[] {
  const byConnection = Map.groupBy(
    sent.filter(({ host }) => host === error.host),
    ({ connection }) => connection,
  );
  return [...byConnection.values()].flatMap((events) => {
    // The transactions that the abort sets free may be answered first, at the same instant.
    const at = events.findLastIndex(
      ({ atUs, stage }) => atUs < error.atUs || (atUs === error.atUs && stage === 'wait'),
    );
    if (events[at]?.stage !== 'wait') return [];
    const earlier = events.slice(0, at).filter(({ stage }) => stage === 'done');
    const begin = earlier.findLastIndex(({ syntax }) => syntax?.command === 'begin');
    const end = earlier.findLastIndex(({ syntax }) => syntax?.command === 'end');
    return { before: begin > end ? earlier.slice(begin) : [], wait: events[at], after: events.slice(at + 1) };
  });
}

/** The waiting statement, with the values that are only known at its end. */
const neededBy = ({ wait, after: [end] }: Waiter): Statement => (end?.text === wait.text ? end : wait);

/**
 * Follows the waits from the aborted transaction until they form a cycle, and returns its sides in that order. The aborted one may only
 * have stood in the queue between two of them.
 */
function cycleFrom(aborted: Waiter, waiters: readonly Waiter[]): Side[] | undefined {
  const path = [aborted];
  const sides: Side[] = [];
  while (path.length <= 2 * sidesMax) {
    const last = path.at(-1)!;
    const holders = waiters.filter(({ wait }) => wait !== last.wait).flatMap(asHolder);
    const isOnPath = ({ wait }: Waiter) => path.some((waiter) => waiter.wait === wait);
    const weightOf = (holder: Side) =>
      likeness(holder.locking, neededBy(last)) -
      50 * Number(holder.locking === holder.wait) +
      Number(isOnPath(holder)) / 2;
    const [holder] = holders.sort((left, right) => weightOf(right) - weightOf(left));
    if (holder === undefined) return undefined;
    sides.push(holder);
    if (isOnPath(holder)) return sides.slice(path.findIndex(({ wait }) => wait === holder.wait));
    path.push(holder);
  }
  return undefined;
}

/** A waiter with each of its statements that may hold a lock. A single statement can lock some rows, and then wait for another. */
function asHolder(waiter: Waiter): Side[] {
  const locking = waiter.before.filter(takesLock);
  return (locking.length > 0 ? locking : [waiter.wait]).map((event) => ({ ...waiter, locking: event }));
}

const takesLock = ({ syntax, writes }: Statement): boolean => writes.length > 0 || syntax?.takesLock === true;

const placesOf = ({ reads, writes }: Statement): string[] => [...writes, ...reads];

const sharedValues = (left: Statement, right: Statement) =>
  (left.values ?? []).filter(
    ({ column, value }, at, all) =>
      all.findIndex((other) => other.column === column && other.value === value) === at &&
      right.values?.some((other) => other.column === column && other.value === value),
  );

/** How much suggests that two statements want the same lock: above all their table, and then their rows. */
function likeness(locking: Statement, waiting: Statement): number {
  const isSameCall = locking.text === waiting.text && `${locking.parameters}` === `${waiting.parameters}`;
  const isSameTable = intersect(placesOf(locking), placesOf(waiting));
  return 100 * Number(isSameTable) + 2 * sharedValues(locking, waiting).length + Number(isSameCall);
}

/** What one statement has locked and another one waits for, as far as the two tell. */
export function lockBetween(locking: Statement, waiting: Statement): ContestedLock {
  const table = placesOf(locking).find((place) => !place.endsWith('*') && placesOf(waiting).includes(place));
  const values = table === undefined ? [] : sharedValues(waiting, locking).slice(0, valuesMax);
  return { takenBy: locking.seq, ...(table !== undefined && { table }), values };
}
