/** Recognises ids, times and tokens by what their values look like. The name of a field never counts. */

const uuid = '[\\da-f]{8}(?:-[\\da-f]{4}){3}-[\\da-f]{12}';

const [onlyUuid, anyUuid] = [new RegExp(`^${uuid}$`, 'i'), new RegExp(uuid, 'gi')];

const isUuid = (text: string): boolean => onlyUuid.test(text);

/** Whether it is a time of the next years since 1970, in seconds, milliseconds or microseconds. */
export const isEpochTime = (value: number): boolean =>
  [1, 1e3, 1e6].some((unit) => value >= 1.7e9 * unit && value <= 2.1e9 * unit);

/** Twelve letters and digits in a row, with both among them: no word, and no number. */
const hasRandomPart = (word: string): boolean =>
  (word.match(/[a-z\d]{12,}/gi) ?? []).some((part) => /\d/.test(part) && /[a-z]/i.test(part));

/** The text with `*` in place of UUIDs, times of day, tokens and hashes. */
export const withoutVolatileParts = (text: string): string =>
  text
    .replace(anyUuid, '*')
    .replace(/\d\d?:\d\d:\d\d(\.\d+)?/g, '*')
    .replace(/[\w+=.$-]{12,}/g, (word) => (hasRandomPart(word) ? '*' : word))
    .replace(/\d{10,16}/g, (digits) => (isEpochTime(Number(digits)) ? '*' : digits));

const date = /\d{4}-\d\d-\d\d/g;
const namedDate = /[A-Z][a-z]{2},? (?:\d\d [A-Z][a-z]{2}|[A-Z][a-z]{2} \d\d) \d{4}/g;
const dayMs = 86_400_000;

export const datesIn = (text: string): string[] => text.match(date) ?? [];

/** Runs begin at midnight, so a clock that is slightly behind shows the day before. */
export const areAdjacentDates = (left: string, right: string): boolean =>
  Math.abs(new Date(left).getTime() - new Date(right).getTime()) <= dayMs;

/** The text with `*` in place of dates, also those of HTTP and of `Date.prototype.toString`. */
export const withoutDates = (text: string): string => text.replace(date, '*').replace(namedDate, '*');

/** What the clocks of a run may show, in milliseconds since 1970. It begins at midnight. */
export interface ClockRange {
  readonly fromMs: number;
  readonly toMs: number;
}

const timeParts = new RegExp(String.raw`${date.source}|${namedDate.source}|\d\d?:\d\d:\d\d|\d{10,16}`, 'g');

function isInRange(part: string, { fromMs, toMs }: ClockRange): boolean {
  const timesMs = /^\d+$/.test(part)
    ? [1e3, 1, 1e-3].map((unitMs) => Number(part) * unitMs)
    : [fromMs + part.split(':').reduce((seconds, digits) => seconds * 60 + Number(digits), 0) * 1e3];
  return timesMs.some((timeMs) => fromMs <= timeMs && timeMs <= toMs);
}

/** Whether the times in two texts differ only as two readings of such a clock do. Other dates never count as that. */
export function areClockReadings(left: string, right: string, range: ClockRange): boolean {
  const [parts = [], others = []] = [left, right].map((text) =>
    [...(text.match(timeParts) ?? [])].filter(hasTime),
  );
  return parts.every((part, index) => {
    const other = others[index] ?? part;
    return part === other || (isInRange(part, range) && isInRange(other, range));
  });
}

/** Whether a text is one random word, short enough to be an id. Longer ones are tokens, which often contain a time. */
export const isRandomWord = (text: string): boolean =>
  isUuid(text) || (/^[\w-]{12,64}$/.test(text) && hasRandomPart(text));

export const hasTime = (text: string): boolean =>
  /\d\d?:\d\d:\d\d/.test(text) ||
  withoutDates(text) !== text ||
  (text.match(/\d{10,16}/g) ?? []).map(Number).some(isEpochTime);

/** A whole number, perhaps inside a word: `7`, `"7"`, `"INV-0007"`, `"/orders/7"`. */
export interface Numbered {
  readonly number: number;
  /** The text without that number. */
  readonly rest: string;
}

/** The last number in a value that may come from a sequence. Undefined for any other value. */
export function numberedOf(value: unknown): Numbered | undefined {
  if (typeof value !== 'string' && typeof value !== 'number') return undefined;
  const text = String(value);
  const [, before = '', digits, after = ''] = /^(\S{0,100}?)(\d{1,15})([^\d\s]{0,100})$/.exec(text) ?? [];
  const isOther = typeof value === 'number' ? before !== '' : isRandomWord(text) || hasTime(text);
  return digits === undefined || isOther ? undefined : { number: Number(digits), rest: `${before}#${after}` };
}

/** Whether two values that a field had in two serial runs look like ids that were drawn at random. */
export function lookRandom(left: unknown, right: unknown): boolean {
  if (typeof left === 'number' && typeof right === 'number')
    return (
      [left, right].every((value) => Number.isInteger(value) && value >= 10_000) &&
      Math.abs(left - right) >= 1_000
    );
  return (
    [left, right].every((value) => typeof value === 'string' && /^[\w-]{6,64}$/.test(value)) &&
    lookVolatile(left, right)
  );
}

/** Whether two such values look like ids, times or tokens, or like texts that differ only in those. */
export function lookVolatile(left: unknown, right: unknown): boolean {
  if (typeof left === 'number' && typeof right === 'number')
    return Math.min(left, right) >= 1e9 || lookRandom(left, right);
  if (typeof left !== 'string' || typeof right !== 'string') return false;
  const [words, others] = [left.split(/[\s"'<>]+/), right.split(/[\s"'<>]+/)];
  const isCode = (word: string) => word.length >= 5 && /\d|[a-z][A-Z]/.test(word);
  return (
    words.length === others.length &&
    words.every((word, index) => word === others[index] || isCode(word) || isCode(others[index]!))
  );
}
