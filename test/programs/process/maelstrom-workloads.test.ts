/** Every workload of Maelstrom accepts a correct program and finds the fault of a wrong one, with the flags of its command. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { ParsedArgs } from '../../../sim/cli/command.ts';
import { maelstromTest } from '../../../sim/cli/maelstrom/maelstrom.ts';
import { formatScenario, workloadNames } from '../../../sim/cli/maelstrom/scenario.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../../sim/sweep/load/load.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-workloads-'));
afterAll(() => rmSync(folder, { recursive: true }));
const alone = fileURLToPath(new URL('fixtures/alone.cjs', import.meta.url));

async function outcomeOf(workload: string, flags: Readonly<Record<string, string>>, record?: 'full') {
  const [bin, file] = [join(folder, `${workload}.cjs`), join(folder, `${workload}.yaml`)];
  writeFileSync(bin, `require('${alone}')('${workload}');`);
  const values = Object.entries({ 'time-limit': '3', rate: '20', ...flags }).map(
    ([name, value]) => [name, [value]] as const,
  );
  writeFileSync(
    file,
    formatScenario(workload, bin, file, new ParsedArgs(maelstromTest, [], new Map(values))),
  );
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  return runGuarded(scenario, '1', catalogue, { record: record ?? 'lean' });
}

test.each(workloadNames)('%s', async (workload) => {
  const nemesis = { nemesis: 'partition', 'nemesis-interval': '1' };
  const good = await outcomeOf(workload, { ...nemesis, 'node-count': '1', concurrency: '3' });
  expect(good).toMatchObject({ verdict: 'passed', violations: [] });
  if (workload === 'echo') return;
  const bad = await outcomeOf(workload, { 'node-count': '3' });
  expect(bad.verdict).toBe('failed');
  expect(bad.violations[0]?.check).not.toBe('no-uncaught-error');
});

test('availability counts refusals', async () => {
  const flags = { 'node-count': '1', availability: 'total', 'key-count': '50' };
  expect(await outcomeOf('txn-list-append', flags)).toMatchObject({ verdict: 'passed' });
  // A compare-and-set of a key that does not exist yet is refused.
  const { violations } = await outcomeOf('lin-kv', flags);
  expect(violations).toMatchObject([{ check: 'available' }]);
});

test('transactions have limits', async () => {
  const flags = { 'node-count': '1', 'max-txn-length': '2', 'max-writes-per-key': '3', 'key-count': '2' };
  const { verdict, record } = await outcomeOf('txn-list-append', flags, 'full');
  expect(verdict).toBe('passed');
  const transactions = record!.history.map(({ value }) => value as [string, number, unknown][]);
  expect(Math.max(...transactions.map(({ length }) => length))).toBe(2);
  const written = transactions.flat().flatMap(([f, key]) => (f === 'append' ? [key] : []));
  const counts = written.map((key) => written.filter((other) => other === key).length);
  expect(Math.max(...counts)).toBe(3);
});
