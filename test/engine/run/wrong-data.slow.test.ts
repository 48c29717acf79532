/** Lost or stale data is only a warning if something explains it. */
import { describe, expect, test } from 'vitest';
import { storeContract } from '../../../protocols/contracts/index.ts';
import type { Host } from '../../../protocols/host.ts';
import type { Sim } from '../../../sim/testing/simulate/types.ts';
import { check } from '../../results.ts';
import { calm, failure, Lab } from '../../testing/simulate/lab.ts';

/** Each copy keeps a value for ten seconds, and only knows of its own writes. */
const neverInvalidated = async (sim: Sim) => {
  const [db] = await sim.machines('db', 1, () => new Map<string, number>());
  return sim.machines('app', 2, () => {
    const kept = new Map<string, { value: unknown; until: number }>();
    const keep = (key: string, value: unknown) => kept.set(key, { value, until: performance.now() + 10_000 });
    let queue: Promise<unknown> = Promise.resolve();
    const inTurn = (work: () => Promise<unknown>) => {
      queue = queue.then(work, work);
      return queue;
    };
    return {
      get: (key: string) =>
        inTurn(async () => {
          if (performance.now() > (kept.get(key)?.until ?? -1)) keep(key, await db.get(key));
          return kept.get(key)!.value;
        }),
      set: (key: string, value: number) =>
        inTurn(async () => {
          kept.delete(key);
          await db.set(key, value);
          keep(key, value);
        }),
    };
  });
};

describe('a cache that is never invalidated', () => {
  const advice = 'No fault or wrong clock explains that. If entries are only meant to expire';

  test('fails without faults, and is told how to declare that', async () => {
    expect((await failure({ workload: 'cache', ...calm }, neverInvalidated)).message).toContain(advice);
  });

  test('passes without a warning if that is its design', async () => {
    const lab = new Lab();
    await lab.simulate({ workload: { type: 'cache', invalidates: false }, ...calm }, neverInvalidated);
    expect(lab.warnings).toEqual([]);
  });
});

describe('a store that ignores overwrites', () => {
  const call = { timeoutMs: 500 };
  const server = (host: Host) => {
    const entries: Record<string, unknown> = {};
    host.expose(() => ({ entries: { ...entries } }));
    host.on('get', ({ key }) => entries[key] ?? null);
    host.on('put', ({ key, value }) => {
      entries[key] ??= value;
    });
  };
  const protocol = {
    name: 'first-wins',
    about: '',
    options: {},
    roles: { replica: { prefix: 'n', count: 2, program: () => server } },
    clients: storeContract.clients((host, servers) => ({
      get: (key) => host.call(servers[0]!, 'get', { key }, call),
      async put(key, value) {
        for (const each of servers) await host.call(each, 'put', { key, value }, call);
      },
    })),
  };
  const sweep = (workload: object, more: object = { faults: [] }, seeds = 1) =>
    check(
      {
        protocol,
        duration: '1s',
        workload: { type: 'kv', clients: 1, ...workload },
        ...more,
        checks: [{ converges: 'entries.*' }],
      },
      { seeds, shrink: false },
    );

  test('fails without faults, and is told how to declare that', async () => {
    const { ok, text } = await sweep({});
    expect([ok, text.replace(/\s+/g, ' ')]).toEqual([
      false,
      expect.stringContaining('give the workload final: writes'),
    ]);
  });

  test.each([
    { faults: [], clocks: { skew: '1ms' } },
    { faults: [], network: { loss: '0.1%' } },
    { faults: [{ at: '200ms', for: '300ms', pause: { targets: ['n1'] } }] },
  ])('fails in a calm run if all others have %j', async (more) => {
    const { ok, outcomes } = await sweep({}, more, 2);
    expect([ok, outcomes.map(({ seed }) => seed)]).toEqual([false, expect.arrayContaining(['1+calm'])]);
  });

  test('passes if that is its design', async () => {
    expect(await sweep({ final: 'writes' })).toMatchObject({ ok: true, outcomes: [{ violations: [] }] });
  });
});
