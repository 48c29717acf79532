/** Turns results into text and JSON. */
import { lcovReporter } from './coverage.ts';
import { githubReporter, markdownReporter } from './formats/github.ts';
import { jepsenReporter } from './formats/jepsen.ts';
import { junitReporter } from './formats/junit.ts';
import { mermaidReporter } from './formats/mermaid.ts';
import { perfettoReporter } from './formats/perfetto.ts';
import { prometheusReporter } from './formats/prometheus.ts';
import { shivizReporter } from './formats/shiviz.ts';
import { jsonReporter } from './json.ts';
import type { Reporter } from './style.ts';
import { textReporter } from './text.ts';
import { verboseReporter } from './verbose.ts';

/** All reporters by name, in the order of the help page. */
export const reporters: ReadonlyMap<string, Reporter> = new Map(
  [
    textReporter,
    verboseReporter,
    jsonReporter,
    lcovReporter,
    junitReporter,
    githubReporter,
    markdownReporter,
    mermaidReporter,
    perfettoReporter,
    prometheusReporter,
    shivizReporter,
    jepsenReporter,
  ].map((reporter) => [reporter.name, reporter]),
);

export { ablationText } from './ablation.ts';
export { adviceFor } from './advice.ts';
export { type CheckReport, checkerOptionText, checkJson, checkText } from './check.ts';
export { comparisonText } from './comparison.ts';
export { violationText } from './counterexample.ts';
export { type DriveReport, driveData, driveText } from './drive.ts';
export { byImportance, bySize, causeText, type FailureGroup, groupFailures, groupOf } from './groups.ts';
export { type JsonReport, jsonFinding, jsonSweep } from './json.ts';
export { mutationText } from './mutation.ts';
export { compact, counted, duration, grouped, moment } from './numbers.ts';
export { plainPalette } from './palette.ts';
export { printable, printableInColor, printableLines, withoutLineBreaks } from './printable.ts';
export {
  isGood,
  isNew,
  type Origin,
  type Replay,
  type Report,
  type ReportedFinding,
  type Result,
  type SourceExcerpt,
  type Status,
  statusOf,
} from './result.ts';
export { notShrunkLines } from './shrunk.ts';
export { logLines, stateText } from './state.ts';
export { type StoredSweep, storedSweeps } from './stored.ts';
export { type Reporter, type Style, wrapped } from './style.ts';
export { type SuggestedCommand, sweepFailureText, testFailureText } from './test-failure.ts';
export { traceLines } from './trace.ts';
export { coveredLines } from './words/covered.ts';
export { causeLines, differenceText } from './words/difference.ts';
export { omissionLines } from './words/omissions.ts';
export { reasonsText, reasonText } from './words/reasons.ts';
