/** Everything that can excuse a violation: what comes late, and a lease that a fault took from its holder. Nothing excuses lost or wrong data. */
import { isFreedOnlyByExpiry, type Violation } from '../../check/index.ts';
import { isWarning } from '../../check/verdict.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import type { Obligation } from '../scenario/catalogue/obligation.ts';
import { progressCheck } from '../scenario/progress-bound.ts';
import { type LedgerEntry, type RunExcuse, violated } from './ledger.ts';

/** The evidence on which an excuse may rest. */
export interface Circumstances
  extends Pick<FinishedRun, 'history' | 'locks' | 'orphanedLocks' | 'wallClocks'> {
  /** What the check still found once the wall clocks had been corrected. Undefined if it was not decided then. */
  readonly withRightClocks?: readonly Violation[] | undefined;
  /** Whether the scenario allows any damage, and a disk has had a fault. */
  readonly isDamaged: boolean;
}

interface Excuse {
  readonly name: RunExcuse;
  /** The class of checks that it is for. */
  readonly class: Obligation['class'];
  covers(violation: Violation, circumstances: Circumstances): boolean;
  /** What to report instead. An excuse that the scenario has declared leaves no warning. */
  warning?(violation: Violation): Violation;
}

/** Whether a violation says that clients were not served, and all operations that show it have such a key. */
const isStallOf = ({ check, about: { operations = [] } }: Violation, hasKey: (key?: string) => boolean) =>
  check === progressCheck && operations.length > 0 && operations.every(({ key }) => hasKey(key));

const excuses: readonly Excuse[] = [
  // The check `lease` only makes this a warning if it has found the fault that explains the loss.
  {
    name: 'lost lease',
    class: 'safety',
    covers: (violation) => violation.cause?.kind === 'lost lease' && isWarning(violation),
    warning: (violation) => violation,
  },
  // What is there once the clocks are right was late, and not lost.
  {
    name: 'late expiry',
    class: 'liveness',
    covers: (violation, { withRightClocks }) =>
      !isWarning(violation) &&
      withRightClocks?.every((left) => isWarning(left) || isOtherBug(left, violation)) === true,
    warning: (violation) => asLateExpiry(violation, 'That was over once the wall clocks had been corrected'),
  },
  {
    name: 'late expiry',
    class: 'liveness',
    covers: (violation, { wallClocks, locks, history }) =>
      wallClocks !== undefined &&
      locks !== undefined &&
      isStallOf(violation, (key) => locks.holds.some((hold) => hold.key === key)) &&
      isFreedOnlyByExpiry(locks, history),
    warning: (violation) => asLateExpiry(violation, 'This lock is only freed when its lease ends'),
  },
  {
    name: 'crashed holder',
    class: 'liveness',
    covers: (violation, { orphanedLocks }) => isStallOf(violation, (key) => orphanedLocks?.has(key) === true),
  },
  // No protocol can promise to serve its clients after arbitrary data loss.
  {
    name: 'damaged disk',
    class: 'liveness',
    covers: ({ check }, { isDamaged }) => check === progressCheck && isDamaged,
  },
];

const isOtherBug = ({ cause: left }: Violation, { cause: right }: Violation): boolean =>
  left !== undefined && right !== undefined && left.name !== right.name;

/** Only the user can tell a late expiry from work that has stalled. */
const asLateExpiry = ({ message, cause, ...violation }: Violation, evidence: string): Violation => ({
  ...violation,
  message: `${message}. ${evidence}, so it may be an expiry that came late, or work that has stalled`,
  cause: {
    name: `${cause?.name ?? violation.check} waits for the wall clock`,
    identity: { kind: 'waits for the wall clock', details: cause?.identity?.details ?? [violation.check] },
    severity: 'warning',
  },
  variant: 'overdue',
});

/** The entry for the violations of one check. It is only excused if each of them is. */
export function afterExcuses(
  violations: readonly Violation[],
  checkClass: Obligation['class'],
  circumstances: Circumstances,
): LedgerEntry {
  const found = violations.map((violation) =>
    excuses.find((excuse) => excuse.class === checkClass && excuse.covers(violation, circumstances)),
  );
  const left = violations.flatMap((violation, at) =>
    found[at] === undefined ? violation : (found[at].warning?.(violation) ?? []),
  );
  if (found.includes(undefined)) return violated(left);
  const result = { is: 'excused', by: found[0]!.name } as const;
  return { result: left.length > 0 ? { ...result, isWarning: true } : result, violations: left };
}
