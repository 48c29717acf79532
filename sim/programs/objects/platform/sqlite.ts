/** `node:sqlite` for objects: a database in memory, whose SQL reads the clock and the random numbers of its machine. */
import { fill } from '../../../sandbox/guards/machine-globals.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { overrideFunctions } from '../../process/sqlite/functions.ts';
import { type NativeConnection, override } from '../../process/sqlite/native.ts';
import { nativeOf, openNative } from '../../process/sqlite/node-native.ts';
import type { Replacements } from './caller.ts';

const inMemory: Replacements[string] = ({ args, real }, { globals, entropy }) => {
  if (args[0] !== ':memory:')
    unsupported('node:sqlite with a file', "open the database ':memory:', or test the code as a program");
  const handle: Untyped = real(...args);
  let original: NativeConnection | undefined;
  const virtualize = () =>
    overrideFunctions(nativeOf(handle), {
      nowMs: () => globals.clock.now(),
      randomBytes: (length) => fill(entropy, Buffer.alloc(length)),
      timeZone: () => undefined,
      original: () => (original ??= openNative(':memory:')),
    });
  // Each opening is another connection.
  override(handle, 'open', (open) => {
    open();
    virtualize();
  });
  if (handle.isOpen) virtualize();
  return handle;
};

export const sqlite: Replacements = { 'new sqlite.Database': inMemory, 'new sqlite.DatabaseSync': inMemory };
