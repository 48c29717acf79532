/** Partitioned logs with consumers (Kreps, Narkhede & Rao, *Kafka*, NetDB 2011). */
import { count, factTable, number, string, unknown } from '../building-blocks/fact.ts';
import { clientKind } from '../clients.ts';
import { type Contract, clientsOf } from './contract.ts';

/** An event and its place in the log. Offsets are integers from 0 on that rise within a partition. They may have gaps. */
export type LoggedEvent = readonly [partition: string, offset: number, event: unknown];

/**
 * A member of a consumer group. Its methods are called one at a time.
 *
 * The group must receive every event at least once. From one `join` to the next, a consumer receives the events of each partition in
 * order, without gaps or repeats. After a `join`, it may repeat what any member has received before.
 */
export interface LogConsumer {
  /**
   * Is called first, and again after any error. Resolves with the partitions that this consumer gets, or with nothing if it gets all.
   * Once the other members have stopped polling, it must get all.
   * @param partitions those to which clients send
   */
  join(partitions: readonly string[]): Promise<unknown>;
  /**
   * Resolves with the next events, or with none. They count as received once it has resolved, so commit them in the next call. Rejects if
   * the consumer's partitions have changed.
   */
  poll(): Promise<readonly LoggedEvent[]>;
  /** Gives up the partitions. Without it, a consumer just joins again. */
  leave?(): Promise<unknown>;
}

/** The least that the client of a log offers. A method rejects with `Refused` if it had no effect, and with any other error if that is unknown. */
export interface EventLogClient {
  /** Appends an event, and resolves with its offset once it is durable. The log must hold it once, even if this method tries again. */
  send(partition: string, event: number): Promise<number>;
  /** Resolves with one or more events from this offset on, or with none at the end of the partition. It involves no group. */
  read(partition: string, offset: number): Promise<readonly LoggedEvent[]>;
  /** Creates a consumer. All clients name the same topic and group. A log without consumers needs `workload: { polls: 0 }`. */
  consumer?(topic: string, group: string): LogConsumer | Promise<LogConsumer>;
  /** For a log whose partitions are fixed. Without it, any string may name a partition. */
  partitions?(topic: string): readonly string[];
}

export const eventLogClients = clientKind<EventLogClient>('events');

/** What the servers of an event log report. An event may be reported again, and in any order. */
export type EventLogFact =
  /**
   * A broker regards an event as final, and may acknowledge or serve it. `previous` is the offset of the event before it, or -1 for the
   * first one. Removing old events does not change it.
   */
  | {
      readonly type: 'committed';
      readonly partition: string;
      readonly offset: number;
      readonly previous: number;
      readonly event: unknown;
    }
  /** A replica has stored an event, which may still be discarded. This only guides the search. */
  | { readonly type: 'stored'; readonly partition: string; readonly offset: number; readonly event: unknown }
  /** A broker begins to take a partition over. This only guides the search. */
  | { readonly type: 'leads'; readonly partition: string };

/**
 * The contract of event logs. Clients send events to a few partitions, and poll them in one consumer group. No acknowledged event may be
 * lost, stored twice, reordered or skipped.
 *
 * @example
 * import { type EventLogClient, eventLogContract } from 'skerry/contracts';
 *
 * export const clientsOf = (client: EventLogClient) => eventLogContract.clients(() => client);
 */
export const eventLogContract: Contract<EventLogClient, EventLogFact> = {
  ...factTable<EventLogFact>('event-log', 'eventLogContract', {
    committed: {
      about:
        'A broker reports it before it acknowledges or serves an event, with the offset of the previous event, or -1 if there is none.',
      fields: { partition: string, offset: count, previous: number, event: unknown },
      example: "partition: 'a', offset: 7, previous: 6, event: 42",
    },
    stored: {
      about: 'A replica reports it when it has stored an event, committed or not. It only guides the search.',
      fields: { partition: string, offset: count, event: unknown },
      example: "partition: 'a', offset: 7, event: 42",
    },
    leads: {
      about: 'A broker reports it when it begins to take a partition over. It only guides the search.',
      fields: { partition: string },
      example: "partition: 'a'",
    },
  }),
  about: 'A log keeps each acknowledged event once and in order, and its consumers miss none.',
  workload: 'events',
  clients: clientsOf(eventLogClients.name),
};
