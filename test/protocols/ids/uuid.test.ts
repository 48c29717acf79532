import { expect, test } from 'vitest';
import { formatUuid, nextTick, type Tick } from '../../../protocols/ids/uuid.ts';

const random = { below: (limit: number) => limit - 1, chance: () => true };

test('the example of RFC 9562, appendix A.6', () => {
  const time = 0x017f22e279b0;
  const [high, low] = [0x18c4dc0c, 0x0c07398f];
  expect(formatUuid({ time, counter: 0xcc3 }, high, low)).toBe('017f22e2-79b0-7cc3-98c4-dc0c0c07398f');
});

test('ticks increase, whatever the wall clock does', () => {
  let last: Tick = { time: 5, counter: 4094 };
  const ticks = [5, 5, 3, 9].map((now) => {
    last = nextTick(last, now, random);
    return [last.time, last.counter];
  });
  expect(ticks).toEqual([
    [5, 4095],
    [6, 2047],
    [6, 2048],
    [9, 2047],
  ]);
});
