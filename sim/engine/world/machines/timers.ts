/** The timers of a machine: those of its program, and those with which the simulator paces a client. */
import type { Timer } from '../../../../protocols/host.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import { eventKind } from './context.ts';
import type { Incarnation } from './incarnation.ts';

/** A timer of a program, and the payload of its event. */
export class SimulatedTimer implements Timer {
  readonly incarnation: Incarnation;
  task: () => void;
  /** When the timer is due, by the monotonic clock of the machine. */
  dueUs = 0;
  handle: EventHandle = 0;
  /**
   * Cancelling the event is not enough to cancel the timer: once the event waits for a paused machine, its handle is
   * invalid.
   */
  isCancelled = false;
  /** Whether it stands for work in the thread pool. */
  isWork = false;

  constructor(incarnation: Incarnation, task: () => void) {
    this.incarnation = incarnation;
    this.task = task;
  }

  /** @throws RangeError if the duration is negative or too long */
  start(ms: number): this {
    checkDuration(ms);
    const { machine, alive } = this.incarnation;
    this.dueUs = machine.clock.elapsedUs(machine.world.loop.nowUs) + Math.round(ms * 1000);
    if (!alive) return this;
    this.handle = machine.schedule(machine.clock.virtualUs(ms), eventKind.timer, this);
    // The event loop of a process sets one alarm for many timers, and reports those itself.
    if (!machine.world.hasReplicas) machine.world.observers.waits(machine.index, ms, false);
    return this;
  }

  /** Is called if the timer becomes due while its machine is paused or slow. Returns whether it must wait like any other event. */
  mustWait(): boolean {
    return true;
  }

  /** Whether the monotonic clock has slowed down since the timer was set. If so, schedules the event again. */
  isEarly(): boolean {
    const { machine } = this.incarnation;
    const leftUs = this.dueUs - machine.clock.elapsedUs(machine.world.loop.nowUs);
    if (leftUs <= 0) return false;
    this.handle = machine.schedule(machine.clock.virtualUs(leftUs / 1000), eventKind.timer, this);
    return true;
  }

  cancel(): void {
    if (!this.incarnation.alive) return;
    this.isCancelled = true;
    this.incarnation.machine.world.loop.queue.cancel(this.handle);
  }
}

export function checkDuration(ms: number): void {
  if (!(ms >= 0 && ms < 1e15))
    throw new RangeError(`a timer of ${ms} ms; expected 0 or more, and less than 10^15`);
}

/** A timer of the simulator, which goes by the time of the run. If its client has been killed, it costs the next incarnation nothing. */
export class RunAlarm extends SimulatedTimer {
  override mustWait(): boolean {
    return this.incarnation.alive;
  }
}

/**
 * Resolves after `delayUs` of virtual time, whatever the clocks of the machine show.
 * @param onSet gets the timer, with which it can be cancelled
 */
export function alarm(
  incarnation: Incarnation,
  delayUs: number,
  onSet?: (timer: Timer) => void,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = inTurnOf(incarnation, delayUs, resolve);
    onSet?.(timer);
  });
}

/** Like `alarm`, for a task. It never runs if the incarnation has ended by then. */
export function inTurnOf(incarnation: Incarnation, delayUs: number, task: () => void): Timer {
  const timer = new RunAlarm(incarnation, task);
  timer.handle = incarnation.machine.schedule(delayUs, eventKind.timer, timer);
  return timer;
}

interface ClientTimerListener {
  set(timer: ClientTimer): void;
  /** The machine has handled an event of the timer. If that was too early, the timer is set again. */
  fired(timer: ClientTimer): void;
}

/** The pause of a client between two operations, by its own clock. In a script, a `RunAlarm` takes the place of each of its events. */
export class ClientTimer extends SimulatedTimer {
  /** When its event became due, if it then had to wait for the machine. */
  deferredUs: number | undefined = undefined;
  readonly #listener: ClientTimerListener | undefined;

  constructor(incarnation: Incarnation, task: () => void, listener: ClientTimerListener | undefined) {
    super(incarnation, task);
    this.#listener = listener;
    listener?.set(this);
  }

  override mustWait(): boolean {
    const { alive, machine } = this.incarnation;
    if (alive) this.deferredUs ??= machine.world.loop.nowUs;
    return alive;
  }

  override isEarly(): boolean {
    this.#listener?.fired(this);
    this.deferredUs = undefined;
    if (!super.isEarly()) return false;
    this.#listener?.set(this);
    return true;
  }
}
