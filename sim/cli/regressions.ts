/** The failures that a project keeps as regression tests. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatTitle, kindOf, kindOfSmallest, type ReportedFinding } from '../../reports/index.ts';
import type { Scenario } from '../index.ts';
import { readFailure } from '../runner/failure-file.ts';
import { findScenarios } from '../runner/scenario-files.ts';

/** Where `skerry keep` writes: next to the other scenarios, so that `skerry run scenarios` includes them. */
export const regressionFolder = (): string =>
  existsSync('scenarios') ? join('scenarios', 'regressions') : 'regressions';

/** The path of a failure file for each kind of failure, by title. */
export type Regressions = ReadonlyMap<string, string>;

export async function knownRegressions(): Promise<Regressions> {
  const known = new Map<string, string>();
  const { files } = await findScenarios([regressionFolder()]);
  for (const file of files.filter((name) => name.endsWith('.json'))) {
    // `skerry validate` reports damaged files.
    const failure = await readFailure(file).catch(() => undefined);
    if (failure === undefined) continue;
    const { scenario, violations, shrunk } = failure;
    const kind = kindOfSmallest(scenario.value.protocol, shrunk?.violations ?? violations, shrunk?.scenario);
    if (kind !== undefined && !known.has(formatTitle(kind))) known.set(formatTitle(kind), file);
  }
  return known;
}

export function regressionFor(
  scenario: Scenario,
  finding: Pick<ReportedFinding, 'outcome' | 'shrunk'>,
  regressions: Regressions,
): Pick<ReportedFinding, 'known'> {
  const kind = kindOf(scenario, finding);
  const known = kind && regressions.get(formatTitle(kind));
  return known === undefined ? {} : { known };
}
