/** Attacks whose bugs another attack might also stumble upon. Each is played alone here. */

import { fileURLToPath } from 'node:url';
import { afterEach, expect, test, vi } from 'vitest';
import type { Attack } from '../../../../sim/engine/search/strategies/attacks/attack.ts';
import { lateRequest } from '../../../../sim/engine/search/strategies/attacks/calls.ts';
import { restartedVoters, secondVote } from '../../../../sim/engine/search/strategies/attacks/leaders.ts';
import { attacksOn } from '../../../../sim/engine/search/strategies/attacks/table.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { loadInput } from '../../../load.ts';
import { Profiles } from '../../../profiles.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));

afterEach(() => vi.restoreAllMocks());

/** The check that is violated first in a few seeds, if any is. */
async function violatedBy(attack: Attack, system: object): Promise<string | undefined> {
  const given = { workload: { type: 'kv' }, checks: ['linearizable'], ...system };
  const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
  for (const other of attacksOn(scenario.workload))
    if (other !== attack) vi.spyOn(other, 'suits').mockReturnValue(false);
  const profiles = new Profiles();
  for (const seed of '123') {
    const [violation] = (await profiles.runGuarded(scenario, `${seed}+attacks`, catalogue)).violations;
    if (violation !== undefined) return violation.check;
  }
  return undefined;
}

test.each([
  ['vote', secondVote],
  ['term', restartedVoters],
])('an attack finds a store that forgets its %s, and passes one that does not', async (forgotten, attack) => {
  const store = (FORGETS: string) => ({
    machines: { n: { run: fixture('voting-store'), count: 3, env: { PEERS: '{peers}', FORGETS } } },
  });
  expect(await violatedBy(attack, store(forgotten))).toBe('linearizable');
  expect(await violatedBy(attack, store(''))).toBeUndefined();
});

test('a late request finds a server that forgets a cancellation, and passes one that does not', async () => {
  const store = (BUG: string) => {
    const machine = { run: fixture('cancelling-store'), env: { BUG } };
    return { machines: { front: machine, back: machine }, nemesis: { faults: ['partition', 'packet'] } };
  };
  expect(await violatedBy(lateRequest, store('forgets-cancellations'))).toBe('linearizable');
  expect(await violatedBy(lateRequest, store('none'))).toBeUndefined();
});
