/** Reads and undoes the changes in a Postgres server, at a cost that depends on their size. `change-log.ts` is the server's part. */
import {
  type Change,
  type RowVersion,
  rowChanges,
  type Store,
} from '../../../engine/world/programs/store.ts';
import { QueryError } from '../dialect.ts';
import { DatabaseSession } from '../session.ts';
import { succeeds, type TrackedServer } from '../tracked.ts';
import { installation, prefix, trackingMark } from './change-log.ts';

interface Log {
  readonly entries: number;
  /** Those of the whole server. */
  readonly databases: readonly string[];
  /** A digest, if the schema may have changed. */
  readonly schema: string | null;
  readonly tables: readonly {
    readonly id: number;
    /** Null if the table has been dropped. */
    readonly name: string | null;
    /** Null for `public`. */
    readonly schema: string | null;
    readonly key: readonly string[];
    /** A negative count says how often the row was removed. */
    readonly rows: readonly (readonly [count: number, json: string])[];
  }[];
}

/** Dead rows are cleared away after this many entries, since no autovacuum runs. */
const entriesPerVacuum = 500;
const undefinedFunction = '42883';

const undoing = `set local session_replication_role = replica; set local enable_seqscan = off; select ${prefix}_undo() as value`;
const moving = (from: string, to: string): string =>
  `with moved as (delete from ${prefix}_${from} returning *) insert into ${prefix}_${to} select * from moved`;

export class PostgresStore implements Store {
  readonly #server: TrackedServer;
  readonly #main: TrackedDatabase;
  #all: TrackedDatabase[];
  #savedNames = '';
  #firstNames: string | undefined;

  constructor(server: TrackedServer) {
    this.#server = server;
    this.#main = new TrackedDatabase(server, server.spec.database ?? 'postgres');
    this.#all = [this.#main];
  }

  changes(): Change[] {
    return this.#existing().flatMap((database) => database.changes());
  }

  undo(): boolean {
    return this.#returnBy('undo');
  }

  reset(): boolean {
    this.#savedNames = this.#firstNames!;
    return this.#returnBy('reset');
  }

  #returnBy(method: 'undo' | 'reset'): boolean {
    return succeeds(() => {
      const failed = this.#existing().filter((database) => !succeeds(() => database[method]()));
      return failed.length === 0 && this.#main.log().databases.join() === this.#savedNames;
    });
  }

  save(): void {
    const { databases } = this.#main.log();
    if (databases.join() !== this.#savedNames && this.#server.spec.engine !== 'embedded') {
      this.#all = this.#existing();
      for (const name of databases.filter((name) => !this.#all.some((known) => known.name === name))) {
        const database = new TrackedDatabase(this.#server, name);
        // Every server has this database, and few programs use it beside their own.
        if (name === 'postgres' && database.isEmpty()) database.close();
        else this.#all.push(database);
      }
    }
    for (const database of this.#all) database.save();
    this.#savedNames = databases.join();
    this.#firstNames ??= this.#savedNames;
  }

  #existing(): TrackedDatabase[] {
    return this.#all.filter(({ name }) => this.#main.log().databases.includes(name));
  }
}

class TrackedDatabase {
  readonly name: string;
  readonly #server: TrackedServer;
  #connection: { readonly session: DatabaseSession; readonly boot: number } | undefined;
  #known: { readonly log: Log; readonly activity: number } | undefined;
  #schema: string | undefined;
  /** Undefined if the saved state is lost, as after a wipe. */
  #savedSchema: string | undefined;
  #firstSchema: string | undefined;
  /** Whether rows have changed between the first state and the saved one. */
  #hasMovedOn = false;
  #deadEntries = 0;
  readonly #tablesWithDeadRows = new Set<number>();

  constructor(server: TrackedServer, name: string) {
    this.#server = server;
    this.name = name;
  }

  isEmpty(): boolean {
    return this.#value('select not exists (select from pg_class where oid >= 16384) as value');
  }

  close(): void {
    this.#server.call(() => this.#connection?.session.close());
  }

  /** Installs the log if it is missing. Asks the server only if somebody has used it since the last time. */
  log(): Log {
    const activity = this.#server.activity();
    if (this.#known?.activity === activity) return this.#known.log;
    const read = `select ${prefix}_read() as value`;
    let log: Log;
    try {
      log = this.#value(`set transaction isolation level read committed; ${read}`);
    } catch (error) {
      if ((error as QueryError).code !== undefinedFunction) throw error;
      this.#savedSchema = undefined;
      log = this.#write(`${installation}; insert into ${prefix}_log (count) values (1); ${read}`);
    }
    this.#schema = log.schema ?? this.#schema;
    this.#known = { log, activity };
    return log;
  }

  changes(): Change[] {
    return this.log().tables.flatMap(({ name, schema, key, rows }) => {
      if (name === null) return [];
      const versions = rows.flatMap(([count, json]) =>
        Array<RowVersion>(Math.abs(count)).fill({
          side: count < 0 ? 'before' : 'after',
          row: parseRow(json),
        }),
      );
      return rowChanges(
        { store: 'postgres', place: `${this.#server.id}/${name}`, ...(schema && { schema }) },
        key,
        versions,
      );
    });
  }

  undo(): boolean {
    return this.#emptyLog(undoing) && this.#schema === this.#savedSchema;
  }

  reset(): boolean {
    const isUndone = this.#emptyLog(`${moving('earlier', 'log')}; ${undoing}`, this.#hasMovedOn);
    this.#hasMovedOn = !isUndone;
    this.#savedSchema &&= this.#firstSchema;
    return isUndone && this.#schema === this.#savedSchema;
  }

  save(): void {
    const isFirst = this.#firstSchema === undefined;
    this.#hasMovedOn ||= !isFirst && this.log().entries > 0;
    this.#emptyLog(
      `${isFirst ? `delete from ${prefix}_log` : moving('log', 'earlier')}; select true as value`,
    );
    this.#savedSchema = this.#schema;
    this.#firstSchema ??= this.#schema;
  }

  /** @param statements their value is whether they have emptied the log */
  #emptyLog(statements: string, evenIfEmpty = false): boolean {
    const log = this.log();
    if (log.entries === 0 && !evenIfEmpty) return true;
    const { activity } = this.#known!;
    this.#known = undefined;
    if (!this.#write(statements)) return false;
    this.#known = { log: { ...log, entries: 0, tables: [] }, activity };
    this.#deadEntries += log.entries;
    for (const { id } of log.tables) this.#tablesWithDeadRows.add(id);
    if (this.#deadEntries >= entriesPerVacuum) succeeds(() => this.#vacuum());
    return true;
  }

  /** Puts the statistics of the tables back afterwards, because other plans would lock and order rows differently. */
  #vacuum(): void {
    const ids = `'{${[...this.#tablesWithDeadRows]}}'`;
    this.#deadEntries = 0;
    this.#tablesWithDeadRows.clear();
    const [names, updates] = this.#value<
      (string | null)[]
    >(`select json_build_array(string_agg(oid::regclass::text, ', '),
      string_agg(format('update pg_class set relpages = %s, reltuples = %s, relallvisible = %s where oid = %s',
        relpages, reltuples, relallvisible, oid), '; ')) as value
      from pg_class where relkind = 'r' and coalesce(pg_partition_root(oid)::oid, oid) = any(${ids})`);
    if (names !== null) {
      this.#value(`vacuum (skip_locked, truncate false, parallel 0) ${names}`);
      this.#write(updates!);
    }
    this.#value(`vacuum (skip_locked) ${prefix}_log, ${prefix}_earlier`);
  }

  /** The commit is sent separately, so statements that have to wait for a lock never take effect. */
  #write<T>(statements: string): T {
    let value: T;
    try {
      value =
        this.#value(`begin isolation level read committed, read write; set local session authorization postgres;
        set local lock_timeout = 1; set local synchronous_commit = off; ${statements}`);
    } catch (error) {
      if (error instanceof QueryError && error.code !== 'WAIT') this.#value('rollback');
      throw error;
    }
    try {
      // The commit is visible at once. The message makes it durable, for which it may have to wait until another sync has ended.
      this.#value(
        `commit; set local synchronous_commit = local; select pg_logical_emit_message(true, 'skerry', '')`,
      );
    } catch (error) {
      if ((error as QueryError).code !== 'WAIT') throw error;
    }
    return value;
  }

  /** The column `value` in the first row of the last statement. */
  #value<T>(text: string): T {
    const { call, boots, dialect, spec } = this.#server;
    return call((server) => {
      if (this.#connection?.boot !== boots() || this.#connection.session.isClosed) {
        const session = new DatabaseSession(server, dialect, {
          ...spec,
          user: 'postgres',
          database: this.name,
        });
        this.#connection = { session, boot: boots() };
      }
      const rows = this.#connection.session.requestNow({ text: trackingMark + text }) as { value: T }[];
      return rows[0]?.value as T;
    });
  }
}

/** A number that JavaScript would round becomes a string. */
const parseRow = (json: string): RowVersion['row'] =>
  JSON.parse(
    json.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g, (token) =>
      token.startsWith('"') || isExact(token) ? token : `"${token}"`,
    ),
  );

const digitsOf = (number: string): string => number.replace(/e.*|\D/gi, '').replace(/^0+|0+$/g, '');
const isExact = (number: string): boolean => digitsOf(number) === digitsOf(String(Number(number)));
