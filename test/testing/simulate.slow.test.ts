/** Tests with `simulate`: what a test body can do, and how failures are reported. */

import { describe, expect, test } from 'vitest';
import { type Host, isRefused, isTimedOut } from '../../protocols/host.ts';
import { lockClients, singleServerLock } from '../../protocols/locks/main.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { raft } from '../../protocols/raft/index.ts';
import { defineInvariant, exposing } from '../../sim/engine/index.ts';
import { readFailure } from '../../sim/sweep/findings/failure-file.ts';
import type { TestWorld } from '../../sim/sweep/test-body/test-world.ts';
import { assertBodyAt, type BodyResult } from '../../sim/testing/body.ts';
import { SimulationError } from '../../sim/testing/check.ts';
import { ScenarioError } from '../../sim/testing/input.ts';
import { simulate } from '../../sim/testing/vitest.ts';
import { checkBody } from '../results.ts';
import { forgetfulPair } from './forgetful.ts';

const pair = { protocol: forgetfulPair, seeds: 3 };
type PairWire = {
  get(ask: { key: string }): { value: unknown };
  put(ask: { key: string; value: number }): null;
};

describe('a test body', () => {
  simulate('uses the client library, and its calls are recorded in the history', pair, async (world) => {
    await world.client().put('x', 1);
    expect(await world.client('c2').get('x')).toBe(1);
    await expect(world.client('c2').cas('x', 1, 2)).rejects.toSatisfy(isRefused);
    expect(world.history.map(({ client, f, type, output }) => [client, f, type, output])).toEqual([
      ['c1', 'put', 'ok', undefined],
      ['c2', 'get', 'ok', 1],
      ['c2', 'cas', 'fail', undefined],
    ]);
    expect(world.history).toBeLinearizable('kv');
  });

  simulate('can make several calls at a time, even from one client', pair, async (world) => {
    const store = world.client();
    await Promise.all([store.put('x', 1), store.put('y', 2), world.client('c2').put('z', 3)]);
    expect(await Promise.all(['x', 'y', 'z'].map((key) => store.get(key)))).toEqual([1, 2, 3]);
    expect(world.history).toBeLinearizable('kv');
  });

  simulate('passes virtual time, not real time', pair, async (world) => {
    const before = world.now;
    await world.sleep('30s');
    await world.sleep(250);
    expect(world.now - before).toBe(30_250);
    expect(() => world.sleep('soon')).toThrow(RangeError);
  });

  simulate('reads exposed state, and waits until it matches', pair, async (world) => {
    expect(world.exposed<{ keys: number }>('n1')?.keys).toBe(0);
    void world.client().put('x', 1);
    await world.until(() => world.exposed('n1')?.keys === 1);
    await expect(world.until(() => false, { within: '2s', what: 'the end of the world' })).rejects.toThrow(
      'the end of the world',
    );
  });

  simulate('kills, restarts and pauses', pair, async (world) => {
    await world.client().put('x', 1);
    expect(world.kill('leader').hosts).toEqual(['n1']);
    expect([world.isUp('n1'), world.exposed('n1')]).toEqual([false, undefined]);
    world.restart('n1');
    await world.until(() => world.isUp('n1'));
    expect(await world.client().get('x')).toBeNull();
    const pause = world.pause('n1');
    const answer = world.on('c1', (host) =>
      host.call('n1', 'get' as never, { key: 'x' } as never, { timeoutMs: 100 }),
    );
    await expect(answer).rejects.toSatisfy(isTimedOut);
    pause.heal();
  });

  simulate('cuts links, and heals what it broke', pair, async (world) => {
    const ask = (to: string) =>
      world.on('c1', (host: Host<never>) =>
        (host as unknown as Host<PairWire>).call(to, 'get', { key: 'x' }, { timeoutMs: 200 }).then(
          () => true,
          () => false,
        ),
      );
    const cut = world.partition([['n1', 'c1'], ['n2']]);
    expect([await ask('n1'), await ask('n2')]).toEqual([true, false]);
    cut.heal();
    expect(await ask('n2')).toBe(true);
    world.fault({ partition: { 'one-way': { from: ['n1'], to: ['c1'] } }, for: '1s' });
    expect(await ask('n1')).toBe(false);
    await world.sleep('1s');
    expect(await ask('n1')).toBe(true);
    world.kill(['n1', 'n2']);
    world.heal();
    await world.until(() => world.isUp('n1') && world.isUp('n2'));
  });

  simulate('gets an unknown outcome from a client that crashes', pair, async (world) => {
    world.pause('n1');
    const lost = world.client('c2').put('x', 1);
    await world.sleep(100);
    world.kill('c2');
    await expect(lost).rejects.toSatisfy(isTimedOut);
    await expect(world.client('c2').get('x')).rejects.toThrow('c2 is down');
    world.restart('c2');
    await world.until(() => world.isUp('c2'));
    await world.client('c2').get('x');
    expect(world.history.map(({ type }) => type)).toEqual(['info', 'ok']);
  });

  simulate(
    'can use any client library of a protocol',
    { protocol: singleServerLock, seeds: 3 },
    async (world) => {
      const held = await world.use(lockClients, ({ locks }) => locks.acquire('orders'));
      const late = world.use(
        lockClients,
        ({ locks }) => locks.acquire('orders', { acquireTimeout: 100 }),
        'c2',
      );
      await expect(late).rejects.toThrow();
      await world.use(lockClients, ({ locks }) => locks.release(held));
      await world.use(lockClients, ({ locks }) => locks.acquire('orders'), 'c2');
      expect(() => world.client()).toThrow(TypeError);
    },
  );

  simulate('can record its own operations', { ...pair, model: 'register' }, async (world) => {
    const wire = (host: Host<never>) => host as unknown as Host<PairWire>;
    const within = { timeoutMs: 500 };
    await world.operate({ f: 'write', value: 1 }, (host) =>
      wire(host)
        .call('n1', 'put', { key: 'x', value: 1 }, within)
        .then(() => ({})),
    );
    await world.operate({ f: 'read' }, (host) => wire(host).call('n2', 'get', { key: 'x' }, within));
    expect(world.history).not.toBeLinearizable('register');
  });

  simulate('can expect a programming error from an operation', pair, async (world) => {
    const invalid = world.operate({ f: 'put', key: '' }, () => Promise.reject(new RangeError('empty key')));
    await expect(invalid).rejects.toThrow(RangeError);
    await world.client().put('x', 1);
    expect(await world.client().get('x')).toBe(1);
  });
});

describe('world.leader()', () => {
  for (const protocol of [
    'raft',
    'replication/primary-secondary',
    'replication/multi-primary',
    'pbft',
    'locks/replicated',
  ]) {
    simulate(`finds the leader or primary of ${protocol}`, { protocol, seeds: 1 }, async (world) => {
      expect(world.exposed(await world.leader())?.role).toMatch(/^(leader|primary)$/);
    });
  }
});

const failure = (options: object, body: (world: TestWorld) => unknown): Promise<BodyResult> =>
  checkBody('a test', { ...pair, ...options }, body);

describe('a failing test body', () => {
  test('is reported with its seed, an explanation and two commands', async () => {
    const result = await failure({ seeds: 50 }, async (world) => {
      await world.client().put('x', 1);
      if (world.random.below(8, 'bad luck') === 7)
        world.partition([
          ['n1', 'c1'],
          ['n2', 'c2'],
        ]);
      expect(await world.client('c2').get('x')).toBe(1);
    });
    const { seed } = result.failure!.outcome;
    expect(result).toMatchObject({ ok: false, verdict: 'failed' });
    expect(result.outcomes.at(-1)!.seed).toBe(seed);
    const steps = result.failure!.counterexample!.steps.filter(({ type }) => type !== 'exchange');
    expect(steps.map(({ type }) => type)).toEqual(['operation', 'event', 'operation', 'violation']);
    expect(steps).toMatchObject([
      { operation: { client: 'c1', f: 'put' } },
      { event: { type: 'fault', hosts: ['n1', 'c1', 'n2', 'c2'] } },
      { operation: { client: 'c2', f: 'get', output: null } },
      {},
    ]);
    expect(result.commands.map(({ command }) => command)).toEqual([
      // The name of the body need not be that of its test, so it cannot be a filter.
      `SKERRY_SEED=${seed} npx vitest run test/testing/simulate.slow.test.ts`,
      'SKERRY_SEEDS=1..50 npx vitest run test/testing/simulate.slow.test.ts',
    ]);
    expect((result.thrown as Error).message).toContain('expected null to be 1');
    expect(result.text).toContain('expected null to be 1');
    expect(result.text).toContain(result.failure!.page);
    expect((await readFailure(result.failure!.file!)).test!.command).toBe(result.commands[0]!.command);
  });

  test('is shrunk to the random faults that it needs, without a second copy of its own', async () => {
    const nemesis = { faults: ['kill', 'clock'], every: '200ms', lasts: '50ms', budget: { down: 'none' } };
    const { failure: found } = await failure({ nemesis, seeds: 50 }, async (world) => {
      world.pause('c3');
      await world
        .client()
        .put('x', 1)
        .catch(() => {});
      await world.sleep('5s');
      await world.until(() => world.isUp('n1'));
      if (
        world.history[0]!.type === 'ok' &&
        world.exposed('n1')?.keys === 0 &&
        world.exposed('n2')?.keys === 0
      )
        throw new Error('x is lost');
    });
    const { before, scenario, outcome } = found!.shrunk!;
    expect(before.faults).toBeGreaterThan(5);
    expect(scenario.faults.map(({ fault }) => fault.kind)).toEqual(['kill']);
    expect(outcome.violations).toMatchObject([{ message: 'x is lost' }]);
  });

  test('is shrunk to fewer servers only if it fails in the same way, and injects no faults itself', async () => {
    const serversAfter = async (body: (world: TestWorld) => unknown) =>
      (
        await failure({ nodes: 5 }, async (world) => {
          body(world);
          throw new Error('always');
        })
      ).failure!.shrunk!.after.nodes;
    expect(await serversAfter((world) => world.isUp('n3'))).toBe(3);
    expect(await serversAfter((world) => world.kill('n1'))).toBe(5);
  });

  test('fails the test like its own assertion, with the explanation in the message', async () => {
    const body = async (world: TestWorld) => expect(await world.client().get('x')).toBe(1);
    const error = await assertBodyAt({}, 'a test', pair, body).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(SimulationError);
    expect(error).toMatchObject({ seed: '1', actual: null, expected: 1 });
    expect(error.message).toMatch(/^expected null to be 1.*\n\na test: [\s\S]*SKERRY_SEED=1 /);
    expect(error.stack.split('\n').find((line: string) => line.includes('    at '))).toContain(
      'simulate.slow.test.ts',
    );
  });

  test.each<[string, (world: TestWorld) => unknown, RegExp]>([
    ['waits for ever', () => new Promise(() => {}), /20s/],
    [
      'waits for an answer that never comes',
      (world) => {
        world.pause('c1');
        return world.client().get('x');
      },
      /20s.*c1's get "x"/,
    ],
    ['throws what is no error', () => Promise.reject('no'), /\bno\b/],
    ['throws an object', () => Promise.reject({ code: 42 }), /it threw \{"code":42\}/],
    ['throws an object without a prototype', () => Promise.reject(Object.create(null)), /it threw \{\}/],
    [
      'forgets to wait for what fails',
      async (world) => {
        world.kill(['n1', 'n2']);
        void world.client().put('x', 1);
        await world.sleep('5s');
      },
      /^no-uncaught-error$/m,
    ],
    ['asks a client that is not there', (world) => world.client('c9'), /"c9".*c1, c2, c3/],
    ['names no fault', (world) => world.fault({ partiton: 'halves' } as object), /"partiton".*"partition"/],
    ['injects a fault into an unknown host', (world) => world.kill('nobody'), /"nobody"/],
  ])('it %s', async (_, body, message) => {
    const { ok, text, thrown, outcomes } = await failure({ duration: '20s' }, body);
    expect(ok).toBe(false);
    const check = outcomes[0]!.violations[0]?.check;
    expect([check, (thrown as Error | undefined)?.message, text].join('\n')).toMatch(message);
  });

  const files = new Set<string | undefined>();
  test.each([1, 2])('has its own failure file, whatever its name: %d', async () => {
    const { failure: found } = await checkBody('запись '.repeat(40), { ...pair, shrink: false }, () =>
      Promise.reject('no'),
    );
    expect(files).not.toContain(found!.file);
    files.add(found!.file);
  });

  test('a body that reads the real clock is not deterministic, and the report says where', async () => {
    const { ok, text, outcomes } = await failure({}, async () => {
      await new Promise((resolve) => setTimeout(resolve, 1));
    });
    expect(ok).toBe(false);
    expect(outcomes[0]!.nondeterminismSource).toMatchObject({
      what: 'setTimeout',
      where: {
        file: 'test/testing/simulate.slow.test.ts',
        line: expect.any(Number),
        column: expect.any(Number),
      },
    });
    expect(text).toContain('world.sleep');
  });

  test('a body that depends on outside state is not deterministic', async () => {
    let calls = 0;
    const { ok, nondeterministic } = await failure({}, async (world) => {
      calls += 1;
      for (let call = 0; call < calls; call += 1) await world.client().get('x');
    });
    expect(ok).toBe(false);
    expect(nondeterministic).toMatchObject([{ seed: '1' }]);
  });
});

describe('the checks of a simulation', () => {
  const checks = ['election-safety', 'leader-replaced'];
  simulate('run all the time', { protocol: raft, seeds: 2, checks }, async (world) => {
    await world.client().put('x', 1);
    expect(world).toHold('election-safety');
    expect(world).not.toHold('leader-replaced');
    world.kill(await world.leader());
    await world.leader();
    expect(world).toHold('leader-replaced');
    expect(() => expect(world).toHold('log-matching')).toThrow(TypeError);
  });

  test('fail the test even if the body succeeds', async () => {
    const { outcomes } = await failure({ checks: ['linearizable'] }, async (world) => {
      await world.client().put('x', 1);
      world.partition([
        ['n1', 'c1'],
        ['n2', 'c2'],
      ]);
      await world.client('c2').get('x');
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
    const options = { ...pair, shrink: false, twice: false };
    const { outcomes } = await checkBody('a test', { ...options, checks: ['linearizable', empty] }, (world) =>
      world.client().put('x', 1),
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

describe('seeds', () => {
  const seedsOf = async (options: object, environment: Record<string, string> = {}) => {
    const seen: string[] = [];
    const before = { ...process.env };
    const log = console.log;
    const printed: string[] = [];
    Object.assign(process.env, environment);
    console.log = (text: string) => void printed.push(text);
    try {
      await checkBody(
        'seeds',
        { protocol: forgetfulPair as Protocol, ...options },
        ({ seed }) => void seen.push(seed),
      );
    } finally {
      console.log = log;
      for (const name of Object.keys(environment)) delete process.env[name];
      Object.assign(process.env, before);
    }
    return { seen, printed };
  };

  test('can be a count, a range or a list, and the first one runs twice', async () => {
    expect((await seedsOf({ seeds: 3 })).seen).toEqual(['1', '1', '2', '3']);
    expect((await seedsOf({ seeds: '7..8' })).seen).toEqual(['7', '7', '8']);
    expect((await seedsOf({ seeds: ['x'] })).seen).toEqual(['x', 'x']);
    expect((await seedsOf({ seed: 5 })).seen).toEqual(['5', '5']);
    await expect(seedsOf({ seed: '5+evnets' })).rejects.toThrow('events, priorities');
    await expect(seedsOf({ seeds: 0 })).rejects.toThrow(RangeError);
  });

  test('take turns with the search strategies if there are random faults, and with priorities on request', async () => {
    const nemesis = { faults: ['clock'] };
    // These faults have no effect, so further seeds follow.
    expect((await seedsOf({ seeds: '2..3', nemesis })).seen.slice(1, 3)).toEqual([
      '2+events',
      '3+priorities',
    ]);
    expect((await seedsOf({ seeds: 2, priorities: true })).seen.slice(1)).toEqual(['1', '2+priorities']);
  });

  test('SKERRY_SEEDS overrides the code, and SKERRY_SEED overrides both', async () => {
    expect((await seedsOf({ seeds: 3 }, { SKERRY_SEEDS: '2' })).seen).toEqual(['1', '1', '2']);
    await expect(seedsOf({ seeds: 3 }, { SKERRY_SEEDS: 'many' })).rejects.toThrow('SKERRY_SEEDS');
    const { seen, printed } = await seedsOf({ seeds: 3 }, { SKERRY_SEEDS: '2', SKERRY_SEED: '17' });
    expect(new Set(seen)).toEqual(new Set(['17']));
    expect(printed.join('\n')).toMatch(/^seeds, seed 17: passed\n {2}0\.\d+s {2}\w+ /);
  });
});
