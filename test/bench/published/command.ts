/** `npm run bench -- published`. See the README of this folder. */
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { JsonReport } from '../../../reports/formats/json.ts';
import { processorSeconds } from '../processor-time.ts';
import { publishedBugs } from './bugs.ts';
import { prepare } from './prepare.ts';
import { resultOf, resultOfTest } from './result.ts';

const columnWidths = [18, 8, 13, 16, 5, 5];

function printRow(...cells: string[]): void {
  const padded = cells.map((cell, column) => cell.padEnd(columnWidths[column] ?? 0));
  console.log(padded.join('  ').trimEnd());
}

export function published(args: string[]): void {
  const { values, positionals: words } = parseArgs({
    args,
    allowPositionals: true,
    options: { seeds: { type: 'string' }, fixed: { type: 'boolean' }, scripts: { type: 'boolean' } },
  });
  const checkout = resolve(process.env.OTHER ?? '.');
  const bugs = publishedBugs.filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  if (bugs.length === 0) {
    console.error(`No bug has such a name. Choose from ${publishedBugs.map(({ name }) => name).join(', ')}.`);
    process.exitCode = 1;
    return;
  }

  printRow('bug', 'release', 'result', 'seed', 'seeds', 'CPU s', 'report');
  for (const bug of bugs) {
    const release = values.fixed ? bug.fixed : bug.affected;
    const file = values.scripts ? 'script' in bug && bug.script : 'test' in bug ? bug.test : bug.scenario;
    if (!file) {
      printRow(bug.name, release, 'no script');
      continue;
    }
    try {
      const folder = prepare(bug, release, checkout);
      if ('test' in bug) {
        const { output, seconds } = runTest(folder, basename(file), values.seeds);
        const { result, seed = '' } = resultOfTest(readFileSync(output, 'utf8'), bug.message);
        printRow(bug.name, release, result, seed, '', seconds.toFixed(0), output);
        continue;
      }
      const options = [
        ...(values.seeds === undefined ? [] : ['--seeds', values.seeds]),
        ...(values.fixed && bug.fixedAssumes ? ['--set', `assumes=${bug.fixedAssumes}`] : []),
      ];
      const { file: output, seconds } = sweep(checkout, folder, basename(file), options);
      const report: JsonReport = JSON.parse(readFileSync(output, 'utf8'));
      const { result, seed = '' } = resultOf(report, bug.symptom);
      printRow(bug.name, release, result, seed, String(report.results.length), seconds.toFixed(0), output);
    } catch (error) {
      // One release that cannot be fetched or built should not cost the rest of the table.
      printRow(bug.name, release, 'error');
      console.error((error as Error).message);
      process.exitCode = 1;
    }
  }
}

/** Returns the file with what the test has printed, and the processor time. */
function runTest(folder: string, file: string, seeds: string | undefined) {
  const output = join(folder, `${basename(file, '.mjs')}.txt`);
  if (seeds !== undefined) process.env.SKERRY_SEEDS = seeds;
  const words = ['--test', '--test-reporter=spec', `--test-reporter-destination=${output}`, file];
  const seconds = processorSeconds(words, folder);
  delete process.env.SKERRY_SEEDS;
  return { output, seconds };
}

/**
 * Builds a scenario's programs, and runs all of its seeds, since another failure may come before the bug. Returns the file of the JSON
 * report, and the processor time without the build.
 */
function sweep(checkout: string, folder: string, scenario: string, options: readonly string[]) {
  const command = [join(checkout, 'dist/skerry.js'), 'run', scenario];
  execFileSync(process.execPath, [...command, '--dry-run'], { cwd: folder, stdio: 'pipe' });
  const file = join(folder, `${basename(scenario, '.yaml')}.json`);
  // skerry would resume the sweep of an earlier report.
  rmSync(file, { force: true });
  command.push('--no-shrink', '--jobs', '1', '--reporter', `json:${file}`, ...options);
  return { file, seconds: processorSeconds(command, folder) };
}
