/**
 * Lists every way in which a run can be exempt from a check.
 *
 * An *exemption* drops a violation, or reduces it to a warning. Exemptions only exist for things that happen late or stall, and for a lease that
 * a fault took from its holder. There is none for lost or wrong data, apart from the two warnings that
 * `wrong-data.ts` judges.
 *
 * An *omission* is something that a check does not judge, such as a key that nobody read at the end. The check's result counts its
 * omissions.
 */
import { writtenBy } from '../../check/consistency/registers.ts';
import type { History, Operation, Violation } from '../../check/index.ts';
import { isWarning } from '../../check/verdict.ts';
import type { CheckTiming, Stage } from '../scenario/catalogue/check-timing.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import { restartsAll } from '../scenario/catalogue/stall.ts';
import { progressCheck } from '../scenario/progress-bound.ts';
import type { ReadBackKind } from '../scenario/scenario.ts';
import { type ResultEntry, type RunExemption, violated } from './results.ts';

/** The evidence on which an exemption may rest. */
export interface Circumstances
  extends Pick<
    FinishedRun,
    'history' | 'stall' | 'locks' | 'orphanedLocks' | 'wallClocks' | 'clockErrorUs' | 'workloadOptions'
  > {
  /**
   * The violations that the check still found after the wall clocks were corrected. Undefined if the check gave no clear result at that
   * stage.
   */
  readonly withRightClocks?: readonly Violation[] | undefined;
  /** Whether the scenario allows any damage, and a disk fault has had an effect. */
  readonly isDamaged: boolean;
}

interface Exemption {
  readonly name: RunExemption;
  /** The class of checks, such as `liveness`, whose violations this exemption can cover. */
  readonly class: CheckTiming['class'];
  covers(violation: Violation, circumstances: Circumstances): boolean;
  /** What to report instead. An exemption that the scenario has declared leaves no warning. */
  warning?(violation: Violation): Violation;
}

/** Whether a violation of `progress` names the operations that were not served, and the key of each of them satisfies `hasKey`. */
const isStallOf = ({ check, about: { operations = [] } }: Violation, hasKey: (key?: string) => boolean) =>
  check === progressCheck && operations.length > 0 && operations.every(({ key }) => hasKey(key));

/** Whether an operation is a read, and has returned what a client has written. It only finds nothing that way if a client has removed something. */
const returnsWrite = ({ f, key, output = null }: Operation, history: History): boolean =>
  f === 'get' &&
  history.some((each) => {
    if (each.type === 'fail') return false;
    if (output === null) return each.f === 'invalidate' || (each.f === 'delete' && each.key === key);
    return each.key === key && [output].flat().some((value) => value === writtenBy(each)?.value);
  });

const exemptions: readonly Exemption[] = [
  // The check `lease` only makes this a warning if it has found the fault that explains the loss.
  {
    name: 'lost lease',
    class: 'safety',
    covers: (violation) => violation.cause?.kind === 'lost lease' && isWarning(violation),
    warning: (violation) => violation,
  },
  // If a violation disappears once the wall clocks are corrected, the system was only waiting for a clock, and has lost nothing.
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
    covers: (violation, { wallClocks, locks, workloadOptions }) =>
      wallClocks !== undefined &&
      workloadOptions?.releases === false &&
      isStallOf(violation, (key) => locks?.holds.some((hold) => hold.key === key) === true),
    warning: (violation) => asLateExpiry(violation, 'This lock is only freed when its lease ends'),
  },
  // In a store where the latest timestamp wins, a new write stays invisible until its clock passes the timestamp of the old value. Two
  // clocks can differ by twice the largest clock error, so reads may miss the write for that long.
  {
    name: 'overruled write',
    class: 'liveness',
    covers: (violation, { stall, history, clockErrorUs = 0 }) =>
      stall?.symptom.type === 'no-effect' &&
      isStallOf(violation, () => true) &&
      returnsWrite(stall.failures.at(-1)!, history) &&
      2 * clockErrorUs >= stall.untilUs - stall.sinceUs,
  },
  {
    name: 'crashed holder',
    class: 'liveness',
    covers: (violation, { orphanedLocks }) => isStallOf(violation, (key) => orphanedLocks?.has(key) === true),
  },
  // No protocol can be expected to serve its clients after arbitrary data loss.
  {
    name: 'damaged disk',
    class: 'liveness',
    covers: ({ check }, { isDamaged }) => check === progressCheck && isDamaged,
  },
];

/** The things that checks may leave unjudged. Each has the singular and the plural phrase that reports print after its count. */
export const omissions = {
  /** The system may keep its data in memory only, and it was the seed, not the scenario, that chose to restart all servers at the end. */
  'volatile data': ['restart of all servers', 'restarts of all servers'],
  /**
   * The clocks are not corrected again after the probes, so a check could not tell an effect that a wrong clock delays from one that is
   * lost.
   */
  'wrong clocks': [
    'final round of operations, because a clock was wrong',
    'final rounds of operations, because a clock was wrong',
  ],
  /**
   * A clock has been wrong, or the probe has just deleted the key, so a replica may rightly ignore the probe's write because its timestamp
   * looks older than that of the stored value.
   */
  'overruled writes': [
    'write that an earlier one may have overruled',
    'writes that earlier ones may have overruled',
  ],
  /** The check has the option `misses`, as for a cache. */
  misses: ['read that found nothing', 'reads that found nothing'],
  /** The run has no final reads, or they have stalled. */
  'unread keys': ['key that nobody read in the end', 'keys that nobody read in the end'],
  /**
   * Operations failed after the probes, but the failures stopped within the time limit of `progress` once the network and the disks were
   * healthy, or the option `share` of `progress` allows that many.
   */
  'tolerated failures': [
    'late failure that ceased or was allowed',
    'late failures that ceased or were allowed',
  ],
  /**
   * With `model: self`, writes carry made-up values, so a correct system may keep rejecting them, for example when every user name is
   * taken.
   */
  'made-up values': ['failed write with made-up values', 'failed writes with made-up values'],
} as const;

export type OmissionName = keyof typeof omissions;

/** For the field `unjudged` of a verdict. */
export const omitted = (counts: Readonly<Partial<Record<OmissionName, number>>>) => ({ unjudged: counts });

/** The reason to skip a check at a stage at which it is due. Undefined if the check should be judged there. */
export function omissionAt(
  stage: Stage,
  { due, mayBeVolatile }: CheckTiming,
  run: { readonly drawnFaults: ReadBackKind | undefined; readonly hasWrongClocks: boolean },
): OmissionName | undefined {
  if (mayBeVolatile && restartsAll(run.drawnFaults)) return 'volatile data';
  return stage === 'probes' && run.hasWrongClocks && due.includes('right-clocks')
    ? 'wrong clocks'
    : undefined;
}

const isOtherBug = ({ cause: left }: Violation, { cause: right }: Violation): boolean =>
  left !== undefined && right !== undefined && left.name !== right.name;

/**
 * Turns a violation into a warning that the system waits for the wall clock. The message names both possible causes, because only the user
 * can tell whether something expired late or work has stalled.
 */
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

/** The entry for the violations of one check. It is only exempt if each of them is. */
export function afterExemptions(
  violations: readonly Violation[],
  checkClass: CheckTiming['class'],
  circumstances: Circumstances,
): ResultEntry {
  const found = violations.map((violation) =>
    exemptions.find(
      (exemption) => exemption.class === checkClass && exemption.covers(violation, circumstances),
    ),
  );
  const left = violations.flatMap((violation, at) =>
    found[at] === undefined ? violation : (found[at].warning?.(violation) ?? []),
  );
  if (found.includes(undefined)) return violated(left);
  const result = { is: 'exempt', by: found[0]!.name } as const;
  return { result: left.length > 0 ? { ...result, isWarning: true } : result, violations: left };
}
