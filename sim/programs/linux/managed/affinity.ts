/**
 * Keeps a thread of skerry and its managed processes on one real processor. They take turns, and waking another processor for each turn
 * costs several times as much as the turn itself.
 *
 * Linux chooses the processor, since only Linux knows what else is running, in other commands and containers too. Now and then the zygote
 * is set free, and sleeps for a moment. When it wakes, it is on its last processor if that is idle, and otherwise on one that is. The others follow it.
 */
import { readFileSync } from 'node:fs';
import { scratchAt } from './layout.ts';
import type { ManagedProcess } from './managed-process.ts';

/** The processor is chosen anew after so many turns, which take a tenth of a second or so. */
const turnsPerChoice = 10_000;
/** As the id in a system call that the zygote makes. */
const zygoteItself = 0;
const maskBytesMax = 1024;

type Helper = Pick<ManagedProcess, 'call' | 'read' | 'write' | 'roam'>;

export class Affinity {
  readonly #zygote: Helper;
  readonly #threadId: number;
  /** The processors that the thread may use otherwise. Empty if Linux does not tell. */
  readonly #allowed: Buffer;
  readonly #pids = new Set<number>();
  /** Undefined while there is no managed process, so that what the thread starts between runs does not inherit the restriction. */
  #processor: number | undefined;
  #turns = 0;

  constructor(
    zygote: Helper,
    threadId = Number.parseInt(readFileSync('/proc/thread-self/stat', 'utf8'), 10),
  ) {
    this.#zygote = zygote;
    this.#threadId = threadId;
    const size = zygote.call('sched_getaffinity', 0, maskBytesMax, scratchAt);
    this.#allowed = zygote.read(scratchAt, Math.max(0, size));
  }

  /** A new process has inherited the processor of its parent. */
  add(pid: number): void {
    this.#pids.add(pid);
    if (this.#processor === undefined) this.#choose();
  }

  delete(pid: number): void {
    this.#pids.delete(pid);
    if (this.#pids.size > 0) return;
    this.#processor = undefined;
    this.#restrict([this.#threadId], this.#allowed);
  }

  /** To be called each time that a managed process has run. */
  countTurn(): void {
    this.#turns += 1;
    if (this.#turns % turnsPerChoice === 0 && this.#pids.size > 0) this.#choose();
  }

  #choose(): void {
    const processor = this.#zygote.roam(this.#allowed);
    if (processor < 0 || processor >= 8 * this.#allowed.length) return;
    const mask = Buffer.alloc(this.#allowed.length);
    mask[processor >> 3] = 1 << (processor & 7);
    const followers = processor === this.#processor ? [] : [this.#threadId, ...this.#pids];
    this.#processor = processor;
    this.#restrict([zygoteItself, ...followers], mask);
  }

  /** If Linux refuses, runs are merely slower. */
  #restrict(ids: readonly number[], mask: Buffer): void {
    this.#zygote.write(scratchAt, mask);
    for (const id of ids) this.#zygote.call('sched_setaffinity', id, mask.length, scratchAt);
  }
}
