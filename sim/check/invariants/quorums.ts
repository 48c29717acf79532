/** Quorums: sizes that must overlap (Gifford, *Weighted Voting*, SOSP 1979), and successive configurations. */

import { getOrCreate } from '../collections.ts';
import type { ShownState } from '../evidence.ts';
import { canonical, showUs } from '../plain.ts';
import { shownByStates } from '../verdict.ts';
import { defineInvariant, hasAny, type Invariant, type Observation } from './invariant.ts';
import type { Selector } from './selector.ts';

/** Describes what is wrong with quorum sizes: R + W > N and W > N/2 are needed. Undefined if nothing is. */
export function quorumSizesProblem(replicas: number, read: number, write: number): string | undefined {
  if (read < 1 || write < 1 || read > replicas || write > replicas) {
    return `quorums of ${read} and ${write} are impossible with ${replicas} replicas`;
  }
  if (read + write <= replicas) {
    return (
      `a read quorum of ${read} and a write quorum of ${write} may not overlap among ${replicas} replicas: ` +
      `R + W > N is needed`
    );
  }
  if (2 * write <= replicas) {
    return `two write quorums of ${write} may not overlap among ${replicas} replicas: W > N/2 is needed`;
  }
  return undefined;
}

/** How many of the replicas of a value answer a read, and how many store a write. */
export interface QuorumSizes {
  readonly replicas: number;
  readonly read: number;
  readonly write: number;
}

/** All quorums that machines use overlap: R + W > N, and W > N/2. */
export function quorumSizesMeet(name: string, about: string, sizes: Selector<QuorumSizes>): Invariant {
  return defineInvariant(name, about, sizes, () => {
    return ({ host, state: shown, atUs }) => {
      const { replicas, read, write } = shown;
      const problem = quorumSizesProblem(replicas, read, write);
      if (problem === undefined) return undefined;
      return {
        message: `${host} uses quorums that need not overlap: ${problem}`,
        ...shownByStates([{ host, sinceUs: atUs, shows: { replicas, read, write } }]),
      };
    };
  });
}

/** The replicas that were enough to finish a read or a write. */
export interface UsedQuorum {
  readonly access: 'read' | 'write';
  readonly members: readonly string[];
  /** Only quorums with the same key are compared. */
  readonly key?: string | undefined;
}

/** Each quorum that was used for a read shares a replica with each one that was used for a write, whichever came first. */
export function usedQuorumsMeet(
  name: string,
  about: string,
  used: Selector<readonly UsedQuorum[]>,
): Invariant {
  const start = () => {
    /** By key, and then by access and members. */
    const known = new Map<string | undefined, Map<string, UsedQuorum & Omit<ShownState, 'shows'>>>();
    return ({ host, state: quorums, atUs }: Observation<readonly UsedQuorum[]>) => {
      for (const { access, key, members: given } of quorums) {
        const members = [...new Set(given)].sort();
        const others = getOrCreate(known, key, () => new Map());
        if (others.has(`${access} ${members}`)) continue;
        const quorum = { access, members, host, sinceUs: atUs };
        others.set(`${access} ${members}`, quorum);
        const disjoint = [...others.values()].find(
          (other) => other.access !== access && members.every((member) => !other.members.includes(member)),
        );
        if (disjoint === undefined) continue;
        const pair = [disjoint, quorum];
        const [first, second] = pair.map(
          (some) =>
            `the ${some.access} quorum {${some.members.join(', ')}} of ${some.host} at ${showUs(some.sinceUs)}`,
        );
        const states = pair.map(({ host, sinceUs, ...shows }) => ({ host, sinceUs, shows }));
        return {
          message: `${first} and ${second} have no replica in common`,
          ...shownByStates(states, key === undefined ? {} : { key }),
        };
      }
      return undefined;
    };
  };
  return defineInvariant(name, about, used, start, hasAny);
}

/** Groups of members: a quorum has a majority of each. A joint configuration has two groups. */
export type Configuration = readonly (readonly string[])[];

const membersMax = 20;

/**
 * Two disjoint quorums, one of each configuration; undefined if every two overlap. Takes time exponential in the
 * number of members.
 * @throws RangeError if there are more than 20 members
 */
export function disjointQuorums(
  first: Configuration,
  second: Configuration,
): readonly [string[], string[]] | undefined {
  const members = [...new Set([...first, ...second].flat())].sort();
  if (members.length > membersMax) {
    throw new RangeError(
      `${members.length} members are too many to compare; at most ${membersMax} are possible`,
    );
  }
  const groupsOf = (configuration: Configuration): number[] =>
    configuration.map((group) =>
      members.reduce((bits, member, at) => (group.includes(member) ? bits | (1 << at) : bits), 0),
    );
  const [ours, theirs] = [groupsOf(first), groupsOf(second)];
  const isQuorum = (groups: readonly number[], chosen: number): boolean =>
    groups.every((group) => 2 * bitCount(group & chosen) > bitCount(group));
  const all = (1 << members.length) - 1;
  for (let chosen = 0; chosen <= all; chosen++) {
    const rest = all & ~chosen;
    if (!isQuorum(ours, chosen) || !isQuorum(theirs, rest)) continue;
    const named = (bits: number): string[] => members.filter((_, at) => (bits >> at) & 1);
    return [named(chosen), named(rest)];
  }
  return undefined;
}

function bitCount(bits: number): number {
  let count = 0;
  for (let left = bits; left !== 0; left &= left - 1) count++;
  return count;
}

/** The configuration that a machine uses, with its number in the sequence of configurations. */
export interface NumberedConfiguration {
  readonly number: number;
  readonly groups: Configuration;
}

interface Known extends NumberedConfiguration {
  readonly host: string;
  readonly sinceUs: number;
}

/**
 * The quorums of successive configurations overlap, as far as machines were seen to use them, and no number has two
 * configurations (Ongaro, *Consensus: Bridging Theory and Practice*, 2014, §4.1).
 */
export function successiveQuorumsMeet(
  name: string,
  about: string,
  configuration: Selector<NumberedConfiguration>,
): Invariant {
  return defineInvariant(name, about, configuration, () => {
    /** By number, ascending. */
    const known: Known[] = [];
    const lastOf = new Map<string, NumberedConfiguration>();
    return ({ host, state: shown, atUs }) => {
      const { number, groups } = shown;
      const last = lastOf.get(host);
      // A machine may change its lists in place.
      if (last?.groups === groups && last.number === number) return undefined;
      lastOf.set(host, { number, groups });
      const current: Known = { number, groups: groups.map((group) => [...group]), host, sinceUs: atUs };
      const next = known.findIndex((entry) => entry.number >= number);
      const place = next === -1 ? known.length : next;
      const same = known[place];
      if (same?.number === number) {
        if (canonical(sorted(same.groups)) === canonical(sorted(current.groups))) return undefined;
        const message =
          `${same.host} and ${host} have different configurations ${number}: ${groupsText(same.groups)} at ` +
          `${showUs(same.sinceUs)}, and ${groupsText(current.groups)} at ${showUs(atUs)}`;
        return { message, ...shownByStates([same, current].map(stateOf), { epoch: number }) };
      }
      const neighbours = [known[place - 1], same];
      known.splice(place, 0, current);
      for (const other of neighbours) {
        if (other === undefined) continue;
        const disjoint = disjointQuorums(current.groups, other.groups);
        if (disjoint === undefined) continue;
        const [ours, theirs] = disjoint.map((quorum) => quorum.join(', '));
        const message =
          `configuration ${number} of ${host} (${groupsText(current.groups)}, at ${showUs(atUs)}) and ` +
          `configuration ${other.number} of ${other.host} (${groupsText(other.groups)}, at ` +
          `${showUs(other.sinceUs)}) have disjoint quorums: ${ours} and ${theirs}`;
        return { message, ...shownByStates([other, current].map(stateOf), { epoch: number }) };
      }
      return undefined;
    };
  });
}

const stateOf = ({ host, sinceUs, ...shows }: Known): ShownState => ({ host, sinceUs, shows });
const sorted = (groups: Configuration): string[] => groups.map((group) => [...group].sort().join()).sort();
const groupsText = (groups: Configuration): string =>
  groups.map((group) => `{${group.join(', ')}}`).join(' and ');
