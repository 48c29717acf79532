/** What `skerry init` shows while it is busy. */
import { channel } from 'node:diagnostics_channel';
import { afterEach, expect, test, vi } from 'vitest';
import { whileShowing } from '../../sim/cli/init/activity.ts';
import { buildChannel } from '../../sim/platform/build-progress.ts';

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

test('the time of a build is not shown as waiting', async () => {
  vi.useFakeTimers();
  const say = vi.fn();
  const screen = { isLive: false, sayColumns: 80, rewrite() {}, say };
  const work = whileShowing(screen, 'waiting', new Promise((resolve) => setTimeout(resolve, 45_000)));
  channel(buildChannel).publish({ name: 'server', compiled: 0, isOver: false });
  await vi.advanceTimersByTimeAsync(100_000);
  await work;
  expect(say).not.toHaveBeenCalled();
});
