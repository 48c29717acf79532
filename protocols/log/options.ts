/** Options that all protocols with a replicated log have in common. */
import type { OptionsOf, OptionTable } from '../options.ts';

export const logOptions = {
  sessionsMax: {
    type: 'integer',
    default: 1000,
    min: 1,
    about:
      'The most client sessions that are kept; the least recently used one expires. Must be the same on all servers.',
  },
  snapshotEntries: {
    type: 'integer',
    default: 1000,
    min: 1,
    about:
      'A server takes a snapshot after applying this many entries, and removes those before its previous snapshot from ' +
      'the log. Servers that lack one of them receive the latest snapshot.',
  },
  batchEntriesMax: { type: 'integer', default: 64, min: 1, about: 'The most entries in one message.' },
  batchCharactersMax: {
    type: 'integer',
    default: 65_536,
    min: 1,
    about: 'The most characters of entries or of a snapshot in one message, unless a single entry is longer.',
  },
  requestTimeout: {
    type: 'duration',
    default: 2000,
    min: 1,
    about:
      'A client gives up on an operation after this time, including retries. Must be the same on all machines.',
  },
  attemptTimeout: {
    type: 'duration',
    default: 500,
    min: 1,
    about: 'A client tries the next server after this time.',
  },
} as const satisfies OptionTable;

export type LogOptions = OptionsOf<typeof logOptions>;
