/** What machines, handles and transports do. */
import { EventEmitter, once } from 'node:events';
import { describe, expect, test, vi } from 'vitest';
import { kvClients } from '../../../protocols/clients.ts';
import { isRefused, isTimedOut } from '../../../protocols/host.ts';
import { Crashed } from '../../../sim/programs/objects/crashed.ts';
import type { PeerLink } from '../../../sim/programs/objects/links.ts';
import { calm, failure, passes } from './lab.ts';

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

describe('a machine', () => {
  test('builds its object again at every boot, and keeps only its storage', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 1, ({ storage }) => {
        const [list, inMemory] = [storage.get('list') ?? [], new Set<number>()];
        return {
          add(item: number) {
            list.push(item);
            storage.set('list', list);
            // This change comes after the copy that is stored.
            list.push(-1);
            inMemory.add(item);
          },
          read: () => [list, inMemory.size],
        };
      });
      await node.add(7);
      sim.kill(node).heal();
      expect(await node.read()).toEqual([[7], 0]);
    }));

  test('loses the files that it has not synced', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 1, ({ disk }) => ({
        write: (name: string) => disk.write(name, 0, Uint8Array.of(1)),
        sync: (name: string) => disk.sync(name).then(() => disk.syncNames()),
        size: (name: string) => disk.size(name).catch(() => 0),
      }));
      await Promise.all([node.write('a'), node.write('b')]);
      await node.sync('a');
      sim.fault({ kill: { targets: ['n1'], storage: 'lose-all' }, restartAfter: '1ms' });
      expect([await node.size('a'), await node.size('b')]).toEqual([1, 0]);
    }));

  test('runs no timer, promise or listener after its crash', () =>
    passes(calm, async (sim) => {
      const [late, events] = [vi.fn(), new EventEmitter()];
      const [node] = await sim.machines('n', 1, () => ({
        slow() {
          events.on('news', late);
          return Promise.all([sleep(1000).then(late), sim.sleep(1000).then(late)]);
        },
      }));
      const call = node.slow().catch((error) => error);
      await sim.sleep(500);
      sim.kill(node);
      events.emit('news');
      await sim.sleep('1m');
      expect(await call).toBeInstanceOf(Crashed);
      expect(late).not.toHaveBeenCalled();
    }));

  test('can neither send nor store when shared code calls one of its functions after its crash', () =>
    passes(calm, async (sim) => {
      const [hooks, heard]: [(() => void)[], unknown[]] = [[], []];
      const [first, second] = await sim.machines('n', 2, (m) => {
        m.onMessage((message) => void heard.push(message));
        hooks.push(() => m.send('n2', m.storage.set('a', 1).size));
        return { size: () => m.storage.size, runHook: () => hooks[0]!() };
      });
      await sim.until(() => hooks.length === 2);
      const stale = [...hooks];
      sim.kill(first, second).heal();
      for (const hook of stale) hook();
      await sim.sleep('1s');
      expect([heard, await first.size(), await second.size()]).toEqual([[], 0, 0]);
    }));

  test('is refused if it uses the transport of another one', async () => {
    const { message } = await failure(calm, async (sim) => {
      const events = new EventEmitter();
      const [node] = await sim.machines('n', 2, (m) => {
        events.on('news', () => m.send('n1', 'hi'));
        return { tell: () => events.emit('news') };
      });
      await node.tell();
    });
    expect(message).toMatch(/n1 cannot use n2's send, in .*objects\.test\.ts.*\n.*share an object/);
  });

  test('loses the variables of a module that it has loaded by its path', () =>
    passes(calm, async (sim) => {
      const path = new URL('../fixtures/counter.ts', import.meta.url);
      const [first, second] = await sim.machines('n', 2, (m) => m.load<{ next(): number }>(path));
      expect([await first.next(), await first.next(), await second.next()]).toEqual([1, 2, 1]);
      sim.kill(first).heal();
      expect(await first.next()).toBe(1);
    }));

  test('can load a package afresh by its name', () =>
    passes(calm, async (sim) => {
      const loaded = new Set();
      await sim.machines('n', 2, (m) => void loaded.add(m.load('seedrandom').default));
      expect([...loaded]).toEqual([expect.any(Function), expect.any(Function)]);
    }));

  test('can be a client of the protocol of a scenario', () =>
    passes({ ...calm, scenario: { protocol: 'raft' } }, async (sim) => {
      const [app] = await sim.machines('app', 1, (m) => m.connect(kvClients));
      await app.put('x', 1);
      expect(await sim.client().get('x')).toBe(1);
    }));

  test('fails the test with an error that it does not catch', async () => {
    const error = await failure(calm, async (sim) => {
      await sim.machines('n', 1, () => void setTimeout(() => expect(1).toBe(2), 5));
      await sim.sleep(10);
    });
    expect(error).toMatchObject({
      actual: 1,
      expected: 2,
      message: expect.stringContaining('n1 did not catch'),
    });
  });
});

describe('a handle', () => {
  test('has methods that run on its machine, properties, and results that are handles', () =>
    passes(calm, async (sim) => {
      const late = vi.fn();
      const [node] = await sim.machines('n', 1, () => ({
        size: 3,
        open: () => ({ close: () => void setTimeout(late, 100) }),
      }));
      const [file, other] = [await node.open(), await node.open()];
      expect([node.size, await sim.on(node, ({ size }) => size + 1)]).toEqual([3, 4]);
      await file.close();
      sim.kill(node).heal();
      await expect(other.close()).rejects.toThrow(Crashed);
      await sim.sleep('1s');
      expect(late).not.toHaveBeenCalled();
    }));

  test('crosses the network if another machine calls it, but not if the test does', () =>
    passes(calm, async (sim) => {
      const [server] = await sim.machines('server', 1, () => ({ echo: (value: unknown) => value }));
      const [app] = await sim.machines('app', 1, () => ({ ask: (value: unknown) => server.echo(value) }));
      const cycle: Record<string, unknown> = {
        map: new Map([[1n, new Date(5)]]),
        bytes: Uint8Array.of(1),
        gap: undefined,
      };
      cycle.self = cycle;
      const copy = await sim.on(app, async ({ ask }) => [await ask(cycle)]);
      expect(copy).toEqual([cycle]);
      expect(copy[0]).not.toBe(cycle);
      sim.isolate(server);
      expect(await server.echo(1)).toBe(1);
      await expect(app.ask(1)).rejects.toSatisfy(isTimedOut);
    }));

  test('copies the arguments and results of the test, so that machines share nothing', () =>
    passes(calm, async (sim) => {
      const [first, second] = await sim.machines('n', 2, () => {
        const kept: number[][] = [];
        return {
          keep: (list: number[]) => kept.push(list),
          add: () => kept[0]!.push(1),
          read: () => kept[0],
        };
      });
      const list: number[] = [];
      await Promise.all([first.keep(list), second.keep(list)]);
      const before = await first.read();
      await first.add();
      expect([list, before, await first.read(), await second.read()]).toEqual([[], [], [1], []]);
    }));

  test('has no properties while its machine is down, and lets no other machine set one', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 1, () => ({ size: 3, grow() {} }));
      await sim.machines('other', 1, () => void Object.assign(node, { size: 4 }));
      expect(await sim.on(node, ({ size }) => size)).toBe(3);
      const [plain] = await sim.machines('plain', 1, () => ({ size: 3, grow() {} }));
      sim.kill(plain);
      expect(() => plain.size).toThrow(Crashed);
    }));

  test('can be iterated with for await', () =>
    passes(calm, async (sim) => {
      const [log] = await sim.machines('n', 1, () => ({
        async *[Symbol.asyncIterator]() {
          yield* [1, 2];
        },
      }));
      const items = [];
      for await (const item of log as unknown as AsyncIterable<number>) items.push(item);
      expect(items).toEqual([1, 2]);
    }));

  test('passes a TypeError on to the machine that has called', () =>
    passes({ ...calm, meantToFail: ['parse'] }, async (sim) => {
      const [server] = await sim.machines('server', 1, () => ({
        parse: (text: string) => new URL(text).host,
      }));
      const [app] = await sim.machines('app', 1, () => ({
        ask: () => server.parse('').catch(({ name }) => name),
      }));
      expect(await app.ask()).toBe('TypeError');
    }));

  test('shows calls that the test makes together as what they are', async () => {
    const { message } = await failure(calm, async (sim) => {
      const nodes = await sim.machines('n', 2, (m) => ({ who: () => m.id }));
      expect(await Promise.all(nodes.map((node) => node.who()))).toEqual([]);
    });
    expect(message).toMatch(/who\(\) on n1 → "n1".*who\(\) on n2 → "n2"/s);
  });

  test('carries callbacks, which run on the machine that has sent them', () =>
    passes(calm, async (sim) => {
      const [broker] = await sim.machines('broker', 1, () => new EventEmitter());
      const [app] = await sim.machines('app', 1, async () => {
        const heard: number[] = [];
        await broker.on('news', (item: number) => void heard.push(item));
        return { heard };
      });
      await broker.emit('news', 1);
      await sim.sleep('1s');
      sim.isolate(app);
      await broker.emit('news', 2);
      await sim.sleep('5s');
      expect(app.heard).toEqual([1]);
    }));

  test('lets the test go on as itself after it has awaited an event of a machine', () =>
    passes(calm, async (sim) => {
      const events = new EventEmitter();
      const [node] = await sim.machines('n', 1, () => ({
        tell: () => void setTimeout(() => events.emit('news'), 5),
      }));
      await Promise.all([once(events, 'news'), node.tell()]);
      const timer = sleep(10);
      sim.kill(node);
      await timer;
      expect(sim.now).toBeGreaterThan(25);
    }));

  test('records the calls of the test, as operations of a store if they look like that', () =>
    passes(calm, async (sim) => {
      const [map] = await sim.machines('n', 1, () => {
        const data = new Map<string, number>();
        return {
          set: (key: string, value: number) => void data.set(key, value),
          get: (key: string) => data.get(key),
          size: () => data.size,
        };
      });
      await Promise.all([map.get('a'), map.set('a', 1), map.size()]);
      expect(sim.history).toMatchObject([
        { f: 'get', output: null },
        { f: 'put', key: 'a', value: 1 },
        { f: 'size()', output: 1 },
      ]);
    }));

  test('refuses calls that the checks could not judge', async () => {
    const { message } = await failure({ ...calm, checks: ['linearizable'] }, async (sim) => {
      const [cache] = await sim.machines('n', 1, () => ({ set: (_: { key: string }) => {} }));
      await cache.set({ key: 'a' });
    });
    expect(message).toContain('adapt set in');
  });

  test('says so if it is used after its simulation', async () => {
    let leaked!: () => Promise<number>;
    await passes(calm, async (sim) => {
      [leaked] = await sim.machines('n', 1, () => () => 1);
    });
    expect(leaked).toThrow('has ended');
  });
});

describe('messages', () => {
  test('a request gets the reply or the error of its handler, and is refused without a receiver', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 2, (m) => {
        m.onMessage((message, from) =>
          message === 'bad' ? Promise.reject(new Error('no')) : `${from} said ${message}`,
        );
        return m;
      });
      expect(await node.request('n2', 'hi')).toBe('n1 said hi');
      await expect(node.request('n2', 'bad')).rejects.toThrow('no');
      await expect(node.request('n9', 'hi')).rejects.toSatisfy(isRefused);
    }));

  test('a request waits for a handler that is slow', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 2, (m) => {
        m.onMessage(() => sleep(20_000).then(() => 'done'));
        return m;
      });
      expect(await node.request('n2', 'work')).toBe('done');
    }));

  test.each([
    ['send', true],
    ['request', false],
  ] as const)('%s arrives twice: %s', async (how, isRepeated) => {
    let most = 0;
    await passes({ faults: ['packet'] }, async (sim) => {
      let count = 0;
      const [node] = await sim.machines('n', 2, (m) => {
        m.onMessage(() => void ++count);
        return { tell: async () => m[how]('n2', 'hi') };
      });
      await node.tell().catch(() => {});
      await sim.sleep('1m');
      most = Math.max(most, count);
    });
    expect(most).toBe(isRepeated ? 2 : 1);
  });

  test('messages that wait on a link may arrive in one turn, or one by one', async () => {
    const sizes = new Set<number>();
    await passes({ faults: [], seeds: 12 }, async (sim) => {
      const [sender, receiver] = await sim.machines('n', 2, (m) => {
        let [peer, inTurn]: [PeerLink | undefined, number] = [undefined, 0];
        m.links((link) => {
          peer = link;
          link.onMessage(() => {
            if (inTurn++ > 0) return;
            queueMicrotask(() => {
              sizes.add(inTurn);
              inTurn = 0;
            });
          });
        });
        return { tell: () => peer!.send('hello') };
      });
      const pause = sim.pause(receiver);
      await Promise.all([sender.tell(), sender.tell()]);
      await sim.sleep('100ms');
      pause.heal();
      await sim.sleep('100ms');
    });
    expect(sizes).toEqual(new Set([1, 2]));
  });

  test('a link delivers a prefix of what was sent, and is opened again after it has ended', async () => {
    let reopened = 0;
    await passes({ faults: ['packet', 'partition'], seeds: 40 }, async (sim) => {
      const arrived: number[][] = [];
      const [node] = await sim.machines('n', 2, (m) => {
        let current: { link: PeerLink; sent: number };
        m.links((link) => {
          const items: number[] = [];
          current = { link, sent: 0 };
          if (m.id === 'n2') arrived.push(items);
          link.onMessage((item) => items.push(item));
        });
        return { tell: () => current.link.send(current.sent++) };
      });
      for (let count = 0; count < 10; count += 1) await node.tell();
      await sim.eventually(async () => {
        const before = arrived.flat().length;
        await node.tell();
        await sim.sleep('1s');
        expect(arrived.flat().length).toBeGreaterThan(before);
      });
      for (const items of arrived) expect(items).toEqual([...items.keys()]);
      reopened += arrived.length - 1;
    });
    expect(reopened).toBeGreaterThan(0);
  });
});

test('the condition of sim.until cannot call a method, whose promise would count as true', async () => {
  const { message } = await failure(calm, async (sim) => {
    const [node] = await sim.machines('n', 1, () => ({ isReady: () => false }));
    await sim.until(() => Boolean(node.isReady()));
  });
  expect(message).toContain('cannot call isReady');
});

describe('sim.eventually', () => {
  test('ends the faults, and repeats its assertion', () =>
    passes(calm, async (sim) => {
      const [node] = await sim.machines('n', 1, () => {
        const bootMs = Date.now();
        return { age: () => Date.now() - bootMs };
      });
      sim.kill(node);
      await sim.eventually(async () => expect(await node.age()).toBeGreaterThan(5_000));
    }));

  test('fails with the last error, and shows only the last attempt', async () => {
    const { message } = await failure(calm, async (sim) => {
      const [node] = await sim.machines('n', 1, () => ({ count: () => 1 }));
      await sim.eventually(async () => expect(await node.count()).toBe(2), { within: '5s' });
    });
    expect(message).toMatch(/^expected 1 to be 2/);
    expect(message.match(/count\(\) on n1/g)).toHaveLength(1);
  });

  test.each([false, 0, null])('does not take %s for a pass', async (result) => {
    const { message } = await failure(calm, (sim) => sim.eventually(() => result));
    expect(message).toContain(`sim.eventually returned ${result}`);
  });

  test('must be awaited', async () => {
    const { message } = await failure(calm, (sim) => void sim.eventually(() => false));
    expect(message).toContain('await it');
  });
});
