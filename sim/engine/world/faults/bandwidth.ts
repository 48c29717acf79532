/** Limits the bandwidth of links. */
import { BandwidthLimit } from '../network/link-faults.ts';
import { addTo, aimedAt, type FaultInjector } from './injector.ts';

const bytesPerSecondChoices = [100_000, 20_000, 4_000];
const queueBytesChoices = [64_000, 8_000, 1_000];

export const bandwidth: FaultInjector<'bandwidth'> = {
  inject(fault, context) {
    const targets = context.targets(fault.targets);
    if (targets.length === 0) return undefined;
    const { network } = context.world;
    const { bytesPerSecond, queueBytes } = fault;
    const limit = new BandwidthLimit(context.mask(targets), { bytesPerSecond, queueBytes });
    const remove = addTo(network.path.bandwidthLimits, limit);
    return {
      ...aimedAt(fault, targets),
      undo() {
        remove();
        network.releaseDelayed(limit, () => true);
      },
      heal: (core) => network.releaseDelayed(limit, context.isWithin(core)),
      tookEffect: () => limit.affected > 0,
    };
  },

  draw: (random, targets) => ({
    kind: 'bandwidth',
    targets,
    bytesPerSecond: random.pick(bytesPerSecondChoices),
    queueBytes: random.pick(queueBytesChoices),
  }),
};
