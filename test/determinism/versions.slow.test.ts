/** Fingerprints are the same in other processes, environments and versions of Node. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, test } from 'vitest';
import { seedsBetween } from '../../sim/engine/search/seeds.ts';
import { nodeOfVersion } from '../node-versions.ts';
import { isRelease } from '../release.ts';
import { essence, loadedNamed, outcomeOf, root, scenarioNames, shortened } from './runs.ts';

const execute = promisify(execFile);
const program = join(root, 'dist/skerry.js');
const lastSeed = isRelease ? 3 : 1;
/** One scenario of each family: all other tests of protocols and checkers run on one version of Node only. CI compares no versions. */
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
/** An ordinary program with timers and files. Those that use `fetch` run the undici of their Node, which differs between versions. */
const programs = ['programs/proper-lockfile/stale-lock'];
const scenarios = [...names, ...programs].map((name) => join(root, `scenarios/${name}.yaml`));

interface Elsewhere {
  readonly node?: string;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string>>;
}

/** `scenario seed fingerprint` for every run in another process. */
async function fingerprintsOf({ node = process.execPath, cwd = root, env = {} }: Elsewhere) {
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
  const { stdout } = await execute(node, args, {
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

/** The sources and the other versions of Node run in the repository and in UTC, and are compared with this. */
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

const others = (isRelease ? [20, 22, 24, 26] : []).filter(
  (version) => !process.versions.node.startsWith(`${version}.`),
);

describe.each(others)('Node %i', (version) => {
  test('gives the same runs', { timeout: 600_000 }, async () => {
    expect(await fingerprintsOf({ node: await nodeOfVersion(version) })).toEqual(await reference);
  });
});
