/**
 * A database is a private real file that lasts as long as the run. The simulated disk has a short note in its place that says which one,
 * so programs can look for it, rename it and delete it.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import type { SqliteDatabase } from '../../../engine/world/programs/sqlite-databases.ts';
import { createTemporaryFolder } from '../../../platform/temporary-folder.ts';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { overrideFunctions } from '../../../sandbox/guards/sqlite/functions.ts';
import type { NativeConnection, OpenNative } from '../../../sandbox/guards/sqlite/native.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { foldersFrom } from '../../../sandbox/modules/resolver.ts';
import { sourcesOf } from '../crypto/randomness.ts';
import type { SocketProcess } from '../net/system.ts';
import { SqliteStore, type TrackedDatabase } from './changes.ts';
import { splitSql } from './sql.ts';

type Fs = typeof import('node:fs');

export interface OpenConnection {
  readonly native: NativeConnection;
  readonly system: SocketProcess;
  /** Runs a task of skerry's own. While changes are tracked, `changes()` and `last_insert_rowid()` keep their values. */
  lend<T>(task: (native: NativeConnection) => T): T;
  close(): void;
}

let parentFolder: string | undefined;

function createFolder(): string {
  parentFolder ??= createTemporaryFolder(join(tmpdir(), 'skerry-sqlite-'));
  return mkdtempSync(join(parentFolder, 'database-'));
}

export class PrivateDatabase implements SqliteDatabase, TrackedDatabase {
  readonly store: SqliteStore;
  readonly diskName: string;
  readonly hosts = new Set<string>();
  readonly connections = new Set<OpenConnection>();
  readonly note: string;
  /** The real file, or `:memory:`. */
  readonly file: string;
  /** Where programs see it. Undefined if it is in memory, or has been deleted or replaced. */
  path: string | undefined;
  readonly #folder: string | undefined;
  readonly #open: OpenNative;
  #lastUser: SocketProcess;
  #original: NativeConnection | undefined;
  #adapted = 0;
  #schemaVersion: bigint | undefined;

  constructor(system: SocketProcess, open: OpenNative, path?: string) {
    this.note = `skerry keeps SQLite database ${system.host.run.sqlite.all.push(this)} elsewhere.\n`;
    this.store = new SqliteStore(this, system.host.run.sqlite);
    this.diskName = system.host.diskName;
    this.path = path;
    this.#folder = path === undefined ? undefined : unguarded(createFolder);
    this.file = this.#folder === undefined ? ':memory:' : join(this.#folder, 'data');
    this.#open = open;
    this.#lastUser = system;
  }

  /** Gives a new connection the time and the randomness of its process. */
  adapt(native: NativeConnection, system: SocketProcess): void {
    const { host, loop, library } = system;
    const random = sourcesOf(host, `${this.note} ${++this.#adapted}`);
    this.#lastUser = system;
    this.hosts.add(host.id);
    overrideFunctions(native, {
      nowMs: () => host.clock.now() + loop.aheadMs,
      randomBytes: (length) => random.stream().bytes(length),
      onLocalTime() {
        if (!/^(Etc\/)?UTC$/.test(library.process.env.TZ || 'UTC'))
          unsupported('a time zone other than UTC in SQLite', 'leave TZ out of the environment');
      },
      original: () => {
        this.#original ??= this.#open(':memory:');
        return this.#original;
      },
    });
    try {
      native.exec('pragma synchronous = off');
    } catch {
      // This only saves real time. If the file is locked or damaged, the program learns that from its first statement.
    }
  }

  /** Whether the schema has changed since the last call. `CREATE TABLE IF NOT EXISTS` after a restart changes nothing. */
  hasNewSchema(native: NativeConnection): boolean {
    const before = this.#schemaVersion;
    this.#schemaVersion = native.rows('pragma schema_version')[0]!.schema_version;
    return this.#schemaVersion !== before;
  }

  queryNow(text: string, parameters: readonly unknown[]): object[] | undefined {
    if (
      !splitSql(text).every(
        ({ outline }) =>
          /^(select|with) /.test(outline) && !/\) (insert|update|delete|replace into) /.test(outline),
      )
    )
      throw new Error('only SELECT can be used on SQLite');
    return this.exists
      ? this.withIdle((native) => native.rows(text, parameters).map(withNumbers))
      : undefined;
  }

  get exists(): boolean {
    return this.path !== undefined || this.connections.size > 0;
  }

  closeAbandoned(): void {
    for (const connection of this.connections) if (!connection.system.loop.isRunning) connection.close();
  }

  withIdle<T>(task: (native: NativeConnection) => T): T {
    const idle = [...this.connections].find(({ native }) => !native.isInTransaction);
    if (idle !== undefined) return idle.lend(task);
    if (this.path !== undefined) return this.#withOwn(task);
    throw Object.assign(new Error('the database is locked by a transaction'), { code: 'UNAVAILABLE' });
  }

  withWritable(task: (native: NativeConnection) => void): void {
    const write = (native: NativeConnection) => {
      task(native);
      this.hasNewSchema(native);
    };
    try {
      this.withIdle(write);
    } catch (error) {
      if (this.path === undefined) throw error;
      // The connection of the program may be read-only.
      this.#withOwn(write);
    } finally {
      this.#lastUser.host.run.sqlite.version += 1;
    }
  }

  #withOwn<T>(task: (native: NativeConnection) => T): T {
    const native = this.#open(this.file);
    try {
      this.adapt(native, this.#lastUser);
      return task(native);
    } finally {
      native.close();
    }
  }

  release(): void {
    for (const connection of this.connections) connection.close();
    this.#original?.close();
    const folder = this.#folder;
    if (folder !== undefined) unguarded(() => rmSync(folder, { recursive: true, force: true }));
  }
}

const asNumber = (value: unknown): unknown =>
  typeof value === 'bigint' && Number.isSafeInteger(Number(value)) ? Number(value) : value;

const withNumbers = (row: object): object =>
  Object.fromEntries(Object.entries(row).map(([column, value]) => [column, asNumber(value)]));

/** Opening this makes the library throw its usual error. */
export const impossibleFile = '/dev/null/missing';

/** The database that a program means by a name. Undefined if there is none, and none can be created. */
export const databaseAt: typeof findDatabase = (system, ...rest) =>
  system.loop.tasks.unobserved(() => findDatabase(system, ...rest));

function findDatabase(
  system: SocketProcess,
  open: OpenNative,
  name: string,
  mayCreate: boolean,
): PrivateDatabase | undefined {
  if (name === '' || name === ':memory:') return new PrivateDatabase(system, open);
  const { host, library } = system;
  const fs: Fs = library.require('fs');
  const read = (file: string) =>
    fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? fs.readFileSync(file) : undefined;
  const path = posix.resolve(library.process.cwd(), name);
  const content = read(path);
  const isFree = !fs.existsSync(path) && fs.existsSync(posix.dirname(path));
  if (content === undefined && !(mayCreate && isFree)) return undefined;
  host.run.missingFeatures.note({ kind: 'power-loss', name: path, host: host.id });

  const all = host.run.sqlite.all as PrivateDatabase[];
  const known = all.find(({ note }) => content?.equals(Buffer.from(note)));
  for (const other of all) if (other.path === path && other.hosts.has(host.id)) other.path = undefined;
  if (known !== undefined) {
    known.path = path;
    return known;
  }
  const database = new PrivateDatabase(system, open, path);
  const log = content && read(`${path}-wal`);
  unguarded(() => {
    writeFileSync(database.file, content ?? '');
    if (log !== undefined) writeFileSync(`${database.file}-wal`, log);
  });
  writeDurably(fs, path, database.note);
  return database;
}

function writeDurably(fs: Fs, path: string, text: string): void {
  const sync = (name: string) => {
    const descriptor = fs.openSync(name, 'r');
    fs.fsyncSync(descriptor);
    fs.closeSync(descriptor);
  };
  const draft = `${path}-journal`;
  fs.writeFileSync(draft, text);
  sync(draft);
  fs.renameSync(draft, path);
  for (const folder of foldersFrom(posix.dirname(path))) sync(folder);
}
