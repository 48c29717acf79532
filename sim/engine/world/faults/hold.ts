/** Holds packets back, and delivers them when the fault ends. */
import type { Hold } from '../network/link-faults.ts';
import { labelSuffix } from '../network/packet-draws.ts';
import type { FaultOf } from '../spec.ts';
import { addTo, aimedAt, type FaultInjector } from './injector.ts';

const releases = ['in-order', 'at-once'] as const satisfies FaultOf<'hold'>['release'][];

export const hold: FaultInjector<'hold'> = {
  inject(fault, context) {
    // For the other machines the targets are as good as cut off.
    const targets = context.targetsToDown(fault.targets);
    if (targets.length === 0) return undefined;
    const { network } = context.world;
    const hold: Hold = { hosts: context.mask(targets), held: [], affected: 0 };
    const remove = addTo(network.path.holds, hold);
    const suffix = labelSuffix(context.options.label);
    return {
      ...aimedAt(fault, targets),
      down: targets,
      undo() {
        remove();
        network.releaseHeld(hold, fault.release, suffix, () => true);
      },
      heal: (core) => network.releaseHeld(hold, fault.release, suffix, context.isWithin(core)),
      tookEffect: () => hold.affected > 0,
    };
  },

  isDown: () => true,

  draw: (random, targets, _, { variants = releases }) => ({
    kind: 'hold',
    targets,
    release: random.pick(releases.filter((release) => variants.includes(release))),
  }),

  variants: releases,

  variantsOf: ({ release }) => [release],
};
