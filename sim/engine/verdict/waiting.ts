/** The one loop in which the end of a run waits, like that of TigerBeetle's simulator (`src/vopr.zig`). It knows nothing of worlds. */
import { invariant } from '../kernel/invariant.ts';
import type { LedgerEntry } from './ledger.ts';
import type { CheckLook } from './look.ts';

/** A check for which a stage may have to wait. */
export interface DueCheck {
  readonly patienceUs: number;
  look(): CheckLook;
  conclude(entry: LedgerEntry): void;
}

/** A stage that has begun. */
export interface Wait<Step> {
  /** For how long the checks have been owed what they see now, in virtual microseconds. It is negative until they are. */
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
 * Concludes each check once: when it is no longer pending, or at its own deadline, however long the others keep the stage waiting. Before
 * the checks are owed anything, the stage only ends if all of them are satisfied.
 */
export function* untilNothingIsPending<Step>(wait: Wait<Step>, due: readonly DueCheck[]): Generator<Step> {
  let open = due;
  for (;;) {
    const [overdueUs, isBusy] = [wait.overdueUs(), wait.isBusy()];
    const looks = overdueUs < 0 && isBusy ? undefined : open.map((check) => check.look());
    if (looks !== undefined && (overdueUs >= 0 || looks.every(isSatisfied))) {
      const isOpen = ({ patienceUs }: DueCheck, at: number) => looks[at]!.isPending && overdueUs < patienceUs;
      for (const [at, check] of open.entries()) if (!isOpen(check, at)) check.conclude(looks[at]!);
      open = open.filter(isOpen);
    }
    if (open.length === 0 && !isBusy) return;
    const usMax = Math.min(...open.map(({ patienceUs }) => (overdueUs < 0 ? 0 : patienceUs))) - overdueUs;
    invariant(usMax > 0, 'no check is open after its deadline');
    yield wait.advance(usMax);
  }
}
