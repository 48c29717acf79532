/**
 * Histories: what clients asked and what they were answered, as plain data. Checkers of histories see nothing else.
 *
 * One operation precedes another if it returned at a smaller position than the other was called at; equal positions
 * are concurrent. Positions are event numbers of a run, or times in any unit.
 */
import type { Answer } from './answers.ts';
import { groupBy } from './collections.ts';

/**
 * One request of a client and its outcome, as plain JSON data. An operation precedes another if its `return` is less than the
 * `call` of the other; otherwise they are concurrent. These positions are event numbers of a run, or times in any unit.
 */
export interface Operation {
  /** A sequential client. After an operation of unknown outcome the client continues with a new process id. */
  readonly process: number;
  /** The client's name in messages (`c1`). Without a name it is `process 3`. */
  readonly client?: string;
  /**
   * One execution of a client program, from start to end (Terry et al. 1994). It continues after an operation of
   * unknown outcome, but not after a restart: a restarted client has forgotten everything. Without this field every
   * process is a session.
   */
  readonly session?: number | string;
  /** The function, as the model names it: `read`, `put`, `cas` … */
  readonly f: string;
  /** What people should see in place of function, key and value: `POST /bookings {"seat":"1A"}`. */
  readonly title?: string;
  /** Identifies what was really sent. The log of a server may have some of these fields, and reports then do not show it twice. */
  readonly request?: Readonly<Record<string, string>>;
  /** Histories are judged key by key. */
  readonly key?: string;
  /** The argument: the value to write, `[from, to]` of a cas. Absent for a read. */
  readonly value?: unknown;
  /** The answer: the value read, or `false` if a cas found another value. Present only if `type` is `ok`. */
  readonly output?: unknown;
  /**
   * - `ok`: it took effect between call and return.
   * - `fail`: it did not and never will.
   * - `info`: outcome unknown. It may take effect at any time after its call, or never.
   */
  readonly type: 'ok' | 'fail' | 'info';
  /** What its answer means, if the workload has classified it. An operation of the type `ok` may well have been turned down. */
  readonly answer?: Answer;
  readonly call: number;
  /**
   * The position of the answer. Of an `info`, where the client gave up or was killed; `null` if it was still waiting
   * at the end.
   */
  readonly return: number | null;
  /** Virtual microseconds of call and return, for messages and for checks of progress. */
  readonly callUs?: number;
  readonly returnUs?: number | null;
}

/**
 * What all clients asked and were answered. The operations of one `process` do not overlap. `historyOf` builds a history from
 * events, and `readHistory` from a file.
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
  /** For an `invoke` event: what `Operation` has under the same names. */
  readonly title?: string;
  readonly request?: Operation['request'];
  /** For an `invoke` event, the argument; for the `ok` event of a read, the value that was read. */
  readonly value?: unknown;
  /** For an `ok` event: `false` if a cas found another value. */
  readonly ok?: boolean;
  /** For a completion: what the answer means. */
  readonly answer?: Answer;
  /** The position, in any unit. Without times, the order of the events counts; either all events have one or none. */
  readonly time?: number;
  readonly atUs?: number;
}

/**
 * A malformed history, or one with operations that a checker does not know.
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
  /** What is wrong, without the place. */
  readonly problem: string;
  /** The index of the operation at fault, from 0; undefined if no single operation is. */
  readonly at: number | undefined;
  /** The index of another operation, which it contradicts. */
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
 * Pairs invocations with their completions. Returns the operations in the order of their invocations; an operation
 * without a completion is an `info` that was still waiting at the end.
 * @throws HistoryError naming the event (from 1) that completes nothing or another function than was invoked, that is
 *   invoked while its process is busy, or that has no time although others do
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
  { process, client, session, f, title, request, key, value, atUs }: HistoryEvent,
  position: number,
): Draft {
  const draft: Draft = { process, f, type: 'info', call: position, return: null };
  if (client !== undefined) draft.client = client;
  if (session !== undefined) draft.session = session;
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
  for (const group of groupBy(history, (operation) => operation.key).values()) {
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
