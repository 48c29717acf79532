/**
 * The members of a store with several primaries. They are part of its data, so that any primary can change them, even during a partition.
 * Of a concurrent addition and removal of the same server, the addition wins.
 */
import { callAnyServer } from '../../building-blocks/calls.ts';
import type { MembersClient } from '../../clients.ts';
import { type Host, type HostId, Refused } from '../../host.ts';
import type { MultiPrimaryWire } from './messages.ts';
import type { MultiPrimaryOptions } from './options.ts';
import { allValues, type Part, type PartName } from './parts.ts';

export const memberPart = (server: HostId): PartName => ({ type: 'members', key: '', part: server });

export interface Members {
  readonly members: readonly HostId[];
  /** Servers that were removed. */
  readonly former: readonly HostId[];
}

/** @param changed the servers that were ever added or removed */
export function membersOf(initial: readonly HostId[], changed: readonly Part[]): Members {
  const changes = new Map(changed.map(({ part, state }) => [part, allValues(state.siblings).length > 0]));
  const known = [...new Set([...initial, ...changes.keys()])];
  const isMember = (server: HostId) => changes.get(server) ?? true;
  const members = known.filter(isMember);
  // During a partition, the operators of both sides may have removed the servers of the other one.
  if (members.length === 0) return { members: known, former: [] };
  return { members, former: known.filter((server) => !isMember(server)) };
}

export function membersClient(
  host: Host<MultiPrimaryWire>,
  servers: readonly HostId[],
  options: MultiPrimaryOptions,
): MembersClient {
  const carryOut = (change: 'add' | 'remove') => async (server: HostId) => {
    const others = servers.filter((other) => other !== server);
    if (others.length === 0) throw new Refused(`${server} is the only server`);
    await callAnyServer(host, others, 'change', { change, server }, options);
  };
  return { add: carryOut('add'), remove: carryOut('remove') };
}
