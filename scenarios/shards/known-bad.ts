/** Sharded stores with one bug each. */
import { answerOf } from '../../protocols/building-blocks/calls.ts';
import { shardsWith } from '../../protocols/shards/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/shards-founded-again',
    'A sharded store in which a server that is added later starts its groups anew, alone, instead of waiting to be added to them.',
    shardsWith({ founders: (founders, server) => (founders.includes(server) ? founders : [server]) }),
  ),
  variant(
    'zoo/shards-served-twice',
    'A sharded store in which a group serves a shard until the new owner has all of its data.',
    shardsWith({ serves: () => true }),
  ),
  variant(
    'zoo/shards-split-while-locked',
    'A sharded store that splits a shard although a transaction has locked keys of both parts, so that one of them misses the commit.',
    shardsWith({ splitWaits: false }),
    { options: { keys: 'range' }, workload: { splits: 1, moves: 5 } },
  ),
  variant(
    'zoo/shards-without-sessions',
    'A sharded store whose shards move without their sessions, so that a repeated write takes effect twice.',
    shardsWith({ handedOver: (contents) => ({ ...contents, sessions: [] }) }),
    {
      options: { shards: 3, attemptTimeout: 80, groupTimeout: 120, lockTimeout: 50 },
      workload: { moves: 5 },
    },
  ),
  variant(
    'zoo/shards-decide-in-memory',
    'A sharded store whose clients commit and abort transactions before the decision is replicated.',
    shardsWith({
      decide: async (recorded, wanted) => {
        void answerOf(recorded);
        return wanted;
      },
    }),
    {
      options: { shards: 3, attemptTimeout: 80, groupTimeout: 120, lockTimeout: 50 },
      workload: { moves: 5 },
    },
  ),
];
