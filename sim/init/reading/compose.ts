/** Reads a project's Compose file and its example `.env` file. */
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { guesses } from '../../http/guesses.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { textIn } from '../../programs/commands/files.ts';
import { composeFileIn, readComposeFile } from './compose-file.ts';
import { asApplication, asCompose } from './env-file.ts';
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
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly volumes: readonly string[];
}

/** The image of Postgres runs the scripts in this folder, in the order of their names. */
export const initFolder = '/docker-entrypoint-initdb.d';

/** The working directory, and the root of its workspace. */
const projectFolders = (): string[] =>
  enclosingFolders.filter((folder) => folder === '.' || isFile(`${folder}/package.json`));

export function exampleVariables(parse = asApplication): EnvironmentVariables {
  const file = projectFolders()
    .flatMap((folder) =>
      readdirSync(folder)
        .sort()
        .flatMap((name) => (guesses.exampleFile.test(name) ? joinPath(folder, name) : [])),
    )
    .find(isFile);
  return file === undefined ? {} : parse(textIn(file));
}

/**
 * Their variables come from the example of `.env`.
 * @throws UsageError the Compose file is invalid
 */
export function readContainers(): Container[] {
  const file = projectFolders().map(composeFileIn).find(Boolean);
  if (file === undefined) return [];
  // The Compose file of a workspace also builds its other packages. Skip those.
  const isOther = ({ build }: WrittenContainer) =>
    build !== undefined && dirname(file) !== '.' && !JSON.stringify(build).includes(basename(process.cwd()));
  const values = exampleVariables(asCompose());
  return Object.entries(readComposeFile(file, () => ({ values }))).flatMap(([name, written]) =>
    isOther(written) ? [] : containerOf(name, written),
  );
}

export function containerOf(name: string, written: WrittenContainer): Container {
  const { image = '', build, environment } = written;
  return {
    name,
    image: build === undefined ? String(image) : '',
    env: thatAreSet(environment),
    initScripts: mountsOf(written)
      .filter(({ target }) => target.startsWith(initFolder))
      .map(({ source }) => relativePath('.', source)),
  };
}

/** The files and folders that are mounted, in the order of their targets. Of several with one target, the last counts. */
export function mountsOf({ volumes }: WrittenContainer): { source: string; target: string }[] {
  const sources = new Map<string, string>();
  for (const [source, target] of volumes.map((volume) => volume.split(':')))
    if (target && /^[./]/.test(source!)) sources.set(target, source!);
  return [...sources.keys()].sort().map((target) => ({ source: sources.get(target)!, target }));
}

export const thatAreSet = (variables: WrittenContainer['environment']): EnvironmentVariables =>
  Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
