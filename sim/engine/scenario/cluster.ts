/** Which systems are clusters. Their search, their trial and their final reads depend on it. */

import { sharedNameOf } from '../world/sockets/addresses.ts';
import { calledFunctions } from './called-functions.ts';
import { serverCount } from './hosts.ts';
import { holdsObjects } from './machines/objects.ts';
import { entriesOf, protocolsOf, runsProcesses, soleProtocol } from './machines/spec.ts';
import {
  addressIn,
  type Behaviours,
  findReplicas,
  replicatedMachinesOf,
  roleNameOf,
  type SystemDescription,
  targetsOf,
} from './replicas/replicas.ts';
import type { ReplicaSets } from './replicas/sets.ts';
import type { Scenario } from './scenario.ts';
import { isComparedSerially } from './self-model.ts';

/** Whether clients call the functions that programs export, or the methods of objects, instead of sending messages or requests. */
export const callsFunctions = ({ machines = {}, workload }: SystemDescription): boolean =>
  Object.hasOwn(calledFunctions, workload?.type ?? '') &&
  (protocolsOf(machines).length === 0 || holdsObjects(machines));

/**
 * Why a system counts as an application and not as a cluster:
 * - `self-model`: it has `model: self`, so the race finder compares it with itself
 * - `store`: its state is in a database or a protocol beside the programs
 * - `one-disk`: at most one of its programs has a disk of its own
 * - `no-replicas`: its programs all differ, and no model says that they keep one state together
 */
export type ApplicationReason = 'self-model' | 'store' | 'one-disk' | 'no-replicas';

/** Whether programs offer reads and writes over HTTP, and keep their data in a database, as caches do. */
function isStoreOnDatabase({ machines = {}, workload }: SystemDescription): boolean {
  const kinds = new Set(Object.values(machines).map(({ kind }) => kind));
  return workload?.model === 'kv' && kinds.size === 2 && kinds.has('program') && kinds.has('service');
}

/**
 * Why a system is an application. Undefined for a cluster, which keeps its own state on several machines: a protocol, a library, copies of a
 * program, or programs that implement a model together. A single server with a model counts as a cluster of one, and so does a store on a database.
 */
export function whyApplication(subject: SystemDescription): ApplicationReason | undefined {
  const { machines = {}, workload = {} } = subject;
  if (soleProtocol(machines) !== undefined) return undefined;
  if (isComparedSerially(workload)) return 'self-model';
  if (callsFunctions(subject) || isStoreOnDatabase(subject)) return undefined;
  if (Object.values(machines).some(({ kind }) => kind === 'service' || kind === 'protocol')) return 'store';
  const sizes = roleSizesOf(subject);
  if (sizes.some((size) => size > 1)) return undefined;
  const isAlone = sizes.length === 1 && Object.keys(machines).length === 1;
  if (isAlone && workload.model !== undefined) return undefined;
  if (sizes.length < 2) return 'one-disk';
  return workload.model === undefined ? 'no-replicas' : undefined;
}

export const isCluster = (subject: SystemDescription): boolean => whyApplication(subject) === undefined;

/**
 * Whether a system is judged as an application. That includes a single HTTP server, and programs that keep a key-value store in a database,
 * even if their model makes the search treat them as a cluster.
 */
export const isJudgedAsApplication = (scenario: Scenario): boolean =>
  !isCluster(scenario) ||
  (isClusterOfPrograms(scenario) &&
    !callsFunctions(scenario) &&
    (serverCount(scenario) === 1 || isStoreOnDatabase(scenario)));

/** For each role whose machines have disks of their own: how many machines it has. */
function roleSizesOf(subject: SystemDescription): number[] {
  const sets = findReplicas(subject);
  const sizes = new Map<string, number>();
  for (const [entry, { count, disk }] of entriesOf(subject.machines ?? {}, 'program')) {
    const role = roleNameOf(entry, sets);
    if (disk === 'own') sizes.set(role, (sizes.get(role) ?? 0) + count);
  }
  return [...sizes.values()];
}

/** Whether a run without faults must show which programs of a cluster are replicas, because neither `count` nor `replicas` says so. */
export const hasUnknownReplicas = (scenario: Scenario): boolean =>
  scenario.replicas === undefined &&
  entriesOf(scenario.machines, 'program').length > 1 &&
  isClusterOfPrograms(scenario);

/**
 * The replicas of a cluster, given what its machines have done. The scenario has been loaded as a cluster, and must stay one, so a result
 * that would turn it into an application is ignored.
 */
export function observedReplicas(scenario: Scenario, behaviours: Behaviours): ReplicaSets {
  const replicas = findReplicas(scenario, behaviours);
  return isCluster({ ...scenario, replicas }) ? replicas : findReplicas(scenario);
}

/** Whether a cluster of programs has so many replicas that a majority of them survives the loss of one. */
export const hasMajority = (subject: SystemDescription): boolean =>
  isCluster(subject) && roleSizesOf(subject).some((size) => size > 2);

/** Whether a cluster of programs has enough servers to lose one for good, and does not assume that all of them come back. */
export function mayLoseServers(scenario: Scenario): boolean {
  const { allServers, outageUsMax } = scenario.assumes ?? {};
  return (
    isClusterOfPrograms(scenario) && serverCount(scenario) > 2 && !allServers && outageUsMax === undefined
  );
}

/**
 * Whether a cluster of programs can be expected to serve its clients while a minority stays down. All servers must be replicas, and clients
 * must be able to reach each of them. A user's client file rules this out, because it may be tied to one server.
 */
export function mayDoWithMajority(scenario: Scenario): boolean {
  if (!hasMajority(scenario) || !mayLoseServers(scenario)) return false;
  const [replicas = []] = replicatedMachinesOf(scenario);
  const targets = targetsOf(scenario);
  const isSharedName = (target: string) =>
    replicas.every((id) => addressIn(target).host === sharedNameOf(id));
  const reachesAll =
    callsFunctions(scenario) || targets.length >= replicas.length || targets.some(isSharedName);
  return replicas.length === serverCount(scenario) && reachesAll && !runsClientCode(scenario);
}

/** Whether the machines of a cluster run ordinary programs. */
export const isClusterOfPrograms = (subject: SystemDescription): boolean =>
  isCluster(subject) && soleProtocol(subject.machines ?? {}) === undefined;

/** Whether clients run code of the system, so that their faults matter. Otherwise, they only stand for its users. */
export const runsClientCode = ({
  machines = {},
  workload,
}: Partial<Pick<Scenario, 'machines' | 'workload'>>): boolean =>
  workload !== undefined &&
  workload.clients > 0 &&
  !holdsObjects(machines) &&
  (soleProtocol(machines) ?? workload.settings?.run) !== undefined;

/** Whether runs are short and many: those of a cluster, unless they are compared serially or a Maelstrom node may take real time. */
export const hasShortRuns = (
  subject: SystemDescription & Required<Pick<SystemDescription, 'machines' | 'workload'>>,
): boolean =>
  isClusterOfPrograms(subject) ||
  (isCluster(subject) && !runsProcesses(subject.machines!) && !isComparedSerially(subject.workload!));
