/** Runs of built-in scenarios, and how to compare them. */

import { fileURLToPath } from 'node:url';
import { catalogue } from '../../scenarios/catalogue.ts';
import type { Outcome, RunOptions, Scenario, TraceEventOf } from '../../sim/engine/index.ts';
import { makePump } from '../../sim/sandbox/guards/pump.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { loadScenario } from '../load.ts';
import { Profiles } from '../profiles.ts';

export const root = fileURLToPath(new URL('../../', import.meta.url));

/** Scenarios that together use every kind of random choice: faults, packet loss, duplication, skewed clocks. */
export const scenarioNames = ['raft/churn', 'raft/partition', 'raft/overthrow', 'zoo/raft-forgets-vote'];

export async function loadedNamed(name: string): Promise<Loaded> {
  const loading = await loadScenario(`${root}scenarios/${name}.yaml`);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  return loading.loaded;
}

/** The scenario with a shorter duration. */
export const shortened = (scenario: Scenario): Scenario => ({
  ...scenario,
  durationUs: 3_000_000,
});

const profiles = new Profiles();

/** Runs a scenario in this thread. */
export async function outcomeOf(
  scenario: Scenario,
  seed: string,
  options: RunOptions & { readonly way?: 'drain' | 'hop' } = {},
): Promise<Outcome> {
  const { way, ...rest } = options;
  return profiles.simulate(scenario, seed, catalogue, await makePump(way === undefined ? {} : { way }), {
    ...rest,
  });
}

/** One run in this thread, with its full record. */
export const recorded = (
  { scenario }: Pick<Loaded, 'scenario'>,
  seed: string,
  options: RunOptions = {},
): Promise<Outcome> => outcomeOf(scenario, seed, { ...options, record: 'full' });

/** An outcome without its real time and its record. */
export function essence({ wallMs: _, record: __, ...rest }: Outcome): Omit<Outcome, 'wallMs' | 'record'> {
  return rest;
}

/** The log lines of a recorded run, in order. */
export const logged = ({ record }: Outcome): readonly TraceEventOf<'log'>[] =>
  record!.trace.filter((event): event is TraceEventOf<'log'> => event.type === 'log');
