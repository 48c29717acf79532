/**
 * One running world, directed from outside. Its methods resolve within the world's events, so code that awaits nothing else is as
 * deterministic as the world itself.
 */

import type { Host, HostId } from '../../../../protocols/host.ts';
import { distinctBy, groupBy } from '../../../check/collections.ts';
import { answerOf, type Operation, type Violation } from '../../../check/index.ts';
import type { Run } from '../../../engine/run/build.ts';
import type { Driver } from '../../../engine/run/driver.ts';
import { Clients } from '../../../engine/run/drivers/clients.ts';
import type { Outcome } from '../../../engine/run/outcome.ts';
import type { WorkloadContext } from '../../../engine/scenario/catalogue/content.ts';
import type { Invocation } from '../../../engine/scenario/catalogue/session.ts';
import type { Gate } from '../../../engine/scenario/interruption.ts';
import { runsProcesses } from '../../../engine/scenario/machines/spec.ts';
import type { Machine } from '../../../engine/world/machines/machine.ts';
import { type Change, trackChanges } from '../../../engine/world/programs/changes.ts';
import { intersect, publishes, readBy, writtenBy } from '../../../engine/world/programs/footprints.ts';
import { poolDeadlockIn, waitInMemory } from '../../judging/hangs.ts';
import {
  type ClientMove,
  type Experiment,
  hangsUp,
  longWaitUs,
  type Round,
  replicaOf,
  roundUs,
  unscheduled,
} from '../experiment.ts';
import { silenceUntilFailureUs, uuidsOf } from '../judge/copies.ts';
import { isIgnored } from '../judge/result.ts';
import type { Order } from '../judge/serial-runs.ts';
import { duplicateOf, labelAfter, labelOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { isUnserved } from '../observation.ts';
import type { BenchedSystem } from './benched-system.ts';
import { StartUps } from './start-ups.ts';
import type { WorkerExperiment } from './workers.ts';
import { meetsWorker, WorkerHolds } from './workers.ts';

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
  /** Whether the sequences of databases and mocks leave out a number first. */
  readonly skipsIds?: boolean;
  /** Whether the repetition sends its requests to another replica than the one before it, unless they name one. */
  readonly changesReplica?: boolean;
}

/** The last attempt of a request that was sent again. */
export interface Retried {
  readonly call: Call;
  readonly waitedUs: number;
  /** Whether the last thing that it has looked at is a key that has outlasted the wait, but will expire. */
  readonly mayExpire: boolean;
}

export interface BenchOptions {
  /** Whether the run goes through its recovery phase and all checks after `close`, instead of just stopping. */
  readonly isJudged?: boolean;
  /** Whether the programs wait for an experiment to start them. */
  readonly hasStartUp?: boolean;
}

/** Work that follows a response is over when nothing has happened for this long. */
export const quietUs = 50_000;
/** The longest wait for a request, a store, or work that keeps going. */
const patienceUs = 30_000_000;
/** How long a mock leaves a call without a response. */
const silenceUs = 4_000_000;
const busyUsMax = 1_000_000;
/** How long a program gets to carry out the requests of a burst that have failed. */
const queueUs = 5_000_000;
/** Experiments begin no earlier than this. A protocol may have to elect a leader first. */
const warmUpUs = { programs: 1_000_000, protocols: 3_000_000, workers: 5_000_000 };
/** What each repetition adds to a request, and to each of its accesses. */
const slownessUs = { request: 37_000, access: 700 };
/** So many reads go to each replica while its answer may still be stale. */
const readsWhileStale = 7;
const sequenceShift = 1_000;
/** A wait beyond `longWaitUs` is left out if the idle system would need more events for it. */
const idleEventsMax = 40_000;
/** `sendAt` gives up on a wait that would take the idle system more events than this. With Redis, that allows about five minutes. */
const waitEventsMax = 3_500;

/** What a lab and a replay need of a bench. Tests have another one, which keeps a whole system in memory. */
export type AnyBench = Omit<Bench, 'earlier' | 'watchClients'>;

export class Bench {
  /** The calls that have led to the saved state. */
  earlier: readonly Call[] = [];
  /** The virtual time that the system has needed to start. */
  startUs = 0;
  /** The entries of the programs that have written something beyond their own disks while they started. */
  startWriters: readonly string[] = [];
  readonly #system: BenchedSystem;
  readonly #isJudged: boolean;
  readonly #outcome: Promise<Outcome>;
  readonly #built: Promise<void>;
  readonly #ready: Promise<void>;
  readonly #performers = new Map<HostId, (invocation: Invocation, gate: Gate) => Promise<unknown>>();
  #run!: Run;
  #clients!: Clients;
  #stores!: ReturnType<typeof trackChanges>;
  #credentials = { first: () => {}, saved: () => {} };
  #effects = new Map<string, number>();
  #abort: (error: unknown) => void = () => {};
  #startUps: StartUps | undefined;
  #workers: WorkerHolds | undefined;
  #activeUs = 0;
  #idleEventsPerUs = 0;
  #repetition = 0;
  /** Whether a client has logged in again since the state was saved. An undo would delete its new session, so none is allowed. */
  #hasNewSessions = false;

  constructor(system: BenchedSystem, seed: string, { isJudged = false, hasStartUp }: BenchOptions = {}) {
    this.#system = system;
    this.#isJudged = isJudged;
    let [build, begin] = [() => {}, () => {}];
    this.#built = new Promise((resolve) => {
      build = resolve;
    });
    this.#ready = new Promise((resolve) => {
      begin = resolve;
    });
    const driver: Driver = {
      controlsRun: false,
      isScripted: true,
      followsRequests: true,
      start: (run) => {
        const clients = new Clients(run);
        this.#clients = clients;
        run.phases.isBusy = () => clients.setUpFailure === undefined || run.world.nowUs < 4 * patienceUs;
        return {
          boot: clients.afterSetUp(begin),
          context: clients.context,
          report: () => ({ setUpFailure: clients.setUpFailure }),
        };
      },
    };
    this.#outcome = system.launch(system.scenario, seed, driver, (run) => {
      this.#run = run;
      run.world.programs.coins.areLoaded = true;
      if (hasStartUp) {
        this.#startUps = new StartUps(run, this.#clients);
        run.world.at(0, build);
      }
    });
    this.#outcome
      .then(
        (outcome) => new WorldEnded(outcome),
        (error) => error,
      )
      .then((error) => this.#abort(error));
  }

  /** All methods that let time pass reject with `WorldEnded` if the world ends first. */
  #guarded<T>(task: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#abort = reject;
      task().then(resolve, reject);
    });
  }

  /**
   * Waits for the set-up and the logins, and saves the state. Before a start-up, it only waits for the databases.
   * @param lateUs begins so much later, and with other ids
   */
  start(lateUs = 0): Promise<void> {
    return this.#guarded(async () => {
      await Promise.race([this.#built, this.#ready]);
      const { world, scenario } = this.#run;
      this.startUs = world.nowUs;
      world.programs.disturbances.untilUs = () => world.nowUs + silenceUs;
      world.programs.accesses.subscribe((access, result) => {
        if (access.task !== world.programs.accesses.background || publishes(access))
          this.#activeUs = world.nowUs;
        const letGo = this.#repetition > 0 && access.task.operation !== undefined && result.hold?.();
        if (letGo) world.at(world.nowUs + this.#repetition * slownessUs.access, letGo);
      });
      await this.#settle(warmUpUs[runsProcesses(scenario.machines) ? 'programs' : 'protocols'] - world.nowUs);
      // Workers may still have jobs from the logins, which would otherwise come back with each undo.
      if (world.programs.accesses.log.some(({ atUs }) => atUs > this.startUs + quietUs))
        await this.#settle(warmUpUs.workers);
      this.startWriters = world.programs.accesses.log.flatMap(({ task, host, writes }) =>
        task === world.programs.accesses.background && writes.some((place) => !place.startsWith(`${host}/`))
          ? world.machine(host).entry
          : [],
      );
      if (lateUs > 0) await this.#clients.sleep(lateUs);
      this.#stores = await this.#insist(() => trackChanges(world));
      if (lateUs > 0) await this.#skipIds(sequenceShift);
      this.#noteSaved();
      this.#credentials.first = this.#credentials.saved;
    });
  }

  /** Plays rounds, and saves the state that they leave. */
  advance(rounds: readonly Round[]): Promise<void> {
    return this.#guarded(async () => {
      for (const round of rounds) {
        const nextUs = this.#run.world.nowUs + (round[0]!.restUs ?? roundUs);
        this.earlier = [...this.earlier, ...(await this.#together(round))];
        await this.#settle(nextUs - this.#run.world.nowUs);
        this.#clients.interruptions.clear();
      }
      await this.#insist(() => this.#stores.save());
      this.#noteSaved();
    });
  }

  async #skipIds(count: number): Promise<void> {
    for (const { database } of this.#run.world.machines) await database?.advanceSequences(count);
    this.#stores.skipIds(count);
  }

  #noteSaved(): void {
    this.#run.world.programs.coins.save();
    this.#credentials.saved = this.#system.support.saveCredentials(this.#clients.context);
    this.#effects = new Map(
      this.#run.world.serverMachines.map((machine) => [machine.id, this.#effectsOf(machine).length]),
    );
  }

  /** Returns the stores and the clients to the saved state, or to the first one. False if that has not worked. */
  undo(to: 'saved' | 'first'): boolean {
    const { world, scenario } = this.#run;
    if (this.#hasOpenRequests || this.#hasNewSessions || 2 * world.loop.event > scenario.limits.events)
      return false;
    if (!(to === 'saved' ? this.#stores.undo() : this.#stores.reset())) return false;
    this.#credentials[to]();
    world.programs.coins.undo(to);
    if (to === 'first') this.earlier = [];
    this.#noteSaved();
    return true;
  }

  sleep(us: number): Promise<void> {
    return this.#guarded(() => this.#clients.sleep(us));
  }

  /** Plays the round of an experiment from the saved state, as it is scheduled or one move at a time. */
  observe(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    return this.#guarded(() => {
      if (meetsWorker(experiment)) return this.#observeWorker(experiment, inTurn);
      if (experiment.kind === 'start-up') return this.#observeStartUp(experiment, inTurn);
      return experiment.kind === 'burst'
        ? this.#observeBurst(experiment, inTurn)
        : this.#observeRound(experiment, inTurn);
    });
  }

  #observeRound(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    const { round, settleUs } = experiment;
    return this.#record(experiment, inTurn, async () => {
      const calls = await (inTurn ? this.#inTurn(round, inTurn, settleUs) : this.#together(round));
      await this.#settle(settleUs);
      return calls;
    });
  }

  async #observeBurst(experiment: Experiment, inTurn?: InTurn): Promise<Observed> {
    const interchangeable = uuidsOf(experiment.round);
    if (inTurn) return { ...(await this.#observeRound(experiment, inTurn)), interchangeable };
    let load: Pick<Observed, 'stall' | 'hasSpareConnections'> = {};
    const seen = await this.#record(experiment, undefined, async () => {
      const stallOf = this.#watchStalls();
      const calls = await this.#together(experiment.round);
      load = { stall: stallOf(calls), hasSpareConnections: this.#hasSpareConnections(calls) };
      // A request that has been given up on may still be in a queue.
      const hasFailed = calls.some(({ operation }) => operation.type !== 'ok');
      await this.#settle(Math.max(experiment.settleUs, hasFailed ? queueUs : 0));
      return calls;
    });
    return { ...seen, ...load, interchangeable };
  }

  /** One at a time, the request comes after the job if the order awaits the background, and otherwise before the worker has seen the job. */
  #observeWorker(experiment: WorkerExperiment, inTurn?: InTurn): Promise<Observed> {
    if (inTurn?.awaitsBackground) return this.#observeRound(experiment, inTurn);
    const { round, places, steps, settleUs } = experiment;
    const [queuing, meeting] = round as [ClientMove, ClientMove];
    this.#workers ??= new WorkerHolds(this.#run.world, (us) => this.#clients.sleep(us));
    const workers = this.#workers;
    const meet = async (): Promise<Call> => {
      if (steps !== undefined) return workers.after(steps, places, () => this.#send(meeting));
      // A request is only held for a moment, so one that meets a slow poll begins shortly before that.
      if (meeting.delayUs) workers.release();
      await this.#clients.sleep(meeting.delayUs ?? 0);
      const running = this.#send(meeting);
      await this.#clients.sleep(1);
      await this.#clients.interruptions.awaited;
      workers.release();
      return running;
    };
    return this.#record(experiment, inTurn, () =>
      this.#withSingleWorkers(async (machines) => {
        await workers.keepAway(places, machines);
        const calls: (Call | undefined)[] = [undefined, undefined];
        this.#repetition = inTurn?.repetition ?? 0;
        for (const index of inTurn?.order ?? [0, 1]) {
          this.#credentials.saved();
          calls[index] = await (index === 0
            ? this.#send(queuing)
            : inTurn
              ? this.#send(unscheduled(meeting))
              : meet());
        }
        workers.release();
        await this.#settle(settleUs);
        return calls;
      }),
    );
  }

  /** Performs a task while only one copy of each worker runs, so that jobs are done one at a time. It gets the machines of those copies. */
  async #withSingleWorkers<T>(
    task: (running: readonly Machine[], hasPaused: boolean) => Promise<T>,
  ): Promise<T> {
    const workers = this.#programs.filter(({ listened, up }) => up && listened.length === 0);
    const running = distinctBy(workers, ({ entry }) => entry);
    const spare = workers.filter((worker) => !running.includes(worker));
    for (const worker of spare) worker.pause();
    const result = await task(running, spare.length > 0);
    for (const worker of spare) worker.resume();
    return result;
  }

  /** The data of a start-up is read before the clients set up theirs. Its probes only show whether each replica works. */
  async #observeStartUp({ probes, ...experiment }: Experiment, inTurn?: InTurn): Promise<Observed> {
    const { round, settleUs } = experiment;
    const startUps = this.#startUps!;
    const seen = await this.#record({ ...experiment, probes: [] }, inTurn, async () => {
      const calls = await (inTurn
        ? this.#inTurn(round, inTurn, settleUs, (move) => startUps.start(move))
        : startUps.startTogether(round));
      await this.#settle(settleUs);
      return calls;
    });
    const interchangeable = round.map(({ client }) => client);
    if (probes.length === 0 && !this.#isJudged) return { ...seen, interchangeable };
    await startUps.finish();
    await this.#ready;
    this.#credentials.saved = this.#system.support.saveCredentials(this.#clients.context);
    const answers = await this.#probe(probes);
    return {
      ...seen,
      interchangeable,
      probes: answers.map((call) => ({ ...call, operation: { ...call.operation, output: undefined } })),
    };
  }

  /** Collects all that happens from the beginning of a round to the end of its probes. */
  async #record(
    { round, probes }: Experiment,
    inTurn: InTurn | undefined,
    play: () => Promise<Observed['calls']>,
  ): Promise<Observed> {
    const { world } = this.#run;
    const { interruptions } = this.#clients;
    const [{ log }, fromUs] = [world.programs.accesses, world.nowUs];
    log.length = 0;
    const { coins } = world.programs;
    const tossed = coins.tosses;
    coins.variation = inTurn?.flipsCoins ? (inTurn.repetition ?? 0) : 0;
    const calls = (await play()).map(
      (call) => call && { ...call, fault: interruptions.faultOf(call.operation.id) },
    );
    interruptions.clear();
    const failure = inTurn === undefined ? await this.#assert(round, calls as Call[]) : undefined;
    const answers = await this.#probe(probes);
    const stored = await this.#insist(() => this.#stores.changes());
    // What a protocol has on its disk is its own business.
    const disks = ['shared', ...this.#programs.map(({ id }) => id)];
    const changes = [
      ...stored.filter(({ store, place }) => store !== 'file' || disks.includes(place.split('/')[0]!)),
      ...this.#newEffects(),
    ];
    [this.#repetition, coins.variation] = [0, 0];
    return {
      calls,
      probes: answers,
      changes,
      background: log.filter(({ task }) => task.operation === undefined),
      earlier: this.earlier,
      periodUs: [fromUs, world.nowUs],
      hasTossedCoins: coins.tosses > tossed,
      hasHung: this.#hasOpenRequests,
      failure,
    };
  }

  /** A schedule may begin with any request of a test, but the assertion gets them in the order in which the test lists them. */
  async #assert(round: Round, calls: readonly Call[]): Promise<string | undefined> {
    const { assertion, before = [], requests = [] } = this.#system.targeted ?? {};
    if (assertion === undefined || round.length !== requests.length) return undefined;
    const labels: unknown[] = requests.map(({ client }, at) => labelAfter(before.length + at, client));
    const placeOf = (call: Call) => labels.indexOf(labelOf(round[calls.indexOf(call)]!));
    return assertion(
      calls.toSorted((left, right) => placeOf(left) - placeOf(right)),
      (id, text, parameters) => {
        const { database } = this.#run.world.machines.find((machine) => machine.id === id) ?? {};
        if (database === undefined)
          throw new TypeError(
            `query needs Postgres or Redis, and ${id ?? 'the scenario'} ${id ? 'is neither' : 'has no Postgres'}`,
          );
        return Promise.resolve(database.queryNow(text, parameters));
      },
    );
  }

  /**
   * Sends a move after each of some waits, until it is served. Its client logs in again if it is rejected after a wait.
   * @param settleUs how long work in the background may take after that
   */
  retry(move: ClientMove, waitsUs: readonly number[], settleUs: number): Promise<Retried> {
    return this.#guarded(async () => {
      const { loop } = this.#run.world;
      let [waitedUs, eventsPerUs] = [0, 0];
      let call!: Call;
      let expiring: string[] = [];
      for (const us of waitsUs) {
        if (waitedUs >= longWaitUs && eventsPerUs * us > idleEventsMax) break;
        const from = loop.event;
        await this.#clients.sleep(us);
        [waitedUs, eventsPerUs] = [waitedUs + us, (loop.event - from) / us];
        if (waitedUs >= longWaitUs) expiring = await this.#insist(() => this.#expiringKeys());
        this.#credentials.saved();
        call = await this.#send(move);
        if (us > 0 && answerOf(call.operation) === 'rejected' && (await this.#logInAgain(move)))
          call = await this.#send(move);
        if (!isUnserved(call)) break;
      }
      await this.#settle(isUnserved(call) ? 0 : settleUs);
      this.#clients.interruptions.clear();
      const { reads = [], writes = [] } = call.footprint.at(-1) ?? {};
      return { call, waitedUs, mayExpire: intersect([...reads, ...writes], expiring) };
    });
  }

  /**
   * Sends a round at a given time, or else at once, and waits for its responses and so much longer. Its calls go on to collect their accesses.
   * @returns undefined if the wait would take too many events, since the system is never quite idle
   */
  sendAt(atUs: number, round: Round, settleUs: number): Promise<Call[] | undefined> {
    return this.#guarded(async () => {
      const { loop, nowUs } = this.#run.world;
      const [from, waitUs] = [loop.event, Math.max(0, atUs - nowUs)];
      if (waitUs * this.#idleEventsPerUs > waitEventsMax) return undefined;
      await this.#clients.sleep(waitUs);
      if (waitUs > busyUsMax) this.#idleEventsPerUs = (loop.event - from) / waitUs;
      this.#credentials.saved();
      const calls = await this.#together(round);
      await this.#settle(settleUs);
      return calls;
    });
  }

  async #logInAgain({ client }: ClientMove): Promise<boolean> {
    const { context } = this.#clients;
    const { support } = this.#system;
    if (!(await this.#clients.on(client, (host) => support.logInAgain?.(context, host)))) return false;
    this.#credentials.saved = support.saveCredentials(context);
    this.#hasNewSessions = true;
    return true;
  }

  /** The keys that requests have used, and that have an expiry. */
  #expiringKeys(): string[] {
    const { world } = this.#run;
    const accesses = [
      ...this.earlier.flatMap(({ footprint }) => footprint),
      ...world.programs.accesses.log,
    ].filter(({ store, task }) => store === 'redis' && task.operation !== undefined);
    return [...new Set([...readBy(accesses), ...writtenBy(accesses)])].filter((place) => {
      const [host, ...key] = place.split('/');
      return Number(world.machine(host!).database!.queryNow('PTTL', [key.join('/')])) > 0;
    });
  }

  /** Looks for a deadlock whenever the requests have been silent for a while, until the returned function is called. */
  #watchStalls(): (calls: readonly Call[]) => Observed['stall'] {
    const { world } = this.#run;
    const { log, open } = world.programs.accesses;
    const startUs = world.nowUs;
    let [inPool, inMemory]: (
      | { readonly sinceUs: number; readonly violation: Violation; silentUs: number }
      | undefined
    )[] = [];
    let [isOver, openMax] = [false, 0];
    const look = () => {
      if (isOver) return;
      world.at(world.nowUs + roundUs, look);
      const sinceUs = log.findLast(({ task }) => task.operation !== undefined)?.atUs ?? startUs;
      const silentUs = world.nowUs - sinceUs;
      openMax = Math.max(openMax, open.size);
      if (silentUs < roundUs || silentUs <= (inPool?.silentUs ?? 0)) return;
      const violation = inPool?.sinceUs === sinceUs ? inPool.violation : poolDeadlockIn(this.#run);
      if (violation !== undefined) inPool = { sinceUs, violation, silentUs };
      // The longer the requests have waited, the likelier it is that they have reached the line at which they are stuck.
      else if (open.size === openMax && silentUs >= 2 * (inMemory?.silentUs ?? 0)) {
        const waiting = waitInMemory(this.#run);
        inMemory = waiting && { sinceUs, violation: waiting, silentUs };
      }
    };
    look();
    return (calls) => {
      isOver = true;
      return (
        inPool ??
        (inMemory && {
          ...inMemory,
          silentUs: silenceUntilFailureUs(calls, inMemory.sinceUs + inMemory.silentUs),
        })
      );
    };
  }

  #hasSpareConnections(calls: readonly Call[]): boolean {
    const { world, scenario } = this.#run;
    const hosts = calls.flatMap(
      ({ footprint }) => footprint.find(({ store }) => store === 'postgres')?.host ?? [],
    );
    const connections = world.machines
      .filter(({ entry }) => Object(scenario.machines[entry]).service === 'postgres')
      .flatMap(({ database }) => database?.connections() ?? []);
    return (
      hosts.length === calls.length &&
      [...groupBy(hosts, (host) => host)].every(
        ([host, { length }]) => connections.filter(({ client }) => client === host).length >= length,
      )
    );
  }

  /** The check that a whole run of the last experiment is likely to violate, if any. */
  get concern(): 'requests-answered' | 'invariants' | undefined {
    return this.#hasOpenRequests
      ? 'requests-answered'
      : this.#run.invariants.holdNow()
        ? undefined
        : 'invariants';
  }

  /** How many connections are still held by requests that have been answered. */
  get keptConnections(): number {
    return this.#run.world.machines.flatMap(({ database }) => database?.keptConnections() ?? []).length;
  }

  /** Lets the clients run their own program, one operation at a time, and returns the first operations. */
  watchClients(count: number): Promise<readonly Operation[]> {
    return this.#guarded(async () => {
      const { workload, world, recorder } = this.#run;
      const { context } = this.#clients;
      const waiting: (() => Promise<unknown>)[] = [];
      const session: WorkloadContext['session'] = (host) => {
        const { operate } = context.session(host);
        return {
          operate: (...operation) =>
            new Promise((resolve) =>
              waiting.push(() => this.#clients.on(host.id, () => operate(...operation).then(resolve))),
            ),
        };
      };
      const program = workload.program({ ...context, session, thinkUs: 0 }) as (host: Host<never>) => unknown;
      for (const { id } of world.clientMachines) void this.#clients.on(id, program);
      const untilUs = world.nowUs + 2 * patienceUs;
      while (recorder.history().length < count && world.nowUs < untilUs) {
        await Promise.race([waiting.shift()?.(), this.#clients.sleep(patienceUs)]);
        await this.#settle(0);
      }
      return recorder.history();
    });
  }

  close(): Promise<Outcome> {
    if (this.#run === undefined) return this.#outcome;
    this.#run.phases.isBusy = undefined;
    if (this.#isJudged) this.#run.phases.endSafetyAt(this.#run.world.nowUs + 2);
    else this.#run.world.loop.stop({ reason: 'interrupted' });
    return this.#outcome;
  }

  get entries(): ReadonlyMap<string, string> {
    return new Map(this.#run.world.machines.map(({ id, entry }) => [id, entry]));
  }

  async #together(round: Round): Promise<Call[]> {
    const { interruptions } = this.#clients;
    const startUs = this.#run.world.nowUs;
    const restore = this.#system.support.saveCredentials(this.#clients.context);
    const running: Promise<Call>[] = [];
    const patience = round.length > 2 ? round.length : 1;
    for (const move of round) {
      if (running.length > 0) {
        // The move before must have begun, so that it is known whether to wait for it.
        await this.#clients.sleep(Math.max(1, startUs + (move.delayUs ?? 0) - this.#run.world.nowUs));
        await interruptions.awaited;
        restore();
      }
      // The last request of a burst may have to wait for all others.
      running.push(this.#send(move, patience));
    }
    return Promise.all(running);
  }

  async #inTurn(
    round: Round,
    { order, awaitsBackground, repetition = 0, skipsIds }: InTurn,
    settleUs: number,
    send = (move: ClientMove) => this.#send(move),
  ): Promise<Observed['calls']> {
    const calls: (Call | undefined)[] = round.map(() => undefined);
    const sendAll = async (_: unknown, hasPaused: boolean) => {
      this.#repetition = repetition;
      if (skipsIds) await this.#skipIds(1);
      for (const index of order) {
        if (index !== order[0]) await this.#settle(awaitsBackground ? settleUs : 0);
        this.#credentials.saved();
        calls[index] = await send(unscheduled(round[index]!));
      }
      if (hasPaused) await this.#settle(settleUs);
      return calls;
    };
    return settleUs > 0 ? this.#withSingleWorkers(sendAll) : sendAll([], false);
  }

  async #probe(probes: readonly ClientMove[]): Promise<Call[]> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    const dueUsOf = ({ f }: ClientMove) =>
      fromUs + (this.#system.support.requests.find(({ name }) => name === f)?.staleUs ?? 0);
    const calls = new Map<ClientMove, Call>();
    // An entry whose lifetime begins anew with each read only stays stale as long as there are reads.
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
        await this.#clients.sleep(atUs - world.nowUs);
        this.#credentials.saved();
        const call = await this.#send(probe);
        calls.set(probe, call);
        const wasDisturbed = this.#run.faults.started.length + world.programs.disturbances.periods.length > 0;
        if (
          call.operation.type === 'ok' ||
          call.isUnsent ||
          !wasDisturbed ||
          world.nowUs > dueUs + 2 * patienceUs
        )
          break;
      }
    }
    if (probes.length > 0) await this.#settle(0);
    return probes.map((probe) => calls.get(probe)!);
  }

  #send(move: ClientMove, patience = 1): Promise<Call> {
    const { client, f, key, value, interrupt } = move;
    const { context, interruptions } = this.#clients;
    const { workload, world, recorder } = this.#run;
    const { support } = this.#system;
    return this.#clients.on(client, async (host) => {
      // A session takes one operation at a time.
      const perform = this.#performers.get(client) ?? workload.performer!(context, host);
      this.#performers.delete(client);
      const from = recorder.length;
      let id: string | undefined;
      const gate: Gate = (given, send) => {
        id = given;
        world.programs.accesses.answers.delete(id);
        if (this.#repetition > 0) this.#slowDown(id, world.nowUs + quietUs / 5);
        return interruptions.during(id, interrupt, send);
      };
      const invocation = { f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) };
      const performed = perform({ ...invocation, isUndisturbed: !hangsUp(move), patience }, gate).then(() =>
        this.#performers.set(client, perform),
      );
      // Requests have their own timeouts, which the operations of a protocol may lack.
      await (id === undefined ? Promise.race([performed, this.#clients.sleep(patienceUs)]) : performed);
      const operation = recorder
        .since(from)
        .find((other) => other.client === client && other.f === f && other.id === id);
      const isRead = support.isRead(move);
      if (operation === undefined)
        return {
          operation: { process: 0, client, f, type: 'fail', call: -1, return: -1 },
          footprint: [],
          isRead,
          isUnsent: true,
        };
      const answer = world.programs.accesses.answers.get(id!);
      return {
        operation,
        footprint: interruptions.footprintOf(id),
        isRead,
        ignores: (place) => isIgnored(place, this.#system.ignore),
        ...answer,
        ...support.traitsOf(context, operation),
      };
    });
  }

  /** Pauses the program for a moment once it has received a request. */
  #slowDown(id: string, untilUs: number): void {
    const { world } = this.#run;
    const [, request] = [...world.programs.accesses.open].find(([task]) => task.operation === id) ?? [];
    if (request === undefined) {
      if (world.nowUs < untilUs) world.at(world.nowUs + 1_000, () => this.#slowDown(id, untilUs));
      return;
    }
    const machine = world.machine(request.host);
    machine.pause();
    world.at(world.nowUs + this.#repetition * slownessUs.request, () => machine.resume());
  }

  async #settle(us: number): Promise<void> {
    const { world } = this.#run;
    await this.#clients.sleep(Math.max(us, quietUs));
    const fromUs = world.nowUs;
    const isBusy = () =>
      (this.#hasOpenRequests && world.nowUs < fromUs + patienceUs) ||
      (world.nowUs < this.#activeUs + quietUs && world.nowUs < fromUs + busyUsMax);
    while (isBusy()) await this.#clients.sleep(quietUs);
  }

  /** Repeats a use of the stores while one of them is locked or starting. */
  async #insist<T>(use: () => T): Promise<T> {
    for (let waitedUs = 0; ; waitedUs += quietUs) {
      try {
        return use();
      } catch (error) {
        if (Object(error).code === undefined) throw error;
        if (waitedUs >= patienceUs) {
          const text = `the changes in a store cannot be read: ${(error as Error).message}`;
          this.#abort = () => {};
          const reasons = [{ type: 'check', check: 'serial-equivalence', text } as const];
          const outcome = await this.close();
          throw new WorldEnded(
            outcome.verdict === 'failed' ? outcome : { ...outcome, verdict: 'inconclusive', reasons },
          );
        }
      }
      await this.#clients.sleep(quietUs);
    }
  }

  get #hasOpenRequests(): boolean {
    const { open } = this.#run.world.programs.accesses;
    for (const [task, { socket }] of open) if (socket?.isBroken !== false) open.delete(task);
    return open.size > 0;
  }

  get #programs(): Machine[] {
    const { world, scenario } = this.#run;
    return world.serverMachines.filter(({ entry }) => scenario.machines[entry]?.kind === 'program');
  }

  /** A protocol can expose its calls to the outside as `effects`, as a mock does. */
  #effectsOf(machine: Machine): readonly unknown[] {
    const { effects } = Object(machine.state());
    return Array.isArray(effects) && this.#run.scenario.machines[machine.entry]?.kind !== 'mock'
      ? effects
      : [];
  }

  #newEffects(): Change[] {
    return this.#run.world.serverMachines.flatMap((machine) =>
      this.#effectsOf(machine)
        .slice(this.#effects.get(machine.id))
        .map((effect): Change => ({ store: 'call', place: machine.id, after: structuredClone(effect) })),
    );
  }
}
