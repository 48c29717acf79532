/** Finds the seeds with which a scenario has failed before. After an edit of its program, they are the most likely to fail again. */
import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { methodOf } from '../../engine/search/method.ts';
import { failurePath, readFailure } from '../findings/failure-file.ts';
import type { Loaded } from '../load/load.ts';

/** Nobody deletes the files of fixed bugs, so only the latest ones are tried. */
const seedsMax = 3;

/**
 * The latest first. Empty if a seed does not stand for one repeatable run, or if the scenario already names the failure that it looks for.
 * @param from the folder that has `.skerry`
 */
export async function savedSeedsOf(loaded: Loaded, from = '.'): Promise<string[]> {
  const { name, file, hash, scenario, isRealTime } = loaded;
  const isSearch = scenario.expect.verdict === 'passed' && scenario.regression === undefined;
  if (!isSearch || isRealTime || methodOf(loaded).chooser !== undefined) return [];
  const sample = join(from, failurePath(name, '0'));
  const [folder, prefix] = [dirname(sample), basename(sample).replace(/0\.json$/, '')];
  const saved: { seed: string; savedMs: number }[] = [];
  for (const entry of await readdir(folder).catch(() => [])) {
    if (!entry.startsWith(prefix) || !entry.endsWith('.json')) continue;
    const path = join(folder, entry);
    const found = await Promise.all([readFailure(path), stat(path)]).catch(() => undefined);
    if (found === undefined) continue;
    const [{ scenario: then, seed }, { mtimeMs }] = found;
    if (then.hash === hash && resolve(from, then.file) === resolve(file))
      saved.push({ seed, savedMs: mtimeMs });
  }
  saved.sort((left, right) => right.savedMs - left.savedMs);
  return [...new Set(saved.map(({ seed }) => seed))].slice(0, seedsMax);
}
