/** Groups unexpected failures that probably have one cause: the same check, minimal faults and line of the program. */

import type { Scenario, Violation } from '../sim/index.ts';
import { systemName } from '../sim/scenario/machines/spec.ts';
import { countViolations, expectedIn, type ReportedFinding, type Result } from './result.ts';
import { spoken } from './style.ts';

/** What failures of one group have in common. */
export interface FailureKind {
  readonly protocol: string;
  readonly check: string;
  /** The kinds of faults in the smallest failure, sorted. Absent if no failure was shrunk. */
  readonly faults?: readonly string[];
  /** The line of the program that threw an error, if that is what was violated. */
  readonly where?: string;
}

export interface FailureGroup extends FailureKind {
  /** One line that is the same for every sweep that finds the group, so that it can be the title of an issue. */
  readonly title: string;
  /** The scenarios in which the group was found. */
  readonly scenarios: readonly string[];
  /** How many seeds violate the check in these scenarios, first of all others. Groups of one check share them. */
  readonly seeds: number;
  /** The smallest failure of the group. */
  readonly example: { readonly scenario: string; readonly seed: string; readonly replay: string };
  /** The regression test that still fails in this way. Absent if the group is new. */
  readonly known?: string;
}

/** Undefined if nothing was violated. */
export function kindOf(
  scenario: Pick<Scenario, 'machines' | 'faults' | 'nemesis' | 'regression' | 'readBack'>,
  { outcome, shrunk }: Pick<ReportedFinding, 'outcome' | 'shrunk'>,
): FailureKind | undefined {
  const { violations } = shrunk?.outcome ?? outcome;
  // A regression test was shrunk when it was written, unless it still chooses its faults at random.
  const isSmall = scenario.regression !== undefined && scenario.nemesis === undefined;
  return kindOfSmallest(
    systemName(scenario.machines),
    violations,
    shrunk?.scenario ?? (isSmall ? scenario : undefined),
  );
}

/** @param shrunk the scenario of the smallest failure */
export function kindOfSmallest(
  protocol: string,
  [violation]: readonly Violation[],
  shrunk?: Pick<Scenario, 'faults' | 'readBack'> & Partial<Pick<Scenario, 'workload'>>,
): FailureKind | undefined {
  if (violation === undefined) return undefined;
  const { check, evidence } = violation;
  const last =
    shrunk?.readBack === 'restart' || shrunk?.readBack === 'power-failure' ? ['final restart'] : [];
  const crashes = (shrunk?.workload?.script ?? [])
    .flatMap(({ interrupt }) => interrupt?.by ?? [])
    .filter((by) => by !== 'others');
  const faults =
    shrunk &&
    [...new Set([...shrunk.faults.map(({ fault }) => faultName(fault)), ...crashes]), ...last].sort();
  const where = evidence?.type === 'error' ? evidence.where : undefined;
  // Scenarios in different folders name the same module with different numbers of `../`.
  return {
    protocol: protocol.replace(/^(\.\.?\/)+/, ''),
    check,
    ...(faults && { faults }),
    ...(where && { where }),
  };
}

/** Variants of a fault that reveal different bugs have different names. Shrinking turns a power loss into a kill if it can. */
function faultName(fault: Scenario['faults'][number]['fault']): string {
  if (fault.kind === 'disk') return `disk ${fault.shape}`;
  if (fault.kind !== 'kill' || fault.storage === 'keep') return fault.kind;
  return fault.storage === 'wipe' ? 'disk wipe' : 'power loss';
}

export function formatTitle({ protocol, check, faults, where }: FailureKind): string {
  const needs = faults === undefined ? '' : ` with ${faults.length === 0 ? 'no fault' : faults.join(', ')}`;
  return `${protocol} violates ${spoken(check)}${needs}${where === undefined ? '' : ` at ${where}`}`;
}

/** Orders failures from the smallest to the largest; those that were not shrunk come last. */
export function bySize(left: ReportedFinding, right: ReportedFinding): number {
  const others = sizesOf(right);
  for (const [place, size] of sizesOf(left).entries()) {
    if (size !== others[place]) return size - others[place]!;
  }
  return left.outcome.seed < right.outcome.seed ? -1 : Number(left.outcome.seed > right.outcome.seed);
}

const sizesOf = ({ shrunk, run, outcome }: ReportedFinding): number[] => [
  ...(shrunk === undefined ? [Number.POSITIVE_INFINITY] : Object.values(shrunk.after)),
  run === undefined ? 1 : 0,
  outcome.events,
];

/** New groups first, each in the order in which they were found. */
export function groupFailures(results: readonly Result[]): FailureGroup[] {
  const groups = new Map<
    string,
    { kind: FailureKind; found: { result: Result; finding: ReportedFinding }[] }
  >();
  for (const result of results) {
    const isExpected = expectedIn(result);
    for (const finding of result.findings) {
      const kind = kindOf(result.scenario, finding);
      if (kind === undefined || isExpected(finding.outcome)) continue;
      const title = formatTitle(kind);
      const group = groups.get(title) ?? { kind, found: [] };
      group.found.push({ result, finding });
      groups.set(title, group);
    }
  }
  const all = [...groups].map(([title, { kind, found }]) => {
    const [smallest] = [...found].sort((left, right) => bySize(left.finding, right.finding));
    const { result, finding } = smallest!;
    const failing = [...new Set(found.map((entry) => entry.result))];
    return {
      ...kind,
      title,
      scenarios: failing.map(({ sweep }) => sweep.scenario),
      seeds: failing.reduce(
        (sum, { sweep }) => sum + (countViolations(sweep.outcomes).get(kind.check) ?? 0),
        0,
      ),
      example: { scenario: result.sweep.scenario, seed: finding.outcome.seed, replay: finding.replay },
      ...(finding.known !== undefined && { known: finding.known }),
    };
  });
  return all.sort((left, right) => Number(left.known !== undefined) - Number(right.known !== undefined));
}
