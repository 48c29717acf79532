/** Decides what runs amount to if each may have another scenario. */
import type { Outcome, Scenario, SweepReason } from '../engine/index.ts';
import { reportedIn } from '../engine/search/offers.ts';
import { idleFaultsOf, isUnjudged } from '../engine/search/sweep.ts';
import { hadFaults } from '../engine/search/unproven.ts';
import { type CountedRuns, furtherSeedsMax } from './cases.ts';

/**
 * Whether a run is inconclusive for a reason that other seeds will not cure: it could hide a violation, or the scenario has a mistake.
 * A fact that it lacks may still be reported in another run.
 */
export function isHopeless(outcome: Outcome): boolean {
  const missing = outcome.reasons.flatMap((reason) => (reason.type === 'missing-facts' ? reason.facts : []));
  return (
    isUnjudged(outcome, new Set(missing.map(({ id }) => id))) ||
    outcome.reasons.some(({ type }) => type === 'set-up')
  );
}

const hasIdleFault = ({ reasons }: Outcome): boolean => reasons.some(({ type }) => type === 'idle-fault');

/** If only a fault had no effect, the checks have still judged the run. */
const wasJudged = ({ reasons }: Outcome): boolean => reasons.every(({ type }) => type === 'idle-fault');

/**
 * Generated scenarios are often uneventful. Such a run says nothing about the others, so it is left out, and another takes its place.
 * @param wanted how many runs must have been judged
 */
export function evidenceIn(scenario: Scenario, all: readonly Outcome[], wanted: number): CountedRuns {
  const outcomes = all.filter((outcome) => outcome.verdict !== 'inconclusive' || isHopeless(outcome));
  const [judged, reported, hasFaults] = [all.filter(wasJudged), reportedIn(all), all.some(hadFaults)];
  const obstacle =
    all.find((outcome) => isUnjudged(outcome, reported)) ??
    (hasFaults ? undefined : all.find(hasIdleFault)) ??
    (judged.length < wanted ? all.find((outcome) => !wasJudged(outcome)) : undefined);
  const doubts: SweepReason[] = [];
  if (obstacle !== undefined) {
    const [{ seed, reasons }, inconclusive] = [obstacle, all.length - outcomes.length];
    doubts.push({ type: 'inconclusive-seeds', inconclusive, seeds: all.length, first: { seed, reasons } });
  }
  // A sweep of one seed asks for that very run, and so is not expected to have faults.
  if (outcomes.length === 1 && !hasFaults) doubts.push(...idleFaultsOf(scenario, 1));
  const unjudgedInRow = all.length - 1 - all.findLastIndex(wasJudged);
  return {
    outcomes,
    doubts,
    mayGrow: unjudgedInRow < furtherSeedsMax && judged.length < wanted + furtherSeedsMax,
  };
}
