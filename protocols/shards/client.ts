/**
 * The client library. It finds the owner of a shard by its copy of the shard map, which it refreshes when a group refuses a request
 * or does not answer.
 *
 * Transactions use two-phase commit between shards, each of which is replicated. The client sends the messages, but decides
 * nothing: a transaction is committed when the log of its first shard says so (Gray & Lamport, *Consensus on Transaction Commit*,
 * 2006, §3; Corbett et al., *Spanner*, OSDI 2012, §4.2.1). If the client crashes, the next one that needs a locked key ends the
 * transaction (Peng & Dabek, *Percolator*, OSDI 2010, §2.2).
 */
import { inBackground } from '../building-blocks/background.ts';
import { Attempts, answerOf, retryPauseMs } from '../building-blocks/calls.ts';
import { followLeaders, type LeaderClient } from '../building-blocks/log/leader-watch.ts';
import {
  reportsOf,
  type ServerReport,
  type StatusClient,
  type StoreStatus,
  sumsOf,
} from '../building-blocks/status.ts';
import { clientKind, type KvClient, type Value } from '../clients.ts';
import { type Host, type HostId, Refused } from '../host.ts';
import { ClientSessions } from '../placement/client-sessions.ts';
import type { RaftClient, RaftWire } from '../raft/index.ts';
import type { RaftStatus } from '../raft/status.ts';
import { nameOf } from './layout.ts';
import { ShardMap } from './map.ts';
import type {
  Decision,
  Elsewhere,
  Entry,
  Found,
  GroupOperation,
  Locked,
  ShardOperation,
  ShardReply,
  Split,
  Step,
  Wanted,
} from './messages.ts';
import type { ShardOptions } from './options.ts';
import type { ShardRules } from './rules.ts';

/** A `shards` server's response to a status request. */
export interface ShardServerStatus extends ServerReport {
  /** The server's Raft status in each group, indexed by group number. Its log is empty for groups that it does not belong to. */
  readonly groups: readonly RaftStatus[];
}

/**
 * A client for a sharded key-value store. Methods reject with `Refused` if the operation had no effect, and with `TimedOut` if
 * the outcome is unknown.
 */
export interface ShardedStore extends KvClient, LeaderClient, StatusClient<ShardServerStatus> {
  /** The number of groups. */
  readonly groups: number;
  /**
   * Reads several keys and updates some of them in a single transaction, as if nothing else happened in between.
   *
   * @param change Returns the new values, by key. It may be called several times, including with values that never existed
   *   together. Only the last call takes effect.
   * @returns The values that were read.
   */
  transact(
    keys: readonly string[],
    change?: (values: ReadonlyMap<string, Value>) => Readonly<Record<string, Value>>,
  ): Promise<ReadonlyMap<string, Value>>;
  /**
   * Resolves with the keys from `from` up to `to` (exclusive) and their values, in key order. If you omit `to`, the scan
   * continues through the last key. Each shard is read at a single moment, but different shards may be read at different
   * moments.
   *
   * @throws Refused if the store is sharded by hash.
   */
  scan(from: string, to?: string): Promise<ReadonlyMap<string, Value>>;
  /**
   * Splits a shard at `key`. The keys from there to the end of the shard form a new shard, which you can then move.
   *
   * @throws Refused if the store is sharded by hash.
   */
  split(key: string): Promise<void>;
  /** Moves the shard that contains `key` to a group, and resolves once that group is serving it. Groups are numbered from 0. */
  move(key: string, group: number): Promise<void>;
  /** Calls `listener` with the leader of every group, its term and the number of the group. See `LeaderClient`. */
  onLeader(listener: (leader: HostId, term: number, group: number) => void): () => void;
}

/**
 * The client kind for a store that is sharded across several groups of servers. Use it with `sim.use` or in a workload to get a
 * `ShardedStore`.
 *
 * @example
 * import { shardClients, shards } from 'skerry/protocols/shards';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a transfer between shards', () =>
 *   simulate({ scenario: { protocol: shards }, faults: [] }, (sim) =>
 *     sim.use(shardClients, async (store) => {
 *       await store.put('alice', 10);
 *       await store.move('alice', 1);
 *       await store.transact(['alice', 'bob'], (values) => ({
 *         alice: Number(values.get('alice')) - 3,
 *         bob: Number(values.get('bob')) + 3,
 *       }));
 *     }),
 *   ));
 */
export const shardClients = clientKind<ShardedStore>('shards');

/** Identifies a request, so that a shard executes it once: the session and the number of the request in it. */
type RequestId = readonly [session: string, sequence: number];

export class ShardClient implements ShardedStore {
  readonly #host: Host;
  readonly #servers: readonly HostId[];
  readonly #options: ShardOptions;
  readonly #rules: ShardRules;
  readonly #map: ShardMap;
  readonly #sessions: ClientSessions;

  constructor(host: Host, servers: readonly HostId[], options: ShardOptions, rules: ShardRules) {
    this.#host = host;
    this.#servers = servers;
    this.#options = options;
    this.#rules = rules;
    this.#map = new ShardMap(host, servers, options);
    this.#sessions = new ClientSessions(host);
  }

  get groups(): number {
    return this.#options.groups;
  }

  async get(key: string): Promise<Value> {
    return (await this.transact([key])).get(key)!;
  }

  async put(key: string, value: Value): Promise<void> {
    await this.#write(this.#deadline(), [{ key, to: value }]);
  }

  delete(key: string): Promise<void> {
    return this.put(key, null);
  }

  cas(key: string, from: Value, to: Value): Promise<boolean> {
    return this.#write(this.#deadline(), [{ key, from, to }]);
  }

  async transact(
    keys: readonly string[],
    change: Parameters<ShardedStore['transact']>[1] = () => ({}),
  ): Promise<ReadonlyMap<string, Value>> {
    const { clock, random } = this.#host;
    const deadlineMs = this.#deadline();
    while (clock.elapsed() < deadlineMs) {
      const shards = new Map<number, string[]>();
      for (const key of keys) {
        const shard = this.#shardOf(key);
        shards.set(shard, [...(shards.get(shard) ?? []), key]);
      }
      const found = await Promise.all([...shards].map((its) => this.#read(deadlineMs, ...its)));
      if (found.includes(undefined)) continue;
      const values = new Map(found.flatMap((entries) => entries!));
      const changes = change(values);
      const unread = Object.keys(changes).find((key) => !values.has(key));
      if (unread !== undefined) throw new Refused(`the transaction changes ${unread}, but does not read it`);
      // A group has answered everything at once.
      if (shards.size < 2 && Object.keys(changes).length === 0) return values;
      const steps = [...shards].map(
        ([shard, its]) => [shard, its.map((key) => stepOf(key, values, changes))] as const,
      );
      if (await this.#commit(deadlineMs, steps)) return values;
      // Random, so that two transactions do not get in each other's way again.
      await clock.sleep(random.below(4 * retryPauseMs * 1000, 'transaction pause') / 1000);
    }
    throw new Refused('other transactions changed or locked the keys at each attempt');
  }

  async scan(from: string, to: string | null = null): Promise<ReadonlyMap<string, Value>> {
    this.#assertOrdered();
    const deadlineMs = this.#deadline();
    const found: Entry[] = [];
    for (let next: string | null = from; next !== null && (to === null || next < to);) {
      const range = this.#map.rangeOf(next);
      const until: string | null = range.to === null || (to !== null && to < range.to) ? to : range.to;
      const entries = await this.#read(deadlineMs, range.shard, { from: next, to: until });
      if (entries === undefined) continue;
      found.push(...entries);
      next = range.to;
    }
    return new Map(found);
  }

  async split(key: string): Promise<void> {
    this.#assertOrdered();
    const deadlineMs = this.#deadline();
    while (this.#map.rangeOf(key).from !== key) {
      const { shard } = this.#map.rangeOf(key);
      const into = await this.#map.newNumber();
      await this.#request(deadlineMs, shard, async (client, group) => {
        const operation: GroupOperation = { kind: 'split', shard, at: key, into, group };
        return (await client.submit(operation)) as Split | Locked | Elsewhere;
      });
    }
  }

  async move(key: string, group: number): Promise<void> {
    if (!(group in this.#map.groups)) {
      throw new Refused(`there is no group ${group}: the last one is ${this.groups - 1}`);
    }
    const shard = this.#shardOf(key);
    const attempts = new Attempts(this.#host.clock, this.#options.requestTimeout);
    while (attempts.leftMs > 0) {
      try {
        await this.#map.refresh();
        const isMoving = this.#map.moves.some((move) => move.shard === shard);
        if (isMoving) await this.#map.changed(attempts.leftMs);
        else if (this.#map.ownerOf(shard) === group) return;
        else await this.#map.order(shard, group);
      } catch (error) {
        attempts.failed(error);
      }
    }
    throw attempts.error;
  }

  onLeader(listener: Parameters<ShardedStore['onLeader']>[0]): () => void {
    const ends = this.#map.groups.map((_, group) =>
      followLeaders(
        this.#host.mount<RaftWire>(nameOf(group)),
        // Every server can join the group later.
        this.#servers,
        this.#options,
        { leads: (leader) => this.#map.groups[group]!.leads(leader) },
        (leader, term) => listener(leader, term, group),
      ),
    );
    return () => {
      for (const end of ends) end();
    };
  }

  async status(): Promise<StoreStatus<ShardServerStatus>> {
    const reports = await Promise.all(
      this.#map.groups.map((_, group) =>
        reportsOf(this.#host.mount<RaftWire>(nameOf(group)), this.#servers, this.#options.attemptTimeout),
      ),
    );
    const servers = this.#servers.map((server) => {
      const groups = reports.flatMap((its) => its[server] ?? []);
      // A server that is up runs all groups.
      const report = groups.length < reports.length ? null : { groups, statistics: sumsOf(groups) };
      return [server, report] as const;
    });
    return { servers: Object.fromEntries(servers), statistics: sumsOf(servers.map(([, report]) => report)) };
  }

  #shardOf(key: string): number {
    return this.#map.rangeOf(key).shard;
  }

  #assertOrdered(): void {
    if (this.#options.keys === 'range') return;
    throw new Refused('this store divides keys by their hashes: set the option keys to range');
  }

  #deadline(): number {
    return this.#host.clock.elapsed() + this.#options.requestTimeout;
  }

  /** Reads one shard. Undefined if some of the keys are in another one. */
  async #read(deadlineMs: number, shard: number, keys: Wanted): Promise<readonly Entry[] | undefined> {
    const query = { shard, keys };
    const reply = await this.#request(deadlineMs, shard, async (group) => (await group.read(query)) as Found);
    return reply.status === 'done' ? reply.values : undefined;
  }

  /** Changes one shard. Resolves with whether all keys were in it, and had the expected values. */
  #write(deadlineMs: number, steps: readonly Step[]): Promise<boolean> {
    return this.#sessions.run(async ({ session, sequence }) => {
      for (;;) {
        // The shard may have been split since the caller read it. No request is on its way now that could still take effect.
        const [shard, ...others] = new Set(steps.map(({ key }) => this.#shardOf(key)));
        if (others.length > 0) return false;
        const reply = await this.#ask(deadlineMs, shard!, [session, sequence], { kind: 'write', steps });
        if (reply.status !== 'split') return reply.status === 'done' && reply.result === true;
      }
    });
  }

  /** Changes several shards, or none if a key has another value than expected or is locked. */
  async #commit(
    deadlineMs: number,
    steps: readonly (readonly [shard: number, steps: readonly Step[]])[],
  ): Promise<boolean> {
    if (steps.length === 1) return this.#write(deadlineMs, steps[0]![1]);
    const transaction = await this.#sessions.run(async ({ session, sequence }) => `${session} ${sequence}`);
    const shards = steps.map(([shard]) => shard);
    const votes = await Promise.all(
      steps.map(async ([shard, its]) => {
        const operation = { kind: 'prepare', steps: its, shards } as const;
        const reply = await answerOf(this.#ask(deadlineMs, shard, [transaction, 1], operation, false));
        return reply?.status === 'done' && reply.result === true;
      }),
    );
    if (votes.every(Boolean))
      return (await this.#end(deadlineMs, transaction, shards, 'commit')) === 'commit';
    // Without a request to commit, it cannot end in another way.
    inBackground(this.#host.clock, answerOf(this.#end(this.#deadline(), transaction, shards, 'abort')));
    return false;
  }

  /**
   * Ends a transaction of any client, and resolves with the decision. The first shard decides; the others follow in the
   * background.
   */
  async #end(
    deadlineMs: number,
    transaction: string,
    [first, ...others]: readonly number[],
    wanted: Decision,
  ): Promise<Decision> {
    const finish = async (untilMs: number, shard: number, decision: Decision): Promise<Decision> => {
      const reply = await this.#ask(untilMs, shard, [transaction, 2], { kind: 'finish', decision });
      // Only a commit is followed by another request.
      return reply.status === 'done' ? (reply.result as Decision) : 'commit';
    };
    const decision = await this.#rules.decide(finish(deadlineMs, first!, wanted), wanted);
    const follow = async () => {
      const untilMs = this.#deadline();
      await Promise.all(others.map((shard) => finish(untilMs, shard, decision)));
      if (decision === 'commit') await this.#ask(untilMs, first!, [transaction, 3], { kind: 'end' });
    };
    inBackground(this.#host.clock, answerOf(follow()));
    return decision;
  }

  #ask(
    deadlineMs: number,
    shard: number,
    [session, sequence]: RequestId,
    operation: ShardOperation,
    waits = true,
  ): Promise<ShardReply> {
    const request: GroupOperation = { kind: 'ask', shard, session, sequence, operation };
    const send = async (group: RaftClient) => (await group.submit(request)) as ShardReply | Elsewhere;
    return this.#request(deadlineMs, shard, send, waits);
  }

  /**
   * Sends a request to the owner of a shard until it is answered.
   *
   * @param waits whether to wait for transactions that have locked a key, and to end them if they take too long
   */
  async #request<R extends Found | ShardReply | Split | Locked>(
    deadlineMs: number,
    shard: number,
    send: (client: RaftClient, group: number) => Promise<R | Elsewhere>,
    waits = true,
  ): Promise<Exclude<R, Elsewhere>> {
    const { clock } = this.#host;
    const attempts = new Attempts(clock, deadlineMs - clock.elapsed());
    let blocked = { by: '', sinceMs: 0 };
    let refreshed: Promise<void> | undefined;
    while (attempts.leftMs > 0) {
      try {
        const owner = this.#map.ownerOf(shard);
        const group = this.#map.groups[owner]!;
        const sent = send(group, owner);
        if (refreshed !== undefined) await Promise.race([sent, refreshed]);
        // The new map names other servers. Waiting for the old ones would use up the remaining time.
        if (group !== this.#map.groups[this.#map.ownerOf(shard)]) {
          attempts.abandoned();
          inBackground(clock, answerOf(sent));
          continue;
        }
        const reply = await sent;
        // The client that split the shard may have crashed before it recorded that.
        if (reply.status === 'split') await this.#map.record(reply);
        if (reply.status === 'elsewhere') await this.#map.refresh();
        else if (reply.status !== 'locked' || !waits) return reply as Exclude<R, Elsewhere>;
        else {
          const { transaction, shards } = reply.by;
          if (blocked.by !== transaction) blocked = { by: transaction, sinceMs: clock.elapsed() };
          const isLate = clock.elapsed() - blocked.sinceMs >= this.#options.lockTimeout;
          if (isLate) await this.#end(deadlineMs, transaction, shards, 'abort');
        }
      } catch (error) {
        attempts.failed(error);
        // In the background: the group may be reachable again before the map is.
        refreshed = answerOf(this.#map.refresh());
        inBackground(clock, refreshed);
      }
      await clock.sleep(retryPauseMs);
    }
    throw attempts.error;
  }
}

const stepOf = (
  key: string,
  values: ReadonlyMap<string, Value>,
  changes: Readonly<Record<string, Value>>,
): Step => ({
  key,
  from: values.get(key)!,
  ...(changes[key] !== undefined && { to: changes[key] }),
});
