/** Levels of consistency for hosts in several regions. */
import { expect, test } from 'vitest';
import { neededOf, quorumsOf, regionOf } from '../../../protocols/replication/leaderless/regions.ts';
import { type LeveledClient, leaderless, leveledClients } from '../../../protocols/replication/main.ts';
import { simulation } from '../../results.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

test('hosts belong to regions in turn', () => {
  expect([...nodes, 'c1', 'c5'].map((host) => regionOf(host, 3))).toEqual([0, 1, 2, 0, 1, 2, 0, 1]);
  expect(regionOf('n7', 1)).toBe(0);
});

test('local-quorum needs a majority of the local replicas, each-quorum one in each region', () => {
  expect(quorumsOf('local-quorum', nodes, 'n2', 2)).toEqual([
    { nodes: ['n1', 'n3', 'n5'], needed: 0 },
    { nodes: ['n2', 'n4', 'n6'], needed: 2 },
  ]);
  expect(neededOf(quorumsOf('each-quorum', nodes, 'n2', 2))).toBe(4);
  expect(neededOf(quorumsOf('quorum', nodes, 'n2', 2))).toBe(4);
});

/** In two regions. */
const lost = ['n2', 'n4', 'n6'];
const setting = (writeLevel: string) => ({
  protocol: leaderless,
  nodes: 6,
  clients: 2,
  seeds: 2,
  options: { regions: 2, replicas: 6, readLevel: 'local-quorum', writeLevel, requestTimeout: '1s' },
});
const refusal = { name: expect.stringMatching(/Refused|TimedOut/) };

simulation('a region serves its clients while another one is lost', setting('local-quorum'), (sim) =>
  sim.use(leveledClients, async (map: LeveledClient) => {
    sim.kill(lost);
    await map.put('x', 1);
    expect(await map.get('x')).toBe(1);
  }),
);

simulation('what is written in each region can be read in each', setting('each-quorum'), async (sim) => {
  await sim.use(leveledClients, (map) => map.put('x', 1), 'c1');
  sim.partition([
    ['n1', 'n3', 'n5', 'c1'],
    [...lost, 'c2'],
  ]);
  for (const client of sim.clients)
    expect(await sim.use(leveledClients, (map) => map.get('x'), client)).toBe(1);
  await expect(sim.use(leveledClients, (map) => map.put('x', 2), 'c1')).rejects.toMatchObject(refusal);
});

simulation(
  'each operation chooses the regions that it involves',
  { ...setting('quorum'), options: { regions: 2, replicas: 6, requestTimeout: '1s' } },
  async (sim) => {
    const [here, there] = await Promise.all(
      ['c1', 'c2'].map((id) => sim.use(leveledClients, async (map) => map, id)),
    );
    await here!.put('x', 'everywhere', { consistency: 'each-quorum' });
    sim.partition([
      ['n1', 'n3', 'n5', 'c1'],
      [...lost, 'c2'],
    ]);
    const local = { consistency: 'local-quorum' } as const;
    expect(await there!.get('x', local)).toBe('everywhere');
    await here!.put('x', 'here', local);
    expect(await here!.get('x', local)).toBe('here');
    expect(await there!.get('x', local)).toBe('everywhere');
    for (const consistency of ['quorum', 'each-quorum'] as const) {
      await expect(here!.get('x', { consistency })).rejects.toMatchObject(refusal);
    }
  },
);
