/** Learns what a request reads and writes, whether it has any effect, and what it takes to undo it. */

import { isWorking } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import {
  changedBy,
  intersect,
  kindOfData,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { guessRoute } from '../../../sim/programs/requests.ts';
import type { ClientMove, Experiment } from '../experiment.ts';
import { sequenceOf } from '../experiment.ts';
import { leftoversOfError } from '../judge/leftovers.ts';
import { generalized, hasSteadyStep, type Mismatch, mismatches } from '../judge/noise.ts';
import { resultOf } from '../judge/result.ts';
import { type InTurn, quietUs } from '../lab/bench.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import { forever, longerRetentionUs } from '../lab/retention.ts';
import { duplicateOf, type MoveSequence, Moves, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, hasSucceeded, rejectionCountOf } from '../observation.ts';
import { finishesLater, type TestedSystem } from '../system.ts';
import { idleFieldsOf } from './idle-writes.ts';
import { commonLoads, isRemembered, kindOfLoad, loadsBeyond, loadsOf } from './loads.ts';
import { pollPeriodUsOf, reactionUsOf } from './polls.ts';
import { ProfiledSystem } from './profiled-system.ts';
import { courseOf, type RequestProfile, type Situation, stateOf } from './profiles.ts';
import { Routine } from './routine.ts';

/** How long a system is watched for what it changes without any request. */
const idleUs = 31_000_000;
/** A little longer than the period of a worker that runs every five minutes. */
const slowPollUs = 310_000_000;
/** The most reads that look for what a write has left in memory. */
const probesMax = 8;
const alone = { order: [0] };

export class Profiler extends ProfiledSystem {
  readonly lab: Lab;
  /** The requests that never succeed. For these, an attempt that writes data and then fails is profiled as if it had succeeded. */
  readonly failing = new Set<string>();
  /** The requests that `tryOnce` saw rejected even after a fresh start, so an expired session is not the cause. */
  readonly #rejected = new Set<string>();
  #idle: Observed | undefined;
  #routine = new Routine();

  constructor(system: TestedSystem, lab: Lab) {
    super(system, lab, {
      profiles: new Map(),
      cachedReads: new Set(),
      errors: new Map(),
      slow: new Map(),
      ambient: [],
      polled: [],
      idleTasks: new Set(),
    });
    this.lab = lab;
  }

  async watchIdle(): Promise<void> {
    const watch = (settleUs: number) => unlessAbandoned(this.lab.observe(sequenceOf([], settleUs)));
    const first = await watch(this.system.scenario.recoveryUs);
    const idle = first?.background.length ? await watch(idleUs) : undefined;
    this.#idle = idle;
    this.facts.ambient = [...new Set(idle?.changes.map(({ place }) => place))];
    this.facts.polled = [readBy, writtenBy].flatMap((placesOf) => placesOf(idle?.background ?? []));
    this.facts.idleTasks = new Set([
      'background',
      ...(idle?.background ?? []).map(({ task }) => guessRoute(task)),
    ]);
  }

  /**
   * Looks for workers that poll less often than the scenario's `recovery` time, and for the writes that give them something to do.
   * @param hasFaults whether faults will be injected into background work. If not, only requests already known to finish late are checked
   */
  async findSlowWork(hasFaults: boolean): Promise<void> {
    const { recoveryUs } = this.system.scenario;
    const mayBeSlow = ({ call, background, changed }: Situation) =>
      pollPeriodUsOf(changed, this.#idle) > recoveryUs &&
      reactionUsOf(call, background, (place) => !this.ambient.includes(place)) > quietUs;
    const candidates = [...this.profiles.values()]
      .filter(({ isTentative }) => !isTentative)
      .flatMap(({ situations, isLate }) =>
        distinctBy(situations, courseOf).filter(
          (situation) =>
            situation.changed.length > 0 &&
            (isLate ? mayBeSlow(situation) : hasFaults && !this.startsWork(situation)),
        ),
      );
    const idle =
      candidates.length > 0 && (await unlessAbandoned(this.lab.observe(sequenceOf([], slowPollUs))));
    if (!idle) return;
    this.facts.polled = distinctBy([
      ...this.facts.polled,
      ...readBy(idle.background),
      ...writtenBy(idle.background),
    ]);
    const usual = changedBy(idle.background).map(kindOfData);
    for (const situation of candidates) {
      const periodUs = pollPeriodUsOf(situation.changed, idle);
      if (!Number.isFinite(periodUs)) continue;
      const experiment = this.experimentOfLast(situation.walk);
      const seen = await unlessAbandoned(
        this.lab.observe({ ...experiment, settleUs: slowPollUs }, alone, 'cold'),
      );
      if (changedBy(seen?.background ?? []).some((place) => !usual.includes(kindOfData(place))))
        this.facts.slow.set(situation, Math.ceil(periodUs));
    }
  }

  /**
   * Learns from the reads so far what is done for every request, and takes that out of the first situation of each profile.
   * @param areWritesKnown whether the writes have been tried, so that they can tell which reads are writes in disguise
   */
  learnRoutine(areWritesKnown = true): void {
    const { reads } = this;
    const all = [...this.profiles.values()].map((profile) => profile.observed);
    const writes = all.filter((seen) => !reads.includes(seen));
    this.#routine = areWritesKnown ? Routine.given(reads, writes) : new Routine(reads);
    for (const [f, profile] of this.profiles) {
      const [{ walk, changed }] = profile.situations as [Situation];
      const situation = this.#situationOf(walk, profile.observed, profile.isLate)!;
      profile.situations[0] = situation;
      if (changed.length > 0 && situation.changed.length === 0)
        profile.hasEffect = profile.shownBy.length > 0 || this.lab.retentionsUs.has(f);
      else if (situation.call.isRead && situation.changed.length > changed.length) profile.hasEffect = true;
    }
  }

  /**
   * Sends a sequence of requests and observes the last. `situation` is only set if that request succeeds and all its captures find a value.
   */
  async attempt(walk: MoveSequence): Promise<{ call?: Call | undefined; situation?: Situation | undefined }> {
    const seen = await unlessAbandoned(this.lab.observe(this.experimentOfLast(walk), alone, 'approximate'));
    return {
      call: seen?.calls[0],
      situation: seen && this.#situationOf(walk, seen, this.settleUsOf(walk.slice(-1)) > 0),
    };
  }

  /**
   * Like `attempt`, but also checks that the request can be rolled back: it must behave the same again, and reads must return what they did
   * before. If not, raises its *retention*, the time for which programs are assumed to remember it, until the check passes.
   */
  async profile(walk: MoveSequence, reads: MoveSequence): Promise<RequestProfile | undefined> {
    const { lab } = this;
    const { f } = walk.at(-1)!;
    const seemsCached = (read: ClientMove) => Number(this.profiles.get(read.f)?.seemsCached ?? true);
    let probes = reads.toSorted((left, right) => seemsCached(right) - seemsCached(left)).slice(0, probesMax);
    const shownBy: string[] = [];
    const setAside = async (names: ReadonlySet<string>) => {
      const cached = probes.filter((read) => names.has(read.f));
      const shown = cached.length > 0 && (await unlessAbandoned(this.#onlyEvicts(walk, cached)));
      if (!shown) return false;
      probes = probes.filter((read) => !cached.includes(read));
      shownBy.push(...shown);
      return true;
    };
    await setAside(this.cachedReads);
    let behaviour: string | undefined;
    for (;;) {
      const retentionUs = lab.retentionUsOf(walk.slice(-1));
      const result = await unlessAbandoned(this.#check(walk, probes, shownBy));
      if (result === undefined && behaviour === undefined) return undefined;
      behaviour ??= result!.behaviours[0];
      const isRepeatable = result?.behaviours.every((other) => other === behaviour);
      if (
        (isRepeatable && result!.stale.size === 0) ||
        (result ? lab.alwaysStartsFresh(walk.slice(-1)) : retentionUs === forever)
      )
        return result?.profile;
      // A cache may still show this write, and the next check would take that for its initial state.
      if (result?.stale.size !== 0) lab.noteLastingEffects();
      const mayOnlyEvict =
        isRepeatable && retentionUs === 0 && [...result!.stale].every((read) => this.#mayCache(read));
      if (!mayOnlyEvict || !(await setAside(result!.stale)))
        lab.noteRetention(f, longerRetentionUs(retentionUs));
    }
  }

  /** Like `profile`, from a single attempt. That is enough to tell which other requests a request may conflict with. */
  async tryOnce(walk: MoveSequence): Promise<RequestProfile | undefined> {
    const { lab, system } = this;
    const move = walk.at(-1)!;
    const settleUs = system.support.isRead(move) ? 0 : system.scenario.recoveryUs;
    const experiment = { ...this.experimentOfLast(walk), settleUs };
    const seen = await unlessAbandoned(this.#observeSignedIn(experiment));
    const isLate = seen !== undefined && this.#goesOnLater(move, seen);
    const situation = seen && this.#situationOf(walk, seen, isLate);
    if (situation === undefined) return undefined;
    if (this.#isInMemory(situation) && !situation.call.isRead) lab.noteRetention(move.f, forever);
    const profile: RequestProfile = {
      situations: [situation],
      observed: seen!,
      hasEffect: !situation.call.isRead,
      isTentative: true,
      isLate,
      ...{ seemsCached: false, shownBy: [], countsInMemory: false },
    };
    return profile;
  }

  /**
   * Runs an experiment, and retries from a fresh start if a request is rejected, since the session may have expired during earlier
   * tentative profiles.
   */
  async #observeSignedIn(experiment: Experiment): Promise<Observed> {
    const [{ f }, { isFresh }] = [experiment.round[0]!, this.lab];
    const first = await this.lab.observe(experiment, alone);
    if (rejectionCountOf(first) === 0 || this.#rejected.has(f)) return first;
    const seen = isFresh ? first : await this.lab.observe(experiment, alone, 'cold');
    if (rejectionCountOf(seen) > 0) this.#rejected.add(f);
    return seen;
  }

  /**
   * Looks for a situation in which a write starts background work, and marks the profile as late if there is one. A write may queue a job
   * only in certain states or with certain values, so its first situation may not show that.
   */
  async findLateWork(profile: RequestProfile): Promise<void> {
    const { situations, otherValues = [] } = profile;
    const [first, ...others] = situations as [Situation, ...Situation[]];
    const mayQueue = ({ changed }: Situation) =>
      intersect(changed, this.facts.polled) ||
      changed.some((place) => !first.changed.map(kindOfData).includes(kindOfData(place)));
    for (const known of profile.isLate ? [] : [...others, ...otherValues].filter(mayQueue)) {
      const { walk } = known;
      const experiment = this.experimentOfLast(walk);
      const settleUs = this.system.scenario.recoveryUs;
      const seen = await unlessAbandoned(this.lab.observe({ ...experiment, settleUs }, alone));
      const late = seen && this.#goesOnLater(walk.at(-1)!, seen) && this.#situationOf(walk, seen, true);
      if (!late) continue;
      situations[others.includes(known) ? situations.indexOf(known) : situations.length] = late;
      profile.isLate = true;
      return;
    }
  }

  #goesOnLater(move: ClientMove, seen: Observed): boolean {
    const { readWriteSet, operation } = seen.calls[0]!;
    return (
      finishesLater(this.system, move) ||
      readWriteSet.some(({ committedUs = 0 }) => committedUs > operation.returnUs! + quietUs) ||
      changedBy(seen.background).some(
        (place) =>
          (!this.ambient.includes(place) || this.writtenByWebhooks(seen).includes(place)) &&
          seen.changes.some((change) => change.place === place),
      )
    );
  }

  /**
   * Whether to assume that a request's effect is in memory: it changed no store, and the scenario has no database server. The assumption
   * costs little, since a fresh start is cheap without a database.
   */
  #isInMemory({ changed }: Situation): boolean {
    return changed.length === 0 && entriesOf(this.system.scenario.machines, 'service').length === 0;
  }

  /** Whether a listed read has used a store the first time, and less so when it was repeated. */
  #mayCache(f: string): boolean {
    const profile = this.profiles.get(f);
    return (
      this.system.support.requests.some(({ isChosen }) => isChosen) &&
      profile?.seemsCached === true &&
      profile.situations[0]!.call.readWriteSet.length > 0
    );
  }

  /**
   * Checks whether a write only evicts cache entries, so that nothing stays in memory unless a later read refills the cache. If so, the
   * retention is assigned to those reads, and experiments that only race writes need neither the reads nor the wait.
   * @returns the names of the reads whose answers the write changes, or undefined if the write itself leaves something in memory
   */
  async #onlyEvicts(walk: MoveSequence, probes: MoveSequence): Promise<string[] | undefined> {
    const { lab } = this;
    const experiment = this.experimentOfLast(walk, probes);
    const read = async (inTurn: InTurn, settleUs = experiment.settleUs) =>
      resultOf(await lab.observe({ ...experiment, settleUs }, inTurn), this.system).probes;
    try {
      let usual: unknown = await read({ order: [] });
      for (const repetition of [1, 2]) usual = generalized(usual, await read({ order: [], repetition }));
      const differing = async (...how: Parameters<typeof read>) =>
        mismatches(usual, await read(...how)).map(({ field }) => probes[Number(field[0])]!.f);
      await lab.observe({ ...experiment, probes: [] }, alone);
      if ((await differing({ order: [] })).length > 0) return undefined;
      const shownBy = await differing(alone);
      let stale = shownBy.filter((f) => !this.cachedReads.has(f));
      for (let us = longerRetentionUs(0); stale.length > 0; us = longerRetentionUs(us)) {
        for (const f of stale) lab.noteRetention(f, us);
        const still = us === forever ? [] : await differing({ order: [] }, us);
        stale = stale.filter((f) => still.includes(f));
      }
      for (const f of shownBy) this.cachedReads.add(f);
      return shownBy;
    } finally {
      lab.noteLastingEffects();
    }
  }

  /** @param alsoShownBy other reads, whose answers it is known to change */
  async #check(walk: MoveSequence, probes: MoveSequence, alsoShownBy: readonly string[]) {
    const { lab, system } = this;
    const { recoveryUs } = system.scenario;
    const move = walk.at(-1)!;
    const experiment = this.experimentOfLast(walk);
    const read = async (repetition: number, settleUs = 0) =>
      probes.length === 0
        ? {}
        : resultOf(await lab.observe({ ...experiment, probes, settleUs }, { order: [], repetition }), system)
            .probes;
    const before = await read(0);
    const first = await lab.observe(
      { ...experiment, settleUs: system.support.isRead(move) ? 0 : recoveryUs },
      alone,
    );
    const [call, isLate] = [first.calls[0]!, this.#goesOnLater(move, first)];
    const situation = this.#situationOf(walk, first, isLate);
    if (situation === undefined) return undefined;
    const isInMemory = this.#isInMemory(situation);
    if (isInMemory && !call.isRead) lab.noteRetention(move.f, forever);

    const settled = { ...experiment, settleUs: isLate ? recoveryUs : 0 };
    // An extra run makes the steps of clocks, sequences and counts of all requests uneven, so only a counter of this request looks regular.
    const bystanders = new Moves(system.support.requests, 1)
      .probes([], [], false)
      .filter(({ f }) => f !== move.f && this.profiles.has(f) && !this.cachedReads.has(f));
    if (!lab.alwaysStartsFresh([move]))
      await lab.observe({ ...experiment, probes: bystanders.slice(0, 1) }, { order: [], skipsIds: true });
    const slow = await lab.observe(settled, { ...alone, repetition: 1 });
    const again = await lab.observe(settled, alone);
    // Only the last repetition is followed by reads, since they may change data, too.
    const probed = await lab.observe({ ...settled, probes }, alone);
    const results = [first, slow, again, probed].map((seen) => resultOf(seen, system));
    const drifts = mismatches(results[1], results[2]).some(
      ({ serial, observed }) => serial !== undefined && observed !== undefined,
    );
    if (isInMemory && drifts) lab.noteRetention(move.f, forever);
    let usual: unknown = await read(1);
    const strays = (template: unknown) => mismatches(template, before).map(({ field }) => field.join());
    const isInDoubt = () => !lab.alwaysStartsFresh([move]) && strays(usual).length > 0;
    for (const repetition of [2, 3]) if (isInDoubt()) usual = generalized(usual, await read(repetition));
    if (isInDoubt()) {
      // A value such as "2 minutes ago" moves on with time, whereas one from a cache stays or goes back to what it was.
      const later = await read(0, longerRetentionUs(0));
      if (strays(usual).every((field) => strays(later).includes(field))) usual = generalized(usual, later);
    }
    const namesOf = (found: readonly Mismatch[]) => found.map(({ field }) => probes[Number(field[0])]!.f);
    const shownBy = [...namesOf(mismatches(generalized(usual, before), results[3]!.probes)), ...alsoShownBy];
    const reads = {
      answers: before,
      readWriteSet: this.reads.flatMap(({ calls }) => calls[0]!.readWriteSet),
      areChanged: shownBy.length > 0,
    };
    const mayBeIdle = !call.isRead && (situation.changed.length > 0 || shownBy.length === 0);
    const idleFields = mayBeIdle ? idleFieldsOf(situation, [first, slow], reads) : undefined;
    const profile: RequestProfile = {
      situations: [situation],
      observed: first,
      hasEffect: situation.changed.length + shownBy.length > 0 && idleFields === undefined,
      ...(idleFields && { idleFields }),
      seemsCached: again.calls[0]!.readWriteSet.length < Math.max(1, call.readWriteSet.length),
      isLate,
      shownBy,
      readAfterwards: readBy(probed.probes.flatMap(({ readWriteSet }) => readWriteSet)),
      countsInMemory: (bystanders.length > 0 || !call.isRead) && hasSteadyStep(results),
    };
    return {
      profile,
      behaviours: [first, slow, again].map(({ calls }) => behaviourOf(calls[0]!)),
      /** The reads that do not show what they did before. */
      stale: new Set(namesOf(mismatches(usual, before))),
    };
  }

  /** Sends each read twice in a row to one machine. Those that need the same state share an experiment. */
  async repeatReads(): Promise<void> {
    const reads = [...this.profiles.values()].filter(({ situations: [first], isTentative }) => {
      const { isRead, servedBy } = first!.call;
      return isRead && servedBy !== undefined && !isTentative;
    });
    const loading = reads.filter(({ situations }) => situations[0]!.call.readWriteSet.length > 0);
    for (const read of reads.filter((other) => !loading.includes(other)))
      read.repeated = read.situations[0]!.call;
    for (const group of Map.groupBy(loading, ({ situations }) =>
      JSON.stringify(stateOf(situations[0]!)),
    ).values()) {
      const round = group.flatMap(({ situations: [first] }, at) =>
        ['a', 'b'].map((suffix) =>
          withValues(duplicateOf(first!.walk.at(-1)!, `${suffix}${at}`), { replica: first!.call.servedBy }),
        ),
      );
      const experiment = this.experimentOf(stateOf(group[0]!.situations[0]!), round);
      const seen = await unlessAbandoned(this.lab.observe(experiment, { order: [...round.keys()] }));
      for (const [at, read] of group.entries()) {
        const repeated = seen?.calls[2 * at + 1];
        if (repeated === undefined || !hasSucceeded(repeated)) continue;
        read.repeated = repeated;
        if (loadsBeyond(read.situations[0]!.call, repeated).length > 0)
          read.repeated = (await unlessAbandoned(this.lab.hitInBurst(round[2 * at]!))) ?? repeated;
      }
    }
    const all = [...this.profiles.values()].map(
      ({ situations, repeated }) => repeated ?? situations[0]!.call,
    );
    const common = commonLoads(all);
    for (const read of reads.filter(({ repeated }) => repeated)) {
      read.isRemembered = isRemembered(read.situations[0]!.call, read.repeated!);
      read.mayUseMemory =
        read.isRemembered || loadsOf(read.repeated!).every((load) => common.includes(kindOfLoad(load)));
    }
  }

  /** Whether a request gets a different answer when it is sent for the second time in a row. */
  async changesItsAnswer(walk: MoveSequence): Promise<boolean> {
    const experiment = this.experimentOf(walk.slice(0, -1), [walk.at(-1)!, duplicateOf(walk.at(-1)!)]);
    const answerIn = async (order: number[], repetition: number) => {
      const seen = await unlessAbandoned(this.lab.observe(experiment, { order, repetition }));
      return seen && [behaviourOf(seen.calls[1]!), resultOf(seen, this.system).answers[1]];
    };
    const afterItself = await answerIn([0, 1], 0);
    let usual: unknown = await answerIn([1], 0);
    for (const repetition of [1, 2, 3])
      if (mismatches(usual, afterItself).length > 0)
        usual = generalized(usual, await answerIn([1], repetition));
    return mismatches(usual, afterItself).length > 0;
  }

  #situationOf(walk: MoveSequence, seen: Observed, isLate: boolean): Situation | undefined {
    const [[call], { changes, background }] = [seen.calls, seen];
    const { f } = walk.at(-1)!;
    const hasFailedLate = leftoversOfError(seen, this.system.ignore).length > 0;
    const key = hasFailedLate && `${f} ${behaviourOf(call!)}`;
    if (key && !this.facts.errors.has(key)) this.facts.errors.set(key, { walk, seen });
    if (hasFailedLate ? !this.failing.has(f) : !hasSucceeded(call!) || call!.captured?.includes(undefined))
      return undefined;
    const written = [...writtenBy(call!.readWriteSet), ...this.writtenByWebhooks(seen)];
    const routine = this.#routine.placesIn(seen);
    const telling = changes.filter(
      ({ place }) => !routine.includes(place) && (!this.ambient.includes(place) || written.includes(place)),
    );
    // Take the changed Redis keys from the accesses too, since a key that has already expired is missing from `changes`.
    const keys = changedBy(call!.readWriteSet.filter(({ store }) => store === 'redis')).filter(
      (key) => !routine.includes(key),
    );
    const changed = [...new Set([...telling.map(({ place }) => place), ...keys])];
    const { answer } = call!.operation;
    if (answer !== undefined && !call!.isRead && !hasFailedLate && !isWorking(answer, changed.length > 0))
      return undefined;
    const appended = changed.filter((place) =>
      telling.every((change) => change.place !== place || change.before === undefined),
    );
    return { walk, call: call!, background: isLate ? background : [], changed, appended, routine };
  }
}
