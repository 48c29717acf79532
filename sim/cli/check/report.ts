/** Turns the result of `skerry check` into a report or an error. */

import type { CheckReport } from '../../../reports/commands/check.ts';
import { type Checker, checkers } from '../../check/checkers.ts';
import { formatFinding } from '../../check/formats/findings.ts';
import { spelledAsKnown } from '../../check/names/letter-case.ts';
import { formatProblem } from '../../engine/scenario/problem.ts';
import { version } from '../../platform/installation.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { ModuleError } from '../../sandbox/modules/module-error.ts';
import { checkerFrom, isModelFile } from '../../sweep/histories/checkers.ts';
import type { Judged } from '../../sweep/histories/judged.ts';
import { near, quoted } from '../arguments.ts';

/**
 * A checker by name, or one for the model in a module.
 * @throws UsageError there is no such checker, or the module cannot be loaded
 */
export async function checkerGiven(name: string): Promise<Checker> {
  const known = checkers.get(spelledAsKnown(name, checkers.keys()));
  if (known !== undefined) return known;
  if (!isModelFile(name)) {
    const names = [...checkers.keys()];
    throw new UsageError(
      `there is no model ${quoted(name)}`,
      near(name, names),
      `Models: ${names.join(', ')}`,
    );
  }
  return checkerFrom(name).catch((error) => {
    if (!(error instanceof ModuleError)) throw error;
    throw new UsageError(error.problems.map(formatProblem).join('\n'));
  });
}

/** @throws UsageError the history is invalid, or the checker does not understand it */
export function refuse({ file, findings, findingCount, complaints }: Judged): void {
  const lines =
    findingCount > 0
      ? findings.map((finding) => formatFinding(file, finding))
      : complaints.map(({ line, message }) => `${line === undefined ? file : `${file}:${line}`}: ${message}`);
  if (lines.length === 0) return;
  if (findingCount > findings.length) lines.push('… and more');
  const count = Math.max(findingCount, complaints.length);
  const what = count === 1 ? 'a problem' : count > 10 ? 'more than 10 problems' : `${count} problems`;
  throw new UsageError(`${what} in ${file}; nothing was checked`, ...lines);
}

/** @param format as given; undefined if it was detected */
export function buildReport(
  judged: Judged,
  checker: Checker,
  format: string | undefined,
  wallMs: number,
): CheckReport {
  const { judgement, file, operations, skipped, violationCount, readMs, judgeMs, availability } = judged;
  const {
    verdict,
    violations = [],
    reason,
    budget,
    keys,
    steps,
    engines,
    operations: _,
    ...details
  } = judgement!;
  return {
    version: version(),
    file,
    format: format ?? judged.format,
    isFormatDetected: format === undefined && judged.format !== undefined,
    model: checker.name,
    verdict,
    violations,
    violationCount,
    ...(reason !== undefined && { reason }),
    ...(budget !== undefined && { budget }),
    operations,
    ...(keys !== undefined && { keys }),
    ...(steps !== undefined && { steps }),
    engines,
    skipped,
    ...(availability && { availability }),
    readMs,
    judgeMs,
    wallMs,
    ...(Object.keys(details).length > 0 && { details }),
  };
}
