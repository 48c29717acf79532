/** With `model: self`, requests are recorded in full. The plan of such a run must repeat it, too. */

import { fileURLToPath } from 'node:url';
import { test } from 'vitest';

import { expectLaw, loaded } from '../../../test/determinism/plan-law.ts';

test('the plan of a random run repeats it', async () => {
  const shop = await loaded({
    extends: fileURLToPath(new URL('fixtures/shop.yaml', import.meta.url)),
    duration: '3s',
    nemesis: { every: '1s' },
  });
  // With `model: self`, only a seed that names a strategy is an ordinary run.
  await expectLaw(shop, ['1+events']);
});
