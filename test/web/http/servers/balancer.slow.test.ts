/** Load balancers, and deployments behind them. */
import { expect, test } from 'vitest';
import { assertBody, type TestWorld } from '../../../../sim/main.ts';
import { fixture, problemOf, sweepOf } from './scenarios.ts';

const api = { run: fixture('replica.js'), count: 2 };
const lb = { balancer: 'http://api:8080', health: '/health' };

const inWorld = (machines: object, body: (world: TestWorld) => Promise<void>) =>
  assertBody('a load balancer', { machines: { api, lb, ...machines }, seeds: ['1'] }, async (world) => {
    await world.sleep('500ms');
    await body(world);
  });

/** To two requests in a row, sorted. */
async function answers(world: TestWorld, init?: RequestInit): Promise<string[]> {
  const ask = async () => (await world.fetch('http://lb:8080/', init)).text();
  return [await ask(), await ask()].sort();
}

test('takes turns among the replicas that pass their health checks', () =>
  inWorld({}, async (world) => {
    const toggle = async (machine: string) => {
      await world.fetch(`http://${machine}:8080/sick`);
      await world.sleep('31s');
    };
    expect(await answers(world, { method: 'POST', body: '!' })).toEqual(['api1 v1!', 'api2 v1!']);
    await toggle('api1');
    expect(await answers(world)).toEqual(['api2 v1', 'api2 v1']);
    await toggle('api2');
    expect((await world.fetch('http://lb:8080/')).status).toBe(503);
    await toggle('api1');
    expect(await answers(world)).toEqual(['api1 v1', 'api1 v1']);
  }));

test('passes over a replica that accepts no connection, but does not repeat a request that one may have got', () =>
  inWorld({ api: { ...api, env: { DELAY: 100 } }, lb: { balancer: lb.balancer } }, async (world) => {
    world.kill('api1', { storage: 'keep' });
    expect(await answers(world)).toEqual(['api2 v1', 'api2 v1']);
    const response = world.fetch('http://lb:8080/');
    await world.sleep('50ms');
    world.kill('api2', { storage: 'keep' });
    await world.sleep('1100ms');
    expect((await response).status).toBe(502);
  }));

test('reuses its connections, and lets go of those that a replica closes when they have been idle', () =>
  inWorld({ api: { run: api.run } }, async (world) => {
    const port = async () => (await world.fetch('http://lb:8080/port')).json();
    const first = await port();
    expect(await port()).toBe(first);
    await world.sleep('7s');
    expect(await port()).toBeGreaterThan(first as number);
  }));

test.each([
  ['2s', ['api1 v1', 'api2 v1']],
  ['0s', ['api2 v1', 'api2 v1']],
])('with a lag of %s, the requests a second after SIGTERM go to %j', (lag, expected) =>
  inWorld({ api: { ...api, env: { STOP: 'wait' } }, lb: { ...lb, lag } }, async (world) => {
    world.fault({ restart: { targets: ['api1'] } });
    await world.sleep('1s');
    expect(await answers(world)).toEqual(expected);
    await world.sleep('1100ms');
    expect(await answers(world)).toEqual(['api2 v1', 'api2 v1']);
  }),
);

test('a rolling deployment replaces the version, and a crash does not', () =>
  inWorld({ api: { ...api, upgrade: { run: api.run, env: { VERSION: 2 } } } }, async (world) => {
    world.fault({ restart: { targets: ['api1'], how: 'crash' } });
    await world.sleep('2s');
    expect(await answers(world)).toEqual(['api1 v1', 'api2 v1']);
    world.fault({ restart: { targets: ['api1', 'api2'], gap: '3s' } });
    await world.sleep('2500ms');
    expect(await answers(world)).toEqual(['api1 v2', 'api2 v1']);
    await world.sleep('3s');
    expect(await answers(world)).toEqual(['api1 v2', 'api2 v2']);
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
