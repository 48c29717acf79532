/** A quorum store need not change every replica, as long as its writes can be read back. */
import {
  areQuorumReads,
  isOnMajority,
  machineOf,
  usedAmong,
  withoutMachine,
} from '../../../engine/world/programs/replicated-data.ts';
import { success } from '../../end-states.ts';
import { type Call, routeTextOf } from '../observation.ts';
import { effectKeyOf, type WorkEffect, without } from './effects.ts';
import type { WorkState } from './lens.ts';

const copyKeyOf = (effect: WorkEffect) => effectKeyOf({ ...effect, place: withoutMachine(effect.place) });

/**
 * The usual effects that a state lacks, and may lack. An acknowledged write must be on a majority of the replicas, since the reads meet no
 * fault. A write that has failed may be on any of them, and reads need not show it.
 * @param reads those after the work without a fault
 */
export function laggingIn(state: WorkState, usual: WorkState, reads: readonly Call[], replicas: string[]) {
  const telling = reads.filter((read) => usual.effects.some(({ place }) => place === routeTextOf(read)));
  const isQuorum = areQuorumReads(telling, replicas);
  const missing = without(usual.effects, state.effects, effectKeyOf);
  return missing.filter((effect) => {
    const read = telling.find((call) => routeTextOf(call) === effect.place);
    if (read !== undefined)
      return state.told[0] !== success && usedAmong(replicas, read.footprint).length > 0;
    if (!isQuorum || !replicas.includes(machineOf(effect.place))) return false;
    // A ring keeps each object on only some of its machines.
    const copies = usual.effects.filter((other) => copyKeyOf(other) === copyKeyOf(effect));
    const holders = replicas.filter((replica) => copies.some(({ place }) => machineOf(place) === replica));
    const kept = copies.filter((copy) => missing.every((other) => effectKeyOf(other) !== effectKeyOf(copy)));
    return state.told.includes(success) ? isOnMajority(kept, holders) : kept.length > 0;
  });
}
