/** Runs a scenario together with what was done by hand. */
import { buildFinding } from '../../../sim/engine/explain/finding.ts';
import type { RunControls } from '../../../sim/engine/run/options.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { Catalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { formatScenario } from '../../../sim/engine/scenario/notation/write.ts';
import type { Scenario } from '../../../sim/engine/scenario/scenario.ts';
import { jsonFinding } from '../../formats/json.ts';
import type { PageRun, SimulationRequest } from '../data.ts';
import { changedByHand, checkedPlanOf, repeating } from './plans.ts';

export type BranchControls = Pick<RunControls, 'outlastsInvariants'>;

/** Runs a scenario, and records everything. */
type Simulate = (scenario: Scenario, seed: string, controls: BranchControls) => Promise<Outcome>;

const goingOn: BranchControls = { outlastsInvariants: true };

export class PlaygroundBranches {
  readonly #catalogue: Catalogue;
  readonly #simulate: Simulate;
  /** By scenario and seed. */
  readonly #plans = new Map<string, Scenario>();

  constructor(catalogue: Catalogue, simulate: Simulate) {
    this.#catalogue = catalogue;
    this.#simulate = simulate;
  }

  /**
   * The run, with the text of a scenario file that repeats it. The record goes on after an invariant is violated. The command line stops
   * there, so the explanation, the fingerprint and what the file expects are those of a run that stops, too.
   */
  async run({ name, scenario: given, seed, actions }: SimulationRequest): Promise<PageRun> {
    const changed = actions.length === 0 ? given : changedByHand(await this.#plan(given, seed), actions);
    const scenario: Scenario = { ...changed, seeds: [seed], expect: { verdict: 'passed' } };
    const outcome = await this.#simulate(scenario, seed, {});
    const finding = { ...buildFinding(scenario, outcome, this.#catalogue), replay: '' };
    const { verdict, reasons } = outcome;
    const hasStopped = this.#catalogue.checks.get(outcome.violations[0]?.check ?? '')?.kind === 'always';
    const whole = hasStopped ? await this.#simulate(scenario, seed, goingOn) : outcome;
    const { run, ...facts } = jsonFinding(name, { ...finding, run: { scenario, seed, outcome: whole } });
    return {
      ...{ ...facts, verdict, reasons, availability: whole.availability },
      ...(run && { run: { ...run, choices: {}, fingerprint: outcome.fingerprint } }),
      file: formatScenario(repeating(scenario, outcome), this.#catalogue),
    };
  }

  async #plan(scenario: Scenario, seed: string): Promise<Scenario> {
    const key = JSON.stringify([scenario, seed]);
    const run = (each: Scenario) => this.#simulate(each, seed, goingOn);
    const plan = this.#plans.get(key) ?? (await checkedPlanOf(scenario, this.#catalogue, run));
    this.#plans.set(key, plan);
    return plan;
  }
}
