/** Finds out which databases a project uses, and what prepares them. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { guesses } from '../../http/guesses.ts';
import { joinPath } from '../../platform/paths.ts';
import { foldersBelow, isFile, isFolder, manifestIn } from '../../programs/commands/files.ts';
import type { Code } from './code.ts';
import type { Container } from './compose.ts';
import { type Database, settingOf, usualDatabases } from './environment.ts';
import {
  asRelative,
  type EnvironmentVariables,
  installed,
  migrationCommands,
  seedCommand,
} from './scripts.ts';

const signs = {
  postgres: {
    image: /postgres(?!t)|postgis|pgvector|timescale/,
    client:
      /^(pg|pg-promise|postgres|slonik|@prisma\/adapter-pg|@mikro-orm\/postgresql|drizzle-orm\/(node-postgres|postgres-js))$/,
  },
  redis: {
    image: /(redis|valkey)(-stack(-server)?)?(:|$)/,
    client: /^(redis|ioredis|iovalkey|@redis\/client|bull|bullmq|@[\w-]+\/(io)?redis)$/,
  },
};
/** Object-relational mappers and query builders, which load their client library by themselves. */
export const mappers = [
  'knex',
  'sequelize',
  'sequelize-typescript',
  'typeorm',
  '@prisma/client',
  '@nestjs/typeorm',
  '@nestjs/sequelize',
];

/** The database that an image runs, unless it is only a tool for one. */
export const serviceOfImage = (image: string): Database['service'] | undefined =>
  (['postgres', 'redis'] as const).find(
    (service) => signs[service].image.test(image) && !/exporter|backup/.test(image),
  );

export function findDatabases(
  code: Code,
  containers: readonly Container[],
  env: EnvironmentVariables,
): Database[] {
  const mapsToPostgres =
    mappers.some((name) => code.packages.has(name)) && installed('pg/package.json') !== undefined;
  return (['postgres', 'redis'] as const).flatMap((service): Database[] => {
    const { client } = signs[service];
    const container = containers.find(({ image }) => serviceOfImage(image) === service);
    // Frameworks load client libraries on their own, so these may only show up in package.json and in the variables.
    const hasAddress = Object.entries(env).some(([name, value]) =>
      [`${service} url`, `${service} host`].includes(settingOf(name, value) ?? ''),
    );
    const isAskedFor = service === 'postgres' && code.source.includes('DATABASE_URL');
    const declared = hasAddress || isAskedFor ? Object.keys(manifestIn('.').dependencies ?? {}) : [];
    const isImported = [...code.packages, ...declared].some((name) => client.test(name));
    if (container === undefined && !isImported && !(service === 'postgres' && mapsToPostgres)) return [];
    // Keep the container's name, since the program may have it hard-coded as the host.
    const name = /^[a-z][a-z\d-]*[a-z]$/.exec(container?.name ?? '')?.[0];
    if (service === 'redis') return [{ ...usualDatabases.redis, ...(name && { name }) }];
    const login = loginOf({ ...env, ...container?.env }, code);
    const [init = [], ...alternatives] = preparations(container);
    const shellScripts = shellScriptsOf(container);
    return [
      { name: name ?? usualDatabases.postgres.name, service, ...login, init, alternatives, shellScripts },
    ];
  });
}

/** The project's own user and database, because migrations and code may name them. */
function loginOf(env: EnvironmentVariables, code: Code): Pick<Database, 'user' | 'database'> {
  const url = /postgres(?:ql)?:\/\/(?:(\w+)(?::[^@\s]*)?@)?[\w.:-]*\/([\w-]+)/;
  const [, user, database] = url.exec([...Object.values(env), code.source].join('\n')) ?? [];
  const choose = (part: string, inUrl = 'postgres') =>
    Object.entries(env).findLast(
      ([name, value]) => settingOf(name, value) === `postgres ${part}` && /^[\w-]+$/.test(value),
    )?.[1] ?? inUrl;
  return { user: choose('user', user), database: choose('database', database) };
}

/** The values of `init` that may prepare the database, the likeliest first. */
export function preparations(container: Container | undefined): string[][] {
  const mounted = (container?.initScripts ?? []).filter(hasSql).map(asRelative);
  const folders = foldersBelow('.', 4).filter((folder) => !guesses.notProgram.test(folder));
  const firstOf = (names: readonly string[]) =>
    names
      .flatMap((name) => folders.map((folder) => asRelative(`${folder}/${name}`)))
      .filter(hasSql)
      .slice(0, 1);
  const [schema, command] = [firstOf(guesses.schemaFile.values), seedCommand()];
  const seeds = command === undefined ? firstOf(guesses.seedFile.values) : [command];
  const isNew = (path: string) => !mounted.some((known) => path.startsWith(known));
  const migrations = [
    ...migrationCommands().map((migration) => [...mounted, migration]),
    ...(mounted.length > 0 ? [mounted] : []),
    ...schema.filter(isNew).map((path) => [...mounted, path]),
  ];
  return migrations.flatMap((steps) => [...seeds.filter(isNew).map((seed) => [...steps, seed]), steps]);
}

/** The files with the given extension that are directly inside a folder. If `path` is a file, only that file is considered. */
export function scriptsAt(path: string, ending: '.sql' | '.sh'): string[] {
  const files = isFolder(path) ? readdirSync(path).map((name) => joinPath(path, name)) : [path];
  return files
    .filter((file) => file.endsWith(ending) && isFile(file))
    .sort()
    .map(asRelative);
}

export const shellScriptsOf = (container: Pick<Container, 'initScripts'> | undefined): string[] =>
  (container?.initScripts ?? []).flatMap((path) => scriptsAt(path, '.sh'));

function hasSql(path: string): boolean {
  if (!existsSync(path)) return false;
  const names = statSync(path).isDirectory()
    ? readdirSync(path, { recursive: true, encoding: 'utf8' })
    : [path];
  return names.some((name) => name.endsWith('.sql'));
}
