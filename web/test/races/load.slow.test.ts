/** Bugs that take more than two requests, in services in memory: limits, bursts, endless refusals and start-ups. */

import { expect, test } from 'vitest';
import { coveredLines } from '../../../reports/words/covered.ts';
import { raceCoveragesOf } from '../../races/results.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { describePairs } from './memory/pairs.ts';
import type { Incoming, Program, Reply, Service, Steps } from './memory/steps.ts';
import { claim, increment, read, sleep, spawn, until, update, write } from './memory/steps.ts';
import { sweepOf } from './memory/sweep.ts';

const requests = { send: { request: 'POST /', status: 200 } };
const setting = { requests };
const replicated = { requests, count: 2 };
const withLogin = { requests, login: ['POST /login'] };

type Handler = (request: Incoming) => Steps<Reply>;

const serving =
  (handlerOf: (bug: boolean, program: Program) => Handler) =>
  (bug: boolean): Service =>
  (program) => ({ handlers: { send: handlerOf(bug, program) } });

/** Counts requests up to a limit. With the bug, it only does so after their work. */
function quota(bug: boolean, limit: number, refusal = 409): Handler {
  let count = 0;
  return function* () {
    if (count >= limit) return refusal;
    if (!bug) count += 1;
    yield* sleep(5);
    if (bug) count += 1;
    return 200;
  };
}

/** Serves so many requests at once. With the bug, each refusal takes a slot for good. */
function limiter(bug: boolean, slots: number, refusal = 429): Handler {
  let count = 0;
  return function* () {
    if (count >= slots) {
      if (bug) count += 1;
      return refusal;
    }
    count += 1;
    yield* sleep(20);
    count -= 1;
    return 200;
  };
}

function behindRateLimit(perMinute: number, { nowMs }: Program, handle: Handler): Handler {
  let [minute, sent] = [0, 0];
  return function* (request) {
    const now = Math.floor(nowMs() / 60_000);
    [minute, sent] = [now, now === minute ? sent + 1 : 1];
    return sent > perMinute ? 429 : yield* handle(request);
  };
}

const behindLogin =
  (sessionMs: number, handlerOf: () => Handler): Service =>
  ({ nowMs }) => {
    const handle = handlerOf();
    return {
      handlers: {
        login: () => [200, undefined, String(nowMs() + sessionMs)],
        send: (request) => (nowMs() > Number(request.cookie) ? 401 : handle(request)),
      },
    };
  };

/** With the bug, a replica looks for the mark of another and sets its own in two steps. */
function* seed(bug: boolean): Steps {
  if (bug ? yield* read('shared/done') : !(yield* claim('shared/done'))) return;
  yield* increment('shared/seeds');
  yield* write('shared/done', 1);
}

describePairs({
  'a limit of 100': {
    service: serving((bug) => quota(bug, 100)),
    setting,
    kind: 'burst',
    finding: /of three POST \/ at once, 3 got 200; one at a time, 1 does/,
    requests: /^(send ){101}send$/,
  },
  'a rate limit on a read': {
    service: (bug) => () => ({ handlers: { send: () => 200, search: quota(bug, 15, 429) } }),
    setting: { requests: { ...requests, search: 'GET /' } },
    kind: 'burst',
    finding: /of three GET \/ at once, 3 got 200; one at a time, 1 does/,
  },
  'a limit of 60 behind a rate limit': {
    service: serving((bug, program) => behindRateLimit(40, program, quota(bug, 60))),
    setting,
    kind: 'burst',
    finding: /of three POST \/ at once, 3 got 200; one at a time, 1 does/,
    requests: /^(send ){61}send$/,
  },
  'a queue that answers 503 when a request has waited too long': {
    service: (bug) => (program) => {
      let running = 0;
      function* order(): Steps {
        running += 1;
        yield* increment('api/orders');
        yield* sleep(100);
        running -= 1;
      }
      function* send(): Steps<Reply> {
        const endMs = program.nowMs() + 250;
        yield* until(() => running < 4);
        const isLate = program.nowMs() > endMs;
        if (bug || !isLate) yield* order();
        return isLate ? 503 : 200;
      }
      function* list(): Steps<Reply> {
        yield* read('api/orders');
        return 200;
      }
      return { handlers: { send, list } };
    },
    setting: { requests: { ...requests, list: 'GET /' } },
    kind: 'burst',
    finding: /after 20 POST \/ ran at the same time, api\/orders had/,
    isKept: true,
  },

  'a limiter that loses a slot with each refusal': {
    service: serving((bug) => limiter(bug, 18)),
    setting,
    kind: 'endless-refusal',
    finding: /^endless refusal: after 20 POST \/ ran at the same time, \d times over/,
    isKept: true,
  },
  'a limiter that loses a slot when a client hangs up': {
    service: serving((bug) => {
      let count = 0;
      return function* (request) {
        if (count >= 3) return 503;
        count += 1;
        yield* sleep(40);
        if (!(bug && request.hasHungUp)) count -= 1;
        return 200;
      };
    }),
    setting,
    kind: 'endless-refusal',
    finding: /^endless refusal: after a client hung up during POST \/, 3 times over/,
  },
  'a lock that a crash leaves in Redis for a year, instead of half an hour': {
    service: serving(
      (bug) =>
        function* () {
          if (!(yield* claim('cache/lock', bug ? 365 * 86_400_000 : 1_800_000))) return 429;
          yield* increment('db/usage');
          yield* write('cache/lock', undefined);
          return 200;
        },
    ),
    setting: { ...setting, hasServers: true, ignore: ['cache/lock'], nemesis: { faults: ['kill'] } },
    kind: 'endless-refusal',
    finding: /^endless refusal: after a crash/,
  },
  'a ban that ends after an hour': {
    service: serving((bug, { nowMs }) => {
      let [isBusy, bannedUntilMs] = [false, 0];
      return function* () {
        if (isBusy) bannedUntilMs = bug ? Number.POSITIVE_INFINITY : nowMs() + 3_600_000;
        if (nowMs() < bannedUntilMs) return 429;
        isBusy = true;
        yield* sleep(20);
        isBusy = false;
        return 200;
      };
    }),
    setting,
    kind: 'endless-refusal',
    finding:
      /after two POST \/ ran at the same time, POST \/ still got 429 when the service had been idle for 25 hours/,
  },
  'a limiter behind a rate limit': {
    service: serving((bug, program) => behindRateLimit(10, program, limiter(bug, 4))),
    setting,
    kind: 'endless-refusal',
    finding: /^endless refusal: after 20 POST \/ ran at the same time/,
  },
  'a limiter behind a login that lasts eight seconds': {
    service: (bug) => behindLogin(8_000, () => limiter(bug, 4)),
    setting: withLogin,
    kind: 'endless-refusal',
    finding:
      /after 20 POST \/ ran at the same time, POST \/ still got 429 when the service had been idle for 25 hours/,
  },
  'a service that a burst leaves broken': {
    service: serving((bug) => limiter(bug, 8, 500)),
    setting,
    kind: 'endless-refusal',
    finding: /^endless refusal: after 20 POST \/ ran at the same time, POST \/ still got 500/,
  },

  'a seed that replicas write when they start': {
    service: (bug) => () => ({
      *start() {
        yield* sleep(6_000);
        yield* seed(bug);
      },
      handlers: { send: () => 200 },
    }),
    setting: replicated,
    kind: 'start-up',
    finding: /^start-up race: after api1 and api2 started together, shared\/seeds had/,
  },
  'a seed that is written a second after listening': {
    service: (bug) => () => {
      function* later(): Steps {
        yield* sleep(1_000);
        yield* seed(bug);
      }
      return {
        *start() {
          yield* write('shared/started', 1);
          yield* spawn(later());
        },
        handlers: { send: () => 200 },
      };
    },
    setting: replicated,
    kind: 'start-up',
    finding: /^start-up race: after api1 and api2 started together, shared\/seeds had/,
    isKept: true,
  },
  'a replica that has lost a race at its start': {
    service: (bug) => () => {
      let isBroken = false;
      return {
        *start() {
          if (!(yield* read('shared/data')) && !(yield* claim('shared/data'))) isBroken = bug;
        },
        handlers: { send: () => (isBroken ? 500 : 200) },
      };
    },
    setting: replicated,
    kind: 'start-up',
    finding: /^start-up race: after api1 and api2 started together, POST \/ returned 500/,
  },
});

test('a pass lists its bursts, its start-ups and the limits that it has not reached', async () => {
  const { outcomes, scenario } = await sweepOf(serving(() => quota(false, 500, 429))(false), replicated);
  expect(
    coveredLines({ sweep: { outcomes }, scenario, findings: [], plugins: [reportPlugin] } as never).slice(
      1,
      3,
    ),
  ).toEqual([
    'also tried: bursts of 20 for 1 request, and the recovery from them; the start-up of api (it writes nothing)',
    expect.stringContaining('limits that 110 requests did not reach (send);'),
  ]);
});

test('a pass names the write whose last unit it has found', async () => {
  const { outcomes } = await sweepOf(serving((bug) => quota(bug, 30))(false), setting);
  expect(raceCoveragesOf(outcomes).flatMap(({ limited }) => limited)).toEqual(['send']);
});

test.each([
  ['a concurrency limit', 'passed', limiter],
  ['a rate limit', 'inconclusive', quota],
])('a write that only meets %s is %s', async (_, verdict, limit) => {
  const service = serving((bug) => limit(bug, 15, 429))(false);
  expect((await sweepOf(service, { requests: { send: 'POST /' } })).verdict).toBe(verdict);
});

test('a session that ends during a collision is no race', async () => {
  function* slow(): Steps<Reply> {
    yield* sleep(200);
    return 200;
  }
  const { verdict, notCompared } = await sweepOf(
    behindLogin(3_000, () => slow),
    withLogin,
  );
  expect(verdict).toBe('passed');
  expect(notCompared).toContainEqual({ reason: 'expired', path: ['send'] });
});

test('it does not matter which replica has won what when they start', async () => {
  const service: Service = ({ id }) => ({
    *start() {
      for (const place of ['shared/migrated', 'shared/leader'])
        yield* update<string>(place, (owner) => owner || id);
    },
    handlers: { send: () => 200 },
  });
  const { verdict, coverage } = await sweepOf(service, replicated);
  expect(verdict).toBe('passed');
  expect(coverage.startUps.api).toBeGreaterThan(1);
});

test('a limit is reached although another one refuses the request first', async () => {
  const service: Service = () => {
    const copies: number[] = [];
    let loans = 0;
    return {
      handlers: {
        add: () => [200, { id: copies.push(2) - 1 }],
        *borrow({ values }) {
          const book = Number(values.book);
          if (loans >= 3) return 422;
          if (copies[book] === 0) return 409;
          copies[book]! -= 1;
          yield* sleep(20);
          loans += 1;
          return [200, {}];
        },
      },
    };
  };
  const { findings } = await sweepOf(service, {
    requests: { add: { request: 'POST /books', capture: { book: '$.id' } }, borrow: 'POST /loans/{book}' },
  });
  expect(findings[0]?.message).toContain('the second gets 422');
});
