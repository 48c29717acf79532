/** Caches whose entries expire, in front of one store. A client never sees an older version than it has seen before. */
import type { Protocol } from 'skerry';
import { cacheContract } from 'skerry/contracts';
import type { Host, HostId } from 'skerry/host';
import { durable } from './durable.ts';

type Value = string | number | null;
type Versioned = { version: number; value: Value };
type Wire = {
  load(request: { key: string }): Versioned;
  /** Returns the version of the key afterwards. */
  save(request: { id: string; key: string; value: Value }): number;
  get(request: { key: string; atLeast: number }): Versioned;
};

const ttlMs = 5000;
const call = { timeoutMs: 500 };

async function store(host: Host<Wire>) {
  type Saved = { rows: Record<string, Versioned>; writes: string[] };
  const saved = await durable<Saved>(host.disk, { rows: {}, writes: [] });
  host.report(cacheContract, () => ({
    type: 'stores',
    entries: Object.entries(saved.state.rows).map(([key, { value }]) => [key, value] as const),
  }));

  host.on('load', ({ key }) => saved.state.rows[key] ?? { version: 0, value: null });
  host.on('save', async ({ id, key, value }) => {
    const after = await saved.update((before) => {
      const { rows, writes } = before;
      // A request that arrives twice must not bring an old value back.
      if (writes.includes(id)) return before;
      return { rows: { ...rows, [key]: { version: writes.length + 1, value } }, writes: [...writes, id] };
    });
    return after.rows[key]!.version;
  });
}

function cache(host: Host<Wire>) {
  const entries = new Map<string, Versioned & { endMs: number }>();
  const isFresh = ({ endMs }: { endMs: number }) => host.clock.elapsed() < endMs;
  // The clock of a cache may be slow.
  host.report(cacheContract, { type: 'promises', staleMs: 1.02 * ttlMs });
  host.report(cacheContract, () => ({
    type: 'caches',
    entries: [...entries].flatMap(([key, entry]) => (isFresh(entry) ? [[key, entry.value] as const] : [])),
  }));

  host.on('get', async ({ key, atLeast }) => {
    const entry = entries.get(key);
    if (entry && isFresh(entry) && entry.version >= atLeast)
      return { version: entry.version, value: entry.value };
    // The value may be overwritten while it is on its way, so its time counts from now.
    // To break it, replace `+ ttlMs` with `+ 2 * ttlMs`.
    const endMs = host.clock.elapsed() + ttlMs;
    const loaded = await host.call('s1', 'load', { key }, call);
    entries.set(key, { ...loaded, endMs });
    return loaded;
  });
}

function client(host: Host<Wire>, servers: readonly HostId[]) {
  const caches = servers.filter((server) => server !== 's1');
  const seen = new Map<string, number>();
  const note = (key: string, version: number) => seen.set(key, Math.max(version, seen.get(key) ?? 0));
  return {
    async get(key: string) {
      const server = caches[host.random.below(caches.length, 'cache')]!;
      const { version, value } = await host.call(
        server,
        'get',
        { key, atLeast: seen.get(key) ?? 0 },
        { timeoutMs: 1000 },
      );
      note(key, version);
      return value;
    },
    async set(key: string, value: Value) {
      const id = `${host.id}-${host.random.below(2 ** 32, 'id')}`;
      note(key, await host.call('s1', 'save', { id, key, value }, call));
    },
  };
}

export const protocol: Protocol = {
  name: 'starter',
  about: 'Caches with a time to live.',
  guarantee:
    'A value is served for at most its time to live after it was overwritten, and clients read their own writes.',
  assumes: { maxDrift: '10000ppm' },
  options: {},
  roles: {
    store: { prefix: 's', count: 1, countMax: 1, program: () => store },
    cache: { prefix: 'k', count: 2, program: () => cache },
  },
  clients: cacheContract.clients(client),
};
