/**
 * What a thread remembers of the runs of one program, so that examining, shrinking and saving a failure need not repeat them.
 * Runs are deterministic, so it never changes a result.
 */
import type { RunOptions, Scenario } from '../../engine/index.ts';
import type { JobResult } from './job-data.ts';

/** The original and the shrunk run of a failure, and a few that the sweep has come across meanwhile. */
const failuresMax = 8;

const keyOf = (scenario: Scenario, seed: string): string => JSON.stringify([seed, scenario]);

export class RunMemory {
  /** The seeds of a sweep, and the attempts of shrinking, share the plan of their search method and their fault-free runs. */
  readonly caches = {
    methodCache: new WeakMap(),
    calibrationCache: new WeakMap(),
    readinessCache: new WeakMap(),
    endingsCache: new WeakMap(),
  } satisfies RunOptions;
  readonly #failures = new Map<string, JobResult>();

  /** The recorded result of a run that has failed recently. */
  failureOf(scenario: Scenario, seed: string): JobResult | undefined {
    return this.#failures.get(keyOf(scenario, seed));
  }

  /** The result of `run`, which must record everything. If the run has failed recently, it is not performed again. */
  async recall(scenario: Scenario, seed: string, run: () => Promise<JobResult>): Promise<JobResult> {
    const result = this.failureOf(scenario, seed) ?? (await run());
    this.keep(scenario, seed, result);
    return result;
  }

  /** Remembers a recorded run if it has failed. The first failure stays, since that is the one which a report usually shows. */
  keep(scenario: Scenario, seed: string, result: JobResult): void {
    if (result.outcome.verdict === 'failed') this.#failures.set(keyOf(scenario, seed), result);
    if (this.#failures.size > failuresMax) this.#failures.delete([...this.#failures.keys()][1]!);
  }
}
