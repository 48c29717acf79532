/** What a recorded run learns about the inside of real servers. */
import { describe, expect, test } from 'vitest';
import type { TraceEvent } from '../../../sim/engine/index.ts';
import { hasPackages, inPackages } from '../../packages/installed.ts';
import { followed } from '../process/followed.ts';
import { hasServers, withoutServers } from './servers.ts';

/** Sends each argument at its time, such as `100 GET a`, and prints all replies. */
const redisClient = `
  const socket = require('net').connect(6379, 'db').on('data', (bytes) => console.log(String(bytes)));
  for (const line of process.argv.slice(2))
    setTimeout(() => socket.write(line.replace(/^\\d+ /, '') + '\\r\\n'), Number.parseInt(line));`;

const withRedis = (clients: Record<string, string[]>, rest: object = {}, engine = 'installed') => {
  const programs = Object.entries(clients).map(([name, args]) => [name, { run: './main.cjs', args }]);
  const machines = { db: { service: 'redis', engine }, ...Object.fromEntries(programs) };
  return followed(
    { machines, duration: '1s', recovery: '0s', ...rest },
    { 'main.cjs': redisClient },
    hasPackages ? inPackages('node_modules') : undefined,
  );
};

const tenthOf = ({ atUs }: TraceEvent) => Math.floor(atUs / 100_000);

describe.skipIf(!hasServers)(`the trace of Redis (${withoutServers})`, () => {
  test('has the keys that expire or are evicted, and the writes of scripts; recording it changes no reply', async () => {
    const script = (...calls: string[]) => `EVAL "${calls.map((call) => `redis.call(${call})`).join(' ')}" 0`;
    const run = await withRedis({
      app: [
        '110 SET read x PX 10',
        '110 SET unread x PX 150',
        '130 GET read',
        `400 ${script("'get', 'a'", "'set', 'a', 1, 'ex', 9", "'del', 'b'", "'publish', 'news', 'x'")}`,
        `400 ${script("'set', 'a', 2, 'nx'")}`,
        ...['400 MULTI', '400 SET c 1', `400 ${script("'incr', 'c'")}`, '400 EXEC'],
        ...['500 DEL c', '500 CONFIG SET maxmemory-policy allkeys-lru maxmemory 1', '600 GET a'],
        ...['700 INFO everything', '700 CLIENT LIST', '700 RANDOMKEY'],
      ],
    });
    const { trace, outcome, world } = await run({ record: true });
    expect(
      trace.flatMap((event) =>
        event.type === 'expiry' ? [[tenthOf(event), event.key, event.isEvicted]] : [],
      ),
    ).toEqual([
      [1, 'read', undefined],
      // Versions differ in how soon their sweep finds a key.
      [expect.toSatisfy((tenth) => tenth === 3 || tenth === 4), 'unread', undefined],
      [5, 'a', true],
    ]);
    expect(
      trace.flatMap((event) =>
        event.type === 'statement' && /^(EVAL|EXEC)/.test(event.text)
          ? [event.scriptWrites?.map(({ text }) => text)]
          : [],
      ),
    ).toEqual([['SET a 1 ex 9', 'PUBLISH news x'], undefined, undefined, ['INCR c']]);
    const lean = await run();
    expect(lean.world.machine('app').output.stdout).toEqual(world.machine('app').output.stdout);
    expect(lean.outcome.fingerprint).toBe(outcome.fingerprint);
  });

  test('says which commands take a lease', async () => {
    const run = await withRedis({ app: ['100 SET a 1 NX PX 10', '200 SET b 1 PX 10', '300 SET c 1 NX'] });
    const { trace } = await run({ record: true });
    expect(
      trace.flatMap((event) => (event.type === 'statement' && event.isLease ? event.writes : [])),
    ).toEqual(['db/a']);
  });

  const engines = hasPackages ? ['installed', 'embedded'] : ['installed'];
  test.for(engines)(
    'has a message when it is sent, and again when a subscriber reads it (%s)',
    async (engine) => {
      const run = await withRedis(
        { app: ['200 PUBLISH news x'], quick: ['0 HELLO 3', '0 PSUBSCRIBE n*'], slow: ['0 SUBSCRIBE news'] },
        { faults: [{ at: '150ms', pause: ['slow'], for: '400ms' }] },
        engine,
      );
      const { trace } = await run({ record: true });
      expect(
        trace
          .filter((event) => event.type === 'push')
          .map((push) => `${tenthOf(push)} ${push.stage} ${push.client} ${push.channel} ${push.text}`)
          .sort(),
      ).toEqual([
        '2 received quick news x',
        '2 sent quick news x',
        '2 sent slow news x',
        '5 received slow news x',
      ]);
    },
  );
});
