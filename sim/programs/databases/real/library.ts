/** Compiles `preload.c` with the hooks for Postgres and the module for Redis, and starts programs with it. */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compileC, compilerHint, standardFlag } from '../../../platform/c-compiler.ts';
import { inherited } from '../../../platform/inherited.ts';
import { packageRoot } from '../../../platform/installation.ts';
import { cachedFile, digest } from '../../../platform/user-cache.ts';
import { DatabaseError } from '../engine.ts';
import { serverAccount } from './temporary.ts';

const pathOf = (name: string) => fileURLToPath(new URL(`sim/programs/databases/${name}`, packageRoot));
const sources = ['real/preload.c', 'postgres/hooks.c', 'redis/module.c'].map(pathOf);
const header = pathOf('real/preload.h');
/** Fortified headers would define some of the same functions. */
const flags = [standardFlag, '-O2', '-shared', '-fPIC', '-U_FORTIFY_SOURCE'];
const libraries = ['-ldl', '-lpthread', '-lrt'];
const libraryFd = 5;
/** The path by which a server knows the library. */
export const preloadedPath = `/proc/self/fd/${libraryFd}`;
const selfTestStatus = 42;

let compiled: string | undefined;

interface ProgramOptions {
  readonly env: Readonly<Record<string, string>>;
  readonly stdio: ('ignore' | 'pipe' | number)[];
}

/**
 * The path of the compiled library.
 * @throws DatabaseError this is not Linux with glibc, or there is no compiler
 */
export function libraryPath(): string {
  compiled ??= cachedFile(
    `preload-${digest(...[...sources, header].map((file) => readFileSync(file)), ...flags, process.arch, inherited('glibc', glibcVersion))}.so`,
    compile,
  );
  return compiled;
}

/** Calls `start` with options of `spawn` that preload the library, and that leave out the environment of this process. */
export function withLibrary<T>({ env, stdio }: ProgramOptions, start: (options: ProgramOptions) => T): T {
  // The library is passed as a descriptor, because the account of the server may not be able to enter the cache.
  const library = openSync(libraryPath(), 'r');
  try {
    return start({
      env: { ...env, LD_PRELOAD: preloadedPath, TZ: 'UTC', LC_ALL: 'C' },
      stdio: [...Array.from({ length: libraryFd }, (_, fd) => stdio[fd] ?? 'ignore'), library],
    });
  } finally {
    closeSync(library);
  }
}

/**
 * Checks that a program loads the library. A server that ignored it, as one that a script starts does, would use the
 * real network and never report.
 * @throws DatabaseError
 */
export function checkPreloading(program: string): void {
  const magic = Buffer.alloc(4);
  const fd = openSync(program, 'r');
  readSync(fd, magic);
  closeSync(fd);
  if (magic.toString('latin1', 1) !== 'ELF') {
    throw new DatabaseError(
      `${program} is a script`,
      'put the folder that contains the actual server binary first in PATH',
    );
  }
  const { status, stderr } = withLibrary(
    { env: { SKERRY_SELF_TEST: '1' }, stdio: ['ignore', 'ignore', 'pipe'] },
    (options) => spawnSync(program, ['--version'], { ...options, ...serverAccount(), cwd: '/' }),
  );
  if (status === selfTestStatus) return;
  throw new DatabaseError(
    `${program} does not load ${libraryPath()}. ${String(stderr ?? '').trim()}`.trim(),
    'the server must be linked dynamically with glibc, and XDG_CACHE_HOME must not be mounted with noexec',
  );
}

function glibcVersion(): string {
  const version =
    process.platform === 'linux' && spawnSync('getconf', ['GNU_LIBC_VERSION'], { encoding: 'utf8' }).stdout;
  if (version) return version;
  throw new DatabaseError('real servers can be simulated only on Linux with glibc');
}

function compile(output: string): void {
  const problem = compileC([...flags, '-o', output, ...sources, ...libraries]);
  if (problem !== undefined)
    throw new DatabaseError(`a C compiler is needed for a one-time build step, but ${problem}`, compilerHint);
}
