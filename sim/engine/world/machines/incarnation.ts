/** One life of a program, from boot to crash or stop. */

import type { Clock, HostId, Shape } from '../../../../protocols/host.ts';
import type { Packet } from '../network/packet.ts';
import type { ListeningPlace } from '../programs/process-host.ts';
import type { Sockets } from '../sockets/api.ts';
import type { Storage } from '../spec.ts';
import type { MachineContext } from './context.ts';
import { loggedFieldsOf } from './copy.ts';
import { DiskTrouble } from './disk-trouble.ts';
import { Reports } from './reports.ts';
import type { ShutdownPolicy, Stopping } from './shutdown.ts';

export type Handler = (request: never, from: HostId) => unknown;

/** The promise of an operation that a dead incarnation started. */
export const neverSettles = <T>(): Promise<T> => new Promise<T>(() => {});

/** What the global timers, clocks and random numbers of a protocol are made from. */
export interface MachineGlobals {
  /** Unique in the run. */
  readonly name: string;
  readonly clock: Clock;
  /** 32 random bits, unsigned. */
  word(): number;
}

export class Incarnation {
  readonly machine: MachineContext;
  /** Counts the boots of the machine, from 1. */
  readonly number: number;
  /** The zero of `host.clock.elapsed()`, by the monotonic clock of the machine. */
  readonly bootedUs: number;
  alive = true;
  hasListened = false;
  readonly diskTrouble: DiskTrouble;
  /** False for an ordinary process, which has a realm of its own. */
  mayUseGlobals = true;
  /** Undefined until the program uses them. */
  globals: MachineGlobals | undefined = undefined;
  diskOperationsBegun = 0;
  diskOperationsEnded = 0;
  /** How many more effects the program may have before it is killed; -1 if no kill is planned. */
  effectsUntilKill = -1;
  /** What that kill does to the disk. */
  killStorage: Storage = 'lose-unsynced';
  /** The handler that `ProcessHost.onUncaught` has set. */
  onUncaught: ((error: unknown, isRejection: boolean) => boolean) | undefined = undefined;
  /** The handler that `ProcessHost.onTurn` has set. */
  onTurn: (() => void) | undefined = undefined;
  /** How the program is stopped. Only ordinary processes have a policy. */
  shutdownPolicy: ShutdownPolicy | undefined = undefined;
  stopping: Stopping | undefined = undefined;
  /** The handlers of messages, by `MessageKind.number`. */
  readonly handlers: (Handler | undefined)[] = [];
  /** Takes the messages that come in an `Envelope`, whatever their kind. Returns false if no code of the program ran. */
  onEnvelope: ((packet: Packet) => boolean) | undefined = undefined;
  /** What the program has declared about requests, by `MessageKind.number`. */
  shapes: (Shape<unknown> | undefined)[] | undefined = undefined;
  /** What the program and its mounts expose. */
  readonly views: { readonly prefix: string; readonly view: () => object }[] = [];
  readonly reports: Reports = new Reports(this);
  readonly stopTasks: (() => void | Promise<void>)[] = [];
  /** The tasks that `ProcessHost.onEnd` has added. */
  readonly endTasks: (() => void)[] = [];
  /** Resolves when `end` is called. */
  readonly ended: Promise<void>;
  end: () => void = () => {};
  /** The cached state of a program that exposes only its mounts. Each mount's view is only called when its part is read. */
  #mounts: { readonly count: number; readonly state: object } | undefined;
  #sockets: Sockets | undefined;
  #programView: (() => object) | undefined;
  #viewsTried = 0;

  constructor(machine: MachineContext, number: number) {
    this.machine = machine;
    this.diskTrouble = new DiskTrouble(machine);
    this.number = number;
    // At the start of a run, all machines are switched on together, so their clocks share a zero even if programs boot a little later.
    this.bootedUs = number === 1 ? 0 : machine.clock.elapsedUs(machine.world.loop.nowUs);
    this.ended = new Promise((resolve) => {
      this.end = resolve;
    });
  }

  /**
   * Must be called before every effect: a message, or a change to a file. Returns false if the effect must not happen,
   * because the incarnation is dead or is killed at this moment.
   */
  effect(kind: unknown, request?: Packet): boolean {
    if (this.alive) this.machine.world.observers.beforeEffect(this.machine.index, kind, request);
    if (!this.alive) return false;
    if (this.effectsUntilKill < 0) return true;
    if (this.effectsUntilKill === 0) {
      this.machine.kill(this.killStorage);
      return false;
    }
    this.effectsUntilKill -= 1;
    return true;
  }

  get sockets(): Sockets {
    const { world, index, lookupFaults } = this.machine;
    this.#sockets ??= world.network.socketsFor(index, this, {
      faults: lookupFaults,
      // Clients stand for users outside the network of the servers.
      namesVanish: () => world.isServer(index) && world.programs.linux.applies('vanishingNames'),
    });
    return this.#sockets;
  }

  listens(address: string, port: number): void {
    const isEverywhere = address === '::' || address === '0.0.0.0';
    this.hasListened = true;
    const { listened } = this.machine;
    const added: ListeningPlace = isEverywhere ? { port } : { port, address };
    if (!listened.some((known) => known.port === port && known.address === added.address))
      listened.push(added);
  }

  binds(): void {
    this.machine.hasDatagramSocket = true;
  }

  /** Runs the handler of one of the program's sockets. */
  run(handler: () => void): void {
    const { world, index } = this.machine;
    world.observers.traceSocket(index);
    try {
      handler();
    } catch (error) {
      if (this.alive) world.dispatcher.uncaught(index, error);
    }
  }

  log(name: string, detail: object | undefined): void {
    const { world, index } = this.machine;
    if (this.alive)
      world.observers.trace('log', index, () => ({
        name,
        fields: loggedFieldsOf(detail),
      }));
  }

  get hasProgramView(): boolean {
    return this.#programView !== undefined;
  }

  /** For `expose` of `skerry/assert`. A view that throws is a mistake in the program, which no handler of the program may hide. */
  exposeProgram(view: () => object): void {
    const { world, index } = this.machine;
    const guarded = (): object => {
      try {
        return this.#programView?.() ?? {};
      } catch (error) {
        this.#programView = () => ({});
        world.observers.uncaught(index, error);
        return {};
      }
    };
    if (this.#programView === undefined) this.views.push({ prefix: '', view: guarded });
    this.#programView = view;
  }

  /**
   * Calls the views, so that one which uses a global timer or random number is refused even if nothing records it.
   * @param isRepeated false to save time, and only call them if there is a new one
   */
  tryViews(isRepeated: boolean): void {
    if (!isRepeated && this.#viewsTried === this.views.length) return;
    this.#viewsTried = this.views.length;
    for (const { view } of this.views) view();
  }

  /** What the program itself exposes, without its mounts. */
  ownState(): object | undefined {
    for (const { prefix, view } of this.views) if (prefix === '') return view();
    return undefined;
  }

  /** What the program exposes, with the state of each mount under its name; undefined if it exposes nothing. */
  state(): object | undefined {
    const views = this.views;
    if (views.length === 0) return undefined;
    if (views.length === 1 && views[0]!.prefix === '') return views[0]!.view();
    if (this.#mounts?.count === views.length) return this.#mounts.state;
    const state: Record<string, object> = {};
    if (views.every(({ prefix }) => prefix !== '')) {
      for (const [index, { prefix }] of views.entries()) {
        Object.defineProperty(state, prefix.slice(0, -1), {
          enumerable: true,
          get: () => views[index]!.view(),
        });
      }
      this.#mounts = { count: views.length, state };
      return state;
    }
    for (const { prefix, view } of views) {
      if (prefix === '') Object.assign(state, view());
      else state[prefix.slice(0, -1)] = view();
    }
    return state;
  }
}
