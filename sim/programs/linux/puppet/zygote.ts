/**
 * The puppet that stays empty, and of which all others are forks, since that is much cheaper than a fork of Node. It exits when its pipe is
 * closed, which happens however skerry ends, and Linux then kills the others.
 */
import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openAtOnce, retrying } from '../../../platform/fifo.ts';
import { CommandError } from '../../commands/shell.ts';
import { cString } from '../abi/structs.ts';
import { buildPuppet } from './build.ts';
import { scratchAt } from './layout.ts';
import { Processor } from './processor.ts';
import { Puppet } from './puppet.ts';

const [PR_SET_TSC, PR_TSC_SIGSEGV, ARCH_SET_CPUID, CLONE_PARENT, SIGKILL] = [26, 2, 0x1012, 0x8000, 9];
const [SEEK_DATA, SEEK_HOLE] = [3, 4];
const ownPid = process.pid;

/** A real file in memory. */
export interface MemoryFile {
  /** The descriptor that skerry has, and must close. */
  readonly fd: number;
  /** How puppets reach it. */
  readonly realPath: string;
}

export class Zygote {
  static #ofThread: Zygote | undefined;
  readonly vdsoPath: string;
  readonly processor: Processor;
  readonly #puppet: Puppet;

  /** @throws CommandError this computer cannot run puppets */
  static ofThread(): Zygote {
    Zygote.#ofThread ??= new Zygote();
    return Zygote.#ofThread;
  }

  private constructor() {
    const { puppet, vdso } = buildPuppet();
    this.vdsoPath = vdso;
    this.#puppet = startPuppet(puppet);
    // Enabling the instruction, as it is already, only succeeds where it can also be disabled.
    const canTrap =
      process.env.SKERRY_CPUID !== 'real' && this.#puppet.call('arch_prctl', ARCH_SET_CPUID, 1) === 0;
    this.processor = new Processor((leaf, subleaf) => this.#puppet.cpuid(leaf, subleaf), canTrap);
  }

  /** A new, empty puppet. */
  spawn(): Puppet {
    const puppet = this.#puppet.fork(0);
    puppet.call('prctl', PR_SET_TSC, PR_TSC_SIGSEGV);
    if (this.processor.isSimulated) puppet.call('arch_prctl', ARCH_SET_CPUID, 0);
    return puppet;
  }

  /** The copy is a child of the zygote too, so that it outlives its original. */
  copy(puppet: Puppet): Puppet {
    return puppet.fork(CLONE_PARENT);
  }

  kill(puppet: Puppet): void {
    puppet.disconnect();
    this.#puppet.call('kill', puppet.pid, SIGKILL);
    this.#puppet.call('wait4', puppet.pid, 0, 0, 0);
  }

  createMemoryFile(): MemoryFile {
    const puppet = this.#puppet;
    puppet.write(scratchAt, cString('skerry'));
    const theirs = puppet.call('memfd_create', scratchAt, 0);
    const fd = openSync(`/proc/${puppet.pid}/fd/${theirs}`, 'r+');
    puppet.call('close', theirs);
    return { fd, realPath: `/proc/${ownPid}/fd/${fd}` };
  }

  /** The ranges of a file that are no holes. Node cannot ask for them. */
  filledRangesOf({ realPath }: MemoryFile): [start: number, end: number][] {
    const puppet = this.#puppet;
    return puppet.withFile(realPath, constants.O_RDONLY, (fd) => {
      const ranges: [number, number][] = [];
      for (;;) {
        const start = puppet.call('lseek', fd, ranges.at(-1)?.[1] ?? 0, SEEK_DATA);
        if (start < 0) return ranges;
        ranges.push([start, puppet.call('lseek', fd, start, SEEK_HOLE)]);
      }
    });
  }
}

function startPuppet(file: string): Puppet {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-puppet-'));
  execFileSync('mkfifo', ['commands', 'reports'], { cwd: folder });
  const endsOf = (name: string) =>
    [constants.O_RDONLY, constants.O_WRONLY].map((flags) => openAtOnce(join(folder, name), flags));
  const [[commandsIn, commandsOut], [reportsIn, reportsOut]] = [endsOf('commands'), endsOf('reports')];
  rmSync(folder, { recursive: true });
  // In a session of its own, it is spared by Ctrl-C, after which skerry still finishes its runs.
  const child = spawn(file, {
    stdio: ['ignore', 'ignore', 'ignore', commandsIn, reportsOut],
    env: {},
    cwd: '/',
    detached: true,
  });
  child.on('error', () => {}).unref();
  for (const fd of [commandsIn!, reportsOut!]) closeSync(fd);
  if (retrying(() => readSync(reportsIn!, Buffer.alloc(1024))) === 0)
    throw new CommandError(
      `skerry's helper for executables does not run on this computer: ${file}`,
      'it needs Linux 5.9 or later with seccomp, a processor that is not emulated, and a cache folder that is not mounted with noexec',
    );
  try {
    return new Puppet(child.pid!, commandsOut!, reportsIn!);
  } catch (error) {
    child.kill('SIGKILL');
    throw new CommandError(
      `skerry may not read the memory of its own child processes: ${(error as Error).message}`,
      'mount /proc, and set kernel.yama.ptrace_scope to 0 or 1',
    );
  }
}
