/** Producers and consumers of events. */
import { clientKind } from '../clients.ts';
import { hashText } from '../hash.ts';
import { type Host, type HostId, type Message, Refused } from '../host.ts';
import { RaftClient, type RaftWire } from '../raft/index.ts';
import type { Member, Share } from './group.ts';
import {
  type Addressed,
  type EventOperation,
  type EventQuery,
  partitionsOf,
  type Received,
  type Source,
} from './machine.ts';
import type { EventOptions } from './options.ts';
import type { EventRules } from './rules.ts';

/** Errors are those of `KvClient`. */
export interface EventClient {
  /** The names of the partitions of a topic. */
  partitions(topic: string): readonly string[];
  /** The partition of a key. Events in one partition keep the order in which they were sent. */
  partitionOf(topic: string, key: string): string;
  /** Appends an event to a partition. Resolves to its offset when it is durable. */
  send(partition: string, event: Message): Promise<number>;
  /** Appends events, all or none, unless the source has sent them before. */
  sendFrom(source: Source, events: readonly Addressed[]): Promise<void>;
  /** Events of a partition from an offset on, without a consumer group. */
  read(partition: string, offset: number): Promise<readonly Received[]>;
  /** A consumer in a group. Each partition belongs to one consumer of a group at a time. */
  consumer(topic: string, group: string): Consumer;
}

/** Clients of an event log, for `world.use` and workloads. `EventClient` has their methods and errors. */
export const eventClients = clientKind<EventClient>('events');

/** One consumer of a group. It does one thing at a time. */
export interface Consumer {
  /**
   * Joins the group, or returns to it after an error of `poll`. Resolves to the partitions that this consumer reads from now on,
   * each from where the group had committed.
   */
  join(): Promise<readonly string[]>;
  /**
   * The next events of its partitions; none if there are no new ones. With at-least-once delivery, this also commits what the
   * previous poll returned, so call it when that has been handled.
   *
   * @throws Refused the partitions were dealt again, because a consumer came, left or was silent: `join` again. So do after
   * any other error.
   */
  poll(): Promise<readonly Received[]>;
  /** Commits what `poll` has returned, and leaves its partitions to the others. */
  leave(): Promise<void>;
}

export function eventClient(
  host: Host<RaftWire>,
  servers: readonly HostId[],
  options: EventOptions,
  rules: EventRules,
): EventClient {
  const cluster = new RaftClient(host, servers, options);
  const submit = (operation: EventOperation) => cluster.submit(operation);
  const query = (request: EventQuery) => cluster.read(request);
  const partitions = (topic: string) => partitionsOf(topic, options);
  let consumers = 0;
  return {
    partitions,
    partitionOf: (topic, key) => partitions(topic)[hashText(key) % options.partitions]!,
    async send(partition, event) {
      const [offset] = (await submit({ kind: 'append', events: [[partition, event]] })) as [number];
      return offset;
    },
    sendFrom: async (source, events) => void (await submit({ kind: 'append', events, source })),
    async read(partition, offset) {
      const offsets = { [partition]: offset };
      return (await query({ kind: 'read', offsets, limit: options.pollEventsMax })) as readonly Received[];
    },
    consumer(topic, group) {
      consumers += 1;
      // Random, so that a restarted client does not continue as the consumer that it was before.
      const member = `${host.id} ${host.random.below(2 ** 32, 'consumer')} ${consumers}`;
      return new GroupConsumer(host, { topic, group, member }, options, rules, submit, query);
    },
  };
}

class GroupConsumer implements Consumer {
  readonly #host: Pick<Host, 'clock'>;
  readonly #member: Member;
  readonly #options: EventOptions;
  readonly #rules: EventRules;
  readonly #submit: (operation: EventOperation) => Promise<Message>;
  readonly #query: (query: EventQuery) => Promise<Message>;
  /** Null before `join`, during a poll and after an error. */
  #share: Share | null = null;
  /** Whether there is something to commit. */
  #hasRead = false;
  /** When the session was last renewed, in `elapsed` time. */
  #renewedMs = 0;

  constructor(
    host: Pick<Host, 'clock'>,
    member: Member,
    options: EventOptions,
    rules: EventRules,
    submit: (operation: EventOperation) => Promise<Message>,
    query: (query: EventQuery) => Promise<Message>,
  ) {
    this.#host = host;
    this.#member = member;
    this.#options = options;
    this.#rules = rules;
    this.#submit = submit;
    this.#query = query;
  }

  async join(): Promise<readonly string[]> {
    this.#share = null;
    this.#hasRead = false;
    this.#renewedMs = this.#host.clock.elapsed();
    const ttlMs = this.#options.sessionTimeout;
    const share = (await this.#submit({ kind: 'join', ...this.#member, ttlMs })) as Share;
    this.#share = share;
    return Object.keys(share.offsets);
  }

  async poll(): Promise<readonly Received[]> {
    const { sessionTimeout, pollEventsMax: limit, delivery } = this.#options;
    const share = this.#take();
    const isIdle = this.#host.clock.elapsed() - this.#renewedMs < sessionTimeout / 3;
    if (this.#hasRead || !isIdle) await this.#commit(share);
    const { generation, offsets } = share;
    const fetched = await this.#query({ kind: 'fetch', ...this.#member, generation, offsets, limit });
    if (fetched === null) throw rebalanced();
    const events = fetched as readonly Received[];
    const next = { generation, offsets: { ...offsets } as Record<string, number> };
    for (const [partition, offset] of events) next.offsets[partition] = offset + 1;
    this.#hasRead = events.length > 0;
    if (this.#hasRead && this.#rules.commitsFirst(delivery)) await this.#commit(next);
    this.#share = next;
    return events;
  }

  async leave(): Promise<void> {
    if (this.#hasRead) await this.#commit(this.#take());
    this.#share = null;
    await this.#submit({ kind: 'leave', ...this.#member });
  }

  #take(): Share {
    const share = this.#share;
    if (share === null) throw new Refused('this consumer has to join its group first');
    this.#share = null;
    return share;
  }

  async #commit(share: Share): Promise<void> {
    this.#renewedMs = this.#host.clock.elapsed();
    if (!(await this.#submit({ kind: 'commit', ...this.#member, ...share }))) throw rebalanced();
    this.#hasRead = false;
  }
}

const rebalanced = () => new Refused('the partitions of this group were dealt again');
