import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { describe, expect, test } from 'vitest';
import { isCallError } from '../../protocols/host.ts';
import { computeProof, isSameProof } from '../../protocols/node/handshake.ts';
import type { NodeHostOptions, TlsOptions } from '../../protocols/node-host.ts';
import { eventually, hello, hostOf, useSockets } from './sockets.ts';

const { boot, dial } = useSockets();
const secret = 'a secret for these tests';
const timeoutMs = 3000;

type Security = Pick<NodeHostOptions, 'secret' | 'tls'>;

/** Whether a client gets an answer, why it does not, and what the server handled. */
async function meeting(server: Security, client: Security, id = 'c1') {
  const got: unknown[] = [];
  const reasons: string[] = [];
  const n1 = await boot('n1', server);
  hostOf(n1).on('ask', (request, from) => {
    got.push(request);
    return from;
  });
  const peers = { n1: `localhost:${n1.port}` };
  let fail = () => {};
  const failed = new Promise<void>((resolve) => {
    fail = resolve;
  });
  const onPeerFailed = (peer: string, reason: string) => {
    reasons.push(`${peer}: ${reason}`);
    fail();
  };
  const host = hostOf(await boot(id, { listen: undefined, peers, onPeerFailed, ...client }));
  const call = host.call('n1', 'ask', 1, { timeoutMs }).catch((error) => {
    expect(isCallError(error)).toBe(true);
    return undefined;
  });
  const answer = await Promise.race([call, failed]);
  return { isAnswered: answer === id, handled: got.length, reasons, malformed: n1.counters.malformed };
}

describe('a secret', () => {
  test('lets hosts talk that share it, in both directions', async () => {
    expect(await meeting({ secret }, { secret })).toMatchObject({ isAnswered: true, reasons: [] });
  });

  test.each<[string, Security, Security]>([
    ['the client has none', { secret }, {}],
    ['the client has another one', { secret }, { secret: `${secret}!` }],
    ['the server has none', {}, { secret }],
  ])('keeps them apart if %s', async (_, server, client) => {
    const { isAnswered, handled, reasons } = await meeting(server, client);
    expect({ isAnswered, handled }).toEqual({ isAnswered: false, handled: 0 });
    expect(reasons).toHaveLength(1);
    expect(reasons[0]).toContain('secret');
  });

  test('is not sent, and a recorded handshake is worth nothing', async () => {
    const n1 = await boot('n1', { secret });
    const got: unknown[] = [];
    hostOf(n1).on('ask', (request) => void got.push(request));
    const recorded: Buffer[] = [];
    const proxy = createServer(async (client) => {
      const { socket } = await dial(n1.port!);
      client.on('error', () => {}).on('data', (bytes: Buffer) => recorded.push(bytes));
      client.pipe(socket).pipe(client);
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const { port } = proxy.address() as { port: number };
    const c1 = await boot('c1', { listen: undefined, peers: { n1: `127.0.0.1:${port}` }, secret });
    await hostOf(c1).call('n1', 'ask', 1, { timeoutMs });
    expect(got).toEqual([1]);
    await c1.kill();
    proxy.close();

    const bytes = Buffer.concat(recorded);
    expect(bytes.includes('ask')).toBe(true);
    expect(bytes.includes(secret)).toBe(false);
    const { socket, isClosed } = await dial(n1.port!);
    socket.write(bytes);
    await eventually(isClosed);
    expect(got).toEqual([1]);
  });

  test('a proof holds for one side, one pair of names and one pair of challenges', () => {
    const handshake = { from: 'a', fromChallenge: '1', to: 'b', toChallenge: '2' };
    const proof = computeProof(secret, 'from', handshake);
    expect(isSameProof(proof, computeProof(secret, 'from', { ...handshake }))).toBe(true);
    const others = [
      computeProof(secret, 'to', handshake),
      computeProof('another secret!!', 'from', handshake),
      ...Object.keys(handshake).map((key) => computeProof(secret, 'from', { ...handshake, [key]: 'x' })),
      proof.slice(1),
      undefined,
    ];
    for (const other of others) expect(isSameProof(other, proof)).toBe(false);
  });

  test('must be long', async () => {
    await expect(boot('n1', { secret: 'short' })).rejects.toThrow(TypeError);
  });
});

describe('TLS', () => {
  const pem = (name: string) => readFileSync(new URL(`tls/${name}`, import.meta.url), 'utf8');
  // Made for these tests, and trusted by nothing else.
  const [ca, cert, key] = [pem('ca.pem'), pem('localhost.pem'), pem('localhost.key')];

  test.each<[string, TlsOptions, Security]>([
    ['trusts its authority', { cert, key }, { tls: { ca } }],
    ['also knows the secret', { cert, key }, { tls: { ca }, secret }],
    [
      'has a certificate, if the server wants one',
      { ca, cert, key, isMutual: true },
      { tls: { ca, cert, key } },
    ],
  ])('connects a client that %s', async (_, tls, client) => {
    const server = client.secret === undefined ? { tls } : { tls, secret };
    expect(await meeting(server, client)).toMatchObject({ isAnswered: true, reasons: [] });
  });

  test.each<[string, TlsOptions, Security]>([
    ['does not trust the authority', { cert, key }, { tls: {} }],
    ['does not use TLS', { cert, key }, {}],
    ['has no certificate although the server wants one', { ca, cert, key, isMutual: true }, { tls: { ca } }],
  ])('connects no client that %s', async (_, tls, client) => {
    expect(await meeting({ tls }, client)).toMatchObject({ isAnswered: false, handled: 0 });
  });

  test('lets a host take only the name in its certificate, if the server wants that', async () => {
    const tls = { ca, cert, key, isMutual: true, provesName: true };
    const client = { tls: { ca, cert, key } };
    expect(await meeting({ tls }, client, 'localhost')).toMatchObject({ isAnswered: true, reasons: [] });
    const { isAnswered, reasons } = await meeting({ tls }, client, 'n2');
    expect({ isAnswered, reasons }).toEqual({
      isAnswered: false,
      reasons: [expect.stringContaining('n1: ')],
    });
    await expect(boot('n3', { tls: { ...tls, isMutual: false } })).rejects.toThrow(TypeError);
  });

  test('says what is wrong with a certificate', async () => {
    const { reasons } = await meeting({ tls: { cert, key } }, { tls: {} });
    expect(reasons).toEqual([expect.stringContaining('n1: TLS: ')]);
  });

  test('a server needs a certificate', async () => {
    await expect(boot('n1', { tls: { ca } })).rejects.toThrow(TypeError);
  });
});

describe('limits', () => {
  const connected = async (port: number, from: string) => {
    const connection = await dial(port);
    connection.socket.write(hello('n1', from));
    await new Promise((resolve) => connection.socket.once('data', resolve));
    return connection;
  };
  const open = (connections: readonly { isClosed: () => boolean }[]) =>
    connections.map(({ isClosed }) => !isClosed());

  test('of all connections, and of those from one name, the newest stay', async () => {
    const n1 = await boot('n1', { limits: { connectionsMax: 4, connectionsPerPeerMax: 2 } });
    const connections: Awaited<ReturnType<typeof connected>>[] = [];
    for (const from of ['a', 'b', 'b', 'b', 'c', 'd']) connections.push(await connected(n1.port!, from));
    await eventually(() => open(connections).filter(Boolean).length === 4);
    expect(open(connections)).toEqual([false, false, true, true, true, true]);
  });

  test('a connection that is silent, or never finishes a frame, is closed', async () => {
    const n1 = await boot('n1', { limits: { silenceMsMax: 200 } });
    const [silent, slow, busy] = [
      await connected(n1.port!, 'a'),
      await connected(n1.port!, 'b'),
      await boot('c1', { listen: undefined, peers: { n1: `127.0.0.1:${n1.port}` } }),
    ];
    hostOf(n1).on('ask', () => true);
    const host = hostOf(busy);
    slow.socket.write(Buffer.from([0, 0, 1, 0]));
    const trickle = setInterval(() => slow.socket.write(Buffer.of(0)), 20);
    const outcomes: unknown[] = [];
    while (open([silent, slow]).includes(true)) {
      outcomes.push(await host.call('n1', 'ask', null, { timeoutMs }).catch(String));
      await host.clock.sleep(20);
    }
    clearInterval(trickle);
    expect(new Set(outcomes)).toEqual(new Set([true]));
  });

  test('unfinished frames share an amount of memory', async () => {
    const n1 = await boot('n1', { limits: { heldBytesMax: 1_000_000 } });
    const connections = await Promise.all(['a', 'b', 'c'].map((from) => connected(n1.port!, from)));
    const sizes = [300_000, 500_000, 400_000];
    for (const [at, { socket }] of connections.entries()) {
      socket.write(Buffer.concat([Buffer.from([3, 0, 0, 0]), Buffer.alloc(sizes[at]!)]));
    }
    await eventually(() => open(connections).includes(false));
    expect(open(connections).filter(Boolean)).toHaveLength(2);
  });

  test('requests whose handlers do not finish are refused beyond a number', async () => {
    const n1 = await boot('n1', { limits: { outboxFramesMax: 3 } });
    let begun = 0;
    hostOf(n1).on('ask', () => {
      begun += 1;
      return new Promise(() => {});
    });
    const host = hostOf(await boot('c1', { listen: undefined, peers: { n1: `127.0.0.1:${n1.port}` } }));
    const calls = Array.from({ length: 5 }, () =>
      host.call('n1', 'ask', null, { timeoutMs: 400 }).catch((error) => error.name),
    );
    expect((await Promise.all(calls)).sort()).toEqual([
      'Refused',
      'Refused',
      'TimedOut',
      'TimedOut',
      'TimedOut',
    ]);
    expect(begun).toBe(3);
  });
});
