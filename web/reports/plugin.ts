/** The plug-in's part in reports. */

import type { ReportPlugin } from '../../reports/plugin.ts';
import type { Result } from '../../reports/result.ts';
import { indented, type Style, wrapped } from '../../reports/style.ts';
import type { Headline } from '../../reports/words/anomalies/headline.ts';
import { routesText } from '../../reports/words/crashes.ts';
import type { Operation } from '../../sim/check/history.ts';
import type { Violation } from '../../sim/check/verdict.ts';
import { type StepFault, stepFaultEvent, stepFaultText } from '../end-states.ts';
import type { SerialEvidence } from '../evidence.ts';
import { previewSeed, raceCoveragesOf } from '../races/results.ts';
import type { WebReason } from '../races/unproven.ts';
import { serialEvidenceOf } from '../violations.ts';
import { comparisonLines, tablePartOf } from './comparison.ts';
import { coveredLines, idleLines } from './covered.ts';
import { endStateParagraphs } from './end-state-tables.ts';
import { areAlikeEndStates } from './end-states.ts';
import { omissionLines, unusedIgnoreLines } from './omissions.ts';
import { pageDetailsOf } from './page-details.ts';
import { progressLines } from './progress.ts';
import { adviceOn, webReasonText } from './reasons.ts';
import { remedies, roleNotes } from './remedies.ts';

export const reportPlugin: ReportPlugin = {
  reasonText: (reason) => webReasonText(reason as WebReason),
  adviceOn,
  hasAccountOf: ({ sweep }) => raceCoveragesOf(sweep.outcomes).length > 0,
  coveredLines,
  caveatLines(result, style) {
    const { verdict, outcomes } = result.sweep;
    const { faint, caution } = style.palette;
    return [
      ...(verdict === 'failed'
        ? idleLines(outcomes).map((line) => indented(line, style, faint))
        : notCompared(result, style)),
      ...unusedIgnoreLines(outcomes).map((line) => indented(line, style, caution)),
    ];
  },
  stoppedLines: progressLines,
  closingLines: endStateParagraphs,
  pageDetailsOf,
  seedNote: (seed) => (seed === previewSeed ? 'a quick first search of the likeliest races' : undefined),
  // One mistake leads to several end states, and the table below them shows how they differ.
  isRepetition: areAlikeEndStates,
  headlineOf(violation) {
    const evidence = serialEvidenceOf(violation);
    return evidence && violation.cause?.kind === 'deadlock'
      ? deadlockHeadline(evidence, violation)
      : undefined;
  },
  harmfulWarnings: ['cache stampede'],
  faultText: ({ name, fields }) =>
    name === stepFaultEvent ? `fault: ${stepFaultText(fields as unknown as StepFault)}` : undefined,
  roleNotes,
  remedies,
  tablePartOf,
  comparisonLines,
};

/** Lists what was not compared, since a pass says nothing about it. */
function notCompared({ sweep }: Result, style: Style): string[] {
  const [first, ...others] = omissionLines(sweep.outcomes);
  const { faint } = style.palette;
  if (first === undefined) return [];
  if (others.length === 0) return [indented(`not compared: ${first}`, style, faint)];
  const items = [first, ...others].map((line) => `    ${faint(wrapped(line, 6, 4, style.columns))}`);
  return [indented('not compared:', style, faint), ...items];
}

function deadlockHeadline(
  { rows, culprits, wrongPlace }: SerialEvidence,
  { cause, message }: Violation,
): Headline {
  const routeOf = ({ title, f }: Operation) => ({ route: title ?? f });
  const sides = rows.flatMap(({ operation }) =>
    culprits.includes(operation.call) ? routeOf(operation) : [],
  );
  const aborted = rows.find(({ place }) => place === wrongPlace)?.operation;
  // Of more than two requests, the violation only knows the one that was aborted.
  const who =
    sides.length === 2
      ? routesText(sides)
      : aborted
        ? `${routeOf(aborted).route} and another request`
        : 'requests';
  const status = cause?.severity === 'error' && aborted?.answer?.kind === 'error' && aborted.answer.label;
  const detail = status
    ? `the database aborts one of them (SQLSTATE 40P01), and ${routeOf(aborted).route} gets ${status}`
    : message;
  return { name: 'Deadlock', sentence: `${who} wait for each other's locks; ${detail}` };
}
