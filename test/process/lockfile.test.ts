/** A known bug of a published package, found in the unmodified package. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { check } from '../../sim/main.ts';
import { root } from '../determinism/runs.ts';

test('proper-lockfile grants one lock to two processes', async () => {
  const file = join(root, 'scenarios/programs/proper-lockfile/stale-lock.yaml');
  const { outcomes } = await check(file, { seeds: ['3'], jobs: 0 });
  // The fingerprint is the same on all versions of Node.
  expect(outcomes).toMatchObject([
    { violations: [{ check: 'assertions' }], fingerprint: 'dd7415c7b7e9c1d0' },
  ]);
});
