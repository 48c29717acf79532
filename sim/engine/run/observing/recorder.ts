/** Records the operations of the clients: what they ask, when, and what they are answered. */

import { type Host, type HostId, isRefused } from '../../../../protocols/host.ts';
import { getOrCreate } from '../../../check/collections.ts';
import { type History, type HistoryEvent, historyOf } from '../../../check/index.ts';
import type { MachineCrash } from '../../../check/leases/stuck.ts';
import { isJson, isMap, show } from '../../../check/plain.ts';
import type { Invocation, Reply, Session } from '../../scenario/catalogue/session.ts';
import { programmingErrorIn } from '../../verdict/programming-errors.ts';
import { neverSettles } from '../../world/machines/incarnation.ts';

type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

/**
 * One client process in the history, which performs one operation at a time. After each, it puts itself back into its session's `idle`
 * list.
 */
type Sequence = (
  invocation: Invocation,
  run: () => Promise<Reply>,
  idle: Sequence[],
) => Promise<Reply | undefined>;

interface RecorderListener {
  event?(host: HostId, event: HistoryEvent): void;
  /** An operation has ended with a programming error. */
  bug?(host: HostId, error: Error): void;
}

/** Tests for `then` instead of using `instanceof`, because the promise may come from another realm. */
const isPromise = (value: unknown): boolean => isMap(value) && typeof value.then === 'function';

/** @throws TypeError if the function that was given to `operate` has returned a bare result, such as `7` in place of `{ value: 7 }` */
function checkedReply(reply: Reply | undefined, { f }: Invocation): Reply {
  if (reply === undefined) return {};
  const isReply =
    isMap(reply) &&
    ('value' in reply ||
      'ok' in reply ||
      'answer' in reply ||
      (Object.keys(reply).length === 0 && isJson(reply)));
  if (isReply && (isPromise(reply.value) || isPromise(reply.ok)))
    throw new TypeError(`the operation "${f}" has returned a promise as its ok or value; await it`);
  if (isReply) return reply;
  throw new TypeError(
    `the operation "${f}" has returned ${show(reply)} to operate; return { value: … }, { ok: … } or nothing`,
  );
}

export class Recorder {
  /** The number of successful operations so far. */
  ok = 0;
  /** The most operations that one client has had open at a time. */
  callsInFlight = 0;
  readonly crashes: MachineCrash[] = [];
  /** Whether clients have been told to stop. */
  isClosed = false;
  /** The server's last error output for each kind of operation. Checkers must not see it, so it is not part of the history. */
  readonly errorOutputs = new Map<string, string>();
  /** If set, it gets the error of each operation that does not succeed, by the position of its call. */
  errors: Map<number, unknown> | undefined;
  readonly #events: HistoryEvent[] = [];
  readonly #nowUs: () => number;
  readonly #listener: RecorderListener;
  /** The history of the first `#historyEvents` events. */
  #history: History | undefined;
  #historyEvents = 0;
  /**
   * Has an entry for each client on which `admitting` is running a task. The value says whether the task started an operation right away.
   */
  readonly #admitted = new Map<HostId, boolean>();
  #processes = 0;
  #sessions = 0;
  /** By client: a function for each of its open operations, which records that the outcome is unknown. */
  readonly #open = new Map<HostId, Set<() => void>>();

  constructor(nowUs: () => number, listener: RecorderListener = {}) {
    this.#nowUs = nowUs;
    this.#listener = listener;
  }

  /** Must be called when a machine goes down. If it is a client, the outcome of its open operations is unknown. */
  killed(host: HostId): void {
    this.crashes.push({ host, atUs: this.#nowUs() });
    for (const abandon of this.#open.get(host) ?? []) abandon();
    this.#open.delete(host);
  }

  /** Clients start no further operations. */
  close(): void {
    this.isClosed = true;
  }

  /**
   * Runs a task whose operations are allowed even after clients have been told to stop, such as a final read. This covers the operations
   * that the task starts right away. Until the task ends, it also covers those that the same client starts later, one at a time.
   */
  async admitting<T>(host: HostId, task: () => Promise<T>): Promise<T> {
    const { isClosed, length } = this;
    this.isClosed = false;
    let result: Promise<T>;
    try {
      result = task();
    } finally {
      this.isClosed = isClosed;
    }
    this.#admitted.set(host, this.length > length);
    try {
      return await result;
    } finally {
      this.#admitted.delete(host);
    }
  }

  /** Whether an operation that this client started now would be let through as part of a task that `admitting` is running. */
  admits(host: HostId): boolean {
    return this.#admitted.has(host) && !(this.#admitted.get(host) && this.isWaiting(host));
  }

  /** Whether a client has an open operation. */
  isWaiting(host: HostId): boolean {
    return (this.#open.get(host)?.size ?? 0) > 0;
  }

  /**
   * Creates a session for a client. Checkers assume that the operations of one process or session never overlap, so an operation that
   * overlaps another is recorded under a different process and session id.
   */
  session(host: Host<never>): Session {
    const idle = [this.#sequence(host)];
    const operate: Session['operate'] = (invocation, run) => {
      if (this.isClosed && !this.admits(host.id)) return neverSettles();
      // The client is busy: while the task of `admitting` slept, a handler from before the stop may have started an operation. Wait for it.
      if (this.isClosed && this.isWaiting(host.id))
        return host.clock.sleep(10).then(() => operate(invocation, run));
      return (idle.pop() ?? this.#sequence(host))(invocation, run, idle);
    };
    return { operate };
  }

  #sequence(host: Host<never>): Sequence {
    let process = this.#nextProcess();
    const session = this.#sessions++;
    const record = (
      type: HistoryEvent['type'],
      { f, key, id, title, request }: Invocation,
      reply: Reply = {},
    ): void => {
      const event: Writable<HistoryEvent> = {
        process,
        client: host.id,
        session,
        type,
        f,
        atUs: this.#nowUs(),
      };
      if (id !== undefined && type === 'invoke') event.id = id;
      if (title !== undefined && type === 'invoke') event.title = title;
      if (request !== undefined && type === 'invoke') event.request = request;
      if (key !== undefined) event.key = key;
      if (reply.value !== undefined) event.value = reply.value;
      if (reply.ok !== undefined) event.ok = reply.ok;
      if (reply.answer?.kind !== undefined) event.answer = reply.answer;
      this.#events.push(event);
      this.#listener.event?.(host.id, event);
    };
    const sequence: Sequence = async (invocation, run, idle) => {
      const call = this.length;
      record('invoke', invocation, { value: invocation.value });
      let isAbandoned = false;
      const abandon = () => {
        isAbandoned = true;
        record('info', invocation);
      };
      const open = getOrCreate(this.#open, host.id, () => new Set()).add(abandon);
      this.callsInFlight = Math.max(this.callsInFlight, open.size);
      try {
        const reply = checkedReply(await run(), invocation);
        // The code of a killed client runs on to the end of its turn, but must not have any effect.
        if (isAbandoned) return neverSettles();
        open.delete(abandon);
        idle.push(sequence);
        this.ok += 1;
        record('ok', invocation, reply);
        return reply;
      } catch (error) {
        if (isAbandoned) return neverSettles();
        open.delete(abandon);
        idle.push(sequence);
        const { answer, output } = (error ?? {}) as Reply & { readonly output?: unknown };
        this.errors?.set(call, error);
        if (typeof output === 'string') this.errorOutputs.set(invocation.f, output);
        if (isRefused(error)) {
          record('fail', invocation, { answer });
          return undefined;
        }
        record('info', invocation, { answer });
        const bug = programmingErrorIn(error);
        if (bug !== undefined) this.#listener.bug?.(host.id, bug);
        // The operation may still take effect, so the client continues with a new process id.
        process = this.#nextProcess();
        return undefined;
      }
    };
    return sequence;
  }

  /** The position in the history that the next event gets. */
  get length(): number {
    return this.#events.length;
  }

  /** The operations that were called from a position on. Its cost does not grow with what came before. */
  since(position: number): History {
    const begun = new Set<number>();
    const events = this.#events.slice(position).map((event, at) => ({ time: position + at, ...event }));
    return historyOf(
      events.filter(({ type, process }) => (type === 'invoke' ? begun.add(process) : begun.has(process))),
    );
  }

  /** The operations recorded so far. */
  history(): History {
    if (this.#history === undefined || this.#historyEvents < this.#events.length) {
      this.#history = historyOf(this.#events);
      this.#historyEvents = this.#events.length;
    }
    return this.#history;
  }

  #nextProcess(): number {
    this.#processes += 1;
    return this.#processes - 1;
  }
}
