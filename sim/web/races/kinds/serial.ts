/** The check shared by several kinds of experiment: the result must match some serial order of the same requests. */

import { distinctBy } from '../../../check/collections.ts';
import { propertiesOf } from '../../../check/plain.ts';
import { isClient } from '../../../engine/scenario/hosts.ts';
import { changedBy } from '../../../engine/world/programs/footprints.ts';
import type { SerialEvidence } from '../../evidence.ts';
import { type Experiment, isFaulty } from '../experiment.ts';
import { Comparison } from '../judge/comparison.ts';
import { changeOf } from '../judge/difference.ts';
import { allExcuses } from '../judge/excuses.ts';
import type { Fit } from '../judge/judge.ts';
import { withLibraryData } from '../judge/libraries.ts';
import type { Fitted } from '../judge/references.ts';
import { isIgnored } from '../judge/result.ts';
import { violationOf } from '../judge/violation.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import type { Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import { KnownLibraries } from '../recovery/idle.ts';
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
  const fitted = await references.fit(experiment, played, Method);
  const [{ seen }, fit] = [fitted, await weighLibraries(experiment, fitted, context)];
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

/**
 * Reassesses differences in data that belongs to a library, such as a job queue. It only looks for libraries if requests raced without a
 * fault, stored data differs, and background work changed something.
 */
async function weighLibraries(
  experiment: Experiment,
  { seen, fit }: Fitted,
  { system, lab }: JudgingContext,
): Promise<Fit> {
  const mayBeOfLibrary =
    experiment.round.every((move) => isClient(move.client) && !isFaulty(move)) &&
    changedBy(seen.background).length > 0 &&
    fit.deviations.some(
      (wrong) => wrong.part === 'data' && wrong.severity !== 'warning' && changeOf(wrong).store !== 'call',
    );
  const libraryOf =
    mayBeOfLibrary && (await unlessAbandoned(system.established.of(KnownLibraries).behind(experiment, lab)));
  return libraryOf ? withLibraryData(fit, libraryOf) : fit;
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
      ? [wrong.observed, wrong.serial].some((change) => propertiesOf(change?.after).expires === true)
      : wrong.part === 'probes',
  );
