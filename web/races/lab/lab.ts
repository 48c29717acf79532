/**
 * Plays experiments. It brings the system to the state of each as cheaply as its requests allow: by an undo, by an undo and a wait, or by a
 * fresh start. Callers never choose between these. They only say what an experiment needs, and what they have learnt about a request.
 */

import { causeOf } from '../../../sim/engine/run/judging/causes.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { ClientMove, Experiment, Round } from '../experiment.ts';
import { replicaOf, sequenceOf, unscheduled } from '../experiment.ts';
import { burstOf } from '../judge/copies.ts';
import { isIgnoreUsed } from '../judge/result.ts';
import type { Order } from '../judge/serial-runs.ts';
import { duplicateOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasFault, hasSucceeded, rejectionCountOf } from '../observation.ts';
import { loadsOf } from '../survey/loads.ts';
import type { TestedSystem } from '../system.ts';
import { openBench } from '../system.ts';
import type { Bench, InTurn, Retried, Staging } from './bench.ts';
import { WorldEnded } from './bench.ts';
import { KnownPrograms } from './known-programs.ts';
import { quotaWaitUsOf } from './quotas.ts';
import { forever, longerRetentionUs } from './retention.ts';

/** How much later each repetition begins. It changes the seconds and the milliseconds of all timestamps. */
const repetitionUs = 1_234_567;

const hitBurstSize = 6;

/** An experiment that may violate a check, such as an invariant, that needs no comparison with serial runs. */
export interface Concern {
  readonly check: string;
  readonly experiment: Experiment;
  /** The name of the violation's cause, if it has ended the world. */
  readonly cause?: string | undefined;
  /** The names of the invariants that did not hold in the end. */
  readonly invariants?: readonly string[];
}

/** Thrown when a violation ends the simulation during an experiment. The violation is recorded in `Lab.concerns`. */
export class Abandoned extends Error {}

/** Undefined if the task was abandoned. */
export const unlessAbandoned = <T>(task: Promise<T>): Promise<T | undefined> =>
  task.catch((error) => {
    if (error instanceof Abandoned) return undefined;
    throw error;
  });

/**
 * How exactly an experiment's starting state must be reproduced.
 * - `restored`: the stores hold that state, and programs have forgotten earlier experiments.
 * - `cold`: in addition, programs have nothing in memory except what building the state put there.
 * - `approximate`: the experiment may continue from the previous one, if that led to the right state.
 */
type Beginning = 'restored' | 'cold' | 'approximate';

/** All methods that play something throw `Abandoned` at a violation, and `WorldEnded` if the system cannot be simulated. */
export class Lab extends KnownPrograms {
  /** The outcomes of the worlds that have ended. */
  readonly outcomes: Outcome[] = [];
  readonly concerns: Concern[] = [];
  /** The entries of `ignore` that have matched nothing so far. */
  unusedIgnores: readonly string[];
  readonly #readWriteSets = new Map<string, Call['readWriteSet']>();
  readonly #system: TestedSystem;
  readonly #seed: string;
  #bench: Bench | undefined;
  /** Whether the current simulation can no longer be reused, so that the next experiment needs a fresh start. */
  #isSpoilt = false;
  /** The rounds of the saved state, and the last one that was played from it. */
  #state: readonly Round[] = [];
  #played: Round = [];
  /** `#state` followed by `#played`, as JSON. It is only set if the next experiment may continue from there without an undo. */
  #reached: string | undefined;
  /** How long the next experiment must wait for a rate limit, before the first round of its state. */
  #quotaWaitUs = 0;

  /** @param retentionsUs how long programs remember each request, as an earlier lab has learnt */
  constructor(system: TestedSystem, seed: string, retentionsUs: Iterable<readonly [string, number]> = []) {
    super(system.scenario.machines, {
      entries: new Map(),
      startUs: 0,
      startWriters: [],
      retentionsUs: new Map(retentionsUs),
      servers: new Map(),
    });
    this.#system = system;
    this.#seed = seed;
    this.unusedIgnores = system.ignore;
  }

  /** Performs a task, and then ends the world that it has used. Only one world can run at a time, in all labs together. */
  async during<T>(task: (lab: Lab) => Promise<T>): Promise<T> {
    try {
      return await task(this);
    } finally {
      await this.close();
    }
  }

  /** Notes that programs remember a request for at least `us`. */
  noteRetention(f: string, us: number): void {
    this.facts.retentionsUs.set(f, Math.max(us, this.facts.retentionsUs.get(f) ?? 0));
  }

  /** Notes that the experiments so far have left something that no undo removes, such as a filled cache or a used-up quota. */
  noteLastingEffects(): void {
    this.#isSpoilt = true;
  }

  /** Whether the next experiment begins with a fresh start. */
  get isFresh(): boolean {
    return this.#bench === undefined || this.#isSpoilt || this.alwaysStartsFresh(this.#played);
  }

  /** What a request has done when it was last part of a round. Empty if it never was. */
  lastReadWriteSetOf(f: string): Call['readWriteSet'] {
    return this.#readWriteSets.get(f) ?? [];
  }

  /**
   * Repeats a task until the states that it needs are restored: first in a new world, since a login or a quota may have run out, and then
   * with ever longer retentions for these moves.
   * @param task resolves with false if an undo has failed to restore a state. That is ignored once each experiment begins with a fresh start
   */
  async untilRestored(moves: Round, task: () => Promise<boolean>): Promise<void> {
    for (;;) {
      const [wasFresh, retentionUs] = [this.isFresh, this.retentionUsOf(moves)];
      if ((await task()) || retentionUs === forever) return;
      this.#isSpoilt = true;
      if (wasFresh) for (const { f } of moves) this.noteRetention(f, longerRetentionUs(retentionUs));
    }
  }

  /** Performs a task in which programs are taken to remember some moves for ever. */
  async assumingMemoryOf<T>(moves: Round, task: () => Promise<T>): Promise<T> {
    const known = moves.map(({ f }) => [f, this.facts.retentionsUs.get(f) ?? 0] as const);
    for (const { f } of moves) this.facts.retentionsUs.set(f, forever);
    try {
      return await task();
    } finally {
      this.#isSpoilt = true;
      for (const [f, us] of known) this.facts.retentionsUs.set(f, us);
    }
  }

  /**
   * Runs an experiment as scheduled, or one request at a time if `inTurn` is given. If earlier experiments may have used up a rate limit,
   * it waits for the limit to reset, rebuilds the state and runs again. Any throttling that remains is caused by the experiment itself.
   */
  async observe(experiment: Experiment, inTurn?: InTurn, beginning?: Beginning): Promise<Observed> {
    const played = () =>
      inTurn?.changesReplica ? this.#onReplica(inTurn.repetition ?? 0, experiment) : experiment;
    const used = this.#bench;
    for (let waitedUs = 0; ;) {
      const seen = await this.observeWith(
        (bench) => bench.observe(played(), inTurn),
        experiment,
        inTurn,
        beginning,
      );
      const waitUs = used !== undefined && this.#bench === used && !hasFault(seen) ? quotaWaitUsOf(seen) : 0;
      // A session may have expired during the wait, and a fresh start also lifts the limit.
      if (waitedUs > 0 && this.#bench === used && rejectionCountOf(seen) > 0)
        return this.observe(experiment, inTurn, 'cold');
      if (waitUs <= waitedUs) return seen;
      [waitedUs, this.#quotaWaitUs, this.#reached] = [waitUs, waitUs, undefined];
    }
  }

  /** Like `observe`, but the caller supplies the function that runs the experiment, and rate limits are not waited out. */
  async observeWith<Seen extends Observed>(
    play: (bench: Bench) => Promise<Seen>,
    experiment: Experiment,
    inTurn?: InTurn,
    beginning: Beginning = 'restored',
  ): Promise<Seen> {
    const { serialOf = sentInTurn } = this.#system.stagingOf(experiment);
    const suspected = inTurn ? serialOf(experiment, inTurn.order) : experiment;
    try {
      const bench = await this.#prepare(experiment, inTurn?.repetition ?? 0, beginning);
      const kept = bench.keptConnections;
      const seen = await bench.guarded(() => play(bench));
      for (const { operation, servedBy } of [...callsOf(seen), ...seen.probes])
        if (servedBy !== undefined) this.facts.servers.set(operation.f, this.entries.get(servedBy));
      for (const { operation, readWriteSet } of callsOf(seen))
        this.#readWriteSets.set(operation.f, readWriteSet);
      this.unusedIgnores = this.unusedIgnores.filter((entry) => !isIgnoreUsed(entry, seen));
      this.#system.onObserved?.(seen);
      const concern = bench.keptConnections > kept ? { check: 'connections-returned' } : bench.concern;
      if (concern !== undefined) this.concerns.push({ ...concern, experiment: suspected });
      // A world that leaks connections is discarded before its pool runs dry. One is tolerated, since a program may keep it on purpose.
      const hasLeaked = bench.keptConnections > Math.max(1, kept);
      if (hasLeaked || callsOf(seen).some(({ fault }) => fault?.by === 'power-loss')) await this.close();
      return seen;
    } catch (error) {
      return this.#abandon(error, suspected);
    } finally {
      this.#system.onPlayed?.(experiment.round);
    }
  }

  /** Returns a bench whose saved state is that of an experiment. */
  async #prepare(experiment: Experiment, repetition: number, beginning: Beginning): Promise<Bench> {
    const { state, round, probes } = experiment;
    const { holdBoot } = this.#system.stagingOf(experiment);
    const needsFresh = beginning === 'cold' || holdBoot !== undefined || this.alwaysStartsFresh(round);
    const mayGoOn = beginning === 'approximate';
    const goesOn =
      mayGoOn && this.#bench !== undefined && !this.#isSpoilt && this.#reached === JSON.stringify(state);
    this.#reached = mayGoOn ? JSON.stringify([...state, round]) : undefined;
    if (goesOn) this.#state = state;
    else if (needsFresh || !(await this.#return(state, repetition > 0 ? repetitionUs : 0)))
      await this.#start(repetition, holdBoot);
    // Later repetitions send one extra read first. A value that merely counts all requests then varies, and is recognised as noise.
    const bystander =
      needsFresh &&
      repetition > 1 &&
      !holdBoot &&
      probes.find((probe) => this.#system.support.isRead(probe) && round.every(({ f }) => f !== probe.f));
    const missing = [...state.slice(this.#state.length), ...(bystander ? [[bystander]] : [])];
    const bench = this.#bench!;
    if (goesOn || missing.length > 0) await bench.guarded(() => bench.advance(missing));
    [this.#state, this.#played] = [state, round];
    return bench;
  }

  /** Sends the requests that name no replica to the one with this index. */
  #onReplica(index: number, experiment: Experiment): Experiment {
    const sent = (move: ClientMove) => {
      const replicas = this.replicasFor(move.f);
      return replicas.length > 1 && replicaOf(move) === undefined
        ? withValues(move, { replica: replicas[index % replicas.length] })
        : move;
    };
    return { ...experiment, round: experiment.round.map(sent), probes: experiment.probes.map(sent) };
  }

  /** Goes on from the last experiment, as `Bench.sendAt` does. Undefined if its world is closed, or the wait would take too many events. */
  async sendAt(atUs: number, round: Round, settleUs = 0): Promise<Call[] | undefined> {
    const sent = sequenceOf([...this.#state, round], settleUs);
    // After a wait, the simulation cannot be reused: an undo neither turns back the clock nor removes what these requests cached.
    this.#isSpoilt ||= atUs > 0;
    return this.#goOn(sent, (bench) => bench.sendAt(atUs, round, settleUs));
  }

  /**
   * Sends several concurrent copies of a read that was just sent, and returns the call that loaded the most. This reveals queries that
   * merely set up a new connection, so that they are not mistaken for filling a cache.
   */
  async hitInBurst(move: ClientMove): Promise<Call | undefined> {
    const calls = await this.sendAt(
      0,
      burstOf(duplicateOf(move, 'h'), hitBurstSize, this.#system.support.requests),
    );
    return calls?.filter(hasSucceeded).sort((left, right) => loadsOf(right).length - loadsOf(left).length)[0];
  }

  /** Goes on from the last experiment, as `Bench.retry` does. Undefined if its world is closed. */
  async retry(move: ClientMove, waitsUs: readonly number[], settleUs: number): Promise<Retried | undefined> {
    const sent = sequenceOf([...this.#state, this.#played, [move]], settleUs);
    const retried = await this.#goOn(sent, (bench) => bench.retry(move, waitsUs, settleUs));
    // Sessions and keys may have expired during the wait.
    if (retried !== undefined && retried.waitedUs > 0) this.#isSpoilt = true;
    return retried;
  }

  /**
   * Runs a task in the current simulation without restoring its state. Undefined if none is running.
   * @param sent the equivalent experiment, which is recorded if the task causes a violation
   */
  async #goOn<T>(sent: Experiment, task: (bench: Bench) => Promise<T>): Promise<T | undefined> {
    const bench = this.#bench;
    this.#reached = undefined;
    return bench?.guarded(() => task(bench)).catch((error) => this.#abandon(error, sent));
  }

  async #abandon(error: unknown, experiment: Experiment): Promise<never> {
    if (!(error instanceof WorldEnded)) throw error;
    await this.close();
    if (error.outcome.verdict !== 'failed') throw error;
    const violation = error.outcome.violations[0]!;
    this.concerns.push({ check: violation.check, cause: causeOf(violation).name, experiment });
    throw new Abandoned();
  }

  /** Ends the present world, if there is one. The next experiment then begins with a fresh start. */
  async close(): Promise<void> {
    const bench = this.#bench;
    this.#bench = undefined;
    if (bench !== undefined) this.outcomes.push(await bench.close());
  }

  /**
   * Rolls back to the saved state if its rounds are a prefix of `state`, and otherwise to the initial state. False if that is impossible.
   */
  async #return(state: readonly Round[], leastUs: number): Promise<boolean> {
    const quotaWaitUs = this.#quotaWaitUs;
    this.#quotaWaitUs = 0;
    const isOnTheWay =
      quotaWaitUs === 0 && JSON.stringify(this.#state) === JSON.stringify(state.slice(0, this.#state.length));
    const retentionUs = this.retentionUsOf(
      isOnTheWay ? this.#played : [...this.#played, ...this.#state.flat()],
    );
    const bench = this.#bench;
    if (retentionUs === forever || this.#isSpoilt || !bench?.undo(isOnTheWay ? 'saved' : 'first'))
      return false;
    if (!isOnTheWay) this.#state = [];
    const waitUs = Math.max(retentionUs, quotaWaitUs) + leastUs;
    if (waitUs === 0) return true;
    await bench.guarded(() => bench.sleep(waitUs));
    // Undo again, to bring back any keys that expired during the wait.
    return bench.undo('saved');
  }

  /**
   * Starts a new simulation. Each repetition uses a different seed, since nothing else changes the random values that a program draws in
   * advance.
   */
  async #start(repetition: number, holdBoot: Staging['holdBoot']): Promise<void> {
    await this.close();
    this.#isSpoilt = repetition > 0 || holdBoot !== undefined;
    const bench = openBench(this.#system, repetition === 0 ? this.#seed : `${this.#seed}.${repetition}`, {
      holdBoot,
    });
    [this.#bench, this.#state, this.#played] = [bench, [], []];
    await bench.guarded(() => bench.start(repetition * repetitionUs));
    this.#system.onPlayed?.([]);
    this.#system.onStarted?.(bench.run);
    const { facts } = this;
    facts.entries = bench.entries;
    if (!holdBoot) [facts.startUs, facts.startWriters] = [bench.startUs, bench.startWriters];
  }
}

/** Builds the experiment that sends the same requests one at a time, in `order`. */
const sentInTurn = ({ state, round, probes, settleUs }: Experiment, order: Order): Experiment =>
  sequenceOf([...state, ...order.map((index) => [unscheduled(round[index]!)])], settleUs, probes);
