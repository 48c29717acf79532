/** Makes every event on a machine take processor time. */
import { createSampler } from '../distribution.ts';
import { type FaultInjector, onEach } from './injector.ts';

const costUsChoices = [500, 5_000, 20_000, 80_000];

export const slow: FaultInjector<'slow'> = {
  inject(fault, context) {
    const targets = context.targets(fault.targets);
    if (targets.length === 0) return undefined;
    const cost = createSampler(fault.cost);
    const { label } = context.options;
    const delayedBefore = new Map(targets.map((machine) => [machine, machine.eventsDelayed]));
    const ends = new Map(targets.map((machine) => [machine, machine.addLoad(cost, label)]));
    return {
      ...onEach(fault, targets, (machine) => ends.get(machine)!()),
      tookEffect: () => targets.some((machine) => machine.eventsDelayed > delayedBefore.get(machine)!),
    };
  },

  draw: (random, targets) => ({
    kind: 'slow',
    targets,
    cost: { dist: 'exponential', meanUs: random.pick(costUsChoices) },
  }),
};
