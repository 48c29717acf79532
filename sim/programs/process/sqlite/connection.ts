/** A program's connection to the real SQLite. The objects of better-sqlite3 and `node:sqlite` have the same methods where it matters here. */

import { type NativeConnection, override } from '../../../sandbox/guards/sqlite/native.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import type { OpenConnection, PrivateDatabase } from './database.ts';
import { type Execution, questionOf, SqliteReporter } from './reporter.ts';
import { refuseInSqlite, refuseRealFiles, type SqlStatement, splitSql } from './sql.ts';

interface ConnectionOptions {
  /** How long the program wants to wait for a lock. SQLite would wait in real time, so its own limit must be 0. */
  readonly busyTimeoutMs: number;
  /** Called before the library is used. */
  enter?(): void;
}

const busySnapshot = 517;

export class SqliteConnection implements OpenConnection {
  readonly system: SocketProcess;
  readonly native: NativeConnection;
  readonly #database: PrivateDatabase;
  readonly #options: ConnectionOptions;
  readonly #reporter: SqliteReporter;
  /** The latest iterator of each statement. One that is under way keeps the connection from closing. */
  readonly #iterators = new Map<object, Iterator<unknown>>();
  #busyTimeoutMs: number;

  constructor(
    system: SocketProcess,
    database: PrivateDatabase,
    native: NativeConnection,
    options: ConnectionOptions,
  ) {
    this.system = system;
    this.native = native;
    this.#database = database;
    this.#options = options;
    this.#busyTimeoutMs = options.busyTimeoutMs;
    this.#reporter = new SqliteReporter(system, database, native);
    database.adapt(native, system);
    database.connections.add(this);
    if (system.host.run.sqlite.areTracked) database.store.opened(native);
    void system.host.ended.then(() => this.close());
  }

  lend<T>(task: (native: NativeConnection) => T): T {
    const run = () => task(this.native);
    return this.system.host.run.sqlite.areTracked ? this.#reporter.unnoticed(run) : run();
  }

  close(): void {
    if (!this.#database.connections.delete(this)) return;
    for (const iterator of this.#iterators.values()) {
      try {
        iterator.return?.();
      } catch {
        // Its statement has been used again or closed, which has ended it.
      }
    }
    this.native.close();
  }

  /** Intercepts calls between the program and the library's object for this connection. */
  intercept(handle: Untyped): void {
    override(handle, 'exec', (exec, sql) => {
      if (typeof sql !== 'string') return exec(sql);
      const statements = splitSql(sql);
      statements.forEach(refuseRealFiles);
      for (const statement of statements) {
        this.#execute({ statement, method: 'exec', parameters: [] }, () => exec(statement.text));
      }
    });
    override(handle, 'prepare', (prepare, sql, ...rest) => {
      this.#enter();
      const [statement] = typeof sql === 'string' ? splitSql(sql) : [];
      if (statement === undefined) return prepare(sql, ...rest);
      refuseRealFiles(statement);
      try {
        const prepared = prepare(sql, ...rest);
        this.#takeBusyTimeout(statement);
        return this.#intercepted(prepared, statement);
      } catch (error) {
        return this.#fail({ statement, method: 'prepare', parameters: [] }, error as Error);
      }
    });
    for (const method of ['close', Symbol.dispose]) {
      override(handle, method, (close) => {
        close();
        this.#database.connections.delete(this);
      });
    }
    for (const method of ['backup', 'loadExtension', 'createTagStore', 'setAuthorizer'])
      override(handle, method, () => refuseInSqlite(`${method}()`));
  }

  #intercepted(prepared: object, statement: SqlStatement): object {
    let bound: unknown[] | undefined;
    override(prepared, 'bind', (bind, ...parameters) => {
      bound = parameters;
      return bind(...parameters);
    });
    for (const method of ['run', 'get', 'all', 'iterate']) {
      override(prepared, method, (call, ...parameters) =>
        this.#execute({ statement, method, parameters: bound ?? parameters }, () => {
          const result = call(...parameters);
          if (method === 'iterate') this.#iterators.set(prepared, result);
          return result;
        }),
      );
    }
    return prepared;
  }

  #enter(): void {
    // The code of a program that was killed runs on for a moment.
    if (!this.system.loop.isRunning) throw new Error('the process has ended');
    this.#database.closeAbandoned();
    this.#options.enter?.();
  }

  #execute(execution: Execution, call: () => unknown): unknown {
    const { outline } = execution.statement;
    // It would run bit by bit, after it has been reported.
    if (execution.method === 'iterate' && / returning |database_list/.test(outline))
      unsupported('iterate() for this statement in SQLite', 'use all()');
    this.#enter();
    this.#database.store.executing(execution.statement);
    const { tasks } = this.system.loop;
    tasks.noteProgress(questionOf(execution));
    let result: Untyped;
    try {
      result = tasks.duringQuery(call);
    } catch (error) {
      this.#fail(execution, error as Error);
    }
    if (execution.method === 'run' && /^(insert|update|delete|replace) /.test(outline) && result.changes > 0)
      tasks.noteProgress(undefined);
    this.#takeBusyTimeout(execution.statement);
    if (outline.includes('database_list')) result = this.#withoutRealPath(result);
    if (!outline.startsWith('select')) this.system.host.run.sqlite.version += 1;
    this.#reporter.report(execution, result);
    return result;
  }

  /** This pragma takes effect as soon as it is prepared. */
  #takeBusyTimeout({ outline }: SqlStatement): void {
    if (!/^pragma .*busy_timeout\W* [=(]/.test(outline)) return;
    this.#busyTimeoutMs = Number(/\d+/.exec(outline)?.[0] ?? 0);
    this.native.exec('pragma busy_timeout = 0');
  }

  #withoutRealPath(value: Untyped): unknown {
    if (typeof value === 'string') return value.replaceAll(this.#database.file, this.#database.path ?? '');
    for (const key of Object.keys(value ?? {})) value[key] = this.#withoutRealPath(value[key]);
    return value;
  }

  #fail(execution: Execution, error: Error & { code?: string; errcode?: number }): never {
    // SQLite never waits with a snapshot that is out of date.
    const isStale = error?.code === 'SQLITE_BUSY_SNAPSHOT' || error?.errcode === busySnapshot;
    const isLockedByOthers =
      error?.message === 'database is locked' &&
      !isStale &&
      [...this.#database.connections].some(({ system }) => system.loop !== this.system.loop);
    if (isLockedByOthers && this.#busyTimeoutMs > 0) {
      unsupported(
        'a wait for a lock that another process holds in SQLite',
        'use the database from one process, or finish each transaction without awaiting anything',
      );
    }
    this.#reporter.report(execution, undefined, error);
    throw error;
  }
}
