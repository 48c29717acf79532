/** How long a thread counts as having worked, and whether it is getting anywhere. */
import { expect, test } from 'vitest';
import { Heartbeat } from '../../../sim/engine/kernel/heartbeat.ts';
import { EventProgress } from '../../../sim/sandbox/guards/progress.ts';
import { mightEnd, workedMs } from '../../../sim/sandbox/threads/hang.ts';

const at = (processorMs: number, realMs: number) => ({
  place: '',
  processorMs,
  realMs,
  progress: 0,
  query: 0,
  repeats: 0,
  isInApplication: false,
});

test('a thread is not blamed for a slow machine, or for the work of other threads', () => {
  expect(workedMs(at(0, 0), at(100, 9_000))).toBe(100);
  expect(workedMs(at(0, 0), at(9_000, 1_000))).toBe(1_000);
  expect(workedMs(at(0, 0), at(1_000, 1_000), 4)).toBe(250);
});

test('an event might end if it makes progress or waits for one query, but not if it only repeats queries', () => {
  const halfway = { ...at(0, 0), progress: 3, query: 7 };
  const later = [{ progress: 4, query: 0 }, {}, { query: 8 }, { query: 0 }];
  expect(later.map((change) => mightEnd(halfway, { ...halfway, ...change }))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test('in a service, so might one that only computes', () => {
  const halfway = { ...at(0, 0), isInApplication: true };
  expect([0, 1].map((repeats) => mightEnd(halfway, { ...halfway, repeats }))).toEqual([true, false]);
});

test('changes and questions that are new in their event are progress', () => {
  const [heartbeat, progress] = [new Heartbeat(), new EventProgress()];
  const after = (...questions: (string | undefined)[]) => {
    for (const question of questions) progress.note(heartbeat, 'POST /totals', question);
    return heartbeat.progress;
  };
  expect([after('a', 'b'), after('a', 'b', 'a'), after(undefined, undefined)]).toEqual([2, 2, 4]);
  heartbeat.beat(1, 0);
  expect([after('a'), heartbeat.request]).toEqual([5, 'POST /totals']);
});
