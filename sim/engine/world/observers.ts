/** Tells everyone who watches a world what happens in it: the code that runs it, the trace, and the subscribers. */
import type { HostId } from '../../../protocols/host.ts';
import type { Loop } from '../kernel/loop.ts';
import type {
  HostEventFields,
  HostEventType,
  PacketFacts,
  TraceEvent,
  WorldEventFields,
  WorldEventType,
} from './events.ts';
import { actingAs, type HasActor } from './machines/actor.ts';
import type { CodeLines } from './machines/code-lines.ts';
import type { NetworkCall, Packet } from './network/packet.ts';
import { PacketIdentities } from './network/packet-identities.ts';

/** Callbacks of the code that runs a world. */
export interface RunObserver<M> {
  /**
   * Called after every event in which a program ran, and whenever a machine boots, ends, pauses, resumes, falls behind
   * or catches up. It is also called right before a program ends, while the machine still exposes its last state.
   */
  turn?(machine: M): void;
  /** Called with every trace event, in order. Runs are faster without it. */
  trace?(event: TraceEvent): void;
  /** Called if a program does not catch an error or handle a rejection, unless it is a disk error. */
  uncaught?(machine: M, error: unknown): void;
}

/** Callbacks of faults, strategies and tests that wait for something to happen. They work whether or not the run is traced. */
export interface Subscriber<M> {
  /**
   * Called with the name of every event that a program logs, and with the type of most trace events. `index` is that of
   * the machine, or -1 for events of the whole world.
   */
  event?(name: string, index: number): void;
  /** Called only with the events that a program logs. */
  log?(name: string, index: number): void;
  /** Like `RunObserver.turn`. */
  turn?(machine: M): void;
  /** Called with every datagram that a machine sends to another one. Between replicas, also with the data of TCP. */
  departure?(packet: Packet): void;
  /**
   * Follows what one machine sends to another on a stream, which is one direction of a TCP connection, or all its datagrams to that machine.
   * - `sent`: a segment, an attempt to connect or a datagram is on its way for the first time.
   * - `received`: the oldest of them has arrived.
   * - `settled`: none of them is awaited any more.
   * - `broken`: an open connection has failed.
   * @param reverse the other direction of the same connection
   */
  transit?(stage: TransitStage, stream: unknown, from: number, to: number, reverse?: unknown): void;
  /** Called with the timeout of every call, and the length of every timer of a server. Those of clients are mostly pauses. */
  wait?(us: number, isCall: boolean): void;
  /** Called when a client has got a lock that is valid for this long. */
  lease?(client: number, us: number): void;
  /** Called when a client calls an operation or learns its outcome. `hasValue`: whether there is an argument, or a result. */
  operation?(
    client: number,
    stage: HostEventFields<'operation'>['stage'],
    hasValue: boolean,
    value: unknown,
  ): void;
  /** Called with every packet that a machine receives, before the program handles it. */
  arrival?(packet: Packet): void;
  /**
   * Called before each effect of a program, and may kill it. `kind` is the `MessageKind` or the name of the file operation, `request`
   * the packet that a message answers.
   */
  effect?(machine: M, kind: unknown, request: Packet | undefined): void;
  /** Called when a program is certain to send a message, a call or a successful reply. */
  send?(machine: M, request: Packet | undefined): void;
  /** Called when a `sometimes` condition is true, or a `buggify` site fires. */
  sometimesAssertion?(name: string, index: number): void;
}

export type TransitStage = 'sent' | 'received' | 'settled' | 'broken';

interface ObservedMachine {
  readonly id: HostId;
  readonly up: boolean;
  readonly incarnation: { readonly effectsUntilKill: number } | undefined;
}

interface ObservedWorld<M> extends HasActor {
  readonly loop: Loop;
  readonly machines: readonly M[];
  isServer(index: number): boolean;
}

/** Machines are given by index. `M` is `Machine`, which this file cannot import because machines report to it. */
export class Observers<M extends ObservedMachine = ObservedMachine> {
  /** Whether someone looks at the trace. The run must be the same either way. */
  readonly isTraced: boolean;
  /** When packets were sent, and were due. Undefined unless the run is traced. */
  readonly journeys: WeakMap<object, Pick<PacketFacts, 'sentUs' | 'dueUs'>> | undefined;
  /** Undefined unless the run is traced. */
  readonly identities: PacketIdentities | undefined;
  /** Undefined unless the run is traced, on a platform that can read stacks. */
  codeLines: CodeLines | undefined;
  /** Whether `Subscriber.departure` gets the data of TCP even if the machines are no replicas. */
  hearsAllData = false;
  /** Whether `print` has taken anything. */
  hasPrinted = false;
  /** An error of an observer in the middle of a turn, where throwing it would pass it to the program. */
  failure: { readonly error: unknown } | undefined;
  readonly #world: ObservedWorld<M>;
  readonly #observer: RunObserver<M>;
  #subscribers: readonly Subscriber<M>[] = [];
  /** How many events the trace has. */
  #traced = 0;
  /** The last event of the loop that is in the trace. */
  #tracedEvent = -1;
  readonly #callNumbers = new WeakMap<NetworkCall, number>();
  #calls = 0;

  constructor(world: ObservedWorld<M>, observer: RunObserver<M>) {
    this.#world = world;
    this.#observer = observer;
    this.isTraced = observer.trace !== undefined;
    this.journeys = observer.trace && new WeakMap();
    this.identities = observer.trace && new PacketIdentities();
  }

  /** Returns a function that ends the subscription. */
  subscribe(subscriber: Subscriber<M>): () => void {
    this.#subscribers = [...this.#subscribers, subscriber];
    return () => {
      this.#subscribers = this.#subscribers.filter((other) => other !== subscriber);
    };
  }

  /** Tells the subscribers and the trace about an operation of a client. */
  operates(client: number, operation: HostEventFields<'operation'>): void {
    const { stage, value } = operation;
    for (const subscriber of this.#subscribers)
      subscriber.operation?.(client, stage, value !== undefined, value);
    this.trace('operation', client, () => operation);
  }

  /** A machine sends a message to another one. */
  departs(packet: Packet): void {
    for (const subscriber of this.#subscribers) subscriber.departure?.(packet);
  }

  /** See `Subscriber.transit`. */
  transits(stage: TransitStage, stream: unknown, from: number, to: number, reverse?: unknown): void {
    if (from !== to)
      for (const subscriber of this.#subscribers) subscriber.transit?.(stage, stream, from, to, reverse);
  }

  /** A program has set a timer, or made a call with this timeout. */
  waits(index: number, ms: number, isCall: boolean): void {
    if (!isCall && !this.#world.isServer(index)) return;
    for (const subscriber of this.#subscribers) subscriber.wait?.(1000 * ms, isCall);
  }

  /** See `Subscriber.lease`. */
  leases(client: number, us: number): void {
    for (const subscriber of this.#subscribers) subscriber.lease?.(client, us);
  }

  arrives(packet: Packet): void {
    if (this.#subscribers.length > 0)
      for (const subscriber of this.#subscribers) subscriber.arrival?.(packet);
  }

  uncaught(index: number, error: unknown): void {
    this.#observer.uncaught?.(this.#world.machines[index]!, error);
  }

  /** Shows a machine after a turn of its program, or after a change from outside. */
  stateChanged(index: number): void {
    const machine = this.#world.machines[index]!;
    try {
      actingAs(this.#world, undefined, () => {
        this.#observer.turn?.(machine);
        for (const subscriber of this.#subscribers) subscriber.turn?.(machine);
      });
    } catch (error) {
      // A guard has refused what a view or an invariant did. It has already reported that, and stopped the run.
      if ((error as Error | undefined)?.name !== 'NondeterminismError') throw error;
    }
  }

  /** Announces an effect to the subscribers, which may kill the program. */
  beforeEffect(index: number, kind: unknown, request: Packet | undefined): void {
    if (this.#subscribers.length === 0) return;
    const machine = this.#world.machines[index]!;
    actingAs(this.#world, undefined, () => {
      for (const subscriber of this.#subscribers) if (machine.up) subscriber.effect?.(machine, kind, request);
      if (typeof kind !== 'object' || !machine.up || machine.incarnation?.effectsUntilKill === 0) return;
      for (const subscriber of this.#subscribers) subscriber.send?.(machine, request);
    });
  }

  /** Tells the subscribers that a machine has reached a sometimes assertion. */
  reach(name: string, index: number): void {
    for (const subscriber of this.#subscribers) subscriber.sometimesAssertion?.(name, index);
  }

  /** Shows a machine right before its program ends. Never throws. */
  aboutToEnd(index: number): void {
    try {
      this.stateChanged(index);
    } catch (error) {
      this.failure ??= { error };
    }
  }

  /** The number by which the trace connects a request with its answer or its timeout. */
  numberOf(call: NetworkCall | undefined): Pick<PacketFacts, 'call'> {
    if (call === undefined) return {};
    if (!this.#callNumbers.has(call)) this.#callNumbers.set(call, this.#calls++);
    return { call: this.#callNumbers.get(call)! };
  }

  /** Traces that a program handles a socket, unless the current event is in the trace already. */
  traceSocket(index: number): void {
    if (this.#tracedEvent !== this.#world.loop.event) this.record('socket', index, () => ({}));
  }

  /** Adds an event to the trace. `fields` is called only if someone looks at it. */
  trace<T extends HostEventType>(type: T, index: number, fields: () => HostEventFields<T>): void {
    if (this.#subscribers.length > 0) {
      const name = type === 'log' ? (fields() as HostEventFields<'log'>).name : type;
      for (const subscriber of this.#subscribers) subscriber.event?.(name, index);
      if (type === 'log') for (const subscriber of this.#subscribers) subscriber.log?.(name, index);
    }
    this.record(type, index, fields);
  }

  /** Logs each line of a text for a machine; false if `index` is -1. No fault can wait for it, so it changes no run. */
  print(index: number, text: () => string): boolean {
    if (index < 0) return false;
    // The code of a program that was killed may run on for a moment.
    if (!this.#world.machines[index]!.up) return true;
    this.hasPrinted = true;
    for (const line of this.isTraced ? text().split('\n') : []) {
      this.record('log', index, () => ({ name: 'console', fields: { line } }));
    }
    return true;
  }

  /** Adds an event of the whole world to the trace. */
  traceWorld<T extends WorldEventType>(type: T, fields: () => WorldEventFields<T>): void {
    for (const subscriber of this.#subscribers) subscriber.event?.(type, -1);
    this.record(type, -1, fields);
  }

  /** Adds an event to the trace without calling subscribers, which would cost too much for the most frequent ones. */
  record<T extends TraceEvent['type']>(type: T, index: number, fields: () => object): void {
    const { trace } = this.#observer;
    if (trace === undefined) return;
    const { nowUs, event, cause } = this.#world.loop;
    const position = { seq: this.#traced, event, cause, atUs: nowUs, type };
    this.#traced += 1;
    this.#tracedEvent = event;
    const where = index < 0 ? position : Object.assign(position, { host: this.#world.machines[index]!.id });
    trace.call(this.#observer, Object.assign(where, fields()) as unknown as TraceEvent);
  }
}
