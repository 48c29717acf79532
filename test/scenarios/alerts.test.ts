import { expect, test } from 'vitest';
import { alerts } from '../../scenarios/general/alerts.ts';
import type { FinalInvariant } from '../../sim/check/index.ts';
import { evidenceOf, violationOf } from '../check/violations.ts';
import { endOf, verdictOf } from '../check/watched.ts';

const withThresholds = (thresholds: Readonly<Record<string, string>>): FinalInvariant => ({
  ...alerts,
  start: () => alerts.start(thresholds),
});

test('a number beyond its threshold', () => {
  const invariant = withThresholds({ queued: 'above 10', servers: 'below 2' });
  expect(endOf(invariant, ['n1', { queued: 10, servers: ['a', 'b'] }])).toBe('passed');
  expect(endOf(invariant, ['n1', { queued: 11, servers: ['a', 'b'] }])).toEqual(['n1']);
  expect(endOf(invariant, ['n1', { queued: 0, servers: ['a'] }])).toEqual(['n1']);
});

test('a time without interruption, which passes even if the machine itself does nothing', () => {
  const invariant = withThresholds({ queued: 'above 10 for 2s' });
  const [many, few] = [{ queued: 11 }, { queued: 1 }];
  expect(endOf(invariant, ['n1', many, 0], ['n1', few, 1], ['n1', many, 1.5], ['n2', few, 3])).toBe('passed');
  expect(endOf(invariant, ['n1', many, 0], ['n1', 'down', 1], ['n1', many, 1.5], ['n2', few, 3])).toBe(
    'passed',
  );
  expect(endOf(invariant, ['n1', many, 0], ['n2', few, 2])).toEqual(['n1']);
});

test.each(['1.5 sec', '1500 ms', '0.025 minutes'])('a time may be written as %s', (time) => {
  const invariant = withThresholds({ queued: `above 10 for ${time}` });
  const endAt = (seconds: number) =>
    endOf(invariant, ['n1', { queued: 11 }, 0], ['n2', { queued: 1 }, seconds]);
  expect([endAt(1.4), endAt(1.5)]).toEqual(['passed', ['n1']]);
});

test('numbers with any name', () => {
  const invariant = withThresholds({ 'secondaries.*.lagMs': 'above 500' });
  const secondaries = (lagMs: number) => ({ secondaries: { n2: { lagMs: 0 }, n3: { lagMs } } });
  expect(endOf(invariant, ['n1', secondaries(500)])).toBe('passed');
  const verdict = verdictOf(invariant, ['n1', secondaries(501), 4]);
  expect(evidenceOf(violationOf(verdict), 'states').states).toMatchObject([
    { host: 'n1', sinceUs: 4_000_000, shows: { 'secondaries.n3.lagMs': 501 } },
  ]);
});

test('nothing passes if a number is never exposed, or there is no threshold', () => {
  const invariant = withThresholds({ queued: 'above 10', misspelt: 'above 10' });
  expect(endOf(invariant, ['n1', { queued: 0, misspelled: 0 }])).toBe('inconclusive');
  expect(endOf(withThresholds({}), ['n1', { queued: 0 }])).toBe('inconclusive');
});
