/** Saved failures as regression tests. */

import type { Catalogue } from './catalogue/catalogue.ts';
import { isStart } from './hosts.ts';
import { withExistingHosts } from './hosts-named.ts';
import { systemOf } from './machines/system.ts';
import type { Scenario } from './scenario.ts';

/** A saved failure only has to say whether it still happens, however little it does. */
export const nothingRequired: Scenario['atLeast'] = { operations: 0, overlapping: [0, 1], faults: 0 };

/**
 * The scenario as a regression test for a violation: it is judged by the check that was violated, and by the invariants that
 * hold at any time. Other checks may need a phase or operations that a shrunk run no longer has.
 */
export function asRegression(scenario: Scenario, check: string, catalogue: Catalogue): Scenario {
  const { checks } = catalogue;
  // Replicas only start as a script says in the experiments of this check.
  const needed = scenario.workload.script?.some(isStart) ? [check, 'serial-equivalence'] : [check];

  return {
    ...withExistingHosts(scenario, systemOf(scenario, catalogue)),
    checks: scenario.checks.filter(
      ({ name }) => needed.includes(name) || checks.get(name)?.kind === 'always',
    ),
    regression: check,
    // The fix of a harmful race may leave a harmless one.
    ...(check === 'serial-equivalence' && { warnings: scenario.warnings ?? 'pass' }),
    atLeast: nothingRequired,
    expect: { verdict: 'passed' },
  };
}
