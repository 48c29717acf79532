import type { Host } from '../../host.ts';
import type { Backend } from '../backend.ts';
import { expiryTimer } from '../expiry-timer.ts';
import type { LockRules } from '../rules.ts';
import { LockTable, type TableState } from '../table.ts';

/** Locks shared by the tasks of one machine. They are lost when the process ends, together with the tasks. */
export interface LocalLocks extends Backend {
  readonly state: TableState;
}

export function localLocks(host: Pick<Host, 'clock' | 'log'>, rules: LockRules): LocalLocks {
  const { clock } = host;
  const table = new LockTable(rules, { waitersExpire: false });
  /** By key: callbacks of tasks that wait for the key, in order of arrival. */
  const sleepers = new Map<string, Set<() => void>>();
  const wake = (key: string) => {
    for (const resume of sleepers.get(key) ?? []) resume();
  };
  /** By owner. */
  const lossListeners = new Map<string, () => void>();
  const reportLoss = (owner: string) => {
    const listener = lossListeners.get(owner);
    lossListeners.delete(owner);
    listener?.();
  };
  /**
   * Removes expired leases, after notifying their holders: even if the whole machine was paused, a holder learns of its
   * loss before another task gets the key. Returns the time that this was based on. Callers must use it instead of
   * reading the clock again, or another lease might expire unnoticed in between.
   */
  const expire = (): number => {
    const nowMs = clock.elapsed();
    const expired = table.state.locked.filter(({ key }) => table.at(key, nowMs) === undefined);
    for (const { owner } of expired) reportLoss(owner);
    table.purge(nowMs);
    for (const { key } of expired) wake(key);
    return nowMs;
  };
  const leftMs = () => (table.dueMs === null ? null : table.dueMs - clock.elapsed());
  const scheduleExpiry = expiryTimer(clock, leftMs, expire);

  const release: Backend['release'] = async (ask) => {
    lossListeners.delete(ask.owner);
    const wasHeld = table.release(ask, expire());
    wake(ask.key);
    return wasHeld;
  };
  return {
    hasQueue: true,
    async acquire(ask) {
      const grant = table.acquire(ask, expire(), clock.now());
      scheduleExpiry();
      return grant;
    },
    async renew(ask) {
      const isRenewed = table.renew(ask, expire());
      scheduleExpiry();
      return isRenewed;
    },
    release,
    abandon: (ask) => void release(ask),
    onLost: ({ owner }, listener) => void lossListeners.set(owner, listener),
    freed: (key, ms) =>
      new Promise((resolve) => {
        const waiting = sleepers.get(key) ?? new Set();
        sleepers.set(key, waiting);
        const resume = () => {
          waiting.delete(resume);
          if (waiting.size === 0) sleepers.delete(key);
          timer.cancel();
          resolve();
        };
        const timer = clock.after(ms, resume);
        waiting.add(resume);
      }),
    info: async (key) => table.info(key, expire(), clock.now()),
    async forceUnlock(key) {
      const nowMs = expire();
      const lease = table.at(key, nowMs);
      if (lease === undefined) return false;
      host.log('lock removed by force', { key });
      reportLoss(lease.owner);
      table.forceUnlock(key, nowMs);
      wake(key);
      return true;
    },
    get state() {
      return table.state;
    },
  };
}
