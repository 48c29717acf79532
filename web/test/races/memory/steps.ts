/**
 * The language of services in memory. A handler is a generator that yields whenever a real one would await something, so other requests
 * can get in between. The variables of a service are its memory: they survive an undo, and a crash loses them.
 *
 * The name of a place says where it is. `db/stock` is a table with one row, `cache/lock` is a key in Redis, and any other is a file.
 */

export type Step =
  /** Without `change`, it only reads. A change to `undefined` removes the value. */
  | {
      readonly type: 'access';
      readonly place: string;
      readonly change?: (old: never) => unknown;
      /** Whether it also counts as a change if it leaves the old value. */
      readonly isUnconditional?: boolean;
      readonly command?: 'insert';
      readonly lifetimeMs?: number | undefined;
    }
  | { readonly type: 'call'; readonly mock: string; readonly effect?: unknown }
  | { readonly type: 'tell'; readonly news: unknown }
  | { readonly type: 'sleep'; readonly ms: number }
  | { readonly type: 'until'; readonly holds: () => boolean }
  | { readonly type: 'spawn'; readonly steps: Steps<unknown> }
  | { readonly type: 'crash' };

export type Steps<T = void> = Generator<Step, T, unknown>;

/** A status, or a status with a body and perhaps a cookie. */
export type Reply = number | readonly [status: number, body: unknown, cookie?: string];

export interface Incoming {
  readonly client: string;
  /** The variables of the request. */
  readonly values: Readonly<Record<string, unknown>>;
  readonly cookie: string | undefined;
  readonly hasHungUp: boolean;
}

export interface Program {
  /** Its machine, such as `api2`. */
  readonly id: string;
  nowMs(): number;
  /** Returns another text each time. */
  randomId(): string;
}

export interface Process {
  /** By the name that the scenario gives the request. A handler that throws answers 500. */
  readonly handlers: Readonly<Record<string, (request: Incoming) => Reply | Steps<Reply>>>;
  /** Runs before the program listens. */
  start?(): Steps<unknown>;
  /** Receives what any replica tells. */
  hear?(news: unknown): void;
}

/** Is called for each start of each replica. */
export type Service = (program: Program) => Process;

function* perform<T = void>(step: Step): Steps<T> {
  return (yield step) as T;
}

/** An empty place reads as 0. */
export function* read<T = number>(place: string): Steps<T> {
  return ((yield { type: 'access', place }) ?? 0) as T;
}

export const write = (place: string, value: unknown, lifetimeMs?: number): Steps =>
  perform({ type: 'access', place, change: () => value, isUnconditional: value !== undefined, lifetimeMs });

export const remove = (place: string): Steps => write(place, undefined);

/** Changes a value in one step, and returns the old one. A change that returns the old value has no effect. */
export function* update<T = number>(place: string, change: (old: T) => T, lifetimeMs?: number): Steps<T> {
  const changed = (old: T | undefined) => {
    const value = change((old ?? 0) as T);
    return value === (old ?? 0) ? old : value;
  };
  return ((yield { type: 'access', place, change: changed, lifetimeMs }) ?? 0) as T;
}

export const increment = (place: string, by = 1): Steps<number> => update(place, (old) => old + by);

/** Adds to the list in a table, with a statement that counts as an insertion. */
export const insert = (place: string, value: unknown): Steps =>
  perform({ type: 'access', place, command: 'insert', change: (old: unknown[] = []) => [...old, value] });

/** Fills a place if it is empty, and returns whether it was. */
export function* claim(place: string, lifetimeMs?: number): Steps<boolean> {
  return (yield* update(place, (old) => old || 1, lifetimeMs)) === 0;
}

/** Calls a mock without an effect. */
export const ask = (mock: string): Steps => perform({ type: 'call', mock });

/** Calls a mock that keeps what it gets. It throws if the call fails or times out. */
export const send = (mock: string, effect: unknown): Steps => perform({ type: 'call', mock, effect });

/** Tells all replicas, including this one. */
export const tell = (news?: unknown): Steps => perform({ type: 'tell', news });

export const sleep = (ms: number): Steps => perform({ type: 'sleep', ms });

/** Waits for a condition on the memory of the program. */
export function* until(holds: () => boolean): Steps {
  if (!holds()) yield { type: 'until', holds };
}

/** Begins some work without waiting for it. */
export const spawn = (steps: Steps<unknown>): Steps => perform({ type: 'spawn', steps });

/** Ends the run as an uncaught error does. */
export const crash = (): Steps => perform({ type: 'crash' });

/** Returns a function that performs tasks one at a time. */
export function mutex() {
  let isLocked = false;
  return function* locked<T>(task: Steps<T>): Steps<T> {
    yield* until(() => !isLocked);
    isLocked = true;
    try {
      return yield* task;
    } finally {
      isLocked = false;
    }
  };
}

/** Returns a function that loads a value for the first caller, and lets the others wait for that, as a cached promise does. */
export function shared<T>(load: () => Steps<T>): () => Steps<T> {
  const locked = mutex();
  let loaded: { readonly value: T } | undefined;
  return () =>
    locked(
      (function* () {
        loaded ??= { value: yield* load() };
        return loaded.value;
      })(),
    );
}
