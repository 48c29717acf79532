/** Small services, each of which stands for a way in which a verdict could be wrong. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { firstViolation } from '../../first-violation.ts';
import { repetitions } from '../../release.ts';
import { check } from '../../results.ts';

const fileOf = (name: string) => fileURLToPath(new URL(`fixtures/cases/${name}.yaml`, import.meta.url));

const sweep = (name: string, seeds: number) =>
  check(fileOf(name), {
    seeds,
    jobs: 0,
    bail: true,
    shrink: false,
    twice: false,
  });

describe('a correct service passes', () => {
  test.each([
    ['if a caller leaves before the answer', 'late-answer/scenario', 1],
    ['if a stream stays open', 'open-stream/scenario', 1],
    ['if TCP has not retransmitted yet', 'two-tiers/retransmission', 2],
    ['if it is a gateway whose backend fails', 'two-tiers/scenario', 5],
    ['if it ends a response whose source has gone', 'body-never-ends/fixed', 2],
    ['if it syncs its folder', 'lost-rename/fixed', 3],
  ])('%s', async (_, name, seeds) => {
    expect(await sweep(name, repetitions(seeds))).toMatchObject({ verdict: 'passed', text: '' });
  });
});

describe('a service fails', () => {
  test.each([
    ['if a response starts and never ends', 'body-never-ends/scenario', 'requests-answered'],
    ['if most requests get a server error', 'key-value/mostly-500', 'progress'],
    ['if it refuses all writes after a crash', 'key-value/stale-lock', 'progress'],
    ['if lost data shows as a 404', 'wiped/posts', 'linearizable'],
    ['if it loses a rename', 'lost-rename/scenario', 'linearizable'],
  ])('%s', async (_, name, by) => {
    expect(await firstViolation(fileOf(name), 30)).toMatchObject({ check: by });
  });
});

test('a service fails if it shows a rename that its killed predecessor had not synced', async () => {
  const options = { seed: '2+events', jobs: 0, shrink: false, twice: false };
  expect((await check(fileOf('lost-rename/half-fixed'), options)).text).toContain('lost the unsynced rename');
});

test('a service that only its own machine can reach is not swept, and the error says why', async () => {
  await expect(sweep('key-value/loopback', 1)).rejects.toThrow(/no put has succeeded.*127\.0\.0\.1/s);
});

describe('a sweep of a single seed is inconclusive', () => {
  test.each([
    ['if every read is a 404', 'key-value/wrong-read-path', { type: 'never-succeeded', f: 'get' }],
    ['if only missing keys can be read', 'key-value/forbidden', { type: 'never-succeeded', f: 'get' }],
    ['if nothing happens', 'key-value/idle', { type: 'nothing-happened' }],
  ])('%s', async (_, name, reason) => {
    const { verdict, reasons } = await sweep(name, 1);
    expect({ verdict, reasons }).toEqual({
      verdict: 'inconclusive',
      reasons: expect.arrayContaining([expect.objectContaining(reason)]),
    });
  });
});

test.each([
  ['all-writes-refused/posts', /no add has succeeded.*→ 401/s],
  ['key-value/wrong-path', /no put has succeeded.*→ 404/s],
])('if no write succeeds, no seed is run: %s', async (name, message) => {
  await expect(sweep(name, 1)).rejects.toThrow(message);
});

test('a model that no check uses is rejected', async () => {
  await expect(sweep('key-value/model-unused', 1)).rejects.toMatchObject({
    problems: [{ code: 'no-effect' }],
  });
});
