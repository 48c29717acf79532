/** What each kind of power loss does, also after syncs that failed or lied. */
import { describe, expect, test } from 'vitest';
import { type DiskTraits, StoredFiles } from '../../../../sim/engine/world/disk/disk.ts';
import type { FileLoss } from '../../../../sim/engine/world/disk/power-loss.ts';

const sector = 4096;
const bytes = (text: string) => new TextEncoder().encode(text);
const block = (text: string, sectors: number) => new Uint8Array(sectors * sector).fill(text.charCodeAt(0));
const keepAll = () => 0;
const loseAll = (limit: number) => limit - 1;
const anyRename: DiskTraits = { capacityBytes: Number.POSITIVE_INFINITY, atomicRenames: false };

const text = (files: StoredFiles, name: string) =>
  new TextDecoder().decode(files.read(name, 0, files.size(name)));
const view = (files: StoredFiles) =>
  Object.fromEntries(files.list('').map((name) => [name, text(files, name)]));

/** Returns these values one after another, then 0. */
const drawn = (...values: number[]) => {
  let at = 0;
  return () => values[at++] ?? 0;
};

function synced(names: readonly string[], traits?: DiskTraits): StoredFiles {
  const files = new StoredFiles(traits);
  for (const name of names) {
    files.write(name, 0, bytes(`old ${name}`));
    files.beginSync(name)();
  }
  files.beginSyncNames()();
  return files;
}

describe('lose-all', () => {
  test('loses everything unsynced', () => {
    const files = synced(['a', 'b']);
    files.write('a', 0, bytes('new'));
    files.truncate('a', 2);
    files.rename('b', 'c');
    expect(files.losePower(keepAll, 'lose-all')).toBe(3);
    expect(view(files)).toEqual({ a: 'old a', b: 'old b' });
  });
});

describe('torn', () => {
  test('the sectors of a write survive or are lost independently', () => {
    const files = synced(['a']);
    files.write('a', 0, block('x', 3));
    expect(files.losePower(drawn(1, 0, 1), 'torn')).toBe(2);
    expect(files.size('a')).toBe(2 * sector);
    expect(text(files, 'a').slice(0, 5)).toBe('old a');
    expect(files.read('a', sector, sector)).toEqual(block('x', 1));
  });

  test('a small write across a sector boundary can survive in part', () => {
    const files = synced(['a']);
    files.write('a', sector - 2, bytes('abcd'));
    files.losePower(drawn(1, 0), 'torn');
    expect([...files.read('a', sector - 2, 9)]).toEqual([0, 0, 99, 100]);
  });

  test('a write can survive although earlier changes are lost', () => {
    const files = synced(['a']);
    files.write('a', 0, bytes('1'));
    files.truncate('a', 2);
    files.write('a', 4, bytes('2'));
    expect(files.losePower(drawn(1, 1, 0), 'torn')).toBe(2);
    expect(text(files, 'a')).toBe('old 2');
  });

  test('changes of names survive or are lost independently, and renames are atomic', () => {
    const outcomes = new Set<string>();
    for (let fates = 0; fates < 8; fates += 1) {
      const files = synced(['a', 'b']);
      files.write('c', 0, bytes('c'));
      files.beginSync('c')();
      files.rename('a', 'b');
      files.remove('a');
      files.rename('c', 'd');
      files.losePower(drawn(fates & 1, (fates >> 1) & 1, (fates >> 2) & 1), 'torn');
      outcomes.add(JSON.stringify(view(files)));
    }
    expect([...outcomes].sort()).toEqual(
      [
        { a: 'old a', b: 'old b' },
        { a: 'old a', b: 'old b', c: 'c' },
        { a: 'old a', b: 'old b', d: 'c' },
        { b: 'old a' },
        { b: 'old a', c: 'c' },
        { b: 'old a', d: 'c' },
      ]
        .map((names) => JSON.stringify(names))
        .sort(),
    );
  });

  test('zero is harmless: everything survives', () => {
    const files = synced(['a']);
    files.write('a', 0, block('x', 2));
    files.rename('a', 'b');
    expect(files.losePower(keepAll, 'torn')).toBe(0);
    expect(files.losePower(loseAll, 'torn')).toBe(0);
    expect(files.read('b', 0, 2 * sector)).toEqual(block('x', 2));
  });
});

test('wipe removes all files, and reports what was lost', () => {
  const files = synced(['a', 'b']);
  files.write('a', 5, bytes('!'));
  const losses: FileLoss[] = [];
  files.losePower(keepAll, 'wipe', (loss) => losses.push(loss));
  expect(view(files)).toEqual({});
  expect(losses).toEqual([
    { unsyncedChanges: 1, syncedBytes: 5 },
    { unsyncedChanges: 0, syncedBytes: 5 },
  ]);
});

describe('a rename that is not atomic', () => {
  test.each([
    ['is done', 0, { b: 'old a' }],
    ['leaves both names', 1, { a: 'old a', b: 'old a' }],
    ['leaves no target', 2, { a: 'old a' }],
    ['leaves an empty target', 3, { a: 'old a', b: '' }],
  ])('%s', (_, fate, left) => {
    for (const storage of ['lose-unsynced', 'torn'] as const) {
      const files = synced(['a', 'b'], anyRename);
      files.rename('a', 'b');
      files.losePower(drawn(0, fate), storage);
      expect(view(files)).toEqual(left);
    }
  });

  test('can leave two files, but not one file with two names', () => {
    const files = synced(['a', 'b'], anyRename);
    files.rename('a', 'b');
    files.losePower(drawn(0, 1));
    files.write('a', 0, bytes('new'));
    expect(view(files)).toEqual({ a: 'new a', b: 'old a' });
  });

  test('is durable after a sync of the names', () => {
    const files = synced(['a', 'b'], anyRename);
    files.rename('a', 'b');
    files.beginSyncNames()();
    for (const storage of ['lose-unsynced', 'torn', 'lose-all'] as const) files.losePower(loseAll, storage);
    expect(view(files)).toEqual({ b: 'old a' });
  });
});

describe('a sync that fails (Rebello et al., ATC 2020, §3)', () => {
  test('drops the writes that it should have made durable, but readers still see them', () => {
    const files = synced(['a']);
    files.write('a', 0, bytes('new'));
    files.beginSync('a')('fails');
    expect(text(files, 'a')).toBe('new a');
    files.beginSync('a')();
    expect(text(files, 'a')).toBe('new a');
    files.losePower(keepAll);
    expect(text(files, 'a')).toBe('old a');
  });

  test('does not affect data that is written again', () => {
    const files = synced(['a']);
    files.write('a', 0, bytes('new'));
    files.beginSync('a')('fails');
    files.write('a', 0, bytes('new'));
    files.beginSync('a')();
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('new a');
  });

  test.each([
    [true, 'new ab'],
    [false, 'old ab'],
  ])('with hasPageCache: %s, a later write to the same page leaves "%s"', (hasPageCache, durable) => {
    const files = synced(['a']);
    files.file('a')!.hasPageCache = hasPageCache;
    files.write('a', 0, bytes('new'));
    files.beginSync('a')('fails');
    files.write('a', 5, bytes('b'));
    files.beginSync('a')();
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe(durable);
  });

  test('does not drop later writes or truncations', () => {
    const files = synced(['a']);
    files.truncate('a', 3);
    files.write('a', 0, bytes('NEW'));
    const end = files.beginSync('a');
    files.write('a', 3, bytes('!'));
    end('fails');
    files.beginSync('a')();
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('old!');
  });

  test('does not drop changes of names', () => {
    const files = synced(['a']);
    files.rename('a', 'b');
    files.beginSyncNames()('fails');
    files.beginSyncNames()();
    files.losePower(loseAll);
    expect(view(files)).toEqual({ b: 'old a' });
  });
});

describe('a sync that lies', () => {
  const lossesOf = (files: StoredFiles, draw = loseAll) => {
    const losses: FileLoss[] = [];
    files.losePower(draw, 'lose-unsynced', (loss) => losses.push(loss));
    return losses;
  };

  test('makes nothing durable; losses that it caused are reported separately', () => {
    const files = synced(['a']);
    files.write('a', 0, bytes('new'));
    files.beginSync('a')('lies');
    files.write('a', 3, bytes('??'));
    expect(text(files, 'a')).toBe('new??');
    expect(lossesOf(files)).toEqual([{ unsyncedChanges: 2, syncedBytes: 3 }]);
    expect(text(files, 'a')).toBe('old a');
  });

  test('causes no loss if an honest sync follows, or if the data survives by chance', () => {
    for (const honest of [true, false]) {
      const files = synced(['a']);
      files.write('a', 0, bytes('new'));
      files.beginSync('a')('lies');
      if (honest) files.beginSync('a')();
      expect(lossesOf(files, honest ? loseAll : keepAll)).toEqual([]);
      expect(text(files, 'a')).toBe('new a');
    }
  });
});

describe('damage that can be detected', () => {
  test('is before the writes of the last sync', () => {
    const files = new StoredFiles();
    const detectableBefore = () => files.file('a')!.detectableBefore;
    files.write('a', 0, bytes('0123'));
    expect(detectableBefore()).toBe(0);
    files.beginSync('a')();
    expect(detectableBefore()).toBe(0);
    files.write('a', 4, bytes('45'));
    files.write('a', 6, bytes('67'));
    expect(detectableBefore()).toBe(0);
    files.beginSync('a')();
    expect(detectableBefore()).toBe(4);
    files.write('a', 8, bytes('8'));
    files.beginSync('a')('lies');
    files.beginSync('a')('fails');
    expect(detectableBefore()).toBe(4);
  });

  test('is undone when those writes are truncated', () => {
    const files = new StoredFiles();
    for (const [offset, word] of [
      [0, '0123'],
      [4, '45'],
    ] as const) {
      files.write('a', offset, bytes(word));
      files.beginSync('a')();
    }
    files.beginSyncNames()();
    const file = files.file('a')!;
    file.corrupt(1, bytes('X'), false);
    expect(text(files, 'a')).toBe('0X2345');
    files.truncate('a', 6);
    expect(text(files, 'a')).toBe('0X2345');
    files.truncate('a', 5);
    expect(text(files, 'a')).toBe('01234');
    expect(file.detectableBefore).toBe(0);
    files.losePower(loseAll);
    expect(text(files, 'a')).toBe('012345');
  });

  test('is ruled out if they are truncated during the sync', () => {
    const files = new StoredFiles();
    files.write('a', 0, bytes('0123'));
    files.beginSync('a')();
    files.write('a', 4, bytes('45'));
    const end = files.beginSync('a');
    files.truncate('a', 4);
    end();
    expect(files.file('a')!.detectableBefore).toBe(0);
  });
});

describe('a sync of a range', () => {
  const pagesOf = (files: StoredFiles) =>
    [0, 1, 2].map((page) => files.read('a', page * sector + 9, 1)[0] ?? 0);

  /** Three pages have been written, and one byte of the second is synced. */
  function partlySynced(): StoredFiles {
    const files = synced(['a']);
    for (const page of [0, 1, 2]) files.write('a', page * sector, block('x', 1));
    files.beginSync('a', { from: sector, to: sector + 1 })();
    return files;
  }

  test.each(['lose-all', 'lose-unsynced', 'torn'] as const)('saves only its pages from %s', (storage) => {
    const files = partlySynced();
    expect(files.losePower(loseAll, storage)).toBe(2);
    expect(pagesOf(files)).toEqual([0, 120, 0]);
  });

  test('is not undone by a later sync that fails', () => {
    const files = partlySynced();
    files.beginSync('a')('fails');
    files.losePower(loseAll, 'lose-all');
    expect(pagesOf(files)).toEqual([0, 120, 0]);
  });

  test('drops only its own pages if it fails, even during a sync of the whole file', () => {
    const files = synced(['a']);
    for (const page of [0, 1]) files.write('a', page * sector, block('x', 1));
    const end = files.beginSync('a');
    files.beginSync('a', { from: sector, to: 2 * sector })('fails');
    end();
    files.losePower(loseAll, 'lose-all');
    expect([pagesOf(files), files.file('a')!.syncFailures]).toEqual([[120, 0, 0], 1]);
  });

  test('takes nothing away from a sync of the whole file that overlaps it', () => {
    const files = synced(['a']);
    for (const page of [0, 1]) files.write('a', page * sector, block('x', 1));
    const end = files.beginSync('a');
    files.beginSync('a', { from: sector, to: 2 * sector })();
    end();
    files.losePower(loseAll, 'lose-all');
    expect(pagesOf(files)).toEqual([120, 120, 0]);
  });
});

test('a reboot loses the files in memory and the writes of a failed sync, but no other unsynced ones', () => {
  const files = synced(['/run/', '/run/pid', 'dropped', 'unsynced']);
  files.memoryFolders = ['/run/'];
  for (const name of ['dropped', 'unsynced']) files.write(name, 0, bytes('new'));
  files.file('dropped')!.hasPageCache = true;
  files.beginSync('dropped')('fails');
  expect(files.reboot()).toEqual({ dropped: ['dropped'], inMemory: ['/run/pid'] });
  expect(view(files)).toEqual({ '/run/': 'old /run/', dropped: 'old dropped', unsynced: 'new unsynced' });
});
