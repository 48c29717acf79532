/** Compares the verdict of a sweep with the label of its service. */
import type { Violation } from '../../sim/check/index.ts';
import type { ChangedData, SerialEvidence } from '../../sim/web/evidence.ts';
import { noises } from './catalogue/noise.ts';
import type { Label } from './spec.ts';

export type Outcome =
  | 'passed'
  | 'found'
  | 'false alarm'
  | 'false pass'
  /** A defective service has failed, but not because of its defect. */
  | 'other finding'
  | 'inconclusive'
  /** The sweep ran out of time, or ended without a verdict. */
  | 'unfinished';

/** The part of a violation in skerry's JSON report that is needed here. */
export type ReportedViolation = Pick<Violation, 'message' | 'cause' | 'evidence'>;

export const isRight = (outcome: Outcome): boolean => outcome === 'passed' || outcome === 'found';

/** Returns the outcome, and the violation that has decided it. */
export function judge(
  { defect }: Label,
  exitCode: number,
  violations: readonly ReportedViolation[],
): { outcome: Outcome; violation?: ReportedViolation } {
  if (exitCode === 0)
    return { outcome: defect === undefined ? 'passed' : 'false pass', violation: violations[0] };
  if (exitCode === 2) return { outcome: 'inconclusive' };
  const failures = violations.filter(({ cause }) => cause?.severity !== 'warning');
  // Node also exits with 1 if it cannot start skerry.
  if (exitCode !== 1 || failures.length === 0) return { outcome: 'unfinished' };
  if (defect === undefined) return { outcome: 'false alarm', violation: failures[0] };
  const violation = failures.find((failure) => concerns(failure, defect.feature));
  return violation ? { outcome: 'found', violation } : { outcome: 'other finding', violation: failures[0] };
}

/** A violation concerns a feature if it names one of its routes, tables, keys or workers, unless only the data of noise differs. */
function concerns({ message, cause, evidence }: ReportedViolation, feature: string): boolean {
  if (evidence?.type === 'serial' && differsOnlyInNoise(evidence)) return false;
  return new RegExp(`/${feature}(?![a-z])|\\b${feature}-`).test(JSON.stringify([message, cause]));
}

/** The fields and columns that some kind of noise adds. */
const noiseFields = Object.values(noises).flatMap(({ after = '', alter }) =>
  [...`${after} ${alter?.('table')}`.matchAll(/body\.(\w+) =|table add (\w+)/g)].map(
    ([, field, column]) => field ?? column,
  ),
);
const noiseReads = Object.values(noises).flatMap(({ read }) => (read ? `GET ${read}` : []));

function differsOnlyInNoise({ rows, finalRead, wrongPlace, differences, changes }: SerialEvidence): boolean {
  const wrong = finalRead ?? rows.find(({ place = -1 }) => place === wrongPlace);
  if (noiseReads.includes(wrong?.operation.title ?? '')) return true;
  const hasOtherStatus = wrong !== undefined && differences.length === 0;
  const isNoise = ({ place, serial, observed }: ChangedData) =>
    /\/ops[_:]/.test(place) ||
    (serial !== undefined &&
      observed !== undefined &&
      Object.keys(Object(observed)).length > 0 &&
      Object.keys(Object(observed)).every((column) => noiseFields.includes(column)));
  return (
    !hasOtherStatus &&
    differences.length + changes.length > 0 &&
    differences.every(({ field }) => noiseFields.includes(field.at(-1))) &&
    changes.every(isNoise)
  );
}
