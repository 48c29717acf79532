/**
 * Durations, sizes, rates and odds as people write them. They are read digit by digit, never through a floating-point
 * number: a duration becomes a whole number of microseconds, a size a whole number of bytes, odds a reduced ratio.
 */
import type { Ratio } from '../../../../protocols/host.ts';
import type { ProblemDetails } from '../problem.ts';

export type Reading<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly problem: ProblemDetails };

/** What a value may be written as, besides plain text and numbers. */
export type Notation = 'duration' | 'size' | 'rate' | 'odds' | 'ppm';

const notations: Readonly<Record<Notation, { readonly noun: string; readonly hint: string }>> = {
  duration: { noun: 'a duration', hint: 'write a number and one of us, ms, s, m, h: 150ms' },
  size: { noun: 'a size', hint: 'write a number and one of B, KB, MB, GB, KiB, MiB, GiB: 64KB' },
  rate: { noun: 'a rate', hint: 'write a size per second: 1MB/s' },
  odds: { noun: 'a probability', hint: 'write 5%, or a number from 0 to 1' },
  ppm: { noun: 'a clock rate', hint: 'write parts per million or a percentage: 100ppm, 2%' },
};

/** `a duration` for `duration`; undefined for anything else. */
export const nounOf = (name: string): string | undefined =>
  Object.hasOwn(notations, name) ? notations[name as Notation].noun : undefined;

const unitsUs = new Map<string, bigint>([
  ['us', 1n],
  ['ms', 1_000n],
  ['s', 1_000_000n],
  ['m', 60_000_000n],
  ['h', 3_600_000_000n],
]);
/** Other ways to write those units. Both the micro sign and the Greek letter are in use. */
const unitWords: Readonly<Record<string, readonly string[]>> = {
  us: ['\u00b5s', '\u03bcs', 'usec', 'usecs', 'micros', 'microsecond', 'microseconds'],
  ms: ['msec', 'msecs', 'millis', 'millisecond', 'milliseconds'],
  s: ['sec', 'secs', 'second', 'seconds'],
  m: ['min', 'mins', 'minute', 'minutes'],
  h: ['hr', 'hrs', 'hour', 'hours'],
};
const spellingsUs = new Map(
  [...unitsUs].flatMap(([unit, us]) => [unit, ...(unitWords[unit] ?? [])].map((word) => [word, us] as const)),
);
const unitsBytes = new Map<string, bigint>([
  ['B', 1n],
  ['KB', 1_000n],
  ['KiB', 1_024n],
  ['MB', 1_000_000n],
  ['MiB', 1_048_576n],
  ['GB', 1_000_000_000n],
  ['GiB', 1_073_741_824n],
]);
export const gigabytesMax = 1_000_000n;
export const hoursMax = 1_000_000n;
/** The largest denominator of odds: `Random.below` takes limits up to 2^32. */
const outOfMax = 2n ** 32n;
/** More digits than any valid value needs. The limit keeps the arithmetic fast. */
const digitsMax = 40;

/** A duration without a sign, as part of a regular expression. */
const durationPattern = `\\d+(?:\\.\\d+)?\\s*(?:${[...spellingsUs.keys()].join('|')})`;

/** Regular expressions for JSON Schema, which can only approximate the functions below. */
export const patterns = {
  duration: `^${durationPattern}$`,
  signedDuration: `^-?${durationPattern}$`,
  size: '^\\d+(\\.\\d+)?\\s*([KMG]i?)?B$',
  rate: '^\\d+(\\.\\d+)?\\s*([KMG]i?)?B/s$',
  odds: '^(\\d+(\\.\\d+)?%?|\\d+/\\d+)$',
  ppm: '^-?(\\d{1,6}ppm|\\d{1,2}(\\.\\d{1,4})?%)$',
};

const failed = (problem: ProblemDetails): Reading<never> => ({ ok: false, problem });

/** A value that is not written in the expected notation. `message` defaults to `"soon" is not a duration`. */
function invalid(
  notation: Notation,
  value: unknown,
  { message, hint }: { readonly message?: string; readonly hint?: string } = {},
): ProblemDetails {
  const { noun, hint: usual } = notations[notation];
  return {
    code: 'invalid-value',
    expected: [notation],
    message: `${shown(value)} ${message ?? `is not ${noun}`}`,
    hint: hint ?? usual,
  };
}

/** A value that is not text, where a text with a unit is expected. */
export function notText(notation: Notation, value: unknown): ProblemDetails {
  if (typeof value !== 'number') return invalid(notation, value);
  return invalid(notation, value, withoutUnit(notation, String(value)));
}

const withoutUnit = (notation: Notation, number: string) => ({
  message: 'has no unit',
  hint: notation === 'duration' ? `write ${number}ms or ${number}s` : undefined,
});

/** Reads `5s`, `1.5ms`, `80 us`, `2m` or `1.5 hours` as whole microseconds; `signed` allows `-30s`. */
export function parseDuration(text: string, signed = false): Reading<number> {
  const isNegative = text.startsWith('-');
  const reading = parseAmount(isNegative ? text.slice(1) : text, text, 'duration', spellingsUs);
  if (!reading.ok) return reading;
  const us = reading.value;
  if (us > hoursMax * 3_600_000_000n) {
    return failed({
      code: 'out-of-range',
      max: `${hoursMax}h`,
      message: `${shown(text)} is longer than ${hoursMax}h`,
    });
  }
  if (!isNegative || us === 0n) return { ok: true, value: Number(us) };
  if (signed) return { ok: true, value: -Number(us) };
  return failed({ code: 'out-of-range', min: '0s', message: `${shown(text)} is negative` });
}

/** Reads `64KB`, `1.5MB`, `512B` or `1GiB` as whole bytes. */
export function parseSize(text: string): Reading<number> {
  return parseBytes(text, text, 'size');
}

/** Reads `1MB/s` as whole bytes per second. */
export function parseRate(text: string): Reading<number> {
  if (text.endsWith('/s')) return parseBytes(text.slice(0, -2), text, 'rate');
  const hint = parseSize(text).ok ? `write ${text}/s` : undefined;
  return failed(invalid('rate', text, { hint }));
}

function parseBytes(size: string, text: string, notation: 'size' | 'rate'): Reading<number> {
  const reading = parseAmount(size, text, notation, unitsBytes);
  if (!reading.ok) return reading;
  if (reading.value <= gigabytesMax * 1_000_000_000n) return { ok: true, value: Number(reading.value) };
  return failed({
    code: 'out-of-range',
    max: `${gigabytesMax}GB`,
    message: `${shown(text)} is more than ${gigabytesMax}GB`,
  });
}

/** Reads a decimal number with a unit. Problems quote `text`, the value as a whole. */
function parseAmount(
  amount: string,
  text: string,
  notation: Notation,
  units: ReadonlyMap<string, bigint>,
): Reading<bigint> {
  const [, whole, fraction = '', unit = ''] = /^(\d+)(?:\.(\d+))?\s*([^\d\s]\D*)?$/.exec(amount) ?? [];
  if (whole === undefined) return failed(invalid(notation, text));
  if (unit === '') return failed(invalid(notation, text, withoutUnit(notation, text)));
  const size = units.get(unit);
  if (size === undefined)
    return failed(invalid(notation, text, { message: `has the unknown unit "${unit}"` }));
  if (whole.length + fraction.length > digitsMax) return failed(tooManyDigits(notation, text));
  const scaled = BigInt(whole + fraction) * size;
  const divisor = 10n ** BigInt(fraction.length);
  if (scaled % divisor === 0n) return { ok: true, value: scaled / divisor };
  const [smallest] = units.keys();
  return failed(invalid(notation, text, { message: `is not a multiple of 1${smallest}`, hint: 'round it' }));
}

const tooManyDigits = (notation: Notation, value: unknown): ProblemDetails =>
  invalid(notation, value, { message: 'has too many digits', hint: 'round it' });

/** Reads `5%`, `0.5%`, `0.05` or `1/20` as a reduced ratio from 0 to 1. */
export function parseOdds(input: string | number): Reading<Ratio> {
  const text = String(input);
  const isPercentage = text.endsWith('%');
  const number = isPercentage ? text.slice(0, -1) : text;
  const ratio = parseFraction(text) ?? parseDecimal(number, isPercentage ? 2 : 0);
  if (ratio === undefined) {
    if (!(Number(number) < 0)) return failed(invalid('odds', input));
    return failed({ code: 'out-of-range', min: 0, max: 1, message: `${shown(input)} is negative` });
  }
  const [hits, outOf] = ratio;
  if (hits <= outOf) return reduced('odds', input, ratio);
  const isPercentageMeant = !isPercentage && parseFraction(text) === undefined;
  return failed({
    code: 'out-of-range',
    min: 0,
    max: 1,
    message: `${shown(input)} is more than ${isPercentage ? '100%' : 1}`,
    hint: isPercentageMeant ? `write ${text}% for ${text} out of 100` : undefined,
  });
}

/** Reads a decimal number from 0 as a reduced ratio: 1.5 is `[3, 2]`. */
export function parseRatio(input: number): Reading<Ratio> {
  const ratio = parseDecimal(String(input), 0);
  if (ratio !== undefined && ratio[0] <= outOfMax) return reduced('odds', input, ratio);
  const message = `${input} is not a number from 0 to ${outOfMax}`;
  return failed({ code: 'out-of-range', min: 0, max: Number(outOfMax), message });
}

function reduced(
  notation: Notation,
  input: unknown,
  [hits, outOf]: readonly [bigint, bigint],
): Reading<Ratio> {
  const divisor = greatestCommonDivisor(hits, outOf);
  if (outOf / divisor > outOfMax) return failed(tooManyDigits(notation, input));
  return { ok: true, value: [Number(hits / divisor), Number(outOf / divisor)] };
}

/** Digits with an optional fraction and exponent (JavaScript prints small numbers with one), divided by 10^`shift`. */
function parseDecimal(text: string, shift: number): [bigint, bigint] | undefined {
  const [, whole, fraction = '', exponent = '0'] = /^(\d+)(?:\.(\d+))?(?:e([+-]\d{1,3}))?$/.exec(text) ?? [];
  if (whole === undefined || whole.length + fraction.length > digitsMax) return undefined;
  const decimals = fraction.length + shift - Number(exponent);
  const digits = BigInt(whole + fraction);
  return decimals >= 0 ? [digits, 10n ** BigInt(decimals)] : [digits * 10n ** BigInt(-decimals), 1n];
}

function parseFraction(text: string): [bigint, bigint] | undefined {
  const [, hits, outOf] = /^(\d{1,10})\/(\d{1,10})$/.exec(text) ?? [];
  if (hits === undefined || outOf === undefined || Number(outOf) === 0) return undefined;
  return [BigInt(hits), BigInt(outOf)];
}

function greatestCommonDivisor(a: bigint, b: bigint): bigint {
  return b === 0n ? a : greatestCommonDivisor(b, a % b);
}

/** Reads `100ppm`, `-5000ppm` or `2%` as parts per million. */
export function parsePpm(text: string): Reading<number> {
  if (!new RegExp(patterns.ppm).test(text)) return failed(invalid('ppm', text));
  return { ok: true, value: Math.round(Number.parseFloat(text) * (text.endsWith('%') ? 10_000 : 1)) };
}

export const formatPpm = (ppm: number): string => `${ppm}ppm`;

/** Writes whole microseconds with the largest unit that needs at most three decimals: `1.5ms`, `90s`, `2h`. */
export function formatDuration(us: number): string {
  if (us === 0) return '0s';
  if (us < 0) return `-${formatDuration(-us)}`;
  if (us % 3_600_000_000 === 0) return `${us / 3_600_000_000}h`;
  if (us % 60_000_000 === 0) return `${us / 60_000_000}m`;
  if (us >= 1_000_000 && us % 1_000 === 0) return `${us / 1_000_000}s`;
  // Larger numbers could be rounded by the division.
  if (us >= 1_000 && us < 1e12) return `${us / 1_000}ms`;
  return `${us}us`;
}

/** Writes whole bytes with the largest decimal unit that needs at most three decimals: `64KB`, `1.5MB`, `4097B`. */
export function formatSize(bytes: number): string {
  if (bytes >= 1_000_000_000 && bytes % 1_000_000 === 0) return `${bytes / 1_000_000_000}GB`;
  if (bytes >= 1_000_000 && bytes % 1_000 === 0) return `${bytes / 1_000_000}MB`;
  // Larger numbers could be rounded by the division.
  if (bytes >= 1_000 && bytes < 1e12) return `${bytes / 1_000}KB`;
  return `${bytes}B`;
}

export const formatRate = (bytesPerSecond: number): string => `${formatSize(bytesPerSecond)}/s`;

/** Writes odds as a percentage if at most six decimals are exact (`0.5%`), otherwise as a fraction (`1/3`). */
export function formatOdds([hits, outOf]: Ratio): string {
  const scaled = BigInt(hits) * 100_000_000n;
  if (scaled % BigInt(outOf) !== 0n) return `${hits}/${outOf}`;
  const digits = String(scaled / BigInt(outOf)).padStart(7, '0');
  const decimals = digits.slice(-6).replace(/0+$/, '');
  return `${digits.slice(0, -6)}${decimals && `.${decimals}`}%`;
}

/** A value as messages quote it: text and numbers as they are, anything else by its type. */
export function shown(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}…` : value);
  if (Array.isArray(value)) return 'a list';
  if (value === null || value === undefined) return 'nothing';
  return typeof value === 'object' ? 'a map' : String(value);
}

/** A whole number with two significant digits at most. */
export function rounded(value: number): number {
  let unit = 1;
  while (value / unit >= 100) unit *= 10;
  return Math.round(value / unit) * unit;
}
