/** Takes the programs of a service, their variables and their databases from what a command has really started. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parse, sep } from 'node:path';
import { quote } from 'shell-quote';
import { guesses } from '../../../../sim/http/guesses.ts';
import {
  confidential,
  type Database,
  override,
  plausibleValue,
  pointedAt,
  serviceAt,
  settingOf,
  usualDatabases,
} from '../../../../sim/init/reading/environment.ts';
import {
  type ApplicationProject,
  type DraftProgram,
  programName,
} from '../../../../sim/init/reading/project.ts';
import { asRelative, type NodeCommand, programOf } from '../../../../sim/init/reading/scripts.ts';
import { isInPackage, relativePath } from '../../../../sim/platform/paths.ts';
import { UsageError } from '../../../../sim/platform/usage-error.ts';
import { textIn, workspaceAround } from '../../../../sim/programs/commands/files.ts';
import { preloadsOf, typeScriptHooks } from '../../../../sim/programs/process/node-arguments.ts';
import { machineName } from '../../machine-names.ts';
import { sourceText } from '../../source-text.ts';
import type { WatchedProcess } from './preload.ts';

export interface WatchedStart {
  /** In the order in which they began. */
  readonly processes: readonly WatchedProcess[];
  /** The variables that the command has got from the user's shell and from the sandbox. */
  readonly inherited: NodeJS.ProcessEnv;
  /** The database that each port leads to. */
  readonly ports: ReadonlyMap<number, Database['service']>;
  /** The last login to the throwaway Postgres, and its schema if the command has changed that. */
  readonly login?: Pick<Database, 'user' | 'database'> | undefined;
  readonly schema?: string | undefined;
  /** When the command first logged in there. */
  readonly firstLoginMs?: number | undefined;
}

/** Matches the environment variables that Node, shells, package managers and watchers set for their child processes. */
const ofTools =
  /^(p?npm_|(PNPM|YARN|BERRY|COREPACK|TURBO|TSX|TS_NODE|WATCH_REPORT|SKERRY|NODE_(OPTIONS|CHANNEL|UNIQUE|TLS|TEST|RUN|COMPILE|V8|NO|EXTRA|DEBUG))(_|$)|(INIT_CWD|NODE|PATH|HOME|USER|TERM|(OLD)?PWD|SHLVL|_|(FORCE_)?COLOR|EDITOR|TMPDIR)$)/;

export const isOfProject = ({ argv: [file = ''] }: WatchedProcess): boolean =>
  file.startsWith(workspaceAround(process.cwd()) + sep) && !isInPackage(file);

const databasesOf = ({ connected }: WatchedProcess, { ports }: Pick<WatchedStart, 'ports'>) =>
  connected.flatMap(({ port }) => ports.get(port) ?? []);

/** The programs that still run, the server first; none without a server. Launchers, children of programs, and workers without a database do not count. */
export function programsIn(start: Pick<WatchedStart, 'processes' | 'ports'>): WatchedProcess[] {
  const running = start.processes.filter(({ ended, argv }) => ended === undefined && argv.length > 0);
  const isBusy = (watched: WatchedProcess) => watched.listened || databasesOf(watched, start).length > 0;
  const isBelow = ({ ancestors }: WatchedProcess, { pid }: WatchedProcess) => ancestors.includes(pid);
  const weightOf = (watched: WatchedProcess) =>
    Number(isOfProject(watched)) + 2 * Math.min(1, databasesOf(watched, start).length);
  // A watcher may have started a program several times.
  const programs = [...new Map(running.map((watched) => [watched.argv.join(), watched])).values()]
    .filter((watched) => isBusy(watched) || !running.some((other) => isBelow(other, watched)))
    .filter((watched, _, all) => !all.some((other) => isBelow(watched, other) && weightOf(other) > 0))
    .sort((left, right) => weightOf(right) - weightOf(left));
  const server = programs.find(({ listened }) => listened);
  return server
    ? [server, ...programs.filter((other) => other !== server && databasesOf(other, start).length > 0)]
    : [];
}

/**
 * Whether a text is not a secret: it is an existing path that the command mentions, or appears in a file that Git tracks. Without Git, the
 * source code and package.json are searched instead.
 */
export function isTracked(text: string, command: string): boolean {
  const { status } = spawnSync('git', ['grep', '-qwF', '-f', '-', '--', ':/'], { input: text });
  const isKnown = status === 0 || status === 1;
  return (
    (command.includes(text) && existsSync(text)) ||
    (isKnown ? status === 0 : (sourceText('.') + textIn('package.json')).includes(text))
  );
}

/**
 * Describes the project from the processes that its start command launched. Undefined if no server is left running. To keep secrets
 * out, values are replaced with made-up ones unless they are numbers, flags, local URLs, database or user names, or public.
 * @param guess the project as read from its files; the command was run with its environment variables
 * @param schemaFile the path under which the caller saves the schema
 */
export function projectOf(
  start: WatchedStart,
  guess: ApplicationProject,
  schemaFile: string,
  isPublic: (text: string) => boolean,
): ApplicationProject | undefined {
  const [server, ...others] = programsIn(start);
  if (server === undefined) return undefined;
  const serviceIn = (value: string) =>
    start.ports.get(Number(/^(?:.*:)?(\d+)(?:[/?]|$)/.exec(value)?.[1])) ?? serviceAt('', value);
  const databases = Object.values(usualDatabases).flatMap((usual): Database[] => {
    const guessed = guess.databases.find(({ service }) => service === usual.service);
    const isUsed = [server, ...others].some((program) =>
      [
        ...databasesOf(program, start),
        ...Object.values(program.env)
          .filter((value) => value.includes(':'))
          .map(serviceIn),
      ].includes(usual.service),
    );
    return guessed || isUsed
      ? [{ ...(guessed ?? usual), ...(usual.service === 'postgres' && start.login) }]
      : [];
  });
  const madeUp = new Set<string>();
  const simulated = (name: string, value: string, { connected }: WatchedProcess): string => {
    const reached = connected.find(({ host }) => host === value && !/^(localhost|127\.0\.0\.1)$/.test(host));
    const service = serviceIn(value) ?? start.ports.get(reached?.port ?? 0);
    const database = databases.find((other) => other.service === service);
    if (database !== undefined) return pointedAt(database, value);
    const isHarmless =
      /^(\d{0,6}|true|false|--?[a-z-]+|https?:\/\/localhost(:\d+)?\/?)$/.test(value) ||
      databases.some((other) => [other.user, other.database].includes(value));
    const isSafe = !confidential.test(name) && !value.includes('\n') && (isHarmless || isPublic(value));
    if (isSafe || value === guess.program.env[name]) return override(name, value) ?? value;
    madeUp.add(name || 'an argument');
    return plausibleValue(name, undefined, databases);
  };
  const commandOf = (watched: WatchedProcess): string => {
    const {
      argv: [file, ...args],
      execArgv,
      folder,
    } = watched;
    const local = (path: string) =>
      path.replace(/^(?:file:\/\/)?(\/.*)/, (_, absolute) => asRelative(relativePath(folder, absolute)));
    const preloads = preloadsOf(undefined, execArgv).filter(
      ({ specifier }) => !new RegExp(`/(${typeScriptHooks})/`).test(specifier),
    );
    const words = [
      ...['node', ...preloads.flatMap(({ way, specifier }) => [`--${way}`, local(specifier)]), local(file!)],
      ...args.map((word, at) => {
        const [, option, value = ''] = /^(?:(--[\w-]+)=)?(.*)/s.exec(word)!;
        const before = word.startsWith('-') ? undefined : /^--[\w-]+$/.exec(args[at - 1] ?? '')?.[0];
        return (option ? `${option}=` : '') + simulated(option ?? before ?? '', value, watched);
      }),
    ];
    const line = words.map((word) => (/^[\w./:=@-]+$/.test(word) ? word : quote([word]))).join(' ');
    return folder === process.cwd() ? line : `cd ${quote([relativePath('.', folder)])} && ${line}`;
  };
  const programFor = (watched: WatchedProcess): NodeCommand => {
    // PGHOST, PGUSER and PGDATABASE were only set as a fallback, so drop them if the program has a Postgres URL.
    const hasUrl = Object.values(watched.env).some((value) => settingOf('', value) === 'postgres url');
    const isNeedless = (name: string) =>
      ofTools.test(name) ||
      (name === 'NODE_PATH' && watched.env[name]!.includes('node_modules')) ||
      (hasUrl && /^PG(HOST|USER|DATABASE)$/.test(name));
    const env = Object.entries(watched.env).filter(
      ([name, value]) =>
        !isNeedless(name) && (value !== start.inherited[name] || guess.variables.includes(name)),
    );
    const program = programOf(commandOf(watched));
    if (program instanceof UsageError) throw program;
    return {
      ...program,
      env: Object.fromEntries(env.map(([name, value]) => [name, simulated(name, value, watched)])),
    };
  };
  const migrations = start.processes
    .filter(({ ended, argv }) => ended?.status === 0 && ended.atMs < server.listened!.atMs && argv.length > 0)
    .filter((watched) => databasesOf(watched, start).includes('postgres'))
    .map(commandOf);
  const prepared = ({ init: guessed, alternatives = [], ...database }: Database): Database => {
    // A server that has created its own tables does so in the simulation, too.
    const wasPrepared = start.schema !== undefined && start.firstLoginMs! < server.startMs;
    const ways = wasPrepared ? [migrations, [schemaFile], guessed] : [guessed, migrations, ...alternatives];
    const [init = [], ...rest] =
      database.service === 'postgres' ? ways.filter(({ length }) => length > 0) : [];
    return { ...database, init, alternatives: rest };
  };
  const companions: DraftProgram[] = [];
  for (const worker of others) {
    const stem = parse(worker.argv[0]!).name;
    const isTelling =
      /^[a-z][a-z-]*[a-z]$/.test(stem) && !['test', ...guesses.entryFile.values].includes(stem);
    const taken = [programName, ...[...databases, ...companions].map(({ name }) => name)];
    companions.push({
      ...programFor(worker),
      name: machineName(isTelling ? stem : 'worker', taken),
      folder: '.',
    });
  }
  const [program, isLocal] = [programFor(server), /^(127\.|::1$)/.test(server.listened!.address)];
  const { unset, variables: names } = guess;
  return {
    program: { ...program, name: programName, folder: '.', isLocal },
    companions,
    omitted: [],
    unset,
    variables: names,
    databases: databases.map(prepared),
    isWatched: true,
    madeUp: [...madeUp],
  };
}
