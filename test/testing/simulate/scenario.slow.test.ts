/** `simulate` with a scenario: what the body can do with its protocol. */

import { describe, expect, test } from 'vitest';
import { type Host, isRefused, isTimedOut } from '../../../protocols/host.ts';
import { lockClients, singleServerLock } from '../../../protocols/locks/main.ts';
import { raft } from '../../../protocols/raft/index.ts';
import { defineInvariant, exposing } from '../../../sim/engine/index.ts';
import { ScenarioError } from '../../../sim/testing/input.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import '../../../sim/vitest.ts';
import { checkBody, simulation } from '../../results.ts';
import { forgetfulPair } from '../forgetful.ts';
import { protocol } from '../module-variable.ts';
import { calm, Lab, passes } from './lab.ts';

const pair = { protocol: forgetfulPair, seeds: 3 };
type PairWire = {
  get(ask: { key: string }): { value: unknown };
  put(ask: { key: string; value: number }): null;
};

describe('a test body', () => {
  simulation('uses the client library, and its calls are recorded in the history', pair, async (sim) => {
    await sim.client().put('x', 1);
    expect(await sim.client('c2').get('x')).toBe(1);
    await expect(sim.client('c2').cas('x', 1, 2)).rejects.toSatisfy(isRefused);
    expect(sim.history.map(({ client, f, type, output }) => [client, f, type, output])).toEqual([
      ['c1', 'put', 'ok', undefined],
      ['c2', 'get', 'ok', 1],
      ['c2', 'cas', 'fail', undefined],
    ]);
    expect(sim.history).toBeLinearizable('kv');
  });

  simulation('can make several calls at a time, even from one client', pair, async (sim) => {
    const store = sim.client();
    await Promise.all([store.put('x', 1), store.put('y', 2), sim.client('c2').put('z', 3)]);
    expect(await Promise.all(['x', 'y', 'z'].map((key) => store.get(key)))).toEqual([1, 2, 3]);
    expect(sim.history).toBeLinearizable('kv');
  });

  simulation('passes virtual time, not real time', pair, async (sim) => {
    const before = sim.now;
    await sim.sleep('30s');
    await sim.sleep(250);
    expect(sim.now - before).toBe(30_250);
    expect(() => sim.sleep('soon' as never)).toThrow(RangeError);
  });

  simulation('reads exposed state, and waits until it matches', pair, async (sim) => {
    expect(sim.exposed<{ keys: number }>('n1')?.keys).toBe(0);
    void sim.client().put('x', 1);
    await sim.until(() => sim.exposed('n1')?.keys === 1);
    await expect(sim.until(() => false, { within: '2s', what: 'the end of the world' })).rejects.toThrow(
      'the end of the world',
    );
  });

  simulation('kills, restarts and pauses', pair, async (sim) => {
    await sim.client().put('x', 1);
    expect(sim.kill('leader').hosts).toEqual(['n1']);
    expect([sim.isUp('n1'), sim.exposed('n1')]).toEqual([false, undefined]);
    sim.restart('n1');
    await sim.until(() => sim.isUp('n1'));
    expect(await sim.client().get('x')).toBeNull();
    const pause = sim.pause('n1');
    const answer = sim.on('c1', (host) => host.call('n1', 'get', { key: 'x' }, { timeoutMs: 100 }));
    await expect(answer).rejects.toSatisfy(isTimedOut);
    pause.heal();
  });

  simulation('cuts links, and heals what it broke', pair, async (sim) => {
    const ask = (to: string) =>
      sim.on('c1', (host: Host<PairWire>) =>
        host.call(to, 'get', { key: 'x' }, { timeoutMs: 200 }).then(
          () => true,
          () => false,
        ),
      );
    const cut = sim.partition([['n1', 'c1'], ['n2']]);
    expect([await ask('n1'), await ask('n2')]).toEqual([true, false]);
    cut.heal();
    expect(await ask('n2')).toBe(true);
    sim.fault({ partition: { 'one-way': { from: ['n1'], to: ['c1'] } }, for: '1s' });
    expect(await ask('n1')).toBe(false);
    await sim.sleep('1s');
    expect(await ask('n1')).toBe(true);
    sim.kill(['n1', 'n2']);
    sim.heal();
    await sim.until(() => sim.isUp('n1') && sim.isUp('n2'));
  });

  simulation('gets an unknown outcome from a client that crashes', pair, async (sim) => {
    sim.pause('n1');
    const lost = sim.client('c2').put('x', 1);
    await sim.sleep(100);
    sim.kill('c2');
    await expect(lost).rejects.toSatisfy(isTimedOut);
    await expect(sim.client('c2').get('x')).rejects.toThrow('c2 is down');
    sim.restart('c2');
    await sim.until(() => sim.isUp('c2'));
    await sim.client('c2').get('x');
    expect(sim.history.map(({ type }) => type)).toEqual(['info', 'ok']);
  });

  simulation(
    'can use any client library of a protocol',
    { protocol: singleServerLock, seeds: 3 },
    async (sim) => {
      const held = await sim.use(lockClients, ({ locks }) => locks.acquire('orders'));
      const late = sim.use(
        lockClients,
        ({ locks }) => locks.acquire('orders', { acquireTimeout: 100 }),
        'c2',
      );
      await expect(late).rejects.toThrow();
      await sim.use(lockClients, ({ locks }) => locks.release(held));
      await sim.use(lockClients, ({ locks }) => locks.acquire('orders'), 'c2');
      expect(() => sim.client()).toThrow(TypeError);
    },
  );
});

describe('sim.leader()', () => {
  for (const protocol of [
    'raft',
    'replication/primary-secondary',
    'replication/multi-primary',
    'pbft',
    'locks/replicated',
  ]) {
    simulation(`finds the leader or primary of ${protocol}`, { protocol, seeds: 1 }, async (sim) => {
      expect(sim.exposed(await sim.leader())?.role).toMatch(/^(leader|primary)$/);
    });
  }
});

const failure = (options: object, body: (sim: ScenarioSim) => unknown) =>
  checkBody({ ...pair, ...options }, body);

describe('a failing test body', () => {
  test('gets random faults at the messages of the protocol, and is shrunk to those that it needs', async () => {
    const lab = new Lab();
    const { message } = await lab.failure(
      { scenario: { protocol: forgetfulPair }, faults: ['kill'], seeds: 50 },
      async (sim) => {
        const value = await sim
          .client()
          .put('x', 1)
          .then(() => sim.client().get('x'))
          .catch(() => 1);
        expect(value).toBe(1);
      },
    );
    expect(message).toMatch(/^expected null to be 1.*c1: put "x" 1.* killed.*c1: get "x" → null/s);
    expect(lab.saved).toMatchObject([{ plan: { faults: [{ fault: { kind: 'kill' } }] } }]);
  });

  test.each<[string, (sim: ScenarioSim) => unknown, RegExp]>([
    [
      'waits for an answer that never comes',
      (sim) => {
        sim.pause('c1');
        return sim.client().get('x');
      },
      /never ended.*c1's get "x"/,
    ],
    ['throws what is no error', () => Promise.reject('no'), /it threw "?no/],
    ['throws an object', () => Promise.reject({ code: 42 }), /it threw \{"code":42\}/],
    ['throws an object without a prototype', () => Promise.reject(Object.create(null)), /it threw \{\}/],
    [
      'forgets to wait for what fails',
      async (sim) => {
        sim.kill(['n1', 'n2']);
        void sim.client().put('x', 1);
        await sim.sleep('5s');
      },
      /catch the error in the test/,
    ],
    ['asks a client that is not there', (sim) => sim.client('c9'), /"c9".*c1, c2, c3/],
    ['names no fault', (sim) => sim.fault({ partiton: 'halves' } as object), /"partiton".*"partition"/],
    ['injects a fault into an unknown host', (sim) => sim.kill('nobody'), /"nobody"/],
  ])('it %s', async (_, body, message) => {
    expect((await failure({}, body)).error?.message).toMatch(message);
  });
});

describe('a protocol that is passed as a value', () => {
  const afterCrash = (expected: unknown) => async (sim: ScenarioSim) => {
    await sim.client().put('x', 1);
    sim.kill('n1').heal();
    await sim.sleep('1s');
    expect(await sim.client().get('x')).toBe(expected);
  };

  test('keeps the variables of its module in a crash, with a warning', async () => {
    const lab = new Lab();
    await lab.simulate({ ...calm, scenario: { protocol } }, afterCrash(1));
    expect(lab.warnings).toEqual([expect.stringContaining('pass the path')]);
  });

  test('loses them if it is passed by its path', () =>
    passes({ ...calm, scenario: { protocol: 'test/testing/module-variable.ts' } }, afterCrash(null)));
});

describe('the checks of a simulation', () => {
  const checks = ['election-safety', 'leader-replaced'];
  simulation('run all the time', { protocol: raft, seeds: 2, checks }, async (sim) => {
    await sim.client().put('x', 1);
    expect(sim).toHold('election-safety');
    expect(sim).not.toHold('leader-replaced');
    sim.kill(await sim.leader());
    await sim.leader();
    expect(sim).toHold('leader-replaced');
    expect(() => expect(sim).toHold('log-matching')).toThrow(TypeError);
  });

  test('fail the test even if the body succeeds', async () => {
    const { outcomes } = await failure({ checks: ['linearizable'] }, async (sim) => {
      await sim.client().put('x', 1);
      sim.partition([
        ['n1', 'c1'],
        ['n2', 'c2'],
      ]);
      await sim.client('c2').get('x');
    });
    expect(outcomes[0]!.violations).toMatchObject([{ check: 'linearizable', about: { key: 'x' } }]);
  });

  test('can be values, and an unknown name says so', async () => {
    const empty = defineInvariant(
      'empty',
      'No key is stored.',
      exposing('keys'),
      () =>
        ({ state }) =>
          state.keys ? { message: 'not empty', about: {} } : undefined,
    );
    const options = { ...pair, twice: false };
    const { outcomes } = await checkBody({ ...options, checks: ['linearizable', empty] }, (sim) =>
      sim.client().put('x', 1),
    );
    expect(outcomes[0]!.violations).toMatchObject([{ check: 'empty' }]);
    await expect(failure({ checks: ['empty'] }, () => {})).rejects.toThrow('put the check itself in checks');
  });

  test('that need a recovery phase are rejected, because a test body has none', async () => {
    await expect(failure({ checks: ['progress'] }, () => {})).rejects.toThrow(ScenarioError);
  });

  test('invalid options are reported like mistakes in scenario files', async () => {
    const wrong = { nodes: 0, network: { loss: '5 percent' } };
    await expect(failure(wrong, () => {})).rejects.toMatchObject({
      problems: [
        { code: 'out-of-range', path: 'nodes' },
        { code: 'invalid-value', path: 'network.loss' },
      ],
    });
  });
});
