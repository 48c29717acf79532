/** How the runs of a stall are kept short. The trials only compute their verdicts. */

import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { type Outcome, type Scenario, shrink, type Trial } from '../../../sim/engine/index.ts';
import { serverCount } from '../../../sim/engine/scenario/hosts.ts';
import { progressBoundUs } from '../../../sim/engine/scenario/progress-bound.ts';
import { pinnedDelays } from '../../../sim/engine/search/shrink/rare-delays.ts';
import { withBound, withShorterGaps } from '../../../sim/engine/search/shrink/stalls.ts';
import type { TimedFault } from '../../../sim/engine/world/spec.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';

const second = 1_000_000;
const pause = (host: string, at: number, lasts: number): TimedFault => ({
  atUs: at * second,
  forUs: lasts * second,
  fault: { kind: 'pause', targets: [host] },
});

const { nemesis: _, ...raft } = (await loadedNamed('raft/partition')).scenario;
const scenario: Scenario = withBound(
  {
    ...raft,
    durationUs: second,
    recoveryUs: 0,
    workload: { ...raft.workload, script: [] },
    faults: ['n1', 'n2', 'n3'].map((host, index) => pause(host, (index + 1) / 5, 0.1)),
  },
  160 * second,
);
const sample = await outcomeOf(scenario, '1', { record: 'full' });
const stalled: Outcome = {
  ...sample,
  verdict: 'failed',
  violations: [{ check: 'progress', message: 'stalled', about: {} }],
};

/** @param waitUs for how long clients wait after these machines have been paused, in a cluster of that many servers */
async function shrunkIf(waitUs: (paused: readonly unknown[], servers: number) => number) {
  let fullWaits = 0;
  const trial: Trial = async (plan) => {
    const { faults, checks } = plan;
    const boundUs = progressBoundUs(checks)!;
    const hasFailed =
      waitUs(
        faults.flatMap(({ fault }) => (fault.kind === 'pause' ? fault.targets : [])),
        serverCount(plan),
      ) > boundUs;
    if (hasFailed && boundUs === 160 * second) fullWaits += 1;
    return { ...(hasFailed ? stalled : { ...sample, verdict: 'passed', violations: [] }), events: 1 };
  };
  const shrunk = await shrink(scenario, stalled, trial, { catalogue, nowMs: () => 0, budget: { runs: 400 } });
  return { faults: shrunk!.scenario.faults.map(({ fault }) => fault), fullWaits };
}

test('only a few runs wait for the real bound', async () => {
  const { faults, fullWaits } = await shrunkIf((paused) => (paused.includes('n2') ? Infinity : 0));
  expect(faults).toMatchObject([{ targets: ['n2'] }]);
  expect(fullWaits).toBeLessThan(8);
});

test('a slow recovery does not take the place of the stall', async () => {
  const { faults } = await shrunkIf((paused) =>
    paused.includes('n1') && paused.includes('n2')
      ? Infinity
      : paused.length * 60 * second * Number(paused.includes('n1')),
  );
  expect(faults).toMatchObject([{ targets: ['n1'] }, { targets: ['n2'] }]);
});

test('a stall of a slow system does not shrink to a cluster that is too small to work', async () => {
  const { faults } = await shrunkIf((paused, servers) =>
    paused.includes('n2') || servers < serverCount(scenario) ? Infinity : 60 * second,
  );
  expect(faults).toMatchObject([{ targets: ['n2'] }]);
});

test('only a delay that a disk has drawn is pinned down, and not one that a fault has caused', () => {
  const sync = {
    host: 'n1',
    operation: 'sync',
    event: 1,
    atUs: 1000,
    tookUs: 200_000,
    usualUs: 2000,
  } as const;
  const pinnedWith = (drawnUs: number) =>
    pinnedDelays(scenario, { trace: [], slowDiskOperations: [{ ...sync, drawnUs }] }, { about: {} }, true);
  expect(pinnedWith(200_000)).toHaveLength(2);
  expect(pinnedWith(2000)).toEqual([]);
});

test('long gaps between the entries of a plan are shortened, and their order stays', () => {
  const long = { ...scenario, durationUs: 100 * second, faults: [pause('n1', 40, 30), pause('n2', 41, 50)] };
  expect(withShorterGaps(long, 2 * second)).toMatchObject({
    durationUs: 9 * second,
    faults: [pause('n1', 2, 3), pause('n2', 3, 4)],
  });
});
