/** The tools that cannot run as they are, because they compile code or start native programs, and what runs in their place. */
import { readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { relativePath } from '../../platform/paths.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import { isFile, isFolder, jsonIn, manifestIn, moduleAt, textIn } from './files.ts';
import { afterOptions, CommandError, takeOption } from './shell.ts';

/** Returns another command: as words, or as a line for the shell. */
type Replacement = (args: readonly string[], folder: string) => readonly string[] | string;

const nest: Replacement = (args, folder) => {
  if (args[0] !== 'start')
    throw new CommandError(`"nest ${args[0] ?? ''}" is not simulated`, 'write "nest start"');
  const value = (name: RegExp) => takeOption(args, name).values;
  const config = jsonIn(join(folder, value(/^(-c|--config)$/)[0] ?? 'nest-cli.json'));
  const application = args.map((word) => config.projects?.[word]).find(Boolean);
  const { sourceRoot = 'src', entryFile = 'main' } = { ...config, ...application };
  return [
    'node',
    ...value(/^--env-file$/).map((file) => `--env-file=${file}`),
    join(value(/^--sourceRoot$/)[0] ?? sourceRoot, value(/^--entryFile$/)[0] ?? entryFile),
    ...(args.includes('--') ? args.slice(args.indexOf('--') + 1) : []),
  ];
};

/** Next.js would load its native compiler to read its configuration. The build has stored the result, which is used instead. */
const next: Replacement = ([command, ...args], folder) => {
  const build = 'run "next build" first; skerry starts the result with "next start"';
  if (command !== 'start') throw new CommandError(`"next ${command ?? 'dev'}" is not simulated`, build);
  const ports = takeOption(args, /^(-p|--port)$/);
  const hosts = takeOption(ports.rest, /^(-H|--hostname)$/);
  const timeouts = takeOption(hosts.rest, /^--keepAliveTimeout$/);
  const directory = resolve(folder, afterOptions(timeouts.rest)[0] ?? '.');
  if (moduleAt('next', folder) === undefined)
    throw new CommandError('Next.js is not installed', `install the project's packages, and ${build}`);
  const stored = ['.next', ...(isFolder(directory) ? readdirSync(directory) : [])]
    .map((name) => join(directory, name, 'required-server-files.json'))
    .find(isFile);
  if (stored === undefined) throw new CommandError('the Next.js application has not been built', build);
  const given = {
    dir: relativePath(folder, directory),
    stored: relativePath(folder, stored),
    port: ports.values[0],
    hostname: hosts.values[0],
    keepAliveTimeout: Number(timeouts.values[0]) || undefined,
    // Including the build id makes the program's hash change with each build.
    build: textIn(join(dirname(stored), 'BUILD_ID')),
  };
  return evaluating(
    given,
    `
    const { config } = JSON.parse(require('fs').readFileSync(given.stored, 'utf8'));
    process.env.NODE_ENV ||= 'production';
    process.env.NEXT_RUNTIME = 'nodejs';
    process.env.__NEXT_PRIVATE_STANDALONE_CONFIG = JSON.stringify(config);
    require('next');
    const [dir, port] = [require('path').resolve(given.dir), Number(given.port ?? process.env.PORT ?? 3000)];
    require('next/dist/server/lib/start-server').startServer({ ...given, dir, port, isDev: false });`,
  );
};

const hasMigrations = (folder: string): boolean =>
  isFolder(folder) && readdirSync(folder).some((name) => isFile(join(folder, name, 'migration.sql')));

const prisma: Replacement = (args, folder) => {
  const config = ['ts', 'mts', 'js', 'mjs']
    .map((end) => textIn(join(folder, `prisma.config.${end}`)))
    .join('')
    .replace(/^\s*\/\/.*/gm, '');
  const setting = (key: string): string | undefined =>
    new RegExp(`\\b${key}: *(["'\`])(.+?)\\1`).exec(config)?.[2] ?? manifestIn(folder).prisma?.[key];
  const command = args.slice(0, 2).join(' ');
  if (command === 'db seed') {
    const seed = setting('seed');
    if (seed !== undefined) return seed;
    throw new CommandError(
      "Prisma's configuration does not define a seed command",
      'name the seed program itself',
    );
  }
  const create = 'create migrations with "prisma migrate dev", and apply them with "prisma migrate deploy"';
  if (!/^migrate (deploy|dev)$/.test(command))
    throw new CommandError(
      `"prisma ${command}" needs Prisma's native engine, which is not simulated`,
      create,
    );
  const schema = takeOption(args, /^--schema$/).values[0] ?? setting('schema') ?? 'prisma/schema.prisma';
  const provider = /^\s*provider *= *"(mysql|mongodb|sqlite|sqlserver)"/m.exec(
    textIn(resolve(folder, schema)),
  )?.[1];
  if (provider !== undefined)
    throw new CommandError(`"prisma ${command}" is simulated only for Postgres, not for ${provider}`);
  const migrations = [
    setting('migrations:[^}]*?path') ?? join(schema, 'migrations'),
    join(dirname(schema), 'migrations'),
  ].find((path) => hasMigrations(resolve(folder, path)));
  if (migrations === undefined) throw new CommandError(`there are no migrations next to ${schema}`, create);
  const adapter = moduleAt('@prisma/adapter-pg', folder) && '@prisma/adapter-pg';
  if (adapter === undefined && moduleAt('pg', folder) === undefined) {
    const hint = `install @prisma/adapter-pg, or give "init" the folder ${near(resolve(folder, migrations))}`;
    throw new CommandError(`"prisma ${command}" needs a Postgres client library in JavaScript`, hint);
  }
  const variable = /\burl *[:=].*?env\W+(\w+)/.exec(config + textIn(resolve(folder, schema)))?.[1];
  return evaluating({ migrations, variable, library: adapter ?? 'pg' }, prismaMigration);
};

/** Applies each `migration.sql` once, and records it where Prisma does. */
const prismaMigration = `
  // Like Prisma, it reports a failure by its status. An uncaught error would count as a bug of the application.
  process.on('uncaughtException', (error) => {
    console.error('prisma migrate:', error.message);
    process.exit(1);
  });
  const fs = require('fs');
  const { Client } = require('module').createRequire(require.resolve(given.library))('pg');
  if (fs.existsSync('.env')) process.loadEnvFile();
  const connectionString = process.env[given.variable] ?? process.env.DATABASE_URL;
  const db = new Client({ connectionString });
  db.connect().then(async () => {
    const schema = db.escapeIdentifier(/[?&]schema=([^&]+)/.exec(connectionString)?.[1] ?? 'public');
    await db.query("select pg_advisory_lock(hashtext('_prisma_migrations'))");
    await db.query('create schema if not exists ' + schema + '; set search_path to ' + schema);
    await db.query(\`create table if not exists _prisma_migrations (id text primary key default gen_random_uuid(),
      migration_name text, checksum text, logs text, started_at timestamptz default now(), finished_at timestamptz default now(),
      rolled_back_at timestamptz, applied_steps_count int default 1)\`);
    const { rows } = await db.query('select migration_name as name from _prisma_migrations');
    for (const name of fs.readdirSync(given.migrations).sort()) {
      const file = [given.migrations, name, 'migration.sql'].join('/');
      if (!fs.existsSync(file) || rows.some((row) => row.name === name)) continue;
      console.log('Applying', file);
      const sql = fs.readFileSync(file, 'utf8');
      const values = [name, require('crypto').createHash('sha256').update(sql).digest('hex')].map(db.escapeLiteral);
      const record = 'insert into _prisma_migrations (migration_name, checksum) values (' + values + ')';
      // A single query is a transaction, so a kill cannot come between a migration and its record.
      for (const query of /\\bconcurrently\\b/i.test(sql) ? [sql, record] : [sql + '\\n;' + record]) await db.query(query);
    }
    await db.end();
  });`;

const evaluating = (given: object, code: string) => [
  'node',
  '-e',
  `const given = ${JSON.stringify(given)};${code}`,
];

/** `mkdir` or `rm`, on the simulated disk. */
export const fileCommand = (name: string, paths: readonly string[]): string[] =>
  evaluating(
    paths,
    `for (const path of given) require('fs').${name === 'mkdir' ? name : 'rm'}Sync(path, { recursive: true, force: true });`,
  );

const nodemon: Replacement = (args, folder) => {
  const config = { ...manifestIn(folder).nodemonConfig, ...jsonIn(join(folder, 'nodemon.json')) };
  const { rest: unwatched } = takeOption(args, /^(-[weids]|--(watch|ext|ignore|delay|signal|config))$/);
  const { values, rest } = takeOption(unwatched, /^(-x|--exec)$/);
  const words = rest.filter((word) => !/^(-[LqV]|--(legacy-watch|quiet|verbose))$/.test(word));
  const command = values[0] ?? config.exec;
  if (command !== undefined) return [command, ...words].join(' ');
  return ['node', ...words, ...(afterOptions(words).length === 0 ? ['.'] : [])];
};

export const replacements: ReadonlyMap<string, Replacement> = new Map(
  Object.entries({
    nest,
    next,
    prisma,
    nodemon,
    'typeorm-ts-node-esm': (args) => ['typeorm-ts-node-commonjs', ...args],
    'mikro-orm-esm': (args) => ['mikro-orm', ...args],
  } satisfies Record<string, Replacement>),
);
