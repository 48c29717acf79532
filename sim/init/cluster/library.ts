/** Recognises a project that is a library of locks or caches. It has no nodes to start, so each client gets a copy of it. */

import { isMap } from '../../check/plain.ts';
import { numbered } from '../../engine/scenario/hosts.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { isFile, manifestIn, textIn } from '../../programs/commands/files.ts';
import { Code } from '../reading/code.ts';
import { type Container, readContainers } from '../reading/compose.ts';
import { scriptsAt, serviceOfImage } from '../reading/databases.ts';
import { asRelative, startProgram } from '../reading/scripts.ts';
import type { ServerAddress } from './addresses.ts';
import type { MachineEntries } from './cluster-job.ts';
import { GoPrograms } from './go-programs.ts';
import { type Language, languageOfProject, sourceFiles } from './languages.ts';
import { ProjectPrograms } from './programs.ts';
import { ownSource } from './project-files.ts';
import { headlineOfProject } from './readme.ts';
import { words } from './words.ts';

export interface Library {
  readonly subject: 'locks' | 'caches';
  readonly language: Language;
  /** The databases that it talks to. Empty if it names none. */
  readonly machines: MachineEntries;
  readonly addresses: readonly ServerAddress[];
  /** How a file at the root of a package in JavaScript imports it. */
  readonly specifier: string;
}

export type LibraryStore = 'redis' | 'postgres';

const ports = { redis: 6379, postgres: 5432 };

/** Undefined if the project in the working directory has a program of its own, or is about something else. */
export function libraryOfProject(): Library | undefined {
  const headline = headlineOfProject();
  const subject = words.lockLibrary.test(headline) ? 'locks' : words.cache.test(headline) && 'caches';
  if (!subject) return undefined;
  const language = languageOfProject() ?? 'javascript';
  const containers = readableContainers();
  const source = (sourcesOfLibraries[language] ?? (() => sourceBeside(containers, language)))();
  if (source === undefined) return undefined;
  const isQuorum = words.lockOnQuorum.test(`${headline} ${source}`);
  const store = (['redis', 'postgres'] as const).find((each) => words[each].test(`${headline} ${source}`));
  const composed = storesOf(containers, isQuorum);
  // The Compose file may only be there for something else, such as an example.
  if (Object.keys(composed).some((name) => name.startsWith(store ?? '')))
    return { subject, ...talkingTo(composed) };
  // Only a library in JavaScript can run without servers, because skerry can call its functions.
  if (store === undefined && language !== 'javascript') return undefined;
  return libraryOn(subject, store, store === 'redis' && isQuorum ? 3 : 1);
}

/** A template may only be named like a Compose file. */
function readableContainers(): Container[] {
  try {
    return readContainers();
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

/** The machines for the project's Compose file. Several Redis servers are only independent of each other if the library asks a quorum. */
function storesOf(containers: readonly Container[], isQuorum: boolean): MachineEntries {
  const containersOf = (store: LibraryStore) =>
    containers.filter(({ image }) => serviceOfImage(image) === store);
  const [redis, [postgres]] = [containersOf('redis'), containersOf('postgres')];
  const init = postgres?.initScripts.flatMap((path) => scriptsAt(path, '.sql')) ?? [];
  return {
    ...(redis.length > 0 && serversOf('redis', isQuorum ? Math.max(3, redis.length) : 1)),
    ...(postgres && { postgres: { service: 'postgres', ...(init.length > 0 && { init }) } }),
  };
}

const serversOf = (store: LibraryStore, count: number): MachineEntries =>
  Object.fromEntries(
    (count === 1 ? [store] : numbered(store, count)).map((name) => [name, { service: store }]),
  );

/** The project in the working directory as a library that talks to so many independent servers. */
export function libraryOn(
  subject: Library['subject'],
  store: LibraryStore | undefined,
  count: number,
): Library {
  return { subject, ...talkingTo(store === undefined ? {} : serversOf(store, count)) };
}

/** The project as a library that talks to the machines of a scenario. Undefined unless all of them are Redis or Postgres. */
export const libraryOfStores = (machines: MachineEntries): Omit<Library, 'subject'> | undefined =>
  Object.values(machines).every((entry) => isMap(entry) && 'service' in entry)
    ? talkingTo(machines)
    : undefined;

function talkingTo(machines: MachineEntries): Omit<Library, 'subject'> {
  const { name, main = 'index.js', exports } = manifestIn('.') as Readonly<Record<string, unknown>>;
  const entries = Object.entries(
    machines as Readonly<Record<string, { service: LibraryStore; count?: number }>>,
  );
  return {
    machines,
    language: languageOfProject() ?? 'javascript',
    specifier: exports === undefined ? asRelative(String(main)) : String(name),
    addresses: entries.flatMap(([entry, { service, count = 1 }]) =>
      (count === 1 ? [entry] : numbered(entry, count)).map((server) => ({
        server,
        address: `${server}:${ports[service]}`,
      })),
    ),
  };
}

/** For these languages, the code shows whether a project has a program of its own. */
const sourcesOfLibraries: Readonly<Partial<Record<Language, () => string | undefined>>> = {
  javascript: sourceOfPackage,
  go: () => sourceOfGoLibrary(),
};

/** In any other language, a project only counts as a library if its Compose file starts a store, and it seems to have no server. */
function sourceBeside(containers: readonly Container[], language: Language): string | undefined {
  const images = containers.map(({ image }) => image);
  if (!images.some(serviceOfImage) || images.includes('')) return undefined;
  const source = ownSource(sourceFiles[language]);
  const hasServer = new ProjectPrograms().servers.some((command) => !words.example.test(command));
  return hasServer || words.webFramework.test(source) ? undefined : source;
}

const sourceOfGoLibrary = (): string | undefined =>
  new GoPrograms().servers.every((folder) => words.example.test(folder))
    ? ownSource(sourceFiles.go)
    : undefined;

/** The manifest and the code of a package that others import, and that starts no server. */
function sourceOfPackage(): string | undefined {
  const {
    main,
    exports,
    bin,
    scripts,
    private: isPrivate,
  } = manifestIn('.') as Readonly<Record<string, unknown>>;
  // `npm init` names a main file whether or not there is one.
  const isImported = exports !== undefined || isFile(String(main)) || String(main).includes('/');
  if (!isImported || isPrivate || bin !== undefined || Object.hasOwn(scripts ?? {}, 'start'))
    return undefined;
  const program = startProgram();
  if (program !== undefined && !(program instanceof UsageError)) return undefined;
  const { source } = new Code(...(typeof main === 'string' && isFile(main) ? [main] : []));
  return words.listens.test(source) ? undefined : textIn('package.json') + source;
}
