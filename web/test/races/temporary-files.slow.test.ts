/** A fault leaves a temporary file or a lock behind. That is only harmless if later requests work as they would without it. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { forRelease, isRelease } from '../../../test/release.ts';
import { resultsOf } from '../../races/results.ts';
import { fault, runOnly, sweepOf } from './experiments.ts';

const requests = { put: 'PUT /{value}', get: 'GET /' };

const scenarioOf = (fixture: string, env: Record<string, string>, workload: object = {}) => ({
  machines: { api: { run: fileURLToPath(new URL(`fixtures/${fixture}.mjs`, import.meta.url)), env } },
  workload: {
    model: 'self',
    target: 'http://api:8080',
    requests,
    ...(!isRelease && { clients: 1 }),
    ...workload,
  },
});
const sweepWith = (...given: Parameters<typeof scenarioOf>) =>
  sweepOf({ ...scenarioOf(...given), nemesis: { faults: ['kill'] } });

describe('a temporary file', () => {
  test.each([
    ['the next request overwrites it', {}],
    ...forRelease(['it is in a folder, and the next request overwrites it', { FOLDER: 'data' }]),
    ...forRelease(['each request chooses a new name', { UNIQUE: '1', FLAG: 'wx' }]),
    ...forRelease(['the next request copies another file over it', { COPY: 'COPYFILE_FICLONE' }]),
    ...forRelease(['the next request removes it first', { USE: 'remove', FLAG: 'wx' }]),
    ['the next request removes it if it exists', { USE: 'check', FLAG: 'wx' }],
    ['a request reads back what it has written itself', { USE: 'verify' }],
    ...forRelease([
      'a request lists the folder above its own',
      { USE: 'list', SUBFOLDER: 'drafts', FOLDER: 'data' },
    ]),
    ['a request lists its folder, but skips it', { USE: 'filter', UNIQUE: '1', FOLDER: 'data' }],
  ])('is only a warning if %s', async (_, env) => {
    const { findings } = await sweepWith('temporary-file', env);
    expect(new Set(findings.map(({ severity }) => severity))).toEqual(new Set(['warning']));
  });

  test.each([
    ['the next request appends to it', { FLAG: 'a' }],
    ...forRelease(['the next request writes into it without emptying it', { FLAG: 'O_CREAT' }]),
    ['the next request needs it to be missing', { FLAG: 'wx', FOLDER: 'data' }],
    ...forRelease(['the next request copies to its name if that is free', { COPY: 'COPYFILE_EXCL' }]),
    ['a request shows its contents', { USE: 'read' }],
    ['the service shows what it found at its start', { USE: 'start' }],
    ...forRelease(['the service shows what a timer has found', { USE: 'poll' }]),
    ['a request shows the names in its folder', { USE: 'list', UNIQUE: '1', FOLDER: 'data' }],
  ])('is a failure if %s', async (_, env) => {
    expect((await sweepWith('temporary-file', env)).verdict).toBe('failed');
  });

  test('is a failure if another route would publish it', async () => {
    const workload = { requests: { ...requests, publish: 'POST /' } };
    expect((await sweepWith('temporary-file', {}, workload)).verdict).toBe('failed');
  });
});

describe('a lock', () => {
  test.each([
    ['a file', { LOCK: 'file', STATUS: '500' }],
    ...forRelease(['an empty file', { LOCK: 'empty', STATUS: '409' }]),
    ...forRelease(['a folder', { LOCK: 'folder', STATUS: '423' }]),
  ])('that is %s fails the sweep if nothing ever removes it', async (_, env) => {
    const { verdict, findings } = await sweepWith('lock-file', env);
    expect(verdict).toBe('failed');
    expect(findings[0]).toMatchObject({
      title: 'leftover file in PUT /{value}',
      headline: expect.stringContaining(`PUT /2 returned ${env.STATUS}`),
    });
  });

  test.each([
    ...forRelease(['the service removes it when it starts', { CLEARS: '1' }]),
    ['the next request takes it over after ten minutes', { STALE_MS: '600000', STATUS: '409' }],
  ])('passes if %s', async (_, env) => {
    expect((await sweepWith('lock-file', env)).verdict).toBe('passed');
  });

  test('is judged alike if the crash also clears sessions and a counter', async () => {
    const login = [{ request: 'POST /', capture: { token: '$.token' } }];
    const workload = { login, headers: { authorization: '{token}' } };
    expect((await sweepWith('lock-file', { REMEMBERS: '1', CLEARS: '1' }, workload)).verdict).toBe('passed');
    expect((await sweepWith('lock-file', { REMEMBERS: '1' }, workload)).verdict).toBe('failed');
  });

  test('is listed as not compared if nobody can log in after the crash', async () => {
    const login = [{ request: 'POST /{client}', capture: { token: '$.token' } }];
    const workload = { login, headers: { authorization: '{token}' } };
    const { outcomes } = await sweepWith('lock-file', { REMEMBERS: '1', CLEARS: '1' }, workload);
    expect(resultsOf(outcomes[0]!).notCompared).toContainEqual({ reason: 'rejected', path: ['put'] });
  });

  test('is found on a replica that has a disk of its own', async () => {
    const { machines, workload } = scenarioOf(
      'lock-file',
      { STATUS: '409' },
      { requests: { put: requests.put }, clients: 1 },
    );
    const { findings } = await sweepOf({
      machines: { api: { ...machines.api, count: 2 } },
      workload,
      nemesis: { faults: ['kill'] },
    });
    expect(findings.map(({ title }) => title)).toContain('leftover file in PUT /{value}');
  });

  test.each([
    ['passes if a request removes it after a failed call', { CLEARS: '1' }, 'passed'],
    [
      'fails if it is a folder that a request forgets after a failed call',
      { LOCK: 'folder', LEAKS: '1' },
      'failed',
    ],
    [
      'fails if it is forgotten until the next start, and another route needs it',
      { CLEARS: '1', LEAKS: '1' },
      'failed',
    ],
  ])('%s', async (_, env, verdict) => {
    const { machines, workload } = scenarioOf(
      'lock-file',
      { STATUS: '409', ...env },
      { requests: { ...requests, scan: 'PATCH /' } },
    );
    const scanner = { routes: { 'GET /': {} } };
    expect((await sweepOf({ machines: { ...machines, scanner }, workload })).verdict).toBe(verdict);
  });

  test.each([
    ['fails if the lock lasts two hours', '7200000', 'failed'],
    ['passes if the lock lasts ten minutes', '600000', 'passed'],
  ])('has a replay that %s', async (_, STALE_MS, verdict) => {
    const experiment = {
      ...fault(['put', { value: 1 }], { by: 'kill', after: 1 }),
      kind: 'leftover-file',
      probes: [{ client: 'c1', f: 'put', value: { value: 2, label: 'next' } }],
    };
    expect((await runOnly(experiment, scenarioOf('lock-file', { STALE_MS }))).verdict).toBe(verdict);
  });
});
