/** The addon of the package better-sqlite3, as one process sees it. */
import { createRequire } from 'node:module';
import { arch, platform } from 'node:process';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import type { NativeConnection } from '../../../sandbox/guards/sqlite/native.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import { SqliteConnection } from './connection.ts';
import { databaseAt, impossibleFile } from './database.ts';
import { refuseInSqlite } from './sql.ts';

/** The real addon knows only one class of errors at a time, but each process has its own. This records which one is installed. */
const initializers = new WeakMap<object, () => void>();

function load(file: string): Untyped {
  // The package has chosen a binary for the simulated machine.
  const real = file.replace(/(?<=prebuilds.)linux-x64/, `${platform}-${arch}`);
  try {
    return unguarded(() => createRequire(real)(real));
  } catch (error) {
    const [reason] = (error as Error).message.replace(/\s+/g, ' ').split('. ');
    return unsupported(
      'better-sqlite3 without a binary for this version of Node',
      `run npm rebuild better-sqlite3 (${reason})`,
    );
  }
}

export function betterSqlite3(file: string, system: SocketProcess): object {
  const addon = load(file);
  const { prepare, exec, close } = addon.Database.prototype;
  let initialize = () => {};
  let isQuiet = false;

  function enter(): void {
    if (initializers.get(addon) !== initialize) initialize();
    initializers.set(addon, initialize);
  }

  /** Keeps a statement from the program's logger. */
  function quietly<T>(task: () => T): T {
    const before = isQuiet;
    enter();
    isQuiet = true;
    try {
      return task();
    } finally {
      isQuiet = before;
    }
  }

  const nativeOf = (handle: Untyped): NativeConnection => ({
    get isInTransaction() {
      return handle.inTransaction;
    },
    rows: (sql, parameters = []) =>
      quietly(() =>
        prepare
          .call(handle, sql, {}, false, false)
          .safeIntegers()
          .all(...parameters),
      ),
    run: (sql, parameters) => quietly(() => prepare.call(handle, sql, {}, false, false).run(...parameters)),
    exec: (sql) => quietly(() => exec.call(handle, sql)),
    define: (name, compute, isDeterministic) => handle.function(compute, name, -1, 1, isDeterministic, false),
    close: () => close.call(handle),
  });

  const open = (path: string) =>
    nativeOf(new addon.Database(path, path, false, false, false, 0, null, null, null, null));

  function Database(...args: Untyped[]): object {
    const [name, given, isInMemory, isReadOnly, mustExist, busyTimeoutMs, logger, content, descriptor] = args;
    if (typeof descriptor === 'number') refuseInSqlite('opening a file descriptor');
    enter();
    const database = databaseAt(system, open, name, !isReadOnly && !mustExist);
    const log = logger && ((sql: string) => isQuiet || logger(sql));
    const settings = [given, isInMemory, isReadOnly, mustExist, 0, log, content, null, null];
    const handle = new addon.Database(database?.file ?? impossibleFile, ...settings);
    new SqliteConnection(system, database!, nativeOf(handle), { busyTimeoutMs, enter }).intercept(handle);
    return handle;
  }

  const deferred =
    (method: string) =>
    (...args: unknown[]) => {
      initialize = () => addon[method](...args);
    };
  // Version 13 has renamed the function.
  return {
    Database,
    setErrorConstructor: deferred('setErrorConstructor'),
    initialize: deferred('initialize'),
  };
}
