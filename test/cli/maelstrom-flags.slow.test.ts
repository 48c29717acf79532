/** Command lines that Maelstrom accepts. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { isolationLevelOf } from '../../sim/cli/maelstrom/consistency-models.ts';
import { workplace } from './skerry.ts';

const { folder, skerry, write } = workplace();
const alone = fileURLToPath(new URL('../programs/process/fixtures/alone.cjs', import.meta.url));
write('node.cjs', `require(${JSON.stringify(alone)})(process.argv[3] ?? 'lin-kv');`);

const run = (flags: string) => skerry(...`maelstrom test --bin node.cjs --jobs 1 ${flags}`.split(' '));
const scenarioOf = (workload: string) =>
  readFileSync(join(folder, `.skerry/maelstrom/node-${workload}.yaml`), 'utf8');

test('the default is a minute of lin-kv', async () => {
  expect(await run('--nodes n1 --test-count 2')).toMatchObject({
    code: 0,
    out: expect.stringContaining('2 runs'),
  });
  expect(scenarioOf('lin-kv')).toMatch(/nodes: \{ node: 1 \}.*duration: 60s/s);
});

test('the program gets its arguments, and flags for other workloads are ignored', async () => {
  const others = '--consistency-models read-atomic --max-txn-length 2 --key-count 3 --no-ssh --username me';
  const flags = `-w broadcast -n a --topology tree --time-limit 2 --test-count 1 ${others}`;
  expect(await run(`${flags} -- --serve broadcast`)).toMatchObject({ code: 0 });
});

test('without requests, the nodes run and nothing is proved', async () => {
  write('nodes', 'a\nb\n');
  expect(await run('--rate 0 --nodes-file nodes --time-limit 1 --seeds 1')).toMatchObject({ code: 2 });
  expect(scenarioOf('lin-kv')).toContain('nodes: { node: 2 }');
});

test.each([
  ['broadcast', '-w broadcast'],
  ['--test-count 0', '--test-count'],
  ['--test-count 2 --seeds 2', 'cannot be used together'],
  ['--nodes-file gone', 'gone could not be read'],
  ['-w txn-list-append --consistency-models read-atomic', 'read-committed, which forbids less'],
  ['-w txn-list-append --consistency-models repeatable-read,snapshot-isolation', 'once for each'],
])('%s is explained', async (flags, cure) => {
  expect(await run(flags)).toMatchObject({ code: 64, error: expect.stringContaining(cure) });
});

test('of several consistency models, the strongest is checked', () => {
  expect(isolationLevelOf('serializable, read-committed')).toBe('serializable');
  expect(isolationLevelOf('read-committed,strong-serializable')).toBe('strict-serializable');
});
