/** The machines that the sections of a scenario name. */
import type { HostId } from '../../../protocols/host.ts';
import type { Fault } from '../world/spec.ts';
import { hostsOf, isClient, operatorId } from './hosts.ts';
import { holdsObjects } from './machines/objects.ts';
import type { System } from './machines/system.ts';
import type { Scenario } from './scenario.ts';

/** All servers and clients. */
export function hostsIn(scenario: Scenario, system: System): ReadonlySet<HostId> {
  const { servers, clients } = hostsOf(system, { ...scenario, clients: scenario.workload.clients });
  return new Set([...servers.map(({ id }) => id), ...clients, ...(scenario.operator ? [operatorId] : [])]);
}

/** Removes the names of machines that do not exist from all sections. */
export const withExistingHosts = (scenario: Scenario, system: System): Scenario =>
  withHostsThat(scenario, existenceIn(scenario, system));

/** The servers that a scenario names, although its system does not have them. */
export function missingServersOf(scenario: Scenario, system: System): HostId[] {
  const exists = existenceIn(scenario, system);
  const named = new Set<HostId>();
  withHostsThat(scenario, (id) => {
    named.add(id);
    return true;
  });
  return [...named].filter((id) => !exists(id) && !isClient(id) && id !== operatorId).sort();
}

function existenceIn(scenario: Scenario, system: System): (id: HostId) => boolean {
  const ids = hostsIn(scenario, system);
  // The servers of a test only come into being during its runs.
  return (id) => ids.has(id) || (holdsObjects(scenario.machines) && !isClient(id));
}

function withHostsThat(scenario: Scenario, exists: (id: HostId) => boolean): Scenario {
  const { network, faults, workload, study } = scenario;
  const core = typeof scenario.core === 'string' ? scenario.core : scenario.core.filter(exists);
  const regions = Object.entries(network.regions ?? {}).map(([name, hosts]) => [name, hosts.filter(exists)]);
  const script = workload.script?.map((operation) => {
    const { server, ...unaimed } = operation;
    return server === undefined || exists(server) ? operation : unaimed;
  });
  const { leader = 'none', ...measured } = study ?? {};
  const hasLostLeader = !['none', 'elected'].includes(leader) && !exists(leader);
  return {
    ...scenario,
    ...(script && { workload: { ...workload, script } }),
    ...(hasLostLeader && { study: measured }),
    core: core.length === 0 ? 'majority' : core,
    network: {
      ...network,
      links: network.links.filter(({ from, to }) => exists(from) && exists(to)),
      ...(network.regions && { regions: Object.fromEntries(regions) }),
    },
    faults: faults.flatMap((line) => {
      const fault = restrictedTo(line.fault, exists);
      const canStart = line.when?.host === undefined || exists(line.when.host);
      return fault === undefined || !canStart ? [] : [{ ...line, fault }];
    }),
  };
}

/** The fault without some of its machines; undefined if it would not affect any. */
export function restrictedTo(fault: Fault, isKept: (id: HostId) => boolean): Fault | undefined {
  if (fault.kind === 'packet' && fault.from !== undefined && !isKept(fault.from)) return undefined;
  if ('targets' in fault && Array.isArray(fault.targets)) {
    const targets = fault.targets.filter(isKept);
    if (targets.length === 0) return undefined;
    if (fault.kind === 'byzantine' && fault.deceived !== undefined) {
      const deceived = fault.deceived.filter(isKept);
      return deceived.length === 0 ? undefined : { ...fault, targets, deceived };
    }
    if (fault.kind !== 'kill') return { ...fault, targets } as Fault;
    const { afterEffects, interrupts, unsentTo = [], ...rest } = fault;
    const kept = afterEffects?.filter((_, index) => isKept(fault.targets[index] as HostId));
    return {
      ...rest,
      targets,
      ...(kept && { afterEffects: kept }),
      ...(interrupts !== undefined && isKept(interrupts) && { interrupts }),
      ...(unsentTo.some(isKept) && { unsentTo: unsentTo.filter(isKept) }),
    };
  }
  if (fault.kind === 'partition' && fault.shape === 'groups') {
    const groups = fault.groups.map((group) => group.filter(isKept)).filter((group) => group.length > 0);
    return groups.length < 2 ? undefined : { ...fault, groups };
  }
  if (fault.kind === 'partition' && fault.shape === 'one-way') {
    const [from, to] = [fault.from, fault.to].map((side) =>
      Array.isArray(side) ? side.filter(isKept) : side,
    );
    return from!.length === 0 || to!.length === 0 ? undefined : { ...fault, from: from!, to: to! };
  }
  return fault;
}

/** The fields of a fault that can name machines. */
const hostFields = ['targets', 'from', 'to', 'groups', 'interrupts', 'unsentTo', 'deceived', 'servers'];

/** The machines that a fault of a plan names. In other scenarios, the result may also have words such as `leader`. */
export const hostsNamedBy = (fault: Fault): HostId[] =>
  Object.entries(fault).flatMap(([field, value]) =>
    hostFields.includes(field) ? [value ?? []].flat(2) : [],
  );

/** The same fault on other machines. */
export function withRenamedHosts(fault: Fault, rename: (id: HostId) => HostId): Fault {
  const renamed = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(renamed) : typeof value === 'string' ? rename(value) : value;
  const fields = Object.entries(fault).map(([field, value]) => [
    field,
    hostFields.includes(field) ? renamed(value) : value,
  ]);
  return Object.fromEntries(fields);
}

/** Whether the name of a machine occurs in the keys or values of operations. */
export const mentions = (data: unknown, id: HostId): boolean =>
  new RegExp(`(?<![\\w-])${id}(?![\\w-])`).test(JSON.stringify(data));
