/** Names the machines of a run, and finds the role of a server from its name. No other module should do either. */

import type { RoleCounts } from '../../../protocols/guarantees.ts';
import type { HostId } from '../../../protocols/host.ts';
import type { Protocol, Role } from '../../../protocols/protocol.ts';
import type { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';

export { sharedNameOf } from '../world/sockets/addresses.ts';

/** The number at the end of a name that a user has written, and what comes before it. */
export function splitNumber(name: string): { readonly stem: string; readonly number?: number } {
  const [, stem = name, digits] = /^(.*\D)(\d+)$/.exec(name) ?? [];
  return { stem, ...(digits !== undefined && { number: Number(digits) }) };
}

/** Clients are called c1, c2, c3 … */
const clientPrefix = 'c';

// Unlike the names of clients, `operator` and `test` do not end in a number, so they cannot clash with the numbered names of servers.

/** Adds and removes servers, and does the chores of a cluster of programs. */
export const operatorId: HostId = 'operator';

/** Whether faults add or remove servers. */
export const changesMembers = ({ faults, nemesis }: Pick<Scenario, 'faults' | 'nemesis'>): boolean =>
  faults.some(({ fault }) => fault.kind === 'members') ||
  (nemesis?.faults ?? []).some(({ kind }) => kind === 'members');

/** Runs the body of a test. */
export const testHostId: HostId = 'test';

/** The clients of a workload or test. No machine of a scenario can have such a name. */
export const isClient = (id: HostId): boolean => id === testHostId || parsed(id).prefix === clientPrefix;

interface Server {
  readonly id: HostId;
  readonly role: Role;
  /** It is not a member at the start, but may join. */
  readonly isSpare: boolean;
}

export interface Hosts {
  /** Role by role, in the order of the protocol; spare ones come last. */
  readonly servers: readonly Server[];
  readonly clients: readonly HostId[];
}

/** How many machines there are, as in a scenario. */
export interface HostCounts {
  /** By role; roles that are missing have their default number. */
  readonly nodes?: Readonly<Record<string, number>>;
  /** Further servers of the first role. */
  readonly spares?: number;
  readonly clients?: number;
}

export function hostsOf(protocol: Protocol, { nodes = {}, spares = 0, clients = 0 }: HostCounts): Hosts {
  const members = Object.entries(protocol.roles).flatMap(([name, role]) =>
    namesIn(role, nodes[name] ?? role.count).map((id) => ({ id, role, isSpare: false })),
  );
  const first = members[0]?.role;
  const after = members.filter(({ role }) => role === first).length;
  const joining =
    first === undefined
      ? []
      : namesOf(first, spares, after).map((id) => ({ id, role: first, isSpare: true }));
  return { servers: [...members, ...joining], clients: clientIds(clients) };
}

const namesIn = (role: Role, count: number): HostId[] =>
  role.isNamed === true && count === 1 ? [role.prefix] : namesOf(role, count, 0);

const namesOf = ({ prefix, firstNumber = 1 }: Role, count: number, after: number): HostId[] =>
  numbered(prefix, count, after + firstNumber - 1);

/**
 * The numbers of machines that a scenario gives, by role. A single number is for the obvious role: the only one, the one that is called
 * `node`, or the only one that has several machines by default. Undefined if no role is obvious.
 */
export function countsFor(roles: Protocol['roles'], given: number | RoleCounts = {}): RoleCounts | undefined {
  if (typeof given !== 'number') return given;
  const names = Object.keys(roles);
  const candidates = [
    names,
    names.filter((name) => name === 'node'),
    names.filter((name) => roles[name]!.count > 1),
  ];
  const [role] = candidates.find(({ length }) => length === 1) ?? [];
  return role === undefined ? undefined : { [role]: given };
}

/** The servers of all roles, without spare ones. */
export const serverCount = ({ nodes = {} }: Pick<HostCounts, 'nodes'>): number =>
  Object.values(nodes).reduce((sum, count) => sum + count, 0);

export const clientIds = (count: number): HostId[] => numbered(clientPrefix, count);

/** `n1`, `n2`, `n3` … */
export const numbered = (prefix: string, count: number, after = 0): HostId[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${after + index + 1}`);

export interface NamedRole {
  readonly name: string;
  readonly role: Role;
}

/** The role of a server that is called like this (`n3`); undefined if there is none. */
export function roleOf(protocol: Protocol, id: HostId): NamedRole | undefined {
  const { prefix, number } = parsed(id);
  const entry = Object.entries(protocol.roles).find(
    ([, role]) => role.prefix === prefix && number >= (role.firstNumber ?? 1),
  );
  return entry && { name: entry[0], role: entry[1] };
}

/** The order of `hostsOf`, for servers whose names were given. Protocols rely on one order everywhere. */
export function inOrder(protocol: Protocol, ids: Iterable<HostId>): HostId[] {
  const prefixes = Object.values(protocol.roles).map(({ prefix }) => prefix);
  const place = (id: HostId): readonly [role: number, number: number] => {
    const { prefix, number } = parsed(id);
    const role = prefixes.indexOf(prefix);
    return role < 0 ? [prefixes.length, 0] : [role, number];
  };
  return [...ids].sort((a, b) => {
    const [left, right] = [place(a), place(b)];
    return left[0] - right[0] || left[1] - right[1] || (a < b ? -1 : 1);
  });
}

function parsed(id: HostId): { readonly prefix: string; readonly number: number } {
  const [, prefix = '', number = ''] = /^(.*\D)(0|[1-9]\d{0,8})$/.exec(id) ?? [];
  return { prefix, number: Number(number) };
}

/** Why the machines of some roles could not be told apart from each other, or from clients; undefined if they can. */
export function validatePrefixes(roles: Protocol['roles']): string | undefined {
  const names = new Map<string, string>();
  for (const [name, { prefix }] of Object.entries(roles)) {
    const prefixed = `role "${name}" has the prefix "${prefix}"`;
    if (prefix === clientPrefix)
      return `${prefixed}, which is reserved for clients: choose another, such as "n"`;
    if (!/^[\w-]*[A-Za-z_-]$/.test(prefix)) return `${prefixed}: use letters, and do not end it with a digit`;
    const other = names.get(prefix);
    if (other !== undefined)
      return `roles "${other}" and "${name}" have the same prefix, "${prefix}": change one of them`;
    names.set(prefix, name);
  }
  return undefined;
}

/** The entry that a user means by the name of one of its machines. Code that has a `Machine` reads its `entry` instead. */
export const entryNamedBy = (name: string, entries: readonly string[]): string =>
  entries.includes(name) ? name : parsed(name).prefix || name;

/** The largest group of servers that are replicas of each other. `replicas/replicas.ts` works out the groups. */
export function replicasAmong({ servers, machines }: Pick<World, 'servers' | 'machines'>): readonly HostId[] {
  const members = machines.filter(({ id }) => servers.includes(id));
  return [...Map.groupBy(members, ({ group }) => group).values()]
    .reduce((most, some) => (some.length > most.length ? some : most), [])
    .map(({ id }) => id);
}

/** The largest minorities. Seven replicas would have 35, so from that size on only those that consist of neighbours are listed. */
export function minoritiesOf(replicas: readonly string[]): string[][] {
  const size = Math.max(1, Math.floor((replicas.length - 1) / 2));
  if (size === 2)
    return replicas.flatMap((first, at) => replicas.slice(at + 1).map((second) => [first, second]));
  return replicas.map((_, at) => [...replicas, ...replicas].slice(at, at + size));
}
