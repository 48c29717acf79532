/** Has clients cancel their calls, or close and make way for fresh ones. */
import type { Machine } from '../machines/machine.ts';
import type { ClientAction } from '../spec.ts';
import type { FaultContext } from './context.ts';
import { aimedAt, type FaultInjector } from './injector.ts';

/** Each returns whether the client has taken the request, and calls `onEffect` once that has had an effect. */
const actions = {
  cancel({ id }: Machine, { world: { programs } }: FaultContext, onEffect: () => void): boolean {
    programs.cancellableCalls.cancel(id, onEffect);
    return programs.cancellableCalls.has(id);
  },

  close(client: Machine, { world, shared }: FaultContext, onEffect: () => void): boolean {
    const life = world.programs.clientLives.get(client.id);
    const replace = () => {
      onEffect();
      // A client may keep a log of its unfinished commits, and nobody would throw that away while something is wrong.
      if (life!.hasFailedLast || !shared.haveEnded(world.nowUs)) client.exit(0);
      else client.decommission();
      world.restart(client);
    };
    return life?.close(replace) ?? false;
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
      .filter((machine) => actions[fault.action](machine, context, onEffect));
    if (targets.length === 0) return undefined;
    return { ...aimedAt(fault, targets), undo() {}, tookEffect: () => hasEffect };
  },

  variants: ['cancel', 'close'],

  variantsOf: ({ action }) => [action],

  draw: (random, _targets, _spec, { variants = ['cancel', 'close'] }) => ({
    kind: 'client',
    action: random.pick(variants as ClientAction[]),
    targets: 'one-client',
  }),
};
