/** A failure explained in full, as `skerry replay` and the verbose report show it. */
import type { Finding } from '../sim/index.ts';
import { drawnCounterexample, settingLines, violationsOf } from './counterexample.ts';
import type { Replay } from './result.ts';
import { necessityLines, sizes } from './shrunk.ts';
import { indented, type Style, spoken, wrapped } from './style.ts';
import { decisionTexts } from './words/decisions.ts';
import { formatPointOfNoReturn } from './words/point-of-no-return.ts';

/** What follows the violation: the guarantee, the diagram, and what the failure needs. Empty if the run was not recorded. */
export function explanationText(finding: Finding, style: Style): string {
  const { counterexample, shrunk, decisions = [], pointOfNoReturn } = finding;
  if (counterexample === undefined) return '';
  const { guarantee } = counterexample;
  const choices = decisionTexts(decisions).map((text) => `    ${wrapped(text, 6, 4, style.columns)}`);
  const paragraphs = [
    [
      indented(formatHeading(finding), style),
      ...settingLines(finding, style),
      ...drawnCounterexample(finding, violationsOf(finding)[0], style),
    ],
    shrunk === undefined ? [] : necessityLines(shrunk, style),
    choices.length === 0 ? [] : ['  Its faults, operations and decisive random choices:', ...choices],
    pointOfNoReturn === undefined
      ? []
      : [indented(`${howFound} ${formatPointOfNoReturn(pointOfNoReturn)}`, style)],
  ];
  return [
    ...(guarantee === undefined ? [] : [indented(`guarantee: ${guarantee}`, style, style.palette.faint)]),
    ...paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])),
    '',
  ].join('\n');
}

const howFound =
  'To find the point of no return, the original run was repeated with everything after a certain time left to chance, for many such times.';

function formatHeading({ shrunk }: Finding): string {
  if (shrunk === undefined) return 'Counterexample:';
  const { before, after, seed, isCutShort, ranOutOfTime } = shrunk;
  const stop = ranOutOfTime ? '; the time ran out' : isCutShort ? '; the budget ran out' : '';
  return `Counterexample, shrunk (${sizes(before, after)}; seed ${seed}${stop}):`;
}

/**
 * How a replay compares with what was recorded or expected. Undefined if that goes without saying.
 * @param check the one that is violated now
 */
export function formatReplay(
  { recorded, isExpected }: Replay,
  check: string | undefined,
): string | undefined {
  if (recorded === undefined) {
    if (!isExpected) return undefined;
    return check === undefined
      ? 'the scenario expects a failure, but this seed does not show it'
      : 'the scenario expects a failure, so skerry run counts this one as found';
  }
  const { original, shrunk = original } = recorded;
  const then = `it violated ${spoken(recorded.check)} when it was recorded`;
  if (original === 'passed' && shrunk === 'passed') {
    const runs =
      recorded.shrunk === undefined ? 'the run passes' : 'both the shrunk and the original run pass';
    return `no longer fails: ${then}, and now ${runs}`;
  }
  if (original === 'failed' && shrunk !== 'failed') {
    return 'not fixed: the shrunk run in the file no longer fails, but the original run still does';
  }
  if (original !== 'failed' && shrunk === 'failed') {
    return 'not fixed: the original run no longer fails, but the shrunk run still does';
  }
  return check === recorded.check ? undefined : then;
}
