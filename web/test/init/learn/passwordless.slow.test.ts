/** `skerry init` signs in to services that have no passwords. */

import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { workplace } from '../../../../test/cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../../test/packages/installed.ts';
import { hasServers } from '../../../../test/programs/databases/servers.ts';
import { hintedValues } from '../../../init/learn/requests/values.ts';
import { insertion, userTables } from '../../../init/learn/sign-in/user-rows.ts';

const { folder, write, start } = workplace('built');

/** @param guard the body of a function that returns the user of a `token` */
async function init(name: string, guard: string, routes: string, files: Readonly<Record<string, string>>) {
  const server = `import express from 'express';
    import * as jose from 'jose';
    const app = express().use(express.json());
    const userOf = async (token) => { ${guard} };
    app.use(async (req, res, next) => {
      req.user = await userOf(req.get('authorization')?.slice(7)).catch(() => undefined);
      req.user || req.path === '/login' ? next() : res.sendStatus(401);
    });
    ${routes}
    app.listen(3000);`;
  for (const [file, text] of Object.entries({
    'package.json': '{ "type": "module" }',
    'server.js': server,
    ...files,
  }))
    write(join(name, file), text);
  symlinkSync(inPackages('node_modules'), join(folder, name, 'node_modules'), 'dir');
  const { out } = await start(['init'], {}, name).ended;
  return { out, ...parse(readFileSync(join(folder, name, 'skerry.learnt.yaml'), 'utf8')) };
}

const note = "app.post('/notes', (req, res) => res.json({}));";

describe.skipIf(!hasPackages)(`skerry init (${withoutPackages})`, { timeout: 120_000 }, () => {
  test.skipIf(!hasServers)(
    'adds users, their wallets and an administrator, and signs the claims that are read',
    async () => {
      const { out, workload } = await init(
        'secret',
        `const { payload } = await jose.jwtVerify(token, Buffer.from(process.env.SIGNING_KEY), { issuer: process.env.ISSUER });
      return (await db.query('select * from member where id = $1 and epoch = $2', [payload.memberId, payload.epoch])).rows[0];`,
        `import pg from 'pg';
      const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      ${note}
      app.post('/spend', async (req, res) => {
        const [wallet] = (await db.query('select * from wallet where owner = $1', [req.user.id])).rows;
        if (!wallet || wallet.coins < 1) return res.sendStatus(wallet ? 400 : 404);
        await db.query('update wallet set coins = coins - 1 where owner = $1', [req.user.id]);
        res.sendStatus(201);
      });
      app.post('/rules', (req, res) => res.sendStatus(req.user.rank === 'admin' ? 201 : 403));`,
        {
          '.env.example': `${[...'ABCDE'].map((name) => `${name}_SECRET=${name}\n`).join('')}SIGNING_KEY=right\nISSUER=us`,
          'schema.sql': `create table member (id serial primary key, nick text not null unique, epoch int default 7,
          rank varchar(9) check (rank is null or (epoch > 0 and rank in ('admin', 'helper'))));
          create table wallet (owner int primary key references member, coins int default 0)`,
        },
      );
      expect(out).toContain('3 of 3 writes work');
      expect(out).toMatch(/wallet.*owner/);
      expect(workload.login).toMatchObject([
        { sql: `insert into member ("nick") values ('{client}') returning *` },
        { sign: { iss: 'us', memberId: '{user_id}', epoch: '{user_epoch}' }, secret: 'right' },
        { sql: `insert into wallet ("owner", "coins") values ('{user_id}', 100) on conflict do nothing` },
      ]);
    },
  );

  test('mocks the provider whose keys the service fetches, and exchanges its token for a session', async () => {
    const { out, machines, workload } = await init(
      'provider',
      'return sessions.has(token);',
      `const [sessions, issuer] = [new Set(), 'https://shop.eu.auth0.com/'];
      const keys = jose.createRemoteJWKSet(new URL(issuer + '.well-known/jwks.json'));
      app.post('/login', (req, res) => jose.jwtVerify(req.body.idToken, keys, { issuer, audience: process.env.CLIENT_ID }).then(
        ({ payload }) => sessions.add(payload.sub) && res.json({ accessToken: payload.sub }),
        () => res.sendStatus(401),
      ));
      ${note}`,
      { '.env.example': 'CLIENT_ID=shop' },
    );
    expect(out).toContain('each client gets a token from auth, then sends POST /login');
    expect(machines).toMatchObject({ auth: { issuer: 'https://shop.eu.auth0.com' } });
    expect(workload.login[0]).toEqual({
      sign: { sub: '{client}', aud: 'shop', iss: 'https://shop.eu.auth0.com/' },
      by: 'auth',
      as: 'id_token',
    });
  });

  test('shows how to sign a token if the scenario lacks the secret', async () => {
    const guard = "return jose.jwtVerify(token, Buffer.from(process.env.JWT_SECRET ?? 'default'));";
    const { out } = await init('unknown', guard, note, {});
    expect(out).toMatch(/It has looked for JWT_SECRET.*\n.*\n +login:\n +- \{ sign: .*secret: YOUR_SECRET/);
  });
});

test('the row of a user keeps its schema, quotes its columns and is active, and is only added to Postgres', () => {
  const table = { store: 'postgres', table: 'users', relation: 'auth.users', type: 'boolean' } as const;
  const rest = { isRequired: true, references: null, options: [], samples: [], values: [] };
  const columns = ['order', 'is_inactive', 'unverified', 'verified'].map((name) => ({
    ...table,
    ...rest,
    name,
  }));
  expect(insertion('users', columns, false)).toBe(
    'insert into auth.users ("order", "is_inactive", "unverified", "verified") values (false, false, false, true) returning *',
  );
  expect(userTables(columns.map((column) => ({ ...column, store: 'sqlite' })))).toEqual([]);
});

test('made-up dates lie after the date on which runs begin', () => {
  expect(hintedValues('invalid date', Date.UTC(2031, 0, 1))).toContain('2031-06-10');
});
