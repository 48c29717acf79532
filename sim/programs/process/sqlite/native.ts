/** What the simulation needs from a real connection, whichever library has opened it. Programs notice none of these calls. */
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';

export interface NativeConnection {
  readonly isInTransaction: boolean;
  /** Integers are returned as `bigint`. */
  rows(sql: string, parameters?: readonly unknown[]): Record<string, Untyped>[];
  /** For a statement that returns no rows. */
  run(sql: string, parameters: readonly unknown[]): void;
  exec(sql: string): void;
  /** Adds a function with any number of arguments, which gets integers as `bigint`. */
  define(name: string, compute: (...values: Untyped[]) => unknown, isDeterministic: boolean): void;
  /** Rolls back what is not committed. Does nothing if it is closed already. */
  close(): void;
}

/** Opens a real file, or `:memory:`. */
export type OpenNative = (file: string) => NativeConnection;

/** Replaces a method on a native object, which must remain the receiver of its other methods. */
export function override(
  object: Untyped,
  name: string | symbol,
  method: (original: Untyped, ...args: Untyped[]) => unknown,
): void {
  if (object[name] === undefined) return;
  const value = method.bind(undefined, object[name].bind(object));
  Object.defineProperty(object, name, { value, writable: true, configurable: true });
}
