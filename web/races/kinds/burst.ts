/**
 * A *burst* is one request, sent many times at once. It is searched for three kinds of bug:
 *
 * 1. A deadlock, as when each request holds one connection of a pool and waits for a second.
 * 2. A limiter that loses its slots, until the service refuses the request forever.
 * 3. A race that takes more than two requests. No *serial order* then explains the result: the same requests, sent one at a time.
 *
 * A *cold* burst is a small one with distinct values, sent just after the start. It finds races in lazy initialisation.
 *
 * A *move* is a request of one client, and a *round* is the moves that are sent together. The *lab* runs an *experiment*: it builds a
 * state, sends a round, and observes the result. What goes wrong there is a *suspect*, which the caller confirms from a fresh start.
 * To save time, the lab usually *restores* the databases between experiments, and leaves the programs running with what they remember.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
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
import type { ProfiledSystem } from '../survey/profiled-system.ts';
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
import { itemTriedBy, judgementOf, stillHolds, subjectLike, subjectOf, workOf } from './kind.ts';
import { endlessRefusalAfter } from './refusals.ts';
import { disturbances } from './schedules.ts';
import { judgeSerially, repairUs, roundMax } from './serial.ts';

/** The number of requests in a burst. Both sizes exceed the ten connections that Node's database pools have by default. */
export const burstSizes = { small: 12, large: 20 };
/** A scenario with a database server and more kinds of requests than this gets small bursts, since large ones would be too slow. */
const fewRequests = 6;
/** A burst that has gone wrong is tried again with these sizes, because a small one makes a shorter report. */
const reportedSizes = [3, 6];
/** A cold burst is small enough for all of its serial orders to be tried. */
const coldSize = roundMax;
/** When a failed burst with distinct values is tested again, its first request gets each of these head starts. */
const headStartsUs = [0, 1_000, 5_000];
/** The most faults that are tested for leaking a limiter's slots. Each is repeated once per slot. */
const faultsMax = 8;
/** How long to wait after a burst with failed requests, since the program may still have them queued. */
const queueUs = 5_000_000;

// Sending and judging one burst

/** Adds the longest time in which no request made progress, and whether each had a database connection to itself. Serial runs have neither. */
type ObservedBurst = Observed & {
  readonly stall?: Stall | undefined;
  readonly hasSpareConnections?: boolean;
};

export const burst: ExperimentKind<Experiment, ObservedBurst> = {
  name: 'burst',
  about:
    'Many copies of one request overlap. They must not deadlock, and what gets through must be explained by some serial order.',
  roundSize: [2, sizeMax],
  readsEverything: true,
  sendsCopies: true,
  exemptions: ['overload'],
  propose,
  play,
  itemsLike: (experiment) => [burstItemLike(experiment, experiment.round.length), headStartsItem(experiment)],
  async judge(experiment, seen, context) {
    if (seen.stall !== undefined) {
      const alone = sequenceOf([...experiment.state, experiment.round.slice(0, 1)]);
      const { calls } = await context.lab.observe(alone, { order: [0] }, 'cold');
      // The deadlock counts as a violation of serial equivalence, so that a regression test still sees it if a timeout ends it.
      if (isDeadlock(seen.stall, durationUsOf(calls[0]!)))
        return judgementOf(experiment, { ...seen.stall.violation, check: serialEquivalenceCheck });
    }
    // Which requests of a burst hang is a matter of chance, so there is nothing to compare.
    if (seen.hasHung)
      return { suspects: [], omissions: [{ reason: 'abandoned', path: [experiment.round[0]!.f] }] };
    return compareSerially(experiment, seen, context);
  },
};

/** Sends the copies all at once, or one at a time if `inTurn` asks for a serial run. */
async function play(experiment: Experiment, bench: Bench, inTurn?: InTurn): Promise<ObservedBurst> {
  const interchangeable = uuidsOf(experiment.round);
  if (inTurn) return { ...(await bench.playRound(experiment, inTurn)), interchangeable };
  let strain: Omit<ObservedBurst, keyof Observed> = {};
  const seen = await bench.record(experiment, undefined, async () => {
    const longestStall = watchStalls(bench.run);
    const calls = await bench.sendTogether(experiment.round);
    strain = { stall: longestStall(calls), hasSpareConnections: hasSpareConnections(bench.run, calls) };
    const hasFailed = calls.some(({ operation }) => operation.type !== 'ok');
    await bench.awaitWork(Math.max(experiment.settleUs, hasFailed ? queueUs : 0));
    return calls;
  });
  return { ...seen, ...strain, interchangeable };
}

/** Looks for a serial order that explains a burst. Equal copies need few orders, whereas the order of distinct values matters. */
function compareSerially(experiment: Experiment, seen: Observed, context: JudgingContext) {
  const { round } = experiment;
  const Distinct = round.length > roundMax ? LargeDistinctBurstComparison : DistinctBurstComparison;
  const Method = areDistinct(round, context.system.support.requests) ? Distinct : BurstComparison;
  return judgeSerially(experiment, seen, context, { Method });
}

type Compared = Awaited<ReturnType<typeof compareSerially>>;

/**
 * Compares a suspicious burst again after a longer wait, since workers need longer for many jobs than for one.
 * @param first the comparison after `settleUs`, which is enough time for one job
 */
async function compareAfterAllJobs<Later extends Compared | undefined>(
  first: Compared,
  settleUs: number,
  compareAfter: (settleUs: number) => Promise<Later>,
): Promise<Later> {
  const late = await compareAfter(repairUs);
  if (late === undefined || late.suspects.length > 0) return late;
  // The keys that differed may have expired during that wait, so look again as soon as the workers have finished.
  const changes = first.fit.deviations.flatMap((wrong) => (wrong.part === 'data' ? changesOf(wrong) : []));
  if (changes.every(({ lifetimeMs }) => lifetimeMs === undefined)) return late;
  const busyUs = Math.max(...[late.seen, ...late.fit.serial.samples].map((run) => busyUsOf(run, changes)));
  return busyUs + settleUs < repairUs ? compareAfter(busyUs + settleUs) : late;
}

/** For how long after its last response a run kept writing to the kinds of keys that `changes` are about. */
function busyUsOf(seen: Observed, changes: readonly Change[]): number {
  const places = changes.map(({ place, store }) => generalPlace(place, store));
  const calls = callsOf(seen);
  const answeredUs = Math.max(seen.periodUs[0], ...calls.map(({ operation }) => operation.returnUs ?? 0));
  return [...calls.flatMap(({ readWriteSet }) => readWriteSet), ...seen.background]
    .filter((access) => changedIn(access).some((place) => places.includes(place)))
    .reduce((longestUs, { atUs }) => Math.max(longestUs, Math.ceil(atUs - answeredUs)), 0);
}

// Choosing the requests. A *survey* has sent each by itself. Its result, `profiled`, has the *situations* in which each succeeds, and the *walk* of
// requests that leads there. A `Meeting` is a round with its state. Proposals join the *agenda* of the search by rank and estimated work.

/** Proposes a burst for each write and for each read that awaits anything, and cold bursts for a few of the writes. */
function propose({ meetings, profiled, moves }: SurveyResult): Proposal[] {
  const { profiles, system } = profiled;
  if (system.scenario.workload.clients < 2) return [];
  const signatureOf = ({ round }: Meeting) => moves.signatureOf(round[0]!);
  // The operations of protocol clients have no label. Such a client performs one at a time, so it cannot send a burst.
  const single = meetings.filter(({ round }) => round.length === 1 && labelOf(round[0]!) !== undefined);
  const writes = distinctBy(single, signatureOf);
  const reads = system.support.requests.flatMap(({ name, isChosen }): Meeting[] => {
    const read = profiles.get(name)?.situations[0];
    if (!isChosen || read === undefined || read.call.isInstant) return [];
    if (writes.map(signatureOf).includes(moves.signatureOf({ f: name }))) return [];
    // A read may do more once there is something to return, so a write that adds to its data goes first.
    const adder = writes
      .map(({ situations }) => situations[0]!)
      .find((write) => write.appended.length > 0 && affects(dataOf(write), dataOf(read)));
    const walk = adder ? moves.joined(adder.walk, read.walk) : read.walk;
    return [{ state: walk.slice(0, -1), round: walk.slice(-1), probes: [], situations: [read], rank: 0 }];
  });
  return [
    ...[...writes, ...reads].map((meeting) => proposedBurst(meeting, profiled, writes.includes(meeting))),
    ...writesThatMayInitialise(writes, profiled).map((meeting) => ({
      item: coldBurstItem({ ...subjectOf(meeting, profiled), usualUs: usualUsOf(meeting) }),
      rank: ranks.burst,
      work: workOf.freshStart + 3 * coldSize * (accessCountOf(meeting) + workOf.request),
    })),
  ];
}

const usualUsOf = ({ situations }: Meeting): number => durationUsOf(situations[0]!.call);

/** @param isCompared whether the burst is always compared with serial orders, as for a write, or only if it meets a limiter */
export function proposedBurst(
  meeting: Meeting,
  profiled: ProfiledSystem,
  isCompared: boolean,
  subject = subjectOf(meeting, profiled),
): Proposal {
  const hasDatabase = entriesOf(profiled.system.scenario.machines, 'service').length > 0;
  const size = burstSizes[hasDatabase && profiled.profiles.size > fewRequests ? 'small' : 'large'];
  const item = burstItem({ ...subject, usualUs: usualUsOf(meeting) }, size, isCompared);
  const work = (isCompared ? 3 : 1) * size * (accessCountOf(meeting) + workOf.request);
  // A burst with background work is ranked like a pair, since a race between workers is cheaper to find and easier to read with one job.
  return { item, rank: item.subject.settleUs > 0 ? ranks.pair : ranks.burst, work };
}

/**
 * Picks the writes that may trigger lazy initialisation in a program. Each costs a fresh start, so we only take the simplest write for each
 * link between two machines, and the writes that do less work when repeated.
 */
function writesThatMayInitialise(
  writes: readonly Meeting[],
  { profiles, programs }: ProfiledSystem,
): Meeting[] {
  const uses = writes
    .filter(({ situations }) => !situations[0]!.call.isInstant)
    .sort((left, right) => left.state.length - right.state.length)
    .flatMap((meeting) => {
      const { readWriteSet, operation } = meeting.situations[0]!.call;
      const links = readWriteSet.map(
        ({ host, remote, store }) =>
          `${programs.entries.get(host)} ${remote ? programs.entries.get(remote.server) : store}`,
      );
      const cache = profiles.get(operation.f)?.seemsCached ? [operation.f] : [];
      return [...links, ...cache].map((use) => ({ use, meeting }));
    });
  return [...new Set(distinctBy(uses, ({ use }) => use).map(({ meeting }) => meeting))];
}

// Searching

/** After `not restored`, the programs have kept something from an earlier experiment, so the search begins again with fresh ones. */
type Ending = 'done' | 'not restored';

/** A request and the state in which it is sent. `usualUs` is how long it takes by itself, or 0 if that is unknown. */
type TimedSubject = ItemSubject & { readonly usualUs: number };

/** One attempt at an item of the agenda. */
interface Search extends SearchContext, TimedSubject {
  /** The request that is copied. */
  readonly move: ClientMove;
  /** Collects the suspects, and what could not be compared. */
  readonly tried: TriedItem;
  /** Whether each experiment gets newly started programs, so that there is no state to restore. */
  readonly startsFresh: boolean;
}

/** @param when is appended to the activity that the user sees */
function itemOf(item: TimedSubject, attempt: (search: Search) => Promise<Ending>, when = ''): AgendaItem {
  const { round } = item.subject;
  const plain = itemTriedBy(item, `sending a burst of ${item.name}${when}`, async (tried, context) => {
    const startsFresh = context.lab.alwaysStartsFresh(round);
    return (await attempt({ ...context, ...item, move: round[0]!, tried, startsFresh })) === 'done';
  });
  const search = async (context: SearchContext) => {
    const result = await plain.search(context);
    // A burst has no further schedules, so a violation that ends it does not hide any experiments.
    result.endedBy = undefined;
    return result;
  };
  return { ...plain, title: burstsTitleOf(item.name), search };
}

const burstItem = (item: TimedSubject, size: number, isCompared: boolean): AgendaItem =>
  itemOf(item, (search) => searchBurst(search, size, isCompared));

/** The item for at least `size` copies of an experiment's first request. Earlier bursts and faults are removed from its state. */
export function burstItemLike({ state, round, ...rest }: Experiment, size: number): AgendaItem {
  const calm = { ...rest, state: state.filter((earlier) => !isDisturbed(earlier)), round: round.slice(0, 1) };
  return burstItem({ ...subjectLike(calm), usualUs: 0 }, Math.max(size, burstSizes.small), true);
}

/** Grows whenever a burst is too small to exhaust the connection pool, so that later bursts start there. */
class NeededSize {
  size = 0;
}

/** Sends a burst that exhausts the pool, checks that the service recovers from it, and compares it with serial orders. */
async function searchBurst(search: Search, sizeMin: number, isCompared: boolean): Promise<Ending> {
  const { lab, notes, name, known, tried } = search;
  const needed = notes.of(NeededSize);
  const size = Math.max(sizeMin, needed.size);
  const experiment = experimentOf(search, [copiesOf(search, size)]);
  const seen = await sendUnlessStuck(search, experiment);
  if (seen === undefined) return 'done';
  if (seen.hasSpareConnections && size < sizeMax) {
    needed.size = Math.min(2 * size, sizeMax);
    return searchBurst(search, sizeMin, isCompared);
  }

  tried.experiments += 1;
  tried.coverage.push({ bursts: { [name]: size } });
  const [calls, isRefusing] = [callsOf(seen), await refusesNextRequest(search)];
  // If earlier experiments had used up a rate limit, the burst would prove nothing. So see whether requests behave as in the survey.
  if (!search.startsFresh && (isRefusing || !calls.every(hasSucceeded)))
    for (const behaviour of known) if (!(await stillHolds(behaviour, lab))) return 'not restored';
  if (isRefusing && (await lookForEndlessRefusal(search, experiment, 1)) !== 'done') return 'not restored';
  // A limiter that still refuses after the burst counts recent requests, rather than running ones.
  const hasMetLimiter = calls.some(isTurnedAway);
  if (hasMetLimiter && (await wearOutLimiter(search, seen, isRefusing)) !== 'done') return 'not restored';
  if (tried.suspects.length > 0 || !(isCompared || isRefusing || hasMetLimiter)) return 'done';
  return compareAndShorten(search, experiment, seen);
}

/** @param number tells several bursts of one experiment apart */
const copiesOf = ({ move, system }: Search, size: number, number = 0): Round =>
  burstOf(move, size, system.support.requests, number);

/** The experiment that judges the last of `rounds`. The others become part of its state. */
function experimentOf(
  { subject }: Search,
  rounds: readonly Round[],
  settleUs = subject.settleUs,
): Experiment {
  const round = rounds.at(-1)!;
  const kind = round.length > 1 ? burst.name : kindOfSchedule(round);
  return { kind, state: [...subject.state, ...rounds.slice(0, -1)], round, probes: subject.probes, settleUs };
}

/** Resolves with undefined if the burst hangs or deadlocks. The check for hangs reports that. */
async function sendUnlessStuck(search: Search, experiment: Experiment, beginning?: 'cold') {
  const { lab, name, usualUs, tried } = search;
  const seen: ObservedBurst = await lab.observe(experiment, undefined, beginning);
  if (!seen.hasHung && !isDeadlock(seen.stall, usualUs)) return seen;
  if (!seen.hasHung) lab.concerns.push({ check: 'requests-answered', experiment });
  tried.omissions.push({ reason: 'abandoned', path: [name] });
  return undefined;
}

/** Sends the request once more, right after the last experiment, and tells whether the service fails to serve it. */
async function refusesNextRequest({ lab, move, subject }: Search): Promise<boolean> {
  const retried = await lab.retry(duplicateOf(move, 'r'), [0], subject.settleUs);
  return retried !== undefined && isUnserved(retried.call);
}

/** Records a suspect if the service never serves the request again after an experiment. `times` is how often that sends its round. */
async function lookForEndlessRefusal(search: Search, experiment: Experiment, times: number): Promise<Ending> {
  const retry = duplicateOf(search.move, 'r');
  const found = await endlessRefusalAfter(experiment, retry, search, { times, reachesLimits: true });
  if (typeof found === 'object') search.tried.suspects.push(found);
  return found === 'refused before' && !search.startsFresh ? 'not restored' : 'done';
}

/**
 * A limiter may lose a slot now and then, which only shows once all are gone. So whatever could leak one is repeated as often as the
 * limiter has slots: the burst itself, a client that hangs up, and the faults of the scenario.
 * @param limitsRate whether the limiter counts all recent requests, rather than those that are running
 */
async function wearOutLimiter(search: Search, seen: Observed, limitsRate: boolean): Promise<Ending> {
  const { lab, allowed, move, subject, tried } = search;
  // A limiter keeps its count in a store if a refusal accesses one. A rate limit in memory has no slots to lose.
  const isStored = callsOf(seen).some((call) => isTurnedAway(call) && call.readWriteSet.length > 0);
  if (tried.suspects.length > 0 || (limitsRate && !isStored)) return 'done';
  const slots = Math.max(1, callsOf(seen).filter((call) => !isTurnedAway(call)).length);
  const oncePerSlot = (sent: ClientMove, size: number) =>
    Array.from({ length: slots }, (_, number) => copiesOf({ ...search, move: sent }, size, number));

  const { calls, background } = await lab.observe(experimentOf(search, [[move]]), { order: [0] });
  const usual = { call: calls[0]!, background, isRetried: !limitsRate, usesMemory: false };
  const faults = faultsThatMayLeak(disturbances(move, usual, allowed), isStored, lab.restartUs);
  const bursts = slots > 1 && !limitsRate ? [oncePerSlot(move, seen.calls.length)] : [];
  for (const rounds of [...bursts, ...faults.map((faulty) => oncePerSlot(faulty, 1))]) {
    const settleUs = Math.max(subject.settleUs, rounds[0]![0]!.restUs ?? 0);
    const firstRounds = (count: number) => experimentOf(search, rounds.slice(0, count), settleUs);
    const worn = await lab.observe(firstRounds(slots));
    if (!(await refusesNextRequest(search))) continue;
    if (!limitsRate) lab.noteLastingEffects();
    // For a shorter report, first try without the last rounds, in which the limiter was already turning every request away.
    const sent = [...worn.earlier.slice(subject.state.flat().length), ...callsOf(worn)];
    const needed = Math.ceil((sent.findLastIndex((call) => !isTurnedAway(call)) + 1) / rounds[0]!.length);
    for (const count of new Set([needed || 1, slots])) {
      const ending = await lookForEndlessRefusal(search, firstRounds(count), count);
      if (ending !== 'done' || tried.suspects.length > 0) return ending;
    }
  }
  return 'done';
}

/**
 * Chooses among the ways to disturb a request. A crash resets a limiter, unless its count is in a store. Of the hang-ups, which
 * have no `interrupt` and come last, only the last two are kept, since an earlier one may come before the request has arrived.
 */
function faultsThatMayLeak(moves: readonly ClientMove[], isStored: boolean, restartUs: number): ClientMove[] {
  const crashes = ({ interrupt }: ClientMove) => interrupt?.by === 'kill' || interrupt?.by === 'power-loss';
  return moves
    .filter((move) => isFaulty(move) && move.interrupt?.on !== 'background')
    .filter((move, at, all) => (move.interrupt ? isStored || !crashes(move) : at >= all.length - 2))
    .filter((move, at) => at < faultsMax || move.interrupt === undefined)
    .map((move) => (crashes(move) ? { ...move, restUs: restartUs } : move));
}

/** Compares a burst with serial orders. If none explains it, this also looks for a smaller burst that is just as harmful. */
async function compareAndShorten(search: Search, experiment: Experiment, seen: Observed): Promise<Ending> {
  const { lab, tried } = search;
  const context = { ...search, references: new SharedReferences(search) };
  const sendAndCompare = async (other: Experiment) =>
    compareSerially(other, await lab.observe(other), context);
  const compareAfter = (settleUs: number) => sendAndCompare({ ...experiment, settleUs });
  let compared = await compareSerially(experiment, seen, context);
  if (compared.suspects.length > 0 && experiment.settleUs > 0)
    compared = await compareAfterAllJobs(compared, experiment.settleUs, compareAfter);
  if (!context.references.areRepeatable && !search.startsFresh) return 'not restored';
  tried.omissions.push(...compared.omissions);
  const [large] = compared.suspects;
  if (large === undefined) return 'done';

  // If the bug is at a limit, most requests only use up the allowance. Send those one at a time, and end with a small burst.
  const accepted = callsOf(compared.fit.serial.samples[0]!).filter(hasSucceeded).length;
  const isAtLimit = accepted > 1 && accepted < seen.calls.length;
  const leading = isAtLimit ? copiesOf(search, accepted - 1, 1).map((move) => [move]) : [];
  for (const size of reportedSizes) {
    const shorter = experimentOf(search, [...leading, copiesOf(search, size)], large.experiment.settleUs);
    const [small] = (await sendAndCompare(shorter)).suspects;
    if (small?.cause.severity !== large.cause.severity) continue;
    tried.suspects.push({ ...small, cause: large.cause });
    break;
  }
  // The large burst is the fallback, in case the small one is not confirmed.
  tried.suspects.push(large);
  return 'done';
}

// Cold bursts

function coldBurstItem(item: TimedSubject): AgendaItem {
  const attempt = async (search: Search): Promise<Ending> => {
    const { move, system, subject } = search;
    const round = distinctBurstOf(move, coldSize, system.support.requests, subject.state.flat().length);
    await tryCold(search, round);
    return 'done';
  };
  return itemOf(item, attempt, ' just after the start');
}

/** Tries other timings of a burst with distinct values, whose bug may not show with equal copies. It does nothing for any other burst. */
const headStartsItem = (experiment: Experiment): AgendaItem =>
  itemOf({ ...subjectLike(experiment), name: experiment.round[0]!.f, usualUs: 0 }, async (search) => {
    const [first, ...others] = search.subject.round;
    if (!areDistinct(search.subject.round, search.system.support.requests)) return 'done';
    for (const delayUs of headStartsUs) {
      await tryCold(search, [first!, ...others.map((move) => ({ ...move, delayUs }))]);
      if (search.tried.suspects.length > 0) break;
    }
    return 'done';
  });

/** Sends a round to programs that have only served the logins and built the state, and compares it with serial orders. */
async function tryCold(search: Search, round: Round): Promise<void> {
  const { lab, subject, tried } = search;
  const compareAfter = async (settleUs: number) => {
    const experiment = { ...subject, kind: burst.name, round, settleUs };
    const seen = await sendUnlessStuck(search, experiment, 'cold');
    return seen && compareSerially(experiment, seen, { ...search, references: new SharedReferences(search) });
  };
  const first = await compareAfter(subject.settleUs);
  if (first === undefined) return;
  tried.experiments += 1;
  const [suspect] = first.suspects;
  if (suspect === undefined) return void tried.omissions.push(...first.omissions);
  // The serial runs may have met a program that was already initialised, so compare again with a fresh start for each of them.
  const second = await lab.assumingMemoryOf(round, () =>
    subject.settleUs === 0 ? compareAfter(0) : compareAfterAllJobs(first, subject.settleUs, compareAfter),
  );
  const { suspects = [], omissions = [] } = second ?? {};
  tried.suspects.push(...suspects);
  tried.omissions.push(...omissions);
  if (suspects.length === 0) tried.omissions.push({ reason: 'unconfirmed', path: [suspect.cause.name] });
}
