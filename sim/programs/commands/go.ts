/** Finds the Go program behind a path, or behind `go run` and `go build`. It only reads files. */
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { relativePath } from '../../platform/paths.ts';
import { foldersFrom } from '../../sandbox/modules/resolver.ts';
import type { NodeLaunch } from '../process/process.ts';
import { foldersBelow, isFile, isFolder, missingFile, textIn } from './files.ts';
import { afterOptions, CommandError, type ShellVariables, takeOption } from './shell.ts';

/** What `go build` is asked to build. */
export interface GoTarget {
  /** As the user has written it, such as `./cmd/server`. */
  readonly name: string;
  /** The real folder in which Go is run. */
  readonly folder: string;
  /** From there: `.`, an import path, or the names of files. */
  readonly packages: readonly string[];
  readonly tags: readonly string[];
  /** The other flags that affect the binary. */
  readonly flags: readonly string[];
}

/** A Go program, and how a command starts it. */
export interface GoLaunch extends Pick<NodeLaunch, 'stepsAfterFailure' | 'sleepSeconds'> {
  readonly target: GoTarget;
  readonly args: readonly string[];
  readonly env: ShellVariables;
  readonly defaults: ShellVariables;
  /** The real folders that it sees as `/` and as its working directory. */
  readonly place: { readonly root: string; readonly folder: string };
}

export const goFilesIn = (folder: string): string[] =>
  isFolder(folder) ? readdirSync(folder).filter((name) => /(?<!_test)\.go$/.test(name)) : [];

/** The files in a folder that declare `func main`. */
export const mainFilesIn = (folder: string): string[] =>
  goFilesIn(folder).filter((name) => /^func main\(/m.test(textIn(join(folder, name))));

/** Whether a path leads to a Go file, or to a folder of them. */
export const isGoPath = (path: string): boolean =>
  isFile(path) ? path.endsWith('.go') : goFilesIn(path).length > 0;

const folderWith = (name: string, from: string): string | undefined =>
  foldersFrom(from).find((folder) => isFile(join(folder, name)));

/** The folder of the module that contains a folder, or else that folder itself. */
export const moduleAround = (folder: string): string => folderWith('go.mod', folder) ?? folder;

export const placeAt = (folder: string): GoLaunch['place'] => ({
  root: folderWith('go.work', folder) ?? moduleAround(folder),
  folder,
});

/**
 * The program at a path for which `isGoPath` holds. It starts in the folder of its module. A file stands for its package, unless the folder
 * has several programs.
 */
export function goLaunchAt(name: string, from: string): GoLaunch {
  const path = realpathSync(resolve(from, name));
  const folder = isFile(path) ? dirname(path) : path;
  const others = isFile(path) ? mainFilesIn(folder).filter((file) => file !== basename(path)) : [];
  const packages = others.length === 0 ? ['.'] : [basename(path)];
  const target = { name, folder, packages, tags: [], flags: [] };
  return { target, args: [], env: {}, defaults: {}, place: placeAt(moduleAround(folder)) };
}

/** Whether a file is a binary that Go has built. See package debug/buildinfo. */
export const isGoBinary = (file: string): boolean =>
  isFile(file) &&
  !/\.(\w?[jt]sx?|sh)$/.test(file) &&
  readFileSync(file).includes('\xff Go buildinf:', 0, 'latin1');

const flagWithValue = /^--?(o|C|p|tags|mod|modfile|ldflags|gcflags|asmflags|installsuffix|buildmode|exec)$/;

/**
 * Reads the words after `go run` or `go build`.
 * @returns also the words after the package, and the path to which `go build` writes
 * @throws CommandError
 */
export function parseGoCommand(words: readonly string[], workingFolder: string) {
  const operands = afterOptions(words, flagWithValue);
  const options = words.slice(0, words.length - operands.length);
  const valuesOf = (flag: string) => takeOption(options, new RegExp(`^--?${flag}$`)).values;
  const from = resolve(workingFolder, valuesOf('C')[0] ?? '.');
  const [first = '.'] = operands;
  const fileCount = [...operands, ''].findIndex((word) => !word.endsWith('.go'));
  if (first.includes('@'))
    throw new CommandError(
      `skerry cannot build ${first} by its version`,
      `add it to a go.mod with go get ${first}, and leave out the version here`,
    );
  const isLocal = fileCount > 0 || /^(\.|\/)/.test(first);
  const isPattern = basename(first) === '*.go';
  const path = resolve(from, isPattern ? dirname(first) : first);
  if (isLocal && !isGoPath(path))
    throw isFolder(path)
      ? new CommandError(`${first} has no Go files`, 'name the folder that has func main')
      : missingFile(first, from);
  const isFileList = fileCount > 0 && !isPattern;
  const target: GoTarget = {
    name: first,
    folder: isLocal ? realpathSync(isFileList ? dirname(path) : path) : from,
    packages: isFileList
      ? operands.slice(0, fileCount).map((file) => basename(file))
      : [isLocal ? '.' : first],
    tags: valuesOf('tags').flatMap((list) => list.split(/[, ]/)),
    // Of the linker's flags, only those that set variables matter.
    flags: [
      ...valuesOf('mod').flatMap((mode) => (mode === 'mod' ? [] : `-mod=${mode}`)),
      ...valuesOf('ldflags').flatMap((flags) =>
        flags.includes('-X') ? `-ldflags=${flags.match(/-X[ =]('[^']*'|\S+)/g)?.join(' ')}` : [],
      ),
    ],
  };
  const [output = './'] = valuesOf('o');
  const isInFolder = output.endsWith('/') || isFolder(resolve(from, output));
  return {
    target,
    args: operands.slice(Math.max(1, fileCount)),
    output: resolve(from, output, isInFolder ? binaryNameOf(target) : ''),
  };
}

/** The words of a `go build` for each program, if its last word is a pattern such as `./...`. */
export function withoutPattern(words: readonly string[], from: string): (readonly string[])[] {
  const [, base] = /^(\..*)\/\.\.\.$/.exec(words.at(-1) ?? '') ?? [];
  if (base === undefined || !isFolder(resolve(from, base))) return [words];
  const programs = foldersBelow(resolve(from, base), 4).filter((folder) => mainFilesIn(folder).length > 0);
  return programs.map((folder) => [...words.slice(0, -1), `./${relativePath(from, folder)}`]);
}

/** What Go calls the binary of a program: after its first file, or the last part of its import path. */
export function binaryNameOf({ folder, packages: [first] }: Pick<GoTarget, 'folder' | 'packages'>): string {
  const [, module = folder] = /^module\s+"?([^\s"]+)/m.exec(textIn(join(folder, 'go.mod'))) ?? [];
  return basename((first === '.' ? module : first!).replace(/\/v\d+$/, ''), '.go');
}

/** What messages call a program. A path such as `.` would name nothing. */
export const shownNameOf = (target: GoTarget): string =>
  /\w/.test(target.name) ? target.name : binaryNameOf(target);

/** The way round a limit of WebAssembly. @param name the package, as a command would name it */
export const nativeBuildAdvice = (name: string): string =>
  `on Linux, run it as an executable: build it with "go build -o server ${name}", and write "run: ./server"`;
