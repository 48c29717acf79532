import { expect, test } from 'vitest';
import { after, next, play, type Script, sleep } from '../../../../sim/engine/search/nemesis/script.ts';
import { watchSteps } from '../../../../sim/engine/search/nemesis/steps.ts';
import type { World } from '../../../../sim/engine/world/world.ts';
import { type LooseHost, ms, run, worldOf } from '../../world/fixture.ts';

async function ticking(host: LooseHost): Promise<void> {
  for (;;) {
    await host.clock.sleep(10);
    host.log('tick');
  }
}

/** Plays a script from the boot of a server that logs an event every 10 ms. Returns how long after that it has called `note`. */
async function timesIn(
  script: (world: World, note: () => void) => Script,
  { dropUs = Infinity, overUs = Infinity } = {},
): Promise<number[]> {
  const world = worldOf({ servers: { n1: ticking }, limits: { virtualUs: 100 * ms } });
  const timesUs: number[] = [];
  const begin = (bootUs: number) => {
    const note = () => void timesUs.push(world.nowUs - bootUs);
    const drop = play(world, script(world, note), () => world.nowUs - bootUs >= overUs);
    if (dropUs < Infinity) after(world, dropUs, drop);
  };
  watchSteps(world, { event: (name) => name === 'boot' && begin(world.nowUs) });
  await run(world);
  return timesUs;
}

const tickIn = (world: World) => (end: (name: string) => void) =>
  watchSteps(world, { event: (name) => name === 'tick' && end(name) });

test('a sleep is exact, and any other wait ends at an instant of its own', async () => {
  const timesUs = await timesIn(function* (world, note) {
    yield sleep(5 * ms);
    note();
    expect(yield* next(tickIn(world))).toBe('tick');
    note();
    const fromUs = world.nowUs;
    yield { until: () => world.nowUs > fromUs + 5 * ms };
    note();
    yield { until: () => true };
    note();
  });
  expect(timesUs).toEqual([5000, 10_001, 20_001, 20_002]);
});

test('a wait ends with the first of its time and its signal, and then no longer listens', async () => {
  const timesUs = await timesIn(function* (world, note) {
    const listen = () => watchSteps(world, { event: (name) => name === 'tick' && note() });
    expect(yield* next(listen, { us: 15 * ms })).toBeUndefined();
    note();
    yield { us: 20 * ms, on: tickIn(world) };
    note();
    yield sleep(50 * ms);
    note();
  });
  expect(timesUs).toEqual([10_000, 15_001, 20_001, 70_001]);
});

test.each([{ dropUs: 25 * ms }, { overUs: 25 * ms }])('a script goes no further than %j', async (limit) => {
  const timesUs = await timesIn(function* (world, note) {
    for (;;) {
      yield* next(tickIn(world), { isExact: true });
      note();
    }
  }, limit);
  expect(timesUs).toEqual([10_000, 20_000]);
});
