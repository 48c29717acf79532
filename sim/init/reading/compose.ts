/** Reads a project's Compose file and its example `.env` file. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { parseEnv } from 'node:util';
import { guesses } from '../../http/guesses.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { composeFileIn, readComposeFile } from './compose-file.ts';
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
  readonly environment: Readonly<Record<string, unknown>>;
  readonly volumes: readonly string[];
}

/** The image of Postgres runs the scripts in this folder, in the order of their names. */
export const initFolder = '/docker-entrypoint-initdb.d';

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
  const file = projectFolders().map(composeFileIn).find(Boolean);
  if (file === undefined) return [];
  // The Compose file of a workspace also builds its other packages. Skip those.
  const isOther = ({ build }: WrittenContainer) =>
    build !== undefined && dirname(file) !== '.' && !JSON.stringify(build).includes(basename(process.cwd()));
  return Object.entries(readComposeFile(file)).flatMap(([name, written]) =>
    isOther(written) ? [] : containerOf(name, written, known),
  );
}

export function containerOf(name: string, written: WrittenContainer, known: EnvironmentVariables): Container {
  const { image = '', build, environment } = written;
  return {
    name,
    image: build === undefined ? filledIn(String(image), known) : '',
    env: interpolated(Object.entries(environment), known),
    initScripts: mountsOf(written, known)
      .filter(({ target }) => target.startsWith(initFolder))
      .map(({ source }) => relativePath('.', source)),
  };
}

/** The files and folders that are mounted, in the order of their targets. Of several with one target, the last counts. */
export function mountsOf(
  { volumes }: WrittenContainer,
  known: EnvironmentVariables,
): { source: string; target: string }[] {
  const sources = new Map<string, string>();
  for (const [source, target] of volumes.map((volume) => filledIn(volume, known).split(':')))
    if (target && /^[./]/.test(source!)) sources.set(target, source!);
  return [...sources.keys()].sort().map((target) => ({ source: sources.get(target)!, target }));
}

/** Replaces `$NAME`, `${NAME}` and `${NAME:-default}`. `$$` stands for a dollar sign. */
export const filledIn = (text: string, known: EnvironmentVariables): string =>
  text.replace(/\$\$|\$\{(\w+)(?::?-([^}]*)|:?\?[^}]*)?\}|\$([A-Z_]\w*)/g, (whole, name, fallback, bare) =>
    whole === '$$' ? '$' : known[name ?? bare] || (fallback ?? ''),
  );

/** Builds an environment from `entries`, expanding `$NAME` in values. An entry without a value takes it from `known`, or stays unset. */
export const interpolated = (
  entries: readonly (readonly [string, unknown?])[],
  known: EnvironmentVariables,
): EnvironmentVariables =>
  Object.fromEntries(
    entries.flatMap(([name, given]) => {
      const value = given ?? known[name];
      return value === undefined ? [] : [[name, filledIn(String(value), known)]];
    }),
  );
