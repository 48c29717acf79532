/** The message of a failing test: what failed, how it came about, and what to type next. */
import type { Finding, Sweep } from '../sim/index.ts';
import { counterexampleLines, violationText } from './counterexample.ts';
import { plainPalette } from './palette.ts';
import { printableLines } from './printable.ts';
import { reasonText } from './words/reasons.ts';

const style = { palette: plainPalette, nameWidth: 0 };

/** A command and what it is for. */
export interface Command {
  readonly what: string;
  readonly command: string;
}

export interface TestFailure {
  /** The test or scenario. */
  readonly name: string;
  readonly finding: Finding;
  /** How many seeds were to be run. */
  readonly seeds: number;
  readonly commands: readonly Command[];
  /** What to use instead of real time or randomness. Default: the suggestion of the guard. */
  readonly instead?: string;
  /** Leaves out the violations, which the error of the test has stated already. */
  readonly isStated?: boolean;
}

/** One failing seed. */
export function testFailureText(failure: TestFailure): string {
  const { name, finding, seeds, commands, isStated = false } = failure;
  const { outcome, counterexample } = finding;
  const { nondeterminismSource: reached, violations, reasons, verdict } = outcome;
  const result = { passed: 'passed', failed: 'failed', inconclusive: 'proved nothing' }[verdict];
  const of = seeds > 1 ? ` of ${seeds}` : '';
  const lines = [
    `${name}: seed ${outcome.seed}${of} ${reached === undefined ? result : 'is not deterministic'}`,
  ];
  if (reached !== undefined) {
    const where = reached.where === undefined ? '' : `, in ${reached.where}`;
    lines.push(`  ${reached.host} used ${reached.what}${where}: ${failure.instead ?? reached.instead}`);
  } else {
    if (!isStated) lines.push(...violations.map((violation) => `  ${violationText(violation)}`));
    if (counterexample !== undefined)
      lines.push(...counterexampleLines(counterexample, violations[0], style));
    lines.push(...reasons.map((reason) => `  ${reasonText(reason)}`));
  }
  return printableLines([...lines, ...commandLines(commands)]);
}

/** A sweep that failed although no single seed is to blame. */
export function sweepFailureText(
  name: string,
  verdict: Sweep['verdict'],
  reasons: readonly string[],
  commands: readonly Command[],
): string {
  const lines = reasons.map((reason) => `  ${reason}`);
  return printableLines([`${name}: ${verdict}`, ...lines, ...commandLines(commands)]);
}

function commandLines(commands: readonly Command[]): string[] {
  const width = Math.max(0, ...commands.map(({ what }) => what.length));
  return commands.map(({ what, command }) => `  ${`${what}:`.padEnd(width + 1)} ${command}`);
}
