/**
 * Changes the members one server at a time, and abandons a change when a fault interrupts it. The next change then competes with one that
 * a server may still be using. If the operator retried the first change instead, all servers would soon agree on it.
 */
import type { RandomStream } from '../../../kernel/choices.ts';
import type { RunContext } from '../../../run/strategy.ts';
import type { RunningFaults, StartedFault } from '../../../world/faults/faults.ts';
import type { Nemesis } from '../../../world/faults/nemesis.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { Membership } from '../../../world/machines/membership.ts';
import type { FaultOf } from '../../../world/spec.ts';
import type { World } from '../../../world/world.ts';

/** Only servers of the first role can join and leave, since spare ones run its program. */
export const exchangeableIn = ({ serverMachines }: World): Machine[] =>
  serverMachines.filter(({ entry }) => entry === serverMachines[0]!.entry);

export class MemberChanges {
  readonly #world: World;
  readonly #faults: RunningFaults;
  readonly #nemesis: Nemesis;
  readonly #membership: Membership;
  /** The changes since the last fault. */
  readonly #begun: StartedFault[] = [];

  /** Undefined unless the nemesis may change the members. */
  static of({ world, faults }: RunContext, nemesis: Nemesis): MemberChanges | undefined {
    const { membership } = world;
    return membership && nemesis.permissions.allows('members')
      ? new MemberChanges(world, faults, nemesis, membership)
      : undefined;
  }

  private constructor(world: World, faults: RunningFaults, nemesis: Nemesis, membership: Membership) {
    this.#world = world;
    this.#faults = faults;
    this.#nemesis = nemesis;
    this.#membership = membership;
  }

  /** Returns a function that tells whether the cluster has confirmed the change, or undefined if no change is possible. */
  begin(random: RandomStream): (() => boolean) | undefined {
    const world = this.#world;
    const nemesis = this.#nemesis;
    const { initial, planned, undecided } = this.#membership;
    // An abandoned change may still take effect, and would undo a later one for the same server.
    const servers = exchangeableIn(world).filter(({ id }) => !undecided.includes(id));
    for (const server of random.shuffled(servers)) {
      const isMember = planned.includes(server.id);
      // The cluster never gets smaller than it was, since the protocol may need all of those servers.
      if (isMember && (planned.length <= initial.length || !nemesis.permissions.mayTarget(server))) continue;
      const fault: FaultOf<'members'> = isMember
        ? { kind: 'members', change: 'remove', targets: [server.id], abandon: true }
        : { kind: 'members', change: 'add', servers: [server.id], abandon: true };
      const started = nemesis.begin({
        ...nemesis.draftOf('members')!,
        fault,
        lastsUs: Number.POSITIVE_INFINITY,
      });
      if (started === undefined) continue;
      this.#begun.push(started);
      return () => started.tookEffect();
    }
    return undefined;
  }

  abandon(): void {
    for (const started of this.#begun.splice(0)) this.#faults.endNow(started);
  }
}
