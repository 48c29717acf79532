/**
 * Every exemption from a check. An *excuse* covers a violation: what comes late, and a lease that a fault took from its holder. Nothing
 * excuses lost or wrong data. An *omission* is something that a check does not judge, and that its result counts.
 */
import { writtenBy } from '../../check/consistency/registers.ts';
import type { History, Operation, Violation } from '../../check/index.ts';
import { isWarning } from '../../check/verdict.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import type { Obligation, Stage } from '../scenario/catalogue/obligation.ts';
import { restartsAll } from '../scenario/catalogue/stall.ts';
import { progressCheck } from '../scenario/progress-bound.ts';
import type { ReadBackKind } from '../scenario/scenario.ts';
import { type LedgerEntry, type RunExcuse, violated } from './ledger.ts';

/** The evidence on which an excuse may rest. */
export interface Circumstances
  extends Pick<
    FinishedRun,
    'history' | 'stall' | 'locks' | 'orphanedLocks' | 'wallClocks' | 'clockErrorUs' | 'workloadOptions'
  > {
  /** What the check still found once the wall clocks had been corrected. Undefined if it was not decided then. */
  readonly withRightClocks?: readonly Violation[] | undefined;
  /** Whether the scenario allows any damage, and a disk fault has had an effect. */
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

/** Whether an operation is a read, and has returned what a client has written. It only finds nothing that way if a client has removed something. */
const returnsWrite = ({ f, key, output = null }: Operation, history: History): boolean =>
  f === 'get' &&
  history.some((each) => {
    if (each.type === 'fail') return false;
    if (output === null) return each.f === 'invalidate' || (each.f === 'delete' && each.key === key);
    return each.key === key && [output].flat().some((value) => value === writtenBy(each)?.value);
  });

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
    covers: (violation, { wallClocks, locks, workloadOptions }) =>
      wallClocks !== undefined &&
      workloadOptions?.releases === false &&
      isStallOf(violation, (key) => locks?.holds.some((hold) => hold.key === key) === true),
    warning: (violation) => asLateExpiry(violation, 'This lock is only freed when its lease ends'),
  },
  // If the latest timestamp wins, a write stays invisible for as long as another clock has been ahead of its own.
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
  // No protocol can promise to serve its clients after arbitrary data loss.
  {
    name: 'damaged disk',
    class: 'liveness',
    covers: ({ check }, { isDamaged }) => check === progressCheck && isDamaged,
  },
];

/** What checks leave out, each with the words for its count in a report. */
export const omissions = {
  /** Copies may live in memory, and the scenario has not asked for the restart of all servers that its seed has drawn. */
  'volatile data': ['restart of all servers', 'restarts of all servers'],
  /** No stage corrects the clocks after the probes, so what comes late then could not be told from what is lost. */
  'wrong clocks': ['round of probes under a wrong clock', 'rounds of probes under a wrong clock'],
  /** A clock has been wrong, or the probe has just deleted the key, so another copy may rightly take its write for an old one. */
  'overruled writes': [
    'write that an earlier one may have overruled',
    'writes that earlier ones may have overruled',
  ],
  /** The run has no final reads, or they have stalled. */
  'unread keys': ['key that nobody read in the end', 'keys that nobody read in the end'],
  /** They have ceased within the bound once nothing was lost or slow any more, or `progress` has been given a `share`. */
  'tolerated failures': [
    'late failure that ceased or was allowed',
    'late failures that ceased or were allowed',
  ],
  /** With `model: self`, a write may get errors for good, as when every user name is taken. */
  'made-up values': ['failed write with made-up values', 'failed writes with made-up values'],
} as const;

export type OmissionName = keyof typeof omissions;

/** For the field `unjudged` of a verdict. */
export const omitted = (counts: Readonly<Partial<Record<OmissionName, number>>>) => ({ unjudged: counts });

/** Why a check that is due at a stage is not judged there, if that is so. */
export function omissionAt(
  stage: Stage,
  { due, mayBeVolatile }: Obligation,
  run: { readonly drawnFaults: ReadBackKind | undefined; readonly hasWrongClocks: boolean },
): OmissionName | undefined {
  if (mayBeVolatile && restartsAll(run.drawnFaults)) return 'volatile data';
  return stage === 'probes' && run.hasWrongClocks && due.includes('right-clocks')
    ? 'wrong clocks'
    : undefined;
}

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
