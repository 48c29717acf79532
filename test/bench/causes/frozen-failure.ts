/** The shrunk failures in `failures/`. Each is a scenario with one seed, so it stays the same when the search or the shrinker changes. */
import { readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { buildCounterexample, type Counterexample, type Outcome } from '../../../sim/engine/index.ts';
import { focusedOn } from '../../../sim/engine/run/judging/causes.ts';
import { sizeOf } from '../../../sim/engine/search/shrink/shrunk.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { loadScenario } from '../../load.ts';

const folder = 'test/bench/causes/failures';

export interface FrozenFailure extends Pick<Loaded, 'scenario' | 'catalogue'> {
  /** Recorded in full. */
  readonly outcome: Outcome;
  readonly counterexample: Counterexample;
  /** Whether the check has missed something, such as an answer. */
  readonly isStall: boolean;
}

export const frozenNames = (): string[] =>
  readdirSync(folder)
    .map((file) => basename(file, '.yaml'))
    .sort();

/** @returns undefined if the run no longer fails */
export async function runFrozen(name: string): Promise<FrozenFailure | undefined> {
  const loading = await loadScenario(`${folder}/${name}.yaml`);
  if (!loading.ok) throw new Error(`${name}: ${loading.problems[0]!.message}`);
  const { scenario, catalogue } = loading.loaded;
  const whole = await runGuarded(scenario, scenario.seeds[0]!, catalogue, { record: 'full' });
  const violation = whole.violations.find(({ check }) => check === scenario.regression);
  if (violation === undefined) return undefined;
  const outcome = focusedOn(whole, violation);
  const { kind } = catalogue.checks.get(violation.check) ?? {};
  const isStall = kind === 'eventually';
  const necessity = scenario.faults.map((line) => ({ line, isNeeded: true }));
  const counterexample = buildCounterexample(outcome, {
    necessity,
    scriptedOperations: sizeOf(scenario, outcome).operations,
    isMissing: isStall,
    isOfEnd: kind === 'finally',
  })!;
  return { scenario, catalogue, outcome, counterexample, isStall };
}
