/** The log of a replica survives crashes and stays short. */
import { expect, test } from 'vitest';
import type { Entry } from '../../../protocols/gossip/entries.ts';
import { Replica } from '../../../protocols/gossip/replica.ts';
import { openStore } from '../../../protocols/gossip/store.ts';
import type { Disk } from '../../../protocols/host.ts';
import { CrashDisk, quiet } from '../building-blocks/crash-disk.ts';

const entryOf = (version: number): Entry => ({
  key: `k${version % 3}`,
  value: version % 5 === 0 ? null : version,
  version,
  writer: 'n1',
});

async function openReplica(disk: Disk) {
  const replica = new Replica();
  const snapshot = () => ({ entries: [...replica.entries.values()], seen: replica.seen });
  const store = await openStore(disk, 4, snapshot);
  for (const { entries, seen } of store.recovered) replica.apply(entries, seen, 0);
  const write = (version: number) => {
    const change = { entries: [entryOf(version)], seen: { n1: version } };
    return store.write(change, () => replica.apply(change.entries, change.seen, 0));
  };
  return { replica, store, write };
}

const newest = (replica: Replica): number =>
  Math.max(0, ...[...replica.entries.values()].map(({ version }) => version));

test('compaction keeps the log short, and keeps changes that are being written at the same time', async () => {
  const disk = new CrashDisk();
  const { replica, store, write } = await openReplica(disk);
  for (let round = 0; round < 10; round++) await Promise.all([1, 2, 3, 4].map((at) => write(4 * round + at)));
  expect(store.log.rewritten).toBeGreaterThan(3);
  expect(store.log.records).toBeLessThan(14);
  disk.crash(() => false);
  const again = await openReplica(disk);
  expect([...again.replica.entries].sort()).toEqual([...replica.entries].sort());
  expect(again.replica.seen).toEqual({ n1: 40 });
});

test.each([false, true])(
  'a crash at any point loses no change that was applied (unsynced data survives: %s)',
  async (kept) => {
    for (let effects = 0; ; effects++) {
      const disk = new CrashDisk(effects);
      let done = 0;
      void (async () => {
        const { write } = await openReplica(disk);
        for (let version = 1; version <= 14; version += 2) {
          await Promise.all([write(version), write(version + 1)]);
          done = version + 1;
        }
      })();
      while (!disk.isDead && done < 14) await quiet();
      if (done === 14) {
        expect(effects, 'number of crash points').toBeGreaterThan(20);
        return;
      }
      disk.crash(() => kept);
      const { replica, write } = await openReplica(disk);
      expect(newest(replica)).toBeGreaterThanOrEqual(done);
      await write(100);
      disk.crash(() => false);
      expect(newest((await openReplica(disk)).replica)).toBe(100);
    }
  },
);
