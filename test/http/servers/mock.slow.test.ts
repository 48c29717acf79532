/** Mocks for outside HTTP APIs. */

import { expect, test } from 'vitest';
import { formatScenario, parseScenario } from '../../../sim/engine/index.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { loadInput } from '../../load.ts';
import { assertBody } from '../../results.ts';
import { fixture, problemOf } from './scenarios.ts';
import { routes, shop } from './shop.ts';

const inWorld = (faults: object, body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines: { shop, payments: { routes, faults } }, seeds: ['1'] }, async (sim) => {
    await sim.sleep('100ms');
    await body(sim);
  });

const effectsIn = (sim: ScenarioSim) => sim.exposed('payments')!.effects;

test('answers from its routes, and records each call that takes effect once', () =>
  inWorld({}, async (sim) => {
    const json = async (path: string, init?: RequestInit) =>
      (await sim.fetch(`http://payments${path}`, init)).json();
    const charge = {
      method: 'POST',
      headers: { 'idempotency-key': 'a' },
      body: new URLSearchParams({ n: '5' }),
    };
    expect(await json('/charges', charge)).toEqual({ id: 1, n: '5' });
    expect(await json('/charges', charge)).toEqual({ id: 1, n: '5' });
    const card = await json('/users/ann/cards', { method: 'POST', body: '{"limit": 3}' });
    expect(card).toEqual({ id: 'card_2', user: 'ann', limit: 3 });
    expect(await json('/rates?from=EUR')).toEqual({ from: 'EUR' });
    expect((await sim.fetch('http://payments/charges')).status).toBe(404);
    expect(effectsIn(sim)).toEqual([
      { method: 'POST', path: '/charges', body: { n: '5' } },
      { method: 'POST', path: '/users/ann/cards', body: { limit: 3 } },
    ]);
  }));

test('a route can name its idempotency key, and a call that lacks a part of it always takes effect', () =>
  inWorld({}, async (sim) => {
    const calls = [
      '?gid=a&try=1 1',
      '?gid=a&try=2 1',
      '?gid=a 2',
      '?gid=b 1',
      ' 1',
      ' 1',
      '?gid= 1',
      '?gid= 1',
    ];
    for (const [query, step] of calls.map((call) => call.split(' ')))
      await sim.fetch(`http://payments/book${query}`, { method: 'POST', body: `{"step": ${step}}` });
    expect(effectsIn(sim)).toHaveLength(7);
  }));

test.each([
  ['error', 503, 0],
  ['timeout', 504, 1],
])('with the fault %s, a call gets %i and takes effect %i times', (fault, status, effects) =>
  inWorld({ [fault]: '100%' }, async (sim) => {
    expect((await sim.fetch('http://payments/charges', { method: 'POST' })).status).toBe(status);
    expect(effectsIn(sim)).toHaveLength(effects);
  }),
);

test('delivers webhooks twice and out of order, and until they are accepted', () =>
  inWorld({ late: '100%', twice: '100%' }, async (sim) => {
    const all = Array.from({ length: 10 }, (_, index) => index + 1);
    for (const plan of all) await sim.fetch(`http://payments/plan/${plan}`, { method: 'PUT' });
    await sim.sleep('4s');
    const received = () => sim.outputOf('shop').stdout.map((line) => JSON.parse(line).sequence);
    expect([...new Set(received())]).not.toEqual(all);
    expect(received().sort((left, right) => left - right)).toEqual(all.flatMap((id) => [id, id]));
    sim.kill('shop', { storage: 'keep' });
    await sim.fetch('http://payments/plan/gold', { method: 'PUT' });
    await sim.sleep('5s');
    sim.restart('shop');
    await sim.sleep('2s');
    expect(received().at(-1)).toBe(11);
  }));

test.each([
  [{ '/charges': {} }, '/charges'],
  [{ 'POST /charges': { json: { order: '{order}' } } }, '{body.order}'],
  [{ 'POST /charges': { webhook: { url: 'http://shp:8080/' } } }, 'shp'],
  [{}, 'route'],
])('the routes %j are rejected', async (wrong, word) => {
  const problem = await problemOf({ machines: { shop, payments: { routes: wrong } } });
  expect(problem!.path).toMatch(/^machines\.payments\.routes/);
  expect(`${problem!.message} ${problem!.hint}`).toContain(word);
});

test('a scenario with all of these is written as it was read', async () => {
  const machines = {
    shop: { run: shop, grace: '5s', upgrade: shop },
    lb: { balancer: 'http://shop:8080', health: 'health' },
    payments: { routes },
  };
  const invariants = { once: `${fixture('invariants.ts')}#eachOrderIsChargedOnce` };
  const { scenario, catalogue } = (await loadInput({ machines, invariants }, {})).loaded;
  const parsed = parseScenario(formatScenario(scenario, catalogue), { file: 'written.yaml', catalogue });
  expect(parsed).toEqual({ ok: true, scenario });
});
