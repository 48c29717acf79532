/** `node:sqlite` for protocols and objects: a database in memory, whose SQL reads the clock and the random numbers of its machine. */
import { fill, type GlobalsSource } from '../machine-globals.ts';
import { overrideFunctions } from './functions.ts';
import { type Native, type NativeConnection, override } from './native.ts';
import { nativeOf } from './node-native.ts';

/** @param Database the class of `handle`, without guards */
export function bindDatabase(handle: Native, Database: Native, source: GlobalsSource): void {
  let original: NativeConnection | undefined;
  const virtualize = () =>
    overrideFunctions(nativeOf(handle, Database), {
      nowMs: () => source.clock.now(),
      randomBytes: (length) => fill(source, Buffer.alloc(length)),
      original: () => (original ??= nativeOf(new Database(':memory:'), Database)),
    });
  // Each opening is another connection.
  override(handle, 'open', (open) => {
    open();
    virtualize();
  });
  if (handle.isOpen) virtualize();
}
