/** Random durations in the notation of scenario files. */
import * as fc from 'fast-check';
import { parseDuration } from '../../engine/index.ts';

/** Whole milliseconds, in steps of 10 where the range allows. Shrinks to smaller times. */
export function milliseconds(min: number, max: number): fc.Arbitrary<string> {
  if (max - min < 100) return fc.integer({ min, max }).map((ms) => `${ms}ms`);
  const steps = fc.integer({ min: Math.ceil(min / 10), max: Math.floor(max / 10) });
  return steps.map((step) => `${step * 10}ms`);
}

/** @throws TypeError this is not a duration, or it is too short */
export function millisecondsIn(duration: string, minMs = 1): number {
  const reading = parseDuration(duration);
  if (!reading.ok) {
    const { message, hint } = reading.problem;
    throw new TypeError(hint === undefined ? message : `${message} (${hint})`);
  }
  const ms = Math.floor(reading.value / 1000);
  if (ms < minMs) throw new TypeError(`${duration} is too short: nothing could happen in it`);
  return ms;
}

/** `1500ms` comes before `2000ms`. */
export const byTime = <T extends { readonly at?: string }>(left: T, right: T): number =>
  Number.parseInt(left.at ?? '0', 10) - Number.parseInt(right.at ?? '0', 10);
