/** Whole searches for end states, on a service in memory whose worker charges a bank. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Result } from '../../../../reports/result.ts';
import { Interruptions } from '../../../../sim/engine/run/drivers/interruptions.ts';
import { build } from '../../../../sim/engine/search/nemesis/faults.ts';
import { addFault } from '../../../../test/engine/search/nemesis/added-fault.ts';
import { passes } from '../../../end-states.ts';
import { resultsOf } from '../../../races/results.ts';
import { endStateSummaries } from '../../../reports/end-states.ts';
import { progressLines } from '../../../reports/progress.ts';
import { describePairs } from '../memory/pairs.ts';
import type { Reply, Service, Steps } from '../memory/steps.ts';
import { increment, read, send, sleep, spawn, update, write } from '../memory/steps.ts';
import { type Setting, seedOf, sweepOf } from '../memory/sweep.ts';
import { StepFailed } from '../memory/world.ts';

/** The service takes one order. Its worker looks at the status of that order, and goes on after any error unless it is fragile. */
const shop =
  (work: (status: unknown, nowMs: number) => Steps<unknown>, isFragile = false): Service =>
  ({ nowMs }) => ({
    handlers: {
      *order() {
        return (yield* update<unknown>('db/order', (old) => old || 'new')) ? 409 : 202;
      },
    },
    start: () =>
      poll(function* () {
        yield* work(yield* read('db/order'), nowMs());
      }, isFragile),
  });

function poll(work: () => Steps, isFragile = false, periodMs = 3000): Steps {
  function* loop(): Steps {
    for (;;) {
      yield* sleep(periodMs);
      try {
        yield* work();
      } catch (error) {
        if (!(error instanceof StepFailed)) throw error;
        if (isFragile) return;
      }
    }
  }
  return spawn(loop());
}

const settingWith = (faults: string[], request: object = {}) => ({
  hasServers: true,
  clients: 1,
  requests: { order: { request: 'POST /', ...request } },
  mocks: { bank: {} },
  nemesis: { faults, storage: ['keep'] },
});
const [crashing, resetting] = [settingWith(['kill']), settingWith(['packet'])];

const withCards = {
  ...settingWith(['kill'], { json: { card: '{card}' } }),
  variables: { card: ['visa', 'amex', 'declined'] },
};

/** A worker that takes an order again once its lease has run out. */
const leasing = (minutes: number) =>
  shop(function* (status, nowMs) {
    if (status !== 'new' || (yield* read('db/lease')) > nowMs) return;
    yield* write('db/lease', nowMs + minutes * 60_000);
    yield* write('db/charge', 10);
    yield* write('db/order', 'paid');
  });

/** A worker whose timer renews a lock. After an error in one stage, it forgets to stop that timer. */
const renewing = (leakyStage: 'charging' | 'paying' | undefined) =>
  shop(function* (status) {
    if (status !== 'new') return;
    let [isHeld, stage] = [true, 'charging'];
    const renew = () => write('cache/lock', 1, 300_000);
    function* keepAlive(): Steps {
      yield* sleep(100_000);
      if (!isHeld) return;
      yield* spawn(keepAlive());
      try {
        yield* renew();
      } catch (error) {
        if (!(error instanceof StepFailed)) throw error;
      }
    }
    yield* renew();
    yield* spawn(keepAlive());
    try {
      yield* write('db/charge', 10);
      stage = 'paying';
      yield* write('db/order', 'paid');
      isHeld = false;
      yield* write('cache/lock', undefined);
    } finally {
      isHeld &&= stage === leakyStage;
    }
  });

/** A worker that cancels an order which it finds half done. */
const cancelling = (undo: () => Steps) =>
  shop(function* (status) {
    if (status === 'charging') yield* undo();
    if (status !== 'new') return;
    yield* write('db/order', 'charging');
    yield* write('db/charge', 10);
    yield* write('db/order', 'paid');
  });

describePairs({
  'a job that runs again after a crash': {
    service: (bug) =>
      shop(function* (status) {
        if (status !== 'new') return;
        yield* bug ? increment('db/charge', 10) : write('db/charge', 10);
        yield* write('db/order', 'paid');
      }),
    setting: crashing,
    kind: 'recovery',
    finding:
      /^repeated effect: .* in db\/charge; if api crashes after "write db\/charge", db\/charge has value 20/,
    isKept: true,
  },
  'a job that is marked as done before it is': {
    service: (bug) =>
      shop(function* (status) {
        if (status !== 'new') return;
        if (bug) yield* write('db/order', 'paid');
        yield* write('db/charge', 10);
        if (!bug) yield* write('db/order', 'paid');
      }),
    setting: crashing,
    kind: 'recovery',
    finding: /^lost work: POST \/ succeeds, but .* db\/charge lacks its change/,
    isKept: true,
  },
  'a job of a worker that only runs every few minutes': {
    service: (bug) => (program) => {
      function* work(): Steps {
        if (String(yield* read('db/order')) !== 'new') return;
        yield* bug ? increment('db/charge', 10) : write('db/charge', 10);
        yield* write('db/order', 'paid');
      }
      return { ...shop(work)(program), start: () => poll(work, false, 240_000) };
    },
    setting: crashing,
    kind: 'recovery',
    finding: /^repeated effect: .* in db\/charge/,
    isKept: true,
  },
  'a worker that stops at a failed poll': {
    service: (bug) =>
      shop(function* (status) {
        if (status === 'new') yield* write('db/order', 'paid');
      }, bug),
    setting: resetting,
    kind: 'recovery',
    finding: /^lost work: .* the connection to db is reset/,
  },
  'a retry that takes its own first attempt for a conflict': {
    service: (bug) =>
      shop(function* (status) {
        if (status !== 'new') return;
        const isKnown = yield* update('db/charge', () => 10);
        yield* bug && isKnown ? increment('db/failures') : write('db/order', 'paid');
      }),
    setting: crashing,
    kind: 'recovery',
    finding: /^endless work: .* api keeps sending "write db\/failures"/,
    isKept: true,
  },
  'a lock that would soon expire, if its timer were stopped after an error': {
    service: (bug) => renewing(bug ? 'paying' : undefined),
    setting: resetting,
    kind: 'recovery',
    finding: /^endless work: .* api keeps sending "write cache\/lock"/,
  },
  'a timer that a failed attempt leaves behind, although the next attempt ends in the usual state': {
    service: (bug) => renewing(bug ? 'charging' : undefined),
    setting: resetting,
    kind: 'recovery',
    finding: /^endless work: .* api keeps sending "write cache\/lock"/,
    isKept: true,
  },
  'a lease that is longer than the wait for rest': {
    service: (bug) => leasing(bug ? 60 : 15),
    setting: crashing,
    kind: 'recovery',
    finding: /^lost work: .* nothing more happens for 20m/,
  },
  'a call that a timer repeats minutes after it has timed out': {
    service: (bug) =>
      shop(function* (status) {
        if (status !== 'new') return;
        yield* write('db/order', 'paid');
        try {
          yield* send('bank', 10);
        } catch {
          yield* sleep(180_000);
          if (bug) yield* send('bank', 10);
        }
      }),
    setting: { ...crashing, nemesis: undefined, mocks: { bank: { timeout: '10%' } } },
    kind: 'recovery',
    finding: /^repeated effect: .* bank has the same call again/,
  },
  'a slot that is not released after a broken connection': {
    service: (bug) => () => {
      let isBusy = false;
      function* order(): Steps<number> {
        if (isBusy) return 503;
        isBusy = bug;
        yield* increment('cache/queued');
        isBusy = false;
        return 202;
      }
      function* work(): Steps {
        const queued = yield* read('cache/queued');
        yield* update('cache/done', () => queued);
      }
      return { handlers: { order }, start: () => poll(work) };
    },
    setting: resetting,
    kind: 'recovery',
    finding: /^endless refusal: POST \/ no longer works; .* still fails 20m later/,
  },
  'a refund that only another listed value leads to': {
    service: (bug) => () => ({
      handlers: {
        *order({ values: { card } }) {
          return (yield* update<unknown>('db/order', (old) => old || card)) ? 409 : 202;
        },
      },
      start: () =>
        poll(function* () {
          const card: unknown = yield* read('db/order');
          if (card === 'declined') yield* bug ? increment('db/refund', 10) : write('db/refund', 10);
          if (card && card !== 'closed') yield* write('db/order', 'closed');
        }),
    }),
    setting: withCards,
    kind: 'recovery',
    finding: /^repeated effect: POST \/ with card "declined" takes effect more than once in db\/refund/,
    isKept: true,
  },
  'a refusal whose compensation nothing takes up again': {
    service: (bug) => () => ({
      handlers: {
        *order({ values: { card } }) {
          if (yield* update<unknown>('db/order', (old) => old || card)) return 409;
          return card === 'declined' ? 402 : 202;
        },
      },
      start: () =>
        poll(function* () {
          const card: unknown = yield* read('db/order');
          if (!card || card === 'closed') return;
          if (bug) yield* write('db/order', 'closed');
          if (card === 'declined') yield* write('db/stock', 'released');
          if (!bug) yield* write('db/order', 'closed');
        }),
    }),
    setting: withCards,
    kind: 'recovery',
    finding: /^partial write: POST \/ with card "declined" .* db\/stock lacks its change/,
    isKept: true,
  },
  'a batch that is acknowledged with its first job': {
    service: (bug) => () => ({
      handlers: {
        *order() {
          yield* increment('cache/queued');
          return 202;
        },
      },
      start: () =>
        poll(function* () {
          const [queued, done] = [yield* read('cache/queued'), yield* read('cache/done')];
          for (let job = done + 1; job <= queued; job += 1) {
            yield* write(`cache/result:${job}`, 'ok');
            yield* write('cache/done', bug ? queued : job);
          }
        }),
    }),
    setting: crashing,
    kind: 'recovery',
    finding: /^lost work: one of two POST \//,
    requests: /^order order$/,
    isKept: true,
  },
});

test('a request can say how long its lease is', async () => {
  expect((await sweepOf(leasing(60), settingWith(['kill'], { background: '70m' }))).verdict).toBe('passed');
});

test('collisions wait for a worker that polls less often than the scenario waits', async () => {
  function* work(): Steps {
    const queued = yield* read('db/queued');
    yield* update('db/done', () => queued);
  }
  function* order(): Steps<number> {
    yield* write('db/queued', (yield* read('db/queued')) + 1);
    return 202;
  }
  const setting = { ...settingWith([], { background: true }), clients: 2, nemesis: undefined };
  const { findings } = await sweepOf(
    () => ({ handlers: { order }, start: () => poll(work, false, 20_000) }),
    setting,
  );
  expect(findings[0]!.experiment.settleUs).toBeGreaterThan(20_000_000);
});

test('a job that runs every half hour anyway is no part of a slow recovery', async () => {
  const service: Service = (program) => {
    const { handlers, start } = leasing(15)(program);
    function* report(): Steps {
      yield* sleep(30 * 60_000);
      yield* poll(function* () {
        yield* update<unknown>('db/report', () => 'sent');
      });
    }
    return {
      handlers,
      *start() {
        yield* spawn(report());
        yield* start!();
      },
    };
  };
  expect((await sweepOf(service, crashing)).findings).toEqual([]);
});

describe('a compensation', () => {
  const refund = () => write('db/charge', 0);
  const cancel = () => write('db/order', 'cancelled');
  const statesAfter = async (...steps: (() => Steps)[]) => {
    const service = cancelling(function* () {
      for (const step of steps) yield* step();
    });
    const { outcomes } = await sweepOf(service, crashing);
    const [table] = outcomes.flatMap((outcome) => resultsOf(outcome).endStates ?? []);
    return table!.states.flatMap(({ verdict, effects, faults }) =>
      passes(verdict)
        ? []
        : `${verdict} after ${faults.length}: ${effects.map(({ fields }) => fields.value)}`,
    );
  };

  test('leaves one state for the owner to judge if it is right', async () => {
    expect(await statesAfter(refund, cancel)).toEqual(['open after 1: cancelled,0']);
  });

  test('shows its lost refund once the recovery is broken, too', async () => {
    expect(await statesAfter(cancel, refund)).toContain('open after 2: cancelled,10');
  });
});

test('no end state hides another, and the repeated effect comes first', async () => {
  const service: Service = () => ({
    handlers: {
      *order() {
        yield* write('db/order', 'new');
        yield* write('db/order', 'charging');
        try {
          yield* send('bank', 10);
        } catch {
          yield* send('bank', 10);
        }
        yield* write('db/order', 'paid');
        return 201;
      },
    },
  });
  const { findings } = await sweepOf(
    service,
    { ...crashing, mocks: { bank: { timeout: '10%' } } },
    { stopsAtDamage: false },
  );
  const names = findings.map(({ name }) => name.replace(/ in POST \/:( the client gets)?/, ','));
  expect(names[0]).toBe('repeated effect, bank has the same call again');
  expect(names).toContain('partial write, no success; db/order has value new; bank is not called');
  expect(names).toContain('partial write, no success; db/order has value charging');
});

test('a write without background work or calls is not followed', async () => {
  const service: Service = () => ({
    handlers: {
      *order() {
        yield* increment('db/orders');
        return 201;
      },
    },
  });
  const { outcomes, coverage } = await sweepOf(service, crashing);
  expect([resultsOf(outcomes[0]!).endStates, coverage.faults > 0]).toEqual([undefined, true]);
});

test('the seed "recovery" has a budget, and says so if that leaves out faults', async () => {
  const service = shop(function* (status) {
    if (status !== 'new') return;
    for (const table of 'abcdefghijklmnopqrstuvwxyz') yield* write(`db/${table}`, 1);
    yield* write('db/order', 'paid');
  });
  const setting = { ...crashing, model: undefined, invariants: { paid: { sql: 'select 1' } } };
  const { endStates, notCompared } = resultsOf((await seedOf('recovery', service, setting)).outcome);
  expect(Math.max(...Object.values(endStates![0]!.runs))).toBe(40);
  expect(notCompared).toContainEqual({ reason: 'over-budget', path: ['order'] });
});

describe('a search that is stopped', () => {
  const forgetful = shop(function* (status) {
    if (status !== 'new') return;
    for (const table of ['order', 'charge', 'parcel', 'receipt']) yield* write(`db/${table}`, 'done');
  });

  test('has confirmed the bad states so far, and says how many faults remain', async () => {
    const { outcome } = await seedOf('1', forgetful, crashing, /if api crashes after "write db\/parcel"/);
    const [table] = resultsOf(outcome).endStates!;
    expect([outcome.verdict, outcome.isCutShort]).toEqual(['failed', true]);
    expect(table!.states.map(({ finding }) => finding)).toContain(outcome.violations[0]!.cause!.name);
    expect(table!.remaining).toEqual({ stage: 'once', faults: expect.toSatisfy((count) => count > 0) });
  });

  test('at the first damage tries no further request', async () => {
    const service: Service = (program) => {
      const { handlers, start } = forgetful(program);
      return { handlers: { ...handlers, reorder: handlers.order! }, start };
    };
    const { outcomes } = await sweepOf(service, {
      ...crashing,
      requests: { order: 'POST /', reorder: 'POST /again' },
    });
    expect(resultsOf(outcomes[0]!).endStates).toHaveLength(1);
  });

  test('keeps a state that it had no time to confirm, but does not fail because of it', async () => {
    const { outcome, scenario } = await seedOf(
      '1',
      forgetful,
      crashing,
      /if api crashes after "write db\/order" \(no. 2/,
    );
    const { endStates, progress } = resultsOf(outcome);
    expect(outcome.violations).toEqual([]);
    expect(progress!.unconfirmed).toEqual([endStates![0]!.states.at(-1)!.finding]);
    const [summary] = endStateSummaries({
      sweep: { outcomes: [outcome] },
      findings: [],
      scenario,
    } as unknown as Result);
    expect(summary!.about).toMatch(/stopped with \d+ faults? left to try/);
    expect(summary!.rows.at(-1)).toMatchObject({ standing: 'open', verdict: 'unconfirmed' });
  });
});

test('the step with which a worker takes a job is broken even if its table is ignored', async () => {
  const service = shop(function* (status) {
    if (status !== 'new') return;
    yield* write('db/order', 'taken');
    yield* write('db/charge', 10);
  });
  const { findings } = await sweepOf(service, { ...crashing, ignore: ['db/order'] });
  expect(findings[0]!.experiment).toMatchObject({ faults: [{ step: 'write db/order' }] });
});

test('work may keep changing a table that is ignored', async () => {
  const service = shop(function* (status) {
    if (status === 'new') yield* write('db/order', 'watched');
    if (status) yield* increment('db/checks');
  });
  expect((await sweepOf(service, { ...crashing, ignore: ['db/checks'] })).verdict).toBe('passed');
});

describe('a search for end states that has to wait for collisions', () => {
  const service = shop(function* (status) {
    if (status !== 'new') return;
    for (const table of 'abcdefghijklmnop') yield* write(`db/${table}`, 'done');
    yield* write('db/order', 'paid');
  });
  const setting = { ...crashing, clients: 2 };
  async function reportAt(stopsAt: RegExp, hasBudget: boolean) {
    const { outcome, scenario, activities } = await seedOf('1', service, setting, stopsAt, { hasBudget });
    const result = { sweep: { outcomes: [outcome] }, findings: [], scenario } as unknown as Result;
    return {
      tables: endStateSummaries(result),
      progress: progressLines(result).join('\n'),
      faults: activities.filter((text) => text.startsWith('following order if')),
      counted: resultsOf(outcome).raceCoverage?.faults,
    };
  }

  test('is named in the report if it never began', async () => {
    const { tables, progress } = await reportAt(/^colliding/, false);
    expect(tables).toEqual([]);
    expect(progress).toMatch(/end states never .*: order/);
    expect(progress).not.toContain('--route');
  });

  test('tries its first faults before them if there is a budget', async () => {
    const { tables, progress } = await reportAt(/^colliding/, true);
    expect(tables).toMatchObject([{ about: expect.stringMatching(/^12 runs .* left to try/) }]);
    expect(progress).not.toContain('no table');
  });

  test('does not add its later runs to the table of its first faults', async () => {
    const { outcome } = await seedOf('1', service, setting, /$^/, { hasBudget: true });
    expect(resultsOf(outcome).endStates!.find(({ isOpening }) => isOpening)!.runs.once).toBe(12);
  });

  test('then goes on where it has left off, and ends with the same table', async () => {
    expect(await reportAt(/$^/, true)).toEqual(await reportAt(/$^/, false));
  });
});

describe('a counter that a crash leaves higher', () => {
  /** The worker counts its attempts in a row that it creates. */
  const counting =
    (by: number): Service =>
    (program) => {
      const { handlers, start } = shop(function* (status) {
        if (status !== 'new') return;
        yield* increment('db/attempts', by);
        yield* write('db/order', 'paid');
      })(program);
      function* attempts(): Steps<Reply> {
        return [200, { attempts: yield* read('db/attempts') }];
      }
      return { handlers: { ...handlers, attempts }, start: start! };
    };
  const worstOf = async (service: Service, setting: Setting) => (await sweepOf(service, setting)).findings[0];

  test('is a warning that names the line which ignores it', async () => {
    expect(await worstOf(counting(1), crashing)).toMatchObject({
      severity: 'warning',
      message: expect.stringContaining('ignore: [attempts.value]'),
    });
  });

  test('is a failure if a response shows it', async () => {
    const requests = { ...crashing.requests, attempts: 'GET /attempts' };
    expect(await worstOf(counting(1), { ...crashing, requests })).toMatchObject({ severity: 'data' });
  });

  test('is a failure if it counts more than writes', async () => {
    expect(await worstOf(counting(10), crashing)).toMatchObject({ severity: 'data' });
  });
});

test('a new row of the shared table of faults hits callees, unless the scenario rules it out', async () => {
  // The stores of a service in memory cannot fail, so a fault of the program stands in for one of theirs.
  addFault(() => build.kill(['api'], 'keep'));
  const injected = vi.spyOn(Interruptions.prototype, 'start');
  onTestFinished(() => injected.mockRestore());
  const hasHit = () => injected.mock.calls.some(([, forUs]) => forUs === 1234);
  await sweepOf(leasing(1), crashing);
  expect(hasHit()).toBe(false);
  await sweepOf(leasing(1), settingWith(['kill', 'pause']));
  expect(hasHit()).toBe(true);
});

describe('a worker that charges again if the reply takes ten seconds', () => {
  const impatient: Service = (context) =>
    shop(function* (status) {
      if (status !== 'new') return;
      const fromMs = context.nowMs();
      yield* increment('db/charge', 10);
      if (context.nowMs() - fromMs > 10_000) yield* increment('db/charge', 10);
      yield* write('db/order', 'paid');
    })(context);
  const verdictWith = async (setting: Partial<Setting>) =>
    (await sweepOf(impatient, { ...settingWith(['pause']), ...setting })).verdict;

  test('fails', async () => expect(await verdictWith({})).toBe('failed'));

  test('passes if it may assume that no fault lasts so long', async () =>
    expect(await verdictWith({ assumes: { maxOutage: '5s' } })).toBe('passed'));

  test('fails if the scenario breaks that assumption on purpose', async () => {
    const nemesis = { faults: ['pause'], lasts: '20s' };
    expect(await verdictWith({ assumes: { maxOutage: '5s' }, nemesis })).toBe('failed');
  });

  test('fails under partitions of any shape', async () =>
    expect(await verdictWith({ nemesis: { faults: [{ kind: 'partition', variants: ['ring'] }] } })).toBe(
      'failed',
    ));

  test('passes if faults only hit the machines of another program', async () =>
    expect(await verdictWith({ nemesis: { faults: ['pause'], targets: ['cache'] } })).toBe('passed'));
});
