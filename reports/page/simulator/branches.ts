/** Runs a scenario together with what was done by hand. */
import { buildFinding } from '../../../sim/engine/explain/finding.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { Catalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { formatScenario } from '../../../sim/engine/scenario/notation/write.ts';
import { nothingRequired } from '../../../sim/engine/scenario/regression.ts';
import type { Scenario } from '../../../sim/engine/scenario/scenario.ts';
import { toScript } from '../../../sim/engine/search/shrink/script.ts';
import { jsonFinding } from '../../formats/json.ts';
import { withActions } from '../cluster/actions.ts';
import type { PageRun, SimulationRequest } from '../data.ts';

/** Runs a scenario, and records everything. */
type Simulate = (scenario: Scenario, seed: string) => Promise<Outcome>;

export class PlaygroundBranches {
  readonly #catalogue: Catalogue;
  readonly #simulate: Simulate;
  /** By scenario and seed. */
  readonly #scripts = new Map<string, Scenario>();

  constructor(catalogue: Catalogue, simulate: Simulate) {
    this.#catalogue = catalogue;
    this.#simulate = simulate;
  }

  /** The run, with the text of a scenario file that repeats it. */
  async run({ name, scenario: given, seed, actions }: SimulationRequest): Promise<PageRun> {
    const changed = actions.length === 0 ? given : withActions(await this.#script(given, seed), actions);
    // Someone who breaks a cluster by hand may well want to show that nothing succeeds.
    const atLeast = actions.length === 0 ? given.atLeast : nothingRequired;
    const scenario: Scenario = { ...changed, atLeast, seeds: [seed], expect: { verdict: 'passed' } };
    const outcome = await this.#simulate(scenario, seed);
    const finding = { ...buildFinding(scenario, outcome, this.#catalogue), replay: '' };
    const { verdict, reasons, availability } = outcome;
    const { run, ...facts } = jsonFinding(name, finding);
    const by = outcome.violations[0]?.check;
    const saved: Scenario = by === undefined ? scenario : { ...scenario, expect: { verdict: 'failed', by } };
    return {
      ...{ ...facts, verdict, reasons, availability },
      ...(run && { run: { ...run, choices: {} } }),
      file: formatScenario(saved, this.#catalogue),
    };
  }

  /**
   * The same run with all faults and operations at fixed times, so that faults can be ended and operations added. If a script
   * would be another run, as little as possible is left to chance.
   */
  async #script(scenario: Scenario, seed: string): Promise<Scenario> {
    const { faults, nemesis, workload } = scenario;
    const canScript = this.#catalogue.workloads.get(workload.type)?.operations?.length !== 0;
    const isFixed = nemesis === undefined && faults.every(({ when, every }) => !when && !every);
    if (isFixed && (workload.script !== undefined || !canScript)) return scenario;
    const key = JSON.stringify([scenario, seed]);
    if (!this.#scripts.has(key)) this.#scripts.set(key, await this.#sameAsScript(scenario, seed, canScript));
    return this.#scripts.get(key)!;
  }

  async #sameAsScript(scenario: Scenario, seed: string, canScript: boolean): Promise<Scenario> {
    const original = await this.#simulate(scenario, seed);
    const { durationUs, recoveryUs } = original.record!.phases;
    const story = (outcome: Outcome) => storyOf(outcome, durationUs + recoveryUs);
    for (const includesOperations of new Set([canScript, false])) {
      const script = toScript(scenario, original, includesOperations);
      // The run may have ended as soon as it had recovered. After other faults, that may take longer.
      if (story(await this.#simulate(script, seed)) === story(original))
        return { ...script, recoveryUs: Math.max(recoveryUs, scenario.recoveryUs) };
    }
    return scenario;
  }
}

/** What a viewer can tell of a run before this time. */
const storyOf = ({ record }: Outcome, untilUs: number): string =>
  record!.trace
    .filter(
      ({ type, atUs }) => atUs < untilUs && ['deliver', 'log', 'operation', 'kill', 'boot'].includes(type),
    )
    .map(({ atUs, type, host }) => `${atUs} ${type} ${host}`)
    .join();
