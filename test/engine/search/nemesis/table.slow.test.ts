/** A row of the shared table is all that a fault needs to be aimed at steps. The plug-in tests the same for its search for end states. */
import { afterEach, expect, test, vi } from 'vitest';
import { build } from '../../../../sim/engine/search/nemesis/faults.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../../load.ts';
import { onlyFaults, phaseOf, store } from '../single-faults/phase.ts';
import { addFault } from './added-fault.ts';

afterEach(() => vi.restoreAllMocks());

// The bodies of tests choose their faults with the same code as `few`.
test.each(['steps', 'few'])('the strategy %s tries a new row', async (strategy) => {
  addFault(({ victim }) => build.pause(victim));
  const { scenario, catalogue } = (await loadInput({ protocol: 'raft', nodes: 3 }, {})).loaded;
  const kinds: string[] = [];
  for (let seed = 1; seed <= 3 && !kinds.includes('pause'); seed += 1) {
    const { record } = await runGuarded(scenario, `${seed}+${strategy}`, catalogue, { record: 'full' });
    kinds.push(...record!.faults.filter(({ forUs }) => forUs === 1234).map(({ fault }) => fault.kind));
  }
  expect(kinds).toContain('pause');
});

test('a new row leaves the seeds of steps alone if the scenario rules it out', async () => {
  const { scenario, catalogue } = (
    await loadInput({ protocol: 'raft', nemesis: { faults: ['kill', 'partition'] } }, {})
  ).loaded;
  const fingerprintOf = async () => (await runGuarded(scenario, '1+steps', catalogue)).fingerprint;
  const before = await fingerprintOf();
  addFault(({ victim }) => build.pause(victim));
  expect(await fingerprintOf()).toBe(before);
});

test('the phase of single faults tries a new row, unless the scenario rules it out', async () => {
  addFault(({ victim }) => build.pause(victim));
  const triedWith = async (faults: string[]) => {
    const outcomes = await (await phaseOf({ ...store(), nemesis: { faults } })).play();
    return outcomes.flatMap(({ singleFaults: { tried, missed } = { tried: [], missed: [] } }) => [
      ...tried,
      ...missed,
    ]);
  };
  onlyFaults('long wait');
  expect(await triedWith(['pause'])).toContainEqual(expect.stringMatching(/^hiccup at write/));
  expect(await triedWith(['kill'])).toEqual([expect.stringMatching(/^long wait/)]);
});
