/** Compares the verdict of a sweep with the label of its service. */

import type { Violation } from '../../../sim/check/index.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import type { EndState, EndStateEvidence } from '../../end-states.ts';
import type { ChangedData, SerialEvidence } from '../../evidence.ts';
import { webEvidenceOf } from '../../violations.ts';
import { features } from './catalogue/features.ts';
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

/** The part of a violation in skerry's JSON report that is needed here, and whether its finding is left to the owner. */
export type ReportedViolation = Pick<Violation, 'message' | 'cause' | 'evidence'> & {
  readonly isOpen?: boolean;
};

export const isRight = (outcome: Outcome): boolean => outcome === 'passed' || outcome === 'found';

/**
 * Returns the outcome, and the violation that has decided it.
 * @param reasons why the sweep is inconclusive
 */
export function judge(
  { defect }: Label,
  exitCode: number,
  violations: readonly ReportedViolation[],
  reasons: readonly { readonly type: string }[] = [],
): { outcome: Outcome; violation?: ReportedViolation } {
  if (exitCode === 0)
    return { outcome: defect === undefined ? 'passed' : 'false pass', violation: violations[0] };
  const open = violations.filter(({ isOpen }) => isOpen);
  const rejected =
    defect && open.find((each) => ownerAccepts(each) === false && concerns(each, defect.feature));
  if (exitCode === 2) {
    if (rejected) return { outcome: 'found', violation: rejected };
    const onlyNeedsOwner = open.length > 0 && reasons.every(({ type }) => type === 'web/open-end-states');
    if (!onlyNeedsOwner || !open.every(ownerAccepts)) return { outcome: 'inconclusive' };
    return defect === undefined ? { outcome: 'passed' } : { outcome: 'false pass', violation: open[0] };
  }
  const failures = violations.filter(({ cause, isOpen }) => !isOpen && cause?.severity !== 'warning');
  // Node also exits with 1 if it cannot start skerry.
  if (exitCode !== 1 || failures.length === 0) return { outcome: 'unfinished' };
  if (defect === undefined) return { outcome: 'false alarm', violation: failures[0] };
  const violation = failures.find((failure) => concerns(failure, defect.feature)) ?? rejected;
  return violation ? { outcome: 'found', violation } : { outcome: 'other finding', violation: failures[0] };
}

/** Asks the feature whose work has ended in an open state. There is no answer if that feature expects no such states. */
function ownerAccepts(violation: ReportedViolation): boolean | undefined {
  const evidence = webEvidenceOf(violation);
  if (evidence?.type !== 'web/end-state') return undefined;
  const name = Object.keys(features).find((each) =>
    evidence.usual.effects.some(({ place }) => place === `db/${each}`),
  );
  return name === undefined ? undefined : features[name]!.accepts?.(evidence.state);
}

/** A violation concerns a feature if it names one of its routes, tables, keys or workers, unless only the data of noise differs. */
function concerns(violation: ReportedViolation, feature: string): boolean {
  const [{ message, cause }, evidence] = [violation, webEvidenceOf(violation)];
  if (evidence?.type === 'web/serial' && differsOnlyInNoise(evidence)) return false;
  if (evidence?.type === 'web/end-state' && endsOnlyInOtherNoise(evidence)) return false;
  return new RegExp(`/${feature}(?![a-z])|\\b${feature}-`).test(JSON.stringify([message, cause]));
}

/** The fields and columns that some kind of noise adds. */
const noiseFields = Object.values(noises).flatMap(({ after = '', alter }) =>
  [...`${after} ${alter?.('table')}`.matchAll(/body\.(\w+) =|table add (\w+)/g)].map(
    ([, field, column]) => field ?? column,
  ),
);
const noisePlace = /\/ops[_:]/;
const noiseReads = Object.values(noises).flatMap(({ read }) => (read ? `GET ${read}` : []));

function differsOnlyInNoise({ rows, finalRead, wrongPlace, differences, changes }: SerialEvidence): boolean {
  const wrong = finalRead ?? rows.find(({ place = -1 }) => place === wrongPlace);
  if (noiseReads.includes(wrong?.operation.title ?? '')) return true;
  const hasOtherStatus = wrong !== undefined && differences.length === 0;
  const isNoise = ({ place, serial, observed }: ChangedData) =>
    noisePlace.test(place) ||
    (serial !== undefined &&
      observed !== undefined &&
      Object.keys(propertiesOf(observed)).length > 0 &&
      Object.keys(propertiesOf(observed)).every((column) => noiseFields.includes(column)));
  return (
    !hasOtherStatus &&
    differences.length + changes.length > 0 &&
    differences.every(({ field }) => noiseFields.includes(field.at(-1))) &&
    changes.every(isNoise)
  );
}

/** Whether the work would be complete or undone, were it not for the data of noise. */
function endsOnlyInOtherNoise({ usual, state }: EndStateEvidence): boolean {
  if (state.verdict === 'endless') return false;
  const successes = state.told.filter((answer) => answer !== 'no success');
  const effects = effectsWithoutNoise(state);
  if (effects === '' && successes.length === 0) return true;
  return (
    effects === effectsWithoutNoise(usual) &&
    successes.length <= usual.told.length &&
    successes.every((answer) => usual.told.includes(answer))
  );
}

/** Has a line for each row, key or call, because rows that only differ in noise are shown apart. */
function effectsWithoutNoise({ effects }: EndState): string {
  const lines = effects.flatMap(({ place, change, fields, count }) => {
    const own = Object.entries(fields).filter(([name]) => !noiseFields.includes(name));
    const isOnlyTouched = change === 'changed' && own.length === 0 && Object.keys(fields).length > 0;
    if (noisePlace.test(place) || isOnlyTouched) return [];
    return Array.from({ length: count }, () => JSON.stringify([place, change, own.toSorted()]));
  });
  return lines.sort().join('\n');
}
