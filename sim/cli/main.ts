#!/usr/bin/env node
import { realpathSync } from 'node:fs';
/** The entry of the program. It imports next to nothing, because scripts ask for the version often. */
import module from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { version } from '../platform/installation.ts';
import { privateFolder } from '../platform/private-folder.ts';

const argv = process.argv.slice(2);

if (argv.length === 1 && argv[0] === '--version') process.stdout.write(`${version()}\n`);
else {
  // The compile cache exists since Node 22.1. It speeds up whatever is imported from here on.
  if ('enableCompileCache' in module && typeof module.enableCompileCache === 'function') {
    // Node's own default is a folder that any account can create.
    const folder = privateFolder(join(tmpdir(), `skerry-compiled-${process.getuid?.() ?? 'all'}`));
    if (folder !== undefined) module.enableCompileCache(folder);
  }
  // Modules are known by their real paths, but Windows may report a short name such as RUNNER~1 for the working directory.
  if (process.platform === 'win32') process.chdir(realpathSync.native('.'));
  await (await import('./program.ts')).main(argv);
}
