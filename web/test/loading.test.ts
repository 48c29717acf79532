/** When the plug-in is loaded, and what it adds then. */

import { expect, test } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { parseDraft, programsOf } from '../../sim/engine/index.ts';
import { readValue } from '../../sim/engine/scenario/notation/source.ts';
import { loadScenario, withPlugins } from '../../test/load.ts';

const requests = { a: 'GET http://api/' };
const draftOf = (keys: object) =>
  readValue({ machines: { api: { routes: { 'GET /': { json: {} } } } }, ...keys }, 'service');
const load = (keys: object) => loadScenario('service.yaml', { draft: draftOf(keys) });
const catalogueFor = (keys: object) => withPlugins(catalogue, programsOf(draftOf(keys), catalogue));

test.each([
  [true, { workload: { requests, model: 'self' } }],
  [true, { protocol: 'raft', workload: { model: 'self' } }],
  [true, { workload: { requests }, invariants: { balanced: './balanced.js' } }],
  [false, { workload: { requests } }],
  [false, { workload: { requests, model: 'kv' } }],
  [false, { protocol: 'raft' }],
])('whether the plug-in is loaded is %s for %j', async (isLoaded, keys) => {
  expect((await catalogueFor(keys)).checks.has('serial-equivalence')).toBe(isLoaded);
});

test('a key of model: self without that model is reported where it is', async () => {
  const keys = { workload: { requests, ignore: ['x'] } };
  expect(await load(keys)).toMatchObject({
    problems: [{ path: 'workload.ignore', hint: 'write model: self' }],
  });
});

test('the keys of the plug-in are known once it is loaded, although the file was first read without it', async () => {
  const keys = { workload: { requests, model: 'self' }, premise: [{ request: 1, succeeds: true }] };
  expect(await load(keys)).toMatchObject({ ok: true });
});

test('a misspelt key of the plug-in gets a suggestion', async () => {
  expect(await load({ workload: { requests, ignor: ['x'] } })).toMatchObject({
    problems: [{ suggestion: 'ignore' }],
  });
});

test('a catalogue without the plug-in refuses model: self', () => {
  const draft = readValue({ protocol: 'raft', workload: { model: 'self' } }, 'raft');
  expect(parseDraft(draft, { catalogue })).toMatchObject({
    problems: [{ path: 'workload.model', code: 'unsupported' }],
  });
});

test('readBack is rejected with model: self, where it would have no effect', async () => {
  const draft = readValue(
    { protocol: 'raft', workload: { type: 'kv', model: 'self' }, readBack: 'reads' },
    'raft',
  );
  expect(await loadScenario('raft.yaml', { draft })).toMatchObject({
    ok: false,
    problems: [{ code: 'no-effect' }],
  });
});
