/** With skerry's plugin, Vitest runs a test again when a file changes that only its scenario loads. */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-plugin-')));
afterAll(() => rmSync(folder, { recursive: true }));

const files = {
  // Vitest does not transform an installed package, but it takes a linked one for source code.
  'vitest.config.mjs': `import { skerry } from 'skerry/vitest-plugin';
export default { plugins: [skerry()], test: { server: { deps: { external: [/\\/dist\\/[^/]+\\.js$/] } } } };`,
  'store.test.mjs': `import { assertHolds } from 'skerry';
import { test } from 'vitest';
test('the store holds', { timeout: 60_000 }, () => assertHolds('store.yaml', { seeds: 2 }));`,
  'store.yaml': 'extends: ./base.scenario.ts',
  'base.scenario.ts':
    "import { nodes } from './size.ts';\nexport default { protocol: './store.ts', nodes, duration: '1s', faults: [], checks: ['linearizable'] };",
  'size.ts': 'export const nodes = 3;',
  'store.ts': "export { protocol } from './inner.ts';",
  'inner.ts': "export { raft as protocol } from 'skerry/protocols/raft';",
  'unrelated.ts': 'export {};',
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), `${text}\n`);
mkdirSync(join(folder, 'node_modules'));
symlinkSync(resolve('.'), join(folder, 'node_modules/skerry'));
symlinkSync(realpathSync('node_modules/vitest'), join(folder, 'node_modules/vitest'));

function vitest(...words: string[]) {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, VITEST: undefined };
  const child = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', ...words], { cwd: folder, env });
  onTestFinished(() => void child.kill());
  let text = '';
  child.stdout.on('data', (chunk) => {
    text += chunk;
  });
  const passes = () => text.match(/Tests {2}1 passed/g)?.length ?? 0;
  const hasFailed = () => text.includes('Tests  1 failed');
  return { passes, hasFailed, ended: new Promise<number>((done) => child.on('close', () => done(passes()))) };
}

const isRelated = async (file: string) => (await vitest('related', file, '--run').ended) === 1;

test('a test is related to every file until it has run, and then to those that it loads', {
  timeout: 180_000,
}, async () => {
  expect(await isRelated('unrelated.ts')).toBe(true);
  expect(await isRelated('unrelated.ts')).toBe(false);
  expect([await isRelated('inner.ts'), await isRelated('size.ts')]).toEqual([true, true]);
});

test('watch mode runs a test again when a file changes, although its scenario could not be loaded', {
  timeout: 180_000,
}, async () => {
  rmSync(join(folder, '.skerry'), { recursive: true, force: true });
  writeFileSync(join(folder, 'store.yaml'), 'protocol: rafft\n');
  const { passes, hasFailed } = vitest('--watch');
  await vi.waitUntil(hasFailed, { timeout: 80_000 });
  writeFileSync(join(folder, 'store.yaml'), files['store.yaml']);
  await expect.poll(passes, { timeout: 80_000 }).toBe(1);
});
