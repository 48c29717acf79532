/** A run must last long enough to test a bound on staleness. A column of a timeline is a virtual millisecond. */
import { expect, test } from 'vitest';
import { consistencyChecks } from '../../scenarios/general/consistency.ts';
import { timeline } from '../check/timeline.ts';

const check = consistencyChecks.find(({ name }) => name === 'bounded-staleness')!;

test.each([
  ['a late read of the new value', 2, 2, false, { verdict: 'passed' }],
  ['a late read of the old value', 1, 2, false, { verdict: 'failed' }],
  [
    'a read too soon after the overwrite',
    1,
    12,
    false,
    { reason: expect.stringContaining('write duration: 10s') },
  ],
  ['such a read in a script', 1, 12, true, { verdict: 'passed' }],
])('%s', (_, value, within, isScripted, expected) => {
  const history = timeline(`c1: [put x 1] [put x 2]      [get x -> ${value}]`);
  expect(
    check.kind === 'history' && check.judge({ history, isScripted } as never, { within, k: 1 }),
  ).toMatchObject(expected);
});
