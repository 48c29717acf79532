/** A *fault* strikes a request after one of its writes or calls. The request must then be finished or undone. */

import type { Experiment, Round } from '../experiment.ts';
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
} from './kind.ts';
import { subjectLike, subjectOf, workOf } from './kind.ts';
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

const faultItem = (subject: ScheduledSubject): AgendaItem =>
  itemSearchedBy(FaultSearch, 'disturbing', subject);

/** The item for all schedules of some requests. A single one can only be disturbed. */
export const schedulesOf = (subject: ItemSubject): AgendaItem =>
  (subject.subject.round.length > 1 ? collisionItem : faultItem)(subject);

function propose({ meetings, profiler, allowed }: SurveyResult): Proposal[] {
  const { lab, system } = profiler;
  const names = new Set<string>();
  return meetings
    .filter(({ round }) => round.length === 1)
    .flatMap((meeting) => {
      const { round, probes, situations, rank } = meeting;
      const subject = subjectOf(meeting, profiler);
      const isRetried = isRetriedIn(system, round[0]!);
      const usual = { ...situations[0]!, isRetried, usesMemory: lab.retentionUsOf(round) > 0 };
      const { length } = disturbances(round[0]!, usual, allowed);
      if (length === 0) return [];
      const item = faultItem({ ...subject, isVariant: names.has(subject.name) });
      names.add(subject.name);
      return {
        item,
        rank,
        work: (3 + length) * (accessCountOf(meeting) + probes.length + workOf.freshStart),
      };
    });
}

class FaultSearch extends ScheduleSearch {
  protected judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement> {
    return judgeSerially(experiment, seen, this.context);
  }

  protected schedules(order: Order, [move]: Round): Round[][] {
    return disturbances(move!, this.usualCourseIn(order), this.context.allowed).map((disturbed) => [
      [disturbed],
    ]);
  }
}
