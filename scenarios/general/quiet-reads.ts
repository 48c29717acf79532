import { duration, type OptionValues } from '../../protocols/options.ts';
import type { History, Operation } from '../../sim/check/index.ts';
import { pending, type Verdict } from '../../sim/check/verdict.ts';
import { type FinishedRun, startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { type Obligation, usualObligations } from '../../sim/engine/scenario/catalogue/obligation.ts';
import { patientProgressMs } from '../../sim/engine/scenario/progress-bound.ts';

export const settleOption = duration(
  0,
  'Judge only reads that begin this long after the last write. Use 0 for all reads.',
);

/** The history without reads that begin before `settleMs` have passed since the last write ended or was given up. */
function withQuietReads(
  history: History,
  isRead: (operation: Operation) => boolean,
  settleMs: number,
): History {
  if (settleMs === 0) return history;
  const ends = history.filter((operation) => !isRead(operation)).map(({ returnUs }) => returnUs ?? Infinity);
  const quietUs = ends.reduce((last, end) => Math.max(last, end), 0) + settleMs * 1000;
  return history.filter((operation) => !isRead(operation) || (operation.callUs ?? 0) > quietUs);
}

/** The obligation and the `judge` of a check of such reads. The final reads are repeated until some are late enough, and it holds. */
export const ofQuietReads = (
  isRead: (operation: Operation) => boolean,
  judge: (history: History) => Verdict,
) => ({
  obligation: ({ settle }: OptionValues): Obligation =>
    settle === 0
      ? usualObligations.history
      : { class: 'liveness', due: ['reads', 'final-faults'], patienceMs: Number(settle) + patientProgressMs },
  judge(run: FinishedRun, { settle }: OptionValues): Verdict {
    const verdict = judge(withQuietReads(run.history, isRead, Number(settle)));
    return verdict.verdict === 'inconclusive' && startOf(run, 'reads') !== undefined
      ? pending(verdict.reason)
      : verdict;
  },
});
