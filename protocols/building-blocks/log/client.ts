/** The client's half of exactly-once execution (Ongaro & Ousterhout, §8; thesis §6.3): sessions, and retries within them. */
import type { KvClient, Value } from '../../clients.ts';
import { isTimedOut, Refused, TimedOut } from '../../host.ts';
import type { Operation, Result } from './entry.ts';
import type { KvOperation } from './kv.ts';
import type { Unknown } from './requests.ts';
import type { LeaderRoute, NotLeader, Relayed } from './route.ts';
import type { Registered, Written } from './state.ts';

export interface WriteRequest extends Relayed {
  readonly session: string;
  /** Counts the operations of a session from 1; a retry keeps its number. */
  readonly seq: number;
  readonly operation: Operation;
}

/** The requests with which clients change the state of a replicated log. */
export type LogWire = {
  register(request: Relayed): NotLeader | Unknown | Registered;
  write(request: WriteRequest): NotLeader | Unknown | Written;
};

/** How requests reach the log. */
export type LogRoute = Pick<LeaderRoute<LogWire>, 'deadline' | 'request'>;

/** A session executes one operation at a time, because servers remember only its latest result. */
interface Session {
  readonly id: string;
  seq: number;
}

export class LogClient {
  readonly #route: LogRoute;
  /** Sessions that are not in use. */
  readonly #idle: Session[] = [];

  constructor(route: LogRoute) {
    this.#route = route;
  }

  /**
   * Has the state machine execute an operation exactly once. Returns the result, and the index of an entry that shows the
   * effect.
   *
   * @throws Refused the operation was not executed and never will be
   * @throws TimedOut the outcome is unknown
   */
  async submit(operation: Operation): Promise<{ readonly result: Result; readonly index: number }> {
    const deadline = this.#route.deadline();
    const session = this.#idle.pop() ?? (await this.#register(deadline));
    session.seq++;
    const request = { session: session.id, seq: session.seq, operation };
    let expired = false;
    try {
      const reply = await this.#route.request('write', request, deadline);
      if (reply.status === 'done') return reply;
      if (reply.status === 'rejected') throw new Refused('the state machine does not accept this operation');
      expired = reply.status === 'expired';
      // An earlier copy may have been executed, and the reply lost.
      throw new TimedOut(`session ${session.id}: ${reply.status}`);
    } finally {
      // It can be used even after a timeout: a late copy of the request will have an old number.
      if (!expired) this.#idle.push(session);
    }
  }

  /** If this fails, the operation that needs the session has not been sent. */
  async #register(deadline: number): Promise<Session> {
    try {
      const { session } = await this.#route.request('register', {}, deadline);
      return { id: session, seq: 0 };
    } catch (error) {
      if (isTimedOut(error)) throw new Refused('no session could be opened in time');
      throw error;
    }
  }
}

/** A replicated map for clients, given how to read a key and how to execute an operation. */
export const createKvClient = (
  get: (key: string) => Promise<Value>,
  submit: (operation: KvOperation) => Promise<Result>,
): KvClient => ({
  get,
  put: async (key, value) => void (await submit({ kind: 'put', key, value })),
  delete: async (key) => void (await submit({ kind: 'delete', key })),
  cas: async (key, from, to) => (await submit({ kind: 'cas', key, from, to })) === true,
});
