/** The scenarios of known-bad protocols and of correct ones, and sweeps over them. */

import { readdirSync } from 'node:fs';
import { catalogue } from '../../scenarios/catalogue.ts';
import { judgeSweep, type Outcome, type Sweep } from '../../sim/engine/index.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { sweep } from '../../sim/sweep/runner/sweep.ts';
import { WorkerPool } from '../../sim/sweep/runner/worker-pool.ts';
import { loadedNamed, root } from '../determinism/runs.ts';
import { Profiles } from '../profiles.ts';

/** Whether to run all seeds (`npm run test:long`) or a small sample. */
export const isLong = process.env.SKERRY_LONG === '1';

/** `SKERRY_LONG_SHARE=4` runs a quarter of the seeds of a long run. */
export const share = Number(process.env.SKERRY_LONG_SHARE ?? 1);

/** The number of seeds to run. */
export const seedsOf = (long: number, sample: number): number => (isLong ? Math.ceil(long / share) : sample);

const fewSeeds = 60;

/** The scenarios of a folder. */
export const loadedIn = (folder: string): Promise<Loaded[]> => Promise.all(namesIn(folder).map(loadedNamed));

const namesIn = (folder: string): string[] =>
  readdirSync(`${root}scenarios/${folder}`)
    .filter((name) => name.endsWith('.yaml'))
    .sort()
    .map((name) => `${folder}/${name.slice(0, -'.yaml'.length)}`);

export const knownBad: readonly Loaded[] = await loadedIn('zoo');

/** The folders of protocol families have scenarios that correct protocols pass. */
const others = ['demo', 'faults', 'lessons', 'presets', 'packages', 'programs', 'regressions', 'zoo'];
const correctFolders = readdirSync(`${root}scenarios`, { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && !others.includes(entry.name))
  .map(({ name }) => name);
export const correct: readonly Loaded[] = (await Promise.all(correctFolders.map(loadedIn))).flat();

/** What the scenarios of a known-bad protocol and of its correct version have in common. */
export function environment({ scenario }: Loaded): object {
  const { machines: _, seeds: __, expect: ___, ...rest } = scenario;
  return rest;
}

/** Shared by all sweeps, because starting workers takes as long as dozens of runs. They end with the process. */
const pool = new WorkerPool();

/**
 * Like `sweep`. Long runs use a worker for each processor, so that none is idle while the last file runs; short ones run
 * their few seeds in this thread, which is faster than starting workers.
 */
export async function sweepOver(loaded: Loaded, seeds: readonly string[]): Promise<Sweep> {
  if (isLong || seeds.length > fewSeeds) return sweep(loaded, { seeds, pool });
  const pump = await makePump({});
  const outcomes: Outcome[] = [];
  const profiles = new Profiles();
  for (const seed of seeds)
    outcomes.push(await profiles.simulate(loaded.scenario, seed, loaded.catalogue, pump));
  return judged(loaded, outcomes);
}

/** The sweep that had these outcomes. */
export const judged = ({ name, file, scenario }: Loaded, outcomes: readonly Outcome[]): Sweep => ({
  scenario: name,
  file,
  outcomes,
  ...judgeSweep({ scenario, catalogue }, outcomes),
});

export const seedsTo = (last: number): string[] =>
  Array.from({ length: last }, (_, index) => String(index + 1));
