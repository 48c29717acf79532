/** Reads the arguments that several families of system calls have in common. */
import { fail } from '../abi/errors.ts';
import { longAt } from '../abi/structs.ts';
import type { CallHandler, CallTable } from '../kernel.ts';
import type { LinuxThread } from '../processes/process.ts';

const vectorsMax = 1024;
/** A call moves at most this much, and the program asks again for the rest. */
export const transferBytesMax = 1 << 26;

/** Several calls with one handler. @param names separated by spaces */
export const each = (names: string, handler: CallHandler): CallTable =>
  Object.fromEntries(names.split(' ').map((name) => [name, handler]));

/** Gives the program a structure, unless it passes a null pointer, and returns success. */
export function give({ memory }: LinuxThread, at: number, bytes: Uint8Array): number {
  memory.offer(at, bytes);
  return 0;
}

/** Reads a `timespec`, or with `unitNs` of 1000 a `timeval`, as seconds and nanoseconds. */
export function timeAt({ memory }: LinuxThread, at: number, unitNs = 1): [seconds: number, ns: number] {
  const bytes = memory.read(at, 16);
  const [seconds, ns] = [longAt(bytes, 0), longAt(bytes, 8) * unitNs];
  return seconds < 0 || ns < 0 || ns >= 1e9 ? fail('EINVAL') : [seconds, ns];
}

/** Like `timeAt`, in nanoseconds. A null pointer stands for no limit. */
export function durationAt(thread: LinuxThread, at: number, unitNs = 1): number {
  const [seconds, ns] = at === 0 ? [Number.POSITIVE_INFINITY, 0] : timeAt(thread, at, unitNs);
  return seconds * 1e9 + ns;
}

/** Undefined for a null pointer. */
export const signalSetAt = ({ memory }: LinuxThread, at: number): bigint | undefined =>
  at === 0 ? undefined : memory.read(at, 8).readBigUInt64LE();

/** The buffers that a call reads from or writes to, as one. */
export class UserBuffers {
  readonly length: number;
  readonly #thread: LinuxThread;
  readonly #parts: readonly (readonly [at: number, length: number])[];

  constructor(thread: LinuxThread, parts: readonly (readonly [at: number, length: number])[]) {
    if (parts.some(([, length]) => length < 0)) fail('EINVAL');
    this.#thread = thread;
    this.#parts = parts;
    this.length = Math.min(
      transferBytesMax,
      parts.reduce((sum, [, length]) => sum + length, 0),
    );
  }

  static single(thread: LinuxThread, at: number, length: number): UserBuffers {
    return new UserBuffers(thread, [[at, length]]);
  }

  /** Those of an array of `struct iovec`. */
  static listed(thread: LinuxThread, at: number, count: number): UserBuffers {
    const table = thread.memory.read(at, count < 0 || count > vectorsMax ? fail('EINVAL') : 16 * count);
    return new UserBuffers(
      thread,
      Array.from({ length: count }, (_, index) => [longAt(table, 16 * index), longAt(table, 16 * index + 8)]),
    );
  }

  gather(): Buffer {
    let rest = this.length;
    const parts = this.#parts.map(([at, length]) => {
      const part = this.#thread.memory.read(at, Math.min(length, rest));
      rest -= part.length;
      return part;
    });
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts, this.length);
  }

  /** Returns how many of the bytes fit. @param skipped how much is already filled */
  scatter(bytes: Uint8Array, skipped = 0): number {
    let [done, toSkip] = [0, skipped];
    for (const [at, length] of this.#parts) {
      const part = bytes.subarray(done, done + Math.max(0, length - toSkip));
      this.#thread.memory.write(at + toSkip, part);
      done += part.length;
      toSkip = Math.max(0, toSkip - length);
    }
    return done;
  }
}
