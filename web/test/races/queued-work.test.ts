/** Runs are only compared once the jobs that their requests have queued are done. */

import { expect, test } from 'vitest';
import { untestedIn } from '../../races/unproven.ts';
import { describePairs } from './memory/pairs.ts';
import type { Service, Steps } from './memory/steps.ts';
import { increment, read, send, sleep, spawn, write } from './memory/steps.ts';
import { sweepOf } from './memory/sweep.ts';

function everySecond(work: () => Steps<unknown>): Steps {
  function* loop(): Steps {
    for (;;) {
      yield* sleep(1000);
      yield* work();
    }
  }
  return spawn(loop());
}

/** An order queues four jobs, and a worker takes one a second. */
const shop =
  (job: (left: number) => Steps<unknown>, meanwhile?: () => Steps<unknown>): Service =>
  () => ({
    handlers: {
      *order() {
        yield* increment('db/jobs', 4);
        return 202;
      },
    },
    *start() {
      if (meanwhile) yield* everySecond(meanwhile);
      yield* everySecond(function* () {
        const left = yield* read('db/jobs');
        if (left > 0) yield* job(left);
      });
    },
  });

function* ship(): Steps {
  yield* send('partner', 'parcel');
  yield* increment('db/jobs', -1);
}

const setting = {
  hasServers: true,
  requests: { order: { request: 'POST /', background: true } },
  mocks: { partner: {} },
};

describePairs({
  'a race that only shows in the last of many jobs': {
    service: (bug) => (program) => ({
      ...shop(ship)(program),
      handlers: {
        *order() {
          // With the bug, two orders that overlap queue a job too many.
          const isAlone = (yield* increment('db/open')) === 0;
          yield* increment('db/jobs', isAlone || !bug ? 4 : 5);
          yield* increment('db/open', -1);
          return 202;
        },
      },
    }),
    setting,
    kind: 'burst',
    finding: /partner got \d+ calls; one at a time, it gets 16/,
  },
});

test('work that never ends makes a sweep inconclusive', async () => {
  const { findings, outcomes } = await sweepOf(
    shop(() => increment('db/tries')),
    setting,
  );
  expect([findings, untestedIn(outcomes, {})]).toEqual([
    [],
    [{ type: 'web/unfinished-work', places: ['db/tries'] }],
  ]);
});

test.each([
  ['a heartbeat', () => increment('db/beats')],
  ['a write that changes nothing', () => write('db/leader', 'api')],
])('%s is no queued work', async (_, meanwhile) => {
  const { findings, outcomes } = await sweepOf(shop(ship, meanwhile), setting);
  expect([findings, untestedIn(outcomes, {})]).toEqual([[], []]);
});
