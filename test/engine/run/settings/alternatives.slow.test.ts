/** What seeds draw from the values that a file lists under `vary`. */

import { expect, test } from 'vitest';
import { catalogue } from '../../../../scenarios/catalogue.ts';
import {
  parseScenario,
  type Scenario,
  shrink,
  type Trial,
  writeScenario,
} from '../../../../sim/engine/index.ts';
import { Choices } from '../../../../sim/engine/kernel/choices.ts';
import { hasSetting, withSettings } from '../../../../sim/engine/run/settings/chosen.ts';
import { drawVariedSettings } from '../../../../sim/engine/run/settings/varied.ts';
import { outcomeOf } from '../../../determinism/runs.ts';
import { profileWith } from '../../../profiles.ts';

function scenarioOf(lines: string): Scenario {
  const parsed = parseScenario(`schema: 1\nname: varied\nfaults: []${lines}`, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.scenario;
}

const seedsTo = (last: number) => Array.from({ length: last }, (_, index) => String(index + 1));

const varied = scenarioOf(`
protocol: replication/leaderless
nodes: 3
duration: 1s
recovery: 1s
network: { latency: { dist: lognormal, median: 1ms, p99: 5ms } }
vary:
  nodes: [4]
  options.replicas: [2, 1]
  network.latency.p99: [250ms]
`);

test('seeds choose every value', async () => {
  const chosen: Record<string, number> = {};
  for (const seed of seedsTo(300)) {
    const { drawn = {} } = await outcomeOf({ ...varied, durationUs: 1, recoveryUs: 0 }, seed);
    for (const path of ['nodes', 'options.replicas', 'network.latency.p99']) {
      const choice = `${path}=${drawn[path]}`;
      chosen[choice] = (chosen[choice] ?? 0) + 1;
    }
  }
  expect(Object.keys(chosen).sort()).toEqual([
    'network.latency.p99=250ms',
    'network.latency.p99=undefined',
    'nodes=4',
    'nodes=undefined',
    'options.replicas=1',
    'options.replicas=2',
    'options.replicas=undefined',
  ]);
  expect(Math.min(...Object.values(chosen))).toBeGreaterThan(50);
});

test('many seeds change nothing, and as many change everything', () => {
  const paths = [
    'nodes',
    'options.replicas',
    'options.readRepair',
    'network.loss',
    'network.duplicate',
    'workload.keys',
  ];
  const alternatives = [{ value: 1, changes: {} }];
  const scenario = { ...varied, varied: paths.map((path) => ({ path, alternatives, isRequested: true })) };
  const options = { catalogue, profile: profileWith(scenario, catalogue), contention: [1, 3] } as const;
  const counts = seedsTo(300).map((seed) => drawVariedSettings(scenario, new Choices(seed), options).length);
  // With independent choices, each of these would happen in one of 64 seeds.
  for (const extreme of [0, 6])
    expect(counts.filter((count) => count === extreme).length).toBeGreaterThan(40);
});

test('a run is the same if the file gives the values that its seed has chosen', async () => {
  for (const seed of seedsTo(5)) {
    const outcome = await outcomeOf(varied, seed, { record: 'full' });
    const settings = outcome.record!.settings;
    const fixed = await outcomeOf(withSettings(varied, settings), seed);
    expect(fixed.fingerprint).toBe(outcome.fingerprint);
    expect(outcome.record!.hosts.filter(({ isServer }) => isServer)).toHaveLength(
      settings.some(({ path }) => path === 'nodes') ? 4 : 3,
    );
  }
});

test('shrinking keeps only the settings that the failure needs', async () => {
  const impatient = scenarioOf(`
protocol: replication/leaderless
duration: 2s
recovery: 2s
vary:
  workload.clients: [7]
  network.loss: [100%]
  network.duplicate: [20%]
checks: [{ progress: { within: 1s } }]
`);
  const isAllChanged = (seed: string) =>
    outcomeOf(impatient, seed, { record: 'full' }).then((outcome) =>
      outcome.record!.settings.length === 3 ? outcome : undefined,
    );
  let found: Awaited<ReturnType<typeof isAllChanged>>;
  for (const seed of seedsTo(50)) found ??= await isAllChanged(seed);
  const trial: Trial = (scenario, seed, record, replay) =>
    outcomeOf(scenario, seed, { record, ...(replay && { replay }) });
  const { scenario } = (await shrink(impatient, found!, trial, {
    catalogue,
    nowMs: () => 0,
    budget: { events: 100_000 },
  }))!;
  const needed = found!.record!.settings.filter((setting) => hasSetting(scenario, setting));
  expect(needed.map(({ path }) => path)).toEqual(['network.loss']);
  expect(writeScenario(scenario, catalogue)).toMatchObject({ network: { loss: '100%' } });
  expect(scenario).not.toHaveProperty('varied');
});
