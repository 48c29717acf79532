/** What the page of a sweep shows about a service. */

import type { Result } from '../../reports/result.ts';
import { type EndStateSummary, endStateSummaries } from './end-states.ts';
import { omissionLines, unusedIgnoreLines } from './omissions.ts';
import { type RouteSummary, routeSummaries } from './routes.ts';

export interface SweepDetails {
  readonly type: 'web/sweep';
  readonly routes: readonly RouteSummary[];
  readonly endStates: readonly EndStateSummary[];
  /** What the comparison with serial runs has left out, a line for each reason. */
  readonly notCompared: readonly string[];
}

export function pageDetailsOf(result: Result): { details: SweepDetails; hidesSeeds: boolean } | undefined {
  const { outcomes, methodResults } = result.sweep;
  if (methodResults === undefined && outcomes.every((outcome) => outcome.methodResults === undefined))
    return undefined;
  const routes = routeSummaries(result);
  const notCompared = [...omissionLines(outcomes), ...unusedIgnoreLines(outcomes)];
  const details = { type: 'web/sweep', routes, endStates: endStateSummaries(result), notCompared } as const;
  return { details, hidesSeeds: routes.length > 0 };
}
