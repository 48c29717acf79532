/**
 * Caches in small programs without a database. `../races/caches.test.ts` has the rules of the search. These tests are about what only real
 * processes and whole reports have.
 */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { coveredLines } from '../../../reports/words/covered.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../../test/load.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import type { WebScenario } from '../../races/scenario.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { copiesOf, reportOf, runOnly, runOrSweep, staleReplica, sweepOf } from '../races/experiments.ts';

/** `read` and `write` are the bodies of two handlers. In all code, `bug` says whether to have the defect. */
interface Service {
  readonly read: string;
  readonly write?: string;
  readonly start?: string;
  readonly count?: number;
  readonly workload?: object;
  readonly show?: object;
}

function scenarioOf({ read, write, start = '', count = 2, workload, show }: Service, hasBug = false) {
  const main = `
    import * as fs from 'node:fs/promises';
    import { createServer } from 'node:http';
    import { hostname } from 'node:os';
    import { json } from 'node:stream/consumers';
    import { setTimeout as sleep } from 'node:timers/promises';
    const bug = ${hasBug};
    let cached;
    const load = () => fs.readFile('/price', 'utf8').then(JSON.parse, () => ({ price: 0 }));
    const store = async (data, draft = '/' + Math.random()) => fs.writeFile(draft, JSON.stringify(data)).then(() => fs.rename(draft, '/price'));
    const ask = () => sleep(200).then(async () => (await fetch('http://rates/today')).json());
    const tell = (news = {}) => Promise.all(['api1', 'api2'].map((host) => fetch('http://' + host + '/news', { method: 'POST', body: JSON.stringify(news) })));
    let hear = () => void (cached = undefined);
    ${start}
    const handlers = { GET: async () => { ${read} }, PUT: async (body) => { ${write} }, POST: (news) => hear(news) };
    createServer(async (request, response) => {
      const answer = await handlers[request.method](request.method === 'GET' || (await json(request)));
      response.end(typeof answer === 'string' ? answer : JSON.stringify(answer ?? {}));
    }).listen(80);`;
  const run = join(projectOf({ 'main.mjs': main }), 'main.mjs');
  const requests = {
    show: { request: 'GET /price', ...show },
    ...(write && { change: { request: 'PUT /price', json: { price: '{value}' } } }),
  };
  return {
    machines: {
      api: { run, count, ...(count > 1 && { disk: 'shared' }) },
      ...(!write && { rates: { faults: {}, routes: { 'GET /today': { json: { rate: 7 } } } } }),
    },
    workload: { model: 'self', target: 'http://api', requests, ...workload },
    warnings: 'fail',
  } as ScenarioValue;
}

const forgetting = 'await store(body); await (bug ? hear() : tell());';
const expiring = (ms: number | string, load: string) =>
  `if (!(until > Date.now())) [cached, until] = [${load}, Date.now() + ${ms}]; return cached;`;
const invalidating = {
  read: 'return { ...(await (cached ??= load())), by: hostname(), at: Date.now() };',
  write: forgetting,
};

const unwrapped = ({ text }: { readonly text: string }) => text.replace(/\n +(?=[a-z\d(])/g, ' ');
const passed = { verdict: 'passed', findings: [] };

test.each<[string, Service, RegExp]>([
  [
    'an invalidation that stays on its replica',
    invalidating,
    /Stale replica: \d+ms after PUT \/price \S+ on api1, GET \/price returned price: 0 on api2, but price: 1 on api1; if it may lag behind, give show a time such as stale: 30s.*<1> A reads data that its replica then keeps/s,
  ],
  [
    'a stampede at a cold cache',
    { count: 1, start: 'let until;', read: expiring(30_000, 'bug ? await ask() : ask()') },
    /Cache stampede: when three GET \/price arrived together at a cold cache, api called rates for each of them; one at a time, it only does so for the first.*A: GET \/price +│ B: GET \/price +│ C: GET \/price.*<2> B loads it, too/s,
  ],
])('a whole sweep finds %s, and its experiment passes without the defect', async (_, service, report) => {
  const sweep = await sweepOf(scenarioOf(service, true));
  expect(unwrapped(sweep)).toMatch(report);
  const { experiment } = (sweep.failure!.shrunk!.scenario as WebScenario).workload;
  expect(await runOrSweep(experiment!, scenarioOf(service))).toMatchObject(passed);
});

test('an entry whose lifetime begins anew with each read is kept alive until it is too old', async () => {
  const service = {
    start: 'let until;',
    read: `if (bug && until > Date.now()) until = Date.now() + 500; ${expiring(500, 'load()')}`,
    write: 'await store(body);',
    show: { stale: '1s' },
  };
  // The entry would expire during a longer recovery.
  const runWith = (hasBug: boolean) =>
    runOnly(staleReplica('show', 'change'), { ...scenarioOf(service, hasBug), recovery: '50ms' });
  expect(unwrapped(await runWith(true))).toMatch(/Stale replica: 1.1s after /);
  expect(await runWith(false)).toMatchObject(passed);
});

describe('with a model', () => {
  const withModel = (hasBug: boolean, target: string) => {
    const requests = {
      get: 'GET /{key} -> price',
      put: { request: 'PUT /{key}', json: { price: '{value}' } },
    };
    const workload = { model: 'kv', clients: 1, keys: 1, rate: 5, target, requests };
    const scenario = scenarioOf(
      { ...invalidating, start: 'await store({ price: null });', workload },
      hasBug,
    );
    return { ...scenario, checks: [{ 'bounded-staleness': { within: '200ms' } }] } as ScenarioValue;
  };

  test('a single client asks each replica', async () => {
    expect((await reportOf(withModel(true, 'http://api'))).text).toMatch(/Stale read.* on api\d/is);
    expect((await reportOf(withModel(false, 'http://api'))).verdict).toBe('passed');
  });

  test('a pass names the replica that got no request', async () => {
    const value = withModel(true, 'http://api1');
    const [sweep, { scenario }] = [await sweepOf(value), (await loadInput(value, {})).loaded];
    expect(coveredLines({ sweep, scenario, findings: [], plugins: [reportPlugin] } as never)).toEqual([
      'not covered: api2, which got no request',
    ]);
  });
});

test('a capture of a long list does not look like an endless loop', async () => {
  const read = 'return Array.from({ length: 2000 }, (_, id) => ({ id, name: "n" + id }));';
  const scenario = scenarioOf({
    read,
    write: 'await store(body);',
    count: 1,
    show: { capture: { id: '$[*].id' } },
  });
  expect(
    (await runOrSweep({ kind: 'sequence', round: copiesOf('show', 1) }, scenario)).outcomes[0]!.verdict,
  ).toBe('passed');
});
