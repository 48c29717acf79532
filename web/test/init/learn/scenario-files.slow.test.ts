/** What `skerry init` may change in a scenario, and what belongs to its owner. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { propertiesOf } from '../../../../sim/check/plain.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { readDraft } from '../../../../sim/sweep/load/drafts.ts';
import { findScenarios } from '../../../../sim/sweep/load/scenario-files.ts';
import { coverageOf } from '../../../init/learn/coverage.ts';
import { type LearntRequest, noKnowledge, unobserved } from '../../../init/learn/knowledge.ts';
import { ScenarioFiles } from '../../../init/learn/scenario/files.ts';
import { workloadText } from '../../../init/learn/scenario/text.ts';
import { workloadOf } from '../../../init/learn/scenario/workload.ts';
import { changedRequests, flowsIn, writtenSignIn } from '../../../init/learn/scenario/written.ts';
import { readService } from '../../../init/learn/service.ts';

beforeEach(() => {
  const [before, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'skerry-test-'))];
  process.chdir(folder);
  return () => {
    process.chdir(before);
    rmSync(folder, { recursive: true });
  };
});

const text = () => readFileSync('skerry.yaml', 'utf8');
const read = () => ScenarioFiles.read('skerry.yaml');
const machines = (run: string) => `machines:\n  app:\n    run: ${run}\n`;

test.each([
  [
    '# mine\nschema:   1 # odd\nmachines: {api: ./a.js}\n',
    '# mine\nextends: ./skerry.learnt.yaml\nschema:   1 # odd\nmachines: {api: ./a.js}\n',
  ],
  ['schema: 1\r\nname: a\r\n', 'extends: ./skerry.learnt.yaml\r\nschema: 1\r\nname: a\r\n'],
  ['  schema: 1\n', '  extends: ./skerry.learnt.yaml\n  schema: 1\n'],
  ['{ schema: 1 }', '{ extends: ./skerry.learnt.yaml, schema: 1 }'],
  ['extends: ./base.yaml # why\n', 'extends: ["./skerry.learnt.yaml", "./base.yaml"] # why\n'],
  ['extends:\n- ./base.yaml\nname: a\n', 'extends: ["./skerry.learnt.yaml", "./base.yaml"]\nname: a\n'],
  ['extends: skerry.learnt.yaml\n', 'extends: skerry.learnt.yaml\n'],
])('the only change to %j is what it extends', async (before, after) => {
  writeFileSync('base.yaml', 'name: base');
  writeFileSync('skerry.yaml', before);
  for (const _ of ['first', 'again']) {
    await (await read()).writeLearnt();
    expect(text()).toBe(after);
  }
});

test('the scenario and its own base override what was learnt, which is no scenario itself', async () => {
  writeFileSync('base.yaml', `${machines('./a.js')}workload: { keys: 2, requests: { a: GET /base } }`);
  writeFileSync(
    'skerry.yaml',
    'extends: ./base.yaml\nworkload: { requests: { a: null, b: { json: { n: 2 } }, c: { stale: 1s } } }',
  );
  const files = await read();
  expect(files.hasMachines).toBe(true);
  await files.writeLearnt(
    [],
    'workload: { keys: 8, requests: { a: GET /, b: { request: PUT /, json: { n: 1, m: 1 } }, c: GET /c } }',
  );
  expect(propertiesOf((await readDraft('skerry.yaml')).source.root).workload).toEqual({
    keys: 2,
    requests: { b: { request: 'PUT /', json: { n: 2, m: 1 } }, c: { request: 'GET /c', stale: '1s' } },
  });
  expect((await findScenarios(['.'])).files).toEqual(['base.yaml', 'skerry.yaml']);
});

test('a draft is made afresh, even if the owner has added other keys', async () => {
  await (await read()).writeMachines(machines('./first.js'));
  writeFileSync('skerry.yaml', `${text()}workload: { keys: 3 } # mine\n`);
  const files = await read();
  expect(files.hasMachines).toBe(false);
  await files.writeMachines(machines('./second.js'));
  expect(text()).toContain(`\n\n${machines('./second.js')}workload: { keys: 3 } # mine\n`);
});

test.each([
  ['has worked', (files: ScenarioFiles) => files.acceptMachines()],
  ['was changed', () => writeFileSync('skerry.yaml', text().replace('first', 'mine'))],
  ['has got another key', () => writeFileSync('skerry.yaml', `${text()}    count: 2\n`)],
])('a draft that %s belongs to the owner', async (_, change) => {
  const files = await read();
  await files.writeMachines(machines('./first.js'));
  change(files);
  expect((await read()).hasMachines).toBe(true);
});

test('the earlier requests survive a draft, and a learnt file with a merge conflict is no obstacle', async () => {
  await (await read()).writeLearnt([], 'workload:\n  requests: { a: GET / }\n');
  await (await read()).writeMachines(machines('./a.js'));
  expect((await read()).earlier.workload).toEqual({ requests: { a: 'GET /' } });
  writeFileSync('skerry.learnt.yaml', '<<<<<<< HEAD\nworkload: {\n=======\n');
  expect((await read()).earlier).toEqual({});
});

test.each(['{ model: kv }', '{ requests: { a: GET / } }', '{ run: ./visitor.js }'])(
  'a scenario with the workload %s is left alone',
  async (workload) => {
    writeFileSync('skerry.yaml', `${machines('./a.js')}workload: ${workload}`);
    await expect(readService('skerry.yaml', () => expect.unreachable())).rejects.toThrow(
      'learnt requests cannot be added',
    );
    expect(text()).not.toContain('extends');
  },
);

test('a draft keeps the earlier mocks, and never breaks the scenario or replaces a schema that somebody else wrote', async () => {
  writeFileSync('skerry.learnt.yaml', 'machines: { pay: { host: api.pay.com } }');
  writeFileSync('skerry.schema.sql', 'mine');
  writeFileSync('skerry.yaml', 'machines:\nname: a\n');
  const files = await read();
  await files.writeMachines(machines('./a.js'));
  for (const sql of ['other', undefined]) await files.writeSchema(sql);
  expect(readFileSync('skerry.schema.sql', 'utf8')).toBe('mine');
  expect(
    Object.keys(propertiesOf(propertiesOf((await readDraft('skerry.yaml')).source.root).machines)),
  ).toEqual(['pay', 'app']);
  writeFileSync('skerry.yaml', '{ name: a }');
  await expect((await read()).writeMachines(machines('./a.js'))).rejects.toThrow('machines cannot be added');
  expect(text()).toBe('{ name: a }');
});

test('a request that the owner changes or removes stays in the learnt file, even if it is not learnt again', () => {
  const earlier = { requests: { a: 'GET /a', b: 'GET /b', c: 'GET /c' } };
  const changed = changedRequests({ workload: { requests: { a: null, b: { weight: 2 } } } }, earlier);
  expect(Object.keys(workloadOf(noKnowledge(), {}, changed).requests)).toEqual(['a', 'b']);
});

test('a target with a path applies to the requests of the owner, but not to learnt ones', () => {
  const written = { target: 'http://lb:80/api/', requests: { mine: 'GET /a' } };
  expect(flowsIn(written)).toEqual({ mine: [{ request: 'GET /api/a' }] });
  const learnt = {
    keys: 8,
    headers: {},
    variables: {},
    setup: [],
    login: [],
    requests: { b: [{ request: 'GET /api/b' }] },
  };
  expect(workloadText('http://app:80', learnt, { working: [], leftOut: [], unsent: [] }, written)).toContain(
    'b: GET http://lb/api/b',
  );
});

test.each([
  [{}, '{other_email}'],
  [{ authorization: '{guest_token}' }, 'guest@example.com'],
])('with the headers %j, a request for the guest names %s', (headers, email) => {
  const knowledge = noKnowledge();
  const step = { request: 'POST /members', json: { email: 'guest@example.com' }, headers };
  knowledge.requests.set('a', {
    id: 'a',
    route: { method: 'POST', path: '/members' },
    step,
    ...unobserved(),
  });
  knowledge.signIn = { ...writtenSignIn({}, {}), identity: { email: '{client}@example.com' } };
  const { requests, variables } = workloadOf(knowledge, {}, {});
  expect(requests['post-members']![0]!.json).toEqual({ email });
  expect(variables.other_email?.[0]).toBe(email.startsWith('{') ? 'c2@example.com' : undefined);
});

function knowing(request: Partial<LearntRequest>) {
  const { route = { method: 'POST', path: '/orders' } } = request;
  const knowledge = { ...noKnowledge(), routes: [route] };
  const step = { request: `${route.method} ${route.path}` };
  knowledge.requests.set('a', { id: 'a', route, step, ...unobserved(), ...request });
  return knowledge;
}

test.each<[Partial<FullStep>, boolean]>([
  [{ json: { cart: { coupon: 'a' } } }, true],
  [{ form: { 'cart[coupon]': 'a' } }, true],
  [{ request: 'POST /orders {"cart":{"coupon":{value}}}' }, true],
  [{ json: { coupon: 'a' } }, false],
  [{ json: { cart: { kind: 'coupon' } } }, false],
  [{ request: 'POST /orders?coupon=a' }, false],
  [{ headers: { coupon: 'a' } }, false],
  [{ capture: { coupon: '$.id' } }, false],
])("the owner's request %j sends the field cart.coupon: %s", (keys, isSent) => {
  const [step, path] = [{ request: 'POST /orders', ...keys }, ['body', 'cart', 'coupon']];
  expect(coverageOf(knowing({ missed: [path] }), [step]).unsent).toEqual(
    isSent ? [] : [['POST /orders', ['cart.coupon']]],
  );
  const { requests } = workloadOf(knowing({ feature: { path } }), { mine: [step] }, {});
  expect(Object.keys(requests)).toEqual(isSent ? [] : ['post-orders-with-coupon']);
});

test.each<[LearntRequest['route']['encoding'], string, FullStep]>([
  [undefined, 'headers.x-key', { request: 'POST /a', headers: { 'X-Key': 1 } }],
  [undefined, 'query.filter.tag', { request: 'GET /a?filter%5Btag%5D={key}' }],
  [undefined, 'body.items.0.note', { request: 'POST /a', json: { items: [{}, { note: '' }] } }],
  [{ kind: 'trpc', isWrapped: true }, 'body.tag', { request: 'GET /a?input={"json":{"tag":{value}}}' }],
  [
    { kind: 'graphql', document: '' },
    'body.draft.tag',
    { request: 'POST /a', json: { variables: { tag: 1 } } },
  ],
])('with the encoding %j, %s is sent by %j', (encoding, place, step) => {
  const route = { method: step.request.split(' ')[0]!, path: '/a', ...(encoding && { encoding }) };
  const knowledge = knowing({ route, missed: [place.split('.')] });
  expect([[], [step]].map((written) => coverageOf(knowledge, written).unsent.length)).toEqual([1, 0]);
});

test.each([
  ['paid', []],
  ['unpaid', ['post-orders-with-status-paid']],
])("if the owner's request has the status %s, the learnt ones are %j", (status, names) => {
  const knowledge = knowing({ feature: { path: ['body', 'status'], value: 'paid' } });
  const mine = [{ request: 'POST /orders', json: { status } }];
  expect(Object.keys(workloadOf(knowledge, { mine }, {}).requests)).toEqual(names);
});
