import { describe, expect, test } from 'vitest';
import { idle, type LooseHost, ms, play, recorder, run, seconds, worldOf } from '../fixture.ts';

const constant = (valueUs: number) => ({ dist: 'constant' as const, valueUs });
const network = { latency: constant(10 * ms) };
const disk = { read: constant(1 * ms), write: constant(1 * ms), sync: constant(1 * ms) };

describe('a kill in the middle of a turn', () => {
  /** Kills n1 after some of the effects of one turn. Returns the effects that others noticed, and what n1 did after. */
  async function turn(effects: number): Promise<{ noticed: string[]; after: string[] }> {
    const noticed: string[] = [];
    const after: string[] = [];
    const n1 = (host: LooseHost) => {
      if (world.machine('n1').boots > 1) return;
      host.clock.after(20, async () => {
        world.machine('n1').killAfter(effects);
        host.send('n2', 'one', null);
        void host.disk.write('file', 0, new Uint8Array([1]));
        void host.disk.sync('file');
        host.call('n2', 'four', null, { timeoutMs: 50 }).then(
          () => after.push('call answered'),
          () => after.push('call failed'),
        );
        void host.disk.rename('file', 'renamed');
        host.send('n2', 'six', null);
        host.clock.after(1, () => after.push('timer'));
        await host.disk.syncNames();
        after.push('names synced');
        await host.clock.sleep(1);
        after.push('slept');
      });
    };
    const n2 = (host: LooseHost) => {
      for (const kind of ['one', 'four', 'six']) host.on(kind, () => void noticed.push(kind));
    };
    const world = worldOf({ servers: { n1, n2 }, network, disk, ties: 'fifo' });
    world.at(20 * ms + 10 * ms, () => {
      const [name] = world.machine('n1').files.list('');
      if (name !== undefined) noticed.push(name);
    });
    await run(world);
    return { noticed: noticed.sort(), after };
  }

  test.each([0, 1, 2, 3, 4, 5, 6])('after %d effects: the later effects do not happen', async (effects) => {
    const { noticed } = await turn(effects);
    const messages = noticed.filter((what) => what !== 'file' && what !== 'renamed');
    expect(messages).toEqual(
      ['one', 'four', 'six'].slice(0, [1, 4, 6].filter((at) => at <= effects).length).sort(),
    );
    // Unsynced names survive at random, but not those that were never created.
    if (effects < 2) expect(noticed).not.toContain('file');
    if (effects < 5) expect(noticed).not.toContain('renamed');
  });

  test.each([0, 1, 2, 3, 4, 5, 6])(
    'after %d effects: no promise settles and no timer fires',
    async (effects) => {
      expect((await turn(effects)).after).toEqual([]);
    },
  );

  test('does not happen if the program has fewer effects', async () => {
    const { noticed, after } = await turn(100);
    expect(noticed).toEqual(['four', 'one', 'renamed', 'six']);
    expect(after.sort()).toEqual(['call answered', 'names synced', 'slept', 'timer']);
  });
});

test('code that runs on after a kill has no effect', async () => {
  const noticed: string[] = [];
  const n1 = (host: LooseHost) => {
    if (world.machine('n1').boots > 1) return;
    host.clock.after(20, async () => {
      world.machine('n1').kill('keep');
      host.send('n2', 'ping', null);
      host.log('after the kill');
      const timer = host.clock.after(1, () => noticed.push('timer'));
      timer.cancel();
      void host.call('n2', 'ping', null, { timeoutMs: 10 }).finally(() => noticed.push('call'));
      void host.disk.write('file', 0, new Uint8Array(1)).finally(() => noticed.push('write'));
      void host.disk.read('file', 0, 1).finally(() => noticed.push('read'));
      void host.clock.sleep(1).finally(() => noticed.push('sleep'));
      await null;
      throw new Error('after the kill');
    });
  };
  const { observer, trace, errors } = recorder();
  const servers = { n1, n2: (host: LooseHost) => host.on('ping', () => void noticed.push('ping')) };
  const world = worldOf({ servers, network, disk, observer });
  world.at(40 * ms, () => world.restart(world.machine('n1')));
  await run(world);
  expect(noticed).toEqual([]);
  expect(errors).toEqual([]);
  expect(trace.filter(({ type }) => type === 'log' || type === 'disk')).toEqual([]);
  expect(world.machine('n1').files.list('')).toEqual([]);
});

test('events for a dead incarnation do not reach the next one', async () => {
  const log: string[] = [];
  const n1 = (host: LooseHost) => {
    const boots = world.machine('n1').boots;
    log.push(`boot ${boots}`);
    host.clock.after(30, () => log.push(`timer of ${boots}`));
    if (boots > 1) return;
    host.clock.after(15, () => {
      const abort = new AbortController();
      const settled = () => log.push('call settled');
      host.call('n2', 'ping', null, { timeoutMs: 15, signal: abort.signal }).then(settled, settled);
      void host.disk.sync('file').then(() => log.push('synced'));
      world.at(world.nowUs + 2 * ms, () => {
        world.machine('n1').kill('keep');
        world.restart(world.machine('n1'));
      });
      world.at(world.nowUs + 5 * ms, () => abort.abort());
    });
  };
  const servers = { n1, n2: (host: LooseHost) => host.on('ping', () => null) };
  const world = worldOf({ servers, network, disk: { sync: constant(12 * ms) } });
  await run(world);
  expect(log).toEqual(['boot 1', 'boot 2', 'timer of 2']);
});

test('a kill can lose what was not synced, but not with `keep`', async () => {
  const sizes: Record<string, Set<number>> = { keep: new Set(), 'lose-unsynced': new Set() };
  for (const storage of ['keep', 'lose-unsynced'] as const) {
    for (let seed = 0; seed < 20; seed += 1) {
      const world = worldOf({
        seed: String(seed),
        servers: { n1: (host) => void host.disk.write('file', 0, new Uint8Array(7)) },
      });
      world.at(20 * ms, () => void world.machine('n1').kill(storage));
      await run(world);
      sizes[storage]!.add(world.machine('n1').files.size('file'));
    }
  }
  expect([...sizes.keep!]).toEqual([7]);
  expect([...sizes['lose-unsynced']!].sort()).toEqual([0, 7]);
});

describe('a paused machine', () => {
  test('runs no code, then handles its timers in order and each sender in order; its clocks go on', async () => {
    const log: string[] = [];
    const n1 = (host: LooseHost) => {
      const note = (what: string) => log.push(`${what} at ${Math.round(host.clock.elapsed())}`);
      host.on('tick', (number) => void note(`tick ${number}`));
      for (const at of [30, 50, 70, 110]) host.clock.after(at - world.nowUs / ms, () => note(`timer ${at}`));
    };
    const n2 = async (host: LooseHost) => {
      await host.clock.sleep(25 - world.nowUs / ms);
      for (let number = 0; number < 10; number += 1) {
        host.send('n1', 'tick', number);
        await host.clock.sleep(10);
      }
    };
    const world = worldOf({ servers: { n1, n2 }, network });
    world.at(40 * ms, () => world.machine('n1').pause());
    world.at(100 * ms, () => world.machine('n1').resume());
    await run(world);
    expect(log.filter((line) => line.startsWith('timer'))).toEqual([
      'timer 30 at 30',
      'timer 50 at 100',
      'timer 70 at 100',
      'timer 110 at 110',
    ]);
    expect(log.filter((line) => line.startsWith('tick'))).toEqual([
      'tick 0 at 35',
      'tick 1 at 100',
      'tick 2 at 100',
      'tick 3 at 100',
      'tick 4 at 100',
      'tick 5 at 100',
      'tick 6 at 100',
      'tick 7 at 105',
      'tick 8 at 115',
      'tick 9 at 125',
    ]);
    expect(world.machine('n1').eventsHeld).toBe(8);
  });

  test('does not fire a timer that is cancelled when it resumes', async () => {
    const log: string[] = [];
    const n1 = (host: LooseHost) => {
      host.clock.after(30, () => {
        log.push('first');
        second.cancel();
      });
      const second = host.clock.after(40, () => log.push('second'));
    };
    const world = worldOf({ servers: { n1 } });
    world.at(20 * ms, () => world.machine('n1').pause());
    world.at(100 * ms, () => world.machine('n1').resume());
    await run(world);
    expect(log).toEqual(['first']);
  });

  test('handles a reply that came before the timeout first', async () => {
    const log: string[] = [];
    const n1 = async (host: LooseHost) => {
      await host.clock.sleep(20);
      log.push(await host.call('n2', 'ping', null, { timeoutMs: 40 }));
    };
    const { observer, errors } = recorder();
    const servers = { n1, n2: (host: LooseHost) => host.on('ping', () => 'pong') };
    const world = worldOf({ servers, network, observer });
    world.at(35 * ms, () => world.machine('n1').pause());
    world.at(200 * ms, () => world.machine('n1').resume());
    await run(world);
    expect(log).toEqual(['pong']);
    expect(errors).toEqual([]);
  });

  test('can be killed, and is not paused after the next boot', async () => {
    const log: string[] = [];
    const n1 = (host: LooseHost) => {
      const boots = world.machine('n1').boots;
      host.clock.after(30, () => log.push(`timer of ${boots}`));
    };
    const world = worldOf({ servers: { n1 } });
    world.at(20 * ms, () => world.machine('n1').pause());
    world.at(60 * ms, () => void world.machine('n1').kill('keep'));
    world.at(70 * ms, () => world.restart(world.machine('n1')));
    await run(world);
    expect(log).toEqual(['timer of 2']);
    expect(world.machine('n1').paused).toBe(false);
  });
});

describe('a graceful stop', () => {
  test('runs the tasks in reverse order despite errors, and keeps the disk', async () => {
    const log: string[] = [];
    const n1 = (host: LooseHost) => {
      host.onStop(async () => {
        await host.disk.write('file', 0, new Uint8Array(3));
        log.push('first');
      });
      host.onStop(() => {
        throw new Error('cannot stop');
      });
      host.onStop(() => void log.push('third'));
    };
    const { observer, errors } = recorder();
    const world = worldOf({ servers: { n1 }, observer });
    world.at(20 * ms, () => void world.machine('n1').stop());
    await run(world);
    expect(log).toEqual(['third', 'first']);
    expect(errors).toEqual([{ host: 'n1', error: new Error('cannot stop') }]);
    expect(world.machine('n1').up).toBe(false);
    expect(world.machine('n1').files.size('file')).toBe(3);
  });

  test('ends when the machine is killed', async () => {
    let isOver = false;
    const n1 = (host: LooseHost) => host.onStop(() => host.clock.sleep(50));
    const world = worldOf({ servers: { n1 } });
    world.at(20 * ms, () => {
      void world
        .machine('n1')
        .stop()
        .then(() => {
          isOver = true;
        });
    });
    world.at(30 * ms, () => void world.machine('n1').kill('keep'));
    await run(world);
    expect(isOver).toBe(true);
  });

  test('does nothing if the machine is down', async () => {
    const world = worldOf({ servers: { n1: idle } });
    world.at(20 * ms, () => void world.machine('n1').kill('keep'));
    world.at(30 * ms, () => void world.machine('n1').stop());
    expect(await run(world)).toEqual({ reason: 'quiet' });
    expect(world.machine('n1').kills).toBe(1);
  });
});

describe('a machine that is down', () => {
  test('refuses calls, resets them or never replies', async () => {
    const answers = new Set<string>();
    const n1 = async (host: LooseHost) => {
      await host.clock.sleep(20);
      for (let i = 0; i < 50; i += 1) {
        const startMs = host.clock.elapsed();
        await host.call('n2', 'ping', null, { timeoutMs: 100 }).catch((error) => {
          const isLate = host.clock.elapsed() - startMs >= 100;
          answers.add(isLate ? 'no reply' : error.name);
        });
      }
    };
    const world = worldOf({ servers: { n1, n2: idle } });
    world.at(15 * ms, () => void world.machine('n2').kill('keep'));
    await run(world);
    expect([...answers].sort()).toEqual(['Refused', 'TimedOut', 'no reply']);
    expect(world.network.counters.unanswered).toBe(50);
  });

  test('does not refuse a request that was duplicated', async () => {
    const names = new Set<string>();
    const n1 = async (host: LooseHost) => {
      await host.clock.sleep(20);
      for (let i = 0; i < 50; i += 1) {
        await host.call('n2', 'ping', null, { timeoutMs: 100 }).catch((error) => names.add(error.name));
      }
    };
    const world = worldOf({ servers: { n1, n2: idle }, network: { duplicate: [1, 1] } });
    world.at(15 * ms, () => void world.machine('n2').kill('keep'));
    await run(world);
    expect([...names]).toEqual(['TimedOut']);
  });

  test('boots once, even after several requests', async () => {
    let boots = 0;
    const n1 = () => {
      boots += 1;
    };
    const world = worldOf({ servers: { n1 } });
    world.at(20 * ms, () => {
      world.machine('n1').kill('keep');
      for (let i = 0; i < 3; i += 1) world.restart(world.machine('n1'));
    });
    await run(world);
    expect(boots).toBe(2);
    expect(world.machine('n1').boots).toBe(2);
  });
});

test('uncaught errors are reported from the program, timers and rejections', async () => {
  const { observer, errors } = recorder();
  await play({
    observer,
    ties: 'fifo',
    servers: {
      n1: () => {
        throw new Error('in the boot');
      },
      n2: async (host) => {
        await host.clock.sleep(20);
        throw new Error('in the program');
      },
      n3: (host) =>
        void host.clock.after(30, () => {
          throw new Error('in a timer');
        }),
      n4: (host) => void host.clock.after(40, () => void Promise.reject(new Error('in a promise'))),
    },
  });
  expect(errors).toEqual([
    { host: 'n1', error: new Error('in the boot') },
    { host: 'n2', error: new Error('in the program') },
    { host: 'n3', error: new Error('in a timer') },
    { host: 'n4', error: new Error('in a promise') },
  ]);
});

test('the skew limits the error of wall clocks, and does not affect monotonic clocks', async () => {
  const offsets: number[] = [];
  for (let seed = 0; seed < 40; seed += 1) {
    const world = worldOf({
      seed: String(seed),
      skewUs: 500 * ms,
      limits: { virtualUs: 1 * seconds },
      servers: {
        n1: (host) => {
          offsets.push(Math.round((host.clock.now() - Date.UTC(2026, 0, 1) - world.nowUs / ms) * ms));
          expect(host.clock.elapsed()).toBe(world.nowUs / ms);
        },
      },
    });
    await run(world);
  }
  expect(Math.max(...offsets)).toBeLessThanOrEqual(500 * ms);
  expect(Math.min(...offsets)).toBeGreaterThanOrEqual(-500 * ms);
  expect(Math.max(...offsets)).toBeGreaterThan(300 * ms);
  expect(Math.min(...offsets)).toBeLessThan(-300 * ms);
});
