import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { reject, whenValid } from '../notation/issues.ts';
import { formatOdds } from '../notation/units.ts';
import { distribution, hostId, map, odds, reorder, targets } from '../notation/values.ts';
import { writeDistribution, writeReorder } from '../notation/write-values.ts';
import { among, notation, writeTargets } from './notation.ts';

export const packet = notation({
  kind: 'packet',
  about: 'links that lose, duplicate, delay, reorder or corrupt packets',
  text:
    'Affects all links to and from the targets, in addition to the `network` settings. A machine drops corrupt ' +
    'packets that it receives; with `network: { checksums: false }` the program gets them, with one value changed. ' +
    'With `rare: true`, the fault hits the first message of each kind on a link, and later ones less and less often, ' +
    'so it can disrupt an election while sparing most heartbeats. With `once: true`, only the next packet that ' +
    'reaches a target is affected, even if it is already in flight: it is lost, or delayed, or followed by a copy ' +
    'after `delay`. With `held: true` as well, the packet or its copy arrives when the fault ends, even across a ' +
    'partition.',
  examples: [
    '{ at: 2s, for: 3s, packet: { targets: minority, loss: 20%, duplicate: 5%, delay: 50ms } }',
    '{ at: 2s, for: 3s, packet: { targets: one, reorder: { odds: 30%, by: 20ms } } }',
    '{ at: 2s, for: 3s, packet: { targets: leader, corrupt: 5% } }',
    '{ at: 2s, packet: { targets: [n2], from: n1, once: true, loss: 100% } }',
    '{ at: 2s, for: 1s, packet: { targets: [n2], once: true, held: true } }',
  ],
  schema: map({
    targets,
    loss: odds.prefault('0%').describe('Probability that a packet is lost.'),
    duplicate: odds.prefault('0%').describe('Probability that a packet arrives twice.'),
    delay: distribution.prefault('0s').describe('Extra latency to add to the link.'),
    reorder: reorder.optional(),
    corrupt: odds.optional().describe('Probability that a bit in a packet is flipped.'),
    reset: odds
      .optional()
      .describe('Probability that a packet of a TCP connection is lost, and the connection is reset.'),
    rare: z.boolean().optional().describe('Whether rare messages are affected most.'),
    message: z
      .string()
      .min(1)
      .optional()
      .describe(
        'Restricts the fault to one kind of message. Use the name shown in traces, such as `append`, or `append answer` for its replies.',
      ),
    once: z.boolean().optional().describe('Whether only the next packet that reaches a target is affected.'),
    held: z
      .boolean()
      .optional()
      .describe('With `once`: whether the packet, or its copy, waits until the fault ends.'),
    from: hostId.optional().describe('With `once`: the machine that the packet must come from.'),
  })
    .transform(
      whenValid((value, context): FaultOf<'packet'> => {
        const { loss, duplicate, delay, reorder, corrupt, reset } = value;
        const single = (['from', 'held'] as const).find((key) => value[key] !== undefined);
        if (single !== undefined && value.once !== true) {
          return reject(context, { code: 'conflict', message: `${single} requires once: true` }, [single]);
        }
        const chances = [loss, duplicate, reorder?.odds, corrupt, reset];
        const isIdle = !value.held && chances.every((odds) => odds === undefined || odds[0] === 0);
        if (!isIdle || delay.dist !== 'constant' || delay.valueUs > 0) return { kind: 'packet', ...value };
        const hint = 'add loss, duplicate, delay, reorder, corrupt or reset';
        return reject(context, { code: 'no-effect', message: 'this packet fault has no effect', hint });
      }),
    )
    .describe('Makes all links to and from the targets unreliable.'),
  write: ({ targets, loss, duplicate, delay, reorder, corrupt, reset, rare, message, once, held, from }) => ({
    targets: writeTargets(targets),
    loss: formatOdds(loss),
    duplicate: formatOdds(duplicate),
    delay: writeDistribution(delay),
    ...(reorder && { reorder: writeReorder(reorder) }),
    ...(corrupt && { corrupt: formatOdds(corrupt) }),
    ...(reset && { reset: formatOdds(reset) }),
    ...(rare && { rare }),
    ...(message !== undefined && { message }),
    ...(once && { once }),
    ...(held && { held }),
    ...(from !== undefined && { from }),
  }),
  mentions: ({ targets, from }, path) => [
    ...among(targets, [...path, 'targets']),
    ...(from === undefined ? [] : [{ host: from, path: [...path, 'from'] }]),
  ],
});
