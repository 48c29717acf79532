/**
 * Pinned seeds are a cache. Any change to what a protocol or the simulator draws turns a seed into another run, so tests look
 * for the run that they need, and merely start with the pin. `npm run pins` writes what they find into the scenario files.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import type { Outcome } from '../../sim/engine/index.ts';
import { seedsToFailure } from '../../sim/engine/search/seeds.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { Profiles } from '../profiles.ts';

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
type Recording = 'full' | 'lean';

/**
 * The first failing run of a scenario, by default with its full record: a pinned seed, or one within the bound in its `expect`.
 * @param isWanted what else the run must show
 */
export async function failingRun(
  { name, scenario, catalogue }: Subject,
  isWanted: (outcome: Outcome) => boolean = () => true,
  record: Recording = 'full',
): Promise<Outcome> {
  const seeds = seedsToFailure(scenario);
  const profiles = new Profiles();
  for (const seed of seeds) {
    const run = (record: Recording) => profiles.runGuarded(scenario, seed, catalogue, { record });
    if (record === 'full' && !scenario.seeds.includes(seed) && (await run('lean')).verdict !== 'failed')
      continue;
    const outcome = await run(record);
    if (outcome.verdict === 'failed' && isWanted(outcome)) return outcome;
  }
  throw new Error(`the bug of ${name} was not found within ${seeds.length} seeds`);
}

export const failingSeed = async (loaded: Subject): Promise<string> =>
  (await failingRun(loaded, undefined, 'lean')).seed;

/**
 * Like `failingRun`, for the one test that keeps the pin of a scenario file up to date.
 * @param record a full record makes the run several times as expensive
 */
export async function pinnedRun(loaded: Subject, record: Recording = 'lean'): Promise<Outcome> {
  const outcome = await failingRun(loaded, undefined, record);
  if (process.env.UPDATE_PINS === '1' && outcome.seed !== loaded.scenario.seeds[0]) {
    const text = readFileSync(loaded.file, 'utf8').replace(/^seeds:.*\n( +- .*\n)*/m, '');
    writeFileSync(loaded.file, text.replace(/^expect:/m, `seeds: [${outcome.seed}]\n$&`));
  }
  return outcome;
}
