/** A known bug of a published package, found in the unmodified package. */
import { expect, test } from 'vitest';
import { loadedNamed } from '../../determinism/runs.ts';
import { failingRun } from '../../zoo/pins.ts';

test('proper-lockfile grants one lock to two processes', async () => {
  const { violations } = await failingRun(await loadedNamed('programs/proper-lockfile/stale-lock'));
  expect(violations).toMatchObject([{ check: 'assertions' }]);
});
