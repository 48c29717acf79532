import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { FileLog, type FilesRead, hashOfContent } from '../../../sim/platform/files-read.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import type { JobResult } from '../../../sim/sweep/runner/job-data.ts';
import { Journal } from '../../../sim/sweep/runner/journal.ts';
import type { JobRunner } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadedNamed } from '../../determinism/runs.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-journal-'));
afterAll(() => rmSync(folder, { recursive: true }));
const loaded = await loadedNamed('demo/small-quorum');

/** Runs the seeds and returns those that were not in the journal. */
async function ran(
  journal: Journal,
  seeds: readonly string[],
  of: Loaded = loaded,
  filesRead?: FilesRead,
): Promise<string[]> {
  const asked: string[] = [];
  const results = new Map<number, string>();
  const runner: JobRunner = {
    run: async (_, { jobs, onResult }) => {
      for (const [index, { seed }] of jobs.entries()) {
        asked.push(seed);
        onResult(index, {
          outcome: { seed, isAborted: seed === 'lost' || undefined },
          filesRead,
        } as unknown as JobResult);
      }
      return 'finished';
    },
  };
  await journal.around(runner).run(of, {
    jobs: seeds.map((seed) => ({ type: 'run', seed })),
    workers: 1,
    onResult: (index, { outcome }) => results.set(index, outcome.seed),
  });
  expect(seeds.map((_, index) => results.get(index))).toEqual(seeds);
  return asked;
}

test('after a crash, only the missing seeds run, and those that were lost', async () => {
  const path = join(folder, 'crash');
  expect(await ran(await Journal.open(path), ['1', 'lost', '2', '3'])).toEqual(['1', 'lost', '2', '3']);
  // The last line was cut off.
  writeFileSync(path, readFileSync(path, 'utf8').slice(0, -20));
  const journal = await Journal.open(path);
  expect(journal.size).toBe(2);
  expect(await ran(journal, ['0', '1', 'lost', '2', '3'])).toEqual(['0', 'lost', '3']);
  journal.close(false);
  expect(await ran(await Journal.open(path), ['0', '1', '2', '3'])).toEqual([]);
});

test('results of another program or scenario do not count', async () => {
  const path = join(folder, 'program');
  const journal = await Journal.open(path);
  await ran(journal, ['1']);
  journal.close(false);
  const again = await Journal.open(path);
  expect(await ran(again, ['1'], { ...loaded, programHash: 'other' })).toEqual(['1']);
  expect(await ran(again, ['1'], { ...loaded, hash: 'other' })).toEqual(['1']);
  expect(await ran(again, ['1'])).toEqual([]);
});

test('results do not count once a file that their runs have read has changed', async () => {
  const [path, rules] = [join(folder, 'files'), join(folder, 'rules.py')];
  writeFileSync(rules, 'one');
  const filesRead = {
    contents: { 'rules.py': hashOfContent(readFileSync(rules)) },
    listings: {},
    lookups: {},
  };
  const program = { ...loaded, module: folder, filesRead: new FileLog() };
  await ran(await Journal.open(path), ['1', '2'], program, filesRead);
  expect(await ran(await Journal.open(path), ['1', '2'], program)).toEqual([]);
  expect(program.filesRead.files).toEqual(filesRead);
  writeFileSync(rules, 'two');
  expect(await ran(await Journal.open(path), ['1', '2'], program)).toEqual(['1', '2']);
});

test('a finished command leaves no journal, nor does one that ran nothing', async () => {
  const path = join(folder, 'finished');
  for (const isFinished of [true, false]) {
    const journal = await Journal.open(path);
    if (isFinished) await ran(journal, ['1']);
    journal.close(isFinished);
    expect(existsSync(path)).toBe(false);
  }
  appendFileSync(path, 'not JSON');
  expect((await Journal.open(path)).size).toBe(0);
});

test('a journal that can no longer be written loses no result', async () => {
  const journal = await Journal.open(join(folder, 'unwritable'));
  journal.close(false);
  expect(await ran(journal, ['1', '2'])).toEqual(['1', '2']);
});
