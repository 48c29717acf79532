/** What a command says about the baseline as a whole. */
import { type Report, type Result, statusOf } from '../../../reports/index.ts';
import type { Baseline } from '../../findings/baseline.ts';
import { near } from '../../modules/module-error.ts';
import { isLimited } from '../../races/sweep.ts';

/** The accepted findings that did not occur, although a whole sweep of their scenario has run. */
export function absentFrom(results: readonly Result[], baseline: Baseline): Pick<Report, 'absent'> {
  const isWhole = (result: Result) =>
    ['passed', 'failed'].includes(statusOf(result)) &&
    !isLimited(result.scenario) &&
    (result.stopped ?? 'budget') === 'budget' &&
    result.origin?.asked.some(
      ({ seeds, shard }, _, all) => seeds.kind === 'range' && (shard?.count ?? 1) <= all.length,
    );
  const swept = results.filter(isWhole).map(({ sweep }) => baseline.scenarioOf(sweep.file, sweep.scenario));
  const occurred = results.flatMap(({ findings }) =>
    findings.map(({ accepted }) => JSON.stringify(accepted)),
  );
  const entries = baseline.entries.filter(
    (entry) => swept.includes(entry.scenario) && !occurred.includes(JSON.stringify(entry)),
  );
  return entries.length === 0 ? {} : { absent: { baseline: near(baseline.path), entries } };
}
