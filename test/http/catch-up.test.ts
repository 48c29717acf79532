/** What becomes of a session while other clients wait for a rate limit. */
import { expect, test } from 'vitest';
import { getOrCreate } from '../../sim/check/collections.ts';
import { planRequests, type RequestPlan } from '../../sim/http/requests/plan.ts';
import { signToken } from '../../sim/http/servers/tokens.ts';
import { Logins } from '../../sim/http/workload/logins.ts';
import { sendInOrder } from '../../sim/http/workload/set-up.ts';
import { User } from '../../sim/http/workload/user.ts';
import type { Untyped } from '../../sim/sandbox/modules/node-internals.ts';

const workload = {
  target: 'http://api',
  headers: { authorization: 'Bearer {token}' },
  login: [{ request: 'POST /login', capture: { token: '$.token' } }],
  requests: { me: 'GET /me' },
};

/** Sets up some clients, and gives each a function that catches up. */
async function signedIn(plan: RequestPlan, ids: string[], now: () => number, respond: () => Response) {
  const shared = new Map();
  const context: Untyped = {
    ...{ keys: [], options: {}, session() {}, elapsedMs: now },
    shared: (create: () => unknown) => getOrCreate(shared, create, create),
    connect: () => ({ fetch: async () => respond() }),
  };
  const clients = [];
  for (const id of ids) {
    const host: Untyped = { id, log() {}, clock: { now, after: () => ({ cancel() {} }) } };
    const user = new User(context, host, { plan, recordsResponses: true, hasModel: false });
    const logins = new Logins(context, user, undefined);
    if (id === ids[0]) await sendInOrder(user, user.memory.setup, plan.setup);
    await sendInOrder(user, user.memory.identityOf(id), plan.login);
    logins.begin();
    clients.push({ catchUp: () => logins.catchUp(now()), values: () => user.variables.knownValues(id) });
  }
  return clients;
}

/** Logs in for 20 seconds, waits, and catches up with a service that then answers logins with this status. */
async function afterWait(waitMs: number, status: number) {
  let nowMs = 0;
  const token = () => signToken({ exp: nowMs / 1000 + 20 }, nowMs, 'secret', { alg: 'HS256' });
  const respond = () => Response.json({ token: token() }, { status: nowMs > 0 ? status : 200 });
  const [client] = await signedIn(planRequests(workload), ['c1'], () => nowMs, respond);
  nowMs = waitMs;
  const failure = await client!.catchUp();
  return failure?.message ?? (client!.values().token === token() ? 'renewed' : 'kept');
}

test.each([
  ['is kept after a short wait', 2_000, 200, 'kept'],
  ['is renewed after a wait that it may not have survived', 30_000, 200, 'renewed'],
  ['that is still valid is kept if the login is refused', 15_000, 429, 'kept'],
  ['that has expired fails the set-up if the login is refused', 30_000, 429, '429'],
])('a session %s', async (_, waitMs, status, result) => {
  expect(await afterWait(waitMs, status)).toContain(result);
});

test('a user of the set-up logs in again once for all clients', async () => {
  let [nowMs, logins] = [0, 0];
  const plan = planRequests({
    ...workload,
    setup: [{ request: 'POST /login', capture: { admin: '$.token' } }],
    requests: { me: 'GET /me', users: { request: 'GET /users', headers: { authorization: '{admin}' } } },
  });
  const respond = () => Response.json({ token: ++logins });
  const clients = await signedIn(plan, ['c1', 'c2'], () => nowMs, respond);
  nowMs = 30_000;
  for (const { catchUp } of clients) await catchUp();
  expect(clients.map(({ values }) => values())).toMatchObject([
    { admin: 4, token: 5 },
    { admin: 4, token: 6 },
  ]);
});
