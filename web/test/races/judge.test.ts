/** Which collisions the serial orders explain, and how severe the others are. `exemptions.slow.test.ts` has the differences that are let pass. */

import { describe, expect, test } from 'vitest';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { resultLike } from '../../races/judge/result.ts';
import { ordersOf } from '../../races/judge/serial-runs.ts';
import type { Observed } from '../../races/observation.ts';
import { added, counted, counter, ok, read, times, token } from './behaviours.ts';
import { call, row, type SerialBehaviour, seen, verdictOf } from './observations.ts';
import { describeRewritings, type JudgedCase } from './rewritings.ts';

const logFile = (text: string): Change => ({
  store: 'file',
  place: 'api/log',
  before: { text: '' },
  after: { text },
});
const logged: SerialBehaviour = (count) => seen([ok, ok], count > 0 ? added('log', 1) : []);
const numbered: SerialBehaviour = (count) =>
  seen(
    times(count, (at) => call(201, { id: at + 1 })),
    added('note', ...times(count, (at) => at + 1)),
  );
const afterFirst = (id: number) =>
  seen([call(201, { id }), call(409)], [], {
    earlier: [call(201, { id: 1 })],
    probes: [read([{ id: 1 }, { id }])],
  });
const inMemory: SerialBehaviour = (n) => seen([ok, ok], [], { probes: [read({ n })] });

const cases: JudgedCase[] = [
  ['two increments', seen([ok, ok], counted(2)), counter, 'passed'],
  ['a lost increment that no response shows', seen([ok, ok], counted(1)), counter, 'data'],
  ['a lost increment that only a later read shows', inMemory(1, 0), inMemory, 'data'],
  ['a token that works for the second request', seen([call(401), ok], counted(1)), token, 'passed'],
  ['a token that works twice and leaves the right rows', seen([ok, ok], counted(1)), token, 'data'],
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
  ['a single id in memory that skips', afterFirst(3), () => afterFirst(2), 'passed'],
  ['a single id in memory that an earlier request has got', afterFirst(1), () => afterFirst(2), 'data'],
];

for (const [title, collision, serial, verdict] of cases)
  test(title, async () => expect(await verdictOf(collision, serial)).toBe(verdict));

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

describeRewritings(cases);

test('a result from another world gets the ids of this one, but keeps the name of its replica', () => {
  const world = (id: string, host: string) => {
    const answer = call(200, { id, host }, { servedBy: host });
    return seen([answer], [], { earlier: [answer] });
  };
  const { answers } = resultLike(world('a', 'api1'), world('b', 'api2'), {
    consistency: 'relaxed',
    ignore: [],
  });
  expect(answers[0]).toEqual({ id: 'a', host: 'api2' });
});
