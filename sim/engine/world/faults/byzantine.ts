/** Makes machines send conflicting messages. */
import type { Machine } from '../machines/machine.ts';
import { Equivocation } from '../network/equivocation.ts';
import type { FaultContext } from './context.ts';
import { tolerableServers } from './context.ts';
import { addTo, aimedAt, type FaultInjector } from './injector.ts';

export const byzantine: FaultInjector<'byzantine'> = {
  inject(fault, context) {
    // A protocol that tolerates such machines counts them among those that may be down.
    const targets = context.targetsToDown(fault.targets);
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

  variants: [tolerableServers],

  draw: (_, targets, __, { variants }) => ({
    kind: 'byzantine',
    targets: variants ? tolerableServers : targets,
  }),
};

/** Half of the other servers, rounded up, and half of the clients. */
function someOthers(targets: readonly Machine[], context: FaultContext): Machine[] {
  const half = (machines: readonly Machine[]) => {
    const others = machines.filter((machine) => !targets.includes(machine));
    return context.shuffled(others).slice(0, Math.ceil(others.length / 2));
  };
  return [...half(context.servers), ...half(context.clients)];
}
