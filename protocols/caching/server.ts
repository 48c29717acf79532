/** A cache: it holds entries in memory, grants leases for missing ones, and learns which keys have changed. */

import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Value } from '../clients.ts';
import { cacheContract } from '../contracts/cache.ts';
import { type Host, type HostId, isRefused, Refused } from '../host.ts';
import { ViewUpdater } from '../placement/directory.ts';
import { ring } from '../placement/ring.ts';
import { type View, ViewHistory } from '../placement/view.ts';
import type { EntryInfo, Statistics } from './cache.ts';
import { Entries } from './entries.ts';
import { matches } from './glob.ts';
import { type Lease, Leases } from './leases.ts';
import {
  type CacheWire,
  cacheShapes,
  type Lookup,
  type Versioned,
  type Write,
  type Written,
} from './messages.ts';
import { type CachingOptions, driftPpmMax, isStore } from './options.ts';
import type { CachingRules } from './rules.ts';

/** The exposed state. */
export interface CacheServerView {
  /** The version of the latest view that the cache knows. */
  readonly version: number;
  readonly cached: readonly (readonly [key: string, value: Value])[];
  /** The keys that are being loaded, once for each load. */
  readonly loading: readonly string[];
  /** The last change that it has received from the feed; null before the first answer, and without a feed. */
  readonly feedPosition: number | null;
  readonly statistics: Statistics;
}

export const cacheView = viewKind<CacheServerView>('cache');

export function cacheServer(options: CachingOptions, rules: CachingRules) {
  return async (host: Host<CacheWire>): Promise<void> => {
    const node = new CacheServer(host, options, rules);
    host.accept(cacheShapes);
    host.on('get', ({ key, view, atLeast }, from) => node.get(key, view, atLeast, from));
    host.on('fill', ({ key, token, ...loaded }) => node.fill(key, token, loaded));
    host.on('invalidate', ({ key, version }) => node.invalidate(key, version));
    host.on('set', ({ view, ...write }) => node.set(write, view));
    host.on('invalidateAll', ({ pattern, view }) => node.invalidateAll(pattern, view));
    host.on('info', ({ key }) => node.info(key));
    host.on('statistics', () => node.statistics());
    await node.run();
  };
}

class CacheServer {
  readonly #host: Host<CacheWire>;
  readonly #options: CachingOptions;
  readonly #rules: CachingRules;
  readonly #store: HostId;
  readonly #views: ViewHistory;
  readonly #updater: ViewUpdater;
  readonly #entries: Entries;
  readonly #leases: Leases;
  /** Loads by this cache itself, which all clients share. */
  readonly #loads = new Map<string, Promise<Versioned>>();
  /** The last change that was received from the feed; null before the first answer. */
  #feedPosition: number | null = null;
  /** The latest view for which entries of other caches were dropped. */
  #checkedVersion = 0;
  /** The longest time to live that this cache has reported a guarantee for. */
  #guaranteedTtlMs = 0;
  #hits = 0;
  #misses = 0;
  #loadsGranted = 0;
  #refusedFills = 0;
  /** Cached, because it is read after every event. */
  #exposed: CacheServerView | null = null;

  constructor(host: Host<CacheWire>, options: CachingOptions, rules: CachingRules) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#store = host.peers.find(isStore)!;
    this.#views = new ViewHistory(ring(options.points));
    this.#updater = new ViewUpdater(host, this.#store, options.storeTimeout, this.#views, () =>
      this.#dropForeignKeys(),
    );
    this.#entries = new Entries(options.size);
    this.#leases = new Leases(host.random.below(2 ** 32, 'first token'), rules.mayLoad);
    host.expose((): CacheServerView => this.#expose());
    host.report(cacheContract, () => ({ type: 'caches', entries: this.#expose().cached }));
    if (options.ttl > 0) this.#guarantee(options.ttl);
  }

  async run(): Promise<void> {
    const { clock } = this.#host;
    const { viewInterval, invalidation } = this.#options;
    if (invalidation === 'feed') inBackground(clock, this.#followFeed());
    for (;;) {
      await this.#updater.refresh();
      const now = this.#now();
      if (this.#leases.expire(now)) this.#changed();
      if (this.#entries.expire(now)) this.#changed();
      await clock.sleep(viewInterval);
    }
  }

  async get(key: string, view: number, atLeast: number, from: HostId): Promise<Lookup> {
    for (;;) {
      if (!(await this.#isOwner(key, view))) {
        return { status: 'not an owner', views: this.#views.after(view) };
      }
      if (this.#options.invalidation === 'feed' && this.#feedPosition === null) {
        return { status: 'ask the store' };
      }
      this.#changed();
      const entry = this.#entries.get(key, this.#now());
      if (entry !== undefined && entry.version >= atLeast) {
        this.#hits += 1;
        this.#entries.served(key, this.#now());
        return { status: 'found', value: entry.value, version: entry.version };
      }
      this.#misses += 1;
      const isOwnLoad = this.#options.strategy !== 'cache-aside';
      // The cache's own loads always end by themselves, so their leases need not expire.
      const ttlMs = isOwnLoad ? Number.POSITIVE_INFINITY : this.#options.leaseTtl;
      const lease = this.#leases.grant(key, this.#now(), ttlMs);
      if (lease !== null) {
        this.#loadsGranted += 1;
        if (isOwnLoad) this.#host.log('loading', { key });
        else this.#host.log('lease granted', { key, to: from });
      }
      if (!isOwnLoad) return lease === null ? { status: 'wait' } : { status: 'lease', token: lease.token };
      if (lease !== null) return { status: 'found', ...(await this.#load(lease)) };
      // The load in progress may return a version that is too old for this request. Then start another one.
      await this.#loads.get(key);
    }
  }

  fill(key: string, token: number, { value, version, ttl = this.#options.ttl }: Versioned): void {
    this.#changed();
    const now = this.#now();
    const lease = this.#leases.redeem(key, token, now);
    if (!this.#rules.mayFill(lease, version)) {
      this.#refusedFills += 1;
      this.#host.log('outdated value refused', { key, value, version });
      return;
    }
    if (this.#options.ttl > 0 && ttl > this.#guaranteedTtlMs) this.#guarantee(ttl);
    const bornMs = lease === undefined ? now : this.#rules.bornMs(lease, now);
    this.#entries.put(
      key,
      { value, version, untilMs: ttl > 0 ? bornMs + ttl : Number.POSITIVE_INFINITY },
      now,
    );
    this.#host.log('cached', { key, value, version });
  }

  invalidate(key: string, version: number): void {
    this.#changed();
    const wasCached = this.#entries.invalidate(key, version);
    const isLoading = this.#leases.invalidate(key, version);
    if (wasCached) this.#host.log('outdated value dropped', { key, version });
    else if (isLoading) this.#host.log('newer version during a load', { key, version });
  }

  /** Write-through: writes to the store first, then updates the entry unless there is a newer version by then. */
  async set(write: Write, view: number): Promise<ReturnType<CacheWire['set']>> {
    const { key, operation } = write;
    if (!(await this.#isOwner(key, view))) return { status: 'not an owner', views: this.#views.after(view) };
    const lease = this.#leases.grantForWrite(key, this.#now());
    // The feed may begin after this write and after the one that replaces it.
    const mayCache = this.#options.invalidation !== 'feed' || this.#feedPosition !== null;
    let written: Written;
    try {
      written = await this.#host.call(this.#store, 'write', write, { timeoutMs: this.#options.storeTimeout });
    } catch (error) {
      this.#leases.redeem(key, lease.token, this.#now());
      // Refuse explicitly, because nothing has happened: an uncaught refusal would reach the client as a timeout.
      throw isRefused(error) ? new Refused(error.message) : error;
    }
    const { version, isRepeated, isDone } = written;
    if (isDone) this.invalidate(key, version);
    if (isDone && !isRepeated && mayCache) {
      const stored = operation.f === 'put' ? operation : { value: operation.to };
      this.fill(key, lease.token, { ...stored, version });
    } else this.#leases.redeem(key, lease.token, this.#now());
    if (this.#rules.mustInform(written)) this.#informOthers(key, version);
    return { status: 'done', ...written };
  }

  invalidateAll(pattern: string, view: number): { dropped: number; views: readonly View[] } {
    return { dropped: this.#invalidateAll((key) => matches(pattern, key)), views: this.#views.after(view) };
  }

  info(key: string): EntryInfo | null {
    const now = this.#now();
    const entry = this.#entries.peek(key, now);
    if (entry === undefined) return null;
    const { createdMs, untilMs, accessCount, accessedMs } = entry;
    const offset = this.#host.clock.now() - now;
    const lastAccessedAt = accessedMs === null ? null : accessedMs + offset;
    const expiresAt = Number.isFinite(untilMs) ? untilMs + offset : null;
    return { createdAt: createdMs + offset, expiresAt, accessCount, lastAccessedAt };
  }

  statistics(): Statistics {
    const { evictions, expirations, invalidations } = this.#entries;
    return {
      hits: this.#hits,
      misses: this.#misses,
      evictions,
      expirations,
      loads: this.#loadsGranted,
      invalidations,
      refusedFills: this.#refusedFills,
    };
  }

  /**
   * Only the time to live bounds how stale a value can be, in every mode: an invalidation may be lost, and the feed may be out of
   * reach. That time takes longest on the slowest clock.
   */
  #guarantee(ttlMs: number): void {
    this.#guaranteedTtlMs = ttlMs;
    const staleMs = Math.ceil((Math.ceil(ttlMs) * 1_000_000) / (1_000_000 - driftPpmMax));
    this.#host.report(cacheContract, { type: 'promises', staleMs });
  }

  #invalidateAll(isConcerned: (key: string) => boolean): number {
    this.#changed();
    this.#leases.invalidateAll(isConcerned);
    return this.#entries.invalidateAll(isConcerned);
  }

  #load(lease: Lease): Promise<Versioned> {
    const { key, token } = lease;
    const load = this.#read(key).then(
      (found) => {
        this.#loads.delete(key);
        this.fill(key, token, found);
        return found;
      },
      (error: unknown) => {
        this.#loads.delete(key);
        this.#leases.redeem(key, token, this.#now());
        this.#changed();
        throw error;
      },
    );
    this.#loads.set(key, load);
    return load;
  }

  async #read(key: string): Promise<Versioned> {
    const timeoutMs = this.#options.storeTimeout;
    const found = await answerOf(this.#host.call(this.#store, 'read', { key }, { timeoutMs }));
    if (found === undefined) throw new Refused('the store does not answer');
    return found;
  }

  /** Follows the changes of the store, starting with the first answer. */
  async #followFeed(): Promise<void> {
    const { storeTimeout: timeoutMs, feedInterval } = this.#options;
    for (;;) {
      const request = { after: this.#feedPosition };
      const answer = await answerOf(this.#host.call(this.#store, 'changes', request, { timeoutMs }));
      if (answer !== undefined) {
        const { after, keys } = answer;
        for (const [at, key] of keys.entries()) this.invalidate(key, after + at + 1);
        if (this.#feedPosition === null) this.#changed();
        this.#feedPosition = after + keys.length;
        if (keys.length > 0) continue;
      }
      await this.#host.clock.sleep(feedInterval);
    }
  }

  /**
   * Informs the other owners of a key. If the message is lost, they learn about the change from the feed or not at all.
   */
  #informOthers(key: string, version: number): void {
    if (this.#options.invalidation === 'none') return;
    for (const owner of this.#views.owners(key, this.#options.copies)) {
      if (owner !== this.#host.id) this.#host.send(owner, 'invalidate', { key, version });
    }
  }

  /** Decides by a view that is at least as new as the client's. */
  async #isOwner(key: string, view: number): Promise<boolean> {
    if (!(await this.#updater.reaches(Math.max(1, view)))) {
      throw new Refused(`${this.#host.id} does not know view ${view} yet`);
    }
    return this.#views.owners(key, this.#options.copies).includes(this.#host.id);
  }

  /**
   * Drops the keys that this cache did not own in any one of the new views: other caches may have served newer values.
   */
  #dropForeignKeys(): void {
    const { version } = this.#views;
    const first = this.#checkedVersion + 1;
    this.#invalidateAll((key) => {
      for (let view = first; view <= version; view++) {
        if (!this.#views.owners(key, this.#options.copies, view).includes(this.#host.id)) return true;
      }
      return false;
    });
    this.#checkedVersion = version;
  }

  #now(): number {
    return this.#rules.now(this.#host.clock);
  }

  #changed(): void {
    this.#exposed = null;
  }

  #expose(): CacheServerView {
    this.#exposed ??= cacheView.mark({
      version: this.#views.version,
      cached: this.#entries.values(),
      loading: this.#leases.keys(),
      feedPosition: this.#feedPosition,
      statistics: this.statistics(),
    });
    return this.#exposed;
  }
}
