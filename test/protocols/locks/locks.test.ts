/** The guarantees of the lock interface, tested with every implementation. */
import { describe, expect, test } from 'vitest';
import { DiskError, type Host } from '../../../protocols/host.ts';
import { singleServerLock } from '../../../protocols/locks/main.ts';
import { soundRules } from '../../../protocols/locks/rules.ts';
import { lockServer } from '../../../protocols/locks/server.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { until } from '../../contract/lab.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';
import { type Part, play } from './lab.ts';

const refused = { name: 'Refused' };
const timedOut = { name: 'TimedOut' };

describe.each(['single-node', 'redlock', 'replicated', 'raft', 'coordination'] as const)('%s', (protocol) => {
  // Redlock nodes grant no locks for ttlMax after they start, so several tests wait for that.
  const options = { ttl: 500, ttlMax: 1000, retryDelay: 20 };
  const setting = { protocol, options };

  test('only one client at a time holds the lock, and every client gets its turn', async () => {
    const turns: string[] = [];
    const part = async ({ locks, host }: Part) => {
      await host.clock.sleep(1100); // a lock that is requested during an election may expire before it is granted
      await locks.using('a', async () => {
        turns.push(`${host.id} in`);
        await host.clock.sleep(100);
        turns.push(`${host.id} out`);
      });
    };
    await play(setting, part, part, part);
    expect(turns).toHaveLength(6);
    for (let at = 0; at < 6; at += 2) expect(turns[at + 1]).toBe(turns[at]!.replace('in', 'out'));
  });

  test('tryAcquire returns null at once if another client holds the lock', async () => {
    const [first, second] = await play<boolean>(
      setting,
      async ({ locks, host }) => {
        await host.clock.sleep(1100);
        await locks.acquire('a');
        await host.clock.sleep(400);
        return true;
      },
      async ({ locks, host }) => {
        await host.clock.sleep(1200);
        return (await locks.tryAcquire('a')) !== null;
      },
    );
    expect([first, second]).toEqual([true, false]);
  });

  test('acquire is refused after its timeout, or its last retry', async () => {
    const [, waited] = await play<number>(
      { protocol, options: { ...options, ttl: 1000 } },
      async ({ locks, host }) => {
        const lock = await locks.acquire('a', { autoRenew: true });
        await host.clock.sleep(3000);
        return lock.remaining();
      },
      async ({ locks, host }) => {
        await host.clock.sleep(1500);
        const from = host.clock.elapsed();
        await expect(locks.acquire('a', { acquireTimeout: 300 })).rejects.toMatchObject(refused);
        const took = host.clock.elapsed() - from;
        await expect(locks.acquire('a', { retryCount: 0 })).rejects.toMatchObject(refused);
        return took;
      },
    );
    expect(waited).toBeGreaterThanOrEqual(300);
    expect(waited).toBeLessThan(600);
  });

  test('a lock that is not renewed is lost: its signal aborts, and another client may acquire it', async () => {
    const [lost, next] = await play<unknown>(
      setting,
      async ({ locks, host }) => {
        let reason: unknown;
        const lock = await locks.acquire('a');
        lock.signal.addEventListener('abort', () => {
          reason = lock.signal.reason;
        });
        await host.clock.sleep(600);
        expect(lock.remaining()).toBe(0);
        expect(await locks.renew(lock)).toBe(false);
        return reason;
      },
      async ({ locks, host }) => {
        await host.clock.sleep(20);
        return (await locks.acquire('a')).key;
      },
    );
    expect(lost).toMatchObject(timedOut);
    expect(next).toBe('a');
  });

  test('autoRenew keeps the lock until it is released', async () => {
    await play(setting, async ({ locks, host }) => {
      const lock = await locks.acquire('a', { autoRenew: true, renewInterval: 100 });
      await host.clock.sleep(3000);
      expect(lock.signal.aborted).toBe(false);
      expect(lock.remaining()).toBeGreaterThan(300);
      expect(await locks.release(lock)).toBe(true);
      expect([lock.remaining(), locks.held()]).toEqual([0, []]);
      await host.clock.sleep(300);
      expect(await locks.info('a')).toBeNull();
    });
  });

  test('info returns the holder and the remaining time; forceUnlock removes the lock', async () => {
    await play(setting, async ({ locks }) => {
      const lock = await locks.acquire('a');
      const info = (await locks.info('a'))!;
      expect(info).toMatchObject({ key: 'a', owner: lock.owner, token: lock.token });
      expect(info.ttl).toBeGreaterThan(400);
      expect(info.ttl).toBeLessThanOrEqual(500);
      expect(await locks.forceUnlock('a')).toBe(true);
      expect(await locks.info('a')).toBeNull();
      expect(await locks.renew(lock)).toBe(false);
      expect(lock.signal.aborted).toBe(true);
      expect(await locks.release(lock)).toBe(false);
    });
  });

  test('reentrant: the holder can acquire the lock again, and must release it as often', async () => {
    await play(setting, async ({ locks }) => {
      const outer = await locks.acquire('a');
      expect(await locks.tryAcquire('a')).toBeNull();
      const inner = await locks.acquire('a', { reentrant: true });
      expect(inner).toBe(outer);
      await locks.release(inner);
      expect(outer.remaining()).toBeGreaterThan(0);
      await locks.release(outer);
      expect(await locks.info('a')).toBeNull();
    });
  });

  test('a key that was acquired twice is free after the second release', async () => {
    await play(setting, async ({ locks }) => {
      const lock = await locks.acquire('a');
      await locks.acquire('a', { reentrant: true });
      await locks.release(lock);
      expect((await locks.info('a'))?.owner).toBe(lock.owner);
      await locks.release(lock);
      expect(await locks.info('a')).toBeNull();
    });
  });

  test('using rejects if the lock was lost, and its signal stops the work early', async () => {
    await play(setting, async ({ locks, host }) => {
      const from = host.clock.elapsed();
      const work = (signal: AbortSignal) => host.clock.sleep(5000, { signal });
      await expect(locks.using('a', work)).rejects.toMatchObject(timedOut);
      expect(host.clock.elapsed() - from).toBeLessThan(2000);
      const ignoresSignal = locks.using('a', () => host.clock.sleep(600));
      await expect(ignoresSignal).rejects.toMatchObject(timedOut);
    });
  });

  test('after a pause, using and renew notice the expired lock before its timer fires', async () => {
    await play(setting, async ({ locks, host, pause, sim }) => {
      const sleep = async () => {
        void sim.sleep(20).then(() => pause('c1', 2000));
        // Due before the lock expires, but run after the pause, when it has expired.
        await host.clock.sleep(50);
      };
      await expect(locks.using('a', sleep)).rejects.toMatchObject(timedOut);
      const lock = await locks.acquire('b');
      await sleep();
      expect([await locks.renew(lock), lock.signal.aborted]).toEqual([false, true]);
    });
  });

  test('acquireAll is refused if an earlier lock expired before the last was acquired', async () => {
    await play<unknown>(
      setting,
      async ({ locks, host }) => {
        await host.clock.sleep(1500);
        await locks.acquire('b', { ttl: 1000 });
      },
      async ({ locks, host }) => {
        await host.clock.sleep(1600);
        await expect(locks.acquireAll(['a', 'b'], { ttl: 200 })).rejects.toMatchObject(refused);
        expect(locks.held()).toEqual([]);
      },
    );
  });

  test('acquireAll locks all keys in order, or none', async () => {
    await play(setting, async ({ locks, host }) => {
      const all = await locks.acquireAll(['b', 'a', 'b']);
      expect(all.map(({ key }) => key)).toEqual(['a', 'b']);
      await locks.release(all[0]!);
      await expect(locks.acquireAll(['a', 'b'], { acquireTimeout: 100 })).rejects.toMatchObject(refused);
      await host.clock.sleep(50);
      expect(locks.held().map(({ key }) => key)).toEqual(['b']);
      expect(await locks.info('a')).toBeNull();
    });
  });

  test('ordered: a client that holds a key is refused an earlier one', async () => {
    await play({ protocol, options: { ...options, ordered: true } }, async ({ locks }) => {
      await locks.acquire('b');
      await expect(locks.acquire('a')).rejects.toMatchObject(refused);
      expect((await locks.acquire('c')).key).toBe('c');
    });
  });

  if (protocol === 'redlock') {
    test('fair is rejected, with the names of locks that are fair', async () => {
      await play(setting, async ({ locks }) => {
        const rejection = { ...refused, message: expect.stringContaining('locks/raft') };
        await expect(locks.acquire('a', { fair: true })).rejects.toMatchObject(rejection);
        await expect(locks.tryAcquire('a', { fair: true })).rejects.toMatchObject(rejection);
      });
    });
  } else {
    test('fair: callers on the same client are served in order', async () => {
      await play(setting, async ({ locks, host }) => {
        const order: number[] = [];
        const work = async (number: number) => {
          order.push(number);
          await host.clock.sleep(10);
        };
        const caller = (number: number) => locks.using('a', () => work(number), { fair: true });
        await Promise.all([0, 1, 2, 3, 4].map(caller));
        expect(order).toEqual([0, 1, 2, 3, 4]);
      });
    });

    test('fair: a caller that times out in the queue does not let later callers overtake earlier ones', async () => {
      await play(setting, async ({ locks, host }) => {
        const first = await locks.acquire('a', { fair: true, autoRenew: true });
        const order: string[] = [];
        const waits = (name: string, acquireTimeout: number) =>
          locks.acquire('a', { fair: true, acquireTimeout }).then(
            (lock) => {
              order.push(name);
              return locks.release(lock);
            },
            () => void order.push(`${name} gave up`),
          );
        const from = host.clock.elapsed();
        const patient = waits('patient', 4000);
        const hasty = waits('hasty', 100);
        const last = waits('last', 4000);
        await hasty;
        expect(host.clock.elapsed() - from).toBeLessThan(300);
        await locks.release(first);
        await Promise.all([patient, last]);
        expect(order).toEqual(['hasty gave up', 'patient', 'last']);
      });
    });
  }

  test('a ttl above ttlMax is refused', async () => {
    await play(setting, async ({ locks }) => {
      await expect(locks.acquire('a', { ttl: 1001 })).rejects.toMatchObject(refused);
    });
  });
});

describe.each(['single-node', 'replicated', 'raft'] as const)(
  '%s has one queue for all clients',
  (protocol) => {
    const setting = { protocol, options: { ttl: 1000, ttlMax: 1000, retryDelay: 20 } };

    test('fair: clients get the lock in the order in which they asked', async () => {
      const order: string[] = [];
      const part =
        (waitMs: number) =>
        async ({ locks, host }: Part) => {
          // The first client holds the lock until all others are in the queue.
          await host.clock.sleep(1000 + waitMs);
          const lock = await locks.acquire('a', { fair: true });
          order.push(host.id);
          await host.clock.sleep(waitMs === 0 ? 800 : 50);
          await locks.release(lock);
        };
      await play(setting, part(0), part(500), part(200), part(400), part(300));
      expect(order).toEqual(['c1', 'c3', 'c5', 'c4', 'c2']);
    });

    test('fair: even if the ttl is shorter than the retry delay', async () => {
      const order: string[] = [];
      const part =
        (waitMs: number) =>
        async ({ locks, host }: Part) => {
          await host.clock.sleep(1000 + waitMs);
          const lock = await locks.acquire('a', {
            fair: true,
            ttl: 150,
            retryDelay: 400,
            autoRenew: waitMs === 0,
          });
          order.push(host.id);
          await host.clock.sleep(waitMs === 0 ? 1000 : 5);
          await locks.release(lock);
        };
      await play(setting, part(0), part(500), part(200), part(400), part(300));
      expect(order).toEqual(['c1', 'c3', 'c5', 'c4', 'c2']);
    });

    test('fair: a client that gives up leaves the queue, and one that dies is passed over after its ttl', async () => {
      const [, , , fourth] = await play<number>(
        setting,
        async ({ locks, host }) => {
          const lock = await locks.acquire('a', { autoRenew: true });
          await host.clock.sleep(2000);
          await locks.release(lock);
          return 0;
        },
        async ({ locks, host }) => {
          await host.clock.sleep(1000);
          const acquiring = locks.acquire('a', { fair: true, acquireTimeout: 300 });
          await expect(acquiring).rejects.toMatchObject(refused);
          return 0;
        },
        async ({ locks, host, pause, sim }) => {
          await host.clock.sleep(1600);
          void sim.sleep(200).then(() => pause('c3', 3000));
          // Paused when its turn comes, so its place or its lock expires.
          await locks.acquire('a', { fair: true }).catch(() => {});
          return 0;
        },
        async ({ locks, host }) => {
          await host.clock.sleep(1700);
          await locks.acquire('a', { fair: true });
          return host.clock.elapsed();
        },
      );
      expect(fourth).toBeGreaterThan(2000);
      expect(fourth).toBeLessThan(3600);
    });
  },
);

test('a restarted node remembers the lock, and later tokens are greater', async () => {
  await play({ options: { ttl: 1000 } }, async ({ locks, host, crash }) => {
    const lock = await locks.acquire('a');
    crash('n1', 50);
    await host.clock.sleep(200);
    expect((await locks.info('a'))?.owner).toBe(lock.owner);
    await locks.release(lock);
    expect((await locks.acquire('a')).token).toBe(lock.token! + 1);
  });
});

test.each(['none', 'every-second'])(
  'with persistence %s a restarted node grants no locks at first, and issues no tokens',
  async (persistence) => {
    await play({ options: { ttl: 500, ttlMax: 500, persistence } }, async ({ locks, host, crash }) => {
      const lock = await locks.acquire('a');
      expect(lock.token).toBeNull();
      crash('n1', 10);
      await host.clock.sleep(100);
      expect(await locks.tryAcquire('b')).toBeNull();
      // It does not claim that "a" is free either, as the client still has its lock.
      await expect(locks.info('a')).rejects.toThrow();
      await host.clock.sleep(500);
      expect(await locks.tryAcquire('b')).not.toBeNull();
      expect(await locks.info('a')).toBeNull();
    });
  },
);

test('a holder that was paused beyond the end of its lock is refused by the resource', async () => {
  const written: string[] = [];
  await play<void>(
    { options: { ttl: 300 } },
    async ({ locks, resource, host, pause, sim }) => {
      const lock = await locks.acquire('a');
      await resource.write(lock, 1);
      void sim.sleep(1).then(() => pause('c1', 1000));
      await host.clock.sleep(10);
      await expect(resource.write(lock, 3)).rejects.toMatchObject(refused);
      written.push('first refused');
    },
    async ({ locks, resource, host }) => {
      await host.clock.sleep(30);
      await resource.write(await locks.acquire('a'), 2);
      written.push('second');
      await host.clock.sleep(1500);
    },
  );
  expect(written).toEqual(['second', 'first refused']);
});

test('the resource remembers the newest token after a power failure', async () => {
  await play({}, async ({ resource, host, crash }) => {
    await resource.write({ key: 'a', owner: 'y', token: 34 }, 1);
    crash('r1', 10);
    await host.clock.sleep(100);
    await expect(resource.write({ key: 'a', owner: 'x', token: 33 }, 2)).rejects.toMatchObject(refused);
  });
});

test('Redlock works while a minority of its nodes is down, but not a majority', async () => {
  await play({ protocol: 'redlock', options: { ttl: 500, ttlMax: 500 } }, async ({ locks, host, sim }) => {
    await host.clock.sleep(600);
    sim.kill(['n1', 'n2'], { storage: 'keep' });
    const lock = await locks.acquire('a', { acquireTimeout: 2000 });
    await locks.release(lock);
    sim.kill('n3', { storage: 'keep' });
    await expect(locks.acquire('a', { acquireTimeout: 2000 })).rejects.toMatchObject(refused);
  });
});

describe('on Raft', () => {
  test('a lock survives the leader that granted it, and later tokens are greater', async () => {
    await play({ protocol: 'raft', options: { ttl: 3000 } }, async (part) => {
      const lock = await part.locks.acquire('a');
      part.crash(await part.sim.leader(), 5000);
      await part.host.clock.sleep(1000);
      expect((await part.locks.info('a'))?.owner).toBe(lock.owner);
      expect(await part.locks.renew(lock)).toBe(true);
      await part.locks.release(lock);
      expect((await part.locks.acquire('a')).token).toBeGreaterThan(lock.token!);
    });
  });

  test('a lock expires without any request: the leader writes the time to the log', async () => {
    await play({ protocol: 'raft', options: { ttl: 300 } }, async (part) => {
      await part.locks.acquire('a');
      await part.host.clock.sleep(1000);
      const leader = await part.sim.leader();
      expect(part.sim.exposed(leader)).toMatchObject({ machine: { locked: [] } });
    });
  });
});

describe('on a primary with replicas', () => {
  const options = { ttl: 2000, ttlMax: 2000, callTimeout: 60 };

  test('a lock survives the primary that granted it, and later tokens are greater', async () => {
    await play({ protocol: 'replicated', options }, async ({ locks, host, crash }) => {
      const lock = await locks.acquire('a', { autoRenew: true });
      crash('n1', 5000);
      await host.clock.sleep(1500);
      expect((await locks.info('a'))?.owner).toBe(lock.owner);
      await locks.release(lock);
      expect((await locks.acquire('a')).token).toBe(lock.token! + 1);
    });
  });

  test('a primary without a majority grants no lock', async () => {
    await play({ protocol: 'replicated', options }, async ({ locks, host, sim }) => {
      await locks.release(await locks.acquire('a'));
      sim.kill(['n2', 'n3'], { storage: 'keep' });
      await expect(locks.acquire('a', { acquireTimeout: 1000 })).rejects.toMatchObject(refused);
      sim.restart(['n2', 'n3']);
      await host.clock.sleep(1000);
      expect((await locks.acquire('a')).token).toBeGreaterThan(1);
    });
  });
});

test('a node that saves once a second terminates when its disk fails', async () => {
  const options = { ...defaultsOf(singleServerLock.options), persistence: 'every-second', ttlMax: 100 };
  let failure: unknown;
  const node = (host: Host<never>) => {
    const broken: Host['disk'] = new Proxy(host.disk, {
      get: (disk, name) =>
        name === 'write'
          ? () => Promise.reject(new DiskError('full', 'no room'))
          : (disk[name as keyof typeof disk] as () => unknown).bind(disk),
    });
    const given = new Proxy(host, {
      get: (target, name) => {
        const part = name === 'disk' ? broken : target[name as keyof typeof target];
        return typeof part === 'function' ? (part as () => unknown).bind(target) : part;
      },
    });
    void lockServer(
      options,
      soundRules,
    )(given).catch((error) => {
      failure = error;
    });
  };
  await simulatedLab('full', noDuplicates).play({ n1: node as never }, async (host) => {
    await host.clock.sleep(200);
    const request = { key: 'a', owner: 'x', ttlMs: 50, fair: false };
    expect(await host.call('n1', 'acquire', request, { timeoutMs: 100 })).toEqual({ token: null });
    await until(host, 'the node to fail', () => failure !== undefined);
  });
  expect(failure).toMatchObject({ code: 'full' });
});

test('a copy of a request that arrives after the release does not lock the key again', async () => {
  const node = lockServer(
    { ...defaultsOf(singleServerLock.options), persistence: 'none', ttlMax: 100 },
    soundRules,
  );
  await simulatedLab('late copy', noDuplicates).play({ n1: node as never }, async (host) => {
    await host.clock.sleep(200);
    const timeout = { timeoutMs: 100 };
    const request = { key: 'a', owner: 'x', ttlMs: 50, fair: false };
    await host.call('n1', 'acquire', request, timeout);
    expect(await host.call('n1', 'release', { key: 'a', owner: 'x' }, timeout)).toBe(true);
    expect(await host.call('n1', 'acquire', request, timeout)).toBeNull();
    expect(await host.call('n1', 'acquire', { ...request, owner: 'y' }, timeout)).not.toBeNull();
  });
});
