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

/** Whether the output of `node:test` shows a failure with this message. */
export function resultOfTest(output: string, message: string): SearchResult {
  const [, first] = /seed (\S+) failed/.exec(output) ?? [];
  if (first === undefined) return { result: /\bpass 1\b/.test(output) ? 'passed' : 'inconclusive' };
  if (!output.includes(message)) return { result: 'other failure', seed: first };
  const [, other] =
    new RegExp(`seed (\\S+) fails in another way: ${RegExp.escape(message)}`).exec(output) ?? [];
  return { result: 'found', seed: other ?? first };
}
