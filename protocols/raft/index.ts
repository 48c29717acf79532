/** Raft, as in the extended paper and the thesis: with pre-vote, membership changes, snapshots, client sessions and ReadIndex or lease reads. */
import { learnersClient, membersClient } from '../building-blocks/log/members.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import type { Protocol } from '../protocol.ts';
import { raftClient } from './client.ts';
import { raftAssumptions, raftConflict, raftGuarantees } from './guarantees.ts';
import { raftMapOptions, type ServerOptions } from './options.ts';
import { paperRules, type Rules } from './rules.ts';
import { raftServer } from './server.ts';

/** Raft with some of its rules replaced. */
export function raftWith(rules: Partial<Rules>) {
  return {
    name: 'raft',
    about:
      'A replicated map with an elected leader, a replicated log, snapshots, exactly-once operations, linearizable reads, ' +
      'learners, and membership changes of one server at a time.',
    guarantee:
      'Linearizable (leased reads rely on driftPpm), and durable as long as disks keep what was synced. Available while a majority of the servers is up ' +
      'and connected. A leader that is slow, but not silent, is not replaced. Ongaro and Ousterhout, In Search of an ' +
      'Understandable Consensus Algorithm (extended version), §5, §7 and §8; Ongaro, Consensus: Bridging Theory and ' +
      'Practice, §4.1, §4.2, §5, §6 and §9.6.',
    guarantees: raftGuarantees,
    assumes: raftAssumptions,
    validate: raftConflict,
    options: raftMapOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: ServerOptions) => raftServer(options, withReplaced(paperRules, rules)),
      },
    },
    clients: { kv: raftClient, versioned: raftClient, members: membersClient, learners: learnersClient },
  } satisfies Protocol;
}

/**
 * `raft` is a replicated map with snapshots, exactly-once operations, learners and membership changes. It is linearizable, and
 * durable as long as disks keep synced data. It is available while a majority of the servers are up and connected.
 *
 * Source: Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm* (extended version), 2014, §5, §7 and §8.
 */
export const raft = raftWith({});

export type { Entry } from '../building-blocks/log/entry.ts';
export { createService, type MachineTime, type StateMachine } from '../building-blocks/log/state.ts';
export { RaftClient, raftClient } from './client.ts';
export type { RaftWire } from './messages.ts';
export { type RaftOptions, raftOptions } from './options.ts';
export { paperRules, type Rules } from './rules.ts';
export { raftServer } from './server.ts';
export type { RaftView } from './view.ts';
