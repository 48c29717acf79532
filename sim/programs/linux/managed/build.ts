/** Compiles the managed process and its vDSO, once for each user. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compileC, compilerHint, standardFlag } from '../../../platform/c-compiler.ts';
import { packageRoot } from '../../../platform/installation.ts';
import { cachedFile, digest } from '../../../platform/user-cache.ts';
import { CommandError } from '../../commands/shell.ts';

const pathOf = (name: string) => fileURLToPath(new URL(`sim/programs/linux/managed/${name}`, packageRoot));

/** Vector registers stay untouched, because programs inherit them. */
const flags =
  `${standardFlag} -O2 -s -nostdlib -ffreestanding -fno-stack-protector -fno-strict-aliasing -mgeneral-regs-only`.split(
    ' ',
  );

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
  const problem = compileC(args);
  if (problem === undefined) return;
  throw new CommandError(
    `running executables takes a one-time build step with a C compiler, but ${problem}`,
    compilerHint,
  );
}
