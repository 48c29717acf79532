/**
 * Pinned seeds are a cache. Any change to what a protocol or the simulator draws turns a seed into another run, so tests look
 * for the run that they need, and merely start with the pin. `npm run pins` writes what they find into the scenario files.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import type { Outcome } from '../../sim/engine/index.ts';
import { seedsToFailure } from '../../sim/engine/search/seeds.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';

/** The folders besides the zoo in which some scenarios expect a failure. */
export const foldersWithBugs = [
  'demo',
  'lessons',
  'presets',
  'programs',
  'programs/proper-lockfile',
  'programs/yjs',
  'regressions',
];

type Subject = Pick<Loaded, 'name' | 'file' | 'scenario' | 'catalogue'>;

/**
 * The first failing run of a scenario, with its full record: a pinned seed, or one within the bound in its `expect`.
 * @param isWanted what else the run must show
 */
export async function failingRun(
  { name, scenario, catalogue }: Subject,
  isWanted: (outcome: Outcome) => boolean = () => true,
): Promise<Outcome> {
  const seeds = seedsToFailure(scenario);
  const calibrationCache = new WeakMap();
  for (const seed of seeds) {
    const isPinned = scenario.seeds.includes(seed);
    if (!isPinned && (await runGuarded(scenario, seed, catalogue, { calibrationCache })).verdict !== 'failed')
      continue;
    const outcome = await runGuarded(scenario, seed, catalogue, { record: 'full', calibrationCache });
    if (outcome.verdict === 'failed' && isWanted(outcome)) return outcome;
  }
  throw new Error(`the bug of ${name} was not found within ${seeds.length} seeds`);
}

export const failingSeed = async (loaded: Subject): Promise<string> => (await failingRun(loaded)).seed;

/** The same as `failingRun`, for the one test that keeps the pin of a scenario file up to date. */
export async function pinnedRun(loaded: Subject): Promise<Outcome> {
  const outcome = await failingRun(loaded);
  if (process.env.UPDATE_PINS === '1' && outcome.seed !== loaded.scenario.seeds[0]) {
    const text = readFileSync(loaded.file, 'utf8').replace(/^seeds:.*\n( +- .*\n)*/m, '');
    writeFileSync(loaded.file, text.replace(/^expect:/m, `seeds: [${outcome.seed}]\n$&`));
  }
  return outcome;
}
