/**
 * Checks timestamps derived from the current time. If a value has a constant offset from the clock in the serial runs, it must have the
 * same offset when requests race; this catches a lost extension of a subscription, for example. Merely looking like a time never exempts a
 * value from comparison.
 */

import type { Observed } from '../observation.ts';
import { type FieldPath, leavesOf, type Mismatch, Varying } from './noise.ts';
import type { ComparedResult } from './result.ts';

/** Tolerances for comparing clock offsets, on top of the runs' durations: between serial runs, and between a serial run and a race. */
const slackMs = { serial: 2_000, collision: 60_000 };
/** The minimum number of serial runs needed to tell that a value follows the clock. */
const samplesMin = 2;

const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const isoPattern = /^(\d{4})-(\d\d?)-(\d\d)[T ](\d\d):(\d\d):([\d.]+) ?(?:Z|([+-])(\d\d):?(\d\d)?)?$/;

/**
 * Parses a time into Unix milliseconds, or returns NaN. It accepts ISO 8601, SQL and HTTP dates, and this century's Unix times in seconds
 * or milliseconds.
 */
export function timeOf(value: unknown): number {
  const text = String(value);
  if (/^[1-3]\d{9}(\.\d+)?$/.test(text)) return 1000 * Number(text);
  if (/^[1-3]\d{12}(\.\d+)?$/.test(text)) return Number(text);
  const [, day, month = '', year, clock] = /^\w{3}, (\d\d) (\w{3}) (\d{4}) (\S+) GMT$/.exec(text) ?? [];
  const iso = clock === undefined ? text : `${year}-${months.indexOf(month) + 1}-${day} ${clock}`;
  const [, ...parts] = isoPattern.exec(iso) ?? [];
  const [y, mo, d, h, mi, s] = parts.map(Number);
  const [sign, zoneHours = 0, zoneMinutes = 0] = parts.slice(6);
  const zoneMs = (sign === '-' ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes)) * 60_000;
  return Date.UTC(y!, mo! - 1, d, h, mi) + 1000 * s! - zoneMs;
}

export const isTime = (value: unknown): boolean => !Number.isNaN(timeOf(value));

interface Distance {
  readonly field: FieldPath;
  readonly value: unknown;
  /** The value's offset from the start of the experiment, plus a constant that is the same in all runs. */
  readonly ms: number;
}

/** The times in each field, the earliest first. */
function distancesIn(result: ComparedResult, { periodUs: [fromUs] }: Observed): Map<string, Distance[]> {
  const all = leavesOf(result).map((leaf) => ({ ...leaf, ms: timeOf(leaf.value) - fromUs / 1000 }));
  const sorted = all.filter(({ ms }) => !Number.isNaN(ms)).sort((left, right) => left.ms - right.ms);
  return Map.groupBy(sorted, ({ field }) => field.join());
}

const durationMsOf = ({ periodUs: [fromUs, toUs] }: Observed): number => (toUs - fromUs) / 1000;

/**
 * Finds times that have a constant clock offset in all serial runs, but a very different one in `seen`. Each mismatch's path begins with
 * `answers`, `probes` or `data`.
 */
export function wrongTimes(
  seen: Observed,
  result: ComparedResult,
  serial: { samples: readonly Observed[]; results: readonly ComparedResult[]; template: ComparedResult },
): Mismatch[] {
  const { samples, results, template } = serial;
  if (samples.length < samplesMin) return [];
  const [first, ...others] = results.map((each, at) => distancesIn(each, samples[at]!));
  const observed = distancesIn(result, seen);
  const longestMs = Math.max(...samples.map(durationMsOf));
  const fields = leavesOf(template).flatMap(({ field, value }) =>
    value instanceof Varying ? field.join() : [],
  );
  return [...new Set(fields)].flatMap((name) => {
    const usual = first!.get(name) ?? [];
    const columns = [...others, observed].map((each) => each.get(name) ?? []);
    if (columns.some(({ length }) => length !== usual.length)) return [];
    const actual = columns.pop()!;
    const at = usual.findIndex(
      ({ ms }, place) =>
        columns.every((column) => Math.abs(column[place]!.ms - ms) <= longestMs + slackMs.serial) &&
        Math.abs(actual[place]!.ms - ms) > longestMs + durationMsOf(seen) + slackMs.collision,
    );
    return at < 0 ? [] : { field: usual[at]!.field, serial: usual[at]!.value, observed: actual[at]!.value };
  });
}
