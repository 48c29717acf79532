import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import type { LogView } from '../../building-blocks/compacted-journal.ts';
import { recovering } from '../../building-blocks/recovering.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { type Host, type HostId, type Program, Refused, type RequestOf, TimedOut } from '../../host.ts';
import { compressing } from '../compression.ts';
import { hasAll, nothingSeen } from '../conflicts/context.ts';
import { type SiblingsState, type Stamp, writerOf } from '../conflicts/resolution.ts';
import { Copy } from './copy.ts';
import { type Members, memberPart, membersOf } from './members.ts';
import {
  type Entry,
  type MultiPrimaryWire,
  multiPrimaryShapes,
  type Prepared,
  type Statistics,
} from './messages.ts';
import type { MultiPrimaryOptions } from './options.ts';
import { contextOf, type PartName, partNamed, partText, sumOf, written } from './parts.ts';
import type { Rules } from './rules.ts';

/** The state that a `multiPrimary` server exposes. Everything except the statistics is durable. */
export interface MultiPrimaryView {
  readonly role: 'primary';
  readonly members: readonly HostId[];
  /** A hash of the stored state for each part. Equal states have equal hashes. */
  readonly versions: ReadonlyMap<string, number>;
  /** Deleted parts are kept, so this is empty. */
  readonly deleted: ReadonlySet<string>;
  /** Every member stores everything. */
  stores(name: string): boolean;
  /** A hash of the set of writes that this primary has received. `content` is a hash of everything that it stores. */
  readonly received: number;
  readonly content: number;
  readonly log: LogView;
  readonly statistics: Readonly<Statistics>;
}

export const multiPrimaryView = viewKind<MultiPrimaryView>('multi-primary');

const nothing: ReadonlyMap<string, number> = new Map();

/** A counter is summed up when it has this many separate additions. */
const additionsMax = 8;

export const primary =
  (options: MultiPrimaryOptions, rules: Rules): Program<MultiPrimaryWire> =>
  (given) => {
    const host = options.compress ? compressing(given, ['replicate', 'compare']) : given;
    host.accept(multiPrimaryShapes);
    return recovering(host, () => Primary.open(host, options, rules), {
      read(server, { type, key, atLeast }) {
        server.serve();
        const parts = server.copy.parts(type, key);
        if (atLeast !== undefined && !hasAll(contextOf(parts), atLeast)) {
          throw new Refused('this primary has not received that version yet');
        }
        return { parts };
      },
      prepare(server, name) {
        server.serve();
        return server.prepare(name);
      },
      async write(server, entry) {
        server.serve();
        await server.write(entry);
        return null;
      },
      async change(server, request) {
        server.serve();
        await server.change(request);
        return null;
      },
      async replicate({ copy, members }, { entries }, from) {
        if (members.includes(from) || rules.hearsFormerMembers) await copy.merge(entries);
        return null;
      },
      compare({ copy }, { hashes }) {
        const leaves = copy.hashes.flatMap((hash, leaf) => (hash === hashes[leaf] ? [] : [leaf]));
        return { leaves, entries: copy.under(leaves) };
      },
      status: ({ members, statistics }) => ({ members, statistics: { ...statistics } }),
      synchronize: async (server, { other }) => ({ done: await server.exchange(other) }),
    });
  };

class Primary {
  readonly #host: Host<MultiPrimaryWire>;
  readonly #options: MultiPrimaryOptions;
  readonly #rules: Rules;
  readonly copy: Copy;
  #servers: Members;
  /** By part: the number of writes prepared since the last boot. */
  readonly #prepared = new Map<string, number>();
  /** Counters whose sum is being written. */
  readonly #summing = new Set<string>();
  readonly statistics: Statistics = { conflicts: 0, exchanged: 0, summed: 0 };

  private constructor(host: Host<MultiPrimaryWire>, options: MultiPrimaryOptions, rules: Rules, copy: Copy) {
    this.#host = host;
    this.#options = options;
    this.#rules = rules;
    this.copy = copy;
    this.#servers = this.#serversNow();
  }

  static async open(
    host: Host<MultiPrimaryWire>,
    options: MultiPrimaryOptions,
    rules: Rules,
  ): Promise<Primary> {
    const { merge } = rules;
    const copy: Copy = await Copy.open(host.disk, merge, options.compactionRecords, (name, state, before) =>
      server.#changed(name, state, before),
    );
    const server = new Primary(host, options, rules, copy);
    const view: MultiPrimaryView = {
      role: 'primary',
      get members() {
        return server.members;
      },
      get versions() {
        return server.#isMember ? copy.digests : nothing;
      },
      deleted: new Set(),
      stores: () => server.#isMember,
      get received() {
        return copy.received;
      },
      get content() {
        return copy.content;
      },
      get log() {
        return copy.log;
      },
      statistics: server.statistics,
    };
    multiPrimaryView.mark(view);
    host.expose(() => view);
    if (rules.exchanges) server.#exchangeLater();
    return server;
  }

  get members(): readonly HostId[] {
    return this.#servers.members;
  }

  get #isMember(): boolean {
    return this.members.includes(this.#host.id);
  }

  get #others(): readonly HostId[] {
    return this.members.filter((server) => server !== this.#host.id);
  }

  #serversNow(): Members {
    const { type, key } = memberPart('');
    return membersOf(this.#host.peers, this.copy.parts(type, key));
  }

  /** @throws Refused this server does not serve clients, because it is not a member */
  serve(): void {
    if (!this.#isMember) throw new Refused(`${this.#host.id} is not a member`);
  }

  prepare(asked: PartName): Prepared {
    // Each primary counts in a part of its own, and only it replaces the additions there by their sum.
    const name = partText(asked.type === 'counter' ? { ...asked, part: this.#host.id } : asked);
    return { name, stamp: this.#stamp(name), context: this.copy.state(name)?.context ?? nothingSeen };
  }

  async write(entry: Entry): Promise<void> {
    const durable = this.#store(entry);
    inBackground(this.#host.clock, durable);
    await this.#rules.acknowledged(durable);
    // It may have been removed in the meantime, and have handed over its data without this.
    if (!this.#isMember) throw new TimedOut(`${this.#host.id} is no longer a member`);
  }

  /** Resolves when a new server has all data that this one has, or when this one has the data of a server that leaves. */
  async change({ change, server }: RequestOf<MultiPrimaryWire, 'change'>): Promise<void> {
    const isAdded = change === 'add';
    if (!isAdded && server === this.#host.id) throw new Refused(`${server} does not remove itself`);
    // It must not serve clients before it has the data.
    if (isAdded) await this.#inform(server);
    if (this.members.includes(server) !== isAdded) {
      const { name, stamp, context } = this.prepare(memberPart(server));
      await this.#store({ name, state: written(stamp, isAdded ? server : null, context) });
    }
    await this.#inform(server);
    // It accepts no more writes now.
    if (!isAdded && this.#rules.hearsFormerMembers && !(await this.exchange(server))) {
      throw new TimedOut(`${server} does not hand over its data`);
    }
  }

  /** Has another server fetch what this one has. */
  async #inform(server: HostId): Promise<void> {
    const timeoutMs = 2 * this.#options.exchangeTimeout;
    const { done } = await this.#host.call(server, 'synchronize', { other: this.#host.id }, { timeoutMs });
    if (!done) throw new TimedOut(`${server} does not reach ${this.#host.id}`);
  }

  async #store(entry: Entry): Promise<void> {
    const news = await this.copy.merge([entry]);
    if (news > 0) this.#replicate(entry);
  }

  /** No two writes have the same writer and count, even after a restart. */
  #stamp(name: string): Stamp {
    const prepared = (this.#prepared.get(name) ?? 0) + 1;
    this.#prepared.set(name, prepared);
    const [incarnation, count] = this.#rules.dotOf(this.copy.incarnation, prepared);
    const time = Math.floor(this.#host.clock.now() * 1000);
    return { time, writer: writerOf(this.#host.id, incarnation), count };
  }

  /** Messages may be lost; `exchange` repairs that. */
  #replicate(entry: Entry): void {
    const { type, key } = partNamed(entry.name);
    const entries =
      this.#options.send === 'deltas'
        ? [entry]
        : this.copy
            .parts(type, key)
            .map(({ part, state }) => ({ name: partText({ type, key, part }), state }));
    for (const other of this.#others) this.#host.send(other, 'replicate', { entries });
  }

  #exchangeLater(): void {
    const { clock, random } = this.#host;
    const intervalMs = this.#options.exchangeInterval;
    // Random, so that the primaries do not all start at the same time.
    const pauseMs = intervalMs / 2 + random.below(Math.ceil(intervalMs * 1000), 'exchange') / 1000;
    clock.after(pauseMs, () => {
      const exchangeWithOne = (servers: readonly HostId[], label: string) => {
        if (servers.length === 0 || !this.#isMember) return;
        inBackground(clock, this.exchange(servers[random.below(servers.length, label)]!));
      };
      exchangeWithOne(this.#others, 'partner');
      // It may have been cut off or down when it was removed, with writes that only it has.
      if (this.#rules.hearsFormerMembers) exchangeWithOne(this.#servers.former, 'former member');
      this.#exchangeLater();
    });
  }

  /**
   * Anti-entropy (Demers et al., *Epidemic Algorithms*, PODC 1987, §1.3): afterwards, both have what either had.
   * Returns whether the other one answered.
   */
  async exchange(other: HostId): Promise<boolean> {
    const { copy } = this;
    const timeoutMs = this.#options.exchangeTimeout;
    const answer = await answerOf(this.#host.call(other, 'compare', { hashes: copy.hashes }, { timeoutMs }));
    if (answer === undefined) return false;
    if (answer.leaves.length === 0) return true;
    this.statistics.exchanged += await copy.merge(answer.entries);
    this.#host.send(other, 'replicate', { entries: copy.under(answer.leaves) });
    return true;
  }

  #changed(name: string, state: SiblingsState, before: SiblingsState | undefined): void {
    const { type, key, part } = partNamed(name);
    if (type === 'members') {
      const before = this.members.join();
      this.#servers = this.#serversNow();
      const { members } = this;
      if (members.join() !== before) this.#host.log('members changed', { members });
      return;
    }
    if (type === 'counter') {
      if (part === this.#host.id && state.siblings.length > additionsMax) {
        inBackground(this.#host.clock, this.#sumUp(name, state));
      }
      return;
    }
    if (type === 'set' || state.siblings.length < 2 || before === undefined) return;
    const known = new Set(before.siblings.map(({ writer, count }) => `${writer} ${count}`));
    const concurrent = state.siblings.filter(({ writer, count }) => !known.has(`${writer} ${count}`));
    if (concurrent.length === 0) return;
    this.statistics.conflicts += 1;
    this.#host.log('conflict detected', {
      [type]: key,
      ...(part !== '' && { field: part }),
      versions: state.siblings.length,
    });
  }

  /** Writes the sum of the additions that this primary has prepared, as a write that has seen all of them. */
  async #sumUp(name: string, { siblings, context }: SiblingsState): Promise<void> {
    // Two sums at a time would each include the same additions.
    if (this.#summing.has(name)) return;
    this.#summing.add(name);
    await this.#store({ name, state: written(this.#stamp(name), sumOf(siblings), context) });
    this.#summing.delete(name);
    this.statistics.summed += 1;
  }
}
