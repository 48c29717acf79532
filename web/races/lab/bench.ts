/**
 * Controls one running simulation (a *world*) from outside. The methods resolve during simulated events, so code that awaits nothing else
 * is as deterministic as the simulation itself.
 */

import { answerOf } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import type { Driver } from '../../../sim/engine/run/driver.ts';
import type { Interruptions } from '../../../sim/engine/run/drivers/interruptions.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { WorkloadContext } from '../../../sim/engine/scenario/catalogue/workload.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { SerialSupport } from '../../../sim/http/serial-support.ts';
import type { ClientMove, Experiment, Round } from '../experiment.ts';
import { healingUsMax, longWaitUs, replicaOf, roundUs, unscheduled } from '../experiment.ts';
import type { Declarations } from '../judge/result.ts';
import type { Order } from '../judge/serial-runs.ts';
import { duplicateOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { isUnserved } from '../observation.ts';
import type { WebScenario } from '../scenario.ts';
import type { TargetedTest } from '../targeted-test.ts';
import { awaitQueuedWork } from './queued-work.ts';

/** The world has ended by itself: at a violation, or at a limit of skerry. */
export class WorldEnded extends Error {
  readonly outcome: Outcome;

  constructor(outcome: Outcome) {
    super('the world has ended');
    this.outcome = outcome;
  }
}

/** How the moves of a round are sent one at a time. */
export interface InTurn {
  readonly order: Order;
  /** Whether each request waits for the background work of the one before. */
  readonly awaitsBackground?: boolean;
  /** Which repetition of the order this is, counted from 0. Each is slower than the one before, so that durations differ. */
  readonly repetition?: number;
  /** Whether the requests get other numbers from `Math.random` than they do in all other runs. */
  readonly flipsCoins?: boolean;
  /** Whether the id sequences of databases and mocks skip a number first, so that this run gets different ids. */
  readonly skipsIds?: boolean;
  /** Whether the repetition sends its requests to another replica than the one before it, unless they name one. */
  readonly changesReplica?: boolean;
}

/** The last attempt of a request that was sent again. */
export interface Retried {
  readonly call: Call;
  readonly waitedUs: number;
}

/** How a kind of experiment is played, if sending its round is not enough. */
export interface Staging<E extends Experiment = Experiment, Seen extends Observed = Observed> {
  /**
   * Is called before the first event, to keep programs and clients from booting until `play` starts them. Each such experiment gets a world
   * of its own.
   */
  holdBoot?(run: Run): void;
  /** Plays an experiment from the saved state: as it is scheduled, or else one move at a time. Default: `Bench.playRound`. */
  play?(experiment: E, bench: Bench, inTurn?: InTurn): Promise<Seen>;
  /** Returns an experiment equivalent to running this one serially in `order`. Default: a plain sequence of its requests. */
  serialOf?(experiment: E, order: Order): Experiment;
}

/** Performs one run. `watch` is called with the `Run` before the first event. */
export type LaunchWorld = (
  scenario: WebScenario,
  seed: string,
  driver: Driver,
  watch: (run: Run) => void,
) => Promise<Outcome>;

/** What a bench needs to know about the system under test. */
export interface BenchedSystem extends Declarations {
  readonly targeted?: TargetedTest | undefined;
  /**
   * The places that are known to change without any request. Absent in a survey, which compares nothing and so need not wait for all
   * queued work.
   */
  readonly ambient?: readonly string[] | undefined;
  readonly scenario: WebScenario;
  readonly support: SerialSupport<WorkloadContext>;
  readonly launch: LaunchWorld;
  stagingOf(experiment: Experiment): Staging;
  /** Is called when a world ends in which a client seems to have had no valid session. */
  onLockOut?(text: string): void;
}

export interface BenchOptions extends Pick<Staging, 'holdBoot'> {
  /** Whether the run goes through its recovery phase and all checks after `close`, instead of just stopping. */
  readonly isJudged?: boolean;
}

/** Work that follows a response is over when nothing has happened for this long. */
export const quietUs = 50_000;
/** The longest wait for a request, a store, or work that keeps going. */
export const timeoutUs = 30_000_000;
export const busyUsMax = 1_000_000;
/** The delay that each repetition of a serial run adds to a request, and to each of its accesses to a store. */
export const slownessUs = { request: 37_000, access: 700 };
/** The number of reads that go to each replica while its answer may still be stale. */
const readsWhileStale = 7;
/** Once `retry` has waited for `longWaitUs`, it skips any further wait that would take more events than this to simulate. */
const idleEventsMax = 40_000;
/** `sendAt` gives up on a wait that would take the idle system more events than this. With Redis, that allows about five minutes. */
const waitEventsMax = 3_500;

export const programsIn = ({ world, scenario }: Run): Machine[] =>
  world.serverMachines.filter(({ entry }) => scenario.machines[entry]?.kind === 'program');

/**
 * Sends requests and records what they do. `EngineBench` implements this on a simulated world, while tests use an in-memory fake. All
 * methods that let time pass must be called within `guarded`.
 */
export abstract class Bench {
  readonly system: BenchedSystem;
  readonly isJudged: boolean;
  /** The virtual time that the system has needed to start. */
  startUs = 0;
  /** The scenario's names for the programs that wrote to something other than their own disks during start-up. */
  startWriters: readonly string[] = [];
  /** Requests are slowed down by this multiple of `slownessUs`, until the end of the experiment. */
  slowness = 0;
  /** The calls that have led to the saved state. */
  #earlier: readonly Call[] = [];
  #idleEventsPerUs = 0;
  /** As in `Observed`, for the experiment that is being played. */
  #unfinished: readonly string[] = [];

  constructor(system: BenchedSystem, { isJudged = false }: BenchOptions) {
    this.system = system;
    this.isJudged = isJudged;
  }

  abstract readonly run: Run;
  abstract readonly interruptions: Interruptions;
  /** The check that a whole run of the last experiment is likely to violate, if any. */
  abstract readonly concern:
    | { readonly check: 'requests-answered' }
    | { readonly check: 'invariants'; readonly invariants: readonly string[] }
    | undefined;
  /** How many connections are still held by requests that have been answered. */
  abstract readonly keptConnections: number;

  /**
   * Performs a task that lets time pass. Calls must not be nested.
   * @throws WorldEnded the world has ended first
   */
  abstract guarded<T>(task: () => Promise<T>): Promise<T>;
  /**
   * Waits for the set-up and the logins, and saves the state. After `holdBoot`, it only waits for the databases.
   * @param lateUs a delay, after which the stores also hand out other ids
   */
  abstract start(lateUs?: number): Promise<void>;
  /** Waits for the logins that `holdBoot` has put off, and saves their credentials. */
  abstract awaitLogins(): Promise<void>;
  abstract sleep(us: number): Promise<void>;
  /** Waits for at least `us`, and then until all requests are answered and the programs are quiet. */
  abstract settle(us: number): Promise<void>;
  /** Sends one request, and waits for its answer. `timeoutFactor` multiplies its timeout. */
  abstract send(move: ClientMove, timeoutFactor?: number): Promise<Call>;
  /** Gives all clients the credentials of the saved state. */
  abstract restoreCredentials(): void;
  /** What has changed in the stores since they were saved. */
  abstract changes(): Promise<Change[]>;
  abstract close(): Promise<Outcome>;

  /** Whether a program owes an answer to a client that is still there. */
  protected abstract readonly hasOpenRequests: boolean;
  /** Whether any fault has hit this world. */
  protected abstract readonly wasDisturbed: boolean;
  /** Saves the stores and the credentials. */
  protected abstract save(): Promise<void>;
  /** Returns the stores and the credentials to what was saved last, or first. False if that is impossible. */
  protected abstract restore(to: 'saved' | 'first'): boolean;
  /** Returns a function that gives all clients the credentials which they have now. */
  protected abstract keepCredentials(): () => void;
  /** Logs a client in again, or resolves with false if the scenario has no login. No undo may follow, since it would delete the session. */
  protected abstract logInAgain(client: string): Promise<boolean>;
  /** Makes the sequences of databases and mocks leave out some numbers. */
  protected abstract skipIds(count: number): Promise<void>;

  /** Maps each machine's id to its entry in the scenario, such as `api2` to `api`. */
  get entries(): ReadonlyMap<string, string> {
    return new Map(this.run.world.machines.map(({ id, entry }) => [id, entry]));
  }

  /** Like `settle`, but it goes on until the work that is queued has ended, which is when nothing has changed for `us`. */
  async awaitWork(us: number): Promise<void> {
    const { ambient } = this.system;
    // Work that has outlasted one wait of an experiment would outlast the others, too.
    if (us <= 0 || ambient === undefined || this.#unfinished.length > 0) return this.settle(us);
    this.#unfinished = await awaitQueuedWork(this, us, ambient);
  }

  /** Plays rounds, and saves the state that they leave. */
  async advance(rounds: readonly Round[]): Promise<void> {
    const { world } = this.run;
    for (const round of rounds) {
      const nextUs = world.nowUs + (round[0]!.restUs ?? roundUs);
      this.#earlier = [...this.#earlier, ...(await this.sendTogether(round))];
      await this.settle(nextUs - world.nowUs);
      this.interruptions.clear();
    }
    await this.save();
  }

  /** Returns the stores and the clients to the saved state, or to the first one. False if that has not worked. */
  undo(to: 'saved' | 'first'): boolean {
    if (this.hasOpenRequests || !this.restore(to)) return false;
    if (to === 'first') this.#earlier = [];
    return true;
  }

  /** Runs an experiment from the saved state, using its kind's own `play` if there is one. */
  observe(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    const staging = this.system.stagingOf(experiment);
    return staging.play?.(experiment, this, inTurn) ?? this.playRound(experiment, inTurn);
  }

  /** Sends the round of an experiment as it is scheduled, or else one move at a time. */
  playRound(experiment: Experiment, inTurn?: InTurn, probe?: Bench['probe']): Promise<Observed> {
    const { round, settleUs } = experiment;
    const play = async () => {
      const calls = await (inTurn ? this.sendInTurn(experiment, inTurn) : this.sendTogether(round));
      await this.awaitWork(settleUs);
      return calls;
    };
    return this.record(experiment, inTurn, play, probe);
  }

  /** Collects all that happens from the beginning of a round to the end of its probes. */
  async record(
    { probes }: Pick<Experiment, 'probes'>,
    inTurn: InTurn | undefined,
    play: () => Promise<Observed['calls']>,
    probe: Bench['probe'] = (moves) => this.probe(moves),
  ): Promise<Observed> {
    const { world } = this.run;
    const { accesses, coins } = world.programs;
    const [fromUs, tossed] = [world.nowUs, coins.tosses];
    accesses.log.length = 0;
    this.#unfinished = [];
    coins.variation = inTurn?.flipsCoins ? (inTurn.repetition ?? 0) : 0;
    const calls = (await play()).map(
      (call) => call && { ...call, fault: this.interruptions.faultOf(call.operation.id) },
    );
    this.interruptions.clear();
    const answers = await probe(probes);
    const changes = await this.changes();
    [this.slowness, coins.variation] = [0, 0];
    return {
      calls,
      probes: answers,
      changes,
      background: accesses.log.filter(({ task }) => task.operation === undefined),
      earlier: this.#earlier,
      periodUs: [fromUs, world.nowUs],
      hasTossedCoins: coins.tosses > tossed,
      hasHung: this.hasOpenRequests,
      ...(this.#unfinished.length > 0 && { unfinished: this.#unfinished }),
    };
  }

  /** Sends some moves with their schedule, and waits for all responses. */
  sendTogether(round: Round): Promise<Call[]> {
    const restore = this.keepCredentials();
    // Scale the timeout for a burst, since its last request may have to wait for all the others.
    const timeoutFactor = round.length > 2 ? round.length : 1;
    const send = (move: ClientMove, at: number) => {
      if (at > 0) restore();
      const running = this.send(move, timeoutFactor);
      this.interruptions.expectsAnother = at + 1 < round.length;
      return running;
    };
    return this.stagger(round, send, () => this.interruptions.awaited);
  }

  /**
   * Begins each move after its delay, and waits for all of them.
   * @param turn resolves when a later move may begin
   */
  async stagger(
    round: Round,
    begin: (move: ClientMove, at: number) => Promise<Call>,
    turn?: () => unknown,
  ): Promise<Call[]> {
    const { world } = this.run;
    const startUs = world.nowUs;
    const running: Promise<Call>[] = [];
    for (const [at, move] of round.entries()) {
      if (at > 0) {
        // Sleep at least 1 µs so that the previous request has begun. Only then can `turn` tell whether to wait for it.
        await this.sleep(Math.max(1, startUs + (move.delayUs ?? 0) - world.nowUs));
        await turn?.();
      }
      running.push(begin(move, at));
    }
    return Promise.all(running);
  }

  /** Sends the moves of a round one at a time. The result has a gap for each that the order leaves out. */
  sendInTurn(
    { round, settleUs }: Experiment,
    { order, awaitsBackground, repetition = 0, skipsIds }: InTurn,
    send = (move: ClientMove) => this.send(move),
  ): Promise<Observed['calls']> {
    const calls: (Call | undefined)[] = round.map(() => undefined);
    const sendAll = async (_: unknown, hasPaused: boolean) => {
      this.slowness = repetition;
      if (skipsIds) await this.skipIds(1);
      for (const index of order) {
        if (index !== order[0]) await this.awaitWork(awaitsBackground ? settleUs : 0);
        this.restoreCredentials();
        calls[index] = await send(unscheduled(round[index]!));
      }
      if (hasPaused) await this.awaitWork(settleUs);
      return calls;
    };
    return settleUs > 0 ? this.withSingleWorkers(sendAll) : sendAll([], false);
  }

  /** Performs a task while only one copy of each worker runs, so that jobs are done one at a time. It gets the machines of those copies. */
  async withSingleWorkers<T>(
    task: (running: readonly Machine[], hasPaused: boolean) => Promise<T>,
  ): Promise<T> {
    const workers = programsIn(this.run).filter(({ listened, up }) => up && listened.length === 0);
    const running = distinctBy(workers, ({ entry }) => entry);
    const spare = workers.filter((worker) => !running.includes(worker));
    for (const worker of spare) worker.pause();
    const result = await task(running, spare.length > 0);
    for (const worker of spare) worker.resume();
    return result;
  }

  /** Sends reads one at a time. A read that is allowed to return stale data is delayed until that allowance has run out. */
  async probe(probes: readonly ClientMove[]): Promise<Call[]> {
    const { world } = this.run;
    const fromUs = world.nowUs;
    const dueUsOf = ({ f }: ClientMove) =>
      fromUs + (this.system.support.requests.find(({ name }) => name === f)?.staleUs ?? 0);
    const calls = new Map<ClientMove, Call>();
    // Keep reading during the delay. A cache entry whose TTL is reset by each read only stays stale while reads keep coming.
    const meanwhile = distinctBy(probes.filter(replicaOf), (probe) =>
      withValues(probe, { label: '' }),
    ).flatMap((probe) =>
      Array.from({ length: dueUsOf(probe) > fromUs ? readsWhileStale : 0 }, (_, at) => ({
        probe: duplicateOf(probe, `k${at}`),
        dueUs: fromUs + Math.floor(((dueUsOf(probe) - fromUs) * (at + 1)) / (readsWhileStale + 1)),
      })),
    );
    const all = [...probes.map((probe) => ({ probe, dueUs: dueUsOf(probe) })), ...meanwhile];
    for (const { probe, dueUs } of all.sort((left, right) => left.dueUs - right.dueUs)) {
      // After a fault, a service may need a while before it answers again.
      for (let atUs = dueUs; ; atUs = world.nowUs + busyUsMax) {
        await this.sleep(atUs - world.nowUs);
        this.restoreCredentials();
        const call = await this.send(probe);
        calls.set(probe, call);
        if (
          call.operation.type === 'ok' ||
          call.isUnsent ||
          !this.wasDisturbed ||
          world.nowUs > dueUs + 2 * timeoutUs
        )
          break;
      }
    }
    if (probes.length > 0) await this.settle(0);
    return probes.map((probe) => calls.get(probe)!);
  }

  /**
   * Resends a request after each wait in `waitsUs` until it is served. If it is rejected after a wait, its client logs in again.
   * @param settleUs how long work in the background may take after that
   */
  async retry(move: ClientMove, waitsUs: readonly number[], settleUs: number): Promise<Retried> {
    const { loop } = this.run.world;
    let [waitedUs, eventsPerUs] = [0, 0];
    let call!: Call;
    for (const us of waitsUs) {
      // A key in Redis gets the time to expire, however many events that takes.
      const leastUs = call?.readWriteSet.some(({ store }) => store === 'redis') ? healingUsMax : longWaitUs;
      if (waitedUs >= leastUs && eventsPerUs * us > idleEventsMax) break;
      const from = loop.event;
      await this.sleep(us);
      [waitedUs, eventsPerUs] = [waitedUs + us, (loop.event - from) / us];
      this.restoreCredentials();
      call = await this.send(move);
      if (us > 0 && answerOf(call.operation) === 'rejected' && (await this.logInAgain(move.client)))
        call = await this.send(move);
      if (!isUnserved(call)) break;
    }
    await this.settle(isUnserved(call) ? 0 : settleUs);
    this.interruptions.clear();
    return { call, waitedUs };
  }

  /**
   * Sends a round at `atUs`, or at once if that has passed, then waits for the responses and for `settleUs`. The returned calls keep
   * recording any later accesses.
   * @returns undefined if the wait would take too many events, since the system is never quite idle
   */
  async sendAt(atUs: number, round: Round, settleUs: number): Promise<Call[] | undefined> {
    const { loop, nowUs } = this.run.world;
    const [from, waitUs] = [loop.event, Math.max(0, atUs - nowUs)];
    if (waitUs * this.#idleEventsPerUs > waitEventsMax) return undefined;
    await this.sleep(waitUs);
    if (waitUs > busyUsMax) this.#idleEventsPerUs = (loop.event - from) / waitUs;
    this.restoreCredentials();
    const calls = await this.sendTogether(round);
    await this.settle(settleUs);
    return calls;
  }
}
