/**
 * Changes the members one server at a time, and abandons a change when a fault interrupts it. The next change then competes with one that
 * a server may still be using. If the operator retried the first change instead, all servers would soon agree on it.
 */

import type { RandomStream } from '../../../kernel/choices.ts';
import type { StartedFault } from '../../../world/faults/faults.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import type { World } from '../../../world/world.ts';
import { build } from '../../nemesis/faults.ts';
import type { NemesisRun } from '../../nemesis/script.ts';

/** Only servers of the first role can join and leave, since spare ones run its program. */
export const exchangeableIn = ({ serverMachines }: World): Machine[] =>
  serverMachines.filter(({ entry }) => entry === serverMachines[0]!.entry);

/** Asks for a change that the operator abandons when its fault is ended. Undefined if no change is possible. */
export function beginChange({ world, nemesis }: NemesisRun, random: RandomStream): StartedFault | undefined {
  const { initial, planned, undecided } = world.membership!;
  // An abandoned change may still take effect, and would undo a later one for the same server.
  const servers = exchangeableIn(world).filter(({ id }) => !undecided.includes(id));
  for (const server of random.shuffled(servers)) {
    const isMember = planned.includes(server.id);
    const fault = build.order(isMember ? 'remove' : 'add', server, { abandon: true });
    // The cluster never gets smaller than it was, since the protocol may need all of those servers.
    if ((isMember && planned.length <= initial.length) || !nemesis.allows(fault)) continue;
    const started = nemesis.begin({ label: nemesis.nextLabel(), fault, lastsUs: Infinity });
    if (started !== undefined) return started;
  }
  return undefined;
}
