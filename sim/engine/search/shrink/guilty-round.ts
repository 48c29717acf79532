/**
 * A run in the phase of single faults plays about ten rounds, and usually only one of them matters. Removing the others from its plan shifts
 * the system's timers, so that the fault misses its step. Playing that round alone aims the fault anew.
 */
import { focusedOn } from '../../run/judging/causes.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/index.ts';
import { parseSeed, singlePairSeed } from '../seed.ts';
import type { Spending } from './budget.ts';
import { isSameViolation, type Trial } from './shrinker.ts';

/** This takes at most so many times the events of the original run, and at most this part of the budget for shrinking. */
const [costMax, budgetPart] = [3, 0.3];
/** The round that the violation points to is also played with these seeds, since a failure may need some luck. */
const otherBases = Array.from({ length: 12 }, (_, at) => String(at + 1));

/** A recorded run of one round that has the violation of `outcome`. Undefined if none was found, or if that run has had no other rounds. */
export async function guiltyRoundAlone(
  scenario: Scenario,
  outcome: Outcome,
  trial: Trial,
  spending: Spending,
): Promise<Outcome | undefined> {
  const violation = outcome.violations[0]!;
  let eventsLeft = costMax * outcome.events;
  for (const seed of seedsOfSuspects(outcome)) {
    if (eventsLeft <= 0 || spending.isSpent(budgetPart)) break;
    const alone = focusedOn(await trial(scenario, seed, 'full'), violation);
    spending.runs += 1;
    spending.add(alone);
    eventsLeft -= alone.events;
    if (isSameViolation(alone.violations[0], violation)) return alone;
  }
  return undefined;
}

/** The seeds that play one round each, the most suspect first. */
function seedsOfSuspects({ seed, singleFaults, violations: [violation] }: Outcome): string[] {
  const rounds = singleFaults?.rounds ?? [];
  if (rounds.length < 2) return [];
  const { about, atUs = Number.POSITIVE_INFINITY } = violation!;
  const latestFirst = rounds.filter((round) => round.atUs <= atUs).reverse();
  // Each round has a key of its own, so even a loss that only the final reads notice names an operation of its round.
  const firstCallUs = Math.min(atUs, ...(about.operations ?? []).map(({ callUs = atUs }) => callUs));
  const suspect = latestFirst.find((round) => round.atUs <= firstCallUs);
  const { base } = parseSeed(seed);
  const seedsFor = (some: typeof rounds, bases: readonly string[]) =>
    bases.flatMap((each) => some.map(({ place }) => singlePairSeed(each, place)));
  const suspects = suspect ? [suspect] : [];
  return [
    ...new Set([
      ...seedsFor(suspects, [base]),
      ...seedsFor(latestFirst.slice(0, 2), [base]),
      ...seedsFor(suspects, otherBases),
      ...seedsFor(latestFirst, [base]),
    ]),
  ];
}
