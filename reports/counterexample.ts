/** Violations, and the counterexamples that explain them, in lines. */
import type { Counterexample, CounterexampleStep, Finding, SerialEvidence, Violation } from '../sim/index.ts';
import { buildDiagram } from './diagram.ts';
import { diagramLines } from './diagram-text.ts';
import { moment } from './numbers.ts';
import { serialLines } from './serial.ts';
import { sessionColumns, statementOf } from './sessions.ts';
import { indented, type Style, spoken, wrapped } from './style.ts';
import { stepText } from './words/counterexample.ts';
import { plainContradiction } from './words/plain.ts';

/** `mutual exclusion: c2 and c5 both held "orders"`. */
export const violationText = (violation: Violation): string =>
  `${spoken(violation.check)}: ${plainContradiction(violation) ?? violation.message}`;

/** The first violation of each check in the smallest run. */
export function violationsOf({ outcome, run }: Pick<Finding, 'outcome' | 'run'>): Violation[] {
  const { violations } = run?.outcome ?? outcome;
  return [
    ...new Map([...violations].reverse().map((violation) => [violation.check, violation])).values(),
  ].reverse();
}

/** Whether the counterexample shows something that happened during an operation. */
const isOverlapping = (step: CounterexampleStep, steps: Counterexample['steps']): boolean =>
  step.type === 'operation' &&
  steps.some((other) => {
    const { callUs = step.atUs } = step.operation;
    const begins = other.type === 'operation' ? (other.operation.callUs ?? other.atUs) : other.atUs;
    const isLog = other.type === 'event' && other.event.type === 'log';
    return (
      other !== step && !isLog && other.type !== 'violation' && begins < step.atUs && other.atUs > callUs
    );
  });

/**
 * The steps of a counterexample, one a line, each after its time.
 * @param shown a violation that the reader has just seen: it is not repeated at the end
 */
export function counterexampleLines(
  { steps }: Counterexample,
  shown: Violation | undefined,
  style: Style,
): string[] {
  const last = steps.at(-1);
  const isKnown = last?.type === 'violation' && last.violation.message === shown?.message;
  const told = isKnown ? steps.slice(0, -1) : steps;
  const width = Math.max(0, ...told.map(({ atUs }) => moment(atUs).length));
  const evidence = serialEvidenceOf(steps);
  const columns = sessionColumns(told, width + 4, style);
  const margin = ' '.repeat(width + 4);
  const lines = told.flatMap((step, index) => {
    const at = `  ${style.palette.faint(moment(step.atUs).padStart(width))}  `;
    const statement = statementOf(step);
    if (columns === undefined || statement === undefined) {
      return at + wrapped(stepText(step, isOverlapping(step, steps)), width + 4, width + 4, style.columns);
    }
    const isFirst = told.findIndex(statementOf) === index;
    return [
      ...(isFirst ? [margin + style.palette.strong(columns.heading)] : []),
      ...columns.linesOf(statement).map((line, number) => (number === 0 ? at : margin) + line),
    ];
  });
  return [...lines, ...(evidence === undefined ? [] : serialLines(evidence, style))];
}

function serialEvidenceOf(steps: Counterexample['steps']): SerialEvidence | undefined {
  const last = steps.at(-1);
  const evidence = last?.type === 'violation' ? last.violation.evidence : undefined;
  return evidence?.type === 'serial' ? evidence : undefined;
}

/** How the settings of the run differ from those that the scenario file gives. */
export function settingLines({ settings = [] }: Pick<Finding, 'settings'>, style: Style): string[] {
  if (settings.length === 0) return [];
  const texts = settings.map(({ path, value }) => `${path} ${value}`);
  return [indented(`with ${texts.join(', ')}`, style, style.palette.faint)];
}

/** The counterexample as a space-time diagram, followed by the violation. Without a record of the run, its steps alone. */
export function drawnCounterexample(finding: Finding, shown: Violation | undefined, style: Style): string[] {
  const { counterexample } = finding;
  if (counterexample === undefined) return [];
  // Statements and requests are too long for the lanes of a diagram.
  const { steps } = counterexample;
  const isWordy =
    steps.some((step) => statementOf(step) !== undefined) || serialEvidenceOf(steps) !== undefined;
  const diagram = isWordy ? undefined : buildDiagram(finding);
  const drawn = diagram === undefined ? [] : diagramLines(diagram, style);
  if (drawn.length === 0) return counterexampleLines(counterexample, shown, style);
  return [
    ...drawn,
    ...counterexampleLines({ ...counterexample, steps: counterexample.steps.slice(-1) }, shown, style),
  ];
}
