/** Contracts from the command line: the starters, and what users are told about parts that are missing or wrong. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { starterContracts } from '../../sim/init/protocol/contract-starter.ts';
import { firstViolation } from '../first-violation.ts';
import { forRelease, isRelease } from '../release.ts';
import { check } from '../results.ts';
import { workplace } from './skerry.ts';

/** Removes what the line "checked:" says in parentheses. */
const withoutDetails = (text: string) => text.replace(/ \(.*?\)/g, '');

const verbose = ['--reporter', 'verbose'];

const { folder, write, skerry, reported } = workplace();
const read = (name: string) => readFileSync(join(folder, name), 'utf8');
const inOneLine = (text: string) => text.replaceAll(/\s+/g, ' ');

/** The checks that each starter must get from its contract. The first finds the bug that it suggests. */
const contractChecks: Readonly<Record<string, readonly string[]>> = {
  lock: ['fencing', 'mutual-exclusion', 'tokens-unique'],
  'replicated-store': ['quorums-intersect'],
  'replicated-log': [
    ...['leader-completeness', 'election-safety', 'leader-append-only'],
    ...['log-matching', 'state-machine-safety', 'one-vote'],
  ],
  'atomic-commit': ['atomic-commitment', 'transactions-end', 'money-conserved'],
  saga: ['sagas-end', 'saga-order'],
  cache: ['fresh-as-promised', 'cache-coherent'],
  'transactional-store': ['transactions-isolated', 'commits-kept', 'atomic-commitment', 'progress'],
  'event-log': ['event-log', 'events-delivered', 'offsets-agree', 'progress'],
};

describe.each(starterContracts)('the starter for %s', (contract) => {
  const name = `my-${contract}`;

  test('passes, with all checks of its contract', async () => {
    expect((await skerry('init', name, '--from', contract)).code).toBe(exitCodes.ok);
    const { code, out } = await skerry('run', `${name}.yaml`, '--seeds', isRelease ? '8' : '2', ...verbose);
    const [, checked = ''] = /checked: (.*?) faults:/.exec(inOneLine(out)) ?? [];
    expect(withoutDetails(checked).split(', ')).toEqual(
      expect.arrayContaining([...contractChecks[contract]!]),
    );
    expect([code, out.includes('could also check')]).toEqual([exitCodes.ok, false]);
  });

  test('fails with the line that it suggests breaking', async () => {
    const source = read(`${name}.ts`);
    const {
      1: correct,
      2: broken,
      0: comment,
      index,
    } = /To break it, replace `(.*)` with `(.*)`/.exec(source)!;
    const rest = source.slice(index + comment.length);
    write(`${name}.ts`, source.slice(0, index) + rest.replace(correct!, broken!));
    // An earlier seed may only have a warning.
    const { outcomes } = await check(join(folder, `${name}.yaml`), {
      seeds: 60,
      jobs: 0,
      bail: true,
      shrink: false,
    });
    expect(outcomes.at(-1)!.violations[0]?.check).toBe(contractChecks[contract]![0]);
  });
});

const restart = 'faults: [{ at: 1s, kill: [n1], for: 100ms }]';

test.each([
  {
    bug: 'refuses all writes after a restart',
    contract: 'transactional-store',
    edit: [
      "host.on('commit', async ({ id, writes, snapshot }) => {",
      'const old = commits.state; $& if (old.length > 0) return old.some((commit) => commit.id === id);',
    ],
    scenario: restart,
    check: 'progress',
  },
  {
    bug: 'keeps nothing on its disk',
    contract: 'transactional-store',
    edit: [
      'await durable<Commit[]>(host.disk, [])',
      '{ state: [], update(f) { return (this.state = f(this.state)); } }',
    ],
    scenario: 'faults: []\nreadBack: restart',
    check: 'commits-kept',
  },
  {
    bug: 'commits what a timeout has aborted',
    contract: 'transactional-store',
    edit: [
      'put(key, value) {\n        writes[key] = value;',
      "abort() { return this.commit(); }, $& if (host.random.below(3, 'x') === 0) throw new Error('timed out');",
    ],
    scenario: 'faults: []\nworkload: { lengthMax: 1 }',
    check: 'transactions-isolated',
  },
  {
    bug: 'both aborts and commits a transaction',
    contract: 'transactional-store',
    edit: [
      'const overlaps =',
      "host.report(transactionContract, { type: 'decided', transaction: id, decision: 'abort' }); $&",
    ],
    scenario: 'faults: []',
    check: 'atomic-commitment',
  },
  {
    bug: 'holds an event back until the next one comes',
    contract: 'event-log',
    edit: [
      '?.slice(from, from + batchMax)',
      '?.filter((_, at, log) => at < (log.length & ~1)).slice(from, from + batchMax)',
    ],
    scenario: 'faults: []',
    check: 'events-delivered',
  },
  {
    bug: 'lets all sends hang in the end',
    contract: 'event-log',
    edit: ['async send(partition, event) {', '$& if (event > 1_000_000) await new Promise(() => {});'],
    scenario: 'faults: []',
    check: 'progress',
  },
  {
    bug: 'reports a conflict with false',
    contract: 'transactional-store',
    edit: ['if (!isCommitted) throw', 'if (!isCommitted) return false; $&'],
    scenario: 'faults: []',
    check: 'no-uncaught-error',
  },
])('a system that $bug fails $check', async ({ contract, edit: [correct, wrong], scenario, check }) => {
  const name = `${contract}-against-${check}`;
  await skerry('init', name, '--from', contract);
  write(`${name}.ts`, read(`${name}.ts`).replace(correct!, wrong!));
  write(`${name}.yaml`, `protocol: ./${name}.ts\nduration: 2s\n${scenario}\n`);
  expect((await firstViolation(join(folder, `${name}.yaml`), 3))?.check).toBe(check);
});

test.each([
  ['transactional-store', /could also check: atomic-commitment, .*skerry list transactional-store/],
  ...forRelease<[string, RegExp]>(['event-log', /could also check: offsets-agree, .*skerry list event-log/]),
])(
  'without facts, the starter for %s passes, and is offered those of its own contract',
  async (contract, offer) => {
    const name = `silent-${contract}`;
    await skerry('init', name, '--from', contract);
    write(`${name}.ts`, read(`${name}.ts`).replace(/host\.report\(.*/, ''));
    const { code, out } = await skerry('run', `${name}.yaml`, '--seeds', '2', ...verbose);
    expect([code, inOneLine(out)]).toEqual([exitCodes.ok, expect.stringMatching(offer)]);
  },
);

test('an unknown contract gets the names of the others', async () => {
  const { code, error } = await skerry('init', 'mine', '--from', 'paxos');
  expect([code, inOneLine(error)]).toEqual([
    exitCodes.usage,
    expect.stringContaining('replicated-log, atomic-commit'),
  ]);
});

/** Writes a bank on one server that runs these lines for each transfer, and returns the name of its scenario. */
function bank(
  name: string,
  lines: string,
  { scenario = '', client = 'accounts: ["a", "b"], openingBalance: 0,' } = {},
) {
  write(
    `${name}.ts`,
    `import { commitContract } from 'skerry/contracts';
function server(host) {
  const balances = { a: 0, b: 0 };
  const report = (fact) => host.report(commitContract, fact);
  host.on('balance', (account) => balances[account]);
  host.on('transfer', ([from, to, amount]) => {
    const transaction = 't' + host.random.below(2 ** 32, 'id');
    ${lines}
    [balances[from], balances[to]] = [balances[from] - amount, balances[to] + amount];
  });
}
const call = (host, kind, body) => host.call('n1', kind, body, { timeoutMs: 300 });
export const protocol = {
  name: 'bank', about: 'A bank.', options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: commitContract.clients((host) => ({
    ${client}
    balance: (account) => call(host, 'balance', account),
    transfer: (...transfer) => call(host, 'transfer', transfer),
  })),
};`,
  );
  return write(`${name}.yaml`, `schema: 1\nname: ${name}\nprotocol: ./${name}.ts\nfaults: []\n${scenario}`);
}

const begun = "report({ type: 'begun', transaction, participants: ['n1'] });";
const voted = "report({ type: 'voted', transaction, vote: 'yes' });";
const decided = "report({ type: 'decided', transaction, decision: 'commit' });";

describe('a missing part', () => {
  test('of the client is named before any seed runs, together with all others', async () => {
    const { code, out, error } = await skerry('run', bank('no-accounts', '', { client: '' }));
    expect(inOneLine(error)).toContain('needs the property accounts and the property openingBalance');
    expect([code, out]).toEqual([exitCodes.usage, '']);
  });

  test('leaves the checks of clients, and a pass offers the others with their facts', async () => {
    const { code, out } = await skerry('run', bank('silent', ''), '--seeds', '2', ...verbose);
    expect(withoutDetails(inOneLine(out))).toContain(
      'checked: promises-kept, all-or-nothing, progress cluster:',
    );
    expect(inOneLine(out)).toContain(
      'could also check: atomic-commitment, transactions-end and money-conserved',
    );
    expect(out).toContain("{ type: 'begun', transaction: string, participants: string[] }");
    expect(code).toBe(exitCodes.ok);
  });

  test('is the caveat of a pass', async () => {
    const { out } = await skerry('run', bank('brief', ''), '--seeds', '2');
    expect(inOneLine(out)).toContain('Not checked: atomic-commitment, transactions-end and money-conserved,');
  });

  test('is all that is on offer', async () => {
    const { out } = await skerry('run', bank('nearly', begun + voted + decided), '--seeds', '2', ...verbose);
    expect(withoutDetails(inOneLine(out))).toMatch(
      /checked: atomic-commitment, transactions-end,.* could also check: money-conserved, if/,
    );
  });

  test.each([
    ['a check that the scenario names', '', 'checks: [atomic-commitment]', "'begun', 'voted' and 'decided'"],
    ['a check whose other facts are reported', voted + decided, '', "'begun', which"],
    ['a check that its absence would violate', begun + decided, '', "'voted', which no"],
  ])('of %s makes the sweep inconclusive, with a line to write', async (_, lines, scenario, facts) => {
    const { code, out } = await skerry(
      'run',
      bank(`lacking-${facts.length}`, lines, { scenario }),
      '--seeds',
      '2',
    );
    expect(inOneLine(out)).toMatch(new RegExp(` 2 runs, .*atomic-commitment needs the facts? ${facts}`));
    expect(inOneLine(out)).toContain(
      `host.report(commitContract, { type: ${facts.split(',')[0]}, transaction: 't7',`,
    );
    expect(code).toBe(exitCodes.inconclusive);
  });
});

test.each([
  [
    "report({ type: 'voted', transaction, vote: true });",
    "in the fact 'voted', vote is not yes or no; a valid one is",
  ],
  [
    "report({ type: 'voted', transaction, vote: 'yes', Participant: 'n1' });",
    "in the fact 'voted', Participant is not one of its fields",
  ],
  ["report(() => ({ type: 'gained' }));", "in the fact 'gained', amount is not a number"],
  ["try { report({ type: 'vote' }); } catch {}", 'has no fact of type "vote" (did you mean "voted"?)'],
  ["host.report({ type: 'voted' });", "report needs a contract from 'skerry/contracts'"],
])('the wrong fact in %s fails the run', async (line, message) => {
  const violation = await firstViolation(join(folder, bank(`wrong-${line.length}`, line)));
  expect(violation?.message).toContain(message);
  expect(violation?.message).toMatch(/wrong-\d+\.ts:\d+/);
});

test('a finding says that it rests on reports', async () => {
  const { out } = await skerry('run', bank('hasty', begun + decided + voted), '--seed', '1', '--no-shrink');
  expect(inOneLine(out)).toMatch(
    /n1 had not voted.*rests on what machines reported.*skerry list atomic-commit/,
  );
});

test('a fact says what was true when it was reported', async () => {
  const lines = `const participants = ['n1', 'n2'];
    report({ type: 'begun', transaction, participants });
    participants.pop();`;
  const { out } = await skerry('run', bank('live', lines + voted + decided), '--seed', '1', '--no-shrink');
  expect(inOneLine(out)).toContain('n2 had not voted');
});

test('a regression test is inconclusive once its facts are no longer reported', async () => {
  const scenario = 'regression: atomic-commitment\nchecks: [atomic-commitment]';
  const { code, out } = await skerry('run', bank('muted', '', { scenario }), '--seeds', '2');
  expect([code, inOneLine(out)]).toEqual([
    exitCodes.inconclusive,
    expect.stringContaining("needs the facts 'begun'"),
  ]);
});

test('a saga that looks half done says if no compensation was reported', async () => {
  await skerry('init', 'mute', '--from', 'saga');
  write('mute.ts', read('mute.ts').replace("(status !== 'refused') host", "(status === 'done') host"));
  const { out } = await skerry('run', 'mute.yaml', '--seeds', '8', '--bail', '--no-shrink');
  expect(inOneLine(out)).toContain("and none reported 'compensated'");
});

describe('a lock', () => {
  async function runWith(name: string, correct: string, wrong: string) {
    await skerry('init', name, '--from', 'lock');
    write(`${name}.ts`, read(`${name}.ts`).replace(correct, wrong));
    const { code, out, error } = await skerry(
      'run',
      `${name}.yaml`,
      '--seeds',
      '3',
      '--set',
      'faults=[]',
      '--no-shrink',
    );
    return [code, inOneLine(out + error)];
  }

  test('whose clients never say that they hold it does not pass', async () => {
    expect(await runWith('unheld', '[...held].filter', '[].filter')).toEqual([
      exitCodes.violation,
      expect.stringContaining('locks.held() did not list that lock'),
    ]);
  });

  test('without the method remaining is told so', async () => {
    expect(
      await runWith(
        'timeless',
        '[...held].filter((lease) => lease.remaining() > 0)',
        '[...held].map(({ key }) => ({ key }))',
      ),
    ).toEqual([exitCodes.usage, expect.stringContaining('needs the method remaining')]);
  });
});

test('an ordinary program reports from a file beside it', async () => {
  write(
    'store.mjs',
    `const values = new Map();
export const state = { term: 1, isLeader: true };
export const get = (key) => values.get(key);
export const put = (key, value) => void values.set(key, value);
setInterval(() => {}, 1000);`,
  );
  write(
    'watched.mjs',
    `import { logContract, report } from 'skerry/contracts';
import { state } from './store.mjs';
export { get, put } from './store.mjs';
report(logContract, () => ({ type: 'state', ...state, commitIndex: 0, entries: [] }));`,
  );
  const file = write(
    'program.yaml',
    'schema: 1\nname: program\nmachines: { n: { run: ./watched.mjs, count: 2 } }\nworkload: { type: kv }\nfaults: []',
  );
  const { report } = await reported('run', file, '--seed', '1', '--no-shrink');
  expect(report.results[0]!.violations).toMatchObject([{ check: 'election-safety' }]);
});

describe('a workload without a model', () => {
  function dryRunWith(check: string) {
    const file = bank(`own-${check}`, '', { scenario: `workload: { type: own }\nchecks: [${check}]` });
    const workload = `{ name: 'own', about: 'Idles.', needs: { name: 'any', of: () => () => ({}) }, options: {},
      checks: [], handlers: () => ({}), async generate() {} }`;
    write(`own-${check}.ts`, `${read(`own-${check}.ts`)}\nexport const workloads = [${workload}];`);
    return skerry('run', file, '--dry-run');
  }

  test('may have a check that needs none', async () => {
    expect((await dryRunWith('event-log')).code).toBe(exitCodes.ok);
  });

  test('is told that a check needs one, and is not offered that check', async () => {
    const [, offered] = inOneLine((await dryRunWith('linearizable')).out).split(
      'needs a workload with a model',
    );
    expect(offered).not.toContain('linearizable');
  });
});
