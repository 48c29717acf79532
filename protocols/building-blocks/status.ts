/** What the servers of a store say of themselves, in one reply. */

import { clientKind } from '../clients.ts';
import type { Host, HostId } from '../host.ts';
import { answerOf } from './calls.ts';

/** A server's response to a status request. Its statistics cover the time since it last booted. */
export interface ServerReport {
  readonly statistics: object;
}

export type StatusWire<S extends ServerReport> = {
  status(request: null): S;
};

/**
 * What the servers of a store report about themselves. Each replies at its own time, so this is not a consistent
 * snapshot.
 */
export interface StoreStatus<S extends ServerReport = ServerReport> {
  /** Each server's report, or `null` for a server that did not respond within `attemptTimeout`. */
  readonly servers: Readonly<Record<HostId, S | null>>;
  /** The statistics summed over all servers that responded. */
  readonly statistics: Readonly<Record<string, number>>;
}

/** A client that queries the status of a store's servers. */
export interface StatusClient<S extends ServerReport = ServerReport> {
  /** Requests the status of every server. */
  status(): Promise<StoreStatus<S>>;
}

/**
 * The client kind for querying the status of any replicated store. Use it with `sim.use` or in a workload to get a
 * `StatusClient`.
 *
 * @example
 * import { multiPrimary, statusClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('conflicts are counted', () =>
 *   simulate({ scenario: { protocol: multiPrimary }, faults: [] }, (sim) =>
 *     sim.use(statusClients, async (store) => {
 *       const { statistics, servers } = await store.status();
 *       console.log(statistics.conflicts, 'conflicts; n1:', servers.n1?.statistics);
 *     }),
 *   ));
 */
export const statusClients = clientKind<StatusClient>('kv');

/** The reply of each server; null for those that did not reply in time. */
export async function reportsOf<S extends object>(
  host: Host<{ status(request: null): S }>,
  servers: readonly HostId[],
  timeoutMs: number,
): Promise<Readonly<Record<HostId, S | null>>> {
  const ask = async (server: HostId) =>
    [server, (await answerOf(host.call(server, 'status', null, { timeoutMs }))) ?? null] as const;
  return Object.fromEntries(await Promise.all(servers.map(ask)));
}

export async function statusOf<S extends ServerReport>(
  host: Host<StatusWire<S>>,
  servers: readonly HostId[],
  timeoutMs: number,
): Promise<StoreStatus<S>> {
  const reports = await reportsOf(host, servers, timeoutMs);
  return { servers: reports, statistics: sumsOf(Object.values(reports)) };
}

/** The sums of the statistics of all reports. */
export function sumsOf(reports: readonly (ServerReport | null)[]): Record<string, number> {
  const sums: Record<string, number> = {};
  for (const report of reports) {
    for (const [name, count] of Object.entries(report?.statistics ?? {})) {
      sums[name] = (sums[name] ?? 0) + count;
    }
  }
  return sums;
}
