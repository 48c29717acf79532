/** Load balancers, and deployments behind them. */
import { expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { assertBody } from '../../results.ts';
import { fixture, problemOf, sweepOf } from './scenarios.ts';

const api = { run: fixture('replica.js'), count: 2 };
const lb = { balancer: 'http://api:8080', health: '/health' };

const inWorld = (machines: object, body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines: { api, lb, ...machines }, seeds: ['1'] }, async (sim) => {
    await sim.sleep('500ms');
    await body(sim);
  });

/** To two requests in a row, sorted. */
async function answers(sim: ScenarioSim, init?: RequestInit): Promise<string[]> {
  const ask = async () => (await sim.fetch('http://lb:8080/', init)).text();
  return [await ask(), await ask()].sort();
}

test('takes turns among the replicas that pass their health checks', () =>
  inWorld({}, async (sim) => {
    const toggle = async (machine: string) => {
      await sim.fetch(`http://${machine}:8080/sick`);
      await sim.sleep('31s');
    };
    expect(await answers(sim, { method: 'POST', body: '!' })).toEqual(['api1 v1!', 'api2 v1!']);
    await toggle('api1');
    expect(await answers(sim)).toEqual(['api2 v1', 'api2 v1']);
    await toggle('api2');
    expect((await sim.fetch('http://lb:8080/')).status).toBe(503);
    await toggle('api1');
    expect(await answers(sim)).toEqual(['api1 v1', 'api1 v1']);
  }));

test('passes over a replica that accepts no connection, but does not repeat a request that one may have got', () =>
  inWorld({ api: { ...api, env: { DELAY: 100 } }, lb: { balancer: lb.balancer } }, async (sim) => {
    sim.kill('api1', { storage: 'keep' });
    expect(await answers(sim)).toEqual(['api2 v1', 'api2 v1']);
    const response = sim.fetch('http://lb:8080/');
    await sim.sleep('50ms');
    sim.kill('api2', { storage: 'keep' });
    await sim.sleep('1100ms');
    expect((await response).status).toBe(502);
  }));

test('reuses its connections, and lets go of those that a replica closes when they have been idle', () =>
  inWorld({ api: { run: api.run } }, async (sim) => {
    const port = async () => (await sim.fetch('http://lb:8080/port')).json();
    const first = await port();
    expect(await port()).toBe(first);
    await sim.sleep('7s');
    expect(await port()).toBeGreaterThan(first as number);
  }));

test.each([
  ['2s', ['api1 v1', 'api2 v1']],
  ['0s', ['api2 v1', 'api2 v1']],
])('with a lag of %s, the requests a second after SIGTERM go to %j', (lag, expected) =>
  inWorld({ api: { ...api, env: { STOP: 'wait' } }, lb: { ...lb, lag } }, async (sim) => {
    sim.fault({ restart: { targets: ['api1'] } });
    await sim.sleep('1s');
    expect(await answers(sim)).toEqual(expected);
    await sim.sleep('1100ms');
    expect(await answers(sim)).toEqual(['api2 v1', 'api2 v1']);
  }),
);

test('a rolling deployment replaces the version, and a crash does not', () =>
  inWorld({ api: { ...api, upgrade: { run: api.run, env: { VERSION: 2 } } } }, async (sim) => {
    sim.fault({ restart: { targets: ['api1'], how: 'crash' } });
    await sim.sleep('2s');
    expect(await answers(sim)).toEqual(['api1 v1', 'api2 v1']);
    sim.fault({ restart: { targets: ['api1', 'api2'], gap: '3s' } });
    await sim.sleep('2500ms');
    expect(await answers(sim)).toEqual(['api1 v2', 'api2 v1']);
    await sim.sleep('3s');
    expect(await answers(sim)).toEqual(['api1 v2', 'api2 v2']);
  }));

test('replicas that shut down gracefully pass the default checks behind it, under faults', async () => {
  const scenario = {
    machines: { api: { ...api, env: { DELAY: 200, STOP: 'wait' } }, lb: { balancer: lb.balancer } },
    workload: { clients: 2, rate: 4, requests: { read: 'GET http://lb:8080/' } },
    nemesis: { faults: ['restart', 'kill', 'pause', 'partition'] },
  };
  expect((await sweepOf(scenario, 3)).verdict).toBe('passed');
});

test.each([
  ['api:8080', 'invalid-value'],
  ['http://apl:8080', 'unknown-name'],
])('balancer: %s is rejected', async (balancer, code) => {
  expect(await problemOf({ machines: { api, lb: { balancer } } })).toMatchObject({
    path: 'machines.lb.balancer',
    code,
  });
});
