/** The section `network` of a scenario file. */
import * as z from 'zod';
import type { NetworkSpec } from '../../world/spec.ts';
import { whenValid } from './issues.ts';
import {
  bandwidthKeys,
  distribution,
  hostId,
  hostList,
  map,
  nameOf,
  odds,
  parseBandwidth,
  reorder,
  text,
} from './values.ts';

const latencyDefault = { dist: 'lognormal', median: '1ms', p99: '5ms' } as const;

const latency = distribution.describe('How long packets take to arrive.');
const loss = odds.describe('Probability that a packet is lost.');
const duplicate = odds.describe('Probability that a packet arrives twice. Each copy has its own latency.');
const corrupt = odds.describe(
  'Probability that a bit in a packet is flipped. Default `0%`. See `checksums`.',
);
const bandwidth = map(bandwidthKeys)
  .transform(whenValid(parseBandwidth))
  .describe('The capacity of each direction of a link. Default: unlimited.');

const linkKeys = {
  latency: latency.optional(),
  loss: loss.optional(),
  duplicate: duplicate.optional(),
  reorder: reorder.optional(),
  corrupt: corrupt.optional(),
  bandwidth: bandwidth.optional(),
};

const region = text(100);

export const network = map({
  latency: latency.prefault(latencyDefault),
  loss: loss.prefault('0%'),
  duplicate: duplicate.prefault('0%'),
  reorder: reorder.prefault('0%'),
  corrupt: corrupt.optional(),
  bandwidth: bandwidth.optional(),
  links: z
    .array(map({ from: hostId, to: hostId, ...linkKeys }))
    .prefault([])
    .describe('Overrides for individual links. Each applies in one direction.'),
  regions: z
    .record(z.string(), hostList)
    .optional()
    .describe('Named groups of machines, such as `{ eu: [n1, n2, c1], us: [n3] }`.'),
  between: z
    .array(
      map({
        regions: z
          .tuple([region, region])
          .describe('Two regions, or one region twice for the links within it.'),
        ...linkKeys,
      }),
    )
    .optional()
    .describe('Overrides for all links between two regions, in both directions. `links` takes precedence.'),
  checksums: z
    .boolean()
    .optional()
    .describe('Whether machines detect and drop corrupt packets. Default `true`.'),
  partitions: nameOf('value', ['delivery', 'send'])
    .optional()
    .describe(
      'Whether a partition drops the packets that would arrive while it lasts (`delivery`) or the packets that are ' +
        'sent while it lasts (`send`). Default `delivery`.',
    ),
  transport: nameOf('transport', ['datagram', 'stream'])
    .optional()
    .describe(
      'How protocol messages are transported. With `datagram` (the default), each message travels independently. With ' +
        '`stream`, messages use TCP: as long as the connection lasts, they arrive in order and exactly once, and packet ' +
        'loss only delays them. For ordinary programs, the type of socket decides.',
    ),
  reset: odds.optional().describe('Probability, per packet, that its TCP connection is reset. Default `0%`.'),
})
  .transform(whenValid((value): NetworkSpec => value))
  .describe('How the network behaves on all links. The defaults model a local network.');
