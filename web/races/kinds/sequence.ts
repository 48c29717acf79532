/** A *sequence* sends requests one at a time. Nothing is compared, but the other checks still apply, such as that for crashes. */

import { sizeMax } from '../judge/copies.ts';
import type { ExperimentKind } from './kind.ts';
import { nothingWrong } from './kind.ts';
import { proposeLimits } from './limits.ts';

export const sequence: ExperimentKind = {
  name: 'sequence',
  about: 'Requests follow each other. Only the other checks apply.',
  roundSize: [0, sizeMax],
  readsEverything: false,
  // `proposeLimits` belongs to this kind because it repeats each write sequentially until something, such as stock, runs out.
  propose: proposeLimits,
  itemsLike: () => [],
  judge: async () => nothingWrong,
};
