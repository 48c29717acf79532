/** When the safety phase and the recovery phase end. The loop pauses at both. */

import type { Scenario } from '../../scenario/index.ts';
import type { SystemKind } from '../../scenario/kind.ts';
import type { DrawnScenario } from '../../scenario/scenario.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { World } from '../../world/world.ts';

/**
 * While `isBusy` is true, the end of the safety phase is postponed by `postponedUs` at a time. Once a run is older than `youngUs`, the
 * steps grow, so that waiting for hours takes few of them.
 */
const [postponedUs, youngUs] = [1_000_000, 300_000_000];

/**
 * If the safety phase ends early, the recovery phase gets the unused time, but at most this much in a cluster of programs. A run with long
 * faults may leave minutes, and requests to programs are expensive to simulate. Checks that need longer still keep the phase going.
 */
const programsGainUsMax = 10_000_000;

export class Phases {
  /** These two are virtual times in microseconds. They may move earlier during the run; only `isBusy` and `delay` move them later. */
  safetyEndUs: number;
  recoveryEndUs: number;
  /** The sum of all delays. */
  delayUs = 0;
  /** The time that the safety phase has left unused, and that the recovery phase has not taken over. */
  droppedUs = 0;
  /** The earliest time to which the end of the safety phase may move. A strategy raises it to finish what it has started. */
  safetyEndUsMin = 0;
  /** Ends the safety phase once a short run has reached its number of events. A strategy may replace it to wait for a better moment. */
  finishShortRun = (): void => this.endSafetyAt(this.#world.nowUs + 2);
  /** Whether a driver needs more time when the safety phase is due to end. Only for runs without random or timed faults. */
  isBusy: (() => boolean) | undefined;
  readonly #shortRunEvents: number | undefined;
  /** How many events of the warm-up (the wait for the first successful operation) count towards the number of events of a short run. */
  readonly #warmUpEventsMax: number;
  readonly #plannedRecoveryUs: number;
  #recoveryUsMax = Number.POSITIVE_INFINITY;
  readonly #lastTasks: (() => void)[] = [];
  readonly #world: World;
  readonly #nemesis: Nemesis | undefined;

  /** @param startEvents those of a short run's events that are meant for the start of the system */
  constructor(
    world: World,
    nemesis: Nemesis | undefined,
    scenario: DrawnScenario,
    kind: SystemKind,
    startEvents = 0,
  ) {
    const { durationUs, recoveryUs, shortRunEvents } = scenario;
    this.#plannedRecoveryUs = recoveryUs;
    // With `stopAfter`, the run keeps its full length, or it would be judged before the clients have stopped.
    if (kind.isClusterOfPrograms && !('stopAfter' in scenario.workload.options)) this.keepRecoveryShort();
    this.#shortRunEvents = shortRunEvents;
    // For programs, the warm-up does not count at all. That makes their runs longer, which pays off because they are so expensive to start.
    this.#warmUpEventsMax = kind.isClusterOfPrograms ? 0 : startEvents;
    this.#world = world;
    this.#nemesis = nemesis;
    this.safetyEndUs = durationUs;
    this.recoveryEndUs = durationUs + recoveryUs;
  }

  get lengths(): Pick<Scenario, 'durationUs' | 'recoveryUs'> {
    return { durationUs: this.safetyEndUs, recoveryUs: this.recoveryEndUs - this.safetyEndUs };
  }

  /** Lets the recovery phase take over only a little of the time that the safety phase leaves unused. */
  keepRecoveryShort(): void {
    this.#recoveryUsMax = this.#plannedRecoveryUs + programsGainUsMax;
  }

  /** Runs a task a microsecond before the safety phase ends. To be called before `schedule`. */
  atLastMoment(task: () => void): void {
    this.#lastTasks.push(task);
  }

  /** To be called before the first event, so that the ends precede what programs schedule for the same instants. */
  schedule(): void {
    this.#scheduleSafetyEnd();
    const warmUpUsMax = this.#nemesis?.spec.warmUp?.usMax ?? 0;
    this.#nemesis?.warmUp.afterwards(() => {
      // Both phases were delayed by the longest possible warm-up. If the warm-up was shorter, take the unused time off that delay.
      if (this.#world.nowUs < warmUpUsMax) this.delay(this.#world.nowUs - this.delayUs);
      const events = this.#shortRunEvents;
      if (events === undefined) return;
      const spent = Math.max(0, this.#world.loop.event + 1 - this.#warmUpEventsMax);
      this.#afterEvents(spent + events, () => this.finishShortRun());
      this.#afterEvents(spent + 2 * events, () => this.endSafetyAt(this.#world.nowUs + 2));
    });
    this.#scheduleRecoveryEnd();
    this.delay(warmUpUsMax);
  }

  #scheduleRecoveryEnd(): void {
    const endUs = this.recoveryEndUs;
    this.#world.at(endUs, () => endUs === this.recoveryEndUs && this.#pause());
  }

  /** Ends the safety phase at this time, unless it ends earlier anyway. The recovery phase becomes longer by as much, up to a limit. */
  endSafetyAt(wantedUs: number): void {
    const atUs = Math.max(wantedUs, this.safetyEndUsMin);
    if (atUs >= this.safetyEndUs - 1) return;
    this.safetyEndUs = atUs;
    this.#nemesis?.endAt(atUs);
    this.#scheduleSafetyEnd();
    const droppedUs = this.lengths.recoveryUs - this.#recoveryUsMax;
    if (droppedUs <= 0) return;
    this.droppedUs += droppedUs;
    this.recoveryEndUs -= droppedUs;
    this.#scheduleRecoveryEnd();
  }

  /** Moves both ends, and that of the random faults, to make up for a time in which nothing can be tested. */
  delay(us: number): void {
    if (us === 0) return;
    this.delayUs += us;
    this.#postpone(us);
    this.#nemesis?.endAt(this.safetyEndUs);
  }

  /** To be called when the recovery phase is over, which may be earlier or later than planned. */
  endRecovery(): void {
    this.recoveryEndUs = Math.min(this.recoveryEndUs, this.#world.nowUs);
  }

  /** Runs a task once the run has reached a number of events. It polls about as often as faults occur. */
  #afterEvents(events: number, task: () => void): void {
    const world = this.#world;
    if (world.nowUs >= this.safetyEndUs) return;
    if (world.loop.event >= events) task();
    else world.at(world.nowUs + this.#nemesis!.typicalGapUs, () => this.#afterEvents(events, task));
  }

  #scheduleSafetyEnd(): void {
    const endUs = this.safetyEndUs;
    const unlessMoved = (task: () => void) => () => endUs === this.safetyEndUs && task();
    const runLastTasks = () => {
      for (const task of this.#lastTasks) task();
    };
    if (this.#nemesis !== undefined) this.#world.at(endUs - 1, unlessMoved(runLastTasks));
    this.#world.at(
      endUs,
      unlessMoved(() => (this.isBusy?.() ? this.#postpone() : this.#pause())),
    );
  }

  #postpone(stepUs = Math.max(postponedUs, this.#world.nowUs - youngUs)): void {
    this.safetyEndUs += stepUs;
    this.recoveryEndUs += stepUs;
    this.#scheduleSafetyEnd();
    this.#scheduleRecoveryEnd();
  }

  #pause(): void {
    this.#world.loop.stop({ reason: 'paused' });
  }
}
