/** The check `lease` on plain data. Times are in milliseconds. */
import { describe, expect, test } from 'vitest';
import {
  type Hindrance,
  type LockHold,
  type LockLayout,
  type LockLog,
  leasesKept,
  type Operation,
  shouldGoOn,
  termsOf,
} from '../../sim/check/index.ts';
import type { ClockDeviation } from '../../sim/check/leases/holds.ts';

/** Client `cN` runs on machine `wN`. */
const hold = (
  number: number,
  fromMs: number,
  untilMs: number | undefined,
  more: Partial<LockHold> = {},
): LockHold => ({
  client: `c${number}`,
  machine: `w${number}`,
  key: 'a',
  askedUs: 1000 * (fromMs - 2),
  fromUs: 1000 * fromMs,
  ...(untilMs !== undefined && { untilUs: 1000 * untilMs }),
  workUs: 1_000_000,
  canBeTold: true,
  ...more,
});

const at = (
  kind: Hindrance['kind'],
  machine: string,
  fromMs: number,
  toMs: number,
  more: Partial<Hindrance> = {},
): Hindrance => ({ kind, machine, fromUs: 1000 * fromMs, toUs: 1000 * toMs, ...more });

const logOf = (
  holds: LockHold[],
  hindrances: Hindrance[] = [],
  options: object = {},
  hasStore = true,
): LockLog => ({
  terms: termsOf({ hold: 1000, ...options }, 1000),
  hasStore,
  holds,
  hindrances: () => hindrances,
  layout: {
    writes: [],
    expiringReads: [],
    calleesOf: () => [],
    haveTalked: () => true,
    isDatabase: (machine) => machine.startsWith('db'),
    replicasOf: (machine) => [machine],
  },
  faultBehind: () => undefined,
});

const withLayout = (log: LockLog, layout: Partial<LockLayout>): LockLog => ({
  ...log,
  layout: { ...log.layout, ...layout },
});

const write = (machine: string, store: string, key: string, ms: number, hasChanged = true) => ({
  hasChanged,
  machine,
  store,
  key,
  atUs: 1000 * ms,
});

/** The kinds of the violations, or else the verdict. */
function judged(log: LockLog, history: Operation[] = []): string {
  const result = leasesKept(log, history, 60_000_000);
  return result.verdict === 'failed'
    ? result.violations.map(({ cause }) => cause!.kind).join(', ')
    : result.verdict;
}

const pause = at('stall', 'w1', 1200, 2500);

describe('two holders', () => {
  const overlapping = [hold(1, 1000, 2600), hold(2, 2100, 2900)];

  test('holds that follow each other, or have different keys, are fine', () => {
    expect(judged(logOf([hold(1, 1000, 2000), hold(2, 2000, 3000), hold(3, 2500, 2600, { key: 'b' })]))).toBe(
      'passed',
    );
  });

  test('a run without a grant shows nothing', () => {
    expect(judged(logOf([]))).toBe('inconclusive');
  });

  test.each([
    ['a pause of the holder', pause],
    ['a late message', at('delay', 'w1', 1700, 2050, { peer: 'db' })],
    ['a crash of its store', at('crash', 'w1', 2000, 2001, { peer: 'db' })],
    ['a broken connection', at('reset', 'w1', 2000, 2000, { peer: 'db' })],
    [
      'a jump of the clock of its store',
      at('clock', 'w1', 2000, 3000, { peer: 'db', error: { jumpUs: 500_000 } }),
    ],
    ['a jump of the clock of its rival', at('clock', 'w2', 2000, 3000, { error: { jumpUs: 500_000 } })],
  ])('are explained by %s, and accepted once the lease is given', (_, hindrance) => {
    expect(judged(logOf(overlapping, [hindrance]))).toBe('lost lease');
    expect(judged(logOf(overlapping, [hindrance], { lease: 1000 }))).toBe('passed');
  });

  test.each([
    ['nothing', []],
    ['a pause of another machine', [at('stall', 'w3', 1200, 2500)]],
    ['a pause of the successor before it asks', [at('stall', 'w2', 1200, 2000)]],
    ['a pause before the hold', [at('stall', 'w1', 0, 900)]],
    ['a pause after the overlap has begun', [at('stall', 'w1', 2200, 2400)]],
    ['a pause of a few milliseconds', [at('stall', 'w1', 2090, 2110)]],
    ['a crash of the store before the hold', [at('crash', 'w1', 100, 999, { peer: 'db' })]],
    ['a clock that is hardly wrong', [at('clock', 'w1', 1500, 3000, { error: { jumpUs: 5000 } })]],
    [
      'the clock of a machine that never has the lock',
      [at('clock', 'w3', 1500, 3000, { error: { jumpUs: 5_000_000 } })],
    ],
  ])('are not explained by %s', (_, hindrances) => {
    expect(judged(logOf(overlapping, hindrances))).toBe('two holders');
  });

  test('are explained by a short pause without which the holder would have stopped in time', () => {
    const holds = [hold(1, 1000, 2110), hold(2, 2100, 2900)];
    expect(judged(logOf(holds, [at('stall', 'w1', 2090, 2110)]))).toBe('lost lease');
  });

  test('are not explained by any pause before a lease can have run out', () => {
    expect(judged(logOf(overlapping, [pause], { lease: 5000 }))).toBe('two holders');
  });

  test('are not explained by a pause that the holder has long survived', () => {
    const log = logOf([hold(1, 1000, 9000), hold(2, 8000, 8500)], [pause], { lease: 1000 });
    const refusal = {
      key: 'a',
      type: 'ok',
      answer: { kind: 'busy' },
      callUs: 7_000_000,
      returnUs: 7_002_000,
    };
    expect([judged(log), judged(log, [refusal as Operation])]).toEqual(['passed', 'two holders']);
  });

  test('are not explained by a pause while the holder was still waiting for another to release the lock', () => {
    const holds = [hold(3, 10, 2990), hold(1, 3000, 4500, { askedUs: 0 }), hold(2, 4000, 4100)];
    expect(judged(logOf(holds, [pause]))).toBe('two holders');
  });

  test.each([
    ['that takes `lost`', {}, {}, 'slow grant'],
    ['that does not', { canBeTold: false }, {}, 'lost lease'],
    ['that has a token', { token: 1 }, {}, 'lost lease'],
    ['whose lease the scenario gives', {}, { lease: 1000 }, 'passed'],
  ])('after a late grant to a holder %s', (_, late, options, result) => {
    const holds = [hold(2, 2100, 2900), hold(1, 2501, 2700, { askedUs: 1_199_000, ...late })];
    expect(judged(logOf(holds, [pause], options))).toBe(result);
  });

  test('are explained if a server that queues its clients has granted the lock to one that was paused', () => {
    const holds = [
      hold(1, 1000, 2500),
      hold(2, 3200, 3900),
      hold(3, 3501, 3700, { machine: 'w1', askedUs: 1_100_000 }),
    ];
    const stall = (lastArrivalUs?: number) => at('stall', 'w1', 1200, 3500, { lastArrivalUs });
    expect(judged(logOf(holds, [stall(2_100_000)], { lease: 1000 }))).toBe('passed');
    expect(judged(logOf(holds, [stall()], { lease: 1000 }))).toBe('two holders');
  });

  test('are explained by a wait for the database only while a rival is hindered', () => {
    const wait = at('wait', 'w1', 1300, 2090, { peer: 'db' });
    expect(judged(logOf(overlapping, [wait, at('stall', 'w2', 1250, 2080)]))).toBe('lost lease');
    expect(judged(logOf(overlapping, [wait]))).toBe('two holders');
  });

  test('are explained by a crash even if a later request was refused, as it is while the store is down', () => {
    const log = logOf(overlapping, [at('crash', 'w1', 1500, 2050, { peer: 'db' })], { lease: 100 });
    const refusal = {
      key: 'a',
      type: 'ok',
      answer: { kind: 'busy' },
      callUs: 2_000_000,
      returnUs: 2_002_000,
    };
    expect(judged(log, [refusal as Operation])).toBe('passed');
  });

  test('are only a warning if something shows that the lock is a lease', () => {
    const severityOf = (canBeTold: boolean, hasStore: boolean) => {
      const holds = overlapping.map((each) => ({ ...each, canBeTold }));
      const result = leasesKept(logOf(holds, [pause], {}, hasStore), [], 60_000_000);
      return result.verdict === 'failed' && result.violations[0]!.cause!.severity;
    };
    expect([severityOf(true, false), severityOf(false, true), severityOf(false, false)]).toEqual([
      'warning',
      'warning',
      'data',
    ]);
  });

  test('that are explained do not hide two later ones', () => {
    const holds = [...overlapping, hold(2, 5000, 6000), hold(3, 5500, 5600)];
    expect(judged(logOf(holds, [pause]))).toBe('two holders, lost lease');
  });

  test('are no error once the first has only gone on for the sake of the check', () => {
    expect(judged(logOf([hold(1, 1000, 4000, { doneUs: 2_000_000 }), hold(2, 3000, 3100)]))).toBe('passed');
  });
});

describe('the fault that exempts a lost lease', () => {
  const overlapping = [hold(1, 11_000, 12_600), hold(2, 12_100, 12_900)];
  const judgedWith = (
    hindrances: Hindrance[],
    lease: number,
    layout: Partial<LockLayout> = {},
    options = {},
  ) => judged(withLayout(logOf(overlapping, hindrances, { lease, ...options }), layout));
  const during = (kind: Hindrance['kind'], peer?: string, machine = 'w1') =>
    at(kind, machine, 11_200, 12_000, { peer, ...(kind === 'clock' && { error: { jumpUs: 60_000_000 } }) });

  test('is no crash of a store that is still down', () => {
    expect(judgedWith([during('crash', 'db')], 5000)).toBe('passed');
    expect(judgedWith([{ ...during('crash', 'db'), toUs: Infinity }], 5000)).toBe('two holders');
  });

  test('is no crash of a store that is only contacted afterwards', () => {
    expect(
      judgedWith([during('crash', 'db')], 5000, { haveTalked: (_, __, { toUs }) => toUs >= 11_200_000 }),
    ).toBe('two holders');
  });

  test('is only the outage of a store that keeps its data once the lease can have run out', () => {
    expect([1000, 5000].map((lease) => judgedWith([during('outage', 'db')], lease))).toEqual([
      'passed',
      'two holders',
    ]);
  });

  test.each([
    ['the clock of the store', during('clock', 'db', 'g1'), 'passed'],
    ['a pause of its gateway', during('stall', undefined, 'g1'), 'passed'],
    ["the clock of its rival's gateway", during('clock', undefined, 'g2'), 'passed'],
    ['a pause of another gateway', during('stall', undefined, 'g2'), 'two holders'],
    ['a late message for another client', during('delay', 'w3', 'g1'), 'two holders'],
    ['a broken connection between replicas', during('reset', 'g2', 'g1'), 'two holders'],
  ])('behind a gateway: %s', (_, hindrance, expected) => {
    const callees: Record<string, string[]> = { w1: ['g1'], w2: ['g2'], g1: ['db', 'g2'], g2: ['db'] };
    const replicasOf = (machine: string) => (machine.startsWith('g') ? ['g1', 'g2'] : [machine]);
    expect(judgedWith([hindrance], 1000, { calleesOf: (machine) => callees[machine]!, replicasOf })).toBe(
      expected,
    );
  });

  const stores = ['db1', 'db2', 'db3'];
  const unanimous = stores.map((store) => write('w1', store, 'a', 10_999));
  const contested = [
    write('w2', 'db1', 'a', 10_999),
    write('w1', 'db1', 'a', 10_999, false),
    ...unanimous.slice(1),
  ];
  const slow = { ...during('clock', 'db3'), error: { driftPpm: -200_000, isPermanent: true } };
  const sharded = stores.map((store) => write('w1', store, `key of ${store}`, 10_999));

  test.each([
    ['one that is down', [during('outage', 'db3'), during('delay', 'db3')], unanimous, 'two holders'],
    ['one that is down, of two that have granted', [during('delay', 'db3')], contested, 'passed'],
    ['one that has refused, and then forgets', [during('crash', 'db1')], contested, 'two holders'],
    ['two that are down', [during('outage', 'db2'), during('outage', 'db3')], unanimous, 'passed'],
    ['one that forgets what all have granted', [during('crash', 'db3')], unanimous, 'two holders'],
    ['one that expires what all have granted', [during('clock', 'db3')], unanimous, 'two holders'],
    ['one that is down, and one that is slow', [during('outage', 'db2'), slow], unanimous, 'two holders'],
    ['one that forgets what two have granted', [during('crash', 'db3')], contested, 'passed'],
    ['one that expires what two have granted', [during('clock', 'db3')], contested, 'passed'],
    ['a shard that is down', [during('outage', 'db3')], sharded, 'passed'],
  ])('with three stores: %s', (_, hindrances, writes, expected) => {
    expect(judgedWith(hindrances, 1000, { writes })).toBe(expected);
  });

  test.each([
    ['brief outages more than a lease apart', at('outage', 'w1', 12_000, 12_200), true, 'two holders'],
    ['brief outages within one lease', at('outage', 'w1', 14_000, 14_200), true, 'passed'],
    ['the first has refused renewals since', at('outage', 'w1', 12_000, 12_200), false, 'passed'],
    ['the first was away for a whole lease', at('outage', 'w1', 12_000, 13_000), true, 'passed'],
    ['the first has forgotten the lock', at('crash', 'w1', 12_000, 12_200), true, 'passed'],
  ])('with two of three stores in turn: %s', (_, first, isRenewed, expected) => {
    const hindrances = [{ ...first, peer: 'db1' }, at('outage', 'w1', 15_000, 15_200, { peer: 'db2' })];
    const log = logOf([hold(1, 11_000, 17_000), hold(2, 16_000, 16_500)], hindrances, { lease: 1000 });
    const writes = [...unanimous, write('w1', 'db1', 'a', first.toUs / 1000 + 100, isRenewed)];
    expect(judged(withLayout(log, { writes }))).toBe(expected);
  });

  /** w1 renews a key at some times, and reads it at others. */
  const renewing = (key: string, timesMs: number[], readsMs = [10_999]) => ({
    writes: [write('w2', 'db', 'a', 0), ...timesMs.map((ms) => write('w1', 'db', key, ms))],
    expiringReads: readsMs.map((ms) => write('w1', 'db', key, ms)),
  });

  test('is counted from the grant if acquire does not read the key that a holder renews', () => {
    for (const readsMs of [[], [8000]])
      expect(judgedWith([during('stall')], 5000, renewing('stats', [3000, 7000], readsMs))).toBe(
        'two holders',
      );
  });

  test('is counted from a whole lease before the grant in a declared session, whichever keys are renewed', () => {
    expect(judgedWith([during('stall')], 5000, renewing('other', [7000, 10_000]), { session: true })).toBe(
      'passed',
    );
  });

  test('is counted from the last renewal of a session', () => {
    const renewedAt = (key: string, ...timesMs: number[]) =>
      judgedWith([during('stall')], 5000, renewing(key, timesMs));
    expect(renewedAt('session', 3000, 7000)).toBe('passed');
    expect(renewedAt('session', 7000, 10_000)).toBe('two holders');
    expect(renewedAt('a', 3000, 7000)).toBe('two holders');
    expect(renewedAt('abandoned', 1000, 2000)).toBe('two holders');
    expect(renewedAt('written once', 7000)).toBe('two holders');
  });

  test('is still needed if the scenario declares a session', () => {
    expect(judgedWith([during('stall')], 5000, {}, { session: true })).toBe('passed');
    expect(judgedWith([], 5000, {}, { session: true })).toBe('two holders');
  });
});

describe('a wrong clock', () => {
  /** The lease of 1s has lasted for 500ms, or for 1100ms, when the second client gets the lock. */
  const [early, late] = [11_500, 12_100];
  const ofStore = (fromMs: number, toMs: number, error: ClockDeviation, peer = 'db') =>
    at('clock', 'w1', fromMs, toMs, { peer, error });
  const of = (machine: string, fromMs: number, toMs: number, error: ClockDeviation) =>
    at('clock', machine, fromMs, toMs, { error });
  const [ahead, behind, frozen] = [{ jumpUs: 5_000_000 }, { jumpUs: -5_000_000 }, { driftPpm: -1_000_000 }];
  const drift = (percent: number) => ({ driftPpm: 10_000 * percent, isPermanent: true });
  const skip = { ...ahead, isPermanent: true, isMonotonicOnly: true };
  const judgedAt = (ms: number, ...clocks: Hindrance[]) =>
    judged(logOf([hold(1, 11_000, 12_600), hold(2, ms, 12_900)], clocks, { lease: 1000 }));

  test.each([
    ['the store jumps forward', early, ofStore(11_200, 20_000, ahead)],
    ['the store was behind, and is corrected', early, ofStore(0, 11_200, behind)],
    ['the store stood still, and catches up', early, ofStore(5000, 11_200, frozen)],
    ['the store runs fast', late, ofStore(0, Infinity, drift(20))],
    ['the holder runs slow', late, of('w1', 11_000, Infinity, drift(-20))],
    ['the holder stands still', late, of('w1', 11_200, Infinity, frozen)],
    ['the holder is behind', early, of('w1', 0, Infinity, behind)],
    ['the holder has stayed behind', early, of('w1', 0, 5000, drift(-20))],
    ['the holder was ahead, and is corrected', late, of('w1', 0, 11_200, ahead)],
    ['the rival is ahead', early, of('w2', 0, Infinity, ahead)],
    ['the rival has stayed ahead', early, of('w2', 0, 5000, drift(20))],
    ['the timers of the rival fire early', early, of('w2', 11_200, 11_200, skip)],
  ])('exempts a loss if %s', (_, ms, clock) => {
    expect(judgedAt(ms, clock)).toBe('passed');
  });

  test.each([
    ['the store ran slow long ago', late, ofStore(0, 5000, drift(-20))],
    ['the store ran fast long ago', late, ofStore(0, 5000, drift(20))],
    [
      'the store has run fast for long, but gains too little in that time',
      early,
      ofStore(0, 20_000, drift(20)),
    ],
    ['the store runs slow', late, ofStore(0, Infinity, drift(-20))],
    ['the store jumps back', late, ofStore(11_200, 20_000, behind)],
    ['the store is ahead all along', late, ofStore(0, 20_000, ahead)],
    ['the store stands still', late, ofStore(5000, 20_000, frozen)],
    ['the store only gains much after the loss', late, ofStore(12_000, 50_000, drift(20))],
    ['the holder runs fast', late, of('w1', 0, Infinity, drift(20))],
    ['the holder jumps forward', late, of('w1', 11_200, Infinity, ahead)],
    ['the holder was behind long ago', late, of('w1', 0, 5000, behind)],
    ['the holder is corrected before its lease can have run out', early, of('w1', 0, 11_200, ahead)],
    ['the rival is behind', late, of('w2', 0, Infinity, behind)],
    ['the rival runs slow', late, of('w2', 0, Infinity, drift(-20))],
    ['the rival stands still', late, of('w2', 5000, Infinity, frozen)],
    ['the timers of the rival fired early long ago', late, of('w2', 5000, Infinity, skip)],
  ])('gives no exemption if %s', (_, ms, clock) => {
    expect(judgedAt(ms, clock)).toBe('two holders');
  });

  test('of the holder adds to that of a server, but those of two servers do not add up', () => {
    const fast = ofStore(11_000, Infinity, drift(6));
    expect(judgedAt(late, fast, of('w1', 11_000, Infinity, drift(-6)))).toBe('passed');
    expect(judgedAt(late, fast, { ...fast, peer: 'db2' })).toBe('two holders');
  });

  test('only gains for the length of one lease, however often that is renewed', () => {
    const holds = [hold(1, 1000, 30_000), hold(2, 20_000, 21_000)];
    expect(judged(logOf(holds, [ofStore(0, Infinity, drift(1))], { lease: 1000 }))).toBe('two holders');
  });

  test('of the holder may also jump forward if its machine runs or serves the rival', () => {
    const logWith = (machine: string) =>
      logOf(
        [hold(1, 11_000, 12_600), hold(2, early, 12_900, { machine })],
        [of('w1', 11_200, Infinity, ahead)],
        { lease: 1000 },
      );
    expect(judged(logWith('w1'))).toBe('passed');
    expect(judged(withLayout(logWith('w2'), { calleesOf: () => ['w1'] }))).toBe('passed');
  });

  test('only keeps a holder from learning of its loss if it loses time', () => {
    const judgedWith = (clock: Hindrance) =>
      judged(
        logOf([hold(1, 1000, 9000), hold(2, 2100, 2900)], [pause, clock], { lease: 1000, notice: 3000 }),
      );
    expect(judgedWith(of('w1', 2500, 8000, frozen))).toBe('passed');
    expect(judgedWith(of('w1', 2500, 8000, drift(20)))).toBe('unnoticed loss');
    expect(judgedWith(ofStore(2500, 8000, behind))).toBe('unnoticed loss');
  });
});

describe('a lease', () => {
  const lease = { lease: 1000 };

  test('may begin as soon as acquire is called, however long that takes', () => {
    const holds = (askedUs: number) => [hold(1, 1400, 2600, { askedUs }), hold(2, 2020, 2900)];
    const stall = at('stall', 'w1', 1500, 2500);
    expect(judged(logOf(holds(1_000_000), [stall], lease))).toBe('passed');
    expect(judged(logOf(holds(1_300_000), [stall], lease))).toBe('two holders');
  });

  const waiting = [hold(3, 500, 3000), hold(1, 3100, 4000, { askedUs: 600_000 }), hold(2, 3300, 3400)];
  const delay = at('delay', 'w1', 600, 3100, { peer: 'db' });

  test('does not begin while another client certainly holds the lock', () => {
    expect(judged(logOf(waiting, [delay], lease))).toBe('two holders');
  });

  test('may begin once the other client may have lost the lock', () => {
    expect(judged(logOf(waiting, [delay, at('stall', 'w3', 600, 3000)], lease))).toBe('passed');
    expect(judged(logOf(waiting, [delay, at('stall', 'w3', 2800, 3000)], lease))).toBe('two holders');
  });

  test('of a session may begin while another client holds the lock', () => {
    expect(judged(logOf(waiting, [delay], { ...lease, session: true }))).toBe('passed');
  });

  test('may begin and be lost before a slow acquire returns', () => {
    const holds = [hold(2, 1250, 2000, { token: 5 }), hold(1, 1400, 1500, { askedUs: 1_000_000, token: 4 })];
    expect(judged(logOf(holds, [at('crash', 'w1', 1100, 1101, { peer: 'db' })], lease))).toBe('passed');
    expect(judged(logOf(holds, [], lease))).toBe('two holders, stale token');
  });

  test('on a majority of stores rests on the last attempt of acquire', () => {
    const stores = ['db1', 'db2', 'db3'];
    const writes = [10_000, 10_999].flatMap((ms) =>
      stores.map((store) => write('w1', store, 'a', ms, ms > 10_000)),
    );
    const holds = [hold(1, 11_000, 12_600, { askedUs: 9_999_000 }), hold(2, 12_100, 12_900)];
    const log = logOf(holds, [at('outage', 'w1', 11_200, 12_000, { peer: 'db3' })], lease);
    expect(judged(withLayout(log, { writes }))).toBe('two holders');
  });
});

describe('a holder that has lost its lock', () => {
  const lease = { lease: 1000, notice: 3000 };
  const successor = hold(2, 2100, 2900);

  test('must be told in time after the fault', () => {
    expect(judged(logOf([hold(1, 1000, 5400), successor], [pause], lease))).toBe('passed');
    expect(judged(logOf([hold(1, 1000, 5600), successor], [pause], lease))).toBe('unnoticed loss');
  });

  test('gets more time if it is hindered again', () => {
    const hindrances = [pause, at('delay', 'w1', 4000, 4100)];
    expect(judged(logOf([hold(1, 1000, 7000), successor], hindrances, lease))).toBe('passed');
  });

  test('need not be told if the lock has no way to tell it', () => {
    expect(judged(logOf([hold(1, 1000, 9000, { canBeTold: false }), successor], [pause], lease))).toBe(
      'passed',
    );
  });

  test('leaves the check undecided if it is hindered to the end', () => {
    const holds = [hold(1, 1000, undefined, { doneUs: 2_000_000 }), successor];
    expect(judged(logOf(holds, [at('delay', 'w1', 1200, Infinity)], lease))).toBe('inconclusive');
  });

  const releasing = hold(1, 1000, 2500, { release: { fromUs: 2_500_000, toUs: 2_502_000 } });

  test('must not release that of its successor', () => {
    expect(judged(logOf([releasing, successor, hold(3, 2510, 2600)], [pause], lease))).toBe('stale release');
  });

  test('is not blamed for a release that may have come in time, if another one has certainly come too late', () => {
    const told = (number: number, fromMs: number, releasedMs: number, endedMs: number) =>
      hold(number, fromMs, fromMs + 100, {
        wasTold: true,
        release: { fromUs: 1000 * releasedMs, toUs: 1000 * endedMs },
      });
    const blamed = (first: LockHold) =>
      leasesKept(
        logOf([first, told(2, 1500, 1995, 2001), hold(3, 2000, 2600), hold(4, 2210, 2300)], [], lease),
        [],
        60_000_000,
      );
    expect(blamed(told(1, 100, 2200, 2202))).toMatchObject({
      violations: [{ about: { hosts: ['c1', 'c3', 'c4'] } }],
    });
    expect(blamed(told(1, 100, 1000, 2202))).toMatchObject({
      violations: [{ about: { hosts: ['c1', 'c2', 'c3', 'c4'] } }],
    });
  });

  test('is blamed if its store has forgotten its lock, although it stopped just before its successor began', () => {
    const forgotten = hold(1, 1000, 1500, { release: { fromUs: 1_500_000, toUs: 1_520_000 } });
    const holds = [forgotten, hold(2, 1502, 2000), hold(3, 1600, 1700)];
    expect(judged(logOf(holds, [at('crash', 'w1', 1200, 1201)], lease))).toBe('stale release');
    expect(judged(logOf(holds, [], lease))).toBe('two holders');
  });

  test('is blamed for a release that arrives long after it has given up on it', () => {
    const gaveUp = hold(1, 900, 1000, { release: { fromUs: 1_000_000, toUs: 1_500_000 } });
    const holds = [gaveUp, hold(2, 2200, 2550), hold(1, 2500, 2510)];
    expect(judged(logOf(holds, [at('delay', 'w1', 1005, 2420)], lease))).toBe('stale release');
    expect(judged(logOf(holds, [at('delay', 'w1', 1005, 2100)], lease))).toBe('two holders');
  });

  test('is blamed for that even if the third client has been waiting on the same machine', () => {
    const third = hold(3, 2504, 2600, { machine: 'w1', askedUs: 1_100_000 });
    expect(judged(logOf([releasing, successor, third], [pause], lease))).toBe('stale release');
  });

  test('goes on with a long task until it should have been told, and so does its successor', () => {
    const [former, next] = [hold(1, 1000, undefined), hold(2, 2100, undefined)];
    const goOn = (nowMs: number, ...holds: LockHold[]) =>
      holds.map((each) => shouldGoOn(each, logOf(holds, [pause], lease), 1000 * nowMs));
    const goingOn = { ...former, doneUs: 2_500_000 };
    expect(goOn(2500, former)).toEqual([false]);
    expect(goOn(2500, former, next)).toEqual([true, false]);
    expect(goOn(2600, { ...former, workUs: 100_000 }, next)).toEqual([false, true]);
    expect(goOn(3100, goingOn, next)).toEqual([true, true]);
    expect(goOn(5500, goingOn, next)[0]).toBe(false);
  });
});

describe('fencing tokens', () => {
  const inTurn = (...tokens: LockHold['token'][]) =>
    logOf(tokens.map((token, index) => hold(index, 1000 * index + 10, 1000 * index + 500, { token })));

  test.each([
    [[1, 2, 7], 'passed'],
    [[2n ** 60n, 2n ** 60n + 1n], 'passed'],
    [[1, 2, 2], 'stale token'],
    [[5, 6, 1], 'stale token'],
    [[1, Number.NaN], 'inconclusive'],
  ])('%s: %s', (tokens, expected) => {
    expect(judged(inTurn(...tokens))).toBe(expected);
  });

  test('of different locks are not compared', () => {
    expect(judged(logOf([hold(1, 10, 20, { token: 5 }), hold(2, 30, 40, { token: 1, key: 'b' })]))).toBe(
      'passed',
    );
  });

  test('must be smaller for a holder that learns of its grant after its successor', () => {
    const late = (token: number) =>
      logOf(
        [hold(2, 2100, 2900, { token: 5 }), hold(1, 2501, 2700, { askedUs: 1_199_000, token })],
        [pause],
        {
          lease: 800,
        },
      );
    expect([judged(late(4)), judged(late(6))]).toEqual(['passed', 'stale token']);
  });
});
