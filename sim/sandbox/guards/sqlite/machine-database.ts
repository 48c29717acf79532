/** `node:sqlite` for protocols and objects: a database in memory, whose SQL reads the clock and the random numbers of its machine. */
import { randomBytes } from 'node:crypto';
import { fill, type GlobalsSource } from '../machine-globals.ts';
import type { MethodCall } from '../method-call.ts';
import { overrideFunctions, type SqlEnvironment } from './functions.ts';
import { type Native, type NativeConnection, override } from './native.ts';
import { nativeOf } from './node-native.ts';

/** The connections and the statements that need no further care. */
const settled = new WeakSet<object>();

/** @param Database the class of `handle`, without guards */
export const bindDatabase = (handle: Native, Database: Native, source: GlobalsSource): void =>
  virtualize(handle, Database, {
    nowMs: () => source.clock.now(),
    randomBytes: (length) => fill(source, Buffer.alloc(length)),
  });

/** A database that was opened before the run follows whichever machine uses it, and the real world in between. */
export function adoptingDatabase({ self, real, machineInTurn, originalOf }: MethodCall): unknown {
  if (!settled.has(self))
    virtualize(self, originalOf(process.getBuiltinModule('node:sqlite').DatabaseSync), {
      nowMs: () => machineInTurn()?.clock.now() ?? Date.now(),
      randomBytes(length) {
        const machine = machineInTurn();
        return machine === undefined ? randomBytes(length) : fill(machine, Buffer.alloc(length));
      },
    });
  const statement = real();
  if (statement !== undefined) settled.add(statement as object);
  return statement;
}

const mayBeReal =
  /\b(random(blob)?|date|time|datetime|julianday|unixepoch|strftime|timediff)\s*\(|\bcurrent_(date|time)/i;

/** A statement does not tell its database, so that cannot be adopted. */
export const refusingEarlyStatement = ({ self, real, refuse }: MethodCall): unknown =>
  settled.has(self) || !mayBeReal.test((self as Native).sourceSQL) ? real() : refuse();

function virtualize(
  handle: Native,
  Database: Native,
  world: Pick<SqlEnvironment, 'nowMs' | 'randomBytes'>,
): void {
  let original: NativeConnection | undefined;
  const openOriginal = () => {
    const other = new Database(':memory:');
    settled.add(other);
    return nativeOf(other, Database);
  };
  const replaceFunctions = () =>
    overrideFunctions(nativeOf(handle, Database), {
      ...world,
      original: () => (original ??= openOriginal()),
    });
  settled.add(handle);
  // Each opening is another connection.
  override(handle, 'open', (open) => {
    open();
    replaceFunctions();
  });
  if (handle.isOpen) replaceFunctions();
}
