import { retryOptions } from '../../building-blocks/calls.ts';
import { compactionOptions } from '../../building-blocks/compacted-journal.ts';
import { duration, type OptionsOf, type OptionTable } from '../../options.ts';
import { compressionOptions } from '../compression.ts';
import { conflictChoices } from './choices.ts';

export const multiPrimaryOptions = {
  conflict: {
    type: 'choice',
    default: 'last-write-wins',
    of: Object.keys(conflictChoices),
    about:
      'How concurrent writes to a register or a field are resolved: the latest or the earliest wins, by the wall ' +
      'clocks of the primaries, or all are kept as siblings. Counters and sets are not affected.',
  },
  send: {
    type: 'choice',
    default: 'deltas',
    of: ['deltas', 'states'],
    about: 'What a primary sends to the others after a write: only what has changed, or the whole object.',
  },
  exchangeInterval: duration(
    500,
    'How often a primary compares its data with a random other one, and exchanges what differs. After a partition, ' +
      'this brings the copies together again.',
  ),
  exchangeTimeout: duration(500, 'How long a primary waits for another one.'),
  ...compressionOptions,
  ...retryOptions,
  ...compactionOptions,
} as const satisfies OptionTable;

export type MultiPrimaryOptions = OptionsOf<typeof multiPrimaryOptions>;
