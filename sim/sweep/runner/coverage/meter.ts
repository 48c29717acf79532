/** Measures what the runs of a seed exercise, in a worker. */
import type { Outcome, Scenario } from '../../../engine/index.ts';
import { faultKinds } from '../../../engine/scenario/faults/kinds.ts';
import {
  type Coverage,
  combinedCoverage,
  exercisedIn,
  type FileCoverage,
} from '../../../engine/search/coverage.ts';
import type { LoadedModule } from '../../../sandbox/modules/modules.ts';
import { type ExecutedLines, LineCounter } from './line-counter.ts';

export class CoverageMeter {
  readonly #counter = new LineCounter();
  #loading: ExecutedLines[] | undefined;

  /** Takes what has been executed so far for the loading of the module. Only the first call counts. */
  noteLoading(module: Pick<LoadedModule, 'sources'> | undefined): void {
    this.#loading ??= this.#counter.take(module?.sources() ?? []);
  }

  /** The lines that were executed since the last call, for a job that is too long to be run again without its faults. */
  lines(module: Pick<LoadedModule, 'sources'> | undefined): Coverage {
    const files = this.#counter.take(module?.sources() ?? []);
    return combinedCoverage([
      { operations: [], faults: [], files: files.map((lines) => fileOf(lines, 'faultFree')) },
    ]);
  }

  /**
   * Runs a seed with its faults and without any, which shows what is executed only because of faults.
   * @param module the user's module, if there is one
   */
  async measure(
    scenario: Scenario,
    module: Pick<LoadedModule, 'sources'> | undefined,
    run: (scenario: Scenario, record: 'lean' | 'full') => Promise<Outcome>,
  ): Promise<Coverage> {
    const take = () => (module === undefined ? [] : this.#counter.take(module.sources()));
    this.noteLoading(module);
    const loading = this.#loading!.splice(0);
    take();
    const { record } = await run(scenario, 'full');
    const faults = take();
    await run({ ...scenario, without: faultKinds }, 'lean');
    const faultFree = take();
    const files = [
      ...[...loading, ...faultFree].map((lines) => fileOf(lines, 'faultFree')),
      ...faults.map((lines) => fileOf(lines, 'faults')),
    ];
    const exercised = record === undefined ? [] : [exercisedIn(record)];
    return combinedCoverage([...exercised, { operations: [], faults: [], files }]);
  }
}

const fileOf = ({ file, lines, executed }: ExecutedLines, during: 'faultFree' | 'faults'): FileCoverage => ({
  file,
  lines: [...lines],
  faultFree: [],
  faults: [],
  [during]: [...executed],
});
