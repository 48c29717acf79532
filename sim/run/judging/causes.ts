/** Gives each violation of a run its cause, so that a sweep can tell its bugs apart without repeating any run. */
import { type Cause, type FaultClass, faultClasses, type Violation } from '../../check/index.ts';
import type { Fault } from '../../world/spec.ts';
import type { Run } from '../build.ts';
import type { Outcome } from '../outcome.ts';
import { explainedHang, explainedLeak } from './hangs.ts';

/** The checks whose violations are errors, besides those of liveness. */
const errorChecks = [
  'no-uncaught-error',
  'no-livelock',
  'memory-bounded',
  'requests-answered',
  'graceful-shutdown',
];

export function withCause(violation: Violation, run: Run): Violation {
  const { check, evidence, cause } = violation;
  const started = new Set(run.faults.started.flatMap(({ line }) => classesOf(line.fault)));
  const faults = faultClasses.filter((name) => started.has(name));
  if (cause !== undefined) return { ...violation, cause: { ...cause, ...(cause.faults && { faults }) } };
  if (evidence?.type === 'leak') return explainedLeak(violation, evidence, run);
  const hang = check === 'requests-answered' ? explainedHang(violation, run) : undefined;
  const { kind, needsLoad } = run.catalogue.checks.get(check) ?? {};
  const severity = kind === 'eventually' || needsLoad ? 'error' : causeOf(violation).severity;
  return hang ?? { ...violation, cause: { name: check, severity, faults } };
}

/** A violation has no cause if its run was aborted, or if it comes from an older failure file. */
export const causeOf = ({ check, cause }: Pick<Violation, 'check' | 'cause'>): Cause =>
  cause ?? { name: check, severity: errorChecks.includes(check) ? 'error' : 'data' };

/** The outcome with the violation that is to be examined in the first place: the one with this cause, or else one of this check. */
export function focusedOn(outcome: Outcome, wanted: Pick<Violation, 'check' | 'cause'> | undefined): Outcome {
  const ofCheck = outcome.violations.filter(({ check }) => check === wanted?.check);
  const first = ofCheck.find(({ cause }) => cause?.name === wanted?.cause?.name) ?? ofCheck[0];
  if (first === undefined || first === outcome.violations[0]) return outcome;
  return { ...outcome, violations: [first, ...outcome.violations.filter((other) => other !== first)] };
}

/** A harsher fault includes the milder one to which shrinking may reduce it. */
function classesOf(fault: Fault): FaultClass[] {
  switch (fault.kind) {
    case 'kill':
      return fault.storage === 'keep'
        ? ['crash']
        : ['crash', fault.storage === 'wipe' ? 'disk fault' : 'power loss'];
    case 'restart':
      return fault.how === 'stop' ? ['crash'] : ['crash', 'power loss'];
    case 'disk':
      return fault.shape === 'slow' ? [] : ['disk fault'];
    case 'clock':
      return ['wrong clock'];
    case 'members':
      return ['membership change'];
    case 'byzantine':
      return ['byzantine fault'];
    default:
      return [];
  }
}
