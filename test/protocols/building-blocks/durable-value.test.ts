import { expect, test } from 'vitest';
import { DurableValue, writeJson } from '../../../protocols/building-blocks/durable-value.ts';
import { CrashDisk } from './crash-disk.ts';

const open = (disk: CrashDisk) => DurableValue.open(disk, 'vote', { term: 0 }, writeJson);

test('a value applies at once, and survives a crash once it has settled', async () => {
  const disk = new CrashDisk();
  const value = await open(disk);
  expect([value.latest, value.isSettled]).toEqual([{ term: 0 }, true]);
  value.set({ term: 4 });
  expect([value.latest, value.durable, value.isSettled]).toEqual([{ term: 4 }, { term: 0 }, false]);
  const settled = value.settled();
  value.set({ term: 5 });
  await settled;
  expect([value.durable, value.isSettled]).toEqual([{ term: 5 }, true]);
  disk.crash(() => false);
  expect((await open(disk)).latest).toEqual({ term: 5 });
});
