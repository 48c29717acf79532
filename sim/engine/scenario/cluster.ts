/** Which systems are clusters. This decides how they are searched, and never how a run is judged. */

import { calledFunctions } from './called-functions.ts';
import { entriesOf, type Machines, protocolsOf, runsProcesses, soleProtocol } from './machines/spec.ts';
import type { Scenario } from './scenario.ts';
import { isComparedSerially } from './self-model.ts';

interface Subject {
  readonly machines?: Machines | undefined;
  readonly workload?: { readonly type?: string | undefined; readonly model?: string | undefined } | undefined;
}

/** Whether clients call the functions that programs export, instead of sending messages or requests. */
export const callsFunctions = ({ machines = {}, workload }: Subject): boolean =>
  Object.hasOwn(calledFunctions, workload?.type ?? '') && protocolsOf(machines).length === 0;

/**
 * Whether the system keeps its own state on several machines: a protocol, a library, or copies of a program. Copies that share a
 * database or a disk have their state there, so they are a service instead.
 */
export function isCluster(subject: Subject): boolean {
  const { machines = {}, workload = {} } = subject;
  if (soleProtocol(machines) !== undefined) return true;
  if (isComparedSerially(workload)) return false;
  if (callsFunctions(subject)) return true;
  return (
    Object.values(machines).every(({ kind }) => kind !== 'service' && kind !== 'protocol') &&
    entriesOf(machines, 'program').some(([, { count, disk }]) => count > 1 && disk === 'own')
  );
}

/** Whether the machines of a cluster run ordinary programs. */
export const isClusterOfPrograms = (subject: Subject): boolean =>
  isCluster(subject) && soleProtocol(subject.machines ?? {}) === undefined;

/** Whether clients run code of the system, so that their faults matter. Otherwise, they only stand for its users. */
export const runsClientCode = ({
  machines = {},
  workload,
}: Partial<Pick<Scenario, 'machines' | 'workload'>>): boolean =>
  workload !== undefined &&
  workload.clients > 0 &&
  (soleProtocol(machines) ?? workload.settings?.run) !== undefined;

/** Whether runs are short and many: those of a cluster, unless they are compared serially or a Maelstrom node may take real time. */
export const hasShortRuns = (subject: Required<Subject>): boolean =>
  isClusterOfPrograms(subject) ||
  (isCluster(subject) && !runsProcesses(subject.machines!) && !isComparedSerially(subject.workload!));
