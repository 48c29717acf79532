/** Measures whole runs in this checkout and at another commit, side by side in one process. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { Subject } from './measure.ts';

const [warmUpSeeds, measuredSeeds] = [20, 60];

/**
 * Prints how long an event takes now, as a multiple of what it took at `commit`. That commit gets today's dependencies.
 * @param words select the scenarios whose names contain one of them
 */
export async function compare(commit: string, words: readonly string[]): Promise<void> {
  const [here, other] = [process.cwd(), mkdtempSync(join(tmpdir(), 'skerry-compare-'))];
  try {
    execFileSync('git', ['archive', '--output', join(other, 'sources.tar'), commit], { stdio: 'inherit' });
    execFileSync('tar', ['-xf', 'sources.tar'], { cwd: other });
    symlinkSync(resolve('node_modules'), join(other, 'node_modules'), 'junction');
    const current = await subjectsIn(here, join(other, 'current.mjs'));
    const names = current.map(({ name }) => name);
    for (const word of words.filter((wanted) => !names.some((name) => name.includes(wanted))))
      console.error(`No benchmark matches "${word}". There are: ${names.join(', ')}`);
    for (const earlier of await subjectsIn(other, join(other, 'earlier.mjs'))) {
      const now = current.find(({ name }) => name === earlier.name);
      if (now === undefined || (words.length > 0 && !words.some((word) => now.name.includes(word)))) continue;
      await ratesOf([earlier, now], warmUpSeeds);
      const [before = 0, after = 0] = await ratesOf([earlier, now], measuredSeeds);
      const rates = `${Math.round(after)}k ${now.unit} a second, against ${Math.round(before)}k`;
      console.log(`${now.name}: ${(before / after).toFixed(2)}× the time of ${commit} (${rates})`);
    }
  } finally {
    process.chdir(here);
    rmSync(other, { recursive: true });
  }
}

/** Events per millisecond. The subjects take turns with the same seeds, because the cost of an event varies widely between seeds. */
async function ratesOf(subjects: readonly Subject[], seeds: number): Promise<number[]> {
  const totals = subjects.map((subject) => ({ subject, count: 0, ms: 0 }));
  for (let seed = 0; seed < seeds; seed++) {
    for (const total of totals) {
      // A round without any time runs exactly one seed.
      const { count, ms } = await total.subject.round(0);
      total.count += count;
      total.ms += ms;
    }
  }
  return totals.map(({ count, ms }) => count / ms);
}

/** Bundles the benchmarks of a checkout. They read its own scenario files. */
async function subjectsIn(checkout: string, outfile: string): Promise<Subject[]> {
  const entryPoints = [join(checkout, 'test/bench/scenarios.ts')];
  await build({ entryPoints, outfile, bundle: true, packages: 'external', platform: 'node', format: 'esm' });
  const { scenarios }: { scenarios: Subject[] } = await import(pathToFileURL(outfile).href);
  return scenarios.map((subject) => ({
    ...subject,
    round(ms) {
      process.chdir(checkout);
      return subject.round(ms);
    },
  }));
}
