/** Published packages and a real database as their own model. */

import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { resultsOf } from '../../races/results.ts';
import { collision, heldAfter, runOrSweep, sweepOf } from '../races/experiments.ts';
import { inWebPackages } from './programs.ts';

const scenario = (name: string): ScenarioValue => ({ extends: inWebPackages(`seats/${name}.yaml`) });

describe.runIf(hasPackages)(`model: self (${withoutPackages})`, { timeout: 300_000 }, () => {
  test('raises no alarm on json-server', async () => {
    const bookings = collision(['1A', '1B'].map((seat) => ['book', { seat }] as const));
    expect((await runOrSweep(bookings, scenario('json-server'))).verdict).toBe('passed');
  });

  describe.runIf(hasServers)(`with Postgres (${withoutServers})`, () => {
    const overtaken = collision(['book', 'book'], heldAfter(1, 'db/booking'));

    test('shows the statements of a double booking side by side, with their lines', async () => {
      const { text } = await runOrSweep(overtaken, scenario('unlocked'));
      expect(text).toMatch(/c\d → api → db#\d +│ c\d → api → db#\d/);
      expect(text).toContain('api.js:14');
    });

    test('accepts serialization failures, and the ids that they skip', async () => {
      expect((await runOrSweep(overtaken, scenario('serializable'))).verdict).toBe('passed');
    });

    test('accepts a sequence that skips', async () => {
      const folder = projectOf({
        'schema.sql': 'create table post (n serial primary key)',
        'api.cjs': `
          const pool = new (require(${JSON.stringify(inPackages('node_modules/pg'))}).Pool)({ host: 'db', user: 'postgres' });
          let writers = 0;
          require('node:http').createServer(async ({ method }, response) => {
            if (method === 'POST') {
              // Like an attempt that is rolled back, a write that meets another one uses up a number.
              if (writers++ > 0) await pool.query("select nextval('post_n_seq')");
              await pool.query('select pg_sleep(0.1)');
              await pool.query('insert into post default values');
              writers--;
              return response.end();
            }
            const { rows } = await pool.query('select max(n) as latest, count(*) as total from post');
            response.end(JSON.stringify(rows[0]));
          }).listen(80);`,
      });
      const { verdict, outcomes } = await sweepOf({
        machines: { db: { service: 'postgres', init: `${folder}/schema.sql` }, api: `${folder}/api.cjs` },
        workload: {
          model: 'self',
          requests: { add: 'POST http://api/' },
          observe: ['GET http://api/'],
        },
      });
      expect(verdict).toBe('passed');
      expect(resultsOf(outcomes[0]!).notCompared).toContainEqual({
        reason: 'varying',
        path: ['db/post', 'n'],
      });
    });
  });
});
