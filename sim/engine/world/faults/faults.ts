/** Starts and ends the faults of a run. */

import type { HostId } from '../../../../protocols/host.ts';
import { invariant } from '../../kernel/invariant.ts';
import type { FaultFacts, ScriptedFault } from '../events.ts';
import { isRequest } from '../fault-traits.ts';
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultKind } from '../spec.ts';
import type { World } from '../world.ts';
import { FaultContext, type FaultOptions, ReferenceCounts, type SharedFaultState } from './context.ts';
import type { Injection } from './injector.ts';
import { injectorOf } from './injectors.ts';
import { LeaderGuess, type LeaderKind } from './leader.ts';

export type { FaultOptions } from './context.ts';

/** A fault that was started. It may have ended since. */
export interface StartedFault {
  /** The fault as a line of a script, which repeats it with the same seed. */
  line: ScriptedFault;
  /** The machines that the fault affects. */
  readonly hosts: readonly HostId[];
  /** The machines that the fault takes down, pauses or cuts off. */
  readonly down: readonly Machine[];
  /** Undefined until the fault ends; stays undefined if part of it lasts to the end of the run. */
  endedUs: number | undefined;
  /** Whether the fault has changed what happened, for example because it dropped a packet. */
  tookEffect(): boolean;
}

/** What strategies may do with the faults of a run. They start theirs with `Nemesis.inject`, which enforces the system's assumptions. */
export type RunningFaults = Pick<Faults, 'started' | 'areHeld' | 'down' | 'endNow' | 'leader'>;

export class Faults implements SharedFaultState {
  /** All faults of the run, in the order in which they started. */
  readonly started: StartedFault[] = [];
  readonly without: ReadonlySet<FaultKind>;
  /**
   * Whether faults are held back, as they are while clients set a system up: nobody would know in which state the
   * set-up ends.
   */
  areHeld = false;
  readonly killed = new ReferenceCounts();
  readonly paused = new ReferenceCounts();
  readonly wrongClocks = new ReferenceCounts();
  readonly leader: LeaderGuess;
  readonly #world: World;
  readonly #inForce = new Map<StartedFault, Injection>();
  #ring = -1;

  /**
   * @param without kinds of faults that have no effect. Their random choices are made, so that the others do not
   * change.
   */
  constructor(world: World, without: ReadonlySet<FaultKind> = new Set(), leadership?: LeaderKind) {
    this.leader = new LeaderGuess(world, leadership);
    this.#world = world;
    this.without = without;
  }

  /**
   * The machines that are down, paused or cut off because of a fault, including those whose program ended because of a
   * disk error, or may be unable to boot because their data is damaged.
   */
  get down(): ReadonlySet<Machine> {
    const { machines } = this.#world;
    const { damageAccount } = this.#world.disks;
    const down = new Set<Machine>();
    for (const started of this.#inForce.keys()) for (const machine of started.down) down.add(machine);
    for (const machine of machines)
      if (machine.isHalted || damageAccount.damaged.has(machine.id)) down.add(machine);
    return down;
  }

  haveEnded(untilUs: number): boolean {
    return [...this.#inForce.keys()].every(({ line }) => line.atUs > untilUs || isRequest(line.fault.kind));
  }

  nextInRing(size: number): number {
    this.#ring = (this.#ring + 1) % size;
    return this.#ring;
  }

  /** Starts a fault. Returns undefined if there is no machine that it could affect. */
  start(fault: Fault, options: FaultOptions): StartedFault | undefined {
    if (this.areHeld || this.without.has(fault.kind)) return undefined;
    invariant((options.forUs ?? 0) >= 0, 'a fault ends after it has started');
    const injection = injectorOf(fault.kind).inject(fault, new FaultContext(this.#world, options, this));
    if (injection === undefined) return undefined;
    const { label, forUs, damage } = options;
    const started: StartedFault = {
      line: {
        atUs: this.#world.nowUs,
        ...(forUs !== undefined && { forUs }),
        label,
        ...(damage !== undefined && { damage }),
        fault: injection.fault,
      },
      hosts: injection.hosts,
      down: injection.down ?? [],
      endedUs: undefined,
      tookEffect: () => injection.tookEffect(),
    };
    this.started.push(started);
    this.#inForce.set(started, injection);
    for (const host of started.hosts) this.#world.fingerprint.add(this.#world.indexOf(host));
    this.#world.observers.traceWorld('fault', () => factsOf(started));
    if (forUs !== undefined) this.#world.at(this.#world.nowUs + forUs, () => this.end(started));
    return started;
  }

  /** Ends a fault. Does nothing if it is no longer in force. */
  end(started: StartedFault): void {
    const injection = this.#inForce.get(started);
    if (injection === undefined) return;
    this.#inForce.delete(started);
    started.endedUs = this.#world.nowUs;
    injection.undo();
    this.#world.observers.traceWorld('heal', () => factsOf(started));
  }

  /** Ends a fault ahead of its time, and notes that in its line. Does nothing if it is no longer in force. */
  endNow(started: StartedFault): void {
    if (!this.#inForce.has(started)) return;
    started.line = { ...started.line, forUs: this.#world.nowUs - started.line.atUs };
    this.end(started);
  }

  /** Brings the end of a fault forward to a time that is still to come, and notes that in its line. */
  endAt(started: StartedFault, atUs: number): void {
    invariant(atUs >= this.#world.nowUs, 'a fault cannot be ended in the past');
    started.line = { ...started.line, forUs: atUs - started.line.atUs };
    this.#world.at(atUs, () => this.end(started));
  }

  /** Ends the faults whose time is up at this instant, so that one which follows them without a gap does not overlap them. */
  endDue(): void {
    for (const started of [...this.#inForce.keys()]) {
      const { atUs, forUs = 0 } = started.line;
      if (forUs > 0 && atUs + forUs === this.#world.nowUs) this.end(started);
    }
  }

  /** The faults in force that the recovery phase does not end: wall clocks that stay wrong. */
  get lasting(): StartedFault[] {
    return [...this.#inForce.keys()].filter(outlastsRecovery);
  }

  /** Ends all faults but the `lasting` ones, and boots every machine that is down. */
  endAll(): void {
    for (const started of [...this.#inForce.keys()]) if (!outlastsRecovery(started)) this.end(started);
    for (const machine of this.#world.machines) if (!machine.up) this.#world.restart(machine);
  }

  /**
   * Ends all faults but the `lasting` ones for the recovery core: boots its machines, and heals the links between them. Everything else that
   * is broken stays broken until the end of the run.
   */
  heal(core: readonly Machine[]): void {
    const members = new Set(core);
    for (const [started, injection] of this.#inForce) {
      if (outlastsRecovery(started)) continue;
      injection.heal?.(members);
      if (started.hosts.every((host) => members.has(this.#world.machine(host)))) {
        started.endedUs = this.#world.nowUs;
      }
      this.#inForce.delete(started);
    }
    this.#world.network.path.heal(core.map(({ index }) => index));
    for (const machine of core) if (!machine.up) this.#world.restart(machine);
  }

  /** How many faults took effect, by kind. */
  counts(): Partial<Record<FaultKind, number>> {
    const counts: Partial<Record<FaultKind, number>> = {};
    for (const started of this.started) {
      if (!started.tookEffect()) continue;
      const { kind } = started.line.fault;
      counts[kind] = (counts[kind] ?? 0) + 1;
    }
    return counts;
  }
}

const outlastsRecovery = ({ line }: StartedFault): boolean => 'outlastsRecovery' in line.fault;

export const factsOf = ({ line: { label, fault, forUs }, hosts }: StartedFault): FaultFacts => ({
  label,
  fault,
  hosts,
  ...(forUs !== undefined && { forUs }),
});
