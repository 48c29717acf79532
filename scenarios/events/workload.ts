/** Clients that send events and consume those of all, in the notation of Jepsen's Kafka workload. */
import { type Consumer, eventClients } from '../../protocols/events/main.ts';
import { createWorkload, percentage } from '../general/workload.ts';

const topic = 'events';

export const events = createWorkload({
  name: 'events',
  about: 'sending events to partitions, and polling them in one consumer group',
  needs: eventClients,
  options: {
    polls: percentage(60, 'operations that poll.'),
  },
  operations: ['send', 'assign', 'poll'],
  checks: ['event-log', 'progress'],
  handlers({ client: log, operate }) {
    const consumer = log.consumer(topic, 'readers');
    /** Whether the consumer belongs to its group, as far as it knows. */
    let isMember = false;
    return {
      send: (question) => {
        const [[, partition, event]] = question.value as [[string, string, number]];
        return operate(question, async () => ({
          value: [['send', partition, [await log.send(partition, event), event]]],
        }));
      },
      assign: (question) =>
        operate(question, async () => {
          const mustLeave = isMember;
          isMember = false;
          if (mustLeave) await consumer.leave();
          const value = await consumer.join();
          isMember = true;
          return { value };
        }),
      poll: (question) =>
        operate(question, async () => {
          const wasMember = isMember;
          isMember = false;
          const value = [['poll', await polled(consumer)]];
          isMember = wasMember;
          return { value };
        }),
    };
  },
  connectsTwice: true,
  async run(perform, { client, host: { random }, options, think, fresh }) {
    const partitions = client.partitions(topic);
    let hasJoined = false;
    for (;;) {
      await think();
      if (random.below(100, 'operation') >= options.polls) {
        const partition = partitions[random.below(partitions.length, 'partition')];
        await perform({ f: 'send', value: [['send', partition, fresh()]] });
      } else {
        const polls = hasJoined && !random.chance([1, 20], 'leave and join again');
        const reply = await perform(polls ? { f: 'poll', value: [['poll']] } : { f: 'assign' });
        hasJoined = reply !== undefined;
      }
    }
  },
});

/** By partition: offsets and events. */
async function polled(consumer: Consumer): Promise<Record<string, [number, unknown][]>> {
  const byPartition: Record<string, [number, unknown][]> = {};
  for (const [partition, offset, event] of await consumer.poll()) {
    byPartition[partition] ??= [];
    byPartition[partition].push([offset, event]);
  }
  return byPartition;
}
