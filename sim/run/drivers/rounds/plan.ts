/** What a seed is spent on with `model: self`. Races are found fastest while nothing else goes wrong, so seeds take turns. */
import { hashText } from '../../../kernel/choices.ts';
import type { Scenario } from '../../../scenario/index.ts';
import { entriesOf, withoutMachineFaults } from '../../../scenario/machines/spec.ts';
import { isComparedSerially, roundsDefaults } from '../../../scenario/serial.ts';
import { allowsFault } from '../../../world/faults/permissions.ts';
import type { NemesisSpec } from '../../../world/spec.ts';
import type { Seed } from '../../strategy.ts';
import { copiesKey } from './avoided.ts';

export interface RoundsPlan {
  /**
   * - `collisions`: many pairs of operations that conflict, and no faults.
   * - `crashes`: single operations, each cut off after one of its writes.
   * - `faults`: a few rounds under the faults of the scenario.
   */
  readonly aim: 'collisions' | 'crashes' | 'faults';
  /** How many earlier seeds have the same aim. */
  readonly repetition: number;
  readonly rounds: number;
  /** Whether the scenario asks for exactly that many. */
  readonly isFixed: boolean;
  /** The scenario without the random faults that this seed leaves out. */
  readonly scenario: Scenario;
  /** Says which crashes are allowed. */
  readonly nemesis: NemesisSpec | undefined;
}

/** Undefined unless the clients of the scenario act in rounds. */
export function planRounds(
  written: Scenario,
  { base: seed, avoided }: Pick<Seed, 'base' | 'avoided'>,
): RoundsPlan | undefined {
  const { workload, nemesis, nodes } = written;
  if (!isComparedSerially(workload) || workload.script !== undefined) return undefined;
  const single = Object.keys(nodes).filter((name) => avoided.includes(copiesKey(name)));
  const scenario =
    single.length === 0
      ? written
      : { ...written, nodes: { ...nodes, ...Object.fromEntries(single.map((name) => [name, 1])) } };
  const number = /^[1-9]\d{0,14}$/.test(seed) ? Number(seed) - 1 : hashText(seed) >>> 0;
  const aims = aimsOf(scenario);
  const aim = aims[number % aims.length]!;
  const count = (some: readonly string[]) => some.filter((other) => other === aim).length;
  const { first, most, withFaults, crashes } = roundsDefaults;
  // Easy bugs come first and cheaply, and later seeds get the most out of each start of the system.
  const usual = { collisions: Math.min(most, first << Math.min(number, 8)), crashes, faults: withFaults };
  return {
    aim,
    repetition: count(aims) * Math.floor(number / aims.length) + count(aims.slice(0, number % aims.length)),
    isFixed: workload.rounds !== undefined,
    rounds: workload.rounds ?? usual[aim],
    scenario: aim === 'faults' || aims.length === 1 ? scenario : withoutRandomFaults(scenario),
    nemesis,
  };
}

/** With a nemesis there are seven. That is no multiple of the number of strategies, so each of those gets seeds with faults. */
function aimsOf({ faults, nemesis, machines }: Scenario): RoundsPlan['aim'][] {
  if (faults.length > 0) return ['faults'];
  if (nemesis === undefined)
    return withoutMachineFaults(machines) === machines ? ['collisions'] : ['faults', 'collisions'];
  if (entriesOf(machines, 'program').length === 0) return ['faults'];
  const mayCrash = allowsFault(nemesis, 'kill') || allowsFault(nemesis, 'packet', 'reset');
  return [
    'faults',
    mayCrash ? 'crashes' : 'faults',
    'collisions',
    'faults',
    'faults',
    'collisions',
    'faults',
  ];
}

function withoutRandomFaults({ nemesis: _, varied = [], ...scenario }: Scenario): Scenario {
  return {
    ...scenario,
    machines: withoutMachineFaults(scenario.machines),
    varied: varied.filter(({ path, isRequested }) => isRequested && !path.startsWith('nemesis')),
  };
}
