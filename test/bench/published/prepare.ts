import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cacheFolder, digest } from '../../../sim/platform/user-cache.ts';
import { type PublishedBug, systemsFolder } from './bugs.ts';

/**
 * Copies a bug's system to the user's cache, and installs its dependencies there. Returns that folder, which the bugs of one release share.
 * @param checkout the absolute path of the skerry that the clients import
 * @throws Error `go` or `npm` has failed
 */
export function prepare(bug: PublishedBug, release: string, checkout: string): string {
  const { scenario, registry, module, dependencies = [] } = bug;
  const system = dirname(scenario);
  const folder = join(cacheFolder(), `published-${digest(checkout)}`, release, system);
  const has = (name: string) => existsSync(join(folder, name));
  const run = (command: string, ...args: string[]) =>
    execFileSync(command, args, { cwd: folder, stdio: 'pipe' });

  // With new timestamps, skerry would build the program again.
  cpSync(join(systemsFolder, system), folder, { recursive: true, preserveTimestamps: true });
  // The failures of an earlier sweep must not help this one.
  rmSync(join(folder, '.skerry'), { recursive: true, force: true });
  // The link is made last, so an installation that was interrupted is repeated.
  if (has('node_modules/skerry')) return folder;

  const wanted = [`${module}@${release}`, ...dependencies];
  if (registry === 'npm') {
    writeFileSync(join(folder, 'package.json'), '{ "private": true }\n');
    run('npm', 'install', '--ignore-scripts', '--save-exact', ...wanted);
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
