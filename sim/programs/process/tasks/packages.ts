/** Says which of the packages on a stack has asked for something, as opposed to the ORM and the client library that have carried it out. */

import type { SourceLocation } from '../../../engine/source-location.ts';
import { withSlashes } from '../../../platform/paths.ts';
import { readSource } from '../../../sandbox/modules/whole-file.ts';

/** The libraries that speak to a server, or lend its connections. Programs hand them to packages that do not depend on them. */
const clientLibraries = /^(pg|pg-pool|pg-protocol|postgres|ioredis|redis|@redis\/client|better-sqlite3)$/;
/** The arguments of a call may take this many lines. */
const callLines = 4;
/** A longer line is minified, and contains much more than one call. */
const lengthMax = 300;

interface Package {
  readonly name: string;
  readonly dependencies: ReadonlySet<string>;
}

const packages = new Map<string, Package>();
const sources = new Map<string, readonly string[]>();

/** The folder of the package that a file belongs to. */
export const packageFolderOf = (file: string): string | undefined =>
  /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(withSlashes(file))?.[0];

function packageIn(folder: string): Package {
  if (!packages.has(folder)) {
    const manifest = JSON.parse(readSource(`${folder}/package.json`).trim() || '{}');
    const needed = {
      ...manifest.dependencies,
      ...manifest.peerDependencies,
      ...manifest.optionalDependencies,
    };
    packages.set(folder, {
      name: manifest.name ?? folder.replace(/.*\/node_modules\//, ''),
      dependencies: new Set(Object.keys(needed)),
    });
  }
  return packages.get(folder)!;
}

/**
 * The frames of the innermost package that none of the others depends on, from the first stack that has any.
 * @param stacks frames in packages, innermost first, and the latest stack first
 */
export function framesOfCallingPackage(stacks: readonly (readonly SourceLocation[])[]): SourceLocation[] {
  const folders = [...new Set(stacks.flat().map(({ file }) => packageFolderOf(file)!))].filter(
    (folder) => !clientLibraries.test(packageIn(folder).name),
  );
  const isTool = (folder: string) =>
    folders.some((other) => packageIn(other).dependencies.has(packageIn(folder).name));
  const caller = folders.find((folder) => !isTool(folder)) ?? folders.at(-1);
  const ofCaller = stacks.map((frames) => frames.filter(({ file }) => packageFolderOf(file) === caller));
  return ofCaller.find(({ length }) => length > 0) ?? [];
}

/** The words that stand in quotes in the call at a line. */
export function quotedAt({ file, line }: SourceLocation): string[] {
  if (!sources.has(file)) sources.set(file, readSource(file).split('\n'));
  const lines = sources.get(file)!.slice(line - 1, line - 1 + callLines);
  return lines.flatMap((text) =>
    text.length > lengthMax ? [] : (text.match(/(?<=["'`])\w+(?=["'`])/g) ?? []),
  );
}
