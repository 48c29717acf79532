/** Membership changes, by the sentences of the thesis (§4.1, §4.2), as decisions and in a running cluster. */

import { describe, expect, test } from 'vitest';
import { CatchUp } from '../../../protocols/building-blocks/log/catch-up.ts';
import {
  changed,
  isQuorum,
  isRemoved,
  mayCampaign,
  mayChange,
} from '../../../protocols/building-blocks/log/configuration.ts';
import { type Command, encodeEntry } from '../../../protocols/building-blocks/log/entry.ts';
import { Log } from '../../../protocols/building-blocks/log/log.ts';
import type { ReplicatedState } from '../../../protocols/building-blocks/log/state.ts';
import { learnerClients, memberClients } from '../../../protocols/clients.ts';
import { type RaftView, raft } from '../../../protocols/raft/index.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { simulation } from '../../results.ts';

const three = ['n1', 'n2', 'n3'];

/** A server that has applied one configuration, and whose log has others; by index. */
function replicaOf(
  applied: readonly [number, readonly string[]],
  later: Readonly<Record<number, readonly string[]>>,
) {
  const log = new Log();
  for (let index = 1; index <= 9; index++) {
    const voters = later[index];
    const command: Command = voters === undefined ? { kind: 'noop' } : { kind: 'configuration', voters };
    log.append({ term: 1, command }, encodeEntry({ term: 1, command }));
  }
  const [index, voters] = applied;
  return { log, state: { configuration: { index, term: 1, voters } } as ReplicatedState };
}

describe('decisions', () => {
  test('§4.1 one server is added or removed at a time', () => {
    const before = { voters: three };
    expect(changed(before, { change: 'add', server: 'n4' })).toEqual({ voters: ['n1', 'n2', 'n3', 'n4'] });
    expect(changed(before, { change: 'remove', server: 'n2' })).toEqual({ voters: ['n1', 'n3'] });
    expect(changed(before, { change: 'add', server: 'n2' })).toBe(before);
    expect(changed(before, { change: 'remove', server: 'n4' })).toBe(before);
  });

  test('§4.1 any majority of the old cluster overlaps with any majority of the new cluster', () => {
    for (let size = 1; size < 7; size++) {
      const voters = Array.from({ length: size }, (_, at) => `n${at}`);
      const { voters: next } = changed({ voters }, { change: 'add', server: 'new' });
      for (let bits = 0; bits < 2 ** (size + 1); bits++) {
        const isIn = (id: string) => (bits & (1 << next.indexOf(id))) !== 0;
        const bothDecide = isQuorum({ voters }, isIn) && isQuorum({ voters: next }, (id) => !isIn(id));
        expect(bothDecide, `${size} servers, ${bits.toString(2)}`).toBe(false);
      }
    }
  });

  test('§4.2.1 a learner is added, promoted or removed, and a voter can become one', () => {
    const learning = { voters: three, learners: ['n4'] };
    expect(changed({ voters: three }, { change: 'addLearner', server: 'n4' })).toEqual(learning);
    expect(changed(learning, { change: 'addLearner', server: 'n4' })).toBe(learning);
    expect(changed(learning, { change: 'add', server: 'n4' })).toEqual({ voters: [...three, 'n4'] });
    expect(changed(learning, { change: 'remove', server: 'n4' })).toEqual({ voters: three });
    expect(changed(learning, { change: 'addLearner', server: 'n1' })).toEqual({
      voters: ['n2', 'n3'],
      learners: ['n4', 'n1'],
    });
  });

  test.each([
    ['§4.1 not before the previous change is committed', { configurationIndex: 8 }, false],
    ['§4.1 once it is', { configurationIndex: 7 }, true],
    [
      'correction of 2015: not before an entry of the leader’s own term is committed',
      { commitTerm: 2 },
      false,
    ],
  ])('%s', (_, moment, expected) => {
    expect(mayChange({ configurationIndex: 0, commitIndex: 7, commitTerm: 3, term: 3, ...moment })).toBe(
      expected,
    );
  });

  test('§4.2.2 a server that the latest configuration excludes starts elections until that is committed', () => {
    expect(mayCampaign('n3', replicaOf([0, three], { 4: ['n1', 'n2'] }))).toBe(true);
    expect(mayCampaign('n3', replicaOf([4, ['n1', 'n2']], { 4: ['n1', 'n2'] }))).toBe(false);
    expect(mayCampaign('n4', replicaOf([0, three], {})), 'it was never added').toBe(false);
    const added = replicaOf([0, three], { 4: [...three, 'n4'], 5: three });
    expect(mayCampaign('n4', added), 'it may still be needed').toBe(true);
  });

  test('§4.1 a later change shows that a removal is committed, even to a server that has restarted', () => {
    expect(mayCampaign('n3', replicaOf([0, three], { 4: ['n1', 'n2'], 5: ['n1', 'n2', 'n4'] }))).toBe(false);
  });

  test('§4.2.2 a leader steps down once the configuration without it is committed', () => {
    const configuration = { index: 4, term: 1, voters: ['n1', 'n2'] };
    const removed = [3, 4, 9].map((commitIndex) => isRemoved('n3', { commitIndex, configuration }));
    expect(removed).toEqual([false, true, true]);
  });

  test('§4.2.1 a new server has caught up after a round shorter than an election timeout', () => {
    const joining = new CatchUp(100, 0, 150, 2000);
    expect(joining.status(99, 120, 100)).toBe('behind');
    expect(joining.status(100, 130, 160), 'the first round took too long').toBe('behind');
    expect(joining.status(129, 131, 200)).toBe('behind');
    expect(joining.status(130, 131, 250)).toBe('caught up');
  });

  test('§4.2.1 a server that is too slow for ten rounds is not added, and neither is one that is down', () => {
    const slow = new CatchUp(1, 0, 150, 2000);
    const statuses = Array.from({ length: 10 }, (_, at) => slow.status(at + 1, at + 2, 200 * (at + 1)));
    expect(statuses).toEqual([...Array(9).fill('behind'), 'too slow']);
    expect(new CatchUp(1, 0, 150, 2000).status(0, 1, 2001)).toBe('too slow');
  });
});

const checks = ['election-safety', 'log-matching', 'state-machine-safety', 'linearizable'];
const stage = { protocol: raft, nodes: 3, seeds: 5, checks };
const viewOf = (sim: ScenarioSim, id: string) => sim.exposed<RaftView>(id);
const add = (sim: ScenarioSim, server: string) => sim.use(memberClients, (members) => members.add(server));
const remove = (sim: ScenarioSim, server: string) =>
  sim.use(memberClients, (members) => members.remove(server));

/** The leader of three servers, and then its followers. */
async function leaderAndFollowers(sim: ScenarioSim): Promise<readonly string[]> {
  await sim.client().put('x', 1);
  const leader = await sim.leader();
  return [leader, ...sim.nodes.filter((id) => id !== leader)];
}

describe('a running cluster', () => {
  simulation(
    '§4.2.2 a leader that is removed keeps leading until that is committed, and then another one leads',
    stage,
    async (sim) => {
      const [before] = await leaderAndFollowers(sim);
      await remove(sim, before!);
      await sim.client().put('x', 2);
      await sim.sleep('1s');
      const after = await sim.leader();
      expect(after).not.toBe(before);
      expect(viewOf(sim, after)?.configuration.voters).toHaveLength(2);
      expect(viewOf(sim, after)?.configuration.voters).not.toContain(before);
      expect(viewOf(sim, before!)?.role).toBe('follower');
      expect(await sim.client().get('x')).toBe(2);
    },
  );

  simulation(
    '§4.1 after a removal, a majority is a majority of the remaining servers',
    stage,
    async (sim) => {
      const [, follower, other] = await leaderAndFollowers(sim);
      await remove(sim, follower!);
      await remove(sim, follower!);
      sim.kill(follower!, { storage: 'keep' });
      await sim.client().put('x', 2);
      sim.kill(other!, { storage: 'keep' });
      await expect(sim.client().put('x', 3)).rejects.toThrow();
    },
  );

  simulation(
    '§4.2.3 a server that was removed while it was down does not disrupt the cluster when it restarts',
    stage,
    async (sim) => {
      const [leader, follower] = await leaderAndFollowers(sim);
      sim.kill(follower!, { storage: 'keep' });
      await remove(sim, follower!);
      const term = viewOf(sim, leader!)?.term;
      sim.restart(follower!);
      await sim.sleep('3s');
      expect(viewOf(sim, leader!)?.term, 'no later term has started').toBe(term);
      await add(sim, follower!);
      expect(viewOf(sim, leader!)?.configuration.voters).toContain(follower);
    },
  );

  simulation(
    '§4.2.1 a server that is down is not added, and the cluster continues without it',
    stage,
    async (sim) => {
      const [leader, follower] = await leaderAndFollowers(sim);
      await remove(sim, follower!);
      sim.kill(follower!, { storage: 'keep' });
      await expect(add(sim, follower!)).rejects.toThrow();
      expect(viewOf(sim, leader!)?.configuration.voters).toHaveLength(2);
      await sim.client().put('x', 2);
    },
  );

  simulation(
    '§4.2.1 a learner has the data, but does not help to commit before it is promoted',
    stage,
    async (sim) => {
      const [, follower, other] = await leaderAndFollowers(sim);
      await sim.use(learnerClients, (members) => members.addLearner(follower!));
      // A change is complete when a majority has it.
      const learners = () => viewOf(sim, follower!)!.configuration.learners;
      await sim.until(() => learners() !== undefined, {
        what: 'the follower to know that it is a learner',
      });
      expect(learners()).toEqual([follower]);
      await sim.client().put('x', 2);
      await sim.until(() => viewOf(sim, follower!)!.commitIndex === viewOf(sim, other!)!.commitIndex);
      sim.kill(other!, { storage: 'keep' });
      await expect(sim.client().put('x', 3)).rejects.toThrow();
      sim.restart(other!);
      await add(sim, follower!);
      await sim.until(() => learners() === undefined, { what: 'the learner to know that it votes' });
      sim.kill(other!, { storage: 'keep' });
      await sim.client().put('x', 4);
    },
  );

  const eventual = { ...stage, options: { consistency: 'eventual' } };
  simulation('§4.2.1 a learner answers reads, never leads, and can be removed', eventual, async (sim) => {
    const [leader, follower, other] = await leaderAndFollowers(sim);
    await sim.use(learnerClients, (members) => members.addLearner(follower!));
    await sim.until(() => viewOf(sim, follower!)!.lastApplied > 2);
    for (const voter of [leader!, other!]) sim.kill(voter, { storage: 'keep' });
    expect(await sim.client().get('x')).toBe(1);
    await sim.sleep('2s');
    expect(viewOf(sim, follower!)?.role).toBe('follower');
    for (const voter of [leader!, other!]) sim.restart(voter);
    await remove(sim, follower!);
    expect(viewOf(sim, await sim.leader())?.configuration).toMatchObject({ voters: expect.any(Array) });
    expect(viewOf(sim, await sim.leader())?.configuration.learners).toBeUndefined();
  });
});
