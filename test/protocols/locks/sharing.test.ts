/** Shared locks, semaphores and elections. */
import { describe, expect, test } from 'vitest';
import { blockerOf, type QueueEntry } from '../../../protocols/locks/coordination/queue.ts';
import { elect, leaderOf } from '../../../protocols/locks/election.ts';
import type { LockOptions } from '../../../protocols/locks/main.ts';
import { type Part, play } from './lab.ts';

/** Holds the key for 100 ms from a given time, and returns when it got it. */
const holds =
  (atMs: number, options: LockOptions) =>
  async ({ locks, host, sim }: Part): Promise<number> => {
    // Finding the leader and opening a session could change the order of the requests.
    await locks.using(host.id, async () => {});
    await host.clock.sleep(1000 + atMs - sim.now);
    return locks.using(
      'a',
      async () => {
        const gotMs = sim.now - 1000;
        await host.clock.sleep(100);
        return Math.floor(gotMs / 100);
      },
      { fair: true, ...options },
    );
  };

describe.each(['coordination', 'raft', 'single-node'] as const)('a lock in %s', (protocol) => {
  // Requests are 10 ms apart, so a slow packet or sync would change their order.
  const setting = {
    protocol,
    options: { retryDelay: 5 },
    network: { latency: '1ms' },
    disk: { sync: '1ms' },
  };

  test('is shared by readers, and a writer waits for all of them', async () => {
    const reader = { shared: true };
    const turns = await play(setting, holds(0, reader), holds(10, reader), holds(20, {}), holds(30, reader));
    expect(turns).toEqual([0, 0, 1, 2]);
  });

  test('without a fair queue, readers get in before a waiting writer', async () => {
    const reader = { shared: true, fair: false };
    const turns = await play(
      setting,
      ...[holds(0, reader), holds(10, { fair: false, retryDelay: 5 }), holds(50, reader)],
    );
    expect([turns[0], turns[2]]).toEqual([0, 0]);
    expect(turns[1]).toBeGreaterThan(0);
  });

  test('has as many holders as its limit', async () => {
    const permit = { limit: 2 };
    const turns = await play(
      setting,
      holds(0, permit),
      holds(10, permit),
      holds(20, permit),
      holds(30, permit),
    );
    expect(turns).toEqual([0, 0, 1, 1]);
  });

  test('tells others what its holder has stated', async () => {
    await play(setting, async ({ locks }) => {
      await locks.acquire('a', { metadata: 'nightly backup' });
      expect(await locks.info('a')).toMatchObject({ metadata: 'nightly backup' });
    });
  });
});

test('other lock services refuse shared locks instead of granting exclusive ones', async () => {
  await play({ protocol: 'redlock' }, async ({ locks }) => {
    await expect(locks.acquire('a', { shared: true })).rejects.toMatchObject({ name: 'Refused' });
  });
});

test('each waiting client watches a single place, except those of a semaphore', () => {
  const place = (token: number, isShared: boolean, limit: number | null = null): QueueEntry => ({
    name: `locks/a/${token}`,
    owner: String(token),
    token,
    isShared,
    limit,
    metadata: null,
    askedAt: 0,
  });
  const [writer, reader] = [place(9, false), place(9, true)];
  const before = [place(1, true), place(2, false), place(3, true)];
  expect(blockerOf(before, writer)).toBe('locks/a/3');
  expect(blockerOf(before, reader)).toBe('locks/a/2');
  expect(blockerOf([place(1, true)], reader)).toBeUndefined();
  expect(blockerOf(before, place(9, false, 3))).toBe('locks/a/');
  expect(blockerOf(before, place(9, false, 4))).toBeUndefined();
});

describe.each(['raft', 'coordination'] as const)('an election by lease on locks/%s', (protocol) => {
  test('has one leader after another, with higher terms', async () => {
    const terms: (number | null)[] = [];
    const candidate = ({ locks, host }: Part) =>
      elect(locks, 'schedulers', host.id, async (_, term) => {
        terms.push(term);
        expect(await leaderOf(locks, 'schedulers')).toEqual({ candidate: host.id, term });
      });
    await play({ protocol }, candidate, candidate, candidate);
    expect(terms).toHaveLength(3);
    expect(terms).toEqual([...terms].sort((left, right) => left! - right!));
  });

  test('replaces a leader that freezes, and makes it stop', async () => {
    const frozen = async ({ locks, host, pause }: Part) => {
      const work = elect(locks, 'schedulers', host.id, (signal) => {
        pause(host.id, 3000);
        return host.clock.sleep(5000, { signal });
      });
      await expect(work).rejects.toMatchObject({ name: 'TimedOut' });
      return host.clock.elapsed();
    };
    const next = async ({ locks, host }: Part) => {
      await host.clock.sleep(1000);
      return elect(locks, 'schedulers', host.id, async () => host.clock.elapsed());
    };
    const [stoppedMs, replacedMs] = await play({ protocol }, frozen, next);
    expect(replacedMs).toBeLessThan(2500);
    expect(stoppedMs).toBeLessThan(3500);
  });
});
