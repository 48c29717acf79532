/** Clients that send events and consume those of all, in the notation of Jepsen's Kafka workload. */

import { type Consumer, type EventClient, eventClients } from '../../protocols/events/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { percentage } from '../general/workload.ts';

const topic = 'events';
/** After an `assign` with this key, a `poll` whose key is a partition reads all of it, outside the group. */
const beginning = 'beginning';

export const events = defineWorkload({
  name: 'events',
  about: 'sending events to partitions, and polling them in one consumer group',
  needs: eventClients,
  calls: ['send', 'read', 'partitions', 'consumer'],
  options: {
    polls: percentage(60, 'operations that poll.'),
  },
  operations: ['send', 'assign', 'poll'],
  checks: ['event-log', 'progress'],
  view: ({ client }) => client.partitions(topic),
  async readBack({ ask, attempt }, { view: partitions, fresh }) {
    await ask({ f: 'assign', key: beginning });
    for (const key of partitions) {
      await ask({ f: 'poll', key, value: [['poll']] });
      // If the last events were lost, this one gets the offset of one of them.
      await attempt({ f: 'send', value: [['send', key, fresh()]] });
    }
  },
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
          if (question.key === beginning) return { value: log.partitions(topic) };
          const mustLeave = isMember;
          isMember = false;
          if (mustLeave) await consumer.leave();
          const value = await consumer.join();
          isMember = true;
          return { value };
        }),
      poll: (question) =>
        operate(question, async () => {
          if (question.key !== undefined) return { value: [['poll', await readAll(log, question.key)]] };
          const wasMember = isMember;
          isMember = false;
          const value = [['poll', await polled(consumer)]];
          isMember = wasMember;
          return { value };
        }),
    };
  },
  async generate(ask, { view: partitions, random, options, think, fresh }) {
    let hasJoined = false;
    for (;;) {
      await think();
      if (random.below(100, 'operation') >= options.polls) {
        const partition = partitions[random.below(partitions.length, 'partition')];
        await ask({ f: 'send', value: [['send', partition, fresh()]] });
      } else {
        const polls = hasJoined && !random.chance([1, 20], 'leave and join again');
        const reply = await ask(polls ? { f: 'poll', value: [['poll']] } : { f: 'assign' });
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

async function readAll(log: EventClient, partition: string): Promise<Record<string, [number, unknown][]>> {
  const all: [number, unknown][] = [];
  for (;;) {
    const more = await log.read(partition, (all.at(-1)?.[0] ?? -1) + 1);
    if (more.length === 0) return { [partition]: all };
    for (const [, offset, event] of more) all.push([offset, event]);
  }
}
