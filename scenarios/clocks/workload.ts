/** Clients that cause events at machines with logical clocks. */
import { clockClients } from '../../protocols/clocks/main.ts';
import { timestampText } from '../../protocols/clocks/timestamp-text.ts';
import { asking, createWorkload, repeatedly } from '../general/workload.ts';

export const stamps = createWorkload({
  name: 'stamps',
  about: 'events at machines with logical clocks',
  needs: clockClients,
  calls: ['stamp'],
  options: {},
  operations: ['stamp'],
  checks: ['clock-condition', 'progress'],
  readBack: asking('stamp'),
  handlers: ({ client, operate }) => ({
    stamp: (question) => operate(question, async () => ({ value: timestampText(await client.stamp()) })),
  }),
  run: repeatedly(() => ({ f: 'stamp' })),
});
