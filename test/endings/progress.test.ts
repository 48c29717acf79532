/** The check `progress` on plain histories. The faults are over at 10 s, and the bound is 3 s. */

import { describe, expect, test } from 'vitest';
import type { Operation } from '../../sim/check/index.ts';
import { judgeProgress, operation, second, series } from './histories.ts';

function standingOf(history: Operation[], more?: object): string {
  const verdict = judgeProgress(history, 3, more);
  if (verdict.verdict !== 'inconclusive') return verdict.verdict;
  return verdict.mayHideViolation ? 'may be stuck' : verdict.isPending ? 'pending' : 'inconclusive';
}

const reads = series('get', 'ok', 10.1, 20);
const writes = series('put', 'ok', 10.05, 20);
const until = (ending: 'refused' | 'timeout', to: number) => [
  ...series('put', ending, 10, to),
  ...series('put', 'ok', to, 20),
];

test.each<[string, Operation[], string]>([
  ['everything succeeds', [...reads, ...writes], 'passed'],
  ['nobody asks', series('put', 'ok', 1, 5), 'inconclusive'],
  ['an answer comes too late', [...reads, operation('put', 'ok', 11, 14.1)], 'failed'],
  ['the time during the faults does not count', [...reads, operation('put', 'ok', 1, 12.9)], 'passed'],
  ['an operation is never answered', [...reads, operation('put', 'open', 16)], 'failed'],
  ['one operation times out', [...writes, operation('put', 'timeout', 15, 15.5)], 'passed'],
  ['writes are refused for two seconds', [...reads, ...until('refused', 12)], 'passed'],
  ['writes are refused for four seconds', [...reads, ...until('refused', 14)], 'failed'],
  ['writes time out for four seconds', [...reads, ...until('timeout', 14)], 'failed'],
  [
    'writes work at first, and are then refused',
    [...reads, ...series('put', 'ok', 10, 15), ...series('put', 'refused', 15, 20)],
    'failed',
  ],
  ['writes have only just begun to fail', [...reads, ...series('put', 'refused', 19, 20)], 'pending'],
  ['a write has failed, and nobody tries again', [...reads, operation('put', 'refused', 10)], 'inconclusive'],
  [
    'a few failures lie far apart',
    [...reads, ...[10, 14, 18].map((at) => operation('put', 'refused', at)), operation('put', 'ok', 19)],
    'passed',
  ],
  [
    'a few slow timeouts of one kind follow each other',
    [
      ...reads,
      ...[10, 12, 14].map((at) => operation('put', 'timeout', at, at + 2)),
      operation('put', 'ok', 16),
    ],
    'passed',
  ],
  [
    'nothing is served during two slow timeouts',
    [operation('put', 'timeout', 10, 12), operation('put', 'timeout', 12, 14), operation('put', 'ok', 14)],
    'failed',
  ],
  ['one key refuses writes', [...writes, ...series('put', 'refused', 10, 20, { key: 'b' })], 'failed'],
  [
    'one client gets no answers',
    [...reads, ...writes, ...series('put', 'timeout', 10, 20, { client: 'c2' })],
    'failed',
  ],
  [
    'one client loses every race',
    [...writes, ...series('put', 'refused', 10, 20, { client: 'c2' })],
    'passed',
  ],
  [
    'two of three operations get no answer',
    [...writes, ...series('put', 'timeout', 10, 20), ...series('put', 'timeout', 10.1, 20)],
    'failed',
  ],
])('%s', (_, history, expected) => {
  expect(standingOf(history)).toBe(expected);
});

test('on a network that loses packets, two slow timeouts in a row may be chance', () => {
  const history = [
    operation('put', 'timeout', 10, 12),
    operation('put', 'timeout', 12, 14),
    operation('put', 'ok', 14),
  ];
  expect(standingOf(history, { isLossy: true })).toBe('passed');
});

test('if many operations time out on such a network, it takes more of them in a row', () => {
  const others = [...reads, ...series('get', 'timeout', 10, 14)];
  const lossy = (history: Operation[]) => standingOf(history, { isLossy: true });
  expect(lossy([...reads, ...until('timeout', 14)])).toBe('failed');
  expect([14, 17].map((to) => lossy([...others, ...until('timeout', to)]))).toEqual(['passed', 'failed']);
});

test('the bound counts from when TCP has retransmitted what the faults made it lose', () => {
  expect(standingOf(until('timeout', 16), { retransmittedUs: 14 * second })).toBe('passed');
});

test('once the clients have stopped, the run waits for their last operations', () => {
  const history = [...writes, operation('put', 'open', 19)];
  const stages = [
    { name: 'recovery', fromUs: 10 * second },
    { name: 'quiet', fromUs: 20 * second },
  ];
  expect([standingOf(history), standingOf(history, { stages })]).toEqual(['passed', 'pending']);
});

test('probes are evidence, but do not make up for a missed bound', () => {
  expect(standingOf([operation('put', 'refused', 10)], { probed: 1 })).toBe('passed');
  expect(standingOf(until('refused', 14), { probed: 1 })).toBe('failed');
});

test('a pass has the time that the slowest kind of operation took to recover', () => {
  expect(judgeProgress([...reads, ...until('refused', 12)], 3)).toMatchObject({ recoveredUs: 1_820_000 });
});

describe('without probes', () => {
  const refusing = [...reads, ...series('put', 'refused', 10, 20)];

  test('lasting refusals are inconclusive whatever other seeds show, unless the workload may run dry', () => {
    expect(standingOf(refusing, { workload: {} })).toBe('may be stuck');
    expect(standingOf(refusing, { workload: { mayRunDry: true } })).toBe('passed');
  });

  test('it stays inconclusive if the refusals end, but later than the bound', () => {
    expect(standingOf([...reads, ...until('refused', 14)], { workload: {} })).toBe('may be stuck');
  });

  test('a system that refuses everything fails', () => {
    expect(standingOf(series('put', 'refused', 10, 20), { workload: { mayRunDry: true } })).toBe('failed');
  });
});

describe('a service that is compared with itself', () => {
  const requests = (method: string, ending: 'ok' | 409 | 500, from = 10, to = 20) =>
    series(method, ending, from, to, { request: { method } });
  const before = [...requests('GET', 'ok', 1, 2), ...requests('POST', 'ok', 2, 3)];

  test.each<[string, Operation[], string]>([
    [
      'fails if a read keeps getting errors',
      [...before, ...requests('GET', 500), ...requests('POST', 'ok')],
      'failed',
    ],
    ['fails if all requests do', [...before, ...requests('POST', 500)], 'failed'],
    ['may keep failing one write', [...before, ...requests('POST', 500), ...requests('GET', 'ok')], 'passed'],
    ['may keep declining', [...before, ...requests('POST', 409)], 'passed'],
    [
      'is not blamed for a read that has never worked',
      [...requests('GET', 500), ...requests('POST', 'ok')],
      'passed',
    ],
  ])('%s', (_, history, expected) => {
    expect(standingOf(history, { isApplication: true, workload: { model: 'self', mayRunDry: true } })).toBe(
      expected,
    );
  });
});

test('with probes, the last client measures the share that is served, and no rule guesses it', () => {
  const history = [...writes, ...series('put', 'timeout', 10, 20), ...series('put', 'timeout', 10.1, 20)];
  expect([standingOf(history), standingOf(history, { hasProbes: true })]).toEqual(['failed', 'passed']);
});

test('writes to a deleted key may keep failing if the workload says that deletions are final', () => {
  const history = [operation('delete', 'ok', 1), ...reads, ...series('put', 'refused', 10, 20)];
  expect([standingOf(history), standingOf(history, { workloadOptions: { final: 'deletes' } })]).toEqual([
    'failed',
    'passed',
  ]);
});

test.each([
  [
    { failoverUs: second },
    'clients had to wait for 19.82s after the faults were over, although a failover only takes 1s',
  ],
  [{ failoverUs: 3 * second }, undefined],
  [{ failoverUs: second, startUs: 15 * second }, undefined],
  [{}, undefined],
])('a recovery of twenty seconds, after the study %j', (study, message) => {
  const history = [...series('put', 'refused', 10, 30), ...series('put', 'ok', 30, 31)];
  const stages = ['recovery', 'quiet'].map((name, at) => ({ name, fromUs: (10 + 21 * at) * second }));
  const faultTimeline = { faults: [{ fromUs: 5 * second }], endUs: 31 * second };
  expect(judgeProgress(history, 60, { study, stages, faultTimeline })).toMatchObject(
    message ? { violations: [{ message, cause: { severity: 'warning' } }] } : { verdict: 'passed' },
  );
});
