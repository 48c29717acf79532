/**
 * A server of the map: serves clients from its own copy, and exchanges entries with randomly chosen peers in every round.
 */

import { inBackground } from '../building-blocks/background.ts';
import type { LogView } from '../building-blocks/compacted-journal.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Host, HostId } from '../host.ts';
import { dominates, type Entry, includes, merged, timestampText, type VersionVector } from './entries.ts';
import { type GossipWire, gossipShapes } from './messages.ts';
import type { GossipOptions } from './options.ts';
import { Replica } from './replica.ts';
import { Rumours } from './rumours.ts';
import { memoryStore, openStore, type Store } from './store.ts';
import type { TombstoneRules } from './tombstones.ts';

/** The state that a `gossip` server exposes. */
export interface GossipView {
  /** A counter that increases whenever `entries` changes. It resets on every boot. */
  readonly revision: number;
  /** The entries in the map, including tombstones. */
  readonly entries: ReadonlyMap<string, Entry>;
  /**
   * The server's logical clock. For each writer, `seen` holds the latest version up to which this server has received every
   * write.
   */
  readonly version: number;
  readonly seen: VersionVector;
  /** The most recent write that this server has acknowledged since it booted. */
  readonly acknowledged: Entry | null;
  /** The number of tombstones dropped since the server booted. */
  readonly tombstonesDropped: number;
  readonly log: LogView;
}

export const gossipView = viewKind<GossipView>('gossip');

export const gossipServer =
  (options: GossipOptions, rules: TombstoneRules) =>
  async (host: Host<GossipWire>): Promise<void> => {
    const replica = new Replica(rules);
    const snapshot = () => ({ entries: [...replica.entries.values()], seen: replica.seen });
    const store = options.durable
      ? await openStore(host.disk, options.compactionRecords, snapshot)
      : memoryStore;
    new GossipServer(host, options, replica, store).start();
  };

class GossipServer {
  readonly #host: Host<GossipWire>;
  readonly #options: GossipOptions;
  readonly #replica: Replica;
  readonly #store: Store;
  readonly #rumours: Rumours;
  readonly #others: readonly HostId[];
  /** What each other server has seen, as of the last time when this server had seen all of that as well. */
  readonly #seenBy = new Map<HostId, VersionVector>();
  /** Without a disk, versions start again after a restart. A new writer name keeps timestamps unique. */
  readonly #writer: string;
  #round = 0;
  #acknowledged: Entry | null = null;

  constructor(host: Host<GossipWire>, options: GossipOptions, replica: Replica, store: Store) {
    this.#host = host;
    this.#options = options;
    this.#replica = replica;
    this.#store = store;
    this.#rumours = new Rumours(options.rumours);
    this.#others = host.peers.filter((peer) => peer !== host.id);
    this.#writer = options.durable ? host.id : `${host.id}~${host.random.below(2 ** 32, 'life')}`;
    for (const { entries, seen } of store.recovered) replica.apply(entries, seen, host.clock.elapsed());
  }

  start(): void {
    const host = this.#host;
    const replica = this.#replica;
    host.expose(() =>
      gossipView.mark({
        revision: replica.revision,
        entries: replica.entries,
        version: replica.version,
        seen: replica.seen,
        acknowledged: this.#acknowledged,
        tombstonesDropped: replica.tombstonesDropped,
        log: this.#store.log,
      }),
    );
    host.accept(gossipShapes);
    host.on('read', ({ key }) => ({ value: replica.value(key) }));
    host.on('write', ({ key, value }, client) => this.#write(key, value, client));
    host.on('exchange', ({ digest, pull, push }) => ({
      entries: pull ? replica.newerThan(digest) : [],
      needs: push ? digest.filter((line) => replica.needs(line)).map(({ key }) => key) : [],
      seen: replica.seen,
      writer: this.#writer,
    }));
    host.on('update', async ({ entries, seen, writer }, from) => {
      // Otherwise, a restart has lost entries that are not sent again.
      if (writer === this.#writer) await this.#synchronize(entries, seen, from);
      else await this.#receive(entries, {}, from);
    });
    host.on('rumour', async ({ entries }, from) => ({ news: await this.#receive(entries, {}, from) }));
    // With a random delay, so that the rounds of the servers are spread over time.
    const delayMs = host.random.below(Math.ceil(this.#options.interval), 'phase');
    host.clock.after(delayMs, () => this.#runRound());
  }

  async #write(key: string, value: Entry['value'], client: HostId): Promise<void> {
    const entry = this.#replica.create(this.#writer, key, value);
    this.#host.log(value === null ? 'entry deleted' : 'entry written', { ...entryText(entry), for: client });
    await this.#apply([entry], { [this.#writer]: entry.version });
    this.#acknowledged = entry;
  }

  /** Merges entries from a server that sent everything that was lacking here, and so its version vector too. */
  async #synchronize(entries: readonly Entry[], seen: VersionVector, from: HostId): Promise<void> {
    await this.#receive(entries, seen, from);
    this.#noteSeen(from, seen);
  }

  /** Ignored unless this server has seen all of it too: otherwise an obsolete entry might still be on its way here. */
  #noteSeen(host: HostId, seen: VersionVector): void {
    if (!dominates(this.#replica.seen, seen)) return;
    this.#seenBy.set(host, merged(this.#seenBy.get(host) ?? {}, seen));
  }

  /** Merges entries, and returns the keys of those that were new. */
  async #receive(entries: readonly Entry[], seen: VersionVector, from: HostId): Promise<string[]> {
    const news = entries.filter((entry) => this.#replica.needs(entry));
    for (const entry of news) {
      const event = entry.value === null ? 'deletion received' : 'value received';
      this.#host.log(event, { ...entryText(entry), from });
    }
    if (news.length > 0 || !dominates(this.#replica.seen, seen)) await this.#apply(news, seen);
    return news.map(({ key }) => key);
  }

  /** A change becomes visible only once it is durable: after a crash its version could be assigned again. */
  async #apply(entries: readonly Entry[], seen: VersionVector): Promise<void> {
    await this.#store.write({ entries, seen }, () =>
      this.#replica.apply(entries, seen, this.#host.clock.elapsed()),
    );
    // Others may have dropped the tombstone of an entry that was obsolete by the time it was written to disk.
    for (const entry of entries) if (this.#replica.entries.get(entry.key) === entry) this.#rumours.add(entry);
  }

  #runRound(): void {
    const { clock } = this.#host;
    const { interval, antiEntropy, tombstoneLifetime } = this.#options;
    clock.after(interval, () => this.#runRound());
    this.#round += 1;
    const dropped = this.#replica.dropTombstones(clock.elapsed(), tombstoneLifetime, (tombstone) =>
      this.#others.every((other) => includes(this.#seenBy.get(other) ?? {}, tombstone)),
    );
    for (const entry of dropped) this.#host.log('tombstone dropped', entryText(entry));
    const rumours = this.#rumours.entries;
    for (const partner of this.#randomPartners()) {
      if (rumours.length > 0) inBackground(clock, this.#spread(partner, rumours));
      if (this.#round % antiEntropy === 0) inBackground(clock, this.#exchange(partner));
    }
  }

  #randomPartners(): HostId[] {
    const others = this.#others;
    const chosen = new Set<number>();
    for (let count = Math.min(this.#options.fanout, others.length); count > 0; count--) {
      let index = this.#host.random.below(others.length, 'partner');
      while (chosen.has(index)) index = (index + 1) % others.length;
      chosen.add(index);
    }
    return [...chosen].map((index) => others[index]!);
  }

  async #spread(partner: HostId, entries: readonly Entry[]): Promise<void> {
    const timeoutMs = this.#options.exchangeTimeout;
    try {
      const { news } = await this.#host.call(partner, 'rumour', { entries }, { timeoutMs });
      this.#rumours.feedback(entries, news);
    } catch {
      // Without feedback the rumours stay hot.
    }
  }

  async #exchange(partner: HostId): Promise<void> {
    const { mode, exchangeTimeout: timeoutMs } = this.#options;
    const [pull, push] = [mode !== 'push', mode !== 'pull'];
    const { seen } = this.#replica;
    const request = { digest: this.#replica.digest(), pull, push };
    const answer = await this.#host.call(partner, 'exchange', request, { timeoutMs }).catch(() => undefined);
    if (answer === undefined) return; // the next round has another partner
    this.#noteSeen(partner, answer.seen);
    if (push && (answer.needs.length > 0 || !dominates(answer.seen, seen))) {
      const entries = this.#replica.entriesOf(answer.needs);
      this.#host.send(partner, 'update', { entries, seen, writer: answer.writer });
    }
    if (pull) await this.#synchronize(answer.entries, answer.seen, partner);
  }
}

const entryText = ({ key, value, ...timestamp }: Entry) => ({
  key,
  ...(value !== null && { value }),
  version: timestampText(timestamp),
});
