import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Faults } from '../../../../sim/engine/world/faults/faults.ts';
import { LinkQueue } from '../../../../sim/engine/world/network/link-queue.ts';
import type { Fault, NetworkSpec } from '../../../../sim/engine/world/spec.ts';
import type { World } from '../../../../sim/engine/world/world.ts';
import { type LooseHost, ms, recorder, run, seconds, worldOf } from '../fixture.ts';

const latency = { dist: 'constant', valueUs: 1 * ms } as const;
const startUs = 20 * ms;
/** Together with 64 bytes of headers and two quotes, a packet has a thousand bytes. */
const kilobyte = 'x'.repeat(1_000 - 64 - 2);

/** Sends packets of a thousand bytes from n1 to n2 at one instant. Returns how long each took to arrive. */
async function burst(
  count: number,
  network: Partial<NetworkSpec>,
  disturb: (world: World, faults: Faults) => void = () => {},
) {
  const { observer, trace } = recorder();
  const arrivals: number[] = [];
  const back: number[] = [];
  const program = (host: LooseHost) => {
    host.on('bulk', () => void (host.id === 'n2' ? arrivals : back).push(world.nowUs - startUs));
    host.clock.after((startUs - world.nowUs) / ms, () => {
      if (host.id === 'n1') for (let i = 0; i < count; i += 1) host.send('n2', 'bulk', kilobyte);
      if (host.id === 'n2') host.send('n1', 'bulk', kilobyte);
    });
  };
  const idle = (host: LooseHost) => host.on('bulk', () => {});
  const world = worldOf({
    servers: { n1: program, n2: program, n3: idle },
    network: { latency, ...network },
    observer,
  });
  disturb(world, new Faults(world));
  await run(world);
  return { world, arrivals, back, trace };
}

const megabyte = { bytesPerSecond: 1_000_000, queueBytes: 64_000 };

describe('a link with limited bandwidth', () => {
  test('sends one packet after the other, independently in each direction', async () => {
    const { arrivals, back } = await burst(5, { bandwidth: megabyte });
    expect(arrivals).toEqual([2, 3, 4, 5, 6].map((time) => time * ms));
    expect(back).toEqual([2 * ms]);
  });

  test('drops, counts and traces packets that find its queue full', async () => {
    const { world, arrivals, trace } = await burst(10, { bandwidth: { ...megabyte, queueBytes: 4_000 } });
    expect(arrivals).toEqual([2, 3, 4, 5].map((time) => time * ms));
    expect(world.network.counters).toMatchObject({ sent: 11, delivered: 5, overflowed: 6, lost: 0 });
    expect(world.network.wire.vanished).toBe(6);
    const reasons = trace.flatMap((event) => (event.type === 'lost' ? [event.why] : []));
    expect(reasons).toEqual(Array(6).fill('overflowed'));
  });

  test('accepts a packet that is larger than its queue while it is idle', async () => {
    const { arrivals } = await burst(2, { bandwidth: { ...megabyte, queueBytes: 10 } });
    expect(arrivals).toEqual([2 * ms]);
  });

  test('can be an exception', async () => {
    const links = [{ from: 'n2', to: 'n1', bandwidth: { ...megabyte, bytesPerSecond: 10_000 } }];
    const { arrivals, back } = await burst(3, { links });
    expect([arrivals, back]).toEqual([[1 * ms, 1 * ms, 1 * ms], [101 * ms]]);
  });

  test('delays a duplicate like the original', async () => {
    const { arrivals } = await burst(1, {
      bandwidth: { ...megabyte, bytesPerSecond: 10_000 },
      duplicate: [1, 1],
    });
    expect(arrivals).toEqual([101 * ms, 101 * ms]);
  });
});

describe('a link queue', () => {
  test('sends at exactly its rate while it is busy', async () => {
    const offers = fc.array(fc.tuple(fc.nat(3_000), fc.nat(2_000)), { minLength: 1, maxLength: 50 });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 10_000_000 }), offers, (bytesPerSecond, offers) => {
        const queue = new LinkQueue({ bytesPerSecond, queueBytes: Number.MAX_SAFE_INTEGER });
        // The same with big integers: when the link is idle again, in millionths of a byte.
        let [nowUs, freeAt] = [0, 0n];
        const rate = BigInt(bytesPerSecond);
        for (const [bytes, gapUs] of offers) {
          nowUs += gapUs;
          const now = BigInt(nowUs) * rate;
          freeAt = (freeAt > now ? freeAt : now) + BigInt(bytes + 64) * 1_000_000n;
          const leavesUs = (freeAt + rate - 1n) / rate - BigInt(nowUs);
          expect(queue.add(bytes, nowUs, true)).toBe(Number(leavesUs));
        }
      }),
    );
  });
});

describe('a bandwidth fault', () => {
  const narrow: Fault = {
    kind: 'bandwidth',
    targets: ['n2'],
    bytesPerSecond: 10_000,
    queueBytes: 5_000,
  };

  test('limits the links of its targets, and drops packets that do not fit into their queues', async () => {
    const { arrivals, back, world } = await burst(8, {}, (_, faults) => {
      faults.start(narrow, { label: 'fault 1' });
    });
    expect(arrivals).toEqual([101, 201, 301, 401, 501].map((time) => time * ms));
    expect(back).toEqual([101 * ms]);
    expect(world.network.counters.overflowed).toBe(3);
  });

  test('releases the waiting packets in order when it ends', async () => {
    const { arrivals } = await burst(5, {}, (_, faults) => {
      faults.start(narrow, { label: 'fault 1', forUs: startUs + 250 * ms });
    });
    expect(arrivals).toEqual([101, 201, 251, 251, 251].map((time) => time * ms));
  });

  test('leaves the rest of the delay to another one that overlaps it', async () => {
    const wider: Fault = { ...narrow, targets: ['n1'], bytesPerSecond: 20_000 };
    const { arrivals } = await burst(3, {}, (_, faults) => {
      faults.start(wider, { label: 'fault 1', forUs: startUs + 130 * ms });
      faults.start(narrow, { label: 'fault 2', forUs: startUs + 260 * ms });
    });
    expect(arrivals.every((at, index) => index === 0 || at >= arrivals[index - 1]!)).toBe(true);
    expect(arrivals.at(-1)).toBeLessThanOrEqual(261 * ms);
  });

  test('took effect if it limited a packet', async () => {
    const tookEffect = async (targets: readonly string[]) => {
      let active: { tookEffect(): boolean } | undefined;
      await burst(1, {}, (_, faults) => {
        active = faults.start({ ...narrow, targets }, { label: 'fault 1' });
      });
      return active!.tookEffect();
    };
    expect([await tookEffect(['n2']), await tookEffect(['n3'])]).toEqual([true, false]);
  });

  test('ends only within the recovery core', async () => {
    const { arrivals, back, world } = await burst(4, {}, (world, faults) => {
      faults.start({ ...narrow, targets: ['n1'] }, { label: 'fault 1' });
      world.at(startUs + 150 * ms, () => faults.heal([world.machine('n2'), world.machine('n3')]));
    });
    expect([arrivals.length, arrivals.at(-1), back]).toEqual([4, 401 * ms, [101 * ms]]);
    expect(world.nowUs).toBeLessThan(2 * seconds);
    const healed = await burst(4, {}, (world, faults) => {
      faults.start({ ...narrow, targets: ['n1'] }, { label: 'fault 1' });
      world.at(startUs + 150 * ms, () => faults.heal([world.machine('n1'), world.machine('n2')]));
    });
    expect(healed.arrivals).toEqual([101, 151, 151, 151].map((time) => time * ms));
  });
});
