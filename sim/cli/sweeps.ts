/** Sweeps all scenarios of a command, and shows the progress. */
import { counted } from '../../reports/index.ts';
import { Allocation } from '../runner/allocation.ts';
import type { Loaded } from '../runner/load.ts';
import type { JobRunner, WorkerPool } from '../runner/worker-pool.ts';
import type { Session } from './command.ts';
import { type Counted, Progress, type Standing, Tally } from './progress.ts';
import { type Plan, type Swept, seedsFor, sweepScenario } from './sweep-scenario.ts';

export interface Context {
  readonly pool: WorkerPool;
  /** See `SweepOptions`. */
  around(runner: JobRunner): JobRunner;
}

/** A turn of one scenario, if the budget is shared. */
const turnMsMin = 1_000;
const turnMsMax = 60_000;
const turnsPerScenario = 10;

/** One after the other. With a budget for several scenarios, all of them take turns. */
export async function* sweeps(
  scenarios: readonly Loaded[],
  plan: Plan,
  session: Session,
  means: Context,
): AsyncGenerator<Swept> {
  const { budgetMs, coverage, changesMax } = plan;
  const count = scenarios.length;
  const canShare = count > 1 && !coverage && changesMax === undefined;
  if (budgetMs !== undefined && canShare) {
    yield* await inTurns(scenarios, plan, budgetMs, session, means);
    return;
  }
  const startMs = performance.now();
  for (const [index, loaded] of scenarios.entries()) {
    if (session.signal.aborted) return;
    // Time that one scenario does not use is left for the others.
    const shareMs =
      budgetMs && Math.max(1, (budgetMs - (performance.now() - startMs)) / (scenarios.length - index));
    const tally = new Tally(seedsFor(loaded, plan).length);
    const progress = shown(session, tally, {
      scenario: loaded.name,
      position: [index + 1, count],
      isFailureExpected: loaded.scenario.expect.verdict === 'failed',
      ...(shareMs !== undefined && { limitMs: shareMs }),
    });
    const notes = { onOutcome: tally.note.bind(tally), onRound: tally.expect.bind(tally) };
    const swept = await sweepScenario(loaded, plan, session, { ...means, budgetMs: shareMs, ...notes });
    // From here on, the progress line belongs to shrinking.
    progress.stop();
    yield swept;
  }
}

/** With `bail`, the first failure ends all sweeps, and those that it has cut short are left out. */
async function inTurns(
  scenarios: readonly Loaded[],
  plan: Plan,
  budgetMs: number,
  session: Session,
  { pool, around }: Context,
): Promise<Swept[]> {
  const turnMs = Math.min(turnMsMax, Math.max(turnMsMin, budgetMs / scenarios.length / turnsPerScenario));
  const allocation = new Allocation(around(pool), turnMs);
  const tally = new Tally(scenarios.reduce((sum, loaded) => sum + seedsFor(loaded, plan).length, 0));
  const progress = shown(session, tally, {
    scenario: counted(scenarios.length, 'scenario'),
    position: [1, 1],
    isFailureExpected: false,
    limitMs: budgetMs,
  });
  const place = {
    pool,
    budgetMs,
    findsCode: true,
    around: () => allocation,
    onOutcome: tally.note.bind(tally),
  };
  const failure = new AbortController();
  const signal = AbortSignal.any([session.signal, failure.signal]);
  const swept = await Promise.all(
    scenarios.map(async (loaded) => {
      const one = await sweepScenario(loaded, plan, { ...session, signal }, place);
      const { verdict, expected } = one.sweep;
      const hasFailed = verdict === 'failed' && !expected;
      if (failure.signal.aborted && !hasFailed) return [];
      if (plan.bail && hasFailed) failure.abort();
      return [{ ...one, wallMs: allocation.spentMs(loaded) }];
    }),
  );
  progress.stop();
  return swept.flat();
}

const shown = ({ terminal }: Session, tally: Tally, facts: Omit<Standing, keyof Counted>): Progress =>
  new Progress(terminal, () => ({ ...facts, ...tally.standing() }));
