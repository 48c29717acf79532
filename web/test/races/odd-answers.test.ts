/** What the race finder makes of the answers in a random run, and of suspects whose state has an age. */

import { expect, test } from 'vitest';
import type { Cause, Operation } from '../../../sim/check/index.ts';
import { type Experiment, sequenceOf } from '../../races/experiment.ts';
import { type SearchContext, TriedItem } from '../../races/kinds/kind.ts';
import { WorldEnded } from '../../races/lab/bench.ts';
import { Lab } from '../../races/lab/lab.ts';
import { chooseAmong, oddAnswersIn } from '../../races/odd-answers.ts';
import { totalOf } from '../../races/outcomes.ts';
import { AgendaSearch } from '../../races/search.ts';
import { shapeOf } from '../../races/survey/shapes.ts';
import { increment, read, type Service, sleep } from './memory/steps.ts';
import { randomRunOf, sweepOf, systemOf } from './memory/sweep.ts';
import { call } from './observations.ts';

function put(client: string, atMs: number, stored: boolean): Operation {
  const times = { call: atMs, return: atMs + 5, callUs: 1000 * atMs, returnUs: 1000 * (atMs + 5) };
  return {
    ...call(200, { stored }).operation,
    ...times,
    client,
    f: 'put',
    value: { label: `${client}.${atMs}` },
  };
}

const history = [put('c1', 0, true), put('c1', 900_000, true), put('c2', 900_001, false)];

test('an answer is only odd if neither the survey nor a request by itself has got its shape', () => {
  expect(oddAnswersIn(history)).toMatchObject([
    { earlier: history.slice(0, 1), overlapping: history.slice(1) },
  ]);
  expect(oddAnswersIn(history, new Set(shapeOf(history[2]!)))).toEqual([]);
  expect(oddAnswersIn([put('c1', -20, false), ...history])).toEqual([]);
});

test('common shapes and refusals are odd too, and those that are not pursued are listed', () => {
  const refused = { ...put('c3', 2, true), answer: call(409).operation.answer };
  const { pursued, skipped } = chooseAmong(
    oddAnswersIn([put('c1', 0, true), put('c2', 1, true), refused, put('c4', 3, false), put('c5', 4, true)]),
  );
  expect(pursued.map(({ operation }) => operation.client)).toEqual(['c4', 'c1']);
  expect(skipped).toEqual([{ reason: 'odd-answer', path: ['put (409)'] }]);
});

const setting = { hasServers: true, requests: { put: 'POST /' } };

/** After a long pause, it has to connect again. With the bug, it drops a write meanwhile, and may admit that. */
const reconnecting =
  (bug: boolean, admitsIt = true): Service =>
  ({ nowMs }) => {
    let [usedMs, isConnecting] = [Number.POSITIVE_INFINITY, false];
    return {
      handlers: {
        *put() {
          yield* increment('db/accepted');
          if (bug && isConnecting) return [200, { stored: !admitsIt }];
          isConnecting = nowMs() > usedMs + 800_000;
          if (isConnecting) yield* sleep(5);
          [usedMs, isConnecting] = [nowMs(), false];
          yield* increment('db/stored');
          return [200, { stored: true }];
        },
      },
    };
  };

test.each([
  ['fails if the write is lost in part', reconnecting(true), 'failed'],
  ['fails if the write is lost again, but with a normal answer', reconnecting(true, false), 'failed'],
  ['passes if it does not recur', reconnecting(false), 'passed'],
])('a random run with an odd answer after a long pause %s', async (_, service, verdict) => {
  expect((await randomRunOf(history, service, setting)).verdict).toBe(verdict);
});

test('an answer after a fault is not odd', async () => {
  expect((await randomRunOf(history, reconnecting(true), setting, { faultUs: 10_000 })).verdict).toBe(
    'passed',
  );
});

const later = [put('c1', 901_000, true), { ...put('c2', 901_001, true), output: {} }];

test.each([
  ['is inconclusive', /^repeating/, 'inconclusive'],
  ['still fails if it has a finding', /^1 found/, 'failed'],
])('a random run whose odd answer cannot be simulated again %s', async (_, endsAt, verdict) => {
  let hasEnded = false;
  const onActivity = (text: string) => {
    hasEnded = endsAt.test(text);
    if (hasEnded) throw new WorldEnded({ ...totalOf('1', []), verdict: 'inconclusive' });
  };
  const outcome = await randomRunOf([...history, ...later], reconnecting(true), setting, { onActivity });
  expect([hasEnded, outcome.seed, outcome.verdict]).toEqual([true, '1+random', verdict]);
});

test('a random run that is stopped keeps its findings and its unconfirmed suspects', async () => {
  const stoppedAt = (stopsAt: RegExp) =>
    randomRunOf([...history, ...later], reconnecting(true), setting, { stopsAt });
  expect(await stoppedAt(/^confirming/)).toMatchObject({ verdict: 'failed', isCutShort: true });
  expect((await stoppedAt(/^repeating/)).methodResults!.progress!.unconfirmed).toHaveLength(1);
});

test('a confirmation warms the pool before the read whose entry has aged, since a later read would refresh it', async () => {
  const system = systemOf(() => ({ handlers: {} }), { requests: { price: 'GET /' } });
  const move = (label: string) => ({ client: 'c1', f: 'price', value: { label } });
  const aging = [{ ...move('a'), restUs: 5_000_000 }];
  const experiment = sequenceOf([aging, [move('b'), move('c')]]);
  const tried = new TriedItem();
  tried.suspects.push({
    experiment,
    cause: { name: 'stampede', severity: 'warning' } as Cause,
    mayFade: false,
    routine: [],
  });
  const states: Experiment['state'][] = [];
  const search = new AgendaSearch(
    { system, lab: new Lab(system, '1') } as SearchContext,
    async ({ state }) => {
      states.push(state);
      return { scenario: system.scenario, outcome: totalOf('1', []) };
    },
  );
  await search.tryEach([{ name: 'price', subject: experiment, search: async () => tried }].values());
  expect(states).toEqual([[aging], [expect.any(Array), aging]]);
});

test('a stampede is confirmed after the same reads and pauses as it was seen', async () => {
  const service: Service = ({ nowMs }) => {
    let [filledMs, hits] = [0, 0];
    return {
      handlers: {
        *price() {
          const isCold = filledMs === 0;
          filledMs ||= nowMs();
          // Only a popular entry is refreshed.
          if (isCold || (++hits > 20 && nowMs() > filledMs + 2000)) {
            yield* read('db/price');
            filledMs = nowMs();
          }
          return 200;
        },
      },
    };
  };
  const { findings } = await sweepOf(service, { hasServers: true, requests: { price: 'GET /' } });
  expect(findings.map(({ kind }) => kind)).toEqual(['cache stampede']);
});
