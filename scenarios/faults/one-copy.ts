/** Correct, but on a single disk. */

import { Journal } from '../../protocols/building-blocks/journal.ts';
import type { Value } from '../../protocols/clients.ts';
import { singleServerStore } from './single-server.ts';

export const oneCopy = singleServerStore(
  {
    name: 'zoo/one-copy',
    about: 'One server with a synced journal, the only copy of its data.',
    guarantee: 'Linearizable and durable as long as its disk exists and keeps synced data.',
  },
  async ({ disk }) => {
    const { journal, records } = await Journal.open(disk, 'journal');
    const decoder = new TextDecoder();
    const values = new Map<string, Value>(records.map((record) => JSON.parse(decoder.decode(record))));
    return {
      get: (key) => values.get(key) ?? null,
      set: async (key, value) => {
        journal.append(new TextEncoder().encode(JSON.stringify([key, value])));
        await journal.sync();
        values.set(key, value);
      },
    };
  },
);
