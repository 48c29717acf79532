/** Which schedules become suspects, and what a fresh start makes of them. */

import { describe, expect, test } from 'vitest';
import { sweepReasonText } from '../../../reports/words/reasons.ts';
import { sequenceOf } from '../../races/experiment.ts';
import { Comparison } from '../../races/judge/comparison.ts';
import { ControlRuns } from '../../races/judge/control-runs.ts';
import { collisionItem } from '../../races/kinds/collision.ts';
import { type SearchContext, subjectLike, TriedItem } from '../../races/kinds/kind.ts';
import { Lab } from '../../races/lab/lab.ts';
import { Notes } from '../../races/notes.ts';
import { AgendaSearch } from '../../races/search.ts';
import { Routine } from '../../races/survey/routine.ts';
import { untestedIn } from '../../races/unproven.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import type { Reply, Service, Steps } from './memory/steps.ts';
import { claim, crash, increment, read, sleep, write } from './memory/steps.ts';
import { type Setting, sweepOf, systemOf } from './memory/sweep.ts';
import { call, readWriteSetOf, seen } from './observations.ts';

const setting = { hasServers: true, requests: { add: 'POST /' } };
const round = ['c1', 'c2'].map((client) => ({ client, f: 'add', value: { label: `${client}.1` } }));

function* losing(): Steps {
  yield* write('db/usage', (yield* read('db/usage')) + 1);
}

function* counting(): Steps {
  yield* read('db/usage');
  yield* increment('db/usage');
}

/** @param add gets the number of the collision since the program has started, from 1, or 0 while its request is alone */
const serviceOf =
  (add: (collision: () => number) => Steps<unknown>): Service =>
  () => {
    let [running, collisions, isColliding] = [0, 0, false];
    function* handle(): Steps<Reply> {
      running += 1;
      if (running === 2) [collisions, isColliding] = [collisions + 1, true];
      yield* add(() => (isColliding ? collisions : 0));
      running -= 1;
      isColliding &&= running > 0;
      return 200;
    }
    return { handlers: { add: handle } };
  };

const item = collisionItem(subjectLike(sequenceOf([round])));

function contextFor(service: Service, isExhaustive = false, given: Setting = setting): SearchContext {
  const system = systemOf(service, given);
  const lab = new Lab(system, '1');
  const others = { read: [], routine: new Routine() };
  return {
    system,
    lab,
    others,
    isExhaustive,
    notes: new Notes(),
    controls: new ControlRuns(lab),
    allowed: () => [],
  };
}

function tried(service: Service, isExhaustive = false) {
  const context = contextFor(service, isExhaustive);
  return context.lab.during(() => item.search(context));
}

/** Loses an update in the first collision. @param later what it does in the others, after its read */
const losingOnce = (later: () => Steps<unknown>) =>
  serviceOf(function* (collision) {
    const old = yield* read('db/usage');
    if (collision() > 1) yield* later();
    else yield* write('db/usage', old + 1);
  });

test('a difference that the same interleaving does not show again is no suspect', async () => {
  const { suspects, experiments } = await tried(losingOnce(() => increment('db/usage')));
  expect([suspects, experiments]).toEqual([[], 4]);
});

test('a difference stays a suspect if its repetition has interleaved in another way', async () => {
  expect((await tried(losingOnce(counting))).suspects).toHaveLength(1);
});

test('two suspects end an item, unless it is to be exhausted', async () => {
  expect(await tried(serviceOf(losing))).toMatchObject({ experiments: 2, isCutShort: true });
  expect(await tried(serviceOf(losing), true)).toMatchObject({ experiments: 4, isCutShort: false });
});

test('a schedule that crashes the program ends an item, unless it is to be exhausted', async () => {
  const crashingIfOvertaken = serviceOf(function* () {
    const old = yield* read('db/usage');
    if ((yield* read('db/usage')) !== old) yield* crash();
    yield* write('db/usage', old + 1);
  });
  expect(await tried(crashingIfOvertaken)).toMatchObject({
    suspects: [],
    endedBy: { check: 'no-uncaught-error' },
  });
  const exhausted = await tried(crashingIfOvertaken, true);
  expect([exhausted.experiments, exhausted.suspects.length, exhausted.endedBy]).toEqual([6, 4, undefined]);
});

describe('a suspect that a fresh start does not confirm', () => {
  /** A program that has just started makes further reads, and is slow to open a second connection. That moves the race. */
  const warmingUp =
    (isColdSafe: boolean): Service =>
    ({ nowMs }) => {
      const warmMs = nowMs() + 2_000;
      let running = 0;
      function* add(): Steps<Reply> {
        const isCold = nowMs() < warmMs;
        running += 1;
        if (isCold) {
          if (running > 1) yield* sleep(200);
          yield* read('db/usage');
          yield* read('db/usage');
        }
        yield* isCold && isColdSafe ? counting() : losing();
        running -= 1;
        return 200;
      }
      return { handlers: { add } };
    };

  test('gets its other schedules from there', async () => {
    const { findings } = await sweepOf(warmingUp(false), setting);
    // No schedule of the search holds a request after its third access, since a warm program only makes two.
    expect(findings[0]?.experiment.round.map(({ interrupt }) => interrupt?.after)).toContain(3);
  });

  test('is listed as unconfirmed if none of them shows it', async () => {
    const { verdict, notCompared } = await sweepOf(warmingUp(true), setting);
    expect(verdict).toBe('passed');
    expect(notCompared).toContainEqual({
      reason: 'unconfirmed',
      path: [expect.stringContaining('race condition')],
    });
  });
});

describe('a crash that a fresh start does not confirm', () => {
  /** Crashes if it is overtaken, but only once a read has warmed it up, or once it is two seconds old. */
  const crashingWhen =
    (condition: 'warm' | 'old'): Service =>
    ({ nowMs }) => {
      const oldMs = nowMs() + 2_000;
      let isWarm = false;
      function* add(): Steps<Reply> {
        const old = yield* read('db/usage');
        if ((yield* increment('db/usage')) !== old && (isWarm || nowMs() > oldMs)) yield* crash();
        return 200;
      }
      function* show(): Steps<Reply> {
        isWarm = condition === 'warm';
        return [200, { n: yield* read('db/usage') }];
      }
      return { handlers: { add, show } };
    };
  const withRead = { ...setting, requests: { add: 'POST /', show: 'GET /' } };

  test('is tried again after a read from each client', async () => {
    const { findings } = await sweepOf(crashingWhen('warm'), withRead);
    expect(findings[0]?.experiment.state.flat().map(({ f }) => f)).toEqual(['show', 'show']);
  });

  test('is listed as unconfirmed', async () => {
    const { notCompared } = await sweepOf(crashingWhen('old'), withRead);
    expect(notCompared).toContainEqual({ reason: 'unconfirmed', path: ['no-uncaught-error after add'] });
  });
});

test('a suspect whose replay comes to no verdict makes the sweep inconclusive', async () => {
  const reasons = [{ type: 'check', check: 'serial-equivalence', text: 'a store is locked' }];
  const replayed = { outcome: { verdict: 'inconclusive', violations: [], reasons } };
  const search = new AgendaSearch(contextFor(serviceOf(losing)), async () => replayed as never);
  await search.workThrough([item]);
  const { undecidedSuspects } = search;
  expect(untestedIn([{ methodResults: { undecidedSuspects } } as never], {})).toMatchObject([
    { type: 'web/undecided-suspect', reasons },
  ]);
  expect(
    sweepReasonText({ type: 'web/undecided-suspect', ...undecidedSuspects[0]! }, [reportPlugin]),
  ).toMatch(/^the search suspects "race condition .*a store is locked/);
});

test('a rate limit that ends while a serial run waits for background work is no sign of a failed undo', async () => {
  function* add(): Steps<Reply> {
    return (yield* claim('cache/rate', 1_000)) ? 202 : 429;
  }
  const requests = { add: { request: 'POST /', background: true } };
  const context = contextFor(() => ({ handlers: { add } }), false, { ...setting, requests });
  const waiting = collisionItem(subjectLike(sequenceOf([round], 5_000_000)));
  await context.lab.during(() => waiting.search(context));
  expect(context.lab.retentionUsOf(round)).toBe(0);
});

test.each([
  ['fewer requests are turned away, since it is slower', [429, 200], ['w cache/rate'], true],
  ['more requests are turned away', [200, 429], ['w cache/rate'], false],
  ['a limit in memory has opened again', [429, 200], [], false],
])('whether an undo still works if, in a repetition, %s', async (_, statuses, accesses, works) => {
  const { system, others, controls } = contextFor(serviceOf(counting));
  const sample = async ({ repetition }: { repetition: number }) =>
    seen([call(200), call(statuses[repetition]!, undefined, { readWriteSet: readWriteSetOf(...accesses) })]);
  const comparison = new Comparison(system, sequenceOf([round]), {
    sample,
    others,
    controls,
    weigh: async (fits) => fits,
  });
  expect(await comparison.repeat([0, 1])).toBe(works);
});

test('a suspect is still pursued if the second attempt at its item has missed it', async () => {
  const first = await tried(serviceOf(losing));
  const attempts = [first, new TriedItem()];
  const passed = { outcome: { verdict: 'passed', violations: [], reasons: [] } };
  const search = new AgendaSearch(contextFor(serviceOf(counting)), async () => passed as never);
  await search.workThrough([{ ...item, search: async () => attempts.shift()! }]);
  expect([attempts.length, search.tried.size > 1]).toEqual([0, true]);
  expect(search.omissions).toContainEqual({ reason: 'unconfirmed', path: [first.suspects[0]!.cause.name] });
});
