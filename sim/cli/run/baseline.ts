/** What a command says about the baseline as a whole. */
import { type Report, type Result, statusOf } from '../../../reports/index.ts';
import type { BaselineEntry } from '../../../reports/result.ts';
import type { Scenario } from '../../engine/index.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { Baseline } from '../../sweep/findings/baseline.ts';
import { planRequests, stepsOf } from '../../http/requests/plan.ts';
import { isSelected, selects } from '../../http/requests/routes.ts';
import { isLimited } from '../../../web/races/sweep.ts';

/** The accepted findings that did not occur, although a sweep of their scenario, or of their route, has run to its end. */
export function absentFrom(results: readonly Result[], baseline: Baseline): Pick<Report, 'absent'> {
  const isWhole = (result: Result) =>
    ['passed', 'failed'].includes(statusOf(result)) &&
    (result.stopped ?? 'budget') === 'budget' &&
    result.origin?.asked.some(
      ({ seeds, shard }, _, all) => seeds.kind === 'range' && (shard?.count ?? 1) <= all.length,
    );
  const wouldShow = (result: Result, entry: BaselineEntry) =>
    isWhole(result) &&
    includesRouteOf(entry, result.scenario) &&
    baseline.isExpectedIn(
      entry,
      { file: result.sweep.file, scenario: result.scenario },
      result.sweep.scenario,
    );
  const occurred = results.flatMap(({ findings }) =>
    findings.map(({ accepted, renamed }) => JSON.stringify(accepted ?? renamed?.entry)),
  );
  const entries = baseline.entries.filter(
    (entry) =>
      results.some((result) => wouldShow(result, entry)) && !occurred.includes(JSON.stringify(entry)),
  );
  return entries.length === 0 ? {} : { absent: { baseline: near(baseline.path), entries } };
}

/** A limited sweep only tries the collisions of its own routes, and no random faults. */
export function includesRouteOf(
  { routes = [], faults = [] }: Pick<BaselineEntry, 'routes' | 'faults'>,
  scenario: Scenario,
): boolean {
  if (!isLimited(scenario)) return true;
  const settings = scenario.workload.settings!;
  const selected = stepsOf(planRequests(settings)).filter((step) => isSelected(step, settings));
  return faults.length === 0 && routes.some((route) => selected.some((step) => selects(route, step)));
}
