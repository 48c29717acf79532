/** A *fault* strikes a request after one of its writes or calls. The request must then be finished or undone. */

import { canonical } from '../../../check/plain.ts';
import type { ClientMove, Experiment, Round } from '../experiment.ts';
import { longWaitUs } from '../experiment.ts';
import type { Order } from '../judge/serial-runs.ts';
import type { Observed } from '../observation.ts';
import { hasSucceeded, nextWriteIn } from '../observation.ts';
import { faultsTitleOf } from '../progress.ts';
import { accessCountOf, type Meeting } from '../survey/pairs.ts';
import { isRetriedIn } from '../system.ts';
import { collisionItem } from './collision.ts';
import type {
  AgendaItem,
  ExperimentJudgement,
  ExperimentKind,
  ItemSubject,
  Proposal,
  SearchContext,
  SurveyResult,
  Suspect,
} from './kind.ts';
import { assumingMemory, subjectLike, subjectOf, workOf } from './kind.ts';
import { followUpsOf } from './leftover-files.ts';
import { quorumReadsOf, recoveryOf, worksIn } from './recovery.ts';
import type { ScheduledSubject } from './schedule-search.ts';
import { endsItem, itemSearchedBy, ScheduleSearch } from './schedule-search.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially, roundMax } from './serial.ts';

export const fault: ExperimentKind = {
  name: 'fault',
  about:
    'A crash, a lost connection or a failing mock strikes a request, or its client hangs up. It must be finished or undone.',
  roundSize: [1, roundMax],
  readsEverything: true,
  propose,
  itemsLike: (experiment) => [schedulesOf(subjectLike(experiment))],
  judge: (experiment, seen, context) => judgeSerially(experiment, seen, context),
};

interface FaultSubject extends ScheduledSubject {
  /** Whether a fault is left out, because another item covers it. */
  readonly skips?: ((move: ClientMove) => boolean) | undefined;
}

const faultItem = (subject: FaultSubject): AgendaItem => ({
  ...itemSearchedBy(FaultSearch, 'disturbing', subject),
  title: faultsTitleOf(subject.name),
});

/** Returns the item that tries all schedules of some requests: races if there are several requests, and faults if there is only one. */
export const schedulesOf = (subject: ItemSubject): AgendaItem =>
  (subject.subject.round.length > 1 ? collisionItem : faultItem)(subject);

const faultOf = ({ interrupt }: ClientMove): string => canonical(interrupt ?? 'hang-up');

/** Returns the item that tries the faults of one write, and then tries them again before the requests that may meet leftover files. */
export function withFollowUps(
  meeting: Meeting,
  survey: Pick<SurveyResult, 'profiler' | 'moves'>,
  subject: FaultSubject,
): AgendaItem {
  const item = faultItem(subject);
  const search = async (context: SearchContext) => {
    const tried = await item.search(context);
    // A fault that does harm by itself would only be reported again, under the wrong name.
    const harmful = tried.suspects.filter(endsItem).map(({ experiment }) => faultOf(experiment.round[0]!));
    const skips = (move: ClientMove) => subject.skips?.(move) || harmful.includes(faultOf(move));
    for (const next of tried.isCutShort ? [] : followUpsOf(meeting, tried, survey))
      tried.next.push(assumingMemory(faultItem({ ...subjectOf(next, survey.profiler), skips })));
    return tried;
  };
  return { ...item, search };
}

/** Whether a `recovery` experiment also injects this kind of fault, and so makes a `fault` experiment for it redundant. */
const breaksStep = ({ interrupt }: ClientMove): boolean =>
  ['kill', 'disconnect', 'delay', 'error', 'timeout'].includes(interrupt?.by ?? '');

function propose(survey: SurveyResult): Proposal[] {
  const { meetings, profiler, allowed } = survey;
  const { lab, system } = profiler;
  const [names, works] = [new Set<string>(), worksIn(survey)];
  return meetings
    .filter(({ round }) => round.length === 1)
    .flatMap((meeting) => {
      const { round, situations, rank } = meeting;
      const probes = [...meeting.probes, ...quorumReadsOf(meeting, survey)];
      const [subject, isFollowed] = [subjectOf({ ...meeting, probes }, profiler), works.includes(meeting)];
      const isRetried = isRetriedIn(system, round[0]!);
      const usual = { ...situations[0]!, isRetried, usesMemory: lab.retentionUsOf(round) > 0 };
      const skips = isFollowed ? breaksStep : undefined;
      const { length } = disturbances(round[0]!, usual, allowed).filter((move) => !skips?.(move));
      if (length === 0) return [];
      const item = withFollowUps(meeting, survey, { ...subject, skips, isVariant: names.has(subject.name) });
      const variants = names.has(subject.name) || isFollowed ? [] : survey.moves.withOtherValues(round[0]!);
      names.add(subject.name);
      const callsOut = usual.call.footprint.some(
        ({ store, writes }) => store === 'call' && writes.length > 0,
      );
      return {
        item: callsOut ? followedIfTorn(item, recoveryOf(meeting, survey, variants)) : item,
        rank,
        work: (3 + length) * (accessCountOf(meeting) + probes.length + workOf.freshStart),
      };
    });
}

/**
 * Wraps an item so that, if it finds a partial write, the `recovery` item `following` takes over and judges each end state separately. An
 * outside call cannot be part of a transaction, so an apparent partial write may just be the record of a compensating action.
 */
const followedIfTorn = (item: AgendaItem, following: AgendaItem): AgendaItem => ({
  ...item,
  async search(context) {
    const tried = await item.search(context);
    const isReplaced = ({ experiment, mayFade, cause }: Suspect) =>
      !mayFade && cause.severity !== 'warning' && experiment.round.some(breaksStep);
    if (tried.suspects.some((suspect) => isReplaced(suspect) && suspect.cause.kind === 'partial write')) {
      tried.suspects.push(...tried.suspects.splice(0).filter((suspect) => !isReplaced(suspect)));
      tried.next.push(following);
    }
    return tried;
  },
});

class FaultSearch extends ScheduleSearch<FaultSubject> {
  protected judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement> {
    return judgeSerially(experiment, seen, this.context);
  }

  /** A service may wait for minutes before it takes a lock file to be stale, so a write that fails as a probe gets a later chance. */
  protected override async trySchedule(order: Order, experiment: Experiment) {
    const judged = await super.trySchedule(order, experiment);
    if (typeof judged === 'string' || !judged.suspects.some(endsItem)) return judged;
    const next = nextWriteIn(judged.seen);
    if (next === undefined || hasSucceeded(next)) return judged;
    const later = await super.trySchedule(order, { ...experiment, settleUs: longWaitUs });
    return typeof later === 'object' && hasSucceeded(nextWriteIn(later.seen)!) ? later : judged;
  }

  protected schedules(order: Order, [move]: Round): Round[][] {
    return disturbances(move!, this.usualCourseIn(order), this.context.allowed)
      .filter((disturbed) => !this.item.skips?.(disturbed))
      .map((disturbed) => [[disturbed]]);
  }
}
