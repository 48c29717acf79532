/** Adds servers to the cluster and removes them. */

import type { HostId } from '../../../../protocols/host.ts';
import type { Membership, MembershipChange } from '../machines/membership.ts';
import type { FaultOf, Targets } from '../spec.ts';
import type { FaultContext } from './context.ts';
import type { FaultInjector } from './injector.ts';
import { changeMembersOfPrograms } from './program-members.ts';

type Change = Pick<MembershipChange, 'change' | 'server'>;

export const members: FaultInjector<'members'> = {
  inject(fault, context) {
    const { membership, operator } = context.world;
    if (operator !== undefined) return changeMembersOfPrograms(fault, context, operator);
    if (membership === undefined) return undefined;
    const changes = changesOf(fault, context, membership);
    if (changes.length === 0) return undefined;
    const requested = changes.map(({ change, server }) =>
      fault.abandon ? membership.venture(change, server) : membership.request(change, server),
    );
    return {
      fault: concrete(fault, changes),
      hosts: changes.map(({ server }) => server),
      // A change that has taken effect is permanent.
      undo: () => fault.abandon && abandon(requested, membership, context),
      tookEffect: () => requested.some(({ isDone }) => isDone),
    };
  },

  draw(random, targets) {
    const change = random.pick(['add', 'replace', 'remove'] as const);
    return change === 'add'
      ? { kind: 'members', change, servers: 'one-spare' }
      : { kind: 'members', change, targets };
  },
};

/** The operator restarts, because its client library might go on retrying. */
function abandon(
  changes: readonly MembershipChange[],
  membership: Membership,
  { world }: FaultContext,
): void {
  const operator = membership.abandon(changes);
  if (operator === undefined) return;
  world.machine(operator).kill('keep');
  world.restart(world.machine(operator));
}

/**
 * The fault with its servers named. Only the spare servers of a replacement stay unnamed: they are chosen again under
 * the same label, with the same result.
 */
function concrete(fault: FaultOf<'members'>, changes: readonly Change[]): FaultOf<'members'> {
  const serversTo = (wanted: Change['change']) =>
    changes.filter(({ change }) => change === wanted).map(({ server }) => server);
  return 'servers' in fault
    ? { ...fault, servers: serversTo(fault.change) }
    : { ...fault, targets: serversTo('remove') };
}

function changesOf(fault: FaultOf<'members'>, context: FaultContext, membership: Membership): Change[] {
  const spares = context.servers.map(({ id }) => id).filter((id) => !membership.planned.includes(id));
  const add = (server: HostId): Change => ({ change: 'add', server });
  const { learners } = membership;
  const remove = (server: HostId): Change => ({ change: 'remove', server });
  switch (fault.change) {
    case 'add': {
      const { servers } = fault;
      if (servers === 'one-spare') return context.shuffled(spares).slice(0, 1).map(add);
      return servers.filter((id) => spares.includes(id)).map(add);
    }
    case 'addLearner': {
      const { change, servers } = fault;
      const others = spares.filter((id) => !learners.includes(id));
      const chosen =
        servers === 'one-spare'
          ? context.shuffled(others).slice(0, 1)
          : others.filter((id) => servers.includes(id));
      return chosen.map((server) => ({ change, server }));
    }
    case 'remove': {
      const named = typeof fault.targets === 'string' ? [] : fault.targets;
      return [
        ...learners.filter((id) => named.includes(id)),
        ...targetsAmongMembers(fault.targets, context, membership).slice(
          0,
          removableMax(context, membership),
        ),
      ].map(remove);
    }
    case 'replace': {
      const replacements = context.shuffled(spares);
      // The new server joins first, so that the cluster never gets smaller.
      return targetsAmongMembers(fault.targets, context, membership)
        .slice(0, replacements.length)
        .flatMap((server, index) => [add(replacements[index]!), remove(server)]);
    }
  }
}

function targetsAmongMembers(targets: Targets, context: FaultContext, { planned }: Membership): HostId[] {
  const machines = context.servers.filter(({ id }) => planned.includes(id));
  return context
    .choose(targets, machines)
    .map(({ id }) => id)
    .filter((id) => planned.includes(id));
}

/**
 * How many servers may be removed.
 *
 * If a majority must stay up, the cluster never gets smaller than it was at the start. The servers that may be down are
 * a minority of that size, and so of every configuration. Otherwise a nemesis removes one server more than it has added
 * at most, and a script leaves at least one server.
 */
function removableMax({ options }: FaultContext, { planned, initial }: Membership): number {
  const { downMax, midTurn } = options;
  const missingMax = downMax !== undefined ? 0 : midTurn === true ? 1 : initial.length - 1;
  return Math.max(0, planned.length - (initial.length - missingMax));
}
