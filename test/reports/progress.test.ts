import { expect, onTestFinished, test, vi } from 'vitest';
import {
  progressLine,
  recordingLine,
  type Standing,
  Tally,
  withProgress,
} from '../../sim/cli/terminal/progress.ts';
import type { Terminal } from '../../sim/cli/terminal/terminal.ts';
import type { Outcome } from '../../sim/engine/index.ts';

const standing: Standing = {
  scenario: 'raft/partition',
  position: [2, 5],
  done: 250,
  total: 1000,
  part: 0.25,
  events: 1_200_000,
  failures: 1,
  isFailureExpected: false,
  elapsedMs: 10_000,
};

test('the progress of a sweep', () => {
  expect(progressLine(standing, 200, false)).toBe(
    'raft/partition (2 of 5)   250 of 1,000 seeds   120k events/s   1 failure   30s left',
  );
});

test('on a terminal it begins with a bar', () => {
  expect(progressLine({ ...standing, position: [1, 1] }, 200, true)).toBe(
    '━━━━╌╌╌╌╌╌╌╌╌╌╌╌   raft/partition   250 of 1,000 seeds   120k events/s   1 failure   30s left',
  );
});

test.each([
  [{}, 'raft/partition (2 of 5)   0 of 1,000 seeds   running for 10s   0 failures'],
  [{ activity: 'studying the cluster' }, 'raft/partition (2 of 5)   studying the cluster   10s'],
])('until the first seed has ended, it counts the seconds: %j', (more, line) => {
  expect(progressLine({ ...standing, done: 0, part: 0, events: 0, failures: 0, ...more }, 200, false)).toBe(
    line,
  );
});

test('a long sweep that has found a failure says how to end it', () => {
  const long = { ...standing, elapsedMs: 100_000 };
  expect(progressLine(long, 200, false)).toContain('--bail');
  expect(progressLine({ ...long, failures: 0 }, 200, false)).not.toContain('--bail');
});

test('the first seeds give no estimate of the time that is left', () => {
  expect(progressLine({ ...standing, done: 2 }, 200, false)).not.toContain('left');
});

test('an expected failure is found', () => {
  expect(progressLine({ ...standing, isFailureExpected: true }, 200, false)).toContain('   1 found   ');
});

test.each(['raft/partition', 'long/'.repeat(20)])(
  'a narrow terminal still shows the failures of %s',
  (scenario) => {
    const line = progressLine({ ...standing, scenario }, 79, true);
    expect(line.length).toBeLessThanOrEqual(79);
    expect(line).toContain('250 of 1,000 seeds   1 failure   30s left');
  },
);

const passing = (seed: string) => ({ seed, events: 10, verdict: 'passed' }) as Outcome;

test('a sweep that goes on until its effort is used up has no total, and its bar follows the effort', () => {
  const tally = new Tally(1, () => 0.25);
  tally.note(passing('1'));
  const line = progressLine({ ...standing, total: undefined, ...tally.standing() }, 200, true);
  expect(line).toMatch(/^━{4}╌{12} {3}raft\/partition \(2 of 5\) {3}1 seed {3}/);
});

test('neither branches nor further seeds change a total', () => {
  const tally = new Tally(2);
  const totals = ['1', '1~5000.1', '1~5000.2', '2', '1+timing'].map((seed) => {
    tally.note(passing(seed), seed.includes('~'));
    return tally.standing().total;
  });
  expect(totals).toEqual([2, 2, 2, 2, undefined]);
});

test('a long recording says what is going on, and when it has outlasted the budget', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [say, deadline] = [vi.fn(), { leftMs: 5_000 }];
  const line = recordingLine(
    { say, rewrite() {}, isLive: false } as unknown as Terminal,
    'raft',
    '2',
    deadline,
  );
  vi.advanceTimersByTime(10_000);
  deadline.leftMs = 0;
  vi.advanceTimersByTime(10_000);
  line.stop();
  expect(say.mock.calls.flat()).toEqual([
    'recording raft seed 2 for its counterexample   10s',
    'recording raft seed 2 for its counterexample   20s, past the budget',
  ]);
});

test('a task can name its next activity, and the time goes on', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const say = vi.fn();
  await withProgress(
    'replaying',
    { say, rewrite() {}, isLive: false } as unknown as Terminal,
    async (_, show) => {
      vi.advanceTimersByTime(10_000);
      show('searching');
      vi.advanceTimersByTime(10_000);
    },
  );
  expect(say.mock.calls.flat()).toEqual(['replaying   10s', 'searching   20s']);
});
