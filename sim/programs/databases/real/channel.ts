/** The pair of FIFOs to one process of a server. `preload.c` and `preload.h` have the same layouts and numbers. */
import { closeSync, constants, readSync, writeSync } from 'node:fs';
import { openAtOnce, retrying } from '../../../platform/fifo.ts';

export const reportKind = {
  parked: 0,
  forked: 1,
  signalled: 2,
  listening: 3,
  connecting: 4,
  sent: 5,
  closed: 6,
  congested: 7,
  writing: 8,
  synced: 9,
  diskFull: 10,
  refused: 11,
  noted: 12,
} as const;

/** What a parked process is doing, by its number. `contending` is the wait for an internal lock of the server. */
export const activities = ['idle', 'executing', 'syncing', 'contending', 'committing'] as const;

/** What a process has tried to do, by its number. */
export const refusals = [
  'runsProgram',
  'writesFile',
  'readsFile',
  'callsFunction',
  'unknownVersion',
] as const;

/** The kinds of notes, by their numbers. */
export const noteKinds = ['expired', 'evicted', 'scriptBegins', 'scriptWrites'] as const;

/** The words of a note, as Latin-1. */
export function wordsIn(bytes: Buffer): string[] {
  const words: string[] = [];
  for (let at = 0; at < bytes.length; at += 4 + words.at(-1)!.length)
    words.push(bytes.toString('latin1', at + 4, at + 4 + bytes.readUInt32LE(at)));
  return words;
}

export const turnKind = {
  run: 0,
  proceed: 1,
  signal: 2,
  reap: 3,
  accept: 4,
  receive: 5,
  end: 6,
  reset: 7,
  quit: 8,
} as const;

/** The most bytes that a turn can deliver. */
export const chunkBytes = 1 << 15;

/** What a process tells the controller. The meaning of the numbers depends on the kind. */
export interface ProcessReport {
  readonly kind: number;
  readonly a: bigint;
  readonly b: number;
  readonly c: number;
  readonly bytes: Buffer;
}

/** Why a process runs. */
export interface ProcessTurn {
  readonly kind: number;
  readonly a?: number;
  readonly b?: number;
  readonly bytes?: Uint8Array;
}

const reportBytes = 32;
const turnBytes = 40;
const scratch = Buffer.alloc(1 << 16);

export class ControlChannel {
  readonly #turns: number;
  readonly #reports: number;
  #unread: Buffer = Buffer.alloc(0);

  /** @param path without the endings of the two FIFOs */
  constructor(path: string) {
    this.#turns = openAtOnce(`${path}.turns`, constants.O_WRONLY);
    this.#reports = openAtOnce(`${path}.reports`, constants.O_RDONLY);
  }

  /** Does nothing if the process has ended. */
  give({ kind, a = 0, b = 0, bytes }: ProcessTurn, monotonicUs: number, wallUs: number): void {
    const size = bytes?.length ?? 0;
    scratch.writeInt32LE(kind, 0);
    scratch.writeInt32LE(size, 4);
    for (const [index, value] of [monotonicUs, wallUs, a, b].entries()) {
      scratch.writeBigInt64LE(BigInt(value), 8 + 8 * index);
    }
    if (bytes !== undefined) scratch.set(bytes, turnBytes);
    try {
      for (let done = 0; done < turnBytes + size;) {
        done += retrying(() => writeSync(this.#turns, scratch, done, turnBytes + size - done));
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EPIPE') throw error;
    }
  }

  /** Blocks until there is a report. Undefined when the process has ended. */
  next(): ProcessReport | undefined {
    const header = this.#take(reportBytes);
    const bytes = header && this.#take(header.readInt32LE(4));
    if (header === undefined || bytes === undefined) return undefined;
    const [b, c] = [Number(header.readBigInt64LE(16)), Number(header.readBigInt64LE(24))];
    return { kind: header.readInt32LE(0), a: header.readBigInt64LE(8), b, c, bytes };
  }

  close(): void {
    closeSync(this.#turns);
    closeSync(this.#reports);
  }

  #take(size: number): Buffer | undefined {
    const parts = [this.#unread];
    for (let missing = size - this.#unread.length; missing > 0;) {
      const count = retrying(() => readSync(this.#reports, scratch));
      if (count === 0) return undefined;
      parts.push(Buffer.from(scratch.subarray(0, count)));
      missing -= count;
    }
    const all = parts.length === 1 ? this.#unread : Buffer.concat(parts);
    this.#unread = all.subarray(size);
    return all.subarray(0, size);
  }
}
