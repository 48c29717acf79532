/** Judges a write to several replicas by what can be read back. A quorum store need not change every replica. */

import { type Footprint, readBy, writtenBy } from '../../../engine/world/programs/footprints.ts';
import { success } from '../../end-states.ts';
import { effectKeyOf, type WorkEffect, without } from './effects.ts';
import type { WorkState } from './lens.ts';

const machineOf = (place: string): string => place.split('/')[0]!;

/** Those of some replicas that a request has called, or whose data it has used. */
export function usedAmong(replicas: readonly string[], footprint: Footprint): string[] {
  const used = [...readBy(footprint), ...writtenBy(footprint)].map(machineOf);
  return replicas.filter((replica) => used.includes(replica));
}

/** What a read shows after some work, after the same work without a fault, and without any work. Undefined if it has not succeeded. */
export interface Reading extends Readonly<Record<'seen' | 'usual' | 'before', WorkEffect | undefined>> {
  readonly footprint: Footprint;
}

/** A read that trusts a single replica says nothing about the others, so each of them needs its copy. */
export function isQuorumRead(readings: readonly Reading[], replicas: readonly string[]): boolean {
  const counts = readings.map(({ footprint }) => usedAmong(replicas, footprint).length);
  return counts.some((count) => count > 1) && !counts.includes(1);
}

const isSame = (left?: WorkEffect, right?: WorkEffect) =>
  (left && effectKeyOf(left)) === (right && effectKeyOf(right));

/** Whether a read usually shows the work. */
export const isTelling = ({ usual, before }: Reading): boolean => !isSame(usual, before);

export const missesWork = ({ seen, before }: Reading): boolean => isSame(seen, before);

/** A write that has failed may or may not take effect. */
export const fitsAnswer = (reading: Reading, { told }: WorkState): boolean =>
  isSame(reading.seen, reading.usual) || (told[0] !== success && missesWork(reading));

/** The usual effects that a state lacks on one replica, but has on another of the same set. */
export function missingCopies(state: WorkState, usual: WorkState, replicas: readonly string[]): WorkEffect[] {
  const copyKeyOf = (effect: WorkEffect) =>
    effectKeyOf({ ...effect, place: effect.place.replace(/^[^/]*/, '') });
  const copies = usual.effects.filter(({ place }) => replicas.includes(machineOf(place)));
  const missing = without(copies, state.effects, effectKeyOf);
  const kept = copies.filter((copy) => !missing.some((other) => isSame(copy, other))).map(copyKeyOf);
  return missing.filter((copy) => kept.includes(copyKeyOf(copy)));
}
