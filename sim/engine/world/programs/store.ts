/** What each store of a world implements, so that `trackChanges` can tell what has changed and undo it. */
import type { DataStore } from './accesses.ts';

export interface Change {
  readonly store: DataStore;
  /** Named as in the reads and writes of accesses: `db/account`, `cache/user:7`, `app/data/a.json`, or the name of a mock. */
  readonly place: string;
  /** Only for SQL: the columns and values of the primary key. Absent if the table has none. */
  readonly key?: Readonly<Record<string, unknown>>;
  /** Only for Postgres: the schema of the table, unless that is `public`. */
  readonly schema?: string;
  /** Plain JSON data. Absent if it did not exist. */
  readonly before?: unknown;
  /** Plain JSON data. Absent if it no longer exists. */
  readonly after?: unknown;
  /** Only for a key that expires: how long it still has to live, or would have if it had not been removed. */
  readonly lifetimeMs?: number;
}

/** Tracking begins with the first `save`. */
export interface Store {
  /**
   * The net committed changes since the saved state, in a deterministic order. Can be called repeatedly.
   * @throws Error with a `code`: a store is not available
   */
  changes(): Change[];
  /**
   * Returns to the saved state, except that sequences keep running. Never waits, and returns false if it was not completely possible:
   * a schema differs from the saved one, a lock is held, or a server is down.
   */
  undo(): boolean;
  /**
   * Makes the present state the saved one.
   * @throws Error with a `code`: a store is not available, or a lock is held; a later attempt may succeed
   */
  save(): void;
  /** Like `undo`, but returns to the first state that was saved, and makes that the saved one again. */
  reset(): boolean;
  /** Leaves out some of the ids that it would hand out next. */
  skipIds?(count: number): void;
}

/** Treats several stores as one. If one of them cannot be undone, the others still are. */
export const combinedStore = (stores: () => readonly Store[]): Required<Store> => ({
  skipIds(count) {
    for (const store of stores()) store.skipIds?.(count);
  },
  changes: () => stores().flatMap((store) => store.changes()),
  undo: () => stores().filter((store) => !store.undo()).length === 0,
  reset: () => stores().filter((store) => !store.reset()).length === 0,
  save() {
    for (const store of stores()) store.save();
  },
});

/** A row that a table has lost (`before`) or gained (`after`). */
export interface RowVersion {
  readonly side: 'before' | 'after';
  readonly row: Readonly<Record<string, unknown>>;
}

/** Pairs the versions of one table by their key, and drops those that cancel out. The result does not depend on their order. */
export function rowChanges(
  table: Pick<Change, 'store' | 'place' | 'schema'>,
  keyColumns: readonly string[],
  versions: readonly RowVersion[],
): Change[] {
  const byKey = new Map<string, Change[]>();
  for (const { side, row } of versions) {
    const key = keyColumns.length > 0 && Object.fromEntries(keyColumns.map((name) => [name, row[name]]));
    // With padding, the id 9 comes before 10.
    const id = JSON.stringify(key || row).replace(/(?<=":)\d+/g, (digits) => digits.padStart(16));
    const changes = byKey.get(id) ?? [];
    const other = changes.at(-1)?.[side] === undefined ? changes.pop() : undefined;
    const change: Change = { ...table, ...(key && { key }), ...other, [side]: row };
    if (JSON.stringify(change.before) !== JSON.stringify(change.after)) changes.push(change);
    byKey.set(id, changes);
  }
  return [...byKey.keys()].sort().flatMap((id) => byKey.get(id)!);
}
