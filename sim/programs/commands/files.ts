/** Finds the packages, tools and programs that commands name. */
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readdirSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { hintFor, nearest } from '../../check/names/nearest.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { readTextSync } from '../../platform/text.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { foldersFrom, Resolver } from '../../sandbox/modules/resolver.ts';
import { CommandError } from './shell.ts';

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();
export const isFolder = (path: string): boolean => existsSync(path) && statSync(path).isDirectory();
export const textIn = (path: string): string => (isFile(path) ? readTextSync(path) : '');

/** The first bytes of a file, as Latin-1. */
export function headOf(file: string): string {
  const [fd, bytes] = [openSync(file, 'r'), Buffer.alloc(256)];
  try {
    return bytes.toString('latin1', 0, readSync(fd, bytes));
  } finally {
    closeSync(fd);
  }
}

export const isElf = (file: string): boolean => isFile(file) && headOf(file).startsWith('\x7fELF');

/** Whether a file is a binary, or a script for another interpreter than Node or a shell. Those only run on a simulated Linux. */
export const isLinuxFile = (file: string): boolean =>
  isFile(file) &&
  !/\.[cm]?[jt]sx?$/.test(file) &&
  (isElf(file) ||
    /\.(py|jar)$/.test(file) ||
    /^#!(?!.*(\b(node|nodejs|tsx|ts-node|bun|deno)|sh)\b)/.test(headOf(file)));

/** The content of a JSON file, or an empty object if it does not exist. */
export function jsonIn(path: string): Untyped {
  try {
    return JSON.parse(textIn(path).trim() || '{}') ?? {};
  } catch (error) {
    throw new CommandError(`${near(path)} could not be read: ${(error as Error).message}`);
  }
}

export const manifestIn = (folder: string) => jsonIn(join(folder, 'package.json'));

export const packageAround = (folder: string): string =>
  foldersFrom(folder).find((outer) => isFile(join(outer, 'package.json'))) ?? folder;

/** The root of the workspace that a folder belongs to, or else that of its package. */
export const workspaceAround = (folder: string): string =>
  foldersFrom(folder).find(
    (outer) => isFile(join(outer, 'pnpm-workspace.yaml')) || manifestIn(outer).workspaces !== undefined,
  ) ?? packageAround(folder);

/** A folder and those below it, the shallowest first, without hidden ones, installed packages and build output. */
export function foldersBelow(folder: string, depth: number): string[] {
  const levels = [[folder]];
  const inside = (parent: string) =>
    readdirSync(parent, { withFileTypes: true })
      .filter((entry) => entry.isDirectory() && !/^(\..*|node_modules|dist|build)$/.test(entry.name))
      .map(({ name }) => joinPath(parent, name));
  while (levels.length <= depth) levels.push(levels.at(-1)!.flatMap(inside).filter(isReadable).sort());
  return levels.flat();
}

/** The paths of the files in some folders whose names match. */
export const filesNamed = (name: RegExp, folders: readonly string[]): string[] =>
  folders.flatMap((folder) =>
    readdirSync(folder).flatMap((file) => (name.test(file) ? joinPath(folder, file) : [])),
  );

/** A container's volume inside the project often belongs to another user, and cannot be read. */
export function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** The package of a workspace with this name, with or without its scope, or at this path. */
export function workspacePackage(selector: string, from: string): string {
  const wanted = selector.replace(/\.\.\.$/, '');
  const named = foldersBelow(workspaceAround(from), 3)
    .filter((folder) => isFile(join(folder, 'package.json')))
    .map((folder) => ({
      folder: resolve(folder),
      name: String(manifestIn(folder).name ?? basename(folder)),
    }));
  const found =
    named.find(({ name }) => name === wanted) ??
    named.find(({ name, folder }) => name.endsWith(`/${wanted}`) || folder === resolve(from, wanted));
  if (found !== undefined) return found.folder;
  const names = named.map(({ name }) => name);
  throw new CommandError(`the workspace has no package "${wanted}"`, hintFor(wanted, names));
}

/** The file behind an installed command. npm and Yarn link to it, while pnpm writes a shell script that names it. */
export function installedTool(name: string, from: string): string | undefined {
  const link = foldersFrom(from)
    .map((folder) => join(folder, 'node_modules/.bin', name))
    .find(isFile);
  if (link === undefined) return undefined;
  const target = /"\$basedir\/([^"]+)" +"\$@"/.exec(textIn(link))?.[1];
  const file = target === undefined ? link : resolve(realpathSync(dirname(link)), target);
  return isFile(file) ? realpathSync(file) : undefined;
}

/** The file that `require` finds from a folder. */
export function moduleAt(specifier: string, folder: string): string | undefined {
  const found = new Resolver().resolve(specifier, folder, 'require');
  return typeof found === 'string' ? found : undefined;
}

/** The source from which a file in a folder such as `dist` is built. */
export function sourceOf(file: string, from: string): string | undefined {
  const [, outer = '', stem] =
    /^(.*?\/)??(?:dist|build|lib|out)\/(.*?)(?:\.[cm]?js)?$/.exec(relativePath(from, file)) ?? [];
  if (stem === undefined || outer.includes('node_modules')) return undefined;
  return [`src/${stem}.ts`, `${stem}.ts`, `src/${stem}.js`, `src/${stem}/index.ts`]
    .map((path) => resolve(from, outer, path))
    .find(isFile);
}

export function missingFile(path: string, from: string): CommandError {
  const folder = dirname(resolve(from, path));
  const similar = nearest(basename(path), isFolder(folder) ? readdirSync(folder) : []);
  const isBuilt = /(^|\/)(dist|build|out|\.next|\.output)\//.test(path);
  if (isFolder(resolve(from, path))) return new CommandError(`${path} is a folder, not a module`);
  return new CommandError(
    `there is no such module: ${path}`,
    similar ? `did you mean "${dirname(path)}/${similar}"?` : isBuilt ? 'build the project first' : undefined,
  );
}
