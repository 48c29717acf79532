/** Faults that a scenario lists for its clients and its operator, and the trial of that operator. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { RunOptions } from '../../../sim/engine/index.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../load.ts';

const fixture = (path: string) => fileURLToPath(new URL(`${path}.js`, import.meta.url));

async function run(given: object, options: RunOptions = {}) {
  const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
  return runGuarded(scenario, '1', catalogue, options);
}

test('a lock that is granted although its request was cancelled is given back', async () => {
  const { verdict, faults } = await run({
    machines: { locks: fixture('fixtures/lavish-lock') },
    workload: { type: 'mutex', lease: '1h', hold: '10ms', clients: 2, keys: 1 },
    duration: '2s',
    faults: [{ every: '90ms', client: { cancel: ['c1'] } }],
  });
  expect([verdict, faults.client! > 3]).toEqual(['passed', true]);
});

const tasks = {
  remove: 'DELETE http://{leader}/members/{machine}',
  add: 'PUT http://{leader}/members/{machine}',
};
const raft = (entry: object = { rejoin: { env: { JOIN: 1 } } }, operator: object = tasks) => ({
  machines: {
    n: {
      run: fixture('../../engine/search/single-faults/fixtures/raft'),
      count: 3,
      env: { ALL: '{all}', EXITS: 1 },
      ...entry,
    },
  },
  operator,
  workload: {
    model: 'kv',
    rate: 5,
    target: 'http://n',
    requests: { put: 'PUT /kv/{key} {value}', get: 'GET /kv/{key}' },
  },
});

describe('a majority follows the members', () => {
  const removal = { at: '4s', members: { remove: ['n3'] } };

  test('in the recovery phase, which heals all servers if its core would have none', async () => {
    const faults = [removal, { at: '8s', kill: ['n2'] }];
    const { verdict, record } = await run({ ...raft(), faults, core: ['n1', 'n3'] }, { record: 'full' });
    expect([verdict, record!.core]).toEqual(['passed', 'all']);
  });

  test('in the budget of the nemesis, which takes neither of two members down', async () => {
    const nemesis = { faults: [{ kind: 'pause', weight: 1000 }], every: '200ms', lasts: '100ms' };
    const { record } = await run(
      { ...raft({ env: { ALL: '{all}' } }), faults: [removal], nemesis },
      { record: 'full' },
    );
    const paused = (isWanted: (atUs: number) => boolean) =>
      new Set(
        record!.faults.flatMap(({ atUs, fault }) =>
          fault.kind === 'pause' && isWanted(atUs!) ? fault.targets : [],
        ),
      );
    expect([paused((atUs) => atUs < 4_000_000).size, [...paused((atUs) => atUs > 4_000_000)]]).toEqual([
      3,
      ['n3'],
    ]);
  });
});

test('a server that is replaced starts with an empty disk, and may exit only while it is no member', async () => {
  const rejoin = { run: fixture('fixtures/short-lived-newcomer') };
  const { violations } = await run({
    ...raft({ rejoin }),
    duration: '30s',
    faults: [{ at: '4s', members: { replace: ['n3'] } }],
  });
  expect(violations[0]).toMatchObject({
    check: 'no-uncaught-error',
    message: expect.stringContaining('status 3'),
  });
});

test.each([
  [3, []],
  [1000, ['no-uncaught-error']],
])('a new member that gives up %d times is started again, but only for a while', async (FAILURES, checks) => {
  const rejoin = { run: fixture('fixtures/impatient-newcomer'), env: { JOIN: 1, FAILURES } };
  const faults = [{ at: '4s', members: { replace: ['n3'] } }];
  const { violations } = await run({ ...raft({ rejoin }), duration: '6s', recovery: '1s', faults });
  expect(violations.map(({ check }) => check)).toEqual(checks);
});

test('a leader that nobody could replace is never removed', async () => {
  const removalsWith = async (leader: string) =>
    (await run({ ...raft(), study: { leader }, faults: [{ at: '4s', members: { remove: ['n3'] } }] })).faults
      .members ?? 0;
  expect([await removalsWith('n3'), await removalsWith('n1')]).toEqual([0, 1]);
});

test('a change that the cluster never confirms is a finding', async () => {
  const operator = { ...tasks, add: 'PUT http://{leader}:81/members/{machine}' };
  const { violations } = await run({
    ...raft(undefined, operator),
    faults: [{ at: '4s', members: { replace: ['n3'] } }],
  });
  expect(violations.map(({ check }) => check)).toEqual(['changes-confirmed']);
});

describe('the trial', () => {
  const failureOf = async (scenario: object) =>
    (await run({ ...scenario, nemesis: {} }, { isTrial: true })).reasons.find(
      (reason) => reason.type === 'set-up',
    )?.failure;

  test('accepts tasks that work', async () => {
    expect(
      await failureOf(raft(undefined, { ...tasks, snapshot: 'POST http://{machine}/snapshot' })),
    ).toBeUndefined();
  });

  test.each([
    ['POST http://{machine}:81/snapshot', 'POST http://n3:81/snapshot got no response: ECONNREFUSED'],
    [fixture('fixtures/hanging-chore'), 'it was still running after 30 s'],
    [fixture('fixtures/failing-chore'), 'exited with status 2\n  │ no such table'],
  ])('shows the last attempt at a task that never succeeds: %#', async (snapshot, text) => {
    const { path, notes } = (await failureOf(raft(undefined, { snapshot })))!;
    expect([path, notes!.join('\n')]).toEqual([['operator', 'snapshot'], expect.stringContaining(text)]);
  });

  test('asks about a leader that cannot be removed, unless it is fixed or the search removes nobody', async () => {
    const primary = raft({ run: fixture('fixtures/fixed-primary') });
    const failure = (await failureOf(primary))!;
    expect(failure.hint).toContain('study: { leader: n1 }');
    expect(failure.notes!.join('\n')).toMatch(/400.*503/s);
    expect(await failureOf({ ...primary, study: { leader: 'n1' } })).toBeUndefined();
    expect(await failureOf({ ...primary, without: ['members'] })).toBeUndefined();
  });

  test('rejects a change that fails if it is repeated', async () => {
    const remove = fixture('fixtures/chore-that-works-once');
    expect(await failureOf(raft(undefined, { ...tasks, remove }))).toMatchObject({
      message: 'remove has worked once, but fails if it is repeated',
    });
  });

  test.each([
    ['POST /snapshot', 'does not say where it goes'],
    ['POST http://{leader}/snapshot/{member}', '{member} is not a placeholder'],
  ])('is not needed to reject %s', async (snapshot, message) => {
    await expect(run(raft(undefined, { snapshot }))).rejects.toThrow(message);
  });

  test('blames the scenario if a server does not stay up after it has been added again', async () => {
    const failure = await failureOf(raft({ rejoin: fixture('fixtures/short-lived-newcomer') }));
    expect(failure).toMatchObject({
      path: ['machines', 'n', 'rejoin'],
      message: expect.stringContaining('does not stay up'),
    });
  });
});
