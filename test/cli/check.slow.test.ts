/** `skerry check` as a child process: verdicts, exit codes, and errors for unreadable files. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { checkers } from '../../sim/check/index.ts';
import { failureIn, fixture, scenario, trace, workplace } from './skerry.ts';

const { folder, write, skerry, reported, start } = workplace();
const slow = { timeout: 60_000 };

const lines = (...values: object[]): string => values.map((value) => `${JSON.stringify(value)}\n`).join('');
const put = { process: 0, f: 'put', key: 'x', value: 1, call: 10, return: 20 };
const replaced = { process: 1, f: 'put', key: 'x', value: 2, call: 30, return: 40 };
const stale = { process: 3, f: 'get', key: 'x', value: 1, call: 65, return: 80 };
const elsewhere = { process: 0, f: 'put', key: 'y', value: 1, call: 21, return: 22 };

write('held.jsonl', lines(put, replaced, elsewhere, { ...stale, value: 2 }));
write('broken.jsonl', lines(put, elsewhere, replaced, stale));

/** Checks a history, and returns the exit code and the JSON report. */
async function judged(...words: readonly string[]) {
  const { code, out, error } = await skerry('check', ...words, '--reporter', 'json');
  expect(error).toBe('');
  return { code, report: JSON.parse(out) };
}

describe('verdicts and exit codes', slow, () => {
  test('0: the history is correct', async () => {
    const { code, report } = await judged('held.jsonl', '--model', 'kv');
    expect(code).toBe(0);
    expect(report).toMatchObject({ verdict: 'passed', model: 'kv', operations: 4, keys: 2, evidence: null });
  });

  test('1: the history is not correct; the report names lines of the file and a command that extracts them', async () => {
    const { code, report } = await judged('broken.jsonl', '--model', 'kv');
    expect(code).toBe(1);
    expect(report).toMatchObject({
      tool: 'skerry',
      verdict: 'failed',
      model: 'kv',
      format: 'json-lines',
      formatDetected: true,
      operations: 4,
      keys: 2,
      engines: ['zones'],
      wallMs: expect.any(Number),
      violations: [{ about: { key: 'x' }, operations: [{ line: 1 }, { line: 3 }, { line: 4 }] }],
    });
    const { out } = await skerry('check', 'broken.jsonl', '--model', 'kv');
    const next = /skerry (check broken\.jsonl .+ --core core\.jsonl)$/m.exec(out)![1]!;
    const kept = await skerry(...next.split(' '));
    const again = /skerry check (core\.jsonl .+)$/m.exec(kept.out)![1]!;
    const core = await judged(...again.split(' '));
    expect(core).toMatchObject({ code: 1, report: { operations: 3, keys: 1 } });
    expect(readFileSync(join(folder, 'core.jsonl'), 'utf8').trim().split('\n')).toHaveLength(3);
  });

  test('2: unknown, with the reason', async () => {
    // No order of the 30 writes fits, and this model only finds that out at the end of each.
    const model = `import { defineModel, illegal } from 'skerry/check';
      export default defineModel({
        ...{ name: 'orders', about: '', initial: [], vocabulary: { put: '' } },
        step: (state, { value }) => (state.length < 29 ? [...state, value] : illegal),
        isReadOnly: () => false,
        why: () => '',
      });`;
    const writes = Array.from({ length: 30 }, (_, at) => ({
      process: at,
      f: 'put',
      value: at,
      call: 1,
      return: 100,
    }));
    const file = write('hard.jsonl', lines(...writes));
    const { code, report } = await judged(file, '--model', write('orders.mjs', model), '--budget', '100ms');
    expect(report).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining('ran out') });
    expect(code).toBe(2);
  });

  test('2: nothing to check', async () => {
    const file = write('open.jsonl', lines({ ...put, return: null }));
    const { code, report } = await judged(file, '--model', 'kv');
    expect(report).toMatchObject({ verdict: 'inconclusive', operations: 1 });
    expect(code).toBe(2);
  });

  test('the JSON report can go to a file', async () => {
    const written = await skerry('check', 'held.jsonl', '--model', 'kv', '--reporter', 'json:report.json');
    expect(written.out).toContain('✓ held.jsonl');
    const report = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'));
    expect(report).toMatchObject({ verdict: 'passed' });
  });

  test('every checker can be selected by name', async () => {
    const { out } = await skerry('list', 'models');
    for (const name of checkers.keys()) expect(out).toContain(`  ${name} `);
    const { code } = await skerry('list', 'bank');
    expect(code).toBe(0);
  });

  test('a model of your own', async () => {
    write(
      'once.ts',
      `import { defineModel, illegal } from 'skerry/check';
       export default defineModel({
         name: 'once', about: 'A ticket that is sold once.', initial: false,
         vocabulary: { buy: '' }, step: (isSold: unknown) => (isSold ? illegal : true),
         isReadOnly: () => false, why: () => 'was sold again',
       });`,
    );
    const buy = { process: 0, f: 'buy', call: 1, return: 2 };
    const again = { process: 1, f: 'buy', call: 3, return: 4 };
    const file = write('tickets.jsonl', lines(buy));
    expect(await skerry('check', file, '--model', './once.ts')).toMatchObject({ code: 0, error: '' });
    const twice = await skerry('check', write('twice.jsonl', lines(buy, again)), '--model', './once.ts');
    expect(twice).toMatchObject({ code: 1, out: expect.stringContaining('was sold again') });
    write('nothing.ts', 'export default {};');
    const broken = await skerry('check', file, '--model', './nothing.ts');
    expect(broken).toMatchObject({ code: 64, out: '', error: expect.stringContaining('nothing.ts') });
    expect(await skerry('check', file, '--model', './gone.ts')).toMatchObject({ code: 64, out: '' });
  });

  test('the next command fits the cause', async () => {
    const started = write('zero.jsonl', lines({ process: 0, f: 'read', value: 0, call: 1, return: 2 }));
    const { out } = await skerry('check', started, '--model', 'register');
    const next = /skerry (check zero\.jsonl .+--initial 0)$/m.exec(out)![1]!;
    expect(await skerry(...next.split(' '))).toMatchObject({ code: 0 });
  });

  test('the options of a checker are options of the command', async () => {
    const reads = [{ process: 0, f: 'read', value: { a: 5, b: 5 }, call: 1, return: 2 }];
    const file = write('bank.jsonl', lines(...reads));
    expect(await skerry('check', file, '--model', 'bank', '--total', '10')).toMatchObject({ code: 0 });
    expect(await skerry('check', file, '--model', 'bank', '--total', '11')).toMatchObject({ code: 1 });
    const started = write('started.jsonl', lines({ process: 0, f: 'read', value: 7, call: 1, return: 2 }));
    expect(await skerry('check', started, '--model', 'register')).toMatchObject({ code: 1 });
    expect(await skerry('check', started, '--model', 'register', '--initial', '7')).toMatchObject({
      code: 0,
    });
  });
});

describe('input', slow, () => {
  const edn = [
    '{:process 0, :type :invoke, :f :write, :value [7 1]}',
    '{:process 0, :type :ok, :f :write, :value [7 1]}',
    '{:process 1, :type :invoke, :f :read, :value [7 nil]}',
    '{:process 1, :type :ok, :f :read, :value [7 1]}',
  ].join('\n');

  test("the folder of a Maelstrom test, and Jepsen's", async () => {
    mkdirSync(join(folder, 'store/lin-kv/20260101/node-logs'), { recursive: true });
    write('store/lin-kv/20260101/history.edn', edn);
    const asked = ['check', 'store/lin-kv/20260101', '--model', 'cas-register'];
    expect(await judged(...asked.slice(1), '--independent')).toMatchObject({
      code: 0,
      report: { format: 'maelstrom', formatDetected: true },
    });
    const ambiguous = await skerry(...asked);
    expect(ambiguous).toMatchObject({ code: 64, out: '', error: expect.stringContaining('history.edn:1: ') });
    mkdirSync(join(folder, 'store/empty'));
    const empty = await skerry('check', 'store/empty', '--model', 'kv');
    expect(empty).toMatchObject({ code: 64, error: expect.stringContaining('store/empty') });
  });

  test('a compressed file', async () => {
    writeFileSync(join(folder, 'held.jsonl.gz'), gzipSync(readFileSync(join(folder, 'held.jsonl'))));
    expect(await skerry('check', 'held.jsonl.gz', '--model', 'kv')).toMatchObject({ code: 0, error: '' });
  });

  test('UTF-16, as PowerShell writes it', async () => {
    const text = readFileSync(join(folder, 'held.jsonl'), 'utf8');
    writeFileSync(join(folder, 'utf16.jsonl'), `\uFEFF${text}`, 'utf16le');
    expect(await skerry('check', 'utf16.jsonl', '--model', 'kv')).toMatchObject({ code: 0, error: '' });
  });

  test('standard input', async () => {
    const { child, ended } = start(['check', '-', '--model', 'kv']);
    child.stdin!.end(readFileSync(join(folder, 'broken.jsonl')));
    const { code, out } = await ended;
    expect(out).toMatch(/^✗ stdin /);
    expect(code).toBe(1);
  });

  test('a history written by replay gives the same verdict as the run', async () => {
    const history = 'raft.jsonl';
    const replay = await skerry(
      'replay',
      write(
        'raft.yaml',
        scenario('raft', {
          nodes: '3',
          faults: '[{ at: 1s, for: 500ms, partition: { groups: [[n1, c1], [n2, n3, c2]] } }]',
        }),
      ),
      '--seed',
      '3',
      '--history',
      history,
    );
    expect(replay.code).toBe(0);
    expect(await skerry('check', history, '--model', 'kv')).toMatchObject({ code: 0, error: '' });

    // A store in memory loses its data when its server is killed.
    const change = { faults: '[{ at: 1s, kill: { targets: [n1] }, restartAfter: 100ms }]' };
    const file = write('forgetful.yaml', scenario(fixture('sound'), change));
    const { report } = await reported('run', file, '--seeds', '5', '--no-shrink');
    await skerry('replay', failureIn(report), '--history', history);
    expect(await judged(history, '--model', 'kv')).toMatchObject({ code: 1, report: { verdict: 'failed' } });
  });
});

describe('64: bad input, never with a stack trace', slow, () => {
  write('bad.jsonl', `${lines(put)}{"process":1\n${lines({ ...put, return: 3 })}`);
  write('deeds.jsonl', lines(put, { ...put, process: 1, f: 'fly' }, { ...put, process: 2, f: 'cas' }));
  write('sum.jsonl', lines({ process: 0, f: 'read', value: 7, call: 1, return: 2 }));
  write('events.jsonl', lines({ process: 0, type: 'ok', f: 'get', key: 'x' }));

  /** Parts of the error message: places, names and suggestions. */
  test.each<[string, words: string[], ...parts: string[]]>([
    ['invalid lines', ['bad.jsonl', '--model', 'kv'], '  bad.jsonl:2:13: ', '  bad.jsonl:3: '],
    [
      'functions that the model does not know',
      ['deeds.jsonl', '--model', 'kv'],
      '  deeds.jsonl:2: fly: ',
      '  deeds.jsonl:3: cas: ',
    ],
    ['functions that another checker does not know', ['deeds.jsonl', '--model', 'set-full'], 'deeds.jsonl'],
    ['a completion without an invocation', ['events.jsonl', '--model', 'kv'], 'events.jsonl:1: '],
    [
      'a file in another format',
      ['held.jsonl', '--model', 'kv', '--format', 'porcupine-etcd'],
      'held.jsonl:1: ',
    ],
    ['a missing file', ['gone.jsonl', '--model', 'kv'], 'gone.jsonl'],
    ['no model', ['held.jsonl'], 'get, put', 'kv'],
    ['an invalid initial value', ['sum.jsonl', '--model', 'counter', '--initial', 'null'], 'counter'],
  ])('%s', async (_, words, ...parts) => {
    const { code, out, error } = await skerry('check', ...words);
    for (const part of parts) expect(error).toContain(part);
    expect(error).not.toMatch(trace);
    expect({ code, out }).toEqual({ code: 64, out: '' });
  });
});

test('130: interrupted while it reads, it reports how far it was', slow, async () => {
  const { child, ended } = start(['check', '-', '--model', 'kv', '--reporter', 'json']);
  // This is more than fits into the pipe, so once it is written, the process is reading.
  const note = '-'.repeat(1000);
  const much = lines(...Array.from({ length: 4000 }, (_, process) => ({ ...put, process, note })));
  await new Promise((resolve) => child.stdin!.write(much, resolve));
  child.kill('SIGTERM');
  const { code, out } = await ended;
  expect(JSON.parse(out)).toMatchObject({ verdict: 'inconclusive', operations: expect.any(Number) });
  expect(code).toBe(130);
});

test("a user's model that never returns is stopped when the time runs out", slow, async () => {
  const model = `import { defineModel } from 'skerry/check';
    export default defineModel({
      ...{ name: 'endless', about: '', initial: 0, vocabulary: { put: '', get: '' } },
      step() { for (;;); },
      isReadOnly: () => false,
      why: () => '',
    });`;
  const { code, report } = await judged(
    'held.jsonl',
    '--model',
    write('endless.mjs', model),
    '--budget',
    '1ms',
  );
  expect(code).toBe(2);
  expect(report.verdict).toBe('inconclusive');
});

test('the verdict is unknown if the time runs out', slow, async () => {
  const words = ['check', '-', '--model', 'kv', '--budget', '100ms', '--reporter', 'json'];
  const { child, ended } = start(words);
  child.stdin!.write(`${readFileSync(join(folder, 'held.jsonl'), 'utf8')}{"process":`);
  const { code, out } = await ended;
  expect(JSON.parse(out)).toMatchObject({ verdict: 'inconclusive' });
  expect(code).toBe(2);
});

test('a negative balance fails a bank, unless --overdraft allows it', slow, async () => {
  const read = (call: number, output: object) => ({ process: 0, f: 'read', output, call, return: call + 1 });
  write('bank.jsonl', lines(read(0, { a: 10, b: 0 }), read(2, { a: 11, b: -1 })));
  const codeWith = async (...flags: string[]) =>
    (await skerry('check', 'bank.jsonl', '--model', 'bank', ...flags)).code;
  expect(await codeWith()).toBe(1);
  expect(await codeWith('--no-overdraft')).toBe(1);
  expect(await codeWith('--overdraft')).toBe(0);
  expect(await codeWith('--overdraft', '--no-overdraft')).toBe(64);
});
