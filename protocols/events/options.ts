/** Options of the event log. All machines must have the same. */
import type { OptionsOf, OptionTable } from '../options.ts';
import { raftOptions } from '../raft/options.ts';

export const eventOptions = {
  partitions: { type: 'integer', default: 4, min: 1, about: 'Number of partitions of each topic.' },
  eventsKept: {
    type: 'integer',
    default: 100_000,
    min: 1,
    about:
      'How many events a partition keeps at least. Consumers that are further behind miss events; those that poll see it ' +
      'by a gap in the offsets.',
  },
  delivery: {
    type: 'choice',
    default: 'at-least-once',
    of: ['at-most-once', 'at-least-once'],
    about:
      'at-most-once: consumers commit events before they handle them, so a crash may lose some. at-least-once: they ' +
      'commit afterwards, so a crash may repeat some.',
  },
  pollEventsMax: {
    type: 'integer',
    default: 100,
    min: 1,
    about: 'The most events of one partition that a poll returns.',
  },
  sessionTimeout: {
    type: 'duration',
    default: 3000,
    min: 10,
    about: 'A consumer that has not polled for this long loses its partitions to the others in its group.',
  },
  ...raftOptions,
} as const satisfies OptionTable;

export type EventOptions = OptionsOf<typeof eventOptions>;
