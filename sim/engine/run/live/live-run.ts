/**
 * A run that only goes as far as it is asked to, and whose plan can be amended on the way.
 *
 * Invariants
 * 1. Between two calls of `advance`, all events up to and including `frontUs` have happened, and no later one has.
 * 2. Its trace is that of an ordinary run of the amended plan, apart from the numbers of events and calls, the lengths that faults announce,
 *    and the alarms of clients that have been killed.
 */
import type { Pump } from '../../kernel/loop.ts';
import type { Scenario } from '../../scenario/index.ts';
import type { TraceEvent } from '../../world/events.ts';
import { eventKind } from '../../world/machines/context.ts';
import type { Packet } from '../../world/network/packet.ts';
import type { Run } from '../build.ts';
import { withCause } from '../judging/causes.ts';
import { RunChecker } from '../judging/run-checker.ts';
import { describeRun, measure } from '../observing/measure.ts';
import type { RunHooks } from '../options.ts';
import type { Outcome } from '../outcome.ts';
import { type Amendment, amendmentsBetween } from './amendments.ts';

/**
 * Performs the run with a full record. The run may have to restart from the beginning, and `start` must be called for each attempt.
 * @param start returns the plan, and the pump and the hook to run it with
 */
export type RunStarter = (
  start: (pump: Pump) => { plan: Scenario; pump: Pump; watch: NonNullable<RunHooks['watch']> },
) => Promise<Outcome>;

export class LiveRun {
  /** The virtual time that it has reached, in microseconds. */
  frontUs = -1;
  #plan: Scenario;
  #run: Run | undefined;
  #outcome: Outcome | undefined;
  /** The first call launches the run. Later calls resume it where it was held. */
  #goOn: () => void;
  #goal = { untilUs: 0, isTimeUp: (): boolean => false, reached: () => {} };
  readonly #ended: Promise<void>;

  /** @param plan its faults have labels and fixed times, and its workload has a script */
  constructor(plan: Scenario, launch: RunStarter) {
    this.#plan = plan;
    const start = (pump: Pump) => {
      this.#run = undefined;
      const watch = (run: Run) => {
        this.#run = run;
      };
      return { plan: this.#plan, pump: this.#holding(pump), watch };
    };
    let begin = () => {};
    this.#ended = new Promise<void>((resolve) => {
      begin = resolve;
    }).then(async () => {
      this.#outcome = this.#withEvidentViolations(await launch(start));
      this.frontUs = this.#outcome.virtualUs;
    });
    this.#goOn = begin;
  }

  get isOver(): boolean {
    return this.#outcome !== undefined;
  }

  /**
   * Goes on until a virtual time, or until the run is over.
   * @param isTimeUp whether to stop earlier, because that has taken too much real time
   * @throws whatever the launch throws
   */
  async advance(untilUs: number, isTimeUp = () => false): Promise<void> {
    if (this.isOver || untilUs <= this.frontUs) return;
    await new Promise<void>((reached, reject) => {
      this.#goal = { untilUs, isTimeUp, reached };
      this.#ended.then(reached, reject);
      this.#goOn();
    });
  }

  /**
   * Switches the running simulation to another plan. Returns false and changes nothing if a run of that plan would or might have gone
   * differently up to now.
   */
  amend(plan: Scenario): boolean {
    const amendments = amendmentsBetween(this.#plan, plan, this.frontUs);
    if (amendments === undefined) return false;
    const run = this.#run;
    if (run === undefined || this.isOver) return amendments.length === 0;
    if (amendments.some((amendment) => hasRival(amendment, run))) return false;
    for (const amendment of amendments) apply(amendment, run);
    this.#plan = plan;
    return true;
  }

  /**
   * The outcome of the run if it is over. Until then, it has the reason `stopped`, the violations that are evident so far, and a record
   * that the run goes on adding to.
   */
  outcome(): Outcome {
    if (this.#outcome !== undefined) return this.#outcome;
    const run = this.#run!;
    const entries = [...new RunChecker(run).entriesSoFar()];
    const { violations: sudden } = run.checks;
    const others = entries.filter(([name]) => !sudden.some(({ check }) => check === name));
    const violations = [...sudden, ...others.flatMap(([, entry]) => entry.violations)];
    return {
      seed: run.seed.text,
      verdict: violations.length > 0 ? 'failed' : 'inconclusive',
      violations: violations.map((violation) => withCause(violation, run)),
      reasons: [{ type: 'stopped', atUs: this.frontUs }],
      checks: Object.fromEntries(entries.map(([name, { result }]) => [name, result])),
      wallMs: 0,
      ...describeRun(run, measure(run, undefined)),
      virtualUs: this.frontUs,
    };
  }

  /** The packets on their way, as the events with which they will arrive unless something stops them. They continue the trace. */
  underWay(): TraceEvent[] {
    if (this.isOver) return [];
    const { world, recording } = this.#run!;
    return world.loop.queue
      .pending()
      .filter(({ kind }) => kind === eventKind.deliver)
      .sort((left, right) => left.timeUs - right.timeUs)
      .map(({ timeUs, subject, cause, payload }, place) => ({
        ...{ seq: recording!.trace.length + place, event: world.loop.event + 1 + place, cause, atUs: timeUs },
        type: 'deliver',
        host: world.names[subject]!,
        ...world.network.wire.describe(payload as Packet),
      }));
  }

  /** Ends the run where it is, and resolves once its programs are gone. */
  async abandon(): Promise<void> {
    if (this.#run === undefined) return;
    this.#run.world.loop.stop({ reason: 'interrupted' });
    await this.advance(Number.POSITIVE_INFINITY).catch(() => {});
  }

  /**
   * Adds the violations that the history shows so far to the outcome of a run that has ended early, as through a crash. Such a run does not
   * judge its history, so violations that `outcome` has already reported would otherwise disappear.
   */
  #withEvidentViolations(outcome: Outcome): Outcome {
    const run = this.#run;
    if (outcome.verdict !== 'failed' || !run?.checks.haveEndedRun) return outcome;
    const unjudged = [...new RunChecker(run).entriesSoFar()].filter(
      ([name, { result }]) => result.is === 'violated' && outcome.checks[name]?.is !== 'violated',
    );
    const evident = unjudged.flatMap(([, entry]) => entry.violations);
    return {
      ...outcome,
      violations: [...outcome.violations, ...evident.map((violation) => withCause(violation, run))],
      checks: {
        ...outcome.checks,
        ...Object.fromEntries(unjudged.map(([name, { result }]) => [name, result])),
      },
    };
  }

  /** A pump that keeps the loop waiting at the goal. The fault-free runs that may come first are not held up. */
  #holding(pump: Pump): Pump {
    let isHeld = false;
    return {
      ...pump,
      isEarly: (atUs: number, nowUs: number) => {
        const { untilUs, isTimeUp } = this.#goal;
        // Hold the loop at the goal, or earlier if real time is up. In that case, only stop between two virtual instants, and only after
        // passing the previous `frontUs`.
        isHeld =
          this.#run !== undefined && (atUs > untilUs || (atUs > nowUs && nowUs > this.frontUs && isTimeUp()));
        if (isHeld) this.frontUs = atUs > untilUs ? untilUs : nowUs;
        return isHeld;
      },
      macrotask: (task: () => void) => {
        if (!isHeld) return pump.macrotask(task);
        isHeld = false;
        this.#goOn = () => pump.macrotask(task);
        this.#goal.reached();
      },
    };
  }
}

/**
 * Whether a pending event has the same time and tie-breaking key (`tie`) as the event of an amendment. Such events happen in the order in
 * which they were scheduled, and a fresh run of the amended plan might have scheduled them the other way round.
 */
function hasRival(amendment: Amendment, { world }: Run): boolean {
  if (amendment.type === 'withdraw fault') return false;
  const client = amendment.type === 'add operation' ? world.indexOf(amendment.operation.client) : undefined;
  return world.loop.queue
    .pending()
    .some(({ timeUs, tie, subject }) => timeUs === amendment.atUs && (tie === 0 || subject === client));
}

function apply(amendment: Amendment, { script, faults, driving }: Run): void {
  if (amendment.type === 'add fault') script.add(amendment.line);
  else if (amendment.type === 'add operation') driving.add!(amendment.operation);
  else if (amendment.type === 'withdraw fault') script.withdraw(amendment.label);
  else {
    // A fault that has found no machine to hit has never started.
    const started = faults.started.find(({ line }) => line.label === amendment.label);
    if (started !== undefined) faults.endAt(started, amendment.atUs);
  }
}
