import { expect, test } from 'vitest';
import * as skerry from '../../sim/main.ts';

test.each([
  ['always', 'defineInvariant'],
  ['sometimes', 'defineCoveragePoint'],
  ['check', 'assertHolds'],
  ['checkBody', 'assertBody'],
] as const)('the old export %s names %s', (old, current) => {
  const exported = { ...skerry };
  expect(exported[old]).toThrow(`use ${current}`);
  expect(exported[current]).toBeTypeOf('function');
});
