/** The section `network` of a scenario file. */
import { z } from 'zod';
import type { NetworkSpec } from '../world/spec.ts';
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

const latency = distribution.describe('How long packets take.');
const loss = odds.describe('Probability that a packet is lost.');
const duplicate = odds.describe('Probability that a packet arrives twice. Each copy has its own latency.');
const corrupt = odds.describe('Probability that a bit of a packet flips. Default `0%`. See `checksums`.');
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
    .describe('Exceptions for single links, in one direction.'),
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
    .describe('Exceptions for all links between two regions, in both directions. `links` takes precedence.'),
  checksums: z
    .boolean()
    .optional()
    .describe('Whether machines detect and drop corrupt packets. Default `true`.'),
  partitions: nameOf('value', ['delivery', 'send'])
    .optional()
    .describe(
      'Whether a partition affects packets that would arrive or that are sent during it. Default `delivery`.',
    ),
  transport: nameOf('transport', ['datagram', 'stream'])
    .optional()
    .describe(
      'How the messages of protocols travel. `datagram` (the default): each by itself. `stream`: over TCP, so that they arrive in order and exactly once, or late instead of lost, until the connection ends. Programs choose with their sockets.',
    ),
  reset: odds.optional().describe('Probability that a packet finds its TCP connection reset. Default `0%`.'),
})
  .transform(whenValid((value): NetworkSpec => value))
  .describe('How all links treat packets. The defaults are those of a local network.');
