/** Answers the lock requests of clients from a table. Shared by a single server and the primary of a replicated lock. */
import type { Host } from '../host.ts';
import { expiryTimer } from './expiry-timer.ts';
import { assertTtl } from './lease.ts';
import { type LockRequests, lockRequests } from './messages.ts';
import type { LockTable } from './table.ts';

/** In what the servers that serve locks differ. */
export interface Service {
  readonly table: LockTable;
  /** The clock that locks expire by, in milliseconds. */
  readonly now: () => number;
  /** The longest time to live that is granted, in milliseconds. */
  readonly ttlMax: number;
  /** @throws Refused this server cannot serve the request at the moment */
  readonly assertServing: (request: keyof LockRequests) => void;
  /** Resolves once a change is safe enough to be reported to the client. */
  readonly commit: () => Promise<void>;
  /** Resolves once it is certain that no other server has changed a lock since. */
  readonly confirm: () => Promise<void>;
}

/** How many owners a server remembers after they have released their locks. */
const departedMax = 1000;

/** @returns a function to call after the table has been replaced, so that its locks expire */
export function serveLocks(host: Host<LockRequests>, service: Service): () => void {
  const { table, now, ttlMax, assertServing, commit, confirm } = service;
  const scheduleExpiry = expiryTimer(
    host.clock,
    () => (table.dueMs === null ? null : table.dueMs - now()),
    () => table.purge(now()),
  );
  const finished = async (isChanged: boolean): Promise<boolean> => {
    scheduleExpiry();
    if (isChanged) await commit();
    return isChanged;
  };

  /** Owners that have released their lock or stopped waiting for it, the earliest first. */
  const departed = new Set<string>();

  host.accept(lockRequests);
  host.on('acquire', async (ask) => {
    assertServing('acquire');
    if (ask.ttlMs !== null) assertTtl(ask.ttlMs, ttlMax);
    // The request is a copy, or was overtaken by the release. It would lock the key for a whole ttl, and no one would hold it.
    if (departed.has(ask.owner)) return null;
    const grant = table.acquire(ask, now(), host.clock.now());
    await finished(grant !== null);
    return grant;
  });
  host.on('renew', async (ask) => {
    assertServing('renew');
    assertTtl(ask.ttlMs, ttlMax);
    return finished(table.renew(ask, now()));
  });
  host.on('release', async (ask) => {
    assertServing('release');
    departed.add(ask.owner);
    if (departed.size > departedMax) departed.delete(departed.values().next().value!);
    return finished(table.release(ask, now()));
  });
  host.on('forceUnlock', async ({ key }) => {
    assertServing('forceUnlock');
    const isUnlocked = table.forceUnlock(key, now());
    if (isUnlocked) host.log('lock removed by force', { key });
    return finished(isUnlocked);
  });
  host.on('info', async ({ key }) => {
    assertServing('info');
    await confirm();
    return table.info(key, now(), host.clock.now());
  });
  return scheduleExpiry;
}
