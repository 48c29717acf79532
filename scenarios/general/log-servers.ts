import type { RaftView } from '../../protocols/raft/index.ts';
import type { PrimarySecondaryView } from '../../protocols/replication/main.ts';
import { either, exposing, type Leadership, select } from '../../sim/check/index.ts';

export type LogServer = RaftView | PrimarySecondaryView;

export const raftServer = exposing<RaftView>('term', 'configuration');
export const primaryOrSecondary = exposing<PrimarySecondaryView>('follows');
export const logServer = either(raftServer, primaryOrSecondary);

/** What the state machine on a Raft server exposes. Another selector must tell which one it is. */
export const stateMachine = select(exposing<RaftView>('machine'), ({ machine }) => machine);

/** The term of a primary or a secondary is the epoch of the primary that it follows. */
export const leadership: Leadership<LogServer> = {
  view: logServer,
  leads: ({ role }) => role === 'leader' || role === 'primary',
  term: (view) => ('term' in view ? view.term : (view.follows ?? 0)),
};
