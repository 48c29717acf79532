/**
 * A server that stores the keys that it owns. When a view changes the owner of a key, the new owner asks the previous
 * one, which durably stops serving the key before it answers. So a key has only one owner at a time, whichever views
 * servers and clients know.
 */

import { inBackground } from '../building-blocks/background.ts';
import { answerOf } from '../building-blocks/calls.ts';
import { CompactedJournal, type LogView } from '../building-blocks/compacted-journal.ts';
import { decodeJson, encodeJson } from '../building-blocks/json.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import { type Host, type HostId, Refused, type Sketch } from '../host.ts';
import { ViewUpdater } from './directory.ts';
import { hashText } from './hash.ts';
import {
  type Handover,
  type OperationReply,
  type OperationRequest,
  type PlacementWire,
  placementShapes,
} from './messages.ts';
import { isDirectory, type PlacementOptions } from './options.ts';
import { applyOnce, decideHandover, isServable, type KeyRecord } from './record.ts';
import { type PlacementScheme, type Term, ViewHistory } from './view.ts';

export interface PlacementRules {
  /** From which view on, and from whom, a server must obtain a key. */
  readonly term: (views: ViewHistory, key: string, version: number) => Term;
}

export const soundRules: PlacementRules = { term: (views, key, version) => views.term(key, version) };

/** The exposed state. */
export interface ServerView {
  /** The version of the latest view that the server knows, and its members. */
  readonly version: number;
  readonly members: readonly HostId[];
  /** The keys that the server stores and has not handed over. */
  readonly keys: readonly string[];
  /** The owner in the latest view, for every key that the server has ever stored. */
  readonly owners: readonly (readonly [key: string, owner: HostId])[];
  /** How many keys it received from other servers since the last boot. */
  readonly received: number;
  readonly log: LogView;
  readonly sketch?: () => Sketch;
}

export const placementView = viewKind<ServerView>('placement');

export const placementServer =
  (options: PlacementOptions, scheme: PlacementScheme, rules: PlacementRules) =>
  async (host: Host<PlacementWire>): Promise<void> => {
    const { compactionRecords } = options;
    const { journal, records } = await CompactedJournal.open(host.disk, 'keys.log', compactionRecords);
    const recovered = records.map((bytes) => decodeJson<KeyRecord>(bytes));
    await new PlacementServer(host, options, scheme, rules, journal, recovered).run();
  };

class PlacementServer {
  readonly #host: Host<PlacementWire>;
  readonly #options: PlacementOptions;
  readonly #rules: PlacementRules;
  readonly #journal: CompactedJournal;
  readonly #updater: ViewUpdater;
  readonly #views: ViewHistory;
  readonly #records: Map<string, KeyRecord>;
  /** Keys to offer to their owners, as of the view `#checkedVersion`. */
  readonly #foreign = new Set<string>();
  #checkedVersion = 0;
  /** Keys that are being fetched, by term and key. */
  readonly #fetches = new Map<string, Promise<void>>();
  #received = 0;
  /** Cached, because it is read after every event. */
  #exposed: ServerView | null = null;

  constructor(
    host: Host<PlacementWire>,
    options: PlacementOptions,
    scheme: PlacementScheme,
    rules: PlacementRules,
    journal: CompactedJournal,
    recovered: readonly KeyRecord[],
  ) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.#journal = journal;
    this.#records = new Map(recovered.map((record) => [record.key, record]));
    this.#views = new ViewHistory(scheme);
    const directory = host.peers.find(isDirectory)!;
    this.#updater = new ViewUpdater(host, directory, options.callTimeout, this.#views, () => {
      this.#exposed = null;
    });
  }

  async run(): Promise<void> {
    const host = this.#host;
    host.expose(() => this.#expose());
    host.accept(placementShapes);
    host.on('operate', (request) => this.#operate(request));
    host.on('handOver', ({ key, since }, from) => this.#handOver(key, since, from));
    host.on('received', ({ key, since }) => this.#deleteHandedOver(key, since));
    host.on('offer', ({ keys, version }) => this.#fetchOffered(keys, version));
    for (;;) {
      await this.#updater.refresh();
      this.#offerForeignKeys();
      await host.clock.sleep(this.#options.viewInterval);
    }
  }

  async #operate({ operation, version, ...id }: OperationRequest): Promise<OperationReply> {
    const { key } = operation;
    await this.#assertKnown(Math.max(1, version));
    for (;;) {
      if (this.#views.owner(key) !== this.#host.id) {
        return { status: 'not the owner', views: this.#views.after(version) };
      }
      if (this.#mayServe(key)) break;
      await this.#fetch(key, this.#views.version);
    }
    const record = this.#records.get(key)!;
    const done = applyOnce(record, operation, id);
    if (done === null) throw new Refused(`session ${id.session} has moved on since operation ${id.sequence}`);
    if (done.record !== record) this.#write(done.record);
    // Also for reads: the value may not be durable yet.
    await this.#journal.sync();
    return { status: 'done', result: done.result, views: this.#views.after(version) };
  }

  async #handOver(key: string, since: number, to: HostId): Promise<Handover> {
    await this.#assertKnown(since);
    const version = since - 1;
    if (this.#views.owner(key, version) !== this.#host.id) {
      throw new Refused(`${this.#host.id} did not own ${JSON.stringify(key)} before view ${since}`);
    }
    const term = this.#rules.term(this.#views, key, version).since;
    for (;;) {
      const record = this.#records.get(key);
      const decision = decideHandover(record, since, term);
      if (decision === 'refuse') throw new Refused(`${JSON.stringify(key)} has moved on since view ${since}`);
      if (decision === 'fetch first') {
        await this.#fetch(key, version);
        continue;
      }
      const { value, completed } = record!;
      if (decision === 'hand over') {
        this.#host.log('key handed over', { key, to, view: since });
        this.#write({ ...record!, handedOver: since });
      }
      await this.#journal.sync();
      return { value, completed };
    }
  }

  /** Keeps only the fact that the key was handed over. */
  #deleteHandedOver(key: string, since: number): void {
    const record = this.#records.get(key);
    if (record?.handedOver !== since || (record.value === null && record.completed.length === 0)) return;
    this.#write({ ...record, value: null, completed: [] });
    inBackground(this.#host.clock, this.#journal.sync());
  }

  async #fetchOffered(keys: readonly string[], version: number): Promise<void> {
    if (!(await this.#updater.reaches(version))) return;
    for (const key of keys) {
      if (this.#views.owner(key) !== this.#host.id || this.#mayServe(key)) continue;
      await answerOf(this.#fetch(key, this.#views.version));
    }
  }

  async #assertKnown(version: number): Promise<void> {
    if (await this.#updater.reaches(version)) return;
    throw new Refused(`${this.#host.id} does not know view ${version} yet`);
  }

  /** Whether this server, as the owner of a key, has obtained it. */
  #mayServe(key: string): boolean {
    const { version } = this.#views;
    return isServable(this.#records.get(key), this.#rules.term(this.#views, key, version).since);
  }

  /** Obtains a key that this server owns in a view from the previous owner, if there is one. */
  #fetch(key: string, version: number): Promise<void> {
    const { since, previous } = this.#rules.term(this.#views, key, version);
    const name = `${since} ${key}`;
    let fetch = this.#fetches.get(name);
    if (fetch === undefined) {
      fetch = this.#obtain(key, since, previous).finally(() => this.#fetches.delete(name));
      this.#fetches.set(name, fetch);
    }
    return fetch;
  }

  async #obtain(key: string, since: number, previous: HostId | null): Promise<void> {
    const handover =
      previous === null ? { value: null, completed: [] } : await this.#request(previous, key, since);
    // In the meantime this term may have ended, and another one started.
    const known = this.#records.get(key);
    if (known !== undefined && known.since >= since) return;
    if (previous === null) this.#host.log('key created', { key, view: since });
    else this.#host.log('key received', { key, from: previous, view: since });
    this.#write({ key, ...handover, since, handedOver: null });
    await this.#journal.sync();
    if (previous === null) return;
    this.#received += 1;
    this.#host.send(previous, 'received', { key, since });
  }

  async #request(previous: HostId, key: string, since: number): Promise<Handover> {
    const timeoutMs = this.#options.callTimeout;
    const handover = await answerOf(this.#host.call(previous, 'handOver', { key, since }, { timeoutMs }));
    // Refused, even if the key was handed over: the operation that waits for it has not started.
    if (handover === undefined) throw new Refused(`${previous} has not handed over ${JSON.stringify(key)}`);
    return handover;
  }

  /** Offers keys to their new owners, so that they move even if no client asks for them. */
  #offerForeignKeys(): void {
    const { version } = this.#views;
    if (version !== this.#checkedVersion)
      for (const record of this.#records.values()) this.#checkOwner(record);
    this.#checkedVersion = version;
    const offers = new Map<HostId, string[]>();
    for (const key of this.#foreign) {
      const owner = this.#views.owner(key)!;
      const keys = offers.get(owner);
      if (keys === undefined) offers.set(owner, [key]);
      else keys.push(key);
    }
    for (const [owner, keys] of offers) this.#host.send(owner, 'offer', { keys, version });
  }

  #checkOwner({ key, handedOver }: KeyRecord): void {
    const owner = this.#views.owner(key);
    if (handedOver === null && owner !== undefined && owner !== this.#host.id) this.#foreign.add(key);
    else this.#foreign.delete(key);
  }

  #write(record: KeyRecord): void {
    this.#records.set(record.key, record);
    this.#checkOwner(record);
    this.#journal.append(encodeJson(record));
    if (this.#journal.hasGrown) this.#journal.rewrite([...this.#records.values()].map(encodeJson));
    this.#exposed = null;
  }

  #expose(): ServerView {
    const { latest, version } = this.#views;
    this.#exposed ??= placementView.mark({
      version,
      members: latest?.members.map(({ id }) => id) ?? [],
      keys: [...this.#records.values()].filter((record) => record.handedOver === null).map(({ key }) => key),
      owners: version === 0 ? [] : [...this.#records.keys()].map((key) => [key, this.#views.owner(key)!]),
      received: this.#received,
      log: this.#journal.view,
      sketch: () => this.#sketch(),
    });
    return this.#exposed;
  }

  #sketch(): Sketch {
    const kept = [...this.#records.values()].filter((record) => record.handedOver === null);
    const arcs = this.#views.arcs(120);
    const keys = Object.fromEntries(kept.map(({ key }) => [key, hashText(key) / 2 ** 32]));
    return {
      data: Object.fromEntries(kept.map(({ key, value }) => [key, value])),
      ...(arcs && { ring: { arcs, keys } }),
    };
  }
}
