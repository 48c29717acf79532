/** The client library of the store. */
import { answerOf } from '../building-blocks/calls.ts';
import type { LeaderClient } from '../building-blocks/log/leader-watch.ts';
import type { StatusClient } from '../building-blocks/status.ts';
import { clientKind, type KvClient, type Value } from '../clients.ts';
import { type Host, type HostId, Refused } from '../host.ts';
import { LeaseClient } from '../locks/client.ts';
import type { Lock } from '../locks/lock.ts';
import { soundRules as leaseRules } from '../locks/rules.ts';
import { RaftClient, type RaftWire } from '../raft/index.ts';
import type { RaftStatus } from '../raft/status.ts';
import type {
  Action,
  Changes,
  Contents,
  Item,
  Outcome,
  Rejected,
  SessionInfo,
  StoreQuery,
  Transaction,
} from './messages.ts';
import type { CoordinationOptions } from './options.ts';
import type { CoordinationRules } from './rules.ts';
import { Watch } from './watch.ts';

/** A session that its client renews until it is closed or lost. Its keys disappear when it ends. */
export interface Session {
  readonly id: string;
  /** Aborts when the session is lost: its keys may be gone. */
  readonly signal: AbortSignal;
  /** Returns how many more milliseconds the session's keys are guaranteed to exist, or 0 once the session is lost or closed. */
  remaining(): number;
  /** Ends the session and deletes its keys. */
  close(): Promise<void>;
}

/**
 * A client for a key-value store with revisions. A name that ends in `/` is a folder, and refers to all keys with that prefix.
 *
 * Methods reject with `Refused` if the operation had no effect, and with `TimedOut` if the outcome is unknown.
 */
export interface Coordination extends LeaderClient, StatusClient<RaftStatus> {
  /** Resolves with the item stored under a key, or `null` if there is none. */
  get(key: string): Promise<Item | null>;
  /** Resolves with a folder's items, sorted by key, and the revision at which they were read. */
  list(folder: string): Promise<Contents>;
  /**
   * Stores a value. If `key` is a folder, this creates a new key in it, numbered in order of creation.
   *
   * @returns The key and its new revision.
   */
  put(
    key: string,
    value: string | number,
    session?: Session,
  ): Promise<{ readonly key: string; readonly revision: number }>;
  /** Deletes a key or folder, and resolves with the number of keys deleted. */
  delete(key: string): Promise<number>;
  /**
   * Tests a transaction's conditions and performs its actions atomically.
   *
   * @throws Refused if one of the actions is impossible. The transaction then has no effect.
   */
  transact(transaction: Transaction): Promise<Outcome>;
  /**
   * Watches a key or folder for changes after a revision, such as the one returned by `list`. If you omit the revision, the watch
   * starts when a server responds to the first `next` call.
   */
  watch(key: string, after?: number): Watch;
  /** Opens a session, which is renewed automatically by default. With `autoRenew: false`, it ends after `ttl` milliseconds. */
  openSession(options?: { readonly ttl?: number; readonly autoRenew?: boolean }): Promise<Session>;
  /** Resolves with a session's age and remaining time in milliseconds, or `null` if it has ended. */
  sessionInfo(id: string): Promise<SessionInfo>;
}

/**
 * The client kind for a coordination service. Use it with `sim.use` or in a workload to get a `Coordination` client.
 *
 * @example
 * import { coordination, coordinationClients } from 'skerry/protocols/coordination';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a key disappears with its session', () =>
 *   simulate({ scenario: { protocol: coordination }, faults: [] }, (sim) =>
 *     sim.use(coordinationClients, async (store) => {
 *       const session = await store.openSession();
 *       await store.put('workers/a', 'idle', session);
 *       await session.close();
 *       if ((await store.get('workers/a')) !== null) throw new Error('it is still there');
 *     }),
 *   ));
 */
export const coordinationClients = clientKind<Coordination>('coordination');

export class StoreClient implements Coordination {
  readonly #host: Host<RaftWire>;
  readonly #options: CoordinationOptions;
  readonly #rules: CoordinationRules;
  readonly #cluster: RaftClient;
  readonly #sessions: LeaseClient;

  constructor(
    host: Host<RaftWire>,
    servers: readonly HostId[],
    options: CoordinationOptions,
    rules: CoordinationRules,
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#cluster = new RaftClient(host, servers, options);
    this.#sessions = this.#sessionClient();
  }

  async get(key: string): Promise<Item | null> {
    return (await this.list(key)).items[0] ?? null;
  }

  list(key: string): Promise<Contents> {
    return this.#read<Contents>({ kind: 'get', key });
  }

  async put(key: string, value: string | number, session?: Session) {
    const action: Action = { kind: 'put', key, value, ...(session !== undefined && { session: session.id }) };
    const { revision, results } = await this.transact({ do: [action] });
    return { key: results[0] as string, revision };
  }

  async delete(key: string): Promise<number> {
    return (await this.#perform({ kind: 'delete', key })) as number;
  }

  async transact(transaction: Transaction): Promise<Outcome> {
    const outcome = (await this.#cluster.submit(transaction)) as Outcome | Rejected;
    if ('refused' in outcome) throw new Refused(outcome.refused);
    return outcome;
  }

  watch(key: string, after: number | null = null): Watch {
    const ask = (from: number | null, waitMs: number) =>
      this.#read<Changes>({ kind: 'changes', key, after: from, waitMs });
    // The other half is for the way there and back.
    return new Watch(this.#host.clock, ask, after, this.#options.attemptTimeout / 2, this.#rules);
  }

  async openSession({ ttl = this.#options.sessionTtl, autoRenew = true } = {}): Promise<Session> {
    const lease = await this.#sessions.tryAcquire('session', { ttl, autoRenew });
    if (lease === null) throw new Refused('no session could be opened in time');
    return {
      id: lease.owner,
      signal: lease.signal,
      remaining: () => lease.remaining(),
      close: async () => void (await this.#sessions.release(lease)),
    };
  }

  sessionInfo(session: string): Promise<SessionInfo> {
    return this.#read({ kind: 'session', session });
  }

  onLeader(listener: Parameters<LeaderClient['onLeader']>[0]): () => void {
    return this.#cluster.onLeader(listener);
  }

  status() {
    return this.#cluster.status();
  }

  async #perform(action: Action) {
    return (await this.transact({ do: [action] })).results[0]!;
  }

  async #read<T>(query: StoreQuery): Promise<T> {
    return (await this.#cluster.read(query)) as T;
  }

  /** A session is a lease like that of a lock, except that nothing is locked: its owner is its id. */
  #sessionClient(): LeaseClient {
    const { sessionTtl: ttl, driftPpm, requestTimeout } = this.#options;
    const options = {
      ttl,
      driftPpm,
      ttlMax: Number.MAX_SAFE_INTEGER,
      ordered: false,
      // Not used: nothing is retried here.
      acquireTimeout: requestTimeout,
      retryCount: 0,
      retryDelay: 1,
      callTimeout: requestTimeout,
    };
    const close = ({ owner }: Pick<Lock, 'owner'>) => this.#perform({ kind: 'close', session: owner });
    const backend = {
      hasQueue: false,
      acquire: async ({ owner, ttlMs }: { owner: string; ttlMs: number }) => {
        await this.#perform({ kind: 'open', session: owner, ttlMs });
        return { token: null };
      },
      renew: async ({ owner, ttlMs }: { owner: string; ttlMs: number }) =>
        (await this.#perform({ kind: 'renew', session: owner, ttlMs })) === true,
      release: async (held: Pick<Lock, 'owner'>) => (await close(held)) === true,
      abandon: (held: Pick<Lock, 'owner'>) => void answerOf(close(held)),
      info: async () => null,
      forceUnlock: async () => false,
    };
    return new LeaseClient(this.#host, backend, options, leaseRules);
  }
}

/** The store as a plain map. */
export const kvOf = (store: StoreClient): KvClient & LeaderClient & StatusClient<RaftStatus> => ({
  get: async (key) => (await store.get(key))?.value ?? null,
  put: async (key, value) => void (await store.transact({ do: [setTo(key, value)] })),
  delete: async (key) => void (await store.delete(key)),
  cas: async (key, from, to) =>
    (await store.transact({ if: [{ key, value: from }], do: [setTo(key, to)] })).held,
  onLeader: (listener) => store.onLeader(listener),
  status: () => store.status(),
});

const setTo = (key: string, value: Value): Action =>
  value === null ? { kind: 'delete', key } : { kind: 'put', key, value };
