import { expect, test } from 'vitest';
import { outlastingRateLimit } from '../../sim/http/client/rate-limits.ts';
import { deliveryOf } from './deliveries.ts';

test.each([
  [200, {}, []],
  [503, { 'retry-after': '5' }, []],
  [429, { 'retry-after': '5' }, [5_000, 5_000, 5_000]],
  [429, { 'retry-after-short': '1' }, [1_000, 1_000, 1_000]],
  [429, { 'retry-after': '1', 'retry-after-ms': '900' }, [1_000, 1_000, 1_000]],
  [
    429,
    { date: 'Thu, 01 Jan 2026 00:00:00 GMT', 'retry-after': 'Thu, 01 Jan 2026 00:00:07 GMT' },
    [7_000, 7_000, 7_000],
  ],
  [429, {}, [1_100, 61_000, 901_000]],
])('a client that keeps getting %i with %j waits for %j ms', async (status, headers, expected) => {
  const waits: number[] = [];
  await outlastingRateLimit(
    async () => deliveryOf(status, null, headers),
    async (ms) => void waits.push(ms),
  );
  expect(waits).toEqual(expected);
});
