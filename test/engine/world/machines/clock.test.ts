import { describe, expect, test } from 'vitest';
import type { HostId } from '../../../../protocols/host.ts';
import { Faults } from '../../../../sim/engine/world/faults/faults.ts';
import type { FaultOf } from '../../../../sim/engine/world/spec.ts';
import type { World } from '../../../../sim/engine/world/world.ts';
import { idle, type LooseHost, ms, run, type Setting, seconds, worldOf } from '../fixture.ts';

const epochMs = Date.UTC(2026, 0, 1);

interface Reading {
  readonly atMs: number;
  /** What the clocks of the host show, in milliseconds since the start of the run. */
  readonly wall: number;
  readonly elapsed: number;
  readonly earliest: number;
  readonly latest: number;
}

/** Reads the clocks of n1 every 10 ms of virtual time, for two seconds. */
async function watch(
  setting: Partial<Setting>,
  act: (world: World) => void = () => {},
): Promise<readonly Reading[]> {
  const readings: Reading[] = [];
  let host: LooseHost | undefined;
  const world = worldOf({
    servers: {
      n1: (booted) => {
        host = booted;
      },
      n2: idle,
    },
    ...setting,
  });
  const look = () => {
    if (host !== undefined) {
      const { earliest, latest } = host.clock.interval();
      readings.push({
        atMs: world.nowUs / 1000,
        wall: host.clock.now() - epochMs,
        elapsed: host.clock.elapsed(),
        earliest: earliest - epochMs,
        latest: latest - epochMs,
      });
    }
    if (world.nowUs < 2 * seconds) world.at(world.nowUs + 10 * ms, look);
  };
  world.at(20 * ms, look);
  act(world);
  await run(world);
  return readings;
}

const during =
  (fault: object, from = 500, to = 1000) =>
  (world: World) => {
    const faults = new Faults(world);
    const whole = { kind: 'clock', targets: ['n1'], ...fault } as unknown as FaultOf<'clock'>;
    world.at(from * ms, () => void faults.start(whole, { label: 'fault 1', forUs: (to - from) * ms }));
  };

const at = (readings: readonly Reading[], ms: number): Reading =>
  readings.findLast(({ atMs }) => atMs <= ms)!;

describe('without faults', () => {
  test('both clocks show virtual time, and the interval has the width of its uncertainty', async () => {
    for (const { atMs, wall, elapsed, earliest, latest } of await watch({
      clocks: { uncertaintyUs: 3000 },
    })) {
      expect([wall, elapsed, earliest, latest]).toEqual([atMs, atMs, atMs - 3, atMs + 3]);
    }
  });

  test('each host has its own constant drift within the bound', async () => {
    const rates = new Map<HostId, number>();
    const world = worldOf({
      servers: Object.fromEntries(
        ['n1', 'n2', 'n3', 'n4'].map((id) => [
          id,
          async (host: LooseHost) => {
            const [start, startUs] = [host.clock.elapsed(), world.nowUs];
            await host.clock.sleep(10_000);
            const passedMs = (world.nowUs - startUs) / 1000;
            rates.set(id, ((host.clock.elapsed() - start) / passedMs - 1) * 1_000_000);
          },
        ]),
      ),
      clocks: { driftPpm: 500 },
    });
    await run(world);
    const found = [...rates.values()].map(Math.round);
    expect(found.every((ppm) => Math.abs(ppm) <= 501)).toBe(true);
    expect(new Set(found).size).toBeGreaterThan(2);
  });
});

describe('a wall clock that jumps', () => {
  test('is off until the fault ends, while the monotonic clock is right', async () => {
    const readings = await watch({}, during({ offsetUs: -200 * ms }));
    expect(at(readings, 490).wall).toBe(at(readings, 490).atMs);
    expect(at(readings, 700).wall).toBe(at(readings, 700).atMs - 200);
    expect(at(readings, 1200).wall).toBe(at(readings, 1200).atMs);
    for (const { atMs, elapsed } of readings) expect(elapsed).toBe(atMs);
  });

  test('widens the interval, which still contains the true time', async () => {
    const readings = await watch({}, during({ offsetUs: 200 * ms }));
    for (const { atMs, earliest, latest } of readings) {
      expect(earliest).toBeLessThanOrEqual(atMs);
      expect(latest).toBeGreaterThanOrEqual(atMs);
    }
    const { earliest, latest } = at(readings, 700);
    expect(latest - earliest).toBe(400);
  });

  test('does not widen the interval if its bound is broken', async () => {
    const readings = await watch({}, during({ offsetUs: 200 * ms, bound: 'broken' }));
    const { atMs, earliest, latest } = at(readings, 700);
    expect(latest - earliest).toBe(14);
    expect(earliest).toBeGreaterThan(atMs);
    expect(at(readings, 1200).earliest).toBeLessThanOrEqual(at(readings, 1200).atMs);
  });
});

describe('a clock that drifts', () => {
  test('gains time at the given rate, never goes back, and keeps its error afterwards', async () => {
    const readings = await watch({}, during({ driftPpm: 100_000 }));
    expect(at(readings, 1000).elapsed).toBeCloseTo(1050, 0);
    expect(at(readings, 1500).elapsed).toBeCloseTo(1550, 0);
    expect(at(readings, 1500).wall).toBeCloseTo(1550, 0);
    const backwards = readings.filter(({ elapsed }, index) => elapsed < (readings[index - 1]?.elapsed ?? 0));
    expect(backwards).toEqual([]);
  });

  test('moves forward when overlapping faults add up to -100% or more, and has the right rate after each', async () => {
    const readings = await watch({}, (world) => {
      during({ driftPpm: -600_000 }, 200, 1200)(world);
      during({ driftPpm: -500_000 }, 400, 800)(world);
    });
    const gainFrom = (atMs: number) => at(readings, atMs + 100).elapsed - at(readings, atMs).elapsed;
    expect([250, 500, 900, 1500].map(gainFrom).map(Math.round)).toEqual([40, 10, 40, 100]);
  });

  test('changes the time that timers take, but none is early on the clock of its host', async () => {
    for (const driftPpm of [-300_000, 300_000]) {
      const world = worldOf({ servers: { n1: async (host) => void (await timed(host)) } });
      let waited: { readonly runMs: number; readonly ownMs: number } | undefined;
      const timed = async (host: LooseHost) => {
        const [startUs, startElapsed] = [world.nowUs, host.clock.elapsed()];
        await host.clock.sleep(1000);
        waited = { runMs: (world.nowUs - startUs) / 1000, ownMs: host.clock.elapsed() - startElapsed };
      };
      during({ driftPpm }, 15, 5000)(world);
      await run(world);
      expect(waited!.ownMs).toBeGreaterThanOrEqual(1000);
      if (driftPpm < 0) expect(waited!.runMs).toBeGreaterThan(1400);
      else expect(waited!.runMs).toBeLessThanOrEqual(1000);
    }
  });

  test('makes timers take less virtual time while it runs fast', async () => {
    let runMs = 0;
    const world = worldOf({
      servers: {
        n1: async ({ clock }) => {
          await clock.sleep(100);
          const startUs = world.nowUs;
          await clock.sleep(1000);
          runMs = (world.nowUs - startUs) / 1000;
        },
      },
    });
    during({ driftPpm: 250_000 }, 50, 5000)(world);
    await run(world);
    expect(runMs).toBeCloseTo(800, 0);
  });
});

test('a stopped wall clock jumps to the right time at the end, and the monotonic clock is not affected', async () => {
  const readings = await watch({}, during({ freeze: true }));
  expect(at(readings, 990).wall).toBe(500);
  expect(at(readings, 1100).wall).toBe(at(readings, 1100).atMs);
  for (const { atMs, elapsed } of readings) expect(elapsed).toBe(atMs);
});

describe('a time service', () => {
  const service = {
    every: { dist: 'constant', valueUs: 100 * ms },
    errorUs: 0,
    stepUs: 128 * ms,
    slewPpm: 200_000,
  } as const;

  test('steps a clock with a large error, even backwards', async () => {
    const readings = await watch({ clocks: { service } }, during({ offsetUs: 5 * seconds }, 450, 3000));
    expect(at(readings, 490).wall).toBeGreaterThan(5000);
    expect(at(readings, 520).wall).toBe(at(readings, 520).atMs);
  });

  test('slews a clock with a small error', async () => {
    const readings = await watch({ clocks: { service } }, during({ offsetUs: 50 * ms }, 450, 3000));
    const after = readings.filter(({ atMs }) => atMs >= 460);
    const steps = after.slice(1).map(({ wall }, index) => wall - after[index]!.wall);
    expect(Math.min(...steps)).toBeGreaterThanOrEqual(8);
    expect(after.some(({ atMs, wall }) => wall - atMs > 20)).toBe(true);
    expect(Math.abs(at(readings, 1500).wall - at(readings, 1500).atMs)).toBeLessThan(1);
  });

  test('keeps a drifting clock close to the true time', async () => {
    const drifting = during({ driftPpm: 5_000 }, 20, 3000);
    const left = await watch({}, drifting);
    const kept = await watch({ clocks: { service } }, drifting);
    const error = ({ wall, atMs }: Reading) => Math.abs(wall - atMs);
    expect(error(at(left, 1900))).toBeGreaterThan(2);
    expect(error(at(kept, 1900))).toBeLessThan(1);
  });
});

test('a clock fault takes effect only if the program reads the clock', async () => {
  const world = worldOf({
    servers: { n1: idle, n2: ({ clock }) => void clock.after(100, () => clock.now()) },
  });
  const faults = new Faults(world);
  const jump = (id: HostId) =>
    faults.start({ kind: 'clock', targets: [id], offsetUs: 1 }, { label: `fault ${id}` })!;
  const started: ReturnType<typeof jump>[] = [];
  world.at(50 * ms, () => started.push(jump('n1'), jump('n2')));
  await run(world);
  expect(started.map((fault) => fault.tookEffect())).toEqual([false, true]);
});
