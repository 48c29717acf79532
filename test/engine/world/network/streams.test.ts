import { describe, expect, test } from 'vitest';
import { isRefused, isTimedOut } from '../../../../protocols/host.ts';
import { Faults } from '../../../../sim/engine/world/faults/faults.ts';
import { Nemesis } from '../../../../sim/engine/world/faults/nemesis.ts';
import type { Fault, NetworkSpec, Storage } from '../../../../sim/engine/world/spec.ts';
import type { World } from '../../../../sim/engine/world/world.ts';
import { type LooseHost, ms, recorder, run, seconds, serversOf, worldOf } from '../fixture.ts';
import { expectRate, type Flow, flow, startUs } from '../flow.ts';

const constant = (valueUs: number) => ({ dist: 'constant', valueUs }) as const;
const latency = constant(5 * ms);
const toN2: Flow[] = [{ from: 'n1', to: 'n2', count: 400 }];
const noTime = constant(0);

/** The numbers that n2 received from n1, in order, and when. */
async function received(network: Partial<NetworkSpec>, disturb?: Parameters<typeof flow>[2]) {
  const { arrivals, world } = await flow({ latency, ...network, transport: 'stream' }, toN2, disturb);
  const numbers = [...arrivals.keys()].map((name) => Number(name.split(' ')[2]));
  return { world, numbers, arrivals: [...arrivals.values()] };
}

const all = Array.from({ length: 400 }, (_, number) => number);

describe('over a stream', () => {
  test('packets arrive in order, whatever their latencies', async () => {
    const { numbers } = await received({ latency: { dist: 'exponential', meanUs: 20 * ms } });
    expect(numbers).toEqual(all);
  });

  test('opening the connection takes one round trip', async () => {
    const { arrivals } = await received({ links: [{ from: 'n2', to: 'n1', latency: constant(30 * ms) }] });
    expect(arrivals[0]).toEqual([startUs + 35 * ms + 5 * ms]);
    expect(arrivals[399]).toEqual([startUs + 399 * ms + 5 * ms]);
  });

  test('a lost packet is sent again, and the later ones wait for it', async () => {
    const { numbers, arrivals, world } = await received({ loss: [1, 20], duplicate: [1, 2] });
    expect(numbers).toEqual(all);
    expect(arrivals.every((times) => times.length === 1)).toBe(true);
    const { lost, retransmitted, resets } = world.network.counters;
    expect([lost > 0, retransmitted > 0, resets]).toEqual([true, true, 0]);
    const delays = arrivals.map(([at], number) => at! - startUs - number * ms);
    expect(Math.max(...delays)).toBeGreaterThan(10 * ms);
  });

  test('a fault does not lose what is sent again after its end', async () => {
    const fault = {
      kind: 'packet',
      targets: ['n1'],
      loss: [1, 1],
      duplicate: [0, 1],
      delay: noTime,
    } as const;
    const { numbers } = await received({}, (world) => {
      const faults = new Faults(world);
      world.at(startUs + 10 * ms, () => void faults.start(fault, { label: 'fault 1', forUs: 50 * ms }));
    });
    expect(numbers).toEqual(all);
  });

  test('a corrupt packet is sent again', async () => {
    const { numbers, world } = await received({ corrupt: [1, 20] });
    expect(numbers).toEqual(all);
    const { corrupted, retransmitted } = world.network.counters;
    expect([corrupted > 0, retransmitted > 0]).toEqual([true, true]);
  });

  test('without checksums a corrupt packet arrives with one value changed', async () => {
    const { numbers, world } = await received({ corrupt: [1, 20], checksums: false });
    const { corrupted, retransmitted } = world.network.counters;
    expect([corrupted > 0, retransmitted]).toEqual([true, 0]);
    // A corrupt number can equal another one, and then both count as one.
    expect(numbers.length).toBeGreaterThan(400 - corrupted);
  });

  test('messages are dropped if no connection can be opened', async () => {
    const { numbers, world } = await received({ loss: [1, 1] });
    expect(numbers).toEqual([]);
    expect(world.network.counters).toMatchObject({ resets: 1, lost: 2, severed: 400 });
  });

  test('senders wait for a full queue', async () => {
    const { numbers, world } = await received({ bandwidth: { bytesPerSecond: 10_000, queueBytes: 100 } });
    expect(numbers).toEqual(all);
    expect(world.network.counters.overflowed).toBe(0);
  });

  test.each(['in-order', 'at-once'] as const)('a hold does not change the order: %s', async (release) => {
    for (const ties of ['random', 'fifo'] as const) {
      const timesUs: number[] = [];
      const program = (host: LooseHost) => {
        host.on('tick', (number) => void timesUs.push(number));
        if (host.id !== 'n1') return;
        for (const number of all) host.clock.after(20 + number, () => host.send('n2', 'tick', number));
      };
      const world = worldOf({ servers: serversOf(2, program), network: { transport: 'stream' }, ties });
      const fault: Fault = { kind: 'hold', targets: ['n1'], release };
      const faults = new Faults(world);
      world.at(60 * ms, () => void faults.start(fault, { label: 'fault 1', forUs: 200 * ms }));
      await run(world);
      expect(timesUs).toEqual(all);
    }
  });

  test('the losses of a packet fault only delay packets', async () => {
    const fault: Fault = {
      kind: 'packet',
      targets: ['n2'],
      loss: [1, 10],
      duplicate: [1, 2],
      delay: { dist: 'exponential', meanUs: 30 * ms },
      reorder: { odds: [1, 2], by: noTime },
    };
    const { numbers, world } = await received({}, (_, faults) => {
      faults.start(fault, { label: 'fault 1' });
    });
    expect(numbers).toEqual(all);
    expect(world.network.counters.duplicated).toBe(0);
  });
});

/** Makes one call after the other from c1 to n1. Returns how each ended, when it was made and how long it took. */
async function calls(
  network: Partial<NetworkSpec>,
  disturb: (world: World, faults: Faults) => void,
  serve: (host: LooseHost) => unknown = () => 'yes',
  seed = 'test',
) {
  const { observer, trace } = recorder();
  const ends: { end: string; tookUs: number; atUs: number }[] = [];
  const server = (host: LooseHost) => host.on('ask', () => serve(host));
  const client = async (host: LooseHost) => {
    await host.clock.sleep(20);
    while (world.nowUs < 500 * ms) {
      const atUs = world.nowUs;
      const end = await host.call('n1', 'ask', null, { timeoutMs: 5_000 }).then(
        () => 'answered',
        (error: Error) => (isRefused(error) ? 'refused' : isTimedOut(error) ? 'timed out' : String(error)),
      );
      ends.push({ end, tookUs: world.nowUs - atUs, atUs });
      await host.clock.sleep(10);
    }
  };
  const world = worldOf({
    servers: { n1: server },
    clients: { c1: client },
    network: { latency, ...network, transport: 'stream' },
    observer,
    seed,
  });
  disturb(world, new Faults(world));
  await run(world);
  return { ends, world, trace };
}

test.each(['delivery', 'send'] as const)('a partition at %s only delays a call', async (partitions) => {
  const cut: Fault = { kind: 'partition', shape: 'groups', groups: [['n1'], ['c1']] };
  const { ends, world } = await calls({ partitions }, (world, faults) =>
    world.at(100 * ms, () => void faults.start(cut, { label: 'fault 1', forUs: 100 * ms })),
  );
  expect(new Set(ends.map(({ end }) => end))).toEqual(new Set(['answered']));
  // The timeout is 200 ms and a round trip.
  expect(ends.map(({ tookUs }) => tookUs).filter((tookUs) => tookUs > 20 * ms)).toEqual([220 * ms]);
  expect(world.network.counters.resets).toBe(0);
});

describe('a connection ends', () => {
  const dies = (storage: Storage) => (world: World) => {
    world.at(100 * ms, () => world.machine('n1').kill(storage));
    world.at(200 * ms, () => world.restart(world.machine('n1')));
  };
  const slowly = (host: LooseHost) => host.clock.sleep(30).then(() => 'yes');

  test('when the other program is killed: its calls time out early, and further ones are refused', async () => {
    const { ends } = await calls({}, dies('keep'), slowly);
    const failed = ends.filter(({ end }) => end !== 'answered');
    expect(failed[0]!.atUs + failed[0]!.tookUs).toBe(105 * ms);
    expect(failed.map(({ end }) => end)).toEqual(['timed out', ...failed.slice(1).map(() => 'refused')]);
    expect([failed.length > 1, ends.at(-1)!.end]).toEqual([true, 'answered']);
  });

  test('after a power loss only when the machine is back, and gets a message', async () => {
    const { ends } = await calls({}, dies('lose-all'));
    expect(ends.filter(({ end }) => end !== 'answered')).toMatchObject([
      { end: 'timed out', tookUs: 220 * ms },
    ]);
    expect(ends.at(-1)!.end).toBe('answered');
  });

  test('with the odds of `reset`', async () => {
    const { ends, world } = await calls({ reset: [1, 10] }, () => {});
    const failed = ends.filter(({ end }) => end === 'timed out');
    expect(world.network.counters.resets).toBeGreaterThanOrEqual(failed.length);
    expectRate(failed.length, [1, 10], ends.length * 2 - failed.length);
  });

  test('and everything in transit on it is lost', async () => {
    for (const seed of ['1', '2', '3', '4', '5']) {
      const timesUs: number[] = [];
      const program = (host: LooseHost) => {
        host.on('tick', (number) => void timesUs.push(number));
        if (host.id !== 'n1') return;
        for (const number of all) host.clock.after(20 + number, () => host.send('n2', 'tick', number));
      };
      const world = worldOf({
        servers: serversOf(2, program),
        network: {
          latency: { dist: 'uniform', minUs: 1 * ms, maxUs: 50 * ms },
          transport: 'stream',
          reset: [1, 100],
        },
        seed,
      });
      await run(world);
      const { resets, severed } = world.network.counters;
      expect([timesUs.length < 400, severed > 0]).toEqual([true, true]);
      // Each reset causes one gap at most.
      const gaps = timesUs.filter((number, index) => index > 0 && number !== timesUs[index - 1]! + 1);
      expect(gaps.length).toBeLessThanOrEqual(resets);
      // Packets of the next connection may overtake them, but none arrives twice.
      expect(new Set(timesUs).size).toBe(timesUs.length);
    }
  });
});

describe('a world with streams and faults', () => {
  async function busy(seed: string, record: boolean) {
    const { observer, trace } = recorder();
    const program = async (host: LooseHost) => {
      host.on('ask', ({ number }) => ({ number }));
      host.on('note', () => {});
      for (let number = 0; ; number += 1) {
        const to = host.peers[host.random.below(4, 'peer')]!;
        host.send(to, 'note', { number });
        await host.call(to, 'ask', { number }, { timeoutMs: 300 }).catch(() => {});
        await host.clock.sleep(5);
      }
    };
    const world = worldOf({
      seed,
      servers: serversOf(4, program),
      network: {
        transport: 'stream',
        loss: [1, 50],
        reset: [1, 200],
        corrupt: [1, 100],
        bandwidth: { bytesPerSecond: 50_000, queueBytes: 1_000 },
      },
      limits: { virtualUs: 5 * seconds },
      ...(record && { observer, choices: { record } }),
    });
    const kinds = ['partition', 'packet', 'hold', 'bandwidth', 'kill', 'pause'] as const;
    const nemesis = {
      faults: kinds.map((kind) => ({ kind, weight: 1 })),
      every: { dist: 'exponential', meanUs: 200 * ms },
      lasts: { dist: 'exponential', meanUs: 200 * ms },
      targets: ['one', 'minority'],
      down: 'none',
    } as const;
    const faults = new Faults(world);
    new Nemesis(world, faults, nemesis, 4 * seconds).start();
    world.at(4 * seconds, () => faults.heal(world.machines.slice(0, 3)));
    await run(world);
    return {
      fingerprint: world.fingerprint.hex(),
      counters: world.network.counters,
      tape: world.choices.tape(),
      trace,
    };
  }

  test('depends on its seed only, recorded or not', async () => {
    const first = await busy('1', false);
    const again = await busy('1', true);
    expect([again.fingerprint, again.counters]).toEqual([first.fingerprint, first.counters]);
    expect((await busy('2', false)).fingerprint).not.toBe(first.fingerprint);
    for (const [name, count] of Object.entries(first.counters)) {
      if (['duplicated', 'dropped', 'overflowed'].includes(name)) expect([name, count]).toEqual([name, 0]);
    }
    // Packets to a host that is down are rare. Everything else occurs within a few runs.
    const rare = ['duplicated', 'dropped', 'overflowed', 'unanswered'];
    const zerosIn = ({ counters }: typeof first) =>
      Object.entries(counters).flatMap(([name, count]) =>
        count === 0 && !rare.includes(name) ? [name] : [],
      );
    let missing = zerosIn(first);
    for (let seed = 2; seed <= 6 && missing.length > 0; seed += 1) {
      const zeros = zerosIn(await busy(String(seed), false));
      missing = missing.filter((name) => zeros.includes(name));
    }
    expect(missing).toEqual([]);
    for (const { event, cause } of again.trace) expect(cause).toBeLessThan(Math.max(event, 0));
  });
});
