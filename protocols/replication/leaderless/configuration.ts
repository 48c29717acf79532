/** The members of a leaderless store, and which of them store what. Plain data, the same on every server. */
import { hashText } from '../../building-blocks/hash.ts';
import type { Change } from '../../building-blocks/log/configuration.ts';
import type { HostId } from '../../host.ts';

export interface Configuration {
  /** Counts the changes. */
  readonly number: number;
  readonly nodes: readonly HostId[];
  /** The replicas of each range, in order of preference. */
  readonly ranges: readonly (readonly HostId[])[];
  /** For each of those replicas, the number of the configuration since which it has stored the range without a break. */
  readonly since: readonly (readonly number[])[];
}

/** What a server knows of the members. */
export interface Membership {
  readonly current: Configuration;
  /** The configuration that will replace the current one; null if no change is in progress. */
  readonly next: Configuration | null;
}

/** Ranges are numbered from 0. */
export const rangeOf = (key: string, ranges: number): number => hashText(key) % ranges;

/** Increases when a change begins, and when it ends. */
export const stageOf = ({ current, next }: Membership): number =>
  2 * current.number + (next === null ? 0 : 1);

/** The servers form a ring, in which the replicas of each range follow each other (*Dynamo*, §4.3: the preference list). */
export function initialConfiguration(nodes: readonly HostId[], replicas: number): Configuration {
  const ranges = nodes.map((_, range) =>
    [...nodes.slice(range), ...nodes.slice(0, range)].slice(0, replicas),
  );
  return { number: 0, nodes, ranges, since: ranges.map((range) => range.map(() => 0)) };
}

/**
 * The configuration after a change; the same one if it changes nothing. Every range loses at most one replica and gets at most
 * one, and a new server takes over its share from those that store the most.
 */
export function successorOf(
  before: Configuration,
  change: Change['change'],
  server: HostId,
  replicas: number,
): Configuration {
  if (before.nodes.includes(server) === (change === 'add')) return before;
  const others = before.nodes.filter((node) => node !== server);
  const nodes = change === 'add' ? [...others, server] : others;
  const ranges = before.ranges.map((range) => range.filter((node) => node !== server));
  const load = (node: HostId) => ranges.filter((range) => range.includes(node)).length;
  const byLoad = (candidates: readonly HostId[]) =>
    [...candidates].sort((left, right) => load(left) - load(right));
  for (const range of ranges) {
    const [lightest] = byLoad(nodes.filter((node) => !range.includes(node)));
    if (range.length < replicas && lightest !== undefined) range.push(lightest);
  }
  while (change === 'add') {
    const heaviest = byLoad(others).at(-1);
    if (heaviest === undefined || load(heaviest) <= load(server) + 1) break;
    const range = ranges.find((candidate) => candidate.includes(heaviest) && !candidate.includes(server));
    if (range === undefined) break;
    range[range.indexOf(heaviest)] = server;
  }
  const number = before.number + 1;
  const since = ranges.map((range, at) => range.map((node) => replicaSince(before, at, node) ?? number));
  return { number, nodes, ranges, since };
}

/** Undefined if the server is not a replica of the range. */
export const replicaSince = (
  { ranges, since }: Configuration,
  range: number,
  node: HostId,
): number | undefined => since[range]![ranges[range]!.indexOf(node)];

/**
 * The ranges whose data a server may keep when it learns of a later membership. It must have been a replica in every configuration since the
 * last one that it knew: otherwise the others may have forgotten deletions without it, and its old values would come back. If it was, it must
 * keep the data, however many changes it has missed: it may have been part of quorums all the time.
 */
export function keptRanges(node: HostId, known: Membership, { current }: Membership): readonly number[] {
  const last = known.next ?? known.current;
  return [...current.ranges.keys()].filter(
    (range) => (replicaSince(current, range, node) ?? Number.POSITIVE_INFINITY) <= last.number,
  );
}

/** The ranges that a server stores, or is going to store. */
export const storedRanges = (node: HostId, { current, next }: Membership): readonly number[] =>
  current.ranges.flatMap((replicas, range) =>
    [...replicas, ...(next?.ranges[range] ?? [])].includes(node) ? [range] : [],
  );
