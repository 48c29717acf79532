/** What a sweep with `model: self` had and had not tried when it was stopped. */

import type { Result } from '../../reports/result.ts';
import { abridged } from '../../reports/words/lists.ts';
import { propertiesOf } from '../../sim/check/plain.ts';
import { progressIn } from '../races/progress.ts';
import { resultsOf } from '../races/results.ts';

const namesMax = 12;

export function progressLines({ sweep: { outcomes }, stopped, scenario }: Result): string[] {
  const progress = progressIn(outcomes);
  if (progress === undefined || stopped === 'bail' || !outcomes.some(({ isCutShort }) => isCutShort))
    return [];
  const { unsent, blocked, tried, untried, unconfirmed, dueEndStates } = progress;
  const followed = new Set(
    outcomes.flatMap((outcome) => resultsOf(outcome).endStates ?? []).map(({ request }) => request),
  );
  const unfollowed = dueEndStates?.filter((request) => !followed.has(request)) ?? [];
  const begun = [...[...followed].map((request) => `end states of ${request}`), ...tried];
  const rest =
    dueEndStates === undefined
      ? 'all other collisions, bursts, faults and searches for end states'
      : abridged(untried, namesMax);
  const hasChoice = Object.keys(propertiesOf(scenario.workload.settings?.requests)).length > 1;
  return [
    ...unconfirmed.map((name) => `suspected, but there was no time to confirm it: ${name}`),
    `tried, at least in part: ${abridged(begun, namesMax) || 'no experiment yet'}`,
    ...(rest ? [`not tried: ${rest}`] : []),
    ...(unfollowed.length > 0
      ? [
          `the search for end states never got to its first fault, so there is no table for: ${abridged(unfollowed, namesMax)}`,
        ]
      : []),
    ...(unsent.length > 0 ? [`not even sent: ${abridged(unsent, namesMax)}`] : []),
    ...(blocked.length > 0
      ? [
          `could not be sent, because a request that must come first has failed: ${abridged(blocked, namesMax)}`,
        ]
      : []),
    `To get further, allow more time${hasChoice ? ", or spend it all on one of your routes with --route 'METHOD /path'" : ''}.`,
  ];
}
