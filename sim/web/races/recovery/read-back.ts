/** Judges a write to several replicas by what can be read back. A quorum store need not change every replica. */

import type { Footprint } from '../../../engine/world/programs/footprints.ts';
import { machineOf, withoutMachine } from '../../../engine/world/programs/replicated-data.ts';
import { success } from '../../end-states.ts';
import { effectKeyOf, type WorkEffect, without } from './effects.ts';
import type { WorkState } from './lens.ts';

/** What a read shows after some work, after the same work without a fault, and without any work. Undefined if it has not succeeded. */
export interface ReplicaReading
  extends Readonly<Record<'seen' | 'usual' | 'before', WorkEffect | undefined>> {
  readonly footprint: Footprint;
}

const isSame = (left?: WorkEffect, right?: WorkEffect) =>
  (left && effectKeyOf(left)) === (right && effectKeyOf(right));

/** Whether a read usually shows the work. */
export const isTelling = ({ usual, before }: ReplicaReading): boolean => !isSame(usual, before);

const missesWork = ({ seen, before }: ReplicaReading): boolean => isSame(seen, before);

/** A write that has failed may or may not take effect. */
export const fitsAnswer = (reading: ReplicaReading, { told }: WorkState): boolean =>
  isSame(reading.seen, reading.usual) || (told[0] !== success && missesWork(reading));

/** Judges an acknowledged write whose stored data is as usual, but which the reads do not show as usual. */
export function asReadBack(state: WorkState, usual: WorkState, readings: readonly ReplicaReading[]) {
  const shown = (when: 'seen' | 'usual') => readings.flatMap((reading) => reading[when] ?? []);
  return {
    state: { ...state, effects: [...state.effects, ...shown('seen')] },
    usual: { ...usual, effects: [...usual.effects, ...shown('usual')] },
    verdict: readings.some(missesWork) ? 'lost' : 'open',
    telling: shown('usual'),
  } as const;
}

/** The usual effects that a state lacks on one replica, but has on another of the same set. */
export function missingCopies(state: WorkState, usual: WorkState, replicas: readonly string[]): WorkEffect[] {
  const copyKeyOf = (effect: WorkEffect) => effectKeyOf({ ...effect, place: withoutMachine(effect.place) });
  const copies = usual.effects.filter(({ place }) => replicas.includes(machineOf(place)));
  const missing = without(copies, state.effects, effectKeyOf);
  const kept = copies.filter((copy) => !missing.some((other) => isSame(copy, other))).map(copyKeyOf);
  return missing.filter((copy) => kept.includes(copyKeyOf(copy)));
}
