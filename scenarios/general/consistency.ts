/** Consistency models weaker than linearizability as checks of finished histories. */
import type { OptionValues } from '../../protocols/options.ts';
import { testsBound } from '../../sim/check/consistency/staleness.ts';
import { checkers, type History, inconclusive, kv, type Verdict } from '../../sim/check/index.ts';
import { showUs } from '../../sim/check/plain.ts';
import type { Check, Workload } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { convergenceOfRuns, hasRead, readsAndWritesIn } from './convergence.ts';
import { allowingMisses, type HistoryCheck } from './misses.ts';

/** A read of siblings returns several values. */
export const fitsStores = ({ name, operations = [] }: Workload): boolean =>
  name !== 'siblings' && operations.every((f) => f === 'invalidate' || Object.hasOwn(kv.vocabulary, f));

/** What some models require of a run, beyond a consistent history. */
const refinements: Readonly<Record<string, (check: HistoryCheck) => HistoryCheck>> = {
  convergence: (check) => ({ ...check, ...convergenceOfRuns }),
  'bounded-staleness': (check) => ({
    ...check,
    staleMs: ({ within }) => Number(within),
    judge(run, values) {
      const verdict = check.judge(run, values);
      return run.isScripted ? verdict : unlessTooShort(verdict, readsAndWritesIn(run.history), values);
    },
  }),
};

export const consistencyChecks: readonly Check[] = [...checkers.values()]
  .filter(({ kind }) => kind === 'consistency')
  .map(
    ({ name, about, options, judge }): HistoryCheck => ({
      name,
      about,
      kind: 'history',
      // Scenario files have no options of type `json`.
      options: Object.fromEntries(
        Object.entries(options).flatMap(([key, option]) => (option.type === 'json' ? [] : [[key, option]])),
      ),
      timing: throughout,
      fits: fitsStores,
      judge({ history, isScripted = false, workloadOptions = {} }, values) {
        const operations = readsAndWritesIn(history);
        if (!isScripted && !operations.some(hasRead)) return inconclusive('no read succeeded');
        const verdict = judge(operations, values);
        const mayDropDeletes =
          !isScripted && 'deletes' in workloadOptions && operations.some(({ f }) => f === 'delete');
        return verdict.verdict === 'inconclusive' && verdict.budget === undefined && mayDropDeletes
          ? {
              ...verdict,
              reason: `${verdict.reason}; to leave out deletions, write workload: { deletes: 0 }`,
            }
          : verdict;
      },
    }),
  )
  .map((check) => refinements[check.name]?.(check) ?? check)
  .map((check) => (check.options?.misses ? check : allowingMisses(check)));

/** A run cannot pass `bounded-staleness` if it ends before any value can be too old. */
function unlessTooShort(verdict: Verdict, history: History, { within, k }: OptionValues): Verdict {
  const withinUs = 1000 * Number(within);
  if (
    verdict.verdict !== 'passed' ||
    withinUs === 0 ||
    testsBound(history, { versions: Number(k), withinUs })
  )
    return verdict;
  const lastedUs = history.at(-1)!.callUs ?? 0;
  const seconds = 10 * Math.ceil((2 * Math.max(withinUs, lastedUs)) / 10_000_000);
  return inconclusive(
    `no key was read more than ${showUs(withinUs)} after it was overwritten, so the bound was not tested; write duration: ${seconds}s`,
  );
}
