/** Producers and consumers of events. */

import { hashText } from '../building-blocks/hash.ts';
import { clientKind } from '../clients.ts';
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

/** A client for an event log. See `KvClient` for the errors that methods can reject with. */
export interface EventClient {
  /** Returns the names of a topic's partitions. */
  partitions(topic: string): readonly string[];
  /** Returns the partition that a key belongs to. Within a partition, events stay in the order in which they were sent. */
  partitionOf(topic: string, key: string): string;
  /** Appends an event to a partition. Resolves with the event's offset once it is durable. */
  send(partition: string, event: Message): Promise<number>;
  /** Appends events atomically, skipping any that the source has already sent. */
  sendFrom(source: Source, events: readonly Addressed[]): Promise<void>;
  /** Reads events from a partition, starting at `offset`, without using a consumer group. */
  read(partition: string, offset: number): Promise<readonly Received[]>;
  /** Creates a consumer in a group. Within a group, each partition is assigned to one consumer at a time. */
  consumer(topic: string, group: string): Consumer;
}

/** The client kind for an event log. Use it with `sim.use` or in a workload to get an `EventClient`. */
export const eventClients = clientKind<EventClient>('events');

/** A member of a consumer group. It performs one operation at a time. */
export interface Consumer {
  /**
   * Joins the group, or rejoins it after `poll` fails. Resolves with the partitions assigned to this consumer. Reading resumes
   * from the group's committed offset in each partition.
   */
  join(): Promise<readonly string[]>;
  /**
   * Resolves with the next events from this consumer's partitions, or an empty list if there are no new events.
   *
   * With at-least-once delivery, this also commits the events from the previous poll, so call it only after you have handled
   * them. After any error, call `join` again.
   *
   * @throws Refused if the partitions were reassigned because a consumer joined, left or stopped responding.
   */
  poll(): Promise<readonly Received[]>;
  /** Commits the events that `poll` has returned, and releases this consumer's partitions to the rest of the group. */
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
