/**
 * Reads and writes of registers, prepared for the checkers of consistency models: who read whose write, in which
 * session.
 *
 * A successful cas is a read followed by a write. A refused cas says nothing here. A write whose outcome was unknown
 * counts if its value was read: then it took effect.
 */
import { addTo, countWhile } from '../collections.ts';
import { assertWellFormed, endOf, type History, HistoryError, type Operation } from '../history.ts';
import { assertUnderstood, kv } from '../models/index.ts';
import { canonical, same, show } from '../plain.ts';
import { shownByOperations, type Violation } from '../verdict.ts';
import { formatAction, formatCaller, named, namedWithKey } from '../wording.ts';

/**
 * What a session is: the client sessions of the history (`session`), which end with a restart; processes (`process`),
 * which also end with an operation of unknown outcome; or clients (`client`), which survive both.
 */
export type SessionOf = 'session' | 'process' | 'client';

/** One read or write of a session. */
export interface RegisterAccess {
  /** The index of the access in `Registers.accesses`. */
  readonly at: number;
  readonly operation: Operation;
  readonly isWrite: boolean;
  readonly key: number;
  readonly session: number;
  /** The index of the access in its session. */
  readonly place: number;
  /** For a read: the write that it read from; undefined if it returned the initial value. */
  readonly writer: RegisterAccess | undefined;
}

export interface Registers {
  /** Session by session, each in its order. */
  readonly accesses: readonly RegisterAccess[];
  readonly sessions: readonly (readonly RegisterAccess[])[];
  readonly keys: readonly (string | undefined)[];
  /** Reads that returned a value that was never written. */
  readonly thinAir: readonly { readonly read: Operation; readonly why: string }[];
  /** Reads that were left out because several writes had that value. */
  readonly ambiguous: readonly Operation[];
}

/** Whether a read is taken to return a write, unless that is true of a later one. Only writes called before it returned are offered. */
export type SourceGuess = (write: Operation) => boolean;

type Draft = { -readonly [Field in keyof RegisterAccess]: RegisterAccess[Field] };

/**
 * Knows `read` and `get`, `write` and `put`, `delete` (which writes null) and `cas`.
 * @param guess without it, a read whose value several writes had is left out
 * @throws HistoryError if the history is malformed, has other functions, or a session does two things at once
 */
export function buildRegisters(
  history: History,
  sessionOf: SessionOf,
  initial: unknown,
  guess?: SourceGuess,
): Registers {
  assertWellFormed(history);
  assertUnderstood(kv, history);
  const writers = new Writers(history);
  const sourcesOf = (read: Operation, value: unknown): readonly Operation[] => {
    const all = writers.of(read.key, value);
    if (guess === undefined || all.length + Number(same(value, initial)) < 2) return all;
    let at = countWhile(all, ({ call }) => call < endOf(read)) - 1;
    while (at >= 0 && !guess(all[at]!)) at -= 1;
    return at < 0 ? [] : [all[at]!];
  };
  const hasHappened = happenedIn(history, sourcesOf);
  const keys = new Map<string | undefined, number>();
  const accesses: Draft[] = [];
  const sessions: Draft[][] = [];
  const writes = new Map<Operation, Draft>();
  const reads: { access: Draft; source: Operation }[] = [];
  const thinAir: { read: Operation; why: string }[] = [];
  const ambiguous: Operation[] = [];
  for (const operations of sessionsIn(history, sessionOf)) {
    const session: Draft[] = [];
    const add = (operation: Operation, isWrite: boolean): Draft => {
      const key = keys.get(operation.key) ?? keys.size;
      keys.set(operation.key, key);
      const at = accesses.length;
      const access = {
        at,
        operation,
        isWrite,
        key,
        session: sessions.length,
        place: session.length,
        writer: undefined,
      };
      accesses.push(access);
      session.push(access);
      return access;
    };
    for (const operation of operations.filter(hasHappened)) {
      const [read, written] = [readIn(operation), writtenBy(operation)];
      if (read !== undefined) {
        const sources = sourcesOf(operation, read.value);
        const [source] = sources;
        const isInitial = same(read.value, initial) && (guess === undefined || source === undefined);
        if (sources.length + Number(isInitial) > 1) ambiguous.push(operation);
        else if (isInitial) add(operation, false);
        else if (source !== undefined) reads.push({ access: add(operation, false), source });
        else thinAir.push({ read: operation, why: writers.whyNot(operation.key, read.value) });
      }
      if (written !== undefined) writes.set(operation, add(operation, true));
    }
    if (session.length > 0) sessions.push(session);
  }
  for (const { access, source } of reads) access.writer = writes.get(source);
  return { accesses, sessions, keys: [...keys.keys()], thinAir, ambiguous };
}

interface Stored {
  readonly value: unknown;
}

/** The value that an operation found, if it took effect: the argument of a cas, as it compared. */
function readIn({ f, type, value, output }: Operation): Stored | undefined {
  if (f === 'read' || f === 'get') return type === 'ok' ? { value: output } : undefined;
  return f === 'cas' && output !== false ? { value: (value as [unknown, unknown])[0] } : undefined;
}

/** The value that an operation writes, if it takes effect; undefined if it writes nothing. */
export function writtenBy({ f, value, output }: Operation): Stored | undefined {
  switch (f) {
    case 'write':
    case 'put':
      return { value };
    case 'delete':
      return { value: null };
    case 'cas':
      return output === false ? undefined : { value: (value as [unknown, unknown])[1] };
    default:
      return undefined;
  }
}

/** The value that an operation is known to have found. */
export const readBy = (operation: Operation): Stored | undefined =>
  operation.type === 'ok' ? readIn(operation) : undefined;

/** The writes of a history by key and value, in the order of their calls. */
class Writers {
  readonly #byValue = new Map<string, Operation[]>();
  readonly #failed = new Map<string, Operation>();

  constructor(history: History) {
    for (const operation of history.toSorted((left, right) => left.call - right.call)) {
      const written = writtenBy(operation);
      if (written === undefined) continue;
      const name = canonical([operation.key, written.value]);
      if (operation.type === 'fail') this.#failed.set(name, operation);
      else addTo(this.#byValue, name, operation);
    }
  }

  of(key: string | undefined, value: unknown): readonly Operation[] {
    return this.#byValue.get(canonical([key, value])) ?? [];
  }

  /** Why a value cannot have been read. */
  whyNot(key: string | undefined, value: unknown): string {
    const failed = this.#failed.get(canonical([key, value]));
    if (failed === undefined) return `${show(value)} was never written`;
    return `${named(failed)} had failed, and no other write had the value ${show(value)}`;
  }
}

/** Which operations certainly took effect: those that are ok, and those whose value can only have come from them. */
function happenedIn(
  history: History,
  sourcesOf: (read: Operation, value: unknown) => readonly Operation[],
): (operation: Operation) => boolean {
  const happened = new Set(history.filter((operation) => operation.type === 'ok'));
  // The set grows while it is walked.
  for (const operation of happened) {
    const read = readIn(operation);
    const sources = read === undefined ? [] : sourcesOf(operation, read.value);
    if (sources.length === 1) for (const source of sources) happened.add(source);
  }
  return (operation) => happened.has(operation);
}

/** Session and process numbers are not names of each other. */
function sessionName({ process, client, session }: Operation, sessionOf: SessionOf): string | number {
  if (sessionOf === 'client' && client !== undefined) return client;
  return sessionOf === 'session' && session !== undefined ? `session ${session}` : process;
}

function sessionsIn(history: History, sessionOf: SessionOf): Operation[][] {
  const sessions = Map.groupBy(history, (operation) => sessionName(operation, sessionOf));
  for (const operations of sessions.values()) {
    operations.sort((left, right) => left.call - right.call);
    let last: Operation | undefined;
    for (const operation of operations) {
      if (operation.type !== 'ok') continue;
      if (last !== undefined && last.return !== null && last.return > operation.call) {
        const problem =
          `${formatCaller(operation)} calls ${formatAction(operation)} at ${operation.call}, before its ` +
          `${formatAction(last)} returned at ${last.return}: a session does one thing at a time`;
        const [at, other] = [history.indexOf(operation), history.indexOf(last)];
        throw new HistoryError(problem, { at, f: operation.f, other });
      }
      last = operation;
    }
  }
  return [...sessions.values()];
}

/** A read of a value that was never written violates every consistency model. */
export const thinAirViolations = (check: string, { thinAir }: Registers): Violation[] =>
  thinAir.map(({ read, why }) => thinAirViolation(check, read, why));

export const thinAirViolation = (check: string, read: Operation, why: string): Violation => ({
  check,
  message: `${namedWithKey(read)} returned a value out of thin air: ${why}`,
  ...shownByOperations([read]),
  evidence: { type: 'reads', rule: 'thin-air-read' },
});

/** Why nothing can be said although nothing wrong was found; undefined if the history does show that all is well. */
export function whyInconclusive({ ambiguous, accesses }: Registers): string | undefined {
  const [read] = ambiguous;
  if (read !== undefined) {
    const count = ambiguous.length === 1 ? '1 read was' : `${ambiguous.length} reads were`;
    return (
      `nothing wrong was found, but ${count} left out because several writes had the same value, such as ` +
      `${namedWithKey(read)} at ${read.call}; it takes ` +
      `unique values to tell writes apart, and a deletion counts as a write of the initial value`
    );
  }
  return accesses.some(({ isWrite }) => !isWrite)
    ? undefined
    : 'no read succeeded, so there was nothing to judge';
}
