import { expect, test } from 'vitest';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import type { FaultOf } from '../../../sim/engine/world/spec.ts';
import { idle, type LooseHost, ms, run, worldOf } from './fixture.ts';

const constant = (valueUs: number) => ({ dist: 'constant' as const, valueUs });
const network = { latency: constant(1 * ms) };

/** Sends eight packets from n2 to n1 at once. Returns when and in which order n1 handled them. */
async function received(fault: Partial<FaultOf<'slow'>>, heal?: number) {
  const atMs: number[] = [];
  const order: number[] = [];
  const world = worldOf({
    servers: {
      n1: (host) =>
        host.on('work', ({ number }) => {
          atMs.push(world.nowUs / ms);
          order.push(number);
        }),
      n2: (host: LooseHost) =>
        void host.clock.after(100, () => {
          for (let number = 0; number < 8; number += 1) host.send('n1', 'work', { number });
        }),
    },
    network,
    ties: 'fifo',
  });
  const faults = new Faults(world);
  world.at(50 * ms, () => {
    faults.start({ kind: 'slow', targets: ['n1'], cost: constant(10 * ms), ...fault }, { label: 'fault 1' });
  });
  if (heal !== undefined) world.at(heal * ms, () => faults.endAll());
  await run(world);
  return {
    startMs: atMs[0]!,
    gaps: atMs.slice(1).map((at, i) => Math.round((at - atMs[i]!) * ms) / ms),
    order,
    faults,
  };
}

test('each event takes processor time, and the host handles one at a time', async () => {
  const { gaps, order, faults } = await received({});
  expect(gaps).toEqual([10, 10, 10, 10, 10, 10, 10]);
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(faults.counts()).toEqual({ slow: 1 });
});

test('waiting events are handled in order when the fault ends', async () => {
  const { order, gaps } = await received({}, 135);
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  expect(gaps[0]).toBe(10);
  expect(gaps.reduce((sum, gap) => sum + gap)).toBeLessThan(40);
});

test('other hosts are not affected', async () => {
  const { gaps, faults } = await received({ targets: ['n2'] });
  expect(gaps).toEqual([0, 0, 0, 0, 0, 0, 0]);
  expect(faults.counts()).toEqual({ slow: 1 });
});

test('two such faults add up', async () => {
  const world = worldOf({
    servers: { n1: ({ clock }) => void clock.after(100, () => fired.push(world.nowUs)) },
  });
  const fired: number[] = [];
  const faults = new Faults(world);
  world.at(50 * ms, () => {
    for (const label of ['fault 1', 'fault 2'])
      faults.start({ kind: 'slow', targets: ['n1'], cost: constant(10 * ms) }, { label });
  });
  await run(world);
  const faultFree = worldOf({
    servers: { n1: ({ clock }) => void clock.after(100, () => fired.push(faultFree.nowUs)) },
  });
  await run(faultFree);
  expect(fired[0]! - fired[1]!).toBe(20 * ms);
});

test('a kill loses the waiting events', async () => {
  const got: number[] = [];
  const world = worldOf({
    servers: {
      n1: (host) => host.on('work', ({ number }) => void got.push(number)),
      n2: (host: LooseHost) =>
        void host.clock.after(100, () => {
          for (let number = 0; number < 5; number += 1) host.send('n1', 'work', { number });
        }),
    },
    network,
    ties: 'fifo',
  });
  const faults = new Faults(world);
  world.at(50 * ms, () => {
    faults.start({ kind: 'slow', targets: ['n1'], cost: constant(50 * ms) }, { label: 'fault 1' });
  });
  // Between the first packet and the second, whenever n2 has booted.
  world.at(180 * ms, () => {
    world.machine('n1').kill('keep');
    world.restart(world.machine('n1'));
  });
  await run(world);
  expect(got).toEqual([0]);
  expect(world.network.counters.unanswered).toBe(4);
});

test('a fault on an idle host takes no effect', async () => {
  const world = worldOf({ servers: { n1: idle } });
  const faults = new Faults(world);
  world.at(50 * ms, () => {
    faults.start({ kind: 'slow', targets: ['n1'], cost: constant(1) }, { label: 'fault 1' });
  });
  await run(world);
  expect(faults.counts()).toEqual({});
});

test('the host is stalled from the first waiting event to the last, and observers see it at once', async () => {
  const seen: [atUs: number, stalled: boolean][] = [];
  const world = worldOf({
    servers: {
      n1: (host) => host.on('work', () => {}),
      n2: (host: LooseHost) =>
        void host.clock.after(100, () => {
          for (let number = 0; number < 3; number += 1) host.send('n1', 'work', { number });
        }),
    },
    network,
    ties: 'fifo',
    observer: {
      turn({ id, stalled }) {
        if (id === 'n1' && world.nowUs > 50 * ms) seen.push([world.nowUs, stalled]);
      },
    },
  });
  const faults = new Faults(world);
  world.at(50 * ms, () => {
    faults.start({ kind: 'slow', targets: ['n1'], cost: constant(10 * ms) }, { label: 'fault 1' });
  });
  await run(world);
  expect(seen.map(([atUs, stalled]) => [(atUs - seen[0]![0]) / ms, stalled])).toEqual([
    [0, true],
    [10, true],
    [20, true],
    [30, false],
  ]);
});
