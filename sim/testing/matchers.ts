/** The matchers of `skerry/vitest`, independent of the test runner. */

import { differenceText, printable, printableLines, reasonsText } from '../../reports/index.ts';
import { spelledAsKnown } from '../check/names/letter-case.ts';
import { withSuggestion } from '../check/names/nearest.ts';
import {
  formatFinding,
  type History,
  type HistoryEvent,
  historyOf,
  linearizable,
  type Model,
  modelNamed,
  type Operation,
  type Outcome,
  operationLine,
  readHistory,
  type Verdict,
  type Violation,
} from '../engine/index.ts';
import { type AssertOptions, checkAt } from './check.ts';
import { mustBeAwaited } from './current-test.ts';
import { type MatcherResult, matcherResult } from './exits.ts';
import type { ScenarioValue } from './input.ts';
import type { TestCall } from './location.ts';
import type { TestResult } from './run-test.ts';

/**
 * A history that `toBeLinearizable` accepts: a list of operations, a list of Jepsen-style events, or text in any format that
 * `skerry check` reads.
 */
export type HistoryInput = History | readonly HistoryEvent[] | string;

/** @throws RangeError there is no such model; HistoryError or TypeError the history is invalid */
export function matchLinearizable(received: unknown, model: string | Model): MatcherResult {
  const wanted = typeof model === 'string' ? modelNamed(model) : model;
  const verdict = linearizable(historyIn(received), wanted);
  const evidence = verdict.verdict === 'failed' ? verdict.violations.flatMap(operationLines) : [];
  return match(verdict, `linearizable as a ${wanted.name}`, evidence);
}

function historyIn(received: unknown): History {
  if (typeof received === 'string') {
    const { operations, findings } = readHistory(received);
    if (findings.length === 0) return operations;
    throw new TypeError(
      `this is not a history: ${findings.map((finding) => formatFinding('text', finding)).join('\n')}`,
    );
  }
  if (Array.isArray(received)) {
    const isEvents = received.some(({ type, call }) => type === 'invoke' || call === undefined);
    return isEvents ? historyOf(received as HistoryEvent[]) : (received as Operation[]);
  }
  const { operations } = (received ?? {}) as { operations?: unknown };
  if (Array.isArray(operations)) return operations as Operation[];
  throw new TypeError(
    'expected a history: a list of operations or events (such as sim.history), or the text of a history file',
  );
}

const operationLines = ({ about: { operations = [] } }: Violation): string[] =>
  operations.map((operation) => `  ${operationLine(operation)}`);

/**
 * Whether a check has passed so far in the `sim` of a test, in an outcome, or in a scenario. A scenario is run first, so the result
 * is a promise. Without a name, all checks must pass.
 * @throws TypeError there is no such check
 */
export function matchHolds(
  location: TestCall,
  received: unknown,
  check: string | undefined,
  options: AssertOptions,
): MatcherResult | Promise<MatcherResult> {
  if (typeof received === 'string' || (isScenario(received) && !isSim(received))) {
    return mustBeAwaited('toHold', async () => {
      const result = await checkAt(location, received, { bail: true, ...options });
      const match = matchSweep(result, check);
      return match.pass || result.ok ? match : matcherResult(false, () => result.text);
    });
  }
  if (isSim(received)) {
    if (check === undefined)
      throw new TypeError('toHold needs the name of one of the checks that simulate was given');
    const verdict = received.verdictOf(check) ?? received.verdictOf(check.toLowerCase());
    if (verdict !== undefined) return match(verdict, name(check));
    throw new TypeError(`"${check}" is not checked; add it to the checks of simulate`);
  }
  if (isOutcome(received)) {
    const checks = Object.keys(received.checks);
    // A run that has ended early does not list the checks that it never reached.
    const known =
      received.verdict === 'passed' ? knownCheck(check, checks) : check && spelledAsKnown(check, checks);
    return match(verdictOf(received, known), name(check));
  }
  throw new TypeError('toHold expects a sim, an outcome or a scenario');
}

/** @throws TypeError if it is none of the checks */
function knownCheck(written: string | undefined, checks: readonly string[]): string | undefined {
  const check = written && spelledAsKnown(written, checks);
  if (check === undefined || checks.includes(check)) return check;
  throw new TypeError(
    `${withSuggestion(check, checks)} was not checked; the checks were ${checks.join(', ') || 'none'}`,
  );
}

function matchSweep(
  { outcomes, checks: totals, unusedChecks, verdict, reasons, text }: TestResult,
  written: string | undefined,
): MatcherResult {
  const checks = Object.keys(totals).filter((each) => !unusedChecks?.some((unused) => unused.check === each));
  const check = knownCheck(written, checks);
  const verdicts = outcomes.map((outcome) => ({ seed: outcome.seed, verdict: verdictOf(outcome, check) }));
  const failed = verdicts.find((entry) => entry.verdict.verdict === 'failed');
  if (failed !== undefined) {
    return match(failed.verdict, `${name(check)} in seed ${failed.seed}`, text === '' ? [] : ['', text]);
  }
  return match(
    verdict === 'inconclusive' ? { verdict, reason: reasonsText(reasons) } : { verdict: 'passed' },
    name(check),
  );
}

/** A run ends at the first violation, so other checks of that run are inconclusive. */
function verdictOf(outcome: Outcome, check: string | undefined): Verdict {
  const { verdict, violations, reasons } = outcome;
  if (verdict === 'passed')
    return check !== undefined && outcome.checks[check]?.is === 'no-subject'
      ? { verdict: 'inconclusive', reason: 'it had nothing to judge in this run' }
      : { verdict };
  if (verdict === 'inconclusive') return { verdict, reason: reasonsText(reasons) };
  const matching =
    check === undefined ? violations : violations.filter((violation) => violation.check === check);
  if (matching.length > 0) return { verdict, violations: matching };
  return { verdict: 'inconclusive', reason: `the run ended when ${violations[0]?.check} failed` };
}

/** Whether every run of a scenario is deterministic. */
export async function matchDeterministic(
  location: TestCall,
  received: unknown,
  options: AssertOptions,
): Promise<MatcherResult> {
  if (typeof received !== 'string' && !isScenario(received)) {
    throw new TypeError('toBeDeterministic expects a scenario: a file path, or an object with a protocol');
  }
  const { nondeterministic, outcomes } = await mustBeAwaited('toBeDeterministic', () =>
    checkAt(location, received, { seeds: 3, shrink: false, ...options, twice: true }),
  );
  const differences = [
    ...nondeterministic.map(({ seed, ...difference }) => `  seed ${seed}: ${differenceText(difference)}`),
    ...outcomes.flatMap(({ seed, nondeterminismSource: source }) =>
      source === undefined ? [] : [`  seed ${seed}: ${source.host} used ${source.what}`],
    ),
  ];
  const pass = differences.length === 0;
  return matcherResult(pass, () =>
    pass
      ? 'two runs of each seed were the same'
      : printableLines(['two runs of one seed were not the same', ...differences]),
  );
}

function match(verdict: Verdict, what: string, more: readonly string[] = []): MatcherResult {
  const lines = verdictLines(verdict, what);
  return matcherResult(verdict.verdict === 'passed', () => printable([...lines, ...more].join('\n')));
}

function verdictLines(verdict: Verdict, what: string): string[] {
  if (verdict.verdict === 'passed') return [`${what} was expected to fail, but passed`];
  if (verdict.verdict === 'failed') return verdict.violations.map(({ message }) => message);
  return [`${what}: the verdict is inconclusive: ${verdict.reason}`];
}

const name = (check: string | undefined): string => check ?? 'everything';

const has = <K extends string>(value: unknown, ...keys: readonly K[]): value is Record<K, unknown> =>
  typeof value === 'object' && value !== null && keys.every((key) => key in value);

const isScenario = (value: unknown): value is ScenarioValue =>
  ['protocol', 'machines', 'extends'].some((key) => has(value, key));
const isOutcome = (value: unknown): value is Outcome => has(value, 'violations', 'fingerprint');
const isSim = (value: unknown): value is { verdictOf(check: string): Verdict | undefined } =>
  has(value, 'verdictOf', 'history');
