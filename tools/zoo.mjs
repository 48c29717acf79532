/**
 * `node tools/zoo.mjs`: searches once for the bug of each known-bad protocol, without its pinned seed, and prints the figures
 * for docs/measurements.md. It counts seeds and events, so the result is the same on every machine. Needs `npm run build`, and a few minutes.
 */
import { listStrategies, loadScenario, sweep, WorkerPool } from '../dist/main.js';
import { scenarioFiles } from './plant.mjs';

/** Not the seeds with which scenarios are developed. */
const firstSeed = 100_001;
const seedsMax = 200;

const pool = new WorkerPool();
const rows = [];
for (const file of scenarioFiles.filter((name) => name.startsWith('scenarios/zoo/')))
  rows.push(await search(file));
await pool.close();
console.table(rows);
for (const most of [1, 20, seedsMax]) {
  const found = rows.filter(({ check, seeds }) => check !== undefined && seeds <= most);
  console.log(`found by seed ${most}: ${found.length} of ${rows.length}`);
}

async function search(file) {
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(`${file}: ${loading.problems[0].message}`);
  const { name, scenario } = loading.loaded;
  const strategies = listStrategies([scenario]);
  const strategyAt = (place) => strategies[place % strategies.length];
  const seeds = Array.from({ length: seedsMax }, (_, at) => `${firstSeed + at}${strategyAt(at).suffix}`);
  const { outcomes } = await sweep(loading.loaded, { pool, seeds, jobs: 1, bail: true, runsOnce: true });
  return {
    name,
    check: outcomes.at(-1).violations[0]?.check,
    strategy: strategyAt(outcomes.length - 1).name,
    seeds: outcomes.length,
    events: outcomes.reduce((sum, { events }) => sum + events, 0),
  };
}
