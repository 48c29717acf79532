/** Raft with one mistake each, which the checks must find. */
import { majority } from '../../protocols/building-blocks/quorum.ts';
import { paperRules, raftWith } from '../../protocols/raft/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/raft-counts-older-terms',
    'A Raft leader that commits entries of earlier terms by counting replicas (§5.4.2, figure 8).',
    raftWith({ committedIndex: (commitIndex, replicated) => Math.max(commitIndex, replicated) }),
  ),
  variant(
    'zoo/raft-forgets-vote',
    'Raft servers that forget their vote in a restart, and may vote twice in a term (§5.2, figure 2).',
    raftWith({ persistVote: () => Promise.resolve() }),
  ),
  variant(
    'zoo/raft-reads-unconfirmed',
    'A Raft leader that answers reads without confirming that it still leads (§8, thesis §6.4).',
    raftWith({ leadershipConfirmed: () => true }),
    { options: { attemptTimeout: 60, checkQuorum: false } },
  ),
  variant(
    'zoo/raft-lease-ignores-drift',
    'A Raft leader whose lease lasts for a whole election timeout, although clocks drift (thesis §6.4.1).',
    raftWith({ leaseMs: (electionTimeout) => electionTimeout }),
    { options: { reads: 'leased', driftPpm: 400_000, attemptTimeout: 20, requestTimeout: 60 } },
  ),
  variant(
    'zoo/raft-acknowledges-unsynced',
    'Raft servers that acknowledge entries before they are durable (figure 2: persistent state).',
    raftWith({ persistEntries: async (journal) => void journal.sync() }),
  ),
  variant(
    'zoo/raft-leads-unheard',
    'A Raft leader that keeps leading although no other server replies (thesis §6.2).',
    raftWith({ staysLeader: () => true }),
  ),
  variant(
    'zoo/raft-no-pre-vote',
    'Raft in which a server that was cut off deposes a working leader (thesis §4.2.3, §9.6).',
    raftWith({
      asksFirst: () => false,
      decideVote: (voter, candidate, request) =>
        paperRules.decideVote({ ...voter, hasLeader: false }, candidate, request),
    }),
    { faults: ['partition'], checks: ['terms-bounded'] },
  ),
  variant(
    'zoo/raft-changes-early',
    'A Raft leader that changes the configuration before it has committed an entry of its term (Ongaro 2015).',
    raftWith({ mayChange: ({ configurationIndex, commitIndex }) => commitIndex >= configurationIndex }),
  ),
  variant(
    'zoo/raft-counts-learners',
    'A Raft leader that commits an entry although learners, and not a majority of the voters, store it (thesis §4.2.1).',
    raftWith({
      storedByQuorum: ({ voters, learners = [] }, reached) =>
        [...voters, ...learners].map(reached).sort((left, right) => right - left)[
          majority(voters.length) - 1
        ]!,
    }),
  ),
  variant(
    'zoo/raft-small-quorum',
    'A Raft leader that commits an entry once two servers store it, which is a majority of three but not of five (§5.3).',
    raftWith({
      storedByQuorum: ({ voters }, reached) => {
        const [furthest, second] = voters.map(reached).sort((left, right) => right - left);
        return second ?? furthest!;
      },
    }),
  ),
  variant(
    'zoo/raft-installs-old-snapshots',
    'Raft followers that install a snapshot even if they have committed later entries (§7, figure 13).',
    raftWith({ supersedes: () => true }),
  ),
  variant(
    'zoo/raft-snapshots-without-sessions',
    'Raft snapshots that leave out the client sessions, so that retries are not recognized (thesis §6.3).',
    raftWith({ stateInSnapshot: (state) => ({ ...state, sessions: [] }) }),
  ),
  // As if an entry, and not the snapshot, had to come before the ones that are sent.
  variant(
    'zoo/raft-stalls-after-snapshot',
    'A Raft leader that sends no entries to a follower which is exactly at the end of its snapshot (§7).',
    raftWith({ needsSnapshot: ({ firstIndex }, nextIndex) => firstIndex > 1 && nextIndex <= firstIndex }),
  ),
  variant(
    'zoo/raft-ages-from-reply',
    'Raft followers that count the age of their data from the reply of the leader, not from their question (thesis §6.4).',
    raftWith({ currentSince: (_, answeredMs) => answeredMs }),
    { options: { consistency: 'eventual', maxAge: 50 }, faults: ['hold', 'pause'] },
  ),
];
