/** Which members are probed, and in which order (§4.3). */
import type { HostId } from '../host.ts';

/** A random integer from 0 to `limit - 1`. */
export type Below = (limit: number) => number;

/** Up to `count` random machines, without repetition. */
export function sample(hosts: readonly HostId[], count: number, below: Below): HostId[] {
  const left = [...hosts];
  const chosen: HostId[] = [];
  while (left.length > 0 && chosen.length < count) chosen.push(...left.splice(below(left.length), 1));
  return chosen;
}

/**
 * The order of the next n probes, one per period. Each member is probed once per round, so in a group of n it never
 * waits for longer than 2n - 1 periods: from the start of one round to the end of the next.
 */
export const probingRound = (members: readonly HostId[], below: Below): readonly HostId[] =>
  sample(members, members.length, below);
