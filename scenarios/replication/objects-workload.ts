import { integer } from '../../protocols/options.ts';
import { objectsClients } from '../../protocols/replication/main.ts';
import type { Invocation, Reply } from '../../sim/engine/index.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { nothing, percentage, readingKeys, repeatedly, writesUntil } from '../general/workload.ts';

export const objects = defineWorkload({
  name: 'objects',
  about: 'changes to counters, sets and maps, and reads of them',
  needs: objectsClients,
  calls: ['add', 'elements', 'fields', 'insert', 'put', 'remove', 'sum'],
  options: {
    reads: percentage(40, 'reads.'),
    elements: integer(4, 'Number of elements of a set, and of fields of a map.'),
    writesUntil,
  },
  operations: ['add', 'sum', 'insert', 'remove', 'elements', 'put', 'fields'],
  checks: ['updates-kept', 'progress'],
  readBack: readingKeys('sum', 'elements', 'fields'),
  probe: async ({ attempt }, key) =>
    (await attempt({ f: 'add', key, value: 1 })) && attempt({ f: 'sum', key }),
  handlers({ client, operate }) {
    const recorded = (answer: (key: string, value: unknown) => Promise<Reply>) => (invocation: Invocation) =>
      operate(invocation, () => answer(invocation.key ?? '', invocation.value));
    return {
      add: recorded((key, amount) => client.add(key, amount as number).then(nothing)),
      sum: recorded((key) => client.sum(key).then((value) => ({ value }))),
      insert: recorded((key, element) => client.insert(key, element as string).then(nothing)),
      remove: recorded((key, element) => client.remove(key, element as string).then(nothing)),
      elements: recorded((key) => client.elements(key).then((value) => ({ value }))),
      put: recorded((key, entry) => client.put(key, ...(entry as [string, number])).then(nothing)),
      fields: recorded((key) => client.fields(key).then((fields) => ({ value: [...fields] }))),
    };
  },
  generate: repeatedly(({ random, options, anyKey, fresh, elapsedMs }) => {
    const quietMs = options.writesUntil || Number.POSITIVE_INFINITY;
    const key = anyKey();
    const type = random.below(3, 'type');
    const isRead = random.below(100, 'read') < options.reads || elapsedMs() >= quietMs;
    const element = `e${random.below(options.elements, 'element') + 1}`;
    if (isRead) return { f: (['sum', 'elements', 'fields'] as const)[type]!, key };
    if (type === 0) return { f: 'add', key, value: random.below(9, 'amount') + 1 };
    if (type === 1) return { f: random.below(3, 'removal') === 0 ? 'remove' : 'insert', key, value: element };
    return { f: 'put', key, value: [element, fresh()] };
  }),
});
