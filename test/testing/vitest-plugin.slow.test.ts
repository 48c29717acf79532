/** With skerry's plugin, Vitest runs a test again when a file changes that only its scenario loads. */
import { execFileSync, spawn } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { inputsVariable } from '../../sim/testing/input-lists.ts';
import { skerry } from '../../sim/testing/vitest-plugin.ts';
import { linkedSkerry, userProject } from '../user-project.ts';

const files = {
  'vitest.config.mjs': `import { skerry } from 'skerry/vitest-plugin';
export default { plugins: [skerry()], test: { fsModuleCache: true, ${linkedSkerry} } };`,
  '.gitignore': 'node_modules\n.skerry\n',
  'store.test.mjs': `import { assertHolds } from 'skerry';
import { test } from 'vitest';
test('the store holds', () => assertHolds('store.yaml', { seeds: 1, jobs: 0 }));`,
  'store.yaml': 'extends: ./base.scenario.ts',
  'base.scenario.ts':
    "import { nodes } from './size.ts';\nexport default { protocol: './store.ts', nodes, duration: '1s', faults: [], checks: ['linearizable'] };",
  'size.ts': 'export const nodes = 3;',
  'store.ts': "export { protocol } from './inner.ts';",
  'inner.ts': "export { raft as protocol } from 'skerry/protocols/raft';",
  'unrelated.ts': 'export {};',
};

function vitestIn(folder: string, ...words: string[]) {
  const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: undefined, VITEST: undefined };
  const child = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', ...words], { cwd: folder, env });
  onTestFinished(() => void child.kill());
  let text = '';
  child.stdout.on('data', (chunk) => {
    text += chunk;
  });
  /** How each run of the test has ended. */
  const results = () => [...text.matchAll(/Tests {2}1 (passed|failed)/g)].map(([, result]) => result);
  return { results, ended: new Promise((done) => child.on('close', () => done(results()))) };
}

const soon = { timeout: 80_000 };

test('a test is related to every file until it has run, and then to those that it loads', async () => {
  const folder = userProject(files);
  const related = (file: string) => vitestIn(folder, 'related', file, '--run').ended;
  expect(await related('unrelated.ts')).toEqual(['passed']);
  expect(await related('unrelated.ts')).toEqual([]);
  expect([await related('inner.ts'), await related('size.ts')]).toEqual([['passed'], ['passed']]);
  // Vitest still has the test in its cache.
  rmSync(join(folder, '.skerry'), { recursive: true });
  expect(await related('unrelated.ts')).toEqual(['passed']);
});

test('--changed runs a test whose scenario has been edited or deleted', async () => {
  const folder = userProject(files);
  const commit = 'git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm all';
  execFileSync('sh', ['-c', commit], { cwd: folder });
  const changed = () => vitestIn(folder, 'run', '--changed').ended;
  await vitestIn(folder, 'run').ended;
  writeFileSync(join(folder, 'size.ts'), 'export const nodes = 5;');
  expect(await changed()).toEqual(['passed']);
  writeFileSync(join(folder, 'size.ts'), files['size.ts']);
  rmSync(join(folder, 'store.yaml'));
  expect(await changed()).toEqual(['failed']);
  // As in a fresh checkout.
  rmSync(join(folder, '.skerry'), { recursive: true });
  expect(await changed()).toEqual(['failed']);
});

test('watch mode runs a cached test again when a file changes, although its scenario could not be loaded', async () => {
  const folder = userProject({ ...files, 'store.yaml': 'protocol: rafft\n' });
  await vitestIn(folder, 'run').ended;
  const { results } = vitestIn(folder, '--watch');
  await vi.waitUntil(() => results().length > 0, soon);
  writeFileSync(join(folder, 'store.yaml'), files['store.yaml']);
  await expect.poll(results, soon).toEqual(['failed', 'passed']);
});

test('only projects that run on Node get the wrappers', () => {
  const setupFilesOf = (enabled: boolean) => {
    const project = { config: { browser: { enabled }, setupFiles: ['own.js'] } };
    const vitest = { config: { root: '.' }, vcs: { findChangedFiles() {} } };
    vi.stubEnv(inputsVariable, undefined);
    skerry().configureVitest!({ project, vitest, defineCacheKeyGenerator() {} } as never);
    vi.unstubAllEnvs();
    return project.config.setupFiles;
  };
  expect(setupFilesOf(false)).toEqual([expect.stringContaining('wrappers'), 'own.js']);
  expect(setupFilesOf(true)).toEqual(['own.js']);
});
