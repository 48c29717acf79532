/** A *collision* lets requests overlap in a chosen way. What they answer and leave must be that of some serial order. */

import { distinctBy } from '../../../sim/check/collections.ts';
import { changedBy, type ReadWriteSet } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Experiment, Round } from '../experiment.ts';
import { isFaulty } from '../experiment.ts';
import type { Order } from '../judge/serial-runs.ts';
import type { KnownPrograms } from '../lab/known-programs.ts';
import { callsOf, type Observed, requestAccessesIn } from '../observation.ts';
import type { Meeting } from '../survey/pairs.ts';
import { accessCountOf, ranks, titleOfRound } from '../survey/pairs.ts';
import type {
  AgendaItem,
  ExperimentJudgement,
  ExperimentKind,
  JudgingContext,
  Proposal,
  SurveyResult,
} from './kind.ts';
import { assumingMemory, subjectLike, subjectOf, workOf } from './kind.ts';
import { ReplicaPlan, readsReplicas, replicas } from './replicas.ts';
import type { JudgedExperiment, ScheduledSubject } from './schedule-search.ts';
import { itemSearchedBy, ScheduleSearch } from './schedule-search.ts';
import type { HoldOptions } from './schedules.ts';
import {
  afterJobs,
  interleavings,
  lateMessages,
  lockCheckSchedules,
  numbersOf,
  overtakings,
  simultaneous,
  switchPoints,
  withThirdRequest,
} from './schedules.ts';
import { judgeSerially, roundMax } from './serial.ts';

/**
 * If two requests make more data accesses than this, only their likely schedules are tried early. The rest wait until the end of the sweep.
 */
const shortAccessesMax = 40;

/**
 * How many interleavings are tried for each request that may go first: in a targeted test, and for a suspect that a fresh start has not
 * confirmed.
 */
const interleavingsMax = { ofTest: 150, ofSuspect: 16 };

export const collision: ExperimentKind = {
  name: 'collision',
  about: 'Up to four requests overlap. Some serial order must explain their answers and their data.',
  roundSize: [2, roundMax],
  readsEverything: true,
  propose,
  itemsLike: (experiment) => [collisionItem(subjectLike(experiment))],
  judge: judgeCollision,
};

/** Compares a collision with serial orders, and then the replicas with each other, since even a value that varies must agree there. */
async function judgeCollision(
  experiment: Experiment,
  seen: Observed,
  context: JudgingContext,
): Promise<ExperimentJudgement> {
  const judged = await judgeSerially(experiment, seen, context);
  if (judged.suspects.length > 0 || experiment.round.some(isFaulty)) return judged;
  const { suspects, omissions } = await replicas.judge(experiment, seen, context);
  return { suspects, omissions: [...judged.omissions, ...omissions] };
}

export interface CollisionSubject extends ScheduledSubject, Pick<HoldOptions, 'share'> {}

export const collisionItem = (subject: CollisionSubject): AgendaItem =>
  itemSearchedBy(CollisionSearch, 'colliding', subject);

function propose({ meetings, profiled, moves }: SurveyResult): Proposal[] {
  const { programs, system } = profiled;
  const pairs = meetings.filter(({ round }) => round.length > 1);
  const chosen = distinctBy(pairs.map(({ round }) => titleOfRound(round))).slice(
    0,
    system.scenario.workload.rounds,
  );
  const all = acrossReplicas(
    pairs.filter(({ round }) => chosen.includes(titleOfRound(round))),
    new ReplicaPlan(profiled, moves),
    programs,
  );
  const isLong = (meeting: Meeting) => accessCountOf(meeting) > shortAccessesMax;
  const shares = [
    ...all.map((meeting) => [meeting, isLong(meeting) ? 'likely' : undefined] as const),
    ...all.filter(isLong).map((meeting) => [meeting, 'rest'] as const),
  ];
  const names = new Set<string>();
  return shares.map(([meeting, share]) => {
    const { round, probes, rank } = meeting;
    const [subject, accesses] = [subjectOf(meeting, profiled), accessCountOf(meeting)];
    const item = collisionItem({ ...subject, share, isVariant: names.has(subject.name) });
    names.add(subject.name);
    // Undoing changes in the stores does not clear the replicas' in-memory caches, so experiments that read them need a fresh start.
    const needsMemory = readsReplicas(meeting);
    const schedules = 2 + accesses / (share === 'likely' ? 12 : 3);
    const beginning = workOf[needsMemory || programs.alwaysStartsFresh(round) ? 'freshStart' : 'experiment'];
    return {
      item: needsMemory ? assumingMemory(item) : item,
      work: (3 + schedules) * (accesses + probes.length + beginning),
      rank: share === 'rest' ? 2 * ranks.read + rank : rank,
    };
  });
}

/** Adds variants that send the colliding requests to specific replicas. Only the first meeting of each set of requests gets them. */
function acrossReplicas(meetings: readonly Meeting[], plan: ReplicaPlan, programs: KnownPrograms): Meeting[] {
  const firsts = distinctBy(meetings, ({ round }) => titleOfRound(round));
  return meetings.flatMap((meeting) => {
    const added = firsts.includes(meeting) ? plan.collisionsFor(meeting) : [];
    // For two writes, keep the original next to its one variant, unless that would double the number of fresh starts.
    const isReplaced = added.length > (programs.alwaysStartsFresh(meeting.round) ? 0 : 1);
    return isReplaced ? added : [meeting, ...added];
  });
}

export class CollisionSearch extends ScheduleSearch<CollisionSubject> {
  protected judge(experiment: Experiment, seen: Observed): Promise<ExperimentJudgement> {
    return judgeCollision(experiment, seen, this.context);
  }

  protected schedules(order: Order, round: Round): Round[][] {
    const { allowed } = this.context;
    const [seen, all] = [this.serial.get(order)!, [...this.serial.values()]];
    const usual = this.usualCourseIn(order);
    const rivals = all
      .flatMap((each) => callsOf(each).filter((_, index) => all.length === 1 || index !== order[0]))
      .flatMap(({ readWriteSet }) => readWriteSet);
    // Triggers and cascades write to tables that no statement names.
    const named = changedBy(all.flatMap(requestAccessesIn));
    const writes = all
      .flatMap(({ changes }) => changes.map(({ place }) => place))
      .filter((place) => !named.includes(place));
    const implied = rivals.slice(0, 1).map((access) => ({ ...access, writes }));
    const { share } = this.item;
    const held = overtakings(round, usual.call, [...rivals, ...implied], {
      usesMemory: this.usesMemory,
      share,
    });
    if (share === 'rest') return held;
    const others = [
      ...(seen === all[0] ? simultaneous(round, requestAccessesIn(seen)) : []),
      ...lateMessages(round, usual, allowed),
      ...(round.length === 2 ? this.#withMoreSwitches(order, round, implied) : []),
    ];
    return [...held, ...others.map((each) => [each])];
  }

  protected override schedulesAfter({ experiment, suspects, seen }: JudgedExperiment): Round[] {
    if (experiment.kind !== 'collision') return [];
    // A queue may drop a duplicate while the first job is pending, which hides the worst that a race can do.
    const next =
      suspects.length > 0
        ? afterJobs(experiment.round, seen)
        : withThirdRequest(experiment.round, callsOf(seen));
    return next ? [next] : [];
  }

  /**
   * The schedules with more than one switch between two requests. They assume that each request makes the accesses that it makes when it
   * runs first.
   */
  #withMoreSwitches(order: Order, round: Round, implied: ReadWriteSet): Round[] {
    const all = [...this.serial].flatMap(([[lead], { calls }]) => ({ lead, call: calls[lead!]! }));
    const calls = order.map((index) => (all.find(({ lead }) => lead === index) ?? all[0]!).call);
    const most = this.context.system.targeted
      ? interleavingsMax.ofTest
      : this.context.isThorough && interleavingsMax.ofSuspect;
    const locked = lockCheckSchedules(round, calls);
    if (!most) return locked;
    const rivals = [...[...this.serial.values()].flatMap(requestAccessesIn), ...implied];
    const points = calls.map(({ readWriteSet, operation }) =>
      numbersOf(
        (this.usesMemory ? readWriteSet : switchPoints(readWriteSet, rivals)).filter(
          ({ atUs }) => atUs <= operation.returnUs!,
        ),
        readWriteSet,
      ),
    );
    const rounds: Round[] = [];
    for (const each of interleavings(round, points)) if (rounds.push(each) > most) break;
    if (rounds.length > most) this.tried.omissions.push({ reason: 'too-many', path: [this.item.name] });
    return [...locked, ...rounds.slice(0, most)];
  }
}
