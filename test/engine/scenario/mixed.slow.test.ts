/** Scenarios whose machines run several protocols, and ordinary programs. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario } from '../../../sim/engine/index.ts';
import { strictestOf } from '../../../sim/engine/scenario/assumptions.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { firstViolation } from '../../first-violation.ts';
import { assertBody, check } from '../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/mixed/${name}`, import.meta.url));

const twoClusters = {
  schema: 1,
  name: 'two clusters',
  machines: { first: { protocol: 'raft', count: 3 }, second: { protocol: 'raft', count: 3 } },
  duration: '3s',
  workload: { type: 'kv', clients: 2, rate: 20 },
  checks: ['linearizable', 'election-safety', 'log-matching'],
} satisfies ScenarioValue;

describe('protocols under machines', () => {
  test('are named after their entries, with the number of each role', async () => {
    const machines = {
      kv: { protocol: 'raft', count: 1 },
      cache: { protocol: 'caching', count: { cache: 2 } },
      idle: fixture('idle.mjs'),
    };
    await assertBody({ machines, seeds: ['1'] }, async (sim) => {
      expect(sim.nodes).toEqual(['idle', 'kv-n1', 'cache-n1', 'cache-n2', 'cache-s1']);
    });
  });

  test('keep their assumptions, of which the strictest hold unless the scenario has its own', () => {
    const assumedBy = (more: object) => {
      const machines = { kv: { protocol: 'raft' }, cache: { protocol: 'caching' } };
      const parsed = parseScenario(JSON.stringify({ ...twoClusters, machines, ...more }), {
        catalogue,
        file: 'mixed.yaml',
      });
      return parsed.ok ? parsed.scenario.assumes : parsed.problems;
    };
    expect(assumedBy({})).toEqual({ driftPpmMax: 1000 });
    expect(assumedBy({ assumes: { maxDrift: '5000ppm' } })).toEqual({ driftPpmMax: 5000 });
    expect(
      strictestOf([
        { skewUsMax: 5, synchrony: true },
        { skewUsMax: 9, synchrony: false, outageUsMax: 1 },
      ]),
    ).toEqual({ skewUsMax: 5, synchrony: true, outageUsMax: 1 });
  });

  test('form separate clusters, which invariants judge one by one', async () => {
    const { verdict } = await check(twoClusters, { seeds: 3 });
    expect(verdict).toBe('passed');
  });

  test('reach each other through their client libraries', async () => {
    const machines = { store: { protocol: 'raft', count: 3 }, front: { protocol: fixture('front.ts') } };
    const workload = { type: 'front', clients: 2, rate: 20 };
    const { verdict } = await check(
      { schema: 1, name: 'front', machines, workload, duration: '3s' },
      { seeds: 2 },
    );
    expect(verdict).toBe('passed');
  });

  test('have their own options, and a violation names the entry and its machines', async () => {
    const machines = {
      ...twoClusters.machines,
      front: { protocol: fixture('front.ts'), options: { limit: 2 } },
    };
    expect(await firstViolation({ ...twoClusters, machines, checks: ['below-limit'] })).toMatchObject({
      check: 'below-limit',
      message: expect.stringMatching(/^in front, /),
      about: { hosts: ['front-n1'] },
    });
  });

  test('serve ordinary programs through nodeHost, also after a failover', async () => {
    const machines = { kv: { protocol: 'raft', count: 3 }, api: fixture('gateway.mjs') };
    await assertBody({ machines, seeds: 2 }, async (sim) => {
      const leader = await sim.leader();
      await sim.sleep('200ms');
      expect((await sim.fetch('http://api:8080/x/7', { method: 'PUT' })).status).toBe(200);
      sim.kill(leader);
      await sim.sleep('2s');
      expect(await (await sim.fetch('http://api:8080/x')).json()).toBe(7);
    });
  });

  test.each([
    [{ protocol: 'rafd' }, /machines\.kv\.protocol.*"rafd"/],
    [{ protocol: 'raft', options: { electionTimeot: '1s' } }, /machines\.kv\.options\.electionTimeot/],
    [{ protocol: 'transactions/shop', count: 2 }, /machines\.kv\.count.*several roles/],
    [{ protocol: 'raft', env: {} }, /machines\.kv\.env/],
  ])('a mistake in %j is reported where it is', async (kv, message) => {
    await expect(check({ schema: 1, name: 'wrong', machines: { kv } } as ScenarioValue)).rejects.toThrow(
      message,
    );
  });
});
