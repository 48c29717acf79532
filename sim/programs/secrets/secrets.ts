/**
 * The secrets of the working directory and of the projects that this thread has loaded: the values of their env files that git does not
 * track. Runs use the real values. Whatever is printed or saved goes through `masked`, and whatever skerry reads back through `unmasked`.
 */

import { existsSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { withTexts } from '../../check/with-texts.ts';
import { relativePath } from '../../platform/paths.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { type EnvFile, envFilesAbove, envFilesAround, readEnvFiles } from './env-files.ts';
import { secretName } from './forms.ts';
import { Masker, maskedVariablesIn } from './masker.ts';

/** Workers load projects too, but rarely print anything, so nothing is read before it is needed. */
const unread = { folders: new Set<string>(), files: new Set<string>() };
/** The env files of the working directory always count, whatever has been loaded. */
let unreadHome: string | undefined = resolve('.');
let files: readonly EnvFile[] = [];
let masker = new Masker([]);

/** From now on, the values of the env files in and around this folder are masked. */
export const noteProject = (folder: string): void => void unread.folders.add(resolve(folder));

/** The same for a file that a command names, whatever it looks like. */
export const noteEnvFile = (path: string): void => void unread.files.add(resolve(path));

function currentMasker(): Masker {
  if (unreadHome === undefined && unread.folders.size + unread.files.size === 0) return masker;
  unguarded(() => {
    const paths = new Set([
      ...files.map(({ path }) => path),
      ...unread.files,
      ...(unreadHome === undefined ? [] : envFilesAbove(unreadHome)),
      ...[...unread.folders].flatMap(envFilesAround),
    ]);
    files = readEnvFiles([...paths]);
  });
  unreadHome = undefined;
  unread.folders.clear();
  unread.files.clear();
  const variablesOf = (isPublic: boolean) =>
    files.flatMap((file) =>
      file.isPublic === isPublic
        ? Object.entries(file.variables).filter((variable) => !namesFile(variable, file.path))
        : [],
    );
  const published = new Set(variablesOf(true).map(([, value]) => value));
  masker = new Masker(variablesOf(false).filter(([, value]) => !published.has(value)));
  return masker;
}

/** A value such as the name of the project is part of paths, and the commands that skerry prints need those. */
const namesFile = ([name, value]: readonly [string, string], envFile: string): boolean =>
  !secretName.test(name) &&
  (envFile.includes(value) ||
    [value, `${value}.yaml`].some((path) => unguarded(() => existsSync(resolve(dirname(envFile), path)))));

/** A text or plain data with masks in place of secrets. What has none is returned as it is. */
export const masked = <Data>(data: Data): Data => maskedBy(currentMasker().mask, data);

function maskedBy<Data>(mask: (text: string) => string, data: Data): Data {
  const { isEmpty, hasNumbers } = currentMasker();
  // A secret that is an ordinary word must not rename the fields of skerry's own data.
  const key = (name: string) => (/^[a-z][a-zA-Z]{0,15}$/.test(name) ? name : mask(name));
  const number = (value: number) => (mask(`${value}`) === `${value}` ? value : mask(`${value}`) + numberMark);
  return isEmpty ? data : withTexts(data, mask, { key, ...(hasNumbers && { number }) });
}

/** Follows the mask of a number, which gets its type back with its value. */
const numberMark = ' as a number';

/** Like `masked`, but the secrets that occur in `known` stay. */
export function maskedExcept<Data>(data: Data, known: string): Data {
  const { mask, unmask } = currentMasker();
  const restored = (found: string) => (known.includes(unmask(found)) ? unmask(found) : found);
  return maskedBy((text) => mask(text).replace(/\(secret:[^)]*\)/g, restored), data);
}

/**
 * The inverse of `masked`, as far as the env files here have those variables.
 * @param folder a folder of the project, if none has been loaded yet
 */
export function unmasked<Data>(data: Data, folder: string): Data {
  let isNoted = false;
  return withTexts(data, (text) => {
    if (!text.includes('(secret:')) return text;
    if (!isNoted) noteProject(folder);
    isNoted = true;
    const plain = currentMasker().unmask(text);
    const number = text.endsWith(numberMark) ? Number(plain.slice(0, -numberMark.length)) : Number.NaN;
    return Number.isNaN(number) ? plain : number;
  });
}

/** What to say about data that still has masks. Undefined if it has none. */
export function missingSecrets(data: unknown): string | undefined {
  const names = maskedVariablesIn(JSON.stringify(data) ?? '');
  return names.length === 0
    ? undefined
    : `it needs the value of ${names.join(' and ')} from an env file, but no untracked env file here has that`;
}

/** For each env file with secrets, by its path from a folder: a hash of its variables, too short to test guesses with. */
export type EnvHashes = Readonly<Record<string, string>>;

/** Leaves out the files of other packages, which are neither below the folder nor above it. */
export function envHashesIn(folder: string): EnvHashes {
  noteProject(folder);
  currentMasker();
  const contains = (outer: string, inner: string) => `${inner}${sep}`.startsWith(`${outer}${sep}`);
  const home = resolve(folder);
  return Object.fromEntries(
    files
      .filter(({ path, isPublic }) => !isPublic && (contains(home, path) || contains(dirname(path), home)))
      .map((file) => [relativePath(home, file.path), hashOf(file)]),
  );
}

const hashOf = ({ variables }: EnvFile): string =>
  sha256(JSON.stringify(Object.entries(variables).sort())).slice(0, 4);

/** The env files that are no longer as they were, by their absolute paths. */
export function changedEnvFiles(
  then: EnvHashes,
  folder: string,
): { readonly path: string; readonly isMissing: boolean }[] {
  return Object.entries(then).flatMap(([name, hash]) => {
    const path = resolve(folder, name);
    const [now] = readEnvFiles([path]);
    return now !== undefined && hashOf(now) === hash ? [] : { path, isMissing: now === undefined };
  });
}
