/**
 * Sends the scenario's requests one at a time, to find their *situations*: the states in which they succeed. A *walk* is a sequence of
 * requests that ends with the one in question. A *profile* records what a request does, and a *tentative* one comes from a single
 * attempt.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { entriesOf } from '../../../sim/engine/scenario/machines/spec.ts';
import { intersect, isSql, readBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ListedRequest } from '../../../sim/http/serial-support.ts';
import { burstOf } from '../judge/copies.ts';
import type { InTurn } from '../lab/bench.ts';
import { unlessAbandoned } from '../lab/lab.ts';
import { type MoveSequence, type Moves, refersTo, valuesOf } from '../moves.ts';
import { behaviourOf, callsOf, isTurnedAway } from '../observation.ts';
import { PreconditionSearch, prerequisitesOf, refusalIn } from './preconditions.ts';
import type { Profiler } from './profiler.ts';
import { affects, courseOf, dataOf, type RequestProfile, type Situation } from './profiles.ts';
import { repetitionsOf } from './repetitions.ts';

/**
 * How many walks to try for a request that is refused, for one that succeeds without a visible effect, and in the quick search of `reach`.
 */
const attemptsMax = { refused: 60, idle: 8, likely: 12 };
/** How many of the requests that can supply a variable are tried by `reach`. */
const producersMax = 3;
/** The number of variants of a request that are repeated until something runs out. */
const variantsMax = 8;
/** A request is repeated this often in search of the last item in stock, or the end of a quota. `limits.ts` goes on from there. */
const repeatsMax = 12;
/** How many other writes are tried before a request, to see whether they make it behave differently. */
const neighboursMax = 8;
const situationsMax = 5;

export class RequestSurvey {
  readonly #profiler: Profiler;
  readonly #moves: Moves;
  readonly #requests: readonly ListedRequest[];
  readonly #preconditions: PreconditionSearch;
  readonly #tried = new Set<string>();
  /** The writes that have stored what was there already. */
  readonly #idle = new Set<string>();
  readonly #deepened = new Set<string>();
  #isRough = false;

  constructor(profiler: Profiler, moves: Moves) {
    this.#profiler = profiler;
    this.#moves = moves;
    this.#requests = profiler.system.support.requests;
    const refusalOf = (name: string) => refusalIn(profiler.lab.lastReadWriteSetOf(name));
    this.#preconditions = new PreconditionSearch(
      { requests: this.#requests, profiles: profiler.profiles, refusalOf },
      moves,
    );
  }

  /**
   * Finds the first situation of each request. What one request needs may only be known once another has worked.
   * @param isRough whether tentative profiles are enough
   */
  async introduce(isRough: boolean): Promise<void> {
    this.#isRough = isRough;
    const { profiles, lab } = this.#profiler;
    const missing = () => this.#requests.filter(({ name }) => !profiles.has(name));
    // Reads come as early as they can, since they show what is done for every request, and which answers come from a cache.
    const introduceReads = async (isReady: (read: ListedRequest) => boolean) => {
      const count = profiles.size;
      for (const read of missing()
        .filter(({ isRead }) => isRead)
        .filter(isReady))
        await this.#introduce(read, 1);
      if (profiles.size > count) this.#profiler.learnRoutine(false);
    };
    await introduceReads(() => true);
    for (let count = -1; count !== profiles.size;) {
      count = profiles.size;
      for (const request of missing()) {
        if (!profiles.has(request.name)) await this.#introduce(request, attemptsMax.refused);
        if (profiles.has(request.name))
          await introduceReads(({ variables }) => variables.some(({ name }) => name in request.captures));
      }
      if (count !== profiles.size || !missing().some(({ isChosen }) => isChosen)) continue;
      // The attempts themselves may have used up a login or a rate limit.
      lab.noteLastingEffects();
      this.#tried.clear();
      for (const request of missing()) await this.#introduce(request, 2);
    }
    this.#profiler.learnRoutine();
    for (const request of missing()) await this.#introduceFailing(request);
  }

  /** Profiles a request that never succeeds, but commits data before it fails. Such a request can still race with others. */
  async #introduceFailing({ name }: ListedRequest): Promise<void> {
    const profiler = this.#profiler;
    const walk = profiler.failedWrites.find((failed) => failed.walk.at(-1)!.f === name)?.walk;
    if (walk === undefined) return;
    profiler.failing.add(name);
    const profile = await (this.#isRough ? profiler.tryOnce(walk) : profiler.profile(walk, []));
    if (profile !== undefined) profiler.profiles.set(name, profile);
  }

  /**
   * Makes a tentative profile of one request, after the requests that its flow and its variables depend on. Each call only tries the likeliest untried walks.
   * @param dependents the requests that are waiting for this one
   * @returns undefined if it has not worked
   */
  async reach(
    request: ListedRequest,
    dependents: readonly ListedRequest[] = [],
  ): Promise<Situation | undefined> {
    const known = ({ name }: ListedRequest) => this.#profiler.profiles.get(name)?.situations[0];
    if (known(request) || dependents.includes(request)) return known(request);
    this.#isRough = true;
    const needs = prerequisitesOf(request, this.#requests).map((choices) => choices.slice(0, producersMax));
    for (const choices of needs)
      for (const other of choices)
        if (!choices.some(known)) await this.reach(other, [...dependents, request]);
    await this.#introduce(request, request.isRead ? 1 : attemptsMax.likely);
    return known(request);
  }

  /** Replaces the tentative profiles of the selected requests with full ones, and then those of the requests that they may meet or need. */
  async focus(): Promise<void> {
    const { profiles, lab } = this.#profiler;
    this.#isRough = false;
    // Force a fresh start, since a tentative profile does not check what requests leave in the programs' memory.
    lab.noteLastingEffects();
    const selected = this.#requests.filter(({ isSelected }) => isSelected);
    await this.#redo(selected);
    await this.deepen();
    const situations = selected.flatMap(({ name }) => profiles.get(name)?.situations ?? []);
    const usesMemory = situations.some(
      ({ walk, call }) => lab.retentionUsOf(walk.slice(-1)) > 0 || call.readWriteSet.length === 0,
    );
    const used = situations.map(dataOf);
    const shownBy = selected.flatMap(({ name }) => profiles.get(name)?.shownBy ?? []);
    const mayMeet = ({ name }: ListedRequest) => {
      const other = profiles.get(name)?.situations[0];
      if (other === undefined) return false;
      const data = dataOf(other);
      return (
        usesMemory ||
        shownBy.includes(name) ||
        used.some((mine) => affects(mine, data) || affects(data, mine))
      );
    };
    await this.#redo(this.#requests.filter(mayMeet));
  }

  /** Profiles the requests that only have tentative profiles, after those that prepare their states. */
  async #redo(requests: readonly ListedRequest[]): Promise<void> {
    const { profiles } = this.#profiler;
    const readsFirst = requests.toSorted((left, right) => Number(right.isRead) - Number(left.isRead));
    for (const { f } of readsFirst.flatMap(({ name }) => this.#preconditions.walkOf(name) ?? [])) {
      const tryOnce = profiles.get(f)!;
      if (!tryOnce.isTentative) continue;
      const request = this.#moves.requestOf({ f });
      this.#tried.clear();
      await this.#introduce(request, attemptsMax.refused);
      if (Object.keys(request.captures).length > 0) profiles.get(f)!.hasEffect ||= tryOnce.hasEffect;
    }
    this.#profiler.learnRoutine();
  }

  async #introduce(request: ListedRequest, attempts: number): Promise<void> {
    const { profiles, system } = this.#profiler;
    system.announce(`learning what ${request.name} does`);
    let idle: RequestProfile | undefined;
    let left = attempts;
    for (const walk of this.#preconditions.walksTo(request, () => this.#idle.has(request.name))) {
      if (this.#tried.has(JSON.stringify(walk))) continue;
      if (left-- === 0) break;
      this.#tried.add(JSON.stringify(walk));
      if (this.#isRough) {
        const tryOnce = await this.#profiler.tryOnce(walk);
        if (tryOnce === undefined) continue;
        return this.#keep(request, tryOnce);
      }
      // Without a database, nothing but the answers of other reads can show that a read has changed something.
      const mayWrite = !request.isRead || entriesOf(system.scenario.machines, 'service').length === 0;
      const probes = mayWrite ? this.#moves.probes(walk.slice(0, -1), walk.slice(-1), true) : [];
      const reads = probes.filter(({ f }) => f !== request.name);
      const isStored = (idle?.situations[0]?.call.readWriteSet.length ?? 0) > 0;
      if (isStored && !(await this.#profiler.attempt(walk)).situation?.changed.length) continue;
      const profile = await this.#profiler.profile(walk, reads);
      if (profile === undefined) continue;
      if (
        !profile.hasEffect &&
        idle === undefined &&
        (profile.idleFields === undefined || profile.situations[0]!.changed.length === 0) &&
        (!request.isRead || this.#profiler.lab.retentionUsOf(walk.slice(-1)) > 0)
      )
        profile.hasEffect = await this.#profiler.changesItsAnswer(walk);
      // Keep a request that captures values even without a visible effect: what it creates in memory often only shows when its id is used.
      if (profile.hasEffect || request.isRead || Object.keys(request.captures).length > 0)
        return this.#keep(request, profile);
      idle ??= profile;
      if (profile.idleFields) this.#idle.add(request.name);
      left = Math.min(left, attemptsMax.idle);
    }
    if (idle !== undefined) profiles.set(request.name, idle);
  }

  #keep({ name }: ListedRequest, profile: RequestProfile): void {
    const { profiles } = this.#profiler;
    profiles.set(name, profile);
    const { walk } = profile.situations[0]!;
    for (const move of walk)
      if (refersTo(walk.at(-1)!, move) && !this.#moves.requestOf(move).isRead)
        profiles.get(move.f)!.hasEffect = true;
  }

  /** Looks for more situations for the write named `only`, or by default for every write that has a full profile. */
  async deepen(only?: string): Promise<void> {
    const { profiles, lab, system } = this.#profiler;
    const writes = [...profiles].filter(([f, { hasEffect }]) => hasEffect || !system.support.isRead({ f }));
    const used = new Map(writes.map(([, { situations }]) => [situations[0]!, dataOf(situations[0]!)]));
    for (const [name, profile] of writes) {
      if ((only === undefined ? profile.isTentative : name !== only) || this.#deepened.has(name)) continue;
      this.#deepened.add(name);
      system.announce(`looking for other states for ${name}`);
      const [first] = profile.situations as [Situation];
      const mayMatter = (other: Situation) =>
        affects(used.get(other)!, used.get(first)!) ||
        (other.changed.length === 0 && first.changed.length === 0);
      const neighbours = [...used.keys()]
        .filter((other) => other !== first && mayMatter(other))
        .slice(0, neighboursMax);
      let found: Situation[] = [];
      await lab.untilRestored(first.walk.slice(-1), async () => {
        found = await this.#situationsNear(profile, neighbours);
        const { situation: control } = await this.#profiler.attempt(first.walk);
        return control !== undefined && behaviourOf(control.call) === behaviourOf(first.call);
      });
      profile.situations.push(
        ...found
          .slice(1)
          .filter((situation, at) => at + 1 < situationsMax || profile.otherValues!.includes(situation)),
      );
      profile.otherValues = profile.otherValues!.filter(
        (situation) => !profile.situations.includes(situation),
      );
      profile.hasEffect ||= found.length > 1;
      await this.#profiler.findLateWork(profile);
    }
  }

  /**
   * If no write has shown an effect, looks for writes that occupy a slot while they run. Such a write counts as having an effect if copies
   * of it are turned away in a burst, but not one at a time.
   */
  async findOccupants(burstSize: number): Promise<void> {
    const { profiles, lab, system } = this.#profiler;
    const writes = [...profiles].filter(([f]) => !system.support.isRead({ f }));
    const hasWorked = ([f, { hasEffect }]: (typeof writes)[number]) =>
      hasEffect || this.#moves.requestOf({ f }).declaresSuccess;
    for (const [, profile] of writes.some(hasWorked) || system.scenario.workload.clients < 2 ? [] : writes) {
      const { walk } = profile.situations[0]!;
      const round = burstOf(walk.at(-1)!, burstSize, this.#requests);
      const turnsAway = async (inTurn?: InTurn) => {
        const seen = await unlessAbandoned(
          lab.observe(
            { ...this.#profiler.experimentOf(walk.slice(0, -1), round), kind: 'burst' },
            inTurn,
            'cold',
          ),
        );
        return seen !== undefined && callsOf(seen).some(isTurnedAway);
      };
      profile.hasEffect = (await turnsAway()) && !(await turnsAway({ order: [...round.keys()] }));
    }
  }

  async #situationsNear(profile: RequestProfile, neighbours: readonly Situation[]): Promise<Situation[]> {
    const moves = this.#moves;
    const [first] = profile.situations as [Situation];
    const attempt = async (walk: MoveSequence) => {
      const { call, situation } = await this.#profiler.attempt(walk);
      const isIdle = situation?.changed.length === 0 && first.changed.length > 0;
      return { call, situation: isIdle ? undefined : situation };
    };
    const move = first.walk.at(-1)!;
    const others: Situation[] = [];
    /** The situations in which the request has used the last of something, such as the last item in stock. */
    const lasts: Situation[] = [];
    /** The kinds of refusal seen so far. A request may have several limits, such as the stock of an item and the quota of a user. */
    const refusals = new Set<string | undefined>();
    // All values of the built-in `{key}` are alike, so only the other variables change.
    const starts = this.#preconditions
      .withOtherValues(first.walk)
      .filter((walk) => valuesOf(walk.at(-1)!).key === valuesOf(move).key);
    profile.otherValues = [];
    for (const [place, start] of [first.walk, ...starts].entries()) {
      let latest = start === first.walk ? first : (await attempt(start)).situation;
      if (latest !== undefined && latest !== first) profile.otherValues.push(latest);
      const isSought = mayRunOut(first) && lasts.length === 0 && place < variantsMax;
      // The index of the kind of repetition that has worked last. Those before it have been refused, and are not tried again.
      let kind = 0;
      for (let count = 0; latest !== undefined; count += 1) {
        others.push(latest);
        if (count === (isSought ? repeatsMax : Number(start === first.walk))) break;
        const previous: Situation = latest;
        const walks = repetitionsOf(previous.walk, first, moves, start !== first.walk);
        const lastKind = kind;
        for (const walk of distinctBy(walks.slice(lastKind))) {
          kind = walks.indexOf(walk);
          const { call, situation } = await attempt(walk);
          latest = situation;
          if (latest !== undefined) break;
          const refusal = call && courseOf({ call, appended: [] });
          if (kind > lastKind || refusals.has(refusal)) continue;
          refusals.add(refusal);
          lasts.push(previous);
        }
        // A change in behaviour also marks a limit: the service may put the request on a waiting list, or refuse it with a successful
        // status.
        const hasTurned = latest === undefined || (count > 0 && courseOf(latest) !== courseOf(previous));
        if (hasTurned && isSought) lasts.push(previous);
      }
      if (start === first.walk) profile.repeatable = latest && { situation: latest, first, way: kind };
    }
    profile.isLimited = lasts.some(({ walk }) => walk.filter(({ f }) => f === move.f).length > 1);
    for (const neighbour of neighbours) {
      const state = moves.joined(first.walk.slice(0, -1), neighbour.walk);
      const { situation } = await attempt([...state, moves.placed(state, move)]);
      if (situation !== undefined) others.push(situation);
    }
    return [...new Set([first, ...lasts, ...distinctBy(others, courseOf)])];
  }
}

/**
 * Whether repeating a request may hit a limit, such as a stock or quota: it queries the data that it changes, or keeps data outside SQL.
 */
function mayRunOut({ call: { readWriteSet }, changed }: Situation): boolean {
  const queries = readWriteSet.filter(
    (access) => access.syntax?.command !== 'update' && access.syntax?.command !== 'delete',
  );
  return changed.length === 0 || !readWriteSet.every(isSql) || intersect(readBy(queries), changed);
}
