import type { JsonReport } from '../../../reports/formats/json.ts';
import { type SymptomName, symptoms } from './symptoms.ts';

interface SearchResult {
  /** `found`, `other failure`, or the verdict of a sweep without a failure. */
  readonly result: string;
  /** The seed that has failed. */
  readonly seed?: string;
}

/** Whether the sweep of one scenario has found the bug with this symptom. */
export function resultOf({ findings, sweeps }: JsonReport, symptom: SymptomName): SearchResult {
  const found = findings.find(({ run }) =>
    run?.outcome.violations.some((violation) =>
      symptoms[symptom]({ violation, history: run.history, trace: run.trace }),
    ),
  );
  if (found !== undefined) return { result: 'found', seed: found.seed };
  const other = findings.find(({ violations }) => violations.length > 0);
  return other === undefined ? { result: sweeps[0]!.verdict } : { result: 'other failure', seed: other.seed };
}
