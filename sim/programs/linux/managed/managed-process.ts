/** The remote control of one real process, whose other half is `stub.c`. All methods block until the process has answered. */
import fs from 'node:fs';
import { retrying } from '../../../platform/fifo.ts';
import { originalOf } from '../../../sandbox/guards/guards.ts';
import { fail } from '../abi/errors.ts';
import { callNumbers } from '../abi/numbers.ts';
import { cString, longAt, pageBytes, setLong } from '../abi/structs.ts';
import { scratchAt } from './layout.ts';

// These two are called for every system call, and the guards' wrappers would slow them down.
const [readSync, writeSync] = [originalOf(fs.readSync), originalOf(fs.writeSync)];

const commands = { call: 0, fork: 1, cpuid: 2, run: 3, roam: 4 };
const addressMax = 2 ** 47;
const readBytesMax = 2 ** 30;
const [request, reply] = [Buffer.alloc(64), Buffer.alloc(80)];

/** Why a thread has stopped. */
export interface Trap {
  /** The number of a system call, or the negated number of a real signal. */
  readonly kind: number;
  readonly args: readonly [number, number, number, number, number, number];
  /** The monotonic clock, which each reading has advanced. */
  readonly nowNs: number;
  /** For a fault: `si_addr` and `si_code`. For a system call, the address is that of the next instruction. */
  readonly address: number;
  readonly code: number;
}

/** What a thread needs in order to go on. */
export interface Resumption {
  readonly slot: number;
  readonly id: number;
  /** That of its system call. Undefined leaves its registers as they are. */
  readonly result: number | undefined;
}

/** A real process has ended, or could not be created, although no simulated one was involved. */
export class ManagedProcessLost extends Error {}

export class ManagedProcess {
  readonly pid: number;
  readonly #commands: number;
  readonly #reports: number;
  readonly #memory: number;

  /** @param commandsFd with `reportsFd`, the ends of its pipes, which it takes over */
  constructor(pid: number, commandsFd: number, reportsFd: number) {
    this.pid = pid;
    this.#commands = commandsFd;
    this.#reports = reportsFd;
    this.#memory = fs.openSync(`/proc/${pid}/mem`, 'r+');
  }

  /** Lets a thread run until it makes a system call or has a fault. @param epochUs the wall clock minus the monotonic one */
  run({ slot, id, result }: Resumption, nowNs: number, epochUs: number): Trap {
    this.#exchange(commands.run, slot, id, nowNs, epochUs, Number(result !== undefined), result ?? 0);
    const word = (index: number) => longAt(reply, 8 * index);
    return {
      kind: word(0),
      args: [word(1), word(2), word(3), word(4), word(5), word(6)],
      nowNs: word(7),
      address: word(8),
      code: word(9),
    };
  }

  /** Makes a real system call, and returns its raw result. */
  call(name: string, ...args: number[]): number {
    this.#exchange(commands.call, callNumbers[name]!, ...args);
    return longAt(reply, 0);
  }

  /** Calls a function with a descriptor that the process has for a real file. */
  withFile<T>(realPath: string, flags: number, task: (fd: number) => T): T {
    this.write(scratchAt, cString(realPath));
    const fd = this.call('open', scratchAt, flags);
    if (fd < 0) throw new ManagedProcessLost(`could not open ${realPath}`);
    try {
      return task(fd);
    } finally {
      this.call('close', fd);
    }
  }

  /** What the real processor answers in eax, ebx, ecx and edx. */
  cpuid(leaf: number, subleaf: number): number[] {
    this.#exchange(commands.cpuid, leaf, subleaf);
    return [0, 8, 16, 24].map((at) => longAt(reply, at));
  }

  /** Lets Linux move the process to any of the real processors in a mask, and returns the one that it has chosen. Negative if that fails. */
  roam(mask: Buffer): number {
    this.write(scratchAt, mask);
    this.#exchange(commands.roam, mask.length, scratchAt);
    return longAt(reply, 0);
  }

  /** @param flags those of `clone` */
  fork(flags: number): ManagedProcess {
    this.#exchange(commands.fork, flags);
    const [pid, commandsFd, reportsFd] = [0, 8, 16].map((at) => longAt(reply, at));
    if (pid! < 0) throw new ManagedProcessLost('could not be created');
    const open = (fd: number, mode: number) => fs.openSync(`/proc/${pid}/fd/${fd}`, mode);
    return new ManagedProcess(
      pid!,
      open(commandsFd!, fs.constants.O_WRONLY),
      open(reportsFd!, fs.constants.O_RDONLY),
    );
  }

  disconnect(): void {
    for (const fd of [this.#commands, this.#reports, this.#memory]) fs.closeSync(fd);
  }

  /** @throws CallFailure EFAULT */
  read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length < 0 || length > readBytesMax ? fail('EFAULT') : length);
    this.#transfer(readSync, at, bytes);
    return bytes;
  }

  /** @throws CallFailure EFAULT */
  write(at: number, bytes: Uint8Array): void {
    this.#transfer(writeSync, at, bytes);
  }

  /** Like `write`, for a result that the program declines with a null pointer. */
  offer(at: number, bytes: Uint8Array): void {
    if (at !== 0) this.write(at, bytes);
  }

  int(at: number): number {
    return this.read(at, 4).readInt32LE(0);
  }

  long(at: number): number {
    return longAt(this.read(at, 8), 0);
  }

  /** Reads a string up to its terminating zero. */
  text(at: number): string {
    const parts: Buffer[] = [];
    for (let from = at; ; from += parts.at(-1)!.length) {
      const bytes = this.read(from, Math.min(512, pageBytes - (from % pageBytes)));
      const end = bytes.indexOf(0);
      parts.push(end < 0 ? bytes : bytes.subarray(0, end));
      if (end >= 0) return Buffer.concat(parts).toString();
    }
  }

  #transfer(
    move: (fd: number, bytes: Uint8Array, offset: number, length: number, position: number) => number,
    at: number,
    bytes: Uint8Array,
  ): void {
    if (bytes.length === 0) return;
    let count = 0;
    try {
      if (at > 0 && at < addressMax) count = move(this.#memory, bytes, 0, bytes.length, at);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EIO') throw error;
    }
    if (count < bytes.length) fail('EFAULT');
  }

  #exchange(...words: number[]): void {
    for (let index = 0; index < 8; index += 1) setLong(request, 8 * index, words[index] ?? 0);
    let count = 0;
    try {
      writeSync(this.#commands, request, 0, request.length);
      count = retrying(() => readSync(this.#reports, reply, 0, reply.length, null));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
    if (count === 0) throw new ManagedProcessLost('was killed');
  }
}
