/** The few sentences of a pass, for made-up outcomes. */
import { expect, test } from 'vitest';
import type { Result } from '../../reports/result.ts';
import { plainStyle } from '../../reports/style.ts';
import { resultText } from '../../reports/terminal/text.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import { judgeSweep, type Outcome, parseScenario } from '../../sim/engine/index.ts';
import { outcome } from '../engine/search/outcomes.ts';

const held = { is: 'held', judged: 600, unit: 'operation' } as const;

/** The lines for a sweep of Redlock with one run for each of these changes. */
function linesOf(changes: Partial<Outcome>[], style = plainStyle, keys = ''): string[] {
  const parsed = parseScenario(`schema: 1\nname: lock\nprotocol: locks/redlock\n${keys}`, {
    file: 'lock.yaml',
    catalogue,
  });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const { scenario } = parsed;
  const usual = {
    checks: { 'mutual-exclusion': held, 'lock-freed': held, progress: held },
    faults: { kill: 2 },
  };
  const outcomes = changes.map((change) => ({ ...outcome(0), ...usual, ...change }));
  const judged = {
    ...judgeSweep({ scenario, catalogue }, outcomes),
    verdict: 'passed',
    expected: true,
    reasons: [],
    unusedChecks: [],
  };
  const sweep = { scenario: 'lock', file: 'lock.yaml', outcomes, ...judged };
  const result = {
    scenario,
    sweep,
    wallMs: 2000,
    seedsAsked: outcomes.length,
    findings: [],
    nondeterministic: [],
  };
  return resultText(result as Result, style).split('\n');
}

test('a pass says what held, what was tried, and the first of its caveats', () => {
  expect(linesOf([{}, { faults: { partition: 1, disk: 0 } }])).toEqual([
    '✓ lock  One lock holder at a time and no lasting stalls; 1 more check held (2 runs, 2s)',
    '  Tried crashes and partitions. Not tried: pauses, unreliable links, clock errors and disk faults.',
    expect.stringMatching(
      /^ {2}The protocol does not guarantee that a paused holder .*\. \d+ more caveats: --reporter verbose$/,
    ),
  ]);
});

test('the verbose report has the other caveats', () => {
  const lines = linesOf([{}], { ...plainStyle, isExplained: true });
  expect(lines.filter((line) => line.includes('not guaranteed'))).toHaveLength(3);
  expect(lines).toContainEqual(expect.stringContaining('clocks do not drift'));
});

test.each([false, true])(
  'what was left unjudged gets a line of its own (among many scenarios: %s)',
  (isBrief) => {
    const checks = {
      progress: { ...held, unjudged: { 'unread keys': 2 } },
      fencing: { is: 'no-subject' },
    } as const;
    expect(linesOf([{ checks }], { ...plainStyle, isBrief }).at(-1)).toBe(
      '  Not judged: progress skipped 2 keys that nobody read in the end; fencing had nothing to judge.',
    );
  },
);

test.each([
  [{ is: 'violated' }, 'Accepted, or only a warning: mutual-exclusion was violated in 2 runs.'],
  [
    { is: 'exempt', by: 'damaged disk' },
    'Not judged: mutual-exclusion was waived in 2 runs because of a damaged disk.',
  ],
  [{ is: 'undecided' }, 'Not judged: mutual-exclusion was undecided in 2 runs.'],
])('a check that was %j in most runs is not said to have held', (result, warning) => {
  const checks = { 'mutual-exclusion': result } as Outcome['checks'];
  const lines = linesOf([{}, { checks }, { checks }]);
  expect(lines[0]).not.toContain('lock holder');
  expect(lines).toContain(`  ${warning}`);
});

test('faults that only hit clients are not taken for those of servers', () => {
  expect(linesOf([{ clientFaults: ['kill'] }])[1]).toContain('Tried crashes of clients.');
});

test.each([
  [['close', 'close'], 'Tried clients that close.'],
  [['cancel'], 'Tried clients that cancel.'],
  [['close', 'cancel'], 'Tried clients that cancel or close.'],
] as const)('clients are only said to have done what they have: %j', (actions, text) => {
  const runs = actions.map((action) => ({ faults: { client: 1 }, faultVariants: [action] }));
  expect(linesOf(runs)[1]).toContain(text);
});

test.each([
  [
    ['slow'],
    'Tried slow disks. Not tried: crashes, pauses, partitions, unreliable links, clock errors and failing disks.',
  ],
  [['slow', 'failed-sync'], 'Tried failed syncs and slow disks.'],
  [['slow', 'io-error'], 'Tried disk faults.'],
] as const)('the mild disk faults are not passed off as all of them: %j', (faultVariants, text) => {
  expect(linesOf([{ faults: { disk: 2 }, faultVariants }])[1]).toContain(text);
});

test('a sweep with an empty list of checks says that it has checked nothing', () => {
  expect(linesOf([{ checks: {} }], plainStyle, 'checks: []')[0]).toContain('Nothing was checked');
  expect(linesOf([{}])[0]).not.toContain('Nothing was checked');
});

test('a narrow terminal breaks neither a word nor the figures', () => {
  const lines = linesOf([{}], { ...plainStyle, columns: 44 });
  expect(lines.filter((line) => line.length > 44)).toEqual([]);
  expect(lines).toContainEqual(expect.stringContaining('(1 run, 2s)'));
  expect(lines.join(' ').split(/ +/)).toEqual(linesOf([{}]).join(' ').split(/ +/));
});
