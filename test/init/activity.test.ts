/** What `skerry init` shows while it is busy. */
import { afterEach, expect, test, vi } from 'vitest';
import { whileShowing } from '../../sim/cli/init/activity.ts';

afterEach(() => vi.useRealTimers());

test('long work shows that it goes on, also where lines cannot be rewritten', async () => {
  vi.useFakeTimers();
  const lines: string[] = [];
  const screen = { isLive: false, sayColumns: 80, rewrite() {}, say: (line: string) => lines.push(line) };
  const work = whileShowing(screen, 'waiting', new Promise((resolve) => setTimeout(resolve, 45_000)));
  await vi.advanceTimersByTimeAsync(100_000);
  await work;
  expect(lines).toEqual([expect.stringContaining('waiting'), expect.stringContaining('waiting')]);
});
