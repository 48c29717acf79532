/** Programs that reach each other over `net`, `http` and `fetch`. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { onceUnlessRelease } from '../../release.ts';
import { assertBody, type BodyOptions, check } from '../../results.ts';

const program = (name: string) => fileURLToPath(new URL(`fixtures/machines/${name}`, import.meta.url));
const api = program('api.ts');
const echo = program('echo.cjs');

const simulated = (machines: BodyOptions['machines'], body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines, seeds: 2, network: { latency: '5ms' } }, async (sim) => {
    await sim.sleep('50ms');
    await body(sim);
  });

/** The first failed run of a scenario that expects one. */
const failureOf = async (file: string) =>
  (await check(file, { jobs: 0, ...onceUnlessRelease })).outcomes.find(
    ({ verdict }) => verdict === 'failed',
  )!;

describe('an HTTP server', () => {
  test('answers requests', () =>
    simulated({ api }, async (sim) => {
      const response = await sim.fetch('http://api:8080/orders', { method: 'POST', body: 'one book' });
      expect(response.status).toBe(201);
      expect(await response.json()).toEqual({
        requests: 1,
        method: 'POST',
        url: '/orders',
        body: 'one book',
      });
      expect(response.headers.get('date')).toBe('Thu, 01 Jan 2026 00:00:00 GMT');
      // A connection takes two round trips the first time, and none when it is used again.
      const startMs = sim.now;
      await sim.fetch('http://api:8080/');
      expect(sim.now - startMs).toBeLessThan(11);
    }));

  test('is reached by other programs, under its name or that of all instances', () =>
    simulated({ api: { run: api, count: 2 }, front: api }, async (sim) => {
      const call = async (url: string) =>
        (await sim.fetch('http://front:8080/call', { method: 'POST', body: url })).text();
      expect(JSON.parse(await call('http://api2:8080/x'))).toMatchObject({ url: '/x' });
      expect(JSON.parse(await call('http://api:8080/y'))).toMatchObject({ url: '/y' });
      expect(await call('http://api1:81')).toBe('fetch failed: ECONNREFUSED');
      expect(await call('http://apo1:81')).toBe('fetch failed: ENOTFOUND');
    }));

  test('that is killed closes its connections, and refuses others', () =>
    simulated({ api }, async (sim) => {
      const waiting = sim.fetch('http://api:8080/never').catch(({ cause }) => cause.code);
      await sim.until(() => sim.outputOf('api').stdout.includes('no answer'));
      sim.kill('api', { storage: 'keep' });
      expect(await waiting).toBe('ECONNRESET');
      await expect(sim.fetch('http://api:8080/')).rejects.toThrow('fetch failed');
      sim.restart('api');
      await sim.sleep('1s');
      expect(await (await sim.fetch('http://api:8080/')).json()).toMatchObject({ requests: 1 });
    }));
});

describe('a socket', () => {
  test('can be half-open', () =>
    simulated({ echo }, async (sim) => {
      const connection = await sim.connect(7, 'echo');
      await connection.write('hello');
      expect(await connection.read()).toBe('HELLO');
      await connection.end();
      expect(await connection.read()).toBe('END');
      expect(await connection.read()).toBe(null);
      expect(sim.outputOf('echo').stdout).toEqual(['from ::ffff:10.0.0.2', 'closed']);
    }));

  test('is only delayed by a partition', () =>
    simulated({ echo }, async (sim) => {
      const connection = await sim.connect(7, 'echo');
      const fault = sim.partition([['echo'], ['c1']]);
      await connection.write('hello');
      const opening = sim.connect(7, 'echo');
      await sim.sleep('2500ms');
      fault.heal();
      expect(await connection.read()).toBe('HELLO');
      await opening;
    }));

  test('times out if nothing gets through for a quarter of an hour', () =>
    assertBody({ machines: { echo }, seeds: 1 }, async (sim) => {
      await sim.sleep('50ms');
      const connection = await sim.connect(7, 'echo');
      sim.partition([['echo'], ['c1']]);
      await connection.write('hello');
      await expect(connection.read()).rejects.toMatchObject({ code: 'ETIMEDOUT' });
      expect(sim.now).toBeGreaterThan(900_000);
    }));

  test('ends normally when its process exits', () =>
    simulated({ server: program('stops.cjs') }, async (sim) => {
      const connection = await sim.connect(7, 'server');
      await connection.write('please stop');
      expect(await connection.read()).toBe('bye');
      expect(await connection.read()).toBe(null);
    }));
});

test('a port that is used twice is an error', async () => {
  const body = simulated({ api: { run: program('twice.mjs') } }, (sim) => sim.sleep('1s'));
  await expect(body).rejects.toThrow(/api .*EADDRINUSE.*8080.*twice\.mjs:3/);
});

describe('requests of the scenario', () => {
  const notes = (name: string) =>
    fileURLToPath(new URL(`../../../scenarios/programs/${name}.yaml`, import.meta.url));

  test('find the bug of a service that repeats writes, and none in one that does not', async () => {
    const { seed, violations } = await failureOf(notes('notes-with-retries'));
    expect(violations[0]?.check).toBe('linearizable');
    const correct = await check(notes('notes'), {
      seeds: [seed, '2+events'],
      jobs: 0,
      ...onceUnlessRelease,
    });
    expect(correct.verdict).toBe('passed');
  });

  test('must belong to the model', async () => {
    const workload = { model: 'kv', requests: { push: 'GET http://api:8080/' } };
    const checking = check({ machines: { api }, workload } as unknown as ScenarioValue);
    await expect(checking).rejects.toMatchObject({ problems: [{ code: 'unknown-name', name: 'push' }] });
  });
});

test('copies of a Yjs document converge, unless they do not catch up', async () => {
  const editors = (name: string) =>
    fileURLToPath(new URL(`../../../scenarios/programs/yjs/${name}.yaml`, import.meta.url));
  const { seed, violations } = await failureOf(editors('no-catching-up'));
  expect(violations[0]?.check).toBe('convergence');
  expect(
    (await check(editors('convergence'), { seeds: [seed], jobs: 0, ...onceUnlessRelease })).verdict,
  ).toBe('passed');
});

test('a request that is never answered violates a check', async () => {
  const machines = { api, front: { run: program('waits.mjs') } };
  const { outcomes } = await check({ machines, duration: '2s' }, { seeds: 1, shrink: false });
  expect(outcomes[0]?.violations[0]).toMatchObject({
    check: 'requests-answered',
    about: { hosts: ['front'] },
  });
});
