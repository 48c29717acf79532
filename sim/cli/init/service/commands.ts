/** Finds the Node programs behind the scripts of a package.json. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { fileTrouble, UsageError } from '../../usage-error.ts';

export type EnvironmentVariables = Readonly<Record<string, string>>;

/** A Node program, and how it is started. */
export interface NodeCommand {
  /** The path of the program, relative to the project: `./src/server.ts`. */
  readonly run: string;
  readonly args: readonly string[];
  readonly env: EnvironmentVariables;
}

interface Manifest {
  readonly main?: string;
  readonly scripts?: EnvironmentVariables;
}

const startScripts = ['start', 'start:prod', 'serve', 'server', 'start:dev', 'dev'];
const migrationScript = /^(db[:-])?migrat(e|ions?)([:-](up|run|latest|deploy))?$/;
/** Commands that run the file which follows them. */
const launcher = /^(node|nodemon|tsx|ts-node(-dev|-esm)?|babel-node|node-dev|pm2(-runtime)?|forever)$/;
const optionWithValue =
  /^(-r|--require|--import|--loader|--env-file|-w|--watch-path|-e|--ext|--ignore|-P|--project)$/;
/** Migration tools that are written in JavaScript, by their command. */
const migrationTools: EnvironmentVariables = {
  knex: 'knex/bin/cli.js',
  sequelize: 'sequelize-cli/lib/sequelize',
  'sequelize-cli': 'sequelize-cli/lib/sequelize',
};
/** The usual command that migrates a project which has such a file, but no script for it. */
const usualMigrations: readonly (readonly [file: string, command: string])[] = [
  ['knexfile.js', 'knex migrate:latest'],
  ['.sequelizerc', 'sequelize db:migrate'],
  ['config/config.json', 'sequelize db:migrate'],
  ['config/config.js', 'sequelize db:migrate'],
];

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

export const asRelative = (path: string): string => (/^\.{0,2}\//.test(path) ? path : `./${path}`);

/** The working directory, and the folders above it in which a workspace may have its root. */
export const enclosingFolders = ['.', '..', '../..'];

/** The path of a file of a package, which a workspace may have installed at its root. */
export const installed = (path: string): string | undefined =>
  enclosingFolders.map((folder) => `${folder}/node_modules/${path}`).find(isFile);

/**
 * The program that `npm start` or a similar script runs in the working directory. Undefined if there is none.
 * @throws UsageError package.json is invalid
 */
export function startProgram(): NodeCommand | undefined {
  const manifest = readManifest();
  const commands = startScripts.flatMap((name) => commandsOf(`npm run ${name}`, manifest).reverse());
  // npm starts server.js unless a script says otherwise. The main file may be that of a library.
  const servers = ['server.js', sourceOf(manifest.main ?? 'index.js') ?? ''].filter(
    (file) => isFile(file) && /\.listen\(/.test(readFileSync(file, 'utf8')),
  );
  return [...commands, ...servers.map((file) => ['node', file])]
    .map((words) => invocationOf(words, manifest))
    .find(Boolean);
}

/** The program that migrates the project's database, if it is one that can be simulated. */
export function migrationProgram(): NodeCommand | undefined {
  const manifest = readManifest();
  const scripts = Object.keys(manifest.scripts ?? {}).filter((name) => migrationScript.test(name));
  return [
    ...scripts.map((name) => `npm run ${name}`),
    ...usualMigrations.filter(([file]) => isFile(file)).map(([, command]) => command),
  ]
    .flatMap((line) => commandsOf(line, manifest).reverse())
    .map((words) => invocationOf(words, manifest))
    .find(Boolean);
}

function readManifest(): Manifest {
  try {
    return isFile('package.json') ? (JSON.parse(readFileSync('package.json', 'utf8')) ?? {}) : {};
  } catch (error) {
    const reason = error instanceof SyntaxError ? error.message : fileTrouble(error);
    throw new UsageError(`package.json could not be read: ${reason}`);
  }
}

/** The words of each command in a line, with other scripts in the place of the commands that run them. */
function commandsOf(line: string, manifest: Manifest, callers: readonly string[] = []): string[][] {
  return line.split(/&&|\|\||[;|]/).flatMap((command) => {
    const words = command.replace(/["']/g, '').trim().split(/\s+/);
    const at = words.findIndex((word) => /^(npm|yarn|pnpm)$/.test(word));
    if (at < 0) return [words];
    const [name = '', ...more] = words.slice(words[at + 1] === 'run' ? at + 2 : at + 1);
    const script = callers.includes(name) ? undefined : manifest.scripts?.[name];
    if (script === undefined) return [words.toSpliced(at, 1)];
    const whole = [script, ...more.filter((word) => word !== '--')].join(' ');
    return commandsOf(whole, manifest, [...callers, name]).map((expanded) => [
      ...words.slice(0, at),
      ...expanded,
    ]);
  });
}

function invocationOf(words: readonly string[], { main = 'index.js' }: Manifest): NodeCommand | undefined {
  const env = Object.fromEntries(
    words
      .flatMap((word) => [/^([A-Z_][A-Z\d_]*)=([^$]*)$/.exec(word)?.slice(1) ?? []])
      .filter(({ length }) => length > 0),
  );
  const names = words.map((word) => word.replace(/^.*node_modules\/\.bin\//, ''));
  const tool = names.findIndex((name) => Object.hasOwn(migrationTools, name));
  if (tool >= 0) {
    const run = installed(migrationTools[names[tool]!]!);
    return run === undefined ? undefined : { run, args: words.slice(tool + 1), env };
  }
  if (names.includes('nest'))
    return isFile('src/main.ts') ? { run: './src/main.ts', args: [], env } : undefined;
  const first = names.findIndex((name) => launcher.test(name));
  if (first < 0) return undefined;
  // nodemon needs no file: it takes the main one.
  const rest = [...words.slice(first), ...(names[first] === 'nodemon' ? ['.'] : [])];
  const files = rest.map((word, at) =>
    at === 0 || word.startsWith('-') || optionWithValue.test(rest[at - 1]!)
      ? undefined
      : sourceOf(word === '.' ? main : word),
  );
  const at = files.findIndex(Boolean);
  return at < 0 ? undefined : { run: asRelative(files[at]!), args: words.slice(first + at + 1), env };
}

/** Sources are preferred to what is built from them, which may be missing or old. */
function sourceOf(path: string): string | undefined {
  const stem = path.replace(/^\.\//, '').replace(/\.[cm]?js$/, '');
  const unbuilt = stem.replace(/^(dist|build|lib|out)\//, '');
  const sources = unbuilt === stem ? [] : [`src/${unbuilt}.ts`, `${unbuilt}.ts`, `src/${unbuilt}.js`];
  const endings = ['.js', '.ts', '/index.js', '/index.ts'];
  return [...sources, path, ...endings.map((ending) => stem + ending)].find(isFile);
}
