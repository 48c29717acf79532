/**
 * For GitHub Actions: annotations as workflow commands
 * (https://docs.github.com/actions/reference/workflow-commands-for-github-actions), and a summary in Markdown.
 */

import { groupFailures, groupOf } from '../groups.ts';
import { counted, duration } from '../numbers.ts';
import { printable } from '../printable.ts';
import { requestTable } from '../requests/table.ts';
import { isGood, type Report, type Result, type Status, statusOf, statusTexts } from '../result.ts';
import type { Reporter } from '../style.ts';
import { plainStyle } from '../style.ts';
import { violationsOf } from '../terminal/counterexample.ts';
import { missingFeatureTexts, occurrenceText, renameText, standingText } from '../terminal/findings.ts';
import { findingText, resultText } from '../terminal/text.ts';
import { requestHeadlineOf } from '../words/anomalies/violation.ts';
import { coveredLines } from '../words/covered.ts';
import { caveatLines } from '../words/guarantees.ts';
import { mermaidDiagram } from './mermaid.ts';
import { runsOf } from './runs.ts';

export const githubReporter: Reporter = {
  name: 'github',
  about: 'annotations for GitHub Actions',
  result: annotations,
  end: (report) =>
    missingFeatureTexts(report)
      .map((text) =>
        annotation(
          'notice',
          { file: report.absent!.acceptedFindings, line: 1 },
          'An accepted finding no longer occurs',
          text,
        ),
      )
      .join('\n'),
};

const annotation = (
  level: string,
  { file, line }: NonNullable<Result['location']>,
  title: string,
  text: string,
): string => {
  const heading = property(beginning(printable(title), titleLengthMax));
  return `::${level} file=${property(file)},line=${line},title=${heading}::${data(abridged(printable(text)))}`;
};

/** GitHub's limits, in characters. It cuts off the end of a longer message. */
const titleLengthMax = 255;
const messageLengthMax = 4096;
/** The room for the last lines of a long message, which have the command that replays the failure. */
const endLengthMax = 1000;

const beginning = (text: string, lengthMax: number): string =>
  text.length <= lengthMax ? text : `${text.slice(0, lengthMax - 1).replace(/\p{Surrogate}$/u, '')}…`;

/** Leaves out the middle of a message that is too long. */
function abridged(text: string): string {
  if (text.length <= messageLengthMax) return text;
  const at = text.indexOf('\n', text.length - endLengthMax);
  const end = at < 0 ? '' : text.slice(at);
  return `${beginning(text, messageLengthMax - end.length)}${end}`;
}

/** GitHub shows ten errors for each step, which one finding must not use up. */
const linesMax = 3;

/** One for each line of each finding, or else one for the scenario. Nothing for what is expected or accepted. */
function annotations(result: Result): string {
  const status = statusOf(result);
  const { sweep, scenario, location = { file: sweep.file, line: 1 } } = result;
  const findings = result.findings.filter(
    ({ cause, accepted }) => cause && !accepted && scenario.expect.verdict === 'passed',
  );
  const ofFindings = findings.flatMap((finding) => {
    const { title, headline, state, renamed } = groupOf(result, finding);
    const advice = renamed === undefined ? '' : `\n${renameText(renamed.from, renamed.command)}`;
    const whole = `${sweep.scenario}\n${findingText(result, finding, plainStyle)}${advice}`;
    const heading = requestHeadlineOf(violationsOf(finding)[0]!, result.plugins)
      ? headline.split('; ')[0]!
      : title;
    return (finding.locations ?? [location])
      .slice(0, linesMax)
      .map((place, at) =>
        annotation(state === 'new' ? 'error' : 'warning', place, heading, at === 0 ? whole : headline),
      );
  });
  if (isGood(status) || (status === 'failed' && findings.length > 0)) return ofFindings.join('\n');
  const title = `${sweep.scenario}: ${statusTexts[status]}`;
  return [
    annotation(isUndecided(status) ? 'warning' : 'error', location, title, resultText(result, plainStyle)),
    ...ofFindings,
  ].join('\n');
}

const isUndecided = (status: Status): boolean => status === 'inconclusive' || status === 'unsupported';

const data = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A');

const property = (text: string): string => data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');

export const markdownReporter: Reporter = {
  name: 'markdown',
  about: 'a table with diagrams of the failures, for the step summary of GitHub Actions',
  end: markdownText,
};

/** The most failures in a summary. GitHub refuses summaries of more than a megabyte. */
const failuresMax = 20;

function markdownText(report: Report): string {
  const bad = report.results.filter((result) => !isGood(statusOf(result)));
  const rows = report.results.map((result) => {
    const { sweep, wallMs } = result;
    const status = statusOf(result);
    const sign = status === 'found' ? '🐞' : status === 'passed' ? '✅' : isUndecided(status) ? '❔' : '❌';
    return `| ${sign} ${statusTexts[status]} | ${cell(sweep.scenario)} | ${counted(sweep.outcomes.length, 'seed')} | ${duration(wallMs)} |`;
  });
  return [
    `## skerry: ${counted(report.results.length, 'scenario')}, ${bad.length === 0 ? 'all as expected' : `${bad.length} not as expected`}`,
    '',
    '| result | scenario | seeds | time |',
    '|---|---|---|---|',
    ...rows,
    ...findingsTable(report),
    ...report.results
      .filter((result) => statusOf(result) === 'passed')
      .flatMap((result) =>
        [...caveatLines(result), ...coveredLines(result)].flatMap((line) => [
          '',
          cell(`${result.sweep.scenario}, ${line}`),
        ]),
      ),
    ...bad.slice(0, failuresMax).flatMap((result) => details(report, result)),
  ].join('\n');
}

function findingsTable(report: Report): string[] {
  const rows = groupFailures(report.results).map((group) => {
    const cells = [
      standingText(group),
      group.title,
      group.reason ?? group.headline,
      occurrenceText(group, true),
    ];
    return `| ${cells.map(cell).join(' | ')} |`;
  });
  return [
    ...(rows.length === 0 ? [] : ['', '| | finding | details | where |', '|---|---|---|---|', ...rows]),
    ...groupFailures(report.results).flatMap(({ title, renamed }) =>
      renamed ? ['', cell(`${title}. ${renameText(renamed.from, renamed.command)}`)] : [],
    ),
    ...missingFeatureTexts(report).flatMap((text) => ['', cell(text)]),
  ];
}

function details(report: Report, result: Result): string[] {
  const [run] = runsOf({ ...report, results: [result] });
  const diagram = result.findings.some((finding) => requestTable(finding, result.plugins))
    ? undefined
    : run && mermaidDiagram(run);
  return [
    '',
    `### ${cell(result.sweep.scenario)}`,
    '',
    ...fenced('text', resultText(result, plainStyle)),
    ...(diagram === undefined ? [] : ['', ...fenced('mermaid', diagram)]),
  ];
}

/** The fence is longer than any row of backticks in the text. */
function fenced(language: string, text: string): string[] {
  const longest = Math.max(2, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  const fence = '`'.repeat(longest + 1);
  return [`${fence}${language}`, text, fence];
}

const cell = (text: string): string => text.replace(/[\\`*_[\]<>|#&]/g, (sign) => `&#${sign.charCodeAt(0)};`);
