/** How `model: self` aims at races and crashes, and which designs it accepts. Each handler is tried with and without its defect. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { check, type ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { isRelease, onceUnlessRelease, releaseTest, sample } from '../../release.ts';

const run = fileURLToPath(new URL('fixtures/designs.js', import.meta.url));

const scenarioOf = (workload: object, hasBug = false, more: object = {}) =>
  ({
    name: 'designs',
    machines: { api: { run, env: hasBug ? { BUG: '1' } : {} } },
    workload: { model: 'self', target: 'http://api', ...workload },
    ...more,
  }) as ScenarioValue;

const sweepOf = (scenario: ScenarioValue) => check(scenario, { seeds: 1, bail: true, twice: false, jobs: 0 });

const login = ['POST /login/{client}'];
const orders = {
  create: { request: 'POST /orders', capture: { order: '$.id' } },
  pay: 'POST /pay/{order}',
  ship: 'POST /ship/{order}',
  refund: 'POST /refund/{order}',
};
const later = { add: { request: 'POST /later', background: true }, count: 'GET /state/count' };
const edit = [
  { request: 'GET /doc', capture: { etag: 'header ETag' } },
  { request: 'PUT /doc', headers: { 'if-match': '{etag}' } },
];

describe.each(
  sample<[title: string, workload: object, shrunk: RegExp]>(
    [
      ['a link that a GET uses up', { requests: { open: 'GET /confirm' } }, /^open open$/],
      ['a bonus that each user gets once', { login, requests: { bonus: 'POST /bonus' } }, /^bonus bonus$/],
      ['a cookie that works once', { login, requests: { rotate: 'POST /rotate' } }, /rotate rotate$/],
      ['500 instead of 503 under contention', { requests: { work: 'POST /exclusive' } }, /^work work$/],
      ['a random version that is read and sent back', { requests: { edit } }, /edit\/2 edit\/2$/],
      [
        'a partial write whose client hangs up without any fault',
        { requests: { add: { request: 'POST /bonus', partial: true, retries: 1 } } },
        /^add add$/,
      ],
      [
        'a request that needs two others before it',
        { requests: orders },
        /^create pay (ship refund|refund \w+)$/,
      ],
      ['a rate limiter', { requests: { send: 'POST /limited' } }, /^send send$/],
      ['a write that is finished in the background', { requests: later }, /^add add$/],
      [
        'another response of an eventually consistent service',
        { consistency: 'eventual', requests: { pay: 'POST /bonus', count: 'GET /state/count' } },
        /^pay pay$/,
      ],
    ],
    2,
  ),
)('%s', (_, workload, shrunk) => {
  test('fails with its defect, with only the requests that matter', async () => {
    const { failure } = await sweepOf(scenarioOf(workload, true));
    expect(failure!.shrunk!.check).toBe('serial-equivalence');
    expect(failure!.shrunk!.scenario.workload.script!.map(({ f }) => f).join(' ')).toMatch(shrunk);
  });

  test('passes without it', async () => {
    const { outcomes } = await sweepOf(scenarioOf(workload));
    expect(outcomes.map(({ verdict }) => verdict)).toEqual(['passed', 'passed']);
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

releaseTest('a few starts of a service carry all collisions, because its files are put back', async () => {
  const { pay, ship, refund } = orders;
  const [outcome] = (
    await sweepOf(scenarioOf({ variables: { order: ['a', 'b'] }, requests: { pay, ship, refund } }))
  ).outcomes;
  expect(outcome!.methodResults!.raceCoverage!.collisions).toBeGreaterThan(30);
  expect(outcome!.processes).toBeLessThan(4);
});

releaseTest('a sweep reports each of its races, with any number of workers', async () => {
  const scenario = scenarioOf({ requests: { work: 'POST /exclusive', open: 'GET /confirm' } }, true);
  const runsWith = async (jobs: number) => {
    const { findings, outcomes } = await check(scenario, { seeds: 1, bail: false, jobs });
    return {
      severities: findings.map(({ severity }) => severity),
      fingerprints: outcomes.map(({ fingerprint }) => fingerprint),
    };
  };
  const alone = await runsWith(0);
  expect(alone.severities).toEqual(['data', 'error']);
  expect(await runsWith(2)).toEqual(alone);
});

test('a scenario without a write is inconclusive', async () => {
  const { reasons } = await sweepOf(scenarioOf({ requests: { count: 'GET /state/count' } }));
  expect(reasons).toEqual([{ type: 'never-worked', writes: [] }]);
});

releaseTest('a function may send a request while it waits for another', async () => {
  const folder = projectOf({
    'client.mjs': `export default async ({ fetch, sleep }) => {
      const first = fetch('/exclusive', { method: 'POST' });
      await sleep(10);
      await Promise.all([first, fetch('/state/count')]);
    }`,
  });
  const { outcomes } = await sweepOf(scenarioOf({ run: `${folder}/client.mjs`, clients: 1 }));
  expect(outcomes.at(-1)!.operations.overlapping).toBeGreaterThan(1);
});

describe('a cache that a slow read fills with an old value', () => {
  const cache = (declared: object) => ({
    requests: { change: 'PUT /price/{value}', show: { request: 'GET /price', ...declared } },
  });

  test('fails unless the read is declared stale, which the report then says', async () => {
    expect((await sweepOf(scenarioOf(cache({})))).verdict).toBe('failed');
    const { verdict, outcomes } = await sweepOf(scenarioOf(cache({ stale: '30s' })));
    expect(verdict).toBe('passed');
    expect(outcomes[0]!.methodResults!.notCompared).toContainEqual({ reason: 'stale', path: ['show'] });
  });

  releaseTest('still fails if the value stays for longer than declared', async () => {
    expect((await sweepOf(scenarioOf(cache({ stale: '30s' }), true))).verdict).toBe('failed');
  });
});

describe('a request with two writes', () => {
  const crashing = (declared: object, faults = ['kill']) => {
    const requests = { both: { request: 'POST /both/{value}', ...declared } };
    const nemesis = { faults, storage: ['keep'] };
    return scenarioOf({ requests, observe: ['GET /state/left', 'GET /state/right'] }, false, { nemesis });
  };

  test('is torn by a crash between them', async () => {
    const { failure } = await sweepOf(crashing({}));
    expect(failure!.shrunk!.scenario.workload.script).toMatchObject([
      { f: 'both', interrupt: { by: 'kill' } },
    ]);
  });

  test('may be torn if it is declared partial', async () => {
    const [outcome] = (await sweepOf(crashing({ partial: true }))).outcomes;
    expect(outcome!.verdict).toBe('passed');
    expect(outcome!.methodResults!.notCompared).toContainEqual({ reason: 'partial', path: ['both'] });
  });

  test('is not killed by a nemesis that may only pause', async () => {
    expect((await sweepOf(crashing({}, ['pause']))).outcomes[0]!.faults.kill).toBeUndefined();
  });
});

test.each([
  [{ request: 'POST /later', stale: '1s' }, 'stale'],
  [{ request: 'GET /price', partial: true }, 'partial'],
])('%j is rejected, because it would have no effect', async (request, key) => {
  await expect(sweepOf(scenarioOf({ requests: { request } }))).rejects.toMatchObject({
    problems: [{ code: 'no-effect', message: expect.stringContaining(key) }],
  });
});
