/** The advice for a sweep that has proved nothing. */
import { expect, test } from 'vitest';
import type { Result } from '../../reports/result.ts';
import { adviceFor } from '../../reports/terminal/advice.ts';

function advice(isAfterFaults: boolean): string {
  const reasons = [{ type: 'never-succeeded', f: 'put', attempts: 1, isAfterFaults }];
  const result = { scenario: {}, sweep: { verdict: 'inconclusive', outcomes: [{}], reasons } };
  return adviceFor(result as unknown as Result).join(' ');
}

test('a request that never succeeded may be mistyped', () => {
  expect(advice(false)).toContain('the path, body and credentials');
});

test('one that succeeded before the faults is not, and may need more attempts', () => {
  expect(advice(true)).not.toContain('the path, body and credentials');
  expect(advice(true)).toContain('more seeds or a longer recovery');
});
