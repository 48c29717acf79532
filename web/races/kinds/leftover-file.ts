/**
 * A fault may leave a lock, a temporary file or an empty one behind. Whether that does harm only shows when a later request meets the file.
 * In this experiment, the *round* is the request with the fault, and the *probes* are those later requests: one write, or some reads.
 * The programs are restarted before the probes, in serial runs too, so that only what they have stored can make a difference.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { same } from '../../../sim/check/plain.ts';
import {
  mayMeet,
  temporaryFilesIn,
  writtenFilesIn,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { causeOfKind } from '../../../sim/http/evidence.ts';
import { type ClientMove, type Experiment, healingUsMax, type Round } from '../experiment.ts';
import { diagnose } from '../judge/diagnosis.ts';
import type { Order } from '../judge/serial-runs.ts';
import { occasionOf, shortTitleOf, violationOf } from '../judge/violation.ts';
import { programsIn } from '../lab/bench.ts';
import { duplicateOf, withValues } from '../moves.ts';
import {
  type Call,
  callsOf,
  hasSucceeded,
  type Observed,
  routeOf,
  routeTextOf,
  statusOf,
} from '../observation.ts';
import { faultsTitleOf } from '../progress.ts';
import { generalFile } from '../recovery/steps.ts';
import { type Meeting, probesMax, walksOf } from '../survey/pairs.ts';
import { situationsIn } from '../survey/surroundings.ts';
import type { AgendaItem, ExperimentKind, JudgingContext, SurveyResult, TriedItem } from './kind.ts';
import { assumingMemory, subjectLike, subjectOf } from './kind.ts';
import { endsItem, itemSearchedBy, type ScheduledSubject, ScheduleSearch } from './schedule-search.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially } from './serial.ts';

export const leftoverFile: ExperimentKind = {
  name: 'leftover-file',
  about: 'After a fault, the files that the request has left must not affect the probes.',
  roundSize: [1, 1],
  readsEverything: true,
  propose: () => [],
  itemsLike: (experiment) => [itemOf(subjectLike(experiment))],
  play: (experiment, bench, inTurn) =>
    bench.playRound(experiment, inTurn, async (probes) => {
      const { recoveryUs } = bench.system.scenario;
      for (const { id, up, listened } of programsIn(bench.run))
        if (up && listened.length > 0) bench.interruptions.crash(id);
      await bench.settle(recoveryUs + bench.startUs);
      // `retry` sends a probe once, and again after a new login if the restart has ended its session.
      const calls: Call[] = [];
      for (const probe of probes)
        calls.push((await bench.retry(probe, [1], bench.system.support.isRead(probe) ? 0 : recoveryUs)).call);
      return calls;
    }),
  async judge(experiment, seen, context) {
    const judged = await harmIn(experiment, seen, context);
    if (judged.suspects.length === 0 || seen.probes.slice(0, 1).every(hasSucceeded)) return judged;
    // A service may treat a lock as stale only after a long time.
    const patient = { ...experiment, settleUs: Math.max(experiment.settleUs, healingUsMax) };
    const later = await context.lab.observe(patient, undefined, 'cold');
    return hasSucceeded(later.probes[0]!) ? harmIn(patient, later, context) : judged;
  },
};

/** Compares a run with the serial orders. The leftover itself is no suspect, since the experiment without probes has warned of it. */
async function harmIn(experiment: Experiment, played: Observed, context: JudgingContext) {
  const describe: typeof violationOf = (seen, fit, entries) => {
    const [[disturbed], [next]] = [callsOf(seen), seen.probes];
    const name = `leftover file in ${routeTextOf(disturbed!)}`;
    const cause = causeOfKind('leftover file', 'data', name, { routes: [routeOf(disturbed!)] });
    const diagnosis = { ...diagnose(seen, { broken: undefined, places: [], entries }), cause };
    if (next === undefined || next.isRead) return violationOf(seen, fit, entries, { diagnosis });
    if (statusOf(next) === statusOf(fit.serial.samples[0]!.probes[0]!)) {
      const occasion = `${occasionOf([disturbed!])}, and then ${shortTitleOf(next)} (${statusOf(next)})`;
      return violationOf(seen, fit, entries, { diagnosis, occasion });
    }
    // If the write has got another status, that explains all other differences.
    const deviations = [{ ...fit.deviations[0]!, part: 'probes', index: 0, mismatches: [] } as const];
    return violationOf(seen, { ...fit, deviations }, entries, { diagnosis });
  };
  const { suspects, omissions } = await judgeSerially(experiment, played, context, { describe });
  // A probe without a session does not get as far as the file, so the report says that it has shown nothing.
  const rejected = played.probes.filter(({ operation }) => answerOf(operation) === 'rejected');
  const blind = rejected.map(({ operation }) => ({ reason: 'rejected', path: [operation.f] }) as const);
  const failures = suspects.filter(({ cause }) => cause.severity !== 'warning');
  return { suspects: failures, omissions: [...omissions, ...blind] };
}

/** Wraps the item that tries the faults of a write, so that the harmless ones are tried again before the requests that may meet its files. */
export const withLeftoverFiles = (
  item: AgendaItem,
  meeting: Meeting,
  survey: Surveyed,
  skips?: Skips,
): AgendaItem => ({
  ...item,
  async search(context) {
    const tried = await item.search(context);
    const harmful = tried.suspects.filter(endsItem).map(({ experiment }) => experiment.round[0]!.interrupt);
    const isSkipped = (move: ClientMove) =>
      skips?.(move) || harmful.some((fault) => same(fault, move.interrupt));
    for (const next of tried.isCutShort ? [] : followUpsOf(meeting, tried, survey))
      tried.next.push(itemOf(subjectOf(next, survey.profiled), isSkipped));
    return tried;
  },
});

type Surveyed = Pick<SurveyResult, 'profiled' | 'moves'>;
type Skips = (move: ClientMove) => boolean;

/** Chooses the probes: all reads that may meet the files of a write together, and each such write by itself. */
function followUpsOf(meeting: Meeting, { omissions }: TriedItem, { profiled, moves }: Surveyed): Meeting[] {
  const { state, round, situations } = meeting;
  const [walk, { hasUsers }] = [[...state, ...round], profiled.system.support];
  const wasExempt = omissions.some(({ reason }) => reason === 'empty-file' || reason === 'unread');
  const files = (wasExempt ? writtenFilesIn : temporaryFilesIn)(situations[0]!.call.readWriteSet);
  const followers = distinctBy(
    situationsIn(profiled).filter(({ call }) => mayMeet(call.readWriteSet, files, generalFile)),
    ({ call }) => call.operation.f,
  );
  const probes = moves.probes(state, round, hasUsers);
  const reads = probes.filter(({ f }) => followers.some(({ call }) => call.operation.f === f));
  const walks = followers.flatMap((next) => {
    const isTwin = next.call.operation.f === round[0]!.f;
    const joined = next.call.isRead ? [] : walksOf(walk, next.walk, moves, { isTwin, hasUsers }).slice(0, 1);
    return isTwin ? [...joined, [...walk, duplicateOf(round[0]!)]] : joined;
  });
  // Replicas may have disks of their own, so all requests go to the same one.
  const pinned = (move: ClientMove) => {
    const [replica, another] = profiled.programs.replicasFor(move.f);
    return another === undefined ? move : withValues(move, { replica });
  };
  const meetingOf = (before: Round, after: Round) => {
    const sent = before.map(pinned);
    return { ...meeting, state: sent.slice(0, -1), round: sent.slice(-1), probes: after.map(pinned) };
  };
  const ofWrites = walks.map((all) => meetingOf(all.slice(0, -1), all.slice(-1)));
  return reads.length > 0 ? [meetingOf(walk, reads.slice(0, probesMax)), ...ofWrites] : ofWrites;
}

function itemOf({ subject, ...rest }: ScheduledSubject, skips?: Skips): AgendaItem {
  const item = { ...rest, skips, subject: { ...subject, kind: leftoverFile.name } };
  return assumingMemory({
    ...itemSearchedBy(LeftoverSearch, 'disturbing', item),
    title: faultsTitleOf(item.name),
  });
}

class LeftoverSearch extends ScheduleSearch<ScheduledSubject & { readonly skips: Skips | undefined }> {
  protected judge(experiment: Experiment, seen: Observed) {
    return leftoverFile.judge(experiment, seen, this.context);
  }

  protected override experimentOf(round: Round): Experiment {
    return { ...super.experimentOf(round), kind: leftoverFile.name };
  }

  protected schedules(order: Order, [move]: Round): Round[][] {
    return disturbances(move!, this.usualCourseIn(order), this.context.allowed)
      .filter((disturbed) => !this.item.skips?.(disturbed))
      .map((disturbed) => [[disturbed]]);
  }
}
