/** The judgement that several kinds share: some serial order of the same requests must explain what has happened. */

import { distinctBy } from '../../../check/collections.ts';
import type { SerialEvidence } from '../../evidence.ts';
import type { Experiment } from '../experiment.ts';
import { Comparison } from '../judge/comparison.ts';
import { changeOf } from '../judge/difference.ts';
import { allExcuses } from '../judge/excuses.ts';
import type { Fit } from '../judge/judge.ts';
import type { Fitted } from '../judge/references.ts';
import { isIgnored } from '../judge/result.ts';
import { violationOf } from '../judge/violation.ts';
import type { Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import type { ExperimentJudgement, JudgingContext } from './kind.ts';

/** Long enough for the usual retries, and for a queue to notice that a worker has gone. */
export const repairUs = 65_000_000;

/** More requests at once have too many orders, unless they are a burst. */
export const roundMax = 4;

/** @param describe puts into words what no order explains */
export async function judgeSerially(
  experiment: Experiment,
  played: Observed,
  { references, lab }: JudgingContext,
  { Method = Comparison, describe = violationOf } = {},
): Promise<ExperimentJudgement & Fitted> {
  const { seen, fit } = await references.fit(experiment, played, Method);
  if (fit.deviations.length === 0) return { seen, fit, suspects: [], omissions: fit.omissions };
  const violation = describe(seen, fit, lab.entries);
  const [blamed] = (violation.evidence as SerialEvidence).culprits;
  const culprit = callsOf(seen).find(({ operation }) => operation.call === blamed)?.operation.f;
  const suspect = {
    experiment,
    violation,
    cause: violation.cause!,
    culprit,
    mayFade: mayFade(fit),
    routine: routineIn(fit),
  };
  return { seen, fit, suspects: [suspect], omissions: fit.omissions };
}

const isHandedOn = (reason: Omission['reason']): boolean =>
  allExcuses.some(({ name, needsSurvey }) => name === reason && needsSurvey);

function routineIn({ omissions, deviations }: Fit): string[] {
  const wrong = deviations.flatMap((each) => (each.part === 'data' ? changeOf(each).place : []));
  return distinctBy(omissions.flatMap(({ reason, path }) => (isHandedOn(reason) ? path : []))).filter(
    (entry) => !wrong.some((place) => isIgnored(place, [entry])),
  );
}

const mayFade = ({ deviations }: Fit): boolean =>
  deviations.every((wrong) =>
    wrong.part === 'data'
      ? [wrong.observed, wrong.serial].some((change) => Object(change?.after).expires === true)
      : wrong.part === 'probes',
  );
