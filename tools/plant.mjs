/**
 * `node tools/plant.mjs [name …]`: plants the bugs of planted-bugs.yaml one at a time, and prints how long `skerry run` takes to find
 * each on one processor, with all scenarios of its protocol. Needs `npm run build`.
 *
 *   --attempts 3   search so many times, each time with other seeds
 *   --from 1       the first seed
 */
import { execFile } from 'node:child_process';
import { copyFileSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { build } from 'esbuild';
import { parse } from 'yaml';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));

/** More than fit into a minute. */
const seedsPerAttempt = 10_000;

export const plantedBugs = parse(readFileSync('tools/planted-bugs.yaml', 'utf8'));

/** The scenarios of all protocol families, and those of the zoo. */
export const scenarioFiles = readdirSync('scenarios', { withFileTypes: true })
  .filter(
    (entry) =>
      entry.isDirectory() &&
      !['demo', 'faults', 'lessons', 'presets', 'programs', 'regressions'].includes(entry.name),
  )
  .flatMap(({ name }) => readdirSync(`scenarios/${name}`).map((file) => `scenarios/${name}/${file}`))
  .filter((file) => file.endsWith('.yaml'))
  .sort();

const searches = new Set();

/**
 * Searches for a bug several times, once a processor is free.
 *
 * A run in which the correct protocol fails, too, is reported and sets the exit code. The attempt then starts again after that seed.
 *
 * @returns the attempts: `{ ms }`, with `{ scenario, seed, check }` if it was found
 */
export async function searchFor(bug, options) {
  while (searches.size >= availableParallelism()) await Promise.race(searches);
  const searching = repeatSearch(bug, options).finally(() => searches.delete(searching));
  searches.add(searching);
  return searching;
}

async function repeatSearch(bug, { attempts, from }) {
  const program = await programWith(bug);
  const results = [];
  while (results.length < attempts) {
    results.push(await search(program, bug, from + results.length * seedsPerAttempt));
    const { ms, scenario, seed, check } = results.at(-1);
    const how = check === undefined ? 'missed' : `breaks ${check} in ${scenario} --seed ${seed}`;
    console.log(`${bug.name}: ${how} (${(ms / 1000).toFixed(1)} s)`);
  }
  return results;
}

/** Builds the command with the bug, and returns its path. It is kept, so that failures can be replayed. */
async function programWith({ name, edits }) {
  const folder = `.skerry/planted/${name}`;
  const edited = ({ path }) => ({
    loader: 'ts',
    contents: edits
      .filter(({ file }) => resolve(file) === path)
      .reduce((text, edit) => text.replace(edit.replace, () => edit.with), readFileSync(path, 'utf8')),
  });
  rmSync(folder, { recursive: true, force: true });
  await build({
    entryPoints: {
      skerry: 'sim/skerry.ts',
      worker: 'sim/sandbox/threads/worker.ts',
      job: 'sim/job.ts',
    },
    outdir: `${folder}/dist`,
    bundle: true,
    splitting: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    plugins: [{ name: 'plant', setup: (bundler) => bundler.onLoad({ filter: /protocols.*\.ts$/ }, edited) }],
  });
  copyFileSync('package.json', `${folder}/package.json`);
  return `${folder}/dist/skerry.js`;
}

async function search(program, { protocols }, from) {
  const files = scenarioFiles.filter((file) =>
    protocols.includes(parse(readFileSync(file, 'utf8')).protocol),
  );
  const seeds = `${from}..${from + seedsPerAttempt - 1}`;
  const startMs = performance.now();
  // A pinned seed would be the same run in each attempt.
  const results = await run(program, [
    ...files,
    '--seeds',
    seeds,
    '--set',
    'seeds=[]',
    '--budget',
    '60s',
    '--bail',
  ]);
  const ms = performance.now() - startMs;
  const broken = results.find(({ verdict }) => verdict === 'failed');
  if (broken === undefined) return { ms };
  const { scenario, seed, violations } = broken;
  const [correct] = await run('dist/skerry.js', [scenario, '--seed', seed]);
  if (correct.verdict === 'failed') {
    console.error(`${scenario} --seed ${seed} also fails without a planted bug`);
    process.exitCode = 1;
    return search(program, { protocols }, Number.parseInt(seed, 10) + 1);
  }
  return { ms, scenario, seed, check: violations[0].check };
}

/** The runs in the JSON report. */
function run(program, words) {
  const all = [program, 'run', ...words, '--jobs', '1', '--no-shrink', '--reporter', 'json'];
  return new Promise((done, fail) => {
    execFile(process.execPath, all, { maxBuffer: 2 ** 29 }, (error, report) =>
      error === null || [1, 2].includes(error.code) ? done(JSON.parse(report).results) : fail(error),
    );
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { values, positionals: names } = parseArgs({
    allowPositionals: true,
    options: { attempts: { type: 'string', default: '3' }, from: { type: 'string', default: '1' } },
  });
  const unknown = names.find((name) => !plantedBugs.some((bug) => bug.name === name));
  if (unknown !== undefined) {
    console.error(`tools/planted-bugs.yaml has no bug "${unknown}"`);
    process.exit(64);
  }
  const bugs = plantedBugs.filter(({ name, masked }) => (names.length > 0 ? names.includes(name) : !masked));
  const options = { attempts: Number(values.attempts), from: Number(values.from) };
  await Promise.all(bugs.map((bug) => searchFor(bug, options)));
}
