/** Which results of a burst are accepted, on plain data. */

import { describe, expect, test } from 'vitest';
import { burstOf } from '../../races/judge/copies.ts';
import { reusesValues, shareLimit, turnsIn } from '../../races/kinds/limits.ts';
import { isEndless } from '../../races/kinds/refusals.ts';
import { isDeadlock, silenceUntilFailureUs } from '../../races/lab/stalls.ts';
import type { Call, Observed } from '../../races/observation.ts';
import { access, call, judged, readWriteSetOf, row, seen, verdictOf } from './observations.ts';

const times = <T>(count: number, make: (at: number) => T): T[] =>
  Array.from({ length: count }, (_, at) => make(at));
const calls = (...statuses: number[]) => statuses.map((status) => call(status));
const used = (n: number) => (n === 0 ? [] : [row('quota', { n: 0 }, { n })]);
/** Counts each request up to a limit, and refuses the others. */
const quota = (limit: number) => (count: number) =>
  seen(
    times(count, (at) => call(at < limit ? 200 : 409)),
    used(Math.min(count, limit)),
  );
const unanswered: Call = { ...call(500), operation: { ...call(500).operation, answer: undefined } };

test.each<[title: string, verdict: string, observed: Observed, limit?: number]>([
  ['all are counted', 'passed', seen(calls(200, 200, 200, 200, 200), used(5))],
  ['one is not counted', 'data', seen(calls(200, 200, 200, 200, 200), used(4))],
  ['any two get the last units', 'passed', seen(calls(409, 200, 409, 409, 200), used(2)), 2],
  ['three get the last two units', 'data', seen(calls(409, 200, 200, 409, 200), used(2)), 2],
  ['overload fails some without an effect', 'passed', seen(calls(200, 429, 503, 500, 200), used(2))],
  ['a request that got 503 is counted', 'data', seen(calls(200, 200, 200, 200, 503), used(5))],
  ['a request that got 429 is counted', 'data', seen(calls(200, 429, 429, 429, 200), used(3))],
  [
    'a request without a response is counted',
    'passed',
    seen([...calls(200, 200, 429), unanswered, unanswered], used(3)),
  ],
])('a burst in which %s: %s', async (_, verdict, observed, limit = 99) => {
  expect(await verdictOf(observed, quota(limit))).toBe(verdict);
});

describe('the answers of a burst', () => {
  const counter = (count: number) =>
    seen(
      times(count, (at) => call(200, at + 1)),
      used(count),
    );
  const answering = (...numbers: number[]) =>
    seen(
      numbers.map((n) => call(200, n)),
      used(numbers.length),
    );

  test('may come in any order', async () => {
    expect(await verdictOf(answering(3, 5, 1, 2, 4), counter)).toBe('passed');
  });

  test('may differ in a field that varies for any of them', async () => {
    const countdown = (count: number, repetition: number) =>
      seen(times(count, (at) => call(200, { ttl: at < 3 - repetition ? 60 : 59 })));
    expect(await verdictOf(seen(times(5, () => call(200, { ttl: 60 }))), countdown)).toBe('passed');
  });

  test('may not repeat', async () => {
    expect(await verdictOf(answering(3, 5, 1, 3, 4), counter)).toBe('data');
  });

  test('may pair their UUIDs with any result', async () => {
    const uuids = ['uuid-a', 'uuid-b', 'uuid-c'];
    const paired = (order: string[]) =>
      seen(
        order.map((uuid, at) => call(200, { uuid, at })),
        [row('quota', { n: 0 }, Object.fromEntries(order.map((uuid, at) => [uuid, at])))],
        { interchangeable: uuids },
      );
    expect(await verdictOf(paired(uuids.toReversed()), () => paired(uuids))).toBe('passed');
  });
});

test('a refusal may have the effect that it has one at a time, next to overload that has none', async () => {
  const attempts = (count: number) =>
    seen(
      times(count, (at) => call(at === 0 ? 200 : 409)),
      used(count),
    );
  expect(await verdictOf(seen(calls(409, 200, 503, 409, 503), used(3)), attempts)).toBe('passed');
});

test('a row that nobody reads counts only if the failed request has done all of its work', async () => {
  const rows = (count: number) => times(count, (id) => row('job', undefined, { id }));
  const writing = (status: number, ...accesses: string[]) =>
    call(status, undefined, { readWriteSet: readWriteSetOf(...accesses) });
  const judge = (...accesses: string[]) =>
    judged(
      seen([writing(200, ...accesses), writing(200, ...accesses), writing(503, 'w db/job')], rows(3)),
      (count) =>
        seen(
          times(count, () => writing(200, ...accesses)),
          rows(count),
        ),
    );
  expect((await judge('w db/job')).deviations).toMatchObject([{ severity: 'error' }]);
  expect(await judge('w db/job', 'w db/order')).toMatchObject({
    deviations: [],
    omissions: expect.arrayContaining([{ reason: 'overload', path: ['POST /things'] }]),
  });
});

test('the copies of a burst differ in their labels and UUIDs, and in nothing else', () => {
  const variables = [{ name: 'uuid', source: 'fresh', valueAt: (position: number) => `uuid-${position}` }];
  const round = burstOf({ client: 'c1', f: 'pay', value: { label: 'c1.1', uuid: 0, sum: 5 } }, 3, [
    { name: 'pay', variables } as never,
  ]);
  expect(new Set(round.flatMap(({ value }) => Object.values(value as object))).size).toBe(7);
});

test('a stall is a deadlock only if it lasts longer than the request does by itself', () => {
  const stall = { violation: undefined as never, silentUs: 600_000 };
  expect([isDeadlock(stall, 20_000), isDeadlock(stall, 700_000)]).toEqual([true, false]);
});

test('a silent burst has deadlocked only if a failure is the first thing that happens', () => {
  const ending = (status: number, returnUs: number) => ({
    ...call(status),
    operation: { ...call(status).operation, returnUs },
  });
  const bursts = [
    [ending(429, 10), ending(500, 1000), ending(200, 1001)],
    [ending(200, 900), ending(500, 1000)],
    [ending(200, 10), ending(503, 1000)],
  ];
  expect(bursts.map((calls) => silenceUntilFailureUs(calls, 800))).toEqual([1000, 0, 0]);
});

test('a refusal is endless only after a long wait', () => {
  const retried = { call: call(429), waitedUs: 3_600_000_000 };
  const variants = [{}, { call: call(503) }, { call: call(409) }, { waitedUs: 65_000_000 }];
  expect(variants.map((variant) => isEndless({ ...retried, ...variant }))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

describe('a limit', () => {
  const walk = (...keys: string[]) =>
    keys.map((key, at) => ({ client: 'c1', f: 'add', value: { label: at, key } }));

  test('is where a repetition takes another course, even if it succeeds, and also where it is refused', () => {
    const answers = [
      ...[true, true, true, false, false].map((isBooked) => call(200, { isBooked })),
      call(409),
    ];
    expect(['aaa', 'aaaaa', 'aaaaaa'].map((keys) => turnsIn(walk(...keys), answers, 2))).toEqual([
      [],
      [3],
      [3, 5],
    ]);
  });

  test('is not where a rest has let a late write be seen', () => {
    const rested = call(202, undefined, { readWriteSet: [access('w db/stamps', 200_000)] });
    expect(turnsIn(walk(...'aaaa'), [...calls(202, 202), rested, call(202)], 2)).toEqual([]);
  });

  test('is not where another replica first loads its settings', () => {
    const at = (servedBy: string, ...accesses: string[]) =>
      call(200, undefined, { servedBy, readWriteSet: accesses.map((text) => access(text)) });
    const turnsWith = (third: ReturnType<typeof at>) =>
      turnsIn(walk(...'aaa'), [at('api1'), at('api1'), third], 2);
    const thirds = [at('api2', 'r db/settings'), at('api1', 'r db/settings'), at('api2', 'w db/bonus')];
    expect(thirds.map(turnsWith)).toEqual([[], [2], [2]]);
  });

  test('is shared by requests that it turns away in the same words', () => {
    const others = [call(429, 'wait 58 s'), call(429, 'out of credit'), call(200)];
    expect(others.map((other) => shareLimit(call(429, 'wait 60 s'), other))).toEqual([true, false, false]);
  });

  test('is not where the scenario has run out of values', () => {
    expect(['abca', 'aaaa', 'abab', 'abcd'].map((keys) => reusesValues(walk(...keys)))).toEqual([
      true,
      false,
      false,
      false,
    ]);
  });
});
