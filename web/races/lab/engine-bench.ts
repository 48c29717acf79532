/** The bench whose world the engine simulates, with real programs and real stores. */

import type { Host, HostId } from '../../../protocols/host.ts';
import type { Operation } from '../../../sim/check/history.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import type { Run } from '../../../sim/engine/run/build.ts';
import type { Clients } from '../../../sim/engine/run/drivers/clients.ts';
import { startClient, unrecordedProgram } from '../../../sim/engine/run/drivers/generators.ts';
import type { Interruptions } from '../../../sim/engine/run/drivers/interruptions.ts';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { commandOf } from '../../../sim/engine/scenario/catalogue/session.ts';
import type { Perform, WorkloadContext } from '../../../sim/engine/scenario/catalogue/workload.ts';
import type { Gate } from '../../../sim/engine/scenario/interruption.ts';
import { entriesOf, runsProcesses } from '../../../sim/engine/scenario/machines/spec.ts';
import type { Scenario } from '../../../sim/engine/scenario/scenario.ts';
import type { Machine } from '../../../sim/engine/world/machines/machine.ts';
import type { ReadWriteSet } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { type ClientMove, hangsUp } from '../experiment.ts';
import type { Call } from '../observation.ts';
import type { BenchedSystem, BenchOptions } from './bench.ts';
import { Bench, programsIn, quietUs, slownessUs, timeoutUs } from './bench.ts';
import { DirectedWorld } from './directed-world.ts';
import { noteUnseenSteps } from './unseen-steps.ts';

/** How long a mock leaves a call without a response. */
const silenceUs = 4_000_000;
/** Experiments begin no earlier than this. A protocol may have to elect a leader first. */
const warmUpUs = { programs: 1_000_000, protocols: 3_000_000, workers: 5_000_000 };
const sequenceShift = 1_000;

/**
 * Whether a program that is not listening yet may be a service that is still starting. One that already uses a store is assumed to be a
 * worker, unless another program's environment names its host. Waiting for a worker would be pointless, and logins might expire meanwhile.
 */
export function mayYetListen(
  { id, entry, up, listened }: Pick<Machine, 'id' | 'entry' | 'up' | 'listened'>,
  machines: Scenario['machines'],
  log: ReadWriteSet,
): boolean {
  const hostsIn = (value: unknown) => String(value).split(/[^\w.-]+/);
  const isNamed = entriesOf(machines, 'program').some(
    ([name, { env = {} }]) => name !== entry && Object.values(env).flatMap(hostsIn).includes(entry),
  );
  return (
    up &&
    listened.length === 0 &&
    (isNamed || log.every(({ host, store }) => host !== id || store === 'file'))
  );
}

/** The context of a run, marked as that of an experiment. Its getters stay live. */
const inExperiment = (context: WorkloadContext): WorkloadContext =>
  Object.create(context, { isExperiment: { value: true } });

export class EngineBench extends Bench {
  readonly #world: DirectedWorld;
  readonly #built: Promise<void>;
  readonly #performers = new Map<HostId, Perform>();
  #credentials = { first: () => {}, saved: () => {} };
  #effects = new Map<string, number>();
  #hasNewSessions = false;

  constructor(system: BenchedSystem, seed: string, options: BenchOptions = {}) {
    super(system, options);
    let build = () => {};
    this.#built = new Promise((resolve) => {
      build = resolve;
    });
    this.#world = new DirectedWorld(system, seed, {
      usesWorkload: true,
      isJudged: this.isJudged,
      watch(run) {
        run.world.programs.coins.areLoaded = true;
        run.world.programs.accesses.notesScripts = true;
        if (options.holdBoot) {
          options.holdBoot(run);
          run.world.at(0, build);
        }
      },
    });
  }

  get run(): Run {
    return this.#world.run;
  }

  get #clients(): Clients {
    return this.#world.clients;
  }

  get interruptions(): Interruptions {
    return this.#clients.interruptions;
  }

  guarded<T>(task: () => Promise<T>): Promise<T> {
    return this.#world.guarded(task);
  }

  async start(lateUs = 0): Promise<void> {
    await Promise.race([this.#built, this.#world.ready]);
    const { world, scenario } = this.run;
    this.startUs = world.nowUs;
    world.programs.disturbances.untilUs = () => world.nowUs + silenceUs;
    world.programs.accesses.subscribe((access, result) => {
      const letGo = this.slowness > 0 && access.task.operation !== undefined && result.hold?.();
      if (letGo) world.at(world.nowUs + this.slowness * slownessUs.access, letGo);
    });
    await this.settle(warmUpUs[runsProcesses(scenario.machines) ? 'programs' : 'protocols'] - world.nowUs);
    // Let workers finish the jobs that the logins have queued. Otherwise those would run again each time the saved state is restored.
    if (world.programs.accesses.log.some(({ atUs }) => atUs > this.startUs + quietUs))
      await this.settle(warmUpUs.workers);
    await this.#awaitInnerServices();
    this.startUs -= this.#clients.waitedUs;
    this.startWriters = world.programs.accesses.log.flatMap(({ task, host, writes }) =>
      task === world.programs.accesses.background && writes.some((place) => !place.startsWith(`${host}/`))
        ? world.machine(host).entry
        : [],
    );
    if (lateUs > 0) await this.sleep(lateUs);
    await this.#world.save();
    if (lateUs > 0) await this.skipIds(sequenceShift);
    this.#noteSaved();
    this.#credentials.first = this.#credentials.saved;
  }

  /** Waits for internal services to start listening, since clients only wait for the programs that they call directly. */
  async #awaitInnerServices(): Promise<void> {
    const { world, scenario } = this.run;
    const untilUs = this.startUs + warmUpUs.workers;
    const silent = () =>
      programsIn(this.run).filter((machine) =>
        mayYetListen(machine, scenario.machines, world.programs.accesses.log),
      ).length;
    for (let count = silent(); count > 0 && world.nowUs < untilUs; count = silent()) {
      await this.sleep(quietUs);
      if (silent() < count) this.startUs = world.nowUs;
    }
  }

  async awaitLogins(): Promise<void> {
    await this.#world.ready;
    this.#credentials.saved = this.keepCredentials();
  }

  sleep(us: number): Promise<void> {
    return this.#world.sleep(us);
  }

  settle(us: number): Promise<void> {
    return this.#world.activity.settle(us, () => this.hasOpenRequests);
  }

  send(move: ClientMove, timeoutFactor = 1): Promise<Call> {
    const { client, f, interrupt } = move;
    const { context, interruptions } = this.#clients;
    const { workload, world, recorder } = this.run;
    const { support } = this.system;
    return this.#clients.on(client, async (host) => {
      // Take the client's session out of the map while it is in use, since it can only perform one operation at a time.
      const idle = this.#performers.get(client);
      this.#performers.delete(client);
      const perform = idle ?? (await startClient(workload, inExperiment(context), host)).perform;
      const from = recorder.length;
      let id: string | undefined;
      const gate: Gate = (given, send) => {
        id = given;
        world.programs.accesses.answers.delete(id);
        if (this.slowness > 0) this.#slowDown(id, world.nowUs + quietUs / 5);
        return interruptions.during(id, interrupt, send);
      };
      const performed = perform(
        { ...commandOf(move), isUndisturbed: !hangsUp(move), timeoutFactor },
        gate,
      ).then(() => this.#performers.set(client, perform));
      // Requests have their own timeouts, which the operations of a protocol may lack.
      await (id === undefined ? Promise.race([performed, this.sleep(timeoutUs)]) : performed);
      const operation = recorder
        .since(from)
        .find((other) => other.client === client && other.f === f && other.id === id);
      const isRead = support.isRead(move);
      if (operation === undefined)
        return {
          operation: { process: 0, client, f, type: 'fail', call: -1, return: -1 },
          readWriteSet: [],
          isRead,
          isUnsent: true,
        };
      const answer = world.programs.accesses.answers.get(id!);
      return {
        operation,
        readWriteSet: interruptions.readWriteSetOf(id),
        isRead,
        ignore: this.system.ignore,
        ...answer,
        ...support.traitsOf(context, operation),
      };
    });
  }

  /** Pauses the program for a moment once it has received a request. */
  #slowDown(id: string, untilUs: number): void {
    const { world } = this.run;
    const [, request] = [...world.programs.accesses.open].find(([task]) => task.operation === id) ?? [];
    if (request === undefined) {
      if (world.nowUs < untilUs) world.at(world.nowUs + 1_000, () => this.#slowDown(id, untilUs));
      return;
    }
    const machine = world.machine(request.host);
    machine.pause();
    world.at(world.nowUs + this.slowness * slownessUs.request, () => machine.resume());
  }

  get concern(): Bench['concern'] {
    if (this.hasOpenRequests) return { check: 'requests-answered' };
    const invariants = this.run.invariants.violatedNow();
    return invariants.length > 0 ? { check: 'invariants', invariants } : undefined;
  }

  get keptConnections(): number {
    return this.#world.keptConnections.length;
  }

  /** Lets the workload choose what the clients do, one operation at a time, and returns the first operations. */
  async watchClients(count: number): Promise<readonly Operation[]> {
    const { workload, world, recorder } = this.run;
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
    const program = unrecordedProgram(workload, { ...context, session, thinkUs: 0 }) as (
      host: Host<never>,
    ) => unknown;
    for (const { id } of world.clientMachines) void this.#clients.on(id, program);
    const untilUs = world.nowUs + 2 * timeoutUs;
    while (recorder.history().length < count && world.nowUs < untilUs) {
      await Promise.race([waiting.shift()?.(), this.sleep(timeoutUs)]);
      await this.settle(0);
    }
    return recorder.history();
  }

  close(): Promise<Outcome> {
    const lockOut = this.#world.clients && this.system.support.lockOutIn?.(this.#clients.context);
    if (lockOut !== undefined) this.system.onLockOut?.(lockOut);
    if (this.#world.clients) noteUnseenSteps(this.run);
    return this.#world.close();
  }

  restoreCredentials(): void {
    this.#credentials.saved();
  }

  protected keepCredentials(): () => void {
    return this.system.support.saveCredentials(this.#clients.context);
  }

  protected async logInAgain(client: string): Promise<boolean> {
    const { context } = this.#clients;
    if (!(await this.#clients.on(client, (host) => this.system.support.logInAgain?.(context, host))))
      return false;
    this.#credentials.saved = this.keepCredentials();
    this.#hasNewSessions = true;
    return true;
  }

  protected async save(): Promise<void> {
    await this.#world.save();
    this.#noteSaved();
  }

  protected restore(to: 'saved' | 'first'): boolean {
    const { world, scenario } = this.run;
    if (this.#hasNewSessions || 2 * world.loop.event > scenario.limits.events) return false;
    if (!this.#world.restore(to)) return false;
    this.#credentials[to]();
    world.programs.coins.undo(to);
    this.#noteSaved();
    return true;
  }

  #noteSaved(): void {
    this.run.world.programs.coins.save();
    this.#credentials.saved = this.keepCredentials();
    this.#effects = new Map(
      this.run.world.serverMachines.map((machine) => [machine.id, this.#effectsOf(machine).length]),
    );
  }

  async changes(): Promise<Change[]> {
    const stored = await this.#world.changes();
    // Only report files on the shared disk and on the disks of programs. The files of a protocol node are internal to it.
    const disks = ['shared', ...programsIn(this.run).map(({ id }) => id)];
    return [
      ...stored.filter(({ store, place }) => store !== 'file' || disks.includes(place.split('/')[0]!)),
      ...this.#newEffects(),
    ];
  }

  protected skipIds(count: number): Promise<void> {
    return this.#world.skipIds(count);
  }

  protected get wasDisturbed(): boolean {
    const { faults, world } = this.run;
    return faults.started.length + world.programs.disturbances.periods.length > 0;
  }

  protected get hasOpenRequests(): boolean {
    const { open } = this.run.world.programs.accesses;
    for (const [task, { socket }] of open) if (socket?.isBroken !== false) open.delete(task);
    return open.size > 0;
  }

  /** A protocol can expose its calls to the outside as `effects`, as a mock does. */
  #effectsOf(machine: Machine): readonly unknown[] {
    const { effects } = propertiesOf(machine.state());
    return Array.isArray(effects) && this.run.scenario.machines[machine.entry]?.kind !== 'mock'
      ? effects
      : [];
  }

  #newEffects(): Change[] {
    return this.run.world.serverMachines.flatMap((machine) =>
      this.#effectsOf(machine)
        .slice(this.#effects.get(machine.id))
        .map((effect): Change => ({ store: 'call', place: machine.id, after: structuredClone(effect) })),
    );
  }
}
