/** Tells apart the violations of one check that are likely to be different bugs, such as an empty read and a read of an old value. */
import { missedWriteIn, valueAfter } from '../../../check/consistency/missed-write.ts';
import type { Violation } from '../../../check/index.ts';

/** Undefined if the check has only one kind of violation, or skerry cannot tell its kinds apart. */
function anomalyOf(violation: Violation): string | undefined {
  const { evidence } = violation;
  switch (evidence?.type) {
    case 'linearizability': {
      const read = missedWriteIn(violation)?.read;
      return read !== undefined && read.f !== 'cas' && valueAfter(read) === null
        ? 'empty read'
        : 'wrong result';
    }
    case 'anomaly':
      return evidence.name;
    case 'event':
      return evidence.anomaly;
    case 'element':
      return evidence.fate;
    default:
      return undefined;
  }
}

/** @param violations those of one run, with their causes */
export function withAnomalies(violations: readonly Violation[]): Violation[] {
  const anomalies = violations.map(anomalyOf);
  return violations.map((violation, at) => {
    const anomaly = anomalies[at];
    if (anomaly === undefined) return violation;
    const hasOther = violations.some(
      ({ check }, place) => check === violation.check && anomalies[place] !== anomaly,
    );
    return { ...violation, cause: { ...violation.cause!, anomaly }, ...(hasOther && { keepsAnomaly: true }) };
  });
}
