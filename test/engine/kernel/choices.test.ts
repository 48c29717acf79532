import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  Choices,
  type ChoicesOptions,
  combineHashes,
  hashText,
  scale,
  type Tape,
} from '../../../sim/engine/kernel/choices.ts';

const label = fc.string({ minLength: 1, maxLength: 12 });

test('a draw depends on seed, label and ordinal only, not on draws under other labels', async () => {
  const drawn = fc.record({ label, limit: fc.integer({ min: 1, max: 2 ** 32 }) });
  await fc.assert(
    fc.property(fc.string(), fc.array(drawn), fc.array(drawn), (seed, wanted, noise) => {
      const ours = wanted.map(({ label: drawLabel, limit }) => ({ label: `ours ${drawLabel}`, limit }));
      const alone = new Choices(seed);
      const expected = ours.map(({ label: drawLabel, limit }) => alone.below(limit, drawLabel));
      const crowded = new Choices(seed);
      const found = ours.map(({ label: drawLabel, limit }, index) => {
        for (const { label: other, limit: most } of noise.slice(0, index + 1)) crowded.below(most, other);
        return crowded.below(limit, drawLabel);
      });
      expect(found).toEqual(expected);
    }),
    { seed: 2 },
  );
});

test('the value changes with the seed, the label and the ordinal', () => {
  const draw = (seed: string, drawLabel: string) => new Choices(seed).below(2 ** 32, drawLabel);
  const choices = new Choices('a');
  const values = [choices.below(2 ** 32, 'x'), choices.below(2 ** 32, 'x'), draw('b', 'x'), draw('a', 'y')];
  expect(new Set(values).size).toBe(4);
  expect(draw('a', 'x')).toBe(values[0]);
});

test('values range from 0 to the limit, exclusive', async () => {
  await fc.assert(
    fc.property(fc.string(), fc.integer({ min: 1, max: 2 ** 32 }), (seed, limit) => {
      const value = new Choices(seed).below(limit, 'x');
      expect(Number.isInteger(value) && value >= 0 && value < limit).toBe(true);
    }),
  );
  expect(scale(2 ** 32 - 1, 2 ** 32)).toBe(2 ** 32 - 1);
  expect(scale(2 ** 32 - 1, 6)).toBe(5);
  expect(scale(0, 6)).toBe(0);
});

// The statistical bounds below reject a good generator about once in a million tests. The seeds are fixed.

test('the values under one label are uniform', () => {
  for (const [seed, limit] of [
    ['1', 10],
    ['2', 256],
    ['another', 1000],
  ] as const) {
    const choices = new Choices(seed);
    expect(
      chiSquareExcess(counted(limit, 400 * limit, () => choices.below(limit, 'a>b delay'))),
    ).toBeLessThan(5);
  }
});

test('the first values under many labels are uniform', () => {
  const choices = new Choices('labels');
  let next = 0;
  const first = () => choices.below(64, `n${(next++).toString()} election timeout`);
  expect(chiSquareExcess(counted(64, 40_000, first))).toBeLessThan(5);
});

test('the first values of many links, labelled by combined hashes, are uniform', () => {
  const choices = new Choices('links');
  const names = Array.from({ length: 200 }, (_, index) => hashText(`n${index + 1}`));
  let next = 0;
  const first = () => {
    const hash = combineHashes(
      combineHashes(hashText('ping'), names[next % 200]!),
      names[Math.floor(next / 200)]!,
    );
    next += 1;
    return scale(choices.raw(hash, 0), 64);
  };
  expect(chiSquareExcess(counted(64, 40_000, first))).toBeLessThan(5);
});

test('successive values do not correlate, nor do those of two labels or two seeds', () => {
  const size = 100_000;
  const series = (seed: string, drawLabel: string) => {
    const stream = new Choices(seed).stream(drawLabel);
    return Array.from({ length: size }, () => stream.below(2 ** 32) / 2 ** 32);
  };
  const a = series('1', 'n1>n2 ping delay');
  const bound = 5 / Math.sqrt(size);
  for (const lag of [1, 2, 3, 16]) {
    expect(Math.abs(correlation(a.slice(lag), a.slice(0, -lag)))).toBeLessThan(bound);
  }
  for (const [seed, other] of [
    ['1', 'n2>n1 ping delay'],
    ['1', 'n1>n2 ping tie'],
    ['2', 'n1>n2 ping delay'],
  ] as const) {
    expect(Math.abs(correlation(a, series(seed, other)))).toBeLessThan(bound);
  }
});

test('every bit is set half of the time', () => {
  const choices = new Choices('bits');
  const ones = new Array<number>(32).fill(0);
  for (let i = 0; i < 20_000; i += 1) {
    const raw = choices.raw(hashText('x'), i);
    for (let bit = 0; bit < 32; bit += 1) ones[bit]! += (raw >>> bit) & 1;
  }
  for (const count of ones) expect(Math.abs(count - 10_000)).toBeLessThan(5 * Math.sqrt(20_000 / 4));
});

test('odds are met', () => {
  const stream = new Choices('odds').stream('loss');
  const hits = Array.from({ length: 100_000 }, () => stream.chance([1, 20])).filter(Boolean).length;
  expect(Math.abs(hits - 5_000)).toBeLessThan(5 * Math.sqrt(100_000 * 0.05 * 0.95));
  expect(stream.chance([0, 1])).toBe(false);
  expect(stream.chance([1, 1])).toBe(true);
});

const zero: ChoicesOptions = { replay: { tape: new Map(), fallback: 'zero' } };

test('zero is uneventful: only certain events happen, and the first option is chosen', () => {
  const choices = new Choices('any', zero);
  for (let i = 0; i < 50; i += 1) {
    expect(choices.below(1000, 'x')).toBe(0);
    expect(choices.chance([99, 100], 'loss')).toBe(false);
    expect(choices.stream('which').pick(['first', 'second', 'third'])).toBe('first');
  }
  expect(choices.chance([1, 1], 'certain')).toBe(true);
});

test('a recorded tape replays with any seed', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(label, fc.integer({ min: 1, max: 1000 }))), (draws) => {
      const recording = new Choices('recorded', { record: true });
      const expected = draws.map(([drawLabel, limit]) => recording.below(limit, drawLabel));
      const tape = recording.tape();
      const replaying = new Choices('another', { replay: { tape, fallback: 'zero' }, record: true });
      expect(draws.map(([drawLabel, limit]) => replaying.below(limit, drawLabel))).toEqual(expected);
      expect(replaying.tape()).toEqual(tape);
    }),
  );
});

test('recording changes no draw, and without it the tape is empty', () => {
  const [plain, recording] = [new Choices('s'), new Choices('s', { record: true })];
  for (let i = 0; i < 100; i += 1) expect(recording.below(7, 'x')).toBe(plain.below(7, 'x'));
  expect(plain.tape().size).toBe(0);
  expect(recording.tape().get('x')?.size).toBe(100);
});

test('draws that a tape lacks are zero or seeded, as chosen', () => {
  const tape: Tape = new Map([['x', new Map([[1, 5]])]]);
  const three = (fallback: 'zero' | 'seeded') => {
    const choices = new Choices('s', { replay: { tape, fallback } });
    return [0, 1, 2].map(() => choices.below(1_000_000, 'x'));
  };
  const seeded = new Choices('s');
  const usual = [0, 1, 2].map(() => seeded.below(1_000_000, 'x'));
  expect(three('zero')).toEqual([0, 5, 0]);
  expect(three('seeded')).toEqual([usual[0], 5, usual[2]]);
});

test.each([
  [1_000, 9],
  [10, 9],
  [9, 9],
  [-1, 0],
  [3.7, 3],
  [Number.NaN, 0],
  [Number.POSITIVE_INFINITY, 9],
])('a value of %d on a tape is limited to the range 0 to 9: %d', (said, expected) => {
  const tape: Tape = new Map([['x', new Map([[0, said]])]]);
  expect(new Choices('s', { replay: { tape, fallback: 'zero' } }).below(10, 'x')).toBe(expected);
});

function counted(limit: number, draws: number, draw: () => number): number[] {
  const counts = new Array<number>(limit).fill(0);
  for (let i = 0; i < draws; i += 1) counts[draw()]! += 1;
  return counts;
}

/** How far chi-square is from its mean, in standard deviations. */
function chiSquareExcess(counts: readonly number[]): number {
  const expected = counts.reduce((sum, count) => sum + count, 0) / counts.length;
  const chiSquare = counts.reduce((sum, count) => sum + (count - expected) ** 2 / expected, 0);
  const freedom = counts.length - 1;
  return Math.abs(chiSquare - freedom) / Math.sqrt(2 * freedom);
}

function correlation(left: readonly number[], right: readonly number[]): number {
  const mean = (values: readonly number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;
  const [a, b] = [mean(left), mean(right)];
  let [ab, aa, bb] = [0, 0, 0];
  for (let i = 0; i < left.length; i += 1) {
    ab += (left[i]! - a) * (right[i]! - b);
    aa += (left[i]! - a) ** 2;
    bb += (right[i]! - b) ** 2;
  }
  return ab / Math.sqrt(aa * bb);
}
