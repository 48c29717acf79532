/** Clients of a cluster with an HTTP interface. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { check } from '../results.ts';

const run = fileURLToPath(new URL('fixtures/leader.js', import.meta.url));
const url = 'http://n:8080/{key}';

async function runOf(AWAY: string, workload: object = {}, more: object = {}) {
  const scenario = {
    machines: { n: { run, count: 3, env: { AWAY } } },
    duration: '1s',
    recovery: '200ms',
    checks: ['linearizable'],
    workload: {
      clients: 2,
      keys: 2,
      rate: 40,
      model: 'kv',
      requests: { put: `PUT ${url} {value}`, get: `GET ${url}` },
      ...workload,
    },
    ...more,
  };
  const { outcomes } = await check(scenario as unknown as ScenarioValue, { seed: '1', shrink: false });
  return outcomes[0]!;
}

test('a redirect that never ends neither reads nor writes', async () => {
  const { verdict, operations } = await runOf('loop');
  expect(verdict).toBe('passed');
  expect(operations.info).toBeGreaterThan(0);
});

test('a 404 after a redirect to another path is no lost write, and hides none', async () => {
  expect((await runOf('astray')).verdict).toBe('passed');
  expect((await runOf('astray', {}, { readBack: 'restart' })).violations[0]?.check).toBe('linearizable');
});

test('a client whose redirects lead nowhere asks each server in turn, and so finds the leader', async () => {
  const script = Array.from({ length: 30 }, (_, at) => ({
    client: 'c1',
    at: `${100 + 20 * at}ms`,
    f: 'get',
    key: 'a',
  }));
  const { operations } = await runOf('astray', { script }, { duration: '300ms', recovery: '1s' });
  expect(operations.ok).toBeGreaterThan(17);
});

test('clients follow the server that serves them', async () => {
  const { verdict, operations } = await runOf('unavailable');
  expect(verdict).toBe('passed');
  // At random, only a third would get through.
  expect(operations.ok / operations.invoked).toBeGreaterThan(0.6);
  expect(operations.info).toBeGreaterThan(0);
});

test('a chain of writes uses the field of the response that says whether a cas has succeeded', async () => {
  const chained = (result: string) =>
    runOf(
      'redirect',
      {
        writes: 'chain',
        rate: 200,
        requests: { put: `PUT ${url} {value}`, cas: `POST ${url} [{from},{to}]${result}`, get: `GET ${url}` },
      },
      { duration: '300ms' },
    );
  const [bare, explained] = [await chained(''), await chained(' -> swapped')];
  expect([bare.verdict, explained.verdict]).toEqual(['passed', 'passed']);
  expect(explained.operations.info).toBeLessThan(bare.operations.info);
  expect(explained.exercised?.kinds.put?.ended).toBe(0);
});

test('the final reads leave out a write that uses GET', async () => {
  const requests = { put: `GET ${url}?value={value}`, get: `GET ${url}` };
  const { verdict, exercised } = await runOf(
    'redirect',
    { requests },
    { checks: ['linearizable'], readBack: 'reads' },
  );
  expect([verdict, exercised!.kinds.put!.succeeded > 0]).toEqual(['passed', true]);
});

test('the final reads find what a restart has lost', async () => {
  expect((await runOf('redirect', {}, { readBack: 'restart' })).violations[0]?.check).toBe('linearizable');
});
