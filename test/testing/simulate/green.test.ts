/** A test that is green has checked something: each way in which broken code could pass, beside the correct code that must. */
import assert from 'node:assert';
import { describe, expect, test } from 'vitest';
import { Crashed } from '../../../sim/programs/objects/crashed.ts';
import type { GroupOptions, Sim } from '../../../sim/testing/simulate/types.ts';
import { calm, failure, Lab, passes } from './lab.ts';

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const unlessCrashed = (error: unknown) => {
  if (!(error instanceof Crashed)) throw error;
};
const messageOf = async (...given: Parameters<typeof failure>) => (await failure(...given)).message;
const single = async <T>(sim: Sim, build: () => T) => (await sim.machines('n', 1, build))[0];

describe('the default faults', () => {
  /** An application retries a charge. The server remembers ids in its memory, and keeps the total there or in its storage. */
  const charging = (isStored: boolean, options?: GroupOptions) => async (sim: Sim) => {
    const build = (m: { storage: Map<string, number> }) => {
      const [seen, data] = [new Set<string>(), isStored ? m.storage : new Map<string, number>()];
      return {
        charge: (id: string) =>
          void (seen.has(id) || (seen.add(id) && data.set('n', (data.get('n') ?? 0) + 1))),
        total: () => data.get('n') ?? 0,
      };
    };
    const [server] = await sim.machines('server', 1, build, options);
    const pay = (): Promise<void> => server.charge('a').catch(pay);
    const [app] = await sim.machines('app', 1, () => ({ pay }));
    const isPaid = await app.pay().then(() => true, unlessCrashed);
    if (isPaid) await sim.eventually(async () => expect(await server.total()).toBe(1));
  };

  test('include crashes once a machine stores', async () =>
    expect(await messageOf({}, charging(true))).toMatch(/needs .*the kill of server1/));

  test('have none otherwise, and the pass says so', async () => {
    const lab = new Lab();
    await lab.simulate({ seeds: 30 }, charging(false));
    expect(lab.annotations).toEqual([
      expect.stringMatching(
        /^Passed 30 runs with .*The longest fault lasted .*crashes \(no machine uses storage or disk\).*stand-ins: server\./,
      ),
    ]);
  });

  test('spare the groups for which the test rules them out', () =>
    passes({}, charging(true, { without: ['kill'] })));

  /** Only the application stores anything. */
  const withStandIn = async (sim: Sim) => {
    const [db] = await sim.machines('db', 1, () => ({
      count: 0,
      add() {
        this.count += 1;
      },
    }));
    const [app] = await sim.machines('app', 1, ({ storage }) => ({
      add: () => db.add().then(() => storage.set('a', 1).size),
    }));
    const count = await app.add().catch(() => 0);
    await sim.sleep('1s');
    await sim.eventually(() => expect(db.count).toBeGreaterThanOrEqual(count));
  };

  test('spare a stand-in, unlike the faults that a test lists', async () => {
    await passes({}, withStandIn);
    expect(await messageOf({ faults: ['kill'] }, withStandIn)).toContain('kill of db1');
  });

  test('include wrong clocks', async () => {
    const message = await messageOf({}, async (sim) => {
      const [db] = await sim.machines('db', 1, () => ({ ping() {} }));
      const [app] = await sim.machines('app', 1, () => ({ now: () => db.ping().then(Date.now, Date.now) }));
      for (let count = 0; count < 5; count += 1) expect(await app.now()).toBeLessThanOrEqual(await app.now());
    });
    expect(message).toContain('clock of app1');
  });
});

describe('an uncaught Crashed fails the test', () => {
  test('and shows the catch for a call', async () => {
    const message = await messageOf(calm, async (sim) => {
      const node = await single(sim, () => ({ wait: () => sleep(1000) }));
      setTimeout(() => sim.kill(node), 5);
      await node.wait();
    });
    expect(message).toMatch(/^n1 crashed during wait.*\.catch\(\(error\)/s);
  });

  test('and names sim.always for a property', async () => {
    const message = await messageOf(calm, async (sim) => {
      const node = await single(sim, () => ({ count: 1 }));
      sim.kill(node);
      await sim.sleep(1);
      return node.count;
    });
    expect(message).toMatch(/^n1 is down.*sim\.always/s);
  });
});

describe('sim.eventually', () => {
  const changing = (build: (state: { count: number }) => void, options?: object) => async (sim: Sim) => {
    const node = await single(sim, () => {
      const state = { count: 1 };
      build(state);
      return state;
    });
    await sim.eventually(() => expect(node.count).toBe(1), options);
  };
  const byTimer = (ms: number) => (state: { count: number }) => setTimeout(() => state.count++, ms);
  const byPolling = (state: { count: number }) =>
    setInterval(() => performance.now() > 30_000 && state.count++, 500);

  test.each([
    ['a timer of ten minutes', byTimer(600_000)],
    ['a loop that compares times', byPolling],
  ])('notices what %s does later', async (_, build) =>
    expect(await messageOf(calm, changing(build))).toMatch(/held at first, but not .* later.*holdFor/),
  );

  test.each([0, '10s'])('holds for %s if it is told to', (holdFor) =>
    passes(calm, changing(byPolling, { holdFor })),
  );

  test('holds a busy system for less, and the pass says so', async () => {
    const lab = new Lab();
    await lab.simulate(
      calm,
      changing(() => setInterval(() => {}, 1)),
    );
    expect(lab.annotations).toEqual([expect.stringMatching(/sim\.eventually only held for [23](\.\d)?s/)]);
  });

  type Store = { get(): Promise<undefined>; has(): Promise<boolean>; readonly items: number[] };
  const waitingFor = (assertion: (node: Store) => () => unknown) => async (sim: Sim) =>
    sim.eventually(
      assertion(await single(sim, () => ({ get: () => undefined, has: () => false, items: [1] }))),
    );

  test.each<[string, Parameters<typeof waitingFor>[0]]>([
    ['a lookup', (node) => () => node.get()],
    [
      'a lookup in braces',
      (node) => async () => {
        return await node.get();
      },
    ],
    ['an empty list', (node) => () => node.items.filter((item) => item > 1)],
    ['a list of answers with a no', (node) => () => Promise.all([true, node.has()])],
    ['a comparison of a promise', (node) => () => node.get() !== undefined],
    [
      'a call that is not awaited',
      (node) => () => {
        void node.has();
      },
    ],
    ['a method that is not called', (node) => () => node.has],
  ])('does not accept %s', async (_, assertion) =>
    expect(await messageOf(calm, waitingFor(assertion))).toContain('the function of sim.eventually'),
  );

  test.each<[string, Parameters<typeof waitingFor>[0]]>([
    ['expect', (node) => async () => void expect(await node.has()).toBe(false)],
    ['a method of assert', (node) => async () => assert.strictEqual(await node.has(), false)],
    [
      'a function that cannot return a value',
      (node) => () => {
        assert(
          node.items.every((item) => {
            return item > 0;
          }),
        );
      },
    ],
    ['a lookup that finds something', (node) => () => node.items.find((item) => item === 1)],
  ])('accepts %s', (_, assertion) => passes(calm, waitingFor(assertion)));
});

test('sim.until waits once more without random faults', () =>
  passes({ faults: ['partition', 'packet', 'pause'], seeds: 30 }, async (sim) => {
    const [db] = await sim.machines('db', 1, () => ({
      count: 0,
      add() {
        this.count += 1;
      },
    }));
    await sim.machines('app', 1, () => setInterval(() => db.add().catch(() => {}), 10) && {});
    await sim.until(() => db.count >= 10, { within: '200ms' });
  }));

describe('sim.always', () => {
  /** Each machine leads for a second, and the second begins after so long. */
  const leading = (afterMs: number) => async (sim: Sim) => {
    const nodes = await sim.machines('n', 3, ({ id }) => {
      const node = { isLeader: id === 'n1' };
      setTimeout(() => Object.assign(node, { isLeader: id === 'n2' }), id === 'n1' ? 1000 : afterMs);
      return node;
    });
    sim.kill(nodes[2]);
    sim.always(nodes, (up) => expect(up.filter(({ isLeader }) => isLeader).length).toBeLessThan(2));
    await sim.sleep('2s');
  };

  test('notices a violation that lasts a moment', async () =>
    expect(await messageOf(calm, leading(999))).toMatch(/^expected 2 to be less than 2/));

  test('leaves out the machines that are down', () => passes(calm, leading(1001)));

  test.each<[string, () => unknown]>([
    ['returned false', () => false],
    ['cannot be asynchronous', async () => true],
  ])('says that its function %s', async (text, invariant) =>
    expect(await messageOf(calm, (sim) => sim.always(invariant))).toContain(text),
  );

  test('reads a getter by the clock of its machine', () =>
    passes(calm, async (sim) => {
      const node = await single(sim, () => ({
        get now() {
          return Date.now();
        },
      }));
      sim.fault({ clock: { targets: ['n1'], offset: '1h' } });
      await sim.sleep(1);
      sim.always(() => node.now > Date.now() + 3_000_000);
    }));
});

describe('a body that returns too early', () => {
  const withNode = (rest: (sim: Sim, node: { get(): Promise<number> }) => unknown) => async (sim: Sim) =>
    rest(sim, await single(sim, () => ({ get: () => sleep(100).then(() => 1) })));

  test.each<[string, Parameters<typeof withNode>[0], string]>([
    ['a wrong assertion', (_, node) => void node.get().then((value) => assert.equal(value, 2)), '1 == 2'],
    ['a right assertion', (_, node) => void node.get().then((value) => assert.equal(value, 1)), 'await it'],
    ['an assertion in a timer', () => void setTimeout(() => assert(false, 'too late'), 5000), 'too late'],
    ['a wait', (sim) => void sim.until(() => false), 'before sim.until has'],
  ])('fails if it leaves %s behind', async (_, rest, text) =>
    expect(await messageOf(calm, withNode(rest))).toContain(text),
  );

  test.each<[string, Parameters<typeof withNode>[0]]>([
    ['the loser of a race', (sim, node) => Promise.race([node.get(), sim.sleep('10s')])],
    ['a loop that watches', () => void setInterval(() => assert.equal(1, 1), 1000)],
    ['a call that a crash ends', (sim, node) => void [node.get(), setTimeout(() => sim.kill(node), 50)]],
  ])('may leave %s behind', (_, rest) => passes(calm, withNode(rest)));
});

test('a body that returns false fails', async () =>
  expect(await messageOf(calm, () => false)).toContain('has returned false'));

describe('a method that never succeeds', () => {
  const calling = (insert: (id: number) => unknown) => async (sim: Sim) => {
    const [db] = await sim.machines('db', 1, (m) => {
      m.onMessage(({ id }) => insert(id));
      return { insert };
    });
    const [api] = await sim.machines('api', 1, (m) => ({
      place: (id: number) => db.insert(id).catch(() => {}),
      ask: (id: number) => m.request('db1', { type: 'order', id }).catch(() => {}),
    }));
    for (const id of [0, 1]) await Promise.all([api.place(id), api.ask(id)]);
  };
  const broken = (id: number) => [[1]][id + 1]!.length;

  test('keeps the test from passing if its error is a mistake, as does a handler', async () => {
    expect(await messageOf({ ...calm, meantToFail: ['order'] }, calling(broken))).toMatch(
      /insert on db .*TypeError.*meantToFail/s,
    );
    expect(await messageOf({ ...calm, meantToFail: ['insert'] }, calling(broken))).toContain('order on db');
  });

  test('is named by a pass if the test means that', async () => {
    const lab = new Lab();
    await lab.simulate({ ...calm, meantToFail: ['insert', 'order'] }, calling(broken));
    expect(lab.annotations).toEqual([expect.stringMatching(/Never succeeded: .*db\.insert/)]);
  });

  test.each<[string, (id: number) => unknown]>([
    ['one that only fails for some calls', (id) => broken(id - 1)],
    ['another error', () => Promise.reject(new Error('full'))],
  ])('is not %s', (_, insert) => passes(calm, calling(insert)));
});

test('an object that outlives a crash with its changes keeps the test from passing', async () => {
  const message = await messageOf(calm, async (sim) => {
    const data = new Map<string, number>();
    const node = await single(sim, () => data);
    await node.set('a', 1);
    sim.kill(node).heal();
    assert.equal(await node.get('a'), 1);
  });
  expect(message).toContain('returned the same object after a crash');
});

test('a machine that is killed in its turn does not spin in a loop of retries', () =>
  passes({ faults: ['kill'], seeds: 30 }, async (sim) => {
    const [db] = await sim.machines('db', 1, () => ({ put() {} }), { without: ['kill'] });
    const [app] = await sim.machines('app', 1, ({ storage }) => ({
      async put() {
        for (;;)
          try {
            storage.set('tries', 1);
            return await db.put();
          } catch {}
      },
    }));
    for (let count = 0; count < 3; count += 1) await app.put().catch(unlessCrashed);
  }));

test('a message that is under way when the body returns still arrives', async () => {
  const message = await messageOf(calm, async (sim) => {
    const [node] = await sim.machines('n', 2, (m) => {
      m.onMessage((news) => news.item.id);
      return { tell: () => m.send('n2', {}) };
    });
    await node.tell();
  });
  expect(message).toContain('TypeError');
});

test('sim.until does not take an empty list for true', async () => {
  const waiting = (sim: Sim) => sim.until(() => [1].filter((item) => item > 1) as never);
  expect(await messageOf(calm, waiting)).toContain('timed out');
});

test('an invariant may have nothing to assert, but must not read from a machine that is down', async () => {
  const stating = (state: (sim: Sim, nodes: { count: number }[]) => void) => async (sim: Sim) => {
    const nodes = await sim.machines('n', 1, () => ({ count: 1 }));
    sim.kill(nodes);
    await sim.sleep(1);
    state(sim, nodes);
  };
  await passes(
    calm,
    stating((sim, nodes) => sim.always(nodes, (up) => up.map(({ count }) => expect(count).toBe(1)))),
  );
  expect(
    await messageOf(
      calm,
      stating((sim, nodes) => sim.always(() => nodes[0]!.count === 1)),
    ),
  ).toContain('n1 is down');
});
