import { describe, expect, test } from 'vitest';
import type { RunContext } from '../../../sim/engine/run/strategy.ts';
import { parseSeed } from '../../../sim/engine/search/seed.ts';
import { faultFree, observeAlternatives } from '../../../sim/engine/search/strategies/fault-free.ts';
import { Priorities } from '../../../sim/engine/search/strategies/priorities.ts';
import { createSampler } from '../../../sim/engine/world/distribution.ts';
import { longest } from '../../../sim/engine/world/event-order.ts';
import type { Distribution } from '../../../sim/engine/world/spec.ts';
import { type LooseHost, ms, run, seconds, worldOf } from '../world/fixture.ts';

describe('priorities', () => {
  const untilUs = 8 * seconds;

  /** How long messages and syncs have taken, in the order in which they began: one of each every 50 ms. */
  async function latencies(seed: string, hasPriorities: boolean) {
    const messages: number[] = [];
    const syncs: number[] = [];
    const n1 = async (host: LooseHost) => {
      for (;;) {
        await host.clock.sleep(50);
        await host.disk.write('file', 0, new Uint8Array(1));
        const startUs = world.nowUs;
        host.send('n2', 'ping', startUs);
        await host.disk.sync('file');
        syncs.push(world.nowUs - startUs);
      }
    };
    const n2 = (host: LooseHost) => host.on('ping', (sentUs) => void messages.push(world.nowUs - sentUs));
    const world = worldOf({ seed, servers: { n1, n2 }, limits: { virtualUs: untilUs + 2 * seconds } });
    if (hasPriorities) world.order = new Priorities(world, { safetyEndUs: untilUs, safetyEndUsMin: 0 });
    await run(world);
    return { messages, syncs };
  }

  /** Whether ten in a row were about as slow as they can be. */
  const fallsBehind = (all: readonly number[], maxUs: number) =>
    all.some((_, at) => at >= 10 && all.slice(at - 10, at).every((us) => us > 0.99 * maxUs));

  test.each([
    ['messages', 10 * ms],
    ['syncs', 3 * ms],
  ] as const)(
    'keep %s slow for a while, within their latencies and the safety phase',
    async (kind, maxUs) => {
      let behind = 0;
      for (let seed = 0; seed < 10; seed += 1) {
        const all = (await latencies(String(seed), true))[kind];
        if (fallsBehind(all, maxUs)) behind += 1;
        expect(Math.max(...all)).toBeLessThanOrEqual(maxUs);
        expect(fallsBehind(all.slice(-30), maxUs)).toBe(false);
        expect(fallsBehind((await latencies(String(seed), false))[kind], maxUs)).toBe(false);
      }
      expect(behind).toBeGreaterThanOrEqual(5);
    },
  );

  test('keep nothing waiting beyond the safety phase, however long a latency may be', () => {
    const latency = createSampler({ dist: 'uniform', minUs: ms, maxUs: 1_000_000 * seconds });
    const phases = { safetyEndUs: 100 * ms, safetyEndUsMin: 0 };
    const priorities = new Priorities(worldOf({ servers: { n1: () => {} } }), phases);
    expect(priorities.diskLatencyUs(latency, 0, 0)).toBe(100 * ms);
    expect(phases.safetyEndUsMin).toBe(100 * ms);
    expect(priorities.diskLatencyUs(latency, longest, 0)).toBe(latency.sample(longest));
  });
});

describe('postponements', () => {
  /** The orders in which a host can get messages that are sent at these times, with up to three postponements. */
  async function ordersOf(
    latency: Distribution,
    sentMs: Readonly<Record<string, number>>,
  ): Promise<string[]> {
    const orders = new Set<string>();
    const explore = async (seed: string, changesLeft: number): Promise<void> => {
      let order = '';
      const n1 = (host: LooseHost) => {
        for (const [name, atMs] of Object.entries(sentMs))
          host.clock.after(20 + atMs, () => host.send('n2', 'note', name));
      };
      const n2 = (host: LooseHost) =>
        host.on('note', (name) => {
          order += name;
        });
      const plan = parseSeed(seed);
      const choices = faultFree.choices!(plan);
      const world = worldOf({ servers: { n1, n2 }, network: { latency }, choices });
      const stage = { world, seed: plan, scenario: { durationUs: seconds } } as RunContext;
      faultFree.install(stage);
      const alternatives = observeAlternatives(stage);
      await run(world);
      orders.add(order);
      if (changesLeft === 0) return;
      for (const next of alternatives().filter((other) => !other.includes(' delay~')))
        await explore(next, changesLeft - 1);
    };
    await explore('1+fault-free', 3);
    return [...orders].sort();
  }
  const upTo10ms = { dist: 'uniform', minUs: 1 * ms, maxUs: 10 * ms } as const;
  const all = ['abc', 'acb', 'bac', 'bca', 'cab', 'cba'];

  test('reach every order of messages that are on their way together', async () => {
    expect(await ordersOf(upTo10ms, { a: 0, b: 1, c: 2 })).toEqual(all);
  });

  test('reach every order of messages that arrive at the same instant', async () => {
    expect(await ordersOf({ dist: 'constant', valueUs: ms }, { a: 0, b: 0, c: 0 })).toEqual(all);
  });

  test('reach no order that the latencies rule out', async () => {
    expect(await ordersOf(upTo10ms, { a: 0, b: 6, c: 12 })).toEqual(['abc', 'acb', 'bac']);
  });
});
