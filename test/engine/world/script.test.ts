import { describe, expect, test } from 'vitest';
import type { HostId } from '../../../protocols/host.ts';
import { chooseCore } from '../../../sim/engine/world/faults/core.ts';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import { FaultScript } from '../../../sim/engine/world/faults/script.ts';
import type { TimedFault } from '../../../sim/engine/world/spec.ts';
import { idle, type LooseHost, ms, run, seconds, serversOf, worldOf } from './fixture.ts';

const pause = { kind: 'pause', targets: ['n2'] } as const;

/** When a scripted fault starts in a world whose n1 becomes leader about every 300 ms. */
async function starts(line: Omit<TimedFault, 'fault'>, seed = 'test') {
  const elected = async (host: LooseHost) => {
    let isLeader = false;
    host.expose(() => ({ role: isLeader ? 'leader' : 'follower', term: 7 }));
    while (host.clock.elapsed() < 2_000) {
      await host.clock.sleep(300);
      isLeader = true;
      host.log('leader elected');
      await host.clock.sleep(10);
      isLeader = false;
    }
  };
  const chatter = async (host: LooseHost) => {
    while (host.clock.elapsed() < 3_000) await host.clock.sleep(5);
  };
  const world = worldOf({ servers: { n1: elected, n2: chatter }, seed });
  const faults = new Faults(world);
  const script = new FaultScript(world, faults, [{ forUs: 20 * ms, ...line, fault: pause }], 2 * seconds);
  script.start();
  await run(world);
  return { atMs: faults.started.map(({ line }) => line.atUs / ms), idle: script.idle() };
}

describe('a fault of a script', () => {
  test('starts once at `atUs`', async () => {
    expect(await starts({ atUs: 500 * ms })).toEqual({ atMs: [500], idle: undefined });
  });

  test('starts again and again with `every`, until the safety phase ends', async () => {
    const every = { dist: 'constant', valueUs: 400 * ms } as const;
    expect((await starts({ every })).atMs).toEqual([400, 800, 1200, 1600]);
    expect((await starts({ every, atUs: 100 * ms })).atMs).toEqual([100, 500, 900, 1300, 1700]);
    expect((await starts({ every, times: 2 })).atMs).toEqual([400, 800]);
  });

  test('starts at random intervals with `every`', async () => {
    const every = { dist: 'uniform', minUs: 10 * ms, maxUs: 500 * ms } as const;
    const [left, again, right] = [
      await starts({ every }),
      await starts({ every }),
      await starts({ every }, 'other'),
    ];
    expect(left).toEqual(again);
    expect(left.atMs).not.toEqual(right.atMs);
  });

  test('lets time pass even if `every` is 0', async () => {
    expect(
      (await starts({ every: { dist: 'constant', valueUs: 0 }, atUs: 500 * ms, times: 3 })).atMs.length,
    ).toBe(3);
  });

  test('waits for an event that a program logs, once by default', async () => {
    const when = { event: 'leader elected' } as const;
    const [first] = (await starts({ when })).atMs;
    expect(first).toBeGreaterThan(300);
    expect((await starts({ when })).atMs.length).toBe(1);
    expect((await starts({ when, times: 3 })).atMs.length).toBe(3);
    // A fault starts a microsecond after its trigger at the earliest.
    expect((await starts({ when, afterUs: 50 * ms })).atMs[0]).toBeCloseTo(first! - 0.001 + 50, 6);
    expect((await starts({ when, atUs: 700 * ms })).atMs[0]).toBeGreaterThan(900);
  });

  test('waits for an event of the world, on one host or on any', async () => {
    // Only a machine that has booted can be paused.
    const late = { afterUs: 20 * ms, times: 9 };
    expect((await starts({ ...late, when: { event: 'boot', host: 'n2' } })).atMs.length).toBe(1);
    expect((await starts({ ...late, when: { event: 'boot' } })).atMs.length).toBe(2);
  });

  test('waits for the moment at which a host begins to expose a state', async () => {
    const { atMs } = await starts({ when: { state: { role: 'leader', term: 7 } }, times: 100 });
    expect(atMs.length).toBe(6);
    expect((await starts({ when: { state: { role: 'leader', term: 8 } } })).atMs).toEqual([]);
    expect((await starts({ when: { state: { role: 'leader' }, host: 'n2' } })).atMs).toEqual([]);
  });

  test('is reported if it had no effect, with the trigger that it waited for', async () => {
    const event = { event: 'never' };
    const state = { state: { role: 'king' }, host: 'n1' };
    const common = { number: 1, kind: 'pause' };
    expect((await starts({ when: event })).idle).toEqual({ ...common, awaited: event });
    expect((await starts({ when: state })).idle).toEqual({ ...common, awaited: state });
    expect((await starts({ atUs: 500 * ms, forUs: 1 })).idle).toEqual(common);
  });
});

describe('the recovery core', () => {
  const world = (seed: string, size = 5) =>
    worldOf({ servers: serversOf(size, idle), clients: { c1: idle, c2: idle }, seed });
  const ids = (seed: string, core: 'majority' | 'all' | readonly HostId[] = 'majority', size = 5) =>
    chooseCore(world(seed, size), core).map(({ id }) => id);

  test('is a random majority of the servers, and all clients', () => {
    const cores = Array.from({ length: 200 }, (_, seed) => ids(String(seed)));
    for (const core of cores) expect(core).toEqual([...core.slice(0, 3).sort(), 'c1', 'c2']);
    expect(new Set(cores.map(String)).size).toBe(10);
    expect(ids('1', 'majority', 4).length).toBe(3 + 2);
  });

  test('can be all servers, or named ones', () => {
    expect(ids('1', 'all')).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'c1', 'c2']);
    expect(ids('1', ['n4', 'n2'])).toEqual(['n4', 'n2', 'c1', 'c2']);
  });

  test('is healed, and everything else stays broken', async () => {
    const heard = new Set<string>();
    const chatter = async (host: LooseHost) => {
      host.on('tick', (_, from) => void (world.nowUs > 600 * ms && heard.add(`${from}>${host.id}`)));
      while (host.clock.elapsed() < 1_000) {
        for (const id of host.peers) if (id !== host.id) host.send(id, 'tick', null);
        await host.clock.sleep(10);
      }
    };
    const world = worldOf({ servers: serversOf(5, chatter) });
    const faults = new Faults(world);
    const start = (fault: Parameters<Faults['start']>[0]) =>
      faults.start(fault, { label: `fault ${faults.started.length}`, forUs: 500 * ms });
    world.at(100 * ms, () => {
      start({
        kind: 'partition',
        shape: 'groups',
        groups: [
          ['n1', 'n4'],
          ['n2', 'n3', 'n5'],
        ],
      });
      start({ kind: 'kill', targets: ['n2', 'n5'], storage: 'keep' });
      start({ kind: 'pause', targets: ['n3'] });
    });
    world.at(400 * ms, () => faults.heal(['n1', 'n2', 'n3'].map((id) => world.machine(id))));
    await run(world);
    const core = ['n1>n2', 'n1>n3', 'n2>n1', 'n2>n3', 'n3>n1', 'n3>n2'];
    // n4 still reaches n1 only, and n5 stays down although its fault was to end.
    expect([...heard].sort()).toEqual([...core, 'n1>n4', 'n4>n1'].sort());
    expect(world.machine('n5').up).toBe(false);
  });
});

describe('buggify', () => {
  /** How often a site fires if it is reached 200 times. */
  async function fired(seed: string, buggify?: { active: [number, number]; fires: [number, number] }) {
    const answers: boolean[] = [];
    const world = worldOf({
      servers: {
        n1: (host) => {
          for (let i = 0; i < 200; i += 1) answers.push(host.buggify('site'));
        },
      },
      seed,
      ...(buggify && { buggify }),
    });
    await run(world);
    return answers.filter((yes) => yes).length;
  }

  test('a site is active in some runs, and fires some of the times there', async () => {
    const odds = { active: [1, 4], fires: [1, 4] } as { active: [number, number]; fires: [number, number] };
    const yes = await Promise.all(Array.from({ length: 80 }, (_, seed) => fired(String(seed), odds)));
    const active = yes.filter((count) => count > 0);
    expect(active.length).toBeGreaterThan(8);
    expect(active.length).toBeLessThan(40);
    for (const count of active) {
      expect(count).toBeGreaterThan(20);
      expect(count).toBeLessThan(90);
    }
  });

  test('never fires by default', async () => {
    expect(await fired('1')).toBe(0);
    expect(await fired('1', { active: [1, 1], fires: [1, 1] })).toBe(200);
  });
});
