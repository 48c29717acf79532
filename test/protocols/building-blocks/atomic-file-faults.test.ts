import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { AtomicFile } from '../../../protocols/building-blocks/atomic-file.ts';
import { isDiskError } from '../../../protocols/host.ts';
import { repetitions } from '../../release.ts';
import { quiet } from './crash-disk.ts';
import { FaultyDisk, type PowerLossKind } from './faulty-disk.ts';

const runs = process.env.SKERRY_LONG === '1' ? 20_000 : repetitions(1_500);
const bytesOf = (text: string) => new TextEncoder().encode(text);
const read = async (disk: FaultyDisk) => {
  const value = await new AtomicFile(disk, 'vote').read();
  return value === null ? null : new TextDecoder().decode(value);
};

test('a write after a failed sync makes its value durable', async () => {
  const disk = new FaultyDisk();
  const file = new AtomicFile(disk, 'vote');
  await file.write(bytesOf('old'));
  const operations = [false, true];
  disk.fails = () => operations.shift() ?? false;
  await expect(file.write(bytesOf('lost'))).rejects.toSatisfy(isDiskError);
  await file.write(bytesOf('kept'));
  disk.crash('lose-all', (limit) => limit - 1);
  expect(await read(disk)).toBe('kept');
});

const lives = fc.array(
  fc.record({
    // Some are longer than a sector.
    values: fc.array(fc.constantFrom('a', 'bb', 'c'.repeat(5_000), 'd'.repeat(9_000)), { maxLength: 4 }),
    awaits: fc.boolean(),
    operations: fc.integer({ min: 1, max: 24 }),
    failures: fc.constantFrom(0, 0, 3, 10),
    storage: fc.constantFrom<PowerLossKind>('keep', 'lose-unsynced', 'lose-all', 'torn'),
  }),
  { minLength: 1, maxLength: 5 },
);

test('an atomic file contains the old value or the new one after any crashes, errors and torn writes', async () => {
  await fc.assert(
    fc.property(lives, fc.iterator(fc.nat(1 << 20), { minLength: Infinity }), async (lives, draws) => {
      const disk = new FaultyDisk();
      const draw = (limit: number) => draws.next().value! % limit;
      /** The value that was read last, and all that were written since. */
      let written: (string | null)[] = [null];
      /** The index of the last one that was acknowledged. */
      let acknowledged = 0;
      const look = async () => {
        const value = await read(disk);
        expect(written.slice(acknowledged)).toContain(value);
        written = [value];
        acknowledged = 0;
      };
      for (const { values, awaits, operations, failures, storage } of lives) {
        disk.left = operations;
        disk.fails = () => failures > 0 && draw(failures) === 1;
        const looking = look();
        looking.catch(() => {});
        try {
          await Promise.race([looking, quiet()]);
          if (disk.isDead) throw undefined;
          const file = new AtomicFile(disk, 'vote');
          for (const value of values) {
            const latest = written.push(value) - 1;
            const writing = file.write(bytesOf(value)).then(() => {
              acknowledged = Math.max(acknowledged, latest);
            });
            writing.catch(() => {});
            if (awaits) await Promise.race([writing.catch(() => {}), quiet()]);
          }
          await quiet();
        } catch (error) {
          if (error !== undefined && !isDiskError(error)) throw error;
        }
        disk.crash(storage, draw);
      }
      await look();
      disk.crash('lose-all', draw);
      await look();
    }),
    { numRuns: runs, seed: 7 },
  );
}, 60_000);
