/** Guesses which server leads a cluster, whatever its language is. A guess only aims faults, and decides no verdict. */
import type { HostId } from '../../../../protocols/host.ts';
import type { Machine } from '../machines/machine.ts';
import type { Packet } from '../network/packet.ts';
import type { World } from '../world.ts';

/** Whether the replicas elect a leader, have none, or always have the one with this name. */
export type LeaderKind = 'elected' | 'none' | HostId;

/** How many of the latest departures and arrivals count, for each server. That is a few rounds of heartbeats. */
const windowPerServer = 12;

/** A leader talks to all replicas, and the others mostly talk to it. So it is the one that has lately sent and received the most. */
export class LeaderGuess {
  /** The labels of the faults that were aimed at the leader when none was known, and so hit a random server. */
  readonly missedBy = new Set<string>();
  readonly #world: World;
  readonly #leadership: LeaderKind;
  /** A ring of the indices of the machines that have sent or received something. */
  #latest = new Int16Array();
  #count = 0;

  constructor(world: World, leadership: LeaderKind = 'none') {
    this.#world = world;
    this.#leadership = leadership;
    if (leadership !== 'elected') return;
    world.observers.subscribe({
      departure: (packet) => this.#note(packet, packet.from),
      arrival: (packet) => this.#note(packet, packet.to),
    });
  }

  /** Undefined if none of these machines is known to lead, or has talked to its replicas lately. */
  among(machines: readonly Machine[]): Machine | undefined {
    if (this.#leadership !== 'elected') return machines.find(({ id }) => id === this.#leadership);
    const counts = machines.map(({ index, up }) =>
      up ? this.#latest.filter((each) => each === index).length : 0,
    );
    return machines[counts.indexOf(Math.max(1, ...counts))];
  }

  /** Whether this machine always leads, so that the cluster cannot do without it. */
  isFixed({ id }: Machine): boolean {
    return id === this.#leadership;
  }

  #note({ from, to }: Packet, actor: number): void {
    const world = this.#world;
    const areServers = from !== to && world.isServer(from) && world.isServer(to);
    if (!areServers || world.machines[from]!.group !== world.machines[to]!.group) return;
    const length = windowPerServer * world.serverMachines.length;
    if (this.#latest.length !== length) this.#latest = new Int16Array(length).fill(-1);
    this.#latest[this.#count % this.#latest.length] = actor;
    this.#count += 1;
  }
}
