/** Lets objects read the files of their project and its packages. That takes no virtual time, so `import()` works, too. */
import fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { unguarded } from '../../../sandbox/guards/guards.ts';
import { unsupported } from '../../../sandbox/guards/unsupported.ts';
import type { Untyped } from '../../../sandbox/modules/node-internals.ts';
import { asItIs, type Replacements } from './caller.ts';
import { later } from './time.ts';

export const insteadOfFiles =
  "only the project's own files can be read; keep what a machine writes in m.storage or m.disk";

function belongsToPackage(folder: string): boolean {
  if (folder === process.cwd() || fs.existsSync(join(folder, 'package.json'))) return true;
  return dirname(folder) !== folder && belongsToPackage(dirname(folder));
}

const isReadOnly = (flags: unknown): boolean =>
  [undefined, null, 'r', 'rs', fs.constants.O_RDONLY].includes(flags as never);

/** Performs the synchronous form of a function, if it only reads what is the same on every computer. */
function perform(name: string, args: Untyped[]): unknown {
  const [place, second] = args;
  const path = place instanceof URL ? fileURLToPath(place) : typeof place === 'string' ? place : undefined;
  const hasContents = ['readFile', 'readdir', 'open'].includes(name) && path !== undefined;
  const flags = name === 'open' ? second : second?.flag;
  // A file that is missing is missing everywhere.
  const isForeign = hasContents && unguarded(() => !belongsToPackage(resolve(path)) && fs.existsSync(path));
  if (isForeign || (hasContents && !isReadOnly(flags))) unsupported(`fs.${name} of ${path}`, insteadOfFiles);
  return unguarded(() => (fs as Untyped)[`${name}Sync`](...args));
}

const readers = ['readFile', 'readdir', 'stat', 'lstat', 'access', 'realpath', 'readlink'];
const onDescriptors = ['open', 'read', 'fstat', 'close'];

const withCallback =
  (name: string): Replacements[string] =>
  ({ args }, machine) => {
    const callback = typeof args.at(-1) === 'function' ? args.pop() : () => {};
    try {
      const result = perform(name, args);
      later(machine, () => callback(null, result, ...(name === 'read' ? [args[1]] : [])));
    } catch (error) {
      later(machine, () => callback(error));
    }
  };

const entries = (
  names: readonly string[],
  keyOf: (name: string) => string,
  create: (name: string) => Replacements[string],
) => Object.fromEntries(names.map((name) => [keyOf(name), create(name)]));

export const files: Replacements = {
  ...entries(
    [...readers, ...onDescriptors, 'exists'],
    (name) => `fs.${name}Sync`,
    (name) =>
      ({ args }) =>
        perform(name, args),
  ),
  ...entries([...readers, ...onDescriptors], (name) => `fs.${name}`, withCallback),
  ...entries(
    readers,
    (name) => `fs.promises.${name}`,
    (name) =>
      async ({ args }) =>
        perform(name, args),
  ),
  // It calls `fs.open` and `fs.read`.
  'fs.createReadStream': asItIs,
  'fs.promises.open': () => unsupported('fs.promises.open', 'use readFile, or keep the file in m.disk'),
};
