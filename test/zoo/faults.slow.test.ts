/** For every kind of fault, some protocol fails with it and passes without it. */

import { describe, expect, test } from 'vitest';
import { faultKinds, type Scenario } from '../../sim/engine/index.ts';
import { withoutOpenSettings } from '../../sim/engine/scenario/open.ts';
import { loadFromValue } from '../load.ts';
import { repetitions } from '../release.ts';
import { pinnedRun } from './pins.ts';
import { judged, loadedIn, seedsOf, seedsTo, sweepOver } from './zoo.ts';

const seedsWithout = seedsOf(2_000, repetitions(5));
const scenarios = await loadedIn('faults');
const kinds = [...faultKinds, 'buggify'];

test.each(kinds)('%s has a scenario', (kind) => {
  const ofKind = scenarios.filter(
    ({ name }) => name === `faults/${kind}` || name.startsWith(`faults/${kind}-`),
  );
  expect(ofKind.map(({ name }) => name)).not.toEqual([]);
});

describe.each(scenarios.map((loaded) => [loaded.name, loaded] as const))('%s', (_, loaded) => {
  const { scenario, name } = loaded;

  test('is found within its bound, by the expected check', async () => {
    expect(scenario.expect.verdict).toBe('failed');
    const { expected, reasons } = judged(loaded, [await pinnedRun(loaded)]);
    expect({ expected, reasons }).toEqual({ expected: true, reasons: [] });
  });

  test('uses no other kind of fault', () => {
    const used = [
      ...scenario.faults.map(({ fault }) => fault.kind),
      ...(scenario.nemesis?.faults ?? []).map(({ kind }) => kind),
      ...(scenario.buggify === undefined ? [] : ['buggify']),
    ];
    const kind = kinds.find((kind) => name === `faults/${kind}` || name.startsWith(`faults/${kind}-`));
    // Lost writes only show after a power failure.
    const besides = kind === 'disk' ? ['kill'] : [];
    expect(used).toContain(kind);
    expect(used.filter((name) => name !== kind && !besides.includes(name))).toEqual([]);
  });
});

/** Scenarios that differ only in their faults are the same without them. */
const faultFree = new Map(
  scenarios.map(({ scenario, name, file }) => {
    const without = withoutFaults(scenario);
    const { name: _, about: __, atLeast: ___, ...run } = without;
    return [JSON.stringify(run), { name, file, scenario: without }];
  }),
);

test.each([...faultFree.values()])('without faults, $name passes', async (entry) => {
  const { outcomes } = await sweepOver(
    await loadFromValue(entry.name, entry.file, entry.scenario),
    seedsTo(seedsWithout),
  );
  const failed = outcomes.filter(({ verdict }) => verdict === 'failed');
  expect(failed.map(({ seed, violations }) => `seed ${seed}: ${violations[0]?.message}`)).toEqual([]);
  // A run in which nothing succeeded would not fail either.
  expect(outcomes.filter(({ verdict }) => verdict === 'passed').length).toBeGreaterThan(
    outcomes.length * 0.9,
  );
});

function withoutFaults(scenario: Scenario): Scenario {
  const { nemesis: _, buggify: __, ...rest } = withoutOpenSettings(scenario);
  const { faults: ___, ...least } = scenario.atLeast;
  return {
    ...rest,
    faults: [],
    seeds: [],
    expect: { verdict: 'passed' },
    atLeast: { ...least, faults: 0 },
  };
}
