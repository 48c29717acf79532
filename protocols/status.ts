/** What the servers of a store say of themselves, in one reply. */
import { answerOf } from './calls.ts';
import { clientKind } from './clients.ts';
import type { Host, HostId } from './host.ts';

/** What a server replies. The statistics count since its boot. */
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
  /** Null for servers that did not reply within `attemptTimeout`. */
  readonly servers: Readonly<Record<HostId, S | null>>;
  /** The sums over all servers that replied. */
  readonly statistics: Readonly<Record<string, number>>;
}

/** Asks the servers of a store how they are doing. */
export interface StatusClient<S extends ServerReport = ServerReport> {
  /** Asks all servers. */
  status(): Promise<StoreStatus<S>>;
}

/**
 * Clients of all replicated stores.
 *
 * @example
 * import { multiPrimary, statusClients } from 'skerry/protocols/replication';
 * import { simulate } from 'skerry/vitest';
 *
 * simulate('conflicts are counted', { protocol: multiPrimary }, (world) =>
 *   world.use(statusClients, async (store) => {
 *     const { statistics, servers } = await store.status();
 *     console.log(statistics.conflicts, 'conflicts; n1:', servers.n1?.statistics);
 *   }),
 * );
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
