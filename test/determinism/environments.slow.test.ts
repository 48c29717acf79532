/** Fingerprints are the same in other processes and environments. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { seedsBetween } from '../../sim/engine/search/seeds.ts';
import { isRelease } from '../release.ts';
import { essence, loadedNamed, outcomeOf, root, scenarioNames, shortened } from './runs.ts';

const execute = promisify(execFile);
const program = join(root, 'dist/skerry.js');
const lastSeed = isRelease ? 3 : 1;
/** A release compares one scenario of each family. */
const names = [
  ...scenarioNames,
  'caching/swarm',
  'clocks/hybrid',
  'gossip/deletions',
  'ids/leased',
  'locks/swarm',
  'membership/joins',
  'placement/join-under-load',
  'replication/leaderless-swarm',
  'replication/primary-swarm',
  'transactions/crashes',
].slice(0, isRelease ? undefined : 2);
const scenarios = names.map((name) => join(root, `scenarios/${name}.yaml`));

interface Elsewhere {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
}

/** `scenario seed fingerprint` for every run in another process. */
async function fingerprintsOf({ cwd, env }: Elsewhere) {
  if (!existsSync(program)) throw new Error('there is no compiled command; run npm run build');
  // A sweep that expects a failure would stop at it.
  const shorter = ['--set', 'duration=3s', '--set', 'expect=passed'];
  const args = [
    program,
    'run',
    ...scenarios,
    ...shorter,
    '--seeds',
    String(lastSeed),
    '--jobs',
    '1',
    '--reporter',
    'json',
    '--no-shrink',
  ];
  // A known bug that these seeds show makes the exit code 1.
  const { stdout } = await execute(process.execPath, args, {
    cwd,
    env: { ...process.env, ...env },
    maxBuffer: 1 << 26,
  }).catch((error: { stdout?: string }) => {
    if (error.stdout?.startsWith('{')) return { stdout: error.stdout };
    throw error;
  });
  const { results } = JSON.parse(stdout) as {
    results: Record<'scenario' | 'seed' | 'verdict' | 'fingerprint', string>[];
  };
  return results.map(
    ({ scenario, seed, verdict, fingerprint }) => `${scenario} ${seed} ${verdict} ${fingerprint}`,
  );
}

/** The sources run in the repository and in UTC, and are compared with this. */
const reference = fingerprintsOf({
  cwd: tmpdir(),
  env: { TZ: 'Asia/Kathmandu', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8' },
});

test('the compiled command gives the same runs as the sources, whatever its folder, time zone and language', async () => {
  const here: string[] = [];
  for (const name of names) {
    const scenario = shortened((await loadedNamed(name)).scenario);
    for (const seed of seedsBetween(1, lastSeed, scenario)) {
      const { verdict, fingerprint } = essence(await outcomeOf(scenario, seed));
      here.push(`${name} ${seed} ${verdict} ${fingerprint}`);
    }
  }
  const found = await reference;
  expect(found.filter((line) => here.includes(line)).sort()).toEqual(here.sort());
});
