/** A monitor applies one check to one run. There is a class for each way in which checks see a run. */
import type { OptionValues } from '../../../../protocols/options.ts';
import {
  failed,
  HistoryError,
  inconclusive,
  type Observation,
  passed,
  type Verdict,
  type Violation,
  type Watcher,
} from '../../../check/index.ts';
import { isWarning, pending } from '../../../check/verdict.ts';
import { timingOfCheck } from '../../scenario/catalogue/check-timing.ts';
import type { Check, FinishedRun } from '../../scenario/catalogue/content.ts';
import type { FactSource } from './fact-watch.ts';

export interface Monitor {
  readonly unit: 'operation' | 'state';
  /** How many operations or states (see `unit`) the check has judged so far. */
  readonly judged: number;
  /** The verdict at this moment. Undefined if the run lacks what the check is about. */
  judge(run: FinishedRun): Verdict | undefined;
}

type CheckOf<Kind> = Extract<Check, { kind: Kind }>;

export class HistoryMonitor implements Monitor {
  readonly unit = 'operation';
  judged = 0;
  readonly #check: Extract<Check, { judge: unknown }>;
  readonly #options: OptionValues;
  readonly #source: FactSource | undefined;

  constructor(check: Extract<Check, { judge: unknown }>, options: OptionValues, source?: FactSource) {
    this.#check = check;
    this.#options = options;
    this.#source = source;
  }

  judge(run: FinishedRun): Verdict | undefined {
    this.judged = run.history.length;
    try {
      if (this.#check.hasSubject?.(run) === false) return undefined;
      return this.#check.judge(run, this.#options, this.#source?.latest);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      const reason = `the check does not support this workload: ${error.message}`;
      return { ...inconclusive(reason), mayHideViolation: true };
    }
  }
}

export class FinalStateMonitor implements Monitor {
  readonly unit = 'state';
  judged = 0;
  readonly watcher: ReturnType<CheckOf<'finally'>['start']>;

  constructor(check: CheckOf<'finally'>, options: OptionValues) {
    this.watcher = check.start(options);
  }

  observe(observation: Observation): void {
    if (observation.state !== undefined || this.judged === 0) this.judged += 1;
    this.watcher.observe(observation);
  }

  judge({ recoveryUs, healed, faultTimeline, plannedEndUs, history, wallClocks }: FinishedRun): Verdict {
    if (recoveryUs === undefined) return inconclusive('the run ended before its recovery phase');
    const nowUs = faultTimeline.endUs ?? recoveryUs.to;
    return this.watcher.judge(healed, { nowUs, plannedEndUs: plannedEndUs ?? nowUs, history, wallClocks });
  }
}

export class CoverageMonitor implements Monitor {
  readonly unit = 'state';
  judged = 0;
  readonly #watcher: ReturnType<CheckOf<'sometimes'>['start']>;

  constructor(check: CheckOf<'sometimes'>, options: OptionValues) {
    this.#watcher = check.start(options);
  }

  /** Returns whether the sometimes assertion has just become true. */
  observe(observation: Observation): boolean {
    if (this.judged > 0 || !this.#watcher.observe(observation)) return false;
    this.judged = 1;
    return true;
  }

  judge(): Verdict | undefined {
    return this.judged > 0 ? passed : undefined;
  }
}

export class InvariantMonitor implements Monitor {
  readonly unit = 'state';
  judged = 0;
  /** The first violation that is no warning, or else the first warning. */
  violation: Violation | undefined;
  readonly watcher: Watcher;
  readonly #check: CheckOf<'always'>;
  readonly #mayBeIdle: boolean;
  readonly #timeoutUs: number;
  /** Set while it is unknown whether the invariant reads anything that the machines expose. */
  #spy: StateSpy | undefined;

  /** @param mayBeIdle whether the scenario may be testing that nothing happens */
  constructor(check: CheckOf<'always'>, options: OptionValues, mayBeIdle: boolean) {
    this.watcher = check.start(options);
    this.#check = check;
    this.#mayBeIdle = mayBeIdle;
    this.#timeoutUs = 1000 * (timingOfCheck(check, options).timeoutMs ?? 0);
    if (check.reads === undefined && check.facts === undefined) this.#spy = new StateSpy();
  }

  observe(observation: Observation): void {
    const spy = this.#spy;
    const found = this.watcher.observe(spy?.wrap(observation) ?? observation);
    if (
      found !== undefined &&
      (this.violation === undefined || (isWarning(this.violation) && !isWarning(found)))
    )
      this.violation = found;
    const { state } = observation;
    if (state === undefined) return;
    if (this.judged === 0 && !(this.#check.reads?.(state) ?? !spy?.hasOnlyMissed)) return;
    this.judged += 1;
    this.#spy = undefined;
  }

  judge({ stages, faultTimeline }: FinishedRun): Verdict | undefined {
    if (this.violation !== undefined) return failed(this.violation);
    const problem = this.watcher.problem?.();
    if (problem !== undefined) return inconclusive(problem);
    // An invariant that never reads the exposed state may be about times or crashes, so count every observation as judged.
    if (this.#spy?.wasStateRead === false) this.judged = this.#spy.observations;
    if (this.judged === 0) return this.#mayBeIdle ? undefined : inconclusive(nothingSeenBy(this.#check));
    const stage = stages?.at(-1);
    // Keep the stage `quiet` going while something that began before it may still exceed the check's time limit. If it is still unfinished
    // after that long without causing a violation, it is on a machine whose time does not count, such as a paused one.
    const isRunning =
      stage?.name === 'quiet' &&
      faultTimeline.endUs! < stage.fromUs + this.#timeoutUs &&
      (this.watcher.pendingSinceUs?.() ?? Infinity) <= stage.fromUs;
    return isRunning ? pending('the run ended before its time limit had expired') : passed;
  }
}

function nothingSeenBy({ facts, protocols }: Check): string {
  if (facts !== undefined) return 'the facts that were reported gave it nothing to judge';
  const hint = protocols === undefined ? '' : `; it is made for ${protocols.join(', ')}`;
  return `no machine exposed the state that this check needs${hint}`;
}

/** Notices which fields an invariant looks at, since one that only looks at misspelled fields judges nothing. */
class StateSpy {
  observations = 0;
  wasStateRead = false;
  #fields = { present: false, missing: false };

  /** Whether the last state lacked all fields that the invariant asked for. */
  get hasOnlyMissed(): boolean {
    return this.#fields.missing && !this.#fields.present;
  }

  wrap(observation: Observation): Observation {
    this.observations += 1;
    this.#fields = { present: false, missing: false };
    return new Proxy(observation, {
      get: (_, name) => (name === 'state' ? this.#read(observation.state) : Reflect.get(observation, name)),
    });
  }

  #read(state: unknown): unknown {
    this.wasStateRead = true;
    if (typeof state !== 'object' || state === null) return state;
    return new Proxy(state, {
      get: (_, field) => {
        this.#fields[field in state ? 'present' : 'missing'] = true;
        return Reflect.get(state, field);
      },
    });
  }
}
