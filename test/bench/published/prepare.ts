import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pythonClient } from '../../../sim/init/clients/python.ts';
import { cacheFolder, digest } from '../../../sim/platform/user-cache.ts';
import { type PublishedBug, systemsFolder } from './bugs.ts';

/**
 * Copies a bug's system to the user's cache, and installs its dependencies there. Returns that folder, which the bugs of one release share.
 * @param checkout the absolute path of the skerry that the clients import
 * @throws Error `go`, `npm` or `pip` has failed
 */
export function prepare(bug: PublishedBug, release: string, checkout: string): string {
  const { registry, module, dependencies = [] } = bug;
  const system = dirname('test' in bug ? bug.test : bug.scenario);
  const folder = join(cacheFolder(), `published-${digest(checkout)}`, release, system);
  const has = (name: string) => existsSync(join(folder, name));
  const run = (command: string, ...args: string[]) =>
    execFileSync(command, args, { cwd: folder, stdio: 'pipe' });

  // With new timestamps, skerry would build the program again.
  cpSync(join(systemsFolder, system), folder, { recursive: true, preserveTimestamps: true });
  // The failures of an earlier sweep must not help this one.
  for (const name of ['.skerry', '__skerry__']) rmSync(join(folder, name), { recursive: true, force: true });
  // The link is made last, so an installation that was interrupted is repeated.
  if (has('node_modules/skerry')) return folder;

  const wanted = [`${module}@${release}`, ...dependencies];
  if (registry === 'npm') {
    writeFileSync(join(folder, 'package.json'), '{ "private": true }\n');
    run('npm', 'install', '--ignore-scripts', '--save-exact', ...wanted);
  } else if (registry === 'pypi') {
    run('python3', '-m', 'venv', '.venv');
    run('.venv/bin/pip', 'install', ...wanted.map((each) => each.replace('@', '==')));
    const request = {
      type: 'mutex',
      scenario: 'skerry',
      addresses: [],
      commands: [],
      speaksHttp: false,
      source: '',
    } as const;
    writeFileSync(join(folder, 'skerry_runtime.py'), pythonClient(request).files['skerry_runtime.py']!);
  } else {
    const requirements = wanted.map((each) => `require ${each.replace('@', ' ')}\n`).join('');
    writeFileSync(join(folder, 'go.mod'), `module example.com/${system}\n\ngo 1.27\n\n${requirements}`);
    if (has('main.go')) run('go', 'mod', 'tidy');
    else run('go', 'get', ...wanted);
    if (has('package.json')) run('npm', 'install', '--ignore-scripts');
  }
  mkdirSync(join(folder, 'node_modules'), { recursive: true });
  symlinkSync(checkout, join(folder, 'node_modules/skerry'), 'junction');
  return folder;
}
