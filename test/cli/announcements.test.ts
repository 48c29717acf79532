import { expect, onTestFinished, test, vi } from 'vitest';
import { plainPalette } from '../../reports/index.ts';
import { Announcements } from '../../sim/cli/terminal/announcements.ts';
import type { Terminal } from '../../sim/cli/terminal/terminal.ts';
import type { Finding } from '../../sim/engine/index.ts';
import { createCatalogue } from '../../sim/engine/index.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';

const loaded = { name: 'store', file: 'store.yaml', catalogue: createCatalogue() } as Loaded;
const violation = { check: 'durable', message: 'x was lost', about: {} };
const finding = { outcome: { seed: '1', violations: [violation] } } as unknown as Finding;

test.each([
  ['before', 0],
  ['after', 5000],
])('a failure is announced once if its preview comes %s the usual announcement', (_, waitMs) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const say = vi.fn();
  const announcements = new Announcements({ say, sayPalette: plainPalette } as unknown as Terminal);
  announcements.failed(loaded, '1', violation);
  announcements.failed(loaded, '2', violation);
  vi.advanceTimersByTime(waitMs);
  announcements.previewed(loaded, finding, 'skerry replay store-1.json');
  vi.runAllTimers();
  const said: string[] = say.mock.calls.flat();
  expect(said.filter((line) => line.includes('fails'))).toEqual([
    'store fails with seed 1: state lost in a crash',
  ]);
  expect(said.at(-1)).toBe('  to see it without waiting: skerry replay store-1.json');
});

test('each cause is announced once, with the first seed that shows it', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const say = vi.fn();
  const announcements = new Announcements({ say, sayPalette: plainPalette } as unknown as Terminal);
  const stall = { check: 'progress', message: 'nothing happened', about: {} };
  for (const [seed, found] of [stall, stall, violation, stall, violation].entries())
    announcements.failed(loaded, String(seed + 1), found);
  vi.runAllTimers();
  expect(say.mock.calls.flat().filter((line) => line.includes('fails'))).toEqual([
    'store fails with seed 1: stall',
    'store fails with seed 3: state lost in a crash',
  ]);
});

test.each([
  [5000, ['store no longer fails with seed 1; other seeds must confirm the fix']],
  [0, []],
])('a saved seed that passes is only mentioned if the report is slow: after %d ms', (waitMs, lines) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const say = vi.fn();
  const announcements = new Announcements({ say, sayPalette: plainPalette } as unknown as Terminal);
  announcements.savedSeedPassed(loaded, '1');
  vi.advanceTimersByTime(waitMs);
  announcements.callOff(loaded);
  vi.runAllTimers();
  expect(say.mock.calls.flat()).toEqual(lines);
});
