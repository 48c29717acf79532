/** What an outage did to clients: whether they were served, refused or left waiting while it lasted. */
import { answerOf } from './answers.ts';
import { type Measurement, meet, type PeriodUs } from './availability.ts';

/** Times in microseconds, summed over all clients. */
export interface OutageEffect {
  servedUs: number;
  /** Operations ended quickly, but with a refusal or an error. */
  refusedUs: number;
  /** Operations had no result in time, or their clients gave up on them. */
  waitingUs: number;
}

/**
 * Only counts the operations that no other fault has met. Nor does it count those that begin so shortly before the end that they could
 * simply wait for it. So all times are 0 for a brief outage.
 */
export function effectOf(
  outage: PeriodUs,
  otherFaults: readonly PeriodUs[],
  measured: Measurement,
): OutageEffect {
  const { withinUs } = measured;
  const effect = { servedUs: 0, refusedUs: 0, waitingUs: 0 };
  const lastUs = outage.toUs - withinUs;
  if (lastUs <= outage.fromUs) return effect;
  for (const { fromUs, toUs, weightUs, result, operation } of measured.attempts('all')) {
    if (fromUs >= lastUs) break;
    const sinceUs = Math.max(fromUs, outage.fromUs);
    const isWaiting = toUs - sinceUs >= withinUs;
    // An earlier operation may have got what it needed before the outage, or may have been stuck already.
    if (fromUs < outage.fromUs && (!isWaiting || outage.fromUs - fromUs >= withinUs)) continue;
    const decisive = { fromUs, toUs: Math.min(toUs, sinceUs + withinUs) };
    if (otherFaults.some((fault) => meet(fault, decisive))) continue;
    const part =
      isWaiting || answerOf(operation) === 'none'
        ? 'waitingUs'
        : result === 'in time'
          ? 'servedUs'
          : 'refusedUs';
    effect[part] += Math.max(1, Math.min(fromUs + weightUs, lastUs) - sinceUs);
  }
  return effect;
}

export const totalUsOf = ({ servedUs, refusedUs, waitingUs }: OutageEffect): number =>
  servedUs + refusedUs + waitingUs;
