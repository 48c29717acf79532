/** The findings of all scenarios of a command as one list, in which each bug appears once. */

import type { Cause, Severity } from '../sim/engine/index.ts';
import { protocolsOf } from '../sim/engine/scenario/machines/spec.ts';
import { conflictingLines } from './requests/table.ts';
import { expectedIn, isNew, type ReportedFinding, type Result } from './result.ts';
import { spoken } from './style.ts';
import { violationsOf } from './terminal/counterexample.ts';
import { headlineOf, violationText } from './words/anomalies/violation.ts';
import { cureOf } from './words/leases.ts';
import { packageRelativeText } from './words/locations.ts';

/** One bug, in all scenarios that show it. */
export interface FailureGroup {
  /** One line that is the same for every sweep that finds the bug, so that it can be the title of an issue. */
  readonly title: string;
  /** What happened in its smallest failure. */
  readonly headline: string;
  /** The usual name of that, if the title only names a check. */
  readonly anomaly?: string;
  /** The usual fix, for a finding about a lock. */
  readonly cure?: string;
  readonly check: string;
  readonly severity: Severity;
  /** Only `new` fails a command. `open` is a finding that the user has yet to review. */
  readonly state: 'new' | 'open' | 'warning' | 'accepted';
  /** Why it is accepted. */
  readonly reason?: string;
  /** If it is probably accepted under an older name: that name, and the command that updates the entry. */
  readonly renamed?: { readonly from: string; readonly command: string };
  /** The lines whose statements conflict: `api.ts:12`. */
  readonly lines: readonly string[];
  readonly scenarios: readonly string[];
  /** How many seeds count towards this finding. */
  readonly seeds: number;
  /** How many of those seeds were not shrunk, and so only resemble it. */
  readonly unexamined: number;
  /** Its smallest failure. */
  readonly example: {
    readonly scenario: string;
    readonly seed: string;
    readonly replay: string;
    readonly file?: string;
  };
}

/** `linearizable, after a power loss`. */
export function causeText({ name, faults = [] }: Pick<Cause, 'name' | 'faults'>): string {
  const needed = faults.filter((fault) => fault !== 'crash' || !faults.includes('power loss'));
  return needed.length === 0 ? name : `${name}, after a ${needed.join(' and a ')}`;
}

function titleOf({ scenario }: Result, cause: Cause, check: string): string {
  // Scenarios in different folders name the same module with different numbers of `../`.
  const protocols = protocolsOf(scenario.machines).map((name) => name.replace(/^(\.\.?\/)+/, ''));
  const text = causeText({
    ...cause,
    name: cause.name === check ? `violation of ${spoken(check)}` : cause.name,
  });
  return protocols.length === 0 ? text : `${protocols.join(', ')}: ${text}`;
}

const rankOf = ({ accepted, cause }: ReportedFinding): number =>
  (accepted ? 4 : 0) + ['data', 'error', 'warning', undefined].indexOf(cause?.severity);

/** The worst first, and those that are accepted last. */
export const byImportance = (left: ReportedFinding, right: ReportedFinding): number =>
  rankOf(left) - rankOf(right);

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

/** By importance. Failures that their scenario expects are left out. */
export function groupFailures(results: readonly Result[]): FailureGroup[] {
  const all = results
    .flatMap((result) => {
      const isExpected = result.scenario.expect.verdict === 'failed' ? expectedIn(result) : () => false;
      return result.findings.flatMap((finding) =>
        finding.cause === undefined || isExpected(finding.outcome)
          ? []
          : { finding, group: groupOf(result, finding) },
      );
    })
    .sort((left, right) => byImportance(left.finding, right.finding));
  const keyOf = ({ group }: (typeof all)[number]) => `${group.state} ${group.title}`;
  return [...new Set(all.map(keyOf))].map((key) => {
    const same = all.filter((entry) => keyOf(entry) === key);
    const total = (of: 'seeds' | 'unexamined') => same.reduce((sum, { group }) => sum + group[of], 0);
    return {
      ...same.toSorted((left, right) => bySize(left.finding, right.finding))[0]!.group,
      scenarios: [...new Set(same.flatMap(({ group }) => group.scenarios))],
      seeds: total('seeds'),
      unexamined: total('unexamined'),
    };
  });
}

/** The group that consists of one finding, which must have a cause. */
export function groupOf(result: Result, finding: ReportedFinding): FailureGroup {
  const {
    cause,
    accepted,
    renamed,
    seeds = 1,
    unexamined = 0,
    outcome: { seed },
    replay,
    file,
  } = finding;
  const violation = violationsOf(finding)[0]!;
  const { scenario } = result.sweep;
  const cure = cureOf(violation);
  return {
    title: titleOf(result, cause!, violation.check),
    headline: violationText(violation, result.plugins),
    ...(cause!.name === violation.check && { anomaly: headlineOf(violation, result.plugins).name }),
    ...(cure !== undefined && { cure }),
    check: violation.check,
    severity: cause!.severity,
    state: accepted
      ? 'accepted'
      : finding.isOpen
        ? 'open'
        : isNew(result.scenario, finding)
          ? 'new'
          : 'warning',
    ...(accepted && { reason: accepted.reason }),
    ...(renamed && { renamed: { from: renamed.entry.finding, command: renamed.command } }),
    lines: conflictingLines(finding, result.plugins).map(packageRelativeText),
    scenarios: [scenario],
    seeds,
    unexamined,
    example: { scenario, seed, replay, ...(file !== undefined && { file }) },
  };
}
