import * as z from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../notation/issues.ts';
import { hostList, map, targets, text } from '../notation/values.ts';
import { among, notation, writeTargets } from './notation.ts';

export const byzantine = notation({
  kind: 'byzantine',
  about: 'machines that send conflicting messages to different machines',
  text:
    'The targets send altered messages to the `deceived` machines: some fields hold a value from an earlier message, ' +
    'and some lists are empty. All targets always replace a given value in the same way, so their votes match their ' +
    'proposals. The programs on the targets are unaware of the changes. Only Byzantine fault-tolerant protocols, ' +
    'such as `pbft`, survive this fault, and only if it affects a limited number of machines over the whole run, so ' +
    'list the targets by name, or give the nemesis the variant `under-a-third`. To make a machine withhold messages, add a one-way partition.',
  examples: [
    '{ at: 2s, for: 3s, byzantine: { targets: leader } }',
    '{ at: 2s, for: 3s, byzantine: { targets: [n1], deceived: [n2], fields: [value] } }',
  ],
  schema: map({
    targets,
    deceived: hostList
      .optional()
      .describe(
        'The machines that receive the altered messages. Default: half of the other servers and half of the clients, chosen at random.',
      ),
    fields: z
      .array(text(100))
      .min(1)
      .optional()
      .describe(
        'The names of the fields to alter. By default, each field has a 50% chance of being altered.',
      ),
  })
    .transform(whenValid((value): FaultOf<'byzantine'> => ({ kind: 'byzantine', ...value })))
    .describe('Makes the targets send conflicting messages to different machines.'),
  write: ({ targets, deceived, fields }) => ({
    targets: writeTargets(targets),
    ...(deceived && { deceived: [...deceived] }),
    ...(fields && { fields: [...fields] }),
  }),
  mentions: ({ targets, deceived = [] }, path) => [
    ...among(targets, [...path, 'targets']),
    ...among(deceived, [...path, 'deceived']),
  ],
});
