/** A consumer that handles events for as long as its machine is up. */
import { answerOf, retryPauseMs } from '../calls.ts';
import type { Clock } from '../host.ts';
import type { Consumer, EventClient } from './client.ts';
import type { Received } from './machine.ts';

/** An event that could not be handled, as it is stored in the partition of the same number of `<topic>.dead`. */
export type DeadLetter = { readonly partition: string; readonly offset: number; readonly event: Received[2] };

const deadTopicOf = (topic: string): string => `${topic}.dead`;

/** Which events a consumer reads, and what it does with each. Delivery is at least once. */
export interface Consumption {
  readonly topic: string;
  readonly group: string;
  /** How often `handle` may reject an event before it becomes a dead letter. */
  readonly attempts: number;
  /** How long to wait when there are no new events. */
  readonly idleMs: number;
  /**
   * Does what an event requires. Resolves to false if it rejects the event. After `Refused`, `TimedOut` or a crash it is called
   * again with the same event, so it must recognize repetitions: by partition and offset, which identify an event.
   */
  handle(event: Received): Promise<boolean>;
}

/**
 * Handles the events of a topic, those of each partition in order. Never resolves.
 *
 * @throws every error of `handle` except `Refused` and `TimedOut`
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
  for (let rejections = 0; rejections < attempts; ) {
    const isHandled = await answerOf(handle(received));
    if (isHandled === true) return;
    if (isHandled === false) rejections += 1;
    await clock.sleep(retryPauseMs);
  }
  const letter: DeadLetter = { partition, offset, event };
  await log.send(partition.replace(topic, deadTopicOf(topic)), letter);
}
