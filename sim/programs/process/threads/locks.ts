/** The binding beneath `navigator.locks`: https://w3c.github.io/web-locks/, §4. Node's own module checks the arguments, and handles signals. */
import { nodeInternals } from '../../../sandbox/modules/node-internals.ts';
import { derive, type LibraryPart } from '../node-library.ts';

type Mode = 'exclusive' | 'shared';

/** Null stands for a lock that is not available. */
type Callback = (lock: { readonly name: string; readonly mode: Mode } | null) => unknown;

/** A thread that asks for locks. */
export interface LockClient {
  readonly table: WebLocks;
  /** As `locks.query` shows it. */
  id(): string;
  /** Returns a function that runs `task` in this thread, whichever thread calls it. */
  bind(task: () => void): () => void;
}

interface LockRequest {
  readonly name: string;
  readonly mode: Mode;
  readonly client: LockClient;
  /** Called once the request holds the lock. */
  grant(): void;
  /** Called if another request steals the lock. */
  lose(): void;
}

/** The locks that the threads of one process share. */
export class WebLocks {
  readonly held = new Set<LockRequest>();
  /** In the order of their arrival. */
  readonly pending = new Set<LockRequest>();

  /** A request waits behind earlier ones for its name, even if it could share the lock with those that hold it. */
  isGrantable(request: LockRequest): boolean {
    const { name, mode } = request;
    const first = this.pending.values().find((other) => other.name === name) ?? request;
    const excludes = (other: LockRequest) =>
      other.name === name && (mode === 'exclusive' || other.mode === 'exclusive');
    return first === request && !this.held.values().some(excludes);
  }

  enqueue(request: LockRequest): void {
    this.pending.add(request);
    this.#grantPending();
  }

  steal(request: LockRequest): void {
    for (const other of [...this.held].filter(({ name }) => name === request.name)) {
      this.held.delete(other);
      other.lose();
    }
    this.#grant(request);
  }

  release(request: LockRequest): void {
    if (this.held.delete(request)) this.#grantPending();
  }

  /** Forgets the locks and the requests of a thread that has ended. */
  leave(client: LockClient): void {
    for (const requests of [this.held, this.pending])
      for (const request of requests) if (request.client === client) requests.delete(request);
    this.#grantPending();
  }

  #grantPending(): void {
    for (const request of this.pending) if (this.isGrantable(request)) this.#grant(request);
  }

  #grant(request: LockRequest): void {
    this.pending.delete(request);
    this.held.add(request);
    request.grant();
  }
}

/** @param current returns the thread that is calling */
export const locksPart = (current: () => LockClient): LibraryPart => ({
  copies: /^internal\/locks$/,
  bindings: { locks: (below) => derive(below(), createBinding(current)) },
});

const createBinding = (current: () => LockClient) => ({
  request(name: string, _id: string, mode: Mode, steals: boolean, ifAvailable: boolean, callback: Callback) {
    const client = current();
    const { table } = client;
    const { promise, resolve, reject } = Promise.withResolvers();
    const hold = () => {
      const released = (settle: (outcome: unknown) => void) => (outcome: unknown) => {
        settle(outcome);
        table.release(request);
      };
      Promise.try(callback, { name, mode }).then(released(resolve), released(reject));
    };
    const lose = () => reject(new Error(nodeInternals().binding('locks').LOCK_STOLEN_ERROR));
    const request = { name, mode, client, grant: client.bind(hold), lose: client.bind(lose) };
    if (ifAvailable && !table.isGrantable(request)) return Promise.try(callback, null);
    if (steals) table.steal(request);
    else table.enqueue(request);
    return promise;
  },
  async query() {
    const client = current();
    const shown = (requests: ReadonlySet<LockRequest>) =>
      [...requests]
        .filter((request) => request.client === client)
        .map(({ name, mode }) => ({ name, mode, clientId: client.id() }));
    return { held: shown(client.table.held), pending: shown(client.table.pending) };
  },
});
