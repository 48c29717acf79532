/**
 * *Reference runs* record what a piece of *work* (a request and all that it triggers) does from a fresh start without faults. skerry then runs the
 * work with faults, and judges the end state against the usual one.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { distinctBy, getOrCreate } from '../../../sim/check/collections.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { noSuccess, passes } from '../../end-states.ts';
import type { ClientMove } from '../experiment.ts';
import { unscheduled } from '../experiment.ts';
import type { OtherRequests } from '../judge/difference.ts';
import { isAccessIgnored } from '../judge/result.ts';
import type { InTurn } from '../lab/bench.ts';
import type { Lab } from '../lab/lab.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { Moves, valuesOf } from '../moves.ts';
import { hasSucceeded, isUnserved, routeOf } from '../observation.ts';
import { courseOf } from '../survey/profiles.ts';
import type { TestedSystem } from '../system.ts';
import { type CountedState, showDifference, withUsualCounters } from './counters.ts';
import { withoutDrafts } from './drafts.ts';
import type { WorkEffect } from './effects.ts';
import { accessedPlaceOf, effectKeyOf, without } from './effects.ts';
import type { WorkEnding } from './findings.ts';
import type { IdleSystem } from './idle.ts';
import { leaseUsOn, watchIdle } from './idle.ts';
import type { WorkState } from './lens.ts';
import { Lens, lastArrival, outlineOf } from './lens.ts';
import { Masks } from './masks.ts';
import type { Redundancy } from './quorums.ts';
import { readBack, redundancyOf } from './read-back.ts';
import { awaitRest, ignoredRepetitionsMax } from './rest.ts';
import type { WorkStep } from './steps.ts';
import { changedIn, generalPlace, isActivity, isInBackground, isVisible, nameKeyOf } from './steps.ts';
import { variantKeyOf } from './variants.ts';
import type { ReferenceStates } from './verdicts.ts';
import { effectsKeyOf, isSumOfTwo, judgeState } from './verdicts.ts';
import type { FollowedWork, Following, RecoveryExperiment, WorkSoFar } from './work.ts';
import { followWork, lullUs, restUsOf } from './work.ts';

/** The maximum number of intermediate states that are recorded during the fault-free run. */
const stagesMax = 100;
/** After this time, the usual pools have closed their idle connections, so that the next run begins as the first one did. */
const poolIdleUs = 11_000_000;
/** A run in another world, with other ids, times and random numbers. */
const elsewhere: InTurn = { order: [0], repetition: 1, flipsCoins: true };

class KnownReferenceRuns extends Map<string, ReferenceRuns> {}
/** Caches what the system does when idle, keyed by how long it was watched. */
class IdleSystems extends Map<number, IdleSystem> {}

/** The reference runs of an experiment's first piece of work. They are only made once for a seed. */
export async function referenceRunsOf(
  experiment: RecoveryExperiment,
  system: TestedSystem,
  lab: Lab,
  others: OtherRequests,
): Promise<ReferenceRuns> {
  const { state, round, probes, settleUs, reads, variant } = experiment;
  const [byWork, idles] = [system.established.of(KnownReferenceRuns), system.established.of(IdleSystems)];
  const [move, restUs] = [unscheduled(round[0]!), restUsOf(system, round[0]!)];
  // Leave `cookiesFrom` out of the cache key: a run that confirms a finding sends the same request with this field added.
  const { cookiesFrom: _, ...values } = valuesOf(move);
  const key = JSON.stringify([state, move.client, move.f, Object.entries(values).sort()]);
  if (!byWork.has(key)) {
    if (!idles.has(restUs)) idles.set(restUs, await watchIdle(lab, restUs));
    const plain: RecoveryExperiment = {
      kind: 'recovery',
      state,
      round: [move],
      ...(variant && { variant }),
      probes,
      settleUs,
      reads,
      faults: [],
    };
    const reference = new ReferenceRuns(plain, idles.get(restUs)!, restUs, system);
    await reference.prepare(lab, others);
    byWork.set(key, reference);
  }
  return byWork.get(key)!;
}

interface Playing extends Omit<Following, 'wait'> {
  readonly isCold: boolean;
  readonly inTurn?: InTurn | undefined;
  readonly lookUs?: number;
}

/** What two pieces of work do without a fault. */
interface Pair {
  readonly usual: FollowedWork;
  readonly complete: ReferenceStates['complete'];
  /** Hides the values in which the two pieces differ. */
  readonly masks: Masks;
}

export class ReferenceRuns {
  /** One piece of work without a fault. */
  readonly plain: RecoveryExperiment;
  readonly idle: IdleSystem;
  readonly restUs: number;
  /** These four are set by `prepare`. */
  usual!: FollowedWork;
  lens!: Lens;
  redundancy!: Redundancy;
  #references!: ReferenceStates;
  /** The tables, keys and files whose contents read requests may show to clients. */
  #shown: readonly string[] = [];
  readonly #ignore: readonly string[];
  readonly #moves: Moves;
  /** For each counter that a fault has raised: whether a response shows it. */
  readonly #isCounterShown = new Map<string, boolean>();
  readonly #idleSignatures: Set<string>;
  readonly #endless = new Set<string>();
  /** The keys of the states after which nothing has happened for a whole `restUs`. */
  readonly #final = new Set<string>();
  /** The effects in all intermediate states of the fault-free run, and in its end state. */
  #stages: WorkEffect[] = [];
  /** The tables, keys and files that the fault-free run has changed by the time it goes quiet, including keys that expire later. */
  #usualPlaces: string[] = [];
  /** The distinct end states seen so far in runs with a single piece of work. */
  readonly #singles = new Map<string, WorkState>();
  #pair: Pair | undefined;
  /** For how long the idle system has been watched. */
  #idleUs: number;

  constructor(plain: RecoveryExperiment, idle: IdleSystem, restUs: number, system: TestedSystem) {
    [this.plain, this.idle, this.restUs, this.#ignore] = [plain, idle, restUs, system.ignore];
    this.#moves = new Moves(system.support.requests, system.scenario.workload.clients);
    this.#idleUs = restUs;
    this.#idleSignatures = new Set(idle.steps.map(({ signature }) => signature));
  }

  async prepare(lab: Lab, others: OtherRequests): Promise<void> {
    const { plain, idle, restUs } = this;
    const isBare = plain.state.length + plain.probes.length === 0 && !plain.reads?.length;
    const nothing: WorkSoFar = isBare
      ? { calls: [], changes: [], probes: [], steps: [], injections: [], recurring: [] }
      : await this.#play({ ...plain, round: [] }, lab, () => restUs, { isCold: true });
    // Recurring steps that were started by the preparatory requests (`state`) count as idle activity, not as part of this work.
    for (const { signature } of nothing.recurring) this.#idleSignatures.add(signature);
    const stages: Promise<readonly Change[]>[] = [];
    const onStep: Following['onStep'] = (step, bench) => {
      if (isVisible(step) && this.isWork(step) && stages.length < stagesMax)
        stages.push(
          bench
            .sleep(0)
            .then(() => bench.changes())
            .catch(() => []),
        );
    };
    const silenceUsIn = ({ changes }: WorkSoFar) => {
      this.#usualPlaces = changes.map(({ place, store }) => generalPlace(place, store));
      return restUs;
    };
    const usual = await this.#play(plain, lab, silenceUsIn, { isCold: true, onStep, notesCallers: true });
    this.usual = usual;
    this.#shown = others.shown ?? [];
    this.lens = new Lens({
      idle,
      usual,
      reads: [...nothing.probes, ...(nothing.readBack ?? [])],
      others,
      ignore: this.#ignore,
      entries: lab.entries,
    });
    await this.#learnValues(plain, usual, lab);
    for (const changes of await Promise.all(stages)) {
      const stage = { ...usual, changes, probes: [] };
      this.#stages.push(...this.lens.stateOf(stage).effects);
    }
    const [complete, { effects }] = [this.lens.stateOf(usual), this.lens.stateOf(nothing)];
    this.#stages.push(...complete.effects);
    this.#references = {
      complete: [complete],
      nothing: effects,
      isOnTheWay: (effect) => this.#isOnTheWay(effect),
      isSynchronous: this.workIn(usual).every(
        (step) => !step.changes || this.#isIgnored(step) || step.atUs <= usual.calls[0]!.operation.returnUs!,
      ),
    };
    for (const state of [complete, { ...complete, told: [noSuccess] }, { told: [noSuccess], effects }])
      this.#noteSingle(state);
    this.#noteEnd(usual);
    this.redundancy = await redundancyOf(this, lab);
  }

  /** Learns what two pieces of work do. Resolves with undefined if the second one does not succeed. */
  async pairUp({ round }: RecoveryExperiment, lab: Lab): Promise<FollowedWork | undefined> {
    if (this.#pair === undefined) {
      const both = { ...this.plain, round: round.map(unscheduled) };
      const usual = await this.follow(both, lab, true);
      const apart = await this.follow({ ...both, second: 'afterwards' }, lab, true);
      const masks = new Masks(lab.entries);
      const [first, ...others] = [apart, usual]
        .filter(({ calls }) => calls.every(hasSucceeded))
        .map((work) => this.lens.stateOf(work));
      if (first === undefined || usual.recurring.length + apart.recurring.length > 0) return undefined;
      masks.learn(this.#references.complete[0].effects, first.effects);
      this.#pair = { usual, complete: [first, ...others], masks };
    }
    return this.#pair.usual;
  }

  /**
   * Whether a step belongs to the work, rather than to the idle system. A write to ignored data only counts if it is made in the
   * background, or a worker polls that data.
   */
  isWork = (step: WorkStep): boolean => {
    if (step.access === undefined) return true;
    if (this.#idleSignatures.has(step.signature)) return false;
    return (
      !this.#isIgnored(step) ||
      isInBackground(step) ||
      changedIn(step.access).some((place) => this.idle.polled.has(place))
    );
  };

  /** Whether a step changes nothing but what the scenario ignores. */
  readonly #isIgnored = ({ access }: WorkStep): boolean =>
    access !== undefined && isAccessIgnored(access, this.#ignore, this.usual?.changes ?? this.idle.changes);

  workIn({ steps }: WorkSoFar): WorkStep[] {
    return steps.filter(this.isWork);
  }

  /**
   * Runs an experiment until the system is at rest, skipping the final wait if an earlier run has shown that nothing follows this state. It
   * still waits for leftover keys to expire, since the state does not show whether a timer is renewing them.
   */
  async follow(
    experiment: RecoveryExperiment,
    lab: Lab,
    isCold = false,
    isFinal = (progress: WorkSoFar) => this.isFinal(progress),
  ): Promise<FollowedWork> {
    const silenceUsIn = (progress: WorkSoFar) => {
      if (isFinal(progress)) return this.#expiryUsIn(progress);
      const places = experiment.faults.length > 0 ? progress.changes.map(({ place }) => place) : [];
      return this.restUs + leaseUsOn(places, this.idle);
    };
    const work = await this.#play(experiment, lab, silenceUsIn, { isCold });
    await this.#ruleOutIdleChanges(work, lab);
    if (!this.lens.masks.knows(this.lens.valuesIn(work))) await this.#learnValues(experiment, work, lab);
    await this.#examineCounters(experiment, work, lab);
    this.#noteEnd(work);
    return work;
  }

  /**
   * Like `follow`, but from a fresh start, and it waits even in a state that is known to be final. This reveals timers that are still
   * pending.
   */
  followPatiently(experiment: RecoveryExperiment, lab: Lab): Promise<FollowedWork> {
    return this.follow(experiment, lab, true, () => false);
  }

  /**
   * Checks whether the running system is still usable, by doing the work without a fault. `expired` means that the request was rejected, as
   * when sessions run out, and `damaged` that its effects differ from the usual ones.
   */
  async healthOf(lab: Lab): Promise<'good' | 'expired' | 'damaged'> {
    const { concerns } = lab;
    const known = concerns.length;
    const work = await this.#playLike(this.plain, this.usual, lab).finally(() => concerns.splice(known));
    if (answerOf(work.calls[0]!.operation) === 'rejected') return 'expired';
    return effectsKeyOf(this.lens.stateOf(work).effects) ===
      effectsKeyOf(this.#references.complete[0].effects)
      ? 'good'
      : 'damaged';
  }

  /**
   * Whether a fault-free run does anything worth injecting faults into. A refused request only counts if it changes data and also makes an
   * outgoing call or a background write, as a compensating action does.
   */
  hasWork(work: WorkSoFar): boolean {
    const [call, steps] = [work.calls[0]!, this.workIn(work)];
    const involvesOthers = steps.some(
      (step) => step.kind === 'call' || (step.changes && isInBackground(step)),
    );
    return (
      hasSucceeded(call) || (!isUnserved(call) && involvesOthers && steps.some(({ changes }) => changes))
    );
  }

  /** Sends some other requests in place of the usual one, and returns one for each further variant of the work. */
  async variantsAmong(moves: readonly ClientMove[], lab: Lab): Promise<ClientMove[]> {
    const first = this.plain.round[0]!;
    const keyOf = (work: WorkSoFar) => {
      const steps = this.workIn(work).filter((step) => isActivity(step) && !this.lens.isBookkeeping(step));
      return `${courseOf({ call: work.calls[0]!, appended: [] })} ${variantKeyOf(steps, [first, ...moves])}`;
    };
    const byKey = new Map<string | undefined, ClientMove>([[keyOf(this.usual), first]]);
    for (const move of moves) {
      const work = await unlessAbandoned(
        this.#play({ ...this.plain, round: [move] }, lab, () => this.restUs, { isCold: true }),
      );
      // Also keep a request whose run was ended by another check, so that the search of that variant reports the failure.
      if (work === undefined || this.hasWork(work)) getOrCreate(byKey, work && keyOf(work), () => move);
    }
    return [...byKey.values()].slice(1);
  }

  /** Whether a state has been seen to last. */
  isFinal(progress: WorkSoFar): boolean {
    return this.#final.has(this.#keyOf(progress));
  }

  /**
   * Judges the end state of a run. For two pieces of work, call `pairUp` first; the result is then undefined if each ended in a way that a
   * single piece can.
   */
  endingOf(work: WorkSoFar): WorkEnding | undefined {
    const { calls, recurring } = work;
    const pair = calls.length > 1 ? this.#pair! : undefined;
    const { state, counters } = this.#countersIn(work, (name) => this.#isCounterShown.get(name) === false);
    const references = pair
      ? {
          ...this.#references,
          complete: pair.complete,
          isOnTheWay: (effect: WorkEffect) => this.#isOnTheWay(effect, pair.masks),
        }
      : this.#references;
    const common = {
      route: routeOf(calls[0]!),
      state,
      usual: references.complete[0],
      recurring,
      variant: this.plain.variant,
    };
    if (recurring.length > 0) return { ...common, verdict: 'endless', telling: [] };
    const [first, last] = [calls[0]!, calls.at(-1)!];
    if (isUnserved(last) && last.operation.callUs! > first.operation.callUs! + this.restUs)
      return { ...common, verdict: 'closed', telling: [] };
    const judged = judgeState(state, references, this.#hasReacted(work));
    if (pair === undefined) this.#noteSingle(state);
    else if (judged.verdict === 'complete' || this.#isExplained(state, pair)) return undefined;
    const overruled = readBack({ ...common, ...judged }, work, this);
    const ending = overruled ?? { ...common, ...judged };
    if (
      !overruled &&
      ['partial', 'lost'].includes(judged.verdict) &&
      this.#onlyLeavesDrafts(ending, work, references)
    )
      return { ...ending, verdict: 'open', hasDrafts: true };
    const unqueued = ending.verdict === 'complete' ? this.lens.unqueuedIn(work) : [];
    if (unqueued.length === 0)
      return ending.verdict === 'complete' && counters.length > 0
        ? { ...ending, state: this.lens.stateOf(work), verdict: 'counted', counters }
        : ending;
    const usual = { ...common.usual, effects: [...common.usual.effects, ...unqueued] };
    return { ...common, usual, verdict: hasSucceeded(first) ? 'lost' : 'partial', telling: unqueued };
  }

  #countersIn(work: WorkSoFar, isWanted?: (counter: string) => boolean): CountedState {
    const state = this.lens.stateOf(work);
    const pair = work.calls.length > 1 ? this.#pair : undefined;
    if (work.injections.length === 0) return { state, counters: [] };
    const writesIn = ({ steps }: WorkSoFar, table: string) =>
      steps.filter(({ changes, access }) => changes && changedIn(access!).includes(table)).length;
    const extraWritesTo = (table: string) =>
      writesIn(work, table) - writesIn(pair?.usual ?? this.usual, table);
    return withUsualCounters(state, (pair ?? this.#references).complete[0], extraWritesTo, isWanted);
  }

  /** Finds out whether a response shows the counters that a fault has raised. For that, all reads follow the work, with and without the fault. */
  async #examineCounters(experiment: RecoveryExperiment, work: FollowedWork, lab: Lab): Promise<void> {
    const unknownIn = (run: WorkSoFar) =>
      this.#countersIn(run).counters.filter((name) => !this.#isCounterShown.has(name));
    if (work.recurring.length > 0 || unknownIn(work).length === 0) return;
    const { state, round } = experiment;
    const probes = this.#moves.probes([...state.flat(), ...round], round, true);
    const play = (faults: RecoveryExperiment['faults']) =>
      this.#play({ ...experiment, faults, probes }, lab, () => lullUs + 2 * this.activeUsOf(work), {
        isCold: true,
      });
    const [raised, usual] = [await play(experiment.faults), await play([])];
    const responsesIn = ({ calls, readBack = [] }: WorkSoFar) => [...calls, ...readBack];
    const isShown = showDifference(responsesIn(raised), responsesIn(usual), this.#ignore);
    for (const name of unknownIn(raised)) this.#isCounterShown.set(name, isShown);
    lab.noteLastingEffects();
  }

  /**
   * Whether the end state would pass if its drafts (intermediate files; see `drafts.ts`) were left out. Only the service's owner can tell
   * whether such files are harmless or block something.
   */
  #onlyLeavesDrafts(ending: WorkEnding, work: WorkSoFar, references: ReferenceStates): boolean {
    const changes = withoutDrafts(work.changes, this.usual.changes, this.#shown);
    const state = changes && this.lens.stateOf({ ...work, changes });
    const rest = state && { ...ending, state, ...judgeState(state, references, false) };
    return rest !== undefined && passes((readBack(rest, work, this) ?? rest).verdict);
  }

  #isExplained(state: WorkState, { masks, complete }: Pair): boolean {
    const general = ({ told, effects }: WorkState): WorkState => ({
      told,
      // Two pieces may write to one address, and either may be the last.
      effects: effects.map((effect) =>
        masks.apply({ ...effect, fields: effect.fields.filter((field) => field !== lastArrival) }),
      ),
    });
    const single = general(this.#references.complete[0]).effects;
    const shared = complete.flatMap((both) =>
      without([...single, ...single], general(both).effects, effectKeyOf),
    );
    const singles = [...this.#singles.values()];
    const repeats = (some: WorkState, references: ReferenceStates) =>
      judgeState(some, references, false).verdict === 'repeated';
    // Check for a repeated effect before masking, since the masks hide how much the two pieces have added to a shared number.
    if (
      repeats(state, { ...this.#references, complete }) &&
      !singles.some((each) => repeats(each, this.#references))
    )
      return false;
    return isSumOfTwo(general(state), singles.map(general), new Set(shared.map(effectKeyOf)));
  }

  /**
   * Whether an effect also occurs at some stage of the fault-free run. The masks are applied again, since more varying fields may have been
   * found after the stages were recorded.
   */
  #isOnTheWay(effect: WorkEffect, masks = this.lens.masks): boolean {
    const keyOf = (some: WorkEffect) => effectKeyOf(masks.apply(this.lens.masks.apply(some)));
    return this.#stages.some((stage) => stage.place === effect.place && keyOf(stage) === keyOf(effect));
  }

  #hasReacted(work: WorkSoFar): boolean {
    const usual = changingNamesIn(this.usual.steps);
    const places = this.#stages.map(accessedPlaceOf);
    return this.workIn(work).some(
      (step) =>
        step.changes &&
        !usual.has(nameKeyOf(step)) &&
        changedIn(step.access!).some((place) => places.includes(place)),
    );
  }

  #noteSingle(state: WorkState): void {
    getOrCreate(this.#singles, `${state.told} ${effectsKeyOf(state.effects)}`, () => state);
  }

  #noteEnd(work: WorkSoFar): void {
    for (const { signature } of work.recurring) this.#endless.add(signature);
    if (work.recurring.length === 0) this.#final.add(this.#keyOf(work));
  }

  /**
   * How long to wait for expiring keys that the fault-free run does not leave behind, such as an unreleased lock. The wait shows that
   * nothing renews them or reacts to their expiry. 0 if there are none.
   */
  #expiryUsIn(progress: WorkSoFar): number {
    const waitsUs = this.lens
      .expiringIn(progress)
      .filter(({ place, store }) => !this.#usualPlaces.includes(generalPlace(place, store)))
      // Add `lullUs` twice: once for the silence that has already passed, and once to watch what follows the expiry.
      .map(({ lifetimeMs }) => Math.ceil(1000 * lifetimeMs!) + 2 * lullUs);
    return Math.min(this.restUs, Math.max(0, ...waitsUs));
  }

  /**
   * The key of a state in `#final`, made of everything that decides whether more activity can follow. That includes the usual Redis writes
   * that are still missing, since an acknowledgement does not show in a stream's data.
   */
  #keyOf(progress: WorkSoFar): string {
    const taken = changingNamesIn(progress.steps);
    const missing = this.workIn(this.usual).filter(
      (step) => step.changes && step.access!.store === 'redis' && !taken.has(nameKeyOf(step)),
    );
    return JSON.stringify([
      effectsKeyOf(this.lens.stateOf(progress).effects),
      this.lens.bookkeepingIn(progress),
      distinctBy(missing.map(nameKeyOf)),
      callsInDoubt(progress),
    ]);
  }

  /** Watches the idle system for longer if a long recovery has changed unexpected data. The cause may be an hourly job that runs anyway. */
  async #ruleOutIdleChanges(work: FollowedWork, lab: Lab): Promise<void> {
    const [fromUs, toUs] = work.periodUs;
    const isStrange = ({ place }: WorkEffect) => this.#stages.every((stage) => stage.place !== place);
    // Skip work that began long after the system started: its end state will be reproduced from a fresh start first.
    if (fromUs > this.restUs || toUs < 1.2 * this.#idleUs || !this.lens.stateOf(work).effects.some(isStrange))
      return;
    this.#idleUs = toUs;
    const idle = await watchIdle(lab, toUs);
    this.lens.noteIdle(idle);
    for (const { signature } of idle.steps) this.#idleSignatures.add(signature);
  }

  /** Plays an experiment once more in another world, to see which of its values vary. */
  async #learnValues(experiment: RecoveryExperiment, work: FollowedWork, lab: Lab): Promise<void> {
    const again = await this.#playLike(experiment, work, lab, elsewhere);
    const [first, second] = [work, again].map((run) => [...changingNamesIn(this.workIn(run))].sort().join());
    this.lens.masks.learn(this.lens.valuesIn(work), this.lens.valuesIn(again), first === second);
  }

  /** Follows an experiment until it looks as an earlier run does, or has been silent for longer than that run ever was. */
  #playLike(
    experiment: RecoveryExperiment,
    model: FollowedWork,
    lab: Lab,
    inTurn?: InTurn,
  ): Promise<FollowedWork> {
    const outlinesIn = (progress: WorkSoFar) =>
      this.lens
        .valuesIn({ ...progress, calls: [] })
        .map(outlineOf)
        .sort()
        .join();
    const silenceUsIn = (progress: WorkSoFar) =>
      outlinesIn(progress) === outlinesIn(model) ? 0 : lullUs + 2 * this.activeUsOf(model);
    return this.#play(experiment, lab, silenceUsIn, {
      isCold: inTurn !== undefined,
      inTurn,
      lookUs: poolIdleUs,
    });
  }

  /** For how long some work has gone on after its faults. */
  activeUsOf(work: FollowedWork): number {
    const groups = Map.groupBy(this.workIn(work).filter(isActivity), ({ signature }) => signature);
    const lastSteps = [...groups.values()].map(
      (alike) => (this.#isIgnored(alike[0]!) ? alike.slice(0, ignoredRepetitionsMax) : alike).at(-1)!,
    );
    return Math.max(0, ...lastSteps.map(({ atUs }) => atUs - work.calmUs));
  }

  #play(
    experiment: RecoveryExperiment,
    lab: Lab,
    silenceUsIn: (progress: WorkSoFar) => number,
    { isCold, inTurn, lookUs = lullUs, ...hooks }: Playing,
  ): Promise<FollowedWork> {
    const rule = {
      isWork: this.isWork,
      isIgnored: this.#isIgnored,
      endless: this.#endless,
      restUs: this.restUs,
      lookUs,
      silenceUsIn,
    };
    const following: Following = { wait: (work) => awaitRest(work, rule), ...hooks };
    return lab.observeWith(
      (bench) => followWork(experiment, bench, following, inTurn),
      experiment,
      inTurn,
      isCold ? 'cold' : 'restored',
    );
  }
}

/** The calls that have taken effect although their caller saw them fail, and that it has not made again yet. A timer may still do so. */
function callsInDoubt({ injections, steps }: WorkSoFar): string[] {
  return injections.flatMap(({ fault }) => {
    const made = steps.filter(
      (step) => step.kind === 'call' && step.changes && nameKeyOf(step) === nameKeyOf(fault),
    );
    const isInDoubt =
      made.length === fault.nth &&
      fault.by !== 'caller-crash' &&
      (fault.when === 'after' || fault.by === 'timeout');
    // Keep delays apart from other faults in the key, since a caller without a timeout does not notice them.
    return isInDoubt ? `${nameKeyOf(fault)} ${fault.by === 'delay'}` : [];
  });
}

/** The names of the steps that change something. */
const changingNamesIn = (steps: readonly WorkStep[]): Set<string> =>
  new Set(steps.filter(({ changes }) => changes).map(nameKeyOf));
