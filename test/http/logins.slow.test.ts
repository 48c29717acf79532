/** Clients log in again when their session has expired. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { violationsOf } from '../first-violation.ts';
import { sweepOf } from './servers/scenarios.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));

const capture = { token: '$.token' };
const signUp = { request: 'POST /signup/{client}', capture };
const logIn = { request: 'POST /login', capture };
const requests = { order: 'POST /orders' };
const withToken = { requests, headers: { authorization: '{token}' } };
/** The service crashes if a client is welcomed twice. */
const login = [signUp, 'POST /welcome/{client}', logIn];

function scenarioOf(env: object, workload: object, more = {}) {
  return {
    machines: { api: { run: fixture('sessions.js'), env } },
    duration: '4s',
    workload: { target: 'http://api:3000', clients: 2, rate: 4, ...workload },
    faults: [{ at: '2s', kill: { targets: ['api'], storage: 'keep' }, restartAfter: '100ms' }],
    ...more,
  };
}

const outcomeOf = async (...args: Parameters<typeof scenarioOf>) =>
  (await sweepOf(scenarioOf(...args), 1)).outcomes[0]!;

test.each([
  ['a token from a login after a sign-up', {}, { ...withToken, login }],
  ['a cookie from the set-up', { KIND: 'cookie' }, { requests, setup: ['POST /login', 'POST /welcome/all'] }],
  ['a token from a function', {}, { run: fixture('sessions-client.js') }],
])('a service passes although %s expires', async (_, env, workload) => {
  expect(await outcomeOf({ TTL: 3, ...env }, workload)).toMatchObject({ verdict: 'passed' });
});

test('a token that says when it expires is renewed before the run needs more time', async () => {
  const { verdict, virtualUs } = await outcomeOf(
    { TTL: 8, KIND: 'jwt' },
    { ...withToken, login },
    { recovery: '6s' },
  );
  expect([verdict, virtualUs]).toEqual(['passed', 10_000_000]);
});

test('a session that a wrong clock has cut short was not lost', async () => {
  const faults = [{ at: '1500ms', for: '1s', clock: { targets: ['api'], offset: '1m' } }];
  expect(await outcomeOf({ TTL: 5 }, { ...withToken, login }, { faults })).toMatchObject({
    verdict: 'passed',
  });
});

test('the final reads log in again', async () => {
  const requests = {
    get: 'GET /keys/{key}',
    put: { request: 'PUT /keys/{key}', headers: { 'x-value': '{value}' } },
  };
  const workload = { ...withToken, target: 'http://api1:3000', model: 'kv', keys: 1, login, requests };
  // The sessions run out as the clients stop, so that the final reads are the first to be refused.
  const machines = { api: { run: fixture('sessions.js'), count: 2, env: { TTL: 4.9 } } };
  const more = { machines, faults: [], recovery: '1s', checks: ['linearizable'], readBack: 'reads' };
  const { verdict, virtualUs } = await outcomeOf({}, workload, more);
  // They would give up after five seconds.
  expect([verdict, virtualUs < 6_000_000]).toEqual(['passed', true]);
});

test('a service that loses its sessions in a crash fails', async () => {
  const scenario = scenarioOf({ STORE: 'memory' }, { ...withToken, login: [logIn] });
  expect(await violationsOf(scenario)).toMatchObject([{ check: 'progress' }]);
});

test('a run is inconclusive if the login cannot be repeated', async () => {
  const { reasons } = await outcomeOf({ TTL: 3 }, { ...withToken, login: [signUp] });
  expect(reasons).toMatchObject([{ check: 'progress', text: expect.stringContaining('/signup/c1') }]);
});
