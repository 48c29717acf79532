/** Checks that see nothing relevant are inconclusive, and those that cannot judge a scenario are rejected. */
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { fieldChecks } from '../../../scenarios/general/fields.ts';
import type { Observation } from '../../../sim/check/index.ts';
import type { Check, Outcome, Protocol, Workload } from '../../../sim/engine/index.ts';
import { parseScenario, simulate } from '../../../sim/engine/index.ts';
import { makePump } from '../../../sim/sandbox/guards/pump.ts';
import { checkOf, runOf } from './fixture.ts';

const text = (protocol: string, lines: string): string =>
  `schema: 1\nname: x\nprotocol: ${protocol}\nduration: 2s\nrecovery: 12s\n${lines}\n`;

async function outcomeOf(protocol: string, lines: string): Promise<Outcome> {
  const parsed = parseScenario(text(protocol, `${lines}\nfaults: []`), { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const scenario = { ...parsed.scenario, recoveryUs: 1_000_000 };
  return simulate(scenario, '1', catalogue, await makePump());
}

const problemsOf = (protocol: string, lines: string): unknown[] => {
  const parsed = parseScenario(text(protocol, lines), { file: 'x.yaml', catalogue });
  return parsed.ok ? [] : parsed.problems.map(({ code, line, column }) => `${line}:${column} ${code}`);
};

const checks = [...catalogue.checks.values()];
// Checks of fields judge any state that has the fields which a scenario names, and those of contracts see no exposed state.
const always = checks
  .filter((check) => check.kind === 'always')
  .filter(({ facts }) => facts === undefined)
  .filter((candidate) => !fieldChecks.includes(candidate));

describe('invariants about exposed state', () => {
  test.each(always)('$name judges nothing in the state of another protocol', ({ reads }) => {
    expect(
      [{}, { role: 'leader', term: 1 }, { role: 'node', held: new Map() }].map((state) => reads!(state)),
    ).toEqual([false, false, false]);
  });

  test('are inconclusive if no machine exposes or reports what they judge', async () => {
    const { verdict, reasons } = await outcomeOf(
      'replication/leaderless',
      'checks: [entries-stay, log-matching]',
    );
    expect(verdict).toBe('inconclusive');
    expect(reasons).toMatchObject([
      { type: 'check', check: 'entries-stay', text: expect.stringContaining('it is made for raft') },
      { type: 'missing-facts', check: 'log-matching' },
    ]);
  });

  const checkWith = (observe: (observation: Observation) => unknown): Check => ({
    name: 'own',
    about: '',
    kind: 'always',
    start: () => ({ observe: (observation) => void observe(observation) }),
  });

  test('of a user are inconclusive if no machine exposes a state, unless they do not look at it', async () => {
    const looking = checkWith(({ state }) => state);
    const counting = checkWith(({ atUs }) => atUs);
    expect(await runOf({ isSilent: true, checks: [looking] })).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ type: 'check', check: 'own' }],
    });
    expect(await runOf({ isSilent: true, checks: [counting] })).toMatchObject({ verdict: 'passed' });
    expect(await runOf({ checks: [looking] })).toMatchObject({ verdict: 'passed' });
  });

  test('of a user are inconclusive if they look only at fields that no state has', async () => {
    const field = (name: string) =>
      checkWith(({ state }) => (state as Record<string, unknown> | undefined)?.[name]);
    expect((await runOf({ checks: [field('rolle')] })).verdict).toBe('inconclusive');
    expect((await runOf({ checks: [field('keys')] })).verdict).toBe('passed');
  });
});

test('a history without answers shows nothing', async () => {
  const writes = 'workload: { type: kv, gets: 0, cas: 0, deletes: 0 }\nreadBack: none';
  const { reasons } = await outcomeOf('raft', `${writes}\nchecks: [linearizable, monotonic-reads]`);
  expect(reasons).toMatchObject([{ check: 'linearizable' }, { check: 'monotonic-reads' }]);
});

test('a check that does not understand the operations of a workload is inconclusive', async () => {
  const { HistoryError } = await import('../../../sim/check/index.ts');
  const confused = checkOf('confused', () => {
    throw new HistoryError('it knows only generate', { at: 0, f: 'get' });
  });
  expect((await runOf({ checks: [confused] })).reasons).toMatchObject([{ type: 'check', check: 'confused' }]);
});

test('a violation that a check in plain JavaScript returns has a subject', async () => {
  const violations = JSON.parse('[{ "check": "plain", "message": "wrong" }]');
  const plain = checkOf('plain', () => ({ verdict: 'failed', violations }));
  expect((await runOf({ checks: [plain] })).violations).toMatchObject([
    { check: 'plain', message: 'wrong', about: {} },
  ]);
});

describe('quorums', () => {
  const workload = 'workload: { type: kv, keys: 1 }\nchecks: [quorums-intersect]';
  test.each([
    ['replication/leaderless', 'options: { readReplicas: 1, writeReplicas: 1 }', 'failed'],
    ['replication/leaderless', 'options: { sloppyQuorum: true }\nnodes: 5', 'failed'],
    ['replication/leaderless', 'options: { readReplicas: 2, writeReplicas: 2 }', 'passed'],
    ['replication/primary-secondary', 'options: { mode: asynchronous }', 'failed'],
    ['replication/primary-secondary', 'options: { mode: synchronous }', 'passed'],
    ['zoo/lock-copied-later', '', 'failed'],
    ['locks/replicated', '', 'passed'],
    ['locks/redlock', 'options: { ttl: 200ms, ttlMax: 200ms }', 'passed'],
    ['raft', '', 'passed'],
  ])('of %s with %s', async (protocol, options, verdict) => {
    const isLock = catalogue.protocols.get(protocol)!.clients.kv === undefined;
    const lines = isLock ? 'checks: [quorums-intersect]' : workload;
    expect((await outcomeOf(protocol, `${options}\n${lines}`)).verdict).toBe(verdict);
  });
});

/** The first correct protocol with clients for a workload. */
const protocolFor = ({ needs }: Workload): Protocol | undefined =>
  [...catalogue.protocols.values()].find(
    (candidate) => needs.of(candidate) !== undefined && !candidate.name.startsWith('zoo/'),
  );

// Those of Maelstrom are for programs of users.
const supported = [...catalogue.workloads.values()].filter((workload) => protocolFor(workload) !== undefined);

describe.each(supported)('with the workload $name', (workload) => {
  const protocol = protocolFor(workload)!;
  const lines = (names: readonly string[]) =>
    `workload: { type: ${workload.name} }\nchecks: [${names.join(', ')}]`;
  const problems = new Map(checks.map((check) => [check, problemsOf(protocol.name, lines([check.name]))]));
  const fitting = checks.filter((check) => problems.get(check)!.length === 0);

  test('each check runs, or is rejected with its place', async () => {
    for (const check of checks.filter((candidate) => !fitting.includes(candidate))) {
      const code = fieldChecks.includes(check) ? 'missing' : 'unsupported';
      expect(problems.get(check)).toEqual([`7:10 ${code}`]);
    }
    expect(fitting.map(({ name }) => name)).toEqual(expect.arrayContaining([...workload.checks]));
    // A violation would end the run before the others are judged.
    const errors: unknown[] = [];
    const everything = {
      ...catalogue,
      checks: new Map(checks.map((check) => [check.name, harmless(check, errors)])),
    };
    const parsed = parseScenario(
      text(protocol.name, `${lines(fitting.map(({ name }) => name))}\nfaults: []`),
      {
        file: 'x.yaml',
        catalogue: everything,
      },
    );
    if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
    const scenario = { ...parsed.scenario, recoveryUs: 1_000_000 };
    const { operations } = await simulate(scenario, '1', everything, await makePump());
    expect(operations.ok).toBeGreaterThan(0);
    expect(errors).toEqual([]);
  });
});

/** The check without its violations. */
function harmless(check: Check, errors: unknown[]): Check {
  const noting = <T>(work: () => T): T | undefined => {
    try {
      return work();
    } catch (error) {
      errors.push([check.name, String(error)]);
      return undefined;
    }
  };
  if ('judge' in check) {
    return {
      ...check,
      judge(run, options) {
        noting(() => check.judge(run, options));
        return { verdict: 'passed' };
      },
    };
  }
  if (check.kind !== 'always') return check;
  return {
    ...check,
    start(options) {
      const fold = check.start(options);
      return { observe: (observation) => void noting(() => fold.observe(observation)) };
    },
  };
}

test.each([
  ['fails if the coordinator stays down', '[p1, p2, p3]', ['in-doubt']],
  ['holds if the coordinator returns', 'all', []],
])('in-doubt with a bound that is longer than the run %s', async (_, core, expected) => {
  const lines = `core: ${core}
faults: [{ at: 1s, when: { event: prepared }, kill: coordinator }]
checks: [in-doubt: { within: 20s }]`;
  const parsed = parseScenario(text('transactions/two-phase-commit', lines), { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { violations } = await simulate(parsed.scenario, '1', catalogue, await makePump());
  expect(violations.map(({ check }) => check)).toEqual(expected);
});

describe('what could never happen is rejected', () => {
  test.each([
    ['nodes: 2\nnemesis: { faults: [kill, packet], budget: { down: minority } }', '7:21 no-effect'],
    [
      'nodes: 1\nnemesis: { faults: [{ kind: partition, variants: [isolate] }], budget: { down: minority } }',
      '7:21 no-effect',
    ],
    ['nemesis: { faults: [kill], storage: [keep, wipe] }', '6:44 no-effect'],
    ['faults: [{ at: 1s, damage: none, disk: { targets: one, corrupt: 5% } }]', '6:28 no-effect'],
    ['checks: [{ healthy-found: { within: 12s } }]', '6:37 out-of-range'],
    ['checks: [{ log-bounded: { records: 5 } }, { healthy-found: { within: 14s } }]', '6:70 out-of-range'],
    ['workload: { script: [{ client: c1, at: 1s, f: gte }] }', '6:47 unknown-name'],
  ])('%s', (lines, problem) => {
    expect(problemsOf('raft', lines)).toEqual([problem]);
  });

  test.each([
    'nodes: 2\nnemesis: { faults: [kill], budget: { down: none } }',
    'nodes: 2\nnemesis: { faults: [pause], targets: [one-client] }',
    'nodes: 2\nnemesis: {}',
    'nemesis: { faults: [kill], storage: [wipe], budget: { damage: any } }',
  ])('but not %s', (lines) => {
    expect(problemsOf('raft', lines)).toEqual([]);
  });
});
