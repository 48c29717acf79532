/** Whether the steps that are marked as suspects belong to the guilty turn. */
import { readdirSync } from 'node:fs';

import { rareOrdersIn } from '../../../sim/engine/explain/suspects/rare-orders.ts';
import { suspectsAmong } from '../../../sim/engine/explain/suspects/suspects.ts';
import type { SuspectStep } from '../../../sim/engine/index.ts';
import { performJob } from '../../../sim/sweep/runner/perform.ts';
import { loadScenario } from '../../load.ts';
import type { FrozenFailure } from './frozen-failure.ts';
import { gradeOf } from './grade.ts';
import type { GuiltMark } from './marks.ts';

const protocols = 'test/bench/protocols/tuning';
const budget = { passedSeeds: [], furtherEvents: Number.POSITIVE_INFINITY, runEvents: 0 };

export type Marking = 'guilty' | 'innocent' | 'unmarked';

/** Compares a failure with passing runs of the scenario in which it was found, as if shrinking had taken long. */
export async function suspectsOf(
  name: string,
  { outcome, counterexample }: FrozenFailure,
): Promise<SuspectStep[]> {
  const protocol = readdirSync(protocols).find((folder) => name.startsWith(`bench-${folder}-`));
  const loading = await (protocol === undefined
    ? loadScenario(`scenarios/zoo/${name.slice('zoo-'.length)}.yaml`)
    : loadScenario(`${protocols}/${protocol}/scenario.yaml`, {
        set: [`options.bug=${name.slice(`bench-${protocol}-`.length)}`],
      }));
  if (!loading.ok) throw new Error(`${name}: ${loading.problems[0]!.message}`);
  const count = (seed: string) => performJob({ type: 'orders', seed }, loading.loaded);
  return suspectsAmong(counterexample.steps, await rareOrdersIn(outcome.record!, count, budget));
}

export function markingOf(
  suspects: readonly SuspectStep[],
  { outcome, counterexample }: FrozenFailure,
  mark: GuiltMark,
): Marking {
  if (suspects.length === 0) return 'unmarked';
  const steps = suspects.map(({ step }) => counterexample.steps[step]!);
  return gradeOf(steps, outcome.record!.trace, mark) === 'absent' ? 'innocent' : 'guilty';
}
