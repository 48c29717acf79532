/**
 * Tests the host contract with a lock whose holder is paused for longer than its lease, and with the fencing token that
 * keeps it out (Gray and Cheriton 1989; Kleppmann 2016, "How to do distributed locking").
 */
import { type Host, Refused } from '../../protocols/host.ts';

export const leaseMs = 150;
/** Runs between the holder's check of its lease and its write. The test must pause the holder within this time. */
export const workMs = 100;

export type LeaseWire = {
  acquire(ask: null): { token: number; leaseMs: number };
  /** The holder has checked its lease, and will write when its work is done. */
  begin(ask: null): void;
  write(ask: { token: number; value: string }): void;
  /** Every accepted write, in order. */
  written(ask: null): { token: number; value: string }[];
};

/** n1: grants the lock to one host at a time, for the length of the lease. */
export function lockServer(host: Host<LeaseWire>): void {
  let token = 0;
  let until = Number.NEGATIVE_INFINITY;
  let holder = '';
  host.expose(() => ({ holder, token }));
  host.on('acquire', (_, from) => {
    const isFree = host.clock.elapsed() >= until;
    // A repeated request from the holder returns the same grant.
    if (!isFree && from !== holder) throw new Refused(`held by ${holder}`);
    if (isFree) {
      token += 1;
      until = host.clock.elapsed() + leaseMs;
      holder = from;
    }
    return { token, leaseMs };
  });
}

/** n2: the resource that the lock protects. */
export const store = (isFenced: boolean) => (host: Host<LeaseWire>) => {
  const written: { token: number; value: string }[] = [];
  let tokenMax = 0;
  let hasBegun = false;
  host.expose(() => ({ tokenMax, hasBegun, writes: written.length }));
  host.on('begin', () => {
    hasBegun = true;
  });
  host.on('write', ({ token, value }) => {
    if (isFenced && token < tokenMax) throw new Refused(`token ${token} is older than ${tokenMax}`);
    tokenMax = Math.max(tokenMax, token);
    // The network can duplicate a write.
    if (!written.some((write) => write.token === token && write.value === value))
      written.push({ token, value });
  });
  host.on('written', () => [...written]);
};

/** Retries until the lock is granted. The lease counts from before the request. */
export async function acquire(host: Host<LeaseWire>): Promise<{ token: number; holds: () => boolean }> {
  for (;;) {
    const asked = host.clock.elapsed();
    try {
      const grant = await host.call('n1', 'acquire', null, { timeoutMs: 50 });
      return { token: grant.token, holds: () => host.clock.elapsed() < asked + grant.leaseMs };
    } catch {
      await host.clock.sleep(10);
    }
  }
}

/** Retries until the store has heard that the work begins. It may still be booting. */
const begin = (host: Host<LeaseWire>): Promise<unknown> =>
  host.call('n2', 'begin', null, { timeoutMs: 50 }).catch(() => host.clock.sleep(10).then(() => begin(host)));

/**
 * c2: acquires the lock and writes while holding it. Like a careful client, it checks its lease before
 * every write.
 */
export async function holder(host: Host<LeaseWire>): Promise<void> {
  const lock = await acquire(host);
  let isHolding = true;
  host.expose(() => ({ isHolding, token: lock.token }));
  for (let round = 1; lock.holds(); round += 1) {
    await begin(host);
    await host.clock.sleep(workMs);
    const value = `${host.id} ${round}`;
    await host.call('n2', 'write', { token: lock.token, value }, { timeoutMs: 1000 }).catch((error) => {
      host.log('write refused', { message: String(error) });
    });
  }
  isHolding = false;
}
