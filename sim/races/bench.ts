/**
 * One running world, directed from outside. Its methods resolve within the world's events, so code that awaits nothing else is as
 * deterministic as the world itself.
 */
import type { Host, HostId } from '../../protocols/host.ts';
import type { Operation } from '../check/index.ts';
import type { Run } from '../run/build.ts';
import type { Driver } from '../run/driver.ts';
import { Clients } from '../run/drivers/clients.ts';
import type { Outcome } from '../run/outcome.ts';
import type { WorkloadContext } from '../scenario/catalogue/content.ts';
import type { Invocation } from '../scenario/catalogue/session.ts';
import type { Gate } from '../scenario/interruption.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import type { Machine } from '../world/machines/machine.ts';
import { type Change, trackChanges } from '../world/programs/changes.ts';
import { publishes } from '../world/programs/footprints.ts';
import {
  type Call,
  type ClientMove,
  type Experiment,
  hangsUp,
  type Observed,
  type Round,
  roundUs,
  unscheduled,
} from './experiment.ts';
import type { Order } from './judge.ts';
import type { TestedSystem } from './system.ts';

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
  readonly isPatient?: boolean;
  /** From 0. Each repetition is slower than the one before, so that durations differ. */
  readonly repetition?: number;
  /** Whether the sequences of databases and mocks leave out a number first. */
  readonly skipsIds?: boolean;
}

/** Work that follows a response is over when nothing has happened for this long. */
export const quietUs = 50_000;
/** The longest wait for a request, a store, or work that keeps going. */
const patienceUs = 30_000_000;
/** How long a mock leaves a call without a response. */
const silenceUs = 4_000_000;
const busyUsMax = 1_000_000;
/** Experiments begin no earlier than this. A protocol may have to elect a leader first. */
const warmUpUs = { programs: 1_000_000, protocols: 3_000_000, workers: 5_000_000 };
/** What each repetition adds to a request, and to each of its accesses. */
const slownessUs = { request: 37_000, access: 700 };
const sequenceShift = 1_000;

export class Bench {
  /** The calls that have led to the saved state. */
  earlier: readonly Call[] = [];
  /** The virtual time that the system has needed to start. */
  startUs = 0;
  readonly #system: TestedSystem;
  readonly #isJudged: boolean;
  readonly #outcome: Promise<Outcome>;
  readonly #ready: Promise<void>;
  readonly #performers = new Map<HostId, (invocation: Invocation, gate: Gate) => Promise<unknown>>();
  #run!: Run;
  #clients!: Clients;
  #stores!: ReturnType<typeof trackChanges>;
  #credentials = { first: () => {}, saved: () => {} };
  #effects = new Map<string, number>();
  #abort: (error: unknown) => void = () => {};
  #activeUs = 0;
  #repetition = 0;

  /** @param isJudged whether the run goes through its recovery phase and all checks after `close`, instead of just stopping */
  constructor(system: TestedSystem, seed: string, isJudged = false) {
    this.#system = system;
    this.#isJudged = isJudged;
    let begin = () => {};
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
          routeOf: (id) => run.workload.routeOf?.(clients.context, id),
          report: () => ({ setUpFailure: clients.setUpFailure }),
        };
      },
    };
    this.#outcome = system.launch(system.scenario, seed, driver, (run) => {
      this.#run = run;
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
   * Waits for the set-up and the logins, and saves the state.
   * @param lateUs begins so much later, and with other ids
   */
  start(lateUs = 0): Promise<void> {
    return this.#guarded(async () => {
      await this.#ready;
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
    for (const { service } of this.#run.world.machines) await service?.advanceSequences(count);
    this.#stores.skipIds(count);
  }

  #noteSaved(): void {
    this.#credentials.saved = this.#system.support.saveCredentials(this.#clients.context);
    this.#effects = new Map(
      this.#run.world.serverMachines.map((machine) => [machine.id, this.#effectsOf(machine).length]),
    );
  }

  /** Returns the stores and the clients to the saved state, or to the first one. False if that has not worked. */
  undo(to: 'saved' | 'first'): boolean {
    const { world, scenario } = this.#run;
    if (this.#hasOpenRequests || 2 * world.loop.event > scenario.limits.events) return false;
    if (!(to === 'saved' ? this.#stores.undo() : this.#stores.reset())) return false;
    this.#credentials[to]();
    if (to === 'first') this.earlier = [];
    this.#noteSaved();
    return true;
  }

  sleep(us: number): Promise<void> {
    return this.#guarded(() => this.#clients.sleep(us));
  }

  /** Plays a round from the saved state, as it is scheduled or one move at a time. */
  observe({ round, probes, settleUs }: Omit<Experiment, 'state'>, inTurn?: InTurn): Promise<Observed> {
    return this.#guarded(async () => {
      const { world } = this.#run;
      const [{ log }, fromUs] = [world.programs.accesses, world.nowUs];
      log.length = 0;
      const played = await (inTurn ? this.#inTurn(round, inTurn, settleUs) : this.#together(round));
      await this.#settle(settleUs);
      const calls = played.map(
        (call) => call && { ...call, fault: this.#clients.interruptions.faultOf(call.operation.id) },
      );
      this.#clients.interruptions.clear();
      const answers = await this.#probe(probes);
      const stored = await this.#insist(() => this.#stores.changes());
      // What a protocol has on its disk is its own business.
      const disks = ['shared', ...this.#programs.map(({ id }) => id)];
      const changes = [
        ...stored.filter(({ store, place }) => store !== 'file' || disks.includes(place.split('/')[0]!)),
        ...this.#newEffects(),
      ];
      this.#repetition = 0;
      const background = log.filter(({ task }) => task.operation === undefined);
      return {
        calls,
        probes: answers,
        changes,
        background,
        earlier: this.earlier,
        periodUs: [fromUs, world.nowUs],
      };
    });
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
    return this.#run.world.machines.flatMap(({ service }) => service?.keptConnections() ?? []).length;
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
    for (const move of round) {
      if (running.length > 0) {
        // The move before must have begun, so that it is known whether to wait for it.
        await this.#clients.sleep(Math.max(1, startUs + (move.delayUs ?? 0) - this.#run.world.nowUs));
        await interruptions.awaited;
        restore();
      }
      running.push(this.#send(move));
    }
    return Promise.all(running);
  }

  /** Only one copy of each worker runs meanwhile, so that jobs are done one at a time, too. */
  async #inTurn(
    round: Round,
    { order, isPatient, repetition = 0, skipsIds }: InTurn,
    settleUs: number,
  ): Promise<Observed['calls']> {
    const calls: (Call | undefined)[] = round.map(() => undefined);
    const workers = this.#programs.filter(({ listened }) => listened.length === 0);
    const spare = workers.filter(
      (worker) => settleUs > 0 && workers.find(({ entry }) => entry === worker.entry) !== worker,
    );
    for (const worker of spare) worker.pause();
    this.#repetition = repetition;
    if (skipsIds) await this.#skipIds(1);
    for (const index of order) {
      if (index !== order[0]) await this.#settle(isPatient ? settleUs : 0);
      this.#credentials.saved();
      calls[index] = await this.#send(unscheduled(round[index]!));
    }
    if (spare.length > 0) await this.#settle(settleUs);
    for (const worker of spare) worker.resume();
    return calls;
  }

  async #probe(probes: readonly ClientMove[]): Promise<Call[]> {
    const { world } = this.#run;
    const fromUs = world.nowUs;
    const dueUsOf = ({ f }: ClientMove) =>
      fromUs + (this.#system.support.requests.find(({ name }) => name === f)?.staleUs ?? 0);
    const calls = new Map<ClientMove, Call>();
    for (const probe of probes.toSorted((left, right) => dueUsOf(left) - dueUsOf(right))) {
      // After a fault, a service may need a while before it answers again.
      for (let atUs = dueUsOf(probe); ; atUs = world.nowUs + busyUsMax) {
        await this.#clients.sleep(atUs - world.nowUs);
        this.#credentials.saved();
        const call = await this.#send(probe);
        calls.set(probe, call);
        const wasDisturbed = this.#run.faults.started.length + world.programs.disturbances.periods.length > 0;
        if (
          call.operation.type === 'ok' ||
          call.isUnsent ||
          !wasDisturbed ||
          world.nowUs > dueUsOf(probe) + 2 * patienceUs
        )
          break;
      }
    }
    if (probes.length > 0) await this.#settle(0);
    return probes.map((probe) => calls.get(probe)!);
  }

  #send(move: ClientMove): Promise<Call> {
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
      const performed = perform({ ...invocation, isUndisturbed: !hangsUp(move) }, gate).then(() =>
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
