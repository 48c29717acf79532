/** `npm run bench -- executables`: what a seed of etcd costs as an executable, side by side with the same release as WebAssembly. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { measuredRun } from './process-tree.ts';

const [module, version] = ['go.etcd.io/etcd/server/v3', 'v3.5.21'];
const folder = resolve('.skerry/bench/etcd');
const builds = {
  WebAssembly: [`machines.n.run=go run ${module}`],
  executable: ['machines.n.run=./etcd', 'lockPauses=false'],
  'executable with pauses at locks': ['machines.n.run=./etcd', 'lockPauses=true'],
};
const conditions = { calm: ['--set', 'faults=[]'], 'under faults': [] };

function prepare(): void {
  if (existsSync(`${folder}/etcd`)) return;
  cpSync('test/programs/go/products/etcd', folder, { recursive: true });
  const steps = ['npm install --ignore-scripts', `go get ${module}@${version}`, `go build -o etcd ${module}`];
  execFileSync('sh', ['-c', steps.join(' && ')], { cwd: folder, stdio: 'inherit' });
}

/** The start of skerry and the first seed are measured by themselves, and left out. */
export async function executables(seeds: number): Promise<void> {
  prepare();
  const sweep = (build: readonly string[], count: number, settings: readonly string[]) =>
    measuredRun(
      [
        resolve('dist/skerry.js'),
        'run',
        '--seeds',
        String(count),
        '--jobs',
        '1',
        '--no-shrink',
        ...build.flatMap((setting) => ['--set', setting]),
        '--set',
        'duration=10s',
        ...settings,
      ],
      folder,
    );
  await sweep(builds.WebAssembly, 1, ['--dry-run']);
  for (const [condition, settings] of Object.entries(conditions)) {
    const costs: number[] = [];
    for (const [name, build] of Object.entries(builds)) {
      const [first, all] = [await sweep(build, 1, settings), await sweep(build, 1 + seeds, settings)];
      costs.push((all.seconds - first.seconds) / seeds);
      console.log(
        `${condition}, ${name}: ${costs.at(-1)!.toFixed(1)} CPU s for a seed, ${first.seconds.toFixed(0)} s for the first, ${Math.round(all.peakBytes / 2 ** 20)} MB`,
      );
    }
    const [native, paused] = [1, 2].map((at) => (costs[at]! / costs[at - 1]!).toFixed(2));
    console.log(
      `${condition}: the executable costs ${native} of WebAssembly, and pauses multiply that by ${paused}`,
    );
  }
}
