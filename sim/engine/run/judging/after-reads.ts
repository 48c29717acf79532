/** Checks with `afterReads` allow the next reader to finish what is pending, so their verdict depends on how far the final reads got. */
import { failed, type Verdict } from '../../../check/index.ts';

export interface ReadsSoFar {
  /** Whether everything has been read at least once. */
  readonly haveFinished: boolean;
  /** The time since then, or else since the reads began. */
  readonly waitedUs: number;
}

/** How long a check may take to pass after the final reads, unless it has the option `settle`. */
export const settleMsDefault = 100_000;

const caveats = {
  none: 'this run has no final reads (see readBack), so no reader has had the chance to repair that',
  unfinished: 'the final reads did not finish',
};

/** A correct system may fail, too, if not everything has been read. The violations say so, and are of a variant of their own. */
export function qualified(verdict: Verdict, reads: keyof typeof caveats): Verdict {
  if (verdict.verdict !== 'failed') return verdict;
  return failed(
    ...verdict.violations.map((violation) => ({
      ...violation,
      message: `${violation.message}; ${caveats[reads]}`,
      variant: `final reads: ${reads}`,
    })),
  );
}
