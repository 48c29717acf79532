/** Options that all protocols with a replicated log have in common. */
import { duration, integer, type OptionsOf, type OptionTable } from '../../options.ts';

export const logOptions = {
  sessionsMax: integer(
    1000,
    'The maximum number of client sessions that are kept; the least recently used one expires. Must be the same on all servers.',
  ),
  snapshotEntries: integer(
    1000,
    'A server takes a snapshot after applying this many entries, and removes those before its previous snapshot from ' +
      'the log. Servers that lack one of them receive the latest snapshot.',
    { varies: [1, 5, 20] },
  ),
  batchEntriesMax: integer(64, 'The maximum number of entries in one message.', { varies: [1] }),
  batchCharactersMax: integer(
    65_536,
    'The maximum number of characters of entries or of a snapshot in one message, unless a single entry is longer.',
    { varies: [50] },
  ),
  requestTimeout: duration(
    2000,
    'A client gives up on an operation after this time, including retries. Must be the same on all machines.',
  ),
  attemptTimeout: duration(500, 'A client tries the next server after this time.'),
} as const satisfies OptionTable;

export type LogOptions = OptionsOf<typeof logOptions>;
