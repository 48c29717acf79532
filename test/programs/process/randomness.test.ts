import { expect, test } from 'vitest';
import { lineCalling } from '../../../sim/programs/process/crypto/randomness.ts';

test('calls from different lines are told apart, and errors keep their stacks', () => {
  const draw = (): string => lineCalling(draw);
  const [first, again] = [draw(), draw()];
  expect(first).toMatch(/^randomness\.test\.ts:\d+$/);
  expect([again === first, draw() === first]).toEqual([true, false]);
  expect(new Error('later').stack).toMatch(/later\n\s+at .*\n\s+at /);
});
