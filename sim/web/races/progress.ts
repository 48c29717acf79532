/** How far a sweep has come that has not worked through its whole agenda. */

import { distinctBy } from '../../check/collections.ts';
import type { Outcome } from '../../engine/run/outcome.ts';
import type { SearchProgress } from './results.ts';
import { raceCoveragesOf } from './results.ts';

type Searched = Pick<Outcome, 'methodResults'>;

/** The progress of all seeds together. Undefined if each of them is a whole part or a random run. */
export function progressIn(outcomes: readonly Searched[]): SearchProgress | undefined {
  const all = outcomes.flatMap(({ methodResults }) => methodResults?.progress ?? []);
  if (all.length === 0) return undefined;
  const coverages = raceCoveragesOf(outcomes);
  const joined = (list: keyof SearchProgress) => distinctBy(all.flatMap((progress) => progress[list]));
  const collided = coverages.flatMap((coverage) => coverage.collided.map((pair) => pair.join(' × ')));
  const tried = distinctBy([...joined('tried'), ...collided]);
  const confirmed = outcomes.flatMap(({ methodResults }) => Object.keys(methodResults?.scripts ?? {}));
  return {
    unsent: joined('unsent').filter(
      (f) => coverages.length === 0 && all.every(({ unsent }) => unsent.includes(f)),
    ),
    tried,
    untried: joined('untried').filter((name) => !tried.includes(name)),
    unconfirmed: joined('unconfirmed').filter((name) => !confirmed.includes(name)),
  };
}

/** Whether a sweep has stopped before it could confirm a suspect, or before it had finished any part of its agenda. */
export function isUnfinished(outcomes: readonly Outcome[]): boolean {
  const progress = progressIn(outcomes);
  // A seed that could not run has a better reason to give.
  if (
    progress === undefined ||
    outcomes.some(({ seed, verdict }) => verdict === 'inconclusive' && !seed.includes('+'))
  )
    return false;
  return progress.unconfirmed.length > 0 || raceCoveragesOf(outcomes).length === 0;
}
