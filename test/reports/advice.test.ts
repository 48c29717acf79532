/** The advice for a sweep that has proved nothing. */

import { expect, test } from 'vitest';
import type { Result } from '../../reports/result.ts';
import { adviceFor } from '../../reports/terminal/advice.ts';
import { shortForm } from '../../sim/engine/scenario/machines/spec.ts';

function advice(isAfterFaults: boolean, machines = {}): string {
  const reasons = [{ type: 'never-succeeded', f: 'put', attempts: 1, isAfterFaults }];
  const result = { scenario: { machines }, sweep: { verdict: 'inconclusive', outcomes: [{}], reasons } };
  return adviceFor(result as unknown as Result).join(' ');
}

test('a request that never succeeded may be mistyped', () => {
  expect(advice(false)).toContain('the path, body and credentials');
});

test('one that succeeded before the faults is not, and may need more attempts', () => {
  expect(advice(true)).not.toContain('the path, body and credentials');
  expect(advice(true)).toContain('more seeds or a longer recovery');
});

test('an operation of a protocol has handlers instead of a path', () => {
  expect(advice(false, shortForm('./store.ts'))).toContain('handlers');
});
