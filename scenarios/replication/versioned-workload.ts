/** Clients that pass versions from one operation to the next. */

import {
  type Version,
  type VersionedClient,
  type VersionedRead,
  versionedClients,
} from '../../protocols/building-blocks/consistency.ts';
import type { KvClient } from '../../protocols/clients.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { kv, storeHandlers } from '../general/kv.ts';

export const versioned = defineWorkload({
  ...kv,
  name: 'versioned-kv',
  about: 'like kv, but each read asks for at least what its client has written and read before',
  needs: versionedClients,
  calls: ['read', 'write'],
  // The checks need values that are written only once.
  options: {
    ...kv.options,
    cas: { ...kv.options.cas, default: 0 },
    deletes: { ...kv.options.deletes, default: 0 },
  },
  checks: ['read-your-writes', 'monotonic-reads', 'progress'],
  handlers: ({ client, operate }) => storeHandlers({ client: sessionOf(client), operate }),
});

function sessionOf(store: VersionedClient): KvClient {
  const versions = new Map<string, Version>();
  return {
    ...store,
    async get(key) {
      const atLeast = versions.get(key);
      const options: VersionedRead = atLeast === undefined ? {} : { atLeast };
      const { value, version } = await store.read(key, options);
      versions.set(key, version);
      return value;
    },
    put: async (key, value) => void versions.set(key, await store.write(key, value)),
  };
}
