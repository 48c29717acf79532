#!/usr/bin/env node
/** The entry of the program. It imports next to nothing, because scripts ask for the version often. */
import { realpathSync } from 'node:fs';
import { version } from './platform/installation.ts';
import { outdatedNode } from './platform/required-node.ts';

const argv = process.argv.slice(2);
const outdated = outdatedNode();

if (argv.length === 1 && argv[0] === '--version') process.stdout.write(`${version()}\n`);
else if (outdated !== undefined) {
  process.stderr.write(`${outdated}\n`);
  // The exit code of a wrong use.
  process.exitCode = 64;
} else {
  (await import('./platform/user-cache.ts')).cacheCompiledModules();
  // Modules are known by their real paths, but Windows may report a short name such as RUNNER~1 for the working directory.
  if (process.platform === 'win32') process.chdir(realpathSync.native('.'));
  const [{ main }, { plugins }] = await Promise.all([import('./cli/program.ts'), import('./plugins.ts')]);
  await main(argv, plugins);
}
