import { describe, expect, test } from 'vitest';
import { Measurement, type PeriodUs } from '../../sim/check/availability.ts';
import { available, type History, measureAvailability, type Operation } from '../../sim/check/index.ts';
import { effectOf } from '../../sim/check/outages.ts';
import { type Random, randomNumbers } from './random.ts';
import { timeline } from './timeline.ts';

const ms = 1000;

// A column is a millisecond.
const outage = timeline(`
  c1: [get x] [get x]  [get x !]  [get x !]         [get x]
  c2:  [get x]  [get x]  [get x]   [get x]   [get x]
`);
const columnOf = (client: string, nth: number, edge: 'callUs' | 'returnUs'): number =>
  outage.filter((operation) => operation.client === client)[nth]![edge]!;

describe('the availability for a client', () => {
  test('a gap begins with the first attempt after a success, and ends with the next success', () => {
    const from = columnOf('c1', 2, 'callUs');
    const to = columnOf('c1', 4, 'returnUs');
    expect(measureAvailability(outage)).toMatchObject({
      longestGap: { client: 'c1', fromUs: from, toUs: to },
      clients: [
        { client: 'c1', faultFree: { operations: 5, inTime: 3, gapUs: to - from, gapFromUs: from } },
        { client: 'c2', faultFree: { operations: 5, inTime: 5, latencyUsP50: 6 * ms, latencyUsMax: 6 * ms } },
      ],
      overall: { faultFree: { operations: 10, inTime: 8 } },
    });
    expect(measureAvailability(outage)?.overall).not.toHaveProperty('faults');
  });

  test('an operation that a fault touched belongs to the faults', () => {
    const fault = { fromUs: columnOf('c1', 1, 'returnUs') + 1, toUs: columnOf('c1', 2, 'callUs') + 1 };
    const { clients } = measureAvailability(outage, { faults: [fault] })!;
    expect(clients).toMatchObject([
      { faultFree: { operations: 4 }, faults: { operations: 1, inTime: 0 } },
      { faultFree: { operations: 4 }, faults: { operations: 1, inTime: 1 } },
    ]);
  });

  test('a client that is down or paused misses nothing', () => {
    const fault = { fromUs: columnOf('c1', 2, 'callUs'), toUs: columnOf('c1', 4, 'callUs') };
    const { longestGap, clients } = measureAvailability(outage, { faults: [{ ...fault, stopped: ['c1'] }] })!;
    expect(clients[0]).toMatchObject({ faultFree: { operations: 3, inTime: 3 } });
    expect(clients[0]).not.toHaveProperty('faults');
    expect(longestGap.toUs - longestGap.fromUs).toBeLessThan(10 * ms);
  });

  test('an operation without an answer counts once it is late', () => {
    const history = timeline('c1: [get x ?]');
    const { callUs = 0 } = history[0]!;
    const operations = (waitedUs: number) =>
      new Measurement(history, { endUs: callUs + waitedUs }, 5 * ms).level('all')?.operations;
    expect(operations(5 * ms)).toBeUndefined();
    expect(operations(5 * ms + 1)).toBe(1);
  });

  test('a history without times has no availability', () => {
    expect(measureAvailability(outage.map(({ callUs: _, returnUs: __, ...rest }) => rest))).toBeUndefined();
    expect(measureAvailability([])).toBeUndefined();
  });
});

/** Sequential clients with a few operations each, at whole microseconds below 60. */
function randomHistory(random: Random): History {
  const operations: Operation[] = [];
  for (let process = 0; process <= random(3); process += 1) {
    for (let callUs = random(10); callUs < 50;) {
      const returnUs = callUs + random(10);
      const type = (['ok', 'ok', 'fail', 'info'] as const)[random(4)]!;
      operations.push({ process, f: 'get', type, call: callUs, return: returnUs, callUs, returnUs });
      callUs = returnUs + 1 + random(20);
    }
  }
  return operations;
}

/** By definition: for every success, and for the end, how long at least one client had been trying since the previous success. */
function longestGapUs(history: History): number {
  const succeededAt = (us: number) => history.some(({ type, returnUs }) => type === 'ok' && returnUs === us);
  const isTryingAt = (us: number) =>
    history.some(({ callUs, returnUs }) => callUs === us || (callUs! <= us && us < returnUs!));
  const endUs = Math.max(...history.map(({ returnUs }) => returnUs!));
  let longest = 0;
  let fromUs: number | undefined;
  for (let us = 0; us <= endUs; us += 1) {
    // An operation that begins at the moment of a success is a new attempt.
    if (fromUs === undefined && isTryingAt(us)) fromUs = us;
    if (fromUs !== undefined && (succeededAt(us) || us === endUs)) longest = Math.max(longest, us - fromUs);
    if (succeededAt(us))
      fromUs = history.some((operation) => operation.callUs! <= us && us < operation.returnUs!)
        ? us
        : undefined;
  }
  return longest;
}

test('gaps, latencies and shares are as defined', () => {
  for (let seed = 1; seed <= 2000; seed += 1) {
    const history = randomHistory(randomNumbers(seed));
    const withinUs = 5;
    const level = new Measurement(history, {}, withinUs).level('all')!;
    const took = history
      .filter(({ type }) => type === 'ok')
      .map(({ callUs, returnUs }) => returnUs! - callUs!)
      .sort((left, right) => left - right);
    expect({ seed, ...level }).toMatchObject({
      seed,
      operations: history.length,
      inTime: took.filter((us) => us <= withinUs).length,
      latencyUsMax: took.at(-1) ?? null,
      gapUs: longestGapUs(history),
    });
    const { latencyUsP50: half } = level;
    if (half === null) continue;
    expect(took.filter((us) => us <= half).length * 2).toBeGreaterThanOrEqual(took.length);
    expect(took.filter((us) => us < half).length * 2).toBeLessThan(took.length);
  }
});

function call(fromMs: number, toMs: number, type: Operation['type'] = 'ok'): Operation {
  return { process: 0, f: 'get', type, call: fromMs, return: toMs, callUs: fromMs * ms, returnUs: toMs * ms };
}

describe('an outage from 1 s to 6 s', () => {
  const effect = (history: History, others: PeriodUs[] = []) =>
    effectOf({ fromUs: 1000 * ms, toUs: 6000 * ms }, others, new Measurement(history));
  const nothing = { servedUs: 0, refusedUs: 0, waitingUs: 0 };

  test('divides its time by what clients got, apart from its last second', () => {
    const history = [call(990, 1000), call(1001, 1010), call(2001, 2010, 'fail'), call(2501, 6100)];
    expect(effect(history)).toEqual({ servedUs: 1000 * ms, refusedUs: 500 * ms, waitingUs: 2499 * ms });
    expect(effect([call(5500, 6100)])).toEqual(nothing);
  });

  test('is blamed for a request that was under way, unless that was stuck already', () => {
    expect(effect([call(990, 6100)]).waitingUs).toBe(4000 * ms);
    expect(effect([call(0, 6100)])).toEqual(nothing);
  });

  test('has kept a client waiting that gives up early', () => {
    expect(effect([call(1100, 1600, 'info')])).toEqual({ ...nothing, waitingUs: 500 * ms });
  });

  test('is not blamed for what another fault may have done', () => {
    expect(effect([call(1100, 6100)], [{ fromUs: 1050 * ms, toUs: 1200 * ms }])).toEqual(nothing);
  });
});

describe('the check', () => {
  const judge = (options: Partial<Parameters<typeof available>[2]>, fault?: readonly [number, number]) =>
    available(
      outage,
      fault === undefined ? {} : { faults: [{ fromUs: fault[0] * ms, toUs: fault[1] * ms }] },
      { withinUs: 20 * ms, share: 0, ...options },
    );

  test('holds if clients are served for exactly the guaranteed share of the time', () => {
    const history = [call(0, 10), call(600, 610, 'fail'), call(800, 810), call(900, 910)];
    const verdictFor = (share: number) => available(history, {}, { withinUs: 20 * ms, share });
    expect(verdictFor(0.8)).toEqual({ verdict: 'passed' });
    expect(verdictFor(0.801)).toMatchObject({
      verdict: 'failed',
      violations: [{ check: 'available', about: { operations: [{ type: 'fail' }] } }],
    });
  });

  const steady = (fromMs: number) =>
    Array.from({ length: 70 }, (_, at) => call(fromMs + 100 * at, fromMs + 100 * at + 5));
  const isNinetyPercent = (history: History) =>
    available(history, {}, { withinUs: 1000 * ms, share: 0.9 }).verdict === 'passed';

  test('fails after a long outage, although a blocked client sends only one request', () => {
    expect(isNinetyPercent([...steady(0), call(7000, 15_000)])).toBe(false);
  });

  test.each([
    ['a failover', 12_000, /did recover by 9s.*during: faults, share: 50%/],
    [
      'an outage that lasts as long as its fault',
      8900,
      /option share requires 99.9%; none succeeded from 7s to 9.005s$/,
    ],
  ])('recognises %s', (_, endMs, message) => {
    const history = [...steady(0), call(7000, 9000, 'fail'), ...steady(9000)];
    const faults = [{ fromUs: 7000 * ms, toUs: endMs * ms }];
    expect(available(history, { faults }, { withinUs: 1000 * ms, share: 0.999 })).toMatchObject({
      violations: [{ message: expect.stringMatching(message) }],
    });
  });

  test('recognises a slow start', () => {
    const history = [call(0, 3000, 'fail'), ...steady(3000)];
    const faults = [{ fromUs: 2000 * ms, toUs: 5000 * ms }];
    expect(available(history, { faults }, { withinUs: 1000 * ms, share: 0.999 })).toMatchObject({
      violations: [
        { message: expect.stringContaining('none succeeded until 3.005s, not even before any fault') },
      ],
    });
  });

  test('holds after a brief outage, however often a client has retried', () => {
    const retries = Array.from({ length: 200 }, (_, at) => call(at, at + 1, 'fail'));
    expect(isNinetyPercent([...retries, ...steady(200)])).toBe(true);
  });

  test('counts a slow operation although a quick one overlaps it, and a refusal that comes last', () => {
    const slow = steady(1).map(({ callUs }) => call(callUs! / ms - 1, callUs! / ms + 5000));
    expect(isNinetyPercent([...slow, ...steady(1)])).toBe(false);
    expect(isNinetyPercent([call(0, 1), call(1000, 1001, 'fail')])).toBe(false);
  });

  test('counts a quick refusal even if a success always follows at once', () => {
    const refusals = steady(1).map(({ callUs }) => call(callUs! / ms - 1, callUs! / ms, 'fail'));
    expect(isNinetyPercent([...refusals, ...steady(1)])).toBe(false);
  });

  test('can be guaranteed to each client', () => {
    expect(judge({ share: 0.7, clients: 'each' })).toMatchObject({
      verdict: 'failed',
      violations: [{ about: { operations: [{ client: 'c1' }, { client: 'c1' }] } }],
    });
  });

  test('limits the time without a success', () => {
    expect(judge({ gapUs: 20 * ms }).verdict).toBe('passed');
    expect(judge({ gapUs: 20 * ms, clients: 'each' })).toMatchObject({
      verdict: 'failed',
      violations: [{ atUs: columnOf('c1', 4, 'returnUs') }],
    });
  });

  test('can exclude or require operations during faults', () => {
    const whole = [0, 1000] as const;
    expect(judge({ share: 1, during: 'fault-free' }, [18, 45]).verdict).toBe('passed');
    expect(judge({ share: 1, during: 'faults' }, [18, 45]).verdict).toBe('failed');
    expect(judge({ during: 'fault-free' }, whole).verdict).toBe('inconclusive');
    expect(judge({ during: 'faults' }).verdict).toBe('inconclusive');
  });
});
