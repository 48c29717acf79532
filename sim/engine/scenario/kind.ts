/** What kind of system a scenario describes. Its search, its trial and its final reads depend on that. */

import { sharedNameOf } from '../world/sockets/addresses.ts';
import type { AssumedSpec } from './assumptions.ts';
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

/**
 * A system is a cluster or an application. A *cluster* keeps its own state on several machines: a protocol, a library, copies of a program,
 * or programs that implement a model together. A single server with a model counts as a cluster of one, and so does a store on a database.
 */
export interface SystemKind {
  readonly isCluster: boolean;
  /** Undefined for a cluster. */
  readonly whyApplication: ApplicationReason | undefined;
  /** Whether the machines are those of a single protocol. The objects of a test count as one. */
  readonly isProtocol: boolean;
  /** Whether the machines of a cluster run ordinary programs. */
  readonly isClusterOfPrograms: boolean;
  /** Whether the machines are the objects of a test. */
  readonly holdsObjects: boolean;
  /** Whether some machine runs a process or a server, whose timers and bytes say little about its logic. */
  readonly runsProcesses: boolean;
  /** Whether it has `model: self`. */
  readonly isComparedSerially: boolean;
  /**
   * True for an application, and also for a single HTTP server and for programs that keep a key-value store in a database, even if their
   * model makes the search treat them as a cluster.
   */
  readonly isJudgedAsApplication: boolean;
  /** Whether runs are short and many: those of a cluster, unless they are compared serially or a Maelstrom node may take real time. */
  readonly hasShortRuns: boolean;

  /** Whether clients call the functions that programs export, or the methods of objects, instead of sending messages or requests. */
  readonly callsFunctions: boolean;
  /** Whether clients run code of the system, so that their faults matter. Otherwise, they only stand for its users. */
  readonly runsClientCode: boolean;

  /** Whether a run without faults must show which programs of a cluster are replicas, because neither `count` nor `replicas` says so. */
  readonly hasUnknownReplicas: boolean;
  /** Whether a cluster of programs has so many replicas that a majority of them survives the loss of one. */
  readonly hasMajority: boolean;
  /** Whether a cluster of programs has enough servers to lose one for good, and does not assume that all of them come back. */
  readonly mayLoseServers: boolean;
  /**
   * Whether a cluster of programs can be expected to serve its clients while a minority stays down. All servers must be replicas, and clients
   * must be able to reach each of them. A user's client file rules this out, because it may be tied to one server.
   */
  readonly mayDoWithMajority: boolean;
}

/**
 * Why a system counts as an application and not as a cluster:
 * - `self-model`: it has `model: self`, so the race finder compares it with itself
 * - `store`: its state is in a database or a protocol beside the programs
 * - `one-disk`: at most one of its programs has a disk of its own
 * - `no-replicas`: its programs all differ, and no model says that they keep one state together
 */
export type ApplicationReason = 'self-model' | 'store' | 'one-disk' | 'no-replicas';

/** A scenario, or as much of it as has been parsed. */
interface KindSubject extends SystemDescription {
  readonly workload?: (SystemDescription['workload'] & { readonly clients?: number | undefined }) | undefined;
  readonly nodes?: Scenario['nodes'] | number | undefined;
  readonly assumes?: AssumedSpec | undefined;
}

export function systemKindOf(system: KindSubject): SystemKind {
  const { machines = {}, workload = {}, nodes, assumes = {} } = system;
  const [isProtocol, isOfObjects] = [soleProtocol(machines) !== undefined, holdsObjects(machines)];
  const callsFunctions =
    Object.hasOwn(calledFunctions, workload.type ?? '') &&
    (protocolsOf(machines).length === 0 || isOfObjects);
  const roleSizes = roleSizesOf(system);
  const whyApplication = isProtocol ? undefined : applicationReasonOf(system, callsFunctions, roleSizes);
  const isCluster = whyApplication === undefined;
  const isClusterOfPrograms = isCluster && !isProtocol;
  const servers = typeof nodes === 'number' ? nodes : serverCount({ nodes });
  const runsClientCode =
    (workload.clients ?? 0) > 0 && !isOfObjects && (isProtocol || workload.settings?.run !== undefined);
  const hasMajority = isCluster && roleSizes.some((size) => size > 2);
  const mayLoseServers =
    isClusterOfPrograms && servers > 2 && !assumes.allServers && assumes.outageUsMax === undefined;
  return {
    isCluster,
    whyApplication,
    isProtocol,
    isClusterOfPrograms,
    holdsObjects: isOfObjects,
    runsProcesses: runsProcesses(machines),
    isComparedSerially: isComparedSerially(workload),
    isJudgedAsApplication:
      !isCluster || (isClusterOfPrograms && !callsFunctions && (servers === 1 || isStoreOnDatabase(system))),
    hasShortRuns:
      isClusterOfPrograms || (isCluster && !runsProcesses(machines) && !isComparedSerially(workload)),
    callsFunctions,
    runsClientCode,
    hasUnknownReplicas:
      isClusterOfPrograms && system.replicas === undefined && entriesOf(machines, 'program').length > 1,
    hasMajority,
    mayLoseServers,
    mayDoWithMajority:
      hasMajority &&
      mayLoseServers &&
      !runsClientCode &&
      servesFromAnyServer(system, servers, callsFunctions),
  };
}

function applicationReasonOf(
  system: SystemDescription,
  callsFunctions: boolean,
  roleSizes: readonly number[],
): ApplicationReason | undefined {
  const { machines = {}, workload = {} } = system;
  if (isComparedSerially(workload)) return 'self-model';
  if (callsFunctions || isStoreOnDatabase(system)) return undefined;
  if (Object.values(machines).some(({ kind }) => kind === 'service' || kind === 'protocol')) return 'store';
  if (roleSizes.some((size) => size > 1)) return undefined;
  const isAlone = roleSizes.length === 1 && Object.keys(machines).length === 1;
  if (isAlone && workload.model !== undefined) return undefined;
  if (roleSizes.length < 2) return 'one-disk';
  return workload.model === undefined ? 'no-replicas' : undefined;
}

/** Whether programs offer reads and writes over HTTP, and keep their data in a database, as caches do. */
function isStoreOnDatabase({ machines = {}, workload }: SystemDescription): boolean {
  const kinds = new Set(Object.values(machines).map(({ kind }) => kind));
  return workload?.model === 'kv' && kinds.size === 2 && kinds.has('program') && kinds.has('service');
}

/** For each role whose machines have disks of their own: how many machines it has. */
function roleSizesOf(system: SystemDescription): number[] {
  const sets = findReplicas(system);
  const sizes = new Map<string, number>();
  for (const [entry, { count, disk }] of entriesOf(system.machines ?? {}, 'program')) {
    const role = roleNameOf(entry, sets);
    if (disk === 'own') sizes.set(role, (sizes.get(role) ?? 0) + count);
  }
  return [...sizes.values()];
}

/** Whether all servers are replicas of each other, and clients can reach each of them. */
function servesFromAnyServer(system: SystemDescription, servers: number, callsFunctions: boolean): boolean {
  const [replicas = []] = replicatedMachinesOf(system);
  const targets = targetsOf(system);
  const isSharedName = (target: string) =>
    replicas.every((id) => addressIn(target).host === sharedNameOf(id));
  const reachesAll = callsFunctions || targets.length >= replicas.length || targets.some(isSharedName);
  return replicas.length === servers && reachesAll;
}

/**
 * The replicas of a cluster, given what its machines have done. The scenario has been loaded as a cluster, and must stay one, so a result
 * that would turn it into an application is ignored.
 */
export function observedReplicas(scenario: Scenario, behaviours: Behaviours): ReplicaSets {
  const replicas = findReplicas(scenario, behaviours);
  return systemKindOf({ ...scenario, replicas }).isCluster ? replicas : findReplicas(scenario);
}
