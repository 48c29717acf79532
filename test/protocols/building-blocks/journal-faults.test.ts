import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { CorruptFile } from '../../../protocols/building-blocks/checksum.ts';
import { Journal } from '../../../protocols/building-blocks/journal.ts';
import { isDiskError } from '../../../protocols/host.ts';
import { repetitions } from '../../release.ts';
import { quiet } from './crash-disk.ts';
import { FaultyDisk, type PowerLossKind } from './faulty-disk.ts';

const runs = process.env.SKERRY_LONG === '1' ? 20_000 : repetitions(1_500);
const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const drawZero = () => 0;
const cruel = (limit: number) => limit - 1;

async function open(disk: FaultyDisk) {
  const { journal, records } = await Journal.open(disk, 'log');
  return { journal, texts: records.map(textOf) };
}

async function written(disk: FaultyDisk, ...batches: readonly string[][]): Promise<Journal> {
  const { journal } = await open(disk);
  for (const batch of batches) {
    for (const text of batch) journal.append(bytesOf(text));
    await journal.sync();
  }
  return journal;
}

describe('after a failed sync', () => {
  /** A journal whose second batch was written but not synced. */
  async function failed() {
    const disk = new FaultyDisk();
    const journal = await written(disk, ['one']);
    journal.append(bytesOf('two'));
    const operations = [false, true];
    disk.fails = () => operations.shift() ?? false;
    const syncing = journal.sync();
    await expect(syncing).rejects.toSatisfy(isDiskError);
    return { disk, journal };
  }

  test('the journal cannot be used any more', async () => {
    const { disk, journal } = await failed();
    disk.fails = () => false;
    await expect(journal.sync()).rejects.toSatisfy(isDiskError);
    journal.append(bytesOf('three'));
    await expect(journal.sync()).rejects.toSatisfy(isDiskError);
    await expect(journal.sync()).rejects.toSatisfy(isDiskError);
    expect((await open(disk)).texts).toEqual(['one', 'two']);
  });

  test('opening the journal again makes the record durable, which a sync alone would not', async () => {
    const { disk } = await failed();
    expect((await open(disk)).texts).toEqual(['one', 'two']);
    disk.crash('lose-all', cruel);
    expect((await open(disk)).texts).toEqual(['one', 'two']);
  });

  test('the record may be lost even after a successful sync', async () => {
    const { disk } = await failed();
    await disk.sync('log');
    disk.crash('lose-unsynced', drawZero);
    expect((await open(disk)).texts).toEqual(['one']);
  });
});

test('a batch that is missing a sector in the middle is a torn end', async () => {
  const disk = new FaultyDisk();
  const journal = await written(disk, ['one']);
  for (const letter of ['a', 'b', 'c']) journal.append(bytesOf(letter.repeat(4_000)));
  disk.left = 2;
  void journal.sync();
  await quiet();
  const fates = [0, 1, 0];
  disk.crash('torn', () => fates.shift() ?? 0);
  const { journal: again, texts } = await open(disk);
  expect(texts).toEqual(['one', 'a'.repeat(4_000)]);
  again.append(bytesOf('two'));
  await again.sync();
  disk.crash('lose-all', cruel);
  expect((await open(disk)).texts).toEqual(['one', 'a'.repeat(4_000), 'two']);
});

/** One process, from its start to its crash. */
interface Life {
  readonly steps: readonly Step[];
  /** Disk operations until the crash. */
  readonly operations: number;
  /** One in this many operations fails; 0 for none. */
  readonly failures: number;
  readonly storage: PowerLossKind;
}
type Step =
  | { readonly append: string }
  | { readonly truncate: number }
  | { readonly sync: boolean }
  | { readonly damage: number };

const word = fc.oneof(
  fc.string({ maxLength: 12 }),
  // Longer than a sector.
  fc.constantFrom('x', 'y').map((letter) => letter.repeat(5_000)),
);
const steps = (...more: fc.WeightedArbitrary<Step>[]) =>
  fc.array(
    fc.oneof<fc.WeightedArbitrary<Step>[]>(
      { weight: 4, arbitrary: fc.record({ append: word }) },
      { weight: 1, arbitrary: fc.record({ truncate: fc.nat(6) }) },
      { weight: 3, arbitrary: fc.record({ sync: fc.boolean() }) },
      ...more,
    ),
    { maxLength: 16 },
  );
const lives = (...more: fc.WeightedArbitrary<Step>[]) =>
  fc.array(
    fc.record<Life>({
      steps: steps(...more),
      operations: fc.integer({ min: 1, max: 40 }),
      failures: fc.constantFrom(0, 0, 3, 10),
      storage: fc.constantFrom<PowerLossKind>('keep', 'lose-unsynced', 'lose-all', 'torn'),
    }),
    { minLength: 1, maxLength: 5 },
  );

/** What the journal may contain: the last content that is known to be durable, or a later one. */
class Expected {
  contents: string[][] = [[]];
  durable = 0;

  get now(): string[] {
    return this.contents.at(-1)!;
  }

  /** Checks the records that a process has recovered. They are durable from then on. */
  found(texts: string[]): void {
    const possible = this.contents.slice(this.durable);
    const common = possible.reduce((left, right) => left.slice(0, agreement(left, right)));
    expect(texts.slice(0, common.length)).toEqual(common);
    expect(possible.some((content) => agreement(content, texts) === texts.length)).toBe(true);
    this.contents = [texts];
    this.durable = 0;
  }
}

async function live(disk: FaultyDisk, life: Life, expected: Expected, draw: (limit: number) => number) {
  disk.left = life.operations;
  disk.fails = () => life.failures > 0 && draw(life.failures) === 1;
  const opening = open(disk);
  opening.catch(() => {});
  const opened = await Promise.race([opening, quiet()]);
  if (opened === undefined) return;
  expected.found(opened.texts);
  for (const step of life.steps) {
    if ('append' in step) {
      opened.journal.append(bytesOf(step.append));
      expected.contents.push([...expected.now, step.append]);
    } else if ('truncate' in step) {
      opened.journal.truncate(step.truncate);
      expected.contents.push(expected.now.slice(0, step.truncate));
    } else if ('damage' in step) {
      const file = disk.files.file('log');
      if (file !== undefined && file.detectableBefore > 0) {
        const at = step.damage % file.detectableBefore;
        file.corrupt(at, Uint8Array.of(file.current.read(at, 1)[0]! ^ 0x21), false);
      }
    } else {
      const latest = expected.contents.length - 1;
      const syncing = opened.journal.sync().then(() => {
        expected.durable = Math.max(expected.durable, latest);
      });
      syncing.catch(() => {});
      // Otherwise the next steps take place during the sync. An error ends the process.
      if (step.sync) await Promise.race([syncing, quiet()]);
      if (disk.isDead) return;
    }
  }
  await quiet();
}

const property = (arbitrary: fc.Arbitrary<Life[]>, mayBeDamaged: boolean) =>
  fc.assert(
    fc.property(arbitrary, fc.iterator(fc.nat(1 << 20), { minLength: Infinity }), async (lives, draws) => {
      const disk = new FaultyDisk();
      const expected = new Expected();
      const draw = (limit: number) => draws.next().value! % limit;
      for (const life of [
        ...lives,
        { steps: [], operations: 1_000, failures: 0, storage: 'lose-all' as const },
      ]) {
        try {
          await live(disk, life, expected, draw);
        } catch (error) {
          if (!isDiskError(error)) throw error;
          if (error instanceof CorruptFile) {
            if (!mayBeDamaged) throw error;
            return;
          }
        }
        disk.crash(life.storage, draw);
      }
    }),
    { numRuns: runs, seed: 7 },
  );

test(
  'the journal keeps what was synced after any crashes, errors and torn writes',
  () => property(lives(), false),
  60_000,
);

test(
  'damage before the last batch is detected',
  () => property(lives({ weight: 1, arbitrary: fc.record({ damage: fc.nat(20_000) }) }), true),
  60_000,
);

/** The length of the common prefix. */
function agreement(left: readonly string[], right: readonly string[]): number {
  let count = 0;
  while (count < left.length && count < right.length && left[count] === right[count]) count++;
  return count;
}
