import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { upFiles, upPart } from '../../../sim/programs/databases/sql-migrations.ts';
import { loadScenario } from '../../load.ts';
import { hasPackages, inPackages } from '../../packages/installed.ts';
import { hasServers } from '../../programs/databases/servers.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { assertBody } from '../../results.ts';

test.each([
  ['-- migrate:up transaction:false', '-- migrate:down'],
  ['-- +goose Up', '-- +goose Down'],
  ['-- migrate:up\n-- rollback', '-- migrate:down'],
  ['', '-- +goose Down'],
  ['', '---- create above / drop below ----'],
  ['-- Up Migration', '-- Down Migration'],
  ['-- UP\r', '-- DOWN\r'],
])('only the part after %j runs', (up, down) => {
  expect(upPart(`${up}\ncreate;\n-- down payments\nalter;\n${down}\ndrop;`).match(/\w+;/g)).toEqual([
    'create;',
    'alter;',
  ]);
});

test.each([
  ['001_init.up.pg.sql', '001_init.down.pg.sql'],
  ['users_do.sql', 'users_undo.sql'],
])('%s runs without %s', (up, down) => {
  expect(upFiles([down, up])).toEqual([up]);
});

test('files that undo a migration are left out', () => {
  const up = [
    '1-a-up.sql',
    '2.do.b.sql',
    '3_add.rollback.flag.sql',
    '10_scale_down.sql',
    'V1__a.sql',
    'V1.1__b.sql',
    'R__views.sql',
  ];
  expect(
    upFiles([
      '1-a-down.sql',
      '1-drop-a-down.sql',
      '2.undo.b.sql',
      'U1__a.sql',
      'down/1.sql',
      ...up.toReversed(),
    ]),
  ).toEqual(up);
});

test.skipIf(!hasServers)(
  'the output of a migration does not hide that it needs an addon',
  { timeout: 120_000 },
  async () => {
    const folder = projectOf({
      'skerry.yaml': {
        schema: 1,
        name: 'addon',
        machines: { cache: { service: 'redis', init: 'node seed.js' } },
      },
      'seed.js': `console.log(process.env.REGION); require('./zip.node').compress();`,
      'zip.node': '',
    });
    expect(await loadScenario(join(folder, 'skerry.yaml'))).toMatchObject({
      problems: [{ message: expect.stringContaining('zip.node'), notes: [] }],
    });
  },
);

test.skipIf(!hasPackages || !hasServers)(
  'migrations and seeds reach all services, with the variables of the application',
  { timeout: 120_000 },
  async () => {
    const folder = projectOf({
      'package.json': {
        scripts: { migrate: 'prisma migrate deploy && prisma migrate deploy' },
        prisma: { seed: 'knex seed:run' },
      },
      '.env': 'DATABASE_URL=postgres://production.example.com/shop',
      'app.js': '',
      'prisma/migrations/1_note/migration.sql': 'create table note (text text);',
      'knexfile.js': `module.exports = { client: 'pg', connection: process.env.DATABASE_URL };`,
      'seeds/note.js': `exports.seed = async (knex) => {
      await fetch('https://api.stripe.com/prices');
      await knex('note').insert({ text: process.env.GREETING });
      await new (require('ioredis'))(process.env.REDIS_URL).set('seeded', 'yes');
    };`,
    });
    symlinkSync(inPackages('node_modules'), join(folder, 'node_modules'), 'dir');
    const machines = {
      app: { run: join(folder, 'app.js'), env: { GREETING: 'hello' } },
      db: { service: 'postgres', init: `cd ${folder} && npm run migrate && npx prisma db seed` },
      stripe: { host: 'api.stripe.com', routes: { 'GET /prices': { status: 200 } } },
      cache: { service: 'redis' },
    } as const;
    await assertBody({ machines, seeds: 1 }, async (sim) => {
      expect(await sim.query('db', 'select * from note')).toEqual([{ text: 'hello' }]);
      expect(await sim.query('cache', 'get seeded')).toBe('yes');
    });
  },
);

test.skipIf(!hasServers)(
  'a seed repeats, changes no real file, and runs again when a file that it has read changes',
  async () => {
    const folder = projectOf({
      'seed.js': `const fs = require('fs');
      fs.writeFileSync('written', '');
      require('net').connect(6379, 'cache').on('data', () => process.exit()).write('set a ' + fs.readFileSync('value') + Math.random() + '\\r\\n');`,
    });
    const machines = { cache: { service: 'redis', init: join(folder, 'seed.js') } } as const;
    const seen: Record<string, string> = {};
    for (const value of ['old', 'new']) {
      writeFileSync(join(folder, 'value'), value);
      await assertBody({ machines, seeds: 1 }, async (sim) => {
        seen[value] = await sim.query<string>('cache', 'get a');
      });
    }
    expect(seen.new).toBe(seen.old!.replace('old', 'new'));
    expect(existsSync(join(folder, 'written'))).toBe(false);
  },
);

test.skipIf(!hasServers)('a migration whose imports work in only one order gets further attempts', () => {
  const folder = projectOf({
    'migrate.mjs': `await import(Math.random() < 0.6 ? './user.mjs' : './post.mjs');`,
    'user.mjs': `import { post } from './post.mjs'; export const user = post;`,
    'post.mjs': `import './user.mjs'; export const post = 1;`,
  });
  const cache = { service: 'redis', init: Array(5).fill(join(folder, 'migrate.mjs')) } as const;
  return assertBody({ machines: { cache }, seeds: 1 }, (sim) => sim.sleep('1s'));
});

test.skipIf(!hasServers)('a seed that only logs that a command is missing has failed', async () => {
  const folder = projectOf({
    'seed.js': `try { require('child_process').execSync('psql -f seed.sql') } catch (error) { console.error(error) }`,
  });
  const cache = { service: 'redis', init: join(folder, 'seed.js') } as const;
  await expect(assertBody({ machines: { cache }, seeds: 1 }, (sim) => sim.sleep('1s'))).rejects.toThrow(
    'could not run psql',
  );
});
