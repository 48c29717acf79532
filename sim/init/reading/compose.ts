/** What a Compose file and the example of a `.env` say about a project. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { parse } from 'yaml';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { guesses } from '../../web/guesses.ts';
import { type EnvironmentVariables, enclosingFolders, isFile } from './scripts.ts';

export interface Container {
  readonly name: string;
  /** The image of the container; empty if it is built from the project. */
  readonly image: string;
  readonly env: EnvironmentVariables;
  /** The files and folders of the project that a database runs when it first starts. */
  readonly initScripts: readonly string[];
}

interface WrittenContainer {
  readonly image?: string;
  readonly build?: unknown;
  readonly environment?: readonly string[] | Readonly<Record<string, unknown>>;
  readonly volumes?: readonly (string | { readonly source?: string; readonly target?: string })[];
}

export const composeFiles = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml'];

/** The working directory, and the root of its workspace. */
const projectFolders = (): string[] =>
  enclosingFolders.filter((folder) => folder === '.' || isFile(`${folder}/package.json`));

export function exampleVariables(): EnvironmentVariables {
  const file = projectFolders()
    .flatMap((folder) =>
      readdirSync(folder)
        .sort()
        .flatMap((name) => (guesses.exampleFile.test(name) ? joinPath(folder, name) : [])),
    )
    .find(isFile);
  const written = parseEnv(file === undefined ? '' : readFileSync(file, 'utf8')) as EnvironmentVariables;
  return interpolated(Object.entries(written), written);
}

/**
 * @param known the values of `${NAME}`
 * @throws UsageError the file is no YAML
 */
export function readContainers(known: EnvironmentVariables): Container[] {
  const file = projectFolders()
    .flatMap((folder) => composeFiles.map((name) => joinPath(folder, name)))
    .find(isFile);
  if (file === undefined) return [];
  const folder = dirname(file);
  // The Compose file of a workspace also builds its other packages. Skip those.
  const isOther = ({ build }: WrittenContainer) =>
    build !== undefined && folder !== '.' && !JSON.stringify(build).includes(basename(process.cwd()));
  return Object.entries(readServices(file)).flatMap(([name, written]) =>
    isOther(written ?? {}) ? [] : containerOf(name, written ?? {}, folder, known),
  );
}

export function containerOf(
  name: string,
  written: WrittenContainer,
  folder: string,
  known: EnvironmentVariables,
): Container {
  const { image = '', build, environment, volumes } = written;
  const initScripts = (volumes ?? [])
    .map((volume) => (typeof volume === 'string' ? volume.split(':') : [volume.source, volume.target]))
    .flatMap(([source, target]) =>
      source && target?.startsWith('/docker-entrypoint-initdb.d')
        ? relativePath('.', resolve(folder, source))
        : [],
    );
  return {
    name,
    image: build === undefined ? image : '',
    env: interpolated(entriesIn(environment), known),
    initScripts,
  };
}

export function readServices(file: string): Readonly<Record<string, WrittenContainer | null>> {
  try {
    return parse(readFileSync(file, 'utf8'), { merge: true, logLevel: 'error' })?.services ?? {};
  } catch (error) {
    throw new UsageError(`${file} could not be read: ${(error as Error).message.split(':\n')[0]}`);
  }
}

/** Compose takes variables as a map, or as a list of assignments. */
export const entriesIn = (written: WrittenContainer['environment']): [string, unknown?][] =>
  Array.isArray(written)
    ? written.map((line) => String(line).split(/=(.*)/s, 2) as [string, string?])
    : Object.entries(written ?? {});

/** Replaces `$NAME`, `${NAME}` and `${NAME:-default}`. */
export const filledIn = (text: string, known: EnvironmentVariables): string =>
  text.replace(
    /\$\{(\w+)(?::?-([^}]*)|:?\?[^}]*)?\}|\$([A-Z_]\w*)/g,
    (_, name, fallback, bare) => known[name ?? bare] || (fallback ?? ''),
  );

/** A variable without a value takes the known one. */
export const interpolated = (
  entries: readonly (readonly [string, unknown?])[],
  known: EnvironmentVariables,
): EnvironmentVariables =>
  Object.fromEntries(
    entries.map(([name, value]) => [name, filledIn(String(value ?? known[name] ?? ''), known)]),
  );
