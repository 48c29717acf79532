/** What the simulation needs from a real connection, whichever library has opened it. Programs notice none of these calls. */

/** An object or a value of a library for SQLite. */
// biome-ignore lint/suspicious/noExplicitAny: each library has types of its own, and those of values depend on the statement
export type Native = any;

export interface NativeConnection {
  readonly isInTransaction: boolean;
  /** Integers are returned as `bigint`. */
  rows(sql: string, parameters?: readonly unknown[]): Record<string, Native>[];
  /** For a statement that returns no rows. */
  run(sql: string, parameters: readonly unknown[]): void;
  exec(sql: string): void;
  /** Adds a function with any number of arguments, which gets integers as `bigint`. */
  define(name: string, compute: (...values: Native[]) => unknown, isDeterministic: boolean): void;
  /** Rolls back what is not committed. Does nothing if it is closed already. */
  close(): void;
}

/** Opens a real file, or `:memory:`. */
export type OpenNative = (file: string) => NativeConnection;

/** Replaces a method on a native object, which must remain the receiver of its other methods. */
export function override(
  object: Native,
  name: string | symbol,
  method: (original: Native, ...args: Native[]) => unknown,
): void {
  if (object[name] === undefined) return;
  const value = method.bind(undefined, object[name].bind(object));
  Object.defineProperty(object, name, { value, writable: true, configurable: true });
}
