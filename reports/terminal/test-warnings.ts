/** What a test that has passed repeats of the command's report. */

import { neverDelivered } from '../../sim/engine/search/undelivered.ts';
import { groupFailures } from '../groups.ts';
import type { Result } from '../result.ts';
import { noFailoverLines } from '../words/attacks.ts';
import { knownBugLines } from '../words/guarantees.ts';
import { warningTexts } from '../words/pass.ts';
import { undeliveredText } from '../words/reasons.ts';

/** Its tolerated findings and its warnings, but no advice on how to search more. */
export function testWarningTexts(result: Result): string[] {
  const { scenario, sweep } = result;
  return [
    ...groupFailures([result]).map(({ state, title, headline, reason }) =>
      reason === undefined ? `${state}: ${headline}` : `${state}: ${title}; reason: ${reason}`,
    ),
    ...warningTexts(result),
    ...knownBugLines(result),
    ...noFailoverLines(sweep.outcomes, scenario.study),
    ...neverDelivered(sweep.outcomes).map((message) => undeliveredText(message)),
  ];
}
