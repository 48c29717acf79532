/** A look-aside cache with fill leases. The writer deletes the key, and the database's outbox deletes it again in case the writer dies. */
import type { OptionsOf, OptionTable, Protocol } from 'skerry';
import { cacheContract } from 'skerry/contracts';
import { type Host, TimedOut } from 'skerry/host';
import { isPlanted } from '../bug-switch.ts';
import { attempt, bugOption, conditions, openLog } from './common.ts';

type Value = string | number | null;
type Wire = {
  select(request: { key: string }): { value: Value };
  update(request: { id: string; key: string; value: Value }): null;
  /** A hit, a lease to fill the key, or null if another client has the lease. */
  get(request: { key: string }): { value: Value } | { token: number } | null;
  fill(request: { key: string; value: Value; token: number }): boolean;
  delete(request: { key: string }): null;
};

const [ttlMs, leaseMs, cacheMs, databaseMs] = [3_600_000, 10_000, 1000, 5000];
const options = {
  bug: bugOption('token-reuse', 'invalidate-early', 'lease-survives-delete', 'outbox-at-most-once'),
} as const satisfies OptionTable;
type Options = OptionsOf<typeof options>;
function cacheOf(servers: readonly string[], key: string) {
  const caches = servers.filter((id) => id.startsWith('m'));
  return caches[[...key].reduce((sum, letter) => sum + letter.charCodeAt(0), 0) % caches.length]!;
}

const database =
  ({ bug }: Options) =>
  async (host: Host<Wire>) => {
    const wal = await openLog<{ id: string; key: string; value: Value } | { cache: string; cursor: number }>(
      host,
    );
    const { notify, until } = conditions(host);
    const rows = new Map<string, Value>();
    const ids = new Set<string>();
    const outbox: string[] = [];
    const cursors = new Map<string, number>();
    for (const record of wal.records) {
      if ('cursor' in record) cursors.set(record.cache, record.cursor);
      else {
        rows.set(record.key, record.value);
        ids.add(record.id);
        outbox.push(record.key);
      }
    }
    let committed = outbox.length;
    const visible = () => (isPlanted(bug, 'invalidate-early') ? outbox.length : committed);
    host.report(cacheContract, { type: 'promises', staleMs: 0 });
    host.report(cacheContract, () => ({ type: 'stores', entries: rows }));

    host.on('select', ({ key }) => ({ value: rows.get(key) ?? null }));
    host.on('update', async (record) => {
      if (ids.has(record.id)) return wal.flush().then(() => null);
      ids.add(record.id);
      wal.append(record);
      const position = outbox.push(record.key);
      notify();
      await wal.flush();
      rows.set(record.key, record.value);
      committed = position;
      notify();
      return null;
    });
    for (const cache of host.peers.filter((id) => id.startsWith('m'))) {
      void (async () => {
        for (let cursor = cursors.get(cache) ?? 0; ;) {
          if (!(await until(() => cursor < visible(), 10_000))) continue;
          const key = outbox[cursor]!;
          if (cacheOf(host.peers, key) !== cache) cursor++;
          else if (
            (await attempt(host.call(cache, 'delete', { key }, { timeoutMs: cacheMs }))) === null ||
            isPlanted(bug, 'outbox-at-most-once')
          )
            wal.append({ cache, cursor: ++cursor });
          else await host.clock.sleep(1000);
        }
      })();
    }
  };

const cache =
  ({ bug }: Options) =>
  (host: Host<Wire>) => {
    const now = () => host.clock.elapsed();
    const items = new Map<string, { value: Value; end: number }>();
    const leases = new Map<string, { token: number; end: number }>();
    let token = isPlanted(bug, 'token-reuse') ? 0 : host.random.below(2 ** 30, 'first token') * 2 ** 20;
    host.report(cacheContract, () => ({
      type: 'caches',
      entries: [...items]
        .filter(([, { end }]) => now() < end)
        .map(([key, { value }]) => [key, value] as const),
    }));

    host.on('get', ({ key }) => {
      const item = items.get(key);
      if (item && now() < item.end) return { value: item.value };
      if (now() < (leases.get(key)?.end ?? 0)) return null;
      leases.set(key, { token: ++token, end: now() + leaseMs });
      return { token };
    });
    host.on('fill', ({ key, value, token }) => {
      if (leases.get(key)?.token !== token) return false;
      leases.delete(key);
      items.set(key, { value, end: now() + ttlMs });
      return true;
    });
    host.on('delete', ({ key }) => {
      if (items.delete(key) || !isPlanted(bug, 'lease-survives-delete')) leases.delete(key);
      return null;
    });
  };

function client(host: Host<Wire>, servers: readonly string[]) {
  const name = `${host.id}.${host.random.below(2 ** 30, 'name').toString(36)}`;
  let count = 0;
  return {
    async get(key: string) {
      const ask = () => attempt(host.call(cacheOf(servers, key), 'get', { key }, { timeoutMs: cacheMs }));
      let reply = await ask();
      for (let tries = 0; reply === null && tries < 3; tries++) reply = await host.clock.sleep(20).then(ask);
      if (reply && 'value' in reply) return reply.value;
      const { value } = await host.call('d1', 'select', { key }, { timeoutMs: databaseMs });
      if (reply) host.send(cacheOf(servers, key), 'fill', { key, value, token: reply.token });
      return value;
    },
    async set(key: string, value: Value) {
      await host.call('d1', 'update', { id: `${name}.${++count}`, key, value }, { timeoutMs: databaseMs });
      const reply = await attempt(
        host.call(cacheOf(servers, key), 'delete', { key }, { timeoutMs: cacheMs }),
      );
      if (reply === undefined)
        throw new TimedOut('written, but the cache may be stale until the outbox gets through');
    },
  };
}

export const protocol: Protocol = {
  name: 'memcache',
  about: 'A look-aside cache with leases and an outbox.',
  guarantee: 'No read misses an acknowledged write, and the caches agree with the database in the end.',
  options,
  roles: {
    cache: { prefix: 'm', count: 2, program: cache },
    database: { prefix: 'd', count: 1, countMax: 1, program: database },
  },
  clients: cacheContract.clients(client),
};
