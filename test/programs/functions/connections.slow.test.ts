/** Connections between the machines of a cluster: they break, and TCP gets the time to deliver what it still has. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { check } from '../../results.ts';

const run = fileURLToPath(new URL('fixtures/stream-counter.js', import.meta.url));
const verdictOf = async (env: object, more: object, options: Parameters<typeof check>[1]) => {
  const scenario = { machines: { n: { run, count: 2, env } }, checks: [{ converges: 'count' }], ...more };
  return (await check(scenario as ScenarioValue, { shrink: false, ...options })).verdict;
};

const packets = { duration: '2s', nemesis: { faults: ['packet'], every: '300ms', lasts: '300ms' } };

test('the fault packet resets connections in some seeds', async () => {
  expect(await verdictOf({ BUG: '1' }, packets, { seeds: 12, bail: true })).toBe('failed');
  expect(await verdictOf({}, packets, { seeds: 12 })).toBe('passed');
});

test('it does not if its variants leave that out', async () => {
  const nemesis = { ...packets.nemesis, faults: [{ kind: 'packet', variants: ['loss', 'delay'] }] };
  expect(await verdictOf({ BUG: '1' }, { ...packets, nemesis }, { seed: '1+resets' })).toBe('passed');
});

test('copies need not converge while TCP is still backing off', async () => {
  const faults = [{ at: '1s', for: '27s', partition: { isolate: ['n2'] } }];
  expect(await verdictOf({}, { duration: '28s', faults }, { seed: '1' })).toBe('passed');
});

test('a stall says that its client is waiting on a half-open connection', async () => {
  const store = fileURLToPath(new URL('fixtures/waiting-store.js', import.meta.url));
  const scenario = {
    machines: { n: store },
    duration: '2s',
    workload: {
      type: 'kv',
      run: store,
      clients: 1,
      script: [
        { client: 'c1', at: '900ms', f: 'get', key: 'a' },
        { client: 'c1', at: '4s', f: 'get', key: 'a' },
      ],
    },
    faults: [{ at: '1s', for: '100ms', kill: { targets: 'n', storage: 'lose-unsynced' } }],
    checks: ['progress'],
  };
  const { outcomes } = await check(scenario as object as ScenarioValue, { shrink: false, seed: '1' });
  expect(outcomes[0]!.violations[0]).toMatchObject({
    check: 'progress',
    diagnoses: [{ type: 'half-open', host: 'c1', peer: 'n' }],
  });
});
