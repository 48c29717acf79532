/**
 * Conflict resolution: what happens to different versions of a key on different replicas. The states of a key form a
 * semilattice with `merge` as its join (Shapiro et al., *Conflict-free Replicated Data Types*, SSS 2011). Replicas
 * that have merged the same versions, in any order and any number of times, therefore have the same state.
 */

import type { Shape } from '../../building-blocks/shape.ts';
import type { Value } from '../../clients.ts';
import type { HostId } from '../../host.ts';

/** Identifies one write. Stamps of a key are ordered by time, then by writer, then by count. */
export interface Stamp {
  /** Microseconds of a wall clock, or a logical clock. */
  readonly time: number;
  /** One incarnation of the server that issued the stamp, such as `n2.3`. */
  readonly writer: string;
  /** The stamps that this incarnation has issued for the key are numbered from 1. */
  readonly count: number;
}

export const writerOf = (node: HostId, incarnation: number): string => `${node}.${incarnation}`;

export const compareStamps = (left: Stamp, right: Stamp): number =>
  left.time - right.time ||
  (left.writer === right.writer ? 0 : left.writer < right.writer ? -1 : 1) ||
  left.count - right.count;

/**
 * A set of writes, by writer: the first and last count of each run without a gap, in ascending order (Malkhi & Terry,
 * *Concise Version Vectors in WinFS*, DISC 2005: version vectors with exceptions). There is usually one run, plus one
 * for each stamp that was issued but never used.
 */
export type Context = { readonly [writer: string]: readonly number[] };

/** What a replica stores for a key. Equal states have equal JSON. */
export type State = StampedState | SiblingsState;

export const isSameState = (left: State, right: State): boolean =>
  left === right || JSON.stringify(left) === JSON.stringify(right);

/** A single version; the value null is a tombstone. */
export interface StampedState {
  readonly stamp: Stamp;
  readonly value: Value;
}

/** All versions that no other has overwritten, and all writes ever seen. Without siblings, the state is a tombstone. */
export interface SiblingsState {
  readonly siblings: readonly Sibling[];
  readonly context: Context;
}

export interface Sibling {
  readonly writer: string;
  readonly count: number;
  readonly value: Value;
  /** When it was written, by the wall clock of its writer, if the store chooses between siblings by time. */
  readonly time?: number;
}

/** The result of a read. */
export interface Found {
  /** Empty if the key has no value; more than one value if there are siblings. */
  readonly values: readonly Value[];
  /** The writes that the read has seen. A write with this context overwrites them. */
  readonly context: Context;
  /** The write that won, if contexts do not matter. */
  readonly stamp?: Stamp;
}

/** The writes in a state, or the one that won. */
export type Seen = Context | Stamp;

export interface Resolution<S extends State = State> {
  /** What a state looks like when another machine sends it. */
  readonly state: Shape<S>;
  /** Whether stamps need a time, because it orders the versions. Otherwise their contexts do. */
  readonly needsTime: boolean;
  /** The state after a single write. The value null deletes the key. */
  written(stamp: Stamp, value: Value, context: Context): S;
  merge(left: S, right: S): S;
  found(state: S): Found;
  /** What `includes` accepts from another machine. */
  readonly seen: Shape<Seen>;
  /** Whether a state has these writes, or what has replaced them. */
  includes(state: S, seen: Seen): boolean;
  /** Whether the state only remembers deletions, and may be forgotten once all replicas have it. */
  isTombstone(state: S): boolean;
  /** The time of the newest write in the state; 0 without times. */
  timeOf(state: S): number;
}
