/** Sweeps one scenario, and examines its failures. */
import { dirname, resolve } from 'node:path';
import type { Origin, ReportedFinding, Result } from '../../reports/index.ts';
import { judgeSweep, type Nondeterminism, type Outcome, type SeedRequest } from '../index.ts';
import { abortedOutcome } from '../runner/aborted.ts';
import { runFully, type SweepResult, sweep } from '../runner/engine.ts';
import { explore } from '../runner/explore.ts';
import type { Loaded } from '../runner/load.ts';
import type { JobRunner, WorkerPool } from '../runner/worker-pool.ts';
import { seedsOf } from '../search/seeds.ts';
import { errorAsData } from '../threads/job.ts';
import type { Session } from './command.ts';
import { examineFailures, type Shrinking } from './findings.ts';
import type { Regressions } from './regressions.ts';

/** What all scenarios of a command have in common. */
export interface Plan {
  readonly asked: SeedRequest;
  readonly hasSeeds: boolean;
  /** The files and folders that the command names. */
  readonly named: readonly string[];
  /** The most changes of an exhaustive exploration. */
  readonly changesMax: number | undefined;
  readonly jobs: number;
  readonly bail: boolean;
  readonly budgetMs: number | undefined;
  readonly watchdogMs: number | undefined;
  readonly checkDeterminism: boolean;
  readonly coverage: boolean;
  /** Whether a reporter shows recorded runs. */
  readonly isRecorded: boolean;
  readonly set: readonly string[];
  readonly shrink: Shrinking;
  readonly regressions: Regressions;
}

export interface Place {
  readonly pool: WorkerPool;
  readonly budgetMs: number | undefined;
  /** See `SweepOptions`. */
  around(runner: JobRunner): JobRunner;
  readonly findsCode?: boolean;
  onOutcome(outcome: Outcome): void;
  /** Called with the number of runs in each round of an exploration. */
  onRound?(runs: number): void;
}

/** A sweep whose failures were not examined yet. */
export interface Swept extends Pick<Result, 'seedsAsked' | 'wallMs' | 'origin'> {
  readonly loaded: Loaded;
  readonly sweep: SweepResult;
  /** What has ended it if seeds are missing. */
  readonly stopped: NonNullable<Result['stopped']>;
}

function requestFor(loaded: Loaded, { asked, hasSeeds, named }: Plan): SeedRequest {
  const { isRealTime, file } = loaded;
  const { regression } = loaded.scenario;
  // Other seeds of a regression test say little. They are for commands that name it, or its folder.
  const isNamed = named.some((path) => [resolve(file), dirname(resolve(file))].includes(resolve(path)));
  if (hasSeeds && (regression === undefined || isNamed)) return asked;
  if (regression !== undefined) return { ...asked, seeds: { kind: 'pinned' } };
  return isRealTime ? { ...asked, seeds: { kind: 'one', seed: '1' } } : asked;
}

export function seedsFor(loaded: Loaded, plan: Plan): string[] {
  const { seeds, shard } = requestFor(loaded, plan);
  return seedsOf(seeds, loaded.scenario, shard);
}

/** Never throws: the other scenarios must still run, and the report must mention this one. */
export async function sweepScenario(
  loaded: Loaded,
  plan: Plan,
  { signal, terminal }: Session,
  { budgetMs, ...place }: Place,
): Promise<Swept> {
  if (loaded.isRealTime) {
    terminal.say(
      `${loaded.name} is not deterministic: its program is a child process, which takes real time. No run can be repeated.`,
    );
  }
  const seeds = seedsFor(loaded, plan);
  const { bail, watchdogMs, changesMax, coverage } = plan;
  const startMs = performance.now();
  const options = {
    ...place,
    signal,
    bail,
    jobs: plan.jobs,
    isPart: plan.asked.shard !== undefined,
    checkDeterminism: plan.checkDeterminism,
    ...(budgetMs !== undefined && { budgetMs }),
    ...(watchdogMs !== undefined && { watchdogMs }),
  };
  // Without a budget, a sweep must make the same runs however it is divided between machines.
  const branches = budgetMs !== undefined && loaded.scenario.nemesis !== undefined && !loaded.isRealTime;
  const sweeping =
    changesMax === undefined
      ? sweep(loaded, { ...options, seeds, coverage, branches })
      : explore(loaded, changesMax, options, place.onRound);
  const result = await sweeping.catch((error): SweepResult => {
    const loss = {
      cause: 'error',
      error: errorAsData(error),
      event: 0,
      machine: -1,
      isInProgram: false,
    } as const;
    const outcomes = [abortedOutcome(seeds[0] ?? '1', loss, loaded)];
    const { name, file, scenario } = loaded;
    return { scenario: name, file, outcomes, ...judgeSweep(scenario, outcomes), nondeterministic: [] };
  });
  const isBroken = result.outcomes.some(({ verdict }) => verdict === 'failed');
  return {
    loaded,
    sweep: result,
    stopped: bail && isBroken ? 'bail' : signal.aborted ? 'interrupt' : 'budget',
    seedsAsked:
      changesMax === undefined
        ? new Set([...seeds, ...result.outcomes.map(({ seed }) => seed)]).size
        : runsOf(result),
    wallMs: performance.now() - startMs,
    ...(changesMax === undefined && { origin: originOf(loaded, requestFor(loaded, plan)) }),
  };
}

/** The runs of an exploration, with those that are missing in its last round. */
const runsOf = ({ outcomes, explored: { next } = {} }: SweepResult): number =>
  outcomes.length + (next === undefined ? 0 : next.runs - next.done);

/** Examines the failures. If there are none, the first run is recorded for the reporters that need one. */
export async function resultOf(
  { loaded, sweep, stopped, ...figures }: Swept,
  { set, shrink, regressions, watchdogMs, isRecorded }: Plan,
  { signal, terminal }: Session,
  pool: WorkerPool,
): Promise<Result> {
  const findings = await examineFailures(loaded, sweep.outcomes, {
    pool,
    set,
    terminal,
    signal,
    shrink,
    regressions,
    ...(watchdogMs !== undefined && { watchdogMs }),
  });
  const [first, ...others] = sweep.outcomes;
  const isMissing = isRecorded && findings.length === 0 && first !== undefined && !signal.aborted;
  const outcomes = isMissing ? [await runFully(loaded, first.seed, { pool }), ...others] : sweep.outcomes;
  return {
    sweep: { ...sweep, outcomes },
    scenario: loaded.scenario,
    ...figures,
    ...(sweep.outcomes.length < figures.seedsAsked && { stopped }),
    findings,
    nondeterministic: [...sweep.nondeterministic, ...findings.flatMap(varying)],
  };
}

const originOf = ({ hash, programHash, modules }: Loaded, asked: SeedRequest): Origin => ({
  hash,
  program: { hash: programHash, modules },
  asked: [asked],
});

/** A failure that was a different run when it was repeated. */
function varying({ outcome: { seed, fingerprint }, repeatedAs }: ReportedFinding): Nondeterminism[] {
  return repeatedAs === undefined ? [] : [{ seed, fingerprints: [fingerprint, repeatedAs] }];
}
