/** The message of a failing test: what failed, how it came about, and what to type next. */

import type { Finding, Shrunk, Sweep } from '../../sim/engine/index.ts';
import { neverDelivered } from '../../sim/engine/search/undelivered.ts';
import { locationText } from '../../sim/engine/source-location.ts';
import { printableLines } from '../printable.ts';
import type { ReportedFinding } from '../result.ts';
import { plainStyle } from '../style.ts';
import { violationText } from '../words/anomalies/violation.ts';
import type { PluginWords } from '../words/plugin.ts';
import { reasonText, undeliveredText } from '../words/reasons.ts';
import { unsupportedText } from '../words/unsupported.ts';
import { briefExplanationLines, failedChecksText } from './failure.ts';
import { shrunkText } from './shrunk.ts';
import { unhealthyLines } from './unhealthy.ts';

/** A command and what it is for. */
export interface SuggestedCommand {
  readonly what: string;
  readonly command: string;
}

export interface TestFailure {
  /** The test or scenario. */
  readonly name: string;
  readonly finding: Finding & Pick<ReportedFinding, 'file' | 'page'>;
  /** How many seeds were to be run. */
  readonly seeds: number;
  readonly commands: readonly SuggestedCommand[];
  /** What went wrong while the failure was examined or saved. */
  readonly warnings?: readonly string[];
  /** The values of its arbitraries, as text. */
  readonly values?: readonly string[] | undefined;
  /** Leaves out the violations, which the error of the test has stated already. */
  readonly isStated?: boolean;
  readonly plugins?: readonly PluginWords[] | undefined;
}

/** One failing seed. */
export function testFailureText(failure: TestFailure): string {
  const { name, finding, seeds, commands, plugins, isStated = false } = failure;
  const { outcome, shrunk, file, page } = finding;
  const { nondeterminismSource: source, unsupported, reasons, verdict } = outcome;
  const { violations } = shrunk?.outcome ?? outcome;
  const result = unsupported
    ? 'is unsupported'
    : { passed: 'passed', failed: 'failed', inconclusive: 'is inconclusive' }[verdict];
  const of = seeds > 1 ? ` (one of ${seeds})` : '';
  const seedText = `seed ${outcome.seed}${of} ${source === undefined ? result : 'is not deterministic'}`;
  const [violation] = source !== undefined || unsupported !== undefined || isStated ? [] : violations;
  const lines = [`${name}: ${violation === undefined ? seedText : violationText(violation, plugins)}`];
  if (source !== undefined) {
    const where = source.where === undefined ? '' : `, in ${locationText(source.where)}`;
    lines.push(`  ${source.host} used ${source.what}${where}: ${source.instead}`);
  } else if (unsupported !== undefined) {
    lines.push(`  ${unsupportedText(unsupported)}`, `  ${unsupported.instead}`);
  } else {
    lines.push(...(failure.values ?? []).map((value) => `  drawn: ${value}`));
    lines.push(...briefExplanationLines(finding, { ...plainStyle, plugins }));
    const origin = [
      ...(violation === undefined
        ? []
        : [
            `seed ${outcome.seed}${of}${failedChecksText({ outcome: shrunk?.outcome ?? outcome }) || ' failed'}`,
          ]),
      ...(shrunk !== undefined && isSmaller(shrunk) ? [shrunkText(shrunk)] : []),
    ];
    if (origin.length > 0) lines.push(`  ${origin.join('; ')}`);
    lines.push(...reasons.map((reason) => `  ${reasonText(reason)}`), ...unhealthyLines(outcome, plainStyle));
    if (verdict === 'inconclusive')
      lines.push(...neverDelivered([outcome]).map((message) => `  ${undeliveredText(message)}`));
  }
  const files = Object.entries({ 'failure file': file, page }).flatMap(([what, path]) =>
    path === undefined ? [] : [{ what, command: path }],
  );
  const warnings = (failure.warnings ?? []).map((warning) => `  ${warning}`);
  return printableLines([...lines, ...warnings, ...commandLines([...files, ...commands])]);
}

/** Whether shrinking has removed anything. Around a test body, there is often nothing to remove. */
const isSmaller = ({ before, after }: Shrunk): boolean =>
  after.faults < before.faults || after.operations < before.operations || after.nodes < before.nodes;

/** A sweep that failed although no single seed is to blame. */
export function sweepFailureText(
  name: string,
  verdict: Sweep['verdict'],
  reasons: readonly string[],
  commands: readonly SuggestedCommand[],
): string {
  const lines = reasons.map((reason) => `  ${reason}`);
  return printableLines([`${name}: ${verdict}`, ...lines, ...commandLines(commands)]);
}

function commandLines(commands: readonly SuggestedCommand[]): string[] {
  const width = Math.max(0, ...commands.map(({ what }) => what.length));
  return commands.map(({ what, command }) => `  ${`${what}:`.padEnd(width + 1)} ${command}`);
}
