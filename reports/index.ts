/** Turns results into text and JSON. */
import { githubReporter, markdownReporter } from './formats/github.ts';
import { jepsenReporter } from './formats/jepsen.ts';
import { jsonReporter } from './formats/json.ts';
import { junitReporter } from './formats/junit.ts';
import { prometheusReporter } from './formats/prometheus.ts';
import type { Reporter } from './style.ts';
import { lcovReporter } from './terminal/coverage.ts';
import { textReporter } from './terminal/text.ts';
import { verboseReporter } from './terminal/verbose.ts';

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
    prometheusReporter,
    jepsenReporter,
  ].map((reporter) => [reporter.name, reporter]),
);

export { type CheckReport, checkerOptionText, checkJson, checkText } from './commands/check.ts';
export { comparisonText } from './commands/comparison.ts';
export { type DriveReport, driveData, driveText } from './commands/drive.ts';
export { mutationText } from './commands/mutation.ts';
export { type JsonReport, jsonFinding, jsonSweep } from './formats/json.ts';
export { type StoredSweep, storedSweeps } from './formats/stored.ts';
export { byImportance, bySize, causeText, type FailureGroup, groupFailures, groupOf } from './groups.ts';
export { compact, counted, duration, grouped, moment } from './numbers.ts';
export { plainPalette } from './palette.ts';
export { printable, printableInColor, printableLines, withoutLineBreaks } from './printable.ts';
export {
  type FailureFate,
  type FailureSighting,
  isGood,
  isNew,
  type Origin,
  type RepeatedRun,
  type Report,
  type ReportedFinding,
  type Result,
  type SourceExcerpt,
  type Status,
  statusOf,
} from './result.ts';
export { type Reporter, type Style, wrapped } from './style.ts';
export { adviceFor } from './terminal/advice.ts';
export { notShrunkLines, savedSmallerText } from './terminal/shrunk.ts';
export { logLines, stateText } from './terminal/state.ts';
export { type SuggestedCommand, sweepFailureText, testFailureText } from './terminal/test-failure.ts';
export { traceLines } from './terminal/trace.ts';
export { inSentence } from './words/anomalies/headline.ts';
export { headlineOf, violationText } from './words/anomalies/violation.ts';
export { coveredLines } from './words/covered.ts';
export { causeLines, differenceText } from './words/difference.ts';
export { factNames, reportingLine } from './words/facts.ts';
export { caveatLines } from './words/guarantees.ts';
export { reasonsText, reasonText } from './words/reasons.ts';
export { shownLines } from './words/shown.ts';
