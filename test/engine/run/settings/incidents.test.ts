/** The long faults that seeds of programs draw. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { neededExclusions } from '../../../../sim/engine/explain/exclusions.ts';
import { planOf } from '../../../../sim/engine/run/plan.ts';
import { withSettings } from '../../../../sim/engine/run/settings/chosen.ts';
import { incidentPath } from '../../../../sim/engine/run/settings/incidents.ts';
import { writeScenario } from '../../../../sim/engine/scenario/notation/write.ts';
import { seedsBetween } from '../../../../sim/engine/search/seeds.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../../load.ts';
import { drawnBy } from '../../../profiles.ts';
import { projectOf } from '../../../programs/process/projects.ts';

const store = `require('node:http').createServer((_, response) => response.end()).listen(80);`;
const givesUp = `
  let failures = 0;
  setInterval(async () => {
    failures = await fetch('http://store/', { signal: AbortSignal.timeout(500) }).then(() => 0, () => failures + 1);
    if (failures === 20) throw new Error('giving up');
  }, 1000);`;

async function load(more: object) {
  const folder = projectOf({ 'store.cjs': store, 'worker.cjs': givesUp });
  const machines = { store: join(folder, 'store.cjs'), worker: join(folder, 'worker.cjs') };
  return (await loadInput({ machines, nemesis: {}, ...more } as ScenarioValue, {})).loaded;
}

/** The incidents of a default sweep. */
async function incidentsOf(more: object) {
  const { scenario, catalogue } = await load(more);
  return seedsBetween(1, 20, scenario).flatMap((seed) => {
    const { settings } = drawnBy(scenario, seed, catalogue);
    const { nemesis, durationUs } = withSettings(scenario, settings);
    return nemesis?.incident === undefined
      ? []
      : { name: settings[0]!.value, durationUs, ...nemesis.incident };
  });
}

const onStore = { nemesis: { targets: [['store']] } };

test.each([{}, { assumes: { maxSkew: '1s' } }])(
  'a default sweep with %j has every kind, but most of its seeds have none',
  async (more) => {
    const incidents = await incidentsOf({ ...onStore, ...more });
    expect(new Set(incidents.map(({ name }) => name)).size).toBe(6);
    expect(incidents.length).toBeLessThan(10);
  },
);

test('the nemesis injects each kind that a default sweep draws', async () => {
  const { scenario, catalogue } = await load(onStore);
  const injected = new Set<string | undefined>();
  for (const seed of seedsBetween(1, 20, scenario)) {
    const name = drawnBy(scenario, seed, catalogue).settings.find(({ path }) => path === incidentPath)?.value;
    if (name === undefined || injected.has(name)) continue;
    const { record } = await runGuarded(scenario, seed, catalogue, { record: 'full' });
    if (record!.faults.some(({ label }) => label === 'incident 1')) injected.add(name);
  }
  expect(injected.size).toBe(6);
});

test.each([{ faults: ['clock'] }, { every: '1s' }, { lasts: '1s' }, { swarm: false }])(
  'there are none with %j',
  async (nemesis) => {
    expect(await incidentsOf({ nemesis })).toEqual([]);
  },
);

test('they keep to the kinds of faults that the file lists', async () => {
  const faultsWith = async (kind: string) =>
    (await incidentsOf({ nemesis: { faults: [kind] } })).flatMap(({ faults }) =>
      faults.map(({ fault }) => fault),
    );
  for (const kind of ['kill', 'partition'])
    expect(new Set((await faultsWith(kind)).map((fault) => fault.kind))).toEqual(new Set([kind]));
  expect(await faultsWith('packet')).toContainEqual(expect.objectContaining({ reset: expect.anything() }));
});

test.each([
  [1000, [2_500_000, 40_000_000]],
  [120_000, [150_000_000]],
])('a pause outlasts a timer of %i ms', async (ms, lengthsUs) => {
  const folder = projectOf({ 'timer.cjs': `setInterval(() => {}, ${ms});` });
  const { scenario, catalogue } = await load({
    machines: { timer: join(folder, 'timer.cjs') },
    nemesis: { faults: ['pause'] },
  });
  const { record } = await runGuarded(scenario, '1', catalogue, { record: 'full' });
  expect(record!.faults).toMatchObject(lengthsUs.map((forUs) => ({ forUs, fault: { kind: 'pause' } })));
});

test('a slow run has a pause that outlasts a timer of an hour, and longer to recover', async () => {
  const folder = projectOf({ 'timer.cjs': 'setInterval(() => {}, 3_600_000);' });
  const { scenario, catalogue } = await load({
    machines: { timer: join(folder, 'timer.cjs') },
    checks: ['progress'],
  });
  const seed = seedsBetween(1, 20, scenario).find((each) =>
    drawnBy(scenario, each, catalogue).settings.some(({ value }) => value === 'a bad link of timer'),
  );
  const { record } = await runGuarded(scenario, seed!, catalogue, { record: 'full' });
  expect(record!.faults).toMatchObject([{ forUs: 4_500_000_000, fault: { kind: 'pause' } }]);
  expect(record!.checks).toContainEqual({
    name: 'progress',
    options: expect.objectContaining({ within: 5_625_000 }),
  });
});

test('there are none for protocols', async () => {
  expect(await incidentsOf({ machines: { store: { protocol: 'raft' } } })).toEqual([]);
});

test('they keep to the duration, the targets and the storage of the file', async () => {
  const incidents = await incidentsOf({
    duration: '4s',
    nemesis: { targets: [['worker']], storage: ['torn'] },
  });
  expect(new Set(incidents.map(({ durationUs }) => durationUs))).toEqual(new Set([4_000_000]));
  for (const { fault } of incidents.flatMap(({ faults }) => faults))
    expect(fault).toMatchObject({ targets: ['worker'], ...(fault.kind === 'kill' && { storage: 'torn' }) });
});

test.each([{}, { duration: '4s' }, { nemesis: { faults: ['kill'] } }])(
  'a scenario with %j still has them when it is written out',
  async (more) => {
    const { scenario, catalogue } = await load(more);
    expect((await load(writeScenario(scenario, catalogue))).scenario.nemesis).toEqual(scenario.nemesis);
  },
);

test('a long outage finds a program that gives up, and so does its script', async () => {
  const { scenario, catalogue } = await load(onStore);
  const outcome = await runGuarded(scenario, '1', catalogue, { record: 'full' });
  expect(outcome.violations[0]?.message).toContain('giving up');
  const scripted = await runGuarded(planOf(scenario, outcome), '1', catalogue);
  expect(scripted.violations).toEqual(outcome.violations);
  const plan = planOf(scenario, outcome);
  const necessity = plan.faults.map((line) => ({ line, isNeeded: true })) as never;
  expect(neededExclusions(scenario, { scenario: plan, necessity, isCutShort: false })).toHaveProperty(
    'maxOutage',
  );
});
