/** Chooses the scripts of a package.json that start an application, and that prepare its database. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { type Guess, guesses } from '../../http/guesses.ts';
import { isInPackage, relativePath } from '../../platform/paths.ts';
import { shellWord } from '../../platform/shell.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { foldersBelow, isFile, manifestIn, sourceOf, textIn } from '../../programs/commands/files.ts';
import { type GoLaunch, mainFilesIn } from '../../programs/commands/go.ts';
import { isGoLaunch, launchesOf, type ProgramLaunch } from '../../programs/commands/launches.ts';
import { CommandError, NeedsShell } from '../../programs/commands/shell.ts';
import { preloadsOf } from '../../programs/process/node-arguments.ts';

export { isFile };

export type EnvironmentVariables = Readonly<Record<string, string>>;

/** An application, and how it is started. */
export interface NodeCommand {
  /** A command, or the path of the program relative to the project: `./src/server.ts`. */
  readonly run: string;
  /** The absolute path of its main source file. Undefined if a framework loads the project's files. */
  readonly entry: string | undefined;
  readonly args: readonly string[];
  readonly env: EnvironmentVariables;
}

/** For a project without a migration script: each tool's configuration file, and the command that usually goes with it. */
const usualMigrations: readonly (readonly [stem: string, command: string])[] = [
  ['knexfile', 'knex migrate:latest'],
  ['.sequelizerc', 'sequelize db:migrate'],
  ['config/config', 'sequelize db:migrate'],
  ['drizzle.config', 'drizzle-kit migrate'],
  ['drizzle.config', 'drizzle-kit push --force'],
  ['mikro-orm.config', 'mikro-orm migration:up'],
  ['src/mikro-orm.config', 'mikro-orm migration:up'],
  ['ormconfig', 'typeorm migration:run'],
  ['ace', 'node ace migration:run --force'],
];
const endings = ['', '.ts', '.js', '.cjs', '.mjs', '.json'];

export const asRelative = (path: string): string =>
  /^\.\.?(\/|$)/.test(path) || isAbsolute(path) ? path : `./${path}`;

/** The working directory, and the folders above it in which a workspace may have its root. */
export const enclosingFolders = ['.', '..', '../..'];

/** The path of a file of a package, which a workspace may have installed at its root. */
export const installed = (path: string): string | undefined =>
  enclosingFolders.map((folder) => `${folder}/node_modules/${path}`).find(isFile);

/** The comment that gives editors the schema of a scenario in a folder. */
export function schemaLine(folder: string): string {
  const schema = installed('skerry/schema.json') ?? 'node_modules/skerry/schema.json';
  return `# yaml-language-server: $schema=${asRelative(relativePath(folder, schema))}`;
}

/**
 * What `npm start` or a similar script runs in the working directory. If there are such scripts and none of them can be simulated, the
 * result is the error that says why. Undefined if nothing looks like an application.
 * @throws UsageError package.json is invalid
 */
export function startProgram(): NodeCommand | UsageError | undefined {
  const { scripts = {}, main = 'index.js', dependencies = {} } = readManifest();
  const commands = ['start', ...guesses.startScript.values]
    .flatMap((name) => Object.keys(scripts).filter((script) => script.replace(/[-_]/, ':') === name))
    .map((name) => (name === 'start' ? 'npm start' : `npm run ${name}`));
  // npm starts server.js unless a script says otherwise. Other files must call `listen` or `serve`, since `main` may be a library.
  const usual = ['', 'src/'].flatMap((folder) =>
    guesses.entryFile.values.flatMap((name) => ['js', 'mjs', 'ts'].map((end) => `${folder}${name}.${end}`)),
  );
  const servers = ['server.js', sourceOf(main, '.') ?? main, ...usual].filter((file) =>
    (guesses.serverFile.test(file) ? /./ : /\.listen\(|\bserve\(/).test(textIn(file)),
  );
  const hasPackages = Object.keys(dependencies).some((name) => name !== 'skerry');
  const others =
    'To specify the entry file or start command: skerry init src/main.ts. To write a new protocol instead: skerry init my-protocol';
  let refusal: UsageError | undefined;
  for (const command of [...commands, ...servers]) {
    const program = programOf(command);
    if (!(program instanceof UsageError)) return program;
    refusal ??= new UsageError(program.message, ...program.hints, others);
  }
  // A project with dependencies may well have a server, so fail rather than fall back to creating a new protocol.
  return (
    refusal ??
    (hasPackages ? new UsageError('no script in package.json starts an application', others) : undefined)
  );
}

/** Why a command cannot be simulated as a whole, although the programs that it starts may be. */
export class NeedsWatching extends UsageError {}

/** What a command runs, or why it cannot be simulated. */
export function programOf(command: string): NodeCommand | UsageError {
  const launches = tryLaunches(command);
  if (Array.isArray(launches)) return applicationOf(command, launches);
  const message = `skerry cannot run "${command}": ${launches.message}`;
  return launches instanceof NeedsShell
    ? new NeedsWatching(
        message,
        `To run it in isolation, and take the programs that it starts: skerry init ${shellWord(command)}`,
      )
    : new UsageError(
        message,
        launches.hint?.replace(/^./, (letter) => letter.toUpperCase()).replace(/[^?]$/, '$&.'),
      );
}

/** If the command only runs one file, the scenario names that file's source instead, because a build may be out of date. */
function applicationOf(command: string, launches: readonly ProgramLaunch[]): NodeCommand {
  const last = launches.at(-1)!;
  if (isGoLaunch(last)) return goCommandOf(last);
  const { file, text, args = [], env = {}, execArgv = [] } = last;
  const entry = text !== undefined || isInPackage(file) ? undefined : (sourceOf(file, '.') ?? file);
  const isPlain =
    entry !== undefined && launches.length === 1 && preloadsOf(undefined, execArgv).length === 0;
  return {
    entry,
    env,
    ...(isPlain ? { run: asRelative(relativePath('.', entry)), args } : { run: command, args: [] }),
  };
}

/**
 * Describes how to start a Go program. `run` is a plain path for a single local package or file without build flags, and otherwise a `go
 * run` command. `entry` is the file with `func main`.
 */
function goCommandOf({ target: { folder, packages, tags, flags }, args, env }: GoLaunch): NodeCommand {
  const files = packages.filter((name) => name.endsWith('.go'));
  const isLocal = packages[0] === '.' || files.length > 0;
  const mains = isLocal ? mainFilesIn(folder) : [];
  const main = mains.find((name) => files.length === 0 || files.includes(name));
  const pathOf = (name: string) => asRelative(relativePath('.', join(folder, name)) || '.');
  const names = !isLocal ? packages : mains.length > 1 && files.length > 0 ? files.map(pathOf) : [pathOf('')];
  const options = [...(tags.length > 0 ? [`-tags=${tags.join()}`] : []), ...flags];
  const isPlain = isLocal && names.length === 1 && options.length === 0;
  return {
    run: isPlain ? names[0]! : ['go', 'run', ...options, ...names].map(shellWord).join(' '),
    entry: main && join(folder, main),
    args,
    env,
  };
}

/** The commands that may migrate the project's database and can be simulated, the likeliest first. */
export function migrationCommands(): string[] {
  const dataSources = foldersBelow('.', 2)
    .flatMap((folder) =>
      ['data-source', 'datasource', 'dataSource', 'ormconfig', 'typeorm.config'].map(
        (name) => `${folder}/${name}`,
      ),
    )
    .flatMap((stem) => [`${stem}.ts`, `${stem}.js`].filter(isFile));
  return runnable([
    // Without an argument, these tools only print their help.
    ...scriptsLike(guesses.migrationScript).map((command) =>
      /^(node-pg|db)-migrate$/.test(readManifest().scripts![command.slice('npm run '.length)]!)
        ? `${command} -- up`
        : command,
    ),
    ...usualMigrations
      .filter(([stem]) => endings.some((end) => isFile(stem + end)))
      .map(([, command]) => command),
    ...dataSources.map((file) => `typeorm migration:run -d ${file}`),
    ...siblingFolders().flatMap((folder) =>
      Object.keys(manifestIn(folder).scripts ?? {})
        .filter((name) => guesses.migrationScript.test(name) || guesses.migrationScript.test(`db:${name}`))
        .map((name) => `npm --prefix ${folder} run ${name}`),
    ),
  ]);
}

/** The packages of its workspace that the application depends on. One of them may have the schema. */
export const siblingFolders = (): string[] =>
  Object.keys(readManifest().dependencies ?? {})
    .flatMap((name) => installed(`${name}/package.json`) ?? [])
    .map((file) => realpathSync(file))
    .flatMap((file) => (isInPackage(file) ? [] : relativePath('.', dirname(file))));

export const seedCommand = (): string | undefined =>
  runnable([
    ...scriptsLike(guesses.seedScript),
    'prisma db seed',
    ...(existsSync('database/seeders') && isFile('ace.js') ? ['node ace db:seed'] : []),
  ])[0];

const scriptsLike = (guess: Guess): string[] =>
  Object.keys(readManifest().scripts ?? {})
    .filter(guess.test)
    .map((name) => `npm run ${name}`);

/** The commands that can be simulated. If several run the same programs, only the first is kept. */
export function runnable(commands: readonly string[]): string[] {
  const keys = commands
    .map(tryLaunches)
    .map(
      (launches) =>
        Array.isArray(launches) &&
        launches.map((launch) => [isGoLaunch(launch) ? launch.target.name : launch.file, launch.args]).join(),
    );
  return commands.filter((_, at) => keys[at] !== false && keys.indexOf(keys[at]!) === at);
}

function tryLaunches(command: string): ProgramLaunch[] | CommandError {
  try {
    return launchesOf(command, process.cwd());
  } catch (error) {
    if (error instanceof CommandError) return error;
    throw error;
  }
}

/** @throws UsageError package.json is invalid */
export function readManifest(): {
  readonly name?: string;
  readonly workspaces?: unknown;
  readonly main?: string;
  readonly scripts?: EnvironmentVariables;
  readonly dependencies?: object;
  readonly devDependencies?: object;
} {
  try {
    return manifestIn('.');
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** The script that seems to start a background worker as a process of its own. */
export const workerScript = (): string | undefined =>
  Object.keys(readManifest().scripts ?? {}).find(guesses.workerScript.test);
