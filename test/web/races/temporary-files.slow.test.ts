/** A crash leaves a temporary file behind. That is only harmless if no later request meets it. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { fault, runOnly, sweepOf } from './experiments.ts';

const run = fileURLToPath(new URL('fixtures/temporary-file.mjs', import.meta.url));

/** Kills the service after it has created the file and written to it. */
async function severitiesWith(env: Record<string, string>): Promise<string[]> {
  const after = env.USE === 'remove' ? 3 : 2;
  const { findings } = await runOnly(fault(['put', { value: 1 }], { by: 'kill', after }), {
    machines: { api: { run, env } },
    workload: { model: 'self', target: 'http://api:8080', requests: { put: 'PUT /{value}', get: 'GET /' } },
  });
  return findings.map(({ severity }) => severity);
}

describe.each(['.', 'data'])('a temporary file in the folder %s', (FOLDER) => {
  test.each([
    ['the next request overwrites it', {}],
    ['each request chooses a new name', { UNIQUE: '1', FLAG: 'wx' }],
    ['the next request copies another file over it', { COPY: 'COPYFILE_FICLONE' }],
    ['the next request removes it first', { USE: 'remove', FLAG: 'wx' }],
    ['a request reads back what it has written itself', { USE: 'verify' }],
    ['a request lists the folder above its own', { USE: 'list', SUBFOLDER: 'drafts' }],
  ])('is only a warning if %s', async (_, env) => {
    expect(await severitiesWith({ FOLDER, ...env })).toEqual(['warning']);
  });

  test.each([
    ['the next request appends to it', { FLAG: 'a' }],
    ['the next request needs it to be missing', { FLAG: 'wx' }],
    ['the next request copies to its name if that is free', { COPY: 'COPYFILE_EXCL' }],
    ['a request reads it', { USE: 'read' }],
    ['the service shows what it found at its start', { USE: 'start' }],
    ['the service shows what a timer has found', { USE: 'poll' }],
    ['a request lists its folder', { USE: 'list', UNIQUE: '1' }],
  ])('is a failure if %s', async (_, env) => {
    expect(await severitiesWith({ FOLDER, ...env })).toEqual([expect.stringMatching(/^(data|error)$/)]);
  });
});

test('a temporary file is a failure if another route would publish it', async () => {
  const verdictWith = async (more: object) => {
    const requests = { put: 'PUT /{value}', get: 'GET /', ...more };
    const workload = { model: 'self', target: 'http://api:8080', requests };
    return (await sweepOf({ machines: { api: run }, workload, nemesis: { faults: ['kill'] } })).verdict;
  };
  expect([await verdictWith({}), await verdictWith({ publish: 'POST /' })]).toEqual(['passed', 'failed']);
});
