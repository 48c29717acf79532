import { describe, expect, test } from 'vitest';
import { EventKinds } from '../../../sim/engine/search/nemesis/event-kinds.ts';
import { idle, type LooseHost, ms, run, seconds, worldOf } from '../world/fixture.ts';

/** Many messages of one kind, and once a second a message of another kind, a log event, a change of state and a rename. */
async function server(host: LooseHost): Promise<void> {
  let term = 0;
  host.expose(() => ({ term }));
  host.on('frequent', idle);
  host.on('rare', idle);
  for (let turn = 1; ; turn += 1) {
    host.send('n1', 'frequent', turn);
    await host.clock.sleep(2);
    if (turn % 500 === 0) host.send('n1', 'rare', turn);
    if (turn % 500 === 100) host.log('elected');
    if (turn % 500 === 200) term += 1;
    if (turn % 500 !== 300) continue;
    await host.disk.write('draft', 0, new Uint8Array(1));
    await host.disk.rename('draft', 'file');
  }
}

/** Waits for many events, then returns the shares that came within 10 ms and later. */
async function shareOfSoon(wait: 'afterEvent' | 'beforeEffect') {
  const world = worldOf({ servers: { n1: server }, limits: { virtualUs: 5 * seconds } });
  const events = new EventKinds(world);
  const counts = { soon: 0, later: 0 };
  const total = 2000;
  world.at(2 * seconds + 100 * ms, () => {
    for (let number = 0; number < total; number += 1) {
      events[wait](world.choices.stream('test'), ({ machine }) => {
        expect(machine.id).toBe('n1');
        counts[world.nowUs < 2 * seconds + 110 * ms ? 'soon' : 'later'] += 1;
      });
    }
  });
  await run(world);
  return { soon: counts.soon / total, later: counts.later / total };
}

test('a rare kind of event is as likely to be chosen as a frequent one', async () => {
  // Two kinds of messages, a log event, a change of state, and the boot, which does not happen again.
  const { soon, later } = await shareOfSoon('afterEvent');
  expect(soon).toBeCloseTo(1 / 5, 1);
  expect(later).toBeCloseTo(3 / 5, 1);
});

test('a rare kind of effect is as likely to be chosen as a frequent one', async () => {
  // Two kinds of messages, writing and renaming.
  const { soon, later } = await shareOfSoon('beforeEffect');
  expect(soon).toBeCloseTo(1 / 4, 1);
  expect(later).toBeCloseTo(3 / 4, 1);
});

test('a message is sent before sync if it leaves before the disk has everything', async () => {
  const sendsEarly = async (host: LooseHost) => {
    host.on('stored', idle);
    host.on('storing', idle);
    for (let turn = 0; ; turn += 1) {
      await host.disk.write('file', turn, new Uint8Array(1));
      host.send('n1', 'storing', turn);
      await host.disk.sync('file');
      await host.disk.syncNames();
      host.send('n1', 'stored', turn);
      await host.clock.sleep(10);
    }
  };
  const world = worldOf({ servers: { n1: sendsEarly }, limits: { virtualUs: 2 * seconds } });
  const events = new EventKinds(world);
  const dirty: boolean[] = [];
  world.at(1 * seconds, () => {
    const random = world.choices.stream('test');
    expect(events.atSendBeforeSync(random, [], () => {})).toBe(false);
    for (let number = 0; number < 20; number += 1) {
      events.atSendBeforeSync(random, world.machines, ({ machine }) => dirty.push(machine.files.hasUnsynced));
    }
  });
  await run(world);
  expect(dirty).toEqual(Array.from({ length: 20 }, () => true));
});

describe('an early answer', () => {
  /** Stores each value once. `shortcut` decides whether to wait for the disk. */
  const serverWith = (shortcut: 'none' | 'for repeated requests' | 'always') => async (host: LooseHost) => {
    const stored = new Set<unknown>();
    let end = 0;
    host.on('store', async (value) => {
      const isRepeated = stored.has(value);
      stored.add(value);
      const written = isRepeated ? undefined : host.disk.write('file', end++, new Uint8Array(1));
      if (shortcut === 'always' || (shortcut === 'for repeated requests' && isRepeated)) return null;
      await written;
      await host.disk.sync('file');
      await host.disk.syncNames();
      return null;
    });
  };
  const client = async (host: LooseHost) => {
    for (let value = 0; ; value += 1) {
      const ask = () => host.call('n1', 'store', value, { timeoutMs: 100 }).catch(() => null);
      const first = ask();
      await host.clock.sleep(0.01);
      await Promise.all([first, ask()]);
    }
  };

  test.each([
    ['none', 0],
    ['for repeated requests', 1],
    ['always', 1],
  ] as const)('does not wait for the disk; shortcut: %s', async (shortcut, expected) => {
    const world = worldOf({
      servers: { n1: serverWith(shortcut) },
      clients: { c1: client },
      disk: { sync: { dist: 'constant', valueUs: 20 * ms } },
      limits: { virtualUs: 2 * seconds },
    });
    const events = new EventKinds(world);
    const dirty: boolean[] = [];
    world.at(1 * seconds, () => {
      events.afterEarlyAnswer(world.serverMachines, (host) => dirty.push(host.files.hasUnsynced));
    });
    await run(world);
    expect(dirty).toEqual(Array.from({ length: expected }, () => true));
  });
});

test('a replacement is a rename on one of the given hosts', async () => {
  const world = worldOf({ servers: { n1: server, n2: idle }, limits: { virtualUs: 3 * seconds } });
  const events = new EventKinds(world);
  const at: number[] = [];
  world.at(1 * seconds, () => {
    events.atReplacement([world.machine('n2')], () => expect.unreachable());
    events.atReplacement(world.serverMachines, ({ machine }) => {
      expect(machine.id).toBe('n1');
      at.push(world.nowUs);
    });
  });
  await run(world);
  expect(at).toHaveLength(1);
});
