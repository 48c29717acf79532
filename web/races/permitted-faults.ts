/** Which faults experiments may inject where. The engine's `Permissions` decide that, as they do for every other search. */

import type { Run } from '../../sim/engine/run/build.ts';
import { callFaults, type Interruption } from '../../sim/engine/scenario/interruption.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import { build } from '../../sim/engine/search/nemesis/faults.ts';
import { injectorOf } from '../../sim/engine/world/faults/injectors.ts';
import { Permissions, type PermittedSpec } from '../../sim/engine/world/faults/permissions.ts';
import type { Machine } from '../../sim/engine/world/machines/machine.ts';
import type { Fault, FaultKind } from '../../sim/engine/world/spec.ts';
import { calleeFaults } from '../end-states.ts';
import type { Round } from './experiment.ts';
import type { TestedSystem } from './system.ts';

/** The name of an interruption, or of one of the `calleeFaults`. */
type FaultName = Interruption['by'] | (string & {});

/** The faults that a scenario permits, by the id of a machine. */
export type PermittedFaults = ReadonlyMap<string, readonly FaultName[]>;

/** The faults that a search may try on the program, database or mock of a machine. */
export type AllowedFaults = (host: string) => readonly FaultName[];

/** A test that targets specific requests only gets crashes, if it asks. Otherwise the scenario decides. */
export const allowedIn =
  ({ targeted }: Pick<TestedSystem, 'targeted'>, permitted: PermittedFaults): AllowedFaults =>
  (host) => {
    if (targeted === undefined) return permitted.get(host) ?? [];
    return targeted.crashes ? ['kill'] : [];
  };

/** Allows, on every machine, the kinds of faults that the given moves already have. */
export const allowedLike =
  (moves: Round): AllowedFaults =>
  () =>
    moves.flatMap(({ interrupt }) => interrupt?.by ?? []);

/** @param scenario with its faults, unlike that of the world */
export function permittedIn(scenario: Scenario, world: Run['world']): PermittedFaults {
  const faultsOn = (machine: Machine): FaultName[] => {
    const spec = scenario.machines[machine.entry];
    if (spec?.kind === 'mock') return callFaults.filter((by) => (spec.faults?.[by]?.[0] ?? 0) > 0);
    if (spec?.kind !== 'program' && spec?.kind !== 'service') return [];
    // An experiment is chosen before it runs, and any server may come to lead in it.
    const leader = { among: (servers: readonly Machine[]) => servers.find((server) => server === machine) };
    const all = specsOf(scenario)
      .map((each) => new Permissions(each, world, leader))
      .filter((permissions) => permissions.mayTargetNow(machine));
    const limited = (fault: Fault) =>
      all
        .filter(({ downMax }) => downMax !== 0 || !injectorOf(fault.kind).isDown?.())
        .flatMap((permissions) =>
          scenario.without?.includes(fault.kind) ? [] : (permissions.limit(fault) ?? []),
        );
    const permits = (fault: Fault) => limited(fault).length > 0;
    const hasKind = (kind: FaultKind, variant?: string) =>
      !scenario.without?.includes(kind) && all.some((permissions) => permissions.allows(kind, variant));
    const isPermitted: Record<string, boolean> = {
      kill: permits(build.kill(machine, 'keep')),
      'power-loss': limited(build.kill(machine, 'lose-all')).some(
        (kill) => kill.kind === 'kill' && kill.storage === 'lose-all',
      ),
      disconnect: permits(build.reset(machine)),
      // A partition of any shape can come between a caller and its callee.
      delay: permits(build.pause(machine)) || hasKind('partition'),
    };
    for (const row of calleeFaults())
      isPermitted[row.name] = hasKind(...row.needs) && permits(row.build({ victim: machine }, undefined));
    return Object.keys(isPermitted).filter((name) => isPermitted[name]);
  };
  return new Map(world.machines.map((machine) => [machine.id, faultsOn(machine)]));
}

/** The nemesis, and for each fault that the scenario lists, one that has that kind and those targets. */
const specsOf = ({ nemesis, faults }: Scenario): PermittedSpec[] => [
  ...(nemesis === undefined ? [] : [nemesis]),
  ...faults.map(
    ({ fault }): PermittedSpec => ({
      faults: [{ kind: fault.kind, weight: 1 }],
      targets: ['targets' in fault ? fault.targets : 'one'],
      down: 'none',
      ...(fault.kind === 'kill' && { storage: [fault.storage] }),
    }),
  ),
];
