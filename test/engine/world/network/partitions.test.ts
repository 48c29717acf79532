import { describe, expect, test } from 'vitest';
import { Faults, type StartedFault } from '../../../../sim/engine/world/faults/faults.ts';
import { Nemesis } from '../../../../sim/engine/world/faults/nemesis.ts';
import type { Fault, FaultKind, FaultOf } from '../../../../sim/engine/world/spec.ts';
import { idle, ms, run, seconds, serversOf, worldOf } from '../fixture.ts';
import { type Flow, flow, startUs } from '../flow.ts';

/** Starts a partition. `hears` returns the hosts whose packets reach a host. */
function views(shape: 'ring' | 'bridge' | 'random', size: number, label = 'fault 1') {
  const world = worldOf({ servers: serversOf(size, idle), clients: { c1: idle, c2: idle } });
  const active = new Faults(world).start({ kind: 'partition', shape }, { label });
  const [cut] = world.network.path.partitions;
  const all = world.names.map((_, index) => index);
  const hears = (to: number) => all.filter((from) => from === to || cut?.blocks(from, to) !== true);
  return { active, hears, servers: all.slice(0, size), clients: all.slice(size), world };
}

const majority = (size: number) => Math.floor(size / 2) + 1;

describe('a ring', () => {
  test.each([3, 4, 5, 6, 7, 8, 9])(
    'of %i servers: each hears a majority, and no two the same one',
    (size) => {
      for (const label of ['a', 'b', 'c']) {
        const { hears, servers } = views('ring', size, label);
        const heard = servers.map((to) => hears(to).filter((from) => from < size));
        for (const [to, senders] of heard.entries()) {
          expect(senders).toContain(to);
          expect(senders).toHaveLength(majority(size));
        }
        expect(new Set(heard.map((senders) => senders.join())).size).toBe(size);
      }
    },
  );

  test('does not affect clients, and needs three servers', () => {
    const { hears, clients, world } = views('ring', 5);
    for (const client of clients) expect(hears(client)).toHaveLength(world.names.length);
    expect(views('ring', 2).active).toBeUndefined();
  });
});

describe('a bridge', () => {
  test('consists of one server that reaches both halves, which cannot reach each other', () => {
    for (const size of [3, 4, 5, 7]) {
      const { active, hears, servers, clients } = views('bridge', size);
      const { groups } = active!.line.fault as FaultOf<'partition'> & { shape: 'groups' };
      const [middle] = active!.hosts.filter((id) => !groups.flat().includes(id));
      const bridge = Number(middle!.slice(1)) - 1;
      expect(hears(bridge)).toHaveLength(size + clients.length);
      for (const server of servers) expect(hears(server)).toContain(bridge);
      const sides = groups.map((group) => group.filter((id) => id.startsWith('n')).length);
      expect(sides).toEqual([Math.ceil((size - 1) / 2), Math.floor((size - 1) / 2)]);
      for (const host of [...servers, ...clients]) {
        if (host !== bridge) expect(hears(host).length).toBeLessThan(size + clients.length);
      }
    }
    expect(views('bridge', 2).active).toBeUndefined();
  });
});

test('a random partition cuts a third of all directions between servers, the same ones throughout', () => {
  const { hears, servers, clients, world } = views('random', 30);
  const first = servers.map((to) => hears(to).join());
  const open = servers.reduce(
    (sum, to) => sum + hears(to).filter((from) => from < 30 && from !== to).length,
    0,
  );
  expect(Math.abs(open - (30 * 29 * 2) / 3)).toBeLessThan(5 * Math.sqrt(30 * 29 * (2 / 9)));
  expect(servers.map((to) => hears(to).join())).toEqual(first);
  for (const client of clients) expect(hears(client)).toHaveLength(world.names.length);
  const oneWay = servers.some((to) =>
    servers.some((from) => hears(to).includes(from) && !hears(from).includes(to)),
  );
  expect(oneWay).toBe(true);
  expect(
    views('random', 30, 'another').servers.map((to) => views('random', 30, 'another').hears(to).join()),
  ).not.toEqual(first);
});

describe('NetworkSpec.partitions', () => {
  const fault: Fault = { kind: 'partition', shape: 'one-way', from: ['n1'], to: ['n2'] };
  const latency = { dist: 'constant', valueUs: 10 * ms } as const;
  const flows: Flow[] = [{ from: 'n1', to: 'n2', count: 100 }];

  test.each(['delivery', 'send'] as const)('%s', async (partitions) => {
    const { arrivals, world } = await flow({ latency, partitions }, flows, (world, faults) =>
      world.at(startUs + 50 * ms, () => void faults.start(fault, { label: 'fault 1', forUs: 20 * ms })),
    );
    const arrived = (number: number) => arrivals.has(`n1>n2 tick ${number}`);
    // 45 is in transit when the partition starts, 65 when it heals.
    expect([39, 45, 55, 65, 71].map(arrived)).toEqual(
      partitions === 'delivery' ? [true, false, false, true, true] : [true, true, false, false, true],
    );
    expect(world.network.counters.cut).toBe(20);
  });
});

describe('a nemesis', () => {
  async function drawn(kind: FaultKind, variants?: readonly string[]) {
    const shapes = new Set<string>();
    for (const seed of ['1', '2', '3']) {
      const world = worldOf({ servers: serversOf(5, idle), limits: { virtualUs: 6 * seconds }, seed });
      const faults = new Faults(world);
      const spec = {
        faults: [{ kind, weight: 1, ...(variants && { variants }) }],
        every: { dist: 'constant', valueUs: 200 * ms },
        lasts: { dist: 'constant', valueUs: 100 * ms },
        targets: ['one'],
        down: 'none',
      } as const;
      new Nemesis(world, faults, spec, 5 * seconds).start();
      await run(world);
      for (const active of faults.started) shapes.add(shapeOf(active));
    }
    return shapes;
  }

  /** The concrete fault has groups for both halves and bridges. A bridge is in neither group. */
  function shapeOf({ line: { fault }, hosts }: StartedFault): string {
    if (fault.kind !== 'partition' || fault.shape !== 'groups')
      return 'shape' in fault ? fault.shape : fault.kind;
    return fault.groups.flat().length < hosts.length ? 'bridge' : 'halves';
  }

  test('uses only the variants that it is given', async () => {
    expect(await drawn('partition', ['ring', 'bridge'])).toEqual(new Set(['ring', 'bridge']));
    expect(await drawn('partition', ['random'])).toEqual(new Set(['random']));
  });

  test('uses all shapes by default', async () => {
    expect(await drawn('partition')).toEqual(
      new Set(['halves', 'isolate', 'one-way', 'bridge', 'ring', 'random']),
    );
  });
});
