import { describe, expect, test } from 'vitest';
import {
  beginning,
  encodeId,
  lastSlot,
  nextSlot,
  type Slot,
  timeText,
} from '../../../protocols/ids/snowflake.ts';

const layout = { workerBits: 10, sequenceBits: 12 };

describe('the slot of the next id', () => {
  test.each<[string, Slot, number, Slot]>([
    ['a new millisecond starts a new sequence', { time: 5, sequence: 9 }, 6, { time: 6, sequence: 0 }],
    [
      'the sequence distinguishes ids of the same millisecond',
      { time: 5, sequence: 9 },
      5,
      { time: 5, sequence: 10 },
    ],
    ['the time does not go back with the clock', { time: 5, sequence: 9 }, 2, { time: 5, sequence: 10 }],
    [
      'after 4,096 ids it uses the next millisecond',
      { time: 5, sequence: 4095 },
      5,
      { time: 6, sequence: 0 },
    ],
    ['also while the clock is behind', { time: 5, sequence: 4095 }, 2, { time: 6, sequence: 0 }],
  ])('%s', (_, last, nowMs, next) => {
    expect(nextSlot(last, nowMs, layout)).toEqual(next);
  });

  test('after a restart it is later than all that may have been used, whatever the clock says', () => {
    expect(nextSlot(lastSlot(1000, layout), 3, layout)).toEqual({ time: 1001, sequence: 0 });
    expect(nextSlot(lastSlot(1000, layout), 1000, layout)).toEqual({ time: 1001, sequence: 0 });
    expect(nextSlot(lastSlot(1000, layout), 2000, layout)).toEqual({ time: 2000, sequence: 0 });
    expect(lastSlot(null, layout)).toEqual(beginning);
  });
});

describe('an id', () => {
  test('consists of 41 bits of time, 10 of the worker and 12 of the sequence', () => {
    expect(encodeId({ time: 1, sequence: 3 }, 2, layout)).toBe(String(2 ** 22 + 2 * 2 ** 12 + 3));
    const last = encodeId({ time: 2 ** 41 - 1, sequence: 4095 }, 1023, layout);
    expect(BigInt(last)).toBe(2n ** 63n - 1n);
  });

  test('sorts by time', () => {
    const early = BigInt(encodeId({ time: 7, sequence: 4095 }, 1023, layout));
    expect(early < BigInt(encodeId({ time: 8, sequence: 0 }, 0, layout))).toBe(true);
  });

  test.each<[string, Slot, number]>([
    ['time -1', { time: -1, sequence: 0 }, 0],
    ['time 2199023255552', { time: 2 ** 41, sequence: 0 }, 0],
    ['worker 1024', { time: 0, sequence: 0 }, 1024],
    ['worker -1', { time: 0, sequence: 0 }, -1],
  ])('%s does not fit', (_, slot, worker) => {
    expect(() => encodeId(slot, worker, layout)).toThrow(RangeError);
  });
});

test('the time of an id is shown as the time of day', () => {
  expect(timeText(Date.UTC(2026, 0, 2, 9, 5, 7, 40) - Date.UTC(2020, 0, 1))).toBe('09:05:07.040');
  expect(timeText(beginning.time)).toBe('the beginning');
});
