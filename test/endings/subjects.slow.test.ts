/** Passes that would say less than they seem to. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { firstViolation } from '../first-violation.ts';
import { onceUnlessRelease } from '../release.ts';
import { check } from '../results.ts';

test('a sweep is inconclusive if none of its checks has a subject', async () => {
  const sweepWith = (...checks: string[]) =>
    check({ protocol: 'locks/single-node', options: { persistence: 'none' }, checks } as ScenarioValue, {
      seeds: 2,
      shrink: false,
    });
  expect((await sweepWith('fencing-tokens')).reasons).toEqual([
    { type: 'no-subject', checks: ['fencing-tokens'] },
  ]);
  // After a restart, this lock refuses for longer than the usual bound, and guarantees no more.
  expect((await sweepWith('fencing-tokens', 'progress')).verdict).toBe('passed');
});

test('a time to settle is kept even if it equals the default, and a longer wait leaves a warning with its length', async () => {
  const sweepWith = (written: unknown, ...set: string[]) => {
    const options = { invalidation: 'writers', ttl: '1h' };
    const scenario = { protocol: 'caching', options, nemesis: { faults: ['packet'] }, checks: [written] };
    return check(scenario as ScenarioValue, { seed: '24+clients', shrink: false, set, ...onceUnlessRelease });
  };
  // An expected failure is not recorded.
  expect((await sweepWith({ 'cache-coherent': { settle: '10m' } }, 'expect=failed')).verdict).toBe('failed');
  const { verdict, outcomes } = await sweepWith('cache-coherent');
  expect([verdict, outcomes[0]!.violations]).toMatchObject([
    'passed',
    [{ message: expect.stringMatching(/after at least 3\d{3}\./), cause: { severity: 'warning' } }],
  ]);
});

test('some seeds keep watching a cluster that has recovered, and see it break down again', async () => {
  const run = fileURLToPath(new URL('../engine/search/attacks/fixtures/lone-server.js', import.meta.url));
  const violation = await firstViolation(
    {
      machines: { api: { run, env: { BUG: 'flaps' } } },
      workload: {
        model: 'kv',
        target: 'http://api',
        requests: { get: 'GET /{key}', put: 'PUT /{key}/{value}' },
      },
      nemesis: { faults: ['kill'], storage: ['keep'] },
      checks: ['linearizable', 'progress'],
    },
    12,
  );
  expect(violation?.message).toMatch(/were not served \(answer 500\)/);
});
