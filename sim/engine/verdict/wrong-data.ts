/**
 * Decides what becomes of the warnings that are about lost or stale data. A fault or a wrong clock may explain such data, and so may a design
 * that the scenario declares. Without either, the warning is a failure.
 */
import { isWarning, type Violation } from '../../check/verdict.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';

type Evidence = Pick<FinishedRun, 'faultTimeline' | 'clockErrorUs' | 'isLossy' | 'workloadOptions'> & {
  /** Whether the scenario or the system has said for how long data may be stale. */
  readonly hasStalenessBound: boolean;
};

interface Design {
  /** The `variant` of the warnings that it explains. */
  readonly variant: string;
  /** `declared` drops the warning, and `plausible` keeps it. */
  standing(evidence: Evidence): 'declared' | 'plausible' | 'undeclared';
  /** The name of the failure's cause, if that of the warning does not fit. */
  readonly causeName?: string;
  /** Says how to declare it. */
  readonly advice: string;
}

const designs: readonly Design[] = [
  {
    variant: 'ignored',
    standing: ({ workloadOptions }) => (workloadOptions?.final === 'writes' ? 'declared' : 'undeclared'),
    advice: 'If the first write is meant to win, give the workload final: writes',
  },
  {
    variant: 'long-lasting',
    standing: ({ workloadOptions: { invalidates } = {}, hasStalenessBound }) => {
      if (invalidates === false) return 'declared';
      // Other workloads than `cache` also drive stores, whose copies may take their time.
      return invalidates === undefined || hasStalenessBound ? 'plausible' : 'undeclared';
    },
    causeName: 'an overwritten value is not invalidated',
    advice: 'If entries are only meant to expire, give the workload invalidates: false',
  },
];

const isCalm = ({ faultTimeline, clockErrorUs, isLossy }: Evidence): boolean =>
  !faultTimeline.faults?.length && !clockErrorUs && !isLossy;

const undeclared = 'undeclared design';

/** Whether a warning would have been a failure in a run without faults. */
export const needsCalmRun = ({ variant }: Violation): boolean => variant === undeclared;

export const withWrongDataJudged = (violations: readonly Violation[], evidence: Evidence): Violation[] =>
  violations.flatMap((violation) => {
    const design = designs.find(({ variant }) => variant === violation.variant && isWarning(violation));
    if (design === undefined || design.standing(evidence) === 'plausible') return violation;
    if (design.standing(evidence) === 'declared') return [];
    if (!isCalm(evidence)) return { ...violation, variant: undeclared };
    const { message, cause } = violation;
    return {
      ...violation,
      message: `${message}. No fault or wrong clock explains that. ${design.advice}`,
      cause: { ...cause, name: design.causeName ?? cause!.name, severity: 'data' },
    };
  });
