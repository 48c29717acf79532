/** Targeted tests, on a service that keeps a number in a file. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { scheduleOf } from '../../sim/testing/simulate/test-requests.ts';
import { hasServers } from '../../test/programs/databases/servers.ts';
import { projectOf } from '../../test/programs/process/projects.ts';
import { assertBody } from '../../test/results.ts';
import { type CollideOptions, collide } from '../main.ts';
import { interleavings } from '../races/kinds/schedules.ts';

const api = `
  import * as fs from 'node:fs/promises';
  import { createServer } from 'node:http';
  import { setTimeout as sleep } from 'node:timers/promises';
  const read = (name) => fs.readFile(name, 'utf8').then(Number, () => 0);
  const store = (name, value, draft = '/' + Math.random()) => fs.writeFile(draft, String(value)).then(() => fs.rename(draft, name));
  const note = async (text) => (await fetch('http://log/' + text, { method: 'POST' })).text();
  const routes = {
    '/items': async () => (await store('/stock', 1), { id: 'stock' }),
    '/sell/stock': async () => { await sleep(80); const left = await read('/stock'); if (left > 0) await store('/stock', left - 1); return left > 0 && {}; },
    '/deliver': async () => (await store('/stock', 10), {}),
    '/c1': async () => ({}),
    '/stock': () => read('/stock').then((left) => ({ left })),
    '/a': async () => [await note('a'), await note('a'), await note('a')].pop(),
    '/b': async () => [await note('b'), await note('b'), await note('b')].pop(),
  };
  createServer(async ({ url }, response) => {
    const body = await routes[url]?.();
    response.writeHead(body ? 200 : 409).end(JSON.stringify(body || {}));
  }).listen(80);`;
const log = `import { createServer } from 'node:http'; let all = ''; createServer(({ url }, response) => response.end(all += url[1])).listen(80);`;

const scenarioOf = (more = '') =>
  join(
    projectOf({
      'api.mjs': api,
      'log.mjs': log,
      'skerry.yaml': `{ schema: 1, name: shop, machines: { api: ./api.mjs, log: ./log.mjs, ${more} }, workload: { model: self, target: 'http://api',
        requests: { add: { request: POST /items, capture: { item: $.id } }, sell: 'POST /sell/{item}' } } }`,
    }),
    'skerry.yaml',
  );
const twoSales = () => ({
  scenario: scenarioOf(),
  before: ['add'],
  requests: ['sell', { request: 'POST /sell/{item}', client: 'c2' }],
});

describe('collide', () => {
  test('compares the requests with themselves one at a time', async () => {
    await expect(collide(twoSales())).rejects.toThrow(
      /Race condition: .*both got 200; one at a time, the second gets 409/,
    );
  });

  test("rejects with the error of the test's own check, and the requests in columns", async () => {
    const check: CollideOptions['check'] = ({ responses }) =>
      expect(responses.map(({ status }) => status).sort()).toEqual([200, 409]);
    await expect(collide({ ...twoSales(), check })).rejects.toMatchObject({
      message: expect.stringMatching(/^expected \[ 200, 200 \].*A: POST \/sell\/stock +│ B: POST/s),
      actual: expect.anything(),
    });
  });

  test('tries every interleaving of two requests, and gives the responses in the order of the test', async () => {
    const orders = new Set<string>();
    const check: CollideOptions['check'] = ({ responses }) => {
      const [ofA, ofB] = responses.map(({ body }) => String(body));
      expect([ofA!.at(-1), ofB!.at(-1)]).toEqual(['a', 'b']);
      orders.add(ofA!.length > ofB!.length ? ofA! : ofB!);
    };
    await collide({ scenario: scenarioOf(), requests: ['POST /a', 'POST /b'], check });
    expect([...orders].filter(({ length }) => length === 6)).toHaveLength(20);
  });

  test('kills the program after a write only if it is asked to', async () => {
    const check: CollideOptions['check'] = ({ responses }) =>
      expect(responses.map(({ status }) => status)).toEqual([200, 200]);
    const options = { scenario: scenarioOf(), requests: ['POST /deliver', 'POST /deliver'], check };
    expect((await collide(options)).schedules).toBeGreaterThan(1);
    await expect(collide({ ...options, crashes: true })).rejects.toThrow(/undefined.*api was killed/s);
  });

  test.skipIf(!hasServers)(
    'lets the check read rows, and the set-up add some (skipped without Postgres)',
    async () => {
      const setup = [{ sql: 'create table item as select 7 as stock' }];
      const rows: unknown[] = [];
      const check: CollideOptions['check'] = async ({ query }) =>
        rows.push(...(await query('select stock from item')));
      await collide({
        scenario: scenarioOf('db: { service: postgres }'),
        setup,
        requests: ['POST /deliver', 'GET /stock'],
        check,
      });
      expect(rows[0]).toEqual({ stock: 7 });
    },
  );

  test.each<[Partial<CollideOptions>, RegExp]>([
    [{ requests: ['POST /nowhere', 'POST /deliver'], check() {} }, /"post \/nowhere" never succeeded.*409/],
    [{ before: ['POST /nowhere'], requests: ['add', 'add'] }, /"post \/nowhere" never succeeded.*409/],
    [
      { requests: ['add', { request: 'POST /{client}', client: 'c2' }, 'POST /{client}'], check() {} },
      /"post \/\{client\} as c2" never succeeded/,
    ],
    [{ requests: ['sell', 'sell'] }, /"sell" needs \{item\}.*add "add"/s],
    [{ requests: ['add', 'ad'] }, /no request called "ad".*did you mean "add"/s],
    [{ requests: ['add', { request: 'POST /a', client: 'ann' }] }, /no client "ann"/],
    [{ requests: ['add', 'add'], crash: true } as never, /no option "crash".*"crashes"/s],
    [{ requests: ['add', 'add'], check: () => false }, /has returned false/],
    [
      { requests: ['add', 'add'], check: ({ query }) => void query('select').catch(() => {}) },
      /without awaiting its query/,
    ],
    [{ requests: ['add'] }, /two to 4 requests/],
    [{ requests: ['add', 'add'], scenario: 'nowhere.yaml' }, /nowhere\.yaml cannot be read/],
  ])('rejects %j', async (options, message) => {
    await expect(collide({ scenario: scenarioOf(), requests: [], ...options })).rejects.toThrow(message);
  });

  test('does not pass if the check fails only once', async () => {
    let calls = 0;
    const running = collide({
      scenario: scenarioOf(),
      requests: ['add', 'add'],
      check: () => expect(calls++).toBeGreaterThan(0),
    });
    await expect(running).rejects.toThrow(/has failed once/);
  });

  test('holds both requests in each further interleaving, with the fewest switches first', () => {
    const round = ['a', 'b'].map((f) => ({ f, client: 'c1' }));
    const holds = [
      ...interleavings(round, [
        [1, 2],
        [3, 4],
      ]),
    ].map((moves) =>
      moves.map(({ interrupt }) => [interrupt!.after, ...(interrupt!.again ?? [])].join('')).join(' '),
    );
    expect(holds).toEqual(['1 3', '1 4', '2 3', '2 4', '12 3', '12 4', '12 34']);
  });
});

describe('the requests that a test body sends at once', () => {
  test('collide, on the machines of a scenario whose workload the body replaces', async () => {
    const running = assertBody({ extends: scenarioOf() }, async (sim) => {
      await sim.sleep('1s');
      const post = (path: string) => sim.fetch(`http://api${path}`, { method: 'POST' });
      await post('/items');
      await Promise.all([post('/sell/stock'), post('/deliver')]);
      expect(await (await post('/stock')).json()).not.toEqual({ left: 0 });
    });
    await expect(running).rejects.toThrow(/not deeply equal/);
  });

  test('get another schedule in each seed, unless they are a burst', () => {
    const seeds = Array.from({ length: 20 }, (_, at) => String(at + 1));
    expect(new Set(seeds.map((seed) => JSON.stringify(scheduleOf(seed, 2)))).size).toBe(20);
    expect(new Set(seeds.flatMap((seed) => [scheduleOf(seed, 1), scheduleOf(seed, 5)]))).toEqual(
      new Set(['free']),
    );
  });
});
