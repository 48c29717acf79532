/** `skerry ablate`: finds out which kinds of faults ever change a verdict. */
import { type Ablation, ablationJson, ablationText } from '../../reports/index.ts';
import { ablationRow, variantsOf } from '../index.ts';
import { version } from '../installation.ts';
import { sweep } from '../runner/engine.ts';
import type { Loaded } from '../runner/load.ts';
import { WorkerPool } from '../runner/worker-pool.ts';
import { seedsOf } from '../search/seeds.ts';
import { jobCount, seedChoice, wantsJson } from './arguments.ts';
import { blamed } from './blame.ts';
import type { Command, ParsedArgs, Session } from './command.ts';
import { type ExitCode, exitCodes } from './exit.ts';
import { Progress } from './progress.ts';
import { loadScenarios, scenarioNames, setOption } from './targets.ts';

export const ablate: Command = {
  name: 'ablate',
  takes: '<scenario.yaml|folder …>',
  operands: scenarioNames,
  options: {
    seeds: { value: 'N|FROM..TO', about: 'How many seeds, or which. Default: 20', example: '200' },
    jobs: { value: 'N', about: 'How many runs at a time. Default: one per processor', example: '4' },
    set: setOption,
    reporter: { value: 'NAME', about: 'default: a table; json: one object per scenario', example: 'json' },
  },
  examples: [
    ['skerry ablate zoo/raft-forgets-vote --seeds 200', 'what it takes for a forgotten vote to show'],
  ],
  details:
    'A disabled fault is still drawn but has no effect, so all other faults stay the same.\nExit codes: 0 done, 64 bad arguments or scenario, 130 interrupted.',
  run: ablateCommand,
};

async function ablateCommand(given: ParsedArgs, session: Session): Promise<ExitCode> {
  const isJson = wantsJson(given.text('reporter'));
  const choice = seedChoice(undefined, given.text('seeds'));
  const jobs = jobCount(given.text('jobs'));
  const { terminal } = session;
  const scenarios = await loadScenarios(given.positional, { set: given.list('set') });
  const pool = new WorkerPool();
  try {
    for (const [index, loaded] of scenarios.entries()) {
      const ablation = await ablated(loaded, seedsOf(choice, loaded.scenario), { pool, jobs }, session);
      if (ablation === undefined) break;
      if (isJson) terminal.printText(JSON.stringify(ablationJson(ablation, version()), null, 2));
      else terminal.printText(`${index > 0 ? '\n' : ''}${ablationText(ablation, terminal)}`);
    }
  } finally {
    await pool.close();
  }
  return exitCodes.ok;
}

/** After an interrupt, only the complete rows; undefined if there is none. */
async function ablated(
  loaded: Loaded,
  seeds: readonly string[],
  who: { readonly pool: WorkerPool; readonly jobs: number },
  session: Session,
): Promise<Ablation | undefined> {
  const variants = variantsOf(loaded.scenario);
  const startMs = performance.now();
  let done = 0;
  let events = 0;
  let failures = 0;
  let title = loaded.name;
  const progress = new Progress(session.terminal, () => ({
    scenario: title,
    position: [1, 1],
    done,
    total: seeds.length * (variants.length + 1),
    events,
    failures,
    isFailureExpected: true,
    elapsedMs: performance.now() - startMs,
  }));
  const run = async (own: Loaded) => {
    const swept = await sweep(own, {
      ...who,
      seeds,
      signal: session.signal,
      onOutcome: (outcome) => {
        done += 1;
        events += outcome.events;
        if (outcome.verdict === 'failed') failures += 1;
      },
    });
    return swept.outcomes;
  };
  try {
    const baseline = await run(loaded);
    const broken = baseline.filter(({ verdict }) => verdict === 'failed');
    const rows: Ablation['rows'][number][] = [];
    for (const { without, scenario } of variants) {
      title = `${loaded.name} without ${without}`;
      const outcomes = await run({ ...loaded, scenario });
      if (session.signal.aborted) break;
      rows.push(ablationRow(without, baseline, outcomes));
    }
    if (session.signal.aborted && rows.length === 0) return undefined;
    const counts = new Map<string, number>();
    for (const { violations } of broken)
      for (const { check } of violations) counts.set(check, (counts.get(check) ?? 0) + 1);
    const checks = [...counts].sort(([, left], [, right]) => right - left).map(([check]) => check);
    return {
      scenario: loaded.name,
      seeds: baseline.length,
      broken: broken.map(({ seed }) => seed),
      checks,
      rows,
    };
  } catch (error) {
    throw blamed(error, loaded);
  } finally {
    progress.stop();
  }
}
