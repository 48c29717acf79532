/** A *fault* hits a request after one of its writes or calls. The request must then be finished or undone. */

import type { ClientMove, Experiment, Round } from '../experiment.ts';
import type { Order } from '../judge/serial-runs.ts';
import type { Observed } from '../observation.ts';
import { faultsTitleOf } from '../progress.ts';
import { accessCountOf } from '../survey/pairs.ts';
import { isRetriedIn } from '../system.ts';
import { collisionItem } from './collision.ts';
import type {
  AgendaItem,
  ExperimentJudgement,
  ExperimentKind,
  ItemSubject,
  Proposal,
  SurveyResult,
  Suspect,
} from './kind.ts';
import { subjectLike, subjectOf, workOf } from './kind.ts';
import { withLeftoverFiles } from './leftover-file.ts';
import { quorumReadsOf, recoveryOf, worksIn } from './recovery.ts';
import type { ScheduledSubject } from './schedule-search.ts';
import { itemSearchedBy, ScheduleSearch } from './schedule-search.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially, roundMax } from './serial.ts';

export const fault: ExperimentKind = {
  name: 'fault',
  about:
    'A crash, a lost connection or a failing mock hits a request, or its client hangs up. It must be finished or undone.',
  roundSize: [1, roundMax],
  readsEverything: true,
  propose,
  itemsLike: (experiment) => [schedulesOf(subjectLike(experiment))],
  judge: (experiment, seen, context) => judgeSerially(experiment, seen, context),
};

interface FaultSubject extends ScheduledSubject {
  /** Whether a `recovery` experiment also tests this request, in which case the faults that it covers are skipped here. */
  readonly isFollowed?: boolean;
}

const faultItem = (subject: FaultSubject): AgendaItem => ({
  ...itemSearchedBy(FaultSearch, 'disturbing', subject),
  title: faultsTitleOf(subject.name),
});

/** Returns the item that tries all schedules of some requests: races if there are several requests, and faults if there is only one. */
export const schedulesOf = (subject: ItemSubject): AgendaItem =>
  (subject.subject.round.length > 1 ? collisionItem : faultItem)(subject);

/** Whether a `recovery` experiment also injects this kind of fault, and so makes a `fault` experiment for it redundant. */
const breaksStep = ({ interrupt }: ClientMove): boolean =>
  ['kill', 'disconnect', 'delay', 'error', 'timeout'].includes(interrupt?.by ?? '');

function propose(survey: SurveyResult): Proposal[] {
  const { meetings, profiled, allowed } = survey;
  const { programs, system } = profiled;
  const [names, works] = [new Set<string>(), worksIn(survey)];
  return meetings
    .filter(({ round }) => round.length === 1)
    .flatMap((meeting) => {
      const { round, situations, rank } = meeting;
      const probes = [...meeting.probes, ...quorumReadsOf(meeting, survey)];
      const [subject, isFollowed] = [subjectOf({ ...meeting, probes }, profiled), works.includes(meeting)];
      const isRetried = isRetriedIn(system, round[0]!);
      const usual = { ...situations[0]!, isRetried, usesMemory: programs.retentionUsOf(round) > 0 };
      const { length } = disturbances(round[0]!, usual, allowed).filter(
        (move) => !(isFollowed && breaksStep(move)),
      );
      if (length === 0) return [];
      const plain = faultItem({ ...subject, isFollowed, isVariant: names.has(subject.name) });
      const item = withLeftoverFiles(plain, meeting, survey, isFollowed ? breaksStep : undefined);
      const variants = names.has(subject.name) || isFollowed ? [] : survey.moves.withOtherValues(round[0]!);
      names.add(subject.name);
      const callsOut = usual.call.readWriteSet.some(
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

  protected schedules(order: Order, [move]: Round): Round[][] {
    return disturbances(move!, this.usualCourseIn(order), this.context.allowed)
      .filter((disturbed) => !(this.item.isFollowed && breaksStep(disturbed)))
      .map((disturbed) => [[disturbed]]);
  }
}
