/** Caches in small services without a database: replicas that disagree, stampedes, and writes that change nothing. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { adviceFor } from '../../../reports/terminal/advice.ts';
import { coveredLines } from '../../../reports/words/covered.ts';
import { writeScenario } from '../../../sim/engine/index.ts';
import { check, type ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../../sim/testing/input.ts';
import { withPremiseOf } from '../../../sim/web/races/premise.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { isRelease, releaseTest, sample } from '../../release.ts';

/** `read` and `write` are the bodies of two handlers. In all code, `bug` says whether to have the defect. */
interface Service {
  readonly read: string;
  readonly write?: string;
  readonly start?: string;
  readonly count?: number;
  readonly workload?: object;
  readonly show?: object;
  readonly json?: object;
}

function scenarioOf(
  { read, write, start = '', count = 2, workload, show, json = { price: '{value}' } }: Service,
  hasBug = false,
) {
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
    ...(write && { change: { request: 'PUT /price', json } }),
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

const sweepOf = (scenario: ScenarioValue) => check(scenario, { seeds: 1, bail: true, twice: false, jobs: 0 });

type Writer = (result: never) => string[];

async function linesAbout(sweep: object, scenario: ScenarioValue, write: Writer = coveredLines) {
  const { loaded } = await loadInput(scenario, {});
  return write({ sweep, scenario: loaded.scenario, findings: [] } as never).join('\n');
}

const linesAfter = async (scenario: ScenarioValue, write?: Writer) =>
  linesAbout(await sweepOf(scenario), scenario, write);

const forgetting = 'await store(body); await (bug ? hear() : tell());';
const expiring = (ms: number | string, load: string) =>
  `if (!(until > Date.now())) [cached, until] = [${load}, Date.now() + ${ms}]; return cached;`;
const onlyReads = { count: 1, start: 'let until;' };

const cases: Readonly<Record<string, [Service, report: RegExp]>> = {
  'an invalidation that stays on its replica': [
    { read: 'return { ...(await (cached ??= load())), by: hostname(), at: Date.now() };', write: forgetting },
    /Stale replica: \d+ms after PUT \/price \S+ on api1, GET \/price returned price: 0 on api2, but price: 1 on api1; if it may lag behind, give show a time such as stale: 30s.*<1> A reads data that its replica then keeps/s,
  ],
  'a page that names its replica next to the data': [
    {
      read: "return '<b>' + (await (cached ??= load())).price + '</b> from ' + hostname();",
      write: forgetting,
    },
    /Stale replica: .* returned "<b>0<\/b> from api2" on api2/,
  ],
  'a cache that nothing invalidates, and that outlasts its declared time': [
    {
      start: 'let until;',
      read: expiring('(bug ? 60_000 : 1_000)', 'load()'),
      write: 'await store(body);',
      show: { stale: '1s' },
    },
    /Stale replica: 1.1s after .*; it may only be stale for 1s/,
  ],
  'an entry whose lifetime begins anew with each read': [
    {
      start: 'let until;',
      read: `if (bug && until > Date.now()) until = Date.now() + 500; ${expiring(500, 'load()')}`,
      write: 'await store(body);',
      show: { stale: '1s' },
    },
    /Stale replica: 1.1s after /,
  ],
  'a random value that each write replaces': [
    {
      start: 'await store({ token: "first" });',
      read: 'return (cached ??= load());',
      write: 'await store({ token: crypto.randomUUID() }); await (bug ? hear() : tell());',
    },
    /Stale replica: .* returned token: "first" on api2/,
  ],
  'a write that sends its value to the replicas': [
    {
      start: 'if (bug) hear = (news) => void (cached = news);',
      read: 'return (cached ??= load());',
      write: 'await store(body); await tell(body);',
    },
    /Race condition: after two PUT \/price ran at the same time, /,
  ],
  'a cold cache': [
    { ...onlyReads, read: expiring(30_000, 'bug ? await ask() : ask()') },
    /Cache stampede: when three GET \/price arrived together at a cold cache, api called rates for each of them; one at a time, it only does so for the first.*A: GET \/price +│ B: GET \/price +│ C: GET \/price.*<2> B loads it, too/s,
  ],
  'a cache that refreshes an entry for a while after its expiry': [
    {
      ...onlyReads,
      start: 'let until, isRefreshing;',
      read: `if (Date.now() > until && Date.now() < until + 5_000) {
               if (bug || !isRefreshing) void ask().then((rate) => ([cached, until, isRefreshing] = [rate, Date.now() + 60_000, false]));
               isRefreshing = true;
               return cached;
             }
             ${expiring(60_000, 'ask()')}`,
    },
    /Cache stampede: when three GET \/price arrived together 1m after the read before them/,
  ],
  'a cache that is filled at the start': [
    {
      ...onlyReads,
      start: 'cached = await ask(); let until = Date.now() + 3_600_000;',
      read: expiring(3_600_000, 'bug ? await ask() : ask()'),
    },
    /Cache stampede: when three GET \/price arrived together 1h after/,
  ],
};

const oneOfEachKind = ['an invalidation that stays on its replica', 'a cold cache'];

describe.each(Object.entries(cases).filter(([title]) => isRelease || oneOfEachKind.includes(title)))(
  '%s',
  (_, [service, report]) => {
    test('fails with its defect', async () => {
      const { text } = await sweepOf(scenarioOf(service, true));
      expect(text.replace(/\n +(?=[a-z\d(])/g, ' ')).toMatch(report);
    });

    test('passes without it', async () => {
      expect(await sweepOf(scenarioOf(service))).toMatchObject({ verdict: 'passed', findings: [] });
    });
  },
);

for (const title of ['an invalidation that stays on its replica', 'a cache that is filled at the start'])
  releaseTest(`the failure file of ${title} fails as a regression test until the bug is fixed`, async () => {
    const [broken, fixed] = [true, false].map((hasBug) => scenarioOf(cases[title]![0], hasBug));
    const { shrunk } = (await sweepOf(broken!)).failure!;
    const { catalogue } = (await loadInput(broken!, {})).loaded;
    const written = writeScenario(
      withPremiseOf(shrunk!.scenario, shrunk!.outcome.violations[0]!),
      catalogue,
    ) as ScenarioValue;
    const verdictWith = async ({ machines }: ScenarioValue) =>
      (await check({ ...written, machines }, { jobs: 0, twice: false })).verdict;
    expect([await verdictWith(broken!), await verdictWith(fixed!)]).toEqual(['failed', 'passed']);
  });

test('responses that name their replica are no race, and a pass lists that field', async () => {
  const named = {
    read: 'return { ...(await load()), by: id };',
    write: 'await store(body); return { by: id };',
  };
  const scenario = scenarioOf({ ...named, start: 'const id = crypto.randomUUID();' });
  const sweep = await sweepOf(scenario);
  expect(sweep.verdict).toBe('passed');
  expect(sweep.outcomes[0]!.methodResults!.notCompared).toContainEqual({
    reason: 'replica',
    path: ['show', 'by'],
  });
  expect(await linesAbout(sweep, scenario)).toContain('reads from each replica of api after a write');
});

releaseTest('a read that uses up what it shows is no stale replica', async () => {
  const read = "return fs.rename('/price', '/seen').then(() => fs.readFile('/seen', 'utf8'), () => ({}));";
  const { findings } = await check(
    scenarioOf({ read, write: 'await store(body);', workload: { clients: 1 } }),
    { seeds: 1, twice: false, jobs: 0 },
  );
  expect(findings).toEqual([]);
});

test('a pass says which entries it has not seen expire', async () => {
  expect(await linesAfter(scenarioOf({ ...onlyReads, read: 'return (cached ??= ask());' }))).toMatch(
    /stampedes in the cache behind show\nnot covered: the expiry of entries that lasted 1d \(show\)/,
  );
});

test('reads that share no load are no stampede, and prove nothing by themselves', async () => {
  const { verdict, findings } = await sweepOf(scenarioOf({ ...onlyReads, read: 'return ask();' }));
  expect([verdict, findings]).toEqual(['inconclusive', []]);
});

describe('with a model', () => {
  const [service] = cases['an invalidation that stays on its replica']!;
  const withModel = (hasBug: boolean, target: string) => {
    const requests = {
      get: 'GET /{key} -> price',
      put: { request: 'PUT /{key}', json: { price: '{value}' } },
    };
    const workload = { model: 'kv', clients: 1, keys: 1, rate: 5, target, requests };
    const scenario = scenarioOf({ ...service, start: 'await store({ price: null });', workload }, hasBug);
    return { ...scenario, checks: [{ 'bounded-staleness': { within: '200ms' } }] } as ScenarioValue;
  };

  releaseTest('a single client asks each replica', async () => {
    expect((await sweepOf(withModel(true, 'http://api'))).text).toMatch(/bounded staleness.* on api\d/is);
    expect((await sweepOf(withModel(false, 'http://api'))).verdict).toBe('passed');
  });

  test('a pass names the replica that got no request', async () => {
    expect(await linesAfter(withModel(true, 'http://api1'))).toBe('not covered: api2, which got no request');
  });
});

describe('a write that stores what is there', () => {
  const service = {
    count: 1,
    start: 'await store({ price: 1, at: Date.now() });',
    read: 'return load();',
    write: 'await store({ ...body, at: Date.now() });',
  };

  test('is inconclusive even if it sets a time, and the report says which field to vary', async () => {
    expect(await linesAfter(scenarioOf({ ...service, json: { price: 1 } }), adviceFor)).toContain(
      'Vary the value, as in price: "{value}".',
    );
  });

  test.each(
    sample([
      ['another fixed value', { price: 2 }],
      ['a variable whose first value is there', { price: '{value}' }],
    ]),
  )('is told from one with %s', async (_, json) => {
    expect((await sweepOf(scenarioOf({ ...service, json }))).verdict).toBe('passed');
  });
});

test('a write that only answers { ok: false } has not worked, and the fields that nothing sends are named', async () => {
  const workload = { unsent: { 'PUT /price': ['currency'] } };
  const lines = await linesAfter(
    scenarioOf({ read: 'return load();', write: 'return { ok: false };', count: 1, workload }),
  );
  expect(lines).toContain('collisions of change, for lack of a state in which to send them');
  expect(lines).toContain('read by a handler, but never sent: currency in PUT /price');
});

releaseTest('a capture of a long list does not look like an endless loop', async () => {
  const read = 'return Array.from({ length: 2000 }, (_, id) => ({ id, name: "n" + id }));';
  const scenario = scenarioOf({
    read,
    write: 'await store(body);',
    count: 1,
    show: { capture: { id: '$[*].id' } },
  });
  expect((await sweepOf(scenario)).outcomes[0]!.verdict).toBe('passed');
});
