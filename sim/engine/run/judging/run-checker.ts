/** Decides which checks are due at each stage of a run's end, and keeps their results. */
import type { Violation } from '../../../check/index.ts';
import { showUs } from '../../../check/plain.ts';
import type { Stage } from '../../scenario/catalogue/check-timing.ts';
import type { FinishedRun } from '../../scenario/catalogue/content.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import { drawsReadBack } from '../../scenario/scenario.ts';
import { afterExemptions, type OmissionName, omissionAt } from '../../verdict/exemptions.ts';
import type { CheckLook } from '../../verdict/look.ts';
import {
  type CheckResult,
  CheckResults,
  isError,
  noSubject,
  notPromised,
  type ResultEntry,
  undecided,
  violated,
  withUnjudged,
} from '../../verdict/results.ts';
import type { DueCheck } from '../../verdict/waiting.ts';
import { withWrongDataJudged } from '../../verdict/wrong-data.ts';
import { finishedRun, type Run } from '../build.ts';
import type { AppliedCheck } from './check-runner.ts';
import type { DataInvariants } from './data-invariants.ts';

type Judged = AppliedCheck | DataInvariants;

/**
 * In the stage `right-clocks`, checks wait at least this long for what a corrected clock triggers, such as a periodic sweep of expired
 * entries.
 */
const expiryMsMin = 100_000;

/**
 * Notes that are added to a violation of the final state if the final reads were missing or incomplete. A correct system may rely on reads
 * to finish pending work, so the violation may then be a false alarm.
 */
const caveats = {
  none: 'this run has no final reads (see readBack), so no reader has had the chance to repair that',
  unfinished: 'the final reads did not finish',
};

/** If a check whose time limit skerry may have raised (`scaledOption`) has waited longer than this, its result reports the wait. */
const notableWaitUs = 600_000_000;

function withLongWait(entry: ResultEntry, { timing }: Judged, waitedUs: number): ResultEntry {
  const { result } = entry;
  const isNotable = timing.scaledOption !== undefined && waitedUs > notableWaitUs;
  return isNotable && (result.is === 'held' || result.is === 'undecided')
    ? { ...entry, result: { ...result, recoveredUs: waitedUs } }
    : entry;
}

/** A check ends its message with how to allow more time. That is no help once the wait has ended in time. */
const withoutAdvice = (message: string): string => message.replace(/; if [^;]*$/, '');

const asLongLasting = ({ check, message, ...violation }: Violation, lastedUs: number): Violation => ({
  ...violation,
  check,
  message: `${withoutAdvice(message)}. That ended by itself, as with an expiry, but only after at least ${showUs(lastedUs)} without faults or writes`,
  cause: { name: `${check} only holds after a long wait`, severity: 'warning' },
  variant: 'long-lasting',
});

export class RunChecker {
  readonly #run: Run;
  readonly #checkResults = new CheckResults();
  /** The violations that were found while a wall clock was behind, and that wait for the stage `right-clocks`. */
  readonly #overdue = new Map<Judged, readonly Violation[]>();
  /** The run as checks see it, until the next event or stage. */
  #seen: { readonly event: number; readonly finished: FinishedRun } | undefined;

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * Whether a check has a violation to which no exemption can apply. With `outlastsInvariants`, a broken invariant only counts once it is among the
   * results.
   */
  get hasFailed(): boolean {
    return this.#run.checks.haveEndedRun || this.#checkResults.hasFailed;
  }

  get isProgressUndecided(): boolean {
    return (
      this.#checkResults.has(progressCheck) &&
      this.#checkResults.entryOf(progressCheck).result.is === 'undecided'
    );
  }

  get awaitsRightClocks(): boolean {
    return this.#overdue.size > 0;
  }

  /** Whether the present stage waits for a check of what the final reads return. */
  get needsReads(): boolean {
    const { readBack, stall } = this.#run.ending;
    const reads = ({ name, timing }: Judged) => name !== progressCheck && timing.due.includes('reads');
    return readBack !== 'none' && stall === undefined && this.#awaited().some(reads);
  }

  get #all(): readonly Judged[] {
    const { checks, invariants } = this.#run;
    return invariants.isEmpty ? checks.applied : [invariants, ...checks.applied];
  }

  /**
   * Judges the safety checks that are due at the present stage, but not at the next. Once is enough for them, since a violation stays.
   * @param next undefined at the end of the run
   */
  leave(next?: Stage): void {
    const stage = this.#run.ending.stage;
    for (const check of this.#all) {
      const { class: checkClass, due } = check.timing;
      if (checkClass !== 'safety' || (next !== undefined && (stage === undefined || due.includes(next))))
        continue;
      if (stage === undefined || this.#isDue(check, stage)) this.#conclude(check, this.#look(check));
    }
    this.#seen = undefined;
  }

  /** What the safety checks find in a run that is still going on. It concludes nothing. */
  entriesSoFar(): Map<string, ResultEntry> {
    const early = this.#run.checks.applied.filter(
      ({ check, timing }) =>
        (check.kind === 'history' || check.kind === 'always') &&
        timing.class === 'safety' &&
        timing.due.includes('recovery'),
    );
    return new Map(
      early.map((check) => {
        const look = this.#look(check);
        return [check.name, look.result.is === 'violated' ? this.#exempt(check, look.violations) : look];
      }),
    );
  }

  /** The checks for which the present stage waits. */
  due(): DueCheck[] {
    const { ending, invariants, world, recovery } = this.#run;
    invariants.reopen();
    const msMin = ending.stage === 'right-clocks' ? expiryMsMin : 0;
    const fromUs = world.nowUs;
    for (const check of ending.stage === 'right-clocks' ? [] : this.#owed()) {
      const omission = this.#omissionOf(check);
      if (omission !== undefined)
        this.#checkResults.record(
          check.name,
          withUnjudged(this.#checkResults.entryOf(check.name), { [omission]: 1 }),
        );
    }
    return this.#awaited().map((check) => {
      const { timeoutMs = 0, warnsAfterMs = Infinity } = check.timing;
      let warning: Violation | undefined;
      return {
        timeoutUs: Math.round(1000 * Math.max(timeoutMs, msMin)),
        lookUs: 1000 * warnsAfterMs + 1,
        look: () => {
          const look = this.#look(check);
          const lastedUs = world.nowUs - Math.max(fromUs, recovery.settledUs);
          if (isError(look.result) && lastedUs > 1000 * warnsAfterMs && ending.stage !== 'right-clocks')
            warning = asLongLasting(look.violations[0]!, lastedUs);
          return look;
        },
        conclude: (entry) =>
          this.#conclude(
            check,
            warning && !isError(entry.result)
              ? violated([warning])
              : withLongWait(entry, check, world.nowUs - fromUs),
          ),
      };
    });
  }

  #awaited(): Judged[] {
    if (this.#run.ending.stage === 'right-clocks') return [...this.#overdue.keys()];
    return this.#owed().filter((check) => this.#omissionOf(check) === undefined);
  }

  /** The liveness checks that are due at the present stage. */
  #owed(): Judged[] {
    const { ending, driver, invariants } = this.#run;
    return this.#all.filter(
      (check) =>
        !isError(this.#checkResults.entryOf(check.name).result) &&
        check.timing.class !== 'safety' &&
        this.#isDue(check, ending.stage!) &&
        (!driver.controlsRun || check === invariants),
    );
  }

  #omissionOf({ timing }: Judged): OmissionName | undefined {
    const { ending, recovery, scenario } = this.#run;
    return omissionAt(ending.stage!, timing, {
      drawnFaults: drawsReadBack(scenario) ? ending.lastFaults : undefined,
      hasWrongClocks: recovery.wallClocks !== undefined,
    });
  }

  #isDue({ timing: { due } }: Judged, stage: Stage): boolean {
    return (
      due.includes(stage) ||
      (stage === 'quiet' && this.#run.ending.readBack === 'none' && due.includes('reads'))
    );
  }

  /**
   * The entries of all checks, beginning with those that were violated on the spot.
   * @param isWhole whether the run has got far enough for its histories to be judged
   */
  close(isWhole: boolean): Map<string, ResultEntry> {
    const { checks, driver, ending } = this.#run;
    const hasHadAllStages = isWhole && !this.hasFailed && ending.stall === undefined;
    if (isWhole) this.leave();
    const sudden = checks.violations.map(({ check }) => check);
    for (const name of new Set(sudden))
      this.#checkResults.record(name, violated(checks.violations.filter(({ check }) => check === name)));
    for (const check of this.#all.filter(({ name }) => !this.#checkResults.has(name))) {
      // This check has no result yet. If the driver controls the run, which then lacks the usual stages, judge the check now. Otherwise it
      // had nothing to judge: it was due at none of the run's stages, or its facts came too late or never.
      if (isWhole && driver.controlsRun) this.#conclude(check, this.#look(check));
      else if (hasHadAllStages || ('monitor' in check && check.options.optional && checks.lackOf(check)))
        this.#checkResults.record(check.name, noSubject);
    }
    const entries = new Map(
      [...sudden, ...this.#all.map(({ name }) => name)].map((name) => [
        name,
        this.#checkResults.entryOf(name),
      ]),
    );
    for (const { name } of this.#overdue.keys())
      entries.set(name, undecided({ type: 'not-judged', check: name }));
    return entries;
  }

  #finished(): FinishedRun {
    const { event } = this.#run.world.loop;
    if (this.#seen?.event !== event) this.#seen = { event, finished: finishedRun(this.#run) };
    return this.#seen.finished;
  }

  #look(judged: Judged): CheckLook {
    if (!('monitor' in judged)) return judged.look();
    const { checks, ending } = this.#run;
    const look = checks.look(judged, this.#finished());
    const reads = ending.readBack === 'none' ? 'none' : ending.stall && 'unfinished';
    if (reads === undefined || judged.check.kind !== 'finally' || !judged.timing.due.includes('reads'))
      return look;
    const violations = look.violations.map((violation) => ({
      ...violation,
      message: `${violation.message}; ${caveats[reads]}`,
      variant: `final reads: ${reads}`,
    }));
    return { ...look, violations };
  }

  #conclude(check: Judged, entry: ResultEntry): void {
    const { name, timing } = check;
    const { recovery, ending } = this.#run;
    const { result, violations } = entry;
    const overdue = this.#overdue.get(check);
    const text = timing.class === 'liveness' ? this.#whyUndecided(check, result) : undefined;
    const mayBeLate =
      timing.class === 'liveness' && timing.due.includes('right-clocks') && recovery.wallClocks === 'wrong';
    if (overdue !== undefined && ending.stage === 'right-clocks') {
      this.#overdue.delete(check);
      const withRightClocks = result.is === 'held' || result.is === 'violated' ? violations : undefined;
      this.#checkResults.record(name, this.#exempt(check, overdue, withRightClocks));
    } else if (text !== undefined)
      this.#checkResults.record(
        name,
        undecided({
          type: 'check',
          check: name,
          text,
          ...(result.is === 'held' && { mayHideViolation: true }),
        }),
      );
    else if (isError(result) && mayBeLate) this.#overdue.set(check, violations);
    else if (result.is === 'violated') this.#checkResults.record(name, this.#exempt(check, violations));
    else this.#checkResults.record(name, entry);
  }

  /** Why the result of a liveness check cannot be trusted, if that is so. */
  #whyUndecided({ timing: { due, timeoutMs = 0 } }: Judged, result: CheckResult): string | undefined {
    const { ending, driving, workload, recovery } = this.#run;
    // If a client of a script has got a lock that it did not get originally, the script has no release for it.
    if (isError(result) && driving.report().unexpectedReplies && workload.probe === undefined)
      return 'an operation of the script got another reply than it expects, so its client may have left the others waiting';
    if (result.is !== 'held' || ending.stage !== 'reads' || due.includes('quiet') || timeoutMs === 0)
      return undefined;
    const [quiet, reads] = ending.begun.slice(-2);
    const delayUs = reads!.fromUs - Math.max(quiet!.fromUs, recovery.settledUs);
    if (delayUs <= 1000 * timeoutMs) return undefined;
    return `another check put off the final reads by ${showUs(delayUs)}, so nothing shows that this one held in time; raise its option settle, or its timeoutMs, to that time`;
  }

  /** Whether a check has been given another `settle` than its default, or a cache has reported how stale it may be. */
  #hasStalenessBound(judged: Judged): boolean {
    const isGiven = 'monitor' in judged && judged.options.settle !== judged.check.options?.settle?.default;
    return (
      isGiven ||
      this.#run.checks.applied.some(({ check, options, source }) => check.staleMs?.(options, source?.latest))
    );
  }

  #exempt(
    check: Judged,
    violations: readonly Violation[],
    withRightClocks?: readonly Violation[],
  ): ResultEntry {
    const run = this.#run;
    const isDamaged = run.scenario.nemesis?.damage === 'any' && run.faults.counts().disk !== undefined;
    const circumstances = { withRightClocks, isDamaged, ...this.#finished() };
    const left = withWrongDataJudged(violations, {
      ...circumstances,
      hasStalenessBound: this.#hasStalenessBound(check),
    });
    if (left.length === 0) return { result: { is: 'held', judged: 1, unit: 'state' }, violations: [] };
    const entry = afterExemptions(left, check.timing.class, circumstances);
    return 'triedBy' in check && check.triedBy !== undefined && isError(entry.result) ? notPromised : entry;
  }
}
