/** Stores that keep each value in its own file and read it for every get. */
import type { Value } from '../../protocols/clients.ts';
import { type Disk, isDiskError } from '../../protocols/host.ts';
import { singleServerStore } from './single-server.ts';

async function readValue(disk: Disk, key: string): Promise<Value> {
  const bytes = await disk.read(key, 0, valueBytes);
  if (bytes.length < valueBytes) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset);
  return view.getUint8(0) === 0 ? null : view.getUint32(1);
}

async function writeValue(disk: Disk, key: string, value: Value): Promise<void> {
  const bytes = new Uint8Array(valueBytes);
  const view = new DataView(bytes.buffer);
  view.setUint8(0, value === null ? 0 : 1);
  view.setUint32(1, Number(value));
  await disk.write(key, 0, bytes);
  await disk.sync(key);
  await disk.syncNames();
}

/** One byte says whether there is a value. */
const valueBytes = 5;

export const noChecksum = singleServerStore(
  {
    name: 'zoo/no-checksum',
    about: 'One server whose files have no checksums.',
    guarantee: 'Linearizable and durable as long as the disk returns what was written.',
  },
  async ({ disk }) => ({
    get: (key) => readValue(disk, key),
    set: (key, value) => writeValue(disk, key, value),
  }),
);

export const ignoresErrors = singleServerStore(
  {
    name: 'zoo/ignores-errors',
    about: 'One server that logs disk errors and acknowledges the write anyway.',
    guarantee: 'Linearizable and durable as long as every write succeeds.',
  },
  async (host) => ({
    get: (key) => readValue(host.disk, key),
    set: async (key, value) => {
      try {
        // Frees the space first, so that a disk that is almost full accepts some writes.
        await host.disk.truncate(key, 0);
        await writeValue(host.disk, key, value);
      } catch (error) {
        if (!isDiskError(error)) throw error;
        host.log('disk failed', { message: error.message });
      }
    },
  }),
);
