/**
 * How `model: self` aims at races and crashes in a program with files, cookies and headers. `../races/collisions.test.ts` and
 * `../races/faults.test.ts` have the other designs.
 */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { isRelease, onceUnlessRelease } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';
import { resultsOf } from '../../races/results.ts';
import { sweepOf } from '../races/experiments.ts';

const run = fileURLToPath(new URL('fixtures/designs.js', import.meta.url));

const scenarioOf = (workload: object, hasBug = false, more: object = {}) =>
  ({
    name: 'designs',
    machines: { api: { run, env: hasBug ? { BUG: '1' } : {} } },
    workload: { model: 'self', target: 'http://api', ...workload },
    ...more,
  }) as ScenarioValue;

const login = ['POST /login/{client}'];
const edit = [
  { request: 'GET /doc', capture: { etag: 'header ETag' } },
  { request: 'PUT /doc', headers: { 'if-match': '{etag}' } },
];

describe('a cookie that works once', () => {
  const workload = { login, requests: { rotate: 'POST /rotate' } };

  test('fails with its defect, with only the requests that matter', async () => {
    const { failure } = await sweepOf(scenarioOf(workload, true));
    expect(failure!.shrunk!.check).toBe('serial-equivalence');
    expect(failure!.shrunk!.scenario.workload.script!.map(({ f }) => f).join(' ')).toMatch(/rotate rotate$/);
  });

  test('passes without it, and a few starts carry all collisions, because its files are put back', async () => {
    const { outcomes } = await sweepOf(scenarioOf(workload));
    expect(outcomes.map(({ verdict }) => verdict)).toEqual(['passed', 'passed']);
    expect(resultsOf(outcomes[0]!).raceCoverage!.collisions).toBeGreaterThan(5);
    expect(outcomes[0]!.processes).toBeLessThan(4);
  });
});

test('a read during a write does not let a serial run send a newer version than its client did', async () => {
  const etagOf = (from: string) => ({ from, at: 'header ETag' });
  const workload = { clients: 2, requests: { edit } };
  const script = [
    { client: 'c1', at: '1s', f: 'edit/1' },
    { client: 'c1', at: '1010ms', f: 'edit/2', value: { etag: etagOf('c1.1') } },
    { client: 'c2', at: '1020ms', f: 'edit/1' },
    { client: 'c2', at: '1030ms', f: 'edit/2' },
  ];
  expect((await sweepOf(scenarioOf({ ...workload, script }, true))).verdict).toBe('failed');
});

test('the overlapping requests of a script take turns, even if it only gives their times', async () => {
  const script = ['c1', 'c2'].map((client) => ({ client, at: '1s', f: 'open' }));
  const scenario = scenarioOf({ requests: { open: 'GET /confirm' }, script }, true);
  const { outcomes } = await check(scenario, {
    seeds: 4,
    bail: false,
    shrink: isRelease,
    jobs: 0,
    ...onceUnlessRelease,
  });
  expect(outcomes.map(({ verdict }) => verdict)).toEqual(Array(4).fill('failed'));
});

test('a script under timed faults is inconclusive, since nothing compares it', async () => {
  const workload = { requests: { open: 'GET /confirm' }, script: [{ client: 'c1', at: '1s', f: 'open' }] };
  const { verdict, text } = await sweepOf(
    scenarioOf(workload, true, { faults: [{ at: '2s', kill: { targets: ['api'] } }] }),
  );
  expect([verdict, text]).toEqual(['inconclusive', expect.stringContaining('interrupt')]);
});

test('a function may send a request while it waits for another', async () => {
  const folder = projectOf({
    'client.mjs': `export default async ({ fetch, sleep }) => {
      const first = fetch('/exclusive', { method: 'POST' });
      await sleep(10);
      await Promise.all([first, fetch('/state/count')]);
    }`,
  });
  const { outcomes } = await check(scenarioOf({ run: `${folder}/client.mjs`, clients: 1 }), {
    seed: '1+random',
    jobs: 0,
    twice: false,
  });
  expect(outcomes.at(-1)!.operations.overlapping).toBeGreaterThan(1);
});

test('a request with two writes is torn by a crash between them', async () => {
  const workload = {
    requests: { both: 'POST /both/{value}' },
    observe: ['GET /state/left', 'GET /state/right'],
  };
  const { failure } = await sweepOf(
    scenarioOf(workload, false, { nemesis: { faults: ['kill'], storage: ['keep'] } }),
  );
  expect(failure!.shrunk!.scenario.workload.script).toMatchObject([{ f: 'both', interrupt: { by: 'kill' } }]);
});

test.each([
  [{ request: 'POST /later', stale: '1s' }, 'stale'],
  [{ request: 'GET /price', background: '1h' }, 'background'],
])('%j is rejected, because it would have no effect', async (request, key) => {
  await expect(sweepOf(scenarioOf({ requests: { request } }))).rejects.toMatchObject({
    problems: [{ code: 'no-effect', message: expect.stringContaining(key) }],
  });
});
