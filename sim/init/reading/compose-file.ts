/** Puts a Compose file together with its override file, the files that it includes, and the services that it extends. */
import { readFileSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { parse } from 'yaml';
import { joinPath, relativePath } from '../../platform/paths.ts';
import { UsageError } from '../../platform/usage-error.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { asRelative, isFile } from './scripts.ts';

/**
 * Services by name, with variables not yet filled in. Each key has one notation: `build`, `environment` and `depends_on` are maps, and
 * `ports`, `volumes` and `env_file` are lists of strings. Paths are relative to the working directory.
 */
type WrittenServices = Record<string, Untyped>;

export const composeFileIn = (folder: string): string | undefined =>
  ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']
    .map((name) => joinPath(folder, name))
    .find(isFile);

/** @throws UsageError one of the files is no YAML */
export function readComposeFile(file: string): WrittenServices {
  const overrides = ['yaml', 'yml'].map((ending) => file.replace(/\w+$/, `override.${ending}`));
  return servicesOf([file, ...overrides], dirname(file), []);
}

/**
 * @param files later ones override earlier ones. Remote and missing files are skipped.
 * @param folder where their relative paths start
 * @param includers the files that have led here
 */
function servicesOf(files: readonly string[], folder: string, includers: readonly string[]): WrittenServices {
  const all: WrittenServices = {};
  for (const file of files.filter((path) => isFile(path) && !includers.includes(path))) {
    const { include, services } = parsed(file);
    for (const entry of listOf(include)) {
      const paths = listOf(entry.path ?? entry).map((path) => pathFrom(folder, path));
      const home = entry.project_directory
        ? pathFrom(folder, entry.project_directory)
        : dirname(paths[0] ?? '.');
      Object.assign(all, servicesOf(paths, home, [...includers, file]));
    }
    for (const name of Object.keys(services ?? {}))
      all[name] = merged(all[name], withBases(name, services, folder));
  }
  return all;
}

function parsed(file: string): Untyped {
  try {
    return parse(readFileSync(file, 'utf8'), { merge: true, logLevel: 'error' }) ?? {};
  } catch (error) {
    throw new UsageError(`${file} could not be read: ${(error as Error).message.split(':\n')[0]}`);
  }
}

/** The maximum depth of an `extends` chain. A longer one is assumed to be a cycle. */
const basesMax = 10;

function withBases(name: string, services: Untyped, folder: string, depth = 0): Untyped {
  const { extends: base, ...written } = services?.[name] ?? {};
  const service = normalised(written, folder);
  if (!base || depth === basesMax) return service;
  if (!base.file) return merged(withBases(base.service ?? base, services, folder, depth + 1), service);
  const file = pathFrom(folder, base.file);
  return isFile(file)
    ? merged(withBases(base.service, parsed(file).services, dirname(file), depth + 1), service)
    : service;
}

const pathFrom = (folder: string, path: unknown): string =>
  relativePath('.', resolve(folder, String(path))) || '.';

function normalised(written: Untyped, folder: string): Untyped {
  const local = (path: unknown) => asRelative(joinPath(isAbsolute(String(path)) ? '' : folder, String(path)));
  const build = typeof written.build === 'string' ? { context: written.build } : written.build;
  const inShort = (entry: Untyped) =>
    entry.target ? `${entry.source ?? entry.published ?? ''}:${entry.target}` : String(entry);
  return {
    ...written,
    build: build && {
      defaultContext: folder,
      ...build,
      ...(build.context && { context: local(build.context) }),
      args: mapOf(build.args),
    },
    environment: mapOf(written.environment),
    depends_on: mapOf(written.depends_on),
    ports: listOf(written.ports).map(inShort),
    volumes: listOf(written.volumes).map((volume) =>
      (volume.type === 'bind' ? inShort(volume).replace(/^(?=\w)/, './') : inShort(volume))
        .replace(/^\$\{?PWD\b\}?/, '.')
        .replace(/^\.[^:]*/, local),
    ),
    env_file: listOf(written.env_file).map((file) => local(file.path ?? file)),
  };
}

function merged(base: Untyped, service: Untyped): Untyped {
  if (base === undefined) return service;
  const args = { ...base.build?.args, ...service.build?.args };
  return {
    ...base,
    ...service,
    build: (base.build ?? service.build) && { ...base.build, ...service.build, args },
    ...Object.fromEntries([
      ...['environment', 'depends_on'].map((key) => [key, { ...base[key], ...service[key] }]),
      ...['ports', 'volumes', 'env_file'].map((key) => [key, [...base[key], ...service[key]]]),
    ]),
  };
}

export const listOf = (value: unknown): Untyped[] => [value ?? []].flat().filter(Boolean);

/** In place of a map, Compose also takes a list of names or assignments. */
const mapOf = (written: unknown): object =>
  Array.isArray(written)
    ? Object.fromEntries(written.map((line) => String(line).split(/=(.*)/s, 2)))
    : (written ?? {});
