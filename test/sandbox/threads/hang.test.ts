/** How long a thread counts as having worked. */
import { expect, test } from 'vitest';
import { workedMs } from '../../../sim/sandbox/threads/hang.ts';

const at = (processorMs: number, realMs: number) => ({ place: '', processorMs, realMs });

test('a thread is not blamed for a slow machine, or for the work of other threads', () => {
  expect(workedMs(at(0, 0), at(100, 9_000))).toBe(100);
  expect(workedMs(at(0, 0), at(9_000, 1_000))).toBe(1_000);
  expect(workedMs(at(0, 0), at(1_000, 1_000), 4)).toBe(250);
});
