/**
 * The interleavings that are worth trying, from what operations read and write (after Warszawski and Bailis, *ACIDRain*, SIGMOD 2017,
 * §3). Most races need only one switch from an operation to another (Musuvathi and Qadeer, *Iterative Context Bounding for Systematic
 * Testing of Multithreaded Programs*, PLDI 2007, §4), or that two operations take turns.
 */
import { intersect, readBy } from '../../../check/index.ts';
import type { RandomStream } from '../../../kernel/choices.ts';
import type { Access } from '../../../world/programs/accesses.ts';
import { avoidsCollision } from './avoided.ts';
import type { Profile, Profiles } from './profiles.ts';

export interface Interleaving {
  readonly first: Profile;
  readonly second: Profile;
  /** The access of `first` after which `second` begins and goes ahead, from 1. Undefined if both begin at once, and take turns. */
  readonly after?: number | undefined;
}

interface Candidate extends Interleaving {
  readonly key: string;
  /** One that is less promising is tried so many times less often. */
  readonly rarity: number;
}

/** A run has seen enough when the most promising interleavings have had so many tries, with other clients and values. */
const triesMax = 36;

export class Interleavings {
  readonly #profiles: Profiles;
  readonly #random: RandomStream;
  readonly #avoided: readonly string[];
  readonly #tries = new Map<string, number>();
  #candidates: readonly Candidate[] = [];
  #version = 0;

  constructor(profiles: Profiles, random: RandomStream, avoided: readonly string[]) {
    this.#avoided = avoided;
    this.#profiles = profiles;
    this.#random = random;
  }

  /** One of those that were tried the least. Undefined if all were tried enough, or have used up their data. */
  next(): Interleaving | undefined {
    const profiles = this.#profiles;
    if (this.#version !== profiles.version) {
      const all = [...profiles.byName.values()].filter(({ action }) => action.weight > 0);
      this.#candidates = all
        .flatMap((first) => all.flatMap((second) => candidatesOf(first, second)))
        .filter(
          ({ first, second, after }) =>
            !avoidsCollision(this.#avoided, first.f, second.f, after === undefined),
        );
      this.#version = profiles.version;
    }
    const rankOf = ({ key, rarity }: Candidate) => rarity * (1 + (this.#tries.get(key) ?? 0));
    const usable = new Set(profiles.usable);
    const open = this.#candidates.filter(({ first, second }) => usable.has(first) && usable.has(second));
    const best = open.reduce((least, candidate) => Math.min(least, rankOf(candidate)), triesMax + 1);
    if (best > triesMax) return undefined;
    const tied = open.filter((candidate) => rankOf(candidate) === best);
    const chosen = this.#random.pick(tied);
    // Nearly every cache has a race with a slow read, which would hide what the write does wrong. So the write is held first.
    const isReverse = ({ first, second }: Candidate) =>
      first === chosen.second && second === chosen.first && !first.isRead;
    return (chosen.first.isRead && tied.findLast(isReverse)) || chosen;
  }

  /** Counts a try. One in which the operations did not get in each other's way counts three times, so that the others come first. */
  note({ first, second, after }: Interleaving, wasSuspicious: boolean): void {
    const key = keyOf(first, second, after);
    this.#tries.set(key, (this.#tries.get(key) ?? 0) + (wasSuspicious ? 1 : 3));
  }
}

const keyOf = (first: Profile, second: Profile, after: number | undefined): string =>
  JSON.stringify([first.f, second.f, after]);

function candidatesOf(first: Profile, second: Profile): Candidate[] {
  if (first.isPure && second.isPure) return [];
  const [read, written] = [readBy(second.footprint), second.footprint.flatMap(({ writes }) => writes)];
  const conflicts = ({ reads, writes }: Access) =>
    intersect(writes, read) || intersect(writes, written) || intersect(reads, written);
  // A read that overlaps a write may see anything. It can still end in an error, or leave something stale in memory.
  const rarity = first.isPure || second.isPure ? 6 : 1;
  const candidate = (after: number | undefined, factor: number): Candidate => ({
    first,
    second,
    after,
    key: keyOf(first, second, after),
    rarity: rarity * factor,
  });
  const { footprint } = first;
  const [from, to] = [footprint.findIndex(conflicts), footprint.findLastIndex(conflicts)];
  // Without accesses, all that an operation knows is in memory, where it may conflict with any other.
  const isOpaque = footprint.length === 0 || second.footprint.length === 0;
  if (from < 0) return first === second || isOpaque ? [candidate(undefined, first === second ? 1 : 2)] : [];
  /** Whether others see its change while an earlier one is not committed yet, as with a cache that is cleared inside a transaction. */
  const isPremature = ({ atUs, committedUs = atUs }: Access, at: number) =>
    footprint.slice(0, at).some((earlier) => conflicts(earlier) && committedUs < (earlier.committedUs ?? 0));
  return [
    candidate(undefined, from === to ? 3 : first === second ? 1 : 2),
    // Only a switch between two conflicts can close a cycle.
    ...footprint.flatMap((access, at) =>
      conflicts(access) || (access.isCommit && at > from)
        ? candidate(at + 1, at < to || first.isPure || isPremature(access, at) ? 1 : 3)
        : [],
    ),
  ];
}
