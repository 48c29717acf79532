/** The workload of each contract can drive objects. `subjects.ts` has stores, a lock and a bank. */
import { expect, test } from 'vitest';
import { logContract, report } from '../../../protocols/contracts/index.ts';
import { Refused } from '../../../protocols/host.ts';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { failure, Lab, passes } from './lab.ts';

const few = { seeds: 20 };

const database = (sim: Sim) =>
  sim.machines('db', 1, ({ storage }) => ({
    get: (key: string) => storage.get(key) ?? null,
    set: (key: string, value: unknown) => void storage.set(key, value),
  }));

/** The faulty cache keeps what it has read for ever. */
const caches = (isFaulty: boolean) => async (sim: Sim) => {
  const [db] = await database(sim);
  return sim.machines('app', 2, () => {
    const kept = new Map<string, unknown>();
    return {
      async get(key: string) {
        if (!isFaulty || !kept.has(key)) kept.set(key, await db.get(key));
        return kept.get(key);
      },
      set: (key: string, value: unknown) => db.set(key, value),
    };
  });
};

/** The faulty agency stores the steps of a booking one by one, and does not undo them after a crash. */
const agency = (isFaulty: boolean) => (sim: Sim) =>
  sim.machines('agency', 1, ({ storage }) => {
    const all = (): [string, number][] => storage.get('booked') ?? [];
    return {
      services: ['flights', 'hotels'],
      items: 1000,
      booked: (service: string) => all().flatMap(([at, item]) => (at === service ? item : [])),
      book(steps: [string, number][]) {
        if (steps.some((step) => all().some((other) => String(other) === String(step)))) throw new Refused();
        for (const some of isFaulty ? steps.map((step) => [step]) : [steps])
          storage.set('booked', [...all(), ...some]);
      },
    };
  });

test.each([
  ['cache', {}, caches],
  ['book', { faults: ['kill'] }, agency],
] as const)('%s', async (workload, options, body) => {
  await passes({ workload, ...options, ...few }, body(false));
  expect((await failure({ workload, ...options }, body(true))).message).toMatch(/seed \S+ failed/);
});

test('a failure that needs a fault is shrunk, and saved with that fault', async () => {
  const lab = new Lab();
  await lab.failure({ workload: 'book', faults: ['kill'] }, agency(true));
  const [{ plan }] = lab.saved as [(typeof lab.saved)[number]];
  expect(plan.faults).toMatchObject([{ fault: { kind: 'kill', targets: ['agency1'] } }]);
  expect(plan.workload.script.length).toBeLessThanOrEqual(2);
});

test('what objects report to a contract is checked', async () => {
  const { message } = await failure({ workload: 'kv', ...few }, async (sim) => {
    const [db] = await database(sim);
    return sim.machines('n', 2, () => {
      report(logContract, () => ({ type: 'state', term: 1, isLeader: true, commitIndex: 0, entries: [] }));
      return { get: db.get, put: db.set };
    });
  });
  expect(message).toMatch(/term 1/);
});

test('each client stays with one object if a check judges its session', async () => {
  const separate = (sim: Sim) =>
    sim.machines('n', 3, () => {
      const data = new Map<string, number>();
      return {
        get: (key: string) => data.get(key),
        put: (key: string, value: number) => void data.set(key, value),
      };
    });
  await passes({ workload: 'kv', checks: ['read-your-writes'], ...few }, separate);
  expect((await failure({ workload: 'kv', ...few }, separate)).message).toContain('linearizable');
});

test.each<[string, (sim: Sim) => unknown]>([
  ['returned nothing', () => {}],
  ['belongs to no machine', () => ({ get: () => 1 })],
  ['needs put(key, value) or cas(key, from, to)', (sim) => sim.machines('n', 1, () => ({ get: () => null }))],
])('a mistake in the body is named: %s', async (text, body) => {
  expect((await failure({ workload: 'kv' }, body)).message).toContain(text);
});
