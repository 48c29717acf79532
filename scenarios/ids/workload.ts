import { idClients } from '../../protocols/ids/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { asking, concurrency, repeatedly } from '../general/workload.ts';

export const ids = defineWorkload({
  name: 'ids',
  about: 'generating ids',
  needs: idClients,
  calls: ['generate'],
  model: 'unique-ids',
  options: { concurrency },
  operations: ['generate'],
  checks: ['unique-ids', 'progress'],
  readBack: asking('generate'),
  probe: asking('generate'),
  handlers: ({ client, operate }) => ({
    generate: (question) => operate(question, async () => ({ value: await client.generate() })),
  }),
  generate: repeatedly(() => ({ f: 'generate' })),
});
