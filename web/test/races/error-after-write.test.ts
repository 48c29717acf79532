/** Requests that commit something, and then answer 500 by themselves. */

import { expect, test } from 'vitest';
import { describePairs } from './memory/pairs.ts';
import type { Program, Service, Steps } from './memory/steps.ts';
import { increment, insert, read, send, sleep, spawn, write } from './memory/steps.ts';
import { seedOf, sweepOf } from './memory/sweep.ts';

const setting = { hasServers: true, requests: { book: 'POST /book', list: 'GET /' }, mocks: { bank: {} } };

/** Each request counts itself. */
const failingAfter =
  (work: (program: Program) => Steps<unknown>, status = 500): Service =>
  (program) => ({
    start: () => write('db/seen', new Date(1.7e12).toISOString()),
    handlers: {
      *book() {
        yield* increment('db/requests');
        yield* work(program);
        return status;
      },
      *list() {
        yield* increment('db/requests');
        return 200;
      },
    },
  });

const takeSeat = () => increment('db/seats', -1);

describePairs({
  'a request that always fails': {
    service: (bug) => failingAfter(takeSeat, bug ? 500 : 201),
    setting,
    kind: 'error-after-write',
    finding: /^error after a write: .*POST \/book changed data and then got 500; db\/seats has gained \S+ If/,
    isKept: true,
  },
  'a request that only fails when it is repeated': {
    service: (bug) => () => ({
      handlers: {
        *book() {
          return (yield* takeSeat()) < 0 && bug ? 500 : 201;
        },
      },
    }),
    setting: { hasServers: true, requests: { book: 'POST /book' } },
    kind: 'error-after-write',
    finding: /^error after a write/,
    requests: /^book book$/,
  },
});

function* undoLater(): Steps {
  yield* sleep(30_000);
  yield* increment('db/seats');
}

test.each<[string, Service, string[]]>([
  ['only what reads change, too', failingAfter(() => sleep(1)), []],
  ['a key that expires', failingAfter(() => write('cache/lock', 1, 600_000)), []],
  ['a later time', failingAfter(({ nowMs }) => write('db/seen', new Date(nowMs()).toISOString())), []],
  [
    'a date that it has put off',
    failingAfter(() => write('db/seen', new Date(1.9e12).toISOString())),
    ['data'],
  ],
  ['data and the status 502', failingAfter(takeSeat, 502), []],
  ['an entry in a log of errors', failingAfter(() => insert('db/errors', { status: 500 })), ['warning']],
  [
    'data that it has stored after calling a mock',
    failingAfter(function* () {
      yield* send('bank', 1);
      yield* takeSeat();
    }),
    ['data'],
  ],
  ['a payment of 500', failingAfter(() => insert('db/payments', { amount: 500 })), ['data']],
  [
    'data, after the answer of a mock',
    failingAfter(function* () {
      yield* takeSeat();
      yield* send('bank', 1);
    }),
    ['warning'],
  ],
  [
    'data that is undone later',
    (program) => ({
      ...failingAfter(function* () {
        yield* takeSeat();
        yield* spawn(undoLater());
      })(program),
      start: () => write('db/seats', 5),
    }),
    [],
  ],
])('an error that leaves %s', async (_, service, severities) => {
  const { findings } = await sweepOf(service, { ...setting, clients: 1 });
  expect(findings.map(({ severity }) => severity)).toEqual(severities);
});

test('a request that always fails still collides', async () => {
  const service = failingAfter(function* () {
    yield* write('db/seats', (yield* read('db/seats')) - 1);
  });
  const { findings } = await sweepOf(service, setting, { stopsAtDamage: false });
  expect(findings.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['error after a write', 'race condition']),
  );
});

test('an atomic request that always fails has no other finding', async () => {
  const { findings, coverage } = await sweepOf(
    failingAfter(takeSeat),
    { ...setting, nemesis: {} },
    { stopsAtDamage: false },
  );
  expect(findings.map(({ name }) => name)).toEqual(['error after a write in POST /book']);
  expect(coverage.collided).toContainEqual(['book', 'book']);
});

test.each(['1', 'preview'])(
  'in seed %s, an audit log that the other writes also add to does not count',
  async (seed) => {
    const audited = (status: number) =>
      function* () {
        yield* insert('db/audit', 'a write');
        return status;
      };
    const service = () => ({ handlers: { a: audited(500), b: audited(200), c: audited(200) } });
    const { outcome } = await seedOf(seed, service, {
      hasServers: true,
      requests: { a: 'POST /a', b: 'POST /b', c: 'POST /c' },
    });
    expect(outcome.violations).toEqual([]);
  },
);

test('the preview reports it, too', async () => {
  const { outcome } = await seedOf('preview', failingAfter(takeSeat), setting);
  expect(outcome.violations.map(({ cause }) => cause!.kind)).toEqual(['error after a write']);
});
