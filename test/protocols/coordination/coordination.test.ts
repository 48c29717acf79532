/** What clients of a coordination service can rely on. */
import { expect, test } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import {
  Compacted,
  configurationClients,
  coordination,
  coordinationClients,
} from '../../../protocols/coordination/main.ts';
import { Watch } from '../../../protocols/coordination/watch.ts';
import { TimedOut } from '../../../protocols/host.ts';
import { simulation } from '../../results.ts';

const setting = { protocol: coordination, seeds: 3 };
const refused = { name: 'Refused' };

simulation('a watch learns of a change at once', setting, (sim) =>
  sim.on('c1', async (host) => {
    await sim.use(coordinationClients, async (store) => {
      const { revision } = await store.put('a', 1);
      const watch = store.watch('a', revision);
      const seen = watch.next().then((changes) => [changes[0]?.value, host.clock.elapsed()] as const);
      await host.clock.sleep(100);
      await store.put('a', 2);
      const writtenMs = host.clock.elapsed();
      const [value, seenMs] = await seen;
      expect(value).toBe(2);
      expect(seenMs - writtenMs).toBeLessThan(30);
      expect(await watch.next(50)).toEqual([]);
    });
  }),
);

simulation(
  'a watch that has fallen too far behind says from where it can start again',
  { ...setting, options: { historyMax: 3 } },
  (sim) =>
    sim.use(coordinationClients, async (store) => {
      for (const value of [1, 2, 3, 4, 5]) await store.put('a', value);
      const error = await store
        .watch('a', 1)
        .next()
        .catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(Compacted);
      expect(
        (await store.watch('a', (error as Compacted).earliest).next()).map(({ value }) => value),
      ).toEqual([3, 4, 5]);
    }),
);

simulation('a watch continues while every server is replaced', { ...setting, nodes: 4 }, (sim) =>
  sim.use(coordinationClients, async (store) => {
    const replace = async (old: string) => {
      await sim.use(memberClients, (members) => members.remove(old));
      sim.kill(old, { storage: 'wipe' });
      sim.restart(old);
      await sim.use(memberClients, (members) => members.add(old));
    };
    const { revision } = await store.put('a', 0);
    const watch = store.watch('a', revision);
    const seen = [];
    for (const [turn, id] of sim.nodes.entries()) {
      await replace(id);
      await store.put('a', turn);
      seen.push(...(await watch.next()));
    }
    expect(seen.map(({ value }) => value)).toEqual([0, 1, 2, 3]);
  }),
);

simulation('a client that was paused for too long learns that its session has ended', setting, (sim) =>
  sim.use(coordinationClients, async (store) => {
    const session = await store.openSession({ ttl: 500 });
    await sim.sleep('2s');
    expect(session.signal.aborted).toBe(false);
    const pause = sim.pause('c1');
    await sim.sleep('1s');
    pause.heal();
    await sim.sleep('10ms');
    expect([session.signal.aborted, session.remaining()]).toEqual([true, 0]);
    await expect(store.put('a', 1, session)).rejects.toMatchObject(refused);
  }),
);

simulation('a configuration is changed only if it is the one that the client knows', setting, (sim) =>
  sim.use(configurationClients, async (configuration) => {
    const events: (readonly string[])[] = [];
    configuration.onChange((names) => events.push(names));
    const first = await configuration.change({ a: 1, b: 1 });
    const second = await configuration.change({ a: 2 }, first);
    await expect(configuration.change({ a: 3 }, first)).rejects.toMatchObject(refused);
    await configuration.change({ b: null }, first);
    await sim.until(() => configuration.current().revision > second);
    expect(configuration.current()).toMatchObject({ revision: second + 1, values: new Map([['a', 2]]) });
    expect(new Set(events.flat())).toEqual(new Set(['a', 'b']));
  }),
);

simulation(
  'a client whose configuration is too old for a watch gets a new copy',
  { ...setting, clients: 2, options: { historyMax: 2 } },
  async (sim) => {
    await sim.use(configurationClients, async (configuration) => {
      await configuration.change({ a: 1, b: 1 });
      await sim.sleep('500ms');
      const partition = sim.partition([['c1'], sim.nodes]);
      await sim.use(
        configurationClients,
        async (other) => {
          await other.set('a', null);
          for (const value of [2, 3, 4]) await other.set('b', value);
        },
        'c2',
      );
      expect(configuration.get('a')).toBe(1);
      expect(configuration.current().ageMs).toBeGreaterThan(10);
      partition.heal();
      await sim.sleep('3s');
      expect(configuration.current().values).toEqual(new Map([['b', 4]]));
    });
  },
);

simulation(
  'a session ends with its client, even if leaders change more often than its ttl and nothing is written',
  { ...setting, clients: 2 },
  async (sim) => {
    await sim.use(coordinationClients, async (store) => {
      await store.put('worker', 'c1', await store.openSession({ ttl: 2000 }));
    });
    sim.kill('c1');
    for (let change = 0; change < 6; change++) {
      const leader = await sim.leader();
      await sim.sleep('500ms');
      sim.kill(leader);
      await sim.sleep('500ms');
      sim.restart(leader);
    }
    const contents = await sim.use(coordinationClients, (store) => store.list('worker'), 'c2');
    expect(contents.items).toEqual([]);
  },
);

simulation(
  'a session outlives its leader, even if that leader did not know how late it was',
  { ...setting, seeds: 8 },
  async (sim) => {
    const leader = await sim.leader();
    await sim.sleep('3s');
    const [informed, other] = sim.nodes.filter((id) => id !== leader);
    // Nothing has been written, so the two that restart have no time.
    const partition = sim.partition([[informed!], [leader, other!, 'c1']]);
    for (const id of [leader, other!]) sim.kill(id);
    for (const id of [leader, other!]) sim.restart(id);
    await sim.use(coordinationClients, async (store) => {
      await store.put('worker', 'c1', await store.openSession({ ttl: 2000 }));
      partition.heal();
      await sim.sleep('300ms');
      sim.kill(await sim.leader());
      await sim.sleep('1s');
      expect((await store.list('worker')).items).toHaveLength(1);
    });
  },
);

test('a watch from now on starts with the first answer, even if requests before it failed', async () => {
  const asked: (number | null)[] = [];
  const ask = async (after: number | null) => {
    asked.push(after);
    if (asked.length % 2 === 1) throw new TimedOut();
    return { revision: 7, changes: [{ revision: 7, key: 'a', value: asked.length }] };
  };
  const watch = new Watch({ elapsed: () => 0 }, ask, null, 10, { resumeAfter: (delivered) => delivered });
  await watch.next();
  await watch.next();
  expect(asked).toEqual([null, null, 7, 7]);
});
