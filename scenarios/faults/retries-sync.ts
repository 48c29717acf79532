/** Repeats a failed sync, as PostgreSQL did until 2018. */
import { isDiskError } from '../../protocols/host.ts';
import { LineLog, logFile } from './line-log.ts';
import { singleServerStore } from './single-server.ts';

export const retriesSync = singleServerStore(
  {
    name: 'zoo/retries-sync',
    about: 'One server that repeats a failed sync until it succeeds.',
    guarantee:
      'Linearizable and durable as long as no sync fails, because a later one does not write the same data again.',
  },
  async ({ disk }) => {
    const log = await LineLog.open(disk);
    await disk.syncNames();
    const persist = async (sync: () => Promise<void>): Promise<void> => {
      for (;;) {
        try {
          return await sync();
        } catch (error) {
          if (!isDiskError(error)) throw error;
        }
      }
    };
    return {
      get: (key) => log.values.get(key) ?? null,
      set: async (key, value) => {
        await log.append(key, value);
        await persist(() => disk.sync(logFile));
        await persist(() => disk.syncNames());
        log.values.set(key, value);
      },
    };
  },
);
