import { unguarded } from '../../../sandbox/guards/guards.ts';
import { override } from '../../../sandbox/guards/sqlite/native.ts';
import { nativeOf } from '../../../sandbox/guards/sqlite/node-native.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { SocketProcess } from '../net/system.ts';
import { SqliteConnection } from './connection.ts';
import { databaseAt, impossibleFile } from './database.ts';
import { refuseInSqlite } from './sql.ts';

/** The binding has all that the module has, and no guard wraps it. */
const real = (): Untyped => unguarded(() => nodeInternals().binding('sqlite'));
export const realClass = (): Untyped => real().Database ?? real().DatabaseSync;

const openNative = (file: string) => nativeOf(new (realClass())(file), realClass());

/** Reads a path or a URI (https://sqlite.org/uri.html). */
function parseLocation(location: string): { readonly name: string; readonly mode?: string | null } {
  // The project's folder is the root, so a path that is joined to `__dirname` may begin with two slashes.
  const [, path, query] = /^file:(?:\/\/(?:localhost)?(?=\/))?([^?#]*)([^#]*)/.exec(location) ?? [];
  if (path === undefined) return { name: location };
  const parameters = new URLSearchParams(query);
  if (parameters.get('cache') === 'shared') refuseInSqlite('a shared cache');
  const mode = parameters.get('mode');
  return { name: mode === 'memory' ? ':memory:' : decodeURIComponent(path), mode };
}

function openFor(system: SocketProcess, location: Untyped, options: Untyped = {}): Untyped {
  const Real = realClass();
  const text = ArrayBuffer.isView(location)
    ? String(Buffer.from(location as Uint8Array))
    : (location?.href ?? location);
  // Node throws its usual error for a missing path.
  if (typeof text !== 'string') new Real();
  const { name, mode } = parseLocation(text);
  const readOnly = mode === 'ro' || (options.readOnly ?? false);
  const database = databaseAt(system, openNative, name, !readOnly && mode !== 'rw');
  const handle = new Real(database?.file ?? impossibleFile, {
    ...options,
    readOnly,
    timeout: 0,
    allowExtension: false,
  });
  const connect = () => {
    // Each opening is another connection.
    for (const method of ['exec', 'prepare', 'close']) delete handle[method];
    const busyTimeoutMs = options.timeout ?? 0;
    new SqliteConnection(system, database!, nativeOf(handle, Real), { busyTimeoutMs }).intercept(handle);
  };
  override(handle, 'open', (reopen) => {
    reopen();
    connect();
  });
  override(handle, 'location', (locate, ...args) => locate(...args) && database!.path);
  if (options.open !== false) connect();
  return handle;
}

export function createNodeSqlite(system: SocketProcess): object {
  /** It does not extend the real class, whose methods a subclass could then reach with `super`. */
  class DatabaseSync {
    readonly #handle: Untyped;

    constructor(location: unknown, options?: object) {
      this.#handle = openFor(system, location, options);
      for (const key of Reflect.ownKeys(this.#handle))
        if (!(key in this)) Object.defineProperty(this, key, { get: () => this.#handle[key] });
    }

    static {
      for (const key of Reflect.ownKeys(realClass().prototype).filter((key) => key !== 'constructor')) {
        function value(this: DatabaseSync, ...args: unknown[]): unknown {
          return this.#handle[key](...args);
        }
        Object.defineProperty(DatabaseSync.prototype, key, { value, writable: true, configurable: true });
      }
    }
  }
  const { Database, Statement, StatementSync = Statement, Session, constants } = real();
  return {
    DatabaseSync,
    StatementSync,
    constants,
    Session,
    ...(Database && { Database: DatabaseSync, Statement }),
  };
}
