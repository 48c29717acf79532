/** What our caches guarantee, and how `fresh-as-promised` judges whole runs by it. */
import { describe, expect, test } from 'vitest';
import type { ScenarioValue } from '../../sim/main.ts';
import { loadedNamed, recorded } from '../determinism/runs.ts';
import { check } from '../results.ts';

const options = { invalidation: 'none', ttl: '1s' };
const get = (at: string) => ({ client: 'c1', at, f: 'get', key: 'a' });
/** The second read returns a value that was overwritten half a second before. */
const script = [get('300ms'), { client: 'c2', at: '500ms', f: 'put', key: 'a', value: 1 }, get('1s')];
/** The last read returns a value that was overwritten 1.5 s before, if the cache has not noticed that time has passed. */
const late = [...script, get('2s')];

async function outcomeOf(more: object) {
  const scenario = {
    schema: 1,
    name: 'promise',
    duration: '3s',
    recovery: '0s',
    faults: [],
    workload: { type: 'cache', clients: 2, script },
    checks: ['fresh-as-promised'],
    ...more,
  };
  const { outcomes } = await check(scenario as ScenarioValue, { seeds: ['1'], shrink: false, jobs: 0 });
  return outcomes[0]!;
}

test.each(['cache-aside', 'read-through', 'write-through'])(
  'with %s, a value may be stale within its time to live',
  async (strategy) => {
    const { verdict } = await outcomeOf({ protocol: 'caching', options: { ...options, strategy } });
    expect(verdict).toBe('passed');
  },
);

test('a cache guarantees its time to live on the slowest clock, and more for a value that lives longer', async () => {
  const loaded = await loadedNamed('caching/own-ttl');
  const { scenario } = loaded;
  const { record } = await recorded(
    {
      ...loaded,
      scenario: { ...scenario, options: { ...scenario.options, ttl: 50 }, durationUs: 1_000_000 },
    },
    '1',
  );
  const promisesMs = record!.trace.flatMap((event) =>
    event.type === 'fact' && event.fact.type === 'promises' ? [Number(event.fact.staleMs)] : [],
  );
  expect(promisesMs[0]).toBe(51);
  expect(Math.max(...promisesMs)).toBeGreaterThan(200);
  expect(Math.max(...promisesMs)).toBeLessThanOrEqual(401);
});

test('random faults leave the rate of clocks within what the guarantee allows for', async () => {
  const { scenario } = await loadedNamed('caching/stampede');
  expect(scenario.nemesis!.faults).toContainEqual(expect.objectContaining({ driftPpmMax: 1000 }));
});

test('a run without reads has nothing to judge, which only matters if the scenario asks for the check', async () => {
  const writing = { protocol: 'caching', workload: { type: 'cache', clients: 2, script: [script[1]] } };
  const undecided = async (checks: unknown[]) =>
    (await outcomeOf({ ...writing, checks })).reasons.filter(({ type }) => type === 'check');
  expect(await undecided(['fresh-as-promised'])).toHaveLength(1);
  expect(await undecided([{ 'fresh-as-promised': { optional: true } }])).toEqual([]);
});

describe('in a scenario with two protocols', () => {
  const cache = { protocol: 'caching', count: { cache: 1 }, options };

  test('one that guarantees nothing does not forbid stale reads', async () => {
    const machines = { cache, kv: { protocol: 'raft', count: 1 } };
    expect((await outcomeOf({ machines })).verdict).toBe('passed');
  });

  test('nor does it exempt a broken guarantee, which is reported once', async () => {
    const machines = {
      kv: { protocol: 'raft', count: 1 },
      cache: { ...cache, protocol: 'zoo/cache-by-wall-clock' },
    };
    const { violations } = await outcomeOf({
      machines,
      workload: { type: 'cache', clients: 2, script: late },
      faults: [{ at: '1100ms', for: '2s', clock: { targets: ['cache-n1'], offset: '-2s' } }],
    });
    expect(violations).toMatchObject([{ check: 'fresh-as-promised' }]);
  });

  test('a cache that the clients do not use may guarantee more', async () => {
    const machines = { cache, other: { ...cache, options: { ttl: '10ms' } } };
    expect((await outcomeOf({ machines })).verdict).toBe('passed');
  });
});
