/** The outages of servers in a run or a sweep, and what they did to clients. */
import { getOrCreate } from '../../../check/collections.ts';
import { type OutageEffect, totalUsOf } from '../../../check/outages.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { sharedNameOf } from '../../world/sockets/addresses.ts';
import type { Fault } from '../../world/spec.ts';

/** Which servers an outage has taken away: one that has no copies, one copy of a program, one of a system that is all copies, or several. */
export type OutageSubject =
  { readonly type: 'server' | 'copy'; readonly name: string } | { readonly type: 'one' | 'several' };

/** Outages of the same kind are added up. */
interface OutageKind {
  readonly affected: OutageSubject;
  /** A server is unreachable while it is paused, or cut off from all other servers. */
  readonly state: 'down' | 'unreachable';
}

/** What the outages of one kind did to clients. */
export interface Outage extends OutageKind, OutageEffect {}

/** Undefined unless the fault takes a server away. */
export function outageKindOf(
  { line, down }: StartedFault,
  servers: readonly Machine[],
): OutageKind | undefined {
  const { kind } = line.fault;
  const [first, second] = servers.filter(
    (server) => down.includes(server) || isAlone(server, line.fault, servers),
  );
  if (first === undefined || (kind !== 'kill' && kind !== 'pause' && kind !== 'partition')) return undefined;
  return {
    affected: second === undefined ? describeServer(first, servers) : { type: 'several' },
    state: kind === 'kill' ? 'down' : 'unreachable',
  };
}

function isAlone({ id }: Machine, fault: Fault, servers: readonly Machine[]): boolean {
  if (fault.kind !== 'partition' || fault.shape !== 'groups') return false;
  return (
    fault.groups.some((group) => group.length === 1 && group[0] === id) &&
    servers.every((other) => fault.groups.some((group) => group.includes(other.id)))
  );
}

function describeServer({ id, group }: Machine, servers: readonly Machine[]): OutageSubject {
  const copies = servers.filter((other) => other.group === group).length;
  if (copies === 1) return { type: 'server', name: id };
  return copies === servers.length ? { type: 'one' } : { type: 'copy', name: sharedNameOf(id) };
}

/** Sums the effects for each kind of outage. */
export class OutageTotals {
  readonly #byKind = new Map<string, Outage>();

  add(outage: Outage): void {
    if (totalUsOf(outage) === 0) return;
    const total = getOrCreate(this.#byKind, JSON.stringify([outage.affected, outage.state]), () => ({
      ...outage,
      servedUs: 0,
      refusedUs: 0,
      waitingUs: 0,
    }));
    total.servedUs += outage.servedUs;
    total.refusedUs += outage.refusedUs;
    total.waitingUs += outage.waitingUs;
  }

  get all(): Outage[] {
    return [...this.#byKind.values()];
  }
}
