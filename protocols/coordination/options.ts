import type { OptionsOf, OptionTable } from '../options.ts';
import { raftOptions } from '../raft/index.ts';

export const coordinationOptions = {
  ...raftOptions,
  historyMax: {
    type: 'integer',
    default: 1000,
    min: 1,
    about:
      'The number of revisions whose changes are kept. A watch that falls further behind must start again. Must be the ' +
      'same on all servers.',
  },
  sessionTtl: {
    type: 'duration',
    default: 5000,
    min: 10,
    about: 'Time after which a session ends unless its client renews it.',
  },
  driftPpm: {
    type: 'integer',
    default: 10_000,
    min: 0,
    max: 500_000,
    about:
      'How much faster one clock may run than another, in parts per million. Clients stop relying on a session that much ' +
      'earlier.',
  },
} as const satisfies OptionTable;

/**
 * A value for every option of `coordination`, with durations in milliseconds. `coordination.options` has their meanings
 * and defaults.
 */
export type CoordinationOptions = OptionsOf<typeof coordinationOptions>;
