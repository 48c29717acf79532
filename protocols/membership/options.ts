import { retryOptions } from '../building-blocks/calls.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const swimOptions = {
  period: duration(200, 'The protocol period, in which each member probes one other member.', { min: 2 }),
  pingTimeout: duration(
    50,
    'How long to wait for a ping before asking helpers. Set this to less than half a period.',
  ),
  helpers: integer(3, 'How many members are asked for an indirect ping.', { min: 0 }),
  suspicion: duration(
    1000,
    'How long a suspect has to refute the suspicion before it is considered dead. In groups of more than ten, it is ' +
      'multiplied by the base-10 logarithm of the group size.',
  ),
  suspicionThreshold: integer(
    1,
    'How many probes in a row a member must miss to become a suspect. After a miss, it is probed in every period.',
  ),
  failureThreshold: integer(
    0,
    'How many further probes in a row a suspect must miss to be considered dead. With 0, the suspicion timeout decides instead.',
  ),
  updatesMax: integer(6, 'How many updates are added to a message.'),
  ...retryOptions,
} as const satisfies OptionTable;

export type SwimOptions = OptionsOf<typeof swimOptions>;
