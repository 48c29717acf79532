/** Two primaries that are cut off from each other accept writes, and resolve conflicts afterwards. */

import { describe, expect, test } from 'vitest';
import { kvClients, memberClients, type Value } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import {
  type MultiPrimaryView,
  multiPrimary,
  multiPrimaryWith,
  objectsClients,
  siblingsClients,
} from '../../../protocols/replication/main.ts';
import { partNamed, partText } from '../../../protocols/replication/multi-primary/parts.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';
import { simulation } from '../../results.ts';

const given = { nodes: 2, clients: 2, seeds: 3 };

/** Runs a task on each side of a partition, one after the other, and waits until the copies are equal again. */
async function apart(sim: ScenarioSim, ...tasks: ((client: string) => Promise<void>)[]): Promise<void> {
  const content = (id: string) => sim.exposed<MultiPrimaryView>(id)?.content;
  const untilEqual = () => sim.until(() => content('n1') === content('n2'), { what: 'equal copies' });
  await untilEqual();
  const partition = sim.partition([
    ['n1', 'c1'],
    ['n2', 'c2'],
  ]);
  for (const [at, task] of tasks.entries()) await task(`c${at + 1}`);
  partition.heal();
  await untilEqual();
}

const put = (sim: ScenarioSim, value: Value) => (client: string) => sim.client(client).put('x', value);

const conflicts: readonly (readonly [string, Value])[] = [
  ['last-write-wins', 'second'],
  ['first-write-wins', 'first'],
];
for (const [conflict, expected] of conflicts) {
  simulation(
    `with ${conflict}, ${expected} wins`,
    { ...given, protocol: multiPrimary, options: { conflict } },
    async (sim) => {
      await sim.client().put('x', 'old');
      await apart(sim, put(sim, 'first'), put(sim, 'second'));
      for (const id of ['c1', 'c2']) expect(await sim.client(id).get('x')).toBe(expected);
      const counts = ['n1', 'n2'].map((id) => sim.exposed<MultiPrimaryView>(id)?.statistics.conflicts);
      expect(counts).toEqual([1, 1]);
      await sim.client().put('x', 'new');
      expect(await sim.client().get('x')).toBe('new');
    },
  );
}

simulation(
  'siblings stay until a write that has seen them',
  {
    ...given,
    protocol: multiPrimary,
    options: { conflict: 'siblings' },
  },
  async (sim) => {
    await apart(sim, put(sim, 'first'), put(sim, 'second'));
    await sim.use(siblingsClients, async (store) => {
      const { values, context } = await store.get('x');
      expect([...values].sort()).toEqual(['first', 'second']);
      await store.put('x', 'both', context);
      expect((await store.get('x')).values).toEqual(['both']);
    });
  },
);

const joining = multiPrimaryWith({ merge: (values) => [...values].sort().join(' and ') });
simulation(
  'a function of the application combines concurrent values',
  { ...given, protocol: joining },
  async (sim) => {
    await apart(sim, put(sim, 'eggs'), put(sim, 'milk'));
    expect(await sim.use(kvClients, (store) => store.get('x'))).toBe('eggs and milk');
  },
);

for (const send of ['deltas', 'states']) {
  simulation(
    `changes on both sides count (${send})`,
    { ...given, protocol: multiPrimary, options: { send } },
    async (sim) => {
      await sim.use(objectsClients, (store) => store.insert('cart', 'pen'));
      await apart(
        sim,
        (client) =>
          sim.use(
            objectsClients,
            async (store) => {
              for (let n = 1; n <= 20; n++) await store.add('likes', n);
              await store.remove('cart', 'pen');
              await store.put('profile', 'name', 'Ada');
            },
            client,
          ),
        (client) =>
          sim.use(
            objectsClients,
            async (store) => {
              await store.add('likes', -10);
              await store.insert('cart', 'pen');
              await store.insert('cart', 'a/b');
              await store.put('profile', 'city', 'London');
            },
            client,
          ),
      );
      await sim.use(objectsClients, async (store) => {
        expect(await store.sum('likes')).toBe(200);
        expect(await store.elements('cart'), 'an insertion wins over a removal').toEqual(['a/b', 'pen']);
        expect(Object.fromEntries(await store.fields('profile'))).toEqual({
          name: ['Ada'],
          city: ['London'],
        });
      });
      expect(sim.exposed<MultiPrimaryView>('n1')?.statistics.summed).toBeGreaterThan(0);
    },
  );
}

const change = (sim: ScenarioSim, kind: 'add' | 'remove', server: string, client?: string) =>
  sim.use(memberClients, (members) => members[kind](server), client);

simulation(
  'members: a new server gets all data, and a removed server refuses clients',
  { ...given, nodes: 3, protocol: multiPrimary },
  async (sim) => {
    await change(sim, 'remove', 'n3');
    await sim.client().put('x', 1);
    const hasWrite = (id: string) => sim.exposed<MultiPrimaryView>(id)!.versions.has('register/x');
    await sim.until(() => ['n1', 'n2'].every(hasWrite), { what: 'the write on both members' });
    // Clients do not know that it has left.
    for (const id of ['c1', 'c2']) expect(await sim.client(id).get('x')).toBe(1);
    expect(sim.exposed<MultiPrimaryView>('n3')!.versions.size).toBe(0);
    await change(sim, 'add', 'n3');
    for (const gone of ['n1', 'n2']) {
      await change(sim, 'remove', gone);
      sim.kill(gone);
    }
    expect(await sim.client().get('x')).toBe(1);
    await expect(change(sim, 'remove', 'n3')).rejects.toThrow();
  },
);

simulation(
  'members: the writes of a server that was removed while it was cut off are not lost',
  { ...given, nodes: 3, protocol: multiPrimary },
  async (sim) => {
    const partition = sim.partition([
      ['n1', 'c1'],
      ['n2', 'n3', 'c2'],
    ]);
    await sim.client('c1').put('x', 1);
    await expect(change(sim, 'remove', 'n1', 'c2'), 'n1 may have writes').rejects.toThrow();
    partition.heal();
    const view = (id: string) => sim.exposed<MultiPrimaryView>(id);
    await sim.until(() => !view('n1')!.members.includes('n1'), { what: 'n1 to hear that it was removed' });
    await sim.until(() => view('n2')!.versions.has('register/x'), { what: 'the write of n1' });
  },
);

simulation(
  'members: if both sides of a partition remove each other, all servers stay members',
  { ...given, protocol: multiPrimary },
  async (sim) => {
    await apart(
      sim,
      () => change(sim, 'remove', 'n2', 'c1').catch(() => {}),
      () => change(sim, 'remove', 'n1', 'c2').catch(() => {}),
    );
    for (const id of sim.nodes) {
      expect([...sim.exposed<MultiPrimaryView>(id)!.members].sort()).toEqual(['n1', 'n2']);
    }
  },
);

describe('names of parts', () => {
  test.each(['', '/', '%2F', 'a/b%', '%25'])('may contain %j', (text) => {
    for (const name of [
      { type: 'map', key: text, part: 'field' },
      { type: 'map', key: 'key', part: text },
    ] as const) {
      expect(partNamed(partText(name))).toEqual(name);
    }
  });
});

test('over TCP, a primary that was down receives what it missed', { timeout: 30_000 }, async () => {
  const options = { ...defaultsOf(multiPrimary.options), exchangeInterval: 20 };
  const program = multiPrimary.roles.node.program(options);
  const ids = ['n1', 'n2', 'n3'];
  await nodeLab().play({ n1: program, n2: program, n3: program }, async (host, control) => {
    const objects = multiPrimary.clients.objects(host as unknown as Host<never>, ids.slice(0, 2), options);
    const contentOf = (id: string) => (control.view(id) as MultiPrimaryView | undefined)?.content;
    await objects.add('likes', 1);
    control.kill('n3');
    await objects.add('likes', 2);
    control.restart('n3');
    await until(host, 'equal copies', () => new Set(ids.map(contentOf)).size === 1);
    const atThird = multiPrimary.clients.objects(host as unknown as Host<never>, ['n3'], options);
    expect(await atThird.sum('likes')).toBe(3);
  });
});
