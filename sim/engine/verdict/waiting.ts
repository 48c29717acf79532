/**
 * The loop in which every stage at the end of a run waits for its checks, modelled on TigerBeetle's simulator (`src/vopr.zig`). It does not
 * depend on the simulated world, which it only drives through `Wait`.
 */
import { invariant } from '../kernel/invariant.ts';
import type { CheckLook } from './look.ts';
import type { ResultEntry } from './results.ts';

/** A check for which a stage may have to wait. */
export interface DueCheck {
  readonly timeoutUs: number;
  /** An earlier time at which it must be looked at, however rare the looks have become. */
  readonly lookUs?: number;
  look(): CheckLook;
  conclude(entry: ResultEntry): void;
}

/** A stage that has begun. */
export interface Wait<Step> {
  /**
   * The virtual microseconds since the system should have begun to satisfy the checks, for example since the planned end of the recovery
   * phase. Negative before that moment. Each check's `timeoutUs` counts from there.
   */
  overdueUs(): number;
  /** Whether the stage itself needs more time, whatever the checks say. */
  isBusy(): boolean;
  /** Lets the run go on until there is something new to judge, but no longer than it takes `overdueUs` to grow by `usMax`. */
  advance(usMax: number): Step;
}

const isSatisfied = ({ result, isPending }: CheckLook): boolean =>
  !isPending &&
  (result.is === 'held' ||
    result.is === 'no-subject' ||
    (result.is === 'undecided' && result.why.type === 'missing-facts'));

/**
 * Lets a stage run until each of its checks has a final result. A check is concluded once: when it is no longer pending, or when its own
 * timeout runs out, even if other checks keep the stage going. While `overdueUs` is negative, the stage only ends if all checks are
 * satisfied.
 */
export function* untilNothingIsPending<Step>(wait: Wait<Step>, due: readonly DueCheck[]): Generator<Step> {
  let open = due;
  for (;;) {
    const [overdueUs, isBusy] = [wait.overdueUs(), wait.isBusy()];
    const looks = overdueUs < 0 && isBusy ? undefined : open.map((check) => check.look());
    if (looks !== undefined && (overdueUs >= 0 || looks.every(isSatisfied))) {
      const isOpen = ({ timeoutUs }: DueCheck, at: number) => looks[at]!.isPending && overdueUs < timeoutUs;
      for (const [at, check] of open.entries()) if (!isOpen(check, at)) check.conclude(looks[at]!);
      open = open.filter(isOpen);
    }
    if (open.length === 0 && !isBusy) return;
    const nextUsOf = ({ timeoutUs, lookUs = 0 }: DueCheck) =>
      lookUs > overdueUs ? Math.min(lookUs, timeoutUs) : timeoutUs;
    const usMax = Math.min(...open.map((check) => (overdueUs < 0 ? 0 : nextUsOf(check)))) - overdueUs;
    invariant(usMax > 0, 'no check is open after its deadline');
    yield wait.advance(usMax);
  }
}
