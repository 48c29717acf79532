import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CorruptFile } from '../../../protocols/building-blocks/checksum.ts';
import { CompactedJournal, recordsMaxOf } from '../../../protocols/building-blocks/compacted-journal.ts';
import { isDiskError } from '../../../protocols/host.ts';
import { CrashDisk, quiet } from './crash-disk.ts';
import { FaultyDisk } from './faulty-disk.ts';

const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const never = () => false;

async function open(disk: CrashDisk | FaultyDisk, compactionRecords = 4) {
  const { journal, records } = await CompactedJournal.open(disk, 'log', compactionRecords);
  return { journal, texts: records.map(textOf) };
}

/** The latest value of each key, stored in a journal. */
class Values {
  readonly known = new Map<string, string>();
  readonly journal: CompactedJournal;

  constructor({ journal, texts }: { journal: CompactedJournal; texts: readonly string[] }) {
    this.journal = journal;
    for (const text of texts) this.#apply(text);
  }

  set(key: string, value: string): Promise<void> {
    const text = `${key}=${value}`;
    this.journal.append(bytesOf(text));
    this.#apply(text);
    if (this.journal.hasGrown) {
      this.journal.rewrite([...this.known].map(([name, its]) => bytesOf(`${name}=${its}`)));
    }
    return this.journal.sync();
  }

  #apply(text: string): void {
    const [key, value] = text.split('=');
    this.known.set(key!, value!);
  }
}

test('a file grows to twice its live records, or by a fixed number if that is more', () => {
  expect(recordsMaxOf(0, 100)).toBe(100);
  expect(recordsMaxOf(30, 100)).toBe(130);
  expect(recordsMaxOf(300, 100)).toBe(600);
});

test('the size of the file depends on the live records, not on all that were appended', async () => {
  const disk = new CrashDisk();
  const values = new Values(await open(disk));
  let largest = 0;
  for (let round = 0; round < 200; round++) {
    await values.set(`k${round % 3}`, `${round}`);
    largest = Math.max(largest, await disk.size('log'));
  }
  expect(largest).toBeLessThan(400);
  expect(values.journal.view.records).toBeLessThanOrEqual(recordsMaxOf(3, 4) + 1);
  expect(values.journal.view.rewritten).toBeGreaterThan(30);
  disk.crash(never);
  const again = new Values(await open(disk));
  expect(again.known).toEqual(values.known);
  expect(await disk.list()).toEqual(['log']);
});

test('the number of live records is known after a restart', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  journal.rewrite(Array.from({ length: 20 }, (_, index) => bytesOf(`${index}`)));
  await journal.sync();
  const { journal: again, texts } = await open(disk);
  expect(texts).toHaveLength(20);
  for (let count = 0; count < 18; count++) again.append(bytesOf('more'));
  expect(again.hasGrown).toBe(false);
  for (let count = 0; count < 2; count++) again.append(bytesOf('more'));
  expect(again.hasGrown).toBe(true);
});

test('records appended during a rewrite follow the live ones', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  journal.append(bytesOf('old'));
  journal.rewrite([bytesOf('live')]);
  journal.append(bytesOf('later'));
  expect(journal.hasGrown).toBe(false);
  await journal.sync();
  disk.crash(never);
  expect((await open(disk)).texts).toEqual(['live', 'later']);
});

test('truncate removes records that were appended during or after a rewrite', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  journal.rewrite(['live', 'also live'].map(bytesOf));
  for (const text of ['one', 'two']) journal.append(bytesOf(text));
  journal.truncate(3);
  await journal.sync();
  expect((await open(disk)).texts).toEqual(['live', 'also live', 'one']);
  journal.append(bytesOf('three'));
  await journal.sync();
  journal.truncate(2);
  journal.append(bytesOf('four'));
  await journal.sync();
  expect((await open(disk)).texts).toEqual(['live', 'also live', 'four']);
});

test('records appended right after a rewrite are durable as soon as the new file replaces the old one', async () => {
  for (let changes = 0; ; changes++) {
    const disk = new CrashDisk();
    const { journal } = await open(disk);
    journal.append(bytesOf('applied'));
    journal.append(bytesOf('tail'));
    await journal.sync();
    disk.left = changes;
    journal.rewrite([bytesOf('state')]);
    journal.append(bytesOf('tail'));
    await quiet();
    const isOver = !disk.isDead;
    disk.crash(never);
    const { texts } = await open(disk);
    expect([
      ['applied', 'tail'],
      ['state', 'tail'],
    ]).toContainEqual(texts);
    if (isOver) break;
  }
});

test('a rewrite can start before the last one is finished', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  journal.append(bytesOf('old'));
  journal.rewrite([bytesOf('first')]);
  journal.append(bytesOf('later'));
  const syncing = journal.sync();
  await null;
  journal.rewrite([bytesOf('second')]);
  journal.append(bytesOf('latest'));
  await syncing;
  disk.crash(never);
  expect((await open(disk)).texts).toEqual(['second', 'latest']);
  expect(await disk.list()).toEqual(['log']);
});

test('syncs resolve in order, also those that started during a rewrite', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  const resolved: number[] = [];
  journal.rewrite([bytesOf('live')]);
  for (const at of [1, 2]) {
    journal.append(bytesOf(`${at}`));
    void journal.sync().then(() => resolved.push(at));
  }
  while (journal.view.rewritten === 0) await null;
  // The new file is in place, but the first two records are still being written to it.
  journal.append(bytesOf('3'));
  await journal.sync().then(() => resolved.push(3));
  expect(resolved).toEqual([1, 2, 3]);
});

test('nothing is written to the old file after the new one has replaced it', async () => {
  const disk = new CrashDisk();
  const { journal } = await open(disk);
  journal.append(bytesOf('one'));
  void journal.sync();
  journal.append(bytesOf('two'));
  journal.rewrite([bytesOf('both')]);
  await journal.sync();
  const asked = disk.asked.slice(disk.asked.indexOf('rename log.new'));
  expect(asked).toEqual(['rename log.new', 'syncNames']);
  expect((await open(disk)).texts).toEqual(['both']);
});

describe('damage', () => {
  test('to the live records is detected', async () => {
    const sizes = async () => {
      const disk = new CrashDisk();
      const { journal } = await open(disk);
      journal.rewrite(['one', 'two', 'three'].map(bytesOf));
      await journal.sync();
      return { disk, size: await disk.size('log') };
    };
    const { size } = await sizes();
    const sealBytes = 20;
    for (let at = 0; at < size; at++) {
      const { disk } = await sizes();
      disk.decay('log', at);
      const opened = await open(disk).then(
        ({ texts }) => texts,
        (error: unknown) => error,
      );
      if (at >= size - sealBytes) expect(opened, 'nothing is lost with the seal').toHaveLength(3);
      else if (!Array.isArray(opened)) expect(opened).toBeInstanceOf(CorruptFile);
      else expect(opened, `padding at ${at}`).toHaveLength(3);
    }
  });
});

test('after an error during a rewrite, all syncs fail', async () => {
  const disk = new FaultyDisk();
  const values = new Values(await open(disk));
  await values.set('a', '1');
  await values.set('a', '2');
  await values.set('a', '3');
  disk.fails = () => true;
  await expect(values.set('a', '4')).rejects.toSatisfy(isDiskError);
  disk.fails = never;
  await expect(values.set('a', '5')).rejects.toSatisfy(isDiskError);
  expect(Number(new Values(await open(disk)).known.get('a'))).toBeGreaterThanOrEqual(3);
});

describe('crashes at every point', () => {
  /** Sets keys until the disk fails after this many changes. Returns the durable values, and all that were set. */
  async function crashedAfter(changes: number) {
    const disk = new CrashDisk(changes);
    const values = new Values(await open(disk, 2));
    const durable = new Map<string, string>();
    const given: string[] = [];
    for (let round = 0; round < 12 && !disk.isDead; round++) {
      const [key, value] = [`k${round % 2}`, `${round}`];
      given.push(value);
      void values.set(key, value).then(() => durable.set(key, value));
      await quiet();
    }
    return { disk, durable, given };
  }

  test('lose no durable value, whatever survives of the others', async () => {
    let points = 0;
    for (let changes = 0; ; changes++) {
      const fates = [never, () => true];
      for (let pattern = 1; pattern < 6; pattern++) {
        let part = 0;
        fates.push(() => part++ % (pattern + 1) === 0);
      }
      let isOver = false;
      for (const survives of fates) {
        const { disk, durable, given } = await crashedAfter(changes);
        isOver = !disk.isDead;
        disk.crash(survives);
        const { known } = new Values(await open(disk, 2));
        for (const [key, value] of durable) {
          expect(Number(known.get(key)), `after ${changes} changes`).toBeGreaterThanOrEqual(Number(value));
        }
        for (const value of known.values()) expect(given).toContain(value);
        expect(await disk.list(), 'the temporary file is removed').not.toContain('log.new');
      }
      if (isOver) break;
      points++;
    }
    expect(points).toBeGreaterThan(40);
  });

  test('lose no durable value, any number of times', async () => {
    const life = fc.record({ changes: fc.nat(40), survivals: fc.array(fc.boolean(), { maxLength: 30 }) });
    await fc.assert(
      fc.property(fc.array(life, { minLength: 1, maxLength: 6 }), async (lives) => {
        const disk = new CrashDisk();
        const durable = new Map<string, number>();
        let given = 0;
        for (const { changes, survivals } of lives) {
          const opened = await open(disk, 2);
          const values = new Values(opened);
          for (const [key, value] of durable) {
            expect(Number(values.known.get(key))).toBeGreaterThanOrEqual(value);
          }
          disk.left = changes;
          for (let round = 0; round < 12 && !disk.isDead; round++) {
            const [key, value] = [`k${round % 2}`, ++given];
            void values.set(key, `${value}`).then(() => durable.set(key, value));
            await quiet();
          }
          let at = 0;
          disk.crash(() => survivals[at++ % Math.max(survivals.length, 1)] ?? false);
        }
        const { known } = new Values(await open(disk, 2));
        for (const [key, value] of durable) expect(Number(known.get(key))).toBeGreaterThanOrEqual(value);
      }),
      { numRuns: 100 },
    );
  });
});
