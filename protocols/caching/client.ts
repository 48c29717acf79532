/**
 * The clients of a cache cluster: they find the caches for a key, load missing values, write, and remember what they
 * have seen.
 */
import { Attempts, answerOf, retryPauseMs } from '../building-blocks/calls.ts';
import type { KvClient, Value } from '../clients.ts';
import { type Host, type HostId, Refused, TimedOut } from '../host.ts';
import { ClientSessions } from '../placement/client-sessions.ts';
import { ViewUpdater } from '../placement/directory.ts';
import { ring } from '../placement/ring.ts';
import { ViewHistory } from '../placement/view.ts';
import { type CacheClient, type EntryInfo, type Statistics, sum } from './cache.ts';
import type { CacheWire, Operation, Versioned, Write, Written } from './messages.ts';
import { type CachingOptions, isStore } from './options.ts';
import type { CachingRules } from './rules.ts';
import { SeenVersions } from './session.ts';

/** A client that bypasses the caches. */
export function storeClient(
  host: Host<CacheWire>,
  servers: readonly HostId[],
  options: CachingOptions,
  rules: CachingRules,
): KvClient {
  const client = new CachingClient(host, servers, options, rules);
  return {
    get: async (key) => (await client.read(key)).value,
    put: async (key, value) => void (await client.writeToStore(key, { f: 'put', value })),
    delete: async (key) => void (await client.writeToStore(key, { f: 'put', value: null })),
    cas: async (key, from, to) => (await client.writeToStore(key, { f: 'cas', from, to })).isDone,
  };
}

export class CachingClient implements CacheClient {
  readonly #host: Host<CacheWire>;
  readonly #options: CachingOptions;
  readonly #rules: CachingRules;
  readonly #store: HostId;
  readonly #views: ViewHistory;
  readonly #updater: ViewUpdater;
  readonly #sessions: ClientSessions;
  readonly #seen: SeenVersions;

  constructor(
    host: Host<CacheWire>,
    servers: readonly HostId[],
    options: CachingOptions,
    rules: CachingRules,
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#store = servers.find(isStore)!;
    this.#views = new ViewHistory(ring(options.points));
    this.#updater = new ViewUpdater(host, this.#store, options.storeTimeout, this.#views);
    this.#sessions = new ClientSessions(host);
    this.#seen = new SeenVersions(options.sessionKeys);
  }

  async get(key: string): Promise<Value> {
    const attempts = this.#start();
    const { length } = await this.#owners(key);
    const first = length === 0 ? 0 : this.#host.random.below(length, 'first owner');
    for (let failed = 0; failed < length && attempts.leftMs > this.#options.storeTimeout;) {
      const owners = await this.#owners(key);
      const found = await this.#lookUp(owners[(first + failed) % owners.length]!, key, attempts);
      if (found === undefined) failed += 1;
      else if (found === 'again') await this.#host.clock.sleep(this.#options.leaseWait);
      else return this.#noted(key, found).value;
    }
    // No cache answered, or another client took too long to load the value.
    return (await this.read(key, attempts)).value;
  }

  async set(key: string, value: Value, { ttl }: { readonly ttl?: number } = {}): Promise<void> {
    if (ttl !== undefined && !(ttl > 0 && Number.isFinite(ttl))) {
      throw new RangeError(`ttl is ${ttl}; expected a positive number of milliseconds`);
    }
    await this.#write(key, { f: 'put', value, ...(ttl !== undefined && { ttl }) });
  }

  async delete(key: string): Promise<boolean> {
    const { hasDeleted = false } = await this.#write(key, { f: 'put', value: null });
    return hasDeleted;
  }

  async info(key: string): Promise<EntryInfo | null> {
    const timeoutMs = this.#options.attemptTimeout;
    for (const owner of await this.#owners(key)) {
      const info = await this.#host.call(owner, 'info', { key }, { timeoutMs });
      if (info !== null) return info;
    }
    return null;
  }

  async invalidateAll(pattern: string): Promise<number> {
    const attempts = this.#start();
    while (!(await this.#updater.refreshAgain())) {
      if (attempts.leftMs <= 0) throw new Refused('the members could not be determined');
      await this.#host.clock.sleep(retryPauseMs);
    }
    const timeoutMs = this.#options.attemptTimeout;
    let dropped = 0;
    const done = new Set<HostId>();
    // Replies may bring new views, so this includes caches that join in the meantime.
    const next = () => this.#views.latest?.members.find(({ id }) => !done.has(id))?.id;
    for (let member = next(); member !== undefined; member = next()) {
      if (attempts.leftMs <= 0) throw new TimedOut(`${member} has not dropped its entries`);
      const request = { pattern, view: this.#views.version };
      const answer = await answerOf(this.#host.call(member, 'invalidateAll', request, { timeoutMs }));
      if (answer !== undefined) {
        dropped += answer.dropped;
        done.add(member);
        this.#updater.append(answer.views);
      } else {
        // It may have left.
        await this.#updater.refresh();
        await this.#host.clock.sleep(retryPauseMs);
      }
    }
    return dropped;
  }

  async statistics(): Promise<Statistics> {
    await this.#updater.refresh();
    const timeoutMs = this.#options.attemptTimeout;
    const members = this.#views.latest?.members ?? [];
    return sum(
      await Promise.all(members.map(({ id }) => this.#host.call(id, 'statistics', null, { timeoutMs }))),
    );
  }

  /** Reads from the store, with retries. */
  async read(key: string, attempts = this.#start()): Promise<Versioned> {
    while (attempts.leftMs > 0) {
      const found = await this.#readOnce(key, attempts);
      if (found !== undefined) return this.#noted(key, found);
      await this.#host.clock.sleep(retryPauseMs);
    }
    throw attempts.error;
  }

  /** Writes to the store without informing the caches. */
  async writeToStore(key: string, operation: Operation): Promise<Written> {
    return this.#sessions.run(async (id) =>
      this.#notedWrite(key, await this.#requestWrite({ ...id, key, operation }, this.#start())),
    );
  }

  #write(key: string, operation: Operation): Promise<Written> {
    return this.#sessions.run(async (id) => {
      const write: Write = { ...id, key, operation };
      const attempts = this.#start();
      const isThrough = this.#options.strategy === 'write-through';
      const through = isThrough ? await this.#writeThrough(write, attempts) : undefined;
      const written = this.#notedWrite(key, through ?? (await this.#requestWrite(write, attempts)));
      if (through === undefined) await this.#informOwners(key, written.version);
      return written;
    });
  }

  /** Asks a cache. Returns `again` if the request should be repeated, and undefined if this cache cannot help. */
  async #lookUp(owner: HostId, key: string, attempts: Attempts): Promise<Versioned | 'again' | undefined> {
    const atLeast = this.#rules.atLeast(this.#seen.atLeast(key));
    const request = { key, view: this.#views.version, atLeast };
    const timeoutMs = Math.min(this.#options.attemptTimeout, attempts.leftMs);
    const found = await answerOf(this.#host.call(owner, 'get', request, { timeoutMs }));
    switch (found?.status) {
      case 'found':
        return found;
      case 'lease': {
        const loaded = await this.#readOnce(key, attempts);
        if (loaded !== undefined) this.#host.send(owner, 'fill', { key, token: found.token, ...loaded });
        return loaded;
      }
      case 'wait':
        return 'again';
      case 'ask the store':
        return undefined;
      case 'not an owner':
        this.#updater.append(found.views);
        return found.views.length > 0 ? 'again' : undefined;
      case undefined:
        this.#updater.refreshInBackground();
        return undefined;
    }
  }

  async #readOnce(key: string, attempts: Attempts): Promise<Versioned | undefined> {
    const timeoutMs = Math.min(this.#options.storeTimeout, attempts.leftMs);
    if (timeoutMs <= 0) return undefined;
    return answerOf(this.#host.call(this.#store, 'read', { key }, { timeoutMs }));
  }

  /** Returns undefined if no cache did the write for certain. */
  async #writeThrough(write: Write, attempts: Attempts): Promise<Written | undefined> {
    const { length } = await this.#owners(write.key);
    for (let failed = 0; failed < length && attempts.leftMs > 0;) {
      const owners = await this.#owners(write.key);
      const request = { ...write, view: this.#views.version };
      const timeoutMs = Math.min(this.#options.attemptTimeout, attempts.leftMs);
      try {
        const answer = await this.#host.call(owners[failed % owners.length]!, 'set', request, { timeoutMs });
        if (answer.status === 'done') return answer;
        attempts.declined();
        this.#updater.append(answer.views);
        if (answer.views.length === 0) failed += 1;
      } catch (error) {
        attempts.failed(error);
        this.#updater.refreshInBackground();
        failed += 1;
      }
    }
    return undefined;
  }

  async #requestWrite(write: Write, attempts: Attempts): Promise<Written> {
    while (attempts.leftMs > 0) {
      try {
        const timeoutMs = Math.min(this.#options.storeTimeout, attempts.leftMs);
        return await this.#host.call(this.#store, 'write', write, { timeoutMs });
      } catch (error) {
        attempts.failed(error);
      }
      await this.#host.clock.sleep(retryPauseMs);
    }
    throw attempts.error;
  }

  /**
   * If the message is lost, a cache learns about the change from the feed, or serves the old value until it expires.
   */
  async #informOwners(key: string, version: number): Promise<void> {
    if (this.#options.invalidation === 'none') return;
    for (const owner of await this.#owners(key)) this.#host.send(owner, 'invalidate', { key, version });
  }

  async #owners(key: string): Promise<readonly HostId[]> {
    if (this.#views.version === 0) await this.#updater.refresh();
    return this.#views.owners(key, this.#options.copies);
  }

  #noted(key: string, found: Versioned): Versioned {
    this.#seen.note(key, found.version);
    return found;
  }

  #notedWrite(key: string, written: Written): Written {
    if (written.isDone) this.#seen.note(key, written.version);
    return written;
  }

  #start(): Attempts {
    return new Attempts(this.#host.clock, this.#options.requestTimeout);
  }
}
