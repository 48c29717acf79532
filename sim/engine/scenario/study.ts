/** The section `study`: what experiments have shown about a system. `search/profile/study.ts` performs them. */
import * as z from 'zod';
import type { LeaderKind } from '../world/faults/leader.ts';
import { whenValid } from './notation/issues.ts';
import { formatDuration } from './notation/units.ts';
import { map, positiveDuration, text } from './notation/values.ts';

/** How a system behaves. It decides which faults the search tries, and whether a minority of programs may stay down. Times are in microseconds. */
export interface ClusterStudy {
  /** When the first write succeeds. */
  readonly startUs?: number;
  readonly leader?: LeaderKind;
  /** From the loss of the leader until the others accept a write. Absent if they never do, or if nobody leads. */
  readonly failoverUs?: number;
  /** After how long the callers of a silent server retry or give up, the shortest first. */
  readonly timeoutsUs?: readonly number[];
}

export const study = map({
  start: positiveDuration.optional().describe('When the first write succeeds.'),
  leader: text(100).optional().describe('`elected`, `none`, or the name of the machine that always leads.'),
  failover: positiveDuration
    .optional()
    .describe(
      'The time from the loss of the leader until the others accept a write. It implies `leader: elected`.',
    ),
  timeouts: z
    .array(positiveDuration)
    .optional()
    .describe('After how long the callers of a silent server retry or give up.'),
})
  .transform(
    whenValid(
      ({ start, leader, failover, timeouts }): ClusterStudy => ({
        ...(start !== undefined && { startUs: start }),
        ...(failover !== undefined && { leader: 'elected', failoverUs: failover }),
        ...(leader !== undefined && { leader }),
        ...(timeouts && { timeoutsUs: timeouts.toSorted((left, right) => left - right) }),
      }),
    ),
  )
  .describe(
    'Corrects what skerry finds out about your cluster before the first seed. The lengths of faults and the timeout of clients follow from it.',
  );

export const writeStudy = ({
  startUs,
  leader,
  failoverUs,
  timeoutsUs,
}: ClusterStudy): z.input<typeof study> => ({
  ...(startUs !== undefined && { start: formatDuration(startUs) }),
  ...(leader !== undefined && { leader }),
  ...(failoverUs !== undefined && { failover: formatDuration(failoverUs) }),
  ...(timeoutsUs && { timeouts: timeoutsUs.map(formatDuration) }),
});
