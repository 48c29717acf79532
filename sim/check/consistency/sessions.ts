/**
 * The session guarantees (Terry et al., *Session Guarantees for Weakly Consistent Replicated Data*, PDIS 1994),
 * judged by what the sessions read.
 *
 * Every read is served by some server that knows some of the writes, and returns the newest of them in an order of
 * all writes. A guarantee requires that certain writes be known, or ordered. A history satisfies it if one order of
 * the writes, and one set of writes for every read, explain all values. That is the case exactly if the smallest such
 * sets, closed under the guarantee, order the writes without a cycle.
 *
 * A session continues after a write of unknown outcome. That write comes after whatever the session did before; but
 * nothing comes after it, and no read has to see it unless the session did, since it may take effect at any later
 * time.
 */
import type { OrderReason } from '../evidence.ts';
import { endOf, type History } from '../history.ts';
import { failed, inconclusive, passed, type Verdict } from '../verdict.ts';
import { cycleViolation } from './explain.ts';
import { Precedence } from './order.ts';
import { clockWords, clockWordsMax, Knowledge, Places, walk } from './past.ts';
import {
  buildRegisters,
  type RegisterAccess,
  type Registers,
  type SessionOf,
  type SourceGuess,
  thinAirViolations,
  whyInconclusive,
} from './registers.ts';

export interface SessionOptions {
  /** What a session is. Default: `session`. */
  readonly session?: SessionOf;
  /**
   * What may be assumed about the order of the writes to one key.
   * - `any`: nothing, as in the paper. A read of the older of two writes by its own session violates nothing yet, since
   *   they may be ordered the other way round.
   * - `session` (default): a session's own writes are ordered as it made them.
   * - `real-time`: also, a write comes before those that were called after it returned, as in a store with one
   *   primary.
   */
  readonly writeOrder?: 'any' | 'session' | 'real-time';
  readonly initial?: unknown;
}

/** A session's reads see its own earlier writes, or newer ones (§3). Takes nearly linear time. */
export function readYourWrites(history: History, options: SessionOptions = {}): Verdict {
  return withGuessedSources(history, options, (registers) => {
    const order = orderOf(registers, options.writeOrder ?? 'session');
    for (const session of registers.sessions) ownWritesFirst(session, registers, order);
    return judge('read-your-writes', registers, order);
  });
}

/** A session's reads see whatever its earlier reads saw, or newer writes (§3). Takes nearly linear time. */
export function monotonicReads(history: History, options: SessionOptions = {}): Verdict {
  return withGuessedSources(history, options, (registers) => {
    const order = orderOf(registers, options.writeOrder ?? 'session');
    readsNeverGoBack(registers, order);
    return judge('monotonic-reads', registers, order);
  });
}

/**
 * A session that sees a write also sees the writer's earlier writes, in this order (§4). Reads by different servers
 * reveal no order of writes, so this presumes monotonic reads: where they are violated, the verdict is inconclusive
 * instead of failed. Takes time proportional to accesses times sessions.
 */
export function monotonicWrites(history: History, options: Omit<SessionOptions, 'writeOrder'> = {}): Verdict {
  const registers = buildRegisters(history, options.session ?? 'session', options.initial ?? null);
  const order = orderOf(registers, 'any');
  readsNeverGoBack(registers, order);
  const { sessions } = registers;
  for (const session of sessions) writesInTurn(session, order);
  const writes = new Places(registers, isDone);
  for (const session of sessions) {
    const knowledge = new Knowledge(sessions.length);
    const seen = new LastReads();
    for (const read of session) {
      if (read.isWrite) continue;
      if (read.writer !== undefined) knowledge.learn(read.writer.session, read.writer.place, read.place);
      const since = seen.replace(read);
      const put = (write: RegisterAccess): void =>
        order.add(write.at, nodeOf(registers, read), 'overwritten', read.at);
      writes.eachLast(read.key, knowledge.clock, put, (other) => knowledge.grewAt[other]! > since);
    }
  }
  return judge('monotonic-writes', registers, order, isPremise);
}

/**
 * A session that sees a write also sees what the writer had read before, in this order (§4). Like monotonic writes,
 * it presumes monotonic reads. Takes time and memory proportional to accesses times sessions.
 */
export function writesFollowReads(
  history: History,
  options: Omit<SessionOptions, 'writeOrder'> = {},
): Verdict {
  const registers = buildRegisters(history, options.session ?? 'session', options.initial ?? null);
  if (clockWords(registers) > clockWordsMax) return tooLarge(registers);
  const order = orderOf(registers, 'any');
  readsNeverGoBack(registers, order);
  for (const session of registers.sessions) readsBeforeWrites(session, order);
  const reads = new Places(registers, ({ writer }) => writer !== undefined);
  const seen = registers.sessions.map(() => new LastReads());
  // If the pasts are cyclic, so is the order above.
  walk(registers, (read, { clock, grewAt }) => {
    if (read.isWrite) return;
    const since = seen[read.session]!.replace(read);
    const put = (earlier: RegisterAccess): void =>
      order.add(nodeOf(registers, earlier), nodeOf(registers, read), 'overwritten', read.at);
    const isNeeded = (other: number): boolean => other !== read.session && grewAt[other]! > since;
    reads.eachLast(read.key, clock, put, isNeeded);
  });
  return judge('writes-follow-reads', registers, order, isPremise);
}

const sourceGuesses: readonly SourceGuess[] = [() => true, ({ type }) => type === 'ok'];

/**
 * Judges without the reads whose value several writes had, as after a deletion. If that finds nothing, it guesses their sources. A guess
 * that explains all reads proves that the history is fine, and one that does not proves nothing.
 */
function withGuessedSources(
  history: History,
  { session = 'session', initial = null }: SessionOptions,
  judgeRegisters: (registers: Registers) => Verdict,
): Verdict {
  const certain = buildRegisters(history, session, initial);
  const verdict = judgeRegisters(certain);
  if (verdict.verdict !== 'inconclusive' || certain.ambiguous.length === 0) return verdict;
  const explainsAll = (guess: SourceGuess) =>
    judgeRegisters(buildRegisters(history, session, initial, guess)).verdict === 'passed';
  return sourceGuesses.some(explainsAll) ? passed : verdict;
}

/** Reasons that only hold if reads are monotonic. */
const isPremise = (reason: OrderReason): boolean => reason === 'initial' || reason === 'read later';

export function tooLarge(registers: Registers): Verdict {
  const reason =
    `vector clocks would take ${clockWords(registers)} words of memory, more than the ${clockWordsMax} ` +
    `allowed: there are too many sessions ` +
    'for so many writes';
  return inconclusive(reason, 'memory');
}

/** Where a session last read each key. Everything that it knew by then has been ordered by that read. */
export class LastReads {
  readonly #places = new Map<number, number>();

  /** Remembers a read, and returns the place of the one before it of the same key, or -1. */
  replace({ key, place }: RegisterAccess): number {
    const last = this.#places.get(key) ?? -1;
    this.#places.set(key, place);
    return last;
  }
}

/** The node of the value that a read returned: a write, or the initial value of its key. */
export const nodeOf = ({ accesses }: Registers, { writer, key }: RegisterAccess): number =>
  writer?.at ?? accesses.length + key;

/** The assumed order of the writes. */
function orderOf(registers: Registers, writeOrder: SessionOptions['writeOrder']): Precedence {
  const { accesses, sessions, keys } = registers;
  const order = new Precedence(accesses.length + keys.length);
  for (const { at, isWrite, key } of accesses) {
    if (isWrite) order.add(accesses.length + key, at, 'initial');
  }
  if (writeOrder === 'any') return order;
  for (const session of sessions) {
    const lastOf = new Map<number, number>();
    for (const write of session) {
      if (!write.isWrite) continue;
      const last = lastOf.get(write.key);
      if (last !== undefined) order.add(last, write.at, 'session');
      if (isDone(write)) lastOf.set(write.key, write.at);
    }
  }
  if (writeOrder === 'real-time') addRealTime(registers, order);
  return order;
}

/** Puts every write to a key before those that were called after it returned. */
function addRealTime({ accesses, keys }: Registers, order: Precedence): void {
  const writesOf = keys.map((): RegisterAccess[] => []);
  for (const access of accesses) if (access.isWrite) writesOf[access.key]!.push(access);
  for (const writes of writesOf) {
    const byCall = writes.toSorted((left, right) => left.operation.call - right.operation.call);
    const byReturn = byCall
      .filter(isDone)
      .sort((left, right) => endOf(left.operation) - endOf(right.operation));
    let returned = 0;
    let gathered = -1;
    for (const write of byCall) {
      const { call } = write.operation;
      for (let next = byReturn[returned]; next !== undefined && endOf(next.operation) < call;) {
        const more = order.gathering();
        if (gathered !== -1) order.add(gathered, more, 'real time');
        order.add(next.at, more, 'real time');
        gathered = more;
        next = byReturn[++returned];
      }
      if (gathered !== -1) order.add(gathered, write.at, 'real time');
    }
  }
}

/** A write that was over when its session continued. */
const isDone = ({ isWrite, operation }: RegisterAccess): boolean => isWrite && operation.type === 'ok';

/** Puts every write of a session before its next one. */
function writesInTurn(session: readonly RegisterAccess[], order: Precedence): void {
  let last: RegisterAccess | undefined;
  for (const access of session) {
    if (!access.isWrite) continue;
    if (last !== undefined) order.add(last.at, access.at, 'session');
    if (isDone(access)) last = access;
  }
}

/**
 * A session's own writes to one key: the one that it last read, which is newer than all before, and those since then.
 */
interface OwnWrites {
  base: number;
  since: number[];
  /** A node that stands for the first `gathered` writes since the base. */
  gathering: number;
  gathered: number;
}

/** Orders a session's earlier writes to a key before the write that it reads from that key. */
function ownWritesFirst(session: readonly RegisterAccess[], registers: Registers, order: Precedence): void {
  const ofKey = new Map<number, OwnWrites>();
  for (const access of session) {
    let accesses = ofKey.get(access.key);
    if (accesses === undefined) {
      accesses = { base: -1, since: [], gathering: -1, gathered: 0 };
      ofKey.set(access.key, accesses);
    }
    if (access.isWrite) {
      if (isDone(access)) accesses.since.push(access.at);
      continue;
    }
    const node = nodeOf(registers, access);
    const put = (earlier: number): void => order.add(earlier, node, 'overwritten', access.at);
    if (accesses.base !== -1) put(accesses.base);
    const { writer } = access;
    if (writer?.session === access.session && writer.place < access.place) {
      for (const earlier of accesses.since) put(earlier);
      ofKey.set(access.key, { base: node, since: [], gathering: -1, gathered: 0 });
      continue;
    }
    for (const earlier of accesses.since.slice(accesses.gathered)) {
      const more = order.gathering();
      if (accesses.gathering !== -1) order.add(accesses.gathering, more, 'overwritten', access.at);
      order.add(earlier, more, 'overwritten', access.at);
      accesses.gathering = more;
    }
    accesses.gathered = accesses.since.length;
    if (accesses.gathering !== -1) put(accesses.gathering);
  }
}

/** Puts what a session reads from a key before what it reads from it next. */
function readsNeverGoBack(registers: Registers, order: Precedence): void {
  for (const session of registers.sessions) {
    const lastOf = new Map<number, number>();
    for (const read of session) {
      if (read.isWrite) continue;
      const node = nodeOf(registers, read);
      const last = lastOf.get(read.key);
      if (last !== undefined) order.add(last, node, 'read later', read.at);
      lastOf.set(read.key, node);
    }
  }
}

/** Orders what a session reads before everything that it writes later. */
function readsBeforeWrites(session: readonly RegisterAccess[], order: Precedence): void {
  let gathered = -1;
  let read = -1;
  for (const access of session) {
    if (access.isWrite) {
      if (gathered !== -1) order.add(gathered, access.at, 'written after', read);
      continue;
    }
    if (access.writer === undefined) continue;
    const more = order.gathering();
    if (gathered !== -1) order.add(gathered, more, 'written after', access.at);
    order.add(access.writer.at, more, 'written after', access.at);
    gathered = more;
    read = access.at;
  }
}

function judge(
  check: string,
  registers: Registers,
  order: Precedence,
  isGiven?: (reason: OrderReason) => boolean,
): Verdict {
  const violations = thinAirViolations(check, registers);
  const cycle = order.cycle(isGiven);
  if (cycle !== undefined && cycle !== 'given') {
    violations.push(cycleViolation(check, 'cycle', registers, cycle));
  }
  if (violations.length > 0) return failed(...violations);
  if (cycle === 'given') {
    return inconclusive(
      'some reads went back to older values (see monotonic-reads), so they reveal no order of the writes',
    );
  }
  const reason = whyInconclusive(registers);
  return reason === undefined ? passed : inconclusive(reason);
}
