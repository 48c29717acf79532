/** Clients of a primary and its secondaries. */
import { clientKind } from '../../clients.ts';
import type { VersionedClient } from '../../consistency.ts';
import type { Host, HostId } from '../../host.ts';
import type { LeaderClient } from '../../log/leader-watch.ts';
import { leveledClient } from '../../log/leveled.ts';
import { LeaderRoute } from '../../log/route.ts';
import { type StoreStatus, statusOf } from '../../status.ts';
import type { PrimarySecondaryWire } from './messages.ts';
import { effective, offeredTo, type PrimarySecondaryOptions, usualLevel } from './options.ts';
import type { Rules } from './rules.ts';
import type { ServerStatus } from './statistics.ts';

/** What the servers of `primarySecondary` report, and which of them is primary. */
export interface ClusterStatus extends StoreStatus<ServerStatus> {
  /** The primary of the latest epoch; null if no server that replies knows one. */
  readonly primary: HostId | null;
  readonly epoch: number;
}

/** A map on a primary and its secondaries, for applications and operators. */
export interface PrimaryClient extends VersionedClient, LeaderClient {
  /** Asks all servers. */
  status(): Promise<ClusterStatus>;
  /**
   * Makes a server primary. The former primary hands over if it is up, and no acknowledged write is lost that an automatic failover
   * would keep. Resolves when the server is primary, or if it already was.
   *
   * @throws Refused the server is not a member
   * @throws TimedOut it may still become primary; if not, there may be another one than before, or none
   */
  promote(server: HostId): Promise<void>;
}

/**
 * Clients of a primary and its secondaries.
 *
 * @example
 * import { primaryClients, primarySecondary } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/vitest';
 *
 * const options = { failover: 'manual' };
 * simulate('an operator replaces the primary', { protocol: primarySecondary, options }, (world) =>
 *   world.use(primaryClients, async (store) => {
 *     store.onLeader((server, epoch) => console.log(`${server} is primary in epoch ${epoch}`));
 *     await store.put('x', 1);
 *     await store.promote('n2');
 *     const { servers } = await store.status();
 *     console.log(servers.n2?.secondaries.n3?.lagMs, 'ms behind');
 *   }),
 * );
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
