/** The module `node:sqlite` of a simulated process. */
import { unguarded } from '../../guards/guards.ts';
import { unsupported } from '../../guards/unsupported.ts';
import type { SocketProcess } from '../net/system.ts';
import { nodeInternals, type Untyped } from '../node-library.ts';
import { SqliteConnection } from './connection.ts';
import { databaseAt, impossibleFile } from './database.ts';
import { type NativeConnection, override } from './native.ts';
import { refuseInSqlite } from './sql.ts';

/** The binding has all that the module has, and prints no warning about being experimental. */
const real = (): Untyped => unguarded(() => nodeInternals().binding('sqlite'));
const realClass = (): Untyped => real().Database ?? real().DatabaseSync;

function nativeOf(handle: Untyped): NativeConnection {
  const { prepare, exec, close } = realClass().prototype;
  if (!('isTransaction' in handle))
    unsupported('node:sqlite of this version of Node', 'use Node 22.16 or later');
  return {
    get isInTransaction() {
      return handle.isOpen && handle.isTransaction;
    },
    rows(sql, parameters = []) {
      const statement = prepare.call(handle, sql);
      statement.setReadBigInts(true);
      statement.setReturnArrays(false);
      return statement.all(...parameters);
    },
    exec: (sql) => exec.call(handle, sql),
    define: (name, compute, deterministic) =>
      handle.function(name, { deterministic, varargs: true, useBigIntArguments: true }, compute),
    close: () => handle.isOpen && close.call(handle),
  };
}

const open = (file: string) => nativeOf(new (realClass())(file));

/** Reads a path or a URI (https://sqlite.org/uri.html). */
function parseLocation(location: string): { readonly name: string; readonly mode?: string | null } {
  const [, path, query] = /^file:(?:\/\/[^/]*)?([^?#]*)([^#]*)/.exec(location) ?? [];
  if (path === undefined) return { name: location };
  const parameters = new URLSearchParams(query);
  if (parameters.get('cache') === 'shared') refuseInSqlite('a shared cache');
  const mode = parameters.get('mode');
  return { name: mode === 'memory' ? ':memory:' : decodeURIComponent(path), mode };
}

export function createNodeSqlite(system: SocketProcess): object {
  const Real = realClass();
  class DatabaseSync extends Real {
    constructor(location: Untyped, options: Untyped = {}) {
      const text = ArrayBuffer.isView(location)
        ? String(Buffer.from(location as Uint8Array))
        : (location?.href ?? location);
      // Node throws its usual error for a missing path.
      if (typeof text !== 'string') new Real();
      const { name, mode } = parseLocation(text);
      const readOnly = mode === 'ro' || (options.readOnly ?? false);
      const database = databaseAt(system, open, name, !readOnly && mode !== 'rw');
      super(database?.file ?? impossibleFile, { ...options, readOnly, timeout: 0, allowExtension: false });
      const connect = () => {
        // Each opening is another connection.
        for (const method of ['exec', 'prepare', 'close']) delete this[method];
        const busyTimeoutMs = options.timeout ?? 0;
        new SqliteConnection(system, database!, nativeOf(this), { busyTimeoutMs }).intercept(this);
      };
      override(this, 'open', (reopen) => {
        reopen();
        connect();
      });
      override(this, 'location', (locate, ...args) => locate(...args) && database!.path);
      if (options.open !== false) connect();
    }
  }
  const { Database, Statement, StatementSync = Statement, Session, constants } = real();
  return {
    DatabaseSync,
    StatementSync,
    constants,
    ...(Session && { Session }),
    ...(Database && { Database: DatabaseSync, Statement }),
  };
}
