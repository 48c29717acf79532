/** How the files of prepared databases are kept and copied. No server is started. */
import {
  chmodSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { cacheFolder } from '../../../sim/platform/user-cache.ts';
import { cacheStore } from '../../../sim/programs/databases/image-stores.ts';
import { readsOtherFiles } from '../../../sim/programs/databases/init.ts';
import { deduplicated } from '../../../sim/programs/databases/real/image-file.ts';
import { Workspace } from '../../../sim/programs/databases/real/workspace.ts';

const imageOf = (files: Readonly<Record<string, string>>) =>
  new Map(Object.entries(files).map(([name, text]) => [name, Buffer.from(text)]));
const isLinux = process.platform === 'linux';

describe.runIf(isLinux)('the cache of images', () => {
  const page = 'x'.repeat(1000);
  const image = imageOf({ 'a/1': page, 'b/1': page, 'c/1': 'other' });
  const prepared = { images: { db: deduplicated(image) }, files: [], filesHash: '' };
  const fileOf = (key: string) => join(cacheFolder(), `image-${key}`);

  beforeEach(() => {
    const folder = mkdtempSync(join(tmpdir(), 'skerry-images-'));
    vi.stubEnv('XDG_CACHE_HOME', folder);
    cacheStore().write('a', prepared);
    return () => {
      vi.unstubAllEnvs();
      rmSync(folder, { recursive: true });
    };
  });

  test('does not use an image in which a byte has changed', () => {
    writeFileSync(fileOf('a'), readFileSync(fileOf('a'), 'latin1').replace('other', 'otter'), 'latin1');
    expect(cacheStore().read('a')).toBeUndefined();
  });

  test('returns what it was given, and stores equal files once', () => {
    expect(cacheStore().read('a')!.images.db).toEqual(image);
    expect(statSync(fileOf('a')).size).toBeLessThan(2 * page.length);
  });

  test.each([
    ['is damaged', (file: string) => truncateSync(file, 100)],
    ['others can write to', (file: string) => chmodSync(file, 0o666)],
  ])('ignores a file that %s', (_, spoil) => {
    spoil(fileOf('a'));
    expect(cacheStore().read('a')).toBeUndefined();
  });

  test('removes the least recently used image when it is full', () => {
    const store = cacheStore(2 * page.length);
    store.write('b', prepared);
    for (const [seconds, key] of ['a', 'b'].entries()) utimesSync(fileOf(key), seconds, seconds);
    store.read('a');
    store.write('c', prepared);
    expect(['a', 'b', 'c'].filter(store.read)).toEqual(['a', 'c']);
  });
});

test.each([
  ['CREATE EXTENSION vector', true],
  ["copy items from '/data/items.csv'", true],
  ["insert into items values (pg_read_file('/data/item'))", true],
  ['create table items (payload text); COPY items (payload) FROM stdin;', false],
])('whether the script %s may read other files', (text, expected) => {
  expect(readsOtherFiles({ file: '', text })).toBe(expected);
});

test.runIf(isLinux)('a workspace is reused for a similar image, and nothing of the last one remains', () => {
  const first = Workspace.take(imageOf({ kind: 'same', changed: 'old', gone: 'old', written: 'same' }));
  first.write('written', 'by a server');
  expect(String(first.snapshot().get('written'))).toBe('by a server');
  first.release();
  const image = imageOf({ kind: 'same', changed: 'new', written: 'same' });
  const second = Workspace.take(image);
  expect(second).toBe(first);
  expect(
    new Map([...second.entries()].map(([name]) => [name, readFileSync(join(second.data, name))])),
  ).toEqual(image);
  second.release();
});
