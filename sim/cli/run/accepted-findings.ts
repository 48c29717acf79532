/** What a command says about the list of accepted findings as a whole. */

import { type Report, type Result, statusOf } from '../../../reports/index.ts';
import type { AcceptedFinding } from '../../../reports/result.ts';
import type { Catalogue } from '../../engine/index.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { AcceptedFindings } from '../../sweep/findings/accepted-findings.ts';
import { findingsPluginsOf } from '../../sweep/findings/plugin.ts';

/** The accepted findings that did not occur, although a sweep of their scenario, or of their route, has run to its end. */
export function absentFrom(
  results: readonly Result[],
  acceptedFindings: AcceptedFindings,
  catalogues: readonly Catalogue[],
): Pick<Report, 'absent'> {
  const isWhole = (result: Result) =>
    ['passed', 'failed'].includes(statusOf(result)) &&
    (result.stopped ?? 'budget') === 'budget' &&
    result.origin?.asked.some(
      ({ seeds, shard }, _, all) => seeds.kind === 'range' && (shard?.count ?? 1) <= all.length,
    );
  const wouldShow = (result: Result, entry: AcceptedFinding) =>
    isWhole(result) &&
    catalogues.flatMap(findingsPluginsOf).every((plugin) => plugin.wouldShow(entry, result.scenario)) &&
    acceptedFindings.isExpectedIn(
      entry,
      { file: result.sweep.file, scenario: result.scenario },
      result.sweep.scenario,
    );
  const occurred = results.flatMap(({ findings }) =>
    findings.map(({ accepted, renamed }) => JSON.stringify(accepted ?? renamed?.entry)),
  );
  const entries = acceptedFindings.entries.filter(
    (entry) =>
      results.some((result) => wouldShow(result, entry)) && !occurred.includes(JSON.stringify(entry)),
  );
  return entries.length === 0 ? {} : { absent: { acceptedFindings: near(acceptedFindings.path), entries } };
}
