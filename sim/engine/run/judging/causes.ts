/** Gives each violation of a run its cause and its diagnoses. With the causes, a sweep can tell its bugs apart without repeating any run. */

import { type Cause, type FaultClass, faultClasses, type Violation } from '../../../check/index.ts';
import { isWarning } from '../../../check/verdict.ts';
import { declaredSeverityOf } from '../../scenario/catalogue/check-timing.ts';
import type { Scenario } from '../../scenario/index.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import type { Fault } from '../../world/spec.ts';
import type { Run } from '../build.ts';
import type { Outcome } from '../outcome.ts';
import { withDiagnoses } from './diagnoses.ts';

/** The engine's own checks, whose violations have the severity `error` and not `data`. `withCause` does the same for `progress`. */
const errorChecks = ['no-uncaught-error', 'no-livelock', 'memory-bounded'];

export function withCause(found: Violation, run: Run): Violation {
  const violation = withDiagnoses(found, run);
  const { check, cause } = violation;
  const faults = faultClassesIn(run);
  if (cause !== undefined) return { ...violation, cause: { ...cause, ...(cause.faults && { faults }) } };
  const severity =
    check === progressCheck
      ? 'error'
      : (declaredSeverityOf(run.catalogue.checks.get(check)) ?? causeOf(violation).severity);
  const plain: Violation = { ...violation, cause: { name: check, severity, faults } };
  return run.analyses.reduce((explained, analysis) => analysis.explain(explained, run), plain);
}

function faultClassesIn({ faults }: Run): FaultClass[] {
  const started = new Set(faults.started.flatMap(({ line }) => classesOf(line.fault)));
  return faultClasses.filter((name) => started.has(name));
}

/** The cause of a violation. Aborted runs record none, so it falls back on the name of the check. */
export const causeOf = ({ check, cause }: Pick<Violation, 'check' | 'cause'>): Cause =>
  cause ?? { name: check, severity: errorChecks.includes(check) ? 'error' : 'data' };

/** Whether a violation is reported without failing its sweep. */
export const isTolerated = (
  { warnings }: Pick<Scenario, 'warnings'>,
  violation: Pick<Violation, 'cause'>,
): boolean => isWarning(violation) && warnings !== 'fail';

/** Moves the violation to examine to the front: the one with the wanted cause, or else any of the wanted check. */
export function focusedOn(outcome: Outcome, wanted: Pick<Violation, 'check' | 'cause'> | undefined): Outcome {
  const ofCheck = outcome.violations.filter(({ check }) => check === wanted?.check);
  const named = ofCheck.filter(({ cause }) => cause?.name === wanted?.cause?.name);
  const first =
    named.find(({ cause }) => cause?.anomaly === wanted?.cause?.anomaly) ?? named[0] ?? ofCheck[0];
  if (first === undefined || first === outcome.violations[0]) return outcome;
  return { ...outcome, violations: [first, ...outcome.violations.filter((other) => other !== first)] };
}

/** The classes of a fault. A harsher fault also has the class of the milder one to which shrinking may reduce it. */
export function classesOf(fault: Fault): FaultClass[] {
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
