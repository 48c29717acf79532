/** Clients cancel and close, and members come and go. Each of these has a planted bug that the phase of single faults finds. */

import { afterEach, describe, expect, test, vi } from 'vitest';
import type { Outcome } from '../../../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../../../sim/engine/run/plan.ts';
import { singleFaultSeed } from '../../../../sim/engine/search/seed.ts';
import { forRelease, isRelease } from '../../../release.ts';
import { fixture, onlyFaults, phaseOf, resultOf, sessions } from './phase.ts';

afterEach(() => vi.restoreAllMocks());

/** Plays the phase, and checks that the plan of its last run is the same run. A release checks all runs. */
async function playWithPlans(system: object) {
  const { loaded, play, run } = await phaseOf(system, 'full');
  const outcomes = await play();
  for (const outcome of isRelease ? outcomes : outcomes.slice(-1))
    expect(
      firstDifference(outcome, await run(outcome.seed, planOf(loaded.scenario, outcome))),
    ).toBeUndefined();
  return outcomes;
}

describe('clients', () => {
  test('a client without a bug goes on after its calls have been cancelled', async () => {
    onlyFaults('cancelled call');
    const [{ verdict, faults }] = (await playWithPlans(sessions())) as [Outcome];
    expect([verdict, faults.client! > 0]).toEqual(['passed', true]);
  });

  test.each([
    ['cancelled call', 'leaves the answer to a cancelled call unread', { sequentialClients: true }],
    ['closed client', 'names a new session after its machine', { clientsStayUp: true }],
    ...forRelease([
      'closed client',
      'deletes the last write of a client that closes',
      { clientsStayUp: true },
    ]),
  ])('a %s shows a store that %s, unless the scenario rules it out', async (fault, bug, assumes) => {
    onlyFaults(fault, 'long wait');
    expect(await resultOf(sessions(bug))).toBe('linearizable');
    expect(await resultOf({ ...sessions(bug), assumes })).toBe('passed');
    if (isRelease || fault === 'closed client')
      expect(await resultOf({ ...sessions(bug), without: ['client'] })).toBe('passed');
  });

  test('one connection is delayed while another goes on', async () => {
    onlyFaults('delayed connection', 'long wait');
    const system = sessions('confirms a write on another connection');
    expect(await resultOf({ ...system, nemesis: { faults: ['packet'] } })).toBe('linearizable');
    expect(await resultOf(system)).toBe('passed');
  });

  test('a call that times out is cancelled', async () => {
    onlyFaults('late message');
    const bug = 'leaves the answer to a cancelled call unread';
    expect(await resultOf({ ...sessions(bug), without: ['client'] })).toBe('linearizable');
  });
});

const raft = (BUG = 'none', more = {}) => ({
  machines: {
    n: { run: fixture('raft'), count: 3, env: { ALL: '{all}', BUG, ...more }, rejoin: { env: { JOIN: 1 } } },
  },
  workload: {
    model: 'kv',
    target: 'http://n',
    requests: { put: 'PUT /kv/{key} {value}', get: 'GET /kv/{key}' },
  },
  nemesis: {},
});

const members = {
  remove: 'DELETE http://{leader}/members/{machine}',
  add: 'PUT http://{leader}/members/{machine}',
};
const catchUp = 'loss for good, after a catch-up from far behind';

test('a staggered stop shows a Raft that elects a stale server after a start, and spares a correct one', async () => {
  onlyFaults('staggered stop');
  const { run } = await phaseOf(raft('votes for anybody after a start'));
  // Chance decides who wins the election.
  let check: string | undefined;
  for (let seed = 1; seed <= 6; seed += 1) check ??= (await run(singleFaultSeed(seed))).violations[0]?.check;
  expect(check).toBe('linearizable');
  const [{ verdict, singleFaults }] = (await playWithPlans(raft())) as [Outcome];
  expect([verdict, singleFaults!.tried.length]).toEqual(['passed', 1]);
});

describe('members', () => {
  test.each([
    ...forRelease(['sends no snapshot', 'progress']),
    ['ignores the data of a snapshot', 'linearizable'],
  ])('a follower that is far behind shows a Raft that %s', async (bug, check) => {
    onlyFaults(catchUp);
    expect(await resultOf(raft(bug))).toBe(check);
  });

  test('the chores of the operator discard a log that writes alone would not', async () => {
    onlyFaults(catchUp);
    const system = raft('sends no snapshot', { LOG_MAX: 100_000 });
    if (isRelease) expect(await resultOf(system)).toBe('passed');
    expect(await resultOf({ ...system, operator: { snapshot: 'POST http://{machine}/snapshot' } })).toBe(
      'progress',
    );
  });

  test.each([
    ['removal', 'answers reads after its removal', 'linearizable'],
    ['removal for good, while cut off', 'is stunned by a former member', 'progress'],
  ])('a %s shows a Raft that %s', async (fault, bug, check) => {
    onlyFaults(fault);
    expect(await resultOf({ ...raft(bug), operator: members })).toBe(check);
  });

  test('the Raft without a bug passes all of these, although a removed member exits with an error', async () => {
    onlyFaults(catchUp, 'removal', 'removal for good, while cut off');
    const outcomes = await playWithPlans({ ...raft('none', { EXITS: 1 }), operator: members });
    expect(outcomes.map(({ verdict }) => verdict)).toEqual(['passed', 'passed', 'passed']);
    expect(
      outcomes.flatMap(({ singleFaults }) => [...singleFaults!.missed, ...singleFaults!.skipped]),
    ).toEqual([]);
  });

  test('faults meet the steps of a change, and the plan of such a run is the same run', async () => {
    onlyFaults('reboot', 'cancelled call', 'closed client');
    const { loaded, run } = await phaseOf({ ...raft(), operator: members }, 'full');
    const outcome = await run(singleFaultSeed(2));
    expect(outcome.singleFaults!.tried.join()).toMatch(/reboot at operator: (add|remove) /);
    expect(
      firstDifference(outcome, await run(outcome.seed, planOf(loaded.scenario, outcome))),
    ).toBeUndefined();
  });
});
