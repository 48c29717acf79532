/** Declared fields in simulations, where programs load their files, send messages and crash. */

import { describe, expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { fieldChecks } from '../../../scenarios/general/fields.ts';
import { judgeSweep, parseScenario } from '../../../sim/engine/index.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { formatScenario } from '../../../sim/engine/scenario/notation/write.ts';
import { runOf, type Setup, scenarioOf } from './fixture.ts';

/** The fixture lists its checks by name. */
const declaring = (name: string, options: object, setup: Setup): Setup => {
  const check = fieldChecks.find((candidate) => candidate.name === name)!;
  return {
    ...setup,
    checks: [{ ...check, shorthand: undefined }],
    change: (scenario) => ({ ...scenario, checks: [{ name, options: { ...options } }] }),
  };
};

type Server = Parameters<NonNullable<Setup['server']>>[0];
type Store = (set: () => void, save: (sync?: boolean) => Promise<void>, host: Server) => Promise<void> | void;

const counting = (host: unknown) => host as Host<{ add(ask: null): null; news(ask: null): void }>;

/** It exposes its count before it has loaded it. Each `add` adds one, in the way that `store` does it. */
const counter = (store: Store) => async (host: Server) => {
  const { disk } = host;
  const state = { count: 0, marks: {} as Record<string, string> };
  const setTo = (count: number) => {
    state.count = count;
    if (count > 0) state.marks[`m${count}`] = 'set';
  };
  host.expose(() => state);
  await disk.write('count', 0, new Uint8Array(0));
  await disk.sync('count');
  await disk.syncNames();
  const size = await disk.size('count');
  for (let count = 1; count <= size; count++) setTo(count);
  const save = async (sync = true) => {
    await disk.write('count', state.count - 1, new Uint8Array(1));
    if (sync) await disk.sync('count');
  };
  counting(host).on('add', async () => {
    await store(() => setTo(state.count + 1), save, host);
    return null;
  });
  counting(host).on('news', () => {});
};

const crashes = [
  'disk: { sync: 15ms }',
  'faults: [{ every: { dist: uniform, min: 120ms, max: 200ms }, kill: { targets: [n1], storage: lose-all }, restartAfter: 1ms }]',
];

/** One client writes and the other one reads, so that reads are answered while the disk is busy. */
const client: Setup['client'] = async (store, session, host) => {
  const { clock, id } = host;
  const add = () => counting(host).call('n1', 'add', null, { timeoutMs: 50 });
  const [f, pauseMs] = id === 'c1' ? ['add', 5] : ['get', 1];
  for (;;) {
    await clock.sleep(pauseMs);
    await session.operate({ f }, async () => ({
      value: await (f === 'add' ? add() : store.get('a')),
    }));
  }
};

const stores = {
  'syncs before it answers': async (set, save) => {
    set();
    await save();
  },
  'waits for other writes, and syncs before it answers': async (set, save, { clock }) => {
    set();
    await clock.sleep(10);
    await save();
  },
  'never syncs': async (set, save) => {
    set();
    await save(false);
  },
  'answers while it syncs': (set, save) => {
    set();
    void save();
  },
  'changes the value later, and never writes it': async (set, _, { clock }) => {
    await clock.sleep(1);
    set();
  },
  'tells a peer before it syncs': async (set, save, host) => {
    set();
    counting(host).send('n2', 'news', null);
    await save();
  },
} satisfies Record<string, Store>;

const verdictsOf = async (name: string, fields: string, store: Store, lines = crashes) => {
  const verdicts = new Set<string>();
  for (const seed of ['1', '2']) {
    const { verdict, violations } = await runOf(
      declaring(name, { fields }, { server: counter(store), client, lines, seed }),
    );
    verdicts.add(violations[0]?.check ?? verdict);
  }
  return [...verdicts];
};

describe.each(['count', 'marks.*'])('durable: %s', (fields) => {
  test.each(Object.entries<Store>(stores))('of a server that %s', async (title, store) => {
    expect(await verdictsOf('durable', fields, store)).toEqual([
      title.endsWith('before it answers') ? 'passed' : 'durable',
    ]);
  });
});

test('refusing a duplicate does not send what its original is still writing', async () => {
  const server = async (host: Server) => {
    const state = { count: await host.disk.size('count') };
    host.expose(() => state);
    let isBusy = false;
    counting(host).on('add', async () => {
      if (isBusy) return null;
      isBusy = true;
      await host.disk.write('count', state.count++, new Uint8Array(1));
      await Promise.all([host.disk.sync('count'), host.disk.syncNames()]);
      isBusy = false;
      return null;
    });
  };
  const lines = [...crashes, 'network: { duplicate: 100% }'];
  expect((await runOf(declaring('durable', { fields: 'count' }, { server, client, lines }))).verdict).toBe(
    'passed',
  );
});

test('what is durable once it was sent may still decrease in a crash, but not while a program loads it', async () => {
  const store = stores['syncs before it answers'];
  expect(await verdictsOf('never-decreases', 'count', store)).toEqual(['never-decreases']);
  expect(await verdictsOf('never-decreases-while-up', 'count', store)).toEqual(['passed']);
  const gentle = crashes.map((line) => line.replace('lose-all', 'keep'));
  expect(await verdictsOf('never-decreases', 'count', store, gentle)).toEqual(['passed']);
});

test('a sweep without restarts does not show that anything is durable', async () => {
  const setup = declaring('durable', { fields: 'count' }, { server: counter(stores['never syncs']), client });
  expect(
    judgeSweep(
      { scenario: scenarioOf(setup), catalogue: createCatalogue() },
      new Array(100).fill(await runOf(setup)),
    ),
  ).toMatchObject({
    verdict: 'inconclusive',
    reasons: [{ type: 'never-true', check: expect.stringContaining('durable') }],
  });
});

test.each(fieldChecks.map(({ name }) => name))(
  '%s is inconclusive if no machine has the field',
  async (name) => {
    expect(await runOf(declaring(name, { fields: 'kyes' }, {}))).toMatchObject({
      verdict: 'inconclusive',
      reasons: [{ check: name, text: expect.stringMatching(/kyes.*keys/) }],
    });
  },
);

describe('copies that converge', () => {
  /** The first server has one key, and the other one catches up 200 ms after the recovery phase. */
  const server = (host: Server) =>
    host.clock.after(host.id === 'n1' ? 1 : 3200, () => host.expose(() => ({ keys: 1 }))) && undefined;

  test('get the time that they need, and no more', async () => {
    const { verdict, virtualUs } = await runOf(
      declaring('converges', { fields: 'keys', settle: 5000 }, { server }),
    );
    expect({ verdict, virtualUs }).toEqual({ verdict: 'passed', virtualUs: 3_250_000 });
  });

  test('fail if that is longer than they may take', async () => {
    const { violations } = await runOf(declaring('converges', { fields: 'keys', settle: 100 }, { server }));
    expect(violations).toMatchObject([
      { check: 'converges', about: { hosts: ['n1', 'n2'] }, atUs: 3_100_000 },
    ]);
  });
});

describe('in a scenario file', () => {
  const parsed = (check: string) =>
    parseScenario(`schema: 1\nname: x\nprotocol: raft\nchecks:\n  - ${check}\n`, {
      file: 'x.yaml',
      catalogue,
    });

  test.each([
    ['durable: term', 'term'],
    ["durable: [term, '*.promised', vote per term]", 'term, *.promised, vote per term'],
    ['durable: { fields: slots.*.value }', 'slots.*.value'],
  ])('%s', (check, fields) => {
    const result = parsed(check);
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    expect(result.scenario.checks).toEqual([{ name: 'durable', options: { fields } }]);
    const again = parseScenario(formatScenario(result.scenario, catalogue), { file: 'x.yaml', catalogue });
    expect(again).toMatchObject({ scenario: { checks: result.scenario.checks } });
  });

  test.each([
    ['durable', 'missing'],
    ['durable: a..b', 'invalid-value'],
    ['durable: []', 'invalid-value'],
    ['durable: *.promised', 'syntax'],
    ['progress: 5s', 'invalid-value'],
  ])('%s is rejected', (check, code) => {
    expect(parsed(check)).toMatchObject({ ok: false, problems: [{ code, line: 5 }] });
  });
});
