/** Reports that a write failed when the disk is slow, although the write continues. */
import { Refused } from '../../protocols/host.ts';
import { LineLog, logFile } from './line-log.ts';
import { singleServerStore } from './single-server.ts';

const timeoutMs = 50;

export const impatient = singleServerStore(
  {
    name: 'zoo/impatient',
    about: `One server that refuses a write if its disk takes longer than ${timeoutMs} ms.`,
    guarantee: `Linearizable as long as no write takes longer than ${timeoutMs} ms.`,
  },
  async ({ disk, clock }) => {
    const log = await LineLog.open(disk);
    return {
      get: (key) => log.values.get(key) ?? null,
      set: async (key, value) => {
        const writing = (async () => {
          await log.append(key, value);
          await disk.sync(logFile);
          await disk.syncNames();
          log.values.set(key, value);
        })();
        await Promise.race([
          writing,
          clock.sleep(timeoutMs).then(() => {
            throw new Refused('the disk is too slow');
          }),
        ]);
      },
    };
  },
);
