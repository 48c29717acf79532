/**
 * Runs programs for Maelstrom where the simulated Linux is not available. Network, faults and clients remain simulated, but virtual time passes as
 * slowly as real time, and no run can be repeated.
 */

import { constants } from 'node:fs';
import { access, readFile } from 'node:fs/promises';
import { basename, resolve } from 'node:path';
import type { Pump } from '../../engine/kernel/loop.ts';
import type { ProcessHost } from '../../engine/world/programs/process-host.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { ModuleError, near } from '../../sandbox/modules/module-error.ts';
import { Child } from '../process/child.ts';
import type { LoadedProgram, StartProcess } from '../process/process.ts';
import type { ProcessOptions } from '../process/system/supervision.ts';

/** All machines have booted by this virtual time, so that their programs start together. */
const bootUsMax = 20_000;
/** How long a program may take until its first line, in real milliseconds. Virtual time does not pass meanwhile. */
const startMsMax = 20_000;
/** If the thread is kept off the processor for longer than this, virtual time only advances by this much. */
const stepMsMax = 50;
/** A program has to wait while this many of its lines have not been handled. */
const linesWaitingMax = 1000;
/** At most this many lines of standard error are kept for each process. */
const errorLinesMax = 10_000;

/** The child processes of one run at a time. */
export class RealTime {
  readonly #file: string;
  readonly #children = new Set<Child>();
  /** When each program that has not printed anything yet was started. */
  readonly #silent = new Map<Child, number>();
  /** What to do outside of the simulation, where Node's own functions work. */
  #tasks: (() => void)[] = [];
  /** How far virtual time may advance. */
  #allowedUs = 0;
  /** How far virtual time has advanced. */
  #virtualUs = 0;
  #readMs = 0;

  /** @param file the absolute path of the program */
  constructor(file: string) {
    this.#file = file;
  }

  /** Makes a run with this pump wait for real time. */
  paced(pump: Pump): Pump {
    this.#allowedUs = bootUsMax;
    this.#virtualUs = 0;
    this.#readMs = pump.nowMs();
    let waits = false;
    return {
      ...pump,
      isEarly: (atUs, nowUs) => {
        this.#virtualUs = nowUs;
        if (atUs > this.#allowedUs) this.#pass(pump.nowMs());
        waits = atUs > this.#allowedUs;
        return waits;
      },
      macrotask: (task) => {
        const tasks = this.#tasks;
        this.#tasks = [];
        for (const pending of tasks) pending();
        if (waits) setTimeout(task, 1);
        else pump.macrotask(task);
      },
    };
  }

  #pass(nowMs: number): void {
    const passedMs = Math.min(nowMs - this.#readMs, stepMsMax);
    this.#readMs = nowMs;
    for (const startedMs of this.#silent.values()) if (nowMs - startedMs < startMsMax) return;
    this.#allowedUs += Math.round(passedMs * 1000);
  }

  /** Starts the program as a child process. */
  readonly start: StartProcess = (host, options) => {
    let child: Child | undefined;
    const input: string[] = [];
    this.#tasks.push(() => {
      child = this.#started(host, options);
      for (const line of input) child.write(line);
    });
    void host.ended.then(() => {
      this.#tasks.push(() => void this.#end(child!));
    });
    return (line) => {
      if (child === undefined) input.push(line);
      else this.#tasks.push(() => child!.write(line));
    };
  };

  #started(host: ProcessHost, { argv, onLine }: ProcessOptions): Child {
    let waiting = 0;
    let errorLines = 0;
    let lastError = '';
    /** Runs a task on the machine at the virtual time that corresponds to now. */
    const soon = (task: () => void) =>
      host.clock.after(Math.max(0, this.#allowedUs - this.#virtualUs) / 1000, task);
    const child = new Child(this.#file, argv, {
      line: (stream, line) => {
        this.#silent.delete(child);
        if (stream === 'stderr') {
          lastError = line.trim() || lastError;
          errorLines += 1;
          if (errorLines > errorLinesMax) return;
          const shown = errorLines < errorLinesMax ? line : '… (the rest is left out)';
          soon(() => host.print(stream, shown));
          return;
        }
        waiting += 1;
        if (waiting === linesWaitingMax) child.hold(true);
        soon(() => {
          waiting -= 1;
          if (waiting === linesWaitingMax / 2) this.#tasks.push(() => child.hold(false));
          onLine?.(line);
        });
      },
      ended: (status, how) => {
        this.#silent.delete(child);
        this.#children.delete(child);
        const error = new Error(`${basename(this.#file)} ${how}${lastError && `: ${lastError}`}`);
        // The stack would point to this line rather than to the program, so it is left out.
        error.stack = String(error);
        soon(() => host.exit(status, undefined, error));
      },
    });
    this.#children.add(child);
    this.#silent.set(child, this.#readMs);
    return child;
  }

  async #end(child: Child): Promise<void> {
    this.#silent.delete(child);
    this.#children.delete(child);
    await child.kill();
  }

  /** Ends all child processes. */
  async close(): Promise<void> {
    this.#tasks = [];
    await Promise.all([...this.#children].map((child) => this.#end(child)));
  }
}

/**
 * @param path relative to the folder `from`
 * @throws ModuleError there is no such file, or it cannot be executed
 */
export async function loadExecutable(
  path: string,
  from: string,
): Promise<LoadedProgram & { readonly realTime: RealTime }> {
  const file = resolve(from, path);
  const trouble = (message: string, hint: string) =>
    new ModuleError([{ file: near(file), code: 'invalid-file', message, hint }]);
  if (process.platform === 'win32') {
    throw trouble('it is neither JavaScript nor TypeScript', 'other programs need Linux or macOS');
  }
  const content = await readFile(file).catch((error: NodeJS.ErrnoException) => {
    throw trouble(
      error.code === 'ENOENT' ? 'there is no such program' : `it cannot be read (${error.code})`,
      '',
    );
  });
  await access(file, constants.X_OK).catch(() => {
    throw trouble('it is not executable', `run chmod +x ${near(file)}`);
  });
  const realTime = new RealTime(file);
  const module = { file, sources: () => [], hash: sha256(content), modules: [basename(file)], mutants: [] };
  return { start: realTime.start, module, realTime };
}
