/** A worker takes a job in the middle of the statement that replaces it, as in issue 580 of graphile-worker. */

import { describe, expect, test } from 'vitest';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { isRelease } from '../../../test/release.ts';
import { sweepOf } from '../races/experiments.ts';

/** A waiting job is replaced, and one that has been taken gives up its key. Without the lock, it may be taken between those two steps. */
const schemaOf = (isLocked: boolean) => `
  create table doc (title text);
  insert into doc values ('');
  create table job (id serial primary key, key text unique, title text, taken boolean default false);
  create function add_job(new_title text) returns void language plpgsql as $$ begin
    ${isLocked ? "perform from job where key = 'doc' for update;" : ''}
    update job set key = null where key = 'doc' and taken;
    insert into job (key, title) values ('doc', new_title) on conflict (key) do update set title = new_title where not job.taken;
  end $$`;

const program = `
  const pool = new (require(${JSON.stringify(inPackages('node_modules/pg'))}).Pool)({ host: 'db', user: 'postgres' });
  async function work() {
    if (process.env.WORKER === 'looks first') await pool.query('select count(*) from job');
    const { rows: [job] } = await pool.query(
      'update job set taken = true where id = (select min(id) from job where not taken) returning id, title');
    if (job) {
      await pool.query('update doc set title = $1', [job.title]);
      await pool.query('delete from job where id = $1', [job.id]);
    }
    setTimeout(work, job ? 0 : Number(process.env.POLL_MS ?? 200));
  }
  if (process.env.WORKER) work();
  if (process.env.API) require('node:http').createServer(async ({ url }, response) => {
    await pool.query('select add_job($1)', [url]);
    response.writeHead(202).end();
  }).listen(80);`;

const api = { API: '1' };
/** The environment of each machine. The polls of an idle worker take most of the time of a sweep. */
const layouts = {
  'has a machine of its own': { api, worker: { WORKER: '1', POLL_MS: '1000' } },
  ...(isRelease && {
    'reads before it writes': { api, worker: { WORKER: 'looks first' } },
    "is in the API's process": { api: { ...api, WORKER: '1' } },
  }),
};

function sweepWith(layout: object, { isLocked }: { isLocked: boolean }) {
  const folder = projectOf({ 'schema.sql': schemaOf(isLocked), 'app.cjs': program });
  const programs = Object.entries(layout).map(([name, env]) => [name, { run: `${folder}/app.cjs`, env }]);
  return sweepOf({
    machines: { db: { service: 'postgres', init: `${folder}/schema.sql` }, ...Object.fromEntries(programs) },
    workload: { model: 'self', requests: { save: { request: 'PUT http://api/{value}', background: true } } },
  });
}

describe.runIf(hasPackages && hasServers)(
  `a job with a key (${withoutPackages}; ${withoutServers})`,
  { timeout: 300_000 },
  () => {
    test.each(Object.entries(layouts))(
      'is dropped if a worker that %s takes its predecessor in mid-statement',
      async (_, layout) => {
        const { verdict, findings, text } = await sweepWith(layout, { isLocked: false });
        expect(verdict).toBe('failed');
        expect(findings[0]!.title).toMatch(/race condition.*worker/);
        expect(text).not.toContain('missing transaction');
      },
    );

    test('is kept if that statement locks the predecessor first', async () => {
      expect(await sweepWith(layouts['has a machine of its own'], { isLocked: true })).toMatchObject({
        verdict: 'passed',
        text: '',
      });
    });
  },
);
