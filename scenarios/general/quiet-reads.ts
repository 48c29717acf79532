import { duration, type OptionValues } from '../../protocols/options.ts';
import type { History, Operation } from '../../sim/check/index.ts';
import { show } from '../../sim/check/plain.ts';
import { pending, type Verdict } from '../../sim/check/verdict.ts';
import { type CheckTiming, usualCheckTimings } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { type FinishedRun, startOf } from '../../sim/engine/scenario/catalogue/content.ts';
import { keysIn } from '../../sim/engine/scenario/catalogue/workload.ts';
import { patientProgressMs } from '../../sim/engine/scenario/progress-bound.ts';
import { omitted } from '../../sim/engine/verdict/exemptions.ts';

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

/** The keys that have an acknowledged write, but no read that has succeeded. */
function unreadKeysIn(history: History, isRead: (operation: Operation) => boolean): string[] {
  const served = history.filter(({ type }) => type === 'ok');
  const read = new Set(keysIn(served.filter(isRead)));
  return keysIn(served).filter((key) => !read.has(key));
}

/** The timing and the `judge` of a check of such reads. The final reads are repeated until every key has one that is late enough. */
export const ofQuietReads = (
  isRead: (operation: Operation) => boolean,
  judge: (history: History) => Verdict,
) => ({
  timing: ({ settle }: OptionValues): CheckTiming =>
    settle === 0
      ? usualCheckTimings.history
      : { class: 'liveness', due: ['reads', 'final-faults'], timeoutMs: Number(settle) + patientProgressMs },
  judge(run: FinishedRun, { settle }: OptionValues): Verdict {
    const history = withQuietReads(run.history, isRead, Number(settle));
    const verdict = judge(history);
    const isReading = startOf(run, 'reads') !== undefined;
    if (verdict.verdict === 'failed') return verdict;
    if (verdict.verdict === 'inconclusive') return isReading ? pending(verdict.reason) : verdict;
    const unread = unreadKeysIn(history, isRead);
    if (unread.length === 0) return verdict;
    if (isReading && run.stall === undefined && settle !== 0)
      return {
        ...pending(`no read of ${show(unread[0])} succeeded long enough after the last write`),
        mayHideViolation: true,
      };
    return { ...verdict, ...omitted({ 'unread keys': unread.length }) };
  },
});
