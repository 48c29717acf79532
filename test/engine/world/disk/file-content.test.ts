import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StoredFiles } from '../../../../sim/engine/world/disk/disk.ts';
import { type ContentChange, FileContent } from '../../../../sim/engine/world/disk/file-content.ts';

const change = fc.oneof(
  fc.record({ offset: fc.nat(40), bytes: fc.uint8Array({ maxLength: 20 }) }),
  fc.record({ length: fc.nat(60) }),
);

function changed(before: readonly number[], applied: ContentChange): number[] {
  const length =
    'bytes' in applied ? Math.max(before.length, applied.offset + applied.bytes.length) : applied.length;
  const written = (at: number) => ('bytes' in applied ? applied.bytes[at - applied.offset] : undefined);
  return Array.from({ length }, (_, at) => written(at) ?? before[at] ?? 0);
}

test('a file and its copy have the same bytes, however many changes nobody has looked at', async () => {
  const batches = fc.array(fc.array(change, { maxLength: 100, size: 'max' }), { maxLength: 3 });
  await fc.assert(
    fc.property(batches, (all) => {
      const content = new FileContent();
      let expected: number[] = [];
      for (const batch of all) {
        for (const applied of batch) content.apply(applied);
        expected = batch.reduce(changed, expected);
        expect([...content.copy().read(0, 100)]).toEqual(expected);
        expect([...content.read(0, 100)]).toEqual(expected);
      }
    }),
    { numRuns: 50 },
  );
});

test('a program may reuse a buffer that it has written', () => {
  const files = new StoredFiles();
  const buffer = Buffer.from([1, 2]);
  files.write('file', 0, buffer);
  buffer.fill(9);
  expect([...files.read('file', 0, 2)]).toEqual([1, 2]);
});

test('a sparse file only takes memory where it was written, also across the ends of its blocks', () => {
  const content = new FileContent();
  const offset = 2 ** 33 - 2;
  content.apply({ offset, bytes: Uint8Array.of(1, 2, 3, 4) });
  const copy = content.copy();
  expect([...content.read(offset - 1, 9)]).toEqual([0, 1, 2, 3, 4]);
  expect(content.storedParts().reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(2 ** 21);
  content.apply({ length: offset + 1 });
  content.apply({ length: offset + 4 });
  expect([...content.read(offset, 9), ...copy.read(offset, 9)]).toEqual([1, 0, 0, 0, 1, 2, 3, 4]);
});
