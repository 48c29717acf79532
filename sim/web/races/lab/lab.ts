/** Brings the system to the state of each experiment as cheaply as its requests allow, and starts it afresh when it must. */

import { causeOf } from '../../../engine/run/judging/causes.ts';
import type { Outcome } from '../../../engine/run/outcome.ts';
import { entriesOf } from '../../../engine/scenario/machines/spec.ts';
import { Bench, type InTurn, type Retried, WorldEnded } from './bench.ts';
import { burstOf } from '../judge/copies.ts';
import {
  type Call,
  type ClientMove,
  callsOf,
  type Experiment,
  hasSucceeded,
  isStartUp,
  type Observed,
  type Round,
  replicaOf,
  unscheduled,
} from '../experiment.ts';
import { loadsOf } from '../survey/loads.ts';
import { duplicateOf, withValues } from '../moves.ts';
import { isIgnoreUsed } from '../judge/result.ts';
import type { TestedSystem } from '../system.ts';

/**
 * What makes programs forget a request once its changes are undone, the cheapest first: nothing, so many microseconds in which their
 * caches expire, or a fresh start. A restart of the programs alone would cost nearly as much as that.
 */
const remedies = [0, 61_000_000, 361_000_000, Number.POSITIVE_INFINITY] as const;
export const freshStart = remedies[3];
export const remedyAfter = (remedy: number): number => remedies.find((next) => next > remedy) ?? freshStart;

/** How much later each repetition begins. It changes the seconds and the milliseconds of all timestamps. */
const repetitionUs = 1_234_567;

const hitBurstSize = 6;

/** An experiment that may violate a check which needs no comparison. */
export interface Concern {
  readonly check: string;
  readonly experiment: Experiment;
  /** The name of the violation's cause, if it has ended the world. */
  readonly cause?: string | undefined;
}

/** A violation has ended the world during an experiment. It is among the `concerns`. */
export class Abandoned extends Error {}

/** Undefined if the task was abandoned. */
export const unlessAbandoned = <T>(task: Promise<T>): Promise<T | undefined> =>
  task.catch((error) => {
    if (error instanceof Abandoned) return undefined;
    throw error;
  });

export class Lab {
  /** By the name of a request. Default: none. */
  readonly remedies: Map<string, number>;
  /** Of the worlds that have ended. */
  readonly outcomes: Outcome[] = [];
  readonly concerns: Concern[] = [];
  /** The entries of `ignore` that have matched nothing so far. */
  unusedIgnores: readonly string[];
  entries: Bench['entries'] = new Map();
  startUs = 0;
  startWriters: Bench['startWriters'] = [];
  /** How many requests at once it has taken to empty a pool, if a smaller burst has not. */
  burstSize = 0;
  /** By the name of a request: the experiment after which it is refused for ever. Finding that out takes long. */
  readonly endlessRefusals = new Map<string, Experiment>();
  /** The experiments without their rounds that have shown what differs between replicas anyway. */
  readonly controls: Observed[] = [];
  /** By the name of a request: the entry of the program that has answered it. */
  readonly #servers = new Map<string, string | undefined>();
  readonly #system: TestedSystem;
  readonly #seed: string;
  #bench: Bench | undefined;
  /** Whether its world has the seed of a repetition, and so serves for no other experiment. */
  #isRepetition = false;
  /** The rounds of the saved state, and the last one that was played from it. */
  #state: readonly Round[] = [];
  #played: Round = [];
  /** The two together as JSON, if another experiment may go on from there. */
  #reached: string | undefined;

  constructor(system: TestedSystem, seed: string, known: Iterable<readonly [string, number]> = []) {
    this.#system = system;
    this.#seed = seed;
    this.remedies = new Map(known);
    this.unusedIgnores = system.ignore;
  }

  /** Whether the next experiment begins with a fresh start. */
  get isFresh(): boolean {
    return this.#bench === undefined || this.remedyFor(this.#played) === freshStart;
  }

  remedyFor(moves: Round): number {
    // Nothing tells what a protocol keeps in memory, and what on its disk.
    if (entriesOf(this.#system.scenario.machines, 'protocol').length > 0 || isStartUp(moves))
      return freshStart;
    return Math.max(0, ...moves.map(({ f }) => this.remedies.get(f) ?? 0));
  }

  /** All machines of the program that has answered a request. Empty if none has. */
  replicasFor(f: string): string[] {
    return [...this.entries].flatMap(([id, entry]) => (entry === this.#servers.get(f) ? id : []));
  }

  /**
   * Repeats a task until the states that it needs are restored: first in a new world, since a login or a quota may have run out, and then
   * with ever stronger remedies for these moves.
   * @param task resolves with whether they were. That is ignored once each experiment begins with a fresh start
   */
  async untilRestored(moves: Round, task: () => Promise<boolean>): Promise<void> {
    for (;;) {
      const [wasFresh, remedy] = [this.isFresh, this.remedyFor(moves)];
      if ((await task()) || remedy === freshStart) return;
      await this.close();
      if (wasFresh) for (const { f } of moves) this.remedies.set(f, remedyAfter(remedy));
    }
  }

  /** Performs a task with another remedy for some moves than the known one. */
  async withRemedy<T>(moves: Round, remedy: number, task: () => Promise<T>): Promise<T> {
    const known = moves.map(({ f }) => [f, this.remedies.get(f) ?? 0] as const);
    for (const { f } of moves) this.remedies.set(f, remedy);
    try {
      return await task();
    } finally {
      await this.close();
      for (const [f, usual] of known) this.remedies.set(f, usual);
    }
  }

  /**
   * @param mayGoOn whether the state need not be exactly that of other experiments, so that it may build on the last one
   * @throws Abandoned
   * @throws WorldEnded the system cannot be simulated
   */
  async observe(experiment: Experiment, inTurn?: InTurn, mayGoOn = false): Promise<Observed> {
    const { state, round, probes } = experiment;
    const note = (check: string, cause?: string) => {
      const sent = inTurn?.order.map((index) => [unscheduled(round[index]!)]) ?? [round];
      const rounds = [...state, ...sent];
      this.concerns.push({
        check,
        cause,
        experiment: { ...experiment, state: rounds.slice(0, -1), round: rounds.at(-1) ?? [] },
      });
    };
    try {
      const repetition = inTurn?.repetition ?? 0;

      const needsFresh = this.remedyFor(round) === freshStart;
      const goesOn = mayGoOn && this.#bench !== undefined && this.#reached === JSON.stringify(state);
      this.#reached = mayGoOn ? JSON.stringify([...state, round]) : undefined;
      if (goesOn) this.#state = state;
      else if (needsFresh || !(await this.#return(state, repetition > 0 ? repetitionUs : 0)))
        await this.#start(repetition, isStartUp(state[0] ?? round));
      const bench = this.#bench!;
      // A further read shows which values merely count requests.
      const bystander =
        needsFresh &&
        repetition > 1 &&
        !isStartUp(round) &&
        probes.find(({ f }) => round.every((move) => move.f !== f));
      const missing = [...state.slice(this.#state.length), ...(bystander ? [[bystander]] : [])];
      if (goesOn || missing.length > 0) await bench.advance(missing);
      [this.#state, this.#played] = [state, round];
      const kept = bench.keptConnections;
      const observation = await bench.observe(
        inTurn?.changesReplica ? this.#onReplica(repetition, experiment) : experiment,
        inTurn,
      );
      for (const { operation, servedBy } of [...callsOf(observation), ...observation.probes])
        if (servedBy !== undefined) this.#servers.set(operation.f, this.entries.get(servedBy));
      this.unusedIgnores = this.unusedIgnores.filter((entry) => !isIgnoreUsed(entry, observation));
      const concern = bench.keptConnections > kept ? 'connections-returned' : bench.concern;
      if (concern !== undefined) note(concern);
      // Leaked connections would empty the pool. A single one may be kept on purpose, and then would be in each world.
      const isSpoilt = bench.keptConnections > Math.max(1, kept);
      if (isSpoilt || callsOf(observation).some(({ fault }) => fault?.by === 'power-loss'))
        await this.close();
      return observation;
    } catch (error) {
      return this.#abandon(error, note);
    } finally {
      this.#system.onPlayed?.(round);
    }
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

  /**
   * Goes on from the last experiment, as `Bench.sendAt` does. Undefined if its world was closed, too.
   * @throws as `observe`
   */
  async sendAt(atUs: number, round: Round, settleUs = 0): Promise<Call[] | undefined> {
    const experiment = { state: this.#state, round, probes: [], settleUs };
    this.#reached = undefined;
    return this.#bench
      ?.sendAt(atUs, round, settleUs)
      .catch((error) =>
        this.#abandon(error, (check, cause) => this.concerns.push({ check, cause, experiment })),
      );
  }

  /**
   * Sends a read that has just been sent a few more times at once, and returns the call that has loaded the most. A query with which a
   * program sets up each new connection then shows, and is not taken for the load of a cache.
   */
  async hitInBurst(move: ClientMove): Promise<Call | undefined> {
    const calls = await this.sendAt(
      0,
      burstOf(duplicateOf(move, 'h'), hitBurstSize, this.#system.support.requests),
    );
    return calls?.filter(hasSucceeded).sort((left, right) => loadsOf(right).length - loadsOf(left).length)[0];
  }

  /**
   * Goes on from the last experiment, as `Bench.retry` does. Undefined if its world was closed.
   * @throws as `observe`
   */
  async retry(move: ClientMove, waitsUs: readonly number[], settleUs: number): Promise<Retried | undefined> {
    const experiment = { state: [...this.#state, this.#played], round: [move], probes: [], settleUs };
    this.#reached = undefined;
    return this.#bench
      ?.retry(move, waitsUs, settleUs)
      .catch((error) =>
        this.#abandon(error, (check, cause) => this.concerns.push({ check, cause, experiment })),
      );
  }

  async #abandon(error: unknown, note: (check: string, cause: string) => unknown): Promise<never> {
    if (!(error instanceof WorldEnded)) throw error;
    await this.close();
    if (error.outcome.verdict !== 'failed') throw error;
    const violation = error.outcome.violations[0]!;
    note(violation.check, causeOf(violation).name);
    throw new Abandoned();
  }

  async close(): Promise<void> {
    const bench = this.#bench;
    this.#bench = undefined;
    if (bench !== undefined) this.outcomes.push(await bench.close());
  }

  /** Goes back to the saved state if it is on the way to the wanted one, and otherwise to the first. */
  async #return(state: readonly Round[], leastUs: number): Promise<boolean> {
    const isOnTheWay = JSON.stringify(this.#state) === JSON.stringify(state.slice(0, this.#state.length));
    const remedy = this.remedyFor(isOnTheWay ? this.#played : [...this.#played, ...this.#state.flat()]);
    if (remedy === freshStart || this.#isRepetition || !this.#bench?.undo(isOnTheWay ? 'saved' : 'first'))
      return false;
    if (!isOnTheWay) this.#state = [];
    if (remedy + leastUs === 0) return true;
    await this.#bench.sleep(remedy + leastUs);
    // Keys may have expired in the meantime.
    return this.#bench.undo('saved');
  }

  /** Random values that a program has drawn in advance cannot be changed, so a repetition from a fresh start takes another seed. */
  async #start(repetition: number, hasStartUp: boolean): Promise<void> {
    this.#isRepetition = repetition > 0;
    await this.close();
    const bench = new Bench(this.#system, repetition === 0 ? this.#seed : `${this.#seed}.${repetition}`, {
      hasStartUp,
    });
    [this.#bench, this.#state, this.#played] = [bench, [], []];
    await bench.start(repetition * repetitionUs);
    this.#system.onPlayed?.([]);
    this.entries = bench.entries;
    if (!hasStartUp) [this.startUs, this.startWriters] = [bench.startUs, bench.startWriters];
  }
}
