/** Which races of two requests the search finds in services in memory, and which designs it accepts. */

import { describe, expect, test } from 'vitest';
import { coveredLines } from '../../../reports/words/covered.ts';
import { replayExperiments } from '../../races/replay.ts';
import { resultsOf } from '../../races/results.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { describePairs, type Pair } from './memory/pairs.ts';
import type { Process, Reply, Service, Steps } from './memory/steps.ts';
import {
  claim,
  increment,
  mutex,
  read,
  remove,
  send,
  shared,
  sleep,
  spawn,
  update,
  write,
} from './memory/steps.ts';
import { regressionVerdictOf, sweepOf, systemOf } from './memory/sweep.ts';

/** Changes a state only if it is the expected one. */
function* move(name: unknown, from: unknown, to: unknown): Steps<Reply> {
  if ((yield* read(`api/${name}`)) !== from) return 409;
  yield* write(`api/${name}`, to);
  return [200, { state: to }];
}

/** With the bug, `guarded` lets its tasks overlap. */
const designs =
  (bug: boolean): Service =>
  ({ nowMs, randomId }) => {
    const locked = mutex();
    const guarded = <T>(task: Steps<T>) => (bug ? task : locked(task));
    let [isBusy, version, window] = [false, randomId(), { endMs: 0, used: 0 }];
    function* add(): Steps {
      const count = yield* read('api/count');
      yield* sleep(20);
      yield* write('api/count', count + 1);
    }
    function* addLater(): Steps {
      yield* sleep(300);
      yield* guarded(add());
    }
    const handlers: Process['handlers'] = {
      login: ({ client }) => [200, {}, client],
      create: () => [201, { id: randomId() }],
      pay: ({ values }) => locked(move(values.order, 0, 'paid')),
      ship: ({ values }) => locked(move(values.order, 'paid', 'shipped')),
      refund: ({ values }) => guarded(move(values.order, 'paid', 'refunded')),
      open: () => guarded(move('link', 0, 'used')),
      bonus: ({ cookie }) => guarded(move(cookie, 0, 'granted')),
      *rotate({ cookie }) {
        return (yield* guarded(move(cookie, 0, 'used'))) === 409 ? 409 : [200, {}, randomId()];
      },
      *work() {
        if (isBusy) return bug ? 500 : 503;
        isBusy = true;
        yield* sleep(20);
        isBusy = false;
        return 200;
      },
      'edit/1': () => [200, { version }],
      *'edit/2'({ values }) {
        if (values.version !== version) return 412;
        if (bug) yield* sleep(50);
        version = randomId();
        return 204;
      },
      *send() {
        if (nowMs() >= window.endMs) window = { endMs: nowMs() + 1000, used: 0 };
        const { used } = window;
        if (used >= 1) return 429;
        if (bug) yield* sleep(10);
        window.used = used + 1;
        return 200;
      },
      *add() {
        yield* spawn(addLater());
        return 202;
      },
      *count() {
        return [200, { count: yield* read('api/count') }];
      },
    };
    return { handlers };
  };

const login = ['POST /login'];
const count = 'GET /count';
const steps = { pay: 'POST /pay/{order}', ship: 'POST /ship/{order}', refund: 'POST /refund/{order}' };
const design = { service: designs, kind: 'collision' };
const secondSuccess = /both got 20\d; one at a time, the second gets 4\d\d/;

/** A worker ships an order, unless the customer collects it. With the bug, it does not notice a cancellation. */
const shipping =
  (bug: boolean): Service =>
  () => {
    const change = (from: string, to: string) =>
      update<string>('db/order', (state) => (state === from ? to : state));
    function* work(): Steps {
      for (; ; yield* sleep(500)) {
        if ((yield* read<string>('db/order')) !== 'open') continue;
        if (!bug && (yield* change('open', 'shipped')) !== 'open') continue;
        yield* send('carrier', 'parcel');
        if (bug) yield* write('db/order', 'shipped');
      }
    }
    return {
      start: () => spawn(work()),
      handlers: {
        *order({ values }) {
          const first = values.how === 'collect' ? 'kept' : 'open';
          return (yield* update<string>('db/order', (state) => state || first)) ? 409 : 202;
        },
        *cancel() {
          return (yield* change('open', 'cancelled')) === 'open' ? 200 : 409;
        },
      },
    };
  };

const stampingLater = (answer: (stamps: number) => Reply, finding: RegExp): Pair => ({
  service: (bug) => () => {
    function* stamp(old: number): Steps {
      yield* sleep(800);
      yield* bug ? write('db/stamps', old + 1) : increment('db/stamps');
    }
    function* earn(): Steps<Reply> {
      const stamps = yield* read('db/stamps');
      yield* spawn(stamp(stamps));
      return answer(stamps);
    }
    return { handlers: { earn } };
  },
  setting: { hasServers: true, requests: { earn: 'POST /earn' } },
  kind: 'collision',
  finding,
});

const redeemingLater = (statusIfUsed: number): Pair => ({
  service: (bug) => () => {
    function* markAsUsed(): Steps {
      yield* sleep(800);
      yield* write('db/voucher', 2);
    }
    function* redeem(): Steps<Reply> {
      if (yield* bug ? read('db/voucher') : update('db/voucher', (old) => old || 1)) return statusIfUsed;
      yield* spawn(markAsUsed());
      return 202;
    }
    return { handlers: { redeem } };
  },
  setting: { hasServers: true, requests: { redeem: 'POST /redeem' } },
  kind: 'collision',
  finding: new RegExp(`both got 202; one at a time, the second gets ${statusIfUsed}`),
});

describePairs({
  'a link that a GET uses up': {
    ...design,
    setting: { requests: { open: 'GET /confirm' } },
    finding: secondSuccess,
    requests: /^open open$/,
    isKept: true,
  },
  'a bonus that each user gets once': {
    ...design,
    setting: { login, requests: { bonus: 'POST /bonus' } },
    finding: secondSuccess,
    requests: /^bonus bonus$/,
  },
  'a cookie that works once': {
    ...design,
    setting: { login, requests: { rotate: 'POST /rotate' } },
    finding: secondSuccess,
    requests: /rotate rotate$/,
  },
  '500 instead of 503 under contention': {
    ...design,
    setting: { requests: { work: { request: 'POST /exclusive', status: 200 } } },
    finding: /got 500; one at a time, it gets 200/,
    requests: /^work work$/,
  },
  'a random version that is read and sent back': {
    ...design,
    setting: {
      requests: {
        edit: [
          { request: 'GET /doc', capture: { version: '$.version' } },
          { request: 'PUT /doc', headers: { 'if-match': '{version}' } },
        ],
      },
    },
    finding: secondSuccess,
    requests: /edit\/2 edit\/2$/,
  },
  'a request that needs two others before it': {
    ...design,
    setting: { requests: { create: { request: 'POST /orders', capture: { order: '$.id' } }, ...steps } },
    finding: /one at a time, .* gets 409/,
    requests: /^create pay (ship refund|refund \w+)$/,
  },
  'a rate limiter': {
    ...design,
    setting: { requests: { send: 'POST /limited' } },
    finding: secondSuccess,
    requests: /^send send$/,
  },
  'a write that is finished in the background': {
    ...design,
    setting: { requests: { add: { request: 'POST /later', background: true }, count } },
    finding: /api\/count had "1"; one at a time, it has "2"/,
    requests: /^add add$/,
  },
  'another response of an eventually consistent service': {
    ...design,
    setting: { consistency: 'eventual', requests: { bonus: 'POST /bonus', count } },
    finding: secondSuccess,
    requests: /^bonus bonus$/,
  },

  // The two requests do not reach the lock in step, and one switch is harmless, since it only lets one run before the other.
  'a lock that is checked and taken in two steps': {
    service: (bug) => () => {
      function* mark(flag: number): Steps<Reply> {
        if (yield* read('cache/lock')) return 409;
        if (bug) yield* write('cache/lock', 1, 5_000);
        else if (!(yield* claim('cache/lock', 5_000))) return 409;
        yield* write('db/order', (yield* read('db/order')) | flag);
        yield* remove('cache/lock');
        return 200;
      }
      function* pack(): Steps<Reply> {
        for (const table of ['db/address', 'db/carrier']) yield* read(table);
        return yield* mark(2);
      }
      return { handlers: { pay: () => mark(1), pack } };
    },
    setting: { hasServers: true, requests: { pay: 'POST /pay', pack: 'POST /pack' } },
    kind: 'collision',
    finding: /db\/order had value: \d; one at a time, it has value: 3/,
  },
  'a write after the response, which the scenario does not declare': stampingLater(
    () => 202,
    /db\/stamps had value: 1; one at a time, it has value: 2/,
  ),
  'a write after a response that shows what was read': stampingLater(
    (stamps) => [202, { stamps }],
    /both got stamps: 0; one at a time, the second gets stamps: 1/,
  ),
  'a voucher that is only marked as used after the response': redeemingLater(409),
  'such a voucher, if a second attempt is no error': redeemingLater(200),
  'a stale fill of a cache, behind settings that are loaded once': {
    service: (bug) => () => {
      const settings = shared(() => read('db/settings'));
      let [cached, generation] = [undefined as number | undefined, 0];
      const locked = mutex();
      function* load(): Steps<Reply> {
        yield* settings();
        const [began, edition] = [generation, cached ?? (yield* read('db/banner'))];
        if (bug || began === generation) cached = edition;
        return [200, { edition }];
      }
      function* publish(): Steps<Reply> {
        yield* settings();
        yield* increment('db/banner');
        [cached, generation] = [undefined, generation + 1];
        return 200;
      }
      return { handlers: { show: () => locked(load()), publish } };
    },
    setting: { hasServers: true, requests: { publish: 'POST /', show: 'GET /' } },
    kind: 'collision',
    finding: /returned edition: 0; one at a time, it returns edition: 1/,
  },
  'a defect behind the last listed value of a variable': {
    service: (bug) => () => ({
      handlers: {
        *pay({ values }) {
          const hasBug = bug && values.method === 'voucher';
          const old = yield* read('db/account');
          yield* update('db/account', (now) => (hasBug ? old : now) + 1);
          return 200;
        },
      },
    }),
    setting: {
      hasServers: true,
      variables: { method: ['card', 'cash', 'cheque', 'transfer', 'debit', 'voucher'] },
      requests: { pay: { request: 'POST /pay', json: { method: '{method}' } } },
    },
    kind: 'collision',
    finding: /db\/account had value: 1; one at a time, it has value: 2/,
  },
  'a loser that releases the lock, which lets a third request in': {
    isKept: true,
    service: (bug) => () => {
      const unless = (other: string, own: string) =>
        function* (): Steps<Reply> {
          const isHolder = (yield* update('cache/lock', (old) => old || 1)) === 0;
          const isAllowed = isHolder && (yield* read(other)) === 0;
          if (isAllowed) yield* write(own, 1);
          if (isHolder || bug) yield* write('cache/lock', undefined);
          return isAllowed ? 200 : 409;
        };
      return { handlers: { sell: unless('db/lent', 'db/sold'), lend: unless('db/sold', 'db/lent') } };
    },
    setting: { hasServers: true, requests: { sell: 'POST /sell', lend: 'POST /lend' } },
    kind: 'collision',
    finding: /^race condition/,
    requests: /^\w+ \w+ \w+$/,
  },
  'a cancellation that meets the worker which ships the order': {
    isKept: true,
    service: shipping,
    setting: {
      hasServers: true,
      mocks: { carrier: {} },
      requests: { order: { request: 'POST /order', background: true }, cancel: 'POST /cancel' },
    },
    kind: 'worker',
    finding: /POST \/cancel/,
  },
  'a cancellation and a worker that both find a lock free': {
    isKept: true,
    service: (bug) => () => {
      function* closeAs(status: string): Steps<number> {
        while (yield* bug ? read('cache/lock') : update('cache/lock', (old) => old || 1)) yield* sleep(20);
        yield* write('cache/lock', 1);
        const isOpen = String(yield* read('db/order')) === 'new';
        if (isOpen && status === 'shipped') yield* increment('db/parcels');
        if (isOpen) yield* write('db/order', status);
        yield* write('cache/lock', undefined);
        return isOpen ? 200 : 409;
      }
      function* work(): Steps {
        for (;;) {
          yield* sleep(500);
          if (String(yield* read('db/order')) === 'new') yield* closeAs('shipped');
        }
      }
      function* order(): Steps<Reply> {
        return (yield* update<unknown>('db/order', (old) => old || 'new')) ? 409 : 202;
      }
      return { handlers: { order, cancel: () => closeAs('cancelled') }, start: () => spawn(work()) };
    },
    setting: {
      hasServers: true,
      requests: { order: { request: 'POST /order', background: true }, cancel: 'POST /cancel' },
    },
    kind: 'worker',
    finding: /POST \/cancel/,
  },
  'a cancellation that meets a job which only the second listed value queues': {
    service: shipping,
    setting: {
      hasServers: true,
      mocks: { carrier: {} },
      variables: { how: ['collect', 'ship'] },
      requests: { order: 'POST /order/{how}', cancel: 'POST /cancel' },
    },
    kind: 'worker',
    finding: /POST \/cancel/,
  },
});

test('a pass names the requests that have met a worker', async () => {
  const requests = { order: 'POST /order', cancel: 'POST /cancel' };
  const { outcomes, scenario } = await sweepOf(shipping(false), {
    hasServers: true,
    mocks: { carrier: {} },
    requests,
  });
  expect(
    coveredLines({ sweep: { outcomes }, scenario, findings: [], plugins: [reportPlugin] } as never)[1],
  ).toMatch(/cancel.*worker/);
});

test.each([
  ['from the start', []],
  ['after reads have warmed a pool', [['c1', 'c2'].map((client) => ({ client, f: 'show' }))]],
])(
  'a single experiment finds out by itself that reads also record the peak of requests in flight, %s',
  async (_, state) => {
    const service: Service = () => {
      let running = 0;
      function* handle(): Steps<Reply> {
        const inFlight = ++running;
        yield* update('cache/peak', (peak) => Math.max(peak, inFlight));
        running -= 1;
        return 200;
      }
      return { handlers: { add: handle, show: handle } };
    };
    const round = ['c1', 'c2', 'c3'].map((client) => ({ client, f: 'add' }));
    const setting = {
      hasServers: true,
      requests: { add: 'POST /', show: 'GET /' },
      experiment: { kind: 'collision', state, round },
    };
    const system = systemOf(service, setting);
    const { verdict, methodResults } = await replayExperiments(system, '1', system.launch);
    expect(verdict).toBe('passed');
    expect(resultsOf({ methodResults }).notCompared).toContainEqual({
      reason: 'gauge',
      path: ['cache/peak'],
    });
  },
);

test('a pass says so if a request could not meet a worker, since it must follow another one after the job is queued', async () => {
  const service: Service = ({ randomId }) => {
    function* work(): Steps {
      for (; ; yield* sleep(500)) if ((yield* read('cache/queued')) > 0) yield* update('db/job', () => 1);
    }
    return {
      start: () => spawn(work()),
      handlers: {
        *queue() {
          yield* write('cache/queued', 1);
          return [202, { job: randomId() }];
        },
        confirm: () => [200, { token: randomId() }],
        *cancel() {
          yield* update('cache/queued', () => 0);
          yield* read('db/job');
          return 200;
        },
      },
    };
  };
  const requests = {
    queue: { request: 'POST /jobs', background: true, capture: { job: '$.job' } },
    confirm: { request: 'POST /jobs/{job}', capture: { token: '$.token' } },
    cancel: 'POST /cancel/{token}',
  };
  const { notCompared } = await sweepOf(service, { hasServers: true, requests });
  expect(notCompared).toContainEqual({ reason: 'worker-steps', path: ['queue × cancel × worker'] });
});

test('a few starts of a service carry all collisions, because its files are put back', async () => {
  const { coverage, outcomes } = await sweepOf(designs(false), {
    variables: { order: ['a', 'b'] },
    requests: steps,
  });
  expect(coverage.collisions).toBeGreaterThan(20);
  expect(outcomes[0]!.processes).toBeLessThan(4);
});

test('a sweep reports each of its races, the worst first', async () => {
  const requests = { work: 'POST /exclusive', open: 'GET /confirm' };
  const { findings } = await sweepOf(designs(true), { requests }, { stopsAtDamage: false });
  expect(findings.map(({ severity }) => severity)).toEqual(['data', 'error']);
});

test('a scenario without a write is inconclusive', async () => {
  const { reasons } = await sweepOf(designs(false), { requests: { count } });
  expect(reasons).toEqual([{ type: 'web/never-worked', writes: [] }]);
});

test('a service that turns down every write with the status 200 proves nothing', async () => {
  const service: Service = ({ randomId }) => {
    const refuse = (): Reply => [200, { success: false, id: randomId() }];
    return { handlers: { deposit: refuse, balance: refuse } };
  };
  const { reasons } = await sweepOf(service, { requests: { deposit: 'POST /', balance: 'GET /' } });
  expect(reasons).toEqual([{ type: 'web/never-worked', writes: ['deposit'] }]);
});

const addAndList = { rounds: 2, requests: { add: 'POST /', list: { request: 'GET /', weight: 0 } } };

test.each(['number', 'id', 'updatedAt'])('a lost update is found in a field called %s', async (field) => {
  const service: Service = () => {
    let count = 0;
    return {
      handlers: {
        list: () => [200, { [field]: count }],
        *add() {
          const old = count;
          yield* sleep(20);
          count = old + 1;
          return 200;
        },
      },
    };
  };
  const [finding] = (await sweepOf(service, addAndList)).findings;
  expect(finding?.violation.evidence).toMatchObject({ differences: [{ field: [field] }] });
  expect(finding?.saved.workload.script).toHaveLength(2);
});

test('ids that skip are accepted under any name, and the outcome says so', async () => {
  const service: Service = () => {
    const items: object[] = [];
    let [count, isBusy] = [0, false];
    return {
      handlers: {
        list: () => [200, items],
        *add() {
          // An attempt that meets another one uses up a number.
          count += isBusy ? 2 : 1;
          const item = { total: count };
          isBusy = true;
          yield* sleep(100);
          isBusy = false;
          items.push(item);
          return [200, item];
        },
      },
    };
  };
  const { verdict, notCompared } = await sweepOf(service, addAndList);
  expect(verdict).toBe('passed');
  expect(notCompared).toContainEqual({ reason: 'id', path: ['add', 'total'] });
});

describe('what a program keeps in memory is not taken for noise, although its files are put back', () => {
  const upTo = (limit: number): Service => {
    return ({ randomId }) => {
      let count = 0;
      function* add(): Steps<Reply> {
        if (count >= limit) return 200;
        yield* write('api/count', limit > 1 ? randomId() : 1);
        count += 1;
        return [200, 'in time'];
      }
      return { handlers: { add } };
    };
  };
  const counter: Service = () => {
    let count = 0;
    function* add(): Steps<Reply> {
      const old = count;
      yield* write('api/count', old + 1);
      count = old + 1;
      return 200;
    }
    return { handlers: { add } };
  };

  test.each([
    ['a counter', counter],
    ['a flag', upTo(1)],
    ['a limit', upTo(5)],
  ])('%s', async (_, service) => {
    expect((await sweepOf(service, { requests: { add: 'POST /' } })).findings).toMatchObject([
      { severity: 'data' },
    ]);
  });
});

describe('a service with Redis and a read', () => {
  const sweepWith = (service: Service) =>
    sweepOf(service, { hasServers: true, requests: { likes: 'GET /', like: 'POST /' } });
  const cachedIn =
    (isLate: boolean): Service =>
    () => {
      let cached: (() => Steps<number>) | undefined;
      const load = () => shared(() => read('cache/likes'));
      return {
        handlers: {
          *likes() {
            const loading = cached ?? load();
            if (isLate) yield* loading();
            cached = loading;
            return [200, yield* loading()];
          },
          *like() {
            yield* increment('cache/likes');
            cached = undefined;
            return 200;
          },
        },
      };
    };

  test('needs no fresh starts if it counts all requests in its store', async () => {
    const { verdict, coverage } = await sweepWith(() => ({
      handlers: {
        *likes() {
          yield* increment('cache/requests');
          return [200, yield* read('cache/likes')];
        },
        *like() {
          yield* increment('cache/requests');
          yield* increment('cache/likes');
          return 200;
        },
      },
    }));
    expect([verdict, coverage.restarted]).toEqual(['passed', []]);
  });

  test('fails if the read fills its cache too late', async () => {
    const { findings } = await sweepWith(cachedIn(true));
    expect(findings[0]?.message).toContain('returned 0; one at a time, it returns 1');
  });

  test('starts afresh for a cached read alone, and says so', async () => {
    const { verdict, outcomes, scenario } = await sweepWith(cachedIn(false));
    expect(verdict).toBe('passed');
    expect(
      coveredLines({ sweep: { outcomes }, scenario, findings: [], plugins: [reportPlugin] } as never),
    ).toContainEqual(expect.stringMatching(/^slow, since .*: likes$/));
  });
});

test('a race has the same name whichever request gets in the way', async () => {
  const service: Service = () => ({
    handlers: {
      *deposit() {
        yield* write('db/account', (yield* read('db/account')) + 5);
        return 200;
      },
      *bonus() {
        yield* increment('db/account');
        return 200;
      },
    },
  });
  const setting = { hasServers: true, requests: { bonus: 'POST /bonus', deposit: 'POST /deposit' } };
  const { findings, coverage } = await sweepOf(service, setting, { stopsAtDamage: false });
  expect(coverage.collided).toContainEqual(['bonus', 'deposit']);
  expect(findings.map(({ name }) => name)).toEqual(['race condition in POST /deposit on db/account']);
});

test('two deletions that both succeed are a warning, unless they store something twice that no request reads', async () => {
  const findingsIf = async (refunds: boolean) => {
    const service: Service = ({ randomId }) => ({
      start: () => write('db/note', 1),
      handlers: {
        *remove() {
          if (!(yield* read('db/note'))) return 404;
          yield* remove('db/note');
          if (refunds) yield* write(`api/refunds/${randomId()}`, 1);
          return 200;
        },
      },
    });
    return (await sweepOf(service, { hasServers: true, requests: { remove: 'DELETE /note' } })).findings;
  };
  expect(await findingsIf(false)).toMatchObject([{ severity: 'warning' }]);
  expect((await findingsIf(true))[0]).toMatchObject({
    severity: 'error',
    violation: { evidence: { changes: [{ place: expect.stringContaining('api/refunds/') }] } },
  });
});

test.each([
  ['a race', {}, 'collision'],
  ['a partial write', { clients: 1, nemesis: { faults: ['kill'] } }, 'fault'],
])('the regression test of %s still fails after statements and a pause are added', async (_, more, kind) => {
  const service =
    (hasDrifted: boolean): Service =>
    () => ({
      handlers: {
        *move() {
          if (hasDrifted) {
            yield* update('db/left', (old) => old);
            yield* sleep(100);
          }
          yield* write('db/left', (yield* read('db/left')) - 1);
          yield* increment('db/right');
          return 200;
        },
      },
    });
  const setting = { hasServers: true, requests: { move: 'POST /' }, ...more };
  const [found] = (await sweepOf(service(false), setting)).findings;
  expect(found?.experiment.kind).toBe(kind);
  expect(await regressionVerdictOf(found!.saved, service(true), setting)).toBe('failed in another schedule');
});
