/** Lets the body of a test wait in virtual time, and knows what it is waiting for. */
import { propertiesOf } from '../../check/plain.ts';
import { formatDuration, parseDuration } from '../../engine/scenario/index.ts';
import type { Incarnation } from '../../engine/world/machines/incarnation.ts';
import { alarm, inTurnOf, SimulatedTimer } from '../../engine/world/machines/timers.ts';
import type { World } from '../../engine/world/world.ts';
import { Crashed } from '../../programs/objects/crashed.ts';
import type { VirtualTime } from './types.ts';

/** @throws RangeError if it is no duration */
export function microseconds(time: VirtualTime): number {
  if (typeof time === 'number') {
    if (time >= 0 && time < 1e12) return Math.round(time * 1000);
    throw new RangeError(
      `${time} is not a duration: expected a non-negative number of milliseconds, or a string such as 2s`,
    );
  }
  const reading = parseDuration(time);
  if (reading.ok) return reading.value;
  const { message, hint } = reading.problem;
  throw new RangeError(hint === undefined ? message : `${message} (${hint})`);
}

/** A body is stuck if, for this long and for this many events, it has got nowhere and has had no timer. */
const waitLimit = { us: 120_000_000, events: 10_000 };

export class BodyWaits {
  /** Whether a condition of `until` is running. */
  isInCondition = false;
  readonly #world: World;
  readonly #incarnation: Incarnation;
  readonly #waits = new Set<() => string>();
  /** How many waits have ended. */
  #ended = 0;
  /** Evaluated after every turn. A function that returns true is removed. */
  #conditions: (() => boolean)[] | undefined;

  /** @param incarnation that of the test's own machine */
  constructor(world: World, incarnation: Incarnation) {
    this.#world = world;
    this.#incarnation = incarnation;
  }

  /** Completes "it was waiting for". */
  get text(): string {
    return (
      [...new Set([...this.#waits].map((what) => what()))].join(' and ') || 'a promise that nothing settles'
    );
  }

  /** Names what the body waits for, until the returned function is called. */
  begin(what: () => string): () => void {
    this.#waits.add(what);
    return () => {
      this.#waits.delete(what);
      this.#ended += 1;
    };
  }

  /** Settles like the promise, but in a turn of the test's machine. */
  for<T>(promise: Promise<T>, what: string): Promise<T> {
    const end = this.begin(() => what);
    return new Promise((resolve, reject) => {
      const later = (settle: () => void) =>
        void inTurnOf(this.#incarnation, 0, () => {
          end();
          settle();
        });
      promise.then(
        (value) => later(() => resolve(value)),
        (error) => later(() => reject(error)),
      );
    });
  }

  /** Runs a task in a turn of the test's machine. */
  after(us: number, task: () => void): { cancel(): void } {
    return inTurnOf(this.#incarnation, us, task);
  }

  /** If an object calls this, the crash of its machine ends the sleep. */
  sleep(us: number): Promise<void> {
    const { actor } = this.#world;
    return alarm(actor?.onEnvelope === undefined ? this.#incarnation : actor, us);
  }

  async until(condition: () => boolean, withinUs: number, what: string): Promise<void> {
    const untilUs = this.#world.nowUs + withinUs;
    while (!this.#evaluate(condition)) {
      if (this.#world.nowUs >= untilUs)
        throw new Error(`timed out after ${formatDuration(withinUs)} waiting for ${what}`);
      await this.#trueOrLate(condition, untilUs);
    }
  }

  /**
   * Calls `onStuck` if the body gets nowhere although the machines are busy. If they are idle, the run soon reaches its end.
   * @param isHindered whether a random fault has been in force since a time
   */
  watch(isHindered: (sinceUs: number) => boolean, onStuck: () => void): void {
    const world = this.#world;
    const isOwnTimer = (payload: unknown) =>
      payload instanceof SimulatedTimer && payload.incarnation === this.#incarnation;
    const progress = () => ({ atUs: world.nowUs, event: world.loop.event, ended: this.#ended });
    let last = progress();
    const look = () => {
      if (
        last.ended < this.#ended ||
        isHindered(last.atUs) ||
        [...world.loop.queue.payloads].some(isOwnTimer)
      )
        last = progress();
      else if (world.loop.event - last.event > waitLimit.events) return onStuck();
      world.at(world.nowUs + Math.max(waitLimit.us, Math.floor(world.nowUs / 4)), look);
    };
    world.at(world.nowUs + waitLimit.us, look);
  }

  /** Resolves after a turn in which the condition was true or has thrown, or when the time is over. */
  #trueOrLate(condition: () => boolean, untilUs: number): Promise<void> {
    if (this.#conditions === undefined) {
      this.#conditions = [];
      this.#world.observers.subscribe({
        turn: ({ incarnation }) => {
          if (incarnation !== this.#incarnation && this.#conditions!.length > 0)
            this.#conditions = this.#conditions!.filter((isDone) => !isDone());
        },
      });
    }
    return new Promise((resolve, reject) => {
      let isLate = false;
      const timer = this.after(untilUs - this.#world.nowUs, () => {
        isLate = true;
        resolve();
      });
      this.#conditions!.push(() => {
        try {
          if (!isLate && !this.#evaluate(condition)) return false;
          this.after(0, resolve);
        } catch (error) {
          this.after(0, () => reject(error));
        }
        timer.cancel();
        return true;
      });
    });
  }

  /** Evaluates a condition as the test, whichever machine has its turn. It is false if it reads from a machine that is down. */
  #evaluate(condition: () => boolean): boolean {
    const { actor } = this.#world;
    [this.#world.actor, this.isInCondition] = [this.#incarnation, true];
    try {
      const result = condition();
      if (typeof propertiesOf(result).then !== 'function') return result;
      throw new TypeError('the condition of sim.until cannot be asynchronous: use sim.eventually');
    } catch (error) {
      if (error instanceof Crashed) return false;
      throw error;
    } finally {
      [this.#world.actor, this.isInCondition] = [actor, false];
    }
  }
}
