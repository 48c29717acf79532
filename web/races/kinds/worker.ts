/**
 * A request meets a *worker* in the middle of a job, as a cancellation may. The result must be that of the request before the job, or
 * after it.
 */

import * as z from 'zod';
import { distinctBy } from '../../../sim/check/collections.ts';
import type { Violation } from '../../../sim/check/verdict.ts';
import { text, whole } from '../../../sim/engine/scenario/notation/values.ts';
import {
  changedBy,
  intersect,
  kindOfData,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ClientMove, Experiment } from '../experiment.ts';
import { unscheduled } from '../experiment.ts';
import { Comparison } from '../judge/comparison.ts';
import { blameMeeting } from '../judge/diagnosis.ts';
import type { Fit } from '../judge/judge.ts';
import { SharedReferences } from '../judge/references.ts';
import { ordersOf } from '../judge/serial-runs.ts';
import { shortTitleOf, violationOf } from '../judge/violation.ts';
import type { Bench, InTurn } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { isOfWorker, stepsIn, touches, upToLastChange, WorkerHolds } from '../lab/workers.ts';
import { microseconds } from '../move-notation.ts';
import { refersTo } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded } from '../observation.ts';
import { ranks } from '../survey/pairs.ts';
import type { Situation } from '../survey/profiles.ts';
import { dataOf } from '../survey/profiles.ts';
import type { AgendaItem, ExperimentKind, ItemSubject, Proposal, SurveyResult } from './kind.ts';
import { itemTriedBy, subjectLike, TriedItem, workOf } from './kind.ts';
import { endsItem } from './schedule-search.ts';
import { heldAfter, lockCheckIn, lockedReadsIn, switchPoints } from './schedules.ts';
import { judgeSerially } from './serial.ts';

/** The most schedules in which a request meets a job. */
const schedulesMax = 16;
/** A worker's statement is aimed at this many moments during a request's statements, and at up to as many later ones. */
const overlaps = 6;
/** If the worker polls rarely, the request is sent this long before the next poll, because it can only be held briefly. */
const leadUs = 100_000;

/** The round of such an experiment has two moves: the first queues a job, and the second meets the worker. */
interface WorkerExperiment extends Experiment {
  readonly kind: 'worker';
  /** The kinds of data that the job uses. An access to one of them is a *step*, and so is a commit. */
  readonly places: readonly string[];
  /** After how many steps the worker waits for the request. The request's own `interrupt` makes it wait for the worker in turn. */
  readonly steps?: number | undefined;
  /** How long after the request was sent the worker may look for the job. Nothing is held then, so single statements can overlap. */
  readonly headStartUs?: number | undefined;
}

export const worker: ExperimentKind<WorkerExperiment> = {
  name: 'worker',
  about:
    'The first request queues a job, and the second meets the worker that does it. It must take effect before the job or after it.',
  fields: {
    places: z.array(text(1000)).min(1).describe('the tables, keys and services that the job uses.'),
    steps: whole(1, 100_000)
      .optional()
      .describe('after how many accesses to them the worker waits for the request.'),
    headStartUs: microseconds
      .optional()
      .describe('how long after the request the worker starts, in microseconds.'),
  },
  roundSize: [2, 2],
  readsEverything: true,
  exceedsScripts: true,
  exemptions: ['mid-job'],
  propose,
  play,
  itemsLike: (experiment) => [workerItem(subjectLike(experiment), experiment.places)],
  judge: (experiment, seen, context) =>
    judgeSerially(experiment, seen, context, {
      Method: WorkerComparison,
      describe: (observed, fit, entries) => describe(experiment, observed, fit, entries),
    }),
};

/**
 * Runs the experiment. In a serial run (`inTurn`), the second request is sent after the job if `awaitsBackground` is set, and otherwise
 * before the worker has seen the job.
 */
async function play(experiment: WorkerExperiment, bench: Bench, inTurn?: InTurn): Promise<Observed> {
  if (inTurn?.awaitsBackground) return bench.playRound(experiment, inTurn);
  const { round, places, steps, headStartUs = 1, settleUs } = experiment;
  const [queuing, meeting] = round as [ClientMove, ClientMove];
  const workers = new WorkerHolds(bench.run.world, (us) => bench.sleep(us));
  /** Lets the workers go on as soon as the request has had its head start, and is held if it is to be. */
  const sendHeld = async (): Promise<Call> => {
    const running = bench.send(meeting);
    await bench.sleep(headStartUs);
    await bench.interruptions.awaited;
    workers.release();
    return running;
  };
  const meet = async (): Promise<Call> => {
    if (inTurn) return bench.send(unscheduled(meeting));
    if (steps !== undefined)
      return workers.after(steps, places, meeting.interrupt ? sendHeld : () => bench.send(meeting));
    // A request can only be held briefly, so if the worker polls rarely, delay the request until just before the next poll.
    if (meeting.delayUs) workers.release();
    await bench.sleep(meeting.delayUs ?? 0);
    return sendHeld();
  };
  const seen = await bench.record(experiment, inTurn, () =>
    bench.withSingleWorkers(async (machines) => {
      await workers.keepAway(places, machines);
      const calls: (Call | undefined)[] = [undefined, undefined];
      bench.slowness = inTurn?.repetition ?? 0;
      for (const index of inTurn?.order ?? [0, 1]) {
        bench.restoreCredentials();
        calls[index] = await (index === 0 ? bench.send(queuing) : meet());
      }
      workers.release();
      await bench.awaitWork(settleUs);
      return calls;
    }),
  );
  workers.end();
  return seen;
}

/** The accesses of the job that a request has queued. Empty if no worker has taken one. */
function jobOf({ call, background }: Pick<Situation, 'call' | 'background'>): ReadWriteSet {
  const queuedUs = call.readWriteSet.find(({ committedUs }) => committedUs !== undefined)?.committedUs ?? 0;
  const later = background.filter((access) => isOfWorker(access) && access.atUs >= queuedUs);
  const first = later.findIndex((access) => touches(access, changedBy(call.readWriteSet).map(kindOfData)));
  return first < 0 ? [] : upToLastChange(later.slice(first));
}

/**
 * Proposes experiments for each write that queues a job. The job is raced against the writes that use its data, and against those that have
 * never succeeded, since they may only work while the job is unfinished.
 */
function propose({ profiled, moves }: SurveyResult): Proposal[] {
  const { profiles, system } = profiled;
  if (system.scenario.workload.clients < 2) return [];
  const writes = distinctBy(
    system.support.requests.filter(({ isChosen, isRead }) => isChosen && !isRead),
    ({ signature }) => signature,
  );
  return writes.flatMap(({ name }) => {
    const { situations = [], otherValues = [] } = profiles.get(name) ?? {};
    const queuing = [...situations, ...otherValues].find((situation) => jobOf(situation).length > 0);
    if (queuing === undefined) return [];
    const job = jobOf(queuing);
    const [read, written] = [readBy(job).map(kindOfData), writtenBy(job).map(kindOfData)];
    return writes.flatMap((request) => {
      const usual = profiles.get(request.name)?.situations[0];
      const used =
        usual &&
        dataOf(
          usual.call.readWriteSet.length > 0
            ? { ...usual, background: [], changed: changedBy(usual.call.readWriteSet) }
            : usual,
        );
      // A request that only adds rows, as one that queues another job does, cannot get in a worker's way.
      if (
        used &&
        !intersect(used.dependsOn, written) &&
        !(intersect(used.writes, read) && intersect(used.dependsOn, read))
      )
        return [];
      const move = moves.next(queuing.walk, request.name, queuing.walk.at(-1)!.client);
      const walk = usual ? moves.joined(queuing.walk, usual.walk) : move && [...queuing.walk, move];
      if (walk === undefined) return [];
      // The requests that prepare the second one are sent before the job is queued. If they need its response, the pair stays untried.
      const [queuer, between] = [queuing.walk.at(-1)!, walk.slice(queuing.walk.length, -1)];
      const buildsOnJob = between.some((other) => refersTo(other, queuer));
      const [state, round] = [
        [...queuing.walk.slice(0, -1), ...between],
        [queuer, walk.at(-1)!],
      ];
      const subject = {
        name: `${name} × ${request.name} × worker`,
        subject: profiled.experimentOf(state, round),
        known: [],
      };
      if (buildsOnJob) {
        const alone = profiled.experimentOfLast(queuing.walk);
        return { item: untriedItem(subject.name, alone), rank: ranks.worker, work: 0 };
      }
      const work = (5 + job.length) * (job.length + queuing.call.readWriteSet.length + workOf.freshStart);
      return { item: workerItem(subject, distinctBy([...read, ...written])), rank: ranks.worker, work };
    });
  });
}

/** An item that only tells the report that its requests have not met the worker. */
const untriedItem = (name: string, subject: Experiment): AgendaItem => ({
  name,
  subject,
  async search() {
    const tried = new TriedItem();
    tried.omissions.push({ reason: 'worker-steps', path: [name] });
    return tried;
  },
});

function workerItem({ name, subject }: ItemSubject, places: readonly string[]): AgendaItem {
  const base: WorkerExperiment = { ...subject, kind: 'worker', places };
  return itemTriedBy({ name, subject }, `colliding ${name}`, async (tried, context) => {
    const { lab, isExhaustive } = context;
    const references = new SharedReferences(context);
    const before = await lab.observe(base, { order: [0, 1] });
    if (!hasSucceeded(before.calls[0]!) && !lab.alwaysStartsFresh(base.round)) return false;
    const schedules =
      !before.calls[1]!.isUnsent && wasKeptAway(before, places)
        ? schedulesFor(base, await lab.observe(base, { order: [0] }), before.calls[1]!)
        : undefined;
    const { held = [], overlapping = [] } = schedules ?? {};
    if (schedules === undefined || held.length > schedulesMax)
      tried.omissions.push({ reason: 'worker-steps', path: [name] });
    for (const experiment of [...held.slice(0, schedulesMax), ...overlapping]) {
      tried.isCutShort = !isExhaustive && tried.suspects.some(endsItem);
      if (tried.isCutShort) break;
      const seen = await lab.observe(experiment);
      const judged = await worker.judge(experiment, seen, { ...context, references });
      tried.experiments += 1;
      tried.coverage.push({ collisions: 1, metWorkers: [experiment.round[1]!.f] });
      tried.suspects.push(...judged.suspects);
      tried.omissions.push(...judged.omissions);
    }
    return references.areRepeatable;
  });
}

/** Whether the worker has changed nothing before both requests were answered. Otherwise there is no run to compare with. */
const wasKeptAway = ({ calls, background }: Observed, places: readonly string[]): boolean =>
  stepsIn(background, places).every(
    ({ atUs, committedUs }) =>
      committedUs === undefined || atUs < calls[0]!.operation.callUs! || atUs > calls[1]!.operation.returnUs!,
  );

/** The steps that workers have taken after the response to the request that queues the job. */
const stepsAfter = ({ operation }: Call, { background }: Observed, places: readonly string[]): ReadWriteSet =>
  stepsIn(
    background.filter(({ atUs }) => atUs > operation.returnUs!),
    places,
  );

/**
 * Lists the schedules to try: pause the worker after each step that could conflict and run the request, and the other way round.
 * @param alone the job without the request
 * @param request what the request does before the job
 * @returns undefined if no worker has taken the job
 */
function schedulesFor(
  base: WorkerExperiment,
  alone: Observed,
  request: Call,
): Record<'held' | 'overlapping', WorkerExperiment[]> | undefined {
  const { returnUs } = alone.calls[0]!.operation;
  const job = upToLastChange(stepsAfter(alone.calls[0]!, alone, base.places));
  if (job.length === 0) return undefined;
  // Also pause after each call to another service. Such a call conflicts with no data, but it cannot be undone.
  const points = switchPoints(job, request.readWriteSet);
  const steps = job
    .slice(0, -1)
    .flatMap((access, at) => (points.includes(access) || access.store === 'call' ? at + 1 : []));
  const delayUs = Math.max(0, Math.round(job[0]!.atUs - returnUs! - leadUs));
  const [first, second] = base.round as [ClientMove, ClientMove];
  // If both look at a lock before they take it, both find it free, and the worker then overtakes the request.
  const check = lockCheckIn(job);
  const withTwoSwitches =
    check &&
    lockedReadsIn(request.readWriteSet, job).map((read) => ({
      ...base,
      steps: job.indexOf(check) + 1,
      round: [first, heldAfter(second, read, request.readWriteSet)],
    }));
  const held = [
    ...(withTwoSwitches ?? []),
    ...steps.map((count) => ({ ...base, steps: count })),
    ...switchPoints(request.readWriteSet, job).map((access) => ({
      ...base,
      round: [first, { ...heldAfter(second, access, request.readWriteSet), ...(delayUs > 0 && { delayUs }) }],
    })),
  ];
  const overlapping = headStartsUsOf(request, job, returnUs!).map((us) =>
    us > 0 ? { ...base, headStartUs: us } : { ...base, round: [first, { ...second, delayUs: 1 - us }] },
  );
  return { held, overlapping };
}

/**
 * Postgres lets other connections run in the middle of a statement, where a request cannot be held. So the job's first write to the
 * request's tables is aimed at several moments of the request. A head start is negative if the worker must be released first.
 */
function headStartsUsOf({ readWriteSet, operation }: Call, job: ReadWriteSet, releasedUs: number): number[] {
  const statements = readWriteSet.filter(({ store }) => store === 'postgres');
  const write = job.find(({ writes }) => intersect(writes, writtenBy(statements)));
  if (write === undefined) return [];
  const spanUs =
    statements.findLast(({ writes }) => intersect(writes, write.writes))!.atUs - operation.callUs!;
  // The write takes a while too, so it may end after the request's statement.
  const endsUs = Array.from({ length: 2 * overlaps }, (_, at) => (spanUs * (at + 1)) / overlaps);
  return endsUs.map((us) => Math.round(us - (write.atUs - releasedUs))).filter((us) => us < spanUs);
}

/** The request comes after the job, or before it. */
class WorkerComparison extends Comparison {
  protected override readonly isReversible = false;

  protected override async candidateFits(seen: Observed): Promise<Fit[]> {
    return this.fitsAmong(
      seen,
      ordersOf(seen).flatMap((order) =>
        [true, false].map((awaitsBackground) => [order, awaitsBackground] as const),
      ),
    );
  }
}

function describe(
  { places }: WorkerExperiment,
  seen: Observed,
  fit: Fit,
  entries: Lab['entries'],
): Violation {
  const [queuing, request] = callsOf(seen) as [Call, Call];
  const job = stepsAfter(queuing, seen, places);
  const occasion = `${shortTitleOf(request)} arrived while a worker was doing the job of ${shortTitleOf(queuing)}`;
  return violationOf(seen, fit, entries, {
    occasion,
    diagnosis: blameMeeting(request, job, entries, seen.changes),
  });
}
