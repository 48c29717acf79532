/** What crashes, lost connections, failing mocks and impatient clients leave behind in services in memory. */

import { describe, expect, test } from 'vitest';
import { describePairs } from './memory/pairs.ts';
import type { Reply, Service, Steps } from './memory/steps.ts';
import { claim, increment, mutex, read, remove, send, sleep, update, write } from './memory/steps.ts';
import { sweepOf } from './memory/sweep.ts';

const kills = { faults: ['kill'], storage: ['keep'] };

/** With the bug, the two accounts are written one after the other. */
const transfers =
  (bug: boolean): Service =>
  () => ({
    handlers: {
      *move() {
        if (bug) {
          yield* increment('db/left', -1);
          yield* increment('db/right');
        } else yield* increment('db/moved');
        return 200;
      },
      *show() {
        return [200, bug ? [yield* read('db/left'), yield* read('db/right')] : [yield* read('db/moved')]];
      },
    },
  });
const transferring = (nemesis: object = kills) => ({
  hasServers: true,
  requests: { move: 'POST /', show: 'GET /' },
  nemesis,
});

describePairs({
  'a crash between two writes': {
    service: transfers,
    setting: transferring(),
    kind: 'fault',
    finding: /^partial write: after a crash in the middle of POST \/, .* neither finished nor undone/,
    requests: /^move$/,
    isKept: true,
  },
  'a lost connection between two writes': {
    service: transfers,
    setting: transferring({ faults: ['packet'] }),
    kind: 'fault',
    finding: /after a lost connection in the middle of POST \//,
  },
  'a write that is acknowledged and only kept in memory': {
    service: (bug) => () => {
      let count = 0;
      return {
        handlers: {
          *add() {
            if (bug) count += 1;
            else yield* increment('api/count');
            return 200;
          },
          *show() {
            return [200, { count: bug ? count : yield* read('api/count') }];
          },
        },
      };
    },
    setting: { requests: { add: 'POST /', show: 'GET /' }, nemesis: kills },
    kind: 'fault',
    finding: /after a crash right after POST \/, GET \/ returned count: 0/,
  },
  'a call that is repeated after a timeout': {
    service: (bug) => () => ({
      handlers: {
        *pay() {
          try {
            yield* send('bank', 5);
          } catch {
            if (!bug) return 502;
            yield* send('bank', 5);
          }
          return 200;
        },
      },
    }),
    setting: { requests: { pay: 'POST /' }, mocks: { bank: { timeout: '10%' } } },
    kind: 'recovery',
    finding: /^repeated effect: .* but times out, bank has the same call again/,
  },
  'a retry with the same idempotency key': {
    service: (bug) => () => ({
      handlers: {
        *book({ values }) {
          yield* sleep(10);
          yield* update<unknown[]>('db/bookings', (old) => {
            const keys = old || [];
            return !bug && keys.includes(values.uuid) ? old : [...keys, values.uuid];
          });
          return 201;
        },
      },
    }),
    setting: {
      hasServers: true,
      clients: 1,
      requests: { book: { request: 'POST /', headers: { 'idempotency-key': '{uuid}' }, retries: 2 } },
    },
    kind: 'fault',
    finding: /had to be sent again, db\/bookings had/,
  },
  'a write whose client hangs up without any fault': {
    service: (bug) => () => {
      const locked = mutex();
      function* grant(): Steps<Reply> {
        if (yield* read('api/bonus')) return 409;
        yield* sleep(10);
        yield* write('api/bonus', 1);
        return 200;
      }
      return { handlers: { add: () => (bug ? grant() : locked(grant())) } };
    },
    setting: { requests: { add: { request: 'POST /bonus', retries: 1 } } },
    kind: 'collision',
    finding: /both got 200/,
    requests: /^add add$/,
  },
});

describe('a request with two writes', () => {
  test('is not killed on the only server if a majority is assumed to stay up', async () => {
    const { outcomes } = await sweepOf(transfers(true), {
      ...transferring(),
      hasServers: false,
      assumes: { majorityUp: true },
    });
    expect(outcomes[0]!.faults.kill).toBeUndefined();
  });

  test('is not killed by a nemesis that may only pause', async () => {
    const { verdict, outcomes } = await sweepOf(transfers(true), transferring({ faults: ['pause'] }));
    expect([verdict, outcomes[0]!.faults.kill]).toEqual(['passed', undefined]);
  });
});

test.each([
  ['within an hour is only a warning', 3_600_000, 'warning'],
  ['in a year is a failure', 365 * 86_400_000, 'error'],
])('a lock that a crash leaves behind, and that expires %s', async (_, lifetimeMs, severity) => {
  const service: Service = () => ({
    handlers: {
      *add() {
        if (!(yield* claim('cache/lock', lifetimeMs))) return 409;
        yield* increment('db/count');
        yield* remove('cache/lock');
        return 200;
      },
    },
  });
  const { findings } = await sweepOf(service, {
    hasServers: true,
    requests: { add: 'POST /' },
    nemesis: kills,
  });
  expect(findings.map((finding) => finding.severity)).toEqual([severity]);
});

test.each([
  [1, true],
  [30, false],
])('if a repeated request adds %i again, the report offers to ignore that: %s', async (step, isOffered) => {
  function* pay() {
    yield* increment('db/total', step);
    return 200;
  }
  const service = () => ({ start: () => write('db/total', 5), handlers: { pay } });
  const { findings } = await sweepOf(service, {
    hasServers: true,
    requests: { pay: { request: 'POST /', retries: 1 } },
  });
  expect([findings[0]!.kind, findings[0]!.message.includes('write ignore')]).toEqual([
    'unsafe retry',
    isOffered,
  ]);
});
