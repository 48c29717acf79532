/** JUnit XML, which most CI systems display: one test case for each scenario, and a skipped one for each finding that does not fail it. */

import { groupOf } from '../groups.ts';
import { counted } from '../numbers.ts';
import { printable } from '../printable.ts';
import { isGood, type Report, type Result, statusOf } from '../result.ts';
import type { Reporter } from '../style.ts';
import { plainStyle } from '../style.ts';
import { findingText, resultText } from '../terminal/text.ts';
import { coveredLines } from '../words/covered.ts';
import { caveatLines } from '../words/guarantees.ts';

export const junitReporter: Reporter = {
  name: 'junit',
  about: 'JUnit XML for CI systems',
  end: junitXml,
};

/** Attributes and order as in https://github.com/jenkinsci/xunit-plugin, `junit-10.xsd`. */
function junitXml({ results, wallMs }: Report): string {
  const cases = results.flatMap(casesOf);
  const count = (wanted: TestCase['element']) => cases.filter(({ element }) => element === wanted).length;
  const counts = `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" time="${seconds(wallMs)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="skerry" ${counts}>`,
    `  <testsuite name="skerry" ${counts}>`,
    ...cases.map(caseXml),
    '  </testsuite>',
    '</testsuites>',
  ].join('\n');
}

interface TestCase {
  readonly result: Result;
  readonly name: string;
  /** Warnings and accepted findings are `skipped`. A test without an element, or with output, has passed. */
  readonly element: 'failure' | 'error' | 'skipped' | 'system-out' | undefined;
  readonly message?: string;
  readonly text: string;
}

/** The case of the scenario has the same name whatever its outcome, because CI systems keep its history by that name. */
function casesOf(result: Result): TestCase[] {
  const [status, { scenario: name }] = [statusOf(result), result.sweep];
  const findings = result.findings
    .filter(({ cause }) => cause && result.scenario.expect.verdict === 'passed')
    .map((finding) => ({ ...groupOf(result, finding), text: findingText(result, finding, plainStyle) }));
  const failures = findings.filter(({ state }) => state === 'new');
  const cases = findings
    .filter(({ state }) => state !== 'new')
    .map(({ title, headline, reason, text }): TestCase => {
      const message = reason === undefined ? headline : `accepted: ${reason}`;
      return { result, name: `${name}: ${title}`, element: 'skipped', message, text };
    });
  if (status === 'failed' && failures.length > 0) {
    const more = failures.length > 1 ? ` (and ${counted(failures.length - 1, 'other finding')})` : '';
    const text = failures.map((failure) => `${failure.title}\n${failure.text}`).join('\n\n');
    return [{ result, name, element: 'failure', message: `${failures[0]!.headline}${more}`, text }, ...cases];
  }
  const text = resultText(result, plainStyle);
  if (isGood(status)) {
    const isTelling = status === 'found' || [...caveatLines(result), ...coveredLines(result)].length > 0;
    return [{ result, name, element: isTelling ? 'system-out' : undefined, text }, ...cases];
  }
  const [first = '', second = first] = text.split('\n');
  const message = result.findings.length > 0 && status === 'failed' ? first : second;
  return [
    { result, name, element: status === 'failed' ? 'failure' : 'error', message: message.trim(), text },
    ...cases,
  ];
}

function caseXml(
  { result, name, element, message, text }: TestCase,
  at: number,
  all: readonly TestCase[],
): string {
  const { scenario } = result.sweep;
  const folder = scenario.includes('/') ? scenario.slice(0, scenario.lastIndexOf('/')) : 'skerry';
  const time = seconds(all[at - 1]?.result === result ? 0 : result.wallMs);
  const head = `    <testcase classname="${escaped(folder)}" name="${escaped(name)}" time="${time}"`;
  if (element === undefined) return `${head}/>`;
  const attributes = message === undefined ? '' : ` message="${escaped(message)}" type="${statusOf(result)}"`;
  return [`${head}>`, `      <${element}${attributes}>${escaped(text)}</${element}>`, '    </testcase>'].join(
    '\n',
  );
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3);

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** XML 1.0 cannot contain control characters, not even as references, nor lone surrogates. */
const escaped = (text: string): string =>
  printable(text)
    .replace(/[\ufffe\uffff]|\p{Surrogate}/gu, '\ufffd')
    .replace(/[&<>"]/g, (sign) => entities[sign]!);
