/** What clients on both sides of a partition experience: c1 reaches n1, c2 reaches n2 and n3. */

import { expect, test } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import { type HostId, isRefused, isTimedOut } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import {
  type CapView,
  cap,
  datedClients,
  objectsClients,
  siblingsClients,
} from '../../../protocols/replication/main.ts';
import type { TestWorld } from '../../../sim/sweep/test-body/test-world.ts';
import { simulate } from '../../../sim/testing/vitest.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';

const given = { protocol: cap, nodes: 3, clients: 2, seeds: 3 };

/** Writes a value, and waits until the partition has been detected. */
async function split(world: TestWorld) {
  await world.client().put('x', 'old');
  const modeOf = (id: HostId) => world.exposed<CapView>(id)?.mode;
  const all = (mode: string) => () => world.nodes.every((id) => modeOf(id) === mode);
  await world.until(all('normal'), { what: 'normal mode' });
  // Until every server knows that the write is committed.
  await world.sleep('200ms');
  const partition = world.partition([
    ['n1', 'c1'],
    ['n2', 'n3', 'c2'],
  ]);
  await world.until(all('degraded'), { what: 'degraded mode' });
  // A new leader may be needed.
  await world.sleep('1s');
  return async () => {
    partition.heal();
    await world.until(all('normal'), { what: 'normal mode' });
  };
}

/** What a write on each side results in. */
const outcomes = (world: TestWorld) =>
  Promise.all(
    ['c1', 'c2'].map((client) =>
      world
        .client(client)
        .put('x', client)
        .then(
          () => 'written',
          (error: unknown) => (isRefused(error) || isTimedOut(error) ? 'not served' : error),
        ),
    ),
  );

const strategies = {
  cp: ['not served', 'written'],
  ap: ['written', 'written'],
  ca: ['not served', 'not served'],
};
for (const [strategy, expected] of Object.entries(strategies)) {
  simulate(`${strategy}: ${expected.join(' and ')}`, { ...given, options: { strategy } }, async (world) => {
    const heal = await split(world);
    expect(await outcomes(world)).toEqual(expected);
    // It knows already.
    const sinceMs = world.now;
    if (strategy !== 'ap') await expect(world.client('c1').put('x', 1)).rejects.toSatisfy(isRefused);
    expect(world.now - sinceMs).toBeLessThan(50);
    await heal();
    await world.client('c1').put('y', 'new');
    expect(await world.client('c1').get('y')).toBe('new');
  });
}

for (const strategy of Object.keys(strategies)) {
  for (const detection of ['heartbeat', 'gossip']) {
    simulate(
      `${strategy}, ${detection}: a server is replaced, and is not missed`,
      { ...given, nodes: 4, options: { strategy, detection }, seeds: 1 },
      async (world) => {
        const change = (kind: 'add' | 'remove', server: HostId) =>
          world.use(memberClients, (members) => members[kind](server));
        const isNormal = (count: number) => () =>
          world.nodes.filter((id) => {
            const { mode, available } = world.exposed<CapView>(id) ?? {};
            return mode === 'normal' && available === count;
          }).length >= count;
        await change('remove', 'n4');
        await world.client().put('x', 1);
        await change('add', 'n4');
        await change('remove', 'n1');
        world.kill('n1');
        await world.until(isNormal(3), { what: 'normal mode of three servers' });
        expect(await world.client().get('x')).toBe(1);
      },
    );
  }
}

const answers = {
  refuse: [false, false],
  wait: [false, false],
  'read-only': [true, false],
  stale: [true, false],
};
for (const [tooFew, [isRead, isWritten]] of Object.entries(answers)) {
  simulate(`too few servers: ${tooFew}`, { ...given, options: { tooFew } }, async (world) => {
    const heal = await split(world);
    const client = world.client('c1');
    const isServed = (operation: Promise<unknown>) =>
      operation.then(
        () => true,
        () => false,
      );
    expect(await isServed(client.get('x'))).toBe(isRead);
    expect(await isServed(client.put('x', 1))).toBe(isWritten);
    if (isRead) {
      const { value, ageMs } = await world.use(datedClients, (store) => store.read('x'), 'c1');
      expect(value).toBe('old');
      expect(ageMs).toBeGreaterThan(1000);
    }
    const write = client.put('x', 2);
    const isWaiting = tooFew === 'wait' || tooFew === 'stale';
    const outcome = isServed(write);
    await heal();
    expect(await outcome, 'a write that was called before the end of the partition').toBe(isWaiting);
    expect((await world.use(datedClients, (store) => store.read('x'), 'c1')).ageMs).toBe(0);
  });
}

simulate(
  'a read that begins before the partition is noticed says how old its value is',
  { ...given, options: { tooFew: 'stale' } },
  async (world) => {
    const heal = await split(world);
    await heal();
    await world.client('c1').get('x');
    world.partition([
      ['n1', 'c1'],
      ['n2', 'n3', 'c2'],
    ]);
    const { value, ageMs } = await world.use(datedClients, (store) => store.read('x'), 'c1');
    expect(value).toBe('old');
    expect(ageMs).toBeGreaterThan(0);
  },
);

simulate(
  'the only server left says how old its data is',
  { ...given, options: { tooFew: 'read-only' } },
  async (world) => {
    await world.client().put('x', 'old');
    await world.sleep('1s');
    world.kill('majority');
    await world.sleep('1s');
    const { value, ageMs } = await world.use(datedClients, (store) => store.read('x'));
    expect(value).toBe('old');
    expect(ageMs).toBeGreaterThan(900);
    expect(ageMs).toBeLessThan(5000);
  },
);

simulate(
  'an available store may demand more than one server',
  { ...given, options: { strategy: 'ap', availableMin: 2 } },
  async (world) => {
    await split(world);
    expect(await outcomes(world)).toEqual(['not served', 'written']);
  },
);

simulate('clients hear of a partition, and of its end', { ...given, seeds: 1 }, async (world) => {
  const heard: string[] = [];
  const end = await world.use(datedClients, async (store) => store.onMode((mode) => heard.push(mode)), 'c2');
  await (await split(world))();
  await world.sleep('1s');
  // The client polls, and its server may recover between two requests.
  expect(heard.join()).toMatch(/normal,degraded,(recovering,)?normal$/);
  for (const id of world.nodes) world.kill(id);
  await world.until(() => heard.at(-1) === 'unreachable');
  end();
  const { length } = heard;
  for (const id of world.nodes) world.restart(id);
  await world.sleep('1s');
  expect(heard).toHaveLength(length);
});

for (const [detection, degraded] of Object.entries({ heartbeat: 2, ping: 2, gossip: 0 })) {
  simulate(
    `${detection}: one broken link degrades ${degraded} servers, and a crash all others`,
    { ...given, options: { detection } },
    async (world) => {
      const count = (mode: string) =>
        world.nodes.filter((id) => world.exposed<CapView>(id)?.mode === mode).length;
      await world.client().put('x', 1);
      await world.until(() => count('normal') === 3, { what: 'normal mode' });
      const cut = world.partition('bridge');
      await world.sleep('2s');
      expect(count('degraded')).toBe(degraded);
      cut.heal();
      await world.until(() => count('normal') === 3, { what: 'normal mode after the partition' });
      world.kill('one');
      await world.until(() => count('degraded') === 2, { what: 'degraded mode' });
    },
  );
}

simulate(
  'ap: likes on both sides of a partition count',
  { ...given, options: { strategy: 'ap' } },
  async (world) => {
    const heal = await split(world);
    await world.use(objectsClients, (store) => store.add('likes', 1), 'c1');
    await world.use(objectsClients, (store) => store.add('likes', 2), 'c2');
    expect(await world.use(objectsClients, (store) => store.sum('likes'), 'c1')).toBe(1);
    await heal();
    expect(await world.use(objectsClients, (store) => store.sum('likes'), 'c1')).toBe(3);
  },
);

simulate(
  'ap: with siblings, a client sees what was written on both sides of a partition, and decides',
  { ...given, options: { strategy: 'ap', conflict: 'siblings' } },
  async (world) => {
    const heal = await split(world);
    await outcomes(world);
    await heal();
    await world.use(siblingsClients, async (store) => {
      const { values, context } = await store.get('x');
      expect([...values].sort()).toEqual(['c1', 'c2']);
      await store.put('x', 'both', context);
    });
    await world.sleep('1s');
    expect(await world.client().get('x')).toBe('both');
  },
);

simulate('cp: there are no counters', { ...given, options: { strategy: 'cp' }, seeds: 1 }, (world) =>
  world.use(objectsClients, (store) => expect(store.add('likes', 1)).rejects.toSatisfy(isRefused)),
);

test('over TCP, servers notice that one is missing, and that it is back', { timeout: 30_000 }, async () => {
  const options = { ...defaultsOf(cap.options), strategy: 'ap' };
  const program = cap.roles.node.program(options);
  await nodeLab().play({ n1: program, n2: program, n3: program }, async (host, control) => {
    const mode = (id: string) => (control.view(id) as CapView | undefined)?.mode;
    const isMode = (expected: string) => until(host, `${expected} mode`, () => mode('n1') === expected);
    const client = cap.clients.kv(host as never, ['n1', 'n2'], options);
    await client.put('x', 1);
    await isMode('normal');
    control.kill('n3');
    await isMode('degraded');
    await client.put('x', 2);
    control.restart('n3');
    await isMode('normal');
    const { value } = await cap.clients.kv(host as never, ['n3'], options).read('x');
    expect([1, 2]).toContain(value);
  });
});

for (const isRestarted of [false, true]) {
  const title = `a server that lacks writes says so${isRestarted ? ', also if it was down when they were made' : ''}`;
  simulate(title, { ...given, options: { strategy: 'ap' } }, async (world) => {
    await world.until(() => world.nodes.every((id) => world.exposed<CapView>(id)?.mode === 'normal'));
    // The others hear n3, and notice nothing.
    world.fault({ partition: { 'one-way': { from: ['n1', 'n2'], to: ['n3'] } } });
    if (isRestarted) world.kill('n3');
    await world.sleep('500ms');
    for (const key of ['a', 'b', 'c', 'd']) await world.client().put(key, 1);
    await world.sleep('1s');
    if (isRestarted) world.restart('n3');
    await world.sleep('500ms');
    for (const key of ['a', 'b', 'c', 'd', 'a', 'b', 'c', 'd']) {
      const { value, ageMs } = await world.use(datedClients, (store) => store.read(key));
      if (value === null) expect(ageMs).toBeGreaterThan(1400);
    }
  });
}
