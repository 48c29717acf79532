/** Finds the env files that a program could read, in whichever way it does that. */
import { spawnSync } from 'node:child_process';
import { type Dirent, existsSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { readTextSync } from '../../platform/text.ts';

export interface EnvFile {
  /** Absolute. */
  readonly path: string;
  readonly variables: Readonly<Record<string, string>>;
  /** Whether git tracks it, or it is an example for others to copy. */
  readonly isPublic: boolean;
}

const envName = /(^|[._-])env(rc)?($|[._-])/i;
const exampleName = /(^|[._-])(example|sample|template|dist)($|[._-])/i;
const otherFormat =
  /\.([cm]?[jt]sx?|json|ya?ml|md|html|s?css|sql|map|lock|log|png|jpe?g|gif|svg|ico|woff2?|pdf|zip|gz|(?<!(^|[./\\])env\.)db)$/i;
const skippedFolder = /^(node_modules|\.git|\.skerry|\.next|\.cache|\.yarn|\.venv|coverage)$/;
/** Folders are searched from the top, where env files are, so these limits only spare huge trees. */
const limits = { entries: 20_000, opened: 1_000, bytes: 200_000 };
/** Each test loads its scenario again, so the folders below one are only searched once. */
const searched = new Set<string>();

/** The env files in a folder, and in the folders above it in its project. */
export const envFilesAbove = (folder: string): string[] =>
  envFilesAmong([...foldersAbove(folder), folder].flatMap(pathsIn));

/** Like `envFilesAbove`, but also those in the folders below it. */
export function envFilesAround(folder: string): string[] {
  if (searched.has(folder)) return envFilesAbove(folder);
  const files = foldersAbove(folder).flatMap(pathsIn);
  const folders = [folder];
  for (const next of folders) {
    if (files.length + folders.length > limits.entries) break;
    for (const entry of entriesIn(next))
      if (!skippedFolder.test(entry.name))
        (entry.isDirectory() ? folders : files).push(join(next, entry.name));
  }
  searched.add(folder);
  return envFilesAmong(files);
}

const pathsIn = (folder: string): string[] => entriesIn(folder).map(({ name }) => join(folder, name));

/** Those that look like env files by their names or their contents. */
function envFilesAmong(files: readonly string[]): string[] {
  return files
    .filter((path) => !otherFormat.test(path))
    .filter(
      (path, at) => envName.test(basename(path)) || (at < limits.opened && hasOnlyVariables(textOf(path))),
    );
}

/** Up to the root of the repository, or else up to the outermost package. */
function foldersAbove(folder: string): string[] {
  const all = [folder];
  while (dirname(all.at(-1)!) !== all.at(-1)) all.push(dirname(all.at(-1)!));
  const repository = all.findIndex((above) => existsSync(join(above, '.git')));
  const top =
    repository >= 0 ? repository : all.findLastIndex((above) => existsSync(join(above, 'package.json')));
  return all.slice(1, top + 1);
}

function entriesIn(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Empty for anything but a small file that can be read. */
function textOf(path: string): string {
  try {
    const found = statSync(path);
    return found.isFile() && found.size <= limits.bytes ? readTextSync(path) : '';
  } catch {
    return '';
  }
}

function hasOnlyVariables(text: string): boolean {
  const lines = text
    .replace(/=\s*"[^"]*"/g, '=')
    .split('\n')
    .filter((line) => !/^\s*(#|$)/.test(line));
  return lines.length > 0 && lines.every((line) => /^\s*(export\s+)?[A-Z_][A-Z\d_]*\s*=/.test(line));
}

/** Leaves out the files that are missing or have no variables. */
export function readEnvFiles(paths: readonly string[]): EnvFile[] {
  const files = paths
    .map((path) => ({ path, variables: parseEnv(textOf(path)) as Record<string, string> }))
    .filter(({ variables }) => Object.keys(variables).length > 0);
  return [...Map.groupBy(files, ({ path }) => dirname(path))].flatMap(([folder, all]) => {
    const names = all.map(({ path }) => basename(path));
    // Without git or a repository, this lists nothing.
    const { stdout } = spawnSync('git', ['ls-files', '-z', '--', ...names], {
      cwd: folder,
      encoding: 'utf8',
    });
    const tracked = (stdout ?? '').split('\0');
    return all.map((file, at) => ({
      ...file,
      isPublic: tracked.includes(names[at]!) || exampleName.test(names[at]!),
    }));
  });
}
