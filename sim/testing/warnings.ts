/** What the user must know about a test in which no check has failed. */

import { causeLines, differenceText, printable, type Result, statusOf } from '../../reports/index.ts';
import { counted, duration } from '../../reports/numbers.ts';
import { testWarningTexts } from '../../reports/terminal/test-warnings.ts';
import { engineLimits } from '../../reports/words/engines.ts';
import { caveatTexts, triedText } from '../../reports/words/pass.ts';
import { faultsIn } from '../../reports/words/shown.ts';
import type { Nondeterminism, Protocol } from '../engine/index.ts';
import type { Loaded } from '../sweep/load/load.ts';

const sharedVariablesText = ({ name }: Protocol): string =>
  `the protocol "${name}" was passed as a value, so variables outside its programs have survived every crash. ` +
  "To reset them on a crash, export the protocol from its own module and pass the path: protocol: './my-protocol.ts'";

/** What a pass does not show, and the findings that it has tolerated. A test has no report, so these are all that it says. */
export function warningsOfPass(
  name: string,
  { scenario, sharesVariables }: Loaded,
  result: Result,
): string[] {
  const hasCrashed = result.sweep.outcomes.some(
    ({ faults }) => (faults.kill ?? 0) + (faults.restart ?? 0) > 0,
  );
  const limits = engineLimits(scenario).join('\n');
  return [
    ...(hasCrashed && sharesVariables ? [sharedVariablesText(sharesVariables)] : []),
    ...(limits === '' ? [] : [limits]),
    ...(statusOf(result) === 'passed' ? testWarningTexts(result) : []).map((text) =>
      printable(`${name}: ${text}`),
    ),
  ];
}

/** The one line in which the test of a scenario says what it has tried, and what it has left out. */
export function scenarioPassText(result: Result): string {
  const { outcomes } = result.sweep;
  const longestUs = Math.max(
    0,
    ...faultsIn(outcomes)
      .values()
      .map((totals) => totals.longestUs),
  );
  return [
    `Passed ${counted(outcomes.length, 'run')}.`,
    triedText(result),
    ...(longestUs > 0 ? [`The longest fault lasted ${duration(longestUs / 1000)}.`] : []),
    ...caveatTexts(result).map((text) => `${text}.`),
  ].join(' ');
}

export const differenceLines = (differing: Nondeterminism): string[] => [
  `two runs of seed ${differing.seed} differed: ${differenceText(differing)}`,
  ...causeLines(differing),
];
