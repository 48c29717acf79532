import { duration } from '../../protocols/options.ts';
import type { Check } from '../../sim/engine/index.ts';
import { onceSettled } from '../../sim/engine/scenario/catalogue/check-timing.ts';

/** Judges an invariant about the end of a run once the clients have stopped. While they are active, some work is always half done. */
export const onceQuiet = (check: Check): Check => ({
  ...check,
  options: {
    ...check.options,
    settle: duration(10_000, 'How long the system may take once the clients have stopped.', { min: 0 }),
  },
  // These invariants are not judged again during the final faults.
  timing: (options) => ({ ...onceSettled('quiet', options), due: ['quiet', 'right-clocks'] }),
});
