/** The system under test, and how to start it. */

import { faultFreeScenario } from '../../engine/scenario/fault-free.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import type { Experiment, Round } from './experiment.ts';
import type { Bench, BenchedSystem, BenchOptions } from './lab/bench.ts';
import { EngineBench } from './lab/engine-bench.ts';
import type { Notes } from './notes.ts';
import type { Observed } from './observation.ts';
import type { ExcuseName } from './results.ts';

export interface TestedSystem extends BenchedSystem {
  /** The `excuses` of an experiment's kind. */
  excusesOf(experiment: Experiment): readonly ExcuseName[];
  /** Set if the user's scenario has invariants in place of `model: self`. Its work is then only followed, and nothing is compared. */
  readonly lacksModel?: boolean;
  /** What fresh starts have shown. Unlike the notes of a search, these may also be used to confirm a suspect. */
  readonly established: Notes;
  /** Takes the place of the bench that would launch a world. */
  readonly openBench?: ((system: TestedSystem, seed: string, options: BenchOptions) => Bench) | undefined;
  /** Says what is being tried, for a line of progress. */
  announce(activity: string): void;
  /** Is called after each experiment of a lab, and with an empty round after the start of each world. */
  onPlayed?(round: Round): void;
  /** Is told of everything that a lab has seen. */
  onObserved?(seen: Observed): void;
}

export const openBench = (system: TestedSystem, seed: string, options: BenchOptions): Bench =>
  system.openBench?.(system, seed, options) ?? new EngineBench(system, seed, options);

/** Whether the scenario says that a request goes on after its response. */
export const finishesLater = (system: TestedSystem, move: { readonly f: string }): boolean =>
  declaresBackground(system, move) || (system.consistency === 'eventual' && !system.support.isRead(move));

export const declaresBackground = ({ support }: TestedSystem, move: { readonly f: string }): boolean =>
  support.requests.some(({ name, isBackground }) => name === move.f && isBackground);

/** Whether the scenario's clients send a request again when it fails. */
export const isRetriedIn = ({ support }: TestedSystem, move: { readonly f: string }): boolean =>
  support.requests.some(({ name, isRetried }) => name === move.f && isRetried);

/** The scenario in which only a schedule disturbs anything. Its latency is constant, so that a schedule means the same in every run. */
export function steadyScenario(scenario: Scenario): Scenario {
  const { name, checks, invariants, recoveryUs, durationUs, workload } = scenario;
  const { premise: _, ...steady } = faultFreeScenario(scenario);
  const { latency } = steady.network;
  return {
    ...steady,
    name,
    checks: checks.filter((check) => check.name !== 'service-recovers'),
    recoveryUs,
    durationUs,
    workload,
    ...(invariants && { invariants }),
    ...(latency.dist === 'lognormal' && {
      network: { ...steady.network, latency: { dist: 'constant', valueUs: latency.medianUs } },
    }),
  };
}
