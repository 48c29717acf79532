/** Which collisions the serial orders explain, and how severe the others are. */

import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/changes.ts';
import { isFields } from '../../../sim/web/races/judge/noise.ts';
import { ordersOf } from '../../../sim/web/races/judge/serial-runs.ts';
import type { Call, Observed } from '../../../sim/web/races/observation.ts';
import { call, footprintOf, judged, row, type SerialBehaviour, seen, verdictOf } from './observations.ts';

const ok = call(200);
const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));
const counted = (n: number) => (n === 0 ? [] : [row('usage', { n: 0 }, { n })]);
const added = (table: string, ...ids: number[]) => ids.map((id) => row(table, undefined, { id }));
const killed = (more: Partial<Call> = {}) => call(502, undefined, { fault: { by: 'kill' }, ...more });
const lock: Change = {
  store: 'redis',
  place: 'cache/lock',
  after: { value: '1', expires: true },
  lifetimeMs: 90_000,
};
const logFile = (text: string): Change => ({
  store: 'file',
  place: 'api/log',
  before: { text: '' },
  after: { text },
});
const charge: Change = { store: 'call', place: 'bank', after: { body: { amount: 5 } } };
const removal = (output?: unknown, more: Partial<Call> = {}) =>
  call(200, output, { idempotence: 'removes', ...more });
const removed = [row('job', { id: 7, text: 'paint' }, undefined)];
const read = (output: unknown, status = 200) =>
  call(status, output, { isRead: true, footprint: footprintOf('r db/log') });

const counter: SerialBehaviour = (count) => seen([ok, ok], counted(count));
const once =
  (first: Call, status: number, changes: Change[]): SerialBehaviour =>
  (count) =>
    seen([first, call(status)], count > 0 ? changes : []);
const token = once(ok, 401, counted(1));
const logged: SerialBehaviour = (count) =>
  seen([ok, ok], added('log', ...times(Math.min(count, 1), () => 1)));
const transfer: SerialBehaviour = (count) =>
  seen([ok], count > 0 ? [...counted(1), row('bank', { n: 1 }, { n: 0 })] : []);
const touched = (at: number) => row('session', { at: 0 }, { at });
const touching: SerialBehaviour = (count, run) =>
  seen([ok], count > 0 ? [touched(1 + run), ...counted(1)] : []);
const numbered: SerialBehaviour = (count) =>
  seen(
    times(count, (at) => call(201, { id: at + 1 })),
    added('note', ...times(count, (at) => at + 1)),
  );
const listed = (...ids: number[]) =>
  seen(
    ids.map((id) => call(201, { id })),
    [],
    { probes: [read(ids.map((id) => ({ id })))] },
  );
const inMemory: SerialBehaviour = (n) => seen([ok, ok], [], { probes: [read({ n })] });
const charged = { footprint: footprintOf('w db/usage') };
const metered = (status: number, n: number) =>
  seen([call(200, 0, charged), call(status, 0, charged)], counted(n + 1), {
    probes: [call(200, 0, charged)],
  });
const visitor = (seenAt: number, coins: number) => [row('user', { seenAt: 0, coins: 9 }, { seenAt, coins })];
const visiting = (calls: Call[], changes: Change[]) => seen(calls, changes, { probes: [read(0)] });
const entry = (key: string): Change => ({
  store: 'redis',
  place: `cache/${key}`,
  after: { value: 'old', expires: true },
});
const filling = (laterKey: string) =>
  seen([ok, { ...read(0), footprint: footprintOf('w cache/g0') }], [entry('g0')], {
    probes: [{ ...read(0), footprint: footprintOf(`r cache/${laterKey}`) }],
  });
const secret = (hash: number, name: number) => [row('user', { hash: 0, name: 0 }, { hash, name })];

const cases: [title: string, collision: Observed, serial: SerialBehaviour, verdict: string][] = [
  ['two increments', seen([ok, ok], counted(2)), counter, 'passed'],
  ['a lost increment that no response shows', seen([ok, ok], counted(1)), counter, 'data'],
  ['a lost increment that only a later read shows', inMemory(1, 0), inMemory, 'data'],
  ['a token that works for the second request', seen([call(401), ok], counted(1)), token, 'passed'],
  ['a token that works twice and leaves the right rows', seen([ok, ok], counted(1)), token, 'data'],
  ['a refusal without an effect', seen([ok, call(409)], counted(1)), counter, 'passed'],
  ['a refusal with an effect', seen([ok, call(429)], counted(2)), counter, 'data'],
  ['a refusal that removes the lock of the winner', seen([ok, call(409)]), once(ok, 409, [lock]), 'data'],
  [
    'a refusal that is counted as every request is',
    metered(409, 2),
    (count) => metered(200, count),
    'passed',
  ],
  [
    'a refusal that is logged',
    seen([ok, call(409)], [...counted(1), ...added('log', 1)]),
    counter,
    'warning',
  ],
  ['a server error that leaves the data right', seen([ok, call(500)], counted(1)), token, 'error'],
  ['a server error that leaves wrong data', seen([ok, call(500)], counted(5)), token, 'data'],
  ['an extra row that no request reads', seen([ok, ok], added('log', 1, 2)), logged, 'error'],
  [
    'an extra row that a request reads',
    seen([ok, ok], added('log', 1, 2), { earlier: [read(0)] }),
    logged,
    'data',
  ],
  [
    'an extra line in a log',
    seen([ok, ok], [logFile('a\nretry\nb\n')]),
    () => seen([ok, ok], [logFile('a\nb\n')]),
    'error',
  ],
  [
    'a lost line in a file',
    seen([ok, ok], [logFile('a\n')]),
    () => seen([ok, ok], [logFile('a\nb\n')]),
    'data',
  ],
  ['an extra call to a mock', seen([ok, call(409)], [charge, charge]), once(ok, 409, [charge]), 'data'],
  [
    'an old random value that is written back',
    seen([ok, ok], secret(0, 1)),
    (_, run) => seen([ok, ok], secret(run + 1, 1)),
    'data',
  ],
  ['a crash before any effect', seen([killed()]), transfer, 'passed'],
  ['a crash after all effects', seen([killed()], [...transfer(1, 0).changes]), transfer, 'passed'],
  ['a crash between two writes', seen([killed()], counted(1)), transfer, 'data'],
  [
    'a crash in a write that may be partial',
    seen([killed({ mayBePartial: true })], counted(1)),
    transfer,
    'passed',
  ],
  [
    'a crash that only empties a list',
    seen([killed()], [row('cart', { items: [1] }, { items: [] })]),
    (count) =>
      seen([ok], count > 0 ? [row('cart', { items: [1] }, { items: [] }), ...added('order', 1)] : []),
    'data',
  ],
  [
    'a crash that leaves a column changed beside one that reads set',
    visiting([killed()], visitor(1, 4)),
    (count) => visiting([ok], count > 0 ? [...visitor(1, 4), ...counted(1)] : visitor(1, 9)),
    'data',
  ],
  [
    'a late entry of a cache that is no longer looked up',
    filling('g1'),
    () => ({ ...filling('g1'), changes: [] }),
    'passed',
  ],
  [
    'a late entry of a cache that is still looked up',
    filling('g0'),
    () => ({ ...filling('g0'), changes: [] }),
    'data',
  ],
  ['a crash that leaves a lock to expire', seen([killed()], [lock]), transfer, 'warning'],
  [
    'a crash that leaves a lock for ever',
    seen([killed()], [{ ...lock, after: { value: '1' }, lifetimeMs: undefined }]),
    transfer,
    'error',
  ],
  [
    'a crash that only changes a value that varies anyway',
    seen([killed()], [touched(9)]),
    touching,
    'warning',
  ],
  [
    'a retry that takes effect once',
    seen([call(208, 'again', { wasRepeated: true })], counted(1)),
    counter,
    'passed',
  ],
  ['a retry that takes effect twice', seen([{ ...ok, wasRepeated: true }], counted(2)), counter, 'data'],
  [
    'keys from a counter that skips',
    seen([call(201, { id: 5 }), call(201, { id: 3 })], added('note', 3, 5)),
    numbered,
    'passed',
  ],
  [
    'one key in two responses',
    seen([call(201, { id: 2 }), call(201, { id: 2 })], added('note', 1, 2)),
    numbered,
    'data',
  ],
  ['ids in memory that skip', listed(3, 1), () => listed(1, 2), 'passed'],
  ['ids in memory that repeat', listed(1, 1), () => listed(1, 2), 'data'],
  [
    'two deletions that both succeed',
    seen([removal(), removal()], removed),
    once(removal(), 404, removed),
    'warning',
  ],
  [
    'two logouts that both remove one session',
    seen([ok, call(200)], removed),
    once(ok, 401, removed),
    'warning',
  ],
  [
    'two deletions that both hand out a job',
    seen([removal('paint'), removal('paint')], removed),
    once(removal('paint'), 404, removed),
    'data',
  ],
  [
    'a link that is removed, and signs in twice',
    seen([call(200, { jwt: 8 }), call(200, { jwt: 9 })], removed),
    (count, run) => once(call(200, { jwt: run }), 401, removed)(count, run),
    'data',
  ],
  ['a read that sees a part of a write', seen([ok, read('half')]), () => seen([ok, ok]), 'passed'],
  ['a read that breaks down during a write', seen([ok, read(0, 500)]), () => seen([ok, ok]), 'error'],
];

test.each(cases)('%s', async (_, collision, serial, verdict) =>
  expect(await verdictOf(collision, serial)).toBe(verdict),
);

test('with strict consistency, a read during a write is compared', async () => {
  expect(await verdictOf(seen([ok, read('half')]), () => seen([ok, ok]), { consistency: 'strict' })).toBe(
    'data',
  );
});

test.each([
  ['n', 'passed'],
  ['usage.n', 'passed'],
  ['db/usage', 'passed'],
  ['db/us*', 'passed'],
  ['usage', 'data'],
  ['other.n', 'data'],
])('with ignore: [%s], a lost increment of usage.n is %s', async (path, verdict) => {
  expect(await verdictOf(seen([ok, ok], counted(1)), counter, { ignore: [path] })).toBe(verdict);
});

test('a pass lists the fields that it has not compared', async () => {
  const { omissions } = await judged(touching(1, 7), touching);
  expect(omissions).toEqual([{ reason: 'varying', path: ['db/session', 'at'] }]);
});

test('a pass lists the routine changes of a refused request', async () => {
  const { omissions } = await judged(metered(409, 2), (count) => metered(200, count));
  expect(omissions).toContainEqual({ reason: 'routine', path: ['usage.n'] });
});

test('the random ids of a state are compared even if each repetition builds it with other ones', async () => {
  const claims = (run: number, ...jobs: string[]) =>
    seen(
      jobs.map((job) => call(200, job + run)),
      [],
      { earlier: [call(201, `a${run}`), call(201, `b${run}`)] },
    );
  expect(await verdictOf(claims(0, 'b', 'a'), (_, run) => claims(run, 'a', 'b'))).toBe('passed');
  expect(await verdictOf(claims(0, 'a', 'a'), (_, run) => claims(run, 'a', 'b'))).toBe('data');
});

describe.each<[string, (ms: number) => unknown]>([
  ['ISO 8601', (ms) => new Date(ms).toISOString()],
  ['SQL', (ms) => new Date(ms).toISOString().replace('T', ' ').replace('Z', '+00')],
  ['HTTP', (ms) => new Date(ms).toUTCString()],
  ['seconds', (ms) => Math.floor(ms / 1000)],
  ['milliseconds', (ms) => ms],
])('an expiry date in %s', (_, write) => {
  const expiring = (atS: number, days: number) =>
    seen(
      [ok, ok],
      [
        row(
          'member',
          { until: write(1_700_000_000_000) },
          { until: write(1_767_225_600_000 + atS * 1000 + days * 86_400_000) },
        ),
      ],
      {
        periodUs: [atS * 1e6, atS * 1e6 + 50_000],
      },
    );
  const extending: SerialBehaviour = (count, run) => expiring(2 * run, 30 * count);

  test('may move with the clock', async () =>
    expect(await verdictOf(expiring(900, 60), extending)).toBe('passed'));
  test('must not lose an extension', async () =>
    expect(await verdictOf(expiring(900, 30), extending)).toBe('data'));
  test('must not be extended twice by a retry', async () => {
    const once = (observation: Observed) => ({ ...observation, calls: [{ ...ok, wasRepeated: true }] });
    expect(await verdictOf(once(expiring(900, 60)), extending)).toBe('data');
  });
  test('may be anything if serial runs choose it at random', async () =>
    expect(await verdictOf(expiring(900, 70), (_, run) => expiring(2 * run, 60 + run))).toBe('passed'));
});

test('a repetition that takes another course teaches no noise', async () => {
  const unrestored: SerialBehaviour = (count, run) =>
    run === 0 ? counter(count, 0) : seen([ok, call(409)], counted(7));
  expect(await verdictOf(seen([ok, ok], counted(1)), unrestored)).toBe('data');
});

test('a request that was answered before another was sent comes first', () => {
  const later = { ...ok, operation: { ...ok.operation, call: 10, return: 11 } };
  expect(ordersOf(seen([later, ok]))).toEqual([[1, 0]]);
});

describe('no verdict changes', () => {
  interface Rewriting {
    name?(name: string): string;
    value?(value: unknown): unknown;
    /** Is called for each response and each written row. */
    extra?(): object;
  }

  function rewritten(
    observation: Observed,
    { name = (same) => same, value = (same) => same, extra }: Rewriting,
  ): Observed {
    const data = (part: unknown): unknown => {
      if (Array.isArray(part)) return part.map(data);
      if (!isFields(part)) return part === undefined ? part : value(part);
      return Object.fromEntries(Object.entries(part).map(([field, inner]) => [name(field), data(inner)]));
    };
    const callOf = (one: Call): Call => {
      const output = extra ? { data: data(one.operation.output), ...extra() } : data(one.operation.output);
      const route = name(one.route!.name);
      return {
        ...one,
        route: { name: route },
        operation: { ...one.operation, f: route, title: route, request: { url: route }, output },
      };
    };
    const side = (part: unknown) => part && { ...(data(part) as object), ...extra?.() };
    const changes = observation.changes.map((change) =>
      change.store === 'postgres'
        ? {
            ...change,
            key: data(change.key) as Change['key'],
            before: side(change.before),
            after: side(change.after),
          }
        : change,
    );
    return {
      ...observation,
      calls: observation.calls.map((one) => one && callOf(one)),
      probes: observation.probes.map(callOf),
      changes,
    };
  }

  const holdsFor = (rewritings: fc.Arbitrary<Rewriting>) =>
    fc.assert(
      fc.asyncProperty(
        fc.constantFrom(...cases),
        rewritings,
        async ([, collision, serial, verdict], rewriting) => {
          expect(
            await verdictOf(rewritten(collision, rewriting), (...run) =>
              rewritten(serial(...run), rewriting),
            ),
          ).toBe(verdict);
        },
      ),
      { numRuns: 200 },
    );

  const words = fc.oneof(
    fc.constantFrom('id', 'createdAt', 'token', 'logout', 'sign-out', 'key', 'set', 'expires'),
    fc.stringMatching(/^[a-z]{2,8}$/),
  );
  const notations = fc.constantFrom<(n: number) => unknown>(
    (n) => String(n),
    (n) => 1_767_225_600_000 + n,
    (n) => new Date(1_767_225_600_000 + 1000 * n).toISOString(),
    (n) => `0000${String(n).padStart(4, '0')}-0000-4000-8000-000000000000`,
    (n) => Buffer.from(`a long random token ${n}`).toString('base64url'),
    (n) => `${n} items`,
  );

  test('if routes and fields are renamed', () =>
    holdsFor(
      fc.uniqueArray(words, { minLength: 8 }).map((names) => {
        const old: string[] = [];
        return { name: (name) => names[old.includes(name) ? old.indexOf(name) : old.push(name) - 1]! };
      }),
    ));

  test('if values are written in another way', () =>
    holdsFor(
      notations.map((write) => ({ value: (value) => (typeof value === 'number' ? write(value) : value) })),
    ));

  test('if responses and rows get a noisy field', () =>
    holdsFor(
      fc.tuple(words, notations).map(([name, write]) => {
        let count = 100;
        return { extra: () => ({ [`${name}2`]: write(count++) }) };
      }),
    ));
});
