/** What a sweep with `model: self` had and had not tried when it was stopped. */

import { progressIn } from '../../sim/web/races/progress.ts';
import { raceCoveragesOf } from '../../sim/web/races/results.ts';
import type { Result } from '../result.ts';
import { abridged } from './routes.ts';

const namesMax = 12;

export function progressLines({ sweep: { outcomes }, stopped }: Result): string[] {
  const progress = progressIn(outcomes);
  if (progress === undefined || stopped === 'bail' || !outcomes.some(({ isCutShort }) => isCutShort))
    return [];
  const { unsent, blocked, tried, untried, unconfirmed } = progress;
  const rest =
    untried.length + raceCoveragesOf(outcomes).length > 0
      ? 'further states and schedules of the others'
      : 'all other collisions, bursts and faults';
  return [
    ...unconfirmed.map((name) => `suspected, but there was no time to confirm it: ${name}`),
    `tried: ${abridged(tried, namesMax) || 'no collision yet'}`,
    `not tried: ${[abridged(untried, namesMax), rest].filter(Boolean).join('; ')}`,
    ...(unsent.length > 0 ? [`not even sent: ${abridged(unsent, namesMax)}`] : []),
    ...(blocked.length > 0
      ? [
          `could not be sent, because a request that must come first has failed: ${abridged(blocked, namesMax)}`,
        ]
      : []),
    "To get further, allow more time, or choose a route with --route 'POST /path'.",
  ];
}
