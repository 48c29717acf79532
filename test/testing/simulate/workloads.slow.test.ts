/** The workload of each contract can drive objects. `subjects.ts` has stores, a lock and a bank. */
import { describe, expect, test } from 'vitest';
import { logContract, report } from '../../../protocols/contracts/index.ts';
import { Refused } from '../../../protocols/host.ts';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { isRelease } from '../../release.ts';
import { calm, failure, Lab, passes } from './lab.ts';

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

test('cache', async () => {
  await passes({ workload: 'cache', seeds: isRelease ? 20 : 8 }, caches(false));
  expect((await failure({ workload: 'cache' }, caches(true))).message).toMatch(/seed \S+ failed/);
});

test('book, whose failure needs a fault, is shrunk, and is saved with that fault', async () => {
  const [lab, options] = [new Lab(), { workload: 'book', faults: ['kill'] } as const];
  await passes({ ...options, ...few }, agency(false));
  expect((await lab.failure(options, agency(true))).message).toMatch(/seed \S+ failed/);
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

describe('the result of a method', () => {
  const brief = { faults: [], seeds: 3 } as const;
  const lock = (yes: unknown, no: unknown) => (sim: Sim) =>
    sim.machines('db', 1, () => {
      const held = new Set<string>();
      return {
        acquire: (key: string) => (held.has(key) ? no : held.add(key) && yes),
        release: (key: string) => void held.delete(key),
      };
    });

  test.each([0, undefined])('accuses no lock that says no with %s, but names the convention', async (no) => {
    const { message } = await failure({ workload: 'mutex', ...brief }, lock(1, no));
    expect(message).toContain('return false if the lock is taken');
  });

  test('is no acknowledgement if a put returns false', () =>
    passes({ workload: 'kv', faults: ['partition'], seeds: 10 }, async (sim) => {
      const [db] = await database(sim);
      return sim.machines('app', 2, () => ({
        get: db.get,
        put: (key: string, value: number) =>
          db.set(key, value).then(
            () => true,
            () => false,
          ),
      }));
    }));
});

describe('the default faults', () => {
  /** The faulty application acknowledges a write a second before it stores it. */
  const buffering = (isFaulty: boolean) => (sim: Sim) =>
    sim.machines('app', 1, ({ storage }) => {
      const latest = new Map(storage);
      return {
        get: (key: string) => latest.get(key),
        put(key: string, value: number) {
          if (isFaulty) setTimeout(() => storage.set(key, value), 1000);
          else storage.set(key, value);
          latest.set(key, value);
        },
      };
    });

  test('crash what stores, and the failure still runs under other options', async () => {
    const lab = new Lab();
    await passes({ workload: 'kv', seeds: 10 }, buffering(false));
    expect((await lab.failure({ workload: 'kv' }, buffering(true))).message).toMatch(/seed \S+ failed/);
    const again = await lab.failure({ workload: 'kv', faults: ['kill'], seeds: 1 }, buffering(true));
    expect(again.message).toContain('was the only run');
  });

  test('spare a stand-in, also in the last restart', () =>
    passes({ workload: 'kv', ...few }, async (sim) => {
      const [db] = await sim.machines('db', 1, () => new Map<string, number>());
      return sim.machines('app', 1, ({ storage }) => {
        storage.set('boots', (storage.get('boots') ?? 0) + 1);
        return {
          get: (key: string) => db.get(key),
          put: async (key: string, value: number) => void (await db.set(key, value)),
        };
      });
    }));
});

test('data that outlive a crash of all machines without being stored keep a test from passing', async () => {
  const { message } = await failure({ workload: 'kv', faults: ['kill'], seeds: 5 }, (sim) => {
    const data = new Map<string, number>();
    return sim.machines('db', 1, () => ({
      get: (key: string) => data.get(key),
      put: (key: string, value: number) => void data.set(key, value),
    }));
  });
  expect(message).toContain('was read back after all machines had been down');
});

describe('the workload cache', () => {
  const options = { workload: 'cache', ...calm } as const;
  const cacheWith = (more: (entries: Map<string, number>) => object) => (sim: Sim) =>
    sim.machines('app', 1, () => {
      const entries = new Map<string, number>();
      return { get: (key: string) => entries.get(key), set: entries.set.bind(entries), ...more(entries) };
    });

  test('calls delete, and judges the reads after it', async () => {
    const lab = new Lab();
    await lab.simulate(
      options,
      cacheWith((entries) => ({ delete: entries.delete.bind(entries) })),
    );
    expect(lab.warnings).toEqual([]);
    const { message } = await failure(
      options,
      cacheWith(() => ({ delete() {} })),
    );
    expect(message).toContain('its own deletion is newer');
  });

  test('says so if there is no delete', async () => {
    const lab = new Lab();
    await lab.simulate(
      options,
      cacheWith(() => ({})),
    );
    expect(lab.annotations).toEqual([expect.stringContaining('No client called delete.')]);
  });
});
