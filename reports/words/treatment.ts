/** How skerry has treated a system of programs: as a cluster or as an application, with whose ports on localhost, and how deeply. */

import type { Outcome, Scenario } from '../../sim/engine/index.ts';
import { type ApplicationReason, systemKindOf } from '../../sim/engine/scenario/kind.ts';
import { entriesOf } from '../../sim/engine/scenario/machines/spec.ts';
import { findReplicas } from '../../sim/engine/scenario/replicas/replicas.ts';
import { gainsFromEffort } from '../../sim/engine/search/effort.ts';
import { counted, duration } from '../numbers.ts';
import type { Result } from '../result.ts';
import { listed } from './faults.ts';
import { briefList } from './lists.ts';

export const applicationReasons: Readonly<Record<ApplicationReason, string>> = {
  'self-model': 'it is compared with itself',
  store: 'it keeps its state in a database or a protocol',
  'one-disk': 'it has only one disk',
  'no-replicas': 'its programs all differ, and the workload has no model',
};

/** Which separate entries were taken for replicas, and how to correct that. Empty if the scenario says so itself, or nothing was in doubt. */
export function replicasText(scenario: Scenario, outcomes: readonly Pick<Outcome, 'replicas'>[]): string {
  const found = outcomes.find(({ replicas }) => replicas)?.replicas;
  if (found === undefined || scenario.replicas !== undefined) return '';
  const line = (sets: NonNullable<Outcome['replicas']>) =>
    `replicas: [${sets.map((set) => `[${set.join(', ')}]`).join(', ')}]`;
  if (found.length > 0)
    return `${found.map((set) => listed(set)).join('; ')}. If that is wrong, add and correct the line ${line(found)}, or write replicas: []`;

  const programs = entriesOf(scenario.machines, 'program');
  const alike = findReplicas(scenario);
  // Beside an entry with a count, a different program is most likely a different role.
  if (alike.length === 0 && programs.some(([, { count }]) => count > 1)) return '';
  const candidates = alike.length > 0 ? alike : [programs.map(([entry]) => entry)];
  return `${candidates.map((set) => listed(set)).join('; ')} seem to have different roles. If they are replicas, add ${line(candidates)}`;
}

/** The ports from here on are chosen by the operating system, and differ from run to run. */
const ephemeralPortMin = 32_768;
const portsMax = 8;

/** One line, if a port of localhost has led to another machine. */
export function localhostLines(outcomes: readonly Outcome[]): string[] {
  const forwarded = outcomes.flatMap(({ forwardedPorts = {} }) => Object.entries(forwardedPorts));
  const counts = new Map<string, number>();
  for (const [port] of forwarded) counts.set(port, (counts.get(port) ?? 0) + 1);
  const isFixed = ([port]: [string, string]) =>
    Number(port) < ephemeralPortMin || counts.get(port)! > 1 || outcomes.length === 1;
  const ports = [...new Map(forwarded.some(isFixed) ? forwarded.filter(isFixed) : forwarded)]
    .sort(([left], [right]) => Number(left) - Number(right))
    .map(([port, machine]) => `${port} to ${machine}`);
  return ports.length === 0
    ? []
    : [`localhost: passed on over the simulated network, port ${briefList(ports, portsMax)}`];
}

/**
 * Says that more seeds do not try other moments, if all faults have fixed times. A script has its times on purpose, since its faults
 * must fit its operations.
 */
export function fixedTimesLines({ scenario }: Pick<Result, 'scenario'>): string[] {
  const { faults, nemesis, workload } = scenario;
  const areFixed = faults.every(
    ({ atUs, every, when }) => atUs !== undefined && every === undefined && when === undefined,
  );
  if (faults.length === 0 || !areFixed || nemesis !== undefined || workload.script !== undefined) return [];
  const [injected, aimed] = faults.length === 1 ? ['the fault', 'it'] : ['each fault', 'them'];
  return [
    `Only one moment was tried: ${injected} hit at the same time in every seed, and may do harm at another. Remove "at" to let each seed aim ${aimed}`,
  ];
}

/** The seeds that a protocol gets at least in a plain run. */
const protocolSeeds = 500;

/** Says that a pass of a cluster of programs rests on few seeds, and what a deeper search would take. */
export function thinPassLines({ scenario, sweep, wallMs, origin }: Result): string[] {
  const seeds = sweep.outcomes.length;
  const isPart = origin?.asked.some(({ shard, seeds: { kind } }) => shard !== undefined || kind === 'one');
  if (
    !systemKindOf(scenario).isClusterOfPrograms ||
    !gainsFromEffort(scenario) ||
    seeds >= protocolSeeds ||
    isPart
  )
    return [];
  if (scenario.nemesis === undefined && scenario.faults.length === 0)
    return ['This proves little, since the scenario has no faults. To add them, write nemesis: {}'];
  const command = ['skerry run', sweep.file, origin?.overrides ?? [], `--seeds ${protocolSeeds}`].flat();
  const minutes = Math.ceil((wallMs * protocolSeeds) / seeds / 60_000);
  return [
    `${counted(seeds, 'run')} can miss a lot. ${protocolSeeds} would take about ${duration(60_000 * minutes)}: ${command.join(' ')}`,
  ];
}
