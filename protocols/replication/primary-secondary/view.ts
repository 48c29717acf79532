/** What invariants, reports and operators may see of a server. */
import type { VoteView } from '../../election/vote.ts';
import type { Host, HostId } from '../../host.ts';
import type { Configuration } from '../../log/entry.ts';
import type { Lag } from '../../log/lag.ts';
import type { Replica } from '../../log/replica.ts';
import type { Countdown } from '../../log/silence.ts';
import { type Live, type ReplicaView, replicaView, updateReplicaView } from '../../log/view.ts';
import type { QuorumSizes } from '../../quorum.ts';
import type { Statistics } from './statistics.ts';

export type ServerRole = 'primary' | 'secondary';

/** The state that a server of `primarySecondary` exposes to invariants, reports and `world.exposed`. */
export interface PrimarySecondaryView extends ReplicaView {
  readonly role: ServerRole;
  /** Identifies the incarnation of the server. */
  readonly incarnation: number;
  /** The latest promised epoch that survives a crash. */
  readonly epoch: number;
  /** The epoch of the primary that it follows, or is; null until it has heard of one since its boot. */
  readonly follows: number | null;
  readonly primary: HostId | null;
  /** Whether it would refuse a failover, because a primary may still be there. */
  readonly hearsPrimary: boolean;
  /** The coordinator to which it last gave its promise since the boot, with the epoch as `term`. */
  readonly voted: VoteView | null;
  /** The latest configuration in the log, committed or not. */
  readonly configuration: Configuration;
  readonly statistics: Statistics;
  /** For a secondary, acknowledged entries that it has not applied; for a primary, the most entries that a secondary lacks. */
  readonly lag: number;
  /** For a primary, how far each secondary is behind. */
  readonly secondaries: Readonly<Record<HostId, Lag>>;
  /** For a primary, how much of its log each secondary has stored, as far as it knows; null for others. */
  readonly stored: ReadonlyMap<HostId, { readonly storedTo: number }> | null;
  /** For a primary that may answer reads alone, the secondaries on which its lease relies; null otherwise. */
  readonly leasedFrom: readonly HostId[] | null;
  /** A write is what it takes to become primary, and a read what it takes to acknowledge an entry: they must overlap. */
  readonly quorums: QuorumSizes;
}

/** The server as the view sees it. */
interface Seen {
  readonly host: Pick<Host, 'expose' | 'peers'>;
  readonly role: ServerRole;
  readonly incarnation: number;
  readonly durableEpoch: number;
  readonly follows: number;
  readonly primaryId: HostId | null;
  readonly hearsPrimary: boolean;
  readonly voted: VoteView | null;
  readonly replica: Replica;
  readonly countdown: Countdown | undefined;
  readonly statistics: Statistics;
  readonly lag: number;
  readonly lags: Readonly<Record<HostId, Lag>>;
  readonly primary: {
    readonly secondaries: PrimarySecondaryView['stored'];
    readonly leasedFrom: readonly HostId[] | null;
  } | null;
  quorumSizes(): QuorumSizes;
}

export function exposeView(server: Seen): void {
  const { replica, statistics, incarnation } = server;
  const shown = replicaView(replica, () => (server.role === 'primary' ? undefined : server.countdown?.()));
  const view: Live<PrimarySecondaryView> & typeof shown = {
    ...shown,
    role: server.role,
    incarnation,
    epoch: 0,
    follows: null,
    primary: null,
    hearsPrimary: true,
    voted: null,
    statistics,
    lag: 0,
    secondaries: {},
    stored: null,
    leasedFrom: null,
    configuration: replica.configuration,
    quorums: server.quorumSizes(),
  };
  server.host.expose(() => {
    updateReplicaView(view, replica);
    view.role = server.role;
    view.epoch = server.durableEpoch;
    view.follows = server.follows || null;
    view.primary = server.primaryId;
    view.hearsPrimary = server.hearsPrimary;
    view.voted = server.voted;
    view.lag = server.lag;
    view.secondaries = server.lags;
    view.stored = server.primary?.secondaries ?? null;
    view.leasedFrom = server.primary?.leasedFrom ?? null;
    if (view.configuration !== replica.configuration) {
      view.configuration = replica.configuration;
      view.quorums = server.quorumSizes();
    }
    return view;
  });
}
