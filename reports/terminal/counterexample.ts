/** Violations, and the counterexamples that explain them, in lines. */

import type { Counterexample, CounterexampleStep, Finding, Violation } from '../../sim/engine/index.ts';
import { buildDiagram } from '../diagram.ts';
import { counted, moment } from '../numbers.ts';
import { type Explainable, requestTable } from '../requests/table.ts';
import { requestLines } from '../requests/text.ts';
import type { ReportedFinding } from '../result.ts';
import { indented, type Style, wrapped } from '../style.ts';
import { requestHeadlineOf } from '../words/anomalies/violation.ts';
import { stepText } from '../words/counterexample.ts';
import { codeLinesOf, withCodeLines } from '../words/locations.ts';
import { omissionsText } from '../words/omissions.ts';
import { drawnSettingTexts, neededSettingTexts } from '../words/settings.ts';
import { isWorthTelling } from '../words/slice.ts';
import { suspectReasons, suspectStepsOf } from '../words/suspects.ts';
import { diagramLines, marginOf } from './diagram-text.ts';

/** The first violation of each check in the smallest run. */
export function violationsOf({ outcome, run }: Pick<Finding, 'outcome' | 'run'>): Violation[] {
  const { violations } = run?.outcome ?? outcome;
  const [first] = violations;
  // In a run with a race, a hang or a crash, any other violation is either a consequence or a separate finding.
  if (first !== undefined && (first.cause?.kind ?? requestHeadlineOf(first)) !== undefined) return [first];
  return violations.filter(({ check }, at) => violations.findIndex((other) => other.check === check) === at);
}

/** Whether the counterexample shows something that happened during an operation. */
const isOverlapping = (step: CounterexampleStep, steps: Counterexample['steps']): boolean =>
  step.type === 'operation' &&
  steps.some((other) => {
    const { callUs = step.atUs } = step.operation;
    const begins = other.type === 'operation' ? (other.operation.callUs ?? other.atUs) : other.atUs;
    const isLog =
      other.type === 'event'
        ? ['log', 'fact'].includes(other.event.type)
        : 'event' in other && typeof other.event === 'number';
    return (
      other !== step && !isLog && other.type !== 'violation' && begins < step.atUs && other.atUs > callUs
    );
  });

/**
 * The steps of a counterexample, one a line, each after its time, then what they leave out, and why any are suspects. A suspect has `▶` in the margin.
 * @param shown a violation that the reader has just seen: it is not repeated at the end
 */
export function counterexampleLines(
  finding: Explainable,
  shown: Violation | undefined,
  style: Style,
): string[] {
  const table = requestTable(finding, style.plugins);
  if (table !== undefined) return requestLines(table, style);
  const { counterexample } = finding;
  if (counterexample === undefined) return [];
  const { steps } = counterexample;
  const suspects = suspectStepsOf(counterexample);
  const last = steps.at(-1);
  const isKnown = last?.type === 'violation' && last.violation.message === shown?.message;
  const told = (isKnown ? steps.slice(0, -1) : steps).filter(
    (step) => isWorthTelling(step) || suspects.has(step),
  );
  const width = Math.max(0, ...told.map(({ atUs }) => moment(atUs).length));
  const lines = told.map((step) => {
    const at = `${marginOf(suspects.has(step), style)}${style.palette.faint(moment(step.atUs).padStart(width))}  `;
    const text = withCodeLines(stepText(step, isOverlapping(step, steps), style.plugins), codeLinesOf(step));
    return at + wrapped(text, width + 4, width + 4, style.columns);
  });
  return lines.length === 0 ? [] : [...lines, ...noteLines(counterexample, style)];
}

/** At most this many kinds of the messages that are left out are named. */
const omittedKindsMax = 5;

/** What the steps leave out, and why some are suspects. */
function noteLines(counterexample: Counterexample, style: Style): string[] {
  const omissions = omissionsText(counterexample, omittedKindsMax);
  const reasons = suspectReasons(counterexample).join(' ');
  return [
    ...(omissions === undefined ? [] : [indented(omissions, style, style.palette.faint)]),
    ...(reasons === '' ? [] : [marginOf(true, style) + wrapped(reasons, 2, 2, style.columns)]),
  ];
}

/** Says that the page has more steps, if it has. */
export function widerViewLines(
  { counterexample, page }: Pick<ReportedFinding, 'counterexample' | 'page'>,
  style: Style,
): string[] {
  const more = (counterexample?.widerSteps?.length ?? 0) - (counterexample?.steps.length ?? 0);
  if (page === undefined || more <= 0) return [];
  return [indented(`its "Show more" adds ${counted(more, 'step')}`, style, style.palette.faint)];
}

/** The settings that the failure needs, and how the others differ from those that the scenario file gives. */
export function settingLines(
  finding: Pick<Finding, 'settings' | 'shrunk' | 'counterexample'>,
  style: Style,
): string[] {
  const drawn = drawnSettingTexts(finding);
  return [
    ...(drawn.length === 0 ? [] : [indented(`with ${drawn.join(', ')}`, style, style.palette.faint)]),
    ...neededSettingTexts(finding).map((text) => indented(text, style)),
  ];
}

/** The counterexample as a space-time diagram, followed by the violation. Without a record of the run, its steps alone. */
export function drawnCounterexample(finding: Finding, shown: Violation | undefined, style: Style): string[] {
  const { counterexample } = finding;
  if (counterexample === undefined) return [];
  // Statements and requests are too long for the lanes of a diagram.
  const diagram = requestTable(finding, style.plugins) === undefined ? buildDiagram(finding) : undefined;
  const drawn = diagram === undefined ? [] : diagramLines(diagram, style, suspectStepsOf(counterexample));
  if (drawn.length === 0) return counterexampleLines(finding, shown, style);
  const violation = { check: counterexample.check, steps: counterexample.steps.slice(-1) };
  return [
    ...drawn,
    ...counterexampleLines({ counterexample: violation }, shown, style),
    ...noteLines(counterexample, style),
  ];
}
