/** The clients of a run, as all drivers that use the scenario's workload need them. */

import type { SteerableClient } from '../../../../protocols/clients.ts';
import type { AnyProgram, Host, HostId } from '../../../../protocols/host.ts';
import { getOrCreate } from '../../../check/collections.ts';
import { keyNames } from '../../scenario/catalogue/key-writes.ts';
import type {
  FinalServers,
  Perform,
  SetUpFailure,
  WorkloadContext,
} from '../../scenario/catalogue/workload.ts';
import { clientIds, hostsOf, replicasAmong } from '../../scenario/hosts.ts';
import { isWholePlan } from '../../scenario/scenario.ts';
import { isNeededBy } from '../../scenario/standby-checks.ts';
import { isUntimed } from '../../world/faults/script.ts';
import { type Incarnation, neverSettles } from '../../world/machines/incarnation.ts';
import { alarm } from '../../world/machines/timers.ts';
import { ClientLife } from '../../world/programs/client-lives.ts';
import type { ProcessHost } from '../../world/programs/process-host.ts';
import type { DriverContext } from '../driver.ts';
import { Generators, type StartedClient, startClient } from './generators.ts';
import { Interruptions } from './interruptions.ts';
import { withStandIns } from './missing-methods.ts';

export const slowSetUp: SetUpFailure = {
  path: ['duration'],
  message: 'starting and setting up the programs took the whole safety phase',
  hint: 'increase the duration',
};

const setUpStepUs = 100_000;

interface WantedServer {
  readonly server: HostId | undefined;
  /** If `server` is undefined, the client picks a server itself. This function is then called with its choice. */
  readonly onChoice?: ((server: HostId) => void) | undefined;
}

export class Clients {
  readonly run: DriverContext;
  /** What the workload gets. */
  readonly context: WorkloadContext;
  /** Whether the clients prepare something before they begin. */
  readonly hasSetUp: boolean;
  /** Why the clients cannot begin, or have not yet. */
  setUpFailure: SetUpFailure | undefined;
  /** The total time for which the system has made the clients wait during their set-up. */
  waitedUs = 0;
  /** Whether a client has shown that it can be told which server to ask. */
  isSteerable = false;
  readonly finalServers: FinalServers = { cutOff: [] };
  /** The server that each client's latest operation should go to. An entry is removed when `takeWantedServer` reads it. */
  readonly #wantedServers = new Map<HostId, WantedServer>();
  readonly #libraries = new Map<HostId, Partial<SteerableClient> | undefined>();
  /** The clients whose handlers are ready. */
  readonly started = new Map<Incarnation, StartedClient>();
  readonly generators: Generators;
  readonly interruptions: Interruptions;
  readonly #hosts = new Map<HostId, Host<never>>();

  /** @throws TypeError if the system has no clients of the kind that the workload needs */
  constructor(run: DriverContext) {
    this.run = run;
    this.interruptions = new Interruptions(run);
    this.hasSetUp = run.workload.setUp !== undefined;
    this.context = this.#createContext();
    this.generators = new Generators(run.workload, this.context);
  }

  /** Creates the handlers of a client that has booted. */
  async start(host: Host<never>): Promise<StartedClient> {
    const { workload, world } = this.run;
    const incarnation = world.machine(host.id).incarnation!;
    const ready = await startClient(workload, this.context, host);
    const life = new ClientLife(host as ProcessHost, async () => workload.close?.(this.context, host));
    const perform: Perform = (command, gate) => {
      if (life.isClosing) return neverSettles();
      const operation = ready.perform(command, gate);
      life.awaits(operation);
      return operation;
    };
    const client = { ...ready, perform };
    world.programs.clientLives.set(host.id, life);
    this.started.set(incarnation, client);
    return client;
  }

  /** To be called in the turn of a client, before each of its operations. Without a server, the choice is left to the client. */
  sendTo(client: HostId, server: HostId | undefined, onChoice?: WantedServer['onChoice']): void {
    this.#wantedServers.set(client, { server, onChoice });
    if (server !== undefined) this.#libraries.get(client)?.useServer?.(server);
  }

  /** Runs a task on the machine of a client, at the given time or at once. Never settles if the client is killed before. */
  async on<T>(client: HostId, task: (host: Host<never>) => T | Promise<T>, atUs = 0): Promise<T> {
    const { world } = this.run;
    await alarm(world.machine(client).incarnation!, Math.max(0, atUs - world.nowUs));
    return task(this.#hosts.get(client)!);
  }

  /** Resolves after so many virtual microseconds, whatever happens to any machine. */
  sleep(us: number): Promise<void> {
    const { world } = this.run;
    return new Promise((resolve) => world.at(world.nowUs + us, resolve));
  }

  /**
   * The program of clients that wait until all of them have booted and are set up. No fault begins before that, and the run ends if
   * the set-up fails.
   * @param begin is called once, after the set-up
   * @param rebooted what a client does that boots later
   */
  afterSetUp(begin: (clients: readonly HostId[]) => unknown, rebooted: AnyProgram = () => {}): AnyProgram {
    const { world, faults } = this.run;
    this.setUpFailure = slowSetUp;
    faults.areHeld = true;
    world.programs.setUp.isUnderWay = true;
    return (host: Host<never>) => {
      this.#hosts.set(host.id, host);
      if (this.setUpFailure === undefined) return rebooted(host);
      if (this.#hosts.size < this.context.clients) return undefined;
      return this.#setUp().then(async (failure) => {
        this.setUpFailure = failure;
        if (failure !== undefined) return world.loop.stop();
        faults.areHeld = false;
        world.programs.setUp.isUnderWay = false;
        await begin([...this.#hosts.keys()]);
      });
    };
  }

  async #setUp(): Promise<SetUpFailure | undefined> {
    const { workload, world, scenario, kind, phases } = this.run;
    // Extend the safety phase by the time that the set-up takes. Not if faults have fixed times, which would not move with it, and not when
    // replaying the plan of a run, whose duration already includes the set-up.
    if (this.hasSetUp && kind.isCluster && scenario.faults.every(isUntimed) && !isWholePlan(scenario))
      this.#delayDuringSetUp();
    for (const client of this.hasSetUp ? clientIds(this.context.clients) : []) {
      const failure = await this.on(client, (host) => workload.setUp?.(this.context, host));
      if (failure !== undefined) return failure;
    }
    const waitedMs = this.waitedUs / 1000;
    for (const client of waitedMs > 0 ? clientIds(this.context.clients) : []) {
      const failure = await this.on(client, (host) => workload.catchUp?.(this.context, host, waitedMs));
      if (failure !== undefined) return failure;
    }
    return world.nowUs >= Math.max(scenario.durationUs + phases.delayUs, phases.safetyEndUs)
      ? slowSetUp
      : undefined;
  }

  /** A cluster may take longer to form than a short run lasts, so that time is added to the safety phase. */
  #delayDuringSetUp(): void {
    const { world, phases } = this.run;
    if (!world.programs.setUp.isUnderWay) return;
    phases.delay(setUpStepUs);
    world.at(world.nowUs + setUpStepUs, () => this.#delayDuringSetUp());
  }

  #createContext(): WorkloadContext {
    const { scenario, catalogue, system, workload, world, recorder, recovery, faults, locks } = this.run;
    const warmUp = this.run.nemesis?.warmUp;
    const { clients, keys } = scenario.workload;
    const connect = workload.needs.of(system);
    if (connect === undefined) throw new TypeError(`${system.name} has no ${workload.needs.name} client`);
    const servers = this.run.kind.holdsObjects
      ? world.servers
      : hostsOf(system, scenario).servers.map(({ id }) => id);
    const shared = new Map<unknown, unknown>();
    const used =
      scenario.workload.script === undefined ? (workload.uses?.(scenario.workload.options) ?? []) : [];
    return {
      servers,
      clients,
      replicas: replicasAmong(world),
      isRemoved: (server) => world.operator?.isOutside(server) ?? false,
      finalServers: this.finalServers,
      takeWantedServer: (client, otherwise) => {
        const { server, onChoice } = this.#wantedServers.get(client) ?? {};
        this.#wantedServers.delete(client);
        this.isSteerable = true;
        if (server === undefined && otherwise !== undefined) onChoice?.(otherwise);
        return server;
      },
      noteEntryPoints: (ids) => {
        for (const id of ids) this.run.pacing.entryPoints.add(id);
      },
      get thinkUs() {
        return Math.max(
          recovery.thinkUsMin,
          warmUp?.thinkUsMin ?? 0,
          Math.round((1_000_000 * clients) / recovery.settings.workload.rate),
        );
      },
      get options() {
        return recovery.settings.workload.options;
      },
      get isRecovering() {
        return recovery.phaseUs !== undefined;
      },
      get hadWrongClock() {
        return faults.started.some(({ line }) => line.fault.kind === 'clock');
      },
      haveStopped: () => recorder.isClosed,
      isCluster: this.run.kind.isCluster,
      locks,
      isNeeded: (kind) => isNeededBy(scenario, kind, catalogue),
      keys: keyNames(keys),
      connect: (host: Host<never>) => {
        const library = withStandIns(
          connect(host, servers, scenario.options as never),
          workload,
          used,
          world,
        );
        this.#libraries.set(host.id, library as Partial<SteerableClient>);
        this.isSteerable ||= this.#libraries.get(host.id)?.useServer !== undefined;
        return library;
      },
      session: (host) => recorder.session(host),
      shared: <T>(create: () => T) => getOrCreate(shared, create, create) as T,
      noteLease: ({ id }, ms) => world.observers.leases(world.indexOf(id), 1000 * ms),
      noteSetUpWait: (ms) => {
        this.waitedUs += 1000 * ms;
        // Extend the run by the wait, unless faults have fixed times. Those would not move, so the run could pass without having met them.
        if (scenario.faults.every(isUntimed)) this.run.phases.delay(1000 * ms);
      },
      elapsedMs: () => world.nowUs / 1000,
    };
  }
}
