/**
 * The managed process that stays empty, and of which all others are forks, since that is much cheaper than a fork of Node. It exits when its pipe is
 * closed, which happens however skerry ends, and Linux then kills the others.
 */

import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { openAtOnce, retrying } from '../../../platform/fifo.ts';
import { CommandError } from '../../commands/shell.ts';
import { cString } from '../abi/structs.ts';
import { Affinity } from './affinity.ts';
import { buildManagedProcess } from './build.ts';
import { scratchAt } from './layout.ts';
import { ManagedProcess } from './managed-process.ts';
import { Processor } from './processor.ts';

const [PR_SET_TSC, PR_TSC_SIGSEGV, ARCH_SET_CPUID, CLONE_PARENT, SIGKILL] = [26, 2, 0x1012, 0x8000, 9];
const [SEEK_DATA, SEEK_HOLE] = [3, 4];
const ownPid = process.pid;

/** A real file in memory. */
export interface MemoryFile {
  /** The descriptor that skerry has, and must close. */
  readonly fd: number;
  /** How managed processes reach it. */
  readonly realPath: string;
}

export class Zygote {
  static #ofThread: Zygote | undefined;
  readonly vdsoPath: string;
  readonly processor: Processor;
  readonly affinity: Affinity;
  readonly #managed: ManagedProcess;

  /** @throws CommandError this computer cannot run managed processes */
  static ofThread(): Zygote {
    Zygote.#ofThread ??= new Zygote();
    return Zygote.#ofThread;
  }

  private constructor() {
    const { managed, vdso } = buildManagedProcess();
    this.vdsoPath = vdso;
    this.#managed = startManagedProcess(managed);
    this.affinity = new Affinity(this.#managed);
    // Enabling the instruction, as it is already, only succeeds where it can also be disabled.
    const canTrap =
      process.env.SKERRY_CPUID !== 'real' && this.#managed.call('arch_prctl', ARCH_SET_CPUID, 1) === 0;
    this.processor = new Processor((leaf, subleaf) => this.#managed.cpuid(leaf, subleaf), canTrap);
  }

  /** A new, empty managed process. */
  spawn(): ManagedProcess {
    const managed = this.#managed.fork(0);
    this.affinity.add(managed.pid);
    managed.call('prctl', PR_SET_TSC, PR_TSC_SIGSEGV);
    if (this.processor.isSimulated) managed.call('arch_prctl', ARCH_SET_CPUID, 0);
    return managed;
  }

  /** The copy is a child of the zygote too, so that it outlives its original. */
  copy(managed: ManagedProcess): ManagedProcess {
    const copy = managed.fork(CLONE_PARENT);
    this.affinity.add(copy.pid);
    return copy;
  }

  kill(managed: ManagedProcess): void {
    managed.disconnect();
    this.#managed.call('kill', managed.pid, SIGKILL);
    this.#managed.call('wait4', managed.pid, 0, 0, 0);
    this.affinity.delete(managed.pid);
  }

  createMemoryFile(): MemoryFile {
    const managed = this.#managed;
    managed.write(scratchAt, cString('skerry'));
    const theirs = managed.call('memfd_create', scratchAt, 0);
    const fd = openSync(`/proc/${managed.pid}/fd/${theirs}`, 'r+');
    managed.call('close', theirs);
    return { fd, realPath: `/proc/${ownPid}/fd/${fd}` };
  }

  /** The ranges of a file that are no holes. Node cannot ask for them. */
  filledRangesOf({ realPath }: MemoryFile): [start: number, end: number][] {
    const managed = this.#managed;
    return managed.withFile(realPath, constants.O_RDONLY, (fd) => {
      const ranges: [number, number][] = [];
      for (;;) {
        const start = managed.call('lseek', fd, ranges.at(-1)?.[1] ?? 0, SEEK_DATA);
        if (start < 0) return ranges;
        ranges.push([start, managed.call('lseek', fd, start, SEEK_HOLE)]);
      }
    });
  }
}

function startManagedProcess(file: string): ManagedProcess {
  const folder = mkdtempSync(join(tmpdir(), 'skerry-process-'));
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
    return new ManagedProcess(child.pid!, commandsOut!, reportsIn!);
  } catch (error) {
    child.kill('SIGKILL');
    throw new CommandError(
      `skerry may not read the memory of its own child processes: ${(error as Error).message}`,
      'mount /proc, and set kernel.yama.ptrace_scope to 0 or 1',
    );
  }
}
