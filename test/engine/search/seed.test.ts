import { describe, expect, test } from 'vitest';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { branchSeed, parseSeed } from '../../../sim/engine/search/seed.ts';
import { seedsBetween } from '../../../sim/engine/search/seeds.ts';
import type { NemesisSpec } from '../../../sim/engine/world/spec.ts';
import { runOf } from '../run/fixture.ts';

const nemesis: NemesisSpec = {
  faults: [{ kind: 'kill', weight: 1 }],
  every: { dist: 'constant', valueUs: 200_000 },
  lasts: { dist: 'constant', valueUs: 100_000 },
  targets: ['one'],
  down: 'none',
};

const fingerprintOf = async (seed: string, overrides: { readonly nemesis?: NemesisSpec } = { nemesis }) =>
  (await runOf({ seed, change: (scenario) => ({ ...scenario, ...overrides }) })).fingerprint;

describe('a seed with a strategy', () => {
  test.each(['17+events', '17+priorities', '17+fault-free'])(
    '%s is one run, and not that of 17',
    async (seed) => {
      const fingerprint = await fingerprintOf(seed);
      expect(await fingerprintOf(seed)).toBe(fingerprint);
      expect(await fingerprintOf('17')).not.toBe(fingerprint);
    },
  );

  test('makes the same random choices', async () => {
    expect(await fingerprintOf('17+events', {})).toBe(await fingerprintOf('17', {}));
  });
});

describe('a seed with a branch', () => {
  const traceOf = async (seed: string, beforeUs = Number.POSITIVE_INFINITY) => {
    const { record } = await runOf({
      seed,
      change: (scenario) => ({ ...scenario, nemesis }),
      options: { record: 'full' },
    });
    return record!.trace.filter(({ atUs }) => atUs < beforeUs);
  };

  test.each(['17', '17+events', '17+priorities', '17~500000.1'])(
    'keeps the run of %s until then',
    async (seed) => {
      const branches = [branchSeed(seed, 1_000_000, 1), branchSeed(seed, 1_000_000, 2)] as const;
      const kept = await traceOf(seed, 1_000_000);
      expect(kept.length).toBeGreaterThan(50);
      for (const branch of branches) expect(await traceOf(branch, 1_000_000)).toEqual(kept);
      const runs = await Promise.all([seed, ...branches].map((runSeed) => traceOf(runSeed)));
      expect(new Set(runs.map((trace) => JSON.stringify(trace))).size).toBe(3);
      expect(await traceOf(branches[0])).toEqual(runs[1]);
    },
  );

  test('replaces later branches', () => {
    expect(parseSeed('17~9.1~5.1~7.2').redraws.map(({ atUs }) => atUs)).toEqual([5, 7]);
  });
});

describe('the seeds of a sweep', () => {
  const machines = shortForm('raft');

  test('use every strategy if there are random faults', () => {
    const seeds = seedsBetween(1, 20, { nemesis, machines });
    expect(new Set(seeds).size).toBe(20);
    expect(seeds.slice(0, 5)).toEqual(['1', '2+events', '3+priorities', '4+events', '5+messages']);
    expect(seedsBetween(7, 9, { nemesis, machines })).toEqual(seeds.slice(6, 9));
  });

  test('include bare majorities if there are partitions', () => {
    const splitting = { ...nemesis, faults: [{ kind: 'partition', weight: 1 }] } as const;
    expect(seedsBetween(4, 6, { nemesis: splitting, machines })).toEqual(['4+events', '5+majorities', '6']);
  });

  test('are numbers otherwise', () => {
    expect(seedsBetween(7, 9, {})).toEqual(['7', '8', '9']);
  });
});
