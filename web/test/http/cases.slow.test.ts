/** Small services whose requests or responses were once changed or misread, from the scenario to the verdict. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { AssertOptions, ScenarioValue } from '../../../sim/main.ts';
import { violationsOf } from '../../../test/first-violation.ts';
import { loadInput } from '../../../test/load.ts';
import { projectOf } from '../../../test/programs/process/projects.ts';
import { onceUnlessRelease } from '../../../test/release.ts';
import { check } from '../../../test/results.ts';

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

const sweepOf = (scenario: ScenarioValue, options: AssertOptions = {}) =>
  check(scenario, { ...onceUnlessRelease, ...options });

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

test('the ids of a mock are not taken for a counter in memory', async () => {
  const handler = `return (await fetch('http://bank/charges', { method: 'POST' })).json();`;
  const bank = { routes: { 'POST /charges': { json: { id: 'ch_{id}' } } }, faults: {} };
  const { outcomes } = await sweepOf(
    serving(handler, { model: 'self', requests: { pay: 'POST /' } }, { bank }),
    { seed: '1' },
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
  expect(await violationsOf(serving(handler, workload, { bank }))).toMatchObject([
    { cause: { severity: 'data' } },
  ]);
});

test('a capture may search the whole response', async () => {
  const setup = [{ request: 'GET /', capture: { item: '$..id' } }];
  const workload = {
    model: 'self',
    setup,
    requests: { read: 'GET /{item}', write: { request: 'PUT /{item}', status: 200 } },
  };
  expect(
    (await sweepOf(serving('return { items: [{ id: 1 }] };', workload), { seed: '1+random' })).verdict,
  ).toBe('passed');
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

test.each([
  [true, { nemesis: {} }],
  [false, {}],
])('whether a service must recover by default is %s with %j', async (expected, faults) => {
  const given = { ...serving('return 1;', { model: 'self', requests: { add: 'POST /' } }), ...faults };
  const { scenario } = (await loadInput(given, {})).loaded;
  expect(scenario.checks.some(({ name }) => name === 'progress')).toBe(expected);
});
