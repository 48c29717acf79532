/** Makes lookups of names fail. */
import type { Ratio } from '../../../../protocols/host.ts';
import { addTo, type FaultInjector, onEach } from './injector.ts';

const oddsChoices: readonly Ratio[] = [
  [1, 10],
  [1, 2],
  [1, 1],
];

export const dns: FaultInjector<'dns'> = {
  inject(fault, context) {
    const targets = context.targets(fault.targets);
    if (targets.length === 0) return undefined;
    let failed = 0;
    const ends = new Map(
      targets.map((machine) => {
        const random = context.world.choices.stream(`${context.options.label} on ${machine.id}`);
        const fails = () => {
          if (!random.chance(fault.odds)) return false;
          failed += 1;
          return true;
        };
        return [machine, addTo(machine.lookupFaults, fails)];
      }),
    );
    return {
      ...onEach(fault, targets, (machine) => ends.get(machine)!()),
      tookEffect: () => failed > 0,
    };
  },

  draw: (random, targets) => ({ kind: 'dns', targets, odds: random.pick(oddsChoices) }),
};
