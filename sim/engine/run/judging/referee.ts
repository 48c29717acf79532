/** Decides which checks are due at each stage of a run's end, and keeps the ledger of their results. */
import type { Violation } from '../../../check/index.ts';
import type { FinishedRun } from '../../scenario/catalogue/content.ts';
import type { Obligation, Stage } from '../../scenario/catalogue/obligation.ts';
import { afterExcuses } from '../../verdict/excuses.ts';
import { isError, Ledger, type LedgerEntry, noSubject, undecided, violated } from '../../verdict/ledger.ts';
import type { CheckLook } from '../../verdict/look.ts';
import type { DueCheck } from '../../verdict/waiting.ts';
import { finishedRun, type Run } from '../build.ts';
import { faultClassesIn } from './causes.ts';
import type { AppliedCheck } from './check-runner.ts';
import type { DataInvariants } from './data-invariants.ts';

type Judged = AppliedCheck | DataInvariants;

/** What a corrected clock sets off, such as a periodic sweep of expired entries, gets at least this long. */
const expiryMsMin = 100_000;

/** A check of the state that allows a reader to finish what is pending may fail for a correct system if not everything has been read. */
const caveats = {
  none: 'this run has no final reads (see readBack), so no reader has had the chance to repair that',
  unfinished: 'the final reads did not finish',
};

export class Referee {
  readonly #run: Run;
  readonly #ledger = new Ledger();
  /** The violations that were found while a wall clock was behind, and that wait for the stage `right-clocks`. */
  readonly #overdue = new Map<Judged, readonly Violation[]>();
  /** The run as checks see it, until the next event or stage. */
  #seen: { readonly event: number; readonly finished: FinishedRun } | undefined;

  constructor(run: Run) {
    this.#run = run;
  }

  /** Whether a check is violated, and nothing can excuse that. */
  get hasFailed(): boolean {
    return this.#run.checks.violations.length > 0 || this.#ledger.hasFailed;
  }

  /** The obligations that the stage `right-clocks` must decide. */
  get overdue(): Obligation[] {
    return [...this.#overdue.keys()].map(({ obligation }) => obligation);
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
      const { class: checkClass, due } = check.obligation;
      if (checkClass !== 'safety' || (next !== undefined && (stage === undefined || due.includes(next))))
        continue;
      if (stage === undefined || this.#isDue(check, stage)) this.#conclude(check, this.#look(check));
    }
    this.#seen = undefined;
  }

  /** The checks for which the present stage waits. */
  due(): DueCheck[] {
    const stage = this.#run.ending.stage!;
    if (stage === 'right-clocks')
      return [...this.#overdue].map(([check, violations]) => ({
        patienceUs: Math.round(1000 * Math.max(check.obligation.patienceMs ?? 0, expiryMsMin)),
        look: () => this.#look(check),
        conclude: ({ result, violations: left }) => {
          this.#overdue.delete(check);
          this.#record(
            check,
            violations,
            result.is === 'held' || result.is === 'violated' ? left : undefined,
          );
        },
      }));
    const { driver, invariants } = this.#run;
    invariants.reopen();
    return this.#all
      .filter((check) => !driver.controlsRun || check === invariants)
      .filter(
        (check) =>
          check.obligation.class !== 'safety' && this.#isDue(check, stage) && !this.#overdue.has(check),
      )
      .map((check) => ({
        patienceUs: Math.round(1000 * (check.obligation.patienceMs ?? 0)),
        look: () => this.#look(check),
        conclude: (entry) => this.#conclude(check, entry),
      }));
  }

  #isDue({ obligation: { due } }: Judged, stage: Stage): boolean {
    return (
      due.includes(stage) ||
      (stage === 'quiet' && this.#run.ending.readBack === 'none' && due.includes('reads'))
    );
  }

  /**
   * The entries of all checks, beginning with those that have ended the run.
   * @param isWhole whether the run has got far enough for its histories to be judged
   */
  close(isWhole: boolean): Map<string, LedgerEntry> {
    const { checks, driver, ending } = this.#run;
    const hasHadAllStages = isWhole && !this.hasFailed && ending.stall === undefined;
    if (isWhole) this.leave();
    const sudden = checks.violations.map(({ check }) => check);
    for (const name of new Set(sudden))
      this.#ledger.record(name, violated(checks.violations.filter(({ check }) => check === name)));
    for (const check of this.#all.filter(({ name }) => !this.#ledger.has(name))) {
      // A run that its driver ends has no stages. In any other, a check may be due at none of them, or get its facts too late or never.
      if (isWhole && driver.controlsRun) this.#conclude(check, this.#look(check));
      else if (hasHadAllStages || ('monitor' in check && check.options.optional && checks.lackOf(check)))
        this.#ledger.record(check.name, noSubject);
    }
    const entries = new Map(
      [...sudden, ...this.#all.map(({ name }) => name)].map((name) => [name, this.#ledger.entryOf(name)]),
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
    if (reads === undefined || judged.check.kind !== 'finally' || !judged.obligation.due.includes('reads'))
      return look;
    const violations = look.violations.map((violation) => ({
      ...violation,
      message: `${violation.message}; ${caveats[reads]}`,
      variant: `final reads: ${reads}`,
    }));
    return { ...look, violations };
  }

  #conclude(check: Judged, entry: LedgerEntry): void {
    const { name, obligation } = check;
    const { recovery, ending, driving, workload } = this.#run;
    const isLate = isError(entry.result) && obligation.class === 'liveness';
    // If a client of a script has got a lock that it did not get originally, the script has no release for it.
    if (isLate && driving.report().unexpectedReplies && workload.probe === undefined) {
      const text =
        'an operation of the script got another reply than it expects, so its client may have left the others waiting';
      this.#ledger.record(name, undecided({ type: 'check', check: name, text }));
    } else if (
      isLate &&
      recovery.wallClocks === 'wrong' &&
      obligation.due.includes('right-clocks') &&
      ending.stage !== 'probes'
    )
      this.#overdue.set(check, entry.violations);
    else if (entry.result.is === 'violated') this.#record(check, entry.violations);
    else this.#ledger.record(name, entry);
  }

  #record(
    { name, obligation }: Judged,
    violations: readonly Violation[],
    withRightClocks?: readonly Violation[],
  ): void {
    const run = this.#run;
    const isDamaged = run.scenario.nemesis?.damage === 'any' && faultClassesIn(run).includes('disk fault');
    const circumstances = { withRightClocks, isDamaged, ...this.#finished() };
    this.#ledger.record(name, afterExcuses(violations, obligation.class, circumstances));
  }
}
