/** Raft under all kinds of faults, with a random selection for each seed. */
import { expect, test } from 'vitest';
import { faultKinds } from '../../sim/engine/index.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { seedsOf, seedsTo, sweepOver } from './zoo.ts';

const seeds = seedsOf(5_000, 16);
/** Raft does not tolerate Byzantine servers, and the other three kinds are meant for programs. */
const tolerated = faultKinds.filter((kind) => !['byzantine', 'dns', 'chore', 'client'].includes(kind));
const swarm = await loadedNamed('raft/swarm');

test('every kind of fault can occur', () => {
  const drawn = swarm.scenario.nemesis!.faults.map(({ kind }) => kind);
  expect([...drawn].sort()).toEqual(tolerated.toSorted());
  expect(swarm.scenario.varied).toContainEqual({ path: 'nemesis.faults', isRequested: true });
});

test(`over ${seeds} seeds nothing is lost, and a healed majority makes progress`, async () => {
  const { outcomes, verdict, reasons } = await sweepOver(swarm, seedsTo(seeds));
  const alarms = outcomes.filter((outcome) => outcome.verdict === 'failed');
  expect(alarms.map(({ seed, violations }) => `seed ${seed}: ${violations[0]?.message}`)).toEqual([]);
  expect({ verdict, reasons }).toEqual({ verdict: 'passed', reasons: [] });
  const injected = new Set(outcomes.flatMap(({ faults }) => Object.keys(faults)));
  expect([...injected].sort(), 'every kind took effect in some seed').toEqual(tolerated.toSorted());
});
