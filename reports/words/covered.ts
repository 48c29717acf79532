/** What the pass of a regression test or of a search method covers, and what it does not. */

import { timingsIn } from '../../sim/engine/search/timings.ts';
import { counted } from '../numbers.ts';
import { pluginsIn } from '../plugin.ts';
import type { Result } from '../result.ts';
import { abridged } from './lists.ts';

/**
 * A line that begins with `covered:`, followed by what was not. For other kinds of scenarios, at most a line about what was left out.
 * @param isOnPage a page has tables for some of this
 */
export function coveredLines(result: Result, isOnPage = false): string[] {
  const {
    sweep: { outcomes },
    replay,
  } = result;
  const timings = timingsIn(outcomes);
  if (replay !== undefined) return [];
  const diverted = outcomes.filter(({ unexpectedReplies }) => unexpectedReplies !== undefined).length;
  const skipped =
    diverted === 0
      ? []
      : [
          `not covered: progress in ${counted(diverted, 'run')} with a reply that the script does not expect, and the operations that depend on it`,
        ];
  if (timings > 1) {
    const saved = `covered: the saved run, and ${counted(timings, 'other timing')} of its operations and faults`;
    return [saved, ...skipped];
  }
  const ofPlugins = pluginsIn(result).flatMap((plugin) => plugin.coveredLines(result, isOnPage));
  if (ofPlugins.length > 0) return ofPlugins;
  const neglected = neglectedText(result);
  return neglected === undefined ? skipped : [`not covered: ${neglected}`];
}

/** The replicas behind load balancers, once for each run. A script is not meant to reach all of them. */
export const replicasIn = ({ sweep, scenario }: Result) =>
  sweep.outcomes.flatMap(({ exercised }) => (!scenario.workload.script && exercised?.replicas) || []);

/** Names the replicas that have got no request in any run, if there are any. */
export function neglectedText(result: Result): string | undefined {
  const replicas = replicasIn(result);
  const asked = new Set(replicas.flatMap(({ id, wasAsked }) => (wasAsked ? id : [])));
  const unasked = [...new Set(replicas.map(({ id }) => id))].filter((id) => !asked.has(id));
  return unasked.length === 0 ? undefined : `${abridged(unasked)}, which got no request`;
}
