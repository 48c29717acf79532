/** The check `lock-granted` on plain histories. */
import { expect, test } from 'vitest';
import type { Operation } from '../../../sim/check/index.ts';
import type { FinishedRun } from '../../../sim/engine/index.ts';
import { grantsLocks } from '../../../sim/programs/functions/checks.ts';

const second = 1_000_000;

/** An attempt from one second to another; `undefined` if it still waits. */
const attempt = (key: string, from: number, to: number | undefined, kind: 'success' | 'busy' = 'busy') =>
  ({
    f: 'acquire',
    client: 'c1',
    key,
    call: from,
    callUs: from * second,
    ...(to === undefined
      ? { type: 'info', return: null, returnUs: null }
      : { type: 'ok', return: to, returnUs: to * second, answer: { kind } }),
  }) as Operation;

test.each([
  ['a lock that is granted in the end', [attempt('a', 11, 12), attempt('a', 40, 41, 'success')], 'passed'],
  ['a lock that was only refused during the faults', [attempt('a', 1, 2)], 'passed'],
  ['a lock that is refused to the end', [attempt('a', 11, 12), attempt('a', 68, 69)], 'failed'],
  [
    'a client that waits for ever beside another lock that works',
    [attempt('a', 5, undefined), attempt('b', 68, 69, 'success')],
    'failed',
  ],
  ['a lock that nobody asks for again', [attempt('a', 11, 12)], 'inconclusive'],
  ['a client that has only just begun to wait', [attempt('a', 69, undefined)], 'inconclusive'],
])('%s', (_, history, verdict) => {
  const run = {
    history,
    recoveryUs: { from: 10 * second, to: 70 * second },
    faultTimeline: {},
    model: undefined,
  };
  expect('judge' in grantsLocks && grantsLocks.judge(run, { grace: 60_000 }).verdict).toBe(verdict);
});

test.each<[string, number, number | undefined, string | undefined, string | undefined, number?]>([
  ['only its lease has ever freed', 2, second, 'wrong', 'warning'],
  ['a release has freed', 1.2, second, 'wrong', undefined],
  ['nobody has wanted within a lease', 2, second, 'wrong', undefined, 2],
  ['has no lease', 2, undefined, 'wrong', undefined],
  ['has had the right time', 2, second, undefined, undefined],
])('the severity of a stuck lock that %s', (_, nextGrant, leaseUs, wallClocks, severity, asked = 1.2) => {
  const holds = [1, nextGrant].map((at) => ({
    key: 'a',
    askedUs: at * second,
    fromUs: at * second,
    release: { toUs: (at + 0.1) * second },
  }));
  const run = {
    history: [attempt('a', asked, nextGrant, 'success'), attempt('a', 11, 12), attempt('a', 68, 69)],
    recoveryUs: { from: 10 * second, to: 70 * second },
    locks: { holds, terms: { leaseUs, marginUs: 0 } },
    wallClocks,
  } as unknown as FinishedRun;
  const verdict = 'judge' in grantsLocks ? grantsLocks.judge(run, { grace: 60_000 }) : undefined;
  expect(verdict?.verdict === 'failed' && verdict.violations.map(({ cause }) => cause?.severity)).toEqual([
    severity,
  ]);
});
