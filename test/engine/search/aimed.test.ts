/** The strategies that aim at the messages, quorums and timeouts of a protocol. */
import { describe, expect, test } from 'vitest';
import type { Host } from '../../../protocols/host.ts';
import type { Outcome } from '../../../sim/engine/index.ts';
import { runOf, type Setup } from '../run/fixture.ts';

type Wire = { round(request: { number: number }): null };

/** Each server asks the two others every 50 ms, and waits 200 ms for each. */
const server = (async (host: Host<Wire>) => {
  host.on('round', () => null);
  for (let number = 1; ; number += 1) {
    await host.clock.sleep(50);
    for (const peer of host.peers.filter((id) => id !== host.id))
      host.call(peer, 'round', { number }, { timeoutMs: 200 }).catch(() => {});
  }
}) as Setup['server'];

async function recordsOf(strategy: string, nemesis: string, count = 12, more: Partial<Setup> = {}) {
  const lines = ['nodes: 3', 'readBack: none', 'network: { latency: 2ms }', `nemesis: { ${nemesis} }`];
  const records: NonNullable<Outcome['record']>[] = [];
  for (let seed = 1; seed <= count; seed += 1) {
    const options = { record: 'full' } as const;
    records.push((await runOf({ server, lines, seed: `${seed}+${strategy}`, options, ...more })).record!);
  }
  return records;
}

const usual = 'every: 300ms, lasts: 150ms';

test('a held packet arrives when its fault ends, even across a partition', async () => {
  const faults = [
    '{ at: 10ms, for: 500ms, packet: { targets: [n2], from: n1, message: round, once: true, held: true } }',
    '{ at: 200ms, for: 1s, partition: { isolate: [n2] } }',
  ];
  const lines = ['nodes: 3', `faults: [${faults.join(', ')}]`];
  const { record } = await runOf({ server, lines, options: { record: 'full' } });
  const during = record!.trace.filter(
    ({ type, host, atUs }) => type === 'deliver' && host === 'n2' && atUs > 200_000 && atUs < 1_200_000,
  );
  expect(during).toMatchObject([{ atUs: 510_000, from: 'n1', body: { number: 1 } }]);
});

test('faults end just before and just after the timeouts that the run has shown', async () => {
  const records = await recordsOf('events', `faults: [pause], ${usual}`);
  const lengths = records.flatMap(({ faults }) => faults.map(({ forUs }) => forUs));
  expect(lengths).toEqual(expect.arrayContaining([150_000, 187_500, 212_500]));
});

test.each(['events', 'majorities', 'priorities'])(
  'with %s, no fault is longer than the max of lasts',
  async (strategy) => {
    const nemesis =
      'faults: [partition, pause, packet], every: 300ms, lasts: { dist: uniform, min: 100ms, max: 150ms }';
    const records = await recordsOf(strategy, nemesis, 6);
    const aimed = records.flatMap(({ faults }) =>
      faults.filter(({ label }) => /^(nemesis|majority|starvation)/.test(label)),
    );
    expect(aimed.length).toBeGreaterThan(10);
    expect(aimed.filter(({ forUs = 0 }) => forUs > 150_000)).toEqual([]);
  },
);

test('a server that sends many messages whenever it boots is not restarted without end', async () => {
  const chatty = ((host: Host<Wire>) => {
    host.on('round', () => null);
    for (let number = 0; number < 40; number += 1)
      host.send(host.peers.find((id) => id !== host.id)!, 'round', { number });
  }) as Setup['server'];
  const records = await recordsOf('messages', `faults: [kill], ${usual}`, 2, { server: chatty });
  const kills = Math.max(...records.map(({ faults }) => faults.length));
  expect(kills).toBeGreaterThan(20);
  expect(kills).toBeLessThan(150);
});

describe('messages', () => {
  test('are held across a restart of their receiver that takes no time', async () => {
    const records = await recordsOf('messages', `faults: [packet, kill], ${usual}`, 20);
    const isHeldAcrossRestart = records.some(({ trace }) =>
      trace.some((kill) => {
        if (kill.type !== 'kill') return false;
        const after = trace.filter(({ host, seq }) => host === kill.host && seq > kill.seq);
        const isInstant = after.find(({ type }) => type === 'boot')?.atUs === kill.atUs + 1;
        return (
          isInstant &&
          after.some((event) => event.type === 'deliver' && (event.dueUs ?? Infinity) < kill.atUs)
        );
      }),
    );
    expect(isHeldAcrossRestart).toBe(true);
  });

  test.each([
    ['loss', ['lost']],
    ['delay', ['held']],
    ['duplicate', []],
    ['delay, duplicate', ['copied', 'held']],
  ])('suffer only what the nemesis allows: %s', async (variants, fates) => {
    const records = await recordsOf(
      'messages',
      `faults: [{ kind: packet, variants: [${variants}] }], ${usual}`,
      6,
    );
    const seen = records.flatMap(({ faults }) =>
      faults.flatMap(({ fault }) => {
        if (fault.kind !== 'packet' || !fault.once) return [];
        return fault.loss[0] > 0 ? 'lost' : fault.duplicate[0] > 0 ? 'copied' : 'held';
      }),
    );
    expect([...new Set(seen)].sort()).toEqual(fates);
  });
});

test('with quorums, no broadcast reaches both other servers, and nearly each reaches one', async () => {
  const nemesis = 'faults: [{ kind: packet, variants: [loss] }], every: 1h';
  for (const { trace } of await recordsOf('quorums', nemesis, 3)) {
    const broadcasts = trace.flatMap((event) =>
      event.type === 'deliver' && event.message === 'round' && event.atUs < 1_900_000
        ? `${event.from} ${JSON.stringify(event.body)}`
        : [],
    );
    expect(new Set(broadcasts).size).toBe(broadcasts.length);
    expect(broadcasts.length).toBeGreaterThan(100);
  }
});

test('with overlaps, only the server that both sides reach is restarted', async () => {
  const records = await recordsOf('overlaps', 'faults: [partition, kill], every: 1h, lasts: 1s', 4);
  for (const { faults } of records) {
    const [bridge, ...others] = faults.filter(({ label }) => label !== 'recovery').map(({ fault }) => fault);
    const sides = bridge?.kind === 'partition' && bridge.shape === 'groups' ? bridge.groups.flat() : [];
    const middle = ['n1', 'n2', 'n3'].filter((id) => !sides.includes(id));
    expect(middle).toHaveLength(1);
    expect(others.length).toBeGreaterThan(0);
    expect(others).toMatchObject(others.map(() => ({ kind: 'kill', targets: middle })));
  }
});

describe('majorities change', () => {
  const roundsOf = ({ faults }: NonNullable<Outcome['record']>) =>
    faults.filter(({ label }) => /^majority \d+$/.test(label));

  test('right after a write was acknowledged', async () => {
    const records = await recordsOf('majorities', `faults: [partition], ${usual}`);
    const follows = records.flatMap((record) =>
      roundsOf(record).filter(({ atUs }) =>
        record.history.some(({ f, returnUs }) => f === 'put' && returnUs === atUs - 2),
      ),
    );
    expect(follows.length).toBeGreaterThan(10);
  });

  test('while the last message to the server that is cut off is under way', async () => {
    const records = await recordsOf('majorities', `faults: [partition, packet], ${usual}`, 20);
    const pairs = records.flatMap((record) =>
      roundsOf(record).filter(({ atUs, fault: round }) =>
        record.faults.some(({ atUs: heldUs, fault }) => {
          const minority = 'groups' in round ? round.groups[1]! : [];
          return (
            heldUs === atUs - 1 &&
            fault.kind === 'packet' &&
            fault.held &&
            minority.includes(fault.targets[0]!)
          );
        }),
      ),
    );
    expect(pairs.length).toBeGreaterThan(3);
  });
});

test('with events, the recovery phase of a short run begins right after an event', async () => {
  const change: Setup['change'] = ({ varied: _, ...scenario }) => ({
    ...scenario,
    durationUs: 60_000_000,
    shortRunEvents: 500,
  });
  const logs = ((host: Host<Wire>) => {
    void (async () => {
      for (;;) await host.clock.sleep(333).then(() => host.log('rare'));
    })();
    return server!(host as never);
  }) as Setup['server'];
  const hitsOf = async (strategy: string) => {
    const records = await recordsOf(strategy, 'faults: [pause], every: 8ms, lasts: 1ms', 40, {
      server: logs,
      change,
    });
    return records.filter(({ trace, phases: { durationUs } }) =>
      trace.some(({ type, atUs }) => type === 'log' && atUs < durationUs && atUs >= durationUs - 1002),
    ).length;
  };
  expect(await hitsOf('events')).toBeGreaterThan(1 + (await hitsOf('random')));
});
