import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const pretend = "data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '24.1.0' })";
const message = 'skerry needs Node 26 or later, and this is Node 24.1.0.';

const onOldNode = (...args: string[]) =>
  spawnSync(process.execPath, ['--import', pretend, ...args], { encoding: 'utf8' });

test('on an older Node, the command says in one line what it needs', () => {
  const { status, stdout, stderr } = onOldNode('dist/skerry.js', 'run', 'demo/correct-raft');
  expect([status, stdout]).toEqual([64, '']);
  expect(stderr.trimEnd().split('\n')).toEqual([expect.stringContaining(message)]);
});

test.each(['main', 'sim'])('on an older Node, dist/%s.js refuses to load', (name) => {
  expect(onOldNode(`dist/${name}.js`).stderr).toContain(message);
});
