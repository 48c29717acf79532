/** What the race finder makes of the answers in a random run, and of suspects whose state has an age. */

import { expect, test } from 'vitest';
import type { Operation } from '../../../sim/check/index.ts';
import { oddAnswersIn } from '../../../sim/web/races/odd-answers.ts';
import { shapeOf } from '../../../sim/web/races/survey/shapes.ts';
import { increment, read, type Service, sleep } from './memory/steps.ts';
import { randomRunOf, sweepOf } from './memory/sweep.ts';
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

test.each([
  ['fails if the write is lost in part', true, 'failed'],
  ['passes if it does not recur', false, 'passed'],
])('a random run with an odd answer after a long pause %s', async (_, bug, verdict) => {
  const service: Service = ({ nowMs }) => {
    let [usedMs, isConnecting] = [Number.POSITIVE_INFINITY, false];
    return {
      handlers: {
        *put() {
          yield* increment('db/accepted');
          if (bug && isConnecting) return [200, { stored: false }];
          isConnecting = nowMs() > usedMs + 800_000;
          if (isConnecting) yield* sleep(5);
          [usedMs, isConnecting] = [nowMs(), false];
          yield* increment('db/stored');
          return [200, { stored: true }];
        },
      },
    };
  };
  const outcome = await randomRunOf(history, service, { hasServers: true, requests: { put: 'POST /' } });
  expect(outcome.verdict).toBe(verdict);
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
