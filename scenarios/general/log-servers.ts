/** How invariants read the servers of the protocols that are built on the replicated log of `protocols/building-blocks/log`. */
import type { ElectionView } from '../../protocols/election/main.ts';
import type { RaftView } from '../../protocols/raft/index.ts';
import type { PrimarySecondaryView } from '../../protocols/replication/main.ts';
import { either, exposing, type Leadership, type ReplicatedLog, select } from '../../sim/check/index.ts';

export type LogServer = RaftView | PrimarySecondaryView;

export const raftServer = exposing<RaftView>('term', 'configuration');
export const primaryOrSecondary = exposing<PrimarySecondaryView>('follows');
export const logServer = either(raftServer, primaryOrSecondary);

/** What the state machine on a Raft server exposes. Another selector must tell which one it is. */
export const stateMachine = select(exposing<RaftView>('machine'), ({ machine }) => machine);

const primaryWords = { leader: 'primary', term: 'epoch' };

/** The term of a primary or a secondary is the epoch of the primary that it follows. */
export const leadership: Leadership<LogServer | ElectionView> = {
  view: either(logServer, exposing<ElectionView>('term', 'leader')),
  leads: ({ role }) => role === 'leader' || role === 'primary',
  term: (view) => ('term' in view ? view.term : (view.follows ?? 0)),
  words: (view) => ('term' in view ? undefined : primaryWords),
};

export const replicatedLog: ReplicatedLog<LogServer> = {
  ...leadership,
  view: logServer,
  commitIndex: (view) => view.commitIndex,
  lastApplied: (view) => view.lastApplied,
  stateHash: (view) => view.stateHash,
  log: (view) => view.log,
};
