/**
 * A world: machines with their programs, the network between them, and the event loop that drives them. Everything that
 * happens in it follows from its specification, the programs and the seed.
 */

import { type AnyProgram, type HostId, isDiskError } from '../../protocols/host.ts';
import { MessageFreezer } from '../../protocols/message.ts';
import type { Choices } from '../kernel/choices.ts';
import type { EventHandle, EventQueue } from '../kernel/event-queue.ts';
import { Fingerprint } from '../kernel/fingerprint.ts';
import { type EventHandler, type Limits, Loop, type Pump, type Stop } from '../kernel/loop.ts';
import { Buggify } from './buggify.ts';
import { DamageLedger } from './disk/damage-ledger.ts';
import { type DiskTraits, StoredFiles } from './disk/disk.ts';
import type { PendingDiskOperation } from './disk/host-disk.ts';
import { createSampler } from './distribution.ts';
import type { EventOrder } from './event-order.ts';
import type {
  HostEventFields,
  HostEventType,
  TraceEvent,
  WorldEventFields,
  WorldEventType,
} from './events.ts';
import type { PendingCall } from './machines/call.ts';
import { type DiskSamplers, eventKind, type WorldContext } from './machines/context.ts';
import { HandlerSites } from './machines/handler-sites.ts';
import type { SimulatedTimer } from './machines/host.ts';
import { Machine } from './machines/machine.ts';
import type { Membership } from './machines/membership.ts';
import { TimeService } from './machines/time-service.ts';
import { Links } from './network/link.ts';
import { Network } from './network/network.ts';
import type { Packet, Waiter } from './network/packet.ts';
import type { NetworkContext } from './network/wire.ts';
import { Absences } from './programs/absences.ts';
import { Accesses } from './programs/accesses.ts';
import { Disturbances } from './programs/disturbances.ts';
import type { ProgramInspector } from './programs/inspector.ts';
import type { Service } from './programs/service.ts';
import { SetUp } from './programs/set-up.ts';
import { SqliteDatabases } from './programs/sqlite-databases.ts';
import type { BuggifySpec, ClockSpec, DiskSpec, NetworkSpec } from './spec.ts';

export interface WorldSpec {
  readonly network: NetworkSpec;
  readonly clocks: ClockSpec;
  readonly disk: DiskSpec;
  /** The order of machines with events at the same instant. */
  readonly ties: 'random' | 'fifo';
  readonly buggify?: BuggifySpec;
  readonly limits: Limits;
  /** Where handlers were registered in earlier runs of the same programs. */
  readonly handlerSites?: HandlerSites;
}

export interface WorldMachine {
  readonly id: HostId;
  readonly program: AnyProgram;
  /**
   * Only servers are `peers` of every machine. Spare servers run the same program and can join later. Random faults are never
   * aimed at an operator. Machines are passed to a world in the order of these roles.
   */
  readonly role: 'server' | 'spare' | 'client' | 'operator';
  /** All such machines use one disk together. */
  readonly sharesDisk?: boolean;
}

/** The program of a service. Its machine boots at time 0. */
export type ServiceProgram = AnyProgram & {
  /** Called once, when the world is built. A mock has nothing to query, and returns undefined. */
  attach(machine: Machine, world: World): Service | undefined;
};

/** Callbacks of the code that runs a world. */
export interface WorldObserver {
  /**
   * Called after every event in which a program ran, and whenever a machine boots, ends, pauses, resumes, falls behind
   * or catches up. It is also called right before a program ends, while the machine still exposes its last state.
   */
  turn?(machine: Machine): void;
  /** Called with every trace event, in order. Runs are faster without it. */
  trace?(event: TraceEvent): void;
  /** Called if a program does not catch an error or handle a rejection, unless it is a disk error. */
  uncaught?(machine: Machine, error: unknown): void;
}

/** Callbacks of faults, strategies and tests that wait for something to happen. They work whether or not the run is traced. */
export interface Subscriber {
  /**
   * Called with the name of every event that a program logs, and with the type of most trace events. `index` is that of
   * the machine, or -1 for events of the whole world.
   */
  event?(name: string, index: number): void;
  /** Like `WorldObserver.turn`. */
  turn?(machine: Machine): void;
  /** Called with every datagram that a machine sends to another one. */
  departure?(packet: Packet): void;
  /** Called with the timeout of every call, and the length of every timer of a server. Those of clients are mostly pauses. */
  wait?(us: number, isCall: boolean): void;
  /** Called when a client calls an operation or learns its outcome. `hasValue`: whether there is an argument, or a result. */
  operation?(client: number, stage: HostEventFields<'operation'>['stage'], hasValue: boolean): void;
  /** Called with every packet that a machine receives, before the program handles it. */
  arrival?(packet: Packet): void;
  /**
   * Called before each effect of a program, and may kill it. `kind` is the `MessageKind` or the name of the file operation, `request`
   * the packet that a message answers.
   */
  effect?(machine: Machine, kind: unknown, request: Packet | undefined): void;
  /** Called when a program is certain to send a message, a call or a successful reply. */
  send?(machine: Machine, request: Packet | undefined): void;
  /** Called when a `sometimes` condition is true, or a `buggify` site fires. */
  coveragePoint?(name: string): void;
}

/** The usual bound of Spanner's clocks. */
const uncertaintyUsDefault = 7_000;
/** Machines boot at random times up to this. */
const bootUsMax = 10_000;
const noFields = () => ({});

const diskSamplers = ({ read, write, sync }: DiskSpec): DiskSamplers => ({
  read: createSampler(read),
  write: createSampler(write),
  sync: createSampler(sync),
});

export class World implements WorldContext, NetworkContext, EventHandler {
  readonly loop: Loop;
  readonly network: Network;
  readonly choices: Choices;
  readonly fingerprint = new Fingerprint();
  syncs = 0;
  /** Whether `print` has taken anything. */
  hasPrinted = false;
  /** Tasks to call when the run is over; see `SharedRunState`. */
  readonly cleanUps: (() => void)[] = [];
  readonly setUp = new SetUp();
  readonly disturbances = new Disturbances(() => this.nowUs);
  readonly accesses = new Accesses();
  readonly absences = new Absences();
  readonly inspectors: ProgramInspector[] = [];
  readonly sqlite = new SqliteDatabases();
  readonly freezer = new MessageFreezer();
  readonly handlerSites: HandlerSites;
  readonly names: readonly HostId[];
  readonly servers: readonly HostId[];
  /** The machines by index. Wherever a number refers to a machine, it is an index into this list. */
  readonly machines: readonly Machine[];
  /** The machines of all servers, including spare ones. */
  readonly serverMachines: readonly Machine[];
  readonly clientMachines: readonly Machine[];
  /** The members of the cluster, if they can change. */
  readonly membership: Membership | undefined;
  disk: DiskSamplers;
  readonly diskTraits: DiskTraits;
  readonly ledger: DamageLedger;
  readonly hasRandomTies: boolean;
  readonly hasTimeService: boolean;
  readonly buggify: Buggify | undefined;
  /** Decides the order of events, and must be set before the run. Without it, each latency is drawn independently. */
  order: EventOrder | undefined;
  readonly journeys: NetworkContext['journeys'];

  readonly #observer: WorldObserver;
  readonly #indices = new Map<HostId, number>();
  #subscribers: readonly Subscriber[] = [];
  /** How many events the trace has. */
  #traced = 0;
  /** The last event of the loop that is in the trace. */
  #tracedEvent = -1;
  /** The machine whose network stack is at work, or -1; and the socket that it has woken first. */
  #inStack = -1;
  #woken: Waiter | undefined;
  /** The machine of the current event; -1 for a task of the simulator. */
  #current = -1;
  /** An error of an observer in the middle of a turn, where throwing it would pass it to the program. */
  #observerError: { readonly error: unknown } | undefined;

  private constructor(
    spec: WorldSpec,
    machines: readonly WorldMachine[],
    choices: Choices,
    observer: WorldObserver,
    membership: Membership | undefined,
  ) {
    this.#observer = observer;
    this.journeys = observer.trace && new WeakMap();
    this.membership = membership;
    this.choices = choices;
    this.names = machines.map(({ id }) => id);
    this.servers = Object.freeze(machines.filter(({ role }) => role === 'server').map(({ id }) => id));
    for (const [index, id] of this.names.entries()) {
      if (this.#indices.has(id)) throw new Error(`two machines are called '${id}'`);
      this.#indices.set(id, index);
    }
    this.loop = new Loop(this, spec.limits);
    this.handlerSites = spec.handlerSites ?? new HandlerSites();
    this.hasRandomTies = spec.ties === 'random';
    this.buggify =
      spec.buggify === undefined ? undefined : new Buggify(spec.buggify, choices, (site) => this.reach(site));
    this.hasTimeService = spec.clocks.service !== undefined;
    this.disk = diskSamplers(spec.disk);
    this.diskTraits = {
      capacityBytes: spec.disk.capacityBytes ?? Number.POSITIVE_INFINITY,
      atomicRenames: spec.disk.renames !== 'torn',
    };
    this.ledger = new DamageLedger(this.servers, choices);
    this.network = new Network(spec.network, this);
    const shared = new StoredFiles(this.diskTraits);
    this.machines = machines.map(
      ({ id, program, sharesDisk }, index) =>
        new Machine(this, index, id, program, sharesDisk === true ? shared : undefined),
    );
    const inRole = (...roles: readonly WorldMachine['role'][]) =>
      this.machines.filter(({ index }) => roles.includes(machines[index]!.role));
    this.serverMachines = inRole('server', 'spare');
    this.clientMachines = inRole('client');
    for (const machine of this.machines) {
      this.#setClock(machine, spec.clocks);
      const program = machines[machine.index]!.program as Partial<ServiceProgram>;
      machine.service = program.attach?.(machine, this);
      // A service is ready at once, before anything can reach it.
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

  #setClock({ id, clock }: Machine, { skewUs, driftPpm = 0, uncertaintyUs, service }: ClockSpec): void {
    const around = (limit: number, label: string) =>
      this.choices.stream(`${id} clock ${label}`).around(limit);
    clock.offsetUs = around(skewUs, 'skew');
    clock.uncertaintyUs = uncertaintyUs ?? uncertaintyUsDefault;
    if (driftPpm > 0) clock.drift(0, around(driftPpm, 'drift'));
    if (service === undefined) return;
    const daemon = new TimeService(service, clock, this.choices, id);
    const measure = () => {
      daemon.correct(this.nowUs);
      this.at(this.nowUs + daemon.gapUs(), measure);
    };
    this.at(daemon.gapUs(), measure);
  }

  /** Runs until `loop.stop` is called, a limit is reached, or nothing is left to happen. */
  run(pump: Pump): Promise<Stop> {
    return this.loop.run(pump);
  }

  /** Gives links and disks other properties from now on. What is under way is not affected. */
  reconfigure({ network, disk }: Pick<WorldSpec, 'network' | 'disk'>): void {
    this.network.path.links = new Links(network, this.names);
    this.disk = diskSamplers(disk);
  }

  /** Ends the servers of services. The world cannot run afterwards. */
  release(): void {
    for (const { service } of this.machines) service?.release();
    for (const database of this.sqlite.all) database.release();
  }

  /** Whether someone looks at the trace. The run must be the same either way. */
  get isTraced(): boolean {
    return this.#observer.trace !== undefined;
  }

  /** Virtual time since the start of the run. */
  get nowUs(): number {
    return this.loop.nowUs;
  }

  get event(): number {
    return this.loop.event;
  }

  get cause(): number {
    return this.loop.cause;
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
    return this.names[this.#current];
  }

  /** Returns a function that ends the subscription. */
  subscribe(subscriber: Subscriber): () => void {
    this.#subscribers = [...this.#subscribers, subscriber];
    return () => {
      this.#subscribers = this.#subscribers.filter((other) => other !== subscriber);
    };
  }

  at(atUs: number, task: () => void): void {
    this.loop.schedule(Math.max(0, atUs - this.nowUs), 0, eventKind.task, -1, task);
  }

  /** Boots a machine in a separate event. Has no effect if it is up by then. */
  restart(machine: Machine): void {
    machine.schedule(0, eventKind.boot, undefined);
  }

  dispatch(queue: EventQueue): boolean {
    const { kind, subject, payload } = queue;
    if (kind === eventKind.deliver && this.order?.postpones?.(payload as Packet)) return false;
    this.fingerprint.addTime(queue.timeUs);
    this.fingerprint.add(Math.imul(subject + 2, 31) + kind);
    if (kind === eventKind.task) {
      this.#current = -1;
      (payload as () => void)();
      return true;
    }
    const machine = this.machines[subject]!;
    const isForStack =
      kind === eventKind.deliver ? (payload as Packet).carrier !== undefined : kind === eventKind.stack;
    if (isForStack) return this.#runStack(machine, payload as Packet | (() => void));
    if (machine.mayDefer && kind !== eventKind.boot && machine.defer(kind, payload)) return false;
    return this.#handle(machine, kind, payload);
  }

  /** Returns true if the program then handled a socket. */
  #runStack(machine: Machine, work: Packet | (() => void)): boolean {
    this.#current = -1;
    this.#inStack = machine.index;
    if (typeof work === 'function') work();
    else if (this.network.arrive(work)) work.carrier!.arrive(work);
    const woken = this.#woken;
    this.#inStack = -1;
    this.#woken = undefined;
    if (woken === undefined || (machine.mayDefer && machine.defer(eventKind.socket, woken))) return false;
    return this.#handle(machine, eventKind.socket, woken);
  }

  handleDeferred(index: number, kind: number, payload: unknown): void {
    this.#handle(this.machines[index]!, kind, payload);
  }

  /** Returns true if code of the program ran. The kind of an event determines the type of its payload. */
  #handle(machine: Machine, kind: number, payload: unknown): boolean {
    const { index } = machine;
    this.#current = index;
    switch (kind) {
      case eventKind.deliver:
        return this.network.arrive(payload as Packet) && this.receive(payload as Packet);
      case eventKind.socket:
        return (payload as Waiter).run();
      case eventKind.timer:
        this.#record('timer', index, noFields);
        return this.#fire(machine, payload as SimulatedTimer);
      case eventKind.callTimeout:
        this.#record('timeout', index, noFields);
        return (payload as PendingCall).timeOut();
      case eventKind.disk: {
        this.#record('disk', index, noFields);
        const operation = payload as PendingDiskOperation;
        if (!operation.incarnation.alive) return false;
        operation.complete();
        return true;
      }
      default:
        machine.boot();
        return true;
    }
  }

  receive(packet: Packet): boolean {
    this.arrived(packet);
    return this.machines[packet.to]!.receive(packet);
  }

  /** Tells the subscribers and the trace about an operation of a client. */
  operates(client: number, operation: HostEventFields<'operation'>): void {
    const { stage, value } = operation;
    for (const subscriber of this.#subscribers) subscriber.operation?.(client, stage, value !== undefined);
    this.trace('operation', client, () => operation);
  }

  departs(packet: Packet): void {
    for (const subscriber of this.#subscribers) subscriber.departure?.(packet);
  }

  waits(index: number, ms: number, isCall: boolean): void {
    if (!isCall && index >= this.serverMachines.length) return;
    for (const subscriber of this.#subscribers) subscriber.wait?.(1000 * ms, isCall);
  }

  arrived(packet: Packet): void {
    this.fingerprint.add(packet.hash);
    this.#record('deliver', packet.to, () => this.network.wire.describe(packet));
    if (this.#subscribers.length > 0)
      for (const subscriber of this.#subscribers) subscriber.arrival?.(packet);
  }

  #fire(machine: Machine, timer: SimulatedTimer): boolean {
    if (!timer.incarnation.alive || timer.isCancelled || timer.isEarly()) return false;
    try {
      timer.task();
    } catch (error) {
      if (timer.incarnation.alive) this.uncaught(machine.index, error);
    }
    return true;
  }

  settle(): void {
    if (this.#observerError !== undefined) throw this.#observerError.error;
    if (this.#current < 0) return;
    this.stateChanged(this.#current);
    this.machines[this.#current]!.incarnation?.onTurn?.();
  }

  unhandled(reason: unknown): void {
    if (this.#current >= 0 && this.machines[this.#current]!.up) this.uncaught(this.#current, reason, true);
  }

  uncaught(index: number, error: unknown, isRejection = false): void {
    // Renaming a file that does not exist is a bug in the program. All other disk errors are the fault of the disk.
    // What ordinary programs see of a disk fault has it as its cause.
    const reason = isDiskError(error) ? error : (error as { cause?: unknown } | null | undefined)?.cause;
    if (isDiskError(reason) && reason.code !== 'missing') {
      this.machines[index]!.halt(reason);
      return;
    }
    if (this.machines[index]!.incarnation?.onUncaught?.(error, isRejection) === true) return;
    this.#observer.uncaught?.(this.machines[index]!, error);
  }

  stateChanged(index: number): void {
    const machine = this.machines[index]!;
    this.#observer.turn?.(machine);
    for (const subscriber of this.#subscribers) subscriber.turn?.(machine);
  }

  beforeEffect(index: number, kind: unknown, request: Packet | undefined): void {
    if (this.#subscribers.length === 0) return;
    const machine = this.machines[index]!;
    for (const subscriber of this.#subscribers) if (machine.up) subscriber.effect?.(machine, kind, request);
    if (typeof kind !== 'object' || !machine.up || machine.incarnation?.effectsUntilKill === 0) return;
    for (const subscriber of this.#subscribers) subscriber.send?.(machine, request);
  }

  /** Tells the subscribers that a coverage point was reached. */
  reach(name: string): void {
    for (const subscriber of this.#subscribers) subscriber.coveragePoint?.(name);
  }

  aboutToEnd(index: number): void {
    try {
      this.stateChanged(index);
    } catch (error) {
      this.#observerError ??= { error };
    }
  }

  deliverAfter(delayUs: number, tie: number, packet: Packet, cause = this.loop.event): EventHandle {
    const { queue, nowUs } = this.loop;
    if (this.journeys?.has(packet) === false)
      this.journeys.set(packet, { sentUs: nowUs, dueUs: nowUs + delayUs });
    return queue.push(nowUs + delayUs, tie, eventKind.deliver, packet.to, cause, packet);
  }

  cancelDelivery(delivery: EventHandle): boolean {
    return this.loop.queue.cancel(delivery);
  }

  inStackAfter(delayUs: number, index: number, task: () => void): EventHandle {
    return this.loop.schedule(delayUs, 0, eventKind.stack, index, task);
  }

  wake(delayUs: number, index: number, waiter: Waiter, cause = this.loop.event): void {
    if (delayUs === 0 && index === this.#inStack && this.#woken === undefined) this.#woken = waiter;
    else this.loop.queue.push(this.nowUs + delayUs, 0, eventKind.socket, index, cause, waiter);
  }

  traceSocket(index: number): void {
    if (this.#tracedEvent !== this.loop.event) this.#record('socket', index, noFields);
  }

  trace<T extends HostEventType>(type: T, index: number, fields: () => HostEventFields<T>): void {
    if (this.#subscribers.length > 0) {
      const name = type === 'log' ? (fields() as HostEventFields<'log'>).name : type;
      for (const subscriber of this.#subscribers) subscriber.event?.(name, index);
    }
    this.#record(type, index, fields);
  }

  traceStatement(host: HostId, facts: HostEventFields<'statement'>): void {
    this.#record('statement', this.indexOf(host), () => facts);
  }

  /** Logs each line of a text for the machine that is running; false if none is. No fault can wait for it, so it changes no run. */
  print(text: () => string): boolean {
    if (this.#current < 0) return false;
    // The code of a program that was killed may run on for a moment.
    if (!this.machines[this.#current]!.up) return true;
    this.hasPrinted = true;
    for (const line of this.isTraced ? text().split('\n') : []) {
      this.#record('log', this.#current, () => ({ name: 'console', fields: { line } }));
    }
    return true;
  }

  /** Adds an event of the whole world to the trace. */
  traceWorld<T extends WorldEventType>(type: T, fields: () => WorldEventFields<T>): void {
    for (const subscriber of this.#subscribers) subscriber.event?.(type, -1);
    this.#record(type, -1, fields);
  }

  /** Adds an event to the trace without calling subscribers, which would cost too much for the most frequent ones. */
  #record<T extends TraceEvent['type']>(type: T, index: number, fields: () => object): void {
    const { trace } = this.#observer;
    if (trace === undefined) return;
    const { nowUs, event, cause } = this.loop;
    const position = { seq: this.#traced, event, cause, atUs: nowUs, type };
    this.#traced += 1;
    this.#tracedEvent = event;
    const where = index < 0 ? position : Object.assign(position, { host: this.names[index]! });
    trace.call(this.#observer, Object.assign(where, fields()) as unknown as TraceEvent);
  }
}
