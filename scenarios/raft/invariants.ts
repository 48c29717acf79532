/**
 * What Raft promises, as in figure 3 of Ongaro & Ousterhout, *In Search of an Understandable Consensus Algorithm* (extended
 * version, 2014), read from the state that servers expose.
 */
import type { RaftView } from '../../protocols/raft/index.ts';
import {
  atMostOneHolder,
  holderReplaced,
  type Invariant,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  type Office,
  type ReplicatedLog,
  shownByStates,
  sometimes,
  stateMachineSafety,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/index.ts';
import { entriesStay } from '../general/entries-stay.ts';
import { replicasCatchUp } from '../general/replicas.ts';
import { readsConfirmed, repliesCurrent } from './replies.ts';
import { viewOf } from './view.ts';

const leadership: Office = {
  holder: 'leader',
  epoch: 'term',
  held: (state) => {
    const view = viewOf(state);
    return view?.role === 'leader' ? view.term : -1;
  },
};

const replicated: ReplicatedLog<RaftView> = {
  view: viewOf,
  leads: (view) => view.role === 'leader',
  term: (view) => view.term,
  commitIndex: (view) => view.commitIndex,
  lastApplied: (view) => view.lastApplied,
  stateHash: (view) => view.stateHash,
  log: (view) => view.log,
};

const entriesStayInvariant = entriesStay(
  'entries-stay',
  'A server never loses entries that it has committed, or acknowledged to the leader of its term.',
  replicated,
  ({ followers }) => followers && [...followers].map(([id, { matchIndex }]) => [id, matchIndex]),
);

const termsWithoutLeaderMax = 10;

/**
 * A server increases its term only if a majority would elect it (thesis §9.6), so terms without a leader are rare. A server
 * that does it alone soon leaves all leaders behind.
 */
const termsBounded: Invariant = {
  name: 'terms-bounded',
  about: `No server is more than ${termsWithoutLeaderMax} terms ahead of the last term that had a leader.`,
  kind: 'always',
  reads: (state) => viewOf(state) !== undefined,
  start() {
    let led = 0;
    return {
      observe({ host, up, state, atUs }) {
        const view = up ? viewOf(state) : undefined;
        if (view === undefined) return undefined;
        const { role, term } = view;
        if (role === 'leader' && term > led) led = term;
        if (term - led <= termsWithoutLeaderMax) return undefined;
        const message = `${host} is in term ${term}, and the last term that had a leader is ${led}`;
        return {
          check: 'terms-bounded',
          message,
          atUs,
          ...shownByStates([{ host, sinceUs: atUs, shows: { term, lastTermWithLeader: led } }], {
            epoch: term,
          }),
        };
      },
    };
  },
};

export const raftChecks: readonly Check[] = [
  atMostOneHolder('election-safety', 'At most one leader is elected in a term.', leadership),
  leaderAppendOnly(
    'leader-append-only',
    'A leader never overwrites or deletes entries of its log, it only appends.',
    replicated,
  ),
  logMatching(
    'log-matching',
    'Two logs that contain an entry with the same index and term are identical up to it.',
    replicated,
  ),
  leaderCompleteness(
    'leader-completeness',
    'An entry committed in a term is in the log of the leader of every higher term.',
    replicated,
  ),
  stateMachineSafety(
    'state-machine-safety',
    'No two servers commit different entries at an index, or have different states after applying the same ones.',
    replicated,
  ),
  entriesStayInvariant,
  repliesCurrent,
  readsConfirmed,
  termsBounded,
  replicasCatchUp(
    'followers-catch-up',
    'At the end every server has the entries that the leader had committed a while before.',
    replicated,
  ),
  holderReplaced('leader-replaced', 'A leader is followed by one of a higher term.', leadership),
  // Also of a primary and its secondaries.
  sometimes('members-changed', 'A configuration other than the first one is committed.', ({ up, state }) => {
    const { configuration, commitIndex = 0 } = ((up && state) || {}) as Partial<RaftView>;
    return configuration !== undefined && configuration.index > 0 && configuration.index <= commitIndex;
  }),
  sometimes(
    'learner-follows',
    'A learner has applied what the leader has committed.',
    ({ host, up, state }) => {
      const view = up ? viewOf(state) : undefined;
      return (
        view?.configuration.learners?.includes(host) === true && view.lastApplied > view.configuration.index
      );
    },
  ),
];
