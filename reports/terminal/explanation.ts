/** A failure explained in full, as `skerry replay` and the verbose report show it. */

import type { Finding } from '../../sim/engine/index.ts';
import type { Replay } from '../result.ts';
import { indented, type Style, wrapped } from '../style.ts';
import { decisionTexts } from '../words/decisions.ts';
import { fateText } from '../words/fate.ts';
import type { PluginWords } from '../words/plugin.ts';
import { drawnCounterexample, settingLines, violationsOf } from './counterexample.ts';
import { givenUpNote, neededFaultLines, sizes } from './shrunk.ts';

/** What follows the violation: the guarantee, the diagram, and what the failure needs. Empty if the run was not recorded. */
export function explanationText(finding: Finding, style: Style): string {
  const { counterexample, decisions = [] } = finding;
  if (counterexample === undefined) return '';
  const { guarantee } = counterexample;
  // A table of requests already shows everything about a shrunk run, so the decisions are not listed.
  const choices = decisionTexts(counterexample.pattern ? [] : decisions).map(
    (text) => `    ${wrapped(text, 6, 4, style.columns)}`,
  );
  const paragraphs = [
    [
      indented(formatHeading(finding), style),
      ...settingLines(finding, style),
      ...drawnCounterexample(finding, violationsOf(finding)[0], style),
    ],
    neededFaultLines(finding, style),
    choices.length === 0 ? [] : ['  Its faults, operations and decisive random choices:', ...choices],
  ];
  return [
    ...(guarantee === undefined ? [] : [indented(`guarantee: ${guarantee}`, style, style.palette.faint)]),
    ...paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])),
    '',
  ].join('\n');
}

function formatHeading({ shrunk }: Finding): string {
  if (shrunk === undefined) return 'Counterexample:';
  const { isCutShort, ranOutOfTime } = shrunk;
  const stop = shrunk.hasGivenUp
    ? givenUpNote
    : ranOutOfTime
      ? '; the time ran out'
      : isCutShort
        ? '; the budget ran out'
        : '';
  return `Counterexample, shrunk (${sizes(shrunk)}${stop}):`;
}

/**
 * How a replay compares with what was recorded or expected. Undefined if that goes without saying.
 * @param check the one that is violated now
 */
export function formatReplay(
  { fate, isExpected }: Replay,
  check: string | undefined,
  plugins?: readonly PluginWords[],
): string | undefined {
  if (fate !== undefined) return fateText(fate, plugins);
  if (!isExpected) return undefined;
  return check === undefined
    ? 'the scenario expects a failure, but this seed does not show it'
    : 'the scenario expects a failure, so skerry run counts this one as found';
}
