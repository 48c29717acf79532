import { expect } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import { type EventClient, eventClients, eventLog, type Received } from '../../../protocols/events/main.ts';
import { simulation } from '../../results.ts';

const refused = { name: 'Refused' };
const eventsOf = (received: readonly Received[]) => received.map(([, , event]) => event);
const send = (log: EventClient, ...events: number[]) =>
  Promise.all(events.map((event) => log.send(log.partitionOf('t', String(event)), event)));

simulation(
  'consumers of a group share the events, and take over those of one that is silent',
  { protocol: eventLog, seeds: 5 },
  async (sim) => {
    await sim.use(eventClients, (log) => send(log, 1, 2, 3, 4, 5, 6, 7, 8));
    const joined = async (log: EventClient) => {
      const consumer = log.consumer('t', 'g');
      await consumer.join();
      return consumer;
    };
    const first = await sim.use(eventClients, joined, 'c1');
    const second = await sim.use(eventClients, joined, 'c2');
    await expect(first.poll(), 'it has the partitions of the second one').rejects.toMatchObject(refused);
    expect(await first.join()).toHaveLength(2);
    const abandoned = eventsOf(await second.poll());
    const handled = eventsOf(await first.poll());
    expect([...handled, ...abandoned].sort()).toEqual([1, 2, 3, 4, 5, 6, 7, 8]);
    expect(await first.poll(), 'this commits what it has handled').toEqual([]);
    await sim.sleep('4s');
    await first.join();
    expect(eventsOf(await first.poll())).toEqual(abandoned);
  },
);

simulation(
  'an event log outlives its first servers',
  { protocol: eventLog, nodes: 6, seeds: 2 },
  async (sim) => {
    await sim.use(eventClients, (log) => send(log, 1, 2));
    for (const old of ['n1', 'n2', 'n3']) {
      await sim.use(memberClients, (members) => members.remove(old));
      sim.kill(old);
    }
    const events = await sim.use(eventClients, async (log) => {
      await send(log, 3);
      const consumer = log.consumer('t', 'g');
      await consumer.join();
      return eventsOf(await consumer.poll());
    });
    expect(events.sort()).toEqual([1, 2, 3]);
  },
);

for (const [delivery, again] of [
  ['at-least-once', [7]],
  ['at-most-once', []],
] as const) {
  simulation(
    `${delivery}: after a crash, a consumer gets ${again.length} of its events again`,
    { protocol: eventLog, options: { delivery } },
    async (sim) => {
      const consume = async (log: EventClient) => {
        const consumer = log.consumer('t', 'g');
        await consumer.join();
        return eventsOf(await consumer.poll());
      };
      await sim.use(eventClients, (log) => send(log, 7));
      expect(await sim.use(eventClients, consume, 'c1')).toEqual([7]);
      await sim.sleep('4s');
      expect(await sim.use(eventClients, consume, 'c2')).toEqual(again);
    },
  );
}
