import { describe, expect, test } from 'vitest';
import { sometimes } from '../../../protocols/assert.ts';
import { Branches, type NotedNearMiss } from '../../../sim/engine/search/branches.ts';
import { nearMissOf, rootOf } from '../../../sim/engine/search/seed.ts';
import { runOf, type Setup } from '../run/fixture.ts';

type Server = Parameters<NonNullable<Setup['server']>>[0];
const options = { observe: 'near-misses' } as const;
/** Faults are allowed, but none starts by itself. */
const lines = ['nemesis: { faults: [pause], every: 1h, budget: { down: none } }'];

describe('the near misses of a run', () => {
  const sightingsOf = async (act: (host: Server) => void, ms = 1000) => {
    const server = (host: Server) => void host.clock.after(ms, () => act(host));
    const buggify = 'buggify: { active: 100%, fires: 100% }';
    return (await runOf({ server, options, lines: [...lines, buggify] })).observed as NotedNearMiss[];
  };
  const hint = (name: string) => [
    { name, source: 'hint', atUs: expect.closeTo(1_000_000, -5), events: expect.any(Number) },
  ];

  test('include logged events, true conditions and buggify sites', async () => {
    expect(await sightingsOf((host) => host.log('elected'))).toEqual(hint('elected'));
    expect(await sightingsOf(() => sometimes(true, 'full'))).toEqual(hint('full'));
    expect(await sightingsOf((host) => host.buggify('late'))).toEqual(hint('late'));
    expect(await sightingsOf(() => sometimes(false, 'full'))).toEqual([]);
  });

  test('do not include those of the recovery phase, in which no fault may be injected', async () => {
    expect(await sightingsOf((host) => host.log('elected'), 2500)).toEqual([]);
  });

  test('include a read of a write whose outcome is unknown', async () => {
    const clientThat =
      (isAcknowledged: boolean): Setup['client'] =>
      async (store, { operate }, { clock }) => {
        await clock.sleep(100);
        await operate({ f: 'put', key: 'a', value: 7 }, async () => {
          await store.put('a', 7);
          return isAcknowledged ? {} : store.cas('a', 7, 7).then(() => ({}));
        });
        await operate({ f: 'get', key: 'a' }, async () => ({ value: await store.get('a') }));
      };
    expect((await runOf({ client: clientThat(false), options, lines })).observed).toMatchObject([
      { name: 'unknown-write-read' },
    ]);
    expect((await runOf({ client: clientThat(true), options, lines })).observed).toEqual([]);
  });

  test('are watched without changing the run', async () => {
    expect((await runOf({ options, lines })).fingerprint).toBe((await runOf({ lines })).fingerprint);
  });
});

describe('branches', () => {
  const sighting = (name: string, source: NotedNearMiss['source'], atUs = 100): NotedNearMiss => ({
    name,
    source,
    atUs,
    events: 1000,
  });
  /** A sweep in which each of 48 seeds has passed with these near misses. */
  const sweepWith = (...observed: NotedNearMiss[]) => {
    const branches = new Branches();
    for (let seed = 1; seed <= 48; seed += 1) branches.add({ seed: `${seed}`, verdict: 'passed', observed });
    return branches;
  };

  test('ignore a frequent hint, and go to a frequent near miss of a contract only now and then', () => {
    expect(sweepWith(sighting('elected', 'hint')).take(10)).toEqual([]);
    expect(sweepWith(sighting('two-leaders', 'contract')).take(10)).toEqual(['1~101.1', '2~101.2']);
  });

  test('return to a rare near miss several times, and most often to one of a contract', () => {
    const branches = sweepWith();
    branches.add({ seed: 'logged', verdict: 'passed', observed: [sighting('gave up', 'hint', 900)] });
    branches.add({
      seed: 'risky',
      verdict: 'passed',
      observed: [sighting('commit-at-risk', 'contract', 500)],
    });
    const seeds = branches.take(100);
    expect(seeds.slice(0, 2)).toEqual(['risky~501.1', 'risky~501.2']);
    expect(seeds.filter((seed) => nearMissOf(seed) === 'risky~501')).toHaveLength(16);
    expect(seeds.filter((seed) => nearMissOf(seed) === 'logged~901')).toHaveLength(8);
  });

  test('return less often to a near miss that takes long to reach', () => {
    const branches = sweepWith();
    const observed = [{ ...sighting('commit-at-risk', 'contract'), events: 16_000 }];
    branches.add({ seed: 'long', verdict: 'passed', observed });
    expect(branches.take(100)).toHaveLength(4);
  });

  test('spend only a share of the sweep on hints, however many there are', () => {
    const branches = sweepWith();
    const observed = Array.from({ length: 100 }, (_, term) => sighting(`elected in term ${term}`, 'hint'));
    branches.add({ seed: 'talkative', verdict: 'passed', observed });
    expect(branches.take(100)).toHaveLength(10);
  });

  test('do not return to a run that has failed', () => {
    const branches = sweepWith();
    branches.add({ seed: 'bad', verdict: 'failed', observed: [sighting('commit-at-risk', 'contract')] });
    expect(branches.take(10)).toEqual([]);
  });

  test('follow the new near misses of a branch, but not those that its seed has had before', () => {
    const branches = sweepWith();
    const diverged = sighting('diverged-logs', 'contract');
    branches.add({ seed: '49+steps', verdict: 'passed', observed: [diverged] });
    const [first = ''] = branches.take(100);
    const observed = [{ ...diverged, atUs: 200 }, sighting('commit-at-risk', 'contract', 300)];
    branches.add({ seed: first, verdict: 'passed', observed });
    const next = branches.take(100);
    expect(new Set(next.map(nearMissOf))).toEqual(new Set(['49+steps~101.1~301']));
    expect(rootOf(next[0]!)).toBe('49+steps');
  });

  test('repeat their run up to the near miss, and inject a fault at the machine that had it', async () => {
    const server = async (host: Server) => {
      await host.clock.sleep(500);
      if (host.id === 'n2' && host.random.chance([1, 40], 'rare')) host.log('rare');
    };
    const branches = new Branches();
    for (let seed = 0; seed < 80; seed += 1)
      branches.add(await runOf({ server, options, lines, seed: `${seed}` }));
    const runs = branches
      .take(8)
      .map((seed) => ({ server, lines, seed, options: { record: 'full' } }) as const);
    const faults = [];
    for (const run of runs) {
      const { trace, faults: lines } = (await runOf(run)).record!;
      const { atUs } = trace.find((event) => event.type === 'log')!;
      faults.push(...lines.map(({ fault, atUs: startUs }) => ({ fault, afterUs: startUs - atUs })));
    }
    expect(faults).toContainEqual({ fault: { kind: 'pause', targets: ['n2'] }, afterUs: 1 });
  });
});
