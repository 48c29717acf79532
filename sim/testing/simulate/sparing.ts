/** Which machines of a test are spared which random faults. */
import type { Machine } from '../../engine/world/machines/machine.ts';
import type { FaultKind } from '../../engine/world/spec.ts';
import type { World } from '../../engine/world/world.ts';
import type { ObjectMachine } from '../../programs/objects/running-object.ts';

export class Sparing {
  readonly #world: World;
  readonly #machines: ReadonlyMap<string, ObjectMachine>;
  readonly #hasDefaultFaults: boolean;
  /** By the name of a group: the kinds that the test has ruled out for it. */
  readonly #without = new Map<string, readonly FaultKind[]>();

  /** @param machines those that the body has started, by name */
  constructor(world: World, machines: ReadonlyMap<string, ObjectMachine>, hasDefaultFaults: boolean) {
    [this.#world, this.#machines, this.#hasDefaultFaults] = [world, machines, hasDefaultFaults];
  }

  exempt(group: string, kinds: readonly FaultKind[]): void {
    this.#without.set(group, kinds);
  }

  /** By default, code that stores nothing is not meant to survive a crash, and a stand-in is no part of what is tested. */
  spares(machine: Machine, kind: FaultKind): boolean {
    const { id, group } = machine;
    if (this.#without.get(group)?.includes(kind)) return true;
    // The only default fault of disks is that syncs fail, which ends with a reboot.
    if (this.#hasDefaultFaults && kind === 'disk')
      return !this.#world.disks.syncingHosts.has(id) || this.#without.get(group)?.includes('kill') === true;
    if (!this.#hasDefaultFaults || (kind !== 'kill' && kind !== 'clock')) return false;
    return (kind === 'kill' && !this.usesStorage) || (this.#machines.has(id) && this.#isStandIn(group));
  }

  /** Whether any machine has used its `storage` or its disk so far. */
  get usesStorage(): boolean {
    return this.#world.serverMachines.some(({ usesStorage }) => usesStorage);
  }

  /** The groups that have so far stored nothing and only answered. Empty if the test has chosen its faults. */
  get standIns(): string[] {
    const groups = new Set([...this.#machines.values()].map(({ machine }) => machine.group));
    return [...groups].filter((group) => this.#hasDefaultFaults && this.#isStandIn(group));
  }

  /** The groups for which the test has ruled out some faults. */
  get exempted(): string[] {
    return [...this.#without.keys()];
  }

  #isStandIn(group: string): boolean {
    return !this.#machines
      .values()
      .some(({ machine, hasSent }) => machine.group === group && (hasSent || machine.usesStorage));
  }
}
