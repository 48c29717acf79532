/** Changing the members of a leaderless store. */

import { describe, expect, test } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import type { Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import {
  initialConfiguration,
  keptRanges,
  successorOf,
} from '../../../protocols/replication/leaderless/configuration.ts';
import { handoverQuorum } from '../../../protocols/replication/leaderless/level.ts';
import { type LeaderlessView, leaderless } from '../../../protocols/replication/main.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { nodeLab } from '../../contract/node.ts';
import { simulation } from '../../results.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const before = initialConfiguration(nodes, 3);

describe('configurations', () => {
  test('a new node takes over its share, and every range changes by at most one replica', () => {
    const after = successorOf(before, 'add', 'n6', 3);
    expect(after.ranges.filter((range) => range.includes('n6'))).toHaveLength(2);
    for (const [at, range] of after.ranges.entries()) {
      expect(range).toHaveLength(3);
      expect(range.filter((node) => !before.ranges[at]!.includes(node)).length).toBeLessThanOrEqual(1);
    }
  });

  test('the ranges of a removed node get another replica, as long as there are enough nodes', () => {
    const four = successorOf(before, 'remove', 'n1', 3);
    for (const range of four.ranges) expect(new Set(range).size).toBe(3);
    const two = successorOf(successorOf(four, 'remove', 'n2', 3), 'remove', 'n3', 3);
    expect(two.ranges.map((range) => [...range].sort())).toEqual(nodes.map(() => ['n4', 'n5']));
    expect(successorOf(two, 'add', 'n1', 3).ranges.every((range) => range.length === 3)).toBe(true);
  });

  test('a change that is done already changes nothing', () => {
    expect(successorOf(before, 'add', 'n1', 3)).toBe(before);
    expect(successorOf(before, 'remove', 'n9', 3)).toBe(before);
  });

  test('a node keeps the ranges that it has stored all the time, however many changes it has missed', () => {
    const without = successorOf(before, 'remove', 'n1', 3);
    const again = successorOf(without, 'add', 'n1', 3);
    const known = { current: before, next: null };
    expect(keptRanges('n2', known, { current: before, next: without })).toEqual([0, 1, 4]);
    expect(keptRanges('n1', known, { current: without, next: null })).toEqual([]);
    expect(keptRanges('n1', known, { current: again, next: null })).toEqual([]);
    expect(keptRanges('n3', known, { current: again, next: null }), 'missed two changes').toEqual([0, 2]);
  });

  test('replicas that hand over share one with every quorum, and with each other', () => {
    for (let size = 1; size < 8; size++) {
      for (let reads = 1; reads <= size; reads++) {
        for (let writes = size - reads + 1; writes <= size; writes++) {
          const quorum = handoverQuorum(size, reads, writes);
          expect(quorum + Math.min(reads, writes, quorum)).toBeGreaterThan(size);
        }
      }
    }
    expect(handoverQuorum(3, 1, 1), 'reads may miss writes anyway').toBe(2);
  });
});

const stage = { protocol: leaderless, nodes: 3, seeds: 5, checks: ['linearizable'] };
const viewOf = (sim: ScenarioSim, id: string) => sim.exposed<LeaderlessView>(id)!;
const change = (sim: ScenarioSim, kind: 'add' | 'remove', server: string) =>
  sim.use(memberClients, (members) => members[kind](server));

describe('a running store', () => {
  simulation('a node that was replaced may be lost', { ...stage, nodes: 4 }, async (sim) => {
    const keys = Array.from({ length: 12 }, (_, at) => `k${at}`);
    for (const key of keys) await sim.client().put(key, key);
    await change(sim, 'remove', 'n1');
    sim.kill('n1', { storage: 'lose-all' });
    await change(sim, 'remove', 'n2');
    sim.kill('n2', { storage: 'lose-all' });
    for (const key of keys) expect(await sim.client().get(key)).toBe(key);
    expect(viewOf(sim, 'n3').members).toEqual(['n3', 'n4']);
  });

  simulation('a node is replaced although it is down', { ...stage, nodes: 4 }, async (sim) => {
    await sim.client().put('x', 1);
    sim.kill('n2', { storage: 'keep' });
    await change(sim, 'remove', 'n2');
    await sim.client().put('x', 2);
    sim.restart('n2');
    expect(await sim.client().get('x')).toBe(2);
    await change(sim, 'add', 'n2');
    await sim.until(() => sim.nodes.every((id) => viewOf(sim, id).stage === 4));
    expect(viewOf(sim, 'n2').members).toHaveLength(4);
  });

  simulation('deleted values do not return with a node that joins again', stage, async (sim) => {
    await sim.client().put('x', 1);
    await sim.until(() => sim.nodes.every((id) => viewOf(sim, id)?.versions.has('x')));
    sim.kill('n3', { storage: 'keep' });
    await change(sim, 'remove', 'n3');
    await sim.client().delete('x');
    sim.restart('n3');
    await change(sim, 'add', 'n3');
    expect(await sim.client().get('x')).toBeNull();
    expect(viewOf(sim, 'n3').deleted.has('x')).toBe(true);
  });

  const forgetful = { ...stage, nodes: 4, options: { tombstoneGrace: '4s' } };
  simulation(
    'a write wins against a deletion that the former replicas have forgotten',
    forgetful,
    async (sim) => {
      const isForgotten = () => sim.nodes.every((id) => !viewOf(sim, id).versions.has('x'));
      for (let n = 0; n < 5; n++) await sim.client().put('x', n);
      await sim.client().delete('x');
      await sim.until(isForgotten);
      for (const id of ['n1', 'n2', 'n3']) await change(sim, 'remove', id);
      for (const id of ['n1', 'n2', 'n3']) await change(sim, 'add', id);
      await sim.client().put('x', 6);
      const times = sim.nodes.flatMap((id) => viewOf(sim, id).times.get('x') ?? []);
      expect(Math.min(...times)).toBeGreaterThan(6);
    },
  );

  simulation(
    'the last node is not removed',
    { ...stage, nodes: 1, options: { replicas: 1 } },
    async (sim) => {
      await sim.client().put('x', 1);
      await expect(change(sim, 'remove', 'n1')).rejects.toThrow();
      expect(await sim.client().get('x')).toBe(1);
    },
  );
});

test('over TCP, two of four nodes are replaced by the others and lost', { timeout: 30_000 }, async () => {
  const options = defaultsOf(leaderless.options);
  const program = leaderless.roles.node.program(options);
  const servers = { n1: program, n2: program, n3: program, n4: program };
  await nodeLab().play(servers, async (given, control) => {
    const host = given as unknown as Host<never>;
    const kv = leaderless.clients.kv(host, Object.keys(servers), options);
    const members = leaderless.clients.members(host, Object.keys(servers), options);
    for (let n = 0; n < 10; n++) await kv.put(`k${n}`, n);
    for (const lost of ['n1', 'n2']) {
      await members.remove(lost);
      control.kill(lost);
    }
    for (let n = 0; n < 10; n++) expect(await kv.get(`k${n}`)).toBe(n);
  });
});
