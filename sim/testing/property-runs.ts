/** Decides which runs count as passed, if each may have another scenario. */
import { judgeSweep, type Outcome, type SweepReason } from '../engine/index.ts';
import type { Searchable } from '../engine/search/method.ts';
import { reportedIn } from '../engine/search/offers.ts';
import { isUnjudged, lacksEvidence } from '../engine/search/sweep.ts';
import { hadFaults } from '../engine/search/unproven.ts';

/** Fewer runs cannot tell bad luck from a scenario that shows too little. */
const runsMin = 20;
/** A property fails once it has discarded this many runs in a row. */
const discardedMax = 100;
/** After this many runs that have passed together, a further pass cannot change the verdict much, and is not worth judging them again. */
const settledRuns = 200;

/**
 * Whether a run is inconclusive for a reason that other seeds will not cure: it could hide a violation, or the scenario has a mistake.
 * A fact that it lacks may still be reported in another run.
 */
export function endsProperty(outcome: Outcome): boolean {
  const missing = outcome.reasons.flatMap((reason) => (reason.type === 'missing-facts' ? reason.facts : []));
  return (
    isUnjudged(outcome, new Set(missing.map(({ id }) => id))) ||
    outcome.reasons.some(({ type }) => type === 'set-up')
  );
}

/**
 * A run only counts if all runs so far would pass as one sweep. Otherwise it is discarded, and another seed takes its place, much as
 * `skerry run` adds seeds while it lacks evidence.
 */
export class PropertyRuns {
  readonly #outcomes: Outcome[] = [];
  /** Whether those outcomes pass as one sweep. */
  #isEnough = false;
  #discardedInRow = 0;
  /** The first run in which a scripted fault had no effect. */
  #idle: Outcome | undefined;
  #hasInjectedFault = false;
  /** A busy run without a fact that its checks need, for as long as no other run has reported that fact. */
  #lacking: Outcome | undefined;

  /** Takes a run that has neither failed nor ended the property. Returns reasons if the property has no hope of passing. */
  add(searched: Searchable, outcome: Outcome): 'passed' | 'discarded' | readonly SweepReason[] {
    this.#hasInjectedFault ||= hadFaults(outcome);
    // Generated scenarios are often uneventful. That says nothing about the other runs, so it does not count against them.
    if (outcome.verdict !== 'inconclusive') {
      const isSettled = this.#isEnough && this.#outcomes.length >= settledRuns;
      this.#outcomes.push(outcome);
      // A sweep of one seed asks for that very run, and so is not expected to have faults.
      const isFirstIdle =
        this.#outcomes.length === 1 && searched.scenario.nemesis !== undefined && !this.#hasInjectedFault;
      this.#isEnough = isSettled || (!isFirstIdle && judge(searched, this.#outcomes).verdict === 'passed');
    }
    if (outcome.reasons.some(({ type }) => type === 'idle-fault')) this.#idle ??= outcome;
    if (isUnjudged(outcome)) this.#lacking ??= outcome;
    if (this.#lacking && !isUnjudged(this.#lacking, reportedIn(this.#outcomes))) this.#lacking = undefined;
    const obstacle = this.#lacking ?? (this.#hasInjectedFault ? undefined : this.#idle);
    // If only a fault had no effect, the checks have still judged the run.
    if (
      this.#isEnough &&
      obstacle === undefined &&
      outcome.reasons.every(({ type }) => type === 'idle-fault')
    ) {
      this.#discardedInRow = 0;
      return 'passed';
    }
    this.#discardedInRow += 1;
    const blamed = this.#isEnough || this.#outcomes.length === 0 ? [obstacle ?? outcome] : this.#outcomes;
    const isHopeless = blamed.length >= runsMin && !lacksEvidence(searched, blamed);
    return isHopeless || this.#discardedInRow >= discardedMax ? judge(searched, blamed).reasons : 'discarded';
  }
}

/** A run that has failed and still arrives here has only warnings or accepted findings. */
const judge = (searched: Searchable, outcomes: readonly Outcome[]) =>
  judgeSweep(searched, outcomes, { areTolerated: true });
