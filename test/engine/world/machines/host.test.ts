import { describe, expect, test } from 'vitest';
import { Refused } from '../../../../protocols/host.ts';
import { idle, type LooseHost, ms, play, recorder, run, worldOf } from '../fixture.ts';

const constant = (valueUs: number) => ({ dist: 'constant' as const, valueUs });
const network = { latency: constant(10 * ms) };

/** Makes n1 call n2. `outcome` is the reply or the error; `atMs` is how long it took. */
async function outcome(
  serve: (host: LooseHost) => void,
  call: (host: LooseHost) => Promise<unknown> = (host) => host.call('n2', 'ping', 'ask', { timeoutMs: 100 }),
) {
  let settled: unknown;
  let atMs = 0;
  const { observer, errors } = recorder();
  const n1 = async (host: LooseHost) => {
    await host.clock.sleep(20 - host.clock.elapsed());
    settled = await call(host).catch((error: unknown) => error);
    atMs = host.clock.elapsed() - 20;
  };
  await play({ servers: { n1, n2: serve }, network, observer });
  return { outcome: settled, errors, atMs };
}

describe('a call', () => {
  test('returns the reply of the handler after one round trip', async () => {
    const on = (host: LooseHost) => host.on('ping', (ask, from) => `${ask} of ${from}`);
    expect(await outcome(on)).toEqual({ outcome: 'ask of n1', errors: [], atMs: 20 });
  });

  test('waits for an async handler, and returns null if it returns nothing', async () => {
    const on = (host: LooseHost) =>
      host.on('ping', async () => {
        await host.clock.sleep(7);
      });
    expect(await outcome(on)).toEqual({ outcome: null, errors: [], atMs: 27 });
  });

  test('is refused if there is no handler', async () => {
    expect(await outcome(idle)).toMatchObject({ outcome: { name: 'Refused' }, atMs: 20 });
  });

  test('is refused if there is no such host', async () => {
    const call = (host: LooseHost) => host.call('n9', 'ping', null, { timeoutMs: 100 });
    expect(await outcome(idle, call)).toMatchObject({ outcome: { name: 'Refused' }, atMs: 0 });
  });

  test('is refused if the handler throws Refused', async () => {
    for (const on of [
      (host: LooseHost) =>
        host.on('ping', () => {
          throw new Refused('not today');
        }),
      (host: LooseHost) =>
        host.on('ping', async () => {
          throw new Refused('not today');
        }),
    ]) {
      expect(await outcome(on)).toMatchObject({ outcome: new Refused('not today'), errors: [] });
    }
  });

  test('times out early if the handler throws anything else, which is an uncaught error', async () => {
    const on = (host: LooseHost) =>
      host.on('ping', () => {
        throw new Error('a bug');
      });
    expect(await outcome(on)).toMatchObject({
      outcome: { name: 'TimedOut' },
      errors: [{ host: 'n2', error: new Error('a bug') }],
      atMs: 20,
    });
  });

  test('times out early if the handler does not catch the refusal of another call', async () => {
    const on = (host: LooseHost) => host.on('ping', () => host.call('n9', 'x', null, { timeoutMs: 1 }));
    expect(await outcome(on)).toMatchObject({ outcome: { name: 'TimedOut' }, errors: [], atMs: 20 });
  });

  test('times out early if the reply is not a message', async () => {
    const on = (host: LooseHost) => host.on('ping', () => ({ at: new Date(0) }));
    expect(await outcome(on)).toMatchObject({
      outcome: { name: 'TimedOut' },
      errors: [{ host: 'n2', error: expect.any(TypeError) }],
      atMs: 20,
    });
  });

  test('with `undefined` in its reply is reported with the handler, its line and the field', async () => {
    const on = (host: LooseHost) => host.on('ping', async () => ({ value: undefined }));
    const { message, stack } = (await outcome(on)).errors[0]!.error as Error;
    expect(message).toMatch(/handler for 'ping'.*reply\.value is undefined/);
    expect(stack!.split('\n')[1]).toMatch(/host\.test\.ts:\d+:\d+/);
  });

  test('times out after `timeoutMs`', async () => {
    const on = (host: LooseHost) => host.on('ping', () => host.clock.sleep(1_000));
    expect(await outcome(on)).toMatchObject({
      outcome: { name: 'TimedOut' },
      atMs: 100,
    });
  });

  test('times out when its signal is aborted', async () => {
    const on = (host: LooseHost) => host.on('ping', () => 'pong');
    const abortAfter = (afterMs: number) => (host: LooseHost) => {
      const abort = new AbortController();
      if (afterMs === 0) abort.abort();
      else host.clock.after(afterMs, () => abort.abort());
      return host.call('n2', 'ping', null, { timeoutMs: 100, signal: abort.signal });
    };
    expect(await outcome(on, abortAfter(0))).toMatchObject({
      outcome: { name: 'TimedOut' },
      atMs: 0,
    });
    expect(await outcome(on, abortAfter(5))).toMatchObject({
      outcome: { name: 'TimedOut' },
      atMs: 5,
    });
    expect(await outcome(on, abortAfter(30))).toMatchObject({ outcome: 'pong', atMs: 20 });
  });

  test('runs its handler twice if it arrives twice, and returns the first reply', async () => {
    const served: number[] = [];
    const answers: number[] = [];
    const { observer, errors } = recorder();
    const n1 = async (host: LooseHost) => {
      await host.clock.sleep(20);
      for (let i = 0; i < 20; i += 1) answers.push(await host.call('n2', 'next', null, { timeoutMs: 500 }));
    };
    const n2 = (host: LooseHost) =>
      host.on('next', () => {
        served.push(served.length);
        return served.length - 1;
      });
    let turns = 0;
    const turn = ({ id }: { id: string }) => {
      if (id === 'n1') turns += 1;
    };
    await play({ servers: { n1, n2 }, network: { duplicate: [1, 1] }, observer: { ...observer, turn } });
    expect(served).toHaveLength(40);
    // The boot, the sleep and the first reply to each call. Second replies run no code.
    expect(turns).toBe(22);
    expect(answers).toHaveLength(20);
    // Either copy may be the first to be answered, and the other may arrive after the next request.
    expect(answers).toEqual([...new Set(answers)].sort((left, right) => left - right));
    expect(errors).toEqual([]);
  });

  test('removes its timeout and its abort listener', async () => {
    const abort = new AbortController();
    const listeners = { added: 0, removed: 0 };
    const signal = new Proxy(abort.signal, {
      get(target, key) {
        if (key === 'addEventListener') listeners.added += 1;
        if (key === 'removeEventListener') listeners.removed += 1;
        const value = Reflect.get(target, key);
        return typeof value === 'function' ? value.bind(target) : value;
      },
    });
    const n1 = async (host: LooseHost) => {
      await host.clock.sleep(20);
      await host.call('n2', 'ping', null, { timeoutMs: 30_000, signal });
    };
    const world = await play({ servers: { n1, n2: (host) => host.on('ping', () => 1) }, network });
    expect(world.loop.queue.size).toBe(0);
    expect(world.nowUs).toBeLessThan(100 * ms);
    expect(listeners).toEqual({ added: 1, removed: 1 });
  });
});

describe('a message', () => {
  test('is frozen for the sender and the receiver', async () => {
    const results: string[] = [];
    const attempt = (write: () => void) => {
      try {
        write();
        results.push('written');
      } catch (error) {
        results.push((error as Error).name);
      }
    };
    const n1 = (host: LooseHost) => {
      const ask = { list: [1, 2], deep: { text: 'x' } };
      host.clock.after(20, () => {
        host.send('n2', 'ping', ask);
        attempt(() => ask.list.push(3));
        attempt(() => {
          ask.deep.text = 'y';
        });
      });
    };
    const n2 = (host: LooseHost) =>
      host.on('ping', (ask) => {
        attempt(() => ask.list.push(3));
        expect(ask).toEqual({ list: [1, 2], deep: { text: 'x' } });
      });
    const { observer, errors } = recorder();
    await play({ servers: { n1, n2 }, observer });
    expect(results).toEqual(['TypeError', 'TypeError', 'TypeError']);
    expect(errors).toEqual([]);
  });

  test('contains a copy of its bytes for each receiver', async () => {
    const bytes = new Uint8Array([1, 2, 3]);
    const heard: number[][] = [];
    const n1 = (host: LooseHost) => {
      host.clock.after(20, () => {
        host.send('n2', 'ping', { bytes });
        bytes.fill(9);
      });
    };
    const n2 = (host: LooseHost) =>
      host.on('ping', (ask) => {
        heard.push([...ask.bytes]);
        ask.bytes.fill(7);
      });
    await play({ servers: { n1, n2 }, network: { duplicate: [1, 1] } });
    expect(heard).toEqual([
      [1, 2, 3],
      [1, 2, 3],
    ]);
  });

  test('to an unknown host is dropped and counted', async () => {
    const n1 = (host: LooseHost) => void host.clock.after(20, () => host.send('n9', 'ping', null));
    const world = await play({ servers: { n1 } });
    expect(world.network.counters).toMatchObject({ sent: 0, dropped: 1 });
  });

  test('cannot be refused: any error of its handler is uncaught', async () => {
    const n1 = (host: LooseHost) => void host.clock.after(20, () => host.send('n2', 'ping', null));
    const n2 = (host: LooseHost) =>
      host.on('ping', async () => {
        throw new Refused('no');
      });
    const { observer, errors } = recorder();
    await play({ servers: { n1, n2 }, observer });
    expect(errors).toEqual([{ host: 'n2', error: new Refused('no') }]);
  });
});

describe('a host', () => {
  test('has one handler for each kind of message', async () => {
    const { observer, errors } = recorder();
    const n1 = (host: LooseHost) => {
      (host.mount('inner') as unknown as LooseHost).on('ping', idle);
      host.on('inner/ping', idle);
    };
    await play({ servers: { n1 }, observer });
    expect(errors).toMatchObject([{ host: 'n1', error: { message: expect.stringContaining('inner/ping') } }]);
  });

  test('exposes its own state and that of its mounts', async () => {
    const n1 = (host: LooseHost) => {
      host.expose(() => ({ role: 'old' }));
      host.expose(() => ({ role: 'leader' }));
      host.mount('log').expose(() => ({ length: 3 }));
    };
    const world = worldOf({ servers: { n1, n2: idle } });
    await run(world);
    expect(world.machine('n1').state()).toEqual({ role: 'leader', log: { length: 3 } });
    expect(world.machine('n2').state()).toBeUndefined();
  });

  test('rejects invalid durations, limits, odds and names', async () => {
    const thrown: string[] = [];
    const n1 = (host: LooseHost) => {
      for (const attempt of [
        () => host.clock.after(-1, idle),
        () => host.clock.sleep(Number.NaN),
        () => host.call('n1', 'x', null, { timeoutMs: 0 }),
        () => host.random.below(0, 'x'),
        () => host.random.below(2 ** 32 + 1, 'x'),
        () => host.random.chance([2, 1], 'x'),
        () => host.mount('..'),
        () => host.disk.write('../x', 0, new Uint8Array(1)),
        () => host.disk.read('x', -1, 1),
        () => host.send('n1', 'x', undefined),
      ]) {
        try {
          void attempt();
          thrown.push('nothing');
        } catch (error) {
          thrown.push((error as Error).name);
        }
      }
    };
    await play({ servers: { n1 } });
    expect(thrown).toEqual([
      ...Array<string>(6).fill('RangeError'),
      'TypeError',
      'TypeError',
      'RangeError',
      'TypeError',
    ]);
  });
});
