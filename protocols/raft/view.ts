/** What invariants, reports and operators may see of a server. */

import type { Configuration } from '../building-blocks/log/entry.ts';
import type { Lag } from '../building-blocks/log/lag.ts';
import type { Replica } from '../building-blocks/log/replica.ts';
import { reportReplica } from '../building-blocks/log/report.ts';
import type { Countdown } from '../building-blocks/log/silence.ts';
import { type Live, type ReplicaView, replicaView, updateReplicaView } from '../building-blocks/log/view.ts';
import { viewKind } from '../building-blocks/view-kind.ts';
import type { Host, HostId, Sketch } from '../host.ts';
import type { Vote } from './election.ts';
import type { Leader } from './leader.ts';
import type { ServerOptions } from './options.ts';
import type { Progress } from './progress.ts';
import type { RaftRole, Statistics } from './status.ts';

/** The state that a Raft server exposes to invariants, reports and `sim.exposed`. */
export interface RaftView extends ReplicaView {
  readonly role: RaftRole;
  /** The latest term that survives a crash. */
  readonly term: number;
  /** The leader of `term`, if the server follows it. The leader of a later term only shows once that term is on disk. */
  readonly leader: HostId | null;
  /** The latest durable term and the server's durable vote in that term. */
  readonly durableVote: Vote;
  /** The latest configuration in the log, committed or not. */
  readonly configuration: Configuration;
  /** On a leader, the replication progress of the other servers. */
  readonly followers: ReadonlyMap<HostId, Readonly<Progress>> | null;
  /** On a leader, the latest round of messages that confirms reads. */
  readonly reads: { readonly round: number } | null;
  /** With leased reads, whether the server would answer a read alone. */
  readonly isLeased?: boolean;
  /** On a leader, how far behind each follower is. */
  readonly lags: Readonly<Record<HostId, Lag>>;
  readonly statistics: Readonly<Statistics>;
  /** The state that the state machine exposes, if any. */
  readonly machine?: object;
}

export const raftView = viewKind<RaftView>('raft');

/** The server as the view sees it. */
interface Seen {
  readonly host: Pick<Host, 'expose' | 'report'>;
  readonly options: ServerOptions;
  readonly role: RaftRole;
  readonly durableVote: Vote;
  readonly isTermDurable: boolean;
  readonly leaderId: HostId | null;
  readonly leader: Pick<Leader, 'followers' | 'reads' | 'isLeased'> | null;
  readonly lags: RaftView['lags'];
  readonly statistics: Statistics;
  readonly replica: Replica;
  readonly countdown: Countdown | undefined;
  readonly tally: Sketch['votes'];
}

export function exposeView(server: Seen): void {
  const { replica } = server;
  const shown = replicaView(
    replica,
    () => (server.role === 'leader' ? undefined : server.countdown?.()),
    () => (server.role === 'follower' ? null : server.tally),
  );
  const view: Live<RaftView> & typeof shown = Object.assign(shown, {
    role: server.role,
    term: 0,
    durableVote: server.durableVote,
    leader: null,
    configuration: replica.configuration,
    followers: null,
    reads: null,
    lags: server.lags,
    statistics: server.statistics,
  });
  raftView.mark(view);
  reportReplica(server.host, replica, () => {
    const { term, votedFor } = server.durableVote;
    return { term, votedFor, isLeader: server.role === 'leader' };
  });
  server.host.expose(() => {
    updateReplicaView(view, replica);
    view.role = server.role;
    view.durableVote = server.durableVote;
    view.term = view.durableVote.term;
    view.leader = server.isTermDurable ? server.leaderId : null;
    view.configuration = replica.configuration;
    view.followers = server.leader?.followers ?? null;
    view.reads = server.leader?.reads ?? null;
    if (server.options.reads === 'leased') view.isLeased = server.leader?.isLeased ?? false;
    view.lags = server.lags;
    const { machine } = replica.state;
    if (machine.view !== undefined) view.machine = machine.view();
    return view;
  });
}
