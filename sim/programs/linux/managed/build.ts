/** Compiles the managed process and its vDSO, once for each user. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { packageRoot } from '../../../platform/installation.ts';
import { cachedFile, digest } from '../../../platform/user-cache.ts';
import { CommandError } from '../../commands/shell.ts';

const pathOf = (name: string) => fileURLToPath(new URL(`sim/programs/linux/managed/${name}`, packageRoot));

/** Vector registers stay untouched, because programs inherit them. */
const flags =
  '-O2 -s -nostdlib -ffreestanding -fno-stack-protector -fno-strict-aliasing -mgeneral-regs-only'.split(' ');

/** The real paths of the two binaries. */
export interface ManagedProcessFiles {
  readonly managed: string;
  readonly vdso: string;
}

/** @throws CommandError there is no C compiler */
export function buildManagedProcess(): ManagedProcessFiles {
  const sources = ['stub.c', 'stub.h', 'vdso.c', 'vdso.ld'].map((name) => readFileSync(pathOf(name)));
  const built = (name: string, ...args: string[]) =>
    cachedFile(`${name}-${digest(...sources, ...flags)}`, (output) =>
      compile([...flags, ...args, pathOf(`${name}.c`), '-o', output]),
    );
  return {
    managed: built('stub', '-fPIE', '-static', '-no-pie', '-Wl,-Ttext-segment=0x500000000000,--no-relax'),
    vdso: built(
      'vdso',
      '-fPIC',
      '-shared',
      '-Wl,--hash-style=both,-soname=linux-vdso.so.1,--build-id=none',
      '-T',
      pathOf('vdso.ld'),
    ),
  };
}

function compile(args: readonly string[]): void {
  const compiler = process.env.CC || 'cc';
  const { error, status, stderr } = spawnSync(compiler, args, { encoding: 'utf8' });
  if (status === 0) return;
  const problem = error
    ? 'was not found'
    : `failed: ${stderr.split('\n').find((line) => line.includes('error')) ?? stderr.trim()}`;
  throw new CommandError(
    `running executables takes a one-time build step with a C compiler, but ${compiler} ${problem}`,
    'install a compiler and the headers of the C library: apt-get install gcc libc6-dev',
  );
}
