import { createHash } from 'node:crypto';
import { inflateRawSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { compress, decompress } from '../../../protocols/replication/compression.ts';
import { primarySecondary, statusClients } from '../../../protocols/replication/main.ts';
import { firstViolation } from '../../first-violation.ts';
import { isRelease } from '../../release.ts';
import { assertBody, check } from '../../results.ts';

const seeds = isRelease ? 2 : 1;

const message = {
  entries: Array.from({ length: 200 }, (_, at) => ({ name: `set/cart/item ${at}`, count: at })),
};

describe('a compressed message', () => {
  const data = compress(message);

  test('is much shorter, and zlib can read it', () => {
    expect(data.deflated.length).toBeLessThan(data.length / 5);
    expect(JSON.parse(String(inflateRawSync(data.deflated)))).toEqual(message);
    expect(decompress(data)).toEqual(message);
  });

  test('has the same bytes on every platform, because fingerprints depend on them', () => {
    expect(createHash('sha256').update(data.deflated).digest('hex').slice(0, 16)).toBe('5d3b03b5c27d6452');
  });

  test('is rejected or unharmed, whichever bit is flipped', () => {
    const results = Array.from(data.deflated, (byte, at) =>
      decompress({ ...data, deflated: data.deflated.with(at, byte ^ (1 << (at % 8))) }),
    );
    for (const result of results) if (result !== undefined) expect(result).toEqual(message);
    expect(results.filter((result) => result === undefined).length).toBeGreaterThan(0.9 * results.length);
  });

  test.each([
    ['cut short', { ...data, deflated: data.deflated.slice(0, 100) }],
    ['longer than it says', { ...data, length: 100 }],
    ['larger than any message', { ...data, length: 2 ** 40 }],
    ['not compressed', message],
  ])('is rejected if it is %s', (_, damaged) => {
    expect(decompress(damaged)).toBeUndefined();
  });
});

test('on a narrow link, updates arrive in time only if they are compressed', async () => {
  const scenarioWith = (isOn: boolean) => ({
    extends: 'replication/narrow-link',
    options: { compress: isOn },
  });
  expect((await check(scenarioWith(true), { seeds, shrink: false, twice: isRelease })).verdict).toBe(
    'passed',
  );
  expect(await firstViolation(scenarioWith(false), seeds)).toBeDefined();
});

test.each(['deltas', 'states'])(
  'primaries that compress their %s converge despite damaged packets',
  async (send) => {
    const servers = ['n1', 'n2', 'n3'];
    const links = servers.flatMap((from) =>
      servers.flatMap((to) => (from === to ? [] : [{ from, to, corrupt: '20%' }])),
    );
    const { verdict } = await check(
      {
        extends: 'replication/narrow-link',
        options: { send, exchangeInterval: '100ms', exchangeTimeout: '100ms' },
        network: { checksums: false, links },
        workload: { rate: 40 },
        checks: [{ agrees: 'content per received' }, 'replicas-agree'],
      },
      { seeds, shrink: false, twice: isRelease },
    );
    expect(verdict).toBe('passed');
  },
);

test('a secondary catches up from a compressed snapshot', async () => {
  const options = { compress: true, snapshotEntries: 5 };
  await assertBody({ protocol: primarySecondary, nodes: 3, options, seeds }, async (sim) => {
    const primary = await sim.leader();
    const secondary = sim.nodes.find((id) => id !== primary)!;
    const down = sim.kill(secondary);
    for (let at = 0; at < 30; at++) await sim.client().put(`key ${at}`, at);
    down.heal();
    await sim.sleep('2s');
    const { servers } = await sim.use(statusClients, (store) => store.status());
    expect(servers[secondary]).toMatchObject({
      lastIndex: expect.toSatisfy((index: number) => index > 30),
    });
  });
});
