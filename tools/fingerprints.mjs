/**
 * `node tools/fingerprints.mjs FILE` writes the verdict and the fingerprint of three seeds of every built-in scenario, one run to a line.
 * If a change is meant to leave all runs alone, the file must be the same before and after it. It uses the last build.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const file = process.argv[2];
if (file === undefined) throw new Error('name the file to write: node tools/fingerprints.mjs before.txt');

// The scenarios in `packages` need published packages and real servers.
const scenarios = readdirSync('scenarios', { recursive: true })
  .filter((name) => name.endsWith('.yaml') && !name.startsWith('packages'))
  .map((name) => `scenarios/${name}`)
  .sort();
const options = ['--seeds', '3', '--no-shrink', '--reporter', `json:${file}`];
// Some scenarios fail on purpose, so the exit status says nothing. Without a report, reading it fails.
spawnSync(process.execPath, ['dist/skerry.js', 'run', ...scenarios, ...options], { stdio: 'inherit' });

const { results } = JSON.parse(readFileSync(file, 'utf8'));
const lines = results.map(
  ({ scenario, seed, verdict, fingerprint }) => `${scenario} ${seed} ${verdict} ${fingerprint}\n`,
);
writeFileSync(file, lines.sort().join(''));
