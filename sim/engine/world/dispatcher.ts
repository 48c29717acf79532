/** Passes each event of the loop to the machine, the network stack or the task that it is meant for. */

import { isDiskError } from '../../../protocols/host.ts';
import type { EventHandle, EventQueue } from '../kernel/event-queue.ts';
import { BrokenInvariant, invariant } from '../kernel/invariant.ts';
import type { EventHandler } from '../kernel/loop.ts';
import type { PendingDiskOperation } from './disk/host-disk.ts';
import type { PendingCall } from './machines/call.ts';
import { eventKind, type WorldContext } from './machines/context.ts';
import type { Machine } from './machines/machine.ts';
import type { SimulatedTimer } from './machines/timers.ts';
import type { Packet, Waiter } from './network/packet.ts';
import type { PacketDispatcher } from './network/wire.ts';

type DispatchedWorld = WorldContext & { readonly machines: readonly Machine[] };

const noFields = () => ({});

export class Dispatcher implements EventHandler, PacketDispatcher {
  /** The machine of the current event; -1 for a task of the simulator. */
  current = -1;
  readonly #world: DispatchedWorld;
  /** The machine whose network stack is at work, or -1. */
  #inStack = -1;
  /** The first socket that this stack has woken. */
  #woken: Waiter | undefined;

  constructor(world: DispatchedWorld) {
    this.#world = world;
  }

  dispatch(queue: EventQueue): boolean {
    const { kind, subject, payload } = queue;
    this.#world.actor = undefined;
    if (kind === eventKind.deliver && this.#world.order?.postpones?.(payload as Packet)) return false;
    this.#world.fingerprint.addTime(queue.timeUs);
    this.#world.fingerprint.add(Math.imul(subject + 2, 31) + kind);
    if (kind === eventKind.task) {
      this.current = -1;
      (payload as () => void)();
      return true;
    }
    const machine = this.#world.machines[subject]!;
    const isForStack =
      kind === eventKind.deliver ? (payload as Packet).carrier !== undefined : kind === eventKind.stack;
    if (isForStack) return this.#runStack(machine, payload as Packet | (() => void));
    if (machine.mayDefer && kind !== eventKind.boot && machine.defer(kind, payload)) return false;
    return this.#handle(machine, kind, payload);
  }

  /** Returns true if the program then handled a socket. */
  #runStack(machine: Machine, work: Packet | (() => void)): boolean {
    invariant(this.#inStack === -1, 'one network stack works at a time');
    this.current = -1;
    this.#inStack = machine.index;
    if (typeof work === 'function') work();
    else if (this.#world.network.arrive(work)) work.carrier!.arrive(work);
    const woken = this.#woken;
    this.#inStack = -1;
    this.#woken = undefined;
    if (woken === undefined || (machine.mayDefer && machine.defer(eventKind.socket, woken))) return false;
    return this.#handle(machine, eventKind.socket, woken);
  }

  handleDeferred(index: number, kind: number, payload: unknown): void {
    this.#handle(this.#world.machines[index]!, kind, payload);
  }

  /** Returns true if code of the program ran. The kind of an event determines the type of its payload. */
  #handle(machine: Machine, kind: number, payload: unknown): boolean {
    const { index } = machine;
    this.current = index;
    this.#world.actor = machine.incarnation;
    switch (kind) {
      case eventKind.deliver:
        return this.#world.network.arrive(payload as Packet) && this.receive(payload as Packet);
      case eventKind.socket:
        return (payload as Waiter).run();
      case eventKind.timer:
        this.#world.observers.record('timer', index, noFields);
        return this.#fire(machine, payload as SimulatedTimer);
      case eventKind.callTimeout:
        this.#world.observers.record('timeout', index, () =>
          this.#world.observers.numberOf(payload as PendingCall),
        );
        return (payload as PendingCall).timeOut();
      case eventKind.disk: {
        this.#world.observers.record('disk', index, noFields);
        const operation = payload as PendingDiskOperation;
        if (!operation.incarnation.alive) return false;
        operation.complete();
        return true;
      }
      default:
        invariant(kind === eventKind.boot, 'every kind of event has a handler');
        machine.boot();
        return true;
    }
  }

  receive(packet: Packet): boolean {
    this.arrived(packet);
    return this.#world.machines[packet.to]!.receive(packet);
  }

  arrived(packet: Packet): void {
    const { fingerprint, observers, network } = this.#world;
    fingerprint.add(packet.hash);
    observers.record('deliver', packet.to, () => network.wire.describe(packet));
    observers.arrives(packet);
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
    const { observers } = this.#world;
    if (observers.failure !== undefined) throw observers.failure.error;
    if (this.current >= 0) {
      const machine = this.#world.machines[this.current]!;
      // A process runs most of its callbacks in `onTurn`, and what it exposes must include their effects.
      const isShownFirst =
        machine.incarnation?.onTurn === undefined ||
        !(this.#world.hasReplicas || machine.incarnation.hasProgramView);
      if (isShownFirst) observers.stateChanged(machine.index);
      machine.incarnation?.onTurn?.();
      if (!isShownFirst) observers.stateChanged(machine.index);
    }
    this.#world.actor = undefined;
  }

  unhandled(reason: unknown): void {
    if (this.current >= 0 && this.#world.machines[this.current]!.up)
      this.uncaught(this.current, reason, true);
  }

  uncaught(index: number, error: unknown, isRejection = false): void {
    // The program has only called the part of the simulator that has thrown this, so it is not to blame.
    if (error instanceof BrokenInvariant) {
      this.#world.observers.failure ??= { error };
      return;
    }
    // Renaming a file that does not exist is a bug in the program. All other disk errors are the fault of the disk.
    // What ordinary programs see of a disk fault has it as its cause.
    const reason = isDiskError(error) ? error : (error as { cause?: unknown } | null | undefined)?.cause;
    if (isDiskError(reason) && reason.code !== 'missing') {
      this.#world.machines[index]!.halt(reason);
      return;
    }
    if (this.#world.machines[index]!.incarnation?.onUncaught?.(error, isRejection) === true) return;
    this.#world.observers.uncaught(index, error);
  }

  deliverAfter(delayUs: number, tie: number, packet: Packet, cause = this.#world.loop.event): EventHandle {
    invariant(delayUs >= 0, 'a packet arrives after it was sent');
    const { queue, nowUs } = this.#world.loop;
    const { journeys } = this.#world.observers;
    if (journeys?.has(packet) === false) {
      journeys.set(packet, { sentUs: nowUs, dueUs: nowUs + delayUs });
      this.#world.observers.identities?.identify(packet, cause);
    }
    return queue.push(nowUs + delayUs, tie, eventKind.deliver, packet.to, cause, packet);
  }

  cancelDelivery(delivery: EventHandle): boolean {
    return this.#world.loop.queue.cancel(delivery);
  }

  inStackAfter(delayUs: number, index: number, task: () => void): EventHandle {
    return this.#world.loop.schedule(delayUs, 0, eventKind.stack, index, task);
  }

  wake(delayUs: number, index: number, waiter: Waiter, cause = this.#world.loop.event): void {
    if (delayUs === 0 && index === this.#inStack && this.#woken === undefined) this.#woken = waiter;
    else this.#world.loop.queue.push(this.#world.nowUs + delayUs, 0, eventKind.socket, index, cause, waiter);
  }
}
