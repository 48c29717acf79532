/** A *fault* strikes a request after one of its writes or calls. The request must then be finished or undone. */

import type { ClientMove, Experiment, Round } from '../experiment.ts';
import type { Order } from '../judge/serial-runs.ts';
import type { Observed } from '../observation.ts';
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
import { recoveryOf, worksIn } from './recovery.ts';
import type { ScheduledSubject } from './schedule-search.ts';
import { itemSearchedBy, ScheduleSearch } from './schedule-search.ts';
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
  /** Whether a `recovery` follows the work of the request. */
  readonly isFollowed?: boolean;
}

const faultItem = (subject: FaultSubject): AgendaItem => itemSearchedBy(FaultSearch, 'disturbing', subject);

/** The item for all schedules of some requests. A single one can only be disturbed. */
export const schedulesOf = (subject: ItemSubject): AgendaItem =>
  (subject.subject.round.length > 1 ? collisionItem : faultItem)(subject);

/** Whether a `recovery` also tries the fault of a move, and so takes its place. */
const breaksStep = ({ interrupt }: ClientMove): boolean =>
  ['kill', 'disconnect', 'delay', 'error', 'timeout'].includes(interrupt?.by ?? '');

function propose(survey: SurveyResult): Proposal[] {
  const { meetings, profiler, allowed } = survey;
  const { lab, system } = profiler;
  const [names, works] = [new Set<string>(), worksIn(survey)];
  return meetings
    .filter(({ round }) => round.length === 1)
    .flatMap((meeting) => {
      const { round, probes, situations, rank } = meeting;
      const [subject, isFollowed] = [subjectOf(meeting, profiler), works.includes(meeting)];
      const isRetried = isRetriedIn(system, round[0]!);
      const usual = { ...situations[0]!, isRetried, usesMemory: lab.retentionUsOf(round) > 0 };
      const { length } = disturbances(round[0]!, usual, allowed).filter(
        (move) => !(isFollowed && breaksStep(move)),
      );
      if (length === 0) return [];
      const item = faultItem({ ...subject, isFollowed, isVariant: names.has(subject.name) });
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
 * No transaction can include a call, so what looks like a partial write may be the record of a compensation. The request is then followed,
 * and each of its end states is judged by itself.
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
