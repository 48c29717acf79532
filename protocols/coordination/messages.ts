/** What clients ask of the store, and what it answers: plain data. */

import {
  both,
  count,
  either,
  integer,
  list,
  nullable,
  object,
  optional,
  type Shape,
  scalar,
  text,
  variants,
} from '../building-blocks/shape.ts';
import type { Value } from '../clients.ts';

/** A key and its value. */
export type Item = {
  readonly key: string;
  readonly value: string | number;
  /** The revision at which the value last changed. */
  readonly revision: number;
  /** The revision at which the key was created. A key that is deleted and written again counts as new. */
  readonly created: number;
  /** The session that owns the key, or `null` if the key is persistent. The key is deleted when its session ends. */
  readonly session: string | null;
};

/** A condition that a transaction tests in order to choose between `do` and `else`. */
export type Condition =
  /** The key or folder has not changed after this revision. */
  | { readonly key: string; readonly revision: number }
  /** The key has this value; null: it does not exist, or the folder is empty. */
  | { readonly key: string; readonly value: Value };

/**
 * One action in a transaction. A name that ends in `/` is a folder, and refers to all keys with that prefix. The empty string
 * refers to all keys.
 */
export type Action =
  /**
   * Stores a value; the result is the key. A put to a folder creates a new key in it, which is numbered by the revision, so
   * that the order of the keys is that of their creation.
   */
  | {
      readonly kind: 'put';
      readonly key: string;
      readonly value: string | number;
      readonly session?: string | undefined;
    }
  /** Deletes a key or a folder; the result is the number of keys. */
  | { readonly kind: 'delete'; readonly key: string }
  /** The result is a list of items, ordered by key. */
  | { readonly kind: 'get'; readonly key: string }
  /** Gives a key or a folder the contents that it had at a revision; the result is the number of keys that change. */
  | { readonly kind: 'restore'; readonly key: string; readonly revision: number }
  /** Opens a session, or renews it if it is open. */
  | { readonly kind: 'open'; readonly session: string; readonly ttlMs: number }
  /** Renews a session; the result says whether it was open. Never shortens it. */
  | { readonly kind: 'renew'; readonly session: string; readonly ttlMs: number }
  /** Ends a session and deletes its keys; the result says whether it was open. */
  | { readonly kind: 'close'; readonly session: string };

/** A group of actions that take effect atomically, optionally depending on conditions. */
export type Transaction = {
  /** The conditions to test. If they all hold, the transaction runs `do`. Otherwise, it runs `else`. */
  readonly if?: readonly Condition[] | undefined;
  readonly do: readonly Action[];
  readonly else?: readonly Action[] | undefined;
};

/** The reply to a transaction. */
export type Outcome = {
  /** Whether the conditions held. */
  readonly held: boolean;
  /** The revision of the store after the transaction. */
  readonly revision: number;
  /** The result of each action. */
  readonly results: readonly Result[];
};

/** The result of one action in a transaction. See `Action` for what each kind of action returns. */
export type Result = null | boolean | number | string | readonly Item[];

/** A change to a key. `value` is `null` if the key was deleted. */
export type Change = { readonly revision: number; readonly key: string; readonly value: Value };

/** What can be asked without changing anything. */
export type StoreQuery =
  | { readonly kind: 'get'; readonly key: string }
  /** All changes after a revision. If there are none, the answer comes after the next one, or after `waitMs`. */
  | {
      readonly kind: 'changes';
      readonly key: string;
      /** Null: from now on. */
      readonly after: number | null;
      readonly waitMs: number;
    }
  | { readonly kind: 'session'; readonly session: string };

/** Keys and their values, as they were at one revision of the store. */
export type Contents = { readonly revision: number; readonly items: readonly Item[] };

/** The changes up to a revision, or the last revision whose changes are gone. */
export type Changes =
  { readonly revision: number; readonly changes: readonly Change[] } | { readonly compacted: number };

/** The ttl of a session, how long it has been open, and how long it has left, in milliseconds; null if it is not open. */
export type SessionInfo = { readonly ttlMs: number; readonly openMs: number; readonly leftMs: number } | null;

/** A transaction that changed nothing, because of a mistake in it. */
export type Rejected = { readonly refused: string };

/** Whether a name stands for a key. */
export const covers = (name: string, key: string): boolean =>
  isFolder(name) ? key.startsWith(name) : key === name;

export const isFolder = (name: string): boolean => name === '' || name.endsWith('/');

const ttl = { session: text, ttlMs: integer(1, 86_400_000) };
const content: Shape<string | number> = (value) => (value === null ? ' is null' : scalar(value));
const actions = list(
  variants('kind', {
    put: object({ key: text, value: content, session: optional(text) }),
    delete: object({ key: text }),
    get: object({ key: text }),
    restore: object({ key: text, revision: count }),
    open: object(ttl),
    renew: object(ttl),
    close: object({ session: text }),
  }),
);
const condition = both(object({ key: text }), either(object({ revision: count }), object({ value: scalar })));

export const storeShapes: { readonly operation: Shape<Transaction>; readonly query: Shape<StoreQuery> } = {
  operation: object({ if: optional(list(condition)), do: actions, else: optional(actions) }),
  query: variants('kind', {
    get: object({ key: text }),
    changes: object({ key: text, after: nullable(count), waitMs: integer(0, 60_000) }),
    session: object({ session: text }),
  }),
};
