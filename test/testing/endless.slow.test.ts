import { createHook } from 'node:async_hooks';
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { checkBody } from '../results.ts';

test.each<[string, () => unknown]>([
  [
    'statements',
    () => {
      for (;;);
    },
  ],
  [
    'promises',
    async () => {
      for (;;) await null;
    },
  ],
])('an endless loop of %s in a body ends with its place, and spares async hooks', async (_, body) => {
  // Most looks at a loop of promises then find it in this hook.
  const slow = createHook({
    init() {
      for (let count = 0; count < 2_000; count++);
    },
  }).enable();
  onTestFinished(() => void slow.disable());
  const { outcomes } = await checkBody({ protocol: 'raft' }, body);
  expect(outcomes[0]!.violations).toMatchObject([
    { check: 'no-livelock', message: expect.stringContaining('endless.slow.test.ts:') },
  ]);
  expect(await checkBody({ protocol: 'raft', seeds: 1 }, () => {})).toMatchObject({ error: undefined });
  const types: string[] = [];
  const later = createHook({ init: (_, type) => types.push(type) }).enable();
  clearTimeout(setTimeout(() => {}));
  later.disable();
  expect(types).toEqual(['Timeout']);
});

test('an endless loop at the top level of a module ends with its place', () => {
  const fixture = (name: string) =>
    JSON.stringify(fileURLToPath(new URL(`fixtures/${name}`, import.meta.url)));
  const program = `import('skerry/sim').then(({ simulate }) =>
    simulate({ scenario: { protocol: ${fixture('loops-while-loading.ts')} } }, () => {}).catch(({ message }) => console.log(message)))`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--eval', program], {
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: `--require ${fixture('fast-clocks.cjs')}` },
    timeout: 300_000,
  });
  expect(stdout, stderr).toMatch(/loops-while-loading\.ts:2.*it got stuck in an infinite loop while loading/);
});
