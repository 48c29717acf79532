/** A failure explained in full, as `skerry replay` and the verbose report show it. */
import type { Finding } from '../../sim/engine/index.ts';
import { counted } from '../numbers.ts';
import type { Replay } from '../result.ts';
import { indented, type Style, spoken, wrapped } from '../style.ts';
import { decisionTexts } from '../words/decisions.ts';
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
  { recorded, isExpected, timings }: Replay,
  check: string | undefined,
): string | undefined {
  if (timings?.verdict === 'failed')
    return 'not fixed: the recorded timing no longer fails, but this other one does';
  if (timings?.verdict === 'inconclusive')
    return 'the recorded timing no longer fails, but that does not show that the bug is fixed';
  if (timings !== undefined) {
    const other = recorded?.hasOtherBug
      ? '. The original, longer run still fails because of another finding'
      : '';
    return `fixed: the recorded failure no longer occurs, nor does it with ${counted(timings.tried, 'other timing')}${other}`;
  }
  if (recorded === undefined) {
    if (!isExpected) return undefined;
    return check === undefined
      ? 'the scenario expects a failure, but this seed does not show it'
      : 'the scenario expects a failure, so skerry run counts this one as found';
  }
  const { original, shrunk = original } = recorded;
  const then = `it violated ${spoken(recorded.check)} when it was recorded`;
  if (original === 'passed' && shrunk === 'passed') {
    return `this one timing no longer fails: ${then}. To find out whether the bug is fixed, run its scenario`;
  }
  if (original === 'failed' && shrunk !== 'failed') {
    return 'not fixed: the shrunk run in the file no longer fails, but the original run still does';
  }
  if (original !== 'failed' && shrunk === 'failed') {
    return 'not fixed: the original run no longer fails, but the shrunk run still does';
  }
  return check === recorded.check ? undefined : then;
}
