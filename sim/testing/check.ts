/** Runs scenarios in tests: `check` returns the result, `assertHolds` throws if it is not as expected. */
import { availableParallelism } from 'node:os';
import {
  type Command,
  causeLines,
  differenceText,
  reasonText,
  sweepFailureText,
  testFailureText,
} from '../../reports/index.ts';
import {
  type Finding,
  judgeSweep,
  type Nondeterminism,
  type Outcome,
  type RunOptions,
  type Sweep,
  withoutRecord,
} from '../index.ts';
import { runTwice } from '../runner/difference.ts';
import { runFully, sweep } from '../runner/engine.ts';
import { examine } from '../runner/examine.ts';
import { runGuarded } from '../runner/guarded.ts';
import type { Job } from '../runner/job-data.ts';
import { callingPlace, type Place, scenarioCommand, showTrace, testCommands } from './commands.ts';
import { type Input, type InputOptions, loadInput, type ScenarioValue } from './input.ts';
import { type SeedOptions, seedInFocus, seedsFor } from './seeds.ts';

export interface CheckOptions extends SeedOptions, InputOptions {
  /**
   * The number of workers. 0 runs the scenario in this thread, which is the default for a scenario given as a value
   * and required if the protocol is a value. The default for a file is one worker per processor.
   */
  readonly jobs?: number;
  /** Real milliseconds after which no more seeds are begun. */
  readonly budgetMs?: number;
  /** Stop at the first seed that fails. */
  readonly bail?: boolean;
  /** Run every seed twice and compare the runs. The first seed always runs twice. */
  readonly twice?: boolean;
}

/** The result of a scenario. */
export interface CheckResult extends Sweep {
  /** The verdict is the expected one (`passed` by default), and every run was deterministic. */
  readonly ok: boolean;
  /** Seeds that failed unexpectedly, or violated another check than expected. */
  readonly failing: readonly string[];
  /** Seeds whose two runs differed. Seeds that used real time or randomness have an `escape` in their outcome. */
  readonly nondeterministic: readonly Nondeterminism[];
  /** The names of the checks. */
  readonly checks: readonly string[];
  /** The first seed that failed. Absent if all is well. */
  readonly failure?: Finding;
  /** The explanation for people: the message of `assertHolds`. Empty if `ok`. */
  readonly text: string;
  /** Commands that repeat the failure. Empty if `ok`. */
  readonly commands: readonly Command[];
}

/**
 * A simulation did not end as expected. The message explains how the failure came about and how to repeat it.
 *
 * @example
 * import { assertHolds, SimulationError } from 'skerry';
 *
 * await assertHolds('ledger.yaml').catch((error) => {
 *   if (error instanceof SimulationError) console.log(`seed ${error.seed} fails`);
 *   throw error;
 * });
 */
export class SimulationError extends Error {
  override readonly name: string = 'SimulationError';
  /** Undefined if the failure does not belong to a single seed. */
  readonly seed: string | undefined;
  readonly commands: readonly Command[];
  constructor(message: string, { seed, commands = [], frames = [] }: Blame = {}) {
    super(message);
    this.seed = seed;
    this.commands = commands;
    // Frames inside skerry do not help.
    if (frames.length > 0) this.stack = `${this.name}: ${message}\n${frames.join('\n')}`;
  }
}

interface Blame {
  readonly seed?: string;
  readonly commands?: readonly Command[];
  /** Stack lines that replace those of this error. */
  readonly frames?: readonly string[];
}

/**
 * Runs a scenario, given as a file or a value, with many seeds. A failure is a result, not an error.
 *
 * @example
 * import { check } from 'skerry';
 *
 * const { failing } = await check({ protocol: 'raft', checks: ['linearizable'] }, { seeds: 500 });
 * console.log(`${failing.length} seeds fail`);
 *
 * @throws ScenarioError the scenario is invalid; RangeError `seeds` is invalid
 */
export function check(scenario: string | ScenarioValue, options: CheckOptions = {}): Promise<CheckResult> {
  return checkAt(callingPlace(), scenario, options);
}

/**
 * Runs a scenario with many seeds until one fails.
 * @throws SimulationError its message names the seed, explains the failure, and says how to repeat it
 */
export function assertHolds(scenario: string | ScenarioValue, options: CheckOptions = {}): Promise<void> {
  const place = callingPlace();
  return checkAt(place, scenario, { bail: true, ...options }).then((result) => throwUnlessOk(place, result));
}

/** @throws SimulationError the result is not ok */
export function throwUnlessOk({ frames = [] }: Place, { ok, text, commands, failure }: CheckResult): void {
  if (ok) return;
  throw new SimulationError(text, { commands, frames, ...(failure && { seed: failure.outcome.seed }) });
}

export async function checkAt(
  place: Place,
  scenario: string | ScenarioValue,
  options: CheckOptions,
): Promise<CheckResult> {
  const input = await loadInput(scenario, options);
  const seeds = seedsFor(options, input.scenario);
  const { outcomes, nondeterministic } = await runs(input, seeds, options);
  const judged = judgeSweep(input.scenario, outcomes);
  const escaped = outcomes.filter((outcome) => outcome.nondeterminismSource !== undefined);
  const swept: Sweep = { scenario: input.name, file: input.file ?? input.name, outcomes, ...judged };
  const failing = surprising(input, outcomes);
  const ok = judged.expected && nondeterministic.length + escaped.length === 0;
  const common = {
    ...swept,
    ok,
    failing: failing.map(({ seed }) => seed),
    nondeterministic,
    checks: input.scenario.checks.map(({ name }) => name),
  };
  if (options.seed === undefined && seedInFocus() !== undefined) await look(input, seeds[0]!);
  if (ok) return { ...common, text: '', commands: [] };
  const doubtful =
    swept.verdict === 'inconclusive' ? outcomes.find(({ verdict }) => verdict === 'inconclusive') : undefined;
  const differing = nondeterministic[0];
  const blamed =
    outcomes.find(({ seed }) => seed === differing?.seed) ?? escaped[0] ?? failing[0] ?? doubtful;
  const own = testCommands(place, blamed?.seed ?? seeds[0]!, seeds, input.scenario).slice(
    options.seed !== undefined || blamed === undefined ? 1 : 0,
  );
  if (blamed === undefined) {
    return {
      ...common,
      text: sweepFailureText(input.name, swept.verdict, swept.reasons.map(reasonText), own),
      commands: own,
    };
  }
  const outside = await scenarioCommand(input, blamed.seed);
  const commands = outside === undefined ? own : [own[0]!, outside];
  const failure = await examine(input.scenario, blamed, input.catalogue, () =>
    recorded(input, blamed.seed, options),
  );
  const text =
    differing === undefined || blamed.nondeterminismSource !== undefined
      ? testFailureText({ name: input.name, finding: failure, seeds: seeds.length, commands })
      : sweepFailureText(
          `${input.name}: seed ${blamed.seed}`,
          'inconclusive',
          [`two runs of this seed differed: ${differenceText(differing)}`, ...causeLines(differing)],
          commands,
        );
  return { ...common, failure, text, commands };
}

const surprising = ({ scenario: { expect } }: Input, outcomes: readonly Outcome[]): Outcome[] =>
  outcomes.filter(({ verdict, violations }) => {
    if (verdict !== 'failed') return false;
    return expect.verdict === 'passed' || (expect.by !== undefined && violations[0]?.check !== expect.by);
  });

/** Runs one seed and records everything. */
function recorded(input: Input, seed: string, options: CheckOptions): Promise<Outcome> {
  if (jobsFor(input, options, 1) > 0) return runFully(input.loaded!, seed);
  return runGuarded(input.scenario, seed, input.catalogue, { record: 'full' });
}

async function look(input: Input, seed: string): Promise<void> {
  showTrace(input.name, await runGuarded(input.scenario, seed, input.catalogue, { record: 'full' }));
}

function jobsFor({ loaded, file }: Input, { jobs }: CheckOptions, seeds: number): number {
  if (loaded === undefined) {
    if (jobs === undefined || jobs === 0) return 0;
    throw new RangeError(
      'a protocol, workload, check or model that is a value runs only in this thread: omit jobs, or name a module',
    );
  }
  return Math.min(seeds, jobs ?? (file === undefined ? 0 : availableParallelism()));
}

async function runs(
  input: Input,
  seeds: readonly string[],
  options: CheckOptions,
): Promise<Pick<CheckResult, 'outcomes' | 'nondeterministic'>> {
  const { bail = false, budgetMs, twice = false } = options;
  const jobs = jobsFor(input, options, seeds.length);
  if (jobs > 0) {
    return sweep(input.loaded!, {
      seeds,
      jobs,
      bail,
      checkDeterminism: twice,
      ...(budgetMs !== undefined && { budgetMs }),
    });
  }
  const startMs = performance.now();
  const outcomes: Outcome[] = [];
  const nondeterministic: Nondeterminism[] = [];
  for (const seed of seeds) {
    if (budgetMs !== undefined && outcomes.length > 0 && performance.now() - startMs > budgetMs) break;
    const { outcome, difference } = await runSeed(
      input,
      seed,
      twice ? 'after another' : outcomes.length === 0 ? 'at once' : undefined,
    );
    outcomes.push(outcome);
    if (difference !== undefined) nondeterministic.push({ seed, ...difference });
    if (bail && (outcome.verdict === 'failed' || outcome.nondeterminismSource !== undefined)) break;
  }
  return { outcomes, nondeterministic };
}

async function runSeed(
  { scenario, catalogue }: Input,
  seed: string,
  twice: Job['twice'],
): ReturnType<typeof runTwice> {
  const run = (own: string, options?: () => RunOptions) => runGuarded(scenario, own, catalogue, options);
  if (twice === undefined) return { outcome: await run(seed) };
  if (twice === 'at once') return runTwice((probe) => run(seed, () => ({ probe: probe() })));
  const result = await runTwice(
    (probe) => run(seed, () => ({ record: 'full', probe: probe() })),
    () => run(`${seed}, another`),
  );
  return { ...result, outcome: withoutRecord(result.outcome) };
}
