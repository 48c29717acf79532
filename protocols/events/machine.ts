/**
 * Partitioned event logs and their consumer groups, as a replicated state machine. Raft provides durability, one order for
 * all, and exactly-once execution of retried requests; Kafka's *idempotent producer* numbers its batches for the same purpose
 * (KIP-98).
 */

import { hashText } from '../building-blocks/hash.ts';
import {
  anything,
  count,
  list,
  number,
  object,
  optional,
  record,
  text,
  tuple,
  variants,
} from '../building-blocks/shape.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Message } from '../host.ts';
import type { MachineTime, StateMachine } from '../raft/index.ts';
import { Group, type Member, type Offsets, type SavedGroup, type Share } from './group.ts';
import type { EventRules } from './rules.ts';

/** An event, and the partition that it belongs to. */
export type Addressed = readonly [partition: string, event: Message];

/** Identifies a producer and numbers its events, so that no event is appended twice even if the producer crashes. */
export type Source = {
  readonly name: string;
  /** The number of the first event. Events are numbered from 1 and sent in order. */
  readonly first: number;
};

export type EventOperation =
  /** Appends events, all or none. Its result has the offset of each, or null if the source had sent it before. */
  | { readonly kind: 'append'; readonly events: readonly Addressed[]; readonly source?: Source }
  | ({ readonly kind: 'join'; readonly ttlMs: number } & Member)
  | ({ readonly kind: 'commit'; readonly generation: number; readonly offsets: Offsets } & Member)
  | ({ readonly kind: 'leave' } & Member);

export type EventQuery =
  /** Events of partitions from these offsets on, at most `limit` of each. */
  | { readonly kind: 'read'; readonly offsets: Offsets; readonly limit: number }
  /** The same for a member of a group; the reply is null if its generation is over. */
  | ({
      readonly kind: 'fetch';
      readonly generation: number;
      readonly offsets: Offsets;
      readonly limit: number;
    } & Member);

/** An event as a consumer receives it. */
export type Received = readonly [partition: string, offset: number, event: Message];

const member = { topic: text, group: text, member: text };
const reading = { offsets: record(count), limit: count };
const shapes = {
  operation: variants('kind', {
    append: object({
      events: list(tuple(text, anything)),
      source: optional(object({ name: text, first: count })),
    }),
    join: object({ ...member, ttlMs: number }),
    commit: object({ ...member, generation: count, offsets: record(count) }),
    leave: object(member),
  }),
  query: variants('kind', {
    read: object(reading),
    fetch: object({ ...member, ...reading, generation: count }),
  }),
};

/** The events of a partition that are kept. */
interface Partition {
  /** The offset of the first one. */
  readonly first: number;
  readonly events: readonly Message[];
}

interface Saved {
  readonly partitions: readonly (readonly [name: string, first: number, events: readonly Message[]])[];
  readonly sources: readonly (readonly [name: string, last: number])[];
  readonly groups: readonly (readonly [topic: string, group: string, saved: SavedGroup])[];
  readonly hash: number;
}

/** What servers expose as `machine`. */
export interface EventView {
  readonly partitions: ReadonlyMap<string, Partition>;
  /** The number of the last event of each source. */
  readonly sources: ReadonlyMap<string, number>;
  /** How many events no consumer of a group has committed yet, by topic and group. */
  readonly lag: Readonly<Record<string, number>>;
  /** Up to which offset a group has committed each partition, by topic and group. */
  readonly committed: ReadonlyMap<string, ReadonlyMap<string, number>>;
}

export const eventView = viewKind<EventView>('events');

export type MachineOptions = { readonly partitions: number; readonly eventsKept: number };

/** `orders/0`, `orders/1` … */
export const partitionsOf = (topic: string, { partitions }: Pick<MachineOptions, 'partitions'>): string[] =>
  Array.from({ length: partitions }, (_, index) => `${topic}/${index}`);

export class EventMachine implements StateMachine<EventOperation, EventQuery> {
  readonly shapes = shapes;
  readonly time: MachineTime;
  readonly #options: MachineOptions;
  readonly #rules: EventRules;
  readonly #partitions = new Map<string, { first: number; readonly events: Message[] }>();
  readonly #sources = new Map<string, number>();
  readonly #groups = new Map<string, { readonly topic: string; readonly name: string; group: Group }>();
  /** The hash of all events that were appended. */
  #eventsHash = 0;
  /** The hash of everything; null after a change. */
  #hash: number | null = null;
  #nowMs = 0;
  readonly #view: EventView;

  constructor(options: MachineOptions, rules: EventRules) {
    this.#options = options;
    this.#rules = rules;
    const groups = this.#groups;
    const lagOf = (topic: string, group: Group) => this.#lagOf(topic, group);
    this.#view = eventView.mark({
      partitions: this.#partitions,
      sources: this.#sources,
      get lag() {
        return Object.fromEntries([...groups].map(([key, { topic, group }]) => [key, lagOf(topic, group)]));
      },
      get committed() {
        return new Map([...groups].map(([key, { group }]) => [key, group.committed]));
      },
    });
    this.time = {
      get dueMs() {
        let due: number | null = null;
        for (const { group } of groups.values()) {
          if (group.dueMs !== null) due = Math.min(due ?? group.dueMs, group.dueMs);
        }
        return due;
      },
      pass: (atMs) => {
        this.#nowMs = atMs;
        if (this.time.dueMs === null || this.time.dueMs > atMs) return;
        for (const { group } of groups.values()) group.remove(({ untilMs }) => untilMs <= atMs);
        this.#hash = null;
      },
    };
  }

  get hash(): number {
    this.#hash ??= hashText(JSON.stringify([[...this.#sources], this.#savedGroups]), this.#eventsHash);
    return this.#hash;
  }

  apply(operation: EventOperation): Message {
    this.#hash = null;
    switch (operation.kind) {
      case 'append':
        return this.#append(operation.events, operation.source);
      case 'join':
        return this.#join(operation);
      case 'commit': {
        const { generation, offsets } = operation;
        return this.#group(operation).commit(operation.member, generation, offsets, this.#nowMs);
      }
      case 'leave':
        this.#group(operation).remove(({ name }) => name === operation.member);
        return null;
    }
  }

  read(query: EventQuery): Message {
    const { offsets, limit } = query;
    if (query.kind === 'fetch') {
      const known = this.#groups.get(keyOf(query.topic, query.group));
      if (known?.group.isCurrent(query.generation) !== true) return null;
    }
    return Object.entries(offsets).flatMap(([name, offset]): Received[] => {
      const { first, events } = this.#partitions.get(name) ?? { first: 0, events: [] };
      const start = Math.max(first, offset);
      const found = events.slice(start - first, start - first + limit);
      return found.map((event, index) => [name, start + index, event]);
    });
  }

  save(): Message {
    const saved: Saved = {
      partitions: [...this.#partitions].map(([name, { first, events }]) => [name, first, events]),
      sources: [...this.#sources],
      groups: this.#savedGroups,
      hash: this.#eventsHash,
    };
    return saved as unknown as Message;
  }

  load(message: Message): void {
    const { partitions, sources, groups, hash } = message as unknown as Saved;
    for (const [name, first, events] of partitions)
      this.#partitions.set(name, { first, events: [...events] });
    for (const [name, last] of sources) this.#sources.set(name, last);
    for (const [topic, name, saved] of groups) {
      this.#groups.set(keyOf(topic, name), { topic, name, group: new Group(saved) });
    }
    this.#eventsHash = hash;
    this.#hash = null;
  }

  view(): EventView {
    return this.#view;
  }

  /** How many events no consumer of a group has committed yet. */
  #lagOf(topic: string, group: Group): number {
    const behind = (name: string) => this.#end(name) - (group.committed.get(name) ?? 0);
    return partitionsOf(topic, this.#options).reduce((sum, name) => sum + behind(name), 0);
  }

  get #savedGroups(): Saved['groups'] {
    return [...this.#groups.values()].map(({ topic, name, group }) => [topic, name, group.saved]);
  }

  #append(events: readonly Addressed[], source: Source | undefined): (number | null)[] {
    const last = source === undefined ? 0 : (this.#sources.get(source.name) ?? 0);
    const offsets = events.map(([name, event], index) => {
      if (source !== undefined && this.#rules.isRepeated(last, source.first + index)) return null;
      const partition = this.#partitions.get(name) ?? { first: 0, events: [] };
      this.#partitions.set(name, partition);
      const offset = partition.first + partition.events.length;
      partition.events.push(event);
      this.#eventsHash = hashText(JSON.stringify([name, offset, event]), this.#eventsHash);
      // Removing many at once takes constant time per event.
      const surplus = partition.events.length - this.#options.eventsKept;
      if (surplus >= this.#options.eventsKept) {
        partition.events.splice(0, surplus);
        partition.first += surplus;
      }
      return offset;
    });
    if (source !== undefined)
      this.#sources.set(source.name, Math.max(last, source.first + events.length - 1));
    return offsets;
  }

  #join(operation: Member & { readonly ttlMs: number }): Share {
    const { topic, member, ttlMs } = operation;
    const group = this.#group(operation);
    group.join(member, ttlMs, this.#nowMs);
    const share = group.shareOf(member, partitionsOf(topic, this.#options));
    const next = (name: string) => this.#rules.startOffset(group.committed.get(name), this.#end(name));
    return {
      generation: group.saved.generation,
      offsets: Object.fromEntries(share.map((name) => [name, next(name)])),
    };
  }

  #group({ topic, group: name }: Member): Group {
    const key = keyOf(topic, name);
    const known = this.#groups.get(key) ?? { topic, name, group: new Group() };
    this.#groups.set(key, known);
    return known.group;
  }

  /** The offset of the next event. */
  #end(name: string): number {
    const partition = this.#partitions.get(name);
    return partition === undefined ? 0 : partition.first + partition.events.length;
  }
}

const keyOf = (topic: string, group: string): string => `${topic} ${group}`;
