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
  // The search for limits sends long sequences of each write.
  propose: proposeLimits,
  itemsLike: () => [],
  judge: async () => nothingWrong,
};
