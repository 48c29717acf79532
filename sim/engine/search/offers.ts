/** The checks that a system would get if it reported the facts of its contract. */

import type { Outcome } from '../run/outcome.ts';
import { isBuiltIn } from '../scenario/catalogue/catalogue.ts';
import { type FactDescription, lackOf } from '../scenario/catalogue/facts.ts';
import type { Searchable } from './method.ts';
import type { UnusedCheck } from './sweep-result.ts';

/** A workload may serve several contracts. A system that reports to one of them is not told about the others, and ours about none. */
export function unusedChecks(
  { scenario, catalogue }: Searchable,
  outcomes: readonly Outcome[],
): UnusedCheck[] {
  const reported = new Set(outcomes.flatMap(({ reportedFacts = [] }) => reportedFacts));
  const optional = scenario.checks.flatMap(({ name, options }) => {
    const facts = options.optional ? catalogue.checks.get(name)?.facts : undefined;
    return facts === undefined ? [] : [{ name, facts }];
  });
  const kinds = optional.flatMap(({ facts }) => facts.reader.kinds);
  const inUse = new Set(kinds.filter(({ id }) => reported.has(id)).map(({ contract }) => contract));
  const isWorthSaying = ({ contract }: FactDescription) =>
    (inUse.size === 0 || inUse.has(contract)) && !isBuiltIn(scenario, catalogue);
  return optional.flatMap(({ name, facts }) => {
    const lack = lackOf(facts, reported);
    return lack === undefined ? [] : [{ check: name, needs: lack.facts.filter(isWorthSaying) }];
  });
}
