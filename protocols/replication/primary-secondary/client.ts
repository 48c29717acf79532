/** Clients of a primary and its secondaries. */

import type { VersionedClient } from '../../building-blocks/consistency.ts';
import type { LeaderClient } from '../../building-blocks/log/leader-watch.ts';
import { leveledClient } from '../../building-blocks/log/leveled.ts';
import { LeaderRoute } from '../../building-blocks/log/route.ts';
import { type StoreStatus, statusOf } from '../../building-blocks/status.ts';
import { clientKind } from '../../clients.ts';
import type { Host, HostId } from '../../host.ts';
import type { PrimarySecondaryWire } from './messages.ts';
import { effective, offeredTo, type PrimarySecondaryOptions, usualLevel } from './options.ts';
import type { Rules } from './rules.ts';
import type { ServerStatus } from './statistics.ts';

/** What the servers of `primarySecondary` report, and which of them is primary. */
export interface ClusterStatus extends StoreStatus<ServerStatus> {
  /** The primary for the latest epoch, or `null` if no responding server knows of one. */
  readonly primary: HostId | null;
  readonly epoch: number;
}

/** A client for a primary-secondary store, with methods for both applications and operators. */
export interface PrimaryClient extends VersionedClient, LeaderClient {
  /** Requests the status of every server. */
  status(): Promise<ClusterStatus>;
  /**
   * Promotes a server to primary. Resolves once the server is primary, or if it already was.
   *
   * If the old primary is up, it hands over. A promotion preserves every acknowledged write that an automatic failover would
   * preserve.
   *
   * @throws Refused if the server is not a member.
   * @throws TimedOut if the outcome is unknown. The server may still become primary. If it does not, the cluster may have a
   *   different primary than before, or none at all.
   */
  promote(server: HostId): Promise<void>;
}

/**
 * The client kind for primary-secondary replication. Use it with `sim.use` or in a workload to get a `PrimaryClient`.
 *
 * @example
 * import { primaryClients, primarySecondary } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * const options = { failover: 'manual' };
 * test('an operator replaces the primary', () =>
 *   simulate({ scenario: { protocol: primarySecondary, options }, faults: [] }, (sim) =>
 *     sim.use(primaryClients, async (store) => {
 *       store.onLeader((server, epoch) => console.log(`${server} is primary in epoch ${epoch}`));
 *       await store.put('x', 1);
 *       await store.promote('n2');
 *       const { servers } = await store.status();
 *       console.log(servers.n2?.secondaries.n3?.lagMs, 'ms behind');
 *     }),
 *   ));
 */
export const primaryClients = clientKind<PrimaryClient>('primary');

export function primarySecondaryClient(
  host: Host<PrimarySecondaryWire>,
  servers: readonly HostId[],
  given: PrimarySecondaryOptions,
  { tokenAfter }: Rules,
): PrimaryClient {
  const options = effective(given);
  const { attemptTimeout, requestTimeout } = options;
  const levels = { offered: offeredTo(options), usual: usualLevel(options) };
  const route = new LeaderRoute(host, servers, options);
  return {
    ...leveledClient(host, servers, options, { ...levels, tokenAfter }, route),
    async status() {
      const status = await statusOf(host, servers, attemptTimeout);
      let latest = { epoch: 0, primary: null as HostId | null };
      for (const server of Object.values(status.servers))
        if (server?.primary && server.epoch > latest.epoch) latest = server;
      return { ...status, primary: latest.primary, epoch: latest.epoch };
    },
    async promote(server) {
      // The server tries for one requestTimeout.
      await host.call(server, 'appoint', null, { timeoutMs: 2 * requestTimeout });
      route.leads(server);
    },
  };
}
