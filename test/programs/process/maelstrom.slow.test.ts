/** Unmodified programs for Maelstrom, on simulated machines. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { loadCatalogue } from '../../load.ts';
import { isRelease, onceUnlessRelease } from '../../release.ts';
import { check } from '../../results.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-maelstrom-'));
afterAll(() => rmSync(folder, { recursive: true }));
const fixtures = fileURLToPath(new URL('fixtures', import.meta.url));

async function outcomesOf(program: string, lines: string, seeds = isRelease ? 5 : 2): Promise<Outcome[]> {
  const file = join(folder, 'scenario.yaml');
  const path = relative(folder, join(fixtures, program));
  writeFileSync(
    file,
    `schema: 1\nname: test\nprotocol: ${path}#maelstrom\nduration: 6s\nrecovery: 12s\ncore: all\n${lines}`,
  );
  // In this thread, because starting a worker takes longer than these runs.
  const { outcomes } = await check(file, {
    seeds: ['1', '2', '3', '4', '5'].slice(0, seeds),
    jobs: 0,
    bail: true,
    shrink: false,
    ...onceUnlessRelease,
  });
  return [...outcomes];
}

const verdicts = (outcomes: readonly Outcome[]) => [...new Set(outcomes.map(({ verdict }) => verdict))];

const partitions = 'nemesis: { faults: [partition], every: 2s, lasts: 1500ms }';
const messages =
  'workload: { type: broadcast, clients: 3, rate: 20, writesUntil: 6s }\noptions: { topology: line }';

describe('a broadcast', () => {
  test('that sends each message once loses some in a partition, and none without', async () => {
    expect(verdicts(await outcomesOf('broadcast.cjs', messages))).toEqual(['passed']);
    const broken = await outcomesOf('broadcast.cjs', `${messages}\n${partitions}`, 5);
    expect(broken.some(({ violations }) => violations[0]?.check === 'elements-kept')).toBe(true);
  });

  test('that repeats its messages survives partitions', async () => {
    expect(verdicts(await outcomesOf('gossip.mjs', `${messages}\n${partitions}`))).toEqual(['passed']);
  });
});

test('lin-kv is linearizable, and seq-kv is not', async () => {
  const workload = 'workload: { type: kv, clients: 3, rate: 30, keys: 2, deletes: 0 }';
  expect(verdicts(await outcomesOf('lin-kv.cjs', workload))).toEqual(['passed']);
  const broken = await outcomesOf('seq-kv.cjs', workload, 5);
  expect(broken.some(({ violations }) => violations[0]?.check === 'linearizable')).toBe(true);
});

test('a node may pass a request on to another one, which answers the client', async () => {
  const workload = 'workload: { type: kv, clients: 3, rate: 30, keys: 2, deletes: 0 }';
  const [outcome] = await outcomesOf('leader.cjs', workload, 1);
  expect(outcome?.verdict).toBe('passed');
  expect(outcome?.operations.ok).toBeGreaterThan(100);
});

test('a set on disk survives power losses if it is synced', async () => {
  const workload = 'workload: { type: g-set, clients: 3, rate: 20, writesUntil: 6s }';
  const kills = 'nemesis: { faults: [kill], every: 1s, lasts: 300ms }';
  expect(verdicts(await outcomesOf('synced-set.cjs', `${workload}\n${kills}`))).toEqual(['passed']);
  const broken = await outcomesOf('unsynced-set.cjs', `${workload}\n${kills}`, 5);
  expect(broken.some(({ violations }) => violations[0]?.check === 'elements-kept')).toBe(true);
});

test('randomness and time come from the seed', async () => {
  const lines = 'workload: { type: ids, clients: 3, rate: 20 }';
  const [first, second] = [await outcomesOf('ids.cjs', lines), await outcomesOf('ids.cjs', lines)];
  const prints = first.map(({ fingerprint }) => fingerprint);
  expect(second.map(({ fingerprint }) => fingerprint)).toEqual(prints);
  expect(new Set(prints).size).toBe(prints.length);
  expect(verdicts(first)).toEqual(['passed']);
});

test('a script without a suffix is simulated if Node runs it', async () => {
  writeFileSync(join(folder, 'echo'), `#!/usr/bin/env node\nrequire('${join(fixtures, 'echo.cjs')}');\n`);
  const program = relative(fixtures, join(folder, 'echo'));
  const [outcome] = await outcomesOf(program, 'workload: { type: echo, clients: 1, rate: 5 }', 1);
  expect(outcome).toMatchObject({ verdict: 'passed', virtualUs: 18_000_000 });
});

test('a script runs as a child process if its first line names another runtime, whatever its suffix', async () => {
  writeFileSync(join(folder, 'other.js'), '#!/usr/bin/env -S deno run\n', { mode: 0o755 });
  const { realTime } = await loadCatalogue({ machines: shortForm('./other.js#maelstrom') }, { from: folder });
  expect(realTime).toBeDefined();
});

test('nodes are numbered from 0, and reach the services in every partition', async () => {
  const nemesis =
    'nemesis: { faults: [{ kind: partition, variants: [isolate] }], every: 500ms, lasts: 2s, budget: { down: none } }';
  const workload = 'workload: { type: kv, clients: 3, rate: 30, keys: 2, deletes: 0 }';
  const [outcome] = await outcomesOf('lin-kv.cjs', `${workload}\n${nemesis}`, 1);
  expect(outcome?.verdict).toBe('passed');
  expect(outcome?.faults.partition ?? 0).toBe(0);
  // Only those that were still open at the end.
  expect(outcome?.operations.info).toBeLessThanOrEqual(3);
});

test('a line that is no message breaks the run', async () => {
  writeFileSync(join(folder, 'chatty.js'), "console.log('I am ready');");
  const program = relative(fixtures, join(folder, 'chatty.js'));
  const [outcome] = await outcomesOf(program, 'workload: { type: echo, clients: 1, rate: 5 }', 1);
  expect(outcome?.violations).toMatchObject([{ check: 'no-uncaught-error' }]);
  expect(outcome?.violations[0]?.message).toContain('I am ready');
});

test('assertions of a program are checked', async () => {
  const [outcome] = await outcomesOf('asserts.mjs', 'workload: { type: echo, clients: 1, rate: 5 }', 1);
  expect(outcome?.violations).toMatchObject([
    { check: 'assertions', about: { hosts: [expect.stringMatching(/^n/)] } },
  ]);
});

test('what is not simulated is reported with its line', async () => {
  const [outcome] = await outcomesOf('inspects.cjs', 'workload: { type: echo, clients: 1, rate: 5 }', 1);
  expect(outcome?.unsupported?.capability).toBe('inspector.open');
  expect(outcome?.unsupported?.where).toMatchObject({
    file: expect.stringMatching(/inspects\.cjs$/),
    line: 4,
  });
});

test('nodes that pass on every message end the run as a storm', async () => {
  const echoes = `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line);
    const send = (to, sent) => console.log(JSON.stringify({ src: dest, dest: to, body: sent }));
    if (body.type === 'init') send(src, { type: 'init_ok', in_reply_to: body.msg_id });
    else for (const to of ['n0', 'n1', 'n2']) if (to !== dest) send(to, { type: 'gossip' });
  });`;
  writeFileSync(join(folder, 'storm.cjs'), echoes);
  const [outcome] = await outcomesOf(
    relative(fixtures, join(folder, 'storm.cjs')),
    'workload: { type: echo, clients: 1, rate: 5 }',
    1,
  );
  expect(outcome).toMatchObject({ verdict: 'inconclusive', reasons: [{ type: 'storm', messages: 5000 }] });
});
