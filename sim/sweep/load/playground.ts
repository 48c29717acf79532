/** The scenarios with which protocols are played: no faults, few operations, and messages that are slow enough to be seen. */

import { basename } from 'node:path';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { readScenario } from '../../engine/index.ts';
import { withoutRandomFaults } from '../../engine/scenario/fault-free.ts';
import { readValue } from '../../engine/scenario/notation/source.ts';
import { isOpen } from '../../engine/scenario/open.ts';
import { nothingRequired } from '../../engine/scenario/regression.ts';
import { isComparedSerially } from '../../engine/scenario/self-model.ts';
import { sha256 } from '../../platform/program-hash.ts';
import { type Loaded, type Loading, loadFromValue, loadScenario } from './load.ts';
import { openingOf } from './openings.ts';

/** Where a lecture needs other settings than a test does. */
const classroomSettings: Readonly<Record<string, object>> = {
  // Students compare Raft with its paper, which has five servers, neither of the later extensions, and no delay for disks.
  raft: {
    nodes: 5,
    checks: ['election-safety', 'linearizable'],
    options: { preVote: false, checkQuorum: false },
    disk: { write: '0ms', sync: '0ms' },
  },
  // Every server has every key. With a region each, c1 asks n1 first, and c2 asks n2.
  'replication/leaderless': { nodes: 3, options: { regions: 3 } },
};

/** @param set replaces values, as `--set` does */
export async function playgroundOf(protocol: string, set: readonly string[]): Promise<Loading> {
  const read = (more: object) => {
    const network = { latency: { dist: 'uniform', min: '8ms', max: '14ms' } };
    const value = {
      name: protocol,
      protocol,
      duration: '15s',
      recovery: '3s',
      core: 'all',
      network,
      faults: [],
      ...more,
    };
    return readScenario(value, { file: protocol, catalogue, set });
  };
  const usual = read({ workload: { clients: 2, keys: 2, rate: 2 } });
  if (!usual.ok) return usual;
  const opening = openingOf(usual.scenario);
  if (opening === undefined)
    return { ok: true, loaded: await loadFromValue([], protocol, protocol, usual.scenario) };
  const opened = { ...opening.settings, ...classroomSettings[protocol] };
  // Naming a check replaces those that the protocol guarantees, so the two lists are read separately.
  const [guaranteed, tested] = [read(opened), read({ checks: [opening.limit], ...opened })];
  if (!guaranteed.ok) return guaranteed;
  if (!tested.ok) return tested;
  const checks = [...guaranteed.scenario.checks, ...tested.scenario.checks].filter(
    ({ name }, index, all) => all.findIndex((other) => other.name === name) === index,
  );
  return {
    ok: true,
    loaded: await loadFromValue([], protocol, protocol, { ...guaranteed.scenario, checks }),
  };
}

/** The default scenario for the module of a user's protocol. */
export const playgroundOfModule = (file: string, set: readonly string[]): Promise<Loading> =>
  loadScenario([], file, { set, draft: readValue({ protocol: `./${basename(file)}` }, file) });

const calmWorkload = { clients: 2, keys: 2, rate: 4 };

/**
 * A scenario without its random faults, and with few operations unless it asks for more. Undefined if it has no such faults, or
 * describes one course of events.
 */
export function calmVariantOf(loaded: Loaded): Loaded | undefined {
  const { nemesis, buggify, network, workload, regression } = loaded.scenario;
  const isLossy = [network.loss, network.duplicate].some(([hits]) => hits > 0);
  const isRandom = (nemesis ?? buggify) !== undefined || (isLossy && workload.script === undefined);
  if (!isRandom || regression !== undefined || isComparedSerially(workload)) return undefined;
  const lighter = Object.entries(calmWorkload).filter(([key]) => isOpen(loaded.scenario, `workload.${key}`));
  const scenario = {
    ...withoutRandomFaults(loaded.scenario),
    workload: { ...workload, ...Object.fromEntries(lighter) },
    core: 'all',
    atLeast: nothingRequired,
    seeds: [],
  } as const;
  return { ...loaded, scenario, hash: sha256(JSON.stringify(scenario)) };
}
