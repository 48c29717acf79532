/**
 * Histories: what clients asked and what they were answered, as plain data. Checkers of histories see nothing else.
 *
 * One operation precedes another if it returned at a smaller position than the other was called at; equal positions
 * are concurrent. Positions are event numbers of a run, or times in any unit.
 */
import type { Answer } from './answers.ts';

/**
 * One client request and its outcome, as plain JSON data.
 *
 * An operation precedes another if its `return` is less than the other's `call`. If neither precedes the other, they are
 * concurrent. These positions are either event numbers from a run or timestamps in any unit.
 */
export interface Operation {
  /**
   * The id of a client process, which performs one operation at a time. After an operation with an unknown outcome, the client
   * continues under a new process id.
   */
  readonly process: number;
  /** The name that messages use for the client, such as `c1`. Without a name, they use the process id, as in `process 3`. */
  readonly client?: string;
  /**
   * Identifies one execution of a client program, from start to end (Terry et al. 1994). A session continues after an operation
   * with an unknown outcome, but not after a restart, because the client then loses its memory. If you omit this field, each
   * process is its own session.
   */
  readonly session?: number | string;
  /** The name of the function in the model, such as `read`, `put` or `cas`. */
  readonly f: string;
  /** Identifies the operation in its run, such as `c1.3`. Statements in the trace refer to it by this id. */
  readonly id?: string;
  /** The text to display instead of the function, key and value, such as `POST /bookings {"seat":"1A"}`. */
  readonly title?: string;
  /**
   * Identifies the request that was actually sent. A server's log may contain some of the same fields, in which case reports
   * avoid showing the request twice.
   */
  readonly request?: Readonly<Record<string, string>>;
  /** The key that the operation applies to. Each key is checked separately. */
  readonly key?: string;
  /** The argument, such as the value to write or `[from, to]` for a `cas`. Absent for a read. */
  readonly value?: unknown;
  /** The result, such as the value that was read or `false` if a `cas` found a different value. Present only if `type` is `ok`. */
  readonly output?: unknown;
  /**
   * The outcome of the operation:
   *
   * - `ok`: It took effect between its call and its return.
   * - `fail`: It did not take effect and never will.
   * - `info`: The outcome is unknown. It may take effect at any time after its call, or never.
   */
  readonly type: 'ok' | 'fail' | 'info';
  /**
   * The workload's classification of the response, if any. An operation can have the type `ok` even though the response declined
   * the request.
   */
  readonly answer?: Answer;
  readonly call: number;
  /**
   * The position at which the response arrived. For an `info` operation, this is where the client gave up or was killed, or
   * `null` if the client was still waiting at the end.
   */
  readonly return: number | null;
  /** The time of the call, in virtual microseconds. Messages and progress checks use it along with `returnUs`. */
  readonly callUs?: number;
  readonly returnUs?: number | null;
}

/**
 * The record of all client operations and their results. Operations from the same `process` never overlap. Use `historyOf` to
 * build a history from events, or `readHistory` to parse the contents of a file.
 */
export type History = readonly Operation[];

/** An event in Jepsen's format: the start or the end of an operation. */
export interface HistoryEvent {
  readonly process: number;
  readonly client?: string;
  readonly session?: number | string;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly f: string;
  readonly key?: string;
  /** On an `invoke` event, `id`, `title` and `request` have the same meaning as in `Operation`. */
  readonly id?: string;
  readonly title?: string;
  readonly request?: Operation['request'];
  /** The argument on an `invoke` event, or the value that was read on a read's `ok` event. */
  readonly value?: unknown;
  /** On an `ok` event, this is `false` if a `cas` found a different value. */
  readonly ok?: boolean;
  /** On a completion event, the classification of the response. */
  readonly answer?: Answer;
  /** The time of the event, in any unit. Set it on every event or on none. Without times, the order of the events is used. */
  readonly time?: number;
  readonly atUs?: number;
}

/**
 * Thrown when a history is malformed or contains operations that the checker does not support.
 *
 * @example
 * import { checkers, HistoryError, historyOf } from 'skerry/check';
 *
 * try {
 *   const history = historyOf([{ process: 0, type: 'invoke', f: 'fly' }, { process: 0, type: 'ok', f: 'fly' }]);
 *   checkers.get('kv')!.judge(history);
 * } catch (error) {
 *   if (error instanceof HistoryError) console.log(`operation ${error.at}: ${error.problem}`);
 * }
 */
export class HistoryError extends Error {
  override readonly name = 'HistoryError';
  /** A description of the problem, without its location. */
  readonly problem: string;
  /** The zero-based index of the offending operation, or `undefined` if no single operation is responsible. */
  readonly at: number | undefined;
  /** The index of another operation that the offending one contradicts, if any. */
  readonly other: number | undefined;

  constructor(
    problem: string,
    operation?: { readonly at: number; readonly f: string; readonly other?: number },
  ) {
    const { at, f, other } = operation ?? {};
    const contradicted = other === undefined ? '' : ` (see operation ${other + 1})`;
    super(at === undefined ? problem : `operation ${at + 1} (${f}): ${problem}${contradicted}`);
    this.problem = problem;
    this.at = at;
    this.other = other;
  }
}

/**
 * Builds a history from Jepsen-style events by pairing each invocation with its completion.
 *
 * Operations are returned in the order in which they were invoked. An invocation that never completed becomes an `info` operation
 * that was still waiting at the end.
 *
 * @throws HistoryError if a completion has no invocation or names a different function, if a busy process invokes another
 *   operation, or if only some events have a time. The message gives the event's number, starting at 1.
 */
export function historyOf(events: Iterable<HistoryEvent>): Operation[] {
  const list = [...events];
  const isTimed = list.some((event) => event.time !== undefined);
  const operations: Draft[] = [];
  const pending = new Map<number, Draft>();
  for (const [line, event] of list.entries()) {
    const wrong = (what: string): HistoryError =>
      new HistoryError(`event ${line + 1}: process ${event.process} ${what}`);
    if (isTimed && event.time === undefined) throw wrong('has no time, although other events have one');
    const position = event.time ?? line;
    const operation = pending.get(event.process);
    if (event.type === 'invoke') {
      if (operation !== undefined) {
        throw wrong(`invokes ${event.f} before its ${operation.f} has completed`);
      }
      const invoked = draftOf(event, position);
      pending.set(event.process, invoked);
      operations.push(invoked);
      continue;
    }
    if (operation === undefined) throw wrong(`completes ${event.f} without having invoked it`);
    if (operation.f !== event.f) throw wrong(`completes ${event.f}, but had invoked ${operation.f}`);
    if (position < operation.call) {
      throw wrong(`completes ${event.f} at ${position}, before its call at ${operation.call}`);
    }
    pending.delete(event.process);
    complete(operation, event, event.type, position);
  }
  return operations;
}

type Draft = { -readonly [Field in keyof Operation]: Operation[Field] };

function draftOf(
  { process, client, session, f, id, title, request, key, value, atUs }: HistoryEvent,
  position: number,
): Draft {
  const draft: Draft = { process, f, type: 'info', call: position, return: null };
  if (client !== undefined) draft.client = client;
  if (session !== undefined) draft.session = session;
  if (id !== undefined) draft.id = id;
  if (title !== undefined) draft.title = title;
  if (request !== undefined) draft.request = request;
  if (key !== undefined) draft.key = key;
  if (value !== undefined) draft.value = value;
  if (atUs !== undefined) {
    draft.callUs = atUs;
    draft.returnUs = null;
  }
  return draft;
}

function complete(draft: Draft, event: HistoryEvent, type: Operation['type'], position: number): void {
  const output = event.ok ?? event.value;
  if (type === 'ok' && output !== undefined) draft.output = output;
  if (event.answer !== undefined) draft.answer = event.answer;
  draft.type = type;
  draft.return = position;
  if (event.atUs !== undefined) draft.returnUs = event.atUs;
}

/**
 * Checks what types cannot: positions are finite numbers, no operation returns before its call, and every `ok`
 * returned.
 * @throws HistoryError with the first operation at fault
 */
export function assertWellFormed(history: History): void {
  for (let at = 0; at < history.length; at++) assertWellFormedOperation(history[at]!, at);
}

/** Asserts that a single operation is well formed. */
export function assertWellFormedOperation(operation: Operation, at: number): void {
  const problem = findProblem(operation);
  if (problem !== undefined) throw new HistoryError(problem, { at, f: operation.f });
}

function findProblem(operation: Operation): string | undefined {
  if (!Number.isFinite(operation.call)) return `its call ${operation.call} is not a number`;
  if (operation.return === null) return operation.type === 'ok' ? 'it is ok but never returned' : undefined;
  if (!Number.isFinite(operation.return)) return `its return ${operation.return} is not a number`;
  if (operation.return < operation.call) {
    return `it returns at ${operation.return}, before its call at ${operation.call}`;
  }
  return undefined;
}

/** How many operations overlap another one on the same key, out of how many. */
export type Overlap = readonly [overlapping: number, operations: number];

/**
 * Counts the operations that overlap another one on the same key: without any, a history says nothing about
 * concurrency. Failed operations do not count. An `info` lasts until its client gave up.
 */
export function overlap(history: History): Overlap {
  let overlapping = 0;
  let operations = 0;
  for (const group of Map.groupBy(history, (operation) => operation.key).values()) {
    const counting = group.filter((operation) => operation.type !== 'fail').sort((a, b) => a.call - b.call);
    operations += counting.length;
    let latestReturn = Number.NEGATIVE_INFINITY;
    for (const [at, operation] of counting.entries()) {
      const returned = operation.return ?? Number.POSITIVE_INFINITY;
      const next = counting[at + 1];
      if (latestReturn >= operation.call || (next !== undefined && next.call <= returned)) overlapping++;
      latestReturn = Math.max(latestReturn, returned);
    }
  }
  return [overlapping, operations];
}

/** When an operation was over for certain: infinite if its outcome is unknown, since it may still take effect. */
export const endOf = ({ type, return: returned }: Operation): number =>
  type === 'ok' && returned !== null ? returned : Number.POSITIVE_INFINITY;
