/** Options of the sharded store: those of its Raft groups, and how keys are divided among them. */
import type { OptionsOf, OptionTable } from '../options.ts';
import { raftOptions } from '../raft/index.ts';

export const shardOptions = {
  ...raftOptions,
  groups: { type: 'integer', default: 2, min: 1, about: 'Number of Raft groups that store keys.' },
  replicas: {
    type: 'integer',
    default: 3,
    min: 1,
    about: 'Number of servers of each group, and of the group that keeps the shard map. At most all servers.',
  },
  keys: {
    type: 'choice',
    default: 'hash',
    of: ['hash', 'range'],
    about:
      'How keys are divided: by their hashes into a fixed number of shards, or in their order. Then there is one shard at first, which can ' +
      'be split.',
  },
  shards: {
    type: 'integer',
    default: 8,
    min: 1,
    about: 'Number of shards if keys are divided by their hashes. It can never change.',
  },
  groupTimeout: {
    type: 'duration',
    default: 1000,
    min: 1,
    about: 'When a group has not answered for this time, a client asks the shard map for the owner again.',
  },
  lockTimeout: {
    type: 'duration',
    default: 500,
    min: 1,
    about:
      'A client that is kept waiting by the transaction of another one for this time ends that transaction itself, in case ' +
      'the other client has crashed.',
  },
} as const satisfies OptionTable;

/**
 * A value for every option of `shards`, with durations in milliseconds. `shards.options` has their meanings and
 * defaults.
 */
export type ShardOptions = OptionsOf<typeof shardOptions>;
