/** `skerry init` in projects that have never heard of skerry. */

import { expect, test } from 'vitest';
import { environmentOf } from '../../sim/init/reading/environment.ts';

test('variables lead to the simulated databases, and missing secrets are made up', () => {
  const code = 'const { DB_HOST, JWT_SECRET, REGION } = process.env; process.env.API_KEY ?? "none"';
  const given = { STORE: 'postgres://me:pw@localhost/shop', DB_SSL: 'true', MODE: 'fast' };
  const db = { name: 'db', service: 'postgres', user: 'me', database: 'shop', init: [] } as const;
  expect(environmentOf(given, code, [db])).toEqual({
    env: { STORE: 'postgres://me@db:5432/shop', MODE: 'fast', DB_HOST: 'db', JWT_SECRET: expect.any(String) },
    unset: ['REGION'],
  });
});

test('variables are also found in schemas, and a program that would want TLS runs as in development', () => {
  const code = `cleanEnv(process.env, {
    TOKEN_SECRET: str(),
    REGION: z.string().default('eu'),
  }); new Pool({ ssl: isProduction, host: config.get<string>('DB_HOST') })`;
  const db = { name: 'db', service: 'postgres', user: 'me', database: 'shop', init: [] } as const;
  const { env, unset } = environmentOf({ NODE_ENV: 'production', DB_CLIENT: 'sqlite3' }, code, [db]);
  expect(env).toMatchObject({
    NODE_ENV: 'development',
    DB_CLIENT: 'pg',
    DB_HOST: 'db',
    TOKEN_SECRET: expect.any(String),
  });
  expect(unset).toEqual([]);
});

test.each([
  ['DB_URL', 'localhost:5432', 'db:5432'],
  ['DB_URL', 'localhost', 'db'],
  ['DB_URL', 'your-url-here', 'postgres://me@db:5432/shop'],
  ['DB_HOST', 'postgres:5433', 'db:5432'],
  ['STORE', 'postgres:5432/other', 'db:5432/shop'],
  [
    'STORE',
    'postgresql://a:p/w@host/x?sslmode=require&schema=app',
    'postgresql://me@db:5432/shop?schema=app',
  ],
  ['QUEUE', 'rediss://:secret@host:6380/2', 'redis://cache:6379/2'],
])('%s=%s keeps its form', (name, example, value) => {
  const db = { name: 'db', service: 'postgres', user: 'me', database: 'shop', init: [] } as const;
  const cache = { name: 'cache', service: 'redis', init: [] } as const;
  expect(environmentOf({ [name]: example }, '', [db, cache]).env[name]).toBe(value);
});
