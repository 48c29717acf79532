/**
 * Counts the seeds that fail in a fixed amount of work, for each bug in `test/bench/protocols`. That says more than the time until the
 * first failure, and it is the same on every computer. Work is counted in events, as in `sim/engine/search/effort.ts`.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import type { Outcome } from '../../sim/engine/index.ts';
import { Heartbeat } from '../../sim/engine/kernel/heartbeat.ts';
import { batchesOf } from '../../sim/engine/search/batches.ts';
import { Branches } from '../../sim/engine/search/branches.ts';
import { workOf } from '../../sim/engine/search/effort.ts';
import { isOfSingleFaults, rootOf } from '../../sim/engine/search/seed.ts';
import { seedsBetween } from '../../sim/engine/search/seeds.ts';
import { holdGuards } from '../../sim/sandbox/guards/guards.ts';
import { tuneCollector } from '../../sim/sandbox/threads/collector.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { loadScenario } from '../load.ts';
import { Profiles } from '../profiles.ts';

const folder = 'test/bench/protocols';
/** Each search begins so many seeds after the one before, which is more than any of them runs. */
const seedsPerSearch = 10_000;

interface Bug {
  /** Such as `deep/raft:stale-snapshot`. */
  readonly name: string;
  readonly file: string;
  /** The settings that plant it. */
  readonly set: readonly string[];
}

interface Limits {
  readonly work: number;
  /** A search ends after so many failing seeds. */
  readonly failures: number;
  /** If any are given, the seeds take turns with these instead of the usual ones, and have no branches. */
  readonly strategies: readonly string[];
}

interface Search {
  /** A seed and its branches count as one. */
  readonly failing: string[];
  work: number;
  /** The work until the first failure. */
  firstWork?: number;
}

/** See `test/bench/protocols/README.md` for the arguments. */
export async function depth(args: string[]): Promise<void> {
  const { values, positionals: words } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      work: { type: 'string', default: '2e6' },
      failures: { type: 'string', default: '3' },
      searches: { type: 'string', default: '3' },
      from: { type: 'string', default: '1' },
      strategy: { type: 'string', multiple: true, default: [] },
      programs: { type: 'boolean', default: false },
      correct: { type: 'boolean', default: false },
    },
  });
  const limits = {
    work: Number(values.work),
    failures: Number(values.failures),
    strategies: values.strategy,
  };
  const known = values.programs
    ? tuningBugs('programs.yaml')
    : [...tuningBugs('scenario.yaml'), ...deepBugs()];
  const bugs = (values.correct ? withoutBugs(known) : known).filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  // The guards replace this function.
  const { cpuUsage } = process;
  holdGuards(() => {});
  let found = 0;
  for (const bug of bugs) {
    const loading = await loadScenario(bug.file, { set: [...bug.set] });
    if (!loading.ok) throw new Error(`${bug.file}: ${loading.problems[0]!.message}`);
    if (bug === bugs[0]) tuneCollector();
    const searches: Search[] = [];
    for (let count = 0; count < Number(values.searches); count++)
      searches.push(await search(loading.loaded, Number(values.from) + count * seedsPerSearch, limits));
    found += searches.filter(({ failing }) => failing.length > 0).length / searches.length;
    console.log(rowOf(bug, searches));
  }
  const { user, system } = cpuUsage();
  const seconds = ((user + system) / 1e6).toFixed(0);
  console.log(
    `A search finds ${found.toFixed(1)} of ${bugs.length} on average. All searches took ${seconds} CPU seconds.`,
  );
}

/** Each bug has a scripted run in `proofs/` that is named after it. */
function tuningBugs(scenario: string): Bug[] {
  return readdirSync(join(folder, 'tuning')).flatMap((protocol) => {
    const file = join(folder, 'tuning', protocol, scenario);
    const { machines } = parse(readFileSync(file, 'utf8'));
    // Every program gets the name of the bug in its environment.
    const paths = machines
      ? [...Object.keys(machines).map((entry) => `machines.${entry}.env.BUG`), 'workload.env.BUG']
      : ['options.bug'];
    return readdirSync(join(folder, 'tuning', protocol, 'proofs'))
      .map((proof) => basename(proof, '.yaml'))
      .map((bug) => ({
        name: `tuning/${protocol}:${bug}`,
        file,
        set: paths.map((path) => `${path}=${bug}`),
      }));
  });
}

function deepBugs(): Bug[] {
  const listed: Record<string, string[]> = parse(readFileSync(join(folder, 'deep/bugs.yaml'), 'utf8'));
  return Object.entries(listed).flatMap(([scenario, bugs]) => {
    const [name, file] = [`deep/${basename(scenario, '.yaml')}`, join(folder, 'deep', scenario)];
    if (bugs.length === 0) return [{ name, file, set: [] }];
    return bugs.map((bug) => ({ name: `${name}:${bug}`, file, set: [`options.bug=${bug}`] }));
  });
}

/** The correct version of each protocol that has one. */
const withoutBugs = (bugs: readonly Bug[]): Bug[] =>
  bugs
    .filter(({ file, set }, at) => set.length > 0 && file !== bugs[at - 1]?.file)
    .map(({ name, file }) => ({ name: `${name.split(':')[0]}:none`, file, set: [] }));

/** Runs the seeds and branches that a sweep would, in this thread. */
async function search(loaded: Loaded, from: number, limits: Limits): Promise<Search> {
  const { scenario, catalogue } = loaded;
  const { strategies } = limits;
  const seeds = seedsBetween(from, from + seedsPerSearch - 1, scenario).map((seed, at) =>
    strategies.length === 0 ? seed : `${from + at}+${strategies[at % strategies.length]}`,
  );
  const profiles = new Profiles();
  const options = { observe: 'near-misses' } as const;
  const [heartbeat, branches] = [new Heartbeat(), new Branches()];
  const outcomes: Outcome[] = [];
  const result: Search = { failing: [], work: 0 };
  let singleFaultWork = 0;
  for (const batch of batchesOf(
    loaded,
    // With an effort, the phase of single faults has an allowance of its own, as in a plain `skerry run`.
    { seeds, whole: { seeds }, effort: limits.work },
    outcomes,
    strategies.length === 0 ? branches : undefined,
  )) {
    for (const seed of batch.seeds) {
      if (result.work - singleFaultWork >= limits.work || result.failing.length >= limits.failures)
        return result;
      const outcome = await profiles.runGuarded(scenario, seed, catalogue, options, heartbeat);
      outcomes.push(outcome);
      branches.add(outcome);
      result.work += workOf(scenario, outcome);
      if (strategies.length === 0 && isOfSingleFaults(seed)) singleFaultWork = result.work;
      if (outcome.verdict !== 'failed' || result.failing.some((other) => rootOf(other) === rootOf(seed)))
        continue;
      result.failing.push(seed);
      result.firstWork ??= result.work;
    }
  }
  return result;
}

function rowOf({ name }: Bug, searches: readonly Search[]): string {
  const failing = searches.flatMap((each) => each.failing);
  const work = searches.reduce((sum, each) => sum + each.work, 0);
  const firsts = searches.map(({ firstWork }) => (firstWork ? `${Math.ceil(firstWork / 1000)}k` : 'never'));
  const rate = ((1_000_000 * failing.length) / work).toFixed(1);
  return `${name.padEnd(46)}${rate.padStart(7)} per million   first after ${firsts.join(', ')}   ${failing.join(' ')}`;
}
