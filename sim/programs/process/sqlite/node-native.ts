/** Real connections of `node:sqlite`. */
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { nodeInternals, type Untyped } from '../../../sandbox/modules/node-internals.ts';
import type { NativeConnection } from './native.ts';

/** The binding has all that the module has, and no guard wraps it. */
export const real = (): Untyped => unguarded(() => nodeInternals().binding('sqlite'));
export const realClass = (): Untyped => real().Database ?? real().DatabaseSync;

export function nativeOf(handle: Untyped): NativeConnection {
  const { prepare, exec, close } = realClass().prototype;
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
    run: (sql, parameters) => prepare.call(handle, sql).run(...parameters),
    exec: (sql) => exec.call(handle, sql),
    define: (name, compute, deterministic) =>
      handle.function(name, { deterministic, varargs: true, useBigIntArguments: true }, compute),
    close: () => handle.isOpen && close.call(handle),
  };
}

export const openNative = (file: string) => nativeOf(new (realClass())(file));
