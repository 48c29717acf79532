/**
 * `node tools/zoo.mjs`: measures how many seeds, and how much processor time, each strategy takes to find the bug of each
 * known-bad protocol, and how soon planted bugs are found. Writes docs/zoo.md. Needs `npm run build`, and 40 minutes on two processors.
 *
 *   --finds 3      stop running a known-bad protocol with a strategy once so many seeds have found its bug
 *   --attempts 3   search so many times for each planted bug
 *   --keep         continue from the results in .skerry/zoo.json, although the program has changed
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { listStrategies, loadScenario, sweep, WorkerPool } from '../dist/main.js';
import { plantedBugs, scenarioFiles, searchFor } from './plant.mjs';

const { values: given } = parseArgs({
  options: {
    finds: { type: 'string', default: '3' },
    attempts: { type: 'string', default: '3' },
    keep: { type: 'boolean', default: false },
  },
});
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
/** For one bug and one strategy. */
const seedsMax = 128;
/** Branches are tried on the bugs that take most seeds. */
const branching = { bugs: 6, seeds: 320, from: 1001 };
const minuteMs = 60_000;
/** What precedes it on the page is written by hand. */
const marker = '## Built-in protocols';
const memory = '.skerry/zoo.json';

const known = existsSync(memory) ? JSON.parse(readFileSync(memory, 'utf8')) : {};
const pool = new WorkerPool();
const scenarios = await Promise.all(scenarioFiles.map(load));
const strategies = listStrategies(scenarios.map(({ scenario }) => scenario));
const isBad = ({ file }) => file.startsWith('scenarios/zoo/');
const rows = [];
for (const bad of scenarios.filter(isBad)) {
  const correct = scenarios.find((other) => !isBad(other) && environment(other) === environment(bad));
  if (correct === undefined) throw new Error(`no scenario runs the correct version of ${bad.name}`);
  const results = await remembered([bad.name, bad.hash, given.finds], () => measure(bad));
  rows.push({ bad, correct, costs: [...results.map((result) => costOf([result])), costOf(results)] });
}
const branched = [];
const rarest = rows.toSorted((left, right) => right.costs.at(-1).seeds - left.costs.at(-1).seeds);
for (const { bad } of rarest.slice(0, branching.bugs)) {
  branched.push(await remembered([bad.name, bad.hash, branching], () => measureBranches(bad)));
}
await pool.close();
const detectable = plantedBugs.filter(({ masked }) => masked === undefined);
const planted = await Promise.all(
  detectable.map((bug) => {
    const hashes = scenarios.flatMap(({ scenario, hash }) =>
      bug.protocols.includes(scenario.machines['']?.protocol) ? hash : [],
    );
    // Not the seeds with which scenarios are developed.
    const search = { attempts: Number(given.attempts), from: 100_001 };
    return remembered([bug.name, bug.edits, hashes, search], () => searchFor(bug, search));
  }),
);
writeFileSync('docs/zoo.md', readFileSync('docs/zoo.md', 'utf8').split(marker)[0] + page());

async function load(file) {
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(`${file}: ${loading.problems[0].message}`);
  return loading.loaded;
}

/** What the scenarios of a known-bad protocol and of its correct version have in common. */
function environment({ scenario: { machines: _, seeds: __, expect: ___, ...rest } }) {
  return JSON.stringify(rest);
}

/** Measures something unless an earlier command has. `inputs` is what the result depends on, besides the program. */
async function remembered(inputs, measurement) {
  const key = JSON.stringify(inputs);
  const { programHash } = scenarios[0];
  if (known[key] === undefined || (!given.keep && known[key].programHash !== programHash)) {
    known[key] = { programHash, result: await measurement() };
    mkdirSync('.skerry', { recursive: true });
    writeFileSync(memory, `${JSON.stringify(known)}\n`);
  }
  return known[key].result;
}

/** By strategy: the number of runs, how many of them found the bug, and their processor time. */
async function measure(loaded) {
  const results = strategies.map(({ suffix }) => ({ suffix, runs: 0, finds: 0, cpuMs: 0 }));
  for (let done = 0; done < seedsMax; ) {
    const open = results.filter(({ finds }) => finds < Number(given.finds));
    if (open.length === 0) break;
    const count = Math.min(seedsMax - done, Math.max(3, Math.floor(done / 3)));
    const seeds = Array.from({ length: count }, (_, at) =>
      open.map(({ suffix }) => `${done + at + 1}${suffix}`),
    ).flat();
    const before = process.cpuUsage();
    const { outcomes } = await sweep(loaded, { pool, seeds });
    // Of all threads. Unlike real time, it does not depend on what else the machine does.
    const { user, system } = process.cpuUsage(before);
    const msPerEvent = (user + system) / 1000 / sum(outcomes.map(({ events }) => events));
    for (const [at, { verdict, events }] of outcomes.entries()) {
      const result = open[at % open.length];
      result.runs += 1;
      result.finds += Number(verdict === 'failed');
      result.cpuMs += events * msPerEvent;
    }
    done += count;
  }
  return results;
}

async function measureBranches(loaded) {
  const seeds = Array.from(
    { length: branching.seeds },
    (_, at) => `${branching.from + at}${strategies[at % strategies.length].suffix}`,
  );
  const { outcomes } = await sweep(loaded, { pool, seeds, branches: true });
  const [fresh, branches] = [true, false].map((isFresh) => {
    const runs = outcomes.filter(({ seed }) => seeds.includes(seed) === isFresh);
    return { runs: runs.length, finds: runs.filter(({ verdict }) => verdict === 'failed').length };
  });
  return { fresh, branches };
}

function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor((values.length - 1) / 2)];
}

/** The seeds and the time after which half of all sweeps that take turns with these strategies have found the bug; without a find, all that were spent. */
function costOf(results) {
  const mean = (field) => sum(results.map((result) => result[field] / result.runs)) / results.length;
  const share = mean('finds');
  const seeds =
    share === 0
      ? sum(results.map(({ runs }) => runs))
      : Math.max(1, Math.ceil(Math.log(0.5) / Math.log(1 - share)));
  return { isFound: share > 0, seeds, ms: seeds * mean('cpuMs') };
}

function table(titles, lines) {
  return [titles, titles.map(() => '---'), ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function page() {
  const columns = [...strategies, { name: 'in turns', about: 'What sweeps do by default.' }];
  const summary = columns.map(({ name, about, suffix }, at) => {
    const costs = rows.map((row) => row.costs[at]);
    const soon = costs.filter(({ isFound, ms }) => isFound && ms <= minuteMs).length;
    return [
      name,
      suffix === undefined ? '' : `\`17${suffix}\``,
      about,
      `${Math.floor((100 * soon) / costs.length)}% (${soon} of ${costs.length})`,
      median(costs.map(({ seeds }) => seeds)),
      seconds(median(costs.map(({ ms }) => ms))),
      `${costs.every(({ isFound }) => isFound) ? '' : 'over '}${seconds(sum(costs.map(({ ms }) => ms)))}`,
    ];
  });
  const found = rows.map(({ bad: { name, scenario, catalogue }, correct, costs }) => [
    `\`${name}\``,
    catalogue.protocols.get(scenario.machines['']?.protocol).about,
    scenario.expect.by ?? 'any',
    ...costs.map(({ isFound, seeds, ms }) => (isFound ? `${seeds}, ${seconds(ms)}` : `none in ${seeds}`)),
    `\`${correct.name}\``,
  ]);
  const findsOf = (kind) =>
    ['finds', 'runs']
      .map((field) => sum(branched.map((entry) => entry[kind][field])).toLocaleString('en'))
      .join(' of ');
  const medians = planted.map((attempts) =>
    median(attempts.map(({ check, ms }) => (check === undefined ? Number.MAX_VALUE : ms))),
  );
  const searched = detectable.map(({ about, source }, at) => {
    const checks = planted[at].flatMap(({ check }) => check ?? []);
    const time = medians[at] <= minuteMs ? seconds(medians[at]) : '**over a minute**';
    return [
      about,
      source,
      [...new Set(checks)].join(', '),
      `${checks.length} of ${planted[at].length}`,
      time,
    ];
  });
  const masked = plantedBugs.flatMap(({ about, source, masked }) =>
    masked === undefined ? [] : [[about, source, masked]],
  );
  return `${marker}

The rest of this page measures skerry with two collections of bugs in its own protocols:

- ${rows.length} [known-bad protocols](#known-bad-protocols). Each is a correct protocol with one rule broken, and runs in one scenario of the correct version.
- ${plantedBugs.length} [planted bugs](#planted-bugs). Each changes a few lines of a correct protocol, and the search is not told which scenario to use.

\`node tools/zoo.mjs\` wrote it with skerry ${version} on Node ${Number.parseInt(process.versions.node, 10)}.

Each scenario in \`scenarios/zoo\` extends that of the correct version, and says within how many seeds its bug must be found
(\`expect: { within }\`, by default 100). That is at least 40 times the median below. Its pinned seed is only a cache: if a change makes it another
run, sweeps and tests search on, and \`npm run pins\` writes a new one.

## Strategies

[How a sweep searches](searching.md) explains the strategies. Each one ran with each known-bad protocol until ${given.finds} seeds had found the bug, or
for ${seedsMax} seeds. *Seeds* is the median number of seeds to find a bug, estimated from the share that did, and *time* is their processor time. With so
few finds, the figures for one bug can be off by a factor of two. *All bugs* is the time to find each of them once.

${table(['strategy', 'seed', 'what it does', 'found within a minute', 'median seeds', 'median time', 'all bugs'], summary)}

Branches begin after 64 seeds, so they only matter for rare bugs. With the ${branching.bugs} rarest, ${findsOf('branches')} branches found the bug, and
${findsOf('fresh')} new seeds did.

## Planted bugs

\`skerry run\` gets all scenarios of the protocol, one processor and one minute, ${given.attempts} times with different seeds. At the median, it finds
**${medians.filter((ms) => ms <= minuteMs).length} of ${detectable.length}** bugs in that time. When a bug is missed, we improve the search, the checks or the scenarios, so expect a lower share for new bugs:
the last 36 were written without a look at the scenarios, and the first search found 22 of them (10 of the latest 14).
[tools/planted-bugs.yaml](../tools/planted-bugs.yaml) has the changed lines, and says why bugs were missed at first.

${table(['bug', 'modelled on', 'found by', 'searches that found it', 'median time'], searched)}

A second safeguard makes the other ${masked.length} harmless:

${table(['bug', 'modelled on', 'safeguard'], masked)}

## Known-bad protocols

Seeds and time for each strategy:

${table(['scenario', 'bug', 'found by', ...columns.map(({ name }) => name), 'scenario of the correct version'], found)}
`;
}

function seconds(ms) {
  return ms < 950 ? `${Math.max(1, Math.round(ms))} ms` : `${(ms / 1000).toFixed(1)} s`;
}
