/** Replaces the functions of SQLite that read the real clock or real randomness. A connection may override built-in functions. */
import type { NativeConnection } from './native.ts';

export interface SqlEnvironment {
  nowMs(): number;
  randomBytes(length: number): Buffer;
  /** Called when a statement converts to or from local time, which is taken to be UTC. It may throw. */
  onLocalTime?(): void;
  /** A connection whose functions are still the built-in ones. */
  original(): NativeConnection;
}

/** The functions for dates read a blob as text. */
const is = (pattern: RegExp, value: unknown): boolean =>
  pattern.test(String(ArrayBuffer.isView(value) ? Buffer.from(value as Uint8Array) : value));

export function overrideFunctions(native: NativeConnection, environment: SqlEnvironment): void {
  const { nowMs, randomBytes, onLocalTime, original } = environment;
  const pinned = (time: unknown) => (is(/^now$/i, time) ? new Date(nowMs()).toISOString() : time);
  const builtin = (name: string, values: readonly unknown[]) =>
    original().rows(`select ${name}(${values.map(() => '?')}) as value`, values)[0]!.value;

  function withTime([time = 'now', ...modifiers]: readonly unknown[]): unknown[] {
    if (is(/^subsec(ond)?$/i, time)) return withTime(['now', time, ...modifiers]);
    // SQLite would convert with the time zone of the real machine.
    const kept = modifiers.filter((modifier) => !is(/^(localtime|utc)$/i, modifier));
    if (kept.length < modifiers.length) onLocalTime?.();
    return [pinned(time), ...kept];
  }

  native.define('random', () => randomBytes(8).readBigInt64LE(), false);
  native.define('randomblob', (length) => randomBytes(Math.max(1, Number(length) || 0)), false);
  for (const [keyword, name] of Object.entries({ timestamp: 'datetime', date: 'date', time: 'time' }))
    native.define(`current_${keyword}`, () => builtin(name, withTime([])), false);
  // Indexes and generated columns accept only functions that are marked as deterministic.
  for (const name of ['date', 'time', 'datetime', 'julianday', 'unixepoch'])
    native.define(name, (...values) => builtin(name, withTime(values)), true);
  native.define('strftime', (format, ...values) => builtin('strftime', [format, ...withTime(values)]), true);
  native.define('timediff', (...times) => builtin('timediff', times.map(pinned)), true);
}
