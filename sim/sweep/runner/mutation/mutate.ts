/** Runs scenarios with bugs planted in their protocol, to find out which of them no check notices. */
import {
  type JudgedMutant,
  judgeSweep,
  type Mutant,
  type Mutation,
  type Outcome,
} from '../../../engine/index.ts';
import { loadModule } from '../../../sandbox/modules/modules.ts';
import type { Loaded } from '../../load/load.ts';
import { abortedOutcome } from '../aborted.ts';
import type { Job, JobResult, Shared } from '../job-data.ts';
import { startWorkers } from '../worker-pool.ts';
import { plantMutants } from './mutants.ts';

/** A scenario with a protocol in a user's module, and its seeds. */
interface Subject {
  readonly loaded: Loaded;
  readonly seeds: readonly string[];
}

interface MutationOptions {
  /** The number of workers. */
  readonly jobs: number;
  /** Ends the search; the result contains what is known so far. */
  readonly signal: AbortSignal;
  /** Only mutants in files whose path contains this. */
  readonly file?: string;
  /** A mutant that has run for this long, in real time, gets no more seeds. */
  readonly mutantBudgetMs?: number;
  onProgress(progress: MutationProgress): void;
}

export interface MutationProgress {
  /** Runs so far, and how many there will be if no other mutant is caught. */
  readonly done: number;
  readonly total: number;
  readonly events: number;
  readonly caught: number;
}

/** A scenario that does not pass even without mutants. */
interface FailingScenario {
  readonly failing: Loaded;
  readonly verdict: 'failed' | 'inconclusive';
}

/** The time after which a run counts as hanging. It is short, because mutants often loop forever. */
const watchdogMs = 1_500;

/**
 * Tries all mutants with the first seed, the surviving ones with the next two, with the next four, and so on.
 * @param module the absolute path of the protocol of all subjects
 * @returns undefined if the module has a top-level `await`: its instances are made before it is known which mutant is active
 * @throws ModuleError it cannot be loaded
 */
export async function mutateModule(
  module: string,
  subjects: readonly Subject[],
  {
    jobs: workers,
    signal,
    file = '',
    mutantBudgetMs = Number.POSITIVE_INFINITY,
    onProgress,
  }: MutationOptions,
): Promise<Mutation | FailingScenario | undefined> {
  const { mutants, awaits } = await loadModule(module, { plant: plantMutants });
  if (awaits) return undefined;
  const isWanted = (mutant: number) => mutants[mutant]!.file.includes(file);
  const pool = startWorkers();
  const caught = new Map<number, JudgedMutant['by']>();
  let [done, total, events] = [0, 0, 0];
  const run = async (
    loaded: Loaded,
    jobs: readonly Job[],
    executed: Int32Array,
    onOutcome: (outcome: Outcome, job: Job) => void,
  ) => {
    const shared: Shared = { scenario: loaded.scenario, module, executed };
    await pool.run<Job, JobResult>({
      jobs,
      shared,
      workers,
      watchdogMs,
      signal,
      onResult: (index, { outcome }) => {
        onOutcome(outcome, jobs[index]!);
        done += 1;
        events += outcome.events;
        onProgress({ done, total, events, caught: caught.size });
      },
      onAborted: (index, abort) => ({ outcome: abortedOutcome(jobs[index]!.seed, abort, loaded) }),
    });
  };
  try {
    const plans = subjects.map((subject) => ({
      ...subject,
      executed: new Int32Array(new SharedArrayBuffer(mutants.length * Int32Array.BYTES_PER_ELEMENT)),
      without: new Map<string, Outcome>(),
      outcomes: mutants.map((): Outcome[] => []),
    }));
    for (const { loaded, seeds, executed, without } of plans) {
      total += seeds.length;
      const jobs = seeds.map((seed): Job => ({ type: 'run', seed }));
      await run(loaded, jobs, executed, (outcome, { seed }) => without.set(seed, outcome));
      if (signal.aborted) break;
      const { verdict } = judgeSweep(loaded, [...without.values()]);
      if (verdict !== 'passed') return { failing: loaded, verdict };
    }
    const isMeasured = !signal.aborted;
    const seedsMax = Math.max(...subjects.map(({ seeds }) => seeds.length));
    const reached = plans.map(({ executed }) => [...executed]);
    const spentMs = (mutant: number) =>
      plans.reduce(
        (sum, { outcomes }) => outcomes[mutant]!.reduce((all, { wallMs }) => all + wallMs, sum),
        0,
      );
    let seedsDone = 0;
    for (let size = 1; seedsDone < seedsMax && !signal.aborted; size *= 2) {
      const batches = plans.map(({ seeds }, at) => {
        const left = mutants.flatMap((_, mutant) =>
          isWanted(mutant) && reached[at]![mutant] && !caught.has(mutant) && spentMs(mutant) < mutantBudgetMs
            ? [mutant]
            : [],
        );
        const next = seeds.slice(seedsDone, seedsDone + size);
        return {
          left,
          jobs: next.flatMap((seed) => left.map((mutant) => ({ type: 'run' as const, seed, mutant }))),
        };
      });
      total = done;
      for (const [at, { left }] of batches.entries()) {
        total += left.length * Math.max(0, plans[at]!.seeds.length - seedsDone);
      }
      for (const [at, { loaded, outcomes }] of plans.entries()) {
        const jobs = batches[at]!.jobs.filter(({ mutant }) => !caught.has(mutant));
        await run(loaded, jobs, new Int32Array(mutants.length), (outcome, { seed, mutant }) => {
          outcomes[mutant!]!.push(outcome);
          const [violation] = outcome.violations;
          if (violation === undefined || caught.has(mutant!)) return;
          caught.set(mutant!, { scenario: loaded.name, seed, check: violation.check });
        });
      }
      seedsDone += size;
    }
    const isCutShort = (mutant: number) =>
      plans.some(
        ({ seeds, outcomes }, at) => reached[at]![mutant] && outcomes[mutant]!.length < seeds.length,
      );
    const statusOf = (mutant: number): JudgedMutant['status'] => {
      if (caught.has(mutant)) return 'caught';
      if (!isMeasured) return 'inconclusive';
      const runs = plans.filter((_, at) => reached[at]![mutant]);
      if (runs.length === 0) return 'not executed';
      if (runs.some(({ outcomes }) => outcomes[mutant]!.length === 0)) return 'inconclusive';
      const isComplete = !isCutShort(mutant);
      const hasPassed = ({ loaded, outcomes }: (typeof plans)[number]) =>
        judgeSweep(loaded, outcomes[mutant]!).verdict === 'passed';
      if (isComplete && !runs.every(hasPassed)) return 'caught';
      const isSame = runs.every(({ without, outcomes }) =>
        outcomes[mutant]!.every(({ seed, fingerprint }) => without.get(seed)?.fingerprint === fingerprint),
      );
      return isSame ? 'unchanged' : 'survived';
    };
    const judged = mutants.map((mutant, index): JudgedMutant => {
      const by = caught.get(index);
      const status = statusOf(index);
      const hasMore = (status === 'survived' || status === 'unchanged') && isCutShort(index);
      return { ...mutant, status, ...(hasMore && { isCutShort: true }), ...(by && { by }) };
    });
    return {
      scenarios: subjects.map(({ loaded }) => loaded.name),
      seeds: seedsMax,
      faults: [...new Set(plans.flatMap(({ without }) => [...without.values()].flatMap(kindsIn)))].sort(),
      mutants: judged.filter((_, mutant) => isWanted(mutant)).sort(byPlace),
    };
  } finally {
    await pool.close();
  }
}

const kindsIn = ({ faults }: Outcome) => Object.keys(faults) as (keyof typeof faults)[];

const byPlace = (left: Mutant, right: Mutant): number =>
  left.file === right.file
    ? left.line - right.line || left.column - right.column
    : left.file < right.file
      ? -1
      : 1;
