/** Saved failures as regression tests. */

import type { Catalogue } from './catalogue/catalogue.ts';
import { notationsOf } from './catalogue/plugin.ts';
import { withExistingHosts } from './hosts-named.ts';
import { systemOf } from './machines/system.ts';
import type { Scenario } from './scenario.ts';
import { checksIn } from './standby-checks.ts';

/**
 * The `atLeast` of a regression test. It requires no minimum of activity, since the test only has to show whether the failure still
 * happens.
 */
export const nothingRequired: Omit<Scenario['atLeast'], 'roles'> = {
  operations: 0,
  overlapping: [0, 1],
  faults: 0,
};

/**
 * The scenario as a regression test for a violation: it is judged by the check that was violated, and by the invariants that
 * hold at any time. Other checks may need a phase or operations that a shrunk run no longer has.
 */
export function asRegression(
  { isOriginalRun: _, ...failed }: Scenario,
  check: string,
  catalogue: Catalogue,
): Scenario {
  const { checks } = catalogue;
  // The violated check may be a standby check, which applies only once facts are reported. A file cannot express that, so add it to
  // `checks`.
  const scenario = { ...failed, checks: checksIn(failed, [{ checks: { [check]: 'violated' } }]) };
  const regression: Scenario = {
    ...withExistingHosts(scenario, systemOf(scenario, catalogue)),
    checks: scenario.checks.filter(({ name }) => name === check || checks.get(name)?.kind === 'always'),
    regression: check,
    atLeast: nothingRequired,
    expect: { verdict: 'passed' },
  };
  return notationsOf(catalogue).reduce((made, notation) => notation.asRegression(made, scenario), regression);
}
