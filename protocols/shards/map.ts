/** The shard map: which group owns each shard, and which servers form each group. It is a coordination service on a Raft group of its own. */
import type { Value } from '../clients.ts';
import { StoreClient } from '../coordination/client.ts';
import { soundRules } from '../coordination/rules.ts';
import { Compacted } from '../coordination/watch.ts';
import type { Host, HostId } from '../host.ts';
import { hashText } from '../placement/hash.ts';
import { RaftClient, type RaftWire } from '../raft/index.ts';
import { firstOwner, firstPlacement, mapGroup, nameOf, type Placement, placed } from './layout.ts';
import type { Split } from './messages.ts';
import type { ShardOptions } from './options.ts';

/** A shard that has to move. */
export interface Move {
  readonly shard: number;
  readonly from: number;
  readonly to: number;
  /** The revision of the map that ordered it, so later moves have greater numbers. */
  readonly number: number;
}

type Start = readonly [key: string, shard: number];

const ownerKey = (shard: number) => `owner/${shard}`;
const moveKey = (shard: number) => `move/${shard}`;
const startKey = (shard: number) => `start/${shard}`;
const placementKey = 'placement';

/** The options of the store that nothing here depends on. */
export const storeOptions = { historyMax: 100, sessionTtl: 5000, driftPpm: 10_000 };

/** A copy of the map, which may be outdated: groups refuse requests for shards that they do not own. */
export class ShardMap {
  readonly #host: Host;
  readonly #store: StoreClient;
  readonly #options: ShardOptions;
  readonly #firstPlacement: Placement;
  #revision = 0;
  #items: ReadonlyMap<string, Value> = new Map();
  #moves: readonly Move[] = [];
  #groups: readonly RaftClient[];
  /** The first keys of all shards in ascending order, if keys are divided in their order. */
  #starts: readonly Start[] = [['', 0]];
  /** The request in progress, which all callers share. */
  #refreshing: Promise<void> | null = null;

  /** @param servers those that may keep the map, now or later */
  constructor(host: Host, servers: readonly HostId[], options: ShardOptions) {
    this.#host = host;
    const store = { ...options, ...storeOptions };
    this.#store = new StoreClient(host.mount<RaftWire>(mapGroup), servers, store, soundRules);
    this.#options = options;
    this.#firstPlacement = firstPlacement(host.peers, options);
    this.#groups = this.#groupClients();
  }

  /** The clients of all groups, which give up early, so that the owner of a shard can be looked up again. */
  get groups(): readonly RaftClient[] {
    return this.#groups;
  }

  /** The moves that are not complete. */
  get moves(): readonly Move[] {
    return this.#moves;
  }

  /** The group to which requests for a shard should be sent. */
  ownerOf(shard: number): number {
    return Number(this.#items.get(moveKey(shard)) ?? this.#recordedOwner(shard));
  }

  /** The shard of a key, and where the next one begins; null if there is none, or shards have no order. */
  rangeOf(key: string): { readonly shard: number; readonly from: string; readonly to: string | null } {
    const { keys, shards } = this.#options;
    if (keys === 'hash') return { shard: hashText(key) % shards, from: '', to: null };
    const next = this.#starts.findIndex(([from]) => from > key);
    const [from, shard] = this.#starts.at(next < 0 ? -1 : next - 1)!;
    return { shard, from, to: next < 0 ? null : this.#starts[next]![0] };
  }

  /** A number that no shard has and no move had so far. */
  async newNumber(): Promise<number> {
    const { revision } = await this.#store.transact({ do: [{ kind: 'put', key: 'number', value: '' }] });
    return revision;
  }

  /** Records a split that a group has carried out, unless another machine has done so. */
  async record({ at, into, group }: Split): Promise<void> {
    const key = startKey(into);
    await this.#store.transact({
      if: [{ key, value: null }],
      do: [
        { kind: 'put', key, value: at },
        { kind: 'put', key: ownerKey(into), value: group },
      ],
    });
    await this.refresh();
  }

  /** Reads the latest map. Rejects if no server answers. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#fetch().finally(() => {
      this.#refreshing = null;
    });
    return this.#refreshing;
  }

  /** Resolves when the map has changed since the last refresh, or after a time. */
  async changed(withinMs: number): Promise<void> {
    try {
      await this.#store.watch('', this.#revision).next(withinMs);
    } catch (error) {
      if (!(error instanceof Compacted)) throw error;
    }
  }

  /** Orders a move, unless the shard is being moved already. */
  async order(shard: number, to: number): Promise<void> {
    const key = moveKey(shard);
    await this.#store.transact({ if: [{ key, value: null }], do: [{ kind: 'put', key, value: to }] });
  }

  /** Records that a move is complete, unless another machine has done so. */
  async complete({ shard, to, number }: Move): Promise<void> {
    const key = moveKey(shard);
    await this.#store.transact({
      if: [{ key, revision: number }],
      do: [
        { kind: 'put', key: ownerKey(shard), value: to },
        { kind: 'delete', key },
      ],
    });
  }

  /** Records which servers form each group after the members have changed. The groups do not know it yet. */
  async place(after: (members: readonly HostId[]) => readonly HostId[]): Promise<Placement> {
    for (;;) {
      await this.refresh();
      const placement = placed(this.#placement, after(this.#placement.members), this.#options.replicas);
      const [key, value] = [placementKey, JSON.stringify(placement)];
      const known = { key, value: this.#items.get(key) ?? null };
      const { held } = await this.#store.transact({ if: [known], do: [{ kind: 'put', key, value }] });
      if (held) return placement;
    }
  }

  get #placement(): Placement {
    const recorded = this.#items.get(placementKey);
    return recorded === undefined ? this.#firstPlacement : JSON.parse(String(recorded));
  }

  #groupClients(): RaftClient[] {
    const { groups, attemptTimeout, groupTimeout: requestTimeout } = this.#options;
    const placement = this.#placement;
    return Array.from({ length: groups }, (_, group) => {
      const name = nameOf(group);
      const host = this.#host.mount<RaftWire>(name);
      return new RaftClient(host, placement.groups[name]!, { attemptTimeout, requestTimeout });
    });
  }

  #recordedOwner(shard: number): number {
    return Number(this.#items.get(ownerKey(shard)) ?? firstOwner(shard, this.#options));
  }

  async #fetch(): Promise<void> {
    const { revision, items } = await this.#store.list('');
    // Two requests may overtake each other.
    if (revision < this.#revision) return;
    this.#revision = revision;
    const placement = this.#items.get(placementKey);
    this.#items = new Map(items.map(({ key, value }) => [key, value]));
    if (this.#items.get(placementKey) !== placement) this.#groups = this.#groupClients();
    const starts = items
      .filter(({ key }) => key.startsWith('start/'))
      .map(({ key, value }): Start => [String(value), Number(key.slice('start/'.length))]);
    this.#starts = [['', 0], ...starts.sort(([left], [right]) => (left < right ? -1 : 1))];
    this.#moves = items
      .filter(({ key }) => key.startsWith('move/'))
      .map(({ key, value, revision: number }) => {
        const shard = Number(key.slice('move/'.length));
        return { shard, from: this.#recordedOwner(shard), to: Number(value), number };
      });
  }
}
