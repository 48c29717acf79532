/** When clients log in again, without a service. */
import { expect, test } from 'vitest';
import { type Credentials, Expiry } from '../../sim/http/workload/expiry.ts';

/** A client whose sessions are numbered from 0. */
function client(haveExpired: Credentials['haveExpired'] = () => undefined) {
  const state = { nowMs: 0, session: 0, logins: 0, areFaultsOver: false, failure: '' };
  const credentials = (session: number) => ({
    haveExpired,
    use: () => void Object.assign(state, { session }),
  });
  const expiry = new Expiry(() => state.nowMs);
  const login = expiry.add('c1', credentials(0));
  const gets = async (seconds: number, status: number, f = 'order') => {
    state.nowMs = 1000 * seconds;
    expiry.observe(login, { f, isRead: f === 'page', status, isSuccess: status < 400, sentMs: state.nowMs });
    await expiry.renew(login, state.areFaultsOver, async () => state.failure || credentials(++state.logins));
  };
  return { state, expiry, gets };
}

/** Its first session is refused after 20 s. After the faults, it has left its third one unused for that long, and now presents it. */
async function afterControl(status: number) {
  const { state, expiry, gets } = client();
  for (const seconds of [1, 2]) await gets(seconds, 200);
  await gets(20, status);
  expect(state.session).toBe(1);
  state.areFaultsOver = true;
  await gets(25, 200);
  await gets(25.1, status);
  await gets(45, status);
  expect([state.session, expiry.diagnosis]).toMatchObject([
    0,
    { untilUs: 46_000_000, reason: expect.any(String) },
  ]);
  await gets(46, status);
  expect(state.session).toBe(2);
  return { state, expiry, gets };
}

test.each([401, 403])('%i means an expiry if a new session also gets it at that age', async (status) => {
  const { state, expiry, gets } = await afterControl(status);
  await gets(47, 200, 'page');
  await gets(48, status);
  expect([state.session, expiry.diagnosis.reason, expiry.diagnosis.finding]).toEqual([
    3,
    undefined,
    undefined,
  ]);
});

test('a session was lost if a new one outlasts it, and the client goes back to it for good', async () => {
  const { state, expiry, gets } = await afterControl(401);
  await gets(47, 200);
  await gets(60, 401);
  expect([state.session, expiry.diagnosis.reason, expiry.diagnosis.finding]).toEqual([
    0,
    undefined,
    expect.any(String),
  ]);
});

test('nothing is in doubt once a refused session turns out to work', async () => {
  const { expiry, gets } = await afterControl(401);
  for (const seconds of [47, 48]) await gets(seconds, 200);
  await gets(50, 401);
  expect(expiry.diagnosis).toEqual({ untilUs: 46_000_000 });
});

test('a 403 leaves no doubt if the login cannot be repeated, but other requests still work', async () => {
  const { state, expiry, gets } = client();
  state.failure = 'POST /users got 409';
  for (const seconds of [1, 2]) await gets(seconds, 200);
  await gets(20, 403);
  await gets(21, 200, 'page');
  await gets(22, 403);
  expect(expiry.diagnosis.reason).toBeUndefined();
});

test('credentials that say that they have expired leave no doubt', async () => {
  const { state, expiry, gets } = client(() => true);
  await gets(20, 302);
  expect([state.session, expiry.diagnosis.reason]).toEqual([1, undefined]);
});

test('a refusal after a logout is no expiry', async () => {
  const { state, gets } = client();
  for (const seconds of [1, 2]) await gets(seconds, 200);
  await gets(20, 200, 'logout');
  await gets(21, 200, 'page');
  for (const seconds of [22, 40]) await gets(seconds, 401);
  expect(state.logins).toBe(0);
});

test('nor is a 403 that a new session gets as well', async () => {
  const { state, expiry, gets } = client();
  for (const seconds of [1, 2]) await gets(seconds, 200);
  for (const seconds of [20, 20.1, 30]) await gets(seconds, 403);
  expect([state.logins, expiry.diagnosis.reason]).toEqual([1, undefined]);
});

test.each([
  [undefined, expect.stringContaining('got 409')],
  [false, undefined],
])(
  'a login that cannot be repeated leaves a doubt, unless its token is still valid (%s)',
  async (hasExpired, reason) => {
    const { state, expiry, gets } = client(() => hasExpired);
    state.failure = 'POST /users got 409';
    await gets(20, 401);
    expect(expiry.diagnosis.reason).toEqual(reason);
  },
);
