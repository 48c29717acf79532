/** Steps into operations between two of their accesses: to let other operations go ahead, or to cut them off. */
import { type Interruption, intersect } from '../../check/index.ts';
import type { Faults } from '../../world/faults/faults.ts';
import type { Access, PendingResult } from '../../world/programs/accesses.ts';
import type { World } from '../../world/world.ts';

/** The label of the kills. Scripts leave them out, because their operations bring them about again. */
export const interruptionLabel = 'interruption';

/**
 * A result is let go when the others have done nothing for `quietUs`, because they may be waiting for one of its locks. An operation is
 * held for at most `heldUsMax` in all, which is less than programs usually allow for one statement.
 */
const usualLimits = { quietUs: 30_000, heldUsMax: 200_000 };
const patientLimits = { quietUs: 300_000, heldUsMax: 450_000 };
const restartUs = 20_000;

/** A crash after a read leaves what one after the write before it does. */
export const isCrashPoint = ({ writes, isCommit = false }: Access): boolean => writes.length > 0 || isCommit;

interface Running {
  readonly interruption: Interruption | undefined;
  heldUs: number;
  /** Says that others need not wait for it any longer. */
  reach(): void;
}

export class Interruptions {
  /** By the id of the operation. A crash only counts once it has happened. */
  readonly byOperation = new Map<string, Interruption>();
  /** Resolves when the last operation that is to be held after a given access has got there, or has ended. Undefined from then on. */
  awaited: Promise<void> | undefined;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #footprints = new Map<string, Access[]>();
  readonly #running = new Map<string, Running>();
  /** The functions that let the held results go. */
  readonly #held = new Set<() => void>();
  #limits = usualLimits;
  #progressUs = 0;
  /** What tasks in the background have read. */
  readonly #polled = new Set<string>();
  /** The uncommitted writes of a held operation that waits until such a task has looked for them. */
  #unseen: readonly string[] = [];

  constructor(world: World, faults: Faults) {
    this.#world = world;
    this.#faults = faults;
    world.programs.accesses.subscribe((access, result) => {
      const { operation } = access.task;
      if (operation === undefined) this.#accessedInBackground(access, result);
      else this.#accessed(operation, access, result);
    });
  }

  /** Holds results for longer, so that even an operation which pauses on its way can overtake. */
  bePatient(): void {
    this.#limits = patientLimits;
  }

  /** The accesses of an operation so far. */
  footprintOf(id: string | undefined): readonly Access[] {
    return this.#footprints.get(id ?? '') ?? [];
  }

  /** Performs an operation. Those without an interruption must come through here, too, because held ones wait for them. */
  async during<T>(
    id: string | undefined,
    interruption: Interruption | undefined,
    perform: () => Promise<T>,
  ): Promise<T> {
    if (id === undefined) return perform();
    const running: Running = { interruption, heldUs: 0, reach() {} };
    if (interruption?.by === 'others') this.byOperation.set(id, interruption);
    if (interruption?.by === 'others' && interruption.after !== undefined) {
      const awaited = new Promise<void>((resolve) => {
        running.reach = () => {
          if (this.awaited === awaited) this.awaited = undefined;
          resolve();
        };
      });
      this.awaited = awaited;
    }
    this.#running.set(id, running);
    this.#progressUs = this.#world.nowUs;
    try {
      return await perform();
    } finally {
      this.#running.delete(id);
      running.reach();
      this.#unseen = this.#held.size > 0 ? this.#pendingForBackground() : [];
      if (this.#unseen.length === 0) this.#releaseAll();
    }
  }

  #pendingForBackground(): string[] {
    return [...this.#running.keys()]
      .flatMap((id) => this.footprintOf(id))
      .flatMap(({ writes, committedUs }) => (committedUs === undefined ? writes : []))
      .filter((name) => this.#polled.has(name));
  }

  /** A worker is a third party to a collision: it sees the later operation without the earlier one, which then overtakes it. */
  #accessedInBackground({ reads }: Access, result: PendingResult): void {
    if (!this.#world.programs.setUp.isUnderWay) for (const name of reads) this.#polled.add(name);
    if (!intersect(reads, this.#unseen)) return;
    this.#releaseAll();
    this.#progressUs = this.#world.nowUs;
    this.#hold({ interruption: undefined, heldUs: 0, reach() {} }, result);
  }

  #accessed(id: string, access: Access, result: PendingResult): void {
    const footprint = this.#footprints.get(id) ?? [];
    this.#footprints.set(id, footprint);
    footprint.push(access);
    this.#progressUs = this.#world.nowUs;
    const running = this.#running.get(id);
    if (running?.interruption === undefined) return;
    const { by, after } = running.interruption;
    const counted = by === 'others' ? footprint : footprint.filter(isCrashPoint);
    if (counted.at((after ?? 0) - 1) !== access) return;
    if (by !== 'others') {
      if (this.#crash(by, access, result)) this.byOperation.set(id, running.interruption);
    } else if (after !== undefined || this.#running.size > 1) {
      this.#releaseAll();
      this.#hold(running, result);
    }
  }

  #hold(running: Running, result: PendingResult): void {
    const world = this.#world;
    const { quietUs, heldUsMax } = this.#limits;
    world.at(world.nowUs, running.reach);
    const letGo = running.heldUs < heldUsMax ? result.hold?.() : undefined;
    if (letGo === undefined) return;
    const fromUs = world.nowUs;
    const release = () => {
      this.#held.delete(release);
      this.#unseen = [];
      running.heldUs += world.nowUs - fromUs;
      letGo();
    };
    const releaseWhenDue = () => {
      if (!this.#held.has(release)) return;
      const lastUs = fromUs + heldUsMax - running.heldUs;
      const dueUs = this.#unseen.length > 0 ? lastUs : Math.min(this.#progressUs + quietUs, lastUs);
      if (world.nowUs < dueUs) world.at(dueUs, releaseWhenDue);
      else release();
    };
    this.#held.add(release);
    releaseWhenDue();
  }

  #releaseAll(): void {
    for (const release of [...this.#held]) release();
  }

  /** Returns false if the access has no connection that could be reset. */
  #crash(by: 'kill' | 'disconnect', { host }: Access, result: PendingResult): boolean {
    const world = this.#world;
    if (by === 'disconnect') {
      if (result.disconnect === undefined) return false;
      world.programs.disturbances.begin(0);
      result.disconnect();
      return true;
    }
    const letGo = result.hold?.();
    const kill = () => {
      this.#faults.start(
        { kind: 'kill', targets: [host], storage: 'keep' },
        { label: interruptionLabel, forUs: restartUs },
      );
      letGo?.();
    };
    // After a synchronous call, the program would go on at once.
    if (letGo === undefined) kill();
    else world.at(world.nowUs, kill);
    return true;
  }
}
