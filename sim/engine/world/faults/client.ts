/** Has clients cancel their calls, or close and make way for fresh ones. */
import type { Machine } from '../machines/machine.ts';
import type { World } from '../world.ts';
import { aimedAt, type FaultInjector } from './injector.ts';

/** Each returns whether the client has taken the request, and calls `onEffect` once that has had an effect. */
const actions = {
  cancel({ id }: Machine, { programs }: World, onEffect: () => void): boolean {
    programs.cancellableCalls.cancel(id, onEffect);
    return programs.cancellableCalls.has(id);
  },

  close(client: Machine, world: World, onEffect: () => void): boolean {
    const replace = () => {
      onEffect();
      client.decommission();
      world.restart(client);
    };
    return world.programs.clientLives.get(client.id)?.close(replace) ?? false;
  },
};

export const client: FaultInjector<'client'> = {
  inject(fault, context) {
    let hasEffect = false;
    const onEffect = () => {
      hasEffect = true;
    };
    const targets = context
      .targets(fault.targets)
      .filter((machine) => actions[fault.action](machine, context.world, onEffect));
    if (targets.length === 0) return undefined;
    return { ...aimedAt(fault, targets), undo() {}, tookEffect: () => hasEffect };
  },

  variants: ['cancel', 'close'],

  draw: (random, _targets, _spec, { variants = ['cancel', 'close'] }) => ({
    kind: 'client',
    action: random.pick(variants as (keyof typeof actions)[]),
    targets: 'one-client',
  }),
};
