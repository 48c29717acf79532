/** Recognises what differs from run to run although nothing is wrong: ids, timestamps and tokens. */

/** `bookingId` and `booking_id` are `booking id`. */
const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .replace(/[^a-z\d]+/gi, ' ')
    .trim()
    .toLowerCase();

/** Whether a field of this name may come from a sequence, which skips numbers after a rollback. */
export const isIdName = (name: string): boolean =>
  /(^| )(ids?|[ug]?uid|ulid|pk|number|no|nr|seq|sequence|serial|ref|reference)$/.test(wordsOf(name));

const isTimeOrTokenName = (name: string): boolean =>
  /(^| )(at|on|ts|ms|iat|exp|date|time|timestamp|uptime|took|ttl|age|expires|expiry|elapsed|duration|latency|seconds|created|updated|modified|token|secret|nonce|salt|hash|etag|cursor|signature|pid|host|hostname|instance)( |$)/.test(
    wordsOf(name),
  );

const uuid = '[\\da-f]{8}(?:-[\\da-f]{4}){3}-[\\da-f]{12}';

export const isUuid = (text: string): boolean => new RegExp(`^${uuid}$`, 'i').test(text);

/** Whether it is a time of the next years since 1970, in seconds, milliseconds or microseconds. */
export const isEpochTime = (value: number): boolean =>
  [1, 1e3, 1e6].some((unit) => value >= 1.7e9 * unit && value <= 2.1e9 * unit);

/** Twelve letters and digits in a row, with both among them: no word, and no number. */
const hasRandomPart = (word: string): boolean =>
  (word.match(/[a-z\d]{12,}/gi) ?? []).some((part) => /\d/.test(part) && /[a-z]/i.test(part));

/** The text with `*` in place of UUIDs, times of day, tokens and hashes. */
export const withoutVolatileParts = (text: string): string =>
  text
    .replace(new RegExp(uuid, 'gi'), '*')
    .replace(/\d\d?:\d\d:\d\d(\.\d+)?/g, '*')
    .replace(/[\w+=.$-]{12,}/g, (word) => (hasRandomPart(word) ? '*' : word))
    .replace(/\d{10,16}/g, (digits) => (isEpochTime(Number(digits)) ? '*' : digits));

const date = /\d{4}-\d\d-\d\d/g;
const dayMs = 86_400_000;

export const datesIn = (text: string): string[] => text.match(date) ?? [];

/** Runs begin at midnight, so a clock that is slightly behind shows the day before. */
export const areAdjacentDates = (one: string, other: string): boolean =>
  Math.abs(new Date(one).getTime() - new Date(other).getTime()) <= dayMs;

/** The text with `*` in place of dates, also those of HTTP and of `Date.prototype.toString`. */
export const withoutDates = (text: string): string =>
  text.replace(date, '*').replace(/[A-Z][a-z]{2},? (\d\d [A-Z][a-z]{2}|[A-Z][a-z]{2} \d\d) \d{4}/g, '*');

/** A value as JSON, without its ids, timestamps and tokens. What corresponds in two runs has the same. */
export const stablePartOf = (value: unknown): string =>
  withoutDates(
    withoutVolatileParts(
      JSON.stringify(value, (name, part) => (isIdName(name) || isTimeOrTokenName(name) ? undefined : part)),
    ),
  );

/** Whether two values that one field had in two serial runs look like ids, timestamps or tokens. */
export function looksVolatile(name: string, one: unknown, other: unknown): boolean {
  if (typeof one !== typeof other || (typeof one !== 'string' && typeof one !== 'number')) return false;
  if (isIdName(name) || isTimeOrTokenName(name)) return true;
  if (typeof one === 'number') return Math.min(one, other as number) >= 1e9;
  const [words, others] = [one.split(/[\s"'<>]+/), (other as string).split(/[\s"'<>]+/)];
  const isCode = (word: string) => word.length >= 5 && /\d|[a-z][A-Z]/.test(word);
  return (
    words.length === others.length &&
    words.every((word, index) => word === others[index] || isCode(word) || isCode(others[index]!))
  );
}
