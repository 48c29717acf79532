/** Judges a write to a quorum store by what can be read back, since it need not change every replica. */
import { mayDisagree } from '../../../engine/world/programs/quorums.ts';
import { noSuccess, passes, success } from '../../end-states.ts';
import { routeTextOf } from '../observation.ts';
import { effectKeyOf, without } from './effects.ts';
import type { WorkEnding } from './findings.ts';
import type { Lens } from './lens.ts';
import { effectsKeyOf } from './verdicts.ts';
import type { WorkSoFar } from './work.ts';

/**
 * Revises an ending that was judged by the stores alone. An acknowledged write that no read shows is lost. A write that only lacks some of
 * its copies is complete if the reads show all of it, or if it has failed and they show none of it.
 */
export function readBack(ending: WorkEnding, work: WorkSoFar, faultless: WorkSoFar, lens: Lens): WorkEnding {
  const { state, usual, verdict } = ending;
  const [expected, shown] = [lens.readBackIn(faultless), lens.readBackIn(work)];
  if (expected.length === 0) return ending;
  if (shown.length === 0 && state.told[0] === success) {
    const effects = [...usual.effects, ...expected];
    return passes(verdict)
      ? { ...ending, usual: { ...usual, effects }, verdict: 'lost', telling: expected }
      : ending;
  }
  const copies = usual.effects.map(({ place, fields }) => ({
    place,
    after: fields.map(({ value }) => value),
  }));
  const write = {
    usual: [copies],
    actual: state.effects,
    reads: faultless.readBack!.filter((read) => expected.some(({ place }) => place === routeTextOf(read))),
    isAcknowledged: state.told.some((answer) => answer !== noSuccess),
  };
  const missing = without(usual.effects, state.effects, effectKeyOf);
  const onlyLags =
    missing.length > 0 &&
    missing.every(({ place }) => mayDisagree(place, write)) &&
    without(state.effects, usual.effects, effectKeyOf).length === 0 &&
    (shown.length === 0 ? !write.isAcknowledged : effectsKeyOf(shown) === effectsKeyOf(expected));
  if (!onlyLags) return ending;
  for (const { place } of missing) lens.omit('lagging', place);
  return { ...ending, verdict: 'complete', telling: [] };
}
