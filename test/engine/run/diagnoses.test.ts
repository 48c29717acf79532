import { describe, expect, test } from 'vitest';
import { kv, linearizable } from '../../../sim/check/index.ts';
import { type FaultTimes, isLost, panicIn } from '../../../sim/engine/run/judging/diagnoses.ts';
import { timeline } from '../../check/timeline.ts';

describe('a write that a read has missed', () => {
  function isLostIn(script: string, times: Partial<FaultTimes>): boolean {
    const history = timeline(script);
    const verdict = linearizable(history, kv);
    if (verdict.verdict !== 'failed') throw new Error('the history is linearizable');
    return isLost(verdict.violations[0]!, history, { crashesUs: [[]], calmUs: 0, ...times });
  }
  const missed = 'c1: [put x 1]          [get x -> null]';
  const betweenUs = 18_000;

  test('is lost if every server has crashed in between', () => {
    expect(isLostIn(missed, { crashesUs: [[betweenUs], [betweenUs]] })).toBe(true);
    expect(isLostIn(missed, { crashesUs: [[betweenUs], []] })).toBe(false);
    expect(isLostIn(missed, { crashesUs: [[1_000_000]] })).toBe(false);
  });

  test('is lost if the faults have been over for a second', () => {
    const late = `c1: [put x 1]${' '.repeat(1100)}[get x -> null]`;
    expect(isLostIn(late, { calmUs: betweenUs })).toBe(true);
    expect(isLostIn(missed, { calmUs: betweenUs })).toBe(false);
    expect(isLostIn(late, {})).toBe(false);
  });

  test('is lost if another read misses it after the faults', () => {
    expect(isLostIn(`${missed} [get x -> null]`, { calmUs: betweenUs })).toBe(true);
    expect(isLostIn(`${missed} [get x -> null]`, {})).toBe(false);
  });

  test('is not lost if a later or a concurrent read finds it', () => {
    const crashed = { crashesUs: [[betweenUs]] };
    expect(isLostIn(`${missed} [get x -> 1]`, crashed)).toBe(false);
    expect(isLostIn(`${missed}\nc2:                  [get x -> 1             ]`, crashed)).toBe(false);
  });
});

test.each([
  [
    ['ready', 'panic: assignment to entry in nil map', 'goroutine 7'],
    'panic: assignment to entry in nil map',
  ],
  [
    ['2000/01/01 http: panic serving 10.0.0.2:4000: boom'],
    '2000/01/01 http: panic serving 10.0.0.2:4000: boom',
  ],
  [
    ["thread 'worker' (7) panicked at src/main.rs:4:5:", 'no leader'],
    "thread 'worker' (7) panicked at src/main.rs:4:5: no leader",
  ],
  [
    ['Exception in thread "raft" java.lang.NullPointerException'],
    'Exception in thread "raft" java.lang.NullPointerException',
  ],
  [
    [
      'Exception in thread writer:',
      'Traceback (most recent call last):',
      '  File "a.py", line 3',
      "KeyError: 'a'",
    ],
    "Exception in thread writer: KeyError: 'a'",
  ],
  [["INFO don't panic: retrying"], undefined],
])('the panic in %j', (stderr, line) => {
  expect(panicIn(stderr)).toBe(line);
});
