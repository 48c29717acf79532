/** Clients of a replicated map. */

import { mapClients } from '../../protocols/gossip/main.ts';
import { probeKey } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { deadline, nothing, readingKeys, repeatedly, weight } from '../general/workload.ts';

export const entries = defineWorkload({
  name: 'entries',
  about: 'get, put and delete on a few keys, at any server; later only get',
  needs: mapClients,
  calls: ['get', 'put', 'delete'],
  model: 'kv',
  options: {
    gets: weight(3, 'get'),
    puts: weight(4, 'put'),
    deletes: weight(3, 'delete'),
    writesUntil: deadline(10000, 'After this time clients only read, so that the copies can converge.'),
  },
  operations: ['get', 'put', 'delete'],
  checks: ['deleted-stays-deleted', 'converges', 'progress'],
  checkOptions: { converges: { fields: 'entries.*.value' } },
  readBack: readingKeys('get'),
  probe: (operations, key, context) => probeKey(operations, key, 'put', context),
  handlers: ({ client: map, operate }) => ({
    get: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await map.get(key) })),
    put: ({ f, key = '', value }) =>
      operate({ f, key, value }, () => map.put(key, value as number).then(nothing)),
    delete: ({ f, key = '' }) => operate({ f, key }, () => map.delete(key).then(nothing)),
  }),
  generate: repeatedly(({ options, anyKey, choose, fresh, elapsedMs }) => {
    const key = anyKey();
    const f = choose({ get: options.gets, put: options.puts, delete: options.deletes });
    if (elapsedMs() >= options.writesUntil) return { f: 'get', key };
    return f === 'put' ? { f, key, value: fresh() } : { f, key };
  }),
});
