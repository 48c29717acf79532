import { expect, test } from 'vitest';
import { withFailingStatements } from '../../../sim/engine/explain/stuck.ts';
import type { TraceEvent } from '../../../sim/engine/index.ts';

/** One statement a second: `a!` fails for the parameter `a`, and `a` succeeds. */
function repetitionsIn(attempts: string): unknown[] {
  const trace = attempts.split(' ').map((attempt, seq) => {
    const outcome = attempt.endsWith('!') ? { isError: true, result: 'ERROR 23505' } : { result: 'UPDATE 0' };
    const statement = { type: 'statement', stage: 'done', host: 'db', connection: 1, text: 'UPDATE job' };
    return {
      ...statement,
      seq,
      atUs: seq * 1_000_000,
      parameters: [attempt[0]],
      ...outcome,
    } as unknown as TraceEvent;
  });
  return withFailingStatements([], trace).map(({ step }) => step.type === 'event' && step.repetition);
}

test('a statement that fails until the end is shown once, even if it succeeds with other parameters', () => {
  expect(repetitionsIn('a a! b a! b a!')).toEqual([{ times: 3, fromUs: 1_000_000, untilUs: 5_000_000 }]);
});

test.each([
  ['has succeeded since', 'a! a! a! a'],
  ['has long been given up', 'a! a! a! b b b b'],
  ['has only failed twice', 'a! a!'],
])('a statement that %s is not stuck', (_, attempts) => {
  expect(repetitionsIn(attempts)).toEqual([]);
});
