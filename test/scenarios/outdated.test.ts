import { expect, test } from 'vitest';
import { outdated, writesKept } from '../../scenarios/general/outdated.ts';
import { type HistoryEvent, historyOf } from '../../sim/check/index.ts';

type Step = number | { readonly get: number | null };

/** Operations of one key that follow each other: a number is written, `get` returns one. */
const sequence = (...steps: readonly Step[]) =>
  historyOf(
    steps.flatMap((step, process): HistoryEvent[] => {
      const [f, value] = typeof step === 'number' ? ['put', step] : ['get', step.get];
      const event = { process, f, key: 'x' };
      return [
        { ...event, type: 'invoke', ...(f === 'put' && { value }), time: 2 * process },
        { ...event, type: 'ok', value, time: 2 * process + 1 },
      ];
    }),
  );

const measured = (...steps: readonly Step[]) =>
  'figures' in outdated && outdated.figures?.({ history: sequence(...steps) } as never);

test('a read is stale if it misses a write that had ended', () => {
  expect(measured(1, { get: 1 }, 2, { get: 2 })).toEqual({ 'stale %': 0, 'lost %': 0 });
  expect(measured(1, { get: null }, { get: 1 })).toEqual({ 'stale %': 100, 'lost %': 0 });
});

test('a write is lost if the last read misses it', () => {
  expect(measured(1, 2, 3, { get: 1 })).toEqual({ 'stale %': 100, 'lost %': 200 });
});

test('writes-kept: the last read returns a value that no later write has replaced', () => {
  const verdictOf = (...steps: readonly Step[]) =>
    'judge' in writesKept &&
    writesKept.judge({ history: sequence(...steps) } as never, { settle: 0 }).verdict;
  expect(verdictOf(1, { get: null }, 2, { get: 2 })).toBe('passed');
  expect(verdictOf(1, 2, { get: 2 }, { get: 1 })).toBe('failed');
  expect(verdictOf(1, 2)).toBe('inconclusive');
});
