/** The pages in docs/races about more than two requests quote code that runs, and the pools of libraries are watched for deadlocks. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { asRegression } from '../../sim/engine/scenario/regression.ts';
import { check, type ScenarioValue } from '../../sim/main.ts';
import { loadInput } from '../../sim/testing/input.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { releaseTest, sample } from '../release.ts';
import { fencesOf, wording } from '../reports/fences.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const pages = [
  { page: 'pool-deadlock', request: 'POST /notes', pattern: 'pool deadlock' },
  { page: 'last-unit', request: 'POST /members', pattern: 'check-then-act' },
  { page: 'endless-refusal', request: 'POST /exports', pattern: 'endless refusal' },
  { page: 'start-up-race', request: 'POST /exports', pattern: 'start-up race', count: 2 },
];
const textOf = (page: string) => readFileSync(`docs/races/${page}.md`, 'utf8');

function scenarioOf(api: object, requests: object) {
  const machines = { db: { service: 'postgres', init: inPackages('load/schema.sql') }, api };
  return { machines, workload: { model: 'self', target: 'http://api', requests } } as ScenarioValue;
}

const sweepOf = (api: object, requests: object) =>
  check(scenarioOf(api, requests), { seeds: 1, bail: true, twice: false, jobs: 0 });

test.each(pages)('the page $page quotes its fix as a fix, and its bug as a bug', ({ page }) => {
  for (const section of textOf(page).split(/^## /m)) {
    const file = inPackages(`load/${section.startsWith('Fix') ? 'fixed' : 'broken'}.js`);
    const code = readFileSync(file, 'utf8').replace(/^export /gm, '');
    expect(
      fencesOf(section).filter(({ language, body }) => language === 'js' && !code.includes(body)),
    ).toEqual([]);
  }
});

describe.runIf(hasPackages && hasServers)(`load (${withoutPackages}; ${withoutServers})`, () => {
  const run = inPackages('load/api.js');

  test.each(sample(pages))(
    'the bug of $page is reported in the words of its page',
    async ({ page, request, pattern, count }) => {
      const { text, failure } = await sweepOf({ run, args: ['broken'], count: count ?? 1 }, { request });
      const [quoted] = fencesOf(textOf(page)).filter(({ language }) => language === 'text');
      expect(wording(text)).toContain(wording(quoted!.body));
      expect(failure!.counterexample!.pattern).toBe(pattern);
    },
  );

  releaseTest('the fixes pass, and the report says what was tried', async () => {
    const requests = { note: 'POST /notes', join: 'POST /members', export: 'POST /exports' };
    const { verdict, outcomes, findings } = await sweepOf({ run, args: ['fixed'], count: 2 }, requests);
    expect([verdict, findings]).toEqual(['passed', []]);
    const all = outcomes.flatMap(({ methodResults }) => methodResults?.raceCoverage ?? []);
    expect(all.flatMap(({ bursts }) => Object.keys(bursts)).sort()).toEqual(['export', 'join', 'note']);
    expect(all.flatMap(({ limited }) => limited)).toEqual(['join']);
    expect(all.flatMap(({ startUps }) => Object.entries(startUps))).toEqual([
      ['api', expect.toSatisfy((ways) => ways > 2)],
    ]);
  });

  test('two replicas that create one table on an empty database are a start-up race, even if one crashes', async () => {
    const api = { run: inPackages('load/empty.js'), count: 2 };
    const requests = { ping: { request: 'POST /', status: 200 } };
    const { failure } = await sweepOf(api, requests);
    expect(failure!.counterexample).toMatchObject({ check: 'no-uncaught-error', pattern: 'start-up race' });
    const kept = asRegression(
      failure!.shrunk!.scenario,
      'no-uncaught-error',
      (await loadInput(scenarioOf(api, requests), {})).loaded.catalogue,
    );
    expect(kept.checks.map(({ name }) => name)).toContain('serial-equivalence');
  });

  const pools = inPackages('load/pools.js');

  for (const [library, size] of Object.entries({ pg: 14, sequelize: 5, knex: 10, postgres: 10 }))
    releaseTest(
      `the pool of ${library} deadlocks with its ${size} connections, at the line that waits`,
      async () => {
        const { text } = await sweepOf({ run: pools, args: [library] }, { note: 'POST /notes' });
        expect(text).toContain(`the pool of api has ${size} connections to db`);
        expect(text).toMatch(/waits here for a second one: \S*pools\.js:\d+/);
      },
    );

  releaseTest('a request that goes on without its second connection is no deadlock', async () => {
    const { verdict, findings } = await sweepOf(
      { run: pools, args: ['pg', 'detached'] },
      { note: 'POST /notes' },
    );
    expect([verdict, findings]).toEqual(['passed', []]);
  });
});
