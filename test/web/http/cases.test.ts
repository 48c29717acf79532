/** Small services whose requests or responses were once changed or misread, from the scenario to the verdict. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type CheckOptions, check, type ScenarioValue } from '../../../sim/main.ts';
import { projectOf } from '../../programs/process/projects.ts';
import { onceUnlessRelease, releaseTest, sample } from '../../release.ts';

/** A scenario with one program, whose handler gets the text of each request as `body`, and returns the JSON of the response. */
function serving(handler: string, workload: object, others: object = {}): ScenarioValue {
  const main = `
    import { createServer } from 'node:http';
    import { text } from 'node:stream/consumers';
    import { setTimeout as sleep } from 'node:timers/promises';
    const state = { count: 0, items: [] };
    async function handle({ method, url }, body, refuse) { ${handler} }
    createServer(async (request, response) => {
      const refuse = (status) => (response.statusCode = status);
      response.end(JSON.stringify(await handle(request, await text(request).catch(() => ''), refuse)));
    }).listen(80);`;
  const api = join(projectOf({ 'main.mjs': main }), 'main.mjs');
  return { machines: { api, ...others }, workload: { target: 'http://api', ...workload } } as ScenarioValue;
}

const sweepOf = (scenario: ScenarioValue, options: CheckOptions = {}) =>
  check(scenario, { ...onceUnlessRelease, ...options });

test.each(sample(['number', 'id', 'updatedAt']))(
  'a lost update is found in a field called %s, and shrunk',
  async (field) => {
    const handler = `
    if (method === 'GET') return { ${field}: state.count };
    const old = state.count;
    await sleep(20);
    state.count = old + 1;`;
    const workload = {
      model: 'self',
      rounds: 2,
      requests: { add: 'POST /', read: { request: 'GET /', weight: 0 } },
    };
    const { failure } = await sweepOf(serving(handler, workload), { seeds: 20, bail: true });
    expect(failure?.outcome.violations[0]).toMatchObject({
      check: 'serial-equivalence',
      evidence: { differences: [{ field: [field] }] },
    });
    expect(failure?.shrunk?.after.operations).toBe(2);
  },
);

test('ids that skip are accepted under any name, and the outcome says so', async () => {
  const handler = `
    if (method === 'GET') return state.items;
    // An attempt that meets another one uses up a number.
    state.count += state.isBusy ? 2 : 1;
    const item = { total: state.count };
    state.isBusy = true;
    await sleep(100);
    state.isBusy = false;
    state.items.push(item);
    return item;`;
  const workload = {
    model: 'self',
    rounds: 2,
    requests: { add: 'POST /', list: { request: 'GET /', weight: 0 } },
  };
  const { verdict, outcomes } = await sweepOf(serving(handler, workload), { seeds: 2 });
  expect(verdict).toBe('passed');
  expect(outcomes[0]!.methodResults!.notCompared).toContainEqual({
    reason: 'varying',
    path: ['add', 'total'],
  });
});

releaseTest('a limit is reached although another one refuses the request first', async () => {
  const handler = `
    if (url === '/books') return { id: state.items.push({ copies: 2 }) - 1 };
    const [book, loans] = [state.items[url.split('/')[2]], state.count];
    if (loans >= 3) return refuse(422);
    if (book.copies === 0) return refuse(409);
    book.copies -= 1;
    await sleep(20);
    state.count += 1;
    return {};`;
  const requests = {
    add: { request: 'POST /books', capture: { book: '$.id' } },
    borrow: 'POST /loans/{book}',
  };
  const { failure } = await sweepOf(serving(handler, { model: 'self', requests }), { bail: true });
  expect(failure?.outcome.violations[0]?.message).toContain('the second gets 422');
});

test('a GraphQL service that refuses every mutation proves nothing', async () => {
  const handler = `return body.includes('mutation') ? { data: null, errors: [{ message: 'no' }] } : { data: { seats: [] } };`;
  const requests = {
    book: { request: 'POST /', json: { query: 'mutation { book }' } },
    list: { request: 'POST /', json: { query: '{seats{seat}}' } },
  };
  const { verdict, reasons } = await sweepOf(serving(handler, { model: 'self', requests }), { seeds: 1 });
  expect({ verdict, reasons }).toMatchObject({
    verdict: 'inconclusive',
    reasons: [{ type: 'never-succeeded', f: 'book' }],
  });
});

test('a service that turns down every write with the status 200 proves nothing', async () => {
  const workload = { model: 'self', requests: { deposit: 'POST /', balance: 'GET /' } };
  const { reasons } = await sweepOf(serving('return { success: false, id: Math.random() };', workload), {
    seeds: 1,
  });
  expect(reasons).toEqual([{ type: 'never-worked', writes: ['deposit'] }]);
});

describe('what a program keeps in memory is not taken for noise, although its files are put back', () => {
  test.each(
    sample([
      ['a counter', 'const old = state.count; await save(old + 1); state.count = old + 1;'],
      ['a flag', 'if (state.count > 0) return; await save(1); state.count = 1; return "first";'],
      [
        'a limit',
        'if (state.count >= 5) return; await save(Math.random()); state.count += 1; return "in time";',
      ],
    ]),
  )('%s', async (_, code) => {
    const handler = `const save = async (n) => (await import('node:fs/promises')).writeFile('/count', String(n)); ${code}`;
    const { findings } = await sweepOf(serving(handler, { model: 'self', requests: { add: 'POST /' } }), {
      seeds: 1,
      bail: true,
    });
    expect(findings).toMatchObject([{ severity: 'data' }]);
  });
});

test('the ids of a mock are not taken for a counter in memory', async () => {
  const handler = `return (await fetch('http://bank/charges', { method: 'POST' })).json();`;
  const bank = { routes: { 'POST /charges': { json: { id: 'ch_{id}' } } }, faults: {} };
  const { outcomes } = await sweepOf(
    serving(handler, { model: 'self', requests: { pay: 'POST /' } }, { bank }),
  );
  expect(outcomes[0]).toMatchObject({
    verdict: 'passed',
    methodResults: { raceCoverage: { restarted: [] } },
  });
});

test('what a webhook writes is compared, although a timer writes there, too', async () => {
  const handler = `
    const fs = await import('node:fs');
    const read = () => (fs.existsSync('/account') ? JSON.parse(fs.readFileSync('/account')) : { credit: 0 });
    const update = (fields) => fs.writeFileSync('/account', JSON.stringify({ ...read(), ...fields }));
    if (url === '/start') return void setInterval(() => update({ checked: Date.now() }), 10_000);
    if (method === 'GET') return read().credit;
    if (url === '/webhook') return update({ credit: read().credit + 1 });
    await fetch('http://bank/charges', { method: 'POST' });`;
  const bank = {
    routes: { 'POST /charges': { webhook: { url: 'http://api/webhook' } } },
    faults: { twice: '50%' },
  };
  const workload = { model: 'self', setup: ['POST /start'], requests: { pay: 'POST /', credit: 'GET /' } };
  const { findings } = await sweepOf(serving(handler, workload, { bank }), { seeds: 1, bail: true });
  expect(findings).toMatchObject([{ severity: 'data' }]);
});

test('a capture may search the whole response', async () => {
  const setup = [{ request: 'GET /', capture: { item: '$..id' } }];
  const workload = {
    model: 'self',
    setup,
    requests: { read: 'GET /{item}', write: { request: 'PUT /{item}', status: 200 } },
  };
  expect((await sweepOf(serving('return { items: [{ id: 1 }] };', workload), { seeds: 1 })).verdict).toBe(
    'passed',
  );
});

test('an idle protocol beside a program does not make its runs longer', async () => {
  const workload = { timeout: '8s', clients: 2, requests: { report: 'GET /' } };
  const lengthWith = async (others: object) => {
    const scenario = {
      ...serving('await sleep(5000); return 1;', workload, others),
      checks: ['requests-answered'],
    };
    const { outcomes } = await sweepOf(scenario, { seeds: 1 });
    return outcomes[0]!.virtualUs;
  };
  expect(await lengthWith({ store: { protocol: 'raft', count: 1 } })).toBe(await lengthWith({}));
});
