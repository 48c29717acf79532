/** The short list with which a report ends. */

import type { Severity } from '../../sim/engine/index.ts';
import { causeText, type FailureGroup, groupFailures, groupOf } from '../groups.ts';
import { counted } from '../numbers.ts';
import type { Report } from '../result.ts';
import { type Style, wrapped } from '../style.ts';
import { inSentence } from '../words/anomalies/headline.ts';

const severityTexts: Readonly<Record<Severity, string>> = {
  data: 'wrong data',
  error: 'error',
  warning: 'warning',
};

export const standingText = ({ state, severity, anomaly }: FailureGroup): string =>
  state === 'accepted' || state === 'open'
    ? state
    : (severity !== 'warning' && anomaly && inSentence(anomaly)) || severityTexts[severity];

/** Where and how often a bug has occurred. */
export function occurrenceText(
  { lines, seeds, unexamined, state, scenarios }: FailureGroup,
  namesScenarios = false,
): string {
  const caution =
    state === 'accepted' && unexamined > 0
      ? `, of which ${unexamined} only resemble it and were not fully shrunk`
      : '';
  const where = namesScenarios
    ? ` of ${scenarios.length > 3 ? counted(scenarios.length, 'scenario') : scenarios.join(', ')}`
    : '';
  return [...lines.slice(0, 3), `in ${counted(seeds, 'seed')}${where}${caution}`].join(', ');
}

/** A sentence for each accepted finding that did not occur. */
export const missingFeatureTexts = ({ absent }: Pick<Report, 'absent'>): string[] =>
  (absent?.entries ?? []).map(
    ({ finding: name, faults }) =>
      `"${causeText({ name, faults })}" is accepted, but no longer occurs with these seeds. If it is fixed, delete it from ${absent!.acceptedFindings}.`,
  );

/** What to do about a finding that is accepted under an older name. */
export const renameText = (from: string, command: string): string =>
  `Probably renamed: skerry-accepted.yaml accepts "${from}". To update that entry and keep its reason: ${command}`;

/** The titles of the findings that only differ from an earlier one of their scenario in the kinds of fault that they need. */
const lookalikesIn = ({ results }: Report): string[] =>
  results.flatMap((result) =>
    result.findings
      .filter(({ cause }, at) =>
        result.findings
          .slice(0, at)
          .some(
            ({ cause: earlier }) =>
              cause && earlier?.name === cause.name && causeText(earlier) !== causeText(cause),
          ),
      )
      .map((finding) => groupOf(result, finding).title),
  );

/** Whether the list would only repeat the one failure that the reader has just seen. */
const isRedundant = ({ results, isMerged }: Report, [group, ...others]: readonly FailureGroup[]): boolean =>
  results.length === 1 && !isMerged && others.length === 0 && group?.state === 'new' && !group.renamed;

/** `keep it as a test: skerry keep …`. */
export const keepLine = (file: string, { palette }: Pick<Style, 'palette'>, what = 'it'): string =>
  `  ${palette.faint(`keep ${what} as a test:`)} ${palette.command(`skerry keep ${file}`)} ${palette.faint('(to accept it instead, add --accept "reason")')}`;

/** Empty if there is nothing to list. */
export function findingLines(report: Report, { palette, columns }: Style): string[] {
  const all = groupFailures(report.results);
  const groups = isRedundant(report, all) ? [] : all;
  const lookalikes = lookalikesIn(report);
  const width = Math.max(0, ...groups.map((group) => standingText(group).length));
  const indent = width + 6;
  const below = (text: string, paint = palette.faint) =>
    ' '.repeat(indent) + paint(wrapped(text, indent, indent, columns));
  const rows = groups.flatMap((group) => {
    const { state, title, headline, cure, reason, renamed, example } = group;
    const [sign, paint] = (
      {
        new: ['✗', palette.bad],
        open: ['?', palette.caution],
        warning: ['!', palette.caution],
        accepted: ['-', palette.faint],
      } as const
    )[state];
    const isShownAbove = state === 'new' && !report.isMerged;
    return [
      `  ${paint(`${sign} ${standingText(group).padEnd(width)}`)}  ${wrapped(title, indent, indent, columns)}`,
      ...(state === 'warning' ? [below(headline), ...(cure === undefined ? [] : [below(cure)])] : []),
      below(
        `${occurrenceText(group, report.results.length > 1)}${reason === undefined ? '' : `; reason: ${reason}`}`,
      ),
      ...(lookalikes.includes(title)
        ? [below('possibly a different bug from the same check, since it needs other kinds of fault')]
        : []),
      ...(renamed === undefined
        ? []
        : [
            below(`probably renamed from "${renamed.from}"`, palette.caution),
            `${below('update its entry:')} ${palette.command(renamed.command)}`,
          ]),
      ...(isShownAbove || state === 'accepted'
        ? []
        : [`${below('replay:')} ${palette.command(example.replay)}`]),
    ];
  });
  const file = groups.find(({ state, renamed, example }) => state === 'new' && !renamed && example.file)
    ?.example.file;
  const heading = `${counted(groups.length, 'finding')}${groups.length > 1 ? ', worst first' : ''}:`;
  return [
    ...(groups.length === 0 ? [] : [`\n${palette.strong(heading)}`, ...rows]),
    ...(file === undefined ? [] : [keepLine(file, { palette }, groups.length > 1 ? 'one' : 'it')]),
    ...missingFeatureTexts(report).map(
      (text, at) => `${at === 0 ? '\n' : ''}${palette.caution(wrapped(text, 2, 0, columns))}`,
    ),
  ];
}
