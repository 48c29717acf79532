/**
 * What replicated logs guarantee, with Raft or with a primary and secondaries. The first five are figure 3 of Ongaro & Ousterhout,
 * *In Search of an Understandable Consensus Algorithm* (extended version, 2014).
 */
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  leaderReplaced,
  logMatching,
  stateMachineSafety,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { entriesStay } from './entries-stay.ts';
import { leadership, replicatedLog } from './log-servers.ts';
import { followersCatchUp } from './replicas.ts';

export const replicatedLogChecks: readonly Check[] = [
  electionSafety(
    'election-safety',
    'At most one leader is elected in a term, or one primary in an epoch.',
    leadership,
  ),
  leaderAppendOnly(
    'leader-append-only',
    'A leader never overwrites or deletes entries of its log, it only appends.',
    replicatedLog,
  ),
  logMatching(
    'log-matching',
    'Two logs that contain an entry with the same index and term are identical up to it.',
    replicatedLog,
  ),
  leaderCompleteness(
    'leader-completeness',
    'An entry committed in a term is in the log of the leader of every higher term.',
    {
      ...replicatedLog,
      // After a restart a secondary follows no primary, and its snapshot may be from any epoch that it has promised.
      term: (view) => ('term' in view ? view.term : view.follows || view.epoch),
    },
  ),
  stateMachineSafety(
    'state-machine-safety',
    'No two servers commit different entries at an index, or have different states after applying the same ones.',
    replicatedLog,
  ),
  entriesStay(
    'entries-stay',
    'A server never loses entries that it has committed, or acknowledged to the leader of its term.',
  ),
  followersCatchUp,
  leaderReplaced('leader-replaced', 'A leader is followed by one of a higher term.', leadership),
];
