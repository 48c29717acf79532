/** Explains why a build has failed. */

import { join } from 'node:path';
import { nativeBuildAdvice } from '../../commands/go.ts';
import { CommandError } from '../../commands/shell.ts';
import { linuxSuffix } from './shims.ts';
import { type GoPackage, requiredMinor } from './toolchain.ts';

const errorsShownMax = 5;

/** For each package that the compiler complains about, its lines. */
export function errorsByPackage(output: string): Map<string, string[]> {
  const errors = new Map<string, string[]>();
  let lines: string[] = [];
  for (const line of output.split('\n')) {
    const [, path] = /^# (\S+)/.exec(line) ?? [];
    if (path !== undefined) lines = [];
    if (path !== undefined) errors.set(path, lines);
    // `go build -v` also prints the path of every package.
    else if (/\s/.test(line)) lines.push(line.replace(`${linuxSuffix}.go`, '.go'));
  }
  return errors;
}

/**
 * The packages that compile, but lack a name that another needs. They have a file for some other platform that mentions it.
 * @param read returns the text of a file
 */
export function incompleteImports(
  errors: ReadonlyMap<string, readonly string[]>,
  packages: readonly GoPackage[],
  read: (path: string) => string,
): Set<string> {
  const lackedName = /(?:undefined: (?:\w+\.)?|no field or method |missing method |unknown field )(\w+)/;
  const incomplete = new Set<string>();
  for (const { ImportPath, Imports = [] } of packages) {
    const names = errors.get(ImportPath)?.flatMap((line) => lackedName.exec(line)?.[1] ?? []) ?? [];
    if (names.length === 0) continue;
    const mention = new RegExp(`(?<![.\\w])(${names.join('|')})\\b`);
    for (const { ImportPath: path, Dir, Standard, IgnoredGoFiles = [] } of packages)
      if (
        !Standard &&
        Imports.includes(path) &&
        IgnoredGoFiles.some((name) => mention.test(read(join(Dir!, name))))
      )
        incomplete.add(path);
  }
  return incomplete;
}

/** The shortest chain of imports from the program to a package, without that package. */
function importersOf(path: string, packages: readonly GoPackage[]): string[] {
  const byPath = new Map(packages.map((found) => [found.ImportPath, found]));
  const chains = new Map(
    packages.flatMap(({ ImportPath, DepOnly }) => (DepOnly ? [] : [[ImportPath, [] as string[]] as const])),
  );
  // What is added here is visited, too.
  for (const [importer, chain] of chains)
    for (const imported of byPath.get(importer)?.Imports ?? [])
      if (!chains.has(imported)) chains.set(imported, [...chain, importer]);
  return chains.get(path) ?? [];
}

/** Go's name for a package that was given as a list of files. */
const nameOf = (path: string): string => (path === 'command-line-arguments' ? 'main' : path);

export const unknownVersion = (version: string, detail: string): CommandError =>
  new CommandError(
    `skerry cannot adapt the standard library of ${version}: ${detail}`,
    `use Go 1.${requiredMinor}, for example with GOTOOLCHAIN=go1.${requiredMinor}.0`,
  );

/** A package does not build for WebAssembly, but may well build for this computer. */
export class MayBuildNatively extends CommandError {}

export interface BuildFailure {
  /** The program, as the user has named it. */
  readonly name: string;
  /** The first package that fails, and what Go says about it. */
  readonly failed: GoPackage;
  readonly errors: readonly string[];
  readonly packages: readonly GoPackage[];
  /** Whether one of its files imports `C`. */
  readonly usesCgo: boolean;
  readonly version: string;
}

export function explainFailure({
  name,
  failed,
  errors,
  packages,
  usesCgo,
  version,
}: BuildFailure): CommandError {
  const { ImportPath: path, Standard, DepOnly } = failed;
  const shown = errors
    .slice(0, errorsShownMax)
    .map((line) => `\n${line}`)
    .join('');
  if (Standard) return unknownVersion(version, `package ${path} does not compile${shown}`);
  const importers = importersOf(path, packages).map(nameOf);
  const subject = `package ${nameOf(path)}`;
  const origin =
    importers.length === 0
      ? ''
      : `\nIt is imported by ${importers.reverse().join(', which is imported by ')}.`;
  const exclude = `put the code that ${DepOnly ? 'imports' : 'uses'} it behind //go:build !js, or, ${nativeBuildAdvice(name)}`;
  if (usesCgo)
    return new MayBuildNatively(`${subject} needs cgo, which skerry does not simulate${origin}`, exclude);
  const missing = [
    ...new Set(errors.flatMap((line) => /undefined: ((?:syscall|unix)\.\w+)/.exec(line)?.[1] ?? [])),
  ];
  if (missing.length > 0)
    return new MayBuildNatively(
      `${subject} needs ${missing.slice(0, errorsShownMax).join(', ')}, which skerry does not simulate${origin}`,
      exclude,
    );
  // A mistake is likely in the user's own portable code, but not in somebody else's module.
  const isOfOthers = failed.Module !== undefined && !failed.Module.Main;
  return failed.IgnoredGoFiles === undefined && !isOfOthers
    ? new CommandError(`${subject} cannot be built:${shown}${origin}`)
    : new MayBuildNatively(`${subject} cannot be built for WebAssembly:${shown}${origin}`, exclude);
}
