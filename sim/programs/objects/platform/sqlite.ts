/** `node:sqlite` for objects: only databases in memory. */
import { bindDatabase } from '../../../sandbox/guards/sqlite/machine-database.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import { realClass } from '../../process/sqlite/node-sqlite.ts';
import type { Replacements } from './caller.ts';

const inMemory: Replacements[string] = ({ args, real }, { entropy }) => {
  if (args[0] !== ':memory:')
    unsupported('node:sqlite with a file', "open the database ':memory:', or test the code as a program");
  const handle = real(...args);
  bindDatabase(handle, realClass(), entropy);
  return handle;
};

export const sqlite: Replacements = { 'new sqlite.Database': inMemory, 'new sqlite.DatabaseSync': inMemory };
