/** Checks of what holds once a system has come to rest. */
import { duration, flag, type OptionValues } from '../../protocols/options.ts';
import type { FinalInvariant } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { type CheckTiming, onceSettled } from '../../sim/engine/scenario/catalogue/check-timing.ts';

/** The defaults of the options. */
interface Settling {
  readonly settleMs: number;
  /** True for work that may be left to the next reader. False for copies, since a read could refresh one that nothing else would. */
  readonly afterReads: boolean;
}

/** The defaults for transactions and sagas, which the next reader may finish. */
export const pendingWork: Settling = { settleMs: 100_000, afterReads: true };

/** The options of a check that needs quiet. */
export const settlingOptions = ({ settleMs, afterReads }: Settling) => ({
  settle: duration(
    settleMs,
    'How long the machines may take after the recovery phase, without new operations. With 0s, the check is judged at once, and never after the final reads.',
    { min: 0 },
  ),
  afterReads: flag(afterReads, 'Judges the state after the final reads, so that a reader may repair it.'),
});

/** The timing of a check with those options. */
export const settlingTiming = (options: OptionValues): CheckTiming =>
  options.settle === 0
    ? { class: 'liveness', due: ['quiet', 'right-clocks'] }
    : onceSettled(options.afterReads ? 'reads' : 'quiet', options);

/** While the invariant fails after the recovery phase, clients stop and the run goes on. */
export const atRest = (invariant: FinalInvariant, settling: Settling): Check => ({
  ...invariant,
  timing: settlingTiming,
  options: settlingOptions(settling),
});
