/**
 * Interrupts an operation after one of its accesses (an SQL statement, a Redis command, a file operation or an outgoing call). It either
 * holds the result back so that other operations can overtake this one, or injects a fault, such as a crash of the program.
 */

import { withinOutage } from '../../scenario/assumptions.ts';
import { callFaults, type Interruption } from '../../scenario/interruption.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Faults } from '../../world/faults/faults.ts';
import { minorityOf } from '../../world/faults/permissions.ts';
import type { Access, PendingResult } from '../../world/programs/accesses.ts';
import { changedBy, intersect, publishes } from '../../world/programs/read-write-sets.ts';
import type { Fault } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';

/**
 * The label of the kills that interruptions cause. The plan of a run omits these faults, because replaying its operations causes them
 * again.
 */
export const interruptionLabel = 'interruption';

/**
 * A held result is released once the other operations have made no progress for `quietUs`, because they may be waiting for a lock of the
 * held operation. An operation is held for at most `heldUsMax` in total, which is less than programs usually allow for one statement.
 */
const quietUs = { inTurns: 30_000, overtaken: 300_000 };
const heldUsMax = 450_000;
/** How long a background worker is held after it has found a job: long enough for the other copies of the worker to poll, too. */
const workerHeldUs = 1_200_000;
const restartUs = 20_000;
const delayUs = 5_000_000;

/** Whether it is worth crashing after this access. A crash after a read leaves the same data behind as a crash after the previous write. */
export const isCrashPoint = ({ writes, isCommit = false }: Access): boolean => writes.length > 0 || isCommit;

/** Whether an access touches the table or mock `on`. If an interruption names none, every access counts. */
export const isOn = ({ reads, writes }: Access, on: string | undefined): boolean =>
  on === undefined || reads.includes(on) || writes.includes(on);

interface Running {
  readonly interruption: Interruption | undefined;
  heldUs: number;
  /** Resolves `awaited`. Is called once this operation has reached the access after which it is held, or has ended. */
  reach(): void;
}

export class Interruptions {
  /**
   * Resolves when the latest operation that is to be held after a given access has reached that access, or has ended. A script waits for
   * this before it starts another operation. Undefined if there is nothing to wait for.
   */
  awaited: Promise<void> | undefined;
  /**
   * Set while the caller is about to send another operation. Held operations then stay held when one ends, up to their usual time limits.
   */
  expectsAnother = false;
  readonly #world: World;
  readonly #faults: Faults;
  readonly #scenario: Scenario;
  readonly #readWriteSets = new Map<string, Access[]>();
  readonly #running = new Map<string, Running>();
  /** The functions that let the held results go. */
  readonly #held = new Set<() => void>();
  /** The interruptions that have yet to hit, by the id of their operation. They may do so after its response. */
  readonly #pending = new Map<string, { readonly interruption: Interruption; count: number }>();
  readonly #injected = new Map<string, Interruption>();
  #progressUs = 0;
  /** The names of the tables and other data that background tasks, such as polling workers, have read. */
  readonly #polled = new Set<string>();
  /**
   * The data that a held operation has written but not committed, and that background tasks poll. The operation stays held until such a
   * task has read that data again, and so has missed the write.
   */
  #unseen: readonly string[] = [];

  constructor({
    world,
    faults,
    scenario,
  }: { readonly world: World; readonly faults: Faults; readonly scenario: Scenario }) {
    this.#scenario = scenario;
    this.#world = world;
    this.#faults = faults;
    world.programs.disturbances.isScripted = this.#injectsIntoCall.bind(this);
    world.programs.accesses.subscribe((access, result) => {
      const { operation } = access.task;
      if (operation === undefined) this.#accessedInBackground(access, result);
      else this.#accessed(operation, access, result);
    });
  }

  /** Forgets all operations, so that their ids can be used again. */
  clear(): void {
    for (const map of [this.#readWriteSets, this.#pending, this.#injected]) map.clear();
  }

  /** Kills a machine, which restarts a moment later. */
  crash(host: string, storage: 'keep' | 'lose-all' = 'keep'): void {
    this.#faults.start(
      { kind: 'kill', targets: [host], storage },
      { label: interruptionLabel, forUs: restartUs },
    );
  }

  /** Starts a longer fault in the middle of some work. It ends sooner if the system's assumptions demand that. */
  start(fault: Fault, forUs: number): void {
    this.#faults.start(fault, { label: interruptionLabel, forUs: withinOutage(forUs, this.#scenario) });
  }

  /** Whether the system's assumptions let one more server go down at this moment. */
  get hasRoomForOutage(): boolean {
    return !this.#scenario.assumes?.majorityUp || this.#faults.down.size < minorityOf(this.#world.servers);
  }

  /** The fault that has hit an operation. */
  faultOf(id: string | undefined): Interruption | undefined {
    return this.#injected.get(id ?? '');
  }

  /** The accesses of an operation so far. */
  readWriteSetOf(id: string | undefined): readonly Access[] {
    return this.#readWriteSets.get(id ?? '') ?? [];
  }

  /** Performs an operation. Those without an interruption must come through here, too, because held ones wait for them. */
  async during<T>(id: string, interruption: Interruption | undefined, perform: () => Promise<T>): Promise<T> {
    const isHold = interruption?.by === 'others' && interruption.on !== 'background';
    const running: Running = { interruption: isHold ? interruption : undefined, heldUs: 0, reach() {} };
    this.#readWriteSets.set(id, []);
    if (interruption !== undefined && !isHold) this.#pending.set(id, { interruption, count: 0 });
    if (isHold && interruption.after !== undefined) {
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
      const { servedBy } = this.#world.programs.accesses.answers.get(id) ?? {};
      if (interruption?.on === 'response' && servedBy !== undefined)
        this.#inject(id, servedBy, { hold: () => () => {} });
      this.#unseen = this.#held.size > 0 ? this.#pendingForBackground() : [];
      const awaitsJobs = [...this.#running.values()].some((other) => other.interruption?.awaitsJobs);
      if (this.#unseen.length === 0 && !this.expectsAnother && !awaitsJobs) this.#releaseAll();
    }
  }

  #pendingForBackground(): string[] {
    return [...this.#running.keys()]
      .flatMap((id) => this.readWriteSetOf(id))
      .flatMap(({ writes, committedUs }) => (committedUs === undefined ? writes : []))
      .filter((name) => this.#polled.has(name));
  }

  /**
   * Handles an access by a background task, such as a polling worker. It may trigger an interruption with `on: background`. If the task
   * reads data that a held operation has yet to commit, it sees the later operation but not the earlier one. The earlier operation is then
   * released and the task is held, so that the commit lands before the task acts on what it read.
   */
  #accessedInBackground(access: Access, result: PendingResult): void {
    const { reads, writes, host } = access;
    for (const [id, { interruption }] of this.#pending) {
      const findsJob = () => writes.length === 0 && intersect(reads, changedBy(this.readWriteSetOf(id)));
      const counts =
        interruption.on === 'background' && (interruption.by === 'others' ? findsJob() : publishes(access));
      if (!counts || !this.#isDue(id)) continue;
      this.#inject(id, host, result);
      return;
    }
    if (!this.#world.programs.setUp.isUnderWay) for (const name of reads) this.#polled.add(name);
    if (!intersect(reads, this.#unseen)) return;
    this.#releaseAll();
    this.#progressUs = this.#world.nowUs;
    this.#hold({ interruption: undefined, heldUs: 0, reach() {} }, result);
  }

  #accessed(id: string, access: Access, result: PendingResult): void {
    const readWriteSet = this.#readWriteSets.get(id) ?? [];
    this.#readWriteSets.set(id, readWriteSet);
    readWriteSet.push(access);
    this.#progressUs = this.#world.nowUs;
    const { by, on: place } = this.#pending.get(id)?.interruption ?? {};
    if (
      by !== undefined &&
      !callFaults.includes(by as never) &&
      isCrashPoint(access) &&
      isOn(access, place) &&
      this.#isDue(id)
    )
      this.#inject(id, access.host, result);
    const running = this.#running.get(id);
    if (running?.interruption === undefined) return;
    const { after, again = [], on } = running.interruption;
    const counted = readWriteSet.filter((other) => isOn(other, on));
    if (![after ?? 0, ...again].some((number) => counted.at(number - 1) === access)) return;
    if (after !== undefined || this.#running.size > 1) {
      this.#releaseAll();
      this.#hold(running, result);
    }
  }

  #hold(running: Running, result: PendingResult): void {
    const world = this.#world;
    const timeoutUs = quietUs[running.interruption?.after === undefined ? 'inTurns' : 'overtaken'];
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
      const dueUs = this.#unseen.length > 0 ? lastUs : Math.min(this.#progressUs + timeoutUs, lastUs);
      if (world.nowUs < dueUs) world.at(dueUs, releaseWhenDue);
      else release();
    };
    this.#held.add(release);
    releaseWhenDue();
  }

  #releaseAll(): void {
    for (const release of [...this.#held]) release();
  }

  /** Counts an access, and returns whether it is the one to interrupt. */
  #isDue(id: string): boolean {
    const pending = this.#pending.get(id)!;
    pending.count += 1;
    return pending.count === (pending.interruption.after ?? 1);
  }

  #injectsIntoCall(mock: string, fault: string): boolean {
    const [id, pending] =
      [...this.#pending].find(
        ([, { interruption }]) => interruption.by === fault && interruption.on === mock,
      ) ?? [];
    if (id === undefined || !this.#isDue(id)) return false;
    this.#injected.set(id, pending!.interruption);
    return true;
  }

  #inject(id: string, host: string, result: PendingResult): void {
    const world = this.#world;
    const { interruption } = this.#pending.get(id)!;
    const { by } = interruption;
    this.#pending.delete(id);
    if (by === 'disconnect' && result.disconnect === undefined) return;
    if (by !== 'others') this.#injected.set(id, interruption);
    if (by === 'disconnect' || by === 'delay') world.programs.disturbances.begin(0, by);
    if (by === 'disconnect') {
      result.disconnect!();
      return;
    }
    const letGo = result.hold?.();
    if (by === 'others' || by === 'delay') {
      world.at(world.nowUs + (by === 'delay' ? withinOutage(delayUs, this.#scenario) : workerHeldUs), () =>
        letGo?.(),
      );
      return;
    }
    const kill = () => {
      this.crash(host, by === 'power-loss' ? 'lose-all' : 'keep');
      letGo?.();
    };
    // The result of a synchronous call cannot be held back, so kill the program now, before it continues.
    if (letGo === undefined) kill();
    else world.at(world.nowUs, kill);
  }
}
