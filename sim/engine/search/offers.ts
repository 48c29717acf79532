/** What has become of the checks and operations that a scenario only gets if its system has the facts or the methods for them. */

import type { Outcome } from '../run/outcome.ts';
import { isBuiltIn } from '../scenario/catalogue/catalogue.ts';
import { described, type FactDescription, lackOf } from '../scenario/catalogue/facts.ts';
import { guaranteesIn } from '../scenario/guarantees.ts';
import { checksIn } from '../scenario/standby-checks.ts';
import type { Searchable } from './method.ts';
import type { SweepReason, UnusedCheck } from './sweep-result.ts';

/** A workload may serve several contracts. A system that reports to one of them is not told about the others, and ours about none. */
export function unusedChecks(
  { scenario, catalogue }: Searchable,
  outcomes: readonly Outcome[],
): UnusedCheck[] {
  const reported = reportedIn(outcomes);
  const optional = checksIn(scenario, outcomes).flatMap(({ name, options }) => {
    const facts = options.optional ? catalogue.checks.get(name)?.facts : undefined;
    return facts === undefined ? [] : [{ name, facts }];
  });
  const kinds = optional.flatMap(({ facts }) => facts.reader.kinds);
  const inUse = new Set(kinds.filter(({ id }) => reported.has(id)).map(({ contract }) => contract));
  const ofWorkload = catalogue.workloads.get(scenario.workload.type)?.contract ?? kinds[0]?.contract;
  // A store only has a log if it reports one.
  const offered = inUse.size > 0 ? inUse : new Set([ofWorkload]);
  const isWorthSaying = ({ contract }: FactDescription) =>
    offered.has(contract) && !isBuiltIn(scenario, catalogue);
  return optional.flatMap(({ name, facts }) => {
    const lack = lackOf(facts, reported, ofWorkload);
    return lack === undefined ? [] : [{ check: name, needs: lack.facts.filter(isWorthSaying) }];
  });
}

/** The operations that a system may lack, and that no run had although the scenario has not turned them off. */
export function unsentOperations(
  { scenario, catalogue }: Searchable,
  outcomes: readonly Outcome[],
): string[] {
  const { type, options, script } = scenario.workload;
  const sent = new Set(outcomes.flatMap(({ exercised }) => Object.keys(exercised?.kinds ?? {})));
  const weights = Object.entries(catalogue.workloads.get(type)?.weights ?? {});
  if (script !== undefined || sent.size === 0) return [];
  const { operations } = guaranteesIn(scenario, catalogue);
  const isUnwanted = (f: string, option: string) =>
    options[option] === 0 && (operations?.includes(f) ?? true);
  return weights.flatMap(([f, option]) => (sent.has(f) || isUnwanted(f, option) ? [] : f));
}

/** The optional checks that have got their facts, and still had nothing to judge in any run. Those facts are probably reported wrongly. */
export function neverJudged(
  { scenario, catalogue }: Searchable,
  outcomes: readonly Outcome[],
): SweepReason[] {
  if (scenario.workload.script !== undefined) return [];
  const reported = reportedIn(outcomes);
  return checksIn(scenario, outcomes).flatMap(({ name: check, options }): SweepReason[] => {
    const facts = options.optional ? catalogue.checks.get(check)?.facts : undefined;
    if (facts === undefined || facts.mayBeIdle || lackOf(facts, reported) !== undefined) return [];
    // A protocol inside a larger system reports its facts, but its operations are not in the clients' history.
    const isForOtherWorkload = !scenario.checks.some(({ name }) => name === check);
    if (isForOtherWorkload && catalogue.checks.get(check)!.kind === 'history') return [];
    if (outcomes.some(({ checks }) => (checks[check]?.is ?? 'no-subject') !== 'no-subject')) return [];
    return [
      {
        type: 'never-judged',
        check,
        facts: facts.needs
          .flat()
          .filter(({ id }) => reported.has(id))
          .map(described),
      },
    ];
  });
}

/** A regression test shows nothing once the facts that its check needs are no longer reported. */
export function unobserved(
  { catalogue }: Searchable,
  check: string,
  outcomes: readonly Outcome[],
): SweepReason[] {
  const facts = catalogue.checks.get(check)?.facts;
  const lack = facts && lackOf(facts, reportedIn(outcomes));
  return lack === undefined ? [] : [{ type: 'missing-facts', check, facts: lack.facts, isCertain: true }];
}

/** The ids of the kinds of facts that any of these runs has reported. */
export const reportedIn = (outcomes: readonly Outcome[]) =>
  new Set(outcomes.flatMap(({ reportedFacts = [] }) => reportedFacts));
