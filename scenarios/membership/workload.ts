import { membershipClients } from '../../protocols/membership/main.ts';
import { createWorkload, repeatedly } from '../general/workload.ts';

export const membership = createWorkload({
  name: 'membership',
  about: 'asking which members are alive',
  needs: membershipClients,
  calls: ['alive'],
  options: {},
  operations: ['alive'],
  checks: ['standing-never-goes-back', 'members-agree', 'progress'],
  handlers: ({ client, operate }) => ({
    alive: (question) => operate(question, async () => ({ value: await client.alive() })),
  }),
  run: repeatedly(() => ({ f: 'alive' })),
});
