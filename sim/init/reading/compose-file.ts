/** Puts a Compose file together with its override file, the files that it includes, and the services that it extends. */
import { dirname, isAbsolute, resolve } from 'node:path';
import { isMap } from '../../check/plain.ts';
import { joinPath, relativePath } from '../../platform/paths.ts';
import type { Untyped } from '../../sandbox/modules/node-internals.ts';
import { type ComposeDocument, type KeyPath, readComposeDocument } from './compose-document.ts';
import type { KnownVariables } from './interpolation.ts';
import { asRelative, isFile } from './scripts.ts';

/**
 * Services by name, with their variables filled in. Each key has one notation: `build`, `environment`, `networks` and `depends_on` are
 * maps, `ports` and `volumes` are lists of strings, and `env_file` is a list of maps. Paths are relative to the working directory.
 */
type WrittenServices = Record<string, Untyped>;

/** The variables that Compose gets from an env file, such as the `.env` of a project. */
export type VariableSource = (envFile: string) => KnownVariables;

interface Project {
  /** Where its relative paths start. */
  readonly folder: string;
  readonly known: KnownVariables;
  readonly variablesIn: VariableSource;
  /** The files that have led here. */
  readonly includers: readonly string[];
}

export const composeFileIn = (folder: string): string | undefined =>
  ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']
    .map((name) => joinPath(folder, name))
    .find(isFile);

/** @throws UsageError one of the files is invalid */
export function readComposeFile(file: string, variablesIn: VariableSource): WrittenServices {
  const overrides = ['yaml', 'yml'].map((ending) => file.replace(/\w+$/, `override.${ending}`));
  const folder = dirname(file);
  const known = variablesIn(joinPath(folder, '.env'));
  return servicesOf([file, ...overrides], { folder, known, variablesIn, includers: [] });
}

/** @param files later ones override earlier ones. Remote and missing files are skipped. */
function servicesOf(files: readonly string[], project: Project): WrittenServices {
  let all: WrittenServices = {};
  let { known } = project;
  for (const file of files.filter((path) => isFile(path) && !project.includers.includes(path))) {
    const document = readComposeDocument(file, known);
    known = document.known;
    for (const entry of listOf(document.include))
      Object.assign(all, included(entry, { ...project, known, includers: [...project.includers, file] }));
    all = without(all, document.cleared, ['services']);
    for (const name of Object.keys(document.services ?? {}))
      all[name] = merged(all[name], withBases(name, document, project.folder));
  }
  return all;
}

/** An included project has env files of its own, whose variables yield to those of the project that includes it. */
function included(entry: Untyped, outer: Project): WrittenServices {
  const local = (path: unknown) => pathFrom(outer.folder, path);
  const paths = listOf(entry.path ?? entry).map(local);
  const folder = entry.project_directory ? local(entry.project_directory) : dirname(paths[0] ?? '.');
  const envFiles = entry.env_file ? listOf(entry.env_file).map(local) : [joinPath(folder, '.env')];
  const layers = [...envFiles.map((file) => outer.variablesIn(file)), outer.known];
  const known = {
    values: Object.assign({}, ...layers.map(({ values }) => values)),
    withheld: layers.flatMap(({ withheld = [] }) => withheld),
  };
  return servicesOf(paths, { ...outer, folder, known });
}

/** The maximum depth of an `extends` chain. A longer one is assumed to be a cycle. */
const basesMax = 10;

function withBases(name: string, document: ComposeDocument, folder: string, depth = 0): Untyped {
  const { extends: base, ...written } = document.services?.[name] ?? {};
  const service = normalised(written, folder, document.known);
  const file = base?.file && pathFrom(folder, base.file);
  if (!base || depth === basesMax || (file && !isFile(file))) return service;
  const inherited = file
    ? withBases(base.service, readComposeDocument(file, document.known), dirname(file), depth + 1)
    : withBases(base.service ?? base, document, folder, depth + 1);
  // A tag on the whole service only concerns earlier files.
  const cleared = document.cleared.filter(({ length }) => length > 2);
  return merged(without(inherited, cleared, ['services', name]), service);
}

/** Marks variables that were written as a list. Compose cannot reset a single one of those. */
const writtenAsList = Symbol('written as a list');

/** A value without its parts at the paths. The value itself is at the path `at`. */
function without(value: Untyped, paths: readonly KeyPath[], at: KeyPath): Untyped {
  const isCleared = (path: KeyPath) =>
    paths.some((other) => other.every((key, place) => key === path[place]));
  if (!isMap(value) || writtenAsList in value) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([key]) => !isCleared([...at, key]))
      .map(([key, inner]) => [key, without(inner, paths, [...at, key])]),
  );
}

const pathFrom = (folder: string, path: unknown): string =>
  relativePath('.', resolve(folder, String(path))) || '.';

function normalised(written: Untyped, folder: string, known: KnownVariables): Untyped {
  const local = (path: unknown) => asRelative(joinPath(isAbsolute(String(path)) ? '' : folder, String(path)));
  const build = typeof written.build === 'string' ? { context: written.build } : written.build;
  const inShort = (entry: Untyped) =>
    entry.target ? `${entry.source ?? entry.published ?? ''}:${entry.target}` : String(entry);
  return {
    ...written,
    ...(build && {
      build: {
        defaultContext: folder,
        ...build,
        ...(build.context && { context: local(build.context) }),
        args: variablesOf(build.args, known),
      },
    }),
    environment: variablesOf(written.environment, known),
    networks: mapOf(written.networks),
    depends_on: mapOf(written.depends_on),
    ports: listOf(written.ports).map(inShort),
    volumes: listOf(written.volumes).map((volume) =>
      (volume.type === 'bind' ? inShort(volume).replace(/^(?=\w)/, './') : inShort(volume)).replace(
        /^\.[^:]*/,
        local,
      ),
    ),
    env_file: listOf(written.env_file).map((file) => ({
      path: local(file.path ?? file),
      format: file.format,
    })),
  };
}

/** Lists that replace an earlier one. Other lists are appended to it. */
const replacing: readonly string[] = ['command', 'entrypoint', 'test'];

function merged(base: Untyped, later: Untyped, key = ''): Untyped {
  if (replacing.includes(key) && !isMap(later)) return later;
  if (Array.isArray(base) && Array.isArray(later)) return [...base, ...later];
  if (!isMap(base) || !isMap(later)) return later ?? base;
  if (key === 'environment' || key === 'args') return { ...base, ...later };
  const entries = Object.entries(later).map(([name, value]) => [name, merged(base[name], value, name)]);
  return { ...base, ...Object.fromEntries(entries) };
}

export const listOf = (value: unknown): Untyped[] => [value ?? []].flat().filter(Boolean);

/** In place of a map, Compose also takes a list of names or assignments. */
const mapOf = (written: unknown): object =>
  Array.isArray(written)
    ? Object.fromEntries(written.map((line) => String(line).split(/=(.*)/s, 2)))
    : (written ?? {});

/** A name without a value takes that of the project's variable, or is undefined. */
function variablesOf(written: unknown, { values }: KnownVariables): object {
  const entries = Object.entries(mapOf(written)).map(([name, value]) => [
    name,
    (value ?? values[name])?.toString(),
  ]);
  return { ...Object.fromEntries(entries), ...(Array.isArray(written) && { [writtenAsList]: true }) };
}
