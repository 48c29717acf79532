/** Keeps a worker from taking a job, or pauses it partway through one, so that a request can be raced against each step of the job. */

import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  intersect,
  kindOfData,
  type ReadWriteSet,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { World } from '../../../sim/engine/world/world.ts';

/** The longest wait for a worker to look for jobs. */
const pollUsMax = 16_000_000;
/** A held result also delays the requests that share its connection, so a worker is not kept away for longer than this. */
const awayUsMax = 2_000_000;
/** The longest time that a worker is paused partway through a job, since it may hold a lock that the request needs. */
const heldUsMax = 450_000;

export const isOfWorker = ({ task }: Access): boolean =>
  task.operation === undefined && task.name === 'background';

export const touches = ({ reads, writes }: Access, places: readonly string[]): boolean =>
  intersect([...reads, ...writes].map(kindOfData), places);

/** Returns a job's steps: the workers' commits and accesses to `places`, starting at the first such access. */
export function stepsIn(accesses: ReadWriteSet, places: readonly string[]): ReadWriteSet {
  const steps = accesses.filter(
    (access) => isOfWorker(access) && (touches(access, places) || access.isCommit),
  );
  const first = steps.findIndex((access) => touches(access, places));
  return first < 0 ? [] : steps.slice(first);
}

/** Drops the accesses after the last committed change, which are mostly a worker polling. */
export const upToLastChange = (accesses: ReadWriteSet): ReadWriteSet =>
  accesses.slice(
    0,
    accesses.findLastIndex(({ committedUs, isCommit }) => committedUs !== undefined || isCommit) + 1,
  );

export class WorkerHolds {
  readonly #world: World;
  readonly #sleep: (us: number) => Promise<void>;
  /** Called for each access by a worker. Returns whether to hold back its result. */
  #holds: ((access: Access) => boolean) | undefined;
  #held: (() => void)[] = [];
  /** Stops watching the workers. */
  readonly end: () => void;

  constructor(world: World, sleep: (us: number) => Promise<void>) {
    this.#world = world;
    this.#sleep = sleep;
    this.end = world.programs.accesses.subscribe((access, result) => {
      const letGo = isOfWorker(access) && this.#holds?.(access) ? result.hold?.() : undefined;
      if (letGo !== undefined) this.#held.push(letGo);
    });
  }

  /**
   * Keeps workers from noticing new jobs until `release`. A worker that shares its process with a server cannot be paused, so the result of
   * its next poll is held back instead.
   * @param machines the machines that only run a worker, and so can be paused
   */
  async keepAway(places: readonly string[], machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) {
      machine.pause();
      this.#held.push(() => machine.resume());
    }
    await this.#holdAt((access) => touches(access, places), false);
    const held = this.#held;
    this.#world.at(this.#world.nowUs + awayUsMax, () => this.#held === held && this.release());
  }

  release(): void {
    this.#holds = undefined;
    const held = this.#held;
    this.#held = [];
    for (const letGo of held) letGo();
  }

  /** Releases the workers, and performs a task while one of them waits after the given number of steps. */
  async after<T>(steps: number, places: readonly string[], task: () => Promise<T>): Promise<T> {
    this.release();
    const accesses: Access[] = [];
    await this.#holdAt(
      (access) => accesses.push(access) > 0 && stepsIn(accesses, places)[steps - 1] === access,
      true,
    );
    const running = task();
    await Promise.race([running, this.#sleep(heldUsMax)]);
    this.release();
    return running;
  }

  /** Resolves once an access has been held, or none has come for too long. */
  #holdAt(isDue: (access: Access) => boolean, isOnce: boolean): Promise<void> {
    const reached = new Promise<void>((resolve) => {
      this.#holds = (access) => {
        if (!isDue(access)) return false;
        if (isOnce) this.#holds = undefined;
        this.#world.at(this.#world.nowUs, resolve);
        return true;
      };
    });
    return Promise.race([reached, this.#sleep(pollUsMax)]);
  }
}
