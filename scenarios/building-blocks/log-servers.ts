import type { RaftView } from '../../protocols/raft/index.ts';
import { raftView } from '../../protocols/raft/view.ts';
import type { PrimarySecondaryView } from '../../protocols/replication/main.ts';
import { primarySecondaryView } from '../../protocols/replication/primary-secondary/view.ts';
import { either, type Leadership, select, where } from '../../sim/check/index.ts';

export type LogServer = RaftView | PrimarySecondaryView;

/** The protocols whose machines are Raft servers. Those that run Raft in a mount expose something else. */
export const builtOnRaft = [
  'raft',
  'coordination',
  'discovery/coordination',
  'events/log',
  'events/shipping',
  'locks/coordination',
  'locks/raft',
  'transactions/shop',
];

export const raftServer = raftView.of;
export const primaryOrSecondary = primarySecondaryView.of;
export const raftLeader = where(raftServer, ({ role }) => role === 'leader');
export const logServer = either(raftServer, primaryOrSecondary);

/** What the state machine on a Raft server exposes. Its kind tells which one it is. */
export const stateMachine = select(raftServer, ({ machine }) => machine);

/** The term of a primary or a secondary is the epoch of the primary that it follows. */
export const leadership: Leadership<LogServer> = {
  view: logServer,
  leads: ({ role }) => role === 'leader' || role === 'primary',
  term: (view) => ('term' in view ? view.term : (view.follows ?? 0)),
};
