/** Decides when the work that follows a request is over, for the race finder and for `skerry init`. */

import type { Run } from '../../../sim/engine/run/build.ts';
import { publishes } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { busyUsMax, quietUs, timeoutUs } from './bench.ts';

export class ActivityWatcher {
  readonly #world: Run['world'];
  readonly #sleep: (us: number) => Promise<void>;
  /** When a request or a worker has last done something. */
  #lastUs = 0;

  constructor({ world }: Run, sleep: (us: number) => Promise<void>) {
    this.#world = world;
    this.#sleep = sleep;
    const { accesses } = world.programs;
    accesses.subscribe((access) => {
      if (access.task !== accesses.background || publishes(access)) this.#lastUs = world.nowUs;
    });
  }

  /** Waits for at least `us`, and then until the programs are quiet and the caller expects no further answer. */
  async settle(us = 0, expectsAnswer = () => false): Promise<void> {
    const world = this.#world;
    await this.#sleep(Math.max(us, quietUs));
    const fromUs = world.nowUs;
    const isBusy = () =>
      (expectsAnswer() && world.nowUs < fromUs + timeoutUs) ||
      (world.nowUs < this.#lastUs + quietUs && world.nowUs < fromUs + busyUsMax);
    while (isBusy()) await this.#sleep(quietUs);
  }
}
