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
import { loadScenario } from '../../load.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-workloads-'));
afterAll(() => rmSync(folder, { recursive: true }));
const alone = fileURLToPath(new URL('fixtures/alone.cjs', import.meta.url));

let programs = 0;

const outcomeOf = (workload: string, flags: Readonly<Record<string, string>>, record?: 'full') =>
  outcomeOfProgram(`require('${alone}')('${workload}');`, workload, flags, { record });

async function outcomeOfProgram(
  source: string,
  workload: string,
  flags: Readonly<Record<string, string>>,
  { record, args = [] }: { record?: 'full' | undefined; args?: string[] } = {},
) {
  const [bin, file] = [join(folder, `${programs++}.cjs`), join(folder, `${workload}.yaml`)];
  writeFileSync(bin, source);
  const values = Object.entries({ 'time-limit': '3', rate: '20', ...flags }).map(
    ([name, value]) => [name, [value]] as const,
  );
  writeFileSync(
    file,
    formatScenario(workload, bin, file, new ParsedArgs(maelstromTest, args, new Map(values))),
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

/** One correct node, except that `change` may alter each message `m` that it prints. */
const changed = (workload: string, change: string) =>
  outcomeOfProgram(
    `const { log } = console;
    console.log = (line) => { const m = JSON.parse(line), b = m.body; ${change}; log(JSON.stringify(m)); };
    require('${alone}')('${workload}');`,
    workload,
    { 'node-count': '1', 'time-limit': '1' },
  );

test.each([
  ['echo', "if (b.echo) b.type = 'echo'", 'its type must be echo_ok'],
  ['echo', 'delete b.echo', 'lacks the field echo'],
  ['echo', "b.msg_id = 'a'", 'msg_id must be a whole number'],
  ['echo', "b.type = 'error'", 'to init: its type must be init_ok'],
  ['echo', 'delete b.in_reply_to', 'to init: its in_reply_to must be 1'],
  ['echo', 'delete m.src', 'its src must be a node'],
  ['echo', "m.dest = 'n9'", 'its dest must be a node'],
  ['echo', 'm.msg_id = 1', 'the field msg_id belongs in its body'],
  ['broadcast', "if (b.type === 'topology_ok') b.topology = {}", 'no field topology'],
  ['broadcast', "if (b.type === 'broadcast_ok') b.message = 1", 'no field message'],
  ['broadcast', 'if (b.messages) b.messages = {}', 'messages must be a list'],
  ['g-set', 'if (b.value) b.value = 1', 'value must be a list'],
  ['g-counter', "if ('value' in b) b.value = String(b.value)", 'value must be a whole number'],
  ['unique-ids', 'delete b.id', 'lacks the field id'],
  ['lin-kv', "if (b.type === 'write_ok') b.key = 0", 'no field key'],
  ['txn-rw-register', 'b.txn?.[0].pop()', 'txn must be a list of'],
  ['kafka', "if ('offset' in b) b.offset += 0.5", 'offset must be a whole number'],
  ['kafka', 'if (b.msgs) b.msgs = null', 'msgs must be a map'],
  ['kafka', 'if (b.offsets) b.offsets = { 0: null }', 'offsets must be a map'],
])('%s rejects a node that does %s', async (workload, change, flaw) => {
  const { verdict, violations } = await changed(workload, change);
  expect(verdict).toBe('failed');
  expect(violations[0]?.message).toContain(flaw);
});

test.each([
  ['echo', 'b.msg_id = m.id = 7'],
  ['echo', "if (b.type === 'init_ok') b.node_id = 'n0'"],
  ['lin-kv', "if (b.type === 'error') b.detail = 1"],
  ['kafka', 'for (const key in b.msgs) if (b.msgs[key].length === 0) b.msgs[key] = null'],
])('%s accepts a node that does %s', async (workload, change) => {
  expect(await changed(workload, change)).toMatchObject({ verdict: 'passed' });
});

test('null is an empty list, which lacks what was added', async () => {
  const { violations } = await changed('broadcast', 'if (b.messages) b.messages = null');
  expect(violations[0]?.check).toBe('elements-kept');
});

test.each([
  ['lin-kv', 'passed'],
  ['lww-kv', 'failed'],
])('a counter that relies on the cas of %s has %s', async (service, verdict) => {
  const counter = `const node = require('${alone.replace('alone', 'node')}');
    async function add(delta) {
      const ask = (body) => node.rpc(process.argv[2], { key: 0, ...body });
      const { value: from = 0 } = await ask({ type: 'read' }).catch(() => ({}));
      const to = from + delta;
      return ask({ type: 'cas', from, to, create_if_not_exists: true }).then(() => to, () => add(delta));
    }
    node.on('add', async (request) => (await add(request.body.delta), node.reply(request, { type: 'add_ok' })));
    node.on('read', async (request) => node.reply(request, { type: 'read_ok', value: await add(0) }));`;
  const outcome = await outcomeOfProgram(counter, 'g-counter', { 'node-count': '3' }, { args: [service] });
  expect(outcome.verdict).toBe(verdict);
  if (verdict === 'failed') expect(outcome.violations[0]?.check).toBe('counters-agree');
});

test('a saved scenario without arguments for the program runs', async () => {
  await outcomeOf('echo', {});
  const loading = await loadScenario(join(folder, 'echo.yaml'));
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  const saved = JSON.parse(JSON.stringify(scenario), (key, value) => (key === 'args' ? undefined : value));
  expect(await runGuarded(saved, '1', catalogue, { record: 'lean' })).toMatchObject({ verdict: 'passed' });
});
