/** Checks of what holds once a system has come to rest. */
import { duration } from '../../protocols/options.ts';
import type { FinalInvariant } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';

/** While the invariant fails after the recovery phase, clients stop and the run goes on, by default for up to `settleMs`. */
export const atRest = (invariant: FinalInvariant, settleMs: number): Check => ({
  ...invariant,
  needsQuiet: true,
  options: {
    settle: duration(
      settleMs,
      'How long the machines may take after the recovery phase, without new operations.',
      {
        min: 0,
      },
    ),
  },
});
