/** What becomes of a session while other clients wait for a rate limit. */
import { expect, test } from 'vitest';
import { getOrCreate } from '../../../sim/check/collections.ts';
import type { Untyped } from '../../../sim/sandbox/modules/node-internals.ts';
import { planRequests } from '../../../sim/web/http/requests/plan.ts';
import { signToken } from '../../../sim/web/http/servers/tokens.ts';
import { Logins } from '../../../sim/web/http/workload/logins.ts';
import { sendInOrder } from '../../../sim/web/http/workload/set-up.ts';
import { User } from '../../../sim/web/http/workload/user.ts';

const plan = planRequests({
  target: 'http://api',
  headers: { authorization: 'Bearer {token}' },
  login: [{ request: 'POST /login', capture: { token: '$.token' } }],
  requests: { me: 'GET /me' },
});

/** Logs in for 20 seconds, waits, and catches up with a service that then answers logins with this status. */
async function afterWait(waitMs: number, status: number) {
  let nowMs = 0;
  const token = () => signToken({ exp: nowMs / 1000 + 20 }, nowMs, 'secret', { alg: 'HS256' });
  const shared = new Map();
  const context: Untyped = {
    ...{ keys: [], options: {}, session() {}, elapsedMs: () => nowMs },
    shared: (create: () => unknown) => getOrCreate(shared, create, create),
    connect: () => ({
      fetch: async () => Response.json({ token: token() }, { status: nowMs > 0 ? status : 200 }),
    }),
  };
  const host: Untyped = { id: 'c1', log() {}, clock: { now: () => nowMs, after: () => ({ cancel() {} }) } };
  const user = new User(context, host, { plan, recordsResponses: true, hasModel: false });
  const [identity, logins] = [user.memory.identityOf('c1'), new Logins(context, user, undefined)];
  await sendInOrder(user, identity, plan.login);
  logins.begin();
  nowMs = waitMs;
  const failure = await logins.catchUp(waitMs);
  return failure?.message ?? (identity.values.token === token() ? 'renewed' : 'kept');
}

test.each([
  ['is kept after a short wait', 2_000, 200, 'kept'],
  ['is renewed after a wait that it may not have survived', 30_000, 200, 'renewed'],
  ['that is still valid is kept if the login is refused', 15_000, 429, 'kept'],
  ['that has expired fails the set-up if the login is refused', 30_000, 429, '429'],
])('a session %s', async (_, waitMs, status, result) => {
  expect(await afterWait(waitMs, status)).toContain(result);
});
