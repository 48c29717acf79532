/** Lets the body of a test wait in virtual time, and knows what it is waiting for. */
import { propertiesOf } from '../../check/plain.ts';
import { parseDuration } from '../../engine/scenario/index.ts';
import type { Incarnation } from '../../engine/world/machines/incarnation.ts';
import { alarm, inTurnOf, SimulatedTimer } from '../../engine/world/machines/timers.ts';
import type { World } from '../../engine/world/world.ts';
import { Crashed } from '../../programs/objects/crashed.ts';
import { flawOfResult, isMissing } from './assertions.ts';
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

/** How far a system goes on by default, to show what it still has to do. */
export const usualRunOn = { us: 60_000_000, events: 3_000 };
/** While it does, its events are counted again after at least this long. */
const countingUsMin = 10_000;

export class BodyWaits {
  /** The method whose synchronous function is running, if one is. */
  inCondition: 'sim.until' | 'sim.always' | undefined;
  /** How many waits have begun. */
  begunCount = 0;
  #latest: { readonly what: () => string; readonly atUs: number } | undefined;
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
    this.begunCount += 1;
    this.#latest = { what, atUs: this.#world.nowUs };
    return () => {
      this.#waits.delete(what);
      this.#ended += 1;
    };
  }

  /**
   * Names a wait that has begun at this very instant, and is still open.
   * @param countBefore only later waits than this `begunCount` count
   */
  justBegun(countBefore: number): string | undefined {
    const latest = this.begunCount > countBefore ? this.#latest : undefined;
    return latest?.atUs === this.#world.nowUs && this.#waits.has(latest.what) ? latest.what() : undefined;
  }

  /** Whether any code of the test is still to run, after a call or a timer. */
  get hasOpenWork(): boolean {
    return this.#waits.size > 0 || this.#hasOwnTimer;
  }

  get #hasOwnTimer(): boolean {
    return this.#timers.some(({ incarnation }) => incarnation === this.#incarnation);
  }

  get #timers(): SimulatedTimer[] {
    return this.#world.loop.queue.payloads.filter((payload) => payload instanceof SimulatedTimer);
  }

  /** How long it is until the last timer of the other machines that is due within `usMax`. Zero if there is none. */
  lastTimerUs(usMax: number): number {
    return this.#timers.reduce((lastUs, { incarnation, dueUs }) => {
      const leftUs = dueUs - incarnation.machine.clock.elapsedUs(this.#world.nowUs);
      const counts = incarnation.alive && incarnation !== this.#incarnation && leftUs <= usMax;
      return counts ? Math.max(lastUs, leftUs) : lastUs;
    }, 0);
  }

  /** Lets the system go on for so long, or until it has had the events of `usualRunOn`, or `isOver` holds. */
  async runOn(forUs: number, isOver = () => false): Promise<void> {
    const { loop } = this.#world;
    const [fromUs, fromEvent] = [loop.nowUs, loop.event];
    for (;;) {
      const [spentUs, events] = [loop.nowUs - fromUs, loop.event - fromEvent];
      if (spentUs >= forUs || events >= usualRunOn.events || isOver()) return;
      const affordableUs = spentUs * Math.min(4, (usualRunOn.events - events) / Math.max(1, events));
      await this.sleep(Math.ceil(Math.min(forUs - spentUs, Math.max(countingUsMin, affordableUs))));
    }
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

  /** Resolves with false if the condition is still false after so long. */
  async becomesTrue(condition: () => boolean, withinUs: number): Promise<boolean> {
    const untilUs = this.#world.nowUs + withinUs;
    while (!this.#isTrue(condition)) {
      if (this.#world.nowUs >= untilUs) return false;
      await this.#trueOrLate(condition, untilUs);
    }
    return true;
  }

  /** Calls a function after every turn of another machine, until it returns true. */
  afterEachTurn(isDone: () => boolean): void {
    if (this.#conditions === undefined) {
      this.#conditions = [];
      this.#world.observers.subscribe({
        turn: ({ incarnation }) => {
          if (incarnation !== this.#incarnation && this.#conditions!.length > 0)
            this.#conditions = this.#conditions!.filter((each) => !each());
        },
      });
    }
    this.#conditions.push(isDone);
  }

  /**
   * Calls `onStuck` if the body gets nowhere although the machines are busy. If they are idle, the run soon reaches its end.
   * @param isHindered whether a random fault has been in force since a time
   */
  watch(isHindered: (sinceUs: number) => boolean, onStuck: () => void): void {
    const world = this.#world;
    const progress = () => ({ atUs: world.nowUs, event: world.loop.event, ended: this.#ended });
    let last = progress();
    const look = () => {
      if (last.ended < this.#ended || isHindered(last.atUs) || this.#hasOwnTimer) last = progress();
      else if (world.loop.event - last.event > waitLimit.events) return onStuck();
      world.at(world.nowUs + Math.max(waitLimit.us, Math.floor(world.nowUs / 4)), look);
    };
    world.at(world.nowUs + waitLimit.us, look);
  }

  /** Resolves after a turn in which the condition was true or has thrown, or when the time is over. */
  #trueOrLate(condition: () => boolean, untilUs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      let isLate = false;
      const timer = this.after(untilUs - this.#world.nowUs, () => {
        isLate = true;
        resolve();
      });
      this.afterEachTurn(() => {
        try {
          if (!isLate && !this.#isTrue(condition)) return false;
          this.after(0, resolve);
        } catch (error) {
          this.after(0, () => reject(error));
        }
        timer.cancel();
        return true;
      });
    });
  }

  /** A condition is false while it reads from a machine that is down, and if it is a lookup that finds nothing. */
  #isTrue(condition: () => boolean): boolean {
    try {
      const result = this.evaluate(condition, 'sim.until');
      return !isMissing(result) && flawOfResult(result) === undefined;
    } catch (error) {
      if (error instanceof Crashed) return false;
      throw error;
    }
  }

  /** Calls a function as the test, whichever machine has its turn. */
  evaluate(task: () => unknown, method: NonNullable<BodyWaits['inCondition']>): unknown {
    const { actor } = this.#world;
    [this.#world.actor, this.inCondition] = [this.#incarnation, method];
    try {
      const result = task();
      if (typeof propertiesOf(result).then !== 'function') return result;
      // The promise may reject, too, and that error would hide this one.
      void Promise.resolve(result).catch(() => {});
      throw new TypeError(`the function of ${method} cannot be asynchronous: use sim.eventually`);
    } finally {
      [this.#world.actor, this.inCondition] = [actor, undefined];
    }
  }
}
