import type { Coordination } from '../coordination/client.ts';
import { Compacted } from '../coordination/watch.ts';
import type { Backend } from './backend.ts';
import type { ListedInstance } from './registry.ts';

const folderOf = (service: string): string => `services/${service}/`;

/** Registrations as keys of a coordination service, each with a session of its own. */
export const coordinationBackend = (store: Coordination, ttlMs: number): Backend => ({
  async publish({ revision: _, isGone, ...instance }) {
    const { id: session, service } = instance;
    const key = `${folderOf(service)}${session}`;
    if (isGone) {
      await store.transact({ do: [{ kind: 'close', session }] });
      return;
    }
    const value = JSON.stringify(instance);
    // Also renews a session that is open. The key is not written again, because watches would report it.
    const open = { kind: 'open', session, ttlMs } as const;
    await store.transact({
      if: [{ key, value }],
      do: [open],
      else: [open, { kind: 'put', key, value, session }],
    });
  },
  async list(service) {
    const { items } = await store.list(folderOf(service));
    return items.map(({ value, revision }) => {
      const instance = JSON.parse(String(value)) as ListedInstance;
      return { entry: { ...instance, revision, isGone: false }, leftMs: ttlMs };
    });
  },
  async changed(service, ms) {
    try {
      await store.watch(folderOf(service)).next(ms);
    } catch (error) {
      // Changes were missed, and the caller lists the instances again anyway.
      if (!(error instanceof Compacted)) throw error;
    }
  },
});
