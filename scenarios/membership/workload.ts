import { membershipClients } from '../../protocols/membership/main.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { repeatedly } from '../general/workload.ts';

export const membership = defineWorkload({
  name: 'membership',
  about: 'asking which members are alive',
  needs: membershipClients,
  calls: ['alive'],
  operations: ['alive'],
  checks: ['standing-never-goes-back', 'members-agree', 'progress'],
  handlers: ({ client, operate }) => ({
    alive: (question) => operate(question, async () => ({ value: await client.alive() })),
  }),
  generate: repeatedly(() => ({ f: 'alive' })),
});
