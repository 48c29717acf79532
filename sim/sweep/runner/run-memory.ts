/**
 * What a thread remembers of the runs of one program, so that examining, shrinking and saving a failure need not repeat them.
 * Runs are deterministic, so it never changes a result.
 */
import type { Outcome, Scenario } from '../../engine/index.ts';
import { type FilesByRun, type FilesRead, runKeyOf } from '../../platform/files-read.ts';
import type { JobResult } from './job-data.ts';

/** The original and the shrunk run of a failure, and a few that the sweep has come across meanwhile. */
const failuresMax = 8;

const keyOf = (scenario: Scenario, seed: string): string => JSON.stringify([seed, scenario]);

/** Shrinking meets many failures after the one that it ends with. */
const fileListsMax = 256;

export class RunMemory {
  readonly #failures = new Map<string, JobResult>();
  readonly #filesByRun = new Map<string, FilesRead>();

  /** Remembers what a failed run has read. */
  keepFiles(outcome: Outcome, files: FilesRead | undefined): void {
    if (files !== undefined) this.#filesByRun.set(runKeyOf(outcome), files);
    if (this.#filesByRun.size > fileListsMax) this.#filesByRun.delete(this.#filesByRun.keys().next().value!);
  }

  /** What the failed runs of a result have read, as far as that is remembered. */
  filesOf({ outcome, shrunk }: JobResult): FilesByRun | undefined {
    const entries = [outcome, shrunk?.outcome ?? outcome]
      .map(runKeyOf)
      .filter((key) => this.#filesByRun.has(key))
      .map((key) => [key, this.#filesByRun.get(key)!]);
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  }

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
