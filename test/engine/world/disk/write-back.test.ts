import { expect, test } from 'vitest';
import { StoredFiles } from '../../../../sim/engine/world/disk/disk.ts';

/** Appends a letter to a new file at each of some seconds, and returns what is left after a power loss. */
function leftAfter(writesAtS: readonly number[], lossAtS: number, files = new StoredFiles()): string {
  for (const [index, seconds] of writesAtS.entries()) {
    files.writeBack.beforeChange(seconds * 1e6);
    files.write('log', files.size('log'), Uint8Array.of(97 + index));
  }
  files.writeBack.beforePowerLoss(lossAtS * 1e6);
  files.losePower(() => 0, 'lose-all');
  return files.file('log') === undefined ? 'no file' : new TextDecoder().decode(files.read('log', 0, 100));
}

test.each([
  { writes: [1], loss: 31, left: 'no file' },
  { writes: [1], loss: 35, left: 'a' },
  { writes: [4.9, 5], loss: 39.9, left: 'a' },
  { writes: [1, 20, 50, 79], loss: 80, left: 'ab' },
  { writes: [1, 20, 50, 79], loss: 500, left: 'abcd' },
])('of the writes at $writes s, a power loss at $loss s leaves "$left"', ({ writes, loss, left }) => {
  expect(leftAfter(writes, loss)).toBe(left);
});

test('what one power loss has taken does not come back with the next', () => {
  const files = new StoredFiles();
  expect(leftAfter([1, 6], 10, files)).toBe('no file');
  expect(leftAfter([], 100, files)).toBe('no file');
});

test('a file that is installed during a sync of the names stays', () => {
  const files = new StoredFiles();
  files.create('log');
  const end = files.beginSyncNames();
  files.install('settings', Uint8Array.of(1));
  end();
  files.losePower(() => 0, 'lose-all');
  expect(files.list('')).toEqual(['log', 'settings']);
});

test('writing old names back does not hide that a later sync has lied', () => {
  const files = new StoredFiles();
  files.writeBack.beforeChange(1e6);
  files.create('old');
  files.writeBack.beforeChange(40e6);
  files.write('new', 0, Uint8Array.of(1));
  for (const end of [files.beginSync('new'), files.beginSyncNames()]) end('lies');
  files.writeBack.beforePowerLoss(41e6);
  const losses: unknown[] = [];
  files.losePower(
    () => 0,
    'lose-all',
    ({ syncedBytes }, name) => losses.push([name, syncedBytes]),
  );
  expect([files.list(''), losses]).toEqual([['old'], [['new', 1]]]);
});

test('a sync after a rename has been undone does not bring the old name back', () => {
  const files = new StoredFiles();
  files.create('draft');
  files.rename('draft', 'final');
  files.restoreName('final', undefined);
  files.beginSyncNames()();
  expect(files.namesAreDurable).toBe(true);
});
