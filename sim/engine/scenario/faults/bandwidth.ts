import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { bandwidthKeys, map, parseBandwidth, targets } from '../notation/values.ts';
import { writeBandwidth } from '../notation/write-values.ts';
import { notation, writeTargets } from './notation.ts';

export const bandwidth = notation({
  kind: 'bandwidth',
  about: 'links with little bandwidth',
  text:
    'Every link to or from the targets transmits one packet at a time in each direction, at the given rate. Other ' +
    'packets wait in a queue, and are dropped if it is full. A packet is roughly the size of its message as JSON, ' +
    'plus 64 bytes. Packets that are still queued when the fault ends are sent at that point.',
  examples: ['{ at: 2s, for: 3s, bandwidth: { targets: leader, rate: 20KB/s, queue: 8KB } }'],
  schema: map({ targets, ...bandwidthKeys })
    .transform(
      whenValid(
        ({ targets, ...value }): FaultOf<'bandwidth'> => ({
          kind: 'bandwidth',
          targets,
          ...parseBandwidth(value),
        }),
      ),
    )
    .describe('Limits the bandwidth of all links to and from the targets.'),
  write: ({ targets, ...value }) => ({ targets: writeTargets(targets), ...writeBandwidth(value) }),
});
