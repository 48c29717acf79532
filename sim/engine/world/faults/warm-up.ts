/** Holds random faults back until a system that is slow to start has begun to work. Otherwise they could all be over by then. */
import type { WarmUpSpec } from '../spec.ts';
import type { World } from '../world.ts';

/** During a warm-up, a client pauses for this part of the time since the run began, or until the system is expected to work. */
const pausesPerWait = 16;

export class WarmUp {
  readonly #world: World;
  /** Undefined once the warm-up is over. */
  #spec: WarmUpSpec | undefined;
  readonly #tasks: (() => void)[] = [];

  /** @param spec without it, the warm-up is over before the run begins */
  constructor(world: World, spec: WarmUpSpec | undefined) {
    this.#world = world;
    this.#spec = spec;
    if (spec !== undefined) world.at(spec.usMax, () => this.#end());
  }

  get isOver(): boolean {
    return this.#spec === undefined;
  }

  /** The least mean time between two operations of a client. Busy clients would make the wait cost more than the rest of the run. */
  get thinkUsMin(): number {
    if (this.#spec === undefined) return 0;
    const { nowUs } = this.#world;
    return Math.floor(Math.min(nowUs, Math.abs(this.#spec.expectedUs - nowUs)) / pausesPerWait);
  }

  /** Runs a task when the warm-up ends, or at once if it is over. */
  afterwards(task: () => void): void {
    if (this.isOver) task();
    else this.#tasks.push(task);
  }

  /** To be called when an operation of the kind `f` has got what it asked for. */
  noteSuccess(f: string): void {
    if (this.#spec === undefined || this.#spec.trivialKinds.includes(f)) return;
    // A script could not repeat a fault in the middle of an instant.
    this.#world.at(Math.max(this.#spec.usMin, this.#world.nowUs + 1), () => this.#end());
  }

  #end(): void {
    this.#spec = undefined;
    for (const task of this.#tasks.splice(0)) task();
  }
}
