/** What the runs of a sweep must have shown, all together, before it can pass. */
import { replicaOf } from '../../web/races/experiment.ts';
import { lostPremise } from '../../web/races/premise.ts';
import { isLimited } from '../../web/races/sweep.ts';
import { sumOfCounts } from '../run/observing/exercised.ts';
import type { KindCounts, Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import type { SweepReason } from './sweep-result.ts';

/**
 * Why the runs do not show that the system works: nothing happened, a kind of operation never succeeded or not after the faults, or
 * nothing that was written was read back, or no write worked or collided, unless there are only reads and their cache was tried. Scripts and scenarios that require no operations need not show that.
 */
export function unproven(scenario: Scenario, outcomes: readonly Outcome[]): SweepReason[] {
  const { workload, regression, atLeast } = scenario;
  if (regression !== undefined) {
    const gone = outdated(scenario, outcomes);
    return gone.length > 0 ? gone : unconfirmed(scenario, outcomes);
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
  const coverages = outcomes.flatMap(({ raceCoverage }) => raceCoverage ?? []);
  if (coverages.length === 0) return [];
  const { writes, idleFields, unreached } = coverages[0]!;
  const onlyReads = Object.keys(writes).length + unreached.length === 0;
  if (onlyReads && coverages.some(({ caches }) => Object.keys(caches).length > 0)) return [];
  if (onlyReads && isLimited(scenario)) return [];
  if (!Object.values(writes).includes(true))
    return Object.keys(idleFields).length > 0
      ? [{ type: 'never-changed', idleFields }]
      : [{ type: 'never-worked', writes: Object.keys(writes) }];
  return coverages.some(({ collisions, faults }) => collisions + faults > 0)
    ? []
    : [{ type: 'never-collided' }];
}

/** Why a regression test that passes does not show that its bug is fixed. */
function unconfirmed({ premise }: Scenario, outcomes: readonly Outcome[]): SweepReason[] {
  const seen = outcomes.find(({ oneAtATime }) => oneAtATime)?.oneAtATime;
  if (seen === undefined) return [];
  if (premise?.length && seen.hasFailed) return [{ type: 'fails-in-turn' }];
  const lost = lostPremise(premise ?? [], seen);
  if (lost !== undefined) return [{ type: 'lost-premise', ...lost }];
  // If one request works and another is refused, they evidently still compete.
  if (premise === undefined && seen.isRace && seen.steps.every(({ succeeds }) => succeeds))
    return [{ type: 'no-premise', requests: seen.steps.length }];
  return seen.areKeptApart ? [{ type: 'kept-apart' }] : [];
}

/** A regression test for a race tests nothing once one of its requests can no longer succeed, as when the route was renamed. */
function outdated(
  { workload: { script = [] }, faults }: Scenario,
  outcomes: readonly Outcome[],
): SweepReason[] {
  if (faults.length > 0 || outcomes.length < 2) return [];
  const racing = script
    .filter(
      (move, at) => move.interrupt !== undefined || script[at + 1]?.overlaps || replicaOf(move) !== undefined,
    )
    .map(({ f }) => f);
  return [...new Set(racing)].flatMap((f) => {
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
