/**
 * Kleppmann's example: a paused holder writes after the next one. Redlock cannot prevent it; fencing tokens do. And the
 * problem that Redlock was made for: a failover that forgets a lock.
 */

import { expect, test } from 'vitest';
import { shortForm } from '../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed, outcomeOf, recorded } from '../determinism/runs.ts';
import { failingRun } from '../zoo/pins.ts';

// With some seeds, the holder writes before it is paused, or notices in time that its lock has expired.
const paused = await loadedNamed('presets/redlock-pause');
const { scenario } = paused;
const seeds = ['1', '2', '3'];

test('with Redlock, both clients write to the resource although their leases do not overlap', async () => {
  const { violations } = await failingRun(paused);
  expect(violations.map(({ check }) => check)).toEqual(['fencing']);
});

test('with one node and fencing tokens, the late write is refused', async () => {
  const { options } = scenario;
  const fenced = {
    ...scenario,
    machines: shortForm('locks/single-node'),
    nodes: { node: 1, resource: 1 },
    options: { ...options, persistence: 'always' },
  };
  const refused: number[] = [];
  for (const seed of seeds) {
    const { verdict, operations } = await outcomeOf(fenced, seed);
    expect(verdict).toBe('passed');
    refused.push(operations.fail);
  }
  expect(Math.max(...refused)).toBe(1);
});

const failover = await loadedNamed('presets/failover-forgets-lock');

test('with asynchronous replication, a failover forgets the lock, and its token is issued again', async () => {
  const outcome = await failingRun(failover);
  expect(outcome.violations.map(({ check }) => check)).toEqual(['mutual-exclusion']);
  expect(outcome.record!.history.map(({ f, output }) => [f, output])).toEqual([
    ['acquire', 1],
    ['acquire', 1],
  ]);
});

test('with a reply only after a majority has a copy, the lock is not granted', async () => {
  const scenario = { ...failover.scenario, machines: shortForm('locks/replicated') };
  const outcome = await recorded({ scenario }, '1');
  expect(outcome.verdict).toBe('passed');
  const granted = outcome.record!.history.map(({ client, type, output }) => [client, type, output]);
  // The first client retries until the next primary grants it the lock, too.
  expect(granted.filter(([, type]) => type === 'ok').map(([, , token]) => token)).not.toContain(undefined);
  expect(new Set(granted.map(([, , token]) => token)).size).toBe(granted.length);
});

test.each([
  ['zoo/lock-counted-from-answer', 'failed'],
  ['locks/single-node', 'passed'],
])('of a lock whose grant is slow, %s: %s', async (protocol, verdict) => {
  const { scenario } = await loadedNamed('presets/lease-counted-late');
  for (const seed of seeds)
    expect((await outcomeOf({ ...scenario, machines: shortForm(protocol) }, seed)).verdict).toBe(verdict);
});
