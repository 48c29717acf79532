/** Makes links lose, duplicate, delay, reorder and corrupt packets, and reset connections. */
import type { Ratio } from '../../../../protocols/host.ts';
import { createSampler } from '../distribution.ts';
import type { Machine } from '../machines/machine.ts';
import type { Interception, PacketFault } from '../network/link-faults.ts';
import { labelSuffix } from '../network/packet-draws.ts';
import type { FaultOf } from '../spec.ts';
import type { FaultContext } from './context.ts';
import { addTo, aimedAt, type FaultInjector, type Injection } from './injector.ts';

const never: Ratio = [0, 1];
const oddsChoices: readonly Ratio[] = [
  [1, 10],
  [3, 10],
  [6, 10],
];
/** The odds of a reset are lower than the others, because a transaction must get as far as its commit. */
const resetOddsChoices: readonly Ratio[] = [
  [1, 50],
  [1, 10],
  [3, 10],
];
const delayUsChoices = [2_000, 20_000, 100_000, 300_000];
const reorderUsChoices = [20_000, 200_000];
const noDelay = { dist: 'constant', valueUs: 0 } as const;

export const packet: FaultInjector<'packet'> = {
  inject(fault, context) {
    const targets = context.targets(fault.targets);
    if (targets.length === 0) return undefined;
    if (fault.once === true) return intercept(fault, targets, context);
    const packetFault: PacketFault = {
      hosts: context.mask(targets),
      link: {
        loss: fault.loss,
        duplicate: fault.duplicate,
        delay: createSampler(fault.delay),
        reorder: fault.reorder?.odds ?? never,
        reorderBy: createSampler(fault.reorder?.by ?? noDelay),
        corrupt: fault.corrupt ?? never,
        reset: fault.reset ?? never,
      },
      isRare: fault.rare ?? false,
      message: fault.message,
      suffix: labelSuffix(context.options.label),
      affected: 0,
    };
    return {
      ...aimedAt(fault, targets),
      undo: addTo(context.world.network.path.packetFaults, packetFault),
      tookEffect: () => packetFault.affected > 0,
    };
  },

  draw(random, targets, _, { variants = ['loss', 'duplicate', 'delay'] }) {
    const has = (variant: string) => variants.includes(variant);
    return {
      kind: 'packet',
      targets,
      loss: has('loss') ? random.pick(oddsChoices) : never,
      duplicate: has('duplicate') ? random.pick(oddsChoices) : never,
      delay: has('delay') ? { dist: 'exponential', meanUs: random.pick(delayUsChoices) } : noDelay,
      ...(has('reorder') && {
        reorder: {
          odds: random.pick(oddsChoices),
          by: { dist: 'exponential', meanUs: random.pick(reorderUsChoices) },
        },
      }),
      ...(has('corrupt') && { corrupt: random.pick(oddsChoices) }),
      ...(has('reset') && { reset: random.pick(resetOddsChoices) }),
    };
  },

  variants: ['loss', 'duplicate', 'delay', 'reorder', 'corrupt', 'reset'],

  variantsOf({ loss, duplicate, delay, held, reorder, corrupt, reset }) {
    const odds = Object.entries({ loss, duplicate, reorder: reorder?.odds, corrupt, reset });
    const isLate = held || delay.dist !== 'constant' || delay.valueUs > 0;
    return [...odds.flatMap(([variant, ratio]) => (ratio?.[0] ? variant : [])), ...(isLate ? ['delay'] : [])];
  },
};

/** Waits for the next packet that fits. */
function intercept(fault: FaultOf<'packet'>, targets: readonly Machine[], context: FaultContext): Injection {
  const { world, options } = context;
  const isTarget = context.mask(targets);
  const fate = fault.loss[0] > 0 ? 'lost' : fault.duplicate[0] > 0 ? 'duplicated' : 'delayed';
  const interception: Interception = {
    matches: ({ from, to, kind }) =>
      isTarget[to] === 1 &&
      (fault.from === undefined || fault.from === world.names[from]) &&
      kind.isCalled(fault.message),
    fate,
    delayUs: fault.held
      ? undefined
      : createSampler(fault.delay).next(world.choices.stream(`${options.label} delay`)),
    isDone: false,
  };
  const remove = addTo(world.network.path.interceptions, interception);
  const end = () => {
    remove();
    world.network.releaseIntercepted(interception);
  };
  return {
    ...aimedAt(fault, targets),
    undo: end,
    ...(fault.held && { heal: end }),
    tookEffect: () => interception.isDone,
  };
}
