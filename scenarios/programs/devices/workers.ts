/**
 * A service for the readings of devices, composed of skerry's protocols. The workers elect a leader, which assigns each device
 * to one of them by consistent hashing. That worker counts the readings of the device under a lock, and puts the latest one into
 * the distributed cache, from which any worker serves it.
 */
import { type Host, type HostId, isCallError, Refused } from 'skerry/host';
import { cacheClients, type KvClient, kvClients } from 'skerry/protocols/caching';
import { elect, lockClients } from 'skerry/protocols/locks';
import { ring } from 'skerry/protocols/placement';

export type Reading = { readonly device: string; readonly value: number };
/** The workers that the leader of `term` has found alive. */
type Assignment = { readonly term: number; readonly workers: readonly HostId[] };

export type WorkerWire = {
  /** From a client to any worker. The reply is the number of this reading among those of its device. */
  report(reading: Reading): number;
  /** From that worker to the one to which the device is assigned. */
  record(reading: Reading): number;
  latest(request: { readonly device: string }): number | null;
  assign(assignment: Assignment): null;
};

/** Changes a count from the value that was read. Resolves to false if the count was another one by then. */
export type Increment = (store: KvClient, key: string, from: number | null) => Promise<boolean>;

/** A lock expires while its holder is paused, so the write must check for itself that nobody else has counted meanwhile. */
export const incrementIfUnchanged: Increment = (store, key, from) => store.cas(key, from, (from ?? 0) + 1);

const assignEveryMs = 200;

export async function worker(host: Host<WorkerWire>, increment: Increment): Promise<void> {
  const { locks } = lockClients.connect(host, 'locks');
  const cache = cacheClients.connect(host, 'cache');
  const store = kvClients.connect(host, 'cache');
  let assignment: Assignment = { term: 0, workers: [] };
  let owners = ring(16)([]);

  host.on('assign', (next) => {
    // A leader that has been replaced may not know it yet.
    if (next.term < assignment.term) throw new Refused(`term ${next.term} is over`);
    if (String(next.workers) !== String(assignment.workers)) {
      owners = ring(16)(next.workers.map((id) => ({ id, weight: 1 })));
    }
    assignment = next;
    return null;
  });
  host.on('report', (reading) => {
    const [owner] = owners.owners(reading.device, 1);
    if (owner === undefined) throw new Refused('no leader has assigned the devices yet');
    return host.call(owner, 'record', reading, { timeoutMs: 1000 });
  });
  // While workers come and go, two of them may believe that a device is theirs.
  host.on('record', ({ device, value }) =>
    locks.using(device, async () => {
      host.log('device locked', { device });
      const count = (await store.get(`${device}/count`)) as number | null;
      if (!(await increment(store, `${device}/count`, count)))
        throw new Refused(`the lock on ${device} was lost`);
      await cache.set(`${device}/latest`, value, { ttl: 500 });
      return (count ?? 0) + 1;
    }),
  );
  host.on('latest', async ({ device }) => (await cache.get(`${device}/latest`)) as number | null);
  host.expose(() => assignment);

  for (;;) {
    await elect(locks, 'leader', host.id, (signal, term) => lead(host, term!, signal)).catch(ignoreCallError);
    await host.clock.sleep(assignEveryMs);
  }
}

/** Tells all workers, again and again, which of them answered the last time. */
async function lead(host: Host<WorkerWire>, term: number, signal: AbortSignal): Promise<void> {
  host.log('leader elected', { term });
  let workers = host.peers;
  while (!signal.aborted) {
    const tell = (id: HostId) =>
      host
        .call(id, 'assign', { term, workers }, { timeoutMs: assignEveryMs })
        .then(() => id, ignoreCallError);
    workers = (await Promise.all(host.peers.map(tell))).filter((id) => id !== undefined);
    await host.clock.sleep(assignEveryMs);
  }
}

function ignoreCallError(error: unknown): undefined {
  if (!isCallError(error)) throw error;
}
