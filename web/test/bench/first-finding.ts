/** `npm run bench:web -- first-finding`: how the processor time to the first finding grows with the number of routes. */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { processorSeconds, sideBySide } from '../../../test/bench/processor-time.ts';
import { installedSubject } from './races.ts';

const sizes = [30, 300];

/** Each kind of club has five writes and two reads. In the faulty one, two members can take the last place. */
const serverFor = (kinds: readonly string[], faulty: string) => `import express from 'express';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' });
const app = express().use(express.json());

/** The handler returns a row, or nothing to refuse the request. */
const inTransaction = (handle) => async ({ params, body }, response) => {
  const db = await pool.connect();
  await db.query('begin');
  const row = await handle(async (sql, ...values) => (await db.query(sql, values)).rows[0], params.id, body);
  await db.query('commit');
  db.release();
  response.status(row ? 200 : 409).json(row ?? {});
};

for (const club of ${JSON.stringify(kinds)}) {
  const route = (method, path, handle) =>
    app[method]('/' + club + path, inTransaction((run, ...given) => handle((sql, ...values) => run(sql.replaceAll('CLUB', club), ...values), ...given)));
  route('post', '', (run) => run('insert into CLUB (places) values (1) returning id'));
  route('patch', '/:id', (run, id, { name }) => run('update CLUB set name = $2 where id = $1 returning id', id, name));
  route('post', '/:id/members', async (run, id, { name }) => {
    const found = await run('select places from CLUB where id = $1 for ' + (club === '${faulty}' ? 'share' : 'update'), id);
    const { count } = await run('select count(*) from CLUB_member where club = $1', id);
    return count < found?.places && run('insert into CLUB_member values ($1, $2) on conflict do nothing returning name', id, name);
  });
  route('post', '/:id/close', (run, id) => run('update CLUB set places = 0 where id = $1 returning id', id));
  route('delete', '/:id', (run, id) => run('delete from CLUB where id = $1 returning id', id));
  route('get', '/:id', (run, id) => run('select count(*) from CLUB_member where club = $1', id));
  route('get', '', (run) => run('select count(*) from CLUB'));
}
app.listen(3000);
`;

const tablesOf = (club: string) => `create table ${club} (id serial primary key, name text, places int);
create table ${club}_member (club int references ${club} on delete cascade, name text, primary key (club, name));
`;

const requestsTo = (club: string) => `
    create-${club}: { request: POST /${club}, capture: { ${club}: $.id } }
    rename-${club}: { request: 'PATCH /${club}/{${club}}', json: { name: '{name}' } }
    join-${club}: { request: 'POST /${club}/{${club}}/members', json: { name: '{name}' } }
    close-${club}: 'POST /${club}/{${club}}/close'
    remove-${club}: 'DELETE /${club}/{${club}}'
    show-${club}: 'GET /${club}/{${club}}'
    count-${club}: GET /${club}`;

/** Writes a service whose bug is in the middle of its writing routes, and returns the name of its scenario. */
function writeService(routes: number, folder: string): string {
  const letters = (at: number) => String(at).replace(/\d/g, (digit) => 'ghijklmnop'[Number(digit)]!);
  const kinds = Array.from({ length: routes / 5 }, (_, at) => `club${letters(at)}`);
  const name = `routes-${routes}`;
  writeFileSync(join(folder, `${name}.mjs`), serverFor(kinds, kinds[kinds.length >> 1]!));
  writeFileSync(join(folder, `${name}.sql`), kinds.map(tablesOf).join(''));
  writeFileSync(
    join(folder, `${name}.yaml`),
    `schema: 1
name: ${routes} routes
machines: { db: { service: postgres, init: ./${name}.sql }, app: ./${name}.mjs }
workload:
  model: self
  target: http://app:3000
  variables: { name: [ann, bob, cy] }
  requests:${kinds.map(requestsTo).join('')}
`,
  );
  return `${name}.yaml`;
}

export function firstFinding(rounds: number): void {
  const folder = installedSubject('booking');
  const measurements = sizes.map((routes) => {
    const words = [resolve('dist/skerry.js'), 'run', writeService(routes, folder), '--bail', '--jobs', '1'];
    return () => processorSeconds(words, folder, /Race condition: two POST \S+members/);
  });
  // Fills the caches of compiled code and of the database.
  sideBySide(measurements, 1);
  const [small = 0, large = 0] = sideBySide(measurements, rounds);
  console.log(`seconds to the first finding among ${sizes[1]} routes: ${large.toFixed(1)}`);
  console.log(`  against ${small.toFixed(1)} among ${sizes[0]}: ${(large / small).toFixed(2)}×`);
}
