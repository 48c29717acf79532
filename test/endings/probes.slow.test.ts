/** The probes of transactions, locks and HTTP clusters, on small programs. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { check } from '../results.ts';

const run = fileURLToPath(new URL('./fixtures/small.js', import.meta.url));

/** The message of `progress`, or the verdict if there is none. Every seed of a saved failure spreads its work. */
async function findingOf(workload: object, env: object, count = 1): Promise<string> {
  const scenario = {
    machines: { n: { run, count, env } },
    workload: { clients: 2, keys: 2, rate: 5, ...workload },
    checks: [{ progress: { within: '5s' } }],
    duration: '3s',
    faults: [],
    regression: 'progress',
    seeds: [1],
  };
  const options = { seed: '1', jobs: 0, twice: false, shrink: false };
  const { outcomes } = await check(scenario as ScenarioValue, options);
  return outcomes[0]!.violations[0]?.message ?? outcomes[0]!.verdict;
}

test.each([
  ['is healthy', /^passed$/],
  ['limits its rate', /^passed$/],
  ['drops overwrites', /a client committed \d+ to "\S+", but read \d+/],
])('a transactional store that %s', async (TRAIT, finding) => {
  expect(await findingOf({ type: 'txn', isolation: 'read-committed' }, { TRAIT })).toMatch(finding);
});

test.each([
  ['is healthy', { hold: '4s', lease: '2s' }, /^passed$/],
  ['works for longer than the bound', { hold: '20s', lease: '2s', rate: 1 }, /^passed$/],
  ['ignores releases', { hold: '3s' }, /stayed taken/],
  ['keeps renewed locks', { hold: '4s', lease: '2s' }, /stayed taken/],
  ['cannot renew', { hold: '4s', lease: '2s' }, /make hold shorter than lease/],
])('a lock that %s, with %j', async (TRAIT, terms, finding) => {
  expect(await findingOf({ type: 'mutex', ...terms }, { TRAIT, LEASE_MS: '2000' })).toMatch(finding);
});

test.each([
  ['is healthy', { lease: '2s' }, /^passed$/],
  ['is healthy', {}, /^passed$/],
  ['ignores releases', { lease: '2s' }, /stayed taken/],
])('a lock whose client pauses before it asks, and that %s, with %j', async (TRAIT, terms, finding) => {
  const env = { TRAIT, LEASE_MS: '2000', PAUSE_MS: '1100' };
  expect(await findingOf({ type: 'mutex', hold: '1s', ...terms }, env)).toMatch(finding);
});

test.each([
  ['changes its leader', /^passed$/],
  ['refuses every third request', /were not served/],
])('an HTTP cluster that %s', async (TRAIT, finding) => {
  const refused = { status: 503 };
  const requests = {
    put: { request: 'PUT /put/{key}/{value}', refused },
    get: { request: 'GET /get/{key} -> result', refused },
  };
  const target = ['http://n1', 'http://n2', 'http://n3'];
  expect(await findingOf({ model: 'kv', target, requests }, { TRAIT }, 3)).toMatch(finding);
});
