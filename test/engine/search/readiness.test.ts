/** What a regression test must still get done, and when, before it may pass. */
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { type Outcome, readScenario, type Scenario } from '../../../sim/engine/index.ts';
import { parseSeed } from '../../../sim/engine/search/seed.ts';
import { asPlayed, faultlessSeeds, timingSeeds } from '../../../sim/engine/search/timings.ts';
import { unproven } from '../../../sim/engine/search/unproven.ts';

function regressionTest(changes: object = {}): Scenario {
  const script = [
    { client: 'c1', at: '1s', f: 'put', key: 'x', value: 7 },
    { client: 'c1', at: '3s', f: 'get', key: 'x' },
  ];
  const value = {
    protocol: 'raft',
    duration: '4s',
    workload: { type: 'kv', clients: 1, script },
    faults: [{ at: '2s', for: '100ms', kill: { targets: ['n1'] } }],
    seeds: ['5'],
    regression: 'linearizable',
    saved: { ready: '500ms', succeeded: ['get', 'put'] },
    ...changes,
  };
  const read = readScenario(value, { file: 'a.yaml', catalogue });
  if (!read.ok) throw new Error(JSON.stringify(read.problems));
  return read.scenario;
}

const scenario = regressionTest();
const played = (seed: string, readyMs: number) =>
  asPlayed(scenario, parseSeed(seed), catalogue, 1000 * readyMs);

/** The times of the write, the kill, the read and the end. */
function timesMsOf([{ workload, faults, durationUs }]: [Scenario, unknown]): number[] {
  const [put, get] = workload.script!;
  return [put!.atUs, faults[0]!.atUs!, get!.atUs, durationUs].map((us) => us / 1000);
}

describe('a saved failure is timed from when the system is ready', () => {
  test.each([
    ['as it was', 500, [1000, 2000, 3000, 4000]],
    ['a sync later', 503, [1000, 2000, 3000, 4000]],
    ['later, and so probably after a restart as well', 2000, [2500, 3500, 6000, 7000]],
    ['earlier', 100, [600, 1600, 2600, 3600]],
  ])('%s', (_, readyMs, expected) => {
    expect(timesMsOf(played('5', readyMs))).toEqual(expected);
  });

  test('an operation at the very moment of a restart waits for it', () => {
    const restarting = regressionTest({ faults: [{ at: '2s', for: '1s', kill: { targets: ['n1'] } }] });
    expect(timesMsOf(asPlayed(restarting, parseSeed('5'), catalogue, 2_000_000))).toEqual([
      2500, 3500, 6000, 7000,
    ]);
  });

  test('one timing keeps the saved times and seed, since the bug may not care', () => {
    const first = played('1+timing', 2000);
    expect([timesMsOf(first), first[1].base]).toEqual([[1000, 2000, 3000, 4000], '5']);
  });

  test('some timings wait for a restart that has become slow by itself', () => {
    const gapsMs = Array.from({ length: 40 }, (_, at) => {
      const [, kill, get] = timesMsOf(played(`${at + 1}+timing`, 500));
      return get! - kill!;
    });
    expect(Math.max(...gapsMs)).toBeGreaterThan(6000);
  });
});

describe('a regression test that passes', () => {
  const run = (seed: string, succeeded: string[], faults: object = {}) =>
    ({
      seed,
      faults,
      checks: {},
      events: 100,
      virtualUs: 4_000_000,
      operations: { invoked: 2 },
      exercised: { kinds: Object.fromEntries(succeeded.map((f) => [f, { ended: 1, succeeded: 1 }])) },
    }) as unknown as Outcome;
  const injected = run('1+timing', ['get', 'put'], { kill: 1 });
  const calm = run(faultlessSeeds[0]!, ['get', 'put']);
  const inconclusiveReasons = (outcomes: Outcome[], tested = scenario) =>
    unproven({ scenario: tested, catalogue }, outcomes);

  test('also runs without its faults, and without probes that could stand in for its operations', () => {
    expect(timingSeeds({ scenario, catalogue }, [injected])).toEqual(expect.arrayContaining(faultlessSeeds));
    for (const seed of faultlessSeeds)
      expect(played(seed, 500)[0]).toMatchObject({ faults: [], probes: 'none' });
  });

  /** The longest time between the kill and the read in the timings that are due after these runs. */
  const longestGapMsAfter = (outcomes: Outcome[]) =>
    Math.max(
      ...timingSeeds({ scenario, catalogue }, outcomes)
        .filter((seed) => !faultlessSeeds.includes(seed))
        .map((seed) => timesMsOf(played(seed, 500)))
        .map(([, kill, get]) => get! - kill!),
    );
  const refused = run('5', ['put'], { kill: 1 });

  test('waits for over a minute after a restart, but only if an operation is no longer served', () => {
    expect(longestGapMsAfter([refused])).toBeGreaterThan(60_000);
    expect(longestGapMsAfter([injected])).toBeLessThan(30_000);
  });

  test('waits for as long as the probes of another timing had to', () => {
    expect(longestGapMsAfter([refused, { ...injected, virtualUs: 500_000_000 }])).toBeGreaterThan(500_000);
  });

  test('does not take its long waits for a reason to wait longer still', () => {
    const seeds = timingSeeds({ scenario, catalogue }, [refused]);
    const patient = { ...injected, seed: seeds.at(-1)!, virtualUs: 500_000_000 };
    expect(timingSeeds({ scenario, catalogue }, [refused, patient])).toEqual(seeds);
  });

  test('may have an operation that only fails under its faults', () => {
    expect(inconclusiveReasons([run('1+timing', ['get'], { kill: 1 }), calm])).toEqual([]);
  });

  test('proves nothing if an operation never succeeds without them', () => {
    expect(inconclusiveReasons([injected, run(calm.seed, ['get'])])).toEqual([
      { type: 'no-longer-succeeds', f: 'put' },
    ]);
  });

  test('proves nothing if none of its faults takes effect', () => {
    expect(inconclusiveReasons([run('1+timing', ['get', 'put']), calm])).toEqual([
      { type: 'idle-script', kinds: ['kill'] },
    ]);
  });

  test('may have stopped reading a wrong clock', () => {
    const faults = [{ at: '2s', clock: { targets: ['n1'], offset: '1s' } }];
    expect(inconclusiveReasons([run('1+timing', ['get', 'put']), calm], regressionTest({ faults }))).toEqual(
      [],
    );
  });
});
