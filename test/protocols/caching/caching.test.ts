import { describe, expect, test } from 'vitest';
import type { CacheServerView } from '../../../protocols/caching/server.ts';
import { isRefused } from '../../../protocols/host.ts';
import { ring } from '../../../protocols/placement/ring.ts';
import { type Part, play } from './lab.ts';

const strategies = ['cache-aside', 'read-through', 'write-through'] as const;
const cachesOf = (part: Part, count = 3) =>
  Array.from({ length: count }, (_, at) => part.sim.exposed<CacheServerView>(`n${at + 1}`)!);
const cachedIn = (part: Part, count = 3) => cachesOf(part, count).flatMap(({ cached }) => cached);

describe.each(strategies)('%s', (strategy) => {
  test('clients see each other’s writes and deletions', async () => {
    const [, read] = await play<unknown>(
      { options: { strategy } },
      async ({ cache, host }) => {
        await cache.set('a', 1);
        await host.clock.sleep(500);
        await cache.delete('a');
      },
      async ({ cache, host }) => {
        const seen: unknown[] = [await cache.get('b')];
        await host.clock.sleep(300);
        seen.push(await cache.get('a'));
        await host.clock.sleep(500);
        seen.push(await cache.get('a'));
        return seen;
      },
    );
    expect(read).toEqual([null, 1, null]);
  });

  test('an entry without a time to live stays', async () => {
    const [statistics] = await play({ options: { strategy, ttl: 0 } }, async ({ cache, host }) => {
      await cache.get('a');
      await host.clock.sleep(12_000);
      await cache.get('a');
      expect(await cache.info('a')).toMatchObject({ expiresAt: null });
      return cache.statistics();
    });
    expect(statistics).toMatchObject({ hits: 1, expirations: 0 });
  });

  test('the second request is a cache hit, even for a missing value', async () => {
    const [statistics] = await play({ options: { strategy } }, async ({ cache, host }) => {
      await cache.get('a');
      await host.clock.sleep(50);
      await cache.get('a');
      return cache.statistics();
    });
    expect(statistics).toMatchObject({ hits: 1, misses: 1, loads: 1 });
  });

  test('caches learn about writes from the feed of the store', async () => {
    await play({ options: { strategy, feedInterval: 100 } }, async (part) => {
      const { cache, store, host } = part;
      await cache.get('a');
      await host.clock.sleep(50);
      expect(cachedIn(part)).toEqual([['a', null]]);
      await store.put('a', 7);
      await host.clock.sleep(300);
      expect(cachedIn(part)).toEqual([]);
      expect(await cache.get('a')).toBe(7);
    });
  });

  test('caches learn about writes from the writer, without the feed', async () => {
    const options = { strategy, invalidation: 'writers', copies: 2 };
    await play<void>(
      { options },
      async (part) => {
        await part.cache.get('a');
        await part.host.clock.sleep(500);
        expect(cachedIn(part).filter(([, value]) => value !== 7)).toEqual([]);
      },
      async ({ cache, host }) => {
        await host.clock.sleep(300);
        await cache.set('a', 7);
      },
    );
  });

  test('without invalidation, an entry can be stale until it expires', async () => {
    const [seen] = await play(
      { options: { strategy, invalidation: 'none', ttl: 400 } },
      async ({ cache, store, host }) => {
        await cache.get('a');
        await store.put('a', 7);
        const early = await cache.get('a');
        await host.clock.sleep(450);
        return [early, await cache.get('a')];
      },
    );
    expect(seen).toEqual([null, 7]);
  });

  test('clients use the store directly if all caches are down', async () => {
    const [value] = await play({ options: { strategy, attemptTimeout: 300 } }, async ({ cache, crash }) => {
      for (const id of ['n1', 'n2', 'n3']) crash(id, 5000);
      await cache.set('a', 1);
      return cache.get('a');
    });
    expect(value).toBe(1);
  });

  test('a client never sees an older value than before, even from a cache that missed the write', async () => {
    await play({ options: { strategy, invalidation: 'none', copies: 2 } }, async ({ cache }) => {
      for (let value = 1; value <= 10; value++) {
        await cache.set('a', value);
        expect(await cache.get('a')).toBe(value);
      }
    });
  });

  test('nor if it has forgotten which version it saw', async () => {
    const options = { strategy, invalidation: 'none', copies: 2, sessionKeys: 1 };
    await play({ options }, async ({ cache }) => {
      for (let value = 1; value <= 10; value++) {
        await cache.set('a', value);
        await cache.get('b');
        expect(await cache.get('a')).toBe(value);
      }
    });
  });
});

test('§3.2.1 in a thundering herd, one client loads the value and the others wait', async () => {
  const part = async ({ cache }: Part) => {
    await cache.get('a');
    return (await cache.statistics()).loads;
  };
  const loads = await play({}, ...Array.from({ length: 10 }, () => part));
  expect(Math.max(...loads)).toBe(1);
});

test('a client that crashes with a lease delays the others until the lease expires', async () => {
  const [, waited] = await play<number>(
    { options: { leaseTtl: 600, requestTimeout: 3000 } },
    async ({ cache, host, sim, pause }) => {
      await cache.get('b'); // now it knows the caches
      pause('s1', 20);
      void cache.get('a');
      await host.clock.sleep(15); // it has the lease, but not the value
      sim.pause('c1');
      return 0;
    },
    async ({ cache, host }) => {
      await host.clock.sleep(60);
      const startMs = host.clock.elapsed();
      await cache.get('a');
      return host.clock.elapsed() - startMs;
    },
  );
  expect(waited).toBeGreaterThan(500);
  expect(waited).toBeLessThan(700);
});

test('invalidateAll drops the matching entries of every cache', async () => {
  await play({ options: { invalidation: 'none' } }, async (part) => {
    const { cache, host } = part;
    for (const key of ['user:1', 'user:2', 'user:3', 'item:1']) await cache.get(key);
    await host.clock.sleep(50);
    expect(await cache.invalidateAll('user:*')).toBe(3);
    expect(cachedIn(part)).toEqual([['item:1', null]]);
    expect((await cache.statistics()).invalidations).toBe(3);
  });
});

test('invalidateAll fails if a cache does not answer', async () => {
  const [failure] = await play({ options: { requestTimeout: 500 } }, async ({ cache, crash }) => {
    await cache.get('a');
    crash('n2', 5000);
    return cache.invalidateAll('*').then(
      () => 'done',
      (error: unknown) => (isRefused(error) ? 'refused' : 'unknown'),
    );
  });
  expect(failure).toBe('unknown');
});

test('invalidateAll reaches a cache of which neither the client nor the other caches know', async () => {
  const placement = ring(128)(['n1', 'n2', 'n3'].map((id) => ({ id, weight: 1 })));
  const keys = Array.from({ length: 30 }, (_, at) => `k${at}`).filter(
    (key) => placement.owners(key, 1)[0] === 'n3',
  );
  const options = { invalidation: 'none', viewInterval: 60_000 };
  await play(
    { caches: 2, spares: 1, options },
    async (part) => {
      const { cache, host } = part;
      await cache.get('a');
      await host.clock.sleep(1000);
      expect(part.sim.exposed<CacheServerView>('n3')!.cached).toHaveLength(keys.length);
      expect(await cache.invalidateAll('k*')).toBe(keys.length);
      expect(part.sim.exposed<CacheServerView>('n3')!.cached).toEqual([]);
    },
    async ({ cache, host, members }) => {
      await host.clock.sleep(100);
      await members.add('n3');
      for (const key of keys) await cache.get(key);
    },
  );
});

test('a cache that joins again does not serve its old entries', async () => {
  const options = { invalidation: 'none', viewInterval: 60_000 };
  await play({ caches: 2, options }, async (part) => {
    const { cache, host, members, store } = part;
    const keys = Array.from({ length: 30 }, (_, at) => `k${at}`);
    for (const key of keys) await cache.get(key);
    await host.clock.sleep(50);
    const had = part.sim.exposed<CacheServerView>('n2')!.cached.map(([key]) => key);
    expect(had.length).toBeGreaterThan(5);
    await members.remove('n2');
    for (const key of had) await store.put(key, 7);
    await cache.invalidateAll('*');
    await members.add('n2');
    // This client knows about both changes now, and n2 about neither.
    await cache.invalidateAll('nothing');
    for (const key of had) expect(await cache.get(key)).toBe(7);
  });
});

test('a full cache evicts an entry', async () => {
  await play({ caches: 1, options: { size: 2 } }, async (part) => {
    const { cache, host } = part;
    for (const key of ['a', 'b', 'c']) await cache.get(key);
    await host.clock.sleep(50);
    expect(cachedIn(part, 1).map(([key]) => key)).toEqual(['b', 'c']);
    expect((await cache.statistics()).evictions).toBe(1);
  });
});

test('when a cache joins, the others drop the keys that it owns', async () => {
  await play({ caches: 2, spares: 1, options: { viewInterval: 50 } }, async (part) => {
    const { cache, host, members } = part;
    const keys = Array.from({ length: 30 }, (_, at) => `k${at}`);
    for (const key of keys) await cache.get(key);
    await host.clock.sleep(50);
    const before = cachesOf(part, 3).map(({ cached }) => cached.length);
    expect([before[0]! + before[1]!, before[2]]).toEqual([30, 0]);
    await members.add('n3');
    await host.clock.sleep(200);
    const kept = cachesOf(part, 2).flatMap(({ cached }) => cached.map(([key]) => key));
    expect(kept.length).toBeLessThan(30);
    for (const key of keys) await cache.get(key);
    await host.clock.sleep(50);
    const moved = cachesOf(part, 3)[2]!.cached.map(([key]) => key);
    expect([...kept, ...moved].sort()).toEqual([...keys].sort());
  });
});

test('acknowledged writes survive a crash of the store', async () => {
  const [seen] = await play({}, async ({ cache, store, crash, host }) => {
    await cache.set('a', 1);
    await cache.set('a', 2);
    crash('s1', 100);
    await host.clock.sleep(300);
    const value = await store.get('a');
    return [value, await store.cas('a', 1, 3), await store.cas('a', 2, 3), await store.get('a')];
  });
  expect(seen).toEqual([2, false, true, 3]);
});

describe.each(['cache-aside', 'read-through', 'write-through'])('the entries of a %s cache', (strategy) => {
  test('expire after their own time to live, and the store keeps the value', async () => {
    const [seen] = await play({ options: { strategy, ttl: 5000 } }, async ({ cache, host }) => {
      await cache.set('short', 1, { ttl: 300 });
      await cache.set('usual', 2);
      await Promise.all([cache.get('short'), cache.get('usual')]);
      await host.clock.sleep(200);
      const early = await cache.info('short');
      await host.clock.sleep(150);
      const [short, usual] = [await cache.info('short'), await cache.info('usual')];
      return {
        isEarlyCached: early !== null,
        short,
        isUsualCached: usual !== null,
        value: await cache.get('short'),
      };
    });
    expect(seen).toEqual({ isEarlyCached: true, short: null, isUsualCached: true, value: 1 });
  });

  test('report when they were created, when they expire and how they were used', async () => {
    await play({ options: { strategy, ttl: 5000 } }, async ({ cache, host }) => {
      const loadedAt = host.clock.now();
      await cache.get('a');
      await host.clock.sleep(100);
      expect(await cache.info('a')).toMatchObject({ accessCount: 0, lastAccessedAt: null });
      await cache.get('a');
      await host.clock.sleep(500);
      const accessedAt = host.clock.now();
      await cache.get('a');
      const info = (await cache.info('a'))!;
      expect(info.accessCount).toBe(2);
      expect(Math.abs(info.createdAt - loadedAt)).toBeLessThan(30);
      expect(Math.abs(info.expiresAt! - loadedAt - 5000)).toBeLessThan(30);
      expect(Math.abs(info.lastAccessedAt! - accessedAt)).toBeLessThan(30);
    });
  });

  test('are reported by delete only if there was one', async () => {
    const [seen] = await play({ options: { strategy } }, async ({ cache }) => {
      const before = await cache.delete('a');
      await cache.set('a', 0);
      return [before, await cache.delete('a'), await cache.delete('a')];
    });
    expect(seen).toEqual([false, true, false]);
  });
});

test('a time to live that is not positive is rejected', async () => {
  await play({}, ({ cache }) => expect(cache.set('a', 1, { ttl: 0 })).rejects.toThrow(RangeError));
});
