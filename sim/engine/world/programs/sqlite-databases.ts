/** The SQLite databases that programs have opened. `sim/programs/process/sqlite` implements them. */
import { type Change, type RowVersion, rowChanges, type Store } from './store.ts';

export interface SqliteDatabase {
  readonly store: Store;
  /** See `ProcessHost.diskName`. */
  readonly diskName: string;
  /** The machines that have opened it. */
  readonly hosts: ReadonlySet<string>;
  /** Its path on those machines. Undefined if it is in memory or has been deleted. */
  path: string | undefined;
  /**
   * Runs a query on what is committed. Undefined if the database no longer exists.
   * @throws Error SQLite refuses it
   */
  queryNow(text: string, parameters: readonly unknown[]): object[] | undefined;
  /** The run is over. */
  release(): void;
}

export class SqliteDatabases {
  readonly all: SqliteDatabase[] = [];
  /** Grows whenever something may have been committed. */
  version = 0;
  /** How many connections have been opened. */
  connections = 0;
  /** Whether `trackChanges` has been called. */
  areTracked = false;

  /** See `rowChanges`. */
  changesAt(place: string, key: readonly string[], versions: readonly RowVersion[]): Change[] {
    return rowChanges({ store: 'sqlite', place }, key, versions);
  }

  /** Where programs see the databases on a disk. */
  pathsOn(disk: string): string[] {
    return this.all.flatMap(({ diskName, path }) => (diskName === disk ? (path ?? []) : []));
  }

  /**
   * The rows from all databases that have the tables of a query.
   * @param name a machine or its entry; undefined for all machines
   * @param hosts the machines that `name` stands for
   * @throws Error with the code `UNAVAILABLE` if a later attempt may succeed
   */
  queryNow(
    name: string | undefined,
    hosts: readonly string[],
    text: string,
    parameters: readonly unknown[] = [],
  ): object[] {
    let reason = `${name === undefined ? 'there is no Postgres, and no program has opened an' : `${name} has opened no`} SQLite database`;
    let rows: object[] | undefined;
    for (const database of this.all.filter((opened) => hosts.some((host) => opened.hosts.has(host)))) {
      try {
        const found = database.queryNow(text, parameters);
        if (found !== undefined) rows = [...(rows ?? []), ...found];
      } catch (error) {
        reason = (error as Error).message;
        if (/is locked|^no such column/.test(reason)) throw unavailable(reason);
        if (!reason.startsWith('no such table')) throw error;
      }
    }
    if (rows === undefined) throw unavailable(reason);
    return rows;
  }
}

const unavailable = (reason: string): Error => Object.assign(new Error(reason), { code: 'UNAVAILABLE' });
