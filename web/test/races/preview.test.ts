/** The first finding in a large service, and what a search reports if it is stopped. */

import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Result } from '../../../reports/result.ts';
import type { Violation } from '../../../sim/check/index.ts';
import { batchesOf } from '../../../sim/engine/search/batches.ts';
import { judgeSweep } from '../../../sim/engine/search/sweep.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { type ExamineOptions, examinerOf } from '../../../sim/sweep/runner/examine.ts';
import { Preview } from '../../races/preview.ts';
import { resultsOf } from '../../races/results.ts';
import { prospectOf } from '../../races/survey/prospects.ts';
import { progressLines } from '../../reports/progress.ts';
import type { Process, Service } from './memory/steps.ts';
import { increment, insert, mutex, read, write } from './memory/steps.ts';
import { regressionVerdictOf, seedOf, systemOf } from './memory/sweep.ts';

const notes = Array.from({ length: 30 }, (_, at) => `note${at}`);

const withNotes =
  (handlers: () => Process['handlers']): Service =>
  () => {
    function* note() {
      yield* increment('db/notes');
      return 201;
    }
    return {
      start: () => write('db/stock', 50),
      handlers: { ...Object.fromEntries(notes.map((name) => [name, note])), ...handlers() },
    };
  };

const settingOf = (names: readonly string[], more: object = {}) => ({
  hasServers: true,
  requests: { ...Object.fromEntries(names.map((name) => [name, `POST /${name}`])), ...more },
});

function* deliver() {
  yield* write('db/stock', (yield* read('db/stock')) + 1);
  return 200;
}

const warehouse = withNotes(() => ({ deliver }));
const learntIn = (activities: readonly string[]) => [
  ...new Set(activities.flatMap((text) => /learning what (\w+)/.exec(text)?.[1] ?? [])),
];
const bailing = { stopsAtDamage: true };

describe('the promise of a request', () => {
  const access = (reads: string[], writes: string[], syntax: object = {}) =>
    ({ reads, writes, syntax }) as unknown as Access;
  const [look, change] = [access(['db/a'], []), access(['db/a'], ['db/a'])];
  const setting = (column: string) => access(['db/a'], ['db/a'], { assigned: { [column]: 1 } });

  test.each([
    ['a single statement', [change], 0],
    ['a read after the write', [change, look], 0],
    ['a read of another table', [access(['db/b'], []), change], 0],
    ['a read under a lock', [access(['db/b'], [], { takesLock: true }), look, change], 0],
    [
      'a read under a shared lock',
      [access(['db/b'], [], { takesLock: true, sharesLock: true }), look, change],
      2,
    ],
    ['a new owner', [look, setting('account_id')], 2],
    ['a new balance', [look, setting('balanceCents')], 3],
    ['a new state without a read', [setting('status')], 1],
  ])('with %s', (_, readWriteSet, prospect) => expect(prospectOf(readWriteSet)).toBe(prospect));
});

describe('the preview', () => {
  test('starts afresh if sessions have ended while it learnt other requests', async () => {
    const service = withNotes(() => {
      let hasExpired = false;
      return {
        *wait() {
          hasExpired = true;
          yield* increment('db/notes');
          return 200;
        },
        *deliver() {
          return hasExpired ? 401 : yield* deliver();
        },
      };
    });
    const { outcome } = await seedOf(
      'preview',
      service,
      settingOf(['wait', 'deliver', ...notes]),
      undefined,
      bailing,
    );
    expect(outcome.verdict).toBe('failed');
  });

  test('finds a lost update before it has sent the later requests, and saves a test for it', async () => {
    const setting = settingOf(['deliver', ...notes]);
    const { outcome, activities } = await seedOf('preview', warehouse, setting, undefined, bailing);
    expect(outcome.violations.map(({ cause }) => cause!.name)).toEqual([
      'race condition in POST /deliver on db/stock',
    ]);
    expect(learntIn(activities)).toEqual(['deliver', ...notes.slice(0, 7)]);
    const [saved] = Object.values(resultsOf(outcome).scripts!);
    expect(await regressionVerdictOf(saved!, warehouse, setting)).toBe('failed');
  });

  test('only learns a selected route and what that needs', async () => {
    const service = withNotes(() => ({
      deliver,
      *create() {
        yield* insert('db/item', 1);
        return [201, { id: 7 }] as const;
      },
    }));
    const setting = settingOf(notes, {
      deliver: 'POST /deliver/{item}',
      create: { request: 'POST /items', capture: { item: '$.id' } },
    });
    const { outcome, activities } = await seedOf('preview', service, { ...setting, routes: ['deliver'] });
    expect([outcome.verdict, learntIn(activities)]).toEqual(['failed', ['create', 'deliver']]);
  });

  const guarded = withNotes(() => {
    const locked = mutex();
    return {
      deliver: () => locked(deliver()),
      *sell() {
        yield* increment('db/stock', -5);
        return 200;
      },
    };
  });

  test('lets a request that is safe from itself meet others', async () => {
    const { outcome } = await seedOf('preview', guarded, settingOf(['deliver', ...notes, 'sell']));
    expect(resultsOf(outcome).progress!.tried).toEqual(['deliver × deliver', 'deliver × sell']);
    expect(outcome.verdict).toBe('failed');
  });

  test.each([
    ['vouches for wrong data that requests read', 'data', 'db/stock', [], true],
    ['does not vouch for a warning', 'warning', 'db/stock', [], false],
    ['does not vouch for the rows of what may be a sampled log', 'data', 'db/log', [], false],
    ['vouches for them if an answer is wrong, too', 'data', 'db/log', [{ place: 1 }], true],
  ])('%s', async (_, severity, place, rows, expected) => {
    const preview = new Preview(systemOf(warehouse, settingOf(['deliver'])), '1');
    await preview.lab.during(() => preview.twins().next());
    const evidence = { type: 'web/serial', changes: [{ place }], rows, wrongPlace: 1 };
    expect(preview.vouchesFor({ cause: { severity }, evidence } as unknown as Violation)).toBe(expected);
  });

  test('does not earn a pass', async () => {
    const searched = await seedOf('preview', guarded, settingOf(['deliver', ...notes]));
    expect(searched.outcome.verdict).toBe('passed');
    expect(judgeSweep(searched, [searched.outcome]).verdict).toBe('inconclusive');
  });

  test.each([
    ['runs beside the first part', 11, {}, ['preview', '1']],
    ['runs before it if the sweep stops at a failure', 11, { bail: true }, ['preview']],
    ['is left out for a small service', 10, {}, ['1']],
    ['belongs to the first shard', 11, { whole: { seeds: ['1'], shard: { index: 2, count: 2 } } }, ['2']],
  ])('%s', async (_, writes, plan, seeds) => {
    const searched = await seedOf('1', warehouse, settingOf(notes.slice(0, writes)), /./);
    const [first] = batchesOf(searched, { seeds: ['1'], whole: { seeds: ['1'] }, ...plan }, []);
    expect(first!.seeds).toEqual(seeds);
  });
});

describe('a search that is stopped', () => {
  async function stoppedAt(seed: string, activity: RegExp, service = warehouse, first: object = {}) {
    const setting = settingOf(['deliver', ...notes.slice(0, 10)]);
    const requests = { ...first, ...setting.requests };
    const searched = await seedOf(seed, service, { ...setting, requests }, activity);
    const sweep = { outcomes: [searched.outcome], ...judgeSweep(searched, [searched.outcome]) };
    return [
      sweep.verdict,
      ...progressLines({ ...searched, sweep, stopped: 'budget' } as unknown as Result),
    ].join('\n');
  }

  test('during the survey names the requests that it has not sent', async () => {
    expect(await stoppedAt('1', /what note7/)).toMatch(
      /^inconclusive\ntried.*: no experiment yet\n.*\nnot even sent: note8, note9\n/,
    );
  });

  test.each(['preview', '1'])('in seed %s lists apart what needs a failed request', async (seed) => {
    const service = withNotes(() => ({
      deliver,
      *order() {
        yield* read('db/stock');
        return 409;
      },
    }));
    const report = await stoppedAt(seed, /what note3/, service, {
      order: { request: 'POST /orders', capture: { order: '$.id' } },
      pay: { request: 'POST /pay/{order}', capture: { payment: '$.id' } },
      refund: 'POST /refund/{payment}',
    });
    expect(report).toMatch(/\nnot even sent: note4, .*note9\n.*: pay, refund\n/);
  });

  test('does not blame a request that has worked for one that is still waiting', async () => {
    const service = withNotes(() => ({
      deliver,
      *order() {
        yield* insert('db/order', 1);
        return [201, { id: 7 }] as const;
      },
    }));
    const report = await stoppedAt('1', /what note3/, service, {
      pay: 'POST /pay/{order}',
      order: { request: 'POST /orders', capture: { order: '$.id' } },
    });
    expect(report).toContain('not even sent: pay, note4');
  });

  test.each(['preview', '1'])('in seed %s names the suspect that it could not confirm', async (seed) => {
    expect(await stoppedAt(seed, /colliding deliver/)).toMatch(
      /^inconclusive\nsuspected, .*: race condition in POST \/deliver on db\/stock\ntried.*: deliver × deliver\n/,
    );
  });

  test.each([
    ['an interruption', { signal: AbortSignal.abort() }, 5_000],
    ['its budget', { deadline: { endOfSweeps: AbortSignal.abort(), leftMs: 0 } }, 5_000],
    ['its share of the budget', { deadline: { endOfSweeps: AbortSignal.abort(), leftMs: 9_000 } }, 9_000],
  ])('by %s gives all findings one grace period, and keeps those that miss it', async (_, stop, graceMs) => {
    const { outcome, ...loaded } = await seedOf('preview', warehouse, settingOf(['deliver']));
    const ending = AbortSignal.abort();
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(ending);
    onTestFinished(() => timeout.mockRestore());
    const run = vi.fn().mockResolvedValue('aborted');
    const { examine } = examinerOf(
      loaded as unknown as Loaded,
      { ...stop, pool: { run } } as unknown as ExamineOptions,
    );
    expect([await examine(outcome, false), await examine(outcome, false)]).toEqual([
      { outcome },
      { outcome },
    ]);
    expect(timeout.mock.calls).toEqual([[graceMs]]);
    expect(run.mock.calls.map(([, { signal }]) => signal === ending)).toEqual([true, true]);
  });

  test('keeps what it has confirmed, and lists the rest of the agenda', async () => {
    expect(await stoppedAt('1', /^1 found.*colliding note0/)).toMatch(
      /^failed\ntried.*: deliver × deliver.*\nnot tried: .*note1 × note1/,
    );
  });
});
