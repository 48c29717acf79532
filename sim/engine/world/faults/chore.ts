/** Has the operator of a cluster of programs do a chore, such as a snapshot. */
import { aimedAt, type FaultInjector } from './injector.ts';

export const chore: FaultInjector<'chore'> = {
  inject(fault, context) {
    const { operator } = context.world;
    if (!operator?.chores.length) return undefined;
    const members = operator.planned.at(-1)!;
    const targets = context.choose(fault.targets, members).filter((server) => members.includes(server));
    if (targets.length === 0) return undefined;
    const name = fault.name ?? operator.chores[context.below(operator.chores.length)]!;
    const orders = targets.map(({ id }) => operator.order(name, id));
    return {
      ...aimedAt({ ...fault, name }, targets),
      undo() {},
      tookEffect: () => orders.some(({ isDone }) => isDone),
    };
  },

  draw: (_random, targets) => ({ kind: 'chore', targets }),
};
