/** What `skerry explain` prints: what was promised, what happened instead, and how it came about. */
import type { Shrunk } from '../sim/index.ts';
import { drawnCounterexample, settingLines, violationsOf, violationText } from './counterexample.ts';
import { type JsonFinding, jsonFinding } from './json.ts';
import { withoutLineBreaks } from './printable.ts';
import type { ReportedFinding } from './result.ts';
import { necessityLines, sizes } from './shrunk.ts';
import { type Style, spoken, wrapped } from './style.ts';
import { decisionTexts } from './words/decisions.ts';
import { formatPointOfNoReturn } from './words/point-of-no-return.ts';

const howDecided =
  'The run was repeated with everything after a certain time left to chance, for many such times.';

/** @param scenario its name: `locks/redlock` */
export function explanationText(scenario: string, finding: ReportedFinding, style: Style): string {
  const shown = withoutLineBreaks(finding);
  const { outcome, counterexample, shrunk, decided, replay } = shown;
  const { strong, bad, faint, command } = style.palette;
  const [violation] = violationsOf(shown);
  const check = spoken(violation?.check ?? 'a check');
  const promised = counterexample?.guarantee === undefined ? check : `${check}. ${counterexample.guarantee}`;
  const row = (label: string, text: string) =>
    `  ${faint(`${label}:`.padEnd(9))} ${wrapped(text, 12, 12, style.columns)}`;
  return [
    `${bad('✗')} ${strong(scenario)}  seed ${outcome.seed}`,
    row('promised', promised),
    ...(violation === undefined ? [] : [row('seen', violationText(violation))]),
    '',
    `  ${wrapped(shrunk === undefined ? formatHeading(finding) : smallestRun(shrunk), 2, 2, style.columns)}`,
    ...settingLines(shown, style),
    ...drawnCounterexample(shown, violation, style),
    ...(shrunk === undefined ? [] : needs(shrunk, finding, style)),
    ...(decided === undefined
      ? []
      : ['', `  ${wrapped(`${howDecided} ${formatPointOfNoReturn(decided)}`, 2, 2, style.columns)}`]),
    '',
    `  ${faint('replay:')} ${command(replay)}`,
  ].join('\n');
}

const formatHeading = ({ counterexample }: ReportedFinding): string =>
  counterexample === undefined
    ? 'The run did not end by itself, so there is no record of its events.'
    : 'How it came about:';

const smallestRun = ({ before, after, seed }: Shrunk): string =>
  `How it comes about in the smallest failing run (${sizes(before, after)}; seed ${seed}):`;

/** Which faults are necessary, and everything that would not happen in a fault-free world. */
function needs(shrunk: Shrunk, { decisions = [] }: ReportedFinding, style: Style): string[] {
  const necessity = necessityLines(shrunk, style);
  const texts = decisionTexts(decisions).map((text) => `    ${wrapped(text, 6, 4, style.columns)}`);
  return [
    ...(necessity.length === 0 ? [] : ['', ...necessity]),
    ...(texts.length === 0 ? [] : ['', '  Its faults, operations and decisive random choices:', ...texts]),
  ];
}

/** The same for machines. */
export function explanationJson(scenario: string, finding: ReportedFinding): string {
  const explained: JsonFinding & { tool: 'skerry' } = { tool: 'skerry', ...jsonFinding(scenario, finding) };
  return JSON.stringify(explained, undefined, 2);
}
