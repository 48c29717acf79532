/** Makes machines send conflicting messages. */
import type { Machine } from '../machines/machine.ts';
import { Equivocation } from '../network/equivocation.ts';
import type { FaultContext } from './context.ts';
import { addTo, aimedAt, type FaultInjector } from './injector.ts';

export const byzantine: FaultInjector<'byzantine'> = {
  inject(fault, context) {
    // A protocol that tolerates such machines counts them among those that may be down.
    const chosen = context.targets(fault.targets);
    const targets = context.withinBudget(context.options.midTurn ? withinThird(chosen, context) : chosen);
    if (targets.length === 0) return undefined;
    const { world, options } = context;
    const deceived = fault.deceived?.map((id) => world.machine(id)) ?? someOthers(targets, context);
    const random = world.choices.stream(`${options.label} substitutes`);
    const equivocation = new Equivocation(
      context.mask(targets),
      context.mask(deceived),
      fault.fields,
      random,
    );
    for (const { index } of targets) world.network.path.wereByzantine.add(index);
    return {
      ...aimedAt({ ...fault, deceived: deceived.map(({ id }) => id) }, targets),
      down: targets,
      undo: addTo(world.network.path.equivocations, equivocation),
      tookEffect: () => equivocation.affected > 0,
    };
  },

  isDown: () => true,

  draw: (_, targets) => ({ kind: 'byzantine', targets }),
};

/** Random faults corrupt fewer than a third of the servers in a whole run, since no protocol survives more (Pease, Shostak and Lamport, 1980). */
function withinThird(chosen: readonly Machine[], { servers, world }: FaultContext): Machine[] {
  const corrupted = servers.filter(({ index }) => world.network.path.wereByzantine.has(index));
  const countMax = Math.max(1, Math.floor((servers.length - 1) / 3));
  return [...new Set([...corrupted, ...chosen.filter((machine) => servers.includes(machine))])].slice(
    0,
    countMax,
  );
}

/** Half of the other servers, rounded up, and half of the clients. */
function someOthers(targets: readonly Machine[], context: FaultContext): Machine[] {
  const half = (machines: readonly Machine[]) => {
    const others = machines.filter((machine) => !targets.includes(machine));
    return context.shuffled(others).slice(0, Math.ceil(others.length / 2));
  };
  return [...half(context.servers), ...half(context.clients)];
}
