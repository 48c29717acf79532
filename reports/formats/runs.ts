/** The recorded runs of a report: those that explain its failures, and the one that `skerry replay` repeated. */
import type { Finding } from '../../sim/engine/index.ts';
import type { Report, Result } from '../result.ts';

export interface ShownRun extends Pick<Finding, 'counterexample'> {
  /** `raft/partition seed 17`. */
  readonly name: string;
  readonly run: NonNullable<Finding['run']>;
}

export const runsOf = ({ results }: Report): ShownRun[] => results.flatMap(runsIn);

function runsIn({ sweep, findings, scenario }: Result): ShownRun[] {
  const found = findings.flatMap(({ outcome, run, counterexample }) =>
    run === undefined
      ? []
      : [{ name: `${sweep.scenario} seed ${outcome.seed}`, run, ...(counterexample && { counterexample }) }],
  );
  if (found.length > 0) return found;
  return sweep.outcomes.flatMap((outcome) =>
    outcome.record === undefined
      ? []
      : [{ name: `${sweep.scenario} seed ${outcome.seed}`, run: { scenario, seed: outcome.seed, outcome } }],
  );
}
