/** A consumer that handles events for as long as its machine is up. */
import { answerOf, retryPauseMs } from '../building-blocks/calls.ts';
import type { Clock } from '../host.ts';
import type { Consumer, EventClient } from './client.ts';
import type { Received } from './machine.ts';

/** An event that could not be handled. It is stored in the topic `<topic>.dead`, under its original partition number. */
export type DeadLetter = { readonly partition: string; readonly offset: number; readonly event: Received[2] };

const deadTopicOf = (topic: string): string => `${topic}.dead`;

/** Configures which events a consumer reads and how it handles them. Each event is delivered at least once. */
export interface Consumption {
  readonly topic: string;
  readonly group: string;
  /** The number of times that `handle` can reject an event before it becomes a dead letter. */
  readonly attempts: number;
  /** How long to wait when there are no new events. */
  readonly idleMs: number;
  /**
   * Processes an event. Resolve with `false` to reject it.
   *
   * After `Refused`, `TimedOut` or a crash, the handler is called again with the same event, so it must detect duplicates. The
   * partition and offset uniquely identify an event.
   */
  handle(event: Received): Promise<boolean>;
}

/**
 * Consumes a topic, handling each partition's events in order. The promise never resolves.
 *
 * @throws Any error that `handle` throws, except `Refused` and `TimedOut`.
 */
export async function consume(
  clock: Pick<Clock, 'sleep'>,
  log: EventClient,
  consumption: Consumption,
): Promise<never> {
  const consumer = log.consumer(consumption.topic, consumption.group);
  for (;;) {
    if ((await answerOf(consumer.join())) === undefined) await clock.sleep(retryPauseMs);
    else await answerOf(handleAll(clock, log, consumer, consumption));
  }
}

/** Until the partitions are dealt again, or the log does not answer. */
async function handleAll(
  clock: Pick<Clock, 'sleep'>,
  log: EventClient,
  consumer: Consumer,
  consumption: Consumption,
): Promise<never> {
  for (;;) {
    const events = await consumer.poll();
    for (const event of events) await handleOne(clock, log, event, consumption);
    if (events.length === 0) await clock.sleep(consumption.idleMs);
  }
}

async function handleOne(
  clock: Pick<Clock, 'sleep'>,
  log: EventClient,
  received: Received,
  { topic, attempts, handle }: Consumption,
): Promise<void> {
  const [partition, offset, event] = received;
  for (let rejections = 0; rejections < attempts;) {
    const isHandled = await answerOf(handle(received));
    if (isHandled === true) return;
    if (isHandled === false) rejections += 1;
    await clock.sleep(retryPauseMs);
  }
  const letter: DeadLetter = { partition, offset, event };
  await log.send(partition.replace(topic, deadTopicOf(topic)), letter);
}
