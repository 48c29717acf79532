/** Acknowledges a write when it is in the log, but not synced. */
import { LineLog } from './line-log.ts';
import { singleServerStore } from './single-server.ts';

export const noSync = singleServerStore(
  {
    name: 'zoo/no-sync',
    about: 'One server that never syncs its log.',
    guarantee: 'Linearizable as long as the power does not fail.',
  },
  async ({ disk }) => {
    const log = await LineLog.open(disk);
    return {
      get: (key) => log.values.get(key) ?? null,
      set: async (key, value) => {
        await log.append(key, value);
        log.values.set(key, value);
      },
    };
  },
);
