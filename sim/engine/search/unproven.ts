/** What the runs of a sweep must have shown, all together, before it can pass. */

import { sumOfCounts } from '../run/observing/exercised.ts';
import type { KindCounts, Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import type { ScriptedOperation } from '../scenario/scenario.ts';
import type { SearchMethod } from './method.ts';
import type { SweepReason } from './sweep-result.ts';

/**
 * Why the runs do not show that the system works: nothing happened, a kind of operation never succeeded or not after the faults, or
 * nothing that was written was read back. The search method may ask for more. Scripts and scenarios that require no operations need not show that.
 */
export function unproven(
  scenario: Scenario,
  outcomes: readonly Outcome[],
  method: SearchMethod,
): SweepReason[] {
  const { workload, regression, atLeast } = scenario;
  if (regression !== undefined) {
    const gone = outdated(
      scenario,
      outcomes,
      ({ interrupt }, next) => interrupt !== undefined || next?.overlaps === true,
    );
    return gone.length > 0 ? gone : method.unproven(outcomes);
  }
  if (workload.script !== undefined || atLeast.operations === 0) return [];
  const kinds = new Map<string, KindCounts>();
  const readsBack = new Set<boolean | undefined>();
  let isIdle = true;
  for (const { exercised } of outcomes) {
    isIdle &&= exercised?.isIdle === true;
    readsBack.add(exercised?.readsBack);
    for (const [f, counts] of Object.entries(exercised?.kinds ?? {}))
      kinds.set(f, sumOfCounts(counts, kinds.get(f)));
  }
  if (isIdle) return [{ type: 'nothing-happened' }];
  const unsuccessful = [...kinds].flatMap(([f, counts]) => withoutSuccess(f, counts));
  if (unsuccessful.length > 0) return unsuccessful;
  if (readsBack.has(false) && !readsBack.has(true)) return [{ type: 'never-read' }];
  return method.unproven(outcomes);
}

/**
 * A regression test without faults tests nothing once an operation that its bug needs can no longer succeed, as when it was renamed.
 * @param isNeeded gets each operation of the script, and the one after it
 */
export function outdated(
  { workload: { script = [] }, faults }: Scenario,
  outcomes: readonly Outcome[],
  isNeeded: (operation: ScriptedOperation, next: ScriptedOperation | undefined) => boolean,
): SweepReason[] {
  if (faults.length > 0 || outcomes.length < 2) return [];
  const needed = script.filter((operation, at) => isNeeded(operation, script[at + 1])).map(({ f }) => f);
  return [...new Set(needed)].flatMap((f) => {
    const counts = outcomes.flatMap(({ exercised }) => exercised?.kinds[f] ?? []);
    return counts.length === 0
      ? []
      : withoutSuccess(
          f,
          counts.reduce((all, added) => sumOfCounts(added, all)),
        );
  });
}

function withoutSuccess(f: string, counts: KindCounts): SweepReason[] {
  const { ended, succeeded, afterFaults, succeededAfterFaults, lastAnswer, lastOutput } = counts;
  const reason = { type: 'never-succeeded', f, ...(lastAnswer !== undefined && { lastAnswer }) } as const;
  if (succeeded === 0)
    return [{ ...reason, attempts: ended, isAfterFaults: false, ...(lastOutput && { lastOutput }) }];
  // A workload may stop asking for one kind, such as writes.
  if (afterFaults === 0 || succeededAfterFaults > 0) return [];
  return [{ ...reason, attempts: afterFaults, isAfterFaults: true }];
}
