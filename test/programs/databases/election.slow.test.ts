/** The leader election of the guide, whose bug needs a crash between two commands and a new process id. */
import { mkdtempSync, readFileSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { isRelease, onceUnlessRelease } from '../../release.ts';
import { fencesOf, writeFences } from '../../reports/fences.ts';
import { check } from '../../results.ts';
import { hasServers } from './servers.ts';

const guide = readFileSync('docs/guides/programs.md', 'utf8');
const fences = fencesOf(guide.split(/^## /m).find((part) => part.startsWith('A leader election'))!);

async function outcomesOf(version: 'faulty' | 'fixed', seeds: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-election-'));
  symlinkSync(join(process.cwd(), 'node_modules'), join(folder, 'node_modules'), 'dir');
  writeFences(
    fences.filter(({ language }) => version === 'fixed' || language !== 'diff'),
    folder,
  );
  const options = { seeds: 1, set: [`seeds=[${seeds}]`], jobs: 0, shrink: false, ...onceUnlessRelease };
  const { outcomes } = await check(join(folder, 'election.yaml'), options);
  return outcomes.filter(({ seed }) => seeds.includes(seed));
}

const verdictsOf = (outcomes: readonly Outcome[]) => new Set(outcomes.map(({ verdict }) => verdict));

describe.skipIf(!hasServers)('a leader election (needs Redis)', () => {
  test('fails in some seeds if it takes its lock in two steps, and passes those if it takes one', async () => {
    const seeds = [1, 2, 3, 4, 5, 6].map((number) => `${number}+background`);
    const faulty = await outcomesOf('faulty', seeds);
    expect(verdictsOf(faulty)).toEqual(new Set(['passed', 'failed']));
    const failing = faulty.filter(({ verdict }) => verdict === 'failed').map(({ seed }) => seed);
    expect(verdictsOf(await outcomesOf('fixed', isRelease ? seeds : failing))).toEqual(new Set(['passed']));
  });
});
