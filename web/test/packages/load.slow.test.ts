/** The sections in web/docs/patterns.md about more than two requests quote code that runs, and the pools of libraries are watched for deadlocks. */

import { describe, expect, test } from 'vitest';
import { asRegression } from '../../../sim/engine/scenario/regression.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../../test/load.ts';
import { hasPackages, withoutPackages } from '../../../test/packages/installed.ts';
import { hasServers, withoutServers } from '../../../test/programs/databases/servers.ts';
import { forRelease, isRelease } from '../../../test/release.ts';
import { burst, copiesOf, endlessRefusal, heldAfter, runOrSweep, sweepOf } from '../races/experiments.ts';
import { wording } from '../wording.ts';
import { quotes } from './patterns-page.ts';
import { inWebPackages } from './programs.ts';

const startUp = {
  kind: 'start-up',
  round: [
    { client: 'api1', f: 'start-up', ...heldAfter(1, 'db/migration') },
    { client: 'api2', f: 'start-up', delayUs: 10_000 },
  ],
  probes: ['api1', 'api2'].flatMap((replica) => copiesOf('request', 1, { replica }, replica)),
};

interface Section {
  readonly section: string;
  readonly request: string;
  readonly pattern: string;
  readonly experiment: object;
  readonly count?: number;
}

const sections: Section[] = [
  {
    section: 'pool deadlock',
    request: 'POST /notes',
    pattern: 'pool deadlock',
    experiment: burst('request', 12),
  },
  {
    section: 'last unit',
    request: 'POST /members',
    pattern: 'check-then-act',
    experiment: burst('request', 2, 99),
  },
  // `web/test/http/load.slow.test.ts` has these patterns, too.
  ...forRelease<Section>(
    {
      section: 'endless refusal',
      request: 'POST /exports',
      pattern: 'endless refusal',
      experiment: endlessRefusal('request', 20),
    },
    {
      section: 'start-up race',
      request: 'POST /exports',
      pattern: 'start-up race',
      experiment: startUp,
      count: 2,
    },
  ),
];

function scenarioOf(api: object, requests: object) {
  const machines = { db: { service: 'postgres', init: inWebPackages('load/schema.sql') }, api };
  return { machines, workload: { model: 'self', target: 'http://api', requests } } as ScenarioValue;
}

describe.runIf(hasPackages && hasServers)(`load (${withoutPackages}; ${withoutServers})`, () => {
  const run = inWebPackages('load/api.js');

  describe.each(sections)('the section $section', ({ section, request, pattern, experiment, count = 1 }) => {
    const scenarioWith = (version: string) => scenarioOf({ run, args: [version], count }, { request });

    test('has the words in which its bug is reported', async () => {
      // One whole sweep shows that the search sends bursts to a service with Postgres.
      const { text, failure } = await (section === 'pool deadlock'
        ? sweepOf(scenarioWith('broken'))
        : runOrSweep(experiment, scenarioWith('broken')));
      expect(wording(text)).toContain(wording(quotes.get(section)!.report));
      expect(failure!.counterexample!.pattern).toBe(pattern);
    });

    test('has a fix that passes', async () => {
      expect(await runOrSweep(experiment, scenarioWith('fixed'))).toMatchObject({
        verdict: 'passed',
        findings: [],
      });
    });
  });

  test('two replicas that create one table on an empty database are a start-up race, even if one crashes', async () => {
    const api = { run: inWebPackages('load/empty.js'), count: 2 };
    const requests = { ping: { request: 'POST /', status: 200 } };
    const { failure } = await sweepOf(scenarioOf(api, requests));
    expect(failure!.counterexample).toMatchObject({ check: 'no-uncaught-error', pattern: 'start-up race' });
    const kept = asRegression(
      failure!.shrunk!.scenario,
      'no-uncaught-error',
      (await loadInput(scenarioOf(api, requests), {})).loaded.catalogue,
    );
    expect(kept.checks.map(({ name }) => name)).toContain('serial-equivalence');
  });

  const burstAt = (...args: string[]) =>
    runOrSweep(
      burst('note', 20),
      scenarioOf({ run: inWebPackages('load/pools.js'), args }, { note: 'POST /notes' }),
    );

  test.each(Object.entries({ pg: 14, knex: 10, ...(isRelease && { sequelize: 5, postgres: 10 }) }))(
    'the pool of %s deadlocks with its %i connections, at the line that waits',
    async (library, size) => {
      const { text } = await burstAt(library);
      expect(text).toContain(`the pool of api has ${size} connections to db`);
      expect(text).toMatch(/waits here for a second one: \S*pools\.js:\d+/);
    },
  );

  test('a request that goes on without its second connection is no deadlock', async () => {
    expect(await burstAt('pg', 'detached')).toMatchObject({ verdict: 'passed', findings: [] });
  });
});
