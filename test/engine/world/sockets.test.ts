/** The sockets of a world, without Node. The expected times follow from the defaults of Linux and a latency of 5 ms. */
import { describe, expect, test } from 'vitest';
import type { TraceEvent } from '../../../sim/engine/world/events.ts';
import { Faults } from '../../../sim/engine/world/faults/faults.ts';
import type { ProcessHost } from '../../../sim/engine/world/programs/process-host.ts';
import type { Endpoint, Sockets, StreamSocket } from '../../../sim/engine/world/sockets/api.ts';
import type { Fault, NetworkSpec } from '../../../sim/engine/world/spec.ts';
import type { World } from '../../../sim/engine/world/world.ts';
import { type LooseHost, ms, recorder, run, seconds, worldOf } from './fixture.ts';

const server = { address: '10.0.0.1', port: 7 };
const bytesOf = (text: string) => new TextEncoder().encode(text);

/** One end of a connection, and what has happened to it. */
interface End {
  socket: StreamSocket;
  /** Such as `hello`, `ended` or `ECONNRESET`, with the time in milliseconds. */
  readonly events: [what: string, atMs: number][];
}

interface RunContext {
  readonly world: World;
  readonly server: End;
  readonly client: End;
  at(atMs: number, task: () => void): void;
  fault(atMs: number, forMs: number, fault: Fault): void;
}

interface Options {
  readonly seed?: string;
  readonly network?: Partial<NetworkSpec>;
  readonly address?: string;
}

/** n2 connects to n1 at 100 ms, and is connected at 110 ms. */
async function connection(script: (stage: RunContext) => void, options: Options = {}) {
  const { seed = 'test', network, address = '0.0.0.0' } = options;
  const ends = { server: { events: [] }, client: { events: [] } } as unknown as Pick<
    RunContext,
    'server' | 'client'
  >;
  const watch = (end: End, socket: StreamSocket) => {
    const note = (what: string) => void end.events.push([what, world.nowUs / ms]);
    end.socket = socket;
    socket.handler = {
      received: (bytes) => note(new TextDecoder().decode(bytes)),
      ended: () => note('ended'),
      drained: () => note('drained'),
      failed: note,
    };
  };
  const { observer, trace, errors } = recorder();
  const world = worldOf({
    servers: {
      n1: (host) => void socketsOf(host).listen({ address, port: 7 }, (socket) => watch(ends.server, socket)),
      n2: (host) => at(100, () => watch(ends.client, socketsOf(host).connect(server))),
    },
    network: { latency: { dist: 'constant', valueUs: 5 * ms }, ...network },
    limits: { virtualUs: 3600 * seconds },
    observer,
    seed,
  });
  const faults = new Faults(world);
  const at = (atMs: number, task: () => void) => world.at(atMs * ms, task);
  const fault: RunContext['fault'] = (atMs, forMs, spec) =>
    at(atMs, () => void faults.start(spec, { label: `fault at ${atMs}`, forUs: forMs * ms }));
  script({ world, ...ends, at, fault });
  await run(world);
  expect(errors).toEqual([]);
  return { server: ends.server.events, client: ends.client.events, trace, world };
}

const socketsOf = (host: LooseHost): Sockets => (host as unknown as ProcessHost).sockets;
const cut: Fault = { kind: 'partition', shape: 'groups', groups: [['n1'], ['n2']] };
const losing = (loss: readonly [number, number]): Fault => ({
  kind: 'packet',
  targets: ['n1'],
  loss,
  duplicate: [0, 1],
  delay: { dist: 'constant', valueUs: 0 },
});
const messagesIn = (trace: readonly TraceEvent[]) =>
  trace.flatMap((event) => (event.type === 'deliver' ? [event] : []));
const textOf = (events: End['events']) => events.map(([what]) => what).join('');
const seeds = Array.from({ length: 20 }, (_, seed) => String(seed));

describe('TCP', () => {
  test('takes one event for a write, and traces its content but no ACK', async () => {
    let before = 0;
    const { server, trace, world } = await connection(({ at, client, world }) =>
      at(200, () => {
        before = world.loop.event;
        client.socket.write(bytesOf('hello'));
      }),
    );
    expect(server).toEqual([['hello', 205]]);
    expect(world.loop.event - before).toBe(1);
    expect(messagesIn(trace)).toMatchObject([
      { message: 'tcp/connect' },
      { message: 'tcp/accept' },
      { message: 'tcp/data', bytes: 5, content: 'hello', ports: [expect.any(Number), 7] },
    ]);
  });

  test('splits and joins writes by seed', async () => {
    const sizes = new Set<string>();
    for (const seed of seeds) {
      const writes = ['a', 'b', 'c'.repeat(3000)];
      const { server } = await connection(
        ({ at, client }) => at(200, () => writes.map((text) => client.socket.write(bytesOf(text)))),
        { seed },
      );
      expect(textOf(server)).toBe(writes.join(''));
      sizes.add(server.map(([text]) => text.length).join());
    }
    expect(sizes.size).toBeGreaterThan(3);
    expect([...sizes].some((list) => list.startsWith('1448,'))).toBe(true);
  });

  test('delivers everything once and in order, whatever is lost, delayed or held', async () => {
    const lines = Array.from({ length: 100 }, (_, line) => `${line} `.repeat(line * 40));
    for (const seed of seeds) {
      const { server, client } = await connection(
        ({ at, client, server, fault }) => {
          for (const [index, line] of lines.entries()) {
            at(8000 + 20 * index, () => [client, server].map(({ socket }) => socket.write(bytesOf(line))));
          }
          at(10_000, () => [client, server].map(({ socket }) => socket.end()));
          fault(8100, 1000, losing([1, 2]));
          fault(8500, 300, { kind: 'hold', targets: ['n2'], release: 'at-once' });
          fault(9500, 600, cut);
        },
        {
          seed,
          network: { latency: { dist: 'exponential', meanUs: 5 * ms }, loss: [1, 50], corrupt: [1, 50] },
        },
      );
      for (const events of [server, client])
        expect(textOf(events).replaceAll('drained', '') === `${lines.join('')}ended`).toBe(true);
    }
  });

  test('changes bytes but not their number if there are no checksums', async () => {
    const { server } = await connection(
      ({ at, client }) => {
        at(200, () => [...'abcdefgh'].map((letter) => client.socket.write(bytesOf(letter))));
        at(300, () => client.socket.end());
      },
      { network: { corrupt: [1, 1], checksums: false } },
    );
    expect(textOf(server)).toMatch(/^(?!abcdefgh).{8}ended$/s);
  });

  test.each([cut, losing([1, 1])])('retransmits with back-off until a $kind fault is over', async (fault) => {
    const waits: (number | undefined)[] = [];
    const { server } = await connection((stage) => {
      const { at, client, world } = stage;
      stage.fault(150, 1000, fault);
      at(200, () => client.socket.write(bytesOf('a')));
      at(900, () => client.socket.write(bytesOf('b')));
      at(1200, () => waits.push(world.network.retransmitsAtUs(), world.network.retransmitsAtUs([0])));
      at(2000, () => waits.push(world.network.retransmitsAtUs()));
    });
    // 210, 420 and 840 ms after the attempt before. The second write waits for the ACK.
    expect(server).toEqual([
      ['a', 1675],
      ['b', 1685],
    ]);
    expect(waits).toEqual([1670 * ms, undefined, undefined]);
  });

  test('gives up after a quarter of an hour', async () => {
    const { client } = await connection(({ at, client, fault }) => {
      fault(150, 3_000_000, cut);
      at(200, () => client.socket.write(bytesOf('a')));
    });
    expect(client).toEqual([['ETIMEDOUT', 200 + 210 * 1023 + 6 * 120_000]]);
  });

  test('repeats SYN after 1, 3, 7 … seconds, and gives up after 127', async () => {
    const late = await connection(({ fault }) => fault(50, 2000, cut));
    expect(messagesIn(late.trace)[0]).toMatchObject({ message: 'tcp/connect', atUs: 3105 * ms });
    const never = await connection(({ fault }) => fault(50, 200_000, cut));
    expect(never.client).toEqual([['ETIMEDOUT', 127_100]]);
  });

  test('makes a writer wait for a reader that has paused, for as long as it takes', async () => {
    const rooms: boolean[] = [];
    const { server, client } = await connection(({ at, client, server }) => {
      at(150, () => server.socket.pause());
      at(200, () => rooms.push(client.socket.write(new Uint8Array(2_000_000).fill(97))));
      at(2_000_000, () => server.socket.resume());
    });
    expect([rooms, textOf(server).length, textOf(client)]).toEqual([[false], 2_000_000, 'drained']);
    expect(client[0]![1]).toBeGreaterThan(2_000_000);
  });

  test('probes a closed window, because the ACK that opens it may be lost', async () => {
    const { server } = await connection(({ at, client, server, fault }) => {
      at(150, () => server.socket.pause());
      at(200, () => client.socket.write(new Uint8Array(400_000).fill(97)));
      fault(1000, 100, cut);
      at(1050, () => server.socket.resume());
    });
    expect(textOf(server).length).toBe(400_000);
  });

  test('is acknowledged by a paused machine, whose program then reads everything at once', async () => {
    const { server, client, world } = await connection(({ at, client, world }) => {
      at(50, () => world.machine('n1').pause());
      at(150, () => client.socket.setKeepAlive(1000));
      for (const atMs of [200, 300]) at(atMs, () => client.socket.write(bytesOf('a')));
      at(60_000, () => world.machine('n1').resume());
      at(61_000, () => client.socket.close());
    });
    expect([server, client]).toEqual([
      [
        ['aa', 60_000],
        ['ended', 61_005],
      ],
      [],
    ]);
    expect(world.network.counters.retransmitted).toBe(0);
  });

  test('cannot reach a port at a loopback address', async () => {
    expect((await connection(() => {}, { address: '127.0.0.1' })).client).toEqual([['ECONNREFUSED', 110]]);
  });
});

describe('the other end of a connection', () => {
  test('gets the rest of the data and FIN if a program is killed, and RST if it then writes', async () => {
    const { client } = await connection(({ at, client, server, world }) => {
      at(200, () => server.socket.write(bytesOf('bye')));
      at(201, () => world.machine('n1').kill('keep'));
      at(300, () => client.socket.write(bytesOf('a')));
    });
    expect(client).toEqual([
      ['bye', 205],
      ['ended', 206],
      ['EPIPE', 310],
    ]);
  });

  test('gets RST if the program had unread data', async () => {
    const { client } = await connection(({ at, client, server, world }) => {
      at(150, () => server.socket.pause());
      at(200, () => client.socket.write(bytesOf('a')));
      at(300, () => world.machine('n1').kill('keep'));
    });
    expect(client).toEqual([['ECONNRESET', 305]]);
  });

  const outage = ({ at, world }: RunContext, forMs: number) => {
    at(200, () => world.machine('n1').kill('lose-all'));
    at(200 + forMs, () => world.restart(world.machine('n1')));
  };

  test('learns nothing of a power loss', async () => {
    expect((await connection((stage) => outage(stage, 1000))).client).toEqual([]);
  });

  test('gets RST when it reaches the machine after its reboot', async () => {
    const { client } = await connection((stage) => {
      outage(stage, 500);
      stage.at(300, () => stage.client.socket.write(bytesOf('a')));
    });
    expect(client).toEqual([['ECONNRESET', 300 + 210 + 420 + 10]]);
  });

  test.each([
    [5000, ['ECONNRESET', 6155]],
    [60_000, ['ETIMEDOUT', 11_150]],
  ])('notices an outage of %i ms with keep-alive', async (forMs, event) => {
    const { client } = await connection((stage) => {
      outage(stage, forMs);
      stage.at(150, () => stage.client.socket.setKeepAlive(1000));
    });
    expect(client).toEqual([event]);
  });
});

describe('a port', () => {
  async function codeOf(use: (sockets: Sockets) => void): Promise<unknown> {
    const { observer, errors } = recorder();
    await run(worldOf({ servers: { n1: (host) => use(socketsOf(host)), n2: () => {} }, observer }));
    return (errors[0]?.error as { code?: string } | undefined)?.code;
  }

  test.each([
    ['::', '127.0.0.1', 'EADDRINUSE'],
    ['10.0.0.1', '0.0.0.0', 'EADDRINUSE'],
    ['0.0.0.0', '::', 'EADDRINUSE'],
    ['0.0.0.0', '::1', undefined],
    ['127.0.0.1', '10.0.0.1', undefined],
    ['127.0.0.1', '10.0.0.2', 'EADDRNOTAVAIL'],
  ])('at %s and at %s gives %s', async (first, second, code) => {
    const listen = (sockets: Sockets) =>
      [first, second].map((address) => sockets.listen({ address, port: 7 }, () => {}));
    expect(await codeOf(listen)).toBe(code);
  });

  test('at an address that no machine has is unreachable', async () => {
    expect(await codeOf((sockets) => sockets.connect({ address: '10.0.0.3', port: 7 }))).toBe('ENETUNREACH');
  });
});

describe('UDP', () => {
  /** Who receives a datagram from n1. n1 and n2 are in the group 239.0.0.1. */
  async function receivers(to: Endpoint, network: Partial<NetworkSpec> = {}) {
    const received: string[] = [];
    const program = (host: LooseHost) => {
      const socket = socketsOf(host).bindDatagrams({ address: '0.0.0.0', port: 7 });
      socket.handler = {
        received: (_, from) => received.push(`${host.id} from ${from.address}`),
        refused: () => received.push('refused'),
      };
      socket.broadcasts = true;
      if (host.id !== 'n3') socket.groups.add('239.0.0.1');
      if (host.id === 'n1' && to.port !== 7) socket.connect(to);
      if (host.id === 'n1') host.clock.after(20, () => socket.send(bytesOf('a'), to));
    };
    await run(worldOf({ servers: { n1: program, n2: program, n3: program }, network }));
    return received.sort();
  }
  const fromN1 = (...hosts: string[]) => hosts.map((host) => `${host} from 10.0.0.1`);

  test('reaches one machine, a group, or all', async () => {
    expect(await receivers({ address: '10.0.0.3', port: 7 })).toEqual(fromN1('n3'));
    expect(await receivers({ address: '239.0.0.1', port: 7 })).toEqual(fromN1('n1', 'n2'));
    expect(await receivers({ address: '10.0.255.255', port: 7 })).toEqual(fromN1('n1', 'n2', 'n3'));
  });

  test('is lost and duplicated, except within a machine', async () => {
    const group = { address: '239.0.0.1', port: 7 };
    expect(await receivers(group, { loss: [1, 1] })).toEqual(fromN1('n1'));
    expect(await receivers(group, { duplicate: [1, 1] })).toEqual(fromN1('n1', 'n2', 'n2'));
  });

  test('tells a connected socket that nothing listens', async () => {
    expect(await receivers({ address: '10.0.0.2', port: 8 })).toEqual(['refused']);
  });
});
