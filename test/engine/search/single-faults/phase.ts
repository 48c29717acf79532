/** Plays the whole phase of single faults on a scenario, in this thread. */

import { fileURLToPath } from 'node:url';
import { vi } from 'vitest';
import type { Outcome, Scenario } from '../../../../sim/engine/index.ts';
import { singleFaultSeed } from '../../../../sim/engine/search/seed.ts';
import { singleFaultTable } from '../../../../sim/engine/search/strategies/single-faults/table.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { loadInput } from '../../../load.ts';
import { Profiles } from '../../../profiles.ts';

export const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));

/** Two servers in front of a database. */
export const store = (BUG = 'none') => ({
  machines: {
    db: { run: fixture('database'), env: { BUG } },
    front: { run: fixture('front'), count: 2, env: { BUG } },
  },
  workload: { type: 'kv', timeout: '100ms' },
  checks: BUG === 'none' ? ['linearizable', 'progress'] : ['linearizable'],
  // Final faults would be further faults.
  readBack: 'reads',
});

/** One server, and a client file that can cancel and close. Neither is made to survive a crash. */
export const sessions = (BUG = 'none') => ({
  machines: { store: { run: fixture('session-server'), env: { BUG } } },
  workload: { type: 'kv', run: fixture('session-client'), env: { BUG } },
  nemesis: { faults: ['partition'] },
});

/** Leaves only the faults with these names in the table, until the mocks are restored. */
export function onlyFaults(...names: string[]): void {
  for (const fault of singleFaultTable)
    if (!names.includes(fault.name)) vi.spyOn(fault, 'suits').mockReturnValue(false);
}

export async function phaseOf(given: object, record?: 'full') {
  const { loaded } = await loadInput(given as ScenarioValue, {});
  const profiles = new Profiles();
  const options = { ...(record && { record }) };
  const run = (seed: string, scenario: Scenario = loaded.scenario) =>
    profiles.runGuarded(scenario, seed, loaded.catalogue, options);
  /** The outcome of each part, up to the first that does not pass. */
  async function play(): Promise<Outcome[]> {
    const outcomes = [await run(singleFaultSeed(1))];
    while (outcomes.length < outcomes[0]!.singleFaults!.parts && outcomes.at(-1)!.verdict === 'passed')
      outcomes.push(await run(singleFaultSeed(outcomes.length + 1)));
    return outcomes;
  }
  /** The first check that the phase finds violated, or else the verdict of its last part. */
  async function result(): Promise<string> {
    const { violations, verdict } = (await play()).at(-1)!;
    return violations[0]?.check ?? verdict;
  }
  return { loaded, run, play, result };
}

export const resultOf = async (given: object): Promise<string> => (await phaseOf(given)).result();
