import type { FaultOf } from '../../world/spec.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { distribution, map, targets } from '../notation/values.ts';
import { writeDistribution } from '../notation/write-values.ts';
import { notation, writeTargets } from './notation.ts';

export const slow = notation({
  kind: 'slow',
  about: 'machines with a slow processor',
  text:
    'Each event on a target (a packet, a timer, the end of a disk operation) takes `cost` to process. A machine ' +
    'handles one event at a time, so events queue up if they arrive faster than that.',
  examples: ['{ at: 2s, for: 3s, slow: { targets: leader, cost: { dist: exponential, mean: 20ms } } }'],
  schema: map({ targets, cost: distribution.describe('The processing time of each event.') })
    .transform(
      whenValid((value, context): FaultOf<'slow'> => {
        const { cost } = value;
        if (cost.dist !== 'constant' || cost.valueUs > 0) return { kind: 'slow', ...value };
        return reject(context, { code: 'no-effect', message: 'this slow fault has no effect' }, ['cost']);
      }),
    )
    .describe("Slows down the targets' processors."),
  write: ({ targets, cost }) => ({ targets: writeTargets(targets), cost: writeDistribution(cost) }),
});
