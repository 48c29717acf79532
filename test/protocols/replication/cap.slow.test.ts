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
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';
import { simulation } from '../../results.ts';

const given = { protocol: cap, nodes: 3, clients: 2, seeds: 3 };

/** Writes a value, and waits until the partition has been detected. */
async function split(sim: ScenarioSim) {
  await sim.client().put('x', 'old');
  const modeOf = (id: HostId) => sim.exposed<CapView>(id)?.mode;
  const all = (mode: string) => () => sim.nodes.every((id) => modeOf(id) === mode);
  await sim.until(all('normal'), { what: 'normal mode' });
  // Until every server knows that the write is committed.
  await sim.sleep('200ms');
  const partition = sim.partition([
    ['n1', 'c1'],
    ['n2', 'n3', 'c2'],
  ]);
  await sim.until(all('degraded'), { what: 'degraded mode' });
  // A new leader may be needed.
  await sim.sleep('1s');
  return async () => {
    partition.heal();
    await sim.until(all('normal'), { what: 'normal mode' });
  };
}

/** What a write on each side results in. */
const outcomes = (sim: ScenarioSim) =>
  Promise.all(
    ['c1', 'c2'].map((client) =>
      sim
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
  simulation(`${strategy}: ${expected.join(' and ')}`, { ...given, options: { strategy } }, async (sim) => {
    const heal = await split(sim);
    expect(await outcomes(sim)).toEqual(expected);
    // It knows already.
    const sinceMs = sim.now;
    if (strategy !== 'ap') await expect(sim.client('c1').put('x', 1)).rejects.toSatisfy(isRefused);
    expect(sim.now - sinceMs).toBeLessThan(50);
    await heal();
    await sim.client('c1').put('y', 'new');
    expect(await sim.client('c1').get('y')).toBe('new');
  });
}

for (const strategy of Object.keys(strategies)) {
  for (const detection of ['heartbeat', 'gossip']) {
    simulation(
      `${strategy}, ${detection}: a server is replaced, and is not missed`,
      { ...given, nodes: 4, options: { strategy, detection }, seeds: 1 },
      async (sim) => {
        const change = (kind: 'add' | 'remove', server: HostId) =>
          sim.use(memberClients, (members) => members[kind](server));
        const isNormal = (count: number) => () =>
          sim.nodes.filter((id) => {
            const { mode, available } = sim.exposed<CapView>(id) ?? {};
            return mode === 'normal' && available === count;
          }).length >= count;
        await change('remove', 'n4');
        await sim.client().put('x', 1);
        await change('add', 'n4');
        await change('remove', 'n1');
        sim.kill('n1');
        await sim.until(isNormal(3), { what: 'normal mode of three servers' });
        expect(await sim.client().get('x')).toBe(1);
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
  simulation(`too few servers: ${tooFew}`, { ...given, options: { tooFew } }, async (sim) => {
    const heal = await split(sim);
    const client = sim.client('c1');
    const isServed = (operation: Promise<unknown>) =>
      operation.then(
        () => true,
        () => false,
      );
    expect(await isServed(client.get('x'))).toBe(isRead);
    expect(await isServed(client.put('x', 1))).toBe(isWritten);
    if (isRead) {
      const { value, ageMs } = await sim.use(datedClients, (store) => store.read('x'), 'c1');
      expect(value).toBe('old');
      expect(ageMs).toBeGreaterThan(1000);
    }
    const write = client.put('x', 2);
    const isWaiting = tooFew === 'wait' || tooFew === 'stale';
    const outcome = isServed(write);
    await heal();
    expect(await outcome, 'a write that was called before the end of the partition').toBe(isWaiting);
    expect((await sim.use(datedClients, (store) => store.read('x'), 'c1')).ageMs).toBe(0);
  });
}

simulation(
  'a read that begins before the partition is noticed says how old its value is',
  { ...given, options: { tooFew: 'stale' } },
  async (sim) => {
    const heal = await split(sim);
    await heal();
    await sim.client('c1').get('x');
    sim.partition([
      ['n1', 'c1'],
      ['n2', 'n3', 'c2'],
    ]);
    const { value, ageMs } = await sim.use(datedClients, (store) => store.read('x'), 'c1');
    expect(value).toBe('old');
    expect(ageMs).toBeGreaterThan(0);
  },
);

simulation(
  'the only server left says how old its data is',
  { ...given, options: { tooFew: 'read-only' } },
  async (sim) => {
    await sim.client().put('x', 'old');
    await sim.sleep('1s');
    sim.kill('majority');
    await sim.sleep('1s');
    const { value, ageMs } = await sim.use(datedClients, (store) => store.read('x'));
    expect(value).toBe('old');
    expect(ageMs).toBeGreaterThan(900);
    expect(ageMs).toBeLessThan(5000);
  },
);

simulation(
  'an available store may demand more than one server',
  { ...given, options: { strategy: 'ap', availableMin: 2 } },
  async (sim) => {
    await split(sim);
    expect(await outcomes(sim)).toEqual(['not served', 'written']);
  },
);

simulation('clients hear of a partition, and of its end', { ...given, seeds: 1 }, async (sim) => {
  const heard: string[] = [];
  const end = await sim.use(datedClients, async (store) => store.onMode((mode) => heard.push(mode)), 'c2');
  await (await split(sim))();
  await sim.sleep('1s');
  // The client polls, and its server may recover between two requests.
  expect(heard.join()).toMatch(/normal,degraded,(recovering,)?normal$/);
  for (const id of sim.nodes) sim.kill(id);
  await sim.until(() => heard.at(-1) === 'unreachable');
  end();
  const { length } = heard;
  for (const id of sim.nodes) sim.restart(id);
  await sim.sleep('1s');
  expect(heard).toHaveLength(length);
});

for (const [detection, degraded] of Object.entries({ heartbeat: 2, ping: 2, gossip: 0 })) {
  simulation(
    `${detection}: one broken link degrades ${degraded} servers, and a crash all others`,
    { ...given, options: { detection } },
    async (sim) => {
      const count = (mode: string) =>
        sim.nodes.filter((id) => sim.exposed<CapView>(id)?.mode === mode).length;
      await sim.client().put('x', 1);
      await sim.until(() => count('normal') === 3, { what: 'normal mode' });
      const cut = sim.partition('bridge');
      await sim.sleep('2s');
      expect(count('degraded')).toBe(degraded);
      cut.heal();
      await sim.until(() => count('normal') === 3, { what: 'normal mode after the partition' });
      sim.kill('one');
      await sim.until(() => count('degraded') === 2, { what: 'degraded mode' });
    },
  );
}

simulation(
  'ap: likes on both sides of a partition count',
  { ...given, options: { strategy: 'ap' } },
  async (sim) => {
    const heal = await split(sim);
    await sim.use(objectsClients, (store) => store.add('likes', 1), 'c1');
    await sim.use(objectsClients, (store) => store.add('likes', 2), 'c2');
    expect(await sim.use(objectsClients, (store) => store.sum('likes'), 'c1')).toBe(1);
    await heal();
    expect(await sim.use(objectsClients, (store) => store.sum('likes'), 'c1')).toBe(3);
  },
);

simulation(
  'ap: with siblings, a client sees what was written on both sides of a partition, and decides',
  { ...given, options: { strategy: 'ap', conflict: 'siblings' } },
  async (sim) => {
    const heal = await split(sim);
    await outcomes(sim);
    await heal();
    await sim.use(siblingsClients, async (store) => {
      const { values, context } = await store.get('x');
      expect([...values].sort()).toEqual(['c1', 'c2']);
      await store.put('x', 'both', context);
    });
    await sim.sleep('1s');
    expect(await sim.client().get('x')).toBe('both');
  },
);

simulation('cp: there are no counters', { ...given, options: { strategy: 'cp' }, seeds: 1 }, (sim) =>
  sim.use(objectsClients, (store) => expect(store.add('likes', 1)).rejects.toSatisfy(isRefused)),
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
  simulation(title, { ...given, options: { strategy: 'ap' } }, async (sim) => {
    await sim.until(() => sim.nodes.every((id) => sim.exposed<CapView>(id)?.mode === 'normal'));
    // The others hear n3, and notice nothing.
    sim.fault({ partition: { 'one-way': { from: ['n1', 'n2'], to: ['n3'] } } });
    if (isRestarted) sim.kill('n3');
    await sim.sleep('500ms');
    for (const key of ['a', 'b', 'c', 'd']) await sim.client().put(key, 1);
    await sim.sleep('1s');
    if (isRestarted) sim.restart('n3');
    await sim.sleep('500ms');
    for (const key of ['a', 'b', 'c', 'd', 'a', 'b', 'c', 'd']) {
      const { value, ageMs } = await sim.use(datedClients, (store) => store.read(key));
      if (value === null) expect(ageMs).toBeGreaterThan(1400);
    }
  });
}
