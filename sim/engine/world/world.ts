/**
 * A world: machines with their programs, the network between them, and the event loop that drives them. Everything that
 * happens in it follows from its specification, the programs and the seed.
 */

import { MessageFreezer } from '../../../protocols/building-blocks/message.ts';
import type { AnyProgram, HostId } from '../../../protocols/host.ts';
import type { Choices } from '../kernel/choices.ts';
import { Fingerprint } from '../kernel/fingerprint.ts';
import { type Limits, Loop, type Pump, type Stop } from '../kernel/loop.ts';
import { Buggify } from './buggify.ts';
import { StoredFiles } from './disk/disk.ts';
import { createLatencies, Disks } from './disk/disks.ts';
import { Dispatcher } from './dispatcher.ts';
import type { EventOrder } from './event-order.ts';
import { startUsOf } from './machines/clock.ts';
import type { FactReaders } from './machines/context.ts';
import { eventKind, type WorldContext } from './machines/context.ts';
import { HandlerSites } from './machines/handler-sites.ts';
import type { Incarnation } from './machines/incarnation.ts';
import { Machine } from './machines/machine.ts';
import type { Membership } from './machines/membership.ts';
import type { Operator } from './machines/operator.ts';
import { TimeService } from './machines/time-service.ts';
import { Undelivered } from './machines/undelivered.ts';
import { Links } from './network/link.ts';
import { Network } from './network/network.ts';
import type { NetworkContext } from './network/wire.ts';
import { Observers, type RunObserver } from './observers.ts';
import type { DatabaseServer } from './programs/database-server.ts';
import { LinuxChoices, type LinuxSpec } from './programs/linux-choices.ts';
import { SharedRunState } from './programs/run-state.ts';
import type { MessageReader } from './sockets/bytes.ts';
import type { BuggifySpec, ClockSpec, DiskSpec, FaultKind, NetworkSpec } from './spec.ts';

export interface WorldSpec {
  readonly network: NetworkSpec;
  readonly clocks: ClockSpec;
  /** See `Scenario.date`. */
  readonly date?: string | undefined;
  readonly disk: DiskSpec;
  readonly linux?: LinuxSpec | undefined;
  /** The order of machines with events at the same instant. */
  readonly ties: 'random' | 'fifo';
  readonly buggify?: BuggifySpec;
  readonly limits: Limits;
  /** Where handlers were registered in earlier runs of the same programs. */
  readonly handlerSites?: HandlerSites;
  /** Whether what programs write to their sockets counts as messages, each of a kind that is guessed from its contents. */
  readonly hasReplicas?: boolean;
  /** Without it, all data of a transport are of one kind, and traces have their raw bytes. */
  readonly messageReader?: MessageReader | undefined;
  /** How many servers `World.addServer` may add. Default: none. */
  readonly room?: number;
}

export interface WorldMachine {
  readonly id: HostId;
  /** See `Machine.entry`. Default: its id. */
  readonly entry?: string;
  /** See `Machine.roleName`. Default: its entry. */
  readonly roleName?: string;
  /** See `Machine.group`. Default: its entry. */
  readonly group?: string;
  readonly program: AnyProgram;
  /**
   * Only servers are `peers` of every machine. Spare servers run the same program and can join later. Random faults are never
   * aimed at an operator. Machines are passed to a world in the order of these roles.
   */
  readonly role: 'server' | 'spare' | 'client' | 'operator';
  /** All such machines use one disk together. */
  readonly sharesDisk?: boolean;
}

/** The program of a database. Its machine boots at time 0. */
export type AttachedProgram = AnyProgram & {
  /** Called once, when the world is built. A mock has nothing to query, and returns undefined. */
  attach(machine: Machine, world: World): DatabaseServer | undefined;
};

export type WorldObserver = RunObserver<Machine>;

/** The usual bound of Spanner's clocks. */
const uncertaintyUsDefault = 7_000;
/** Machines boot at random times up to this. */
const bootUsMax = 10_000;

export class World implements WorldContext, NetworkContext {
  readonly loop: Loop;
  readonly network: Network;
  readonly choices: Choices;
  readonly fingerprint = new Fingerprint();
  readonly dispatcher: Dispatcher = new Dispatcher(this);
  readonly observers: Observers<Machine>;
  readonly disks: Disks;
  readonly programs: SharedRunState;
  readonly freezer = new MessageFreezer();
  readonly handlerSites: HandlerSites;
  readonly undelivered = new Undelivered();
  factReaders: FactReaders | undefined;
  readonly names: HostId[];
  readonly servers: HostId[];
  readonly peers: readonly HostId[];
  /** The machines by index. Wherever a number refers to a machine, it is an index into this list. */
  readonly machines: Machine[] = [];
  /** The machines of all servers, including spare ones. */
  readonly serverMachines: Machine[];
  readonly machinesMax: number;
  readonly clientMachines: readonly Machine[];
  /** The members of a protocol's cluster, if they can change. */
  readonly membership: Membership | undefined;
  /** Set before the run if the servers are programs, and the scenario says how to operate them. */
  operator: Operator | undefined;
  readonly hasRandomTies: boolean;
  readonly hasReplicas: boolean;
  readonly messageReader: WorldSpec['messageReader'];
  readonly hasTimeService: boolean;
  /** Whether random drift spares the wall clocks. */
  readonly isWallSteady: boolean;
  readonly buggify: Buggify | undefined;
  /** Decides the order of events, and must be set before the run. Without it, each latency is drawn independently. */
  order: EventOrder | undefined;
  /** Whether random faults of a kind leave a machine alone. Only a test sets this. */
  spares: ((machine: Machine, kind: FaultKind) => boolean) | undefined;
  actor: Incarnation | undefined = undefined;
  /** Whether a protocol has used the global timers, clocks or random numbers. */
  usesGlobals = false;

  readonly #indices = new Map<HostId, number>();
  readonly #clocks: ClockSpec;
  /** Servers have the indices below the first of these, and those from the second on. */
  readonly #othersFrom: number;
  readonly #addedFrom: number;

  private constructor(
    spec: WorldSpec,
    machines: readonly WorldMachine[],
    choices: Choices,
    observer: WorldObserver,
    membership: Membership | undefined,
  ) {
    this.observers = new Observers<Machine>(this, observer);
    this.programs = new SharedRunState(
      this,
      startUsOf(spec.date),
      new LinuxChoices(spec.linux ?? {}, choices),
    );
    this.membership = membership;
    this.choices = choices;
    this.names = machines.map(({ id }) => id);
    this.servers = machines.filter(({ role }) => role === 'server').map(({ id }) => id);
    this.peers = Object.freeze([...this.servers]);
    this.machinesMax = machines.length + (spec.room ?? 0);
    this.#clocks = spec.clocks;
    for (const [index, id] of this.names.entries()) {
      if (this.#indices.has(id)) throw new Error(`two machines are called '${id}'`);
      this.#indices.set(id, index);
    }
    this.loop = new Loop(this.dispatcher, spec.limits);
    this.handlerSites = spec.handlerSites ?? new HandlerSites();
    this.hasRandomTies = spec.ties === 'random';
    this.hasReplicas = spec.hasReplicas ?? false;
    this.messageReader = spec.messageReader;
    this.buggify =
      spec.buggify === undefined
        ? undefined
        : new Buggify(spec.buggify, choices, (site) =>
            this.observers.reach(site, this.actor?.machine.index ?? -1),
          );
    this.isWallSteady = spec.clocks.isWallSteady ?? false;
    this.hasTimeService = spec.clocks.service !== undefined;
    this.disks = new Disks(spec.disk, this.servers, choices);
    this.network = new Network(spec.network, this);
    const shared = new StoredFiles(this.disks.traits);
    for (const machine of machines) this.#create(machine, machine.sharesDisk === true ? shared : undefined);
    const inRole = (...roles: readonly WorldMachine['role'][]) =>
      this.machines.filter(({ index }) => roles.includes(machines[index]!.role));
    this.serverMachines = inRole('server', 'spare');
    this.clientMachines = inRole('client');
    [this.#othersFrom, this.#addedFrom] = [this.serverMachines.length, machines.length];
    for (const machine of this.machines) {
      this.#setClock(machine, spec.clocks);
      const program = machines[machine.index]!.program as Partial<AttachedProgram>;
      machine.database = program.attach?.(machine, this);
      // A database is ready at once, before anything can reach it.
      const bootUs = program.attach === undefined ? choices.below(bootUsMax, `${machine.id} boot`) : 0;
      machine.schedule(bootUs, eventKind.boot, undefined);
    }
  }

  /**
   * Builds a world in which every machine is about to boot.
   *
   * @param membership needed for faults that add or remove servers; its program belongs to the operator among `machines`
   * @throws Error two machines have the same id, or `spec.network` names a machine that does not exist
   */
  static build(
    spec: WorldSpec,
    machines: readonly WorldMachine[],
    choices: Choices,
    observer: WorldObserver = {},
    membership?: Membership,
  ): World {
    return new World(spec, machines, choices, observer, membership);
  }

  #create({ id, entry = id, roleName = entry, group = entry, program }: WorldMachine, files?: StoredFiles) {
    const machine = new Machine(this, this.machines.length, { id, entry, roleName, group }, program, files);
    this.machines.push(machine);
    return machine;
  }

  /**
   * Adds a server to a world that is running, and boots it at this instant. It is not among the `peers` of the others.
   * @throws RangeError if its name is taken, or `WorldSpec.room` is used up
   */
  addServer(id: HostId, group: string, program: AnyProgram): Machine {
    if (this.#indices.has(id)) throw new RangeError(`there is already a machine called ${id}`);
    if (this.machines.length === this.machinesMax)
      throw new RangeError(`a test can start at most ${this.machinesMax - this.#addedFrom} machines`);
    this.#indices.set(id, this.names.length);
    this.names.push(id);
    this.servers.push(id);
    this.network.addMachine(id);
    const machine = this.#create({ id, entry: group, program, role: 'server' });
    this.serverMachines.push(machine);
    this.#setClock(machine, this.#clocks);
    this.restart(machine);
    return machine;
  }

  /** Whether the machine with this index is among `serverMachines`. */
  isServer(index: number): boolean {
    return index < this.#othersFrom || index >= this.#addedFrom;
  }

  #setClock(
    { id, clock }: Machine,
    { skewUs, driftPpm = 0, uncertaintyUs, service, isWallSteady = false }: ClockSpec,
  ): void {
    const around = (limit: number, label: string) =>
      this.choices.stream(`${id} clock ${label}`).around(limit);
    clock.standing = {
      skewUs: around(skewUs, 'skew'),
      driftPpm: driftPpm > 0 ? around(driftPpm, 'drift') : 0,
    };
    clock.offsetUs = clock.standing.skewUs;
    clock.uncertaintyUs = uncertaintyUs ?? uncertaintyUsDefault;
    if (driftPpm > 0) clock.drift(this.nowUs, clock.standing.driftPpm, isWallSteady);
    if (service === undefined) return;
    const daemon = new TimeService(service, clock, this.choices, id);
    const measure = () => {
      daemon.correct(this.nowUs);
      this.at(this.nowUs + daemon.gapUs(), measure);
    };
    this.at(this.nowUs + daemon.gapUs(), measure);
  }

  /** Runs until `loop.stop` is called, a limit is reached, or nothing is left to happen. */
  run(pump: Pump): Promise<Stop> {
    return this.loop.run(pump);
  }

  /** Gives links and disks other properties from now on. What is under way is not affected. */
  reconfigure({ network, disk }: Pick<WorldSpec, 'network' | 'disk'>): void {
    this.network.path.links = new Links(network, this.names);
    this.disks.latencies = createLatencies(disk);
  }

  /** Ends the servers of databases. The world cannot run afterwards. */
  release(): void {
    for (const { database } of this.machines) database?.release();
    for (const database of this.programs.sqlite.all) database.release();
  }

  /** Virtual time since the start of the run. */
  get nowUs(): number {
    return this.loop.nowUs;
  }

  /** @throws Error there is no such machine */
  machine(id: HostId): Machine {
    return this.machines[this.indexOf(id)]!;
  }

  find(id: HostId): number | undefined {
    return this.#indices.get(id);
  }

  /** @throws Error there is no such machine */
  indexOf(id: HostId): number {
    const index = this.#indices.get(id);
    if (index === undefined)
      throw new Error(`there is no machine '${id}'; the machines are ${this.names.join(', ')}`);
    return index;
  }

  /** The machine whose program runs now; undefined during a task of the simulator. */
  runningHost(): HostId | undefined {
    return this.names[this.dispatcher.current];
  }

  at(atUs: number, task: () => void): void {
    this.loop.schedule(Math.max(0, atUs - this.nowUs), 0, eventKind.task, -1, task);
  }

  /** Boots a machine in a separate event. Has no effect if it is up by then. */
  restart(machine: Machine): void {
    machine.schedule(0, eventKind.boot, undefined);
  }
}
