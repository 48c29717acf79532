/** JUnit XML, which most CI systems display: one test case for each scenario. */

import { printable } from '../printable.ts';
import { isGood, type Report, type Result, statusOf } from '../result.ts';
import type { Reporter } from '../style.ts';
import { plainStyle } from '../style.ts';
import { resultText } from '../text.ts';

export const junitReporter: Reporter = {
  name: 'junit',
  about: 'JUnit XML for CI systems',
  end: junitXml,
};

/** Attributes and order as in https://github.com/jenkinsci/xunit-plugin, `junit-10.xsd`. */
function junitXml({ results, wallMs }: Report): string {
  const statuses = results.map(statusOf);
  const failures = statuses.filter((status) => status === 'failed').length;
  const errors = statuses.filter((status) => !isGood(status)).length - failures;
  const counts = `tests="${results.length}" failures="${failures}" errors="${errors}" time="${seconds(wallMs)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="skerry" ${counts}>`,
    `  <testsuite name="skerry" ${counts}>`,
    ...results.map(testCase),
    '  </testsuite>',
    '</testsuites>',
  ].join('\n');
}

function testCase(result: Result): string {
  const { scenario } = result.sweep;
  const folder = scenario.includes('/') ? scenario.slice(0, scenario.lastIndexOf('/')) : 'skerry';
  const head = `    <testcase classname="${escaped(folder)}" name="${escaped(scenario)}" time="${seconds(result.wallMs)}"`;
  const status = statusOf(result);
  if (isGood(status)) return `${head}/>`;
  const text = resultText(result, plainStyle);
  const [first = '', second = first] = text.split('\n');
  const element = status === 'failed' ? 'failure' : 'error';
  return [
    `${head}>`,
    `      <${element} message="${escaped(second.trim())}" type="${status}">${escaped(text)}</${element}>`,
    '    </testcase>',
  ].join('\n');
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3);

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** XML 1.0 cannot contain control characters, not even as references, nor lone surrogates. */
const escaped = (text: string): string =>
  printable(text)
    .replace(/[\ufffe\uffff]|\p{Surrogate}/gu, '\ufffd')
    .replace(/[&<>"]/g, (sign) => entities[sign]!);
