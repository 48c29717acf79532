import { inBackground } from '../../building-blocks/background.ts';
import { answerOf } from '../../building-blocks/calls.ts';
import { type HostId, isCallError, Refused, TimedOut } from '../../host.ts';
import { nothingSeen } from '../conflicts/context.ts';
import {
  type Found,
  isSameState,
  type Seen,
  type Stamp,
  type State,
  writerOf,
} from '../conflicts/resolution.ts';
import { type Demands, demandsOf } from './consistency.ts';
import { type ServerContext, storeHere } from './context.ts';
import { mayKeepHints } from './handoff.ts';
import { type LeaderlessLevel, type Level, overlap } from './level.ts';
import type { Known } from './messages.ts';
import { type Poll, poll } from './poll.ts';
import { type Quorum, quorumsOf } from './regions.ts';
import type { Reported, Rounds } from './view.ts';

/**
 * Executes a client's operation: it asks all replicas of the key, and waits for as many answers as the consistency
 * level requires (*Dynamo*, §4.5). With reads that write back, and stamps based on a read, each key is a linearizable
 * register (Attiya, Bar-Noy & Dolev, *Sharing Memory Robustly in Message-Passing Systems*, JACM 1995; for several
 * writers: Lynch & Shvartsman, *Robust Emulation of Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts*, FTCS
 * 1997).
 *
 * Several coordinators may execute the same write, even late, because merging a state again has no effect. But no
 * server forwards a state after the request has timed out: by then, a tombstone that the server does not know may have
 * been forgotten.
 */
export class Coordinator {
  reported: Reported | null = null;
  readonly rounds: Rounds = { begun: 0, complete: null };
  readonly #node: ServerContext;
  /** By key: the number of stamps issued in this incarnation. */
  readonly #stamps = new Map<string, number>();
  #lastUs = 0;

  constructor(node: ServerContext) {
    this.#node = node;
  }

  /**
   * @param atLeast writes that the result must include
   * @throws Refused too few replicas answered, none of them had these writes, or the state that was found could not be written back
   */
  async get(key: string, level?: LeaderlessLevel, atLeast?: Seen): Promise<Found> {
    const { host, resolution, options, placement, statistics } = this.#node;
    const deadlineMs = this.#deadline();
    const demands = demandsOf(options, level);
    const { stage, answers, all } = await refusedOnFailure(
      this.#withCurrentMembers(async () => {
        const { stage } = placement;
        const { enough, all } = this.#readAll(key, demands.reads);
        const some = await enough;
        // All replicas were asked, whatever the level.
        return { stage, answers: this.#includes(key, some, atLeast) ? some : await all, all };
      }),
    );
    inBackground(host.clock, this.#repair(key, all, deadlineMs));
    if (!this.#includes(key, answers, atLeast)) throw new Refused('no replica that answers has this version');
    const state = this.#merged(answers);
    if (state === undefined) return { values: [], context: nothingSeen };
    if (this.#writesBack(key, demands)) {
      await refusedOnFailure(
        this.#ensureStored(key, state, async () => {
          const known = placement.stage === stage ? answers : noAnswers;
          const lacking = this.#lacking(state, known, this.#quorums(demands.writes, key));
          if (lacking.length === 0) return;
          statistics.writeBacks++;
          await this.#replicate(key, state, lacking, deadlineMs);
        }),
      );
    }
    const found = resolution.found(state);
    if (found.values.length > 1) statistics.siblingReads++;
    return found;
  }

  #includes(key: string, answers: ReadonlyMap<HostId, Known>, seen: Seen | undefined): boolean {
    if (seen === undefined) return true;
    const replicas = new Set(this.#node.placement.setsOf(key).flat()).size;
    const state = this.#merged(answers);
    if (state !== undefined) return this.#node.resolution.includes(state, seen);
    // If no replica has anything, the key was deleted, and they have forgotten that, too.
    return !this.#node.rules.isSloppy(this.#node.options) && answers.size === replicas;
  }

  /** If reads may miss writes anyway, writing back would not make them consistent. */
  #writesBack(key: string, demands: Demands): boolean {
    const writes = this.#quorums(demands.writes, key);
    const intersects = ({ nodes, needed }: Quorum, at: number) =>
      overlap(needed, writes[at]!.needed, nodes.length);
    return this.#node.rules.writesBack(demands) && this.#quorums(demands.reads, key).every(intersects);
  }

  /** What is missing until quorums have the state: so many of the servers that lack it. */
  #lacking(state: State, answers: ReadonlyMap<HostId, Known>, quorums: readonly Quorum[]): readonly Quorum[] {
    return quorums
      .map(({ nodes, needed }) => {
        const outdated = nodes.filter((node) => !hasState(answers.get(node), state));
        return { nodes: outdated, needed: needed - (nodes.length - outdated.length) };
      })
      .filter(({ needed }) => needed > 0);
  }

  /** @throws Refused too few replicas answered */
  async stamp(key: string, level?: LeaderlessLevel): Promise<Stamp> {
    const { host, table, resolution, rules, options } = this.#node;
    let time = 0;
    if (resolution.needsTime && rules.trustsClocks(options)) time = this.#wallUs();
    else if (resolution.needsTime) {
      const { stamps } = demandsOf(options, level);
      const answers = await refusedOnFailure(
        this.#withCurrentMembers(() => this.#readAll(key, stamps).enough),
      );
      for (const { state, floor } of answers.values()) {
        time = Math.max(time, floor + 1, state === null ? 0 : resolution.timeOf(state) + 1);
      }
    }
    const issued = (this.#stamps.get(key) ?? 0) + 1;
    this.#stamps.set(key, issued);
    const [incarnation, count] = rules.dotOf(table.incarnation, issued);
    return { time, writer: writerOf(host.id, incarnation), count };
  }

  /** @throws TimedOut too few replicas have stored the state so far */
  async write(key: string, state: State, level?: LeaderlessLevel): Promise<void> {
    const { writes } = demandsOf(this.#node.options, level);
    const deadlineMs = this.#deadline();
    await this.#ensureStored(key, state, () =>
      this.#replicate(key, state, this.#quorums(writes, key), deadlineMs),
    );
  }

  /** Runs the step that stores a state on quorums, and exposes that it has succeeded. */
  #ensureStored(key: string, state: State, step: () => Promise<void>): Promise<void> {
    const { placement, resolution } = this.#node;
    return this.#withCurrentMembers(async () => {
      const replicas = placement.setsOf(key);
      await step();
      if (resolution.needsTime) this.reported = { key, time: resolution.timeOf(state), replicas };
    });
  }

  /** Repeats a step that failed while the members changed, because servers refuse requests that rely on earlier ones. */
  async #withCurrentMembers<T>(step: () => Promise<T>): Promise<T> {
    const { placement } = this.#node;
    for (;;) {
      const { stage } = placement;
      try {
        return await step();
      } catch (error) {
        if (!isCallError(error) || placement.stage === stage) throw error;
      }
    }
  }

  /** Quorums of the replicas, or of both the old and the new ones while they are being replaced. */
  #quorums(level: Level, key: string): readonly Quorum[] {
    const { host, options, placement } = this.#node;
    return placement.setsOf(key).flatMap((replicas) => quorumsOf(level, replicas, host.id, options.regions));
  }

  #round<T>(quorums: readonly Quorum[], ask: (replica: HostId) => Promise<T>): Poll<T> {
    const [number, stage] = [++this.rounds.begun, this.#node.placement.stage];
    const round = poll(quorums, ask);
    const expose = (answers: ReadonlyMap<HostId, T>) => {
      this.rounds.complete = { number, stage, answered: [...answers.keys()] };
    };
    // The caller handles errors.
    round.enough.then(expose, () => {});
    return round;
  }

  #readAll(key: string, level: Level): Poll<Known> {
    return this.#round(this.#quorums(level, key), async (replica) => {
      const { host, rules, options, call } = this.#node;
      if (replica === host.id) return knownHere(this.#node, key);
      try {
        return await call(replica, 'read', { key });
      } catch (error) {
        if (!isCallError(error) || !rules.isSloppy(options)) throw error;
        return this.#anyFallback(key, replica, (fallback) => call(fallback, 'read', { key }));
      }
    });
  }

  /** Resolves when enough replicas have stored the state. The others also get it, or a hint. */
  async #replicate(key: string, state: State, quorums: readonly Quorum[], deadlineMs: number): Promise<void> {
    const { stage } = this.#node.placement;
    const { enough, all } = this.#round(quorums, (replica) =>
      this.#store(replica, key, state, stage, deadlineMs),
    );
    inBackground(this.#node.host.clock, all);
    await enough;
  }

  async #store(replica: HostId, key: string, state: State, stage: number, deadlineMs: number): Promise<void> {
    const { host, placement, table, rules, options, statistics, call } = this.#node;
    this.#assertInTime(deadlineMs);
    if (replica === host.id) {
      await storeHere(this.#node, key, state);
      if (placement.stage !== stage) throw new TimedOut('the members have changed');
      return;
    }
    try {
      if (host.buggify('skip a replica')) throw new TimedOut(`${replica} was skipped`);
      await call(replica, 'store', { key, state });
    } catch (error) {
      if (!isCallError(error)) throw error;
      this.#assertInTime(deadlineMs);
      if (rules.isSloppy(options)) {
        const hint = { target: replica, key, state };
        await this.#anyFallback(key, replica, (fallback) => call(fallback, 'hint', hint));
        statistics.sloppyWrites++;
        return;
      }
      if (options.hintedHandoff && mayKeepHints(this.#node)) await table.hint(replica, key, state);
      throw error;
    }
  }

  /** Asks one fallback after another. Each replica starts with a different one, so that two do not share it. */
  async #anyFallback<T>(key: string, replica: HostId, ask: (fallback: HostId) => Promise<T>): Promise<T> {
    const { placement } = this.#node;
    const fallbacks = placement.fallbacksOf(key);
    const first = placement.replicasOf(key).indexOf(replica);
    for (let tried = 0; tried < fallbacks.length; tried++) {
      try {
        return await ask(fallbacks[(first + tried) % fallbacks.length]!);
      } catch (error) {
        if (!isCallError(error)) throw error;
      }
    }
    throw new TimedOut(`no node stands in for ${replica}`);
  }

  /** Read repair (*Dynamo*, §5): when all replicas have answered, sends the merged state to outdated ones. */
  async #repair(key: string, all: Promise<ReadonlyMap<HostId, Known>>, deadlineMs: number): Promise<void> {
    const { rules, options, placement, statistics, host, send } = this.#node;
    const answers = await all;
    const state = this.#merged(answers);
    if (state === undefined || !rules.repairsReads(options) || this.#isLate(deadlineMs)) return;
    for (const [replica, known] of answers) {
      // The members may change while this server stores its own copy.
      if (hasState(known, state) || !placement.replicasOf(key).includes(replica)) continue;
      statistics.readRepairs++;
      if (replica === host.id) await answerOf(storeHere(this.#node, key, state));
      else send(replica, 'store', { key, state });
    }
  }

  #merged(answers: ReadonlyMap<HostId, Known>): State | undefined {
    const states = [...answers.values()].flatMap(({ state }) => state ?? []);
    const [first, ...others] = states;
    return first && others.reduce((left, right) => this.#node.resolution.merge(left, right), first);
  }

  /** Always increases, even if the clock does not. */
  #wallUs(): number {
    this.#lastUs = Math.max(this.#lastUs + 1, Math.floor(this.#node.host.clock.now() * 1000));
    return this.#lastUs;
  }

  #deadline(): number {
    return this.#node.host.clock.elapsed() + this.#node.options.requestTimeout;
  }

  #isLate(deadlineMs: number): boolean {
    return this.#node.host.clock.elapsed() > deadlineMs;
  }

  #assertInTime(deadlineMs: number): void {
    if (this.#isLate(deadlineMs)) throw new TimedOut('the request has timed out');
  }
}

/** What this server stores for a key, as a replica or as hints on behalf of replicas. */
export function knownHere({ host, table, placement, resolution }: ServerContext, key: string): Known {
  const { floor } = table;
  if (placement.replicasOf(key).includes(host.id)) return { state: table.states.get(key) ?? null, floor };
  let state: State | null = null;
  for (const hints of table.hints.values()) {
    const hint = hints.get(key);
    if (hint !== undefined) state = state === null ? hint : resolution.merge(state, hint);
  }
  return { state, floor };
}

const noAnswers: ReadonlyMap<HostId, Known> = new Map();

const hasState = (known: Known | undefined, state: State): boolean =>
  known !== undefined && known.state !== null && isSameState(known.state, state);

/** For steps before anything has been written on behalf of the client, whose failure therefore had no effect. */
async function refusedOnFailure<T>(step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (error) {
    throw isCallError(error) ? new Refused(error.message) : error;
  }
}
