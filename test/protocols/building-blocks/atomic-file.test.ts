import { expect, test } from 'vitest';
import { AtomicFile } from '../../../protocols/building-blocks/atomic-file.ts';
import { CorruptFile, checksum } from '../../../protocols/building-blocks/checksum.ts';
import { CrashDisk, quiet } from './crash-disk.ts';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const read = async (disk: CrashDisk) => {
  const value = await new AtomicFile(disk, 'vote').read();
  return value === null ? null : new TextDecoder().decode(value);
};

test('a new atomic file contains null', async () => {
  expect(await read(new CrashDisk())).toBe(null);
});

test('the last of several writes wins', async () => {
  const disk = new CrashDisk();
  const file = new AtomicFile(disk, 'vote');
  void file.write(bytesOf('a much longer value than the next one'));
  void file.write(bytesOf('two'));
  await file.write(bytesOf('three'));
  disk.crash(() => false);
  expect(await read(disk)).toBe('three');
});

test('a crash at any point leaves the old value or the new one, and the new one once write has resolved', async () => {
  for (let changes = 0; changes <= 12; changes++) {
    for (let fates = 0; fates < 256; fates++) {
      const disk = new CrashDisk();
      await new AtomicFile(disk, 'vote').write(bytesOf('old'));
      const before = disk.asked.length;
      const failing = new CrashDisk(before + changes);
      const acknowledged = new Set<string>();
      const file = new AtomicFile(failing, 'vote');
      for (const value of ['old', 'the new one', 'newest']) {
        void file.write(bytesOf(value)).then(() => acknowledged.add(value));
      }
      await quiet();
      let fate = fates;
      failing.crash(() => {
        fate = (fate >> 1) | ((fate & 1) << 7);
        return (fate & 1) === 1;
      });
      const last = [...acknowledged].at(-1) ?? null;
      const value = await read(failing);
      const order = [null, 'old', 'the new one', 'newest'];
      expect(order.indexOf(value)).toBeGreaterThanOrEqual(order.indexOf(last));
      failing.crash(() => false);
      expect(await read(failing)).toBe(value);
    }
  }
});

test('damage is an error, and not a missing value', async () => {
  const disk = new CrashDisk();
  await new AtomicFile(disk, 'vote').write(bytesOf('value'));
  disk.decay('vote', 14);
  await expect(read(disk)).rejects.toThrow(CorruptFile);
});

test('the checksum is CRC-32', () => {
  expect(checksum(bytesOf('123456789'))).toBe(0xcbf43926);
});
