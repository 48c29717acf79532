/**
 * Hostile clients: servers on real sockets get damaged copies of the requests that they get in a simulation. None of them may
 * cause an error in the program, stop the server, or keep it from starting again on its files.
 */
import { describe, expect, test } from 'vitest';
import { defaultsOf } from '../../protocols/options.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { randomNumbers } from '../check/random.ts';
import { requestsOf } from './requests.ts';
import { eventually, hostOf, useSockets } from './sockets.ts';

const isLong = process.env.SKERRY_LONG === '1';
const rounds = isLong ? 3000 : 60;
const { boot, dial } = useSockets();

/** Correct protocols; known-bad ones have the same messages. */
const protocols = [...catalogue.protocols.values()].filter(({ name }) =>
  isLong
    ? !/^(zoo|faults|lessons|presets)\//.test(name)
    : /^(raft|locks\/raft|gossip\/map|replication\/leaderless)$/.test(name),
);

const garbage: readonly unknown[] = [
  ...[null, true, 0, -1, 0.5, 1e300, Number.MAX_SAFE_INTEGER, '', 'x', '__proto__', 'constructor', 'n1'],
  ...[[], [null], [[]], {}, { key: null }, { kind: 'toString' }, { constructor: 1 }, 'y'.repeat(10_000)],
];

type Random = (limit: number) => number;

/** A copy of a value in which one part is replaced, missing or repeated. */
function damaged(value: unknown, random: Random): unknown {
  const pick = () => garbage[random(garbage.length)];
  if (typeof value !== 'object' || value === null || random(4) === 0) return pick();
  if (Array.isArray(value)) {
    if (value.length === 0 || random(4) === 0) return [...value, pick()];
    return value.with(random(value.length), damaged(value[random(value.length)], random));
  }
  const keys = Object.keys(value);
  const key = keys[random(keys.length)];
  if (key === undefined) return pick();
  const { [key]: part, ...others } = value as Record<string, unknown>;
  return random(5) === 0 ? others : { ...others, [key]: damaged(part, random) };
}

describe.each(protocols.map((protocol) => [protocol.name, protocol] as const))('%s', (_, protocol) => {
  test('every request has a shape, and damaged ones do no harm', async () => {
    const { handled, shaped, samples } = await requestsOf(protocol);
    for (const [role, kinds] of handled) {
      expect(
        [...kinds].filter((kind) => !shaped.get(role)!.has(kind)),
        role,
      ).toEqual([]);
    }
    const random = randomNumbers(7);
    const ids = Object.values(protocol.roles).flatMap(({ prefix, count }) =>
      Array.from(
        { length: prefix === 'n' && count === 3 ? 1 : count },
        (_, index) => `${prefix}${index + 1}`,
      ),
    );
    // Nobody listens on this port.
    const peers = Object.fromEntries(ids.map((id) => [id, '127.0.0.1:1']));
    for (const [role, { prefix, program }] of Object.entries(protocol.roles)) {
      const id = `${prefix}1`;
      const errors: unknown[] = [];
      const start = async () => {
        const node = await boot(id, { peers, onUncaught: (error) => void errors.push(error) });
        void node.run(program(defaultsOf(protocol.options) as never));
        return node;
      };
      const first = await start();
      const client = await boot('c9', { listen: undefined, peers: { [id]: `127.0.0.1:${first.port}` } });
      const host = hostOf(client);
      const known = [...samples].filter(([name]) => name.startsWith(`${role} `));
      for (let round = 0; round < rounds && known.length > 0; round += 1) {
        const [name, requests] = known[random(known.length)]!;
        const request = damaged(requests[random(requests.length)], random) as never;
        const kind = name.slice(role.length + 1);
        const sent = host.call(`${id}`, kind, request, { timeoutMs: 2000 }).catch(() => {});
        if (round % 20 === 0) await Promise.race([sent, host.clock.sleep(20)]);
        expect(errors, `${kind} ${JSON.stringify(request)?.slice(0, 500)}`).toEqual([]);
      }
      const { socket, isClosed } = await dial(first.port!);
      socket.write(Buffer.from(Array.from({ length: 500 }, () => random(256))));
      socket.end();
      await eventually(isClosed);
      await host.clock.sleep(50);
      await client.kill();
      await first.kill();
      const again = await start();
      await new Promise((resolve) => setTimeout(resolve, 100));
      expect(errors, `${id} on its files`).toEqual([]);
      await again.kill();
    }
  });
});
