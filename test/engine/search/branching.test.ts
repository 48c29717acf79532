import { describe, expect, test } from 'vitest';
import { sometimes } from '../../../protocols/assert.ts';
import { Branches } from '../../../sim/engine/search/branching.ts';
import { runOf, type Setup } from '../run/fixture.ts';

type Server = Parameters<NonNullable<Setup['server']>>[0];
const options = { observe: 'coverage-points' } as const;

describe('coverage points', () => {
  /** How many new coverage points there are if the servers do something after a second. */
  const reachedBy = async (act: (host: Server, state: object) => void) => {
    const server = (host: Server) => {
      const state = { role: 'follower', count: 0 };
      host.expose(() => state);
      host.clock.after(1000, () => act(host, state));
    };
    const lines = ['buggify: { active: 100%, fires: 100% }'];
    const { observed } = await runOf({ server, options, lines, isSilent: true });
    return (observed as [number, number][]).filter(([, atUs]) => atUs >= 1_000_000).length;
  };

  test('are combinations of states, log events, invariants and buggify sites, but not numbers', async () => {
    expect(await reachedBy((_, state) => Object.assign(state, { role: 'leader' }))).toBe(2);
    expect(await reachedBy((host) => host.log('elected'))).toBe(1);
    expect(await reachedBy(() => sometimes(true, 'elected'))).toBe(1);
    expect(await reachedBy((host) => host.buggify('late'))).toBeGreaterThan(0);
    expect(await reachedBy((_, state) => Object.assign(state, { count: 1 }))).toBe(0);
  });

  test('do not change the run', async () => {
    expect((await runOf({ options })).fingerprint).toBe((await runOf()).fingerprint);
  });
});

describe('branches', () => {
  test('begin right after the rarest coverage points, in runs that have passed', () => {
    const branches = new Branches();
    for (let seed = 0; seed < 30; seed += 1)
      branches.add({ seed: String(seed), verdict: 'passed', observed: [[1, 10]] });
    expect(branches.take(5)).toEqual([]);
    branches.add({ seed: 'late', verdict: 'passed', observed: [[2, 900]] });
    branches.add({ seed: 'early', verdict: 'passed', observed: [[2, 100]] });
    branches.add({ seed: 'unique', verdict: 'passed', observed: [[3, 500]] });
    branches.add({ seed: 'failed', verdict: 'failed', observed: [[4, 50]] });
    expect(branches.take(5)).toEqual(['unique~501.1', 'early~101.2']);
  });

  test('reach a rare coverage point again, and continue differently', async () => {
    const server = async (host: Server) => {
      await host.clock.sleep(500);
      if (host.random.chance([1, 40], 'rare')) host.log('rare');
    };
    const branches = new Branches();
    for (let seed = 0; seed < 60; seed += 1)
      branches.add(await runOf({ server, options, seed: String(seed) }));
    const [seed = ''] = branches.take(1);
    const { record, fingerprint } = await runOf({ server, seed, options: { record: 'full' } });
    expect(record!.trace).toContainEqual(expect.objectContaining({ type: 'log', name: 'rare' }));
    expect(fingerprint).not.toBe((await runOf({ server, seed: seed.split('~')[0]! })).fingerprint);
  });
});
