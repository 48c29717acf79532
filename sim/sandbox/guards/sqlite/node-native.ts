/** Real connections of `node:sqlite`. */
import type { Native, NativeConnection } from './native.ts';

/** @param Database the class without guards. Its methods are used, since those of `handle` may have been replaced */
export function nativeOf(handle: Native, Database: Native): NativeConnection {
  const { prepare, exec, close } = Database.prototype;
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
