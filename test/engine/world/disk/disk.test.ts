import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { DiskError } from '../../../../protocols/host.ts';
import { StoredFiles } from '../../../../sim/engine/world/disk/disk.ts';

const bytes = (text: string) => new TextEncoder().encode(text);
const keepAll = () => 0;
const loseAll = (limit: number) => limit - 1;

function text(files: StoredFiles, name: string): string {
  return new TextDecoder().decode(files.read(name, 0, files.size(name)));
}

function synced(...names: string[]): StoredFiles {
  const files = new StoredFiles();
  for (const name of names) {
    files.write(name, 0, bytes(`old ${name}`));
    files.beginSync(name)();
  }
  files.beginSyncNames()();
  return files;
}

describe('without a power loss', () => {
  test('reads return what was written, synced or not', () => {
    const files = new StoredFiles();
    files.write('a', 0, bytes('hello'));
    files.write('a', 3, bytes('p!'));
    expect(text(files, 'a')).toBe('help!');
    expect(new TextDecoder().decode(files.read('a', 1, 2))).toBe('el');
    expect(files.read('a', 4, 100)).toHaveLength(1);
    expect(files.read('a', 5, 1)).toHaveLength(0);
    expect(files.read('none', 0, 1)).toHaveLength(0);
    expect(files.size('none')).toBe(0);
  });

  test('gaps and extensions are filled with zeros, even where there was data before', () => {
    const files = new StoredFiles();
    files.write('a', 0, bytes('abcdef'));
    files.truncate('a', 2);
    files.write('a', 4, bytes('x'));
    expect([...files.read('a', 0, 9)]).toEqual([97, 98, 0, 0, 120]);
    files.truncate('a', 7);
    expect([...files.read('a', 0, 9)]).toEqual([97, 98, 0, 0, 120, 0, 0]);
  });

  test('reads and writes copy bytes', () => {
    const files = new StoredFiles();
    const mine = bytes('abc');
    files.write('a', 0, mine);
    mine.fill(0);
    files.read('a', 0, 3).fill(0);
    expect(text(files, 'a')).toBe('abc');
  });

  test('a rename replaces its target, and the list is sorted', () => {
    const files = synced('b', 'a', 'x/2', 'x/1');
    files.rename('a', 'b');
    expect(files.list('')).toEqual(['b', 'x/1', 'x/2']);
    expect(text(files, 'b')).toBe('old a');
    files.remove('b');
    files.remove('b');
    expect(files.list('x/')).toEqual(['1', '2']);
    expect(() => files.rename('b', 'c')).toThrow(DiskError);
  });

  test('a file can be renamed to itself', () => {
    const files = synced('a');
    files.rename('a', 'a');
    expect(text(files, 'a')).toBe('old a');
  });
});

describe('a power loss', () => {
  test('does not affect what was synced', () => {
    const files = synced('a');
    expect(files.losePower(loseAll)).toBe(0);
    expect(text(files, 'a')).toBe('old a');
  });

  test('can lose unsynced changes, and counts them', () => {
    const files = synced('a');
    files.write('a', 0, bytes('new a'));
    files.truncate('a', 2);
    expect(files.losePower(loseAll)).toBe(2);
    expect(text(files, 'a')).toBe('old a');
  });

  test('loses nothing if the random choices are 0', () => {
    const files = synced('a');
    files.write('a', 0, bytes('new a'));
    files.write('b', 0, bytes('fresh'));
    expect(files.losePower(keepAll)).toBe(0);
    expect(text(files, 'a')).toBe('new a');
    expect(text(files, 'b')).toBe('fresh');
    // What survived one power loss is durable.
    expect(files.losePower(loseAll)).toBe(0);
    expect(text(files, 'a')).toBe('new a');
    expect(files.list('')).toEqual(['a', 'b']);
  });

  test('leaves a prefix of the unsynced changes of a file', () => {
    const left = [0, 1, 2, 3].map((lost) => {
      const files = synced('a');
      files.write('a', 0, bytes('1'));
      files.write('a', 1, bytes('2'));
      files.truncate('a', 3);
      expect(files.losePower((limit) => Math.min(limit - 1, lost))).toBe(lost);
      return text(files, 'a');
    });
    expect(left).toEqual(['12d', '12d a', '1ld a', 'old a']);
  });

  test('can lose the name of a file whose content was synced', () => {
    const files = synced();
    files.write('a', 0, bytes('a'));
    files.beginSync('a')();
    expect(files.losePower(loseAll)).toBe(1);
    expect(files.list('')).toEqual([]);
  });

  test.each([
    ['from before its rename', false, 2, 'a'],
    ['from after its rename, since it was synced before', true, 1, undefined],
    ['from after its rename, since the earlier one has survived', false, 1, undefined],
  ])('tells whether a file has lost a write %s', (_, isSynced, lostCount, writtenAs) => {
    const files = synced('a');
    files.write('a', 0, bytes('new'));
    if (isSynced) files.beginSync('a')();
    files.rename('a', 'b');
    files.beginSyncNames()();
    files.write('b', 0, bytes('newer'));
    const losses: unknown[] = [];
    files.losePower(
      () => lostCount,
      'lose-unsynced',
      (loss, name) => losses.push([name, loss.writtenAs]),
    );
    expect(losses).toEqual([['b', writtenAs]]);
  });

  test('does not blame a rename that it has undone', () => {
    const files = synced('a');
    files.write('a', 0, bytes('new'));
    files.rename('a', 'b');
    const losses: unknown[] = [];
    files.losePower(loseAll, 'lose-all', (loss, name) => losses.push([name, loss]));
    expect(losses).toEqual([['a', { unsyncedChanges: 1, syncedBytes: 0 }]]);
  });

  test('can undo renames and removals', () => {
    const files = synced('a', 'b', 'c');
    files.rename('a', 'b');
    files.remove('c');
    files.losePower(loseAll);
    expect(files.list('')).toEqual(['a', 'b', 'c']);
    for (const name of ['a', 'b', 'c']) expect(text(files, name)).toBe(`old ${name}`);
  });

  test('can leave a synced name without its content', () => {
    const files = synced();
    files.write('a', 0, bytes('a'));
    files.beginSyncNames()();
    files.losePower(loseAll);
    expect(files.list('')).toEqual(['a']);
    expect(text(files, 'a')).toBe('');
  });

  test('can undo a removal, and loses the unsynced writes to the removed file', () => {
    const files = synced('a');
    files.write('a', 0, bytes('new'));
    files.remove('a');
    files.write('a', 0, bytes('another file'));
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('old a');
  });
});

describe('a sync', () => {
  test('makes durable what was written before it started', () => {
    const files = synced('a');
    files.write('a', 0, bytes('1'));
    const end = files.beginSync('a');
    files.write('a', 1, bytes('2'));
    end();
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('1ld a');
  });

  test('makes nothing durable before it ends', () => {
    const files = synced('a');
    files.write('a', 0, bytes('1'));
    files.beginSync('a');
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('old a');
  });

  test('can overlap another one, and end in any order', () => {
    for (const laterFirst of [true, false]) {
      const files = synced('a');
      files.write('a', 0, bytes('1'));
      const first = files.beginSync('a');
      files.write('a', 1, bytes('2'));
      const second = files.beginSync('a');
      files.write('a', 2, bytes('3'));
      for (const end of laterFirst ? [second, first] : [first, second]) end();
      files.losePower(loseAll);
      expect(text(files, 'a')).toBe('12d a');
    }
  });

  test('still applies to a file that is renamed', () => {
    const files = synced('a');
    files.write('a', 0, bytes('1'));
    const end = files.beginSync('a');
    files.rename('a', 'b');
    files.beginSyncNames()();
    end();
    files.losePower(loseAll);
    expect(text(files, 'b')).toBe('1ld a');
  });

  test('of names can overlap another one, and the later one counts', () => {
    const files = synced();
    files.write('a', 0, bytes('a'));
    const first = files.beginSyncNames();
    files.write('b', 0, bytes('b'));
    const second = files.beginSyncNames();
    second();
    first();
    files.losePower(loseAll);
    expect(files.list('')).toEqual(['a', 'b']);
  });
});

/** A simple disk that stores every state of every file. */
class SimpleDisk {
  /** By file: the durable content, and the content after each change since. */
  names = new Map<string, { contents: string[] }>();
  durableNames = new Map<string, { contents: string[] }>();

  change(name: string, to: (content: string) => string): void {
    let file = this.names.get(name);
    if (file === undefined) {
      file = { contents: [''] };
      this.names.set(name, file);
    }
    file.contents.push(to(file.contents.at(-1)!));
  }

  sync(name: string): void {
    const file = this.names.get(name);
    if (file !== undefined) file.contents = [file.contents.at(-1)!];
  }

  losePower(losesNames: boolean, losesWrites: boolean): void {
    if (losesNames) this.names = new Map(this.durableNames);
    for (const file of new Set(this.names.values())) {
      file.contents = [losesWrites ? file.contents[0]! : file.contents.at(-1)!];
    }
    this.durableNames = new Map(this.names);
  }

  view(): Record<string, string> {
    return Object.fromEntries([...this.names].map(([name, { contents }]) => [name, contents.at(-1)!]));
  }
}

test('a disk behaves like a simple one that stores every state', async () => {
  const name = fc.constantFrom('a', 'b', 'c');
  const word = fc.stringMatching(/^[x-z]{1,5}$/);
  const step = fc.oneof(
    fc.record({ do: fc.constant('write' as const), name, offset: fc.nat(6), word }),
    fc.record({ do: fc.constant('truncate' as const), name, length: fc.nat(8) }),
    fc.record({ do: fc.constant('sync' as const), name }),
    fc.record({ do: fc.constant('syncNames' as const) }),
    fc.record({ do: fc.constant('rename' as const), name, to: name }),
    fc.record({ do: fc.constant('remove' as const), name }),
    fc.record({ do: fc.constant('losePower' as const), names: fc.boolean(), writes: fc.boolean() }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const files = new StoredFiles();
      const simple = new SimpleDisk();
      for (const next of steps) {
        switch (next.do) {
          case 'write':
            files.write(next.name, next.offset, bytes(next.word));
            simple.change(next.name, (content) => {
              const padded = content.padEnd(next.offset, '\0');
              return padded.slice(0, next.offset) + next.word + padded.slice(next.offset + next.word.length);
            });
            break;
          case 'truncate':
            files.truncate(next.name, next.length);
            simple.change(next.name, (content) => content.slice(0, next.length).padEnd(next.length, '\0'));
            break;
          case 'sync':
            files.beginSync(next.name)();
            simple.sync(next.name);
            break;
          case 'syncNames':
            files.beginSyncNames()();
            simple.durableNames = new Map(simple.names);
            break;
          case 'rename': {
            const file = simple.names.get(next.name);
            if (file === undefined) {
              expect(() => files.rename(next.name, next.to)).toThrow(DiskError);
              break;
            }
            files.rename(next.name, next.to);
            simple.names.delete(next.name);
            simple.names.set(next.to, file);
            break;
          }
          case 'remove':
            files.remove(next.name);
            simple.names.delete(next.name);
            break;
          default: {
            const { names, writes } = next;
            files.losePower((limit, label) => (label.includes('names') ? +names : writes ? limit - 1 : 0));
            simple.losePower(names, writes);
          }
        }
        expect(
          Object.fromEntries(files.list('').map((fileName) => [fileName, text(files, fileName)])),
        ).toEqual(simple.view());
      }
    }),
    { numRuns: 1_000, seed: 4 },
  );
}, 30_000);
