/** Locks between the tasks of one host. */
import { describe, expect, test } from 'vitest';
import { type Host, Refused } from '../../../protocols/host.ts';
import { LeaseClient } from '../../../protocols/locks/client.ts';
import { localLocks } from '../../../protocols/locks/local/backend.ts';
import { type LocalTasks, localTasks } from '../../../protocols/locks/local/tasks.ts';
import { localLock } from '../../../protocols/locks/main.ts';
import { type LockRules, soundRules } from '../../../protocols/locks/rules.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { simulatedLab } from '../../contract/simulated.ts';

const defaults = defaultsOf(localLock.options);

const clockOf = ({ clock }: Host): Host['clock'] => ({
  now: () => clock.now(),
  elapsed: () => clock.elapsed(),
  interval: () => clock.interval(),
  sleep: (ms, options) => clock.sleep(ms, options),
  after: (ms, task) => clock.after(ms, task),
});

interface Tasks extends LocalTasks {
  readonly host: Host;
}

/** Runs a test on one host with any number of tasks. */
function onOneHost(act: (tasks: Tasks) => Promise<void>, replaced: Partial<LockRules> = {}): Promise<void> {
  const rules = { ...soundRules, ...replaced };
  return simulatedLab('tasks').play({}, async (host) => {
    await act({ host: host as never, ...localTasks(host as never, defaults, rules) });
  });
}

test('a waiting task is woken as soon as the key is free', () =>
  onOneHost(async ({ host, task }) => {
    const [left, right] = [task(), task()];
    const lock = await left.acquire('a');
    const next = right.acquire('a', { fair: true, retryDelay: 500 });
    await host.clock.sleep(10);
    await left.release(lock);
    const from = host.clock.elapsed();
    expect((await next).token).toBe(lock.token! + 1);
    expect(host.clock.elapsed() - from).toBeLessThan(1);
  }));

test('a waiting task is woken when the lock expires, after the holder has been notified', () =>
  onOneHost(async ({ task }) => {
    const lock = await task().acquire('a', { ttl: 100 });
    const next = await task().acquire('a', { fair: true, retryDelay: 2000 });
    expect(lock.signal.aborted).toBe(true);
    expect(next.remaining()).toBeGreaterThan(0);
  }));

test('tasks get the lock in the order in which they asked', () =>
  onOneHost(async ({ host, task }) => {
    const order: number[] = [];
    const turn = (number: number) =>
      task().using(
        'a',
        async () => {
          order.push(number);
          await host.clock.sleep(5);
        },
        { fair: true },
      );
    await Promise.all([0, 1, 2, 3, 4, 5].map(turn));
    expect(order).toEqual([0, 1, 2, 3, 4, 5]);
  }));

test('tasks keep their places in the queue while the whole host is paused for longer than any ttl', () =>
  simulatedLab('tasks').play({}, async (host) => {
    const given = host as unknown as Host;
    let sleptMs = 0;
    const clock = { ...clockOf(given), elapsed: () => given.clock.elapsed() + sleptMs };
    const { task } = localTasks({ id: host.id, clock, random: given.random, log: () => {} }, defaults);
    const holder = await task().acquire('a', { ttl: 40, autoRenew: true });
    const order: number[] = [];
    const turn = async (number: number) => {
      const lock = await task().acquire('a', { fair: true, ttl: 40 });
      order.push(number);
      await task().release(lock);
    };
    const turns = [0, 1, 2, 3, 4, 5].map(turn);
    await given.clock.sleep(100);
    sleptMs = 1000;
    await Promise.all(turns);
    expect(holder.remaining()).toBe(0);
    expect(order).toEqual([0, 1, 2, 3, 4, 5]);
  }));

test('automatic renewals use the ttl requested last, even if an earlier renewal is answered later', () =>
  simulatedLab('tasks').play({}, async (host) => {
    const given = host as unknown as Host;
    const shared = localLocks(given, soundRules);
    const backend = {
      ...shared,
      async renew(ask: Parameters<typeof shared.renew>[0]) {
        await given.clock.sleep(ask.ttlMs === 500 ? 100 : 10);
        return shared.renew(ask);
      },
    };
    const locks = new LeaseClient(given, backend, defaults, soundRules);
    const lock = await locks.acquire('a', { ttl: 500 });
    const automatic = locks.renew(lock);
    await given.clock.sleep(1);
    await locks.renew(lock, 1000);
    await automatic;
    expect(lock.ttl).toBe(1000);
  }));

test('tasks have different owner names even if their random parts are equal', () =>
  simulatedLab('tasks').play({}, async (host) => {
    const given = host as unknown as Host;
    const same = { id: host.id, clock: given.clock, random: { ...given.random, below: () => 7 } };
    const { task } = localTasks({ ...same, log: () => {} }, defaults);
    const [left, right] = [task(), task()];
    expect(await left.tryAcquire('a')).not.toBeNull();
    expect(await right.tryAcquire('a')).toBeNull();
  }));

test('a holder is notified before another task gets the key, even if the clock advances in between', () =>
  simulatedLab('tasks').play({}, async (host) => {
    const given = host as unknown as Host;
    let extraMs = 0;
    // Like a real clock, each reading is later than the one before.
    const elapsed = () => {
      extraMs += 0.01;
      return given.clock.elapsed() + extraMs;
    };
    const clock = { ...clockOf(given), elapsed };
    const { task } = localTasks({ id: host.id, clock, random: given.random, log: () => {} }, defaults);
    for (let attempt = 0; attempt < 40; attempt++) {
      const key = `k${attempt}`;
      const lock = await task().acquire(key, { ttl: 10 });
      // The host is busy until about the time when the lock expires.
      extraMs += 10 - 0.01 * attempt;
      const next = await task().tryAcquire(key, { ttl: 10 });
      expect(next === null || lock.signal.aborted, `attempt ${attempt}`).toBe(true);
    }
  }));

test('reentrant: a task can acquire its own lock again, and must release it as often', () =>
  onOneHost(async ({ task }) => {
    const [left, right] = [task(), task()];
    const lock = await left.acquire('a');
    const inner = await left.acquire('a', { reentrant: true });
    await left.release(inner);
    expect(await right.tryAcquire('a', { reentrant: true })).toBeNull();
    await left.release(lock);
    expect(await right.tryAcquire('a')).not.toBeNull();
  }));

describe('two tasks that need the same two keys in opposite order', () => {
  const both = async ({ host, task }: Tasks) => {
    const work = async (keys: string[]) => {
      const locks = task();
      const all = await locks.acquireAll(keys, { fair: true, autoRenew: true });
      await host.clock.sleep(10);
      for (const lock of all) void locks.release(lock);
    };
    const ends = await Promise.allSettled([work(['a', 'b']), work(['b', 'a'])]);
    return ends.map(({ status }) => status);
  };

  test('do not deadlock (Coffman et al. 1971)', () =>
    onOneHost(async (tasks) => {
      expect(await both(tasks)).toEqual(['fulfilled', 'fulfilled']);
    }));

  test('would deadlock without lock ordering', () =>
    onOneHost(
      async (tasks) => {
        expect(await both(tasks)).toContain('rejected');
      },
      { lockingOrder: (keys) => [...keys], assertLockingOrder: () => {} },
    ));

  test('an earlier key is refused immediately, even while the task is still waiting for the later one', () =>
    onOneHost(async ({ task }) => {
      const [left, right] = [task(), task()];
      const held = await right.acquire('b', { autoRenew: true });
      const waiting = left.acquire('b');
      await expect(left.acquire('a')).rejects.toThrow(Refused);
      await right.release(held);
      expect((await waiting).key).toBe('b');
    }));
});

test('forceUnlock notifies the holder', () =>
  onOneHost(async ({ task }) => {
    const lock = await task().acquire('a');
    expect(await task().forceUnlock('a')).toBe(true);
    expect(lock.signal.aborted).toBe(true);
    expect(await task().info('a')).toBeNull();
    expect(await task().forceUnlock('a')).toBe(false);
  }));

test('info returns the holder, its token and both times', () =>
  onOneHost(async ({ host, task }) => {
    const lock = await task().acquire('a', { ttl: 100 });
    const at = host.clock.now();
    await host.clock.sleep(40);
    const info = (await task().info('a'))!;
    expect(info).toMatchObject({ key: 'a', owner: lock.owner, token: lock.token });
    expect(info.ttl).toBeCloseTo(60, 0);
    expect(info.acquiredAt).toBeCloseTo(at, 0);
    expect(info.expiresAt).toBeCloseTo(at + 100, 0);
  }));
