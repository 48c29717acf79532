/** Recognises a project that is a library of locks or caches. It has no nodes to start, so each client gets a copy of it. */

import { UsageError } from '../../platform/usage-error.ts';
import { isFile, manifestIn, textIn } from '../../programs/commands/files.ts';
import { Code } from '../reading/code.ts';
import { asRelative, startProgram } from '../reading/scripts.ts';
import type { ServerAddress } from './client-text.ts';
import { GoPrograms, goFile } from './go-programs.ts';
import { ownSource } from './project-files.ts';
import { headlineOfProject } from './readme.ts';
import type { LibrarySubject } from './scenario-text.ts';
import { words } from './words.ts';

export interface Library extends LibrarySubject {
  readonly addresses: readonly ServerAddress[];
  /** How a file at the root of a package in JavaScript imports it. */
  readonly specifier: string;
}

const ports = { redis: 6379, postgres: 5432 };

/** Undefined if the project in the working directory has a program of its own, or is about something else. */
export function libraryOfProject(): Library | undefined {
  const headline = headlineOfProject();
  const subject = words.lockLibrary.test(headline) ? 'locks' : words.cache.test(headline) && 'caches';
  const isGo = isFile('go.mod');
  const source = subject && (isGo ? sourceOfGoLibrary() : sourceOfPackage());
  if (!subject || source === undefined) return undefined;
  const service = (['redis', 'postgres'] as const).find((each) => words[each].test(`${headline} ${source}`));
  const isQuorum = service === 'redis' && words.lockOnQuorum.test(`${headline} ${source}`);
  const { name, main, exports } = manifestIn('.') as Readonly<Record<string, unknown>>;
  const names = service === undefined ? [] : isQuorum ? [1, 2, 3].map((n) => service + n) : [service];
  return {
    subject,
    type: subject === 'locks' ? 'mutex' : 'kv',
    isGo,
    specifier: exports === undefined ? asRelative(String(main)) : String(name),
    machines: Object.fromEntries(names.map((server) => [server, { service }])),
    addresses: names.map((server) => ({ server, address: `${server}:${ports[service!]}` })),
  };
}

const sourceOfGoLibrary = (): string | undefined =>
  new GoPrograms().servers.every((folder) => words.example.test(folder)) ? ownSource(goFile) : undefined;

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
