import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  formatDuration,
  formatOdds,
  formatRate,
  formatSize,
  parseDuration,
  parseOdds,
  parsePpm,
  parseRate,
  parseSize,
  patterns,
  type Reading,
} from '../../../sim/engine/scenario/notation/units.ts';

/** The value, or the code of the problem. */
const result = <T>(reading: Reading<T>) => (reading.ok ? reading.value : reading.problem.code);
const duration = (text: string, signed = false) => result(parseDuration(text, signed));
const odds = (input: string | number) => result(parseOdds(input));

describe('clock rates', () => {
  it.each([
    ['100ppm', 100],
    ['2%', 20_000],
    ['-0.07%', -700],
    ['0.0001%', 1],
    ['0.00001%', 'invalid-value'],
    ['100%', 'invalid-value'],
  ])('reads %s as %s', (text, expected) => {
    expect(result(parsePpm(text))).toBe(expected);
  });
});

describe('durations', () => {
  it.each([
    ['80us', 80],
    ['1.5ms', 1_500],
    ['5s', 5_000_000],
    ['2m', 120_000_000],
    ['1h', 3_600_000_000],
    ['0s', 0],
    ['0.000001s', 1],
    ['1.10ms', 1_100],
    ['1000000h', 3_600_000_000_000_000],
  ])('%s is %d microseconds', (text, us) => expect(duration(text)).toBe(us));

  it.each([
    ['5 ms', 5_000],
    ['5\u00a0ms', 5_000],
    ['1.5 sec', 1_500_000],
    ['80µs', 80],
    ['2 minutes', 120_000_000],
    ['1 hour', 3_600_000_000],
  ])('"%s" is read, and fits the pattern for editors', (text, us) => {
    expect(duration(text)).toBe(us);
    expect(duration(`-${text}`, true)).toBe(-us);
    expect(text).toMatch(new RegExp(patterns.duration, 'u'));
  });

  const invalid = [
    '5',
    '1.5',
    '5 secz',
    '5S',
    '5 ',
    '5 m s',
    '.5s',
    '5.s',
    '1m30s',
    '',
    '0.5us',
    `${'9'.repeat(41)}s`,
  ];
  it.each(invalid)('"%s" is invalid', (text) => expect(duration(text)).toBe('invalid-value'));
  it.each(['-5s', '1000000.1h'])('%s is out of range', (text) => expect(duration(text)).toBe('out-of-range'));

  it('may be negative if signed', () => {
    expect(duration('-30s', true)).toBe(-30_000_000);
    expect(duration('-0s', true)).toBe(0);
  });

  it('any number of microseconds can be written and read back', async () => {
    const us = fc.oneof(
      fc.integer({ min: -3_600_000_000_000_000, max: 3_600_000_000_000_000 }),
      fc
        .tuple(fc.integer({ min: 0, max: 9_999 }), fc.constantFrom(1, 1e3, 1e6, 6e7, 3.6e9))
        .map(([n, unit]) => n * unit),
    );
    await fc.assert(
      fc.property(us, (value) => {
        expect(duration(formatDuration(value), true)).toBe(value);
      }),
    );
  });

  it('decimals are exact', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 10 ** 9 }), (us) => {
        const digits = String(us).padStart(7, '0');
        expect(duration(`${digits.slice(0, -6)}.${digits.slice(-6)}s`)).toBe(us);
      }),
    );
  });

  it.each([
    [0, '0s'],
    [1_500, '1.5ms'],
    [90_000_000, '90s'],
    [120_000_000, '2m'],
    [5_400_000_000, '90m'],
    [1_000_001, '1000.001ms'],
    [-30_000_000, '-30s'],
  ])('%d microseconds are written as %s', (us, text) => expect(formatDuration(us)).toBe(text));
});

describe('sizes and rates', () => {
  const read = (text: string) => result(text.includes('/') ? parseRate(text) : parseSize(text));

  it.each([
    ['0B', 0],
    ['512B', 512],
    ['64KB', 64_000],
    ['64KiB', 65_536],
    ['1.5MB', 1_500_000],
    ['1.5KiB', 1_536],
    ['2GB', 2_000_000_000],
    ['1MB/s', 1_000_000],
    ['0.5KB/s', 500],
  ])('%s is %d bytes', (text, bytes) => expect(read(text)).toBe(bytes));

  it.each(['64', '64kb', '64 K B', '-1KB', '0.5B', 'lots', '5/s', '5MB/m'])('%s is invalid', (text) =>
    expect(read(text)).toBe('invalid-value'),
  );
  it('a space may come before the unit', () => expect(read('64 KB')).toBe(64_000));
  it('1000001GB is out of range', () => expect(read('1000001GB')).toBe('out-of-range'));
  it('a size is not a rate', () => expect(result(parseRate('1MB'))).toBe('invalid-value'));

  it.each([
    [0, '0B'],
    [999, '999B'],
    [1_500, '1.5KB'],
    [65_536, '65.536KB'],
    [1_000_001, '1000.001KB'],
    [2_500_000, '2.5MB'],
    [3_000_000_000, '3GB'],
  ])('%d bytes are written as %s', (bytes, text) => expect(formatSize(bytes)).toBe(text));

  it('any size and rate can be written and read back', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 10 ** 15 }), (bytes) => {
        expect(read(formatSize(bytes))).toBe(bytes);
        expect(read(formatRate(bytes))).toBe(bytes);
      }),
    );
  });
});

describe('odds', () => {
  it.each([
    ['5%', [1, 20]],
    ['0.5%', [1, 200]],
    ['0%', [0, 1]],
    ['100%', [1, 1]],
    ['0.05', [1, 20]],
    [0.05, [1, 20]],
    [0.1, [1, 10]],
    [1e-7, [1, 10_000_000]],
    [0, [0, 1]],
    [1, [1, 1]],
    ['1/3', [1, 3]],
    ['2/6', [1, 3]],
  ])('%s is %j', (input, ratio) => expect(odds(input)).toEqual(ratio));

  it.each(['often', '5 %', '1/0', '%', '', Number.NaN, 0.1 + 0.2])('"%s" is invalid', (input) =>
    expect(odds(input)).toBe('invalid-value'),
  );
  it.each(['200%', 5, '3/2', '-1%', -0.5])('%s is out of range', (input) =>
    expect(odds(input)).toBe('out-of-range'),
  );

  it('any ratio can be written and read back', async () => {
    const ratio = fc
      .integer({ min: 1, max: 2 ** 32 })
      .chain((outOf) => fc.tuple(fc.integer({ min: 0, max: outOf }), fc.constant(outOf)));
    await fc.assert(
      fc.property(ratio, ([hits, outOf]) => {
        const read = parseOdds(formatOdds([hits, outOf]));
        if (!read.ok) throw new Error(read.problem.message);
        expect(BigInt(read.value[0]) * BigInt(outOf)).toBe(BigInt(hits) * BigInt(read.value[1]));
      }),
    );
  });

  it('a percentage and the corresponding decimal are the same odds', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 10_000 }), (hundredths) => {
        const digits = String(hundredths).padStart(5, '0');
        const percent = `${digits.slice(0, 3)}.${digits.slice(3)}%`;
        const decimal = `${digits.slice(0, 1)}.${digits.slice(1)}`;
        expect(odds(percent)).toEqual(odds(decimal));
        expect(odds(percent)).toEqual(odds(Number(decimal)));
      }),
    );
  });
});
