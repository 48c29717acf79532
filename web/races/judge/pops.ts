/**
 * Tells an idempotent deletion from a *pop*, which takes the next item each time, as `DELETE /queues/1/head` does. The two behave alike
 * while there is only one item. The rule `second-success` in `exemptions.ts` takes its confirming run from here.
 */

import { same } from '../../../sim/check/plain.ts';
import { changedBy, intersect, kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import { type ClientMove, sequenceOf, unscheduled } from '../experiment.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { duplicateOf, Moves } from '../moves.ts';
import { type Call, isIgnored, type Observed, statusOf } from '../observation.ts';
import type { ComparedRuns, Control } from './controls.ts';
import type { AnswerDifference } from './difference.ts';
import { scalarsIn } from './noise.ts';
import { parsed } from './result.ts';

/**
 * Repeats the requests that created the removed item, and then sends the same deletion twice, one after the other. It is a pop if the
 * second one succeeds and removes something, too. If no further item can be created, the protocol's promise of idempotence stands.
 */
export const removesOnlyOnce: Control = {
  subjectOf(difference, { experiment, seen }) {
    const { client, f, request } = seen.calls[(difference as AnswerDifference).index]!.operation;
    return JSON.stringify([experiment.state, client, f, request?.url]);
  },
  async holds(difference, compared, lab) {
    const [{ index }, { experiment, seen }] = [difference as AnswerDifference, compared];
    const call = seen.calls[index]!;
    if (call.idempotence !== 'removes') return true;
    const places = removalsIn(seen, call);
    const refills = refillsOf(places, compared);
    if (refills.length === 0) return true;
    const deletion = unscheduled(experiment.round[index]!);
    const rounds = [...refills, deletion, duplicateOf(deletion)].map((move) => [move]);
    const control = await unlessAbandoned(
      lab.observe(sequenceOf([...experiment.state, ...rounds], experiment.settleUs), undefined, 'cold'),
    );
    if (control === undefined) return true;
    const [first, second] = [control.earlier.at(-1)!, control.calls[0]!];
    const isPop =
      same(first.sent, second.sent) &&
      [first, second].every((each) => statusOf(each) === statusOf(call)) &&
      intersect(removalsIn(control, second), places);
    return !isPop;
  },
};

/** The kinds of data that have lost a row, key or element in a run, apart from those that `call` ignores. */
function removalsIn({ changes }: Observed, call: Call): string[] {
  const sizeOf = (side: unknown) => scalarsIn(parsed(side, false)).length;
  return changes
    .filter(
      ({ place, before, after }) => sizeOf(after) < sizeOf(before) && !isIgnored(place, call.ignore ?? []),
    )
    .map(({ place }) => kindOfData(place));
}

/**
 * Copies of the requests that filled these kinds of data on the way to the experiment's state. A service may refuse a duplicate, so a
 * request whose body has a choice of values is also sent with other ones.
 */
function refillsOf(
  places: readonly string[],
  { experiment: { state, round }, seen, requests }: ComparedRuns,
): ClientMove[] {
  const producers = seen.earlier
    .filter(({ idempotence }) => idempotence !== 'removes')
    .filter(({ readWriteSet }) => intersect(changedBy(readWriteSet).map(kindOfData), places))
    .map(({ operation }) => operation.f);
  const moves = new Moves(requests, 1);
  const refills: ClientMove[] = [];
  for (const move of state.flat().map(unscheduled)) {
    if (!producers.includes(move.f) || moves.requestOf(move) === undefined) continue;
    const other = moves.shifted(move);
    for (const copy of same(other, move) ? [move] : [move, other])
      refills.push(duplicateOf(moves.placed([...state.flat(), ...round, ...refills], copy), 'r'));
  }
  return refills;
}
