/** Merges the results that the runs of a sweep have for each check. */

import type { Outcome } from '../run/outcome.ts';
import type { CheckResult, RunExemption } from '../verdict/results.ts';

/** What the runs of a sweep have shown about one check. */
export interface CheckTotals {
  /** The number of runs with each result. */
  readonly seeds: Readonly<Partial<Record<CheckResult['is'], number>>>;
  /** How much it has judged in the runs in which it has held. Absent if there are none. */
  readonly judged?: { readonly count: number; readonly unit: 'operation' | 'state' };
  /** The longest time that the system took to recover, in virtual microseconds, if the check measures that. */
  readonly recoveredUs?: number;
  /** What it has left out in all runs, by reason. Absent if there is nothing. */
  readonly unjudged?: Readonly<Record<string, number>>;
  /** The number of runs in which it was exempt, by exemption. Absent if there are none. */
  readonly exemptions?: Readonly<Partial<Record<RunExemption, number>>>;
}

export function checkTotalsOf(outcomes: readonly Pick<Outcome, 'checks'>[]): Record<string, CheckTotals> {
  const totals: Record<string, { -readonly [Field in keyof CheckTotals]: CheckTotals[Field] }> = {};
  const counted = <Name extends string>(counts: Partial<Record<Name, number>>, name: Name, by = 1) =>
    Object.assign(counts, { [name]: (counts[name] ?? 0) + by });
  for (const { checks } of outcomes) {
    for (const [name, result] of Object.entries(checks)) {
      totals[name] ??= { seeds: {} };
      const total = totals[name];
      counted(total.seeds, result.is);
      if (result.is === 'exempt') total.exemptions = counted(total.exemptions ?? {}, result.by);
      for (const [reason, count] of Object.entries(result.unjudged ?? {}))
        total.unjudged = counted({ ...total.unjudged }, reason, count);
      if ('recoveredUs' in result && result.recoveredUs)
        total.recoveredUs = Math.max(total.recoveredUs ?? 0, result.recoveredUs);
      if (result.is !== 'held') continue;
      total.judged = { count: (total.judged?.count ?? 0) + result.judged, unit: result.unit };
    }
  }
  return totals;
}

/** The results of a seed that consists of many runs, before its search method has added what it has found in them. */
export const heldIn = (runs: readonly Pick<Outcome, 'checks'>[]): Outcome['checks'] =>
  Object.fromEntries(
    Object.entries(checkTotalsOf(runs)).map(([name, { judged }]) => [
      name,
      judged ? { is: 'held', judged: judged.count, unit: judged.unit } : { is: 'no-subject' },
    ]),
  );
