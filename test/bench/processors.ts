/** `npm run bench -- processors`: what a seed of a sweep costs, and how its throughput grows with the number of processors. */
import { availableParallelism } from 'node:os';
import { processorMs } from './measure.ts';

/** The built program: its workers cannot run from a bundle of the benchmarks. */
type Skerry = typeof import('../../sim/main.ts');

/** With the number of runs that take about as long as one of raft/partition. */
const scenarios = [
  ['test/bench/dense.yaml', 30],
  ['scenarios/raft/partition.yaml', 1],
] as const;

export async function processors(seedCount: number): Promise<void> {
  for (const [file, factor] of scenarios) {
    console.log(file);
    await compare(file, seedCount * factor);
  }
}

/** Doubles the number of runs at a time, up to one for each processor. */
async function compare(file: string, seedCount: number): Promise<void> {
  const { loadScenario, sweep, WorkerPool }: Skerry = await import(`${process.cwd()}/dist/main.js`);
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(`${file} cannot be loaded`);
  const { loaded } = loading;
  const all = availableParallelism();
  const counts = [...Array.from({ length: Math.ceil(Math.log2(all)) }, (_, power) => 2 ** power), all];
  const seeds = Array.from({ length: seedCount }, (_, index) => String(index + 1));
  let first: { readonly rate: number; readonly busyMs: number } | undefined;
  for (const jobs of counts) {
    const pool = new WorkerPool();
    // Each worker optimizes its own copy of the code, which takes seconds, and uses processors that have no worker.
    for (let worker = 0; worker < jobs; worker++) await sweep(loaded, { seeds, jobs, pool });
    const [startMs, beforeMs] = [performance.now(), processorMs()];
    await sweep(loaded, { seeds, jobs, pool });
    const [tookMs, spentMs] = [performance.now() - startMs, processorMs() - beforeMs];
    const rate = (seedCount * 1000) / tookMs;
    // If this stays the same, twice as many processors do twice as much. It is also reliable on a busy machine.
    const busyMs = spentMs / seedCount;
    await pool.close();
    first ??= { rate, busyMs };
    console.log(
      `${String(jobs).padStart(3)} at a time: ${rate.toFixed(1)} seeds/s, ${(rate / first.rate).toFixed(2)}×; ` +
        `${busyMs.toFixed(1)} ms of processor time per seed, ${(busyMs / first.busyMs).toFixed(2)}×; ` +
        `${(spentMs / tookMs).toFixed(2)} processors busy`,
    );
  }
}
