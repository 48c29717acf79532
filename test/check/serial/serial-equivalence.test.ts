/** Histories of a box office with two seats, which is its own model. */
import { describe, expect, test } from 'vitest';
import {
  type Answer,
  type Call,
  type ConcurrentRun,
  type Excerpt,
  type RunSerially,
  type SerialAnswer,
  serialEquivalence,
} from '../../../sim/check/index.ts';

const kinds = { 400: 'rejected', 409: 'conflict', 429: 'busy', 500: 'error', 503: 'unavailable' } as const;
const answerFor = (status: number): Answer => ({
  kind: kinds[status as 400] ?? 'success',
  label: String(status),
});

/** `book 1-4 201`: function, call and return, status (`?` for none), and the output of a read. `again` marks a retry. */
function callOf(text: string, process: number): Call {
  const [f = '', span = '', status = '', output] = text.split(' ');
  const [call = 0, end = 0] = span.split('-').map(Number);
  const type = status === '?' || Number(status) >= 500 ? 'info' : 'ok';
  const times = { call, return: end, callUs: call, returnUs: end };
  const answer = {
    ...(status !== '?' && { answer: answerFor(Number(status)) }),
    ...(f === 'count' && { output: Number(output) }),
  };
  return {
    operation: { process, client: `c${process}`, f, type, ...times, ...answer },
    isRead: f === 'count',
    wasRepeated: output === 'again',
  };
}

const boxOffice: RunSerially = async (calls) => {
  let sold = 0;
  return [...calls, callOf('count', 0)].map(({ isRead }): SerialAnswer => {
    if (isRead) return { type: 'ok', answer: answerFor(200), output: sold };
    if (sold === 2) return { type: 'ok', answer: answerFor(409) };
    sold += 1;
    return { type: 'ok', answer: answerFor(201) };
  });
};

const fault = { faults: [{ fromUs: 0, toUs: 9 }] };

async function verdictOf(
  history: string,
  sold: number,
  changes: Partial<ConcurrentRun> = {},
  system = boxOffice,
) {
  const [calls, finalReads] = [history.split(', ').map(callOf), [callOf(`count 99-99 200 ${sold}`, 9)]];
  const run = {
    calls,
    finalReads,
    faults: [],
    consistency: 'relaxed',
    hasHarshConditions: false,
    endUs: 99,
    ...changes,
  } as const;
  return (await serialEquivalence(run, system, 50)).verdict;
}

type Case = [title: string, history: string, sold: number, changes?: Partial<ConcurrentRun>];

test.each<Case>([
  ['the refused request returned first', 'book 1-2 201, book 3-5 409, book 3-6 201', 2],
  ['a time-out that took effect', 'book 1-2 ?', 1],
  ['a time-out that took none', 'book 1-2 ?', 0],
  ['a server error that took effect much later', 'book 1-2 500, book 3-4 201, book 5-6 201', 2, fault],
  ['a server error on a network that loses packets', 'book 1-4 201, book 2-3 500', 1, { isUnreliable: true }],
  ['503 under contention', 'book 1-4 201, book 2-3 503', 1],
  ['a clean refusal under contention', 'book 1-4 201, book 2-3 409', 1],
  ['a rate limit', 'book 1-2 429', 0],
  ['a refusal during a fault', 'book 1-2 400', 0, fault],
  ['a retry that is answered as a duplicate', 'book 1-2 200 again', 1],
  ['a retry that is refused as a duplicate', 'book 1-2 409 again', 1],
  ['a read that sees a part of a write', 'book 1-4 201, count 2-3 200 7', 1],
  [
    'a stale read of an eventually consistent system',
    'book 1-2 201, count 3-4 200 0',
    1,
    { consistency: 'eventual' },
  ],
])('accepts %s', async (_, history, sold, changes) => {
  expect(await verdictOf(history, sold, changes)).toBe('passed');
});

test.each<Case>([
  ['the last seat sold twice', 'book 1-2 201, book 3-5 201, book 3-6 201', 2],
  ['a server error that no fault explains', 'book 1-4 201, book 2-3 500', 1],
  [
    'a server error before the first fault',
    'book 1-4 201, book 2-3 500',
    1,
    { faults: [{ fromUs: 8, toUs: 9 }] },
  ],
  ['a server error of a read during a write', 'book 1-4 201, count 2-3 500', 1],
  [
    'a wrong answer to a write of an eventually consistent system',
    'book 1-2 201, book 3-5 201, book 3-6 201',
    2,
    { consistency: 'eventual' },
  ],
  [
    'a server error under conditions that break no request',
    'book 1-4 201, book 2-3 500',
    1,
    { hasHarshConditions: true },
  ],
  ['a lost update', 'book 1-4 201, book 2-3 201', 1],
  ['an acknowledged write that a crash has lost', 'book 1-2 201', 0, fault],
  ['a time-out that took effect in part', 'book 1-2 ?', 0.5],
  ['a time-out that took effect before its call', 'count 1-2 200 1, book 3-4 ?', 1],
  ['a refusal that took effect', 'book 1-4 201, book 2-3 409', 2],
  ['a retry that took effect twice', 'book 1-2 201 again', 2],
  ['a stale read', 'book 1-4 201, book 2-3 201, count 5-6 200 1', 2],
  [
    'a read that sees a part of a write, if reads are strict',
    'book 1-4 201, count 2-3 200 7',
    1,
    { consistency: 'strict' },
  ],
  [
    'a wrong final state of an eventually consistent system',
    'book 1-4 201, book 2-3 201',
    1,
    { consistency: 'eventual' },
  ],
])('rejects %s', async (_, history, sold, changes) => {
  expect(await verdictOf(history, sold, changes)).toBe('failed');
});

test('a run that was serial itself shows no race', async () => {
  expect(await verdictOf('book 1-2 201, book 3-4 201', 1)).toBe('inconclusive');
});

test('a system that needs time to settle is inconclusive', async () => {
  const lagging: RunSerially = async (calls, variant) =>
    (await boxOffice(calls, variant, [])).map((answer) =>
      variant === 'hurried' && answer.output !== undefined ? { ...answer, output: 0 } : answer,
    );
  expect(await verdictOf('book 1-4 201, book 2-3 201', 1, {}, lagging)).toBe('inconclusive');
});

test('more orders than may be tried are inconclusive', async () => {
  expect(await verdictOf(Array(5).fill('book 1-2 ?').join(', '), 3)).toBe('inconclusive');
});

describe('a time outside of the run', () => {
  const fromMs = Date.UTC(2026, 0, 1);
  const answerAt = (minutes: number): SerialAnswer => ({
    type: 'ok',
    answer: answerFor(201),
    output: { at: new Date(fromMs + minutes * 60_000).toISOString() },
  });

  /** Two bookings overlap, and get the times at these minutes. */
  async function verdictFor(minutes: readonly number[], system: RunSerially, hasWrongClocks = false) {
    const calls = ['book 1-3 201', 'book 2-4 201']
      .map(callOf)
      .map((call, at) => ({ ...call, operation: { ...call.operation, ...answerAt(minutes[at]!) } }));
    const changes = {
      calls,
      finalReads: [],
      ...(!hasWrongClocks && { clockRange: { fromMs, toMs: fromMs + 60_000 } }),
    };
    return verdictOf('book 1-3 201', 0, changes, system);
  }

  const appointments: RunSerially = async (calls) => calls.map((_, at) => answerAt(540 + 30 * at));
  const expiries: RunSerially = async (calls, variant) =>
    calls.map(() => answerAt(variant === 'shifted' ? 60.1 : 60));

  test('is data if it does not move with the clock', async () => {
    expect(await verdictFor([570, 540], appointments)).toBe('passed');
    expect(await verdictFor([540, 540], appointments)).toBe('failed');
  });

  test('is left out if it does, or if clocks were wrong', async () => {
    expect(await verdictFor([60.5, 60.5], expiries)).toBe('passed');
    expect(await verdictFor([540, 540], appointments, true)).toBe('passed');
  });

  test('must have the right date even then', async () => {
    expect(await verdictFor([60.5, 60.5 + 30 * 24 * 60], expiries)).toBe('failed');
  });
});

test('a number that a client has read during a write, and has sent on, must be the same in the serial run', async () => {
  const copyOf = (value: unknown) => [{ from: 'read', path: ['count'], value }];
  /** A booking only succeeds if it names the present count, which is 0 unless it was read. */
  const conditional: RunSerially = async (calls) => {
    let [sold, read] = [0, 0];
    return calls.map(({ isRead, copies }): SerialAnswer => {
      if (isRead) read = sold;
      const isTaken = !isRead && sold === (copies ? read : 0);
      if (isTaken) sold += 1;
      return { type: 'ok', answer: answerFor(isRead ? 200 : isTaken ? 201 : 409), copies: copyOf(read) };
    });
  };
  const verdictFor = (count: number) => {
    const [first, read, second] = ['book 1-6 201', `count 2-3 200 ${count}`, 'book 4-7 201'].map(callOf);
    const calls = [first!, { ...read!, id: 'read', isUsed: true }, { ...second!, copies: copyOf(count) }];
    return verdictOf('', 0, { calls, finalReads: [] }, conditional);
  };
  expect([await verdictFor(1), await verdictFor(0)]).toEqual(['passed', 'failed']);
});

describe('a long run', () => {
  /** Ten pairs of requests for one seat each. `statusesOf` says what the first and the second to return have got. */
  async function judged(statusesOf: (pair: number) => string, failsAlone: boolean) {
    const calls = Array.from({ length: 10 }, (_, pair) =>
      statusesOf(pair)
        .split(' ')
        .map((status, at) => callOf(`book ${4 * pair + at}-${4 * pair + at + 2} ${status}`, at)),
    ).flat();
    const seatOf = (call: Call) => calls.indexOf(call) >> 1;
    const [cutOuts, counts] = [[] as number[][], { serialRuns: 0 }];
    const system: RunSerially = async (order) => {
      counts.serialRuns += 1;
      return order.map((call, at) => ({
        type: 'ok',
        answer: answerFor(order.findIndex((other) => seatOf(other) === seatOf(call)) === at ? 201 : 409),
      }));
    };
    const run = {
      calls,
      finalReads: [],
      faults: [],
      consistency: 'relaxed',
      hasHarshConditions: false,
      endUs: 99,
    } as const;
    const violationOf = async ({ calls: part }: Excerpt) => {
      cutOuts.push(part.map(seatOf));
      const alone = await serialEquivalence({ ...run, calls: part }, system, 50);
      return failsAlone && alone.verdict === 'failed' ? alone.violations[0] : undefined;
    };
    return {
      ...(await serialEquivalence(run, system, 50, { violationOf })),
      ...counts,
      cutOuts,
    };
  }
  const racy = (pair: number) => (pair === 7 ? '201 201' : '201 409');

  test('takes one serial run if the likeliest order is right', async () => {
    expect(await judged(() => '201 409', true)).toMatchObject({ verdict: 'passed', serialRuns: 1 });
  });

  test('repairs a wrong order once for all rounds of its kind', async () => {
    expect(await judged(() => '409 201', true)).toMatchObject({
      verdict: 'passed',
      serialRuns: 3,
      cutOuts: [],
    });
  });

  test('fails if the guilty round fails by itself', async () => {
    const first = await judged(racy, true);
    expect(first).toMatchObject({ verdict: 'failed', cutOuts: [[7, 7]] });
  });

  test('neither passes nor fails if no round does', async () => {
    expect(await judged(racy, false)).toMatchObject({
      verdict: 'inconclusive',
      omissions: [{ reason: 'unexplained' }],
    });
  });
});

test('two things may change places at the end of a full page, but not elsewhere, nor in a list that is complete', async () => {
  const verdictFor = (lists: readonly string[], serial: string) => {
    const reads = lists.map((list, at) => {
      const { operation, ...call } = callOf(`count ${10 + at}-${10 + at} 200`, 0);
      return { ...call, operation: { ...operation, output: [...list] } };
    });
    const system: RunSerially = async (calls) =>
      calls.map((call) =>
        call === reads.at(-1) ? { ...call.operation, output: [...serial] } : call.operation,
      );
    const calls = [...['book 1-3 201', 'book 2-4 201'].map(callOf), ...reads];
    return verdictOf('', 0, { calls, finalReads: [] }, system);
  };
  expect(await verdictFor(['edcba', 'gfedc'], 'gfedb')).toBe('passed');
  expect(await verdictFor(['edcba', 'gfedc'], 'xfedc')).toBe('failed');
  expect(await verdictFor(['abc', 'abcde', 'abcdf'], 'abcdg')).toBe('failed');
});

test('an answer may repeat the id that its request has taken from the answer to a retry', async () => {
  const answerWith = (sent: number, named: number) => ({
    copies: [{ from: 'retried', path: ['book', 'id'], value: sent }],
    output: `booking ${named} is confirmed`,
  });
  const system: RunSerially = async (calls) =>
    calls.map(({ operation }) => ({ ...operation, ...answerWith(2, 2) }));
  const verdictFor = (named: number) => {
    const [retried, next] = ['book 1-2 200 again', 'confirm 3-4 200'].map(callOf);
    const { copies, output } = answerWith(4, named);
    const calls = [retried!, { ...next!, copies, operation: { ...next!.operation, output } }];
    return verdictOf('', 0, { calls, finalReads: [] }, system);
  };
  expect([await verdictFor(4), await verdictFor(5)]).toEqual(['passed', 'failed']);
});

test('what builds on a partial write is not compared, even if it was called first, but all other data is', async () => {
  const touching = (text: string, reads: string, writes = ''): Call => ({
    ...callOf(text, 0),
    footprint: [
      { reads: [...reads], writes: [...writes], atUs: 3, committedUs: writes === '' ? undefined : 3 },
    ],
  });
  const calls = [
    touching('book 1-6 201', 'a', 'b'),
    { ...touching('book 2-4 500', '', 'a'), mayBePartial: true },
  ];
  const verdictFor = (table: string) =>
    verdictOf('', 0, { ...fault, calls, finalReads: [touching('count 99-99 200 7', table)] });
  expect([await verdictFor('b'), await verdictFor('c')]).toEqual(['passed', 'failed']);
});

test('a long run finds the early pair of writes whose order only the final state shows', async () => {
  const calls = Array.from({ length: 24 }, (_, index): Call => {
    const [pair, at] = [index >> 1, index % 2];
    const { operation } = callOf(`set${pair} ${4 * pair + at}-${4 * pair + at + 2} 204`, at);
    return { operation: { ...operation, value: 100 + index }, isRead: false };
  });
  const system: RunSerially = async (order) => [
    ...order.map(({ operation }) => operation),
    {
      type: 'ok',
      answer: answerFor(200),
      output: order.findLast(({ operation }) => operation.f === 'set0')?.operation.value,
    },
  ];
  const finalReads = [callOf('count 99-99 200 100', 0)];
  const run = {
    calls,
    finalReads,
    faults: [],
    consistency: 'relaxed',
    hasHarshConditions: false,
    endUs: 99,
  } as const;
  const cutOuts = { proven: [], violationOf: async () => undefined };
  expect((await serialEquivalence(run, system, 50, cutOuts)).verdict).toBe('passed');
});
