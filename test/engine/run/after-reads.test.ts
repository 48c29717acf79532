import { describe, expect, test } from 'vitest';
import { commitContract } from '../../../protocols/contracts/index.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import { atTheEnd, exposing, failed, passed } from '../../../sim/check/index.ts';
import { type Check, parseScenario, shrink, simulate, type Trial } from '../../../sim/engine/index.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';

type Wire = { pay(ask: { amount: number }): null; read(ask: { account: string }): number };

interface Books {
  /** What the accounts have gained. */
  a: number;
  b: number;
  /** What has left a, and has not reached b. */
  pending: number;
}

interface Bank {
  /** Whether a transfer is complete at once. */
  readonly isEager?: boolean;
  /** What a read of b does before it is answered. */
  readonly onRead?: (books: Books, host: Host<Wire>) => unknown;
  readonly onBoot?: (books: Books, host: Host<Wire>) => unknown;
}

function finish(books: Books): void {
  books.b += books.pending;
  books.pending = 0;
}

const nothingPending = atTheEnd('nothing-pending', 'Nothing is pending.', exposing<Books>('pending'), () => {
  let pending = 0;
  return {
    observe({ state }) {
      pending = state.pending;
    },
    judge: () => (pending === 0 ? passed : failed({ check: '', message: 'pending', about: {} })),
  };
});
const ownChecks: Check[] = [
  nothingPending,
  {
    ...nothingPending,
    name: 'read-first',
    timing: { class: 'liveness', due: ['reads'], timeoutMs: 100_000 },
  },
];

/** The first server keeps both accounts in memory. */
function protocolOf({ isEager, onRead = finish, onBoot }: Bank): Protocol {
  const server = (host: Host<Wire>) => {
    const books: Books = { a: 0, b: 0, pending: 0 };
    let count = 0;
    host.report(commitContract, () => ({ type: 'gained', amount: books.a + books.b }));
    host.expose(() => ({ ...books }));
    host.on('pay', ({ amount }) => {
      const transaction = `t${++count}`;
      host.report(commitContract, { type: 'begun', transaction, participants: [host.id] });
      host.report(commitContract, { type: 'decided', transaction, decision: 'commit' });
      books.a -= amount;
      books.pending += amount;
      if (isEager) finish(books);
      return null;
    });
    host.on('read', async ({ account }) => {
      if (account === 'b') await onRead(books, host);
      return account === 'a' ? books.a : books.b;
    });
    onBoot?.(books, host);
  };
  return {
    name: 'bank',
    about: 'A bank that leaves transfers to the next reader.',
    options: {},
    roles: { node: { prefix: 'n', count: 1, program: () => server as AnyProgram } },
    clients: commitContract.clients((host: Host<Wire>) => ({
      accounts: ['a', 'b'],
      openingBalance: 0,
      balance: (account: string) => host.call('n1', 'read', { account }, { timeoutMs: 60_000 }),
      transfer: async (_from: string, _to: string, amount: number) =>
        void (await host.call('n1', 'pay', { amount }, { timeoutMs: 100 })),
    })),
  };
}

function subjectOf(bank: Bank, checks: string, readBack: string) {
  const catalogue = {
    ...builtIn,
    protocols: new Map([['bank', protocolOf(bank)]]),
    checks: new Map([...builtIn.checks, ...ownChecks.map((check) => [check.name, check] as const)]),
  };
  const text = [
    ...[
      'name: bank',
      'protocol: bank',
      'duration: 1s',
      'recovery: 1s',
      'network: { latency: 1ms }',
      'faults: []',
    ],
    'workload: { type: transfer, clients: 1, script: [{ client: c1, at: 100ms, f: transfer, value: [a, b, 5] }] }',
    `checks: [${checks}]`,
    `readBack: ${readBack}`,
  ].join('\n');
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const trial: Trial = async (scenario, seed, record, replay) =>
    simulate(scenario, seed, catalogue, await makePump(), { record, ...(replay && { replay }) });
  return { scenario: parsed.scenario, catalogue, trial };
}

function runOf(bank: Bank, checks = 'money-conserved', readBack = 'reads') {
  const { scenario, trial } = subjectOf(bank, checks, readBack);
  return trial(scenario, '1', 'full');
}

const later =
  (ms: number, task: (books: Books) => unknown): Bank['onRead'] =>
  (books, { clock }) =>
    void clock.sleep(ms).then(() => task(books));
const nothing = () => {};

describe('the next reader may finish a transfer', () => {
  test.each<[string, Bank['onRead']]>([
    ['before it is answered', finish],
    ['long after it was answered', later(30_000, finish)],
    ['even if the answer takes long', (books, { clock }) => clock.sleep(20_000).then(() => finish(books))],
  ])('%s', async (_, onRead) => {
    expect(await runOf({ onRead })).toMatchObject({ verdict: 'passed' });
  });

  test('at the second attempt', async () => {
    let reads = 0;
    expect(await runOf({ onRead: (books) => ++reads > 1 && finish(books) })).toMatchObject({
      verdict: 'passed',
    });
  });

  test.each(['afterReads: false', 'settle: 0s'])('but not with %s', async (option) => {
    const { violations } = await runOf({}, `money-conserved: { ${option} }, promises-kept`);
    expect(violations).toMatchObject([{ check: 'money-conserved' }]);
  });

  test("for a user's own check, only if that allows it", async () => {
    const { violations } = await runOf({ onRead: later(30_000, finish) }, 'nothing-pending, read-first');
    expect(violations).toMatchObject([{ check: 'nothing-pending' }]);
    expect((await runOf({ onRead: later(30_000, finish) }, 'read-first')).verdict).toBe('passed');
  });
});

test('read repair only counts for `converges` if the scenario says so', async () => {
  const verdictWith = async (options: string) => {
    const { scenario, trial } = subjectOf({}, `converges: { fields: pending, ${options} }`, 'reads');
    return (await trial({ ...scenario, nodes: { node: 2 } }, '1', 'lean')).verdict;
  };
  expect([await verdictWith(''), await verdictWith('afterReads: true')]).toEqual(['failed', 'passed']);
});

test('a transfer that no reader finishes is named', async () => {
  const [violation] = (await runOf({ onRead: nothing })).violations;
  expect(violation!.about).toMatchObject({
    ids: ['t1'],
    operations: [{ f: 'transfer', value: ['a', 'b', 5] }],
  });
});

test.each<[string, Bank['onRead']]>([
  ['at once', (books) => (books.b = 10)],
  ['after its answer', later(300, (books) => (books.b = 10))],
])('a reader that does damage %s is noticed, although all was well before', async (_, onRead) => {
  expect((await runOf({ isEager: true, onRead })).violations).toMatchObject([{ check: 'money-conserved' }]);
});

test('the state is judged both before and after the final restart', async () => {
  expect(await runOf({ onRead: nothing }, undefined, 'restart')).toMatchObject({ verdict: 'failed' });
  let boots = 0;
  const onBoot = (books: Books) => {
    if (++boots > 1) books.a = -5;
  };
  expect(await runOf({ onBoot }, undefined, 'restart')).toMatchObject({ verdict: 'failed' });
  expect(boots).toBe(2);
});

describe('without all final reads', () => {
  test.each<[string, Bank, string]>([
    ['none', {}, 'none'],
    ['unfinished', { onRead: () => new Promise(nothing) }, 'reads'],
  ])('the check is still judged, and its violation says that they were %s', async (reads, bank, readBack) => {
    const { violations } = await runOf(bank, undefined, readBack);
    expect(violations).toMatchObject([{ check: 'money-conserved', variant: `final reads: ${reads}` }]);
  });

  test('a correct system fails, too, so shrinking keeps the reads', async () => {
    const { scenario, catalogue, trial } = subjectOf({ onRead: nothing }, 'money-conserved', 'restart');
    const outcome = await trial(scenario, '1', 'full');
    const shrunk = await shrink(scenario, outcome, trial, { catalogue, nowMs: () => 0 });
    expect(shrunk!.scenario.readBack).toBe('reads');
  });
});

test("a wrong balance is reported under the name of the client's method", async () => {
  const { violations } = await runOf({ onRead: nothing }, 'promises-kept');
  expect(violations[0]!.message).toContain('balance "b"');
});
