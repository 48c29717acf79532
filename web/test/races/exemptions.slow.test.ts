/** For each row of the table of exemptions: what it exempts, and what it must still report. */

import { describe, expect, test } from 'vitest';
import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Consistency } from '../../../sim/http/serial-support.ts';
import type { Experiment } from '../../races/experiment.ts';
import { judgeAgreement } from '../../races/judge/agreement.ts';
import { goneAfterWaiting } from '../../races/judge/controls.ts';
import { allExemptions, exemptionTable } from '../../races/judge/exemptions.ts';
import { lacksRepetition } from '../../races/judge/references.ts';
import { violationOf } from '../../races/judge/violation.ts';
import type { Call, Observed } from '../../races/observation.ts';
import { notComparedIn } from '../../races/outcomes.ts';
import type { ExemptionName, Omission } from '../../races/results.ts';
import { added, counted, counter, listing, ok, once, read, times, token } from './behaviours.ts';
import * as steps from './memory/steps.ts';
import { type Setting, sweepOf } from './memory/sweep.ts';
import type { Circumstances, SerialBehaviour } from './observations.ts';
import { access, call, judged, readWriteSetOf, row, seen, verdictOf } from './observations.ts';
import { describeRewritings, type JudgedCase } from './rewritings.ts';

/** For a row that takes effect outside the comparison with serial orders. */
type OtherCase = readonly [
  title: string,
  run: () => Promise<{ readonly verdict: string; readonly omissions: readonly Omission[] }>,
  verdict: string,
];
type Example = JudgedCase | OtherCase;

interface Examples {
  readonly exemptions: readonly [Example, ...Example[]];
  readonly reports: readonly [Example, ...Example[]];
}

const killed = (more: Partial<Call> = {}) => call(502, undefined, { fault: { by: 'kill' }, ...more });
const transfer: SerialBehaviour = (count) =>
  seen([ok], count > 0 ? [...counted(1), row('bank', { n: 1 }, { n: 0 })] : []);

/** A write of the object 7 that has reached some replicas, and a read of it that asks others. */
function replicated(write: Call, written: number[], asked: number[], status = 200, more: Partial<Call> = {}) {
  const readWriteSet = readWriteSetOf(...asked.map((number) => `r db${number}/object`));
  return seen(
    [{ ...write, captured: [7] }],
    written.map((number) => ({ ...row('object', undefined, { id: 7 }), place: `db${number}/object` })),
    { probes: [call(status, undefined, { isRead: true, sent: [7], readWriteSet, ...more })] },
  );
}
const replicating =
  (asked: number[], more: Partial<Call> = {}): SerialBehaviour =>
  (count) =>
    replicated(ok, count > 0 ? [1, 2, 3] : [], asked, count > 0 ? 200 : 404, more);
const disturbed: Call = { ...ok, fault: { by: 'kill' } };

const touched = (atMs: number) => row('session', { at: 0 }, { at: 1_767_225_600_000 + atMs });
const touching: SerialBehaviour = (count, run) =>
  seen([ok], count > 0 ? [touched(1 + run), ...counted(1)] : []);
const secret = (hash: number, name: number) => [row('user', { hash: 0, name: 0 }, { hash, name })];

/** Each new row has a random hash, and names the hash of an earlier row, or else a fixed one. */
const chainOf = (run: number, ...previous: number[]) =>
  seen(
    previous.map(() => ok),
    previous.map((at, id) =>
      row('ledger', undefined, {
        id,
        hash: `hash-${run}-of-${id}`,
        after: at < 0 ? 'the origin' : `hash-${run}-of-${at}`,
      }),
    ),
  );
const chain: SerialBehaviour = (count, run) => chainOf(run, ...times(count, (at) => at - 1));

/** Each copy of a burst extends a date by a day, from the present time on, and answers with the new date. */
const extensionsOf = (atS: number, ...days: number[]) =>
  seen(
    days.map((day) =>
      call(200, { until: new Date(1_767_225_600_000 + atS * 1000 + day * 86_400_000).toISOString() }),
    ),
    [],
    { periodUs: [atS * 1e6, atS * 1e6 + 50_000] },
  );
const extending: SerialBehaviour = (count, run) => extensionsOf(2 * run, ...times(count, (at) => at + 1));

/** The coins of a repetition decide whether a request leaves a trace. Its answer has a time. */
const sampling: SerialBehaviour = (count, run, inTurn) => {
  const readWriteSet = readWriteSetOf(...(inTurn?.flipsCoins ? ['w db/trace'] : []));
  const calls = times(2, () => call(200, { at: run }, { readWriteSet }));
  return seen(calls, counted(count), { hasTossedCoins: true });
};

/** With its usual coins, a request also adds a row to a log. */
const rarelyLogging: SerialBehaviour = (count, _run, inTurn) => {
  const isLogged = count > 0 && !inTurn?.flipsCoins;
  const readWriteSet = isLogged ? [access('w db/log', 0, { syntax: { command: 'insert' } })] : [];
  return seen([call(200, 0, { readWriteSet })], [...counted(count), ...(isLogged ? added('log', 1) : [])], {
    hasTossedCoins: true,
  });
};

const counting: SerialBehaviour = (count) =>
  seen(
    times(count, () => ok),
    counted(count),
  );

const writing = (status: number, output: unknown) =>
  call(status, output, { readWriteSet: readWriteSetOf('w db/usage') });
const done = writing(200, { ok: true });
const confirming: SerialBehaviour = (count) => seen([done, done], counted(count));

const charge: Change = { store: 'call', place: 'bank', after: { body: { amount: 5 } } };
const order = (state: string) => writing(200, { state });
const ordering: SerialBehaviour = (count) => seen([ok, order('open')], counted(count));

const removal = (output?: unknown, more: Partial<Call> = {}) =>
  call(200, output, { idempotence: 'removes', ...more });
const removed = [row('job', { id: 7, text: 'paint' }, undefined)];

const probed = (observation: Observed, status: number) => ({ ...observation, probes: [read(0, status)] });
const probedCounter: SerialBehaviour = (count) => probed(counter(count, 0), 200);
const probedTransfer: SerialBehaviour = (count) => probed(transfer(count, 0), 200);

/** Each request and each probe adds itself to a list. */
function recent(...value: string[]): Observed {
  const noting = () => call(200, 0, { readWriteSet: readWriteSetOf('w cache/recent') });
  return seen([noting(), noting()], [{ store: 'redis', place: 'cache/recent', after: { value } }], {
    probes: [noting()],
  });
}

const cappedList = (title: string, kept: string, usual: string, verdict: string): JudgedCase => [
  title,
  recent(...kept.split(' ')),
  () => recent(...usual.split(' ')),
  verdict,
  { control: ({ probes }) => (probes.length > 0 ? recent('read', 'old') : recent('a', 'old')) },
];

/** Each request and each probe raises the count of a rate limit. */
function limited(count: number, lifetimeMs: number): Observed {
  const counting = () => call(200, 0, { readWriteSet: readWriteSetOf('w cache/rate') });
  const key: Change = {
    store: 'redis',
    place: 'cache/rate',
    after: { value: `${count}`, expires: true },
    lifetimeMs,
  };
  return seen([counting(), counting()], [key], { probes: [counting()] });
}

/** One at a time, the count of a rate limit ends as it has begun. */
function unchangedCount(title: string, old: number, verdict: string): JudgedCase {
  const usual = limited(2, 10_000);
  const changes = [{ ...usual.changes[0]!, before: { value: `${old}`, expires: true } }];
  return [title, { ...usual, changes }, (count) => (count > 0 ? { ...usual, changes: [] } : usual), verdict];
}

const hanging = (count: number): Observed => ({
  ...counter(count, 0),
  probes: [{ ...read(0), operation: { ...read(0).operation, type: 'info', answer: undefined } }],
  hasHung: true,
});

/** A request by itself is rejected after a wait, and before it only if the session is invalid from the beginning. */
const sessionEnding =
  (statusAtOnce: number) =>
  ({ round }: Experiment) =>
    round.length > 0 ? seen([call(statusAtOnce)]) : seen([], [], { probes: [call(401)] });

const entry = (key: string): Change => ({
  store: 'redis',
  place: `cache/${key}`,
  after: { value: 'old', expires: true },
});
const filling = (laterKey: string) =>
  seen([ok, { ...read(0), readWriteSet: readWriteSetOf('w cache/g0') }], [entry('g0')], {
    probes: [{ ...read(0), readWriteSet: readWriteSetOf(`r cache/${laterKey}`) }],
  });

const charged = { readWriteSet: readWriteSetOf('w db/usage') };
const metered = (status: number, n: number) =>
  seen([call(200, 0, charged), call(status, 0, charged)], counted(n + 1), {
    probes: [call(200, 0, charged)],
  });
const visitor = (seenAt: number, coins: number) => [row('user', { seenAt: 0, coins: 9 }, { seenAt, coins })];
const visiting = (calls: Call[], changes: Change[]) => seen(calls, changes, { probes: [read(0)] });

/** Each request is counted in a hash by its status. A purchase may also change the credits there. */
function purchases(statuses: readonly number[], credits: number): Observed {
  const counts = { readWriteSet: readWriteSetOf('w cache/user') };
  const value = {
    views: 1,
    credits: 100 + credits * statuses.length,
    ...Object.fromEntries(statuses.map((status) => [status, 1])),
  };
  return seen(
    statuses.map((status) => call(status, 0, counts)),
    [{ store: 'redis', place: 'cache/user', before: { value: { credits: 100 } }, after: { value } }],
    { probes: [call(200, 0, counts)] },
  );
}
const refusedPurchase = (title: string, credits: number, verdict: string): JudgedCase => [
  title,
  purchases([201, 409], credits),
  (count) => purchases([201, 200].slice(0, count), credits),
  verdict,
];

/** A session notes its first request, even if that is a read. The first write gets a seat. */
const arriving = (first: number, owner?: number) =>
  visiting(
    times(2, () => call(200, 0, { readWriteSet: readWriteSetOf('r db/session') })),
    [
      row('session', { first: null }, { first }),
      ...(owner === undefined ? [] : [row('seat', { owner: null }, { owner })]),
    ],
  );
const arrivingInTurn: SerialBehaviour = (_count, _run, inTurn) =>
  arriving(inTurn?.order[0] ?? 9, inTurn?.order[0]);

/** A worker adds entries to a log in Redis. */
const noting = (...value: string[]) =>
  seen([ok, ok], [{ store: 'redis', place: 'cache/events', after: { value } }], {
    background: readWriteSetOf('w cache/events'),
  });
const notingInTurn = () => noting('done 1', 'empty', 'done 2', 'empty');

/** A seat moves from one list to another, and both expire in half an hour. */
const [taken, put] = [
  { place: 'cache/held', before: { value: ['a', 'b'] }, after: { value: ['b'] } },
  { place: 'cache/basket', after: { value: ['a'] } },
].map((change): Change => ({ store: 'redis', lifetimeMs: 1_800_000, ...change })) as [Change, Change];
const attempts: Change = { ...put, place: 'cache/attempts', after: { value: '1' } };
const changing =
  (...changes: Change[]): SerialBehaviour =>
  (count) =>
    seen([ok], count > 0 ? changes : []);

const lock: Change = {
  store: 'redis',
  place: 'cache/lock',
  after: { value: '1', expires: true },
  lifetimeMs: 90_000,
};
/** A crash leaves a key that an earlier request has looked at. */
const locking = (key: Change) =>
  seen([killed()], [key], { earlier: [call(200, 0, { readWriteSet: readWriteSetOf('r cache/lock') })] });

const logFile = (sides: Partial<Change>): Change => ({ store: 'file', place: 'api/log.txt', ...sides });
const leaving = (sides: Partial<Change>) =>
  seen([killed()], [logFile(sides)], {
    earlier: [call(200, 0, { readWriteSet: readWriteSetOf('r api/log.txt') })],
  });
const appending = changing(logFile({ after: { text: '1\n' } }));

/** Two replicas answer a read twice each, after a write that stores the price 7 and without it. */
const agreementOf =
  (after: readonly unknown[], before: readonly unknown[], consistency: Consistency = 'relaxed') =>
  async () => {
    const readsOf = (answers: readonly unknown[]) =>
      [...answers, ...answers].map((answer, at): Call => {
        const { operation, ...rest } = read(answer);
        return { ...rest, operation: { ...operation, value: { replica: `api${(at % 2) + 1}` } } };
      });
    const write = call(204, undefined, { body: { price: 7 } });
    const { unexplained, omissions } = judgeAgreement(
      seen([write], [row('product', { price: 5 }, { price: 7 })], { probes: readsOf(after) }),
      { controls: [seen([], [], { probes: readsOf(before) })] },
      { consistency, ignore: [] },
    );
    return { verdict: unexplained.length > 0 ? 'data' : 'passed', omissions };
  };

/** The survey and the bench apply some rows, so those need a service. */
const searchOf = (service: steps.Service, setting: Setting) => async () => {
  const { verdict, findings, notCompared } = await sweepOf(service, setting);
  return { verdict: findings[0]?.severity ?? verdict, omissions: notCompared };
};

/** Each replica keeps the price for some time, and the scenario allows for a second. */
const cachingFor = (ms: number) =>
  searchOf(
    ({ nowMs }) => {
      let cached = { price: () => steps.read('db/price'), untilMs: 0 };
      return {
        handlers: {
          *show() {
            if (nowMs() >= cached.untilMs)
              cached = { price: steps.shared(() => steps.read('db/price')), untilMs: nowMs() + ms };
            return [200, { price: yield* cached.price() }];
          },
          *raise() {
            yield* steps.increment('db/price');
            return 200;
          },
        },
      };
    },
    { count: 2, hasServers: true, requests: { show: { request: 'GET /', stale: '1s' }, raise: 'POST /' } },
  );

/** A timer notes the time in `db/heartbeat`. With a place, each request also counts there in two steps. */
const beating = (place?: string) =>
  searchOf(
    ({ nowMs }) => {
      function* beat(): steps.Steps {
        for (; ; yield* steps.sleep(1_000)) yield* steps.write('db/heartbeat', nowMs());
      }
      function* add(): steps.Steps<steps.Reply> {
        yield* steps.increment('db/usage');
        if (place) yield* steps.write(place, (yield* steps.read(place)) + 1);
        return 200;
      }
      return { start: () => steps.spawn(beat()), handlers: { add } };
    },
    { hasServers: true, requests: { add: 'POST /' } },
  );

/** Half of all reads add a row to `db/trace`, by chance. A write either counts in one step, or rewrites that table in two. */
const tracing = (rewrites: boolean) =>
  searchOf(
    ({ randomId }) => ({
      handlers: {
        *show() {
          if (Number.parseInt(randomId(), 16) % 2 === 0) yield* steps.insert('db/trace', 'a read');
          return [200, { n: yield* steps.read('db/usage') }];
        },
        *add() {
          if (!rewrites) yield* steps.increment('db/usage');
          else
            yield* steps.write('db/trace', [...((yield* steps.read<string[]>('db/trace')) || []), 'a write']);
          return 200;
        },
      },
    }),
    { hasServers: true, requests: { show: 'GET /', add: 'POST /' } },
  );

/** A request that has taken more than 200 ms adds a row to `db/events`, unless it is the health check. */
const loggingSlowRequests = (write: () => steps.Steps<number>) =>
  searchOf(
    ({ nowMs }) => {
      function* timed(work: steps.Steps<number>): steps.Steps<steps.Reply> {
        const [startMs, n] = [nowMs(), yield* work];
        if (nowMs() - startMs > 200) yield* steps.insert('db/events', 'a request');
        return [200, { n }];
      }
      function* health(): steps.Steps<steps.Reply> {
        return [200, { ok: yield* steps.read('db/settings') }];
      }
      function* usage(): steps.Steps<number> {
        yield* steps.read('db/settings');
        return yield* steps.read('db/usage');
      }
      return { handlers: { health, show: () => timed(usage()), add: () => timed(write()) } };
    },
    { hasServers: true, requests: { health: 'GET /health', show: 'GET /', add: 'POST /' } },
  );

function* grantBonus(): steps.Steps<number> {
  if (yield* steps.read('db/usage')) return 1;
  yield* steps.insert('db/events', 'a bonus');
  yield* steps.write('db/usage', 1);
  return 1;
}

const lostIncrement = (entry: string, verdict: string): JudgedCase => [
  `a lost increment of usage.n with ignore: [${entry}]`,
  seen([ok, ok], counted(1)),
  counter,
  verdict,
  { ignore: [entry] },
];

/** If a row is asked about differences, the first example that it exempts must be reported without that row. */
const examples: Partial<Record<ExemptionName, Examples>> = {
  ignored: {
    exemptions: [
      lostIncrement('n', 'passed'),
      lostIncrement('usage.n', 'passed'),
      lostIncrement('db/usage', 'passed'),
      lostIncrement('db/us*', 'passed'),
    ],
    reports: [lostIncrement('usage', 'data'), lostIncrement('other.n', 'data')],
  },
  stale: {
    exemptions: [['a cache that is stale for as long as declared', cachingFor(900), 'passed']],
    reports: [['a cache that is stale for longer', cachingFor(60_000), 'data']],
  },
  varying: {
    exemptions: [
      ['a time that differs in each serial run', touching(1, 7), touching, 'passed'],
      ['a chain with other hashes', chainOf(9, -1, 0, 1), chain, 'passed'],
      ['the dates of a burst in any order', extensionsOf(900, 3, 1, 4, 2), extending, 'passed'],
      ['a time in requests that toss coins', sampling(2, 9), sampling, 'passed'],
    ],
    reports: [
      [
        'an old random value that is written back',
        seen([ok, ok], secret(0, 1)),
        (_, run) => seen([ok, ok], secret(run + 1, 1)),
        'data',
      ],
      ['a chain that forks', chainOf(9, -1, 0, 0), chain, 'data'],
      ['a chain that forks at its origin', chainOf(9, -1, -1), chain, 'data'],
      ['a date that two copies of a burst both get', extensionsOf(900, 3, 1, 2, 2), extending, 'data'],
      [
        'a lost increment in requests that toss coins',
        { ...sampling(2, 9), changes: counted(1) },
        sampling,
        'data',
      ],
    ],
  },
  id: {
    exemptions: [['ids that skip a number', listing(3, 1), () => listing(1, 2), 'passed']],
    reports: [
      ['an id that two requests get', listing(1, 1), () => listing(1, 2), 'data'],
      [
        'running totals that both build on the same one',
        listing(1100, 993),
        (_count, _run, inTurn) => listing(inTurn?.order[0] === 0 ? 1100 : 993, 1093),
        'data',
      ],
    ],
  },
  replica: {
    exemptions: [
      [
        'the name of a replica',
        agreementOf(
          [
            { price: 7, by: 'a' },
            { price: 7, by: 'b' },
          ],
          [
            { price: 5, by: 'a' },
            { price: 5, by: 'b' },
          ],
        ),
        'passed',
      ],
    ],
    reports: [
      [
        'an old price in a page that names its replica',
        agreementOf(['7 by a', '5 by b'], ['5 by a', '5 by b']),
        'data',
      ],
    ],
  },
  order: {
    exemptions: [
      [
        'a list in another order',
        agreementOf(
          [
            [5, 7],
            [7, 5],
          ],
          [[5], [5]],
        ),
        'passed',
      ],
    ],
    reports: [
      [
        'the same with strict consistency',
        agreementOf(
          [
            [5, 7],
            [7, 5],
          ],
          [[5], [5]],
          'strict',
        ),
        'data',
      ],
      ['a list that lacks an element', agreementOf([[5, 7], [5]], [[5], [5]]), 'data'],
    ],
  },
  ambient: {
    exemptions: [['a heartbeat', beating(), 'passed']],
    reports: [['a lost increment next to a heartbeat', beating('db/visits'), 'data']],
  },
  sampled: {
    exemptions: [
      [
        'a crash before a row that is only added by chance',
        seen([killed()], counted(1)),
        rarelyLogging,
        'passed',
      ],
      ['a table that gets a sample of the reads', tracing(false), 'passed'],
      [
        'a table that gets the slow requests',
        loggingSlowRequests(() => steps.increment('db/usage')),
        'passed',
      ],
    ],
    reports: [
      [
        'a crash before such a row, if a request reads it',
        seen([killed()], counted(1), { earlier: [read(0)] }),
        rarelyLogging,
        'data',
      ],
      ['a lost row in such a table, if a request reads it', tracing(true), 'data'],
      ['a second bonus in a table that also gets the slow requests', loggingSlowRequests(grantBonus), 'data'],
    ],
  },
  overload: {
    exemptions: [
      [
        'server errors in a burst that have no effect',
        seen([ok, call(500), call(503), ok], counted(2)),
        counting,
        'passed',
      ],
    ],
    reports: [
      [
        'a server error in a burst that has an effect',
        seen([ok, call(500), ok], counted(3)),
        counting,
        'data',
      ],
    ],
  },
  error: {
    exemptions: [
      ['a crash before any effect', seen([killed()]), transfer, 'passed'],
      ['a crash after all effects', seen([killed()], [...transfer(1, 0).changes]), transfer, 'passed'],
    ],
    reports: [
      [
        'a server error without a fault, although it leaves the data right',
        seen([ok, call(500)], counted(1)),
        token,
        'error',
      ],
      [
        'a crash that only empties a list',
        seen([killed()], [row('cart', { items: [1] }, { items: [] })]),
        (count) =>
          seen([ok], count > 0 ? [row('cart', { items: [1] }, { items: [] }), ...added('order', 1)] : []),
        'data',
      ],
    ],
  },
  'soft-refusal': {
    exemptions: [
      ['200 with { ok: false }', seen([done, call(200, { ok: false })], counted(1)), confirming, 'passed'],
      [
        '{ ok: false } with a row in a table that is ignored',
        seen(
          [
            done,
            call(200, { ok: false }, { readWriteSet: readWriteSetOf('w db/trace'), ignore: ['db/trace'] }),
          ],
          counted(1),
        ),
        confirming,
        'passed',
      ],
      [
        '202 while a duplicate is in progress',
        seen([done, call(202, { state: 'in progress' })], counted(1)),
        confirming,
        'passed',
      ],
    ],
    reports: [
      ['a missing effect with an empty body', seen([done, call(200)], counted(1)), confirming, 'data'],
      ['a missing effect with an empty object', seen([done, call(200, {})], counted(1)), confirming, 'data'],
      ['a missing effect with the body null', seen([done, call(200, null)], counted(1)), confirming, 'data'],
      [
        '{ ok: false } with an effect',
        seen([done, writing(200, { ok: false })], counted(2)),
        confirming,
        'data',
      ],
      [
        '202 with an effect',
        seen([done, writing(202, { state: 'in progress' })], counted(2)),
        confirming,
        'data',
      ],
      [
        '{ ok: false } with an effect that no statement shows',
        seen([done, call(200, { ok: false })], counted(2)),
        confirming,
        'data',
      ],
      [
        'a lost increment whose answers have random words',
        seen(
          ['kiwi', 'plum'].map((code) => writing(200, { code })),
          counted(1),
        ),
        (count, run) =>
          seen(
            ['x', 'y'].map((letter) => writing(200, { code: letter.repeat(run + 1) })),
            counted(count),
          ),
        'data',
      ],
    ],
  },
  refusal: {
    exemptions: [['a refusal without an effect', seen([ok, call(409)], counted(1)), counter, 'passed']],
    reports: [
      ['a refusal with an effect', seen([ok, call(429)], counted(2)), counter, 'data'],
      [
        'a refusal with an extra call to a mock',
        seen([ok, call(409)], [charge, charge]),
        once(ok, 409, [charge]),
        'data',
      ],
    ],
  },
  retry: {
    exemptions: [
      [
        'a retry that takes effect once',
        seen([call(208, 'again', { wasRepeated: true })], counted(1)),
        counter,
        'passed',
      ],
    ],
    reports: [
      ['a retry that takes effect twice', seen([{ ...ok, wasRepeated: true }], counted(2)), counter, 'data'],
    ],
  },
  overlap: {
    exemptions: [
      ['a read that sees a part of a write', seen([ok, read('half')]), () => seen([ok, ok]), 'passed'],
    ],
    reports: [
      [
        'the same with strict consistency',
        seen([ok, read('half')]),
        () => seen([ok, ok]),
        'data',
        { consistency: 'strict' },
      ],
      [
        'a read that is only allowed during a write',
        seen([ok, read('secret')]),
        (_count, _run, inTurn) => seen(inTurn!.order.map((index) => [ok, read(0, 401)][index])),
        'data',
      ],
      ['a read that breaks down during a write', seen([ok, read(0, 500)]), () => seen([ok, ok]), 'error'],
    ],
  },
  'mid-job': {
    exemptions: [
      [
        'an answer that shows a job half done',
        seen([ok, order('packing')], counted(2)),
        ordering,
        'passed',
        { kind: 'worker' },
      ],
    ],
    reports: [
      [
        'the same with a lost increment',
        seen([ok, order('packing')], counted(1)),
        ordering,
        'data',
        { kind: 'worker' },
      ],
      [
        'a success that is only possible in the middle of a job',
        seen([ok, ok], counted(1)),
        once(ok, 409, counted(1)),
        'data',
        { kind: 'worker' },
      ],
    ],
  },
  'second-success': {
    exemptions: [
      [
        'two deletions that both succeed',
        seen([removal(), removal()], removed),
        once(removal(), 404, removed),
        'warning',
      ],
      [
        'two logouts that both remove one session',
        seen([ok, call(200)], removed),
        once(ok, 401, removed),
        'warning',
      ],
    ],
    reports: [
      [
        'two deletions that both hand out a job',
        seen([removal('paint'), removal('paint')], removed),
        once(removal('paint'), 404, removed),
        'data',
      ],
      [
        'a link that is removed, and signs in twice',
        seen([call(200, { jwt: 8 }), call(200, { jwt: 9 })], removed),
        (count, run) => once(call(200, { jwt: run }), 401, removed)(count, run),
        'data',
      ],
    ],
  },
  hung: {
    exemptions: [['a later read that hangs', hanging(2), probedCounter, 'passed']],
    reports: [
      ['a lost increment before a read that hangs', hanging(1), probedCounter, 'data'],
      [
        'a later read that gets no response without a hang',
        { ...hanging(2), hasHung: false },
        probedCounter,
        'data',
      ],
    ],
  },
  throttled: {
    exemptions: [['a later read that gets 429', probed(counter(2, 0), 429), probedCounter, 'passed']],
    reports: [
      ['a later read that gets 500', probed(counter(2, 0), 500), probedCounter, 'data'],
      ['a lost increment before a read that gets 429', probed(counter(1, 0), 429), probedCounter, 'data'],
    ],
  },
  rejected: {
    exemptions: [
      ['a read that gets 401 after a crash', probed(seen([killed()]), 401), probedTransfer, 'passed'],
    ],
    reports: [
      ['a read that gets 401 after a collision', probed(counter(2, 0), 401), probedCounter, 'data'],
      ['a read that gets 404 after a crash', probed(seen([killed()]), 404), probedTransfer, 'data'],
    ],
  },
  expired: {
    exemptions: [
      [
        'a session that ends before the second request of a serial run',
        counter(2, 0),
        token,
        'passed',
        { control: sessionEnding(200) },
      ],
      [
        'a session that ends before a later read',
        probed(counter(2, 0), 401),
        probedCounter,
        'passed',
        { control: sessionEnding(200) },
      ],
    ],
    reports: [
      [
        'a lost increment before a read whose session has ended',
        probed(counter(1, 0), 401),
        probedCounter,
        'data',
        { control: sessionEnding(200) },
      ],
      ['a token that works twice, and does not end with time', counter(2, 0), token, 'data'],
      [
        'a request that is also rejected without any wait',
        counter(2, 0),
        token,
        'data',
        { control: sessionEnding(401) },
      ],
    ],
  },
  dead: {
    exemptions: [
      [
        'a late entry of a cache that is no longer looked up',
        filling('g1'),
        () => ({ ...filling('g1'), changes: [] }),
        'passed',
      ],
    ],
    reports: [
      [
        'a late entry of a cache that is still looked up',
        filling('g0'),
        () => ({ ...filling('g0'), changes: [] }),
        'data',
      ],
    ],
  },
  routine: {
    exemptions: [
      [
        'a refusal that is counted as every request is',
        metered(409, 2),
        (count) => metered(200, count),
        'passed',
      ],
      refusedPurchase('a refusal that is counted by its status', 0, 'passed'),
    ],
    reports: [
      refusedPurchase('a refusal that takes credits from a hash in which reads are counted', -1, 'data'),
      [
        'a crash that leaves a column changed beside one that reads set',
        visiting([killed()], visitor(1, 4)),
        (count) => visiting([ok], count > 0 ? [...visitor(1, 4), ...counted(1)] : visitor(1, 9)),
        'data',
      ],
      [
        'a lost count of two requests that both get through',
        metered(200, 1),
        (count) => metered(200, count),
        'data',
      ],
    ],
  },
  arrival: {
    exemptions: [
      [
        'a session that names the request which got the lock second',
        arriving(1, 0),
        arrivingInTurn,
        'passed',
      ],
    ],
    reports: [
      ['a session that names neither request', arriving(7, 0), arrivingInTurn, 'data'],
      [
        'two tables that follow different orders, if reads change neither',
        { ...arriving(1, 0), probes: [] },
        arrivingInTurn,
        'data',
      ],
    ],
  },
  capped: {
    exemptions: [
      cappedList('a capped list that has dropped the other request', 'read a', 'read b', 'passed'),
    ],
    reports: [
      cappedList('an entry that no request adds one at a time', 'read c', 'read b', 'data'),
      cappedList('an entry that is there twice', 'a a', 'read b', 'data'),
      cappedList('an old entry that was added again', 'old old', 'read b', 'data'),
      cappedList('a wrong entry in a list that has dropped none', 'read a a', 'read b a', 'data'),
      cappedList('a capped list that is too short', 'read', 'read b', 'data'),
    ],
  },
  window: {
    exemptions: [
      [
        'a rate limit whose window ends during the serial run',
        limited(3, 4000),
        () => limited(1, 10_000),
        'passed',
      ],
      unchangedCount('a new window that reaches the count of the old one', 3, 'passed'),
    ],
    reports: [
      unchangedCount('an unchanged count that no new window could reach', 9, 'data'),
      unchangedCount('a balance of zero that a collision has changed', 0, 'data'),
      ['a lower count in a key of the same age', limited(1, 10_000), () => limited(3, 9900), 'data'],
      [
        'a lower count that a request looks at',
        { ...limited(1, 10_000), earlier: [call(200, 0, { readWriteSet: readWriteSetOf('r cache/rate') })] },
        () => limited(3, 4000),
        'data',
      ],
    ],
  },
  gauge: {
    exemptions: [
      ['a higher peak of requests in flight', metered(200, 2), () => metered(200, 1), 'passed'],
      [
        'a peak that serial runs leave as it is',
        metered(200, 0),
        (count) => metered(200, count > 0 ? -1 : 0),
        'passed',
      ],
    ],
    reports: [
      ['a fee that is charged twice', metered(200, 1000), () => metered(200, 500), 'data'],
      ['a lower number', metered(200, 0), () => metered(200, 1), 'data'],
      [
        'a higher number that a request looks at',
        { ...metered(200, 2), earlier: [call(200, 0, { readWriteSet: readWriteSetOf('r db/usage') })] },
        () => metered(200, 1),
        'data',
      ],
      [
        'a request that is counted twice',
        {
          ...metered(200, 2),
          calls: [
            call(200, 0, charged),
            call(200, 0, { readWriteSet: readWriteSetOf('w db/usage', 'w db/usage') }),
          ],
        },
        () => metered(200, 1),
        'data',
      ],
    ],
  },
  'idle-notes': {
    exemptions: [
      [
        'a queue that runs empty once for two jobs',
        noting('done 1', 'done 2', 'empty'),
        notingInTurn,
        'passed',
      ],
    ],
    reports: [
      ['a job that is missing from its log', noting('done 1', 'empty'), notingInTurn, 'data'],
      [
        'a lost job that has two entries',
        noting('bill', 'ship'),
        () => noting('bill', 'ship', 'bill', 'ship'),
        'data',
      ],
      ['a job that is logged twice', noting('done 1', 'done 1', 'done 2', 'empty'), notingInTurn, 'data'],
      ['a lost entry in a list of equal ones', noting('mail'), () => noting('mail', 'mail'), 'data'],
    ],
  },
  touched: {
    exemptions: [
      ['a crash that only changes a timestamp', seen([killed()], [touched(9)]), touching, 'warning'],
    ],
    reports: [
      [
        'a crash that only changes a random value',
        seen([killed()], secret(9, 0)),
        (count, run) => seen([ok], count > 0 ? [...secret(1 + run, 0), ...counted(1)] : []),
        'data',
      ],
      [
        'a crash that sets a timestamp for the first time',
        seen([killed()], [{ ...touched(9), before: { at: null } }]),
        (count, run) =>
          seen([ok], count > 0 ? [{ ...touched(run), before: { at: null } }, ...counted(1)] : []),
        'data',
      ],
    ],
  },
  lagging: {
    exemptions: [
      [
        'a missing copy of what a quorum read finds',
        replicated(disturbed, [2, 3], [1, 2]),
        replicating([1, 2]),
        'passed',
      ],
      [
        'a single copy whose id the client has never learnt',
        replicated(killed(), [3], [], 503, { isUnsent: true }),
        replicating([1, 2]),
        'passed',
      ],
    ],
    reports: [
      [
        'a copy with other contents',
        {
          ...replicated(disturbed, [2, 3], [1, 2]),
          changes: [
            ...replicated(disturbed, [2, 3], []).changes,
            { ...row('object', undefined, { id: 7, isTorn: true }), place: 'db1/object' },
          ],
        },
        replicating([1, 2]),
        'data',
      ],
      [
        'an acknowledged write on a minority',
        replicated(disturbed, [3], [1, 2, 3]),
        replicating([1, 2, 3]),
        'data',
      ],
      [
        'an object that a quorum read misses',
        replicated(disturbed, [3], [1, 2], 404),
        replicating([1, 2]),
        'data',
      ],
      [
        'a missing copy if reads trust one replica',
        replicated(disturbed, [1, 2], [1]),
        replicating([1]),
        'data',
      ],
      [
        'a missing copy that no read asks for',
        replicated(disturbed, [1, 2], [1, 2]),
        replicating([1, 2], { sent: [] }),
        'data',
      ],
    ],
  },
  'empty-file': {
    exemptions: [
      ['a crash that leaves a new file empty', leaving({ after: { text: '' } }), appending, 'passed'],
    ],
    reports: [
      [
        'a crash that empties a file',
        leaving({ before: { text: '1' }, after: { text: '' } }),
        appending,
        'data',
      ],
      ['a crash that leaves half a line', leaving({ after: { text: '{"id' } }), appending, 'data'],
    ],
  },
  unread: {
    exemptions: [
      [
        'a refusal that is logged',
        seen([ok, call(409)], [...counted(1), ...added('log', 1)]),
        counter,
        'warning',
      ],
    ],
    reports: [
      [
        'the same if a request reads the log',
        seen([ok, call(409)], [...counted(1), ...added('log', 1)], { earlier: [read(0)] }),
        counter,
        'data',
      ],
    ],
  },
  healed: {
    exemptions: [
      ['a crash that leaves a lock to expire', locking(lock), transfer, 'warning'],
      [
        'a crash that only counts an attempt',
        seen([killed({ readWriteSet: readWriteSetOf('w cache/attempts') })], [attempts]),
        changing(attempts, put),
        'warning',
      ],
    ],
    reports: [
      [
        'a crash that loses a seat between two lists that expire',
        seen([killed()], [taken]),
        changing(taken, put),
        'data',
      ],
      ['a lock that expires in a year', locking({ ...lock, lifetimeMs: 365 * 86_400_000 }), transfer, 'data'],
      [
        'a lock that is renewed during the control run',
        locking(lock),
        transfer,
        'data',
        { control: () => seen([killed()], [lock]) },
      ],
      [
        'a lock that never expires, even if no request is seen to read it',
        seen([killed()], [{ ...lock, after: { value: '1' }, lifetimeMs: undefined }]),
        transfer,
        'error',
      ],
      ['a refusal that removes the lock of the winner', seen([ok, call(409)]), once(ok, 409, [lock]), 'data'],
    ],
  },
};

const isJudged = (example: Example): example is JudgedCase => typeof example[1] !== 'function';

async function resultOf(example: Example, more: Circumstances = {}) {
  if (!isJudged(example)) return { ...(await example[1]()), expected: example[2] };
  const [, collision, serial, expected, circumstances] = example;
  const { deviations, omissions } = await judged(collision, serial, { ...circumstances, ...more });
  const system = { scenario: { workload: { ...circumstances } }, support: { requests: [], unrecorded: [] } };
  const verdict = deviations[0]?.severity ?? 'passed';
  return { verdict, omissions: notComparedIn(system as never, omissions), expected };
}

describe.each(Object.entries(examples))('the row %s', (name, { exemptions, reports }) => {
  for (const example of exemptions)
    test(`exempts ${example[0]}`, async () => {
      const { verdict, omissions, expected } = await resultOf(example);
      expect(['passed', 'warning']).toContain(verdict);
      expect(verdict).toBe(expected);
      expect(omissions.map(({ reason }) => reason)).toContain(name);
    });

  for (const example of reports)
    test(`reports ${example[0]}`, async () => {
      const { verdict, expected } = await resultOf(example);
      expect(['error', 'data']).toContain(verdict);
      expect(verdict).toBe(expected);
    });

  const others = allExemptions.filter((other) => other.name !== name);
  if (others.length < allExemptions.length)
    test('is needed for its first example', async () => {
      expect(['error', 'data']).toContain((await resultOf(exemptions[0], { exemptions: others })).verdict);
    });
});

// An entry of `ignore` names a field, and soft refusals, chains, counts and times depend on the form of their values.
const [varying, routine] = [examples.varying!, examples.routine!];
const dependent = [
  'ignored',
  'varying',
  'soft-refusal',
  'touched',
  'routine',
  'gauge',
  'window',
  'idle-notes',
];
const indifferent = Object.entries(examples).flatMap(([name, each]) =>
  dependent.includes(name) ? [] : each,
);
describeRewritings(
  [
    varying.exemptions[0],
    varying.reports[0],
    routine.exemptions[0],
    ...routine.reports.slice(1),
    ...indifferent.flatMap(({ exemptions, reports }) => [...exemptions, ...reports]),
  ].filter(isJudged),
);

test('a pass lists the fields that it has not compared', async () => {
  const { omissions } = await judged(touching(1, 7), touching);
  expect(omissions).toEqual([{ reason: 'varying', path: ['db/session', 'at'] }]);
});

test('a refusal that adds more than a count to unread statistics gets a warning', async () => {
  const [, collision, serial] = refusedPurchase('', 10, '');
  expect(await verdictOf(collision, serial)).toBe('warning');
});

test('a read whose session has ended exempts what it would have written', async () => {
  const renewing: SerialBehaviour = (count) =>
    seen([ok, ok], [...counted(count), touched(1)], {
      probes: [call(200, 0, { readWriteSet: readWriteSetOf('w db/session') })],
    });
  expect(await verdictOf(probed(counter(2, 0), 401), renewing, { control: sessionEnding(200) })).toBe(
    'passed',
  );
});

test('a key that has expired after one kind of fault is watched again after another', () => {
  const subjectAfter = (by: 'kill' | 'disconnect') =>
    goneAfterWaiting.subjectOf({ part: 'data', observed: lock, serial: undefined, mismatches: [] }, {
      seen: seen([killed({ fault: { by } })]),
    } as never);
  expect(subjectAfter('kill')).not.toBe(subjectAfter('disconnect'));
});

test('a pass lists the routine changes of a refused request', async () => {
  const { omissions } = await judged(metered(409, 2), (count) => metered(200, count));
  expect(omissions).toContainEqual({ reason: 'routine', path: ['usage.n'] });
});

test.each([
  ['a replica that no serial run has reached', 'api2', true],
  ['the same replica', 'api1', false],
])('whether another answer from %s may be noise, once sessions have expired', async (_, servedBy, isOpen) => {
  const answering = (host: string, at: string) => seen([call(200, { host }, { servedBy: at })]);
  const collision = answering('api2', servedBy);
  const fit = await judged(collision, () => answering('api1', 'api1'));
  expect(lacksRepetition(fit, collision, [seen([call(401)])])).toBe(isOpen);
});

describe('a counter of conflicts', () => {
  const lostWrite = access('w db/usage', 2_500, { committedUs: undefined });
  const winner = call(200, 0, { readWriteSet: [access('r db/usage', 1_000), access('w db/usage', 2_000)] });
  /** Its conditional write finds nothing to change. It counts that, and tries again. */
  const loser = call(200, 0, {
    readWriteSet: [
      access('r db/usage', 1_500),
      lostWrite,
      access('w db/stats', 3_000),
      access('r db/usage', 4_000),
      access('w db/usage', 5_000),
    ],
  });
  const serial: SerialBehaviour = (count) => seen([winner, winner], counted(count));
  const conflicts = row('stats', { conflicts: 0 }, { conflicts: 1 });
  const violationFor = async (collision: Observed) =>
    violationOf(collision, await judged(collision, serial), new Map());

  test('names no pattern, and offers a line that makes it pass', async () => {
    const collision = seen([winner, loser], [...counted(2), conflicts]);
    const { cause, message } = await violationFor(collision);
    expect(cause).toMatchObject({
      name: 'different count of conflicts in stats.conflicts',
      severity: 'error',
    });
    expect(cause!.kind).toBeUndefined();
    expect(message).toContain("ignore: ['stats.conflicts']");
    expect(await verdictOf(collision, serial, { ignore: ['stats.conflicts'] })).toBe('passed');
  });

  test.each([
    ['next to it', [...counted(1), conflicts]],
    ['in the data that the conflict was about', counted(1)],
  ])('does not take the name of a lost update %s', async (_title, changes) => {
    const { cause, message } = await violationFor(seen([winner, loser], changes));
    expect(cause).toMatchObject({ kind: 'race condition', severity: 'data' });
    expect(message).not.toContain('ignore');
  });

  test('does not make an error of the unread row that a refused request leaves', async () => {
    const refused = call(409, 0, { readWriteSet: [lostWrite, access('w db/log', 3_000)] });
    const { cause } = await violationFor(seen([winner, refused], [...counted(1), ...added('log', 1)]));
    expect(cause).toMatchObject({ severity: 'warning' });
  });

  test.each([
    ['ignores its conflict', 200, 1],
    ['is refused, and adds more than a count would', 409, 50],
  ])('does not take the name of a second refund by a request that %s', async (_title, status, cents) => {
    const refunded = (times: number) => [
      ...counted(1),
      row('balance', { cents: 0 }, { cents: times * cents }),
    ];
    const second = call(status, 0, { readWriteSet: [lostWrite, access('w db/balance', 3_000)] });
    const collision = seen([winner, second], refunded(2));
    const fit = await judged(collision, () => seen([winner, call(status, 0)], refunded(1)));
    expect(violationOf(collision, fit, new Map()).cause).toMatchObject({
      kind: 'race condition',
      severity: 'data',
    });
  });

  test.each([
    ['gives up', [], true],
    ['writes before it loses a write', [access('w db/stats', 2_000), lostWrite], false],
    ['goes on to query data', [access('r db/usage', 2_500)], false],
  ])('whether it may count a request that asks for a lock and %s', async (_, next, isCount) => {
    const lock = access('r db/', 1_500, { reads: [], syntax: { command: 'select', takesLock: true } });
    const refused = call(429, 0, { readWriteSet: [lock, ...next, access('w db/stats', 3_000)] });
    const { cause } = await violationFor(seen([winner, refused], [...counted(1), conflicts]));
    expect(cause!.name.startsWith('different count of conflicts')).toBe(isCount);
  });

  test('is no mere count if a refusal has refunded another amount than it does one at a time', async () => {
    const refunding = (cents: number, ...attempt: Call['readWriteSet']) =>
      seen(
        [winner, call(409, 0, { readWriteSet: [...attempt, access('w db/wallet', 3_000)] })],
        [...counted(1), row('wallet', { id: 1, cents: 0 }, { id: 1, cents })],
      );
    const collision = refunding(900, lostWrite);
    const { message } = violationOf(collision, await judged(collision, () => refunding(500)), new Map());
    expect(message).not.toContain("ignore: ['db/wallet']");
  });

  test('may count a refusal under another status than it gets one at a time', async () => {
    const refusedWith = (status: number, ...attempt: Call['readWriteSet']) =>
      seen(
        [winner, call(status, 0, { readWriteSet: [...attempt, access('w db/stats', 3_000)] })],
        [...counted(1), row('stats', undefined, { id: 1, status })],
      );
    const collision = refusedWith(409, lostWrite);
    const { cause, message } = violationOf(
      collision,
      await judged(collision, () => refusedWith(403)),
      new Map(),
    );
    expect(cause!.kind).toBeUndefined();
    expect(message).toContain("ignore: ['db/stats']");
  });

  test('may be a column of the contested row', async () => {
    const usage = (n: number, retries: number) => [row('usage', { n: 0, retries: 0 }, { n, retries })];
    const collision = seen([winner, loser], usage(2, 1));
    const fit = await judged(collision, (count) => seen([winner, winner], usage(count, 0)));
    expect(violationOf(collision, fit, new Map()).message).toContain("ignore: ['usage.retries']");
  });

  test('does not take the name of a retry that counts twice', async () => {
    const { cause } = await violationFor(seen([winner, loser], counted(3)));
    expect(cause).toMatchObject({ kind: 'race condition', severity: 'data' });
  });
});

test('each row of the table has examples here, unless it only applies to end states', () => {
  const rows = exemptionTable.filter((each) => propertiesOf(each).appliedIn !== 'recovery/lens.ts');
  expect(rows.map(({ name }) => name).sort()).toEqual(Object.keys(examples).sort());
});
