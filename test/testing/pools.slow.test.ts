/** Simulations run in every pool of vitest: processes and threads, with and without VM contexts. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

function vitest(...args: string[]): Promise<string> {
  const environment = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, VITEST: undefined };
  const program = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', 'run', ...args], {
    cwd: root,
    env: environment,
  });
  return new Promise((resolve, reject) => {
    let text = '';
    for (const stream of [program.stdout, program.stderr]) {
      stream.on('data', (chunk) => {
        text += chunk;
      });
    }
    program.on('error', reject);
    program.on('close', () => resolve(text));
  });
}

const pools =
  process.env.SKERRY_LONG === '1' ? ['forks', 'threads', 'vmForks', 'vmThreads'] : ['threads', 'vmForks'];

test.each(pools)('--pool %s', async (pool) => {
  const file = 'test/testing/fixtures/pool.test.ts';
  const text = await vitest('--pool', pool, '--config', 'test/testing/fixtures/vitest.config.ts', file);
  expect(text).toMatch(/Tests {2}4 failed \| 10 passed/);
  expect(text).toMatch(/ended before simulate has.*ended before assertHolds has/s);
  expect(text).toMatch(/the test cannot use fetch, in .*pool\.test\.ts:\d+/);
});
