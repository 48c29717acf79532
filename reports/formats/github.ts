/**
 * For GitHub Actions: annotations as workflow commands
 * (https://docs.github.com/actions/reference/workflow-commands-for-github-actions), and a summary in Markdown.
 */

import { counted, duration } from '../numbers.ts';
import { isGood, type Report, type Result, type Status, statusOf } from '../result.ts';
import type { Reporter } from '../style.ts';
import { plainStyle } from '../style.ts';
import { resultText } from '../text.ts';
import { mermaidDiagram } from './mermaid.ts';
import { runsOf } from './runs.ts';

export const githubReporter: Reporter = {
  name: 'github',
  about: 'annotations for GitHub Actions',
  result: annotation,
  end: () => '',
};

/** Nothing if the result is as expected. */
function annotation(result: Result): string {
  const status = statusOf(result);
  if (isGood(status)) return '';
  const { scenario } = result.sweep;
  const { file, line } = result.location ?? { file: result.sweep.file, line: 1 };
  const level = isUndecided(status) ? 'warning' : 'error';
  const title = `${scenario}: ${titles[status]}`;
  return `::${level} file=${property(file)},line=${line},title=${property(title)}::${data(resultText(result, plainStyle))}`;
}

const isUndecided = (status: Status): boolean => status === 'inconclusive' || status === 'unsupported';

const titles: Readonly<Record<Status, string>> = {
  passed: 'passed',
  found: 'failed as expected',
  failed: 'failed',
  inconclusive: 'inconclusive',
  nondeterministic: 'not deterministic',
  unsupported: 'unsupported',
};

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
    const sign = isGood(status) ? '✅' : isUndecided(status) ? '❔' : '❌';
    return `| ${sign} ${titles[status]} | ${cell(sweep.scenario)} | ${counted(sweep.outcomes.length, 'seed')} | ${duration(wallMs)} |`;
  });
  return [
    `## skerry: ${counted(report.results.length, 'scenario')}, ${bad.length === 0 ? 'all as expected' : `${bad.length} not as expected`}`,
    '',
    '| result | scenario | seeds | time |',
    '|---|---|---|---|',
    ...rows,
    ...bad.slice(0, failuresMax).flatMap((result) => details(report, result)),
  ].join('\n');
}

function details(report: Report, result: Result): string[] {
  const [run] = runsOf({ ...report, results: [result] });
  const diagram = run && mermaidDiagram(run);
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
