/** The section `linux`, which fixes choices that seeds would otherwise make. */
import * as z from 'zod';
import { type LinuxChoice, linuxChoiceNames } from '../world/programs/linux-choices.ts';
import { entriesOf, isMaelstromNode, type Machines, protocolsOf } from './machines/spec.ts';
import { map } from './notation/values.ts';
import type { Scenario } from './scenario.ts';

const choice = (about: string) => z.boolean().optional().describe(about);

export const linux = map({
  unsortedDirectories: choice('Directories list names in any order.'),
  timeWait: choice('Closed connections block `bind` without `SO_REUSEADDR`.'),
  acceptQueueLimit: choice('A full backlog ignores new connections.'),
  vanishingNames: choice('Servers cannot resolve machines that are down.'),
} satisfies Record<LinuxChoice, z.ZodType>).describe(
  'Behaviour that differs between Linux machines. Seeds choose what you leave out, except with a script.',
);

export const linuxPathOf = (name: LinuxChoice): string => `linux.${name}`;

/** Whether some machine runs a program that sees an operating system. */
const runsPrograms = (machines: Machines): boolean =>
  entriesOf(machines, 'program').length > 0 || protocolsOf(machines).some(isMaelstromNode);

/** The choices that are up to the seed. */
export const openLinuxChoices = ({ linux = {}, machines, workload }: Scenario): LinuxChoice[] =>
  workload.script === undefined && runsPrograms(machines)
    ? linuxChoiceNames.filter((name) => linux[name] === undefined)
    : [];

/** The scenario in which the choices that were up to the seed are off. */
export function withFixedLinux<Kind extends Scenario>(scenario: Kind): Kind {
  const open = openLinuxChoices(scenario);
  if (open.length === 0) return scenario;
  return {
    ...scenario,
    linux: { ...Object.fromEntries(open.map((name) => [name, false])), ...scenario.linux },
  };
}
