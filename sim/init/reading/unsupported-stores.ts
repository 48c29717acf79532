/** The databases and drivers that cannot be simulated. Without this check, an application would only fail later, with an error that hides why. */
import { readdirSync } from 'node:fs';
import { UsageError } from '../../platform/usage-error.ts';
import { foldersBelow, jsonIn, textIn } from '../../programs/commands/files.ts';
import type { Code } from './code.ts';
import { mappers } from './databases.ts';
import { installed, readManifest, siblingFolders } from './scripts.ts';

export interface UnsupportedStore {
  readonly name: string;
  readonly wayOut: string;
}

const mongo = { name: 'MongoDB', wayOut: 'Only applications on Postgres, Redis or SQLite can be tested.' };
const mysql = {
  name: 'MySQL',
  wayOut: 'If your ORM also works with Postgres, install pg and switch to it for tests.',
};
const sqlite3 = {
  name: 'the package sqlite3',
  wayOut: 'Use better-sqlite3 or node:sqlite, or install pg and switch to Postgres for tests.',
};
const nativePrisma = {
  name: 'the native engine of Prisma before version 7',
  wayOut:
    'Upgrade to Prisma 7, or from 6.16 on, write engineType = "client" in the generator of your schema. Then give PrismaClient an adapter, such as @prisma/adapter-pg, and run prisma generate.',
};

/** The unsupported stores, keyed by package name or Prisma provider name. */
const stores = new Map<string, UnsupportedStore>([
  ...['mongodb', 'mongoose', '@nestjs/mongoose', '@mikro-orm/mongodb'].map((name) => [name, mongo] as const),
  ...['mysql', 'mysql2', 'mysql2/promise', 'mariadb', 'drizzle-orm/mysql2', '@mikro-orm/mysql'].map(
    (name) => [name, mysql] as const,
  ),
  ['sqlite3', sqlite3],
]);
const supportedDrivers = [
  'pg',
  'pg-promise',
  'postgres',
  '@prisma/adapter-pg',
  '@mikro-orm/postgresql',
  'better-sqlite3',
  'node:sqlite',
];

/**
 * Returns the unsupported store that the application in the working directory depends on, if any. An unsupported driver is tolerated if the
 * application also has a supported one, which it may be able to use instead.
 */
export function unsupportedStoreOf({
  packages,
  source,
}: Pick<Code, 'packages' | 'source'>): UnsupportedStore | undefined {
  const { dependencies, devDependencies } = readManifest();
  const declared = Object.keys({ ...dependencies, ...devDependencies });
  const ofPrisma = source.includes('PrismaClient') ? prismaStore() : undefined;
  if (ofPrisma !== undefined) return ofPrisma;
  if ([...packages, ...declared].some((name) => supportedDrivers.includes(name))) return undefined;
  const loaded = [...packages, ...(mappers.some((name) => packages.has(name)) ? declared : [])];
  return loaded.map((name) => stores.get(name)).find(Boolean);
}

function prismaStore(): UnsupportedStore | undefined {
  const schema = ['.', ...siblingFolders()]
    .flatMap((folder) => foldersBelow(folder, 3))
    .flatMap((folder) =>
      readdirSync(folder).flatMap((name) => (name.endsWith('.prisma') ? textIn(`${folder}/${name}`) : [])),
    )
    .join('\n')
    .replace(/\/\/.*/g, '');
  const providers = [...schema.matchAll(/datasource[^}]*provider\s*=\s*"(\w+)"/g)].map(([, name]) =>
    stores.get(name!),
  );
  if (providers.every(Boolean)) return providers[0];
  const manifest = installed('@prisma/client/package.json');
  const isOld = manifest !== undefined && Number.parseInt(jsonIn(manifest).version, 10) < 7;
  return isOld && !/engineType\s*=\s*"client"|"queryCompiler"/.test(schema) ? nativePrisma : undefined;
}

export const storeRefusal = (user: string, { name, wayOut }: UnsupportedStore): UsageError =>
  new UsageError(
    `${user} uses ${name}, which skerry cannot run`,
    wayOut,
    'If the application can do without it, write "machines" in the scenario yourself, and run skerry init again.',
  );
