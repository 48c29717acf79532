/** Clients that cause events at machines with logical clocks. */

import { clockClients } from '../../protocols/clocks/main.ts';
import { timestampText } from '../../protocols/clocks/timestamp-text.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { asking, repeatedly } from '../general/workload.ts';

export const stamps = defineWorkload({
  name: 'stamps',
  about: 'events at machines with logical clocks',
  needs: clockClients,
  calls: ['stamp'],
  operations: ['stamp'],
  checks: ['clock-condition', 'progress'],
  readBack: asking('stamp'),
  probe: asking('stamp'),
  handlers: ({ client, operate }) => ({
    stamp: (question) => operate(question, async () => ({ value: timestampText(await client.stamp()) })),
  }),
  generate: repeatedly(() => ({ f: 'stamp' })),
});
