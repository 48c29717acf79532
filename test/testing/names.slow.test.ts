/** Each test has saved failures of its own, and none is lost in silence when its test is renamed. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { workplace } from '../cli/skerry.ts';

const { folder, write } = workplace();
const root = fileURLToPath(new URL('../..', import.meta.url));
mkdirSync(join(folder, 'node_modules'));
symlinkSync(root, join(folder, 'node_modules/skerry'));
for (const name of ['vitest', 'fast-check'])
  symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
write('vitest.config.mjs', `export default { test: { server: { deps: { external: [/\\/dist\\//] } } } };`);

/** Writes a file of tests that all call `simulate` through one helper. With `BUG`, each of them fails. */
const fileOf = (name: string, runner: string, tests: string) =>
  write(
    name,
    `import { describe, test } from '${runner}';
    import { simulate } from 'skerry/sim';
    const run = () => simulate({ faults: [], seeds: 1 }, () => !process.env.BUG);
    ${tests}`,
  );

function started(words: string[], env: Record<string, string>) {
  const { status, stdout, stderr } = spawnSync(process.execPath, words, {
    cwd: folder,
    env: { PATH: process.env.PATH, NO_COLOR: '1', ...env },
    encoding: 'utf8',
  });
  return { status, text: stdout + stderr };
}

const savedIn = (file: string) =>
  JSON.parse(readFileSync(join(folder, '__skerry__', `${file}.json`), 'utf8')).tests;

test.each([
  ['node:test', 'a.mjs', ['--test-reporter=spec']],
  ['vitest', 'b.test.mjs', ['node_modules/vitest/vitest.mjs', 'run', '--reporter=verbose']],
])('with %s', (runner, file, words) => {
  const others = `test('twin', () => run()); test('twin', () => run());
    const fc = await import('fast-check');
    const { assertHolds } = await import('skerry');
    const calm = () => simulate({ faults: [] }, () => {});
    test('a property', () => fc.assert(fc.asyncProperty(fc.nat(), calm), { numRuns: 7 }));
    test('a scenario', () => process.env.CI && assertHolds({ protocol: 'election', faults: [] }, { seeds: 2 }));`;
  fileOf(file, runner, `describe('a suite', () => { test('first', () => run()); });\n${others}`);
  started([...words, file], { BUG: '1' });
  expect(Object.keys(savedIn(file))).toEqual(['a suite > first', 'twin', 'twin (2)']);

  fileOf(file, runner, `describe('a suite', () => { test.skip('first', () => run()); });\n${others}`);
  const skipped = started([...words, file], { CI: 'true' });
  expect(skipped).toMatchObject({ status: 0, text: expect.stringContaining('Passed 1 run without faults') });
  expect(skipped.text).toMatch(/Passed 7 runs without faults.*Passed 2 runs\. Tried no faults/s);

  fileOf(file, runner, `describe('a suite', () => { test('renamed', () => run()); });\n${others}`);
  const lost = expect.stringContaining('has no test "a suite > first"');
  expect(started([...words, file], { CI: 'true' })).toMatchObject({ status: 1, text: lost });
  expect(started([...words, file], {})).toMatchObject({ status: 0, text: lost });
});

test('concurrent tests of one table have an entry each, and no filter hides one', () => {
  const table = `test.concurrent.each(['a', 'b'])('row %s', (row) => simulate({ faults: [], seeds: row === process.env.ROW ? [7] : [1] }, () => row === 'a' || !process.env.BUG));`;
  const file = fileOf('d.test.mjs', 'vitest', table);
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', file];
  started(vitest, { BUG: '1', ROW: 'b' });
  expect(Object.keys(savedIn(file))).toEqual(['row %s (2)']);
  expect(started([...vitest, '-t', 'row b'], { BUG: '1' }).text).toContain('seed 7 failed');
  expect(started(vitest, { CI: 'true' }).status).toBe(0);
});

test('an entry that several tests shared in release 0.1.0 still runs in each', () => {
  const file = fileOf('c.mjs', 'node:test', `test('first', () => run());\ntest('second', () => run());`);
  const failure = { error: '', options: '', seed: '77', drawn: { seed: '77', paths: [] } };
  write(`__skerry__/${file}.json`, JSON.stringify({ 'a test': [failure] }));
  expect(
    started(['--test-reporter=tap', file], { BUG: '1' }).text.match(/simulate: seed 77 failed/g),
  ).toHaveLength(2);
  expect(started([file], { CI: 'true' }).status).toBe(0);
});
