/**
 * A *burst* is one request, sent many times at once. That may empty a pool, leak the slots of a limiter, or show a race that takes more
 * than two requests.
 */

import { distinctBy } from '../../../check/collections.ts';
import type { Interruption } from '../../../engine/scenario/interruption.ts';
import { entriesOf } from '../../../engine/scenario/machines/spec.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import {
  type ClientMove,
  type Experiment,
  isDisturbed,
  isFaulty,
  kindOfSchedule,
  type Round,
  sequenceOf,
} from '../experiment.ts';
import {
  BurstComparison,
  DistinctBurstComparison,
  LargeDistinctBurstComparison,
} from '../judge/burst-comparison.ts';
import { areDistinct, burstOf, distinctBurstOf, sizeMax, uuidsOf } from '../judge/copies.ts';
import { changesOf } from '../judge/difference.ts';
import { SharedReferences } from '../judge/references.ts';
import type { Bench, InTurn } from '../lab/bench.ts';
import type { Stall } from '../lab/stalls.ts';
import { hasSpareConnections, isDeadlock, watchStalls } from '../lab/stalls.ts';
import { duplicateOf, labelOf } from '../moves.ts';
import type { Observed } from '../observation.ts';
import { callsOf, durationUsOf, hasSucceeded, isTurnedAway, isUnserved } from '../observation.ts';
import { burstsTitleOf } from '../progress.ts';
import { changedIn, generalPlace } from '../recovery/steps.ts';
import type { Meeting } from '../survey/pairs.ts';
import { accessCountOf, ranks } from '../survey/pairs.ts';
import type { Profiler } from '../survey/profiles.ts';
import { affects, dataOf } from '../survey/profiles.ts';
import type {
  AgendaItem,
  ExperimentKind,
  ItemSubject,
  JudgingContext,
  Proposal,
  SearchContext,
  SurveyResult,
  TriedItem,
} from './kind.ts';
import { judgementOf, stillHolds, subjectLike, subjectOf, tryUntilRestored, workOf } from './kind.ts';
import { endlessRefusalAfter } from './refusals.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially, repairUs, roundMax } from './serial.ts';

/** A smaller burst that goes wrong in the same way is easier to read. */
const smallSizes = [3, 6];
/** The size of a burst that meets a program which has only just started. */
const coldSize = roundMax;
/** When a burst with distinct values is tried again, its first request gets each of these head starts. */
const headStartsUs = [0, 1_000, 5_000];
/** The maximum number of faults to test for leaking a limiter's slots. Each is repeated once per slot. */
const faultsMax = 8;
/** How long to wait after a burst with failed requests, since the program may still have them queued. */
const queueUs = 5_000_000;

const isCrash = ({ by }: Interruption): boolean => by === 'kill' || by === 'power-loss';

/** An observed burst, plus its longest stall and whether the pool had connections to spare. Neither is recorded for serial runs. */
interface ObservedBurst extends Observed {
  readonly stall?: Stall | undefined;
  readonly hasSpareConnections?: boolean;
}

export const burst: ExperimentKind<Experiment, ObservedBurst> = {
  name: 'burst',
  about:
    'Many copies of one request overlap. They must not deadlock, and what gets through must be explained by some serial order.',
  roundSize: [2, sizeMax],
  readsEverything: true,
  sendsCopies: true,
  excuses: ['overload'],
  propose,
  play,
  itemsLike: (experiment) => [
    burstItemLike(
      { ...experiment, state: experiment.state.filter((earlier) => !isDisturbed(earlier)) },
      experiment.round.length,
    ),
    distinctBurstItemLike(experiment),
  ],
  async judge(experiment, seen, context) {
    if (seen.stall !== undefined) {
      const alone = sequenceOf([...experiment.state, experiment.round.slice(0, 1)]);
      const { calls } = await context.lab.observe(alone, { order: [0] }, 'cold');
      // The deadlock counts as a violation of serial equivalence, so that a regression test still sees it if a timeout ends it.
      if (isDeadlock(seen.stall, durationUsOf(calls[0]!)))
        return judgementOf(experiment, { ...seen.stall.violation, check: serialEquivalenceCheck });
    }
    // Which requests of a burst hang is a matter of chance.
    if (seen.hasHung)
      return { suspects: [], omissions: [{ reason: 'abandoned', path: [experiment.round[0]!.f] }] };
    return compareBurst(experiment, seen, context);
  },
};

function compareBurst(experiment: Experiment, seen: Observed, context: JudgingContext) {
  const { round } = experiment;
  const Distinct = round.length > roundMax ? LargeDistinctBurstComparison : DistinctBurstComparison;
  const Method = areDistinct(round, context.system.support.requests) ? Distinct : BurstComparison;
  return judgeSerially(experiment, seen, context, { Method });
}

/** Plays a burst for a search. If it hangs or deadlocks, this leaves it to the check for hangs, and resolves with undefined. */
async function unlessStuck(
  experiment: Experiment,
  { name, usualUs }: TimedSubject,
  { lab }: SearchContext,
  tried: TriedItem,
  beginning?: 'cold',
): Promise<ObservedBurst | undefined> {
  const seen: ObservedBurst = await lab.observe(experiment, undefined, beginning);
  if (!seen.hasHung && !isDeadlock(seen.stall, usualUs)) return seen;
  if (!seen.hasHung) lab.concerns.push({ check: 'requests-answered', experiment });
  tried.omissions.push({ reason: 'abandoned', path: [name] });
  return undefined;
}

async function play(experiment: Experiment, bench: Bench, inTurn?: InTurn): Promise<ObservedBurst> {
  const interchangeable = uuidsOf(experiment.round);
  if (inTurn) return { ...(await bench.playRound(experiment, inTurn)), interchangeable };
  let pool: Omit<ObservedBurst, keyof Observed> = {};
  const seen = await bench.record(experiment, undefined, async () => {
    const stallOf = watchStalls(bench.run);
    const calls = await bench.sendTogether(experiment.round);
    pool = { stall: stallOf(calls), hasSpareConnections: hasSpareConnections(bench.run, calls) };
    // A request that has been given up on may still be in a queue.
    const hasFailed = calls.some(({ operation }) => operation.type !== 'ok');
    await bench.settle(Math.max(experiment.settleUs, hasFailed ? queueUs : 0));
    return calls;
  });
  return { ...seen, ...pool, interchangeable };
}

/** The number of requests in a burst. Both sizes exceed the ten connections that Node's database pools have by default. */
export const burstSizes = { small: 12, large: 20 };
/** If a scenario has a database server and more kinds of requests than this, it gets small bursts, since large ones would be too slow. */
const fewRequests = 6;

interface TimedSubject extends ItemSubject {
  /** How long the request takes by itself. */
  readonly usualUs: number;
}

interface BurstSubject extends TimedSubject {
  readonly size: number;
  /** Whether the burst is always compared with serial orders. Otherwise it is only compared if a limiter turns requests away. */
  readonly isCompared: boolean;
}

const itemOf = (
  { name, subject }: ItemSubject,
  activity: string,
  attempt: (context: SearchContext, tried: TriedItem) => Promise<boolean>,
): AgendaItem => ({
  name,
  title: burstsTitleOf(name),
  subject,
  async search(context) {
    const tried = await tryUntilRestored({ name, subject }, context, activity, (each) =>
      attempt(context, each),
    );
    // A burst has no further schedules, so a violation that ends it does not hide any experiments.
    tried.endedBy = undefined;
    return tried;
  },
});

const burstItem = (item: BurstSubject): AgendaItem =>
  itemOf(item, `sending a burst of ${item.name}`, (context, tried) =>
    new BurstSearch(item, context, tried).run(),
  );

/** The item for a burst of the first move of an experiment, with at least `size` copies. */
export const burstItemLike = (experiment: Experiment, size: number): AgendaItem =>
  burstItem({
    ...subjectLike({ ...experiment, round: experiment.round.slice(0, 1) }),
    size: Math.max(size, burstSizes.small),
    usualUs: 0,
    isCompared: true,
  });

/**
 * Proposes a burst for each write, and for each read that awaits anything. A burst of reads is only compared with serial runs if it hits a
 * limiter.
 */
function propose({ meetings, profiler, moves }: SurveyResult): Proposal[] {
  const { profiles, system } = profiler;
  if (system.scenario.workload.clients < 2) return [];
  const writes = distinctBy(
    // Skip the operations of protocol clients, which have no label. Such a client performs one at a time, so it cannot send a burst.
    meetings.filter(({ round }) => round.length === 1 && labelOf(round[0]!) !== undefined),
    ({ round: [move] }) => moves.signatureOf(move!),
  );
  const isWrite = (f: string) =>
    writes.some(({ round: [move] }) => moves.signatureOf(move!) === moves.signatureOf({ f }));
  const reads = system.support.requests.flatMap(({ name, isChosen }): Meeting[] => {
    const situation = profiles.get(name)?.situations[0];
    if (!isChosen || situation === undefined || situation.call.isInstant || isWrite(name)) return [];
    // A read may do more once there is something to return.
    const adder = writes.find(
      ({ situations: [write] }) => write!.appended.length > 0 && affects(dataOf(write!), dataOf(situation)),
    );
    const walk = adder ? moves.joined(adder.situations[0]!.walk, situation.walk) : situation.walk;
    return [
      { state: walk.slice(0, -1), round: walk.slice(-1), probes: [], situations: [situation], rank: 0 },
    ];
  });
  return [
    ...[...writes, ...reads].map((meeting) => proposedBurst(meeting, profiler, writes.includes(meeting))),
    ...firstUsersAmong(writes, profiler).map((meeting) => ({
      item: coldBurstItem({
        ...subjectOf(meeting, profiler),
        usualUs: durationUsOf(meeting.situations[0]!.call),
      }),
      rank: ranks.burst,
      work: workOf.freshStart + 3 * coldSize * (accessCountOf(meeting) + workOf.request),
    })),
  ];
}

/**
 * Picks the writes that may trigger lazy initialisation in a program. Each costs a fresh start, so we only take the simplest write for each
 * link between two machines, and the writes that do less work when repeated.
 */
function firstUsersAmong(writes: readonly Meeting[], { profiles, lab }: Profiler): Meeting[] {
  const uses = writes
    .filter(({ situations }) => !situations[0]!.call.isInstant)
    .sort((left, right) => left.state.length - right.state.length)
    .flatMap((meeting) => {
      const { footprint, operation } = meeting.situations[0]!.call;
      const links = footprint.map(
        ({ host, remote, store }) =>
          `${lab.entries.get(host)} ${remote ? lab.entries.get(remote.server) : store}`,
      );
      return [...links, ...(profiles.get(operation.f)?.seemsCached ? [operation.f] : [])].map((use) => ({
        use,
        meeting,
      }));
    });
  return [...new Set(distinctBy(uses, ({ use }) => use).map(({ meeting }) => meeting))];
}

/** Sends a small burst with distinct values to freshly started programs, which have only served the logins and the preparatory requests. */
const coldBurstItem = (item: TimedSubject): AgendaItem =>
  itemOf(item, `sending a burst of ${item.name} just after the start`, async (context, tried) => {
    const { requests } = context.system.support;
    const {
      state,
      round: [move],
    } = item.subject;
    await tryCold(distinctBurstOf(move!, coldSize, requests, state.flat().length), item, context, tried);
    return true;
  });

/** Tries other timings of a burst with distinct values, whose bug may not show with equal copies. It does nothing for any other burst. */
function distinctBurstItemLike(experiment: Experiment): AgendaItem {
  const item = { ...subjectLike(experiment), name: experiment.round[0]!.f, usualUs: 0 };
  return itemOf(item, `sending a burst of ${item.name}`, async (context, tried) => {
    const { round } = item.subject;
    for (const delayUs of areDistinct(round, context.system.support.requests) ? headStartsUs : []) {
      await tryCold(
        round.map((move, at) => (at > 0 ? { ...move, delayUs } : move)),
        item,
        context,
        tried,
      );
      if (tried.suspects.length > 0) break;
    }
    return true;
  });
}

async function tryCold(
  round: Round,
  item: TimedSubject,
  context: SearchContext,
  tried: TriedItem,
): Promise<void> {
  const compareAfter = async (settleUs: number) => {
    const experiment = { ...item.subject, kind: burst.name, round, settleUs };
    const seen = await unlessStuck(experiment, item, context, tried, 'cold');
    return seen && compareBurst(experiment, seen, { ...context, references: new SharedReferences(context) });
  };
  const { settleUs } = item.subject;
  const first = await compareAfter(settleUs);
  if (first === undefined) return;
  tried.experiments += 1;
  const [suspect] = first.suspects;
  if (suspect === undefined) return void tried.omissions.push(...first.omissions);
  // The serial orders may have met a warm program.
  const judged = await context.lab.assumingMemoryOf(round, () =>
    settleUs === 0 ? compareAfter(0) : afterAllJobs(first, settleUs, compareAfter),
  );
  const { suspects = [], omissions = [] } = judged ?? {};
  tried.suspects.push(...suspects);
  tried.omissions.push(...omissions);
  if (suspects.length === 0) tried.omissions.push({ reason: 'unconfirmed', path: [suspect.cause.name] });
}

type ComparedBurst = Awaited<ReturnType<typeof compareBurst>>;

/**
 * Compares a suspicious burst again after a longer wait, since workers need longer for several jobs than for one.
 * @param first the comparison after `settleUs`, which is enough time for one job
 */
async function afterAllJobs<Compared extends ComparedBurst | undefined>(
  first: ComparedBurst,
  settleUs: number,
  compareAfter: (settleUs: number) => Promise<Compared>,
): Promise<Compared> {
  const late = await compareAfter(repairUs);
  if (late === undefined || late.suspects.length > 0) return late;
  // The keys that differed may have expired during that wait, so look again as soon as the workers have finished.
  const changes = first.fit.deviations.flatMap((wrong) => (wrong.part === 'data' ? changesOf(wrong) : []));
  if (changes.every(({ lifetimeMs }) => lifetimeMs === undefined)) return late;
  const busyUs = Math.max(...[late.seen, ...late.fit.serial.samples].map((run) => busyUsOf(run, changes)));
  return busyUs + settleUs < repairUs ? compareAfter(busyUs + settleUs) : late;
}

/** For how long after its last response a run kept writing to the same kinds of keys as some changes. */
function busyUsOf(seen: Observed, changes: readonly Change[]): number {
  const places = changes.map(({ place, store }) => generalPlace(place, store));
  const calls = callsOf(seen);
  const answeredUs = Math.max(seen.periodUs[0], ...calls.map(({ operation }) => operation.returnUs ?? 0));
  return [...calls.flatMap(({ footprint }) => footprint), ...seen.background]
    .filter((access) => changedIn(access).some((place) => places.includes(place)))
    .reduce((longestUs, { atUs }) => Math.max(longestUs, Math.ceil(atUs - answeredUs)), 0);
}

export function proposedBurst(
  meeting: Meeting,
  profiler: Profiler,
  isCompared: boolean,
  subject = subjectOf(meeting, profiler),
): Proposal {
  const hasDatabase = entriesOf(profiler.system.scenario.machines, 'service').length > 0;
  const size = burstSizes[hasDatabase && profiler.profiles.size > fewRequests ? 'small' : 'large'];
  const item = burstItem({
    ...subject,
    size,
    usualUs: durationUsOf(meeting.situations[0]!.call),
    isCompared,
  });
  const work = (isCompared ? 3 : 1) * size * (accessCountOf(meeting) + workOf.request);
  // Bursts with background work are ranked like pairs, since a race between workers is cheaper to find and easier to read with a single
  // job.
  return { item, rank: item.subject.settleUs > 0 ? ranks.pair : ranks.burst, work };
}

/** Remembers the burst size needed to exhaust the connection pool, so that later bursts start there. 0 until a burst proves too small. */
class PoolSize {
  requests = 0;
}

class BurstSearch {
  readonly #item: BurstSubject;
  readonly #context: SearchContext;
  readonly #tried: TriedItem;
  readonly #move: ClientMove;
  readonly #startsFresh: boolean;

  constructor(item: BurstSubject, context: SearchContext, tried: TriedItem) {
    this.#item = item;
    this.#context = context;
    this.#tried = tried;
    this.#move = item.subject.round[0]!;
    this.#startsFresh = context.lab.alwaysStartsFresh(item.subject.round);
  }

  /** Resolves with false as soon as a state turns out not to be restored. */
  async run(): Promise<boolean> {
    const { lab, notes } = this.#context;
    const { name, known } = this.#item;
    const pool = notes.of(PoolSize);
    const size = Math.max(this.#item.size, pool.requests);
    const experiment = this.#experimentOf([this.#burstOf(size)]);
    const seen = await unlessStuck(experiment, this.#item, this.#context, this.#tried);
    if (seen === undefined) return true;
    if (seen.hasSpareConnections && size < sizeMax) {
      pool.requests = Math.min(2 * size, sizeMax);
      return this.run();
    }

    this.#tried.experiments += 1;
    this.#tried.coverage.push({ bursts: { [name]: size } });
    const calls = callsOf(seen);
    const isClosed = await this.#isClosed();
    // A burst that finds a rate limit used up would agree with its serial order, and prove nothing.
    for (const behaviour of this.#startsFresh || (!isClosed && calls.every(hasSucceeded)) ? [] : known)
      if (!(await stillHolds(behaviour, lab))) return false;
    if (isClosed && !(await this.#examineRefusal(experiment, 1))) return false;
    if (calls.some(isTurnedAway) && !(await this.#wearOut(seen, isClosed))) return false;
    const isCompared = this.#item.isCompared || isClosed || calls.some(isTurnedAway);
    return this.#tried.suspects.length > 0 || !isCompared || this.#compare(experiment, seen);
  }

  #burstOf(size: number, number = 0): Round {
    return burstOf(this.#move, size, this.#context.system.support.requests, number);
  }

  #experimentOf(rounds: readonly Round[], settleUs = this.#item.subject.settleUs): Experiment {
    const { state, probes } = this.#item.subject;
    const round = rounds.at(-1)!;
    const kind = round.length > 1 ? burst.name : kindOfSchedule(round);
    return { kind, state: [...state, ...rounds.slice(0, -1)], round, probes, settleUs };
  }

  /** Whether the request is not served after the last experiment. */
  async #isClosed(): Promise<boolean> {
    const retried = await this.#context.lab.retry(
      duplicateOf(this.#move, 'r'),
      [0],
      this.#item.subject.settleUs,
    );
    return retried !== undefined && isUnserved(retried.call);
  }

  /**
   * Checks whether the service refuses the request forever after an experiment, and records a suspect if so. Resolves with false if the
   * state turns out not to have been restored.
   */
  async #examineRefusal(experiment: Experiment, times: number): Promise<boolean> {
    const found = await endlessRefusalAfter(experiment, duplicateOf(this.#move, 'r'), this.#context, {
      times,
      reachesLimits: true,
    });
    if (typeof found === 'object') this.#tried.suspects.push(found);
    return found !== 'closed before' || this.#startsFresh;
  }

  /**
   * The burst has met a limiter, which may lose a slot now and then. So whatever could leak one is repeated as often as it has slots: the
   * burst, a client that hangs up, and the faults of the scenario. Resolves with whether the states were restored.
   * @param countsAll whether it counts all requests, as a rate limit does, rather than those that are running
   */
  async #wearOut(seen: Observed, countsAll: boolean): Promise<boolean> {
    const { lab, allowed, system } = this.#context;
    const isStored = callsOf(seen).some((call) => isTurnedAway(call) && call.footprint.length > 0);
    if (this.#tried.suspects.length > 0 || (countsAll && !isStored)) return true;
    const slots = Math.max(1, callsOf(seen).filter((call) => !isTurnedAway(call)).length);
    const times = (roundAt: (number: number) => Round) =>
      Array.from({ length: slots }, (_, at) => roundAt(at));
    const { calls, background } = await lab.observe(this.#experimentOf([[this.#move]]), { order: [0] });
    const usual = { call: calls[0]!, background, isRetried: !countsAll, usesMemory: false };
    const restUs = lab.restartUs;
    const faults = disturbances(this.#move, usual, allowed)
      .filter((move) => isFaulty(move) && move.interrupt?.on !== 'background')
      // Skip crashes if the limiter is in memory, since they reset it. Keep only the last two hang-ups, since an earlier one may come
      // before the request has arrived.
      .filter(({ interrupt }, at, all) =>
        interrupt ? isStored || !isCrash(interrupt) : at >= all.length - 2,
      )
      .map((move) => (move.interrupt && isCrash(move.interrupt) ? { ...move, restUs } : move));
    const series = [
      ...(slots > 1 && !countsAll ? [times((number) => this.#burstOf(seen.calls.length, number))] : []),
      ...faults
        .filter((move, at) => at < faultsMax || move.interrupt === undefined)
        .map((move) => times((number) => burstOf(move, 1, system.support.requests, number))),
    ];
    for (const rounds of series) {
      const firstOf = (count: number) =>
        this.#experimentOf(
          rounds.slice(0, count),
          Math.max(this.#item.subject.settleUs, rounds[0]![0]!.restUs ?? 0),
        );
      const worn = await lab.observe(firstOf(slots));
      if (!(await this.#isClosed())) continue;
      if (!countsAll) lab.noteLastingEffects();
      // Drop the last rounds, in which the limiter was already turning every request away.
      const sent = [...worn.earlier.slice(this.#item.subject.state.flat().length), ...callsOf(worn)];
      const needed = Math.ceil((sent.findLastIndex((call) => !isTurnedAway(call)) + 1) / rounds[0]!.length);
      for (const count of new Set([needed || 1, slots])) {
        if (!(await this.#examineRefusal(firstOf(count), count))) return false;
        if (this.#tried.suspects.length > 0) return true;
      }
    }
    return true;
  }

  /** Resolves with whether the states were restored. */
  async #compare(experiment: Experiment, seen: Observed): Promise<boolean> {
    const { lab } = this.#context;
    const references = new SharedReferences(this.#context);
    const judge = async (subject: Experiment, known?: Observed) =>
      compareBurst(subject, known ?? (await lab.observe(subject)), { ...this.#context, references });
    let judged = await judge(experiment, seen);
    if (judged.suspects.length > 0 && experiment.settleUs > 0)
      judged = await afterAllJobs(judged, experiment.settleUs, (settleUs) =>
        judge({ ...experiment, settleUs }),
      );
    if (!references.areRepeatable && !this.#startsFresh) return false;
    this.#tried.omissions.push(...judged.omissions);
    const [whole] = judged.suspects;
    if (whole === undefined) return true;
    // If the bug is at a limit, most requests only use up the allowance. Send those one at a time, and end with a small burst.
    const accepted = callsOf(judged.fit.serial.samples[0]!).filter(hasSucceeded).length;
    const leading =
      accepted > 1 && accepted < seen.calls.length
        ? this.#burstOf(accepted - 1, 1).map((move) => [move])
        : [];
    for (const size of smallSizes) {
      const [smaller] = (
        await judge(this.#experimentOf([...leading, this.#burstOf(size)], whole.experiment.settleUs))
      ).suspects;
      if (smaller?.cause.severity !== whole.cause.severity) continue;
      this.#tried.suspects.push({ ...smaller, cause: whole.cause });
      break;
    }
    this.#tried.suspects.push(whole);
    return true;
  }
}
