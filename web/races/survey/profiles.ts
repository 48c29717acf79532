/** Learns what a request reads and writes, whether it has any effect, and what it takes to undo it. */

import { isWorking } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import {
  changedBy,
  intersect,
  isSql,
  kindOfData,
  publishes,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { guessRoute } from '../../../sim/programs/requests.ts';
import type { ClientMove, Experiment } from '../experiment.ts';
import { sequenceOf } from '../experiment.ts';
import { leftoversOfError } from '../judge/leftovers.ts';
import {
  generalized,
  hasSteadyStep,
  leavesOf,
  type Mismatch,
  mismatches,
  scalarsIn,
} from '../judge/noise.ts';
import { resultOf } from '../judge/result.ts';
import { type InTurn, quietUs } from '../lab/bench.ts';
import { type Lab, unlessAbandoned } from '../lab/lab.ts';
import { forever, longerRetentionUs } from '../lab/retention.ts';
import { duplicateOf, type MoveSequence, Moves, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, comparedAccessesOf, hasSucceeded, rejectionCountOf } from '../observation.ts';
import { declaresBackground, finishesLater, type TestedSystem } from '../system.ts';
import { idleFieldsOf } from './idle-writes.ts';
import { commonLoads, isRemembered, kindOfLoad, loadsBeyond, loadsOf } from './loads.ts';
import { pollPeriodUsOf, reactionUsOf } from './polls.ts';
import { patternOf, Routine } from './routine.ts';

/** A state in which a request succeeds, and what it does there. */
export interface Situation {
  readonly walk: MoveSequence;
  readonly call: Call;
  /** The accesses of workers and webhooks, if the request goes on after its response. */
  readonly background: ReadWriteSet;
  /** The places that have changed, also through triggers and cascades. */
  readonly changed: readonly string[];
  /** The changed places in which rows were only added. */
  readonly appended: readonly string[];
  /** The places that the request changed only in the way that every request does, such as a session's last-used time. Not in `changed`. */
  readonly routine: readonly string[];
}

export interface RequestProfile {
  /** Where the request works: the simplest situation, and then those in which it takes another course or reaches a limit. */
  readonly situations: Situation[];
  /** Situations that use other values listed in the scenario, but in which the request behaves as in one of `situations`. */
  otherValues?: Situation[];
  /** Whether it has changed a store, called a mock, or changed a later response. */
  hasEffect: boolean;
  /** Whether it has made fewer accesses when it was repeated, or none at all. */
  readonly seemsCached: boolean;
  /** For a read: the second call when it is sent twice in a row to the same machine. */
  repeated?: Call | undefined;
  /**
   * For a read: whether its answer is cached in memory. That is, the repeated call makes no accesses, or makes fewer without consulting a
   * cache in a store.
   */
  isRemembered?: boolean;
  /** For a read: whether it is remembered, or loads nothing but what most requests do, such as their session. */
  mayUseMemory?: boolean;
  /** For a write that only stores what is there already: the fields whose values make it so. */
  readonly idleFields?: readonly string[];
  /** Whether it goes on after its response. */
  isLate: boolean;
  /** The names of the reads whose answers it has changed. */
  readonly shownBy: readonly string[];
  /** The places that reads have looked at after it, which may include the files that it has created. */
  readonly readAfterwards?: readonly string[];
  /**
   * Whether the request updates a counter in memory: some number changed by the same step on each repetition, despite rolled-back stores.
   */
  readonly countsInMemory: boolean;
  /** Set if it was sent only once, so that nothing is known about what it leaves in memory. */
  readonly isTentative?: true;
  /** Whether a few repetitions have brought it to a limit. */
  isLimited?: boolean;
  /** Set if the request still succeeded on its last repetition. Holds that situation, and a function that appends another repetition. */
  repeatable?: { readonly situation: Situation; next(walk: MoveSequence): MoveSequence } | undefined;
}

/** How long a system is watched for what it changes without any request. */
const idleUs = 31_000_000;
/** A little longer than the period of a worker that runs every five minutes. */
const slowPollUs = 310_000_000;
/** The most reads that look for what a write has left in memory. */
const probesMax = 8;
const alone = { order: [0] };

export class Profiler {
  readonly profiles = new Map<string, RequestProfile>();
  /** The places that change without any request, such as the heartbeat of a worker. */
  ambient: readonly string[] = [];
  readonly lab: Lab;
  readonly system: TestedSystem;
  /** The reads that programs answer from their memory once they have looked the answer up. */
  readonly cachedReads = new Set<string>();
  /** The requests that never succeed. For these, an attempt that writes data and then fails is profiled as if it had succeeded. */
  readonly failing = new Set<string>();
  /** The first attempt of each request and behaviour that has ended with an error after a write. */
  readonly #errors = new Map<string, { readonly walk: MoveSequence; readonly seen: Observed }>();
  /** The requests that `tryOnce` saw rejected even after a fresh start, so an expired session is not the cause. */
  readonly #rejected = new Set<string>();
  /** What has led to the first situation of each profile. */
  readonly #observations = new WeakMap<RequestProfile, Observed>();
  #idleTasks = new Set<string>();
  /** What workers look at while the system is idle. */
  #polled: readonly string[] = [];
  #idle: Observed | undefined;
  /** The situations whose work may only go on after the scenario's `recovery` time, each with the period of its worker. */
  readonly #slow = new Map<Situation, number>();
  #routine = new Routine();

  constructor(system: TestedSystem, lab: Lab) {
    this.system = system;
    this.lab = lab;
  }

  async watchIdle(): Promise<void> {
    const watch = (settleUs: number) => unlessAbandoned(this.lab.observe(sequenceOf([], settleUs)));
    const first = await watch(this.system.scenario.recoveryUs);
    const idle = first?.background.length ? await watch(idleUs) : undefined;
    this.#idle = idle;
    this.ambient = [...new Set(idle?.changes.map(({ place }) => place))];
    this.#polled = [readBy, writtenBy].flatMap((placesOf) => placesOf(idle?.background ?? []));
    this.#idleTasks = new Set([
      'background',
      ...(idle?.background ?? []).map(({ task }) => guessRoute(task)),
    ]);
  }

  /** The places written by requests that do not come from clients, such as webhooks. Requests that also arrive while idle are ignored. */
  writtenByWebhooks({ background }: Pick<Observed, 'background'>): string[] {
    return writtenBy(background.filter(({ task }) => !this.#idleTasks.has(guessRoute(task))));
  }

  /** Whether a request goes on after its response, has another program change something, or changes data that a worker watches. */
  startsWork(situation: Situation, isReplicated = false): boolean {
    const { background, changed } = situation;
    const { readWriteSet, operation } = situation.call;
    const { machines } = this.system.scenario;
    const callsProgram = writtenBy(readWriteSet.filter(({ store }) => store === 'call')).some(
      (host) => machines[this.lab.entries.get(host)!]?.kind === 'program',
    );
    const isWatched = intersect(changed, this.#polled) && readWriteSet.filter(publishes).length > 1;
    const beginsLater = (readWriteSet.find(publishes)?.atUs ?? 0) > operation.returnUs! + quietUs;
    const goesOn =
      beginsLater ||
      this.#slow.has(situation) ||
      declaresBackground(this.system, operation) ||
      changedBy(background).some((place) => !this.ambient.includes(place));
    return (
      entriesOf(machines, 'protocol').length === 0 && (goesOn || callsProgram || isWatched || isReplicated)
    );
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
    this.#polled = distinctBy([...this.#polled, ...readBy(idle.background), ...writtenBy(idle.background)]);
    const usual = changedBy(idle.background).map(kindOfData);
    for (const situation of candidates) {
      const periodUs = pollPeriodUsOf(situation.changed, idle);
      if (!Number.isFinite(periodUs)) continue;
      const experiment = this.experimentOfLast(situation.walk);
      const seen = await unlessAbandoned(
        this.lab.observe({ ...experiment, settleUs: slowPollUs }, alone, 'cold'),
      );
      if (changedBy(seen?.background ?? []).some((place) => !usual.includes(kindOfData(place))))
        this.#slow.set(situation, Math.ceil(periodUs));
    }
  }

  /**
   * The request sequences whose last request changed data but returned an error. `routine` lists the places whose changes are to be
   * ignored, such as audit logs.
   */
  get failedWrites(): { readonly walk: MoveSequence; readonly routine: readonly string[] }[] {
    return [...this.#errors.values()].flatMap(({ walk, seen }) => {
      const routine = [...Routine.forLeftovers(this.reads).placesIn(seen), ...this.#auditLogsIn(seen)];
      return leftoversOfError(seen, [...this.system.ignore, ...routine]).length > 0 ? { walk, routine } : [];
    });
  }

  /**
   * The changed tables that look like audit logs: most successful writes (at least two) append to them, and no successful write reads them.
   */
  #auditLogsIn({ changes }: Observed): string[] {
    const writes = [...this.profiles.values()]
      .map(({ situations }) => situations[0]!)
      .filter(({ call }) => !call.isRead && hasSucceeded(call));
    const read = readBy(writes.flatMap(({ call }) => call.readWriteSet));
    const isLog = (place: string) =>
      writes.filter(({ appended }) => appended.includes(place)).length > Math.max(1, writes.length / 2);
    return distinctBy(changes.map(({ place }) => place)).filter(
      (place) => isLog(place) && !read.includes(place),
    );
  }

  /** An observation of each read that has a profile. */
  get reads(): Observed[] {
    return [...this.profiles.values()].flatMap((profile) =>
      profile.situations[0]!.call.isRead ? this.#observations.get(profile)! : [],
    );
  }

  /**
   * Learns from the reads so far what is done for every request, and takes that out of the first situation of each profile.
   * @param areWritesKnown whether the writes have been tried, so that they can tell which reads are writes in disguise
   */
  learnRoutine(areWritesKnown = true): void {
    const { reads } = this;
    const all = [...this.profiles.values()].map((profile) => this.#observations.get(profile)!);
    const writes = all.filter((seen) => !reads.includes(seen));
    this.#routine = areWritesKnown ? Routine.given(reads, writes) : new Routine(reads);
    for (const [f, profile] of this.profiles) {
      const [{ walk, changed }] = profile.situations as [Situation];
      const situation = this.#situationOf(walk, this.#observations.get(profile)!, profile.isLate)!;
      profile.situations[0] = situation;
      if (changed.length > 0 && situation.changed.length === 0)
        profile.hasEffect = profile.shownBy.length > 0 || this.lab.retentionsUs.has(f);
      else if (situation.call.isRead && situation.changed.length > changed.length) profile.hasEffect = true;
    }
  }

  /** How long to wait after some moves. */
  settleUsOf(moves: MoveSequence): number {
    const late = moves.flatMap(({ f }) => this.profiles.get(f) ?? []).filter(({ isLate }) => isLate);
    const periodsUs = late.flatMap(({ situations }) => situations.map((each) => this.#slow.get(each) ?? 0));
    return late.length > 0 ? this.system.scenario.recoveryUs + Math.max(...periodsUs) : 0;
  }

  experimentOf(state: MoveSequence, round: MoveSequence, probes: MoveSequence = []): Experiment {
    const rested = (move: ClientMove) =>
      this.settleUsOf([move]) > 0 ? { ...move, restUs: this.settleUsOf([move]) } : move;
    return sequenceOf([...state.map((move) => [rested(move)]), round], this.settleUsOf(round), probes);
  }

  /** The experiment that sends the last move of a walk, in the state that the others leave. */
  experimentOfLast(walk: MoveSequence, probes?: MoveSequence): Experiment {
    return this.experimentOf(walk.slice(0, -1), walk.slice(-1), probes);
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
      hasEffect: !situation.call.isRead,
      isTentative: true,
      isLate,
      ...{ seemsCached: false, shownBy: [], countsInMemory: false },
    };
    this.#observations.set(profile, seen!);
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
      intersect(changed, this.#polled) ||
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
      hasEffect: situation.changed.length + shownBy.length > 0 && idleFields === undefined,
      ...(idleFields && { idleFields }),
      seemsCached: again.calls[0]!.readWriteSet.length < Math.max(1, call.readWriteSet.length),
      isLate,
      shownBy,
      readAfterwards: readBy(probed.probes.flatMap(({ readWriteSet }) => readWriteSet)),
      countsInMemory: (bystanders.length > 0 || !call.isRead) && hasSteadyStep(results),
    };
    this.#observations.set(profile, first);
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
    if (key && !this.#errors.has(key)) this.#errors.set(key, { walk, seen });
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

/** The moves that lead to a situation. */
export const stateOf = ({ walk }: Situation): MoveSequence => walk.slice(0, -1);

/** The kinds of data that a request uses. A table that it only appends to, as to a log, is not among those that it depends on. */
export function dataOf({ call, background, changed, appended, routine }: Situation) {
  const readWriteSet = [...call.readWriteSet, ...background];
  const written = [...writtenBy(readWriteSet), ...changed].filter((place) => !routine.includes(place));
  const isLog = (place: string) =>
    appended.includes(place) &&
    readWriteSet.every((access) => isSql(access) || !access.writes.includes(place));
  const ids = scalarsIn([call.sent, call.captured]).filter(({ length }) => length > 3);
  const keys = readWriteSet
    .filter((access) => !isSql(access))
    .flatMap(({ reads, writes }) => [...reads, ...writes]);
  // Mask ids wherever they occur in a key, so that keys match across situations that use different resources.
  const general = (place: string) =>
    keys.includes(place) ? ids.reduce((rest, id) => rest.replace(id, '0'), place) : place;
  const kinds = (places: readonly string[]) => [
    ...new Set([...places, ...places.map(general)].map(kindOfData)),
  ];
  // Match routine keys by pattern rather than by kind. If all keys share a prefix they are all of one kind, and a rate-limit key would make
  // every request depend on every other.
  const routineKeys = routine.filter((place) => keys.includes(place));
  const unlocked = call.readWriteSet.filter(
    ({ writes, syntax }) => writes.length === 0 && !syntax?.takesLock,
  );
  return {
    writes: [...kinds(written), ...written.filter((place) => keys.includes(place)).map(patternOf)],
    dependsOn: [
      ...kinds([
        ...readBy(readWriteSet).filter((place) => !routineKeys.includes(place)),
        ...written.filter((place) => !isLog(place)),
      ]),
      ...routineKeys.map(patternOf),
    ],
    /** What it reads without a lock. */
    peeksAt: kinds(readBy(unlocked)),
  };
}

export type UsedData = ReturnType<typeof dataOf>;

export const affects = (writer: UsedData, other: UsedData): boolean =>
  intersect(writer.writes, other.dependsOn);

/** A key for comparing behaviour. It is the same whenever a request runs the same kinds of statements and gets the same kind of answer. */
export function courseOf({ call, appended }: Pick<Situation, 'call' | 'appended'>): string {
  const statements = comparedAccessesOf(call).map((access) =>
    isSql(access) ? [access.reads, access.writes].join(' ') : access.store,
  );
  const tables = writtenBy(comparedAccessesOf(call).filter(isSql));
  const flags = leavesOf(call.operation.output).filter(
    ({ field, value }) => typeof value === 'boolean' && !field.includes('*'),
  );
  return JSON.stringify([
    behaviourOf(call),
    [...new Set(statements)].sort(),
    appended.filter((place) => tables.includes(place)),
    flags,
  ]);
}
