/** What invariants, reports and operators may see of a server. */

import type { Configuration } from '../../building-blocks/log/entry.ts';
import type { Lag } from '../../building-blocks/log/lag.ts';
import type { Replica } from '../../building-blocks/log/replica.ts';
import { reportReplica } from '../../building-blocks/log/report.ts';
import type { Countdown } from '../../building-blocks/log/silence.ts';
import {
  type Live,
  type ReplicaView,
  replicaView,
  updateReplicaView,
} from '../../building-blocks/log/view.ts';
import type { QuorumSizes } from '../../building-blocks/quorum.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import { storeContract } from '../../contracts/store.ts';
import type { Host, HostId } from '../../host.ts';
import type { Statistics } from './statistics.ts';

export type ServerRole = 'primary' | 'secondary';

/** The state that a server of `primarySecondary` exposes to invariants, reports and `sim.exposed`. */
export interface PrimarySecondaryView extends ReplicaView {
  readonly role: ServerRole;
  /** Identifies the incarnation of the server. */
  readonly incarnation: number;
  /** The latest promised epoch that survives a crash. */
  readonly epoch: number;
  /**
   * The epoch of the primary that the server follows, or its own epoch if it is the primary. After a boot, this is `null` until
   * the server hears of a primary.
   */
  readonly follows: number | null;
  readonly primary: HostId | null;
  /** Whether the server would refuse a failover because a primary may still be running. */
  readonly hearsPrimary: boolean;
  /** The epoch of the last promise that the server has given since it booted, or 0. */
  readonly promised: number;
  /** The latest configuration in the log, committed or not. */
  readonly configuration: Configuration;
  readonly statistics: Statistics;
  /**
   * On a secondary, the number of acknowledged entries that it has not applied. On a primary, the largest number of entries that
   * any secondary is missing.
   */
  readonly lag: number;
  /** For a primary, how far each secondary is behind. */
  readonly secondaries: Readonly<Record<HostId, Lag>>;
  /** On a primary, how much of the log each secondary is known to have stored. This is `null` on other servers. */
  readonly stored: ReadonlyMap<HostId, { readonly storedTo: number }> | null;
  /** On a primary that can serve reads on its own, the secondaries that its lease relies on. Otherwise, this is `null`. */
  readonly leasedFrom: readonly HostId[] | null;
  /**
   * The quorum sizes. Here, the write quorum is the one needed to become primary, and the read quorum is the one needed to
   * acknowledge an entry. The two must overlap.
   */
  readonly quorums: QuorumSizes;
}

export const primarySecondaryView = viewKind<PrimarySecondaryView>('primary-secondary');

/** The server as the view sees it. */
interface Seen {
  readonly host: Pick<Host, 'expose' | 'report' | 'peers'>;
  readonly role: ServerRole;
  readonly incarnation: number;
  readonly durableEpoch: number;
  readonly follows: number;
  readonly primaryId: HostId | null;
  readonly hearsPrimary: boolean;
  readonly promised: number;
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
    promised: 0,
    statistics,
    lag: 0,
    secondaries: {},
    stored: null,
    leasedFrom: null,
    configuration: replica.configuration,
    quorums: server.quorumSizes(),
  };
  primarySecondaryView.mark(view);
  // After a restart a secondary follows no primary, and its snapshot may be from any epoch that it has promised.
  reportReplica(server.host, replica, () => ({
    term: server.follows || server.durableEpoch,
    isLeader: server.role === 'primary',
  }));
  server.host.report(storeContract, () => ({ type: 'sizes', ...server.quorumSizes() }));
  server.host.expose(() => {
    updateReplicaView(view, replica);
    view.role = server.role;
    view.epoch = server.durableEpoch;
    view.follows = server.follows || null;
    view.primary = server.primaryId;
    view.hearsPrimary = server.hearsPrimary;
    view.promised = server.promised;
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
