import { z } from 'zod';
import type { FaultOf } from '../../world/spec.ts';
import { whenValid } from '../issues.ts';
import { hostList, map, targets, text } from '../values.ts';
import { among, notation, writeTargets } from './notation.ts';

export const byzantine = notation({
  kind: 'byzantine',
  about: 'machines that send conflicting messages to different machines',
  text: 'The `deceived` machines receive other messages from the targets than all others: some fields have a value from an earlier message, and some lists are empty. A value is always replaced by the same one, in the messages of all targets, so their votes fit their proposals. The programs on the targets do not know. Only protocols for Byzantine faults, such as `pbft`, tolerate this, and only on a limited number of machines over the whole run: name the targets. To make a machine withhold messages, add a one-way partition.',
  examples: [
    '{ at: 2s, for: 3s, byzantine: { targets: leader } }',
    '{ at: 2s, for: 3s, byzantine: { targets: [n1], deceived: [n2], fields: [value] } }',
  ],
  schema: map({
    targets,
    deceived: hostList
      .optional()
      .describe('Default: half of the other servers and half of the clients, at random.'),
    fields: z
      .array(text(100))
      .min(1)
      .optional()
      .describe('The names of the fields that are altered. Default: each with a probability of one half.'),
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
