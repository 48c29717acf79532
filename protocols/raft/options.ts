/** Options of Raft. All values are safe, but some are slow, and leased reads rely on clocks. */
import { meaningsOf } from '../building-blocks/consistency.ts';
import { logOptions } from '../building-blocks/log/options.ts';
import { duration, flag, integer, type OptionsOf, type OptionTable } from '../options.ts';

export const raftOptions = {
  electionTimeout: duration(
    150,
    'A follower that hears nothing for a random time between one and two times this value starts an election.',
  ),
  heartbeatInterval: duration(
    50,
    'A leader sends a message to each follower at least this often, and at least three times in an election timeout.',
  ),
  preVote: flag(
    true,
    'A candidate first asks whether it could win, so that a server which was cut off does not disrupt the leader.',
  ),
  checkQuorum: flag(
    true,
    'A leader steps down when it stops hearing from a majority, and a server that hears from a leader ignores requests for its vote. ' +
      'With this and preVote turned off, elections follow figure 2 of the Raft paper.',
  ),
  ...logOptions,
  // The snapshots of most services are large. In tiny parts, they would take longer than any timeout.
  batchCharactersMax: { ...logOptions.batchCharactersMax, varies: [2000] },
  inflightMax: integer(
    4,
    'The maximum number of unanswered messages with entries that a leader sends to one follower.',
    { varies: [1] },
  ),
} as const satisfies OptionTable;

/** The values of all `raft` options, with durations in milliseconds. See `raft.options` for their descriptions and defaults. */
export type RaftOptions = OptionsOf<typeof raftOptions>;

const readOptions = {
  reads: {
    type: 'choice',
    default: 'confirmed',
    of: ['confirmed', 'leased'],
    about:
      'How a leader makes sure that it still leads before it answers a read. Must be the same on all servers.',
    meanings: {
      confirmed: 'It asks a majority, which takes a round of messages (thesis §6.4).',
      leased:
        'It answers alone for almost an election timeout after a majority has heard from it. Reads may be stale if clocks drift by ' +
        'more than driftPpm (thesis §6.4.1).',
    },
  },
  driftPpm: integer(
    1000,
    'The maximum drift of a monotonic clock, fast or slow, in parts per million. Leased reads rely on it.',
    { min: 0, max: 500_000 },
  ),
} as const satisfies OptionTable;

/** The options of a server. Without `reads`, it confirms every read. */
export type ServerOptions = RaftOptions & Partial<OptionsOf<typeof readOptions>>;

/** The levels that the replicated map offers. Its writes are always stored by a majority. */
export const offered = ['strong', 'causal', 'eventual'] as const;

/** The options of the replicated map. */
export const raftMapOptions = {
  consistency: {
    type: 'choice',
    default: 'strong',
    of: offered,
    about: 'What reads guarantee.',
    meanings: meaningsOf(offered),
  },
  maxAge: duration(
    0,
    'How stale a read may be at the causal and eventual levels (bounded staleness). Any server can answer such a ' +
      'read, and asks the leader only if its data may be older than this. Use 0 for no limit.',
  ),
  ...readOptions,
  ...raftOptions,
  batchCharactersMax: logOptions.batchCharactersMax,
} as const satisfies OptionTable;
