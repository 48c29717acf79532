/** Which systems are clusters, and which of their machines are replicas. Their search, their trial and their final reads depend on it. */

import { groupBy } from '../../check/collections.ts';
import { sharedNameOf } from '../world/sockets/addresses.ts';
import { calledFunctions } from './called-functions.ts';
import { numbered, serverCount } from './hosts.ts';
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
 * - `self-model`: it is compared with itself, by the race finder
 * - `store`: its state is in a database or a protocol beside the programs
 * - `one-disk`: at most one of its programs has a disk of its own
 * - `no-replicas`: its programs all differ, and no model says that they keep one state together
 */
export type ServiceReason = 'self-model' | 'store' | 'one-disk' | 'no-replicas';

/**
 * Why a system is a service. Undefined for a cluster, which keeps its own state on several machines: a protocol, a library, copies of a
 * program, or programs that implement a model together. A single server with a model counts as a cluster of one.
 */
export function whyService(subject: Subject): ServiceReason | undefined {
  const { machines = {}, workload = {} } = subject;
  if (soleProtocol(machines) !== undefined) return undefined;
  if (isComparedSerially(workload)) return 'self-model';
  if (callsFunctions(subject)) return undefined;
  if (Object.values(machines).some(({ kind }) => kind === 'service' || kind === 'protocol')) return 'store';
  const sizes = [...groupSizesOf(machines).values()];
  if (sizes.some((size) => size > 1)) return undefined;
  const isAlone = sizes.length === 1 && Object.keys(machines).length === 1;
  if (isAlone && workload.model !== undefined) return undefined;
  if (sizes.length < 2) return 'one-disk';
  return workload.model === undefined ? 'no-replicas' : undefined;
}

export const isCluster = (subject: Subject): boolean => whyService(subject) === undefined;

/** Whether a system is judged as a web service. A single HTTP server is, even if its model has it searched as a cluster. */
export const isJudgedAsService = (scenario: Scenario): boolean =>
  !isCluster(scenario) ||
  (isClusterOfPrograms(scenario) && !callsFunctions(scenario) && serverCount(scenario) === 1);

/** A module that Node loads before the program. */
const preloaded = /\s(-r|--require|--import|--(experimental-)?loader)[ =]\S+/g;

/** What a command runs, without the numbers and the arguments in which the commands of replicas differ. */
export function programIn(run: string): string {
  const [, folder = '', whole = ''] = /^(?:cd (.+?) && )?(?:sleep \S+ && )?(.*)$/s.exec(run)!;
  const command = whole.replace(preloaded, '');
  const [script = command.split(' -- ')[0]!] =
    /[^\s=]+\.[cm]?[jt]s(?!\S)/.exec(command) ?? /(?<=^|\brun )[\w-]*\.\S*/.exec(command) ?? [];
  return `${folder}/${script}`.replace(/^(\.?\/)+|(?<=\/)\.\/|\d+/g, '');
}

/** The first entry that runs the same program as this one, or whose name only differs in its number. */
function firstReplicaOf(entry: string, machines: Machines): string {
  const spec = machines[entry];
  if (spec?.kind !== 'program') return entry;
  const [first] = entriesOf(machines, 'program').find(
    ([other, { run }]) =>
      sharedNameOf(other) === sharedNameOf(entry) || programIn(run) === programIn(spec.run),
  )!;
  return first === entry ? entry : firstReplicaOf(first, machines);
}

/** For each group of replicas that have disks of their own: how many machines it has. */
function groupSizesOf(machines: Machines): Map<string, number> {
  const sizes = new Map<string, number>();
  for (const [entry, { count, disk }] of entriesOf(machines, 'program')) {
    const group = firstReplicaOf(entry, machines);
    if (disk === 'own') sizes.set(group, (sizes.get(group) ?? 0) + count);
  }
  return sizes;
}

/** The sets of two or more machines that run the same program, or that are databases whose names only differ in their numbers. */
export function replicaSetsOf(machines: Machines): string[][] {
  const idsOf = (entry: string, spec = machines[entry]!) =>
    spec.kind === 'program' && spec.count > 1 ? numbered(entry, spec.count) : entry;
  const groups = groupBy(Object.keys(machines), (entry) => sharedNameOf(firstReplicaOf(entry, machines)));
  return [...groups.values()]
    .map((entries) => entries.flatMap((entry) => idsOf(entry)))
    .filter(({ length }) => length > 1);
}

/** A name that is the same for the entries whose machines are replicas of each other. In a service, each entry stands alone. */
export const replicaGroupOf = (entry: string, subject: Subject): string =>
  isClusterOfPrograms(subject) ? firstReplicaOf(entry, subject.machines!) : entry;

/** Whether a cluster of programs has so many replicas that a majority of them survives the loss of one. */
export const hasMajority = (subject: Subject): boolean =>
  isCluster(subject) && [...groupSizesOf(subject.machines ?? {}).values()].some((size) => size > 2);

/** Whether a cluster of programs has enough servers to lose one for good, and does not assume that all of them come back. */
export function mayLoseServers(scenario: Scenario): boolean {
  const { allServers, outageUsMax } = scenario.assumes ?? {};
  return isClusterOfPrograms(scenario) && serverCount(scenario) > 2 && !allServers && outageUsMax === undefined;
}

/**
 * Whether nothing speaks against programs serving their clients while a minority stays down: they are all replicas, and no client is tied to
 * one of them. A client file may be.
 */
export function mayDoWithMajority(scenario: Scenario): boolean {
  const { machines, workload } = scenario;
  if (!hasMajority(scenario) || !mayLoseServers(scenario)) return false;
  const [replicas = []] = replicaSetsOf(machines);
  const targets = [workload.settings?.target ?? []].flat().map(String);
  const isSharedName = (target: string) =>
    replicas.every((id) => target.match(/\/\/([\w-]+)/)?.[1] === sharedNameOf(id));
  const reachesAll =
    callsFunctions(scenario) || targets.length >= replicas.length || targets.some(isSharedName);
  return replicas.length === serverCount(scenario) && reachesAll && !runsClientCode(scenario);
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
