/** Which `GET` routes count as writes, from made-up accesses. */
import { expect, test } from 'vitest';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import { findWritingReads } from '../../routes/writing-reads.ts';

/** @param written by path. Every request also writes to `always`, even if its path is unknown */
async function writingAmong(written: Record<string, string[]>, always: string[] = []) {
  const routes = Object.keys(written).map((path) => ({
    method: 'GET',
    path: path.replace('1', '{id}'),
    isWrite: false,
  }));
  const get = async (path: string) =>
    path === '/crash' ? undefined : [{ writes: [...always, ...(written[path] ?? [])] } as unknown as Access];
  let paths: string[] = [];
  await findWritingReads(routes, get, (writing) => {
    paths = writing.map(({ path }) => path);
  });
  return paths;
}

test('routes that write count, even if they write to the same table', async () => {
  expect(await writingAmong({ '/up/1': ['db/vote'], '/down/1': ['db/vote'], '/votes': [] })).toEqual([
    '/up/{id}',
    '/down/{id}',
  ]);
});

test('what is also written for an unknown path does not count', async () => {
  expect(await writingAmong({ '/a': [], '/b': ['db/b'] }, ['cache/rate:7'])).toEqual(['/b']);
});

test('nor does what most routes write', async () => {
  const session = ['db/session'];
  const written = { '/a': session, '/b': session, '/c': [...session, 'db/c'], '/health': [] };
  expect(await writingAmong(written)).toEqual(['/c']);
});

test('the routes that a crash has kept from being tried may write', async () => {
  expect(await writingAmong({ '/a': [], '/crash': [], '/b': [] })).toEqual(['/crash', '/b']);
});
