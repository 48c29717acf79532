import { idClients } from '../../protocols/ids/main.ts';
import { asking, concurrency, createWorkload, repeatedly } from '../general/workload.ts';

export const ids = createWorkload({
  name: 'ids',
  about: 'generating ids',
  needs: idClients,
  calls: ['generate'],
  model: 'unique-ids',
  options: { concurrency },
  operations: ['generate'],
  checks: ['unique-ids', 'progress'],
  readBack: asking('generate'),
  handlers: ({ client, operate }) => ({
    generate: (question) => operate(question, async () => ({ value: await client.generate() })),
  }),
  run: repeatedly(() => ({ f: 'generate' })),
});
