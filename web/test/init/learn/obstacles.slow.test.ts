/** How the learner gets past what a service puts in its way. */

import { expect, test } from 'vitest';
import { sqliteRoleAdvice } from '../../../init/advice.ts';
import { coverageOf } from '../../../init/learn/coverage.ts';
import { Learner } from '../../../init/learn/learner.ts';
import type { Column } from '../../../init/learn/requests/tables.ts';
import { workloadOf } from '../../../init/learn/scenario/workload.ts';
import { type FakeHandler, type FakeHandlers, learnt, sessionWith } from './fake-service.ts';

const flowsOf = async (...given: Parameters<typeof learnt>) =>
  workloadOf(await learnt(...given), {}, {}).requests;

/** A handler that is seen to do something, whatever it answers. */
const doing =
  (facts: object, handler: FakeHandler = () => 204): FakeHandler =>
  (request) => {
    Object.assign(request.seen, facts);
    return handler(request);
  };

test('captured ids are tried in each field whose made-up value an error quotes', async () => {
  const flows = await flowsOf({
    'POST /trips': () => ({ id: 't7' }),
    'GET /trips/{id}': ({ id }) => (id === 't7' ? { people: [{ id: 'p9' }] } : 404),
    'POST /trips/{id}/expenses': ({ body: { paidBy, paidFor } }) => {
      const stranger = [paidBy, paidFor].findIndex((value) => value !== 'p9');
      return stranger < 0 ? 201 : [500, { error: `who is ${[paidBy, paidFor][stranger]}?` }];
    },
  });
  expect(flows['post-trip-expenses']).toMatchObject([
    { json: { paidBy: '{people_id}', paidFor: '{people_id}' } },
  ]);
});

test('a new route gets an id that an earlier init has captured', async () => {
  const handlers: FakeHandlers = {
    'POST /trips': () => ({ id: 't7' }),
    'POST /trips/{id}/close': ({ id }) => (id === 't7' ? 200 : 404),
  };
  const earlier = [{ request: 'POST /trips', capture: { trip_id: '$.id' } }];
  expect(await flowsOf(handlers, {}, earlier)).toEqual(await flowsOf(handlers));
});

test('a request that commits and then fails stays, unless a mock may be to blame', async () => {
  const flows = await flowsOf({
    'POST /bookings': doing({ changed: ['booking'] }, () => 500),
    'POST /payments': doing({ changed: ['payment'], mayBlameMock: true }, () => 500),
    'POST /reports': () => 500,
  });
  expect(Object.keys(flows)).toEqual(['post-bookings']);
});

test('the most promising requests are listed first', async () => {
  const flows = await flowsOf({
    'POST /notes': doing({ prospect: 0 }),
    'PUT /stock': doing({ prospect: 3 }),
    'PUT /name': doing({ prospect: 2 }),
  });
  expect(Object.keys(flows)).toEqual(['put-stock', 'put-name', 'post-notes']);
});

test('a write that uses up what another has left comes after that one', async () => {
  let items = 0;
  const { requests } = await learnt({
    'POST /cart': doing({ changed: ['cart'] }, () => ({ count: ++items })),
    'POST /orders': doing({ read: ['cart'] }, ({ seen }) => {
      if (items === 0) return 409;
      items = 0;
      Object.assign(seen, { changed: ['order', 'cart'], updated: ['cart'] });
      return { id: 'o1' };
    }),
  });
  expect(requests.get('POST /orders')?.after).toBe('POST /cart');
});

test('each request that makes something for a refused one is tried with other values', async () => {
  const flows = await flowsOf({
    'POST /events': ({ body: { isHidden } }) =>
      typeof isHidden === 'boolean' ? { id: `event-${isHidden}` } : 400,
    'POST /seats': () => ({ id: 'seat-1' }),
    'POST /shop/bookings': ({ body: { eventId, seatId } }) =>
      !eventId || !seatId ? 400 : eventId === 'event-false' ? 201 : 409,
  });
  expect(flows['post-shop-bookings']).toHaveLength(1);
});

test('a route that was refused in one run is prepared in the next', async () => {
  let isOpen = false;
  const enter: FakeHandlers = { 'POST /enter': doing({ read: ['door'] }, () => (isOpen ? 204 : 409)) };
  const { setbacks, obstacles } = await learnt(enter);
  const session = sessionWith({
    ...enter,
    'PUT /door': doing({ changed: ['door'] }, () => {
      isOpen = true;
      return 204;
    }),
  });
  Object.assign(session.knowledge, structuredClone({ setbacks, obstacles }));
  await new Learner(session, { written: [], earlier: [] }).run();
  expect(session.knowledge.requests.get('POST /enter')?.after).toBe('PUT /door');
});

test("a write is not taken for a logout if the session has expired while another user's login waited", async () => {
  let nowMs = 0;
  const session = sessionWith(
    {
      'POST /login': () => ({ token: nowMs + 30_000 }),
      'POST /staff/login': () => (nowMs < 60_000 ? 429 : 200),
      'GET /me': ({ headers }) => (Number(headers.authorization) > nowMs ? 200 : 401),
      'POST /stations': () => 201,
    },
    {
      elapsedMs: () => nowMs,
      async sleep(ms) {
        nowMs += ms;
      },
    },
  );
  const step = { request: 'POST /login', capture: { token: '$.token' } };
  Object.assign(session.signIn, {
    login: [{ id: 'login', step }],
    headers: { authorization: '{token}' },
    guarded: { request: 'GET /me' },
  });
  await session.logIn();
  await session.asStranger(() => session.send({ request: 'POST /staff/login' }));
  await session.send({ request: 'POST /stations' });
  expect(await session.isSignedIn()).toBe(true);
});

test('all sessions are renewed when they expire during the wait for a rate limit', async () => {
  let nowMs = 0;
  const userOf = (authorization = '') => {
    const [, email, sinceMs] = authorization.split(/[ /]/);
    return nowMs < Number(sinceMs) + 600_000 ? email : undefined;
  };
  const flows = await flowsOf(
    {
      'POST /register': ({ body }) => (body.email && body.password ? 201 : 400),
      'POST /login': ({ body }) => (body.email && body.password ? { token: `${body.email}/${nowMs}` } : 400),
      'GET /me': ({ headers }) => (userOf(headers.authorization) ? {} : 401),
      'POST /notes': ({ headers }) => (!userOf(headers.authorization) ? 401 : nowMs < 900_000 ? 429 : 201),
      'PUT /stock': ({ headers }) => (userOf(headers.authorization) === 'boss@example.com' ? 204 : 403),
    },
    {
      env: { ADMIN_EMAIL: 'boss@example.com' },
      elapsedMs: () => nowMs,
      async sleep(ms) {
        nowMs += ms;
      },
    },
  );
  expect(flows['post-notes']).toHaveLength(1);
  expect(flows['put-stock']).toMatchObject([{ headers: { authorization: 'Bearer {admin_token}' } }]);
});

test.each([
  ['productId', { crash: 'TypeError: no stock' }],
  ['wareId', { errors: ['violates foreign key constraint'] }],
])('a made-up %s gives way to a captured id if a success hides %j', async (name, mishap) => {
  const flows = await flowsOf({
    'POST /units': () => ({ id: 'u1' }),
    'POST /purchases': ({ body, seen }) => {
      if (!body[name]) return 400;
      Object.assign(seen, { changed: ['purchase'] }, body[name] !== 'p7' && mishap);
      return 201;
    },
    'POST /shop/products': () => ({ id: 'p7' }),
  });
  expect(flows['post-purchases']).toMatchObject([{ json: { [name]: '{product_id}' } }]);
});

test('a write that crashes the service after its success stays, although no captured id cures that', async () => {
  const flows = await flowsOf({
    'POST /purchases': ({ body, seen }) => {
      if (!body.productId) return 400;
      Object.assign(seen, { changed: ['purchase'], crash: 'TypeError: no receipt' });
      return 201;
    },
  });
  expect(Object.keys(flows)).toEqual(['post-purchases']);
});

test('requests share a UUID that the client chooses, unless it can only be used once', async () => {
  const [wallets, payments] = [new Set(), new Set()];
  const withUuid =
    (handler: FakeHandler): FakeHandler =>
    (request) =>
      request.id?.length === 36 ? handler(request) : [400, { error: 'id must be a UUID' }];
  const flows = await flowsOf({
    'POST /wallets/{id}/debit': withUuid(({ id }) => (wallets.has(id) ? 204 : 404)),
    'POST /wallets/{id}/credit': withUuid(({ id }) => wallets.add(id) && 204),
    'PUT /payments/{id}': withUuid(({ id }) => (payments.has(id) ? 409 : payments.add(id) && 204)),
  });
  const lineOf = (name: string) => flows[name]![0]!.request;
  expect(lineOf('post-wallet-debit')).toBe(lineOf('post-wallet-credit').replace('credit', 'debit'));
  expect(lineOf('put-payment')).toBe('PUT /payments/{uuid}');
});

test('a body that the handler treats as a list becomes one', async () => {
  const flows = await flowsOf({
    'POST /tags': ({ body }) => {
      if (!body.map) return [500, { message: 'tags.map is not a function' }];
      return body[0].name ? 201 : [400, { message: 'name is required' }];
    },
  });
  expect(flows['post-tags']).toMatchObject([{ json: [{ name: 'name-{key}' }] }]);
});

test.each([
  [{ err: { type: 'TypeError', message: 'no luck' } }, '500 no luck'],
  [{ error: 'TypeError: no luck' }, '500 TypeError: no luck'],
  [{ message: {}, stack: 'TypeError: no luck\n  at draw' }, '500 TypeError: no luck'],
])('a failure is explained by the error in the JSON log %j', async (entry, detail) => {
  const printed = [JSON.stringify({ level: 50, msg: 'request failed', ...entry })];
  const { obstacles } = await learnt({ 'POST /draws': doing({ printed }, () => 500) });
  expect(obstacles.get('POST /draws')?.detail).toBe(detail);
});

test('an optional field is tried although a validator fills in its default', async () => {
  const flows = await flowsOf({
    'POST /trips': doing({ changed: ['trip'] }, ({ body: { stops = [] }, seen }) => {
      seen.missed = [];
      return Array.isArray(stops) ? 201 : [400, { error: '"stops" must be an array' }];
    }),
  });
  expect(flows['post-trips']).toMatchObject([{ json: { stops: [expect.anything()] } }]);
});

test('a request gets the ids of a thing and of its part, which only an optional field creates', async () => {
  const flows = await flowsOf({
    'POST /trips': doing({ changed: ['trip'] }, ({ body, seen }) => {
      if (!body.stops) return { id: 't1' };
      Object.assign(seen, { changed: ['trip', 'place'], statements: ['insert place'] });
      return { id: 't2', stops: [{ id: 's5' }] };
    }),
    'POST /bookings': doing({ read: ['trip', 'place'] }, ({ body: { tripId, pickupId } }) =>
      tripId === 't2' && pickupId === 's5' ? 201 : tripId && pickupId ? 409 : 400,
    ),
  });
  expect(flows['post-trips-with-stops']![0]!.capture).toEqual({ trip_id: '$.id', stop_id: '$.stops[*].id' });
  expect(flows['post-bookings']).toMatchObject([{ json: { tripId: '{trip_id}', pickupId: '{stop_id}' } }]);
});

const withAccounts = (restock: FakeHandler): FakeHandlers => ({
  'POST /register': ({ body }) => (body.email && body.password ? 201 : 400),
  'POST /login': ({ body }) => (body.email && body.password ? { token: `session/${body.email}` } : 400),
  'GET /me': ({ headers }) => (headers.authorization?.includes('session/') ? {} : 401),
  'PUT /stock': restock,
});

test('an administrator only logs in if a request is sent as one', async () => {
  const knowledge = await learnt(
    withAccounts(() => 204),
    { env: { ADMIN_EMAIL: 'boss@example.com' } },
  );
  const audit = { request: 'GET /audit', headers: { authorization: 'Bearer {admin_token}' } };
  expect(workloadOf(knowledge, {}, {}).setup).toEqual([]);
  expect(workloadOf(knowledge, { audit: [audit] }, {}).setup).toHaveLength(1);
  expect(workloadOf(knowledge, {}, {}, { observe: [audit] }).setup).toHaveLength(1);
});

test.each([
  [403, [expect.stringContaining('users.role')]],
  [204, []],
])('a role in SQLite is only pointed out if a route is denied (%i)', async (status, advice) => {
  const role: Column = {
    ...{ store: 'sqlite', table: 'users', relation: 'users', name: 'role', type: 'text' },
    ...{ isRequired: false, references: null, options: [], samples: [], values: [] },
  };
  const knowledge = await learnt(
    withAccounts(() => status),
    { columns: [role] },
  );
  expect(sqliteRoleAdvice(knowledge.signIn, coverageOf(knowledge, []))).toEqual(advice);
});
