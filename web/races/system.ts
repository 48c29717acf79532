/** The system under test, and how to start it. */

import type { Run } from '../../sim/engine/run/build.ts';
import { keptAssumptions } from '../../sim/engine/scenario/assumptions.ts';
import { faultFreeScenario } from '../../sim/engine/scenario/fault-free.ts';
import type { Experiment, Round } from './experiment.ts';
import type { Bench, BenchedSystem, BenchOptions } from './lab/bench.ts';
import { EngineBench } from './lab/engine-bench.ts';
import type { Notes } from './notes.ts';
import type { Observed } from './observation.ts';
import type { ExemptionName } from './results.ts';
import type { WebScenario } from './scenario.ts';

export interface TestedSystem extends BenchedSystem {
  /** The extra rules for tolerating differences that this kind of experiment opts in to; see `judge/exemptions.ts`. */
  exemptionsOf(experiment: Experiment): readonly ExemptionName[];
  /** Set if the scenario has invariants instead of `model: self`. Only recovery experiments are then run, and results are not compared. */
  readonly lacksModel?: boolean;
  /**
   * Cached results of runs from a fresh start. Unlike the notes taken during a search, they may also be used to confirm a suspected bug.
   */
  readonly established: Notes;
  /** Overrides how a bench (a running system for experiments) is created. The default is an `EngineBench`, which launches a simulation. */
  readonly openBench?: ((system: TestedSystem, seed: string, options: BenchOptions) => Bench) | undefined;
  /** Says what is being tried, for a line of progress. */
  announce(activity: string): void;
  /** Is called when a world of a lab has started. */
  onStarted?(run: Run): void;
  /** Is called after each experiment of a lab, and with an empty round after the start of each world. */
  onPlayed?(round: Round): void;
  /** Called with the observations of each experiment. */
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

/**
 * A copy of the scenario without its faults, so that only an experiment's schedule disturbs the system. Log-normal latency is made
 * constant, so that a schedule has the same effect in every run.
 */
export function steadyScenario(scenario: WebScenario): WebScenario {
  const { name, checks, invariants, recoveryUs, durationUs, workload, assumes } = scenario;
  const { premise: _, ...steady }: WebScenario = faultFreeScenario(scenario);
  const { latency } = steady.network;
  return {
    ...steady,
    name,
    checks: checks.filter((check) => check.name !== 'progress'),
    recoveryUs,
    durationUs,
    workload,
    ...(invariants && { invariants }),
    ...(assumes && { assumes: keptAssumptions(assumes, scenario) }),
    ...(latency.dist === 'lognormal' && {
      network: { ...steady.network, latency: { dist: 'constant', valueUs: latency.medianUs } },
    }),
  };
}
