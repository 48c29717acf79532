/** The judgement that several kinds share: some serial order of the same requests must explain what has happened. */

import { distinctBy } from '../../../check/collections.ts';
import { answerOf } from '../../../check/index.ts';
import type { SerialEvidence } from '../../evidence.ts';
import type { Experiment, Round } from '../experiment.ts';
import { sequenceOf, unscheduled } from '../experiment.ts';
import { Comparison } from '../judge/comparison.ts';
import type { Fit } from '../judge/judge.ts';
import type { Fitted } from '../judge/references.ts';
import { isIgnored } from '../judge/result.ts';
import { violationOf } from '../judge/violation.ts';
import type { Lab } from '../lab/lab.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import type { Observed } from '../observation.ts';
import { callsOf, statusOf } from '../observation.ts';
import type { Judgement, JudgingContext } from './kind.ts';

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
): Promise<Judgement & Fitted> {
  const { seen, fit } = await references.fit(experiment, played, Method);
  if (await unlessAbandoned(isDueToTime(experiment, played, { seen, fit }, lab)))
    return {
      seen,
      fit,
      suspects: [],
      omissions: [...fit.omissions, { reason: 'expired', path: [experiment.round[0]!.f] }],
    };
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

/**
 * Serial runs take another time than a collision does, so a session may end in only one of them. This says whether a request that only
 * one of them has rejected is also rejected at that time if nothing else is sent.
 */
async function isDueToTime(
  experiment: Experiment,
  played: Observed,
  { seen, fit }: Fitted,
  lab: Lab,
): Promise<boolean> {
  const rejections = fit.deviations.flatMap((wrong) => {
    if (wrong.part === 'data' || wrong.mismatches.length > 0) return [];
    const move =
      wrong.part === 'answers'
        ? experiment.round[played.calls.indexOf(seen.calls[wrong.index])]
        : experiment.probes[wrong.index];
    return [seen, fit.serial.samples[0]!].flatMap(({ calls, probes, periodUs: [fromUs] }) => {
      const call = (wrong.part === 'answers' ? calls : probes)[wrong.index];
      return move && call && answerOf(call.operation) === 'rejected'
        ? { move: unscheduled(move), call, afterUs: call.operation.callUs! - fromUs }
        : [];
    });
  });
  const latest = rejections.sort((left, right) => left.afterUs - right.afterUs).at(-1);
  if (latest === undefined) return false;
  const isRejectedIn = async (round: Round, settleUs: number, probes: Round) => {
    const alone = await lab.observe(
      sequenceOf([...experiment.state, round], settleUs, probes),
      undefined,
      'cold',
    );
    return statusOf(alone.calls[0] ?? alone.probes[0]!) === statusOf(latest.call);
  };
  // A request that is rejected from the beginning needs another one before it.
  return (
    (await isRejectedIn([], latest.afterUs, [latest.move])) && !(await isRejectedIn([latest.move], 0, []))
  );
}

function routineIn({ omissions, deviations }: Fit): string[] {
  const wrong = deviations.flatMap((each) =>
    each.part === 'data' ? (each.observed ?? each.serial)!.place : [],
  );
  return distinctBy(omissions.flatMap(({ reason, path }) => (reason === 'routine' ? path : []))).filter(
    (entry) => !wrong.some((place) => isIgnored(place, [entry])),
  );
}

const mayFade = ({ deviations }: Fit): boolean =>
  deviations.every((wrong) =>
    wrong.part === 'data'
      ? [wrong.observed, wrong.serial].some((change) => Object(change?.after).expires === true)
      : wrong.part === 'probes',
  );
