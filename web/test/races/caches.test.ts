/** Caches in services in memory: replicas that disagree, stampedes, and writes that change nothing. */

import { describe, expect, test } from 'vitest';
import { adviceFor } from '../../../reports/terminal/advice.ts';
import { coveredLines } from '../../../reports/words/covered.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { describePairs } from './memory/pairs.ts';
import type { Incoming, Process, Program, Reply, Service, Steps } from './memory/steps.ts';
import { ask, read, shared, sleep, spawn, tell, update, write } from './memory/steps.ts';
import { type Setting, sweepOf } from './memory/sweep.ts';

const show = 'GET /price';
const change = { request: 'PUT /price', json: { price: '{value}' } };
const replicated = { count: 2, requests: { show, change } };
const withStale = (stale: string, count: number) => ({
  count,
  requests: { show: { request: show, stale }, change },
});
const onlyReads: Setting = { requests: { show }, mocks: { rates: {} }, warnings: 'fail' };

const load = () => read<unknown>('shared/price');
const store = (value: unknown) => write('shared/price', value);

function* storing({ values }: Incoming): Steps<Reply> {
  yield* store(values.value);
  return 200;
}

function* rate(): Steps<unknown> {
  yield* sleep(200);
  yield* ask('rates');
  return 7;
}

const showing = (get: () => Steps<unknown>, more = {}) =>
  function* (): Steps<Reply> {
    return [200, { price: yield* get(), ...more }];
  };

/** Keeps the price until it hears of a write. With the bug, a write only tells its own replica. */
function invalidated(
  bug: boolean,
  answerTo: (price: unknown) => unknown,
  newPrice = ({ values }: Incoming) => values.value,
): Process {
  let cached = shared(load);
  const hear = () => {
    cached = shared(load);
  };
  return {
    hear,
    handlers: {
      *show() {
        return [200, answerTo(yield* cached())];
      },
      *change(request) {
        yield* store(newPrice(request));
        if (bug) hear();
        else yield* tell();
        return 200;
      },
    },
  };
}

/** Keeps a value for some time. Unless it is coalescing, each read that misses loads for itself. */
function expiring({ nowMs }: Program, ms: number, get: () => Steps<unknown>, isCoalescing = true) {
  const cache = { untilMs: 0, value: shared(get) };
  function* cached(): Steps<unknown> {
    if (nowMs() >= cache.untilMs) {
      const value = shared(get);
      if (!isCoalescing) yield* value();
      Object.assign(cache, { untilMs: nowMs() + ms, value });
    }
    return yield* cache.value();
  }
  return Object.assign(cached, { cache });
}

describePairs({
  'an invalidation that stays on its replica': {
    service:
      (bug) =>
      ({ id, nowMs }) =>
        invalidated(bug, (price) => ({ price, by: id, at: nowMs() })),
    setting: replicated,
    kind: 'replicas',
    finding:
      /^stale replica: \d+ms after PUT \/price \S+ on api1, GET \/price returned price: 0 on api2, but price: 1 on api1; if it may lag behind, give show a time such as stale: 30s/,
    isKept: true,
  },
  'a page that names its replica next to the data': {
    service:
      (bug) =>
      ({ id }) =>
        invalidated(bug, (price) => `<b>${price}</b> from ${id}`),
    setting: replicated,
    kind: 'replicas',
    finding: /^stale replica: .* returned "<b>0<\/b> from api2" on api2/,
  },
  'a cache that nothing invalidates, and that outlasts its declared time': {
    service: (bug) => (program) => ({
      handlers: { show: showing(expiring(program, bug ? 60_000 : 1_000, load)), change: storing },
    }),
    setting: withStale('1s', 2),
    kind: 'replicas',
    finding: /^stale replica: 1.1s after .*; it may only be stale for 1s/,
  },
  'an entry whose lifetime begins anew with each read': {
    service: (bug) => (program) => {
      const cached = expiring(program, 500, load);
      const renewing = () => {
        if (bug && cached.cache.untilMs > program.nowMs()) cached.cache.untilMs = program.nowMs() + 500;
        return cached();
      };
      return { handlers: { show: showing(renewing), change: storing } };
    },
    setting: withStale('1s', 2),
    kind: 'replicas',
    finding: /^stale replica: 1.1s after /,
  },
  'a random value that each write replaces': {
    service:
      (bug) =>
      ({ randomId }) => ({
        ...invalidated(bug, (token) => ({ token }), randomId),
        start: () => store('first'),
      }),
    setting: replicated,
    kind: 'replicas',
    finding: /^stale replica: .* returned token: "first" on api2/,
  },
  'a write that sends its value to the replicas': {
    service: (bug) => () => {
      let cached = shared(load);
      return {
        hear(price) {
          cached = shared(function* () {
            return bug ? price : yield* load();
          });
        },
        handlers: {
          show: showing(() => cached()),
          *change({ values }) {
            yield* store(values.value);
            yield* tell(values.value);
            return 200;
          },
        },
      };
    },
    setting: replicated,
    kind: 'collision',
    finding: /after two PUT \/price ran at the same time, /,
  },

  'a cold cache': {
    service: (bug) => (program) => ({ handlers: { show: showing(expiring(program, 30_000, rate, !bug)) } }),
    setting: onlyReads,
    kind: 'stampede',
    finding:
      /^cache stampede: when three GET \/price arrived together at a cold cache, api called rates for each of them; one at a time, it only does so for the first/,
  },
  'a cache that refreshes an entry for a while after its expiry': {
    service: (bug) => (program) => {
      const cached = expiring(program, 60_000, rate);
      let isRefreshing = false;
      function* refresh(): Steps {
        isRefreshing = true;
        yield* rate();
        [cached.cache.untilMs, isRefreshing] = [program.nowMs() + 60_000, false];
      }
      function* get(): Steps<unknown> {
        const overdueMs = program.nowMs() - cached.cache.untilMs;
        if (overdueMs < 0 || overdueMs >= 5_000) return yield* cached();
        if (bug || !isRefreshing) yield* spawn(refresh());
        return yield* cached.cache.value();
      }
      return { handlers: { show: showing(get) } };
    },
    setting: onlyReads,
    kind: 'stampede',
    finding: /^cache stampede: when three GET \/price arrived together 1m after the read before them/,
  },
  'a cache that is filled at the start': {
    service: (bug) => (program) => {
      const cached = expiring(program, 3_600_000, rate, !bug);
      return { start: cached, handlers: { show: showing(cached) } };
    },
    setting: onlyReads,
    kind: 'stampede',
    finding: /^cache stampede: when three GET \/price arrived together 1h after/,
    isKept: true,
  },
});

type Sweep = Awaited<ReturnType<typeof sweepOf>>;

const linesAbout = (sweep: Sweep, write: (result: never) => string[] = coveredLines) =>
  write({ sweep, scenario: sweep.scenario, findings: [], plugins: [reportPlugin] } as never).join('\n');

describe('a cache that a slow read fills with an old value', () => {
  const service =
    (lifetimeMs: number): Service =>
    ({ nowMs }) => {
      let cached: { price: unknown; untilMs: number } | undefined;
      function* get(): Steps<unknown> {
        if (cached === undefined || nowMs() > cached.untilMs) {
          const price = yield* load();
          yield* sleep(50);
          cached = { price, untilMs: nowMs() + lifetimeMs };
        }
        return cached.price;
      }
      return {
        handlers: {
          show: showing(get),
          *change(request) {
            yield* storing(request);
            cached = undefined;
            return 204;
          },
        },
      };
    };

  test('fails unless the read is declared stale, which the report then says', async () => {
    expect((await sweepOf(service(30_000), { ...replicated, count: 1 })).verdict).toBe('failed');
    const { verdict, notCompared } = await sweepOf(service(30_000), withStale('30s', 1));
    expect(verdict).toBe('passed');
    expect(notCompared).toContainEqual({ reason: 'stale', path: ['show'] });
  });

  test('still fails if the value stays for longer than declared', async () => {
    expect((await sweepOf(service(Number.POSITIVE_INFINITY), withStale('30s', 1))).verdict).toBe('failed');
  });
});

test('responses that name their replica are no race, and a pass lists that field', async () => {
  const service: Service = ({ randomId }) => {
    const by = randomId();
    return {
      handlers: {
        show: showing(load, { by }),
        *change(request) {
          yield* storing(request);
          return [200, { by }];
        },
      },
    };
  };
  const sweep = await sweepOf(service, replicated);
  expect(sweep.verdict).toBe('passed');
  expect(sweep.notCompared).toContainEqual({ reason: 'replica', path: ['show', 'by'] });
  expect(linesAbout(sweep)).toContain('reads from each replica of api after a write');
});

test('a read that uses up what it shows is no stale replica', async () => {
  const take = () => update('shared/price', () => 0);
  const service: Service = () => ({ handlers: { show: showing(take), change: storing } });
  const { findings, coverage } = await sweepOf(service, { ...replicated, clients: 1 });
  expect([findings, coverage.compared]).toEqual([[], ['api']]);
});

test('a pass says which entries it has not seen expire', async () => {
  const sweep = await sweepOf(() => ({ handlers: { show: showing(shared(rate)) } }), onlyReads);
  expect(linesAbout(sweep)).toMatch(
    /stampedes in the cache behind show\nnot covered: the expiry of entries that lasted 1d \(show\)/,
  );
});

test('reads that share no load are no stampede, and prove nothing by themselves', async () => {
  const { verdict, findings } = await sweepOf(() => ({ handlers: { show: showing(rate) } }), onlyReads);
  expect([verdict, findings]).toEqual(['inconclusive', []]);
});

describe('a write that stores what is there', () => {
  const sweepWith = (price: unknown) =>
    sweepOf(
      ({ nowMs }) => ({
        start: () => store({ price: 1, at: nowMs() }),
        handlers: {
          *show() {
            return [200, yield* load()];
          },
          *change({ values }) {
            yield* store({ price: values.value ?? price, at: nowMs() });
            return 200;
          },
        },
      }),
      { requests: { show, change: { ...change, json: { price } } } },
    );

  test('is inconclusive even if it sets a time, and the report says which field to vary', async () => {
    const sweep = await sweepWith(1);
    expect(sweep.verdict).toBe('inconclusive');
    expect(linesAbout(sweep, adviceFor)).toContain('Vary the value, as in price: "{value}".');
  });

  test.each([
    ['another fixed value', 2],
    ['a variable whose first value is there', '{value}'],
  ])('is told from one with %s', async (_, price) => {
    expect((await sweepWith(price)).verdict).toBe('passed');
  });
});

test('a write that only answers { ok: false } has not worked, and the fields that nothing sends are named', async () => {
  const service: Service = () => ({ handlers: { show: showing(load), change: () => [200, { ok: false }] } });
  const lines = linesAbout(
    await sweepOf(service, { requests: { show, change }, unsent: { 'PUT /price': ['currency'] } }),
  );
  expect(lines).toContain('collisions of change, for lack of a state in which to send them');
  expect(lines).toContain('read by a handler, but never sent: currency in PUT /price');
});
