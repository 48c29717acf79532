/**
 * Reads and undoes the changes in an SQLite database. It keeps a copy of the saved rows, and temporary triggers on each connection say
 * which rows to compare with it. Nothing is added to the database itself.
 */
import type { SqliteDatabases } from '../../../engine/world/programs/sqlite-databases.ts';
import type { Change, Store } from '../../../engine/world/programs/store.ts';
import type { NativeConnection } from '../../../sandbox/guards/sqlite/native.ts';
import { changesSchema } from './read-write-set.ts';
import { noteFunction, quoted, SavedTable } from './saved-table.ts';
import type { SqlStatement } from './sql.ts';

/** A database, as the code that tracks its changes sees it. */
export interface TrackedDatabase {
  readonly diskName: string;
  readonly path: string | undefined;
  readonly exists: boolean;
  readonly connections: ReadonlySet<{ readonly native: NativeConnection }>;
  /** Closes the connections of programs that have ended. */
  closeAbandoned(): void;
  /** Runs a task on a connection outside any transaction. */
  withIdle<T>(task: (native: NativeConnection) => T): T;
  /** Like `withIdle`, on a connection that may write. */
  withWritable(task: (native: NativeConnection) => void): void;
}

const schemaOf = (native: NativeConnection): string =>
  native
    .rows("select sql from main.sqlite_master where name not glob 'sqlite_*' order by 1")
    .map(({ sql }) => sql)
    .join(';');

function succeeds(task: () => void): boolean {
  try {
    task();
    return true;
  } catch {
    return false;
  }
}

interface SavedDatabase {
  readonly schema: string;
  readonly path: string | undefined;
}

export class SqliteStore implements Store {
  readonly #database: TrackedDatabase;
  readonly #databases: SqliteDatabases;
  readonly #tables = new Map<string, SavedTable>();
  /** Undefined until a state has been saved. */
  #saved: SavedDatabase | undefined;
  #first: SavedDatabase | undefined;
  /** Empty if the database no longer exists. */
  #schema = '';
  /** `stale`: a statement has run. `blind`: triggers may be missing, so all rows must be read. */
  #knowledge: 'current' | 'stale' | 'blind' = 'blind';
  readonly #withFunction = new WeakSet<NativeConnection>();

  constructor(database: TrackedDatabase, databases: SqliteDatabases) {
    this.#databases = databases;
    this.#database = database;
  }

  /** Must be called for each new connection while changes are tracked. */
  opened(native: NativeConnection): void {
    if (!succeeds(() => (this.#saved === undefined ? this.save() : this.#watch(native))))
      this.#knowledge = 'blind';
  }

  /** Must be called before each statement of a program. */
  executing(statement: SqlStatement): void {
    if (changesSchema(statement) || /^(vacuum|pragma .*temp_store)/.test(statement.outline))
      this.#knowledge = 'blind';
    else if (this.#knowledge === 'current' && !statement.outline.startsWith('select'))
      this.#knowledge = 'stale';
  }

  /** Only tables with `AUTOINCREMENT` have a sequence. The others hand out the same ids again after an undo. */
  skipIds(count: number): void {
    succeeds(() =>
      this.#database.withWritable((native) =>
        native.exec(`update main.sqlite_sequence set seq = seq + ${count}`),
      ),
    );
  }

  changes(): Change[] {
    this.#refresh();
    return [...this.#tables.values()].flatMap((table) => {
      const place = `${this.#database.diskName}/${table.name}`;
      return this.#databases.changesAt(place, table.key, table.versions());
    });
  }

  undo(): boolean {
    const isRestored = succeeds(() => {
      this.#refresh();
      const changed = [...this.#tables.values()].filter((table) => table.hasChanged);
      if (changed.length === 0) return;
      this.#database.withWritable((native) => restore(native, changed));
      if (this.#knowledge === 'current') this.#knowledge = 'stale';
      this.#refresh();
      if (changed.some((table) => table.hasChanged)) throw new Error('some rows still differ');
    });
    return isRestored && this.#schema === this.#saved?.schema && this.#database.path === this.#saved.path;
  }

  save(): void {
    this.#refresh();
    for (const table of this.#tables.values()) table.save(this.#first === undefined);
    this.#saved = { schema: this.#schema, path: this.#database.path };
    this.#first ??= this.#saved;
  }

  reset(): boolean {
    for (const table of this.#tables.values()) table.unsave();
    this.#saved = this.#first;
    return this.undo();
  }

  #refresh(): void {
    this.#database.closeAbandoned();
    const natives = [...this.#database.connections].map(({ native }) => native);
    if (!this.#database.exists) {
      for (const table of this.#tables.values()) table.dropped();
      [this.#schema, this.#knowledge] = ['', 'blind'];
    } else if (this.#knowledge !== 'current') {
      const isSettled = natives.every(({ isInTransaction }) => !isInTransaction);
      this.#database.withIdle((native) => {
        if (this.#knowledge === 'blind') this.#readAll(native);
        else for (const table of this.#tables.values()) table.readWritten(native, isSettled);
      });
      // A trigger that is created within a transaction could be rolled back.
      const watchAll = () => natives.every((native) => succeeds(() => this.#watch(native)));
      if (isSettled && (this.#knowledge === 'stale' || watchAll())) this.#knowledge = 'current';
    }
  }

  #readAll(native: NativeConnection): void {
    const listed = native.rows(`select name, type, wr from pragma_table_list
      where schema = 'main' and type in ('table', 'virtual') and name not glob 'sqlite_*' order by name`);
    this.#schema = schemaOf(native);
    for (const table of this.#tables.values()) table.dropped();
    for (const { name, type, wr } of listed) {
      if (!this.#tables.has(name)) this.#tables.set(name, new SavedTable(name));
      this.#tables.get(name)!.found(native, type === 'virtual', wr === 0n);
    }
  }

  #watch(native: NativeConnection): void {
    const note = (table: string, ...address: unknown[]) =>
      this.#tables.get(table)?.noteWritten(address) ?? null;
    if (!this.#withFunction.has(native)) native.define(noteFunction, note, false);
    this.#withFunction.add(native);
    native.exec([...this.#tables.values()].flatMap((table) => table.triggers()).join(';'));
  }
}

/** Puts the saved rows back without cascades and triggers, or changes nothing. */
function restore(native: NativeConnection, tables: readonly SavedTable[]): void {
  const enforced = native.rows('pragma foreign_keys')[0]!.foreign_keys;
  const triggers = native.rows(
    "select name, sql from main.sqlite_master where type = 'trigger' order by rowid",
  );
  // A full-text index reads the rows that it is to forget.
  const ordered = tables.toSorted((a, b) => Number(b.isVirtual) - Number(a.isVirtual));
  try {
    native.exec('pragma foreign_keys = off; begin immediate');
    for (const { name } of triggers) native.exec(`drop trigger main.${quoted(name)}`);
    for (const table of ordered) table.removeNewRows(native);
    for (const table of ordered) table.insertSavedRows(native);
    for (const { sql } of triggers) native.exec(sql);
    native.exec('commit');
  } finally {
    if (native.isInTransaction) native.exec('rollback');
    native.exec(`pragma foreign_keys = ${enforced}`);
  }
}
