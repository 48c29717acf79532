/** A crash leaves a temporary file or a lock behind. That is only harmless if later requests work as they would without it. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { sweepOf } from './experiments.ts';

/** Sweeps a fixture with crashes. */
function sweepWith(fixture: string, env: Record<string, string>, more: object = {}) {
  const run = fileURLToPath(new URL(`fixtures/${fixture}.mjs`, import.meta.url));
  const requests = { put: 'PUT /{value}', get: 'GET /', ...more };
  return sweepOf({
    machines: { api: { run, env } },
    workload: { model: 'self', target: 'http://api:8080', requests },
    nemesis: { faults: ['kill'] },
  });
}

describe('a temporary file', () => {
  test.each([
    ['the next request overwrites it', {}],
    ['it is in a folder, and the next request overwrites it', { FOLDER: 'data' }],
    ['each request chooses a new name', { UNIQUE: '1', FLAG: 'wx' }],
    ['the next request copies another file over it', { COPY: 'COPYFILE_FICLONE' }],
    ['the next request removes it first', { USE: 'remove', FLAG: 'wx' }],
    ['the next request removes it if it exists', { USE: 'check', FLAG: 'wx' }],
    ['a request reads back what it has written itself', { USE: 'verify' }],
    ['a request lists the folder above its own', { USE: 'list', SUBFOLDER: 'drafts', FOLDER: 'data' }],
    ['a request lists its folder, but skips it', { USE: 'filter', UNIQUE: '1', FOLDER: 'data' }],
  ])('is only a warning if %s', async (_, env) => {
    const { findings } = await sweepWith('temporary-file', env);
    expect(new Set(findings.map(({ severity }) => severity))).toEqual(new Set(['warning']));
  });

  test.each([
    ['the next request appends to it', { FLAG: 'a' }],
    ['the next request writes into it without emptying it', { FLAG: 'O_CREAT' }],
    ['the next request needs it to be missing', { FLAG: 'wx', FOLDER: 'data' }],
    ['the next request copies to its name if that is free', { COPY: 'COPYFILE_EXCL' }],
    ['a request shows its contents', { USE: 'read' }],
    ['the service shows what it found at its start', { USE: 'start' }],
    ['the service shows what a timer has found', { USE: 'poll' }],
    ['a request shows the names in its folder', { USE: 'list', UNIQUE: '1', FOLDER: 'data' }],
  ])('is a failure if %s', async (_, env) => {
    expect((await sweepWith('temporary-file', env)).verdict).toBe('failed');
  });

  test('is a failure if another route would publish it', async () => {
    expect((await sweepWith('temporary-file', {}, { publish: 'POST /' })).verdict).toBe('failed');
  });
});

describe('a lock', () => {
  test.each([
    ['a file', { LOCK: 'file', STATUS: '500' }],
    ['an empty file', { LOCK: 'empty', STATUS: '409' }],
    ['a folder', { LOCK: 'folder', STATUS: '423' }],
  ])('that is %s fails the sweep if nothing ever removes it', async (_, env) => {
    const { verdict, findings } = await sweepWith('lock-file', env);
    expect(verdict).toBe('failed');
    expect(findings[0]).toMatchObject({
      title: 'leftover file in PUT /{value}',
      headline: expect.stringContaining(`PUT /2 returned ${env.STATUS}`),
    });
  });

  test.each([
    ['the service removes it when it starts', { CLEARS: '1' }],
    ['the next request takes it over after ten minutes', { STALE_MS: '600000', STATUS: '409' }],
  ])('passes if %s', async (_, env) => {
    expect((await sweepWith('lock-file', env)).verdict).toBe('passed');
  });
});
