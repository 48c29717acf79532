/** What a fault needs when it starts: its targets, random choices, and the other faults in force. */
import type { HostId } from '../../../../protocols/host.ts';
import { invariant } from '../../kernel/invariant.ts';
import type { Machine } from '../machines/machine.ts';
import type { Partition } from '../network/link-faults.ts';
import type { Packet } from '../network/packet.ts';
import type { DamageBudget, Targets } from '../spec.ts';
import type { World } from '../world.ts';
import type { LeaderGuess } from './leader.ts';

/** The target that is always the same servers, and fewer than a third. No protocol survives more Byzantine ones (Pease, Shostak and Lamport, 1980). */
export const tolerableServers = 'under-a-third';

/** A point within the turn of a machine. */
export interface TurnPoint {
  readonly machine: Machine;
  /** How many effects the machine has had at this instant of virtual time. */
  readonly effects: number;
  /** Whether the machine has booted at this instant. */
  readonly isBooting?: boolean;
}

export interface FaultOptions {
  /** Identifies the fault in its run, and labels its random choices. */
  readonly label: string;
  /** How long the fault lasts. Default: until `Faults.end`, `endAll` or `heal`. */
  readonly forUs?: number;
  /** The most servers that may be down, paused or cut off at once. Default: all. */
  readonly downMax?: number;
  /** Whether kills hit in the middle of a turn. Default: false. */
  readonly midTurn?: boolean;
  /** Kills hit at once, in the middle of this machine's turn. */
  readonly interrupts?: TurnPoint;
  /** What the fault may do to synced data. Default: `any`. */
  readonly damage?: DamageBudget;
  /** Whether a clock fault skips clocks that are already wrong, because two errors would add up. Default: false. */
  readonly skipsWrongClocks?: boolean;
  /** The machines that the fault leaves out, whatever its targets are. Default: none. */
  readonly isSpared?: ((machine: Machine) => boolean) | undefined;
}

/** Counts the faults that keep a machine in some state, such as paused. Only the last one to end may restore it. */
export class ReferenceCounts {
  readonly #counts = new Map<Machine, number>();

  acquire(machine: Machine): void {
    this.#counts.set(machine, (this.#counts.get(machine) ?? 0) + 1);
  }

  has(machine: Machine): boolean {
    return (this.#counts.get(machine) ?? 0) > 0;
  }

  /** Returns true if no other fault needs the state. */
  release(machine: Machine): boolean {
    const left = (this.#counts.get(machine) ?? 0) - 1;
    invariant(left >= 0, 'a fault releases only what it has acquired');
    this.#counts.set(machine, left);
    return left === 0;
  }
}

/** What faults know of each other. */
export interface SharedFaultState {
  /** The machines that are down, paused or cut off because of a fault. */
  readonly down: ReadonlySet<Machine>;
  readonly killed: ReferenceCounts;
  readonly paused: ReferenceCounts;
  readonly wrongClocks: ReferenceCounts;
  readonly leader: LeaderGuess;
  /** Whether the faults that began until this time have all ended. */
  haveEnded(untilUs: number): boolean;
  /** Returns 0, 1, … `size - 1`, 0, … */
  nextInRing(size: number): number;
}

export class FaultContext {
  readonly world: World;
  readonly options: FaultOptions;
  readonly shared: SharedFaultState;
  /** All servers, including spare ones. */
  readonly servers: readonly Machine[];
  readonly clients: readonly Machine[];

  constructor(world: World, options: FaultOptions, shared: SharedFaultState) {
    this.world = world;
    this.options = options;
    this.shared = shared;
    this.servers = world.serverMachines;
    this.clients = world.clientMachines;
  }

  get damage(): DamageBudget {
    const { damage = 'any' } = this.options;
    // The server that has been removed is the minority whose data is gone.
    return damage === 'recoverable' && this.world.operator?.isComplete === false ? 'none' : damage;
  }

  /** Chooses targets for a fault that leaves them able to work. */
  targets(targets: Targets): Machine[] {
    const { isSpared } = this.options;
    if (isSpared === undefined) return this.choose(targets, this.servers);
    const isOpen = (machine: Machine) => !isSpared(machine);
    return this.choose(targets, this.servers.filter(isOpen)).filter(isOpen);
  }

  /** Chooses targets for a fault that takes them down, pauses them or cuts them off: no more than `downMax` allows. */
  targetsToDown(targets: Targets): Machine[] {
    return this.withinBudget(this.targets(targets));
  }

  /** The machines among `chosen` that may be down in addition to the servers that already are. Clients always may. */
  withinBudget(chosen: Machine[]): Machine[] {
    const { downMax } = this.options;
    if (downMax === undefined) return chosen;
    const down = new Set(this.shared.down);
    const { planned = [], replicas = [] } = this.world.operator ?? {};
    const reduced = planned.filter(({ length }) => length < replicas.length);
    let room = downMax - [...down].filter((machine) => this.servers.includes(machine)).length;
    return chosen.filter((machine) => {
      if (!this.servers.includes(machine)) return true;
      if (down.has(machine) || room <= 0) return false;
      const hasRoom = (members: readonly Machine[]) =>
        !members.includes(machine) || this.isWithinBudget(members, new Set([...down, machine]));
      if (!reduced.every(hasRoom)) return false;
      down.add(machine);
      room -= 1;
      return true;
    });
  }

  /** Whether a cluster with these members is within the budget while these machines are down. */
  isWithinBudget(members: readonly Machine[], down: ReadonlySet<Machine>): boolean {
    const { downMax = Infinity } = this.options;
    const isLimited = downMax < this.servers.length;
    return !isLimited || 2 * members.filter((member) => down.has(member)).length < members.length;
  }

  /**
   * Chooses targets among some of the servers.
   *
   * @throws Error `targets` names a machine that does not exist
   */
  choose(targets: Targets, among: readonly Machine[]): Machine[] {
    if (typeof targets !== 'string') return targets.map((id) => this.world.machine(id));
    const size = this.servers.length;
    const some = (count: number) => this.shuffled(among).slice(0, count);
    switch (targets) {
      case 'all':
        return [...among];
      case 'one':
        return some(1);
      case 'minority':
        return some(Math.max(1, Math.floor((size - 1) / 2)));
      case 'majority':
        return some(Math.floor(size / 2) + 1);
      case 'leader': {
        if (among.some(isLeader)) return among.filter(isLeader);
        if (among.some(isPrimary)) return this.shuffled(among.filter(isPrimary)).slice(0, 1);
        const guessed = this.shared.leader.among(among);
        if (guessed === undefined) this.shared.leader.missedBy.add(this.options.label);
        return guessed ? [guessed] : some(1);
      }
      case 'primaries':
        return among.filter(isPrimary);
      case 'ring': {
        const next = this.servers[this.shared.nextInRing(size)];
        return next !== undefined && among.includes(next) ? [next] : [];
      }
      case tolerableServers:
        return this.servers.slice(0, Math.floor((size - 1) / 3));
      case 'one-client':
        return this.shuffled(this.clients).slice(0, 1);
      default:
        return this.shuffled(among.filter((machine) => this.#hasRole(machine, targets))).slice(0, 1);
    }
  }

  #hasRole(machine: Machine, role: string): boolean {
    const isLearner = this.world.membership?.learners.includes(machine.id);
    return role === machine.roleName || role === (isLearner ? 'learner' : roleOf(machine));
  }

  below(limit: number): number {
    return this.world.choices.below(limit, this.options.label);
  }

  shuffled<T>(items: readonly T[]): T[] {
    return this.world.choices.stream(this.options.label).shuffled(items);
  }

  /** By the index of each machine: 1 for these machines, otherwise 0. */
  mask(machines: readonly Machine[]): Uint8Array {
    const mask = new Uint8Array(this.world.names.length);
    for (const { index } of machines) mask[index] = 1;
    return mask;
  }

  /** Blocks packets between different groups. */
  separates(groups: readonly (readonly HostId[])[]): Partition['blocks'] {
    const groupOf = new Int16Array(this.world.names.length).fill(-1);
    for (const [number, group] of groups.entries()) {
      for (const id of group) groupOf[this.world.indexOf(id)] = number;
    }
    return (from, to) => groupOf[from]! >= 0 && groupOf[to]! >= 0 && groupOf[from] !== groupOf[to];
  }

  /** Whether both ends of a packet are among `core`. */
  isWithin(core: ReadonlySet<Machine>): (packet: Packet) => boolean {
    const { machines } = this.world;
    return ({ from, to }) => core.has(machines[from]!) && core.has(machines[to]!);
  }
}

const roleOf = (machine: Machine): unknown => (machine.state() as { role?: unknown } | undefined)?.role;

const isLeader = (machine: Machine): boolean => roleOf(machine) === 'leader';

const isPrimary = (machine: Machine): boolean => isLeader(machine) || roleOf(machine) === 'primary';
