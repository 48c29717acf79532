/** Starts the faults of a script: at fixed times, repeatedly, when something happens, or when the search says so. */

import { nearest } from '../../../check/names/nearest.ts';
import { createSampler, type Sampler } from '../distribution.ts';
import type { ScriptedFault } from '../events.ts';
import type { Machine } from '../machines/machine.ts';
import type { Fault, FaultKind, TimedFault, Trigger } from '../spec.ts';
import type { World } from '../world.ts';
import type { TurnPoint } from './context.ts';
import type { Faults, StartedFault } from './faults.ts';

/** Whether a script leaves it to the search when this fault starts. */
export const isUntimed = ({ atUs, every, when }: TimedFault): boolean =>
  (atUs ?? every ?? when) === undefined;

/** A fault of the script that waits for the search to start it. */
export interface UntimedFault {
  readonly label: string;
  readonly fault: Fault;
  readonly forUs: number | undefined;
  /**
   * Starts it now. Returns false if it cannot start, because it has no target or faults are held back.
   * @param aimed the fault, perhaps with particular machines in place of a random choice
   * @param interrupts the turn that a kill cuts short
   */
  start(aimed: Fault, interrupts?: TurnPoint): boolean;
}

/** A fault in the script, and what became of it. */
interface Line {
  readonly number: number;
  readonly spec: TimedFault;
  readonly started: (StartedFault | undefined)[];
  /** How often the fault was scheduled, whether or not it has started yet. */
  count: number;
}

const labelOf = ({ spec, number }: Line): string => spec.label ?? `fault ${number}`;

/** A fault of the script that had no effect in the whole run. */
export interface IdleFault {
  /** The place of the fault in the script, from 1. */
  readonly number: number;
  readonly kind: FaultKind;
  /** The trigger that the fault waited for in vain; absent if it started but changed nothing. */
  readonly awaited?: Trigger;
  /** If no machine has logged the awaited event: a logged one with a similar name. */
  readonly similarEvent?: string;
}

export class FaultScript {
  readonly #world: World;
  readonly #faults: Faults;
  readonly #lines: Set<Line>;
  readonly #untilUs: number;
  /** The names of the logged events, if a fault waits for one. */
  readonly #logged = new Set<string>();

  /** @param untilUs when the safety phase ends: no fault starts from then on */
  constructor(world: World, faults: Faults, lines: readonly TimedFault[], untilUs: number) {
    this.#world = world;
    this.#faults = faults;
    this.#untilUs = untilUs;
    this.#lines = new Set(lines.map((spec, index) => ({ number: index + 1, spec, started: [], count: 0 })));
  }

  start(): void {
    for (const line of this.#lines) {
      const { atUs = 0, every, when } = line.spec;
      if (when !== undefined) this.#startWhen(line, when, atUs);
      else if (every !== undefined) this.#startEvery(line, createSampler(every), line.spec.atUs);
      else if (!isUntimed(line.spec)) this.#startAt(line, atUs);
    }
  }

  /** The faults that `start` leaves to the search. */
  get untimed(): UntimedFault[] {
    return [...this.#lines]
      .filter(({ spec }) => isUntimed(spec) && !this.#faults.without.has(spec.fault.kind))
      .map((line) => ({
        label: labelOf(line),
        fault: line.spec.fault,
        forUs: line.spec.forUs,
        start: (aimed, interrupts) => this.#start(line, aimed, labelOf(line), interrupts) !== undefined,
      }));
  }

  /** Adds a fault whose time is still to come to a script that has started. */
  add(spec: ScriptedFault): void {
    const line = { number: this.#lines.size + 1, spec, started: [], count: 0 };
    this.#lines.add(line);
    this.#startAt(line, spec.atUs);
  }

  /** Takes out a fault whose time is still to come. */
  withdraw(label: string): void {
    for (const line of this.#lines) if (line.spec.label === label) this.#lines.delete(line);
  }

  /** Whether a fault that was meant for the leader has hit a random server instead. */
  get hasMissedLeader(): boolean {
    const { missedBy } = this.#faults.leader;
    return [...this.#lines].some(({ started }) =>
      started.some((fault) => missedBy.has(fault?.line.label ?? '')),
    );
  }

  /** The first fault that had no effect; undefined if each had one. */
  idle(): IdleFault | undefined {
    for (const { number, spec, started, count } of this.#lines) {
      const { kind } = spec.fault;
      if (this.#faults.without.has(kind) || started.some((fault) => fault?.tookEffect())) continue;
      const awaited = spec.when;
      if (count > 0 || awaited === undefined) return { number, kind };
      const similarEvent =
        'event' in awaited && !this.#logged.has(awaited.event) && nearest(awaited.event, [...this.#logged]);
      return { number, kind, awaited, ...(similarEvent && { similarEvent }) };
    }
    return undefined;
  }

  #startAt(line: Line, atUs: number): void {
    line.count += 1;
    const label = line.count === 1 ? labelOf(line) : `${labelOf(line)} for the time ${line.count}`;
    this.#world.at(atUs, () => {
      if (this.#world.nowUs >= this.#untilUs || !this.#lines.has(line)) return;
      this.#faults.endDue();
      this.#start(line, line.spec.fault, label);
    });
  }

  #start(line: Line, fault: Fault, label: string, interrupts?: TurnPoint): StartedFault | undefined {
    const { forUs, damage } = line.spec;
    const started = this.#faults.start(fault, {
      label,
      ...(forUs !== undefined && { forUs }),
      ...(damage !== undefined && { damage }),
      ...(interrupts && { interrupts }),
    });
    line.started.push(started);
    return started;
  }

  #startEvery(line: Line, every: Sampler, firstUs: number | undefined): void {
    const { times = Number.POSITIVE_INFINITY } = line.spec;
    const gaps = this.#world.choices.stream(`${labelOf(line)} every`);
    // Without any gap virtual time would stand still.
    const gapUs = () => Math.max(1, every.next(gaps));
    const next = (atUs: number) => {
      if (atUs >= this.#untilUs || line.count >= times) return;
      this.#startAt(line, atUs);
      this.#world.at(atUs, () => next(atUs + gapUs()));
    };
    next(firstUs ?? gapUs());
  }

  #startWhen(line: Line, when: Trigger, notBeforeUs: number): void {
    const { times = 1 } = line.spec;
    // At least one microsecond after the trigger. A shrunk script contains the time instead of the trigger, and at the
    // same microsecond the fault would come first.
    const afterUs = Math.max(1, line.spec.afterUs ?? 0);
    const world = this.#world;
    const host = when.host === undefined ? undefined : world.indexOf(when.host);
    const isWatched = (index: number) => host === undefined || host === index;
    const triggered = () => {
      if (line.count >= times || world.nowUs < notBeforeUs || world.nowUs >= this.#untilUs) return;
      this.#startAt(line, world.nowUs + afterUs);
    };
    if ('event' in when) {
      world.observers.subscribe({
        event: (name, index) => {
          this.#logged.add(name);
          if (name === when.event && isWatched(index)) triggered();
        },
      });
      return;
    }
    const wanted = Object.entries(when.state);
    /** The machines that exposed the state in their last turn. */
    const matching = new Set<Machine>();
    world.observers.subscribe({
      turn(machine) {
        if (!isWatched(machine.index)) return;
        const state = machine.state() as Record<string, unknown> | undefined;
        if (state === undefined || !wanted.every(([key, value]) => state[key] === value)) {
          matching.delete(machine);
        } else if (!matching.has(machine)) {
          matching.add(machine);
          triggered();
        }
      },
    });
  }
}
