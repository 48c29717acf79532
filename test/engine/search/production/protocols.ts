/** Small protocols with the timeouts of production systems. Each has a bug that kind faults never show, and is correct without it. */
import { type Host, type HostId, Refused } from '../../../../protocols/host.ts';
import type { Protocol } from '../../../../protocols/protocol.ts';

// biome-ignore lint/suspicious/noExplicitAny: types for the messages would double the length of these protocols
type Untyped = any;
type AnyHost = Host<Untyped>;

const call = { timeoutMs: 500 };

/** The option `bug` is on by default. */
const protocolOf = (
  servers: Record<string, readonly [count: number, program: (host: AnyHost, hasBug: boolean) => unknown]>,
  kind: string,
  client: (host: AnyHost, servers: readonly HostId[], hasBug: boolean) => object,
  assumes?: Protocol['assumes'],
) =>
  ({
    name: 'own',
    about: 'A protocol of a user.',
    ...(assumes && { assumes }),
    options: { bug: { type: 'flag', default: true, about: 'Whether it has its bug.' } },
    roles: Object.fromEntries(
      Object.entries(servers).map(([prefix, [count, program]]) => [
        prefix,
        {
          prefix,
          count,
          program:
            ({ bug }: Untyped) =>
            (host: AnyHost) =>
              program(host, bug),
        },
      ]),
    ),
    clients: { [kind]: (host: AnyHost, ids: readonly HostId[], { bug }: Untyped) => client(host, ids, bug) },
  }) as Protocol;

/** Orders writes by the wall clocks of clients, instead of by their arrival. */
export const lastWriteWins = protocolOf(
  {
    n: [
      1,
      (host, hasBug) => {
        const cells = new Map<string, { at: number; value: unknown }>();
        host.on('get', ({ key }: Untyped) => cells.get(key)?.value ?? null);
        host.on('put', ({ key, at, value }: Untyped) => {
          if (!hasBug || at > (cells.get(key)?.at ?? 0)) cells.set(key, { at, value });
        });
      },
    ],
  },
  'kv',
  (host) => ({
    get: (key: string) => host.call('n1', 'get', { key }, call),
    put: (key: string, value: unknown) => host.call('n1', 'put', { key, value, at: host.clock.now() }, call),
  }),
);

/** The client takes both steps of a booking itself, instead of leaving the second one to the first service. */
export const sagaInClient = protocolOf(
  {
    s: [
      2,
      async (host, hasBug) => {
        const items = new Set<number>();
        host.on('booked', () => [...items]);
        host.on('book', async ({ item, next }: Untyped) => {
          items.add(item);
          if (next !== undefined && !hasBug) await persistently(host, next[0], { item: next[1] });
        });
      },
    ],
  },
  'bookings',
  (host, services, hasBug) => ({
    services,
    items: 1_000_000,
    booked: (service: HostId) => host.call(service, 'booked', {}, call),
    async book([[service, item], next]: Untyped) {
      await persistently(host, service, { item, next });
      if (hasBug) await persistently(host, next[0], { item: next[1] });
    },
  }),
);

async function persistently(host: AnyHost, service: HostId, request: object): Promise<void> {
  const attempt = () =>
    host.call(service, 'book', request, call).then(
      () => true,
      () => false,
    );
  while (!(await attempt())) await host.clock.sleep(50);
}

/** Remembers only the latest request of each client, instead of all of them. */
export const oneRequestPerClient = protocolOf(
  {
    n: [
      1,
      (host, hasBug) => {
        const latest = new Map<string, { number: number; id: number }>();
        let count = 0;
        host.on('generate', ({ client, number }: Untyped) => {
          const known = latest.get(client);
          if (hasBug && known !== undefined && number <= known.number) return known.id;
          count += 1;
          latest.set(client, { number, id: count });
          return count;
        });
      },
    ],
  },
  'ids',
  (host) => {
    const client = `${host.id} ${host.random.below(1e9, 'session')}`;
    let number = 0;
    return { generate: () => host.call('n1', 'generate', { client, number: ++number }, call) };
  },
);

/** No timer and no option reveals it. */
const leaseMs = 10_000;

/** The cache never looks whether its lease is over, although the store relies on that. */
export const leasedCache = protocolOf(
  {
    s: [
      1,
      (host) => {
        const values = new Map<string, unknown>();
        const leasedUntil = new Map<string, number>();
        const writers = new Map<string, number>();
        const isLeased = (key: string) => host.clock.elapsed() < (leasedUntil.get(key) ?? 0);
        host.on('load', ({ key }: Untyped) => {
          const isLeasable = !writers.get(key);
          if (isLeasable) leasedUntil.set(key, host.clock.elapsed() + leaseMs);
          return { value: values.get(key) ?? null, isLeasable };
        });
        host.on('put', async ({ key, value }: Untyped) => {
          writers.set(key, (writers.get(key) ?? 0) + 1);
          const drop = () => host.call('k1', 'drop', { key }, call).catch(() => false);
          while (isLeased(key) && !(await drop())) await host.clock.sleep(200);
          values.set(key, value);
          writers.set(key, writers.get(key)! - 1);
        });
      },
    ],
    k: [
      1,
      (host, hasBug) => {
        const entries = new Map<string, { value: unknown; untilMs: number }>();
        let drops = 0;
        host.on('drop', ({ key }: Untyped) => {
          drops += 1;
          entries.delete(key);
          return true;
        });
        host.on('get', async ({ key }: Untyped) => {
          const entry = entries.get(key);
          if (entry !== undefined && (hasBug || host.clock.elapsed() < entry.untilMs)) return entry.value;
          const [dropsBefore, untilMs] = [drops, host.clock.elapsed() + 0.9 * leaseMs];
          const { value, isLeasable }: Untyped = await host.call('s1', 'load', { key }, call);
          if (isLeasable && drops === dropsBefore) entries.set(key, { value, untilMs });
          return value;
        });
      },
    ],
  },
  'kv',
  (host) => ({
    get: (key: string) => host.call('k1', 'get', { key }, call),
    put: (key: string, value: unknown) => host.call('s1', 'put', { key, value }, call),
  }),
);

/** Keeps values until the store says that they have changed, which it says only once. The correct version also lets them expire. */
export const cacheWithoutTtl = protocolOf(
  {
    s: [
      1,
      (host) => {
        const values = new Map<string, unknown>();
        host.on('load', ({ key }: Untyped) => values.get(key) ?? null);
        host.on('set', ({ key, value }: Untyped) => {
          values.set(key, value);
          host.send('k1', 'drop', { key });
        });
      },
    ],
    k: [
      1,
      (host, hasBug) => {
        const entries = new Map<string, { value: unknown; untilMs: number }>();
        host.on('drop', ({ key }: Untyped) => void entries.delete(key));
        host.on('get', async ({ key }: Untyped) => {
          if (!entries.has(key) || (!hasBug && host.clock.elapsed() > entries.get(key)!.untilMs))
            entries.set(key, {
              value: await host.call('s1', 'load', { key }, call),
              untilMs: host.clock.elapsed() + 30_000,
            });
          return entries.get(key)!.value;
        });
      },
    ],
  },
  'cache',
  (host) => ({
    get: (key: string) => host.call('k1', 'get', { key }, call),
    set: (key: string, value: unknown) => host.call('s1', 'set', { key, value }, call),
  }),
);

/** A lock whose lease lasts half a minute. */
function lockWith(mistake: 'wall clock' | 'no margin' | 'no fencing' | 'local renewal') {
  const ttlMs = 30_000;
  return protocolOf(
    {
      n: [
        1,
        (host, hasBug) => {
          const leases = new Map<string, { owner: string; untilMs: number }>();
          const highest = new Map<string, number>();
          let tokens = 0;
          host.on('acquire', ({ key, owner }: Untyped) => {
            if ((leases.get(key)?.untilMs ?? 0) > host.clock.elapsed()) return null;
            leases.set(key, { owner, untilMs: host.clock.elapsed() + ttlMs });
            return { token: ++tokens, expiresAt: host.clock.now() + ttlMs };
          });
          host.on(
            'release',
            ({ key, owner }: Untyped) => leases.get(key)?.owner === owner && leases.delete(key),
          );
          host.on('renew', ({ key, owner }: Untyped) => {
            const lease = leases.get(key);
            if (lease?.owner !== owner || lease!.untilMs <= host.clock.elapsed()) return false;
            lease!.untilMs = host.clock.elapsed() + ttlMs;
            return true;
          });
          host.on('write', ({ key, token }: Untyped) => {
            if (token < (highest.get(key) ?? 0) && !(hasBug && mistake === 'no fencing'))
              throw new Refused('stale');
            highest.set(key, token);
          });
        },
      ],
    },
    'lock',
    (host, _, hasBug) => {
      let held: Untyped[] = [];
      const locks = {
        async acquire(key: string) {
          const owner = `${host.id} ${host.random.below(1e9, 'owner')}`;
          const untilMs = host.clock.elapsed() + (hasBug && mistake === 'no margin' ? ttlMs : 0.7 * ttlMs);
          const grant: Untyped = await host.call('n1', 'acquire', { key, owner }, call);
          const leftMs = () =>
            hasBug && mistake === 'wall clock'
              ? grant.expiresAt - 1000 - host.clock.now()
              : untilMs - host.clock.elapsed();
          if (grant === null || leftMs() <= 0) throw new Refused('busy');
          held = [{ key, owner, token: grant.token, remaining: () => Math.max(0, leftMs()) }];
          return held[0];
        },
        release({ key, owner }: Untyped) {
          held = [];
          return host.call('n1', 'release', { key, owner }, call);
        },
        ...(mistake === 'local renewal' && {
          async renew(lock: Untyped) {
            const untilMs = host.clock.elapsed() + (hasBug ? 1 : 0.7) * ttlMs;
            const isRenewed =
              hasBug || (await host.call('n1', 'renew', { key: lock.key, owner: lock.owner }, call));
            if (isRenewed) lock.remaining = () => Math.max(0, untilMs - host.clock.elapsed());
            return isRenewed;
          },
        }),
        held: () => held.filter((lock) => lock.remaining() > 0),
      };
      return {
        locks,
        resource: { write: ({ key, token }: Untyped) => host.call('n1', 'write', { key, token }, call) },
      };
    },
  );
}

export const lockByWallClock = lockWith('wall clock');
export const lockWithoutMargin = lockWith('no margin');
export const lockWithoutFencing = lockWith('no fencing');
export const lockRenewedLocally = lockWith('local renewal');

/** Hands out ids from ranges of a thousand, and begins each range with the last id of the one before. */
export const overlappingRanges = protocolOf(
  {
    n: [
      1,
      (host, hasBug) => {
        let count = 0;
        host.on('generate', () => {
          count += 1;
          return hasBug ? count - Math.floor(count / 1000) : count;
        });
      },
    ],
  },
  'ids',
  (host) => ({ generate: () => host.call('n1', 'generate', {}, call) }),
);

/** Hands out one id, and refuses all further requests. */
export const refusingForever = protocolOf(
  {
    n: [
      1,
      (host) => {
        let count = 0;
        host.on('generate', () => {
          if (count++ > 0) throw new Refused('no ids are left');
          return count;
        });
      },
    ],
  },
  'ids',
  (host) => ({ generate: () => host.call('n1', 'generate', {}, call) }),
);

const storeClient = (host: AnyHost) => ({
  get: (key: string) => host.call('n1', 'get', { key }, call),
  put: (key: string, value: unknown) => host.call('n1', 'put', { key, value }, call),
});

const capacity = { type: 'integer', default: 12, about: 'How many entries fit into the cache.' } as const;
const writeBack = protocolOf(
  {
    n: [
      1,
      (host, hasBug) => {
        const [cached, stored] = [new Map<string, unknown>(), new Map<string, unknown>()];
        host.on('get', ({ key }: Untyped) => cached.get(key) ?? stored.get(key) ?? null);
        host.on('put', ({ key, value }: Untyped) => {
          cached.set(key, value);
          if (cached.size <= capacity.default) return;
          const [oldest] = cached.keys();
          if (!hasBug) stored.set(oldest!, cached.get(oldest!));
          cached.delete(oldest!);
        });
      },
    ],
  },
  'kv',
  storeClient,
);

/** Evicts an entry without writing it back. */
export const writeBackCache: Protocol = { ...writeBack, options: { ...writeBack.options, capacity } };

/** Frees its memory when nobody has asked for anything for twenty seconds, although that has the only copy. */
export const idleStore = protocolOf(
  {
    n: [
      1,
      (host, hasBug) => {
        const cells = new Map<string, unknown>();
        let usedMs = 0;
        const use = () => {
          if (hasBug && host.clock.elapsed() - usedMs > 20_000) cells.clear();
          usedMs = host.clock.elapsed();
          return cells;
        };
        host.on('get', ({ key }: Untyped) => use().get(key) ?? null);
        host.on('put', ({ key, value }: Untyped) => void use().set(key, value));
      },
    ],
  },
  'kv',
  storeClient,
);

/** The copy that serves the reads drops its entry if it gets an update that five others have overtaken. */
export const shortMemory = protocolOf(
  {
    n: [
      1,
      (host) => {
        let version = 0;
        host.on('put', ({ key, value }: Untyped) =>
          host.call('r1', 'copy', { key, value, version: ++version }, call),
        );
      },
    ],
    r: [
      1,
      (host, hasBug) => {
        const cells = new Map<string, { value: unknown; version: number }>();
        host.on('get', ({ key }: Untyped) => cells.get(key)?.value ?? null);
        host.on('copy', ({ key, value, version }: Untyped) => {
          const age = (cells.get(key)?.version ?? 0) - version;
          if (age < 0) cells.set(key, { value, version });
          else if (hasBug && age >= 5) cells.delete(key);
        });
      },
    ],
  },
  'kv',
  (host) => ({ ...storeClient(host), get: (key: string) => host.call('r1', 'get', { key }, call) }),
);
