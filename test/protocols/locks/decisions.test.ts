/** The decisions of lock services and their clients, as pure functions. */
import { describe, expect, test } from 'vitest';
import { Refused, TimedOut } from '../../../protocols/host.ts';
import { expiryTimer } from '../../../protocols/locks/expiry-timer.ts';
import { clockMarginMs, retryDelayUs } from '../../../protocols/locks/lease.ts';
import type { LockInfo } from '../../../protocols/locks/lock.ts';
import { assertLockingOrder, lockingOrder } from '../../../protocols/locks/order.ts';
import { holderOf, tally } from '../../../protocols/locks/redlock.ts';
import { isAcknowledged, mustStepDown, nextPrimary } from '../../../protocols/locks/replicated/failover.ts';
import { admits } from '../../../protocols/locks/resource.ts';
import { soundRules } from '../../../protocols/locks/rules.ts';
import { LockTable } from '../../../protocols/locks/table.ts';

const request = (owner: string, ttlMs: number | null = 100) => ({ key: 'a', owner, ttlMs, fair: false });

describe('SET resource_name my_random_value NX PX 30000', () => {
  test('sets the key only if it does not already exist', () => {
    const table = new LockTable(soundRules);
    expect(table.acquire(request('x'), 0, 0)).toEqual({ token: 1 });
    expect(table.acquire(request('y'), 99, 0)).toBeNull();
  });

  test('with an expiry', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    expect(table.acquire(request('y'), 100, 0)).toEqual({ token: 2 });
  });

  test('a duplicated request gets the same answer and does not extend the lock', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    expect(table.acquire(request('x'), 50, 0)).toEqual({ token: 1 });
    expect(table.at('a', 100)).toBeUndefined();
  });

  test('tokens increase with every acquisition (Kleppmann 2016), even across restarts', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    table.release(request('x'), 1);
    const restarted = new LockTable(soundRules);
    restarted.resume(table.state, 0);
    expect(restarted.acquire(request('y'), 0, 0)).toEqual({ token: 2 });
  });

  test('a node that could issue a token twice issues none', () => {
    const table = new LockTable(soundRules, { issuesTokens: false });
    expect(table.acquire(request('x'), 0, 0)).toEqual({ token: null });
  });

  test('after a restart a lock lasts for its whole ttl again', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    const restarted = new LockTable(soundRules);
    restarted.resume(table.state, 5000);
    expect(restarted.at('a', 5099)?.owner).toBe('x');
    expect(restarted.at('a', 5100)).toBeUndefined();
  });

  test('remove the key only if the value stored at the key is exactly the one I expect', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    expect(table.release(request('y'), 1)).toBe(false);
    expect(table.release(request('x'), 1)).toBe(true);
    expect(table.release(request('x'), 1)).toBe(false);
  });

  test('extend the TTL only if the key exists and its value is still the random value', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    expect(table.renew({ key: 'a', owner: 'y', ttlMs: 100 }, 50)).toBe(false);
    expect(table.renew({ key: 'a', owner: 'x', ttlMs: 100 }, 50)).toBe(true);
    expect(table.at('a', 149)?.owner).toBe('x');
    expect(table.renew({ key: 'a', owner: 'x', ttlMs: 100 }, 150)).toBe(false);
  });

  test('a delayed renewal does not shorten a later one', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    table.renew({ key: 'a', owner: 'x', ttlMs: 1000 }, 10);
    table.renew({ key: 'a', owner: 'x', ttlMs: 20 }, 11);
    expect(table.at('a', 1009)?.owner).toBe('x');
  });

  test('a key without expiry stays locked until it is released or unlocked by force', () => {
    const table = new LockTable(soundRules);
    table.acquire(request('x', null), 0, 0);
    expect(table.acquire(request('y'), 1_000_000, 0)).toBeNull();
    expect(table.forceUnlock('a', 1_000_000)).toBe(true);
    expect(table.acquire(request('y'), 1_000_000, 0)).toEqual({ token: 2 });
  });
});

describe('a queue of fair requests', () => {
  const fair = (owner: string) => ({ key: 'a', owner, ttlMs: 100, fair: true });
  /** A table in which x holds the key and the given owners wait for it. */
  const queueOf = (...owners: string[]) => {
    const table = new LockTable(soundRules);
    table.acquire(request('x'), 0, 0);
    for (const owner of owners) expect(table.acquire(fair(owner), 0, 0)).toBeNull();
    return table;
  };

  test('first come, first served', () => {
    const table = queueOf('y', 'z');
    table.release(request('x'), 10);
    expect(table.acquire(fair('z'), 11, 0)).toBeNull();
    expect(table.acquire(fair('y'), 12, 0)).toEqual({ token: 2 });
    table.release(fair('y'), 13);
    expect(table.acquire(fair('z'), 14, 0)).toEqual({ token: 3 });
    expect(table.state).toMatchObject({ locked: [{ owner: 'z', ticket: 2 }], waiting: [] });
  });

  test('an unfair request cannot jump the queue', () => {
    const table = queueOf('y');
    table.release(request('x'), 10);
    expect(table.acquire(request('w'), 11, 0)).toBeNull();
  });

  test('an owner that does not ask again in time loses its place', () => {
    const table = queueOf('y', 'z');
    expect(table.acquire(fair('z'), 99, 0)).toBeNull();
    expect(table.acquire(fair('z'), 100, 0)).toEqual({ token: 2 });
  });

  test('an owner leaves the queue by releasing the key', () => {
    const table = queueOf('y', 'z');
    expect(table.release(fair('y'), 10)).toBe(false);
    table.release(request('x'), 11);
    expect(table.acquire(fair('z'), 12, 0)).toEqual({ token: 2 });
  });

  test('an owner that asks again after its turn came has the lock for its whole ttl from then on', () => {
    const table = new LockTable(soundRules);
    table.acquire(fair('y'), 0, 0);
    expect(table.acquire(fair('y'), 60, 0)).toEqual({ token: 1 });
    expect(table.at('a', 159)?.owner).toBe('y');
  });

  test('the table is due when the next lock or place expires', () => {
    const table = queueOf();
    expect(table.dueMs).toBe(100);
    table.acquire({ ...fair('y'), ttlMs: 30 }, 20, 0);
    expect(table.dueMs).toBe(50);
    table.purge(100);
    expect(table.dueMs).toBeNull();
  });
});

describe('deadlock prevention by lock ordering', () => {
  test('keys are acquired in the order of their code units, each once', () => {
    expect(lockingOrder(['b', 'a', 'B', 'b'])).toEqual(['B', 'a', 'b']);
  });

  test.each([
    [[], 'a', false],
    [['a'], 'b', false],
    [['a'], 'a', false],
    [['a', 'c'], 'b', true],
  ] as const)('a client that holds %j and asks for %s is refused: %s', (taken, key, isRefused) => {
    const ask = () => assertLockingOrder(taken, key);
    if (isRefused) expect(ask).toThrow(Refused);
    else expect(ask).not.toThrow();
  });
});

test('a client counts its lease from before it sent the request, however late the answer', () => {
  expect(soundRules.leaseStartMs(100, 180)).toBe(100);
});

test('MIN_VALIDITY is the TTL minus the time since the request, minus the clock drift', () => {
  expect(1000 - clockMarginMs(1000, 10_000)).toBe(988);
});

test('a client retries after a random delay that doubles up to 16 times', () => {
  expect(retryDelayUs(0, 10, () => 0)).toBe(5_000);
  expect(retryDelayUs(0, 10, (limit) => limit - 1)).toBe(15_000);
  expect(retryDelayUs(4, 10, () => 0)).toBe(80_000);
  expect(retryDelayUs(40, 10, () => 0)).toBe(80_000);
});

test.each([
  [null, null, true],
  [null, 33, true],
  [33, 33, true],
  [33, 34, true],
  [34, 33, false],
  [34, null, false],
])(
  'the storage server rejects a token that has gone backwards: after %s it accepts %s: %s',
  (newest, token, isAccepted) => expect(admits(newest, token)).toBe(isAccepted),
);

test.each([
  [['yes', 'yes'], 3, 'yes'],
  [['yes', 'unknown', 'yes'], 3, 'yes'],
  [['yes', 'no'], 3, undefined],
  [['no', 'no'], 3, 'no'],
  [['no', 'unknown'], 3, undefined],
  [['no', 'unknown', 'yes'], 3, 'unknown'],
  [['yes', 'yes'], 5, undefined],
  [['no', 'no', 'no'], 5, 'no'],
  [['yes', 'yes'], 4, undefined],
  [['no', 'no'], 4, 'no'],
] as const)(
  'the lock is acquired if it was acquired in the majority of the instances: %j of %i is %s',
  (votes, size, result) => expect(tally(votes, size)).toBe(result),
);

test('the owner that a majority of nodes knows holds the lock, until it expires on the first of them', () => {
  const info = (owner: string, ttl: number): LockInfo => ({
    key: 'a',
    owner,
    ttl,
    acquiredAt: 0,
    expiresAt: ttl,
    token: null,
    metadata: null,
  });
  expect(holderOf([info('x', 5), info('y', 9), info('x', 3)], 0, 3)?.ttl).toBe(3);
  expect(holderOf([info('x', 5), info('y', 9)], 0, 3)).toBeNull();
  expect(holderOf([info('x', 5), info('y', 9), info('y', 9)], 0, 5)).toBeNull();
  expect(() => holderOf([info('x', 5), info('y', 9), info('y', 9)], 1, 5)).toThrow(TimedOut);
  expect(holderOf([], 2, 5)).toBeNull();
  expect(() => holderOf([], 3, 5)).toThrow(TimedOut);
});

describe('a primary and its replicas', () => {
  const at = (id: string, epoch: number, offset: number, triedIn = 0) => ({ id, epoch, offset, triedIn });

  test.each([
    [1, 1, true],
    [1, 3, false],
    [2, 3, true],
    [2, 5, false],
    [3, 5, true],
  ])('a change is reported once a majority has stored it: %i of %i: %s', (copies, size, isEnough) =>
    expect(isAcknowledged(copies, size)).toBe(isEnough),
  );

  test('the most advanced replica is promoted; a later epoch beats any offset', () => {
    expect(nextPrimary([at('n1', 1, 9), at('n2', 2, 1), at('n3', 2, 3)], 3)).toBe('n3');
    expect(nextPrimary([at('n2', 2, 1), at('n3', 1, 9)], 3)).toBe('n2');
  });

  test('among replicas with every reported change, the one tried last is passed over', () => {
    // No client was told of the changes that only n3 has.
    expect(nextPrimary([at('n1', 2, 5, 1), at('n2', 2, 5), at('n3', 2, 9, 3)], 3)).toBe('n2');
    expect(nextPrimary([at('n1', 2, 5, 4), at('n2', 2, 4), at('n3', 2, 9, 3)], 3)).toBe('n3');
    expect(nextPrimary([at('n1', 2, 5, 4), at('n2', 2, 5, 5), at('n3', 2, 9, 6)], 3)).toBe('n1');
  });

  test('a replica that may lack a reported change is never promoted, however long ago it was tried', () => {
    expect(nextPrimary([at('n1', 2, 5), at('n3', 2, 9, 3)], 3)).toBe('n3');
    expect(nextPrimary([at('n1', 1, 50), at('n2', 2, 5, 1), at('n3', 2, 9, 2)], 3)).toBe('n2');
    const fourOfFive = [1, 2, 3, 4].map((offset) => at(`n${offset}`, 2, offset, offset));
    expect(nextPrimary(fourOfFive, 5)).toBe('n3');
  });

  test('without a majority no replica is promoted, because all of them may lack a reported change', () => {
    expect(nextPrimary([at('n1', 1, 9)], 3)).toBeNull();
  });

  test.each([
    [1000, 900, false],
    [1000, 501, false],
    [1000, 500, true],
  ])('at %i ms a primary last confirmed at %i ms steps down: %s', (nowMs, confirmedMs, stepsDown) =>
    expect(mustStepDown(nowMs, confirmedMs, 500)).toBe(stepsDown),
  );
});

test.each([
  ['none', 1012],
  ['every-second', 1012],
  ['always', 0],
])('with persistence %s a node grants no locks for %i ms after a restart', (persistence, delayMs) => {
  const options = { persistence, ttlMax: 1000, driftPpm: 10_000 };
  expect(soundRules.restartDelayMs(options as never)).toBe(delayMs);
});

test('a single timer fires for each expiry, and is set again for the next', () => {
  let nowMs = 0;
  const timers: { at: number; task: () => void; cancelled: boolean }[] = [];
  const clock = {
    elapsed: () => nowMs,
    after(ms: number, task: () => void) {
      const timer = { at: nowMs + ms, task, cancelled: false };
      timers.push(timer);
      const cancel = () => {
        timer.cancelled = true;
      };
      return { cancel };
    },
  };
  const ends = [50, 30, 90];
  const fired: number[] = [];
  const schedule = expiryTimer(
    clock,
    () => (ends.length === 0 ? null : Math.min(...ends) - nowMs),
    () => {
      fired.push(nowMs);
      for (const end of ends.filter((endMs) => endMs <= nowMs)) ends.splice(ends.indexOf(end), 1);
    },
  );
  for (let times = 0; times < 5; times++) schedule();
  ends.push(20);
  schedule();
  for (;;) {
    const pending = timers.filter(({ cancelled }) => !cancelled);
    expect(pending.length).toBeLessThanOrEqual(1);
    const [next] = pending;
    if (next === undefined) break;
    next.cancelled = true;
    nowMs = next.at;
    next.task();
  }
  expect(fired.map(Math.floor)).toEqual([20, 30, 50, 90]);
});
