/** Tries the schedules of an item of the agenda. What it finds is only a suspect until a fresh start has confirmed it. */

import { distinctBy } from '../../../check/collections.ts';
import type { Cause } from '../../../check/index.ts';
import type { Interruption } from '../../../engine/scenario/interruption.ts';
import { changedBy, type Footprint } from '../../../engine/world/programs/footprints.ts';
import type { SerialEvidence } from '../../evidence.ts';
import type { AgendaItem } from '../agenda.ts';
import { Comparison } from '../judge/comparison.ts';
import {
  behaviourOf,
  type Call,
  callsOf,
  type Experiment,
  hasSucceeded,
  isFaulty,
  isStartUp,
  isTurnedAway,
  type Observed,
  outlineOf,
  type Round,
  replicaOf,
} from '../experiment.ts';
import type { Fit, Order, OtherRequests } from '../judge/judge.ts';
import { type Concern, freshStart, type Lab, unlessAbandoned } from '../lab/lab.ts';
import { withValues } from '../moves.ts';
import { mismatches } from '../judge/noise.ts';
import { endlessRefusalAfter, refusalCause, retryAfter } from './endless-refusal.ts';
import { compareReplicas } from './replicas.ts';
import { answerIn, isIgnored } from '../judge/result.ts';
import type { Omission, RaceCoverage } from '../results.ts';
import {
  type AllowedFaults,
  disturbances,
  hasWaited,
  lateMessages,
  overtakings,
  simultaneous,
  startUpSchedules,
  switchPoints,
} from './schedules.ts';
import type { TestedSystem } from '../system.ts';
import { assertionCause, interleavings, interleavingsMax, numbersOf, oneAtATime } from '../survey/targeted.ts';
import { violationOf } from '../judge/violation.ts';

export interface SearchContext {
  readonly system: TestedSystem;
  readonly lab: Lab;
  readonly allowed: AllowedFaults;
  readonly others: OtherRequests;
}

export interface Suspect {
  readonly experiment: Experiment;
  /** The first cause that its item has given to this request. Other schedules mostly show the same bug under another name. */
  readonly cause: Cause;
  readonly culprit: string | undefined;
  /** Whether all that is wrong may be gone a little later: keys that expire, and what programs have in memory. */
  readonly mayFade: boolean;
  /** Entries for `ignore`. A script may lack the reads which have shown that these differences are routine. */
  readonly routine: readonly string[];
}

export interface TriedItem {
  /** The number of schedules without a fault. */
  collisions: number;
  faults: number;
  /** The requests that those faults have struck, and where. */
  struck?: readonly (readonly [f: string, Interruption])[];
  readonly suspects: Suspect[];
  readonly omissions: Omission[];
  /** Whether schedules were left out because of the suspects so far. */
  isCutShort: boolean;
  /** What has ended the world, and with it the item. */
  endedBy?: Concern;
  /** How many requests its burst had. */
  burstSize?: number;
  /** After a search for a limit: how often the write was repeated without reaching one, or else the items that begin there. */
  repetitions?: number;
  isLimited?: boolean;
  next?: readonly AgendaItem[];
  /** After a search for stampedes: the reads that have turned out to use a cache. */
  caches?: Record<string, RaceCoverage['caches'][string]>;
  /** The entries of the programs whose replicas have been compared. */
  compared?: readonly string[];
}

interface Judged {
  readonly experiment: Experiment;
  readonly seen: Observed;
  readonly fit: Fit;
}

/** Long enough for the usual retries, and for a queue to notice that a worker has gone. */
export const repairUs = 65_000_000;
/** Once so many schedules of an item have damaged data, the others can wait until that bug is fixed or accepted. */
const suspectsMax = 2;

/**
 * @param isExhaustive whether to try all schedules, whatever the earlier ones have shown
 * @throws WorldEnded the system cannot be simulated
 */
export function tryItem(item: AgendaItem, context: SearchContext, isExhaustive = false): Promise<TriedItem> {
  const activity = `${item.round.length > 1 ? 'colliding' : 'disturbing'} ${item.name}`;
  return tryUntilRestored(item, context, activity, (tried) =>
    new ItemSearch(item, context, tried, isExhaustive).run(),
  );
}

/** @param attempt notes what it has tried, and resolves with whether its states were restored. If not, it begins again */
export async function tryUntilRestored(
  { name, round }: AgendaItem,
  { system, lab }: SearchContext,
  activity: string,
  attempt: (tried: TriedItem) => Promise<boolean>,
): Promise<TriedItem> {
  system.announce(activity + (lab.remedyFor(round) === freshStart ? ', each time from a fresh start' : ''));
  let tried!: TriedItem;
  const finished = lab.untilRestored(round, () => {
    tried = { collisions: 0, faults: 0, suspects: [], omissions: [], isCutShort: false };
    return attempt(tried);
  });
  if (!(await unlessAbandoned(finished.then(() => true)))) noteAbandoned(tried, name, lab);
  return tried;
}

export function noteAbandoned(tried: TriedItem, name: string, { concerns }: Lab): void {
  tried.omissions.push({ reason: 'abandoned', path: [name] });
  tried.endedBy = concerns.at(-1)!;
}

/**
 * Sends a write by itself, and then reads from each replica.
 * @throws WorldEnded the system cannot be simulated
 */
export const tryReplicas = (item: AgendaItem, context: SearchContext): Promise<TriedItem> =>
  tryUntilRestored(item, context, `reading from each replica after ${item.name}`, async (tried) => {
    const { system, lab } = context;
    const { state, round, probes, settleUs, unrelated = [] } = item;
    const experiment = { state, round, probes, settleUs };
    const seen = await lab.observe(experiment);
    if (!hasSucceeded(seen.calls[0]!)) return false;
    await noteAgreement({ experiment, seen }, context, tried);
    tried.omissions.push(...unrelated.map((f): Omission => ({ reason: 'unrelated', path: [f] })));
    const servers = distinctBy(seen.probes.filter(hasSucceeded).map(({ servedBy }) => servedBy));
    tried.compared = servers
      .flatMap((id) => lab.entries.get(id!) ?? [])
      .filter((entry, at, all) => all.indexOf(entry) < at);
    // What a replica has learnt of this write would outlast an undo.
    const isChanged = (before: Call) =>
      replicaOf(before.operation) !== undefined &&
      seen.probes.some(
        (after) =>
          after.operation.title === before.operation.title &&
          mismatches(answerIn(before, system), answerIn(after, system)).length > 0,
      );
    if (seen.earlier.some(isChanged)) await lab.close();
    return true;
  });

async function noteAgreement(
  { experiment, seen }: Pick<Judged, 'experiment' | 'seen'>,
  { system, lab }: SearchContext,
  { suspects, omissions }: TriedItem,
): Promise<void> {
  const compared = await compareReplicas(lab, experiment, seen, system);
  omissions.push(...compared.omissions);
  for (const { violation, experiment: shown } of compared.found)
    suspects.push({
      experiment: shown,
      cause: violation.cause!,
      culprit: undefined,
      mayFade: true,
      routine: [],
    });
}

export function suspectOf({ experiment, seen, fit }: Judged, { entries }: Lab): Suspect {
  const { cause, evidence } = violationOf(seen, fit, entries);
  const culprit = callsOf(seen).find(
    ({ operation }) => operation.call === (evidence as SerialEvidence).culprits[0],
  )?.operation.f;
  return { experiment, culprit, cause: cause!, mayFade: mayFade(fit), routine: routineIn(fit) };
}

/** @param experiment has a `retry` that was turned away */
export function refusalSuspect(experiment: Experiment): Suspect {
  const { f } = experiment.retry!.move;
  return { experiment, culprit: f, cause: refusalCause({ name: f }), mayFade: true, routine: [] };
}

class ItemSearch {
  readonly #tried: TriedItem;
  readonly #item: AgendaItem;
  readonly #context: SearchContext;
  /** Whether each experiment begins with a fresh start, so that there is nothing to check. */
  readonly #isExact: boolean;
  readonly #usesMemory: boolean;
  readonly #isExhaustive: boolean;
  readonly #comparisons = new Map<number, Comparison>();
  /** For each move that may get a head start: the order that begins with it, and what that order does. */
  readonly #serial = new Map<Order, Observed>();

  constructor(item: AgendaItem, context: SearchContext, tried: TriedItem, isExhaustive: boolean) {
    this.#tried = tried;
    this.#isExhaustive = isExhaustive;
    this.#item = item;
    this.#context = context;
    this.#isExact = context.lab.remedyFor(item.round) === freshStart;
    this.#usesMemory = context.lab.remedyFor(item.round) > 0;
  }

  /** Resolves with false as soon as a state turns out not to be restored. */
  async run(): Promise<boolean> {
    const { round, controls, isVariant, settleUs } = this.#item;
    const usual = this.#comparisonAt(settleUs);
    const indexes = [...round.keys()];
    // Replicas are all alike.
    const leads = isStartUp(round)
      ? [0]
      : distinctBy(indexes, (index) => withValues(round[index]!, { label: '' }));
    const orders = leads.map((lead) => [lead, ...indexes.filter((other) => other !== lead)]);
    for (const order of orders) this.#serial.set(order, await usual.serial(order));

    // A request that has stopped working agrees with itself in every order, so this cannot wait for a suspect.
    const callsAt = (index: number) => [...this.#serial.values()].map(({ calls }) => calls[index]!);
    const works = (index: number) =>
      callsAt(index).some(
        (call) =>
          behaviourOf(call) === controls[index]!.behaviour ||
          (hasSucceeded(call) && changedBy(call.footprint).length > 0),
      );
    const idle = controls.length === 0 ? [] : leads.filter((index) => !works(index));
    const isPointless = (index: number) =>
      callsAt(index).every((call) => call.isUnsent || (isVariant && !hasSucceeded(call)));
    if (!idle.some(isPointless)) {
      if (!this.#isExact && !(await usual.repeat(orders[0]!))) return false;
      for (const order of orders)
        for (const group of this.#schedules(order)) if (!(await this.#tryGroup(order, group))) return false;
    }
    for (const { experiment, behaviour } of this.#isExact ? [] : idle.map((index) => controls[index]!))
      if (behaviourOf((await this.#context.lab.observe(experiment, { order: [0] })).calls[0]!) !== behaviour)
        return false;
    return this.#isExact || this.#comparisonAt(settleUs).isRepeatable;
  }

  #comparisonAt(settleUs: number): Comparison {
    const { system, lab, others } = this.#context;
    const experiment = { ...this.#item, settleUs };
    if (!this.#comparisons.has(settleUs))
      this.#comparisons.set(
        settleUs,
        new Comparison(system, experiment.round, (inTurn) => lab.observe(experiment, inTurn), others),
      );
    return this.#comparisons.get(settleUs)!;
  }

  /** In groups, as `overtakings` returns them. Their rounds have the moves in the given order. */
  #schedules(order: Order): Round[][] {
    const { system, allowed } = this.#context;
    const round = order.map((index) => this.#item.round[index]!);
    const [seen, all] = [this.#serial.get(order)!, [...this.#serial.values()]];
    const isRetried = system.support.requests.some(
      (request) => request.name === round[0]!.f && request.isRetried,
    );
    const usual = {
      call: seen.calls[order[0]!]!,
      background: seen.background,
      isRetried,
      usesMemory: this.#usesMemory,
    };
    if (isStartUp(round)) return startUpSchedules(round, usual.call).map((each) => [each]);
    const inTurn = system.targeted?.assertion ? this.#inTurn(order, round).map((each) => [each]) : undefined;
    if (round.length === 1) return inTurn ?? disturbances(round[0]!, usual, allowed).map((move) => [[move]]);
    const rivals = all
      .flatMap((each) => callsOf(each).filter((_, index) => all.length === 1 || index !== order[0]))
      .flatMap(({ footprint }) => footprint);
    // Triggers and cascades write to tables that no statement names.
    const named = changedBy(all.flatMap(callsOf).flatMap(({ footprint }) => footprint));
    const writes = all
      .flatMap(({ changes }) => changes.map(({ place }) => place))
      .filter((place) => !named.includes(place));
    const others = [
      ...(seen === all[0]
        ? simultaneous(
            round,
            callsOf(seen).flatMap(({ footprint }) => footprint),
          )
        : []),
      ...lateMessages(round, usual, allowed),
    ];
    const implied = rivals.slice(0, 1).map((access) => ({ ...access, writes }));
    const { share } = this.#item;
    const held = overtakings(round, usual.call, [...rivals, ...implied], {
      usesMemory: this.#usesMemory,
      share,
    });
    if (share === 'rest') return held;
    const deeper = system.targeted && round.length === 2 ? this.#interleavings(order, round, implied) : [];
    return [...(inTurn ?? []), ...held, ...[...others, ...deeper].map((each) => [each])];
  }

  /** For the assertion of a targeted test: the requests in one order, also with a crash of each. */
  #inTurn(order: Order, round: Round): Round[] {
    const { lab, allowed } = this.#context;
    const { calls, background } = this.#serial.get(order)!;
    const crashes = order.map((index, at) =>
      disturbances(
        round[at]!,
        { call: calls[index]!, background, isRetried: false, usesMemory: this.#usesMemory },
        allowed,
      ).flatMap(({ interrupt }) => (interrupt?.by === 'kill' ? interrupt : [])),
    );
    return oneAtATime(
      round,
      order.map((index) => calls[index]!),
      crashes,
      lab.startUs + 1_000_000,
    );
  }

  /** Each request is expected to do what it does when it comes first. */
  #interleavings(order: Order, round: Round, implied: Footprint): Round[] {
    const all = [...this.#serial].flatMap(([[lead], { calls }]) => ({ lead, call: calls[lead!]! }));
    const calls = order.map((index) => (all.find(({ lead }) => lead === index) ?? all[0]!).call);
    const rivals = [
      ...[...this.#serial.values()].flatMap(callsOf).flatMap(({ footprint }) => footprint),
      ...implied,
    ];
    const points = calls.map(({ footprint, operation }) =>
      numbersOf(
        (this.#usesMemory ? footprint : switchPoints(footprint, rivals)).filter(
          ({ atUs }) => atUs <= operation.returnUs!,
        ),
        footprint,
      ),
    );
    const rounds: Round[] = [];
    for (const each of interleavings(round, points)) if (rounds.push(each) > interleavingsMax) break;
    if (rounds.length > interleavingsMax)
      this.#tried.omissions.push({ reason: 'too-many', path: [this.#item.name] });
    return rounds.slice(0, interleavingsMax);
  }

  /** Resolves with whether the states were restored. */
  async #tryGroup(order: Order, group: readonly Round[]): Promise<boolean> {
    const { system, lab } = this.#context;
    const { suspects, omissions } = this.#tried;
    const usualCalls = [...this.#serial.values()].flatMap(callsOf);
    for (const round of group) {
      this.#tried.isCutShort =
        !this.#isExhaustive &&
        (suspects.filter(({ cause }) => cause.severity === 'data').length >= suspectsMax ||
          suspects.some(({ experiment }) => experiment.retry));
      if (this.#tried.isCutShort) break;
      const hasFault = round.some(isFaulty);
      const restartUs = system.scenario.recoveryUs + Math.ceil(lab.startUs / 1e6) * 1e6;
      if (system.targeted?.assertion) {
        await this.#assert(round, hasFault ? restartUs : this.#item.settleUs);
        continue;
      }
      let judged = await this.#judge(order, round, hasFault ? restartUs : this.#item.settleUs);
      const isInDoubt = judged !== 'ended' && judged?.fit.deviations.length && !judged.experiment.retry;
      if (hasFault && isInDoubt) judged = await this.#judge(order, round, repairUs);
      if (!hasFault && isInDoubt && suspects.length === 0 && !this.#isExact)
        judged = await this.#judgeAgain(order, judged as Judged);
      if (judged === undefined) return false;
      this.#tried[hasFault ? 'faults' : 'collisions'] += 1;
      if (judged === 'ended') continue;
      const { seen, fit } = judged;
      this.#tried.struck = [
        ...(this.#tried.struck ?? []),
        ...callsOf(seen).flatMap(({ operation, fault }) => (fault ? [[operation.f, fault] as const] : [])),
      ];
      omissions.push(...fit.omissions);
      if (judged.experiment.retry) suspects.push(refusalSuspect(judged.experiment));
      else if (fit.deviations.length > 0) this.#suspect(judged);
      // What varies in the serial orders may still have to be the same on all replicas.
      else if (
        !hasFault &&
        (this.#isExhaustive || suspects.every(({ cause }) => cause.severity === 'warning'))
      )
        await noteAgreement(judged, this.#context, this.#tried);
      if (order.length === 2 && hasWaited(seen.calls[order[1]!]!, usualCalls)) break;
    }
    return true;
  }

  async #assert(round: Round, settleUs: number): Promise<void> {
    const experiment = { state: this.#item.state, round, probes: [], settleUs };
    const { failure } = await this.#context.lab.observe(experiment);
    this.#tried[round.some(isFaulty) ? 'faults' : 'collisions'] += 1;
    if (failure !== undefined)
      this.#tried.suspects.push({
        experiment,
        cause: assertionCause,
        culprit: undefined,
        mayFade: false,
        routine: [],
      });
  }

  #suspect(judged: Judged): void {
    const { suspects } = this.#tried;
    const suspect = suspectOf(judged, this.#context.lab);
    const alike = suspects.find(
      ({ culprit, cause }) =>
        culprit === suspect.culprit &&
        cause.severity === suspect.cause.severity &&
        cause.kind === suspect.cause.kind,
    );
    suspects.push({ ...suspect, cause: alike?.cause ?? suspect.cause });
  }

  /**
   * Time goes on between experiments, and a program may behave differently once a new minute or day has begun. If the same interleaving
   * agrees with new serial runs, the schedule was not the cause of the difference.
   */
  async #judgeAgain(order: Order, first: Judged): Promise<Judged | undefined> {
    const { round, settleUs } = first.experiment;
    if (!this.#comparisonAt(settleUs).isRepeatable) return undefined;
    this.#comparisons.delete(settleUs);
    const second = await this.#judge(order, round, settleUs);
    const interleaving = interleavingOf(first.seen);
    if (second === 'ended') return first;
    return second && (interleaving !== '' && interleaving === interleavingOf(second.seen) ? second : first);
  }

  /**
   * Undefined if the state turns out not to be restored. `ended` if the schedule violates another check, and the search is to go on. If a
   * serial order does that, there is nothing to compare with, and so the item is abandoned all the same.
   */
  async #judge(order: Order, round: Round, settleUs: number): Promise<Judged | 'ended' | undefined> {
    const { lab } = this.#context;
    const { state, probes } = this.#item;
    const experiment = { state, round, probes, settleUs };
    const playing = lab.observe(experiment);
    const played = await (this.#isExhaustive ? unlessAbandoned(playing) : playing);
    if (played === undefined) return 'ended';
    const seen = { ...played, calls: order.map((_, index) => played.calls[order.indexOf(index)]) };
    // A limit that the requests also reach one at a time may well last.
    const isLimited = [...this.#serial.values()].flatMap(callsOf).some(isTurnedAway);
    const move = isLimited ? undefined : retryAfter(experiment, played);
    const retried = move && (await lab.retry(move, [0], this.#item.settleUs));
    // A refusal is accepted, so it must not be due to a used-up rate limit. And a crash may have lost what no undo brings back.
    const isUsual = [...this.#serial.values()].some((each) => outlineOf(each) === outlineOf(seen));
    const isInDoubt = round.some(isFaulty) || (!isUsual && !callsOf(seen).every(hasSucceeded));
    if (
      isInDoubt &&
      !this.#isExact &&
      outlineOf(await lab.observe(this.#item, { order })) !== outlineOf(this.#serial.get(order)!)
    )
      return undefined;
    const refused =
      retried && isTurnedAway(retried.call) && (await endlessRefusalAfter(lab, experiment, move));
    if (refused === 'spoilt' && !this.#isExact) return undefined;
    const fit = await this.#comparisonAt(settleUs).judge(seen);
    return { experiment: typeof refused === 'object' ? refused : experiment, seen, fit };
  }
}

/** Who has made each access, in the order of time: one of the requests, or work in the background. */
const interleavingOf = (seen: Observed): string =>
  [...callsOf(seen).map(({ footprint }) => footprint), seen.background]
    .flatMap((footprint, index) => footprint.map(({ atUs }) => ({ atUs, index })))
    .sort((left, right) => left.atUs - right.atUs)
    .map(({ index }) => index)
    .join('');

function routineIn({ omissions, deviations }: Fit): string[] {
  const wrong = deviations.flatMap((each) =>
    each.part === 'data' ? (each.observed ?? each.serial)!.place : [],
  );
  return distinctBy(omissions.flatMap(({ reason, path }) => (reason === 'routine' ? path : []))).filter(
    (entry) => !wrong.some((place) => isIgnored(place, [entry])),
  );
}

const mayFade = ({ deviations }: Fit): boolean =>
  deviations.every((wrong) =>
    wrong.part === 'data'
      ? [wrong.observed, wrong.serial].some((change) => Object(change?.after).expires === true)
      : wrong.part === 'probes',
  );
