/** The check shared by several kinds of experiment: the result must match some serial order of the same requests. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { SerialEvidence } from '../../evidence.ts';
import type { Experiment } from '../experiment.ts';
import { sequenceOf } from '../experiment.ts';
import { Comparison } from '../judge/comparison.ts';
import { changeOf } from '../judge/difference.ts';
import { allExemptions } from '../judge/exemptions.ts';
import type { Fit } from '../judge/judge.ts';
import type { Fitted } from '../judge/references.ts';
import { violationOf } from '../judge/violation.ts';
import type { Observed } from '../observation.ts';
import { callsOf, isIgnored } from '../observation.ts';
import type { Omission } from '../results.ts';
import type { ExperimentJudgement, JudgingContext } from './kind.ts';

/** How long a service gets to recover from a fault: enough for the usual retries, and for a queue to notice that a worker has gone. */
export const repairUs = 65_000_000;

/** The maximum number of concurrent requests. More would have too many serial orders, unless they are all copies of one request. */
export const roundMax = 4;

/**
 * Compares a run with the closest serial order, and reports what still differs as a suspected bug.
 * @param describe turns those differences into a violation
 */
export async function judgeSerially(
  experiment: Experiment,
  played: Observed,
  context: JudgingContext,
  { Method = Comparison, describe = violationOf } = {},
): Promise<ExperimentJudgement & Fitted> {
  const { references, lab } = context;
  const { seen, fit } = await references.fit(experiment, played, Method);
  const unfinished = await unfinishedIn([seen, ...fit.serial.samples], experiment, context);
  if (unfinished.length > 0) {
    const omissions = unfinished.map((place): Omission => ({ reason: 'unfinished', path: [place] }));
    return { seen, fit: { ...fit, deviations: [] }, suspects: [], omissions };
  }
  if (fit.deviations.length === 0) return { seen, fit, suspects: [], omissions: fit.omissions };
  const violation = describe(seen, fit, lab.entries);
  const [blamed] = (violation.evidence as SerialEvidence).culprits;
  const culprit = callsOf(seen).find(({ operation }) => operation.call === blamed)?.operation.f;
  const suspect = {
    experiment,
    violation,
    cause: violation.cause!,
    culprit,
    evidence: violation.evidence,
    mayFade: mayFade(fit),
    routine: routineIn(fit),
  };
  return { seen, fit, suspects: [suspect], omissions: fit.omissions };
}

/** By the length of the wait: the places that never stop changing even without a request. */
class NeverAtRest extends Map<number, readonly string[]> {}

/** The places in which the work of some runs has never ended. What they have left there is only a snapshot, and proves nothing. */
async function unfinishedIn(
  runs: readonly Observed[],
  { settleUs }: Experiment,
  { lab, notes }: JudgingContext,
): Promise<string[]> {
  const places = distinctBy(runs.flatMap(({ unfinished = [] }) => unfinished.map(kindOfData)));
  if (places.length === 0) return [];
  const known = notes.of(NeverAtRest);
  if (!known.has(settleUs)) {
    const { unfinished = [] } = await lab.observe(sequenceOf([], settleUs));
    known.set(settleUs, unfinished.map(kindOfData));
  }
  return places.filter((place) => !known.get(settleUs)!.includes(place));
}

const isHandedOn = (reason: Omission['reason']): boolean =>
  allExemptions.some(({ name, needsSurvey }) => name === reason && needsSurvey);

function routineIn({ omissions, deviations }: Fit): string[] {
  const wrong = deviations.flatMap((each) => (each.part === 'data' ? changeOf(each).place : []));
  return distinctBy(omissions.flatMap(({ reason, path }) => (isHandedOn(reason) ? path : []))).filter(
    (entry) => !wrong.some((place) => isIgnored(place, [entry])),
  );
}

const mayFade = ({ deviations }: Fit): boolean =>
  deviations.every((wrong) =>
    wrong.part === 'data'
      ? [wrong.observed, wrong.serial].some((change) => propertiesOf(change?.after).expires === true)
      : wrong.part === 'probes',
  );
