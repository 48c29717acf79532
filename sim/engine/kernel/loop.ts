/**
 * The event loop of a simulation: take the next event, handle it, run everything that it made runnable, and repeat
 * until a limit is reached.
 *
 * Virtual time stands still while an event is handled, then jumps to the time of the next one.
 */
import { type EventHandle, EventQueue } from './event-queue.ts';
import type { Heartbeat } from './heartbeat.ts';
import { invariant } from './invariant.ts';

/** How a JavaScript runtime runs promise reactions between two events. `sim/sandbox/guards/pump.ts` has the one for Node. */
export interface Pump {
  /**
   * Runs all promise reactions and next-ticks before it returns. It only works when called from a macrotask, outside
   * every microtask. Undefined if the runtime has nothing like it; the loop then awaits `hop`, which is slower.
   */
  readonly drain: (() => void) | undefined;
  /** Resolves after all promise reactions and next-ticks have run. */
  hop(): Promise<void>;
  /** Calls `task` from a new macrotask, after the runtime's own event loop had a turn. */
  macrotask(task: () => void): void;
  /** Real monotonic time in milliseconds. */
  nowMs(): number;
  /**
   * Whether the event at this virtual time has to wait, for real time or for a user; the loop asks again in the next macrotask. Absent if
   * virtual time is free to jump. If it throws, the run fails with that error.
   */
  readonly isEarly?: (atUs: number, nowUs: number) => boolean;
  /** Called before a quantum of events: turns guards on, and passes on rejections that no code handles. */
  enter(onUnhandled: (reason: unknown) => void): void;
  /** Called after a quantum of events. */
  leave(): void;
  readonly heartbeat: Heartbeat;
}

/** Gives events their meaning. */
export interface EventHandler {
  /** Handles the event in the fields of the queue. Returns true if code ran that may have made promises settle. */
  dispatch(queue: EventQueue): boolean;
  /** Called after `dispatch` returned true and everything runnable has run. */
  settle(): void;
  /** A promise was rejected and no code handles it. */
  unhandled(reason: unknown): void;
}

/** What a run may use up before it is stopped. */
export interface Limits {
  readonly events: number;
  readonly virtualUs: number;
  /** Events at one instant of virtual time. Exceeding it means a livelock: events that let no time pass. */
  readonly instantEvents: number;
  /** Real milliseconds. */
  readonly wallMs: number;
}

export const limitsDefault: Limits = {
  events: 100_000_000,
  virtualUs: 3_600_000_000 * 24 * 365,
  instantEvents: 100_000,
  wallMs: Number.POSITIVE_INFINITY,
};

/** Why a run ended. */
export type Stop =
  | { readonly reason: 'stopped' }
  /** The run has reached the end of a phase. `Loop.resume` continues it. */
  | { readonly reason: 'paused' }
  /** The run was stopped on request before its end. */
  | { readonly reason: 'interrupted' }
  /** No event was pending. */
  | { readonly reason: 'quiet' }
  | { readonly reason: 'limit'; readonly limit: keyof Limits; readonly value: number; readonly atUs: number };

/** Real time after which the runtime's own event loop gets a turn. */
const quantumMs = 50;
/** Events between two readings of the real clock, which costs about as much as an event. */
const eventsPerReading = 64;

export class Loop {
  readonly queue = new EventQueue();
  /** Virtual time. */
  nowUs = 0;
  /** The number of the current event, from 0; -1 before the first. */
  event = -1;
  /** The number of the event that scheduled the current one; -1 if it was scheduled before the run. */
  cause = -1;

  readonly #handler: EventHandler;
  readonly #limits: Limits;
  #instantEvents = 0;
  #stop: Stop | undefined;
  #startMs: number | undefined;
  /** What `resume` has left for the next quantum to do first. */
  #prelude: (() => void) | undefined;

  constructor(handler: EventHandler, limits: Limits = limitsDefault) {
    this.#handler = handler;
    this.#limits = limits;
  }

  /**
   * Schedules an event; see `EventQueue.push` for the other parameters.
   *
   * @param delayUs whole microseconds from now, not negative
   */
  schedule(delayUs: number, tie: number, kind: number, subject: number, payload: unknown): EventHandle {
    invariant(delayUs >= 0, 'no event is scheduled in the past');
    return this.queue.push(this.nowUs + delayUs, tie, kind, subject, this.event, payload);
  }

  /** Ends the run after the current event. Only the first call counts. */
  stop(stop: Stop = { reason: 'stopped' }): void {
    this.#stop ??= stop;
  }

  /** Runs until `stop`, a limit, or the last pending event. Rejects only if the event handler or the pump throws. */
  run(pump: Pump): Promise<Stop> {
    this.#startMs ??= pump.nowMs();
    const { drain } = pump;
    return drain === undefined
      ? this.#runHopping(pump, this.#startMs)
      : this.#runDraining(pump, this.#startMs, drain);
  }

  /** Continues a paused run. `prelude` runs first, as a part of the event that paused it. */
  resume(pump: Pump, prelude: () => void): Promise<Stop> {
    invariant(this.#stop?.reason === 'paused', 'only a paused run is resumed');
    this.#stop = undefined;
    this.#prelude = prelude;
    return this.run(pump);
  }

  /** Returns true if there was a prelude. */
  #runPrelude(): boolean {
    const prelude = this.#prelude;
    this.#prelude = undefined;
    prelude?.();
    return prelude !== undefined;
  }

  #runDraining(pump: Pump, startMs: number, drain: () => void): Promise<Stop> {
    const handler = this.#handler;
    const queue = this.queue;
    const unhandled = (reason: unknown) => handler.unhandled(reason);
    return new Promise((resolve, reject) => {
      const quantum = () => {
        const untilMs = pump.nowMs() + quantumMs;
        pump.enter(unhandled);
        try {
          if (this.#runPrelude()) drain();
          let countdown = eventsPerReading;
          while (!this.#isEarly(pump) && this.#next()) {
            pump.heartbeat.beat(this.event, queue.subject);
            if (handler.dispatch(queue)) {
              drain();
              handler.settle();
            }
            countdown -= 1;
            if (countdown === 0) {
              countdown = eventsPerReading;
              if (this.#checkRealTime(pump, startMs) > untilMs) break;
            }
          }
        } catch (error) {
          this.#stop ??= { reason: 'stopped' };
          reject(error);
        } finally {
          pump.leave();
        }
        if (this.#stop !== undefined) resolve(this.#stop);
        else pump.macrotask(quantum);
      };
      pump.macrotask(quantum);
    });
  }

  async #runHopping(pump: Pump, startMs: number): Promise<Stop> {
    const macrotask = () => new Promise<void>((resolve) => pump.macrotask(resolve));
    const unhandled = (reason: unknown) => this.#handler.unhandled(reason);
    for (;;) {
      await macrotask();
      const untilMs = pump.nowMs() + quantumMs;
      pump.enter(unhandled);
      try {
        if (this.#runPrelude()) await pump.hop();
        while (!this.#isEarly(pump) && this.#next()) {
          pump.heartbeat.beat(this.event, this.queue.subject);
          if (this.#handler.dispatch(this.queue)) {
            await pump.hop();
            this.#handler.settle();
          }
          if (this.#checkRealTime(pump, startMs) > untilMs) break;
        }
      } finally {
        pump.leave();
      }
      if (this.#stop !== undefined) return this.#stop;
    }
  }

  /** Ends the run if its own real time is up, or that of its job. Returns the real time in milliseconds. */
  #checkRealTime(pump: Pump, startMs: number): number {
    const nowMs = pump.nowMs();
    if (nowMs - startMs > this.#limits.wallMs) this.#exceed('wallMs');
    if (pump.heartbeat.isAskedToStop) this.stop({ reason: 'interrupted' });
    return nowMs;
  }

  #isEarly({ isEarly }: Pump): boolean {
    const { queue } = this;
    return (
      isEarly !== undefined && this.#stop === undefined && queue.size > 0 && isEarly(queue.nextUs, this.nowUs)
    );
  }

  /** Makes the next event the current one; false if the run is over. */
  #next(): boolean {
    if (this.#stop !== undefined) return false;
    const queue = this.queue;
    if (queue.size === 0) {
      this.#stop = { reason: 'quiet' };
      return false;
    }
    const limits = this.#limits;
    const nextUs = queue.nextUs;
    if (nextUs > limits.virtualUs) return this.#exceed('virtualUs');
    if (this.event + 1 >= limits.events) return this.#exceed('events');
    if (nextUs === this.nowUs) {
      if (this.#instantEvents >= limits.instantEvents) return this.#exceed('instantEvents');
      this.#instantEvents += 1;
    } else {
      invariant(nextUs > this.nowUs, 'virtual time never goes back');
      invariant(Number.isInteger(nextUs), 'virtual time is in whole microseconds');
      this.#instantEvents = 1;
      this.nowUs = nextUs;
    }
    queue.pop();
    this.event += 1;
    this.cause = queue.cause;
    invariant(this.cause < this.event, 'an event comes after its cause');
    return true;
  }

  #exceed(limit: keyof Limits): false {
    this.#stop ??= { reason: 'limit', limit, value: this.#limits[limit], atUs: this.nowUs };
    return false;
  }
}
