import { expect, test } from 'vitest';
import { fencingTokens, judgeTokens } from '../../scenarios/locks/fencing-tokens.ts';
import type { Operation } from '../../sim/check/index.ts';

type Step = Partial<Operation>;

const acquire = (client: string, output: unknown, more: Step = {}): Step => ({
  f: 'acquire',
  client,
  output,
  ...more,
});
const write = (client: string, more: Step = {}): Step => ({ f: 'write', client, ...more });

/** The operations follow each other, unless one says when it has returned. */
const historyOf = (steps: readonly Step[]) =>
  steps.map(
    (step, at) =>
      ({ process: at, key: 'a', type: 'ok', call: 2 * at, return: 2 * at + 1, ...step }) as Operation,
  );

test.each<[string, Step[], string]>([
  ['holders write in turn', [acquire('c1', 1), write('c1'), acquire('c2', 2), write('c2')], 'passed'],
  ['a token is issued twice', [acquire('c1', 1), acquire('c2', 1)], 'failed'],
  ['a token goes back', [acquire('c1', 2), acquire('c2', 1)], 'failed'],
  ['each key has its own tokens', [acquire('c1', 2), acquire('c2', 1, { key: 'b' })], 'passed'],
  ['the grants overlap', [acquire('c1', 2, { return: 9 }), acquire('c2', 1)], 'passed'],
  [
    'a former holder writes before its successor',
    [acquire('c1', 1), acquire('c2', 2), write('c1'), write('c2')],
    'passed',
  ],
  ['it writes after its successor', [acquire('c1', 1), acquire('c2', 2), write('c2'), write('c1')], 'failed'],
  [
    'that write is refused',
    [acquire('c1', 1), acquire('c2', 2), write('c2'), write('c1', { type: 'fail' })],
    'passed',
  ],
])('%s', (_, steps, verdict) => {
  expect(judgeTokens(historyOf(steps)).verdict).toBe(verdict);
});

test('a lock without tokens gives the check nothing to judge', () => {
  const hasSubject = (output: unknown) =>
    'judge' in fencingTokens &&
    fencingTokens.hasSubject!({ history: historyOf([acquire('c1', output)]) } as never);
  expect([hasSubject('c1.1'), hasSubject(1)]).toEqual([false, true]);
});
