/** Formats of other tools, checked by their published rules. */
import { beforeAll, expect, test } from 'vitest';
import { type Report, reporters } from '../../reports/index.ts';
import { plainPalette } from '../../reports/palette.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { buildFinding, judgeSweep, readHistory } from '../../sim/engine/index.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { failingRun } from '../zoo/pins.ts';

let report: Report;
const text = (name: string, given = report): string => {
  const reporter = reporters.get(name)!;
  const style = { palette: plainPalette, nameWidth: 0 };
  return [
    ...given.results.map((result) => reporter.result?.(result, style) ?? ''),
    reporter.end(given, style),
  ]
    .filter((part) => part !== '')
    .join('\n');
};

beforeAll(async () => {
  const loaded = await loadedNamed('presets/asynchronous-failover');
  const { scenario } = loaded;
  const outcome = await failingRun(loaded);
  const expected = { ...scenario, expect: { verdict: 'passed' } } as const;
  const finding = { ...buildFinding(scenario, outcome, catalogue), replay: 'skerry replay <&">' };
  report = {
    version: '1',
    wallMs: 1500,
    results: [
      {
        sweep: {
          scenario: 'a/<&">\u0007\ufffe',
          file: 'a,b:c.yaml',
          outcomes: [outcome],
          ...judgeSweep({ scenario: expected, catalogue }, [outcome]),
        },
        scenario: expected,
        wallMs: 1500,
        seedsAsked: 1,
        findings: [finding],
        nondeterministic: [],
      },
    ],
  };
});

test('JUnit: counts match the cases, and no character is forbidden in XML', () => {
  const xml = text('junit');
  expect(xml).toMatch(
    /^<\?xml version="1\.0" encoding="UTF-8"\?>\n<testsuites name="skerry" tests="1" failures="1" errors="0" /,
  );
  expect(xml.match(/<testcase /g)).toHaveLength(1);
  expect(xml).toContain('classname="a" name="a/&lt;&amp;&quot;&gt;\\u0007\ufffd"');
  expect(xml.match(/(?!\n)\p{Cc}|\ufffe|&(?!(?:amp|lt|gt|quot);)/u)).toBeNull();
  const open: string[] = [];
  for (const [, close, name, self] of xml.matchAll(/<(\/?)(\w+)(?:\s[^<>]*?)?(\/?)>/g)) {
    if (close) expect(open.pop()).toBe(name);
    else if (!self) open.push(name!);
  }
  expect(open).toEqual([]);
});

test('GitHub: one annotation on one line', () => {
  const line = text('github');
  expect(line).toMatch(/^::error file=a%2Cb%3Ac\.yaml,line=1,title=[^:,]+::[^\n]+%0A[^\n]+$/);
});

/** The report, with the cause that a sweep gives its finding and with another message. */
function withMessage(message: string): Report {
  const [result] = report.results;
  const [finding] = result!.findings;
  const violations = [{ check: 'assertions', message, about: {} }];
  const cause = { name: message, identity: { kind: 'assertion', details: [] }, severity: 'data' };
  const changed = { replay: finding!.replay, outcome: { ...finding!.outcome, violations }, cause };
  return { ...report, results: [{ ...result!, findings: [changed as never] }] };
}

test('GitHub: a long message stays within the limits, and keeps the command that replays it', () => {
  const [, heading, message] = text('github', withMessage('100% 😀 '.repeat(2000)))
    .split('::')
    .map(decodeURIComponent);
  expect(heading!.split('title=')[1]!.length).toBeLessThanOrEqual(255);
  expect(message!.length).toBeLessThanOrEqual(4096);
  expect(message).toMatch(/…\n.*skerry replay/s);
  expect(message).not.toMatch(/\p{Surrogate}/u);
});

test('JUnit: a case has the same name whether it passes or fails', () => {
  const namesIn = (given: Report) => text('junit', given).match(/<testcase classname="[^"]*" name="[^"]*"/g);
  const [result] = report.results;
  const sweep = { ...result!.sweep, outcomes: [], verdict: 'passed', expected: true } as const;
  const passing = { ...report, results: [{ ...result!, sweep, findings: [] }] };
  expect(text('junit', passing)).toContain('failures="0" errors="0"');
  expect(text('junit', withMessage('wrong'))).toContain('failures="1"');
  expect(namesIn(withMessage('wrong'))).toEqual(namesIn(passing));
});

test('Markdown: a table and a diagram', () => {
  expect(text('markdown')).toMatch(/^\| ❌ failed \| a\/&#60;[^|\n]*\| 1 seed \| 1\.5s \|$/m);
  expect(text('markdown')).toContain('```mermaid\nsequenceDiagram\n');
});

test('Mermaid: every line is a participant, a message or a note', () => {
  const [head, ...lines] = /```mermaid\n(.*?)\n```/s.exec(text('markdown'))![1]!.split('\n');
  expect(head).toBe('sequenceDiagram');
  const known = /^ {2}(participant h\d+ as [^;]+|h\d+(->>|-x)h\d+: .+|Note over h\d+(,h\d+)?: .+)$/;
  expect(lines.filter((line) => !known.test(line))).toEqual([]);
  expect(lines.some((line) => line.includes('-x'))).toBe(true);
});

test('Prometheus: the samples of a series are in a row, with increasing times', () => {
  const lines = text('prometheus').split('\n');
  expect(lines.at(-1)).toBe('# EOF');
  const samples = lines.flatMap((line) => {
    const [, series, time] = /^(\w+\{.*\}) [\d.e+-]+ (\d+\.\d{6})$/.exec(line) ?? [];
    expect(series !== undefined || line.startsWith('# '), line).toBe(true);
    return series === undefined ? [] : [{ series, time: Number(time) }];
  });
  const order = [...new Set(samples.map(({ series }) => series))];
  const sorted = order.flatMap((name) =>
    samples.filter(({ series }) => series === name).sort((left, right) => left.time - right.time),
  );
  expect(samples).toEqual(sorted);
  for (const name of ['operations_total', 'latency_seconds', 'available_ratio', 'state']) {
    expect(order.some((series) => series.startsWith(`skerry_${name}{`))).toBe(true);
  }
});

test('Jepsen: skerry check reads the history back', () => {
  const { operations, findings } = readHistory(text('jepsen'), { format: 'jepsen', independent: true });
  expect(findings).toEqual([]);
  const { history } = report.results[0]!.findings[0]!.run!.outcome.record!;
  const facts = (list: typeof history) =>
    // An event that writes is acknowledged with its own value.
    list.map(({ f, key, value, output, type }) => [f, key, f === 'read' ? output : value, type]);
  const named = { get: 'read', put: 'write' } as Readonly<Record<string, string>>;
  expect(facts(operations)).toEqual(
    facts(history.map((operation) => ({ ...operation, f: named[operation.f] ?? operation.f }))),
  );
});
