/**
 * A fault may leave a lock, a temporary file or an empty one behind. Whether that does harm only shows when the next request meets the
 * file. So the faults are tried again, with such a request as the first probe, and the usual comparison with serial orders decides.
 */

import { distinctBy } from '../../../check/collections.ts';
import { mayMeet, temporaryFilesIn, writtenFilesIn } from '../../../engine/world/programs/footprints.ts';
import { duplicateOf } from '../moves.ts';
import { generalPlace } from '../recovery/steps.ts';
import { type Meeting, probesMax, walksOf } from '../survey/pairs.ts';
import { situationsIn } from '../survey/surroundings.ts';
import type { SurveyResult, TriedItem } from './kind.ts';

/** Returns the meeting of one write again, once for each write that may meet the files which its faults leave, and once for the reads. */
export function followUpsOf(
  meeting: Meeting,
  { omissions }: TriedItem,
  survey: Pick<SurveyResult, 'profiler' | 'moves'>,
): Meeting[] {
  const [{ profiler, moves }, { call }] = [survey, meeting.situations[0]!];
  const { hasUsers } = profiler.system.support;
  const wasExcused = omissions.some(({ reason }) => reason === 'empty-file' || reason === 'unread');
  const files = (wasExcused ? writtenFilesIn : temporaryFilesIn)(call.footprint);
  const followers = distinctBy(
    situationsIn(profiler).filter((next) =>
      mayMeet(next.call.footprint, files, (name) => generalPlace(name, 'file')),
    ),
    (next) => next.call.operation.f,
  );
  const own = [...meeting.state, ...meeting.round];
  const walks = followers.flatMap((next) => {
    if (next.call.isRead) return [];
    const isTwin = next.call.operation.f === call.operation.f;
    const [joined] = walksOf(own, next.walk, moves, { isTwin, hasUsers });
    return isTwin ? [joined!, [...own, duplicateOf(own.at(-1)!)]] : [joined!];
  });
  const reads = moves
    .probes(meeting.state, meeting.round, hasUsers)
    .filter(({ f }) => followers.some((next) => next.call.operation.f === f));
  return [
    ...(reads.length > 0 ? [{ ...meeting, probes: reads.slice(0, probesMax) }] : []),
    ...walks.map((each) => ({
      ...meeting,
      state: each.slice(0, -2),
      round: each.slice(-2, -1),
      probes: each.slice(-1),
    })),
  ];
}
